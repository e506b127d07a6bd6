//! A machine runs one own step at a time, also when a report arrives before a tick that is due.

use super::*;
use crate::wire::snapshot;
use millpool_alliance::command::Event;
use millpool_alliance::fulfilment::{DatedReport, Fulfil};
use millpool_alliance::{Format, invariants};

/// A plant that assumes progress, with A and then B planned on m1 for two hours each.
fn queue() -> Alliance {
    let mut alliance = shop(false);
    add(&mut alliance, [job("A", 50, &[("m1", 2)])]);
    add(&mut alliance, [job("B", 99, &[("m1", 2)])]);
    assert_eq!(places(&alliance), [(0, 120), (120, 240)]);
    alliance
}

fn places(alliance: &Alliance) -> [(i64, i64); 2] {
    ["A", "B"].map(|reference| minutes(alliance, reference, 0))
}

fn start_of(alliance: &Alliance, reference: &str) -> Command {
    let what = started(&view(alliance, reference).record.id(), 0);
    Command::ReportManually { machine: machine_id("m1"), what }
}

pub(super) fn in_format_18(mut alliance: Alliance) -> Alliance {
    let mut image = alliance.state.image();
    image.format = Format::V18;
    alliance.state = State::from_image(image);
    alliance
}

/// A snapshot in which format 18 runs A and B at once, read back.
fn stored_overlap() -> Alliance {
    let mut alliance = in_format_18(queue());
    alliance.now = hour(1);
    alliance.revision += 1;
    let entry = alliance.entry(owner(), start_of(&alliance, "B"));
    alliance.state.apply(alliance.revision, &entry).result.unwrap();

    let bytes = snapshot::encode(&alliance.state.image());
    alliance.state = State::from_image(snapshot::decode(&bytes, Format::NEWEST).unwrap());
    assert!(invariants::violations(&alliance.state)[0].contains("own steps overlap"));
    alliance
}

#[test]
fn a_reported_start_interrupts_the_assumed_step_with_or_without_a_tick() {
    for has_ticked in [true, false] {
        let mut alliance = queue();
        alliance.now = hour(1);
        if has_ticked {
            alliance.tick(hour(1));
        }

        alliance.ok(owner(), start_of(&alliance, "B"));
        assert_eq!(places(&alliance), [(180, 300), (60, 180)]);
    }
}

#[test]
fn a_backdated_start_does_not_finish_its_step() {
    let mut alliance = queue();
    alliance.tick(hour(1));

    let what = started(&view(&alliance, "A").record.id(), 0);
    let event = Event { seq: 0, at: EIGHT + 30 * MINUTE, machine: machine_id("m1"), what };
    let report = Fulfil::Report(DatedReport { event, started_at: 0, is_confirmed: false });
    alliance.ok(owner(), Command::Fulfil(Box::new(report)));

    assert_eq!(places(&alliance), [(30, 150), (150, 270)]);
}

#[test]
fn an_upgrade_repairs_a_stored_overlap() {
    let mut alliance = stored_overlap();
    alliance.ok(operator(), Command::RaiseFormat { to: Format::V19 });
    assert_eq!(places(&alliance), [(180, 300), (60, 180)]);
}

#[test]
fn a_restore_repairs_a_stored_overlap() {
    let mut alliance = stored_overlap();
    alliance.state = alliance.state.restored("copy", hour(2), "a test");

    assert_eq!(invariants::violations(&alliance.state), Vec::<String>::new());
    assert_eq!(places(&alliance), [(180, 300), (60, 180)]);
}

#[test]
fn an_upgrade_leaves_a_sound_plan_alone() {
    let mut alliance = in_format_18(queue());
    let before = own(&alliance).plan.clone();

    alliance.now = hour(1);
    alliance.ok(operator(), Command::RaiseFormat { to: Format::V19 });
    assert_eq!(*own(&alliance).plan, before);
}
