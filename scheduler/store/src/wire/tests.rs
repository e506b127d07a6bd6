//! Refusals and defaults that depend on the order and the conversions in the tables.

use super::{Mapped, agent, booking, command, registry, snapshot};
use millpool_alliance::command::Happening;
use millpool_alliance::line::MachineState;
use millpool_alliance::state::Image;
use millpool_alliance::{Command, Format, Objective, Refusal, Terms};
use millpool_proto::state::v1::{self as pb, entry::Command as Wire};
use millpool_proto::v1::{self, agent_event::What};
use prost::Message as _;
use std::sync::Arc;

/// The field that a refusal names, and the change that corrects it.
type Fault<W> = (&'static str, fn(&mut W));

/// Checks that the faults of `wire` are reported in this order, and reads it once all are corrected.
fn correct<W: Clone, T>(mut wire: W, read: fn(W) -> Result<T, Refusal>, faults: &[Fault<W>]) -> T {
    for (field, correction) in faults {
        assert_eq!(read(wire.clone()).err().map(|refusal| refusal.field).as_deref(), Some(*field));
        correction(&mut wire);
    }
    read(wire).unwrap()
}

fn empty<W: Default>() -> Option<W> {
    Some(W::default())
}

fn order() -> v1::Order {
    v1::Order {
        size: empty(),
        route: vec![v1::Operation {
            class: v1::MachineClass::Mill.into(),
            setup_s: 60,
            ..Default::default()
        }],
        options: Some(v1::OrderOptions { first_article_s: 600, ..Default::default() }),
        ..Default::default()
    }
}

fn read_state(wire: pb::State) -> Result<Image, Refusal> {
    snapshot::decode(&wire.encode_to_vec(), Format::NEWEST)
}

#[test]
fn a_machine_has_ordered_refusals_and_a_default_speed() {
    let faults: &[Fault<v1::Machine>] = &[
        ("machine.power", |m| m.power = empty()),
        ("machine_id", |m| m.id = "m1".into()),
        ("plant_id", |m| m.plant_id = "p1".into()),
        ("machine.class", |m| m.set_class(v1::MachineClass::Other)),
        ("machine.class_name", |m| m.class_name = "edm".into()),
        ("machine.envelope", |m| m.envelope = empty()),
    ];
    let machine = correct(Default::default(), registry::read_machine, faults);
    assert_eq!((machine.speed_permille, machine.initial_family), (1000, None));
}

#[test]
fn an_orders_refusal_names_the_operation() {
    let mut wire = v1::Order { size: None, details: empty(), ..order() };
    wire.route.push(v1::Operation { pause: 99, run_ms_per_piece: 1500, ..Default::default() });
    let faults: &[Fault<v1::Order>] = &[
        ("order.route[1].pause", |o| o.route[1].pause = 0),
        ("order.route[1].class", |o| o.route[1].set_class(v1::MachineClass::Cmm)),
        ("order.size", |o| o.size = empty()),
    ];
    let order = correct(wire, booking::read_order, faults);
    assert_eq!((order.route[1].run_s_per_piece, order.deadline, order.details), (2, None, None));
}

#[test]
fn a_booking_entry_needs_no_terms_and_adds_the_first_article_time() {
    fn book(order: Option<v1::Order>) -> Option<Wire> {
        Some(Wire::Book(pb::Book { buyer: "acme".into(), order, ..Default::default() }))
    }
    let faults: &[Fault<pb::Entry>] = &[
        ("entry.caller", |e| e.caller = empty()),
        ("principal.role", |e| e.caller = crate::operator().wire()),
        ("entry.command", |e| e.command = book(None)),
        ("order", |e| e.command = book(Some(order()))),
    ];
    let wire = pb::Entry { version: 17, ..Default::default() };
    let entry = correct(wire, |e| command::decode(&e.encode_to_vec(), Format::NEWEST), faults);
    let Command::Book { order, terms, .. } = entry.command else { panic!("not a booking") };
    assert_eq!(terms, Terms { objective: Objective::Cheapest, promised_by: None, price_max_fen: None });
    assert_eq!(order.route[0].setup_s, 660);
}

#[test]
fn a_snapshot_has_ordered_refusals_and_shares_answered_bookings() {
    let faults: &[Fault<pb::State>] = &[
        ("booking_id", |s| s.bookings[0].id = "b000001".into()),
        ("principal_id", |s| s.bookings[0].buyer = "acme".into()),
        ("booking.order", |s| s.bookings[0].order = Some(order())),
        ("status", |s| s.bookings[0].set_status(v1::BookingStatus::Held)),
        ("booking.promise", |s| {
            s.bookings[0].promise = Some(v1::Promise { by_s: 0, price: empty(), carbon: empty() })
        }),
        ("policy", |s| s.policy = empty()),
        ("policy.transport", |s| s.policy.get_or_insert_default().transport = empty()),
        ("answer.request", |s| s.answers[0].request = empty()),
        ("answer.reply", |s| s.answers[0].reply = Some(pb::answer::Reply::Booking(s.bookings[0].clone()))),
        ("answer.caller", |s| s.answers[0].caller = crate::operator().wire()),
    ];
    let (bookings, answers) = (vec![Default::default()], vec![Default::default()]);
    let image =
        correct(pb::State { version: 17, bookings, answers, ..Default::default() }, read_state, faults);
    assert_eq!(Arc::strong_count(&image.bookings[0]), 2);

    let written = pb::State::decode(&snapshot::encode(&image)[..]).unwrap();
    assert_eq!((written.ledger, written.access, written.fulfilment, written.parts), (None, None, None, None));
}

#[test]
fn an_event_tolerates_an_unknown_state_and_a_malformed_typed_reason() {
    let read = |what| {
        let wire = v1::AgentEvent { machine_id: "m1".into(), what: Some(what), ..Default::default() };
        agent::read_event(wire).unwrap().what
    };
    assert_eq!(
        read(What::StateChanged(v1::StateChanged { state: 99 })),
        Happening::State(MachineState::Unknown)
    );

    let typed_reason = Some(v1::TypedMessage { id: "spindle".into(), args: vec![Default::default()] });
    let down = read(What::MachineDown(v1::MachineDown { typed_reason, ..Default::default() }));
    assert!(matches!(down, Happening::Down { typed_reason: None, .. }));
}
