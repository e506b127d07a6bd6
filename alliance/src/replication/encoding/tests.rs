//! How `encode!` adds later fields to a released type.

use crate::base::encoding::*;
use std::collections::BTreeSet;

struct Released {
    name: String,
}

#[derive(Default)]
struct Extended {
    width: i64,
    name: String,
    height: i64,
}

struct Id(u64, u8);

enum Shape {
    Round { diameter: i64, bore: i64 },
}

encode! { struct Released { name } }
encode! { struct Extended { name } later { 1: width, 2: height } }
encode! { struct Id(number) later { 1: lot } }
encode! { enum Shape { Round { diameter } later { 1: bore } = 3 } }

#[test]
fn a_later_field_adds_nothing_at_its_default() {
    let (released, extended) =
        (Released { name: "a".into() }, Extended { name: "a".into(), ..Default::default() });
    assert_eq!((checksum(&extended), bytes_of(&extended)), (checksum(&released), bytes_of(&released)));
    assert_eq!(checksum(&Id(5, 0)), checksum(&5_u64));
    assert_eq!(checksum(&Shape::Round { diameter: 50, bore: 0 }), checksum(&(3_u64, 50_i64)));
}

#[test]
fn a_later_field_that_is_set_is_tagged() {
    let with = |width, height| checksum(&Extended { width, height, name: "a".into() });
    assert_eq!(BTreeSet::from([with(0, 0), with(4, 0), with(0, 4), with(4, 4)]).len(), 4);
    assert_eq!(with(0, 4), checksum(&("a", 0xa11e_d000_0000_0002_u64, 4_i64)));
    assert_ne!(checksum(&Id(5, 1)), checksum(&Id(5, 0)));
    assert_ne!(checksum(&Shape::Round { diameter: 50, bore: 9 }), checksum(&(3_u64, 50_i64)));
}
