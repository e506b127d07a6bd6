//! Fuzz target for the count of list items in an encoded request.
//!
//! An input is an RPC and a message. The message is repeated, which concatenates its lists, until they are long enough to be
//! counted.

use millpool_proto::{path, v1};
use millpool_scheduler::api::{OPERATIONS, check_lists};
use prost::Message as _;
use tonic::Code;

const REQUEST_BYTES: usize = 32 << 10;

pub(crate) fn count(input: &[u8]) {
    let Some((rpc, message)) = input.split_first() else { return };
    let rpc = OPERATIONS[usize::from(*rpc) % OPERATIONS.len()].path;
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
    ]
}
