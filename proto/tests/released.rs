//! Changes that are compatible on the wire, but break Rust programs that use the generated code.

use millpool_proto::{DESCRIPTORS, v1};
use prost::Message as _;
use prost_types::FileDescriptorSet;
use std::collections::{BTreeMap, BTreeSet, HashSet};

const RELEASED: &[u8] = include_bytes!("../released.binpb");

fn methods_by_service(descriptors: &[u8]) -> BTreeMap<String, BTreeSet<String>> {
    let mut services = BTreeMap::new();

    for file in FileDescriptorSet::decode(descriptors).unwrap().file {
        for service in &file.service {
            let methods = service.method.iter().map(|method| method.name().to_owned()).collect();
            services.insert(format!("{}.{}", file.package(), service.name()), methods);
        }
    }

    services
}

#[test]
fn a_released_service_gains_no_method() {
    let released = methods_by_service(RELEASED);
    let current = methods_by_service(DESCRIPTORS);
    assert!(released.contains_key("millpool.v1.BookingService"));

    for (service, methods) in &released {
        assert_eq!(&current[service], methods, "{service} is released; put new RPCs in a new service");
    }
}

#[test]
fn a_purchase_summary_can_be_in_a_set() {
    let empty = v1::PurchaseSummary::default();
    let with_row = v1::PurchaseSummary { rows: vec![Default::default()], ..Default::default() };

    assert_eq!(HashSet::from([empty.clone(), empty, with_row]).len(), 2);
}
