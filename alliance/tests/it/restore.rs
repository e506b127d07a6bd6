//! Restoring a state, and raising its format.

use millpool_alliance::command::{Caller, Command, Entry};
use millpool_alliance::id::PrincipalId;
use millpool_alliance::ledger::Body;
use millpool_alliance::registry::Role;
use millpool_alliance::restoration::RESTORATIONS_MAX;
use millpool_alliance::state::Image;
use millpool_alliance::{Format, State};

fn raise(to: Format) -> Entry {
    let caller = Caller { role: Role::Operator, id: PrincipalId::trusted("operator") };
    Entry { at: 7, caller, request: None, command: Command::RaiseFormat { to } }
}

#[test]
fn a_restored_alliance_gives_nothing_again_and_says_what_it_was() {
    let mut lost = State::default();
    lost.apply(41, &raise(Format::NEWEST));
    let lost = State::from_image(Image { bookings_given: 12, ..lost.image() });
    let (hash, again) = (lost.hash(), lost.clone().restored("old", 99, "the flood"));
    assert_eq!((again.revision(), again.image().bookings_given), (1_000_000_041, 1_000_012));
    let known = again.restorations();
    assert_eq!(known.len(), 1);
    assert_eq!((known[0].cluster.as_str(), known[0].revision, known[0].state_at), ("old", 41, 7));
    assert_ne!(again.hash(), hash, "who was restored otherwise has another hash");
    let lately = |at| lost.clone().restored("old", at, "the flood");
    let (first, second) = (lately(1_798_000_000), lately(1_798_000_060));
    assert!(
        second.revision() > first.revision() + 100_000
            && second.image().bookings_given > first.image().bookings_given
    );
    let many = (0..100).fold(again, |state, n| state.restored("old", n, "again"));
    assert_eq!(many.restorations().len(), RESTORATIONS_MAX);
    assert_eq!(many.restorations().last().unwrap().at, 99);
}

#[test]
fn the_format_rises_and_never_falls() {
    let mut state = State::default();
    let first = state.hash();
    assert!(state.apply(1, &raise(Format::NEWEST)).result.is_ok());
    assert_eq!(state.format(), Format::NEWEST);
    assert_ne!(state.hash(), first);
    for to in [Format::NEWEST, Format::V15, Format::V14] {
        let refusal = state.apply(2, &raise(to)).result.unwrap_err();
        assert_eq!(refusal.field, "format");
    }
    let unknown = [Format::OLDEST.number() - 1, Format::NEWEST.number() + 1];
    assert_eq!(unknown.map(Format::of), [None, None]);
}

#[test]
fn a_restore_begins_the_ledger_only_if_there_was_none() {
    for format in [Format::V15, Format::V16] {
        let mut lost = State::default();
        lost.apply(1, &raise(format)).result.unwrap();

        let restored = lost.restored("old", 99, "the flood");
        let policies = restored.ledger().tail().values().filter(|it| matches!(it.body, Body::Policy(_)));
        assert_eq!(policies.count(), 1, "format {format}");
    }
}
