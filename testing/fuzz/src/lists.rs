//! Fuzz target for the count of list items in an encoded request.
//!
//! An input is an RPC and a message. The message is repeated, which concatenates its lists, until they are long enough to be
//! counted. It is also read as JSON, whose lists are counted after a streaming translation.

use millpool_proto::{path, v1};
use millpool_scheduler_service::api::{OPERATIONS, SCHEMA, check_lists};
use prost::Message as _;
use prost_reflect::DynamicMessage;
use tonic::Code;

const REQUEST_BYTES: usize = 32 << 10;

pub(crate) fn count(input: &[u8]) {
    let Some((rpc, message)) = input.split_first() else { return };
    let rpc = OPERATIONS[usize::from(*rpc) % OPERATIONS.len()].path;
    compare_translations(rpc, message);
    let request = message.repeat(REQUEST_BYTES.div_ceil(message.len().max(1)));
    let Err(status) = check_lists(rpc, &request) else { return };
    assert_eq!(status.code(), Code::InvalidArgument);
    // The count agrees with the decoder's.
    if let (path::Quote, Ok(quote)) = (rpc, v1::QuoteRequest::decode(&request[..]))
        && status.message().starts_with("order.route (count)")
    {
        let operations = quote.order.unwrap_or_default().route.len();
        assert!(status.message().contains(&operations.to_string()), "{operations}: {status}");
    }
}

/// The streaming translation has the content and length of the full one, and so gets the same refusal.
fn compare_translations(rpc: &str, json: &[u8]) {
    let (service, name) = rpc[1..].split_once('/').expect("a path");
    let service = SCHEMA.get_service_by_name(service).expect("a service");
    let input = service.methods().find(|method| method.name() == name).expect("a method").input();
    let Some(streamed) = millpool_scheduler_http::transcode(&input, json) else { return };
    let mut reader =
        serde_json::Deserializer::from_slice(json.strip_prefix("\u{feff}".as_bytes()).unwrap_or(json));
    let full = DynamicMessage::deserialize(input.clone(), &mut reader).expect("valid JSON").encode_to_vec();
    let [streamed, full] = [streamed, full].map(|bytes| {
        let refusal = check_lists(rpc, &bytes).map_err(|status| status.message().to_owned());
        (bytes.len(), refusal, DynamicMessage::decode(input.clone(), &bytes[..]).ok())
    });
    assert_eq!(streamed, full);
}

pub(crate) fn requests() -> Vec<Vec<u8>> {
    let input = |rpc: &str, message: Vec<u8>| {
        let number = OPERATIONS.iter().position(|operation| operation.path == rpc).expect("an RPC");
        [vec![number as u8], message].concat()
    };
    let order = Some(v1::Order { route: vec![Default::default(); 20], ..Default::default() });
    let shifts = vec![v1::Shift { weekdays: (0..5000).collect(), ..Default::default() }];
    let offer = Some(v1::Offer { shifts, ..Default::default() });
    let block = v1::BlockTimeRequest { machine_ids: vec!["m".into()], ..Default::default() };
    vec![
        input(path::Quote, v1::QuoteRequest { order, consistency: None }.encode_to_vec()),
        input(path::CreateOffer, v1::CreateOfferRequest { offer, ..Default::default() }.encode_to_vec()),
        input(path::BlockTime, block.encode_to_vec()),
        input(path::Quote, format!(r#"{{"order":{{"route":[{}{{}}]}}}}"#, "{},".repeat(4096)).into()),
        input(path::Quote, br#"{"order":{"due_s":"-9","route":[{"class":"MACHINE_CLASS_MILL"}]}}"#.into()),
        input(path::CreateOffer, br#"{"offer":{"id":null,"shifts":[{"weekdays":[0,"2",3e2]}]}}"#.into()),
        input(path::BlockTime, br#"{"machineIds":["","\u94a2"],"preview":true}"#.into()),
        input(path::UploadProgram, br#"{"part":"+/8=","offset":0}"#.into()),
    ]
}
