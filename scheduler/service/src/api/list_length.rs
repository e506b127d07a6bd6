//! Counts the items of a request's lists and maps in its encoded form, before anything decodes, copies, converts, forwards or
//! queues it. It follows the schema, so it covers every RPC that takes a single request. `list_limits` has the limits.

use super::list_limits::{Limit, limit};
use super::routing::check_length;
use super::status::refused;
use millpool_alliance::Refusal;
use prost::encoding::{WireType, decode_key, decode_varint};
use prost_reflect::{DescriptorPool, FieldDescriptor, MessageDescriptor};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;
use tonic::Status;

/// Lists of up to this many items are left to the handlers, which can say more about them. An item takes at least a byte, so
/// requests and fields of up to this many bytes are not read at all.
const SHORT: usize = 4096;
/// Protobuf's recursion limit. The decoder refuses what is nested more deeply.
const DEPTH_MAX: usize = 100;

/// The schema of this build.
pub static SCHEMA: LazyLock<DescriptorPool> = LazyLock::new(|| {
    DescriptorPool::decode(millpool_proto::DESCRIPTORS).expect("the descriptors of this build")
});

/// Refuses an encoded request to `rpc` that has a long list over its limit. A malformed request is left to the decoder.
pub fn check_lists(rpc: &str, request: &[u8]) -> Result<(), Status> {
    if request.len() <= SHORT {
        return Ok(());
    }
    let Some(input) = input_of(rpc) else { return Ok(()) };
    let Err(refusal) = check_message(rpc, &input, &[request], &Place::default()) else { return Ok(()) };
    // The size limit goes first, as it does for a decoded request.
    check_length(rpc, request.len())?;
    Err(refused(&refusal))
}

fn input_of(rpc: &str) -> Option<MessageDescriptor> {
    let (service, name) = rpc.strip_prefix('/')?.split_once('/')?;
    Some(SCHEMA.get_service_by_name(service)?.methods().find(|method| method.name() == name)?.input())
}

/// Where a value is in a request.
#[derive(Default)]
struct Place {
    /// Such as `order.route.certificates`.
    path: String,
    /// Such as `order.route[2].certificates`.
    indexed: String,
    depth: usize,
}

impl Place {
    fn field(&self, name: &str) -> Place {
        let join = |outer: &str| if outer.is_empty() { name.to_owned() } else { format!("{outer}.{name}") };
        Place { path: join(&self.path), indexed: join(&self.indexed), depth: self.depth + 1 }
    }

    fn item(&self, index: usize) -> Place {
        Place { path: self.path.clone(), indexed: format!("{}[{index}]", self.indexed), depth: self.depth }
    }
}

/// Checks one message. It has several `parts` if its field occurs several times, because the decoder merges those.
fn check_message(rpc: &str, message: &MessageDescriptor, parts: &[&[u8]], at: &Place) -> Result<(), Refusal> {
    let mut sizes: BTreeMap<u32, usize> = message.fields().map(|field| (field.number(), 0)).collect();
    for record in records(parts) {
        if let Some(size) = sizes.get_mut(&record.number) {
            *size += 1 + record.value.len();
        }
    }
    let sibling = |name: &str| message.get_field_by_name(name).map_or(0, |field| scalar(&field, parts));
    for field in message.fields().filter(|field| sizes[&field.number()] > SHORT) {
        let at = at.field(field.name());
        let Some(limit) = limit(rpc, &at.path, sibling) else { continue };
        let is_list = field.is_list() || field.is_map();
        if is_list {
            check_count(&field, parts, &limit, &at)?;
        }
        let kind = field.kind();
        let Some(inner) = kind.as_message().filter(|_| at.depth < DEPTH_MAX) else { continue };
        if is_list {
            for (index, item) in values(&field, parts).enumerate().filter(|(_, item)| item.len() > SHORT) {
                check_message(rpc, inner, &[item], &at.item(index))?;
            }
        } else {
            check_message(rpc, inner, &values(&field, parts).collect::<Vec<_>>(), &at)?;
        }
    }
    Ok(())
}

fn check_count(list: &FieldDescriptor, parts: &[&[u8]], limit: &Limit, at: &Place) -> Result<(), Refusal> {
    let count = values(list, parts).count();
    if count <= SHORT.max(limit.most) {
        return Ok(());
    }
    let mut seen = BTreeSet::new();
    if limit.is_set && values(list, parts).all(|item| !seen.insert(item) || seen.len() <= limit.most) {
        return Ok(());
    }
    Err(limit.refusal(&at.indexed, count))
}

/// A number, enum or boolean field's value, or a text's length.
fn scalar(field: &FieldDescriptor, parts: &[&[u8]]) -> u64 {
    let mut last = values(field, parts).last().unwrap_or_default();
    match field.kind().wire_type() {
        WireType::Varint => decode_varint(&mut last).unwrap_or(0),
        _ => last.len() as u64,
    }
}

/// One occurrence of a field.
struct Record<'a> {
    number: u32,
    wire_type: WireType,
    value: &'a [u8],
}

/// The records of a message, up to the first malformed one of each part.
fn records<'a>(parts: &[&'a [u8]]) -> impl Iterator<Item = Record<'a>> {
    parts.iter().copied().flat_map(|mut rest| {
        std::iter::from_fn(move || {
            let (number, wire_type) = decode_key(&mut rest).ok()?;
            Some(Record { number, wire_type, value: take_value(wire_type, &mut rest)? })
        })
    })
}

