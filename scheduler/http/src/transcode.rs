//! JSON to protobuf in one streaming pass, so that a request's lists can be counted before any message is built.
//!
//! The result has the content and length that `json::to_protobuf` would give. That function explains all errors, so this pass
//! just gives up on invalid JSON, and on a field that is given twice.

use base64::Engine as _;
use base64::alphabet::{STANDARD, URL_SAFE};
use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};
use prost::encoding::{WireType, encode_key, encode_varint};
use prost_reflect::{FieldDescriptor, Kind, MessageDescriptor};
use serde::de::{DeserializeSeed, Deserializer, Error, MapAccess, SeqAccess, Visitor};
use std::cell::OnceCell;
use std::fmt;

const BASE64: GeneralPurposeConfig = GeneralPurposeConfig::new()
    .with_decode_allow_trailing_bits(true)
    .with_decode_padding_mode(DecodePaddingMode::Indifferent);

/// Encodes `json` as a `message`, or gives up.
pub fn transcode(message: &MessageDescriptor, json: &[u8]) -> Option<Vec<u8>> {
    let json = str::from_utf8(json).ok()?;
    let mut reader = serde_json::Deserializer::from_str(json.strip_prefix('\u{feff}').unwrap_or(json));
    let mut out = Vec::new();
    reader.deserialize_map(Object(&fields_of(message), &mut out)).ok()?;
    reader.end().ok().map(|()| out)
}

/// A field's schema, looked up once for all items of a list.
struct Field {
    names: [String; 2],
    number: u32,
    kind: Kind,
    is_list: bool,
    is_packed: bool,
    has_presence: bool,
    /// The field's bit in the set of those given. The fields of a oneof share one. None if the field is not supported.
    bit: Option<u128>,
    inner: OnceCell<Vec<Field>>,
}

fn fields_of(message: &MessageDescriptor) -> Vec<Field> {
    let of = |field: FieldDescriptor| {
        let first = field.containing_oneof().and_then(|oneof| oneof.fields().next());
        let index = message.fields().take_while(|other| other != first.as_ref().unwrap_or(&field)).count();
        Field {
            names: [field.json_name().into(), field.name().into()],
            number: field.number(),
            kind: field.kind(),
            is_list: field.is_list(),
            is_packed: field.is_packed(),
            has_presence: field.supports_presence(),
            bit: 1_u128.checked_shl(index as u32).filter(|_| !field.is_map()),
            inner: OnceCell::new(),
        }
    };
    message.fields().map(of).collect()
}

fn or_give_up<T, E: Error>(value: Option<T>) -> Result<T, E> {
    value.ok_or_else(|| E::custom("not transcoded"))
}

/// Inserts the key and the length before the content of a field, which begins at `start`.
fn delimit(number: u32, start: usize, out: &mut Vec<u8>) {
    let length = out.len() - start;
    encode_key(number, WireType::LengthDelimited, out);
    encode_varint(length as u64, out);
    out[start..].rotate_left(length);
}

/// Writes the fields of a message.
struct Object<'a>(&'a [Field], &'a mut Vec<u8>);

impl<'de> Visitor<'de> for Object<'_> {
    type Value = ();

    fn expecting(&self, to: &mut fmt::Formatter) -> fmt::Result {
        to.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<(), A::Error> {
        let (Object(fields, out), mut given) = (self, 0_u128);
        while let Some(key) = map.next_key::<String>()? {
            let field =
                or_give_up(fields.iter().find(|field| field.names[0] == key || field.names[1] == key))?;
            given |= or_give_up(field.bit.filter(|bit| given & bit == 0))?;
            map.next_value_seed(Value { field, is_item: false, out })?;
        }
        Ok(())
    }
}

/// Writes a field's value, or one item of it.
struct Value<'a> {
    field: &'a Field,
    is_item: bool,
    out: &'a mut Vec<u8>,
}

impl Value<'_> {
    /// Writes a number, or a length and the `content` that follows it. A default value is left out.
    fn scalar(self, number: u64, content: &[u8]) -> Option<()> {
        let Value { field, is_item, out } = self;
        if number != 0 || is_item || field.has_presence {
            if !field.is_packed {
                encode_key(field.number, field.kind.wire_type(), out);
            }
            encode_varint(number, out);
            out.extend_from_slice(content);
        }
        (is_item == field.is_list).then_some(())
    }

    fn integer(self, number: i128) -> Option<()> {
        let fits = match self.field.kind {
            Kind::Int32 | Kind::Enum(_) => i32::try_from(number).is_ok(),
            Kind::Int64 => i64::try_from(number).is_ok(),
            Kind::Uint32 => u32::try_from(number).is_ok(),
            Kind::Uint64 => u64::try_from(number).is_ok(),
            _ => false,
        };
        self.scalar(fits.then_some(number as u64)?, &[])
    }

    fn text(self, text: &str) -> Option<()> {
        match &self.field.kind {
            Kind::String => self.scalar(text.len() as u64, text.as_bytes()),
            Kind::Bytes => {
                let alphabet = if text.contains(['-', '_']) { &URL_SAFE } else { &STANDARD };
                let bytes = GeneralPurpose::new(alphabet, BASE64).decode(text).ok()?;
                self.scalar(bytes.len() as u64, &bytes)
            }
            Kind::Enum(values) => self.integer(values.get_value_by_name(text)?.number().into()),
            Kind::Int32 | Kind::Int64 => self.integer(text.parse::<i64>().ok()?.into()),
            _ => self.integer(text.parse::<u64>().ok()?.into()),
        }
    }
}

impl<'de> DeserializeSeed<'de> for Value<'_> {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, from: D) -> Result<(), D::Error> {
        from.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for Value<'_> {
    type Value = ();

    fn expecting(&self, to: &mut fmt::Formatter) -> fmt::Result {
        to.write_str("a field's value")
    }

    fn visit_unit<E: Error>(self) -> Result<(), E> {
        or_give_up((!self.is_item).then_some(()))
    }

    fn visit_bool<E: Error>(self, value: bool) -> Result<(), E> {
        or_give_up(if self.field.kind == Kind::Bool { self.scalar(value.into(), &[]) } else { None })
    }

    fn visit_i64<E: Error>(self, number: i64) -> Result<(), E> {
        or_give_up(self.integer(number.into()))
    }

    fn visit_u64<E: Error>(self, number: u64) -> Result<(), E> {
        or_give_up(self.integer(number.into()))
    }

    fn visit_f64<E: Error>(self, number: f64) -> Result<(), E> {
        let is_integer = number.fract() == 0.0 && self.field.kind.as_enum().is_none();
        or_give_up(if is_integer { self.integer(number as i128) } else { None })
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<(), E> {
        or_give_up(self.text(text))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<(), A::Error> {
        let Value { field, is_item, out } = self;
        let start = or_give_up((field.is_list && !is_item).then_some(out.len()))?;
        while items.next_element_seed(Value { field, is_item: true, out })?.is_some() {}
        if field.is_packed && out.len() > start {
            delimit(field.number, start, out);
        }
        Ok(())
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<(), A::Error> {
        let Value { field, is_item, out } = self;
        let message = or_give_up(field.kind.as_message().filter(|_| is_item == field.is_list))?;
        let start = out.len();
        Object(field.inner.get_or_init(|| fields_of(message)), out).visit_map(map)?;
        delimit(field.number, start, out);
        Ok(())
    }
}
