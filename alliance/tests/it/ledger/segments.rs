//! Sealing full segments of the audit log.

use super::*;
use millpool_alliance::{Entry, invariants};

const KEY: Key = Key([7; 32]);

/// Applies and audits a command, and returns the numbers of the segments that it seals.
fn sealed_by(state: &mut State, auditor: &mut Auditor, command: Billing) -> Vec<u64> {
    let command = Command::Billing(Box::new(command));
    let entry = Entry { at: state.now(), caller: operator(), request: None, command };
    let changes = state.attempt(state.revision() + 1, &entry).unwrap().changes;
    assert_eq!(auditor.follow(state, &changes), Ok(()));

    for segment in &changes.sealed {
        let first = segment.number * SEGMENT_RECORDS;
        assert!(segment.records.iter().map(|record| record.index).eq(first..first + SEGMENT_RECORDS));
    }
    changes.sealed.iter().map(|segment| segment.number).collect()
}

/// Records payments until the log has `size` records, and returns the segments that they seal.
fn pay_until(state: &mut State, auditor: &mut Auditor, size: u64) -> Vec<u64> {
    let indexes = state.ledger().head().size..size;
    indexes.flat_map(|index| sealed_by(state, auditor, payment(1, &format!("r{index}")))).collect()
}

#[test]
fn full_segments_wait_for_the_key_and_then_leave_with_their_last_record() {
    let state = &mut one_hour(Default::default()).0.state;
    let auditor = &mut Auditor::default();

    assert!(pay_until(state, auditor, 2 * SEGMENT_RECORDS + 1).is_empty());
    assert_eq!(sealed_by(state, auditor, Billing::SetKey(KEY)), [0, 1]);

    assert!(pay_until(state, auditor, 3 * SEGMENT_RECORDS - 1).is_empty());
    assert_eq!(pay_until(state, auditor, 3 * SEGMENT_RECORDS), [2]);
    assert!(state.ledger().tail().is_empty());

    assert_eq!(invariants::violations(state), [""; 0]);
    assert_eq!(State::from_image(state.image()).hash(), state.hash());
}