/// The encoded values of a field. Numbers may be packed into one record.
fn values<'a>(field: &FieldDescriptor, parts: &[&'a [u8]]) -> impl Iterator<Item = &'a [u8]> {
    let (number, wire_type) = (field.number(), field.kind().wire_type());
    let mut own = records(parts).filter(move |record| record.number == number);
    let mut packed: &[u8] = &[];
    std::iter::from_fn(move || {
        while packed.is_empty() {
            let record = own.next()?;
            if record.wire_type == wire_type {
                return Some(record.value);
            }
            packed = record.value;
        }
        take_value(wire_type, &mut packed)
    })
}

/// Takes a value off the front of `rest`, without its length prefix. The schema has no groups.
fn take_value<'a>(wire_type: WireType, rest: &mut &'a [u8]) -> Option<&'a [u8]> {
    let length = match wire_type {
        WireType::Varint => rest.iter().position(|byte| byte & 0x80 == 0)? + 1,
        WireType::ThirtyTwoBit => 4,
        WireType::SixtyFourBit => 8,
        WireType::LengthDelimited => usize::try_from(decode_varint(rest).ok()?).ok()?,
        WireType::StartGroup | WireType::EndGroup => return None,
    };
    let (value, after) = rest.split_at_checked(length)?;
    *rest = after;
    Some(value)
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_proto::{path, v1};
    use prost::Message as _;
    use prost_types::field_descriptor_proto::{Label, Type};
    use prost_types::{DescriptorProto, FieldDescriptorProto, FileDescriptorProto, MessageOptions};

    fn refusal(message: &MessageDescriptor, rpc: &str, request: &[u8]) -> Option<String> {
        let Refusal { field, value, accepted, .. } =
            check_message(rpc, message, &[request], &Place::default()).err()?;
        Some(format!("{field}: {value}, {accepted}"))
    }

    fn of_rpc(rpc: &str, request: &[u8]) -> Option<String> {
        refusal(&input_of(rpc).unwrap(), rpc, request)
    }

    fn quote(operations: usize) -> Vec<u8> {
        let order = v1::Order { route: vec![Default::default(); operations], ..Default::default() };
        v1::QuoteRequest { order: Some(order), consistency: None }.encode_to_vec()
    }

    #[test]
    fn a_list_is_counted_over_all_occurrences_of_its_message() {
        assert_eq!(of_rpc(path::Quote, &quote(SHORT)), None);
        assert_eq!(of_rpc(path::Quote, &quote(SHORT + 1)).unwrap(), "order.route (count): 4097, 1 to 16");
        assert_eq!(
            of_rpc(path::Quote, &quote(10).repeat(500)).unwrap(),
            "order.route (count): 5000, 1 to 16"
        );
    }

    #[test]
    fn packed_and_unpacked_numbers_add_up() {
        let points =
            |count| v1::CompareOwnershipRequest { hours_per_year: vec![300; count], ..Default::default() };
        let mut request = points(3000).encode_to_vec();
        let (number, _) = decode_key(&mut &request[..]).unwrap();
        prost::encoding::uint32::encode_repeated(number, &[300; 2000], &mut request);
        assert_eq!(v1::CompareOwnershipRequest::decode(&request[..]).unwrap(), points(5000));
        assert_eq!(
            of_rpc(path::CompareOwnership, &request).unwrap(),
            "hours_per_year (count): 5000, 0 to 200"
        );
    }

    #[test]
    fn a_truncated_request_is_left_to_the_decoder() {
        let request = quote(2 * SHORT);
        assert!(check_lists(path::Quote, &request).is_err());
        assert!(check_lists(path::Quote, &request[..request.len() - 1]).is_ok());
    }

    /// `message Future { map<string, string> labels = 1; Future next = 2; }`
    fn future() -> MessageDescriptor {
        let field = |name: &str, number, label: Label, of: Option<&str>| FieldDescriptorProto {
            name: Some(name.into()),
            number: Some(number),
            label: Some(label.into()),
            r#type: Some(of.map_or(Type::String, |_| Type::Message).into()),
            type_name: of.map(Into::into),
            ..Default::default()
        };
        let entry = DescriptorProto {
            name: Some("LabelsEntry".into()),
            field: vec![field("key", 1, Label::Optional, None), field("value", 2, Label::Optional, None)],
            options: Some(MessageOptions { map_entry: Some(true), ..Default::default() }),
            ..Default::default()
        };
        let future = DescriptorProto {
            name: Some("Future".into()),
            field: vec![
                field("labels", 1, Label::Repeated, Some(".Future.LabelsEntry")),
                field("next", 2, Label::Optional, Some(".Future")),
            ],
            nested_type: vec![entry],
            ..Default::default()
        };
        let mut pool = DescriptorPool::new();
        pool.add_file_descriptor_proto(FileDescriptorProto {
            name: Some("future.proto".into()),
            syntax: Some("proto3".into()),
            message_type: vec![future],
            ..Default::default()
        })
        .unwrap();
        pool.get_message_by_name("Future").unwrap()
    }

    #[test]
    fn a_new_map_has_the_default_limit_at_any_depth_that_can_be_decoded() {
        let nested = |entries: usize, depth| {
            let request = (0..depth).fold([0x0a, 0].repeat(entries), |inner, _| {
                let mut outer = Vec::new();
                prost::encoding::bytes::encode(2, &inner, &mut outer);
                outer
            });
            refusal(&future(), "/Service/Method", &request)
        };
        assert_eq!(nested(10_000, 2), None);
        assert_eq!(nested(10_001, 2).unwrap(), "next.next.labels (count): 10001, 0 to 10000");
        assert!(nested(10_001, DEPTH_MAX - 1).is_some());
        assert_eq!(nested(10_001, 5000), None);
    }
}
