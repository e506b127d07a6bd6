//! Changes and their actors in the audit log.

use super::*;
use millpool_alliance::people::{Credential, Person};
use millpool_alliance::registry::Machine;

/// Applies a command as the person `desk`, and returns its change records as text.
fn logged(alliance: &mut Alliance, command: Command) -> Vec<String> {
    let (first, entry) = (alliance.state.ledger().head().size, alliance.entry(operator(), command));
    let actor = Actor::new(operator(), "desk".into(), String::new(), String::new());
    alliance.revision += 1;
    alliance.state.apply_by(alliance.revision, &entry, Some(actor.clone()));
    let text = |(_, record): (_, &Record)| {
        assert_eq!(record.actor.as_deref(), Some(&actor));
        let Body::Change(change) = &record.body else { panic!("{record:?}") };
        assert_eq!(change.member, Some(MemberId::trusted("ya")));
        let fields: Vec<_> =
            change.fields.iter().map(|it| format!("{} {}>{}", it.name, it.before, it.after)).collect();
        format!("{} {}: {}", change.action, change.subject, fields.join(", "))
    };
    alliance.state.ledger().tail().from(first).map(text).collect()
}

#[test]
fn a_change_is_logged_with_its_actor_and_a_refused_one_is_not() {
    let mut alliance = Alliance::mills(&["m1"]);
    let machine = Machine { rate_fen_per_hour: 100, ..Machine::clone(&alliance.station("m1").machine) };
    let put = Command::PutMachine { expected_revision: machine.revision, machine };
    assert_eq!(logged(&mut alliance, put.clone()), ["machine-changed m1: rate_fen_per_hour 36000>100"]);
    assert!(logged(&mut alliance, put).is_empty());
    set_rules(&mut alliance, Default::default());
    assert_eq!(
        alliance.state.ledger().tail().values().next_back().map(|record| record.actor.is_none()),
        Some(true)
    );
    let withdraw = Command::WithdrawOffer {
        offer: millpool_alliance::id::OfferId::trusted("o-m1"),
        accept_disturbance: false,
    };
    assert_eq!(logged(&mut alliance, withdraw), ["offer-changed o-m1: withdrawn >yes"]);
}

#[test]
fn a_password_change_is_logged_without_its_hash_and_a_sign_in_not_at_all() {
    let mut alliance = Alliance::mills(&["m1"]);
    let new = Person {
        company: Some(buyer("ya").id),
        ..Person::new("floor".into(), "Floor".into(), Role::Member, MONDAY)
    };
    assert_eq!(logged(&mut alliance, Command::PutPerson(new.into())).len(), 1);
    let mut edit = |change: fn(&mut Person)| {
        let mut person = Person::clone(alliance.state.people().get("floor").expect("added"));
        change(&mut person);
        logged(&mut alliance, Command::PutPerson(person.into()))
    };
    assert_eq!(
        edit(|person| person.password_hash = "secret".into()),
        ["person-changed floor: password >(new)"]
    );
    assert!(
        edit(|person| person.open_session(Credential { sha256: [1; 32], expires_at: TEN }, MONDAY))
            .is_empty()
    );
}
