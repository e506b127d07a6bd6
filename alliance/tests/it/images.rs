//! The snapshot types that `tables!` defines, which `make api-lint` cannot see.

use millpool_alliance::price::{Carbon, Price};
use millpool_alliance::{State, fulfilment, learning, ledger, parts, people};

/// The released `Image` exposes these types. Their patterns stop compiling if one gains a field.
#[test]
fn released_snapshot_types_keep_their_fields() {
    let image = State::default().image();
    assert_eq!(image.ledger.accounting, None, "empty tables must encode as in format 16");
    let fulfilment::FulfilmentImage { travellers: _, companies: _, alerts: _, hourly: _ } = image.fulfilment;
    let parts::PartsImage { library: _, enquiries: _ } = image.parts;
    let people::AccessImage { profiles: _, tokens: _, issuers: _, memberships: _, links: _ } = image.access;
    let learning::LearningImage {
        series: _,
        promises: _,
        days: _,
        plans: _,
        refused: _,
        hours: _,
        cursor: _,
    } = image.learning;
    let ledger::AccountingImage { hearings: _, profiles: _, closings: _, keys: _ } = Default::default();
}

#[test]
fn the_totals_of_a_damaged_snapshot_do_not_overflow() {
    assert_eq!(Price { processing_fen: i64::MAX, setup_fen: 1, transport_fen: 1 }.total_fen(), i64::MAX);
    assert_eq!(Carbon { machine_g: i64::MAX, transport_g: 1, ..Carbon::default() }.total_g(), i64::MAX);
}
