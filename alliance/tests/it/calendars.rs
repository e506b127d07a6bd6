//! Plant calendars, standing offers, blocked time, machine imports, and how offers combine.

use crate::scenes::build::*;
use millpool_alliance::calendar::{Calendar, CalendarDay, parse_day};
use millpool_alliance::holidays::{Holidays, PutHolidays};
use millpool_alliance::import::{Import, Imported, Row};
use millpool_alliance::offer::{Offer, Shift};
use millpool_alliance::planning::{Blocking, Planned, Planning};
use millpool_alliance::registry::{Machine, MachineClass, Role};
use millpool_alliance::zone::ZoneOffsets;
use millpool_alliance::*;

/// Seconds since the Unix epoch of a time in Shanghai in 2026, e.g. "01-05 08:00". The tests begin then, on a Monday.
fn local(time: &str) -> i64 {
    format!("2026-{time}+08:00").parse::<jiff::Timestamp>().unwrap().as_second()
}

fn shift(last_weekday: u32, start_hour: i64, end_hour: i64) -> Shift {
    Shift { weekdays: (1..=last_weekday).collect(), start_minute: start_hour * 60, end_minute: end_hour * 60 }
}

fn as_member(id: &str) -> Caller {
    Caller { role: Role::Member, id: PrincipalId::trusted(id) }
}

fn mill(id: &str) -> Machine {
    machine(id, "ya-1", MachineClass::Mill)
}

/// `m1` of member `ya` and `m2` of member `bao`, neither lent.
fn works() -> Alliance {
    let mut alliance = Alliance::with(Vec::new());
    alliance.ok(operator(), Command::PutMember { member: member("bao"), expected_revision: 0 });
    alliance.plant(plant("bao-1", "bao"));
    for machine in [mill("m1"), machine("m2", "bao-1", MachineClass::Mill)] {
        alliance.ok(operator(), Command::PutMachine { machine, expected_revision: 0 });
    }
    alliance
}

fn here() -> PlantId {
    PlantId::trusted("ya-1")
}

fn zone(alliance: &Alliance) -> ZoneOffsets {
    alliance.state.zone_offsets(&here(), alliance.now).unwrap()
}

fn plan(alliance: &mut Alliance, command: Planning) -> Result<Planned, Refusal> {
    alliance.try_do(as_member("ya"), Command::Planning(Box::new(command))).map(|reply| match reply {
        Reply::Planned(planned) => Planned::clone(&planned),
        _ => Planned::default(),
    })
}

fn standing(id: &str, shifts: Vec<Shift>) -> Offer {
    Offer { shifts, windows: Vec::new(), standing: true, ..offer(id, "m1", &[(0, DAY)]) }
}

fn lend(alliance: &mut Alliance, offer: Offer) {
    plan(alliance, Planning::Lend { offer, zone: zone(alliance) }).unwrap();
}

fn calendar(
    alliance: &Alliance,
    shifts: Vec<Shift>,
    days: &[(&str, u32)],
    accept_disturbance: bool,
) -> Planning {
    let day = |(date, works_as): &(&str, u32)| CalendarDay {
        day: parse_day("date", &format!("2026-{date}")).unwrap(),
        works_as: *works_as,
        name: String::new(),
    };
    Planning::PutCalendar {
        calendar: Calendar { plant: here(), shifts, days: days.iter().map(day).collect(), revision: 0 },
        expected_revision: alliance.state.calendar(&here()).revision,
        zone: zone(alliance),
        accept_disturbance,
    }
}

fn put_calendar(alliance: &mut Alliance, shifts: Vec<Shift>, days: &[(&str, u32)]) {
    plan(alliance, calendar(alliance, shifts, days, false)).unwrap();
}

fn blocking(from: &str, until: &str) -> Blocking {
    Blocking {
        machines: [machine_id("m1")].into(),
        windows: vec![Window::new(local(from), local(until))],
        reason: "secret prototype".into(),
        unblock: false,
        accept_disturbance: false,
    }
}

/// When a machine is open from one day up to another, in local time.
fn open(alliance: &Alliance, machine: &str, from: &str, until: &str) -> Vec<String> {
    let shown = |second: i64| {
        jiff::Timestamp::from_second(second + 8 * HOUR).unwrap().strftime("%m-%d %H:%M").to_string()
    };
    let open = alliance
        .station(machine)
        .open
        .between(local(&format!("{from} 00:00")), local(&format!("{until} 00:00")));
    open.map(|w| format!("{} {}", shown(w.start), shown(w.end))).collect()
}

#[test]
fn holidays_and_make_up_workdays_apply_to_the_shifts_of_every_offer() {
    let mut alliance = works();
    lend(&mut alliance, standing("plant", Vec::new()));
    assert!(alliance.station("m1").open.is_empty(), "the plant has no shifts yet");
    let evenings = standing("evenings", vec![shift(5, 18, 20)]);
    lend(&mut alliance, Offer { standing: false, from: MONDAY, until: MONDAY + 28 * DAY, ..evenings });
    put_calendar(&mut alliance, vec![shift(5, 8, 16)], &[("01-10", 5), ("01-09", 0)]);
    let thursday_and_saturday = [
        "01-08 08:00 01-08 16:00",
        "01-08 18:00 01-08 20:00",
        "01-10 08:00 01-10 16:00",
        "01-10 18:00 01-10 20:00",
    ];
    assert_eq!(open(&alliance, "m1", "01-08", "01-12"), thursday_and_saturday);
    put_calendar(&mut alliance, vec![shift(5, 9, 16)], &[]);
    assert_eq!(
        open(&alliance, "m1", "01-09", "01-12"),
        ["01-09 09:00 01-09 16:00", "01-09 18:00 01-09 20:00"]
    );
}

#[test]
fn a_night_shift_ends_when_a_holiday_begins_and_none_begins_on_it() {
    let mut alliance = works();
    put_calendar(&mut alliance, Vec::new(), &[("01-08", 0)]);
    lend(&mut alliance, standing("nights", vec![shift(7, 22, 6)]));
    assert_eq!(
        open(&alliance, "m1", "01-07", "01-10"),
        ["01-07 00:00 01-07 06:00", "01-07 22:00 01-08 00:00", "01-09 22:00 01-10 00:00"]
    );
}

#[test]
fn a_holiday_displaces_booked_work_only_if_that_is_accepted() {
    let mut alliance = works();
    lend(&mut alliance, standing("days", vec![shift(5, 8, 16)]));
    let booking = alliance.book_mill("a", 60, "m1", local("01-08 09:00"));
    let [careful, accepting] =
        [false, true].map(|accept| calendar(&alliance, Vec::new(), &[("01-08", 0)], accept));
    assert_eq!(plan(&mut alliance, careful).unwrap_err().reason, Reason::WouldDisturb);
    assert!(alliance.place(&booking, 0).is_some() && alliance.state.calendar(&here()).days.is_empty());
    assert_eq!(plan(&mut alliance, accepting.clone()).unwrap().disturbed[0].booking, booking);
    assert_eq!(alliance.place(&booking, 0), None);
    assert_eq!(plan(&mut alliance, accepting).unwrap_err().reason, Reason::RevisionMismatch);
}

#[test]
fn standing_offers_roll_on_after_any_downtime_and_keep_holidays_blocks_and_exceptions() {
    let mut alliance = works();
    put_calendar(&mut alliance, vec![shift(7, 8, 16)], &[("10-01", 0)]);
    let except = vec![Window::new(local("10-03 00:00"), local("10-04 00:00"))];
    lend(&mut alliance, Offer { except, ..standing("days", Vec::new()) });
    plan(&mut alliance, Planning::Block(blocking("10-02 10:00", "10-02 12:00"))).unwrap();
    assert!(open(&alliance, "m1", "04-08", "12-31").is_empty());
    assert!(alliance.state.plants_to_roll(MONDAY + DAY - 1).is_empty());
    assert_eq!(alliance.state.plants_to_roll(MONDAY + DAY), [here()].into());

    alliance.tick(local("09-01 12:00"));
    let roll = Planning::Roll { plant: here(), zone: zone(&alliance) };
    plan(&mut alliance, roll).unwrap();
    assert_eq!(
        open(&alliance, "m1", "04-08", "09-02"),
        ["09-01 12:00 09-01 16:00"],
        "the downtime was not lent"
    );
    assert_eq!(
        open(&alliance, "m1", "10-01", "10-05"),
        ["10-02 08:00 10-02 10:00", "10-02 12:00 10-02 16:00", "10-04 08:00 10-04 16:00"]
    );
    assert_eq!(open(&alliance, "m1", "12-02", "12-31"), ["12-02 08:00 12-02 12:00"]);

    alliance.tick(local("09-02 12:00"));
    let roll = Planning::Roll { plant: here(), zone: zone(&alliance) };
    plan(&mut alliance, roll).unwrap();
    assert_eq!(
        open(&alliance, "m1", "12-02", "12-03"),
        ["12-02 08:00 12-02 16:00"],
        "the cut shift is whole again"
    );
}

#[test]
fn a_block_holds_against_every_offer_until_it_is_undone() {
    let mut alliance = works();
    lend(&mut alliance, standing("days", vec![shift(5, 8, 16)]));
    let booking = alliance.book_mill("a", 60, "m1", local("01-08 09:00"));
    let day = blocking("01-08 00:00", "01-09 00:00");
    assert_eq!(plan(&mut alliance, Planning::Block(day.clone())).unwrap_err().reason, Reason::WouldDisturb);
    let foreign = Command::Planning(Box::new(Planning::Block(day.clone())));
    assert_eq!(alliance.refused(as_member("bao"), foreign).reason, Reason::UnknownId);
    plan(&mut alliance, Planning::Block(Blocking { accept_disturbance: true, ..day })).unwrap();
    assert_eq!(alliance.booking(&booking).disturbances[0].reason, "the plant blocked this time");
    lend(&mut alliance, standing("evenings", vec![shift(5, 18, 20)]));
    assert!(open(&alliance, "m1", "01-08", "01-09").is_empty());
    let undo = Blocking { unblock: true, ..blocking("01-08 12:00", "01-08 19:00") };
    plan(&mut alliance, Planning::Block(undo)).unwrap();
    assert_eq!(
        open(&alliance, "m1", "01-08", "01-09"),
        ["01-08 12:00 01-08 16:00", "01-08 18:00 01-08 19:00"]
    );
}

#[test]
fn offers_that_meet_inside_a_minute_join() {
    let noon = local("01-08 12:00");
    for (end, start, windows) in
        [(0, 0, 1), (25, 25, 1), (25, 28, 1), (58, 62, 1), (0, 3, 1), (0, 60, 2), (25, 90, 2)]
    {
        let mut alliance = works();
        lend(&mut alliance, offer("first", "m1", &[(noon - HOUR, noon + end)]));
        let second = standing("second", vec![shift(7, 0, 24)]);
        lend(&mut alliance, Offer { standing: false, from: noon + start, until: noon + HOUR, ..second });
        assert_eq!(alliance.station("m1").open.len(), windows, "{end} {start}");
    }
}

#[test]
fn notice_applies_to_its_own_offers_time_only() {
    let mut alliance = works();
    lend(&mut alliance, standing("days", vec![shift(7, 8, 16)]));
    lend(&mut alliance, Offer { notice_s: 2 * DAY, ..standing("evenings", vec![shift(7, 16, 22)]) });
    let hour = || order(vec![operation(MachineClass::Mill, "a", 60)]);
    for too_soon in ["01-05 17:00", "01-06 15:30"] {
        let refusal = alliance.try_book(hour(), &[("m1", local(too_soon))]).unwrap_err();
        assert_eq!(refusal.reason, Reason::PlacementConflict, "{too_soon}");
    }
    alliance.book(hour(), &[("m1", local("01-07 15:30"))]);
    let place = [("m1", local("01-06 09:00"))];
    let id = alliance.try_book_on(hour(), terms(Objective::Cheapest), &place, 0).unwrap().to_string();
    let mut moved =
        |to| alliance.plan(PlanKind::Optimisation, vec![move_to(&id, 0, "m1", local(to))]).is_ok();
    assert!(moved("01-06 11:00"), "the day shift is not frozen by the evenings' notice");
    assert!(!moved("01-06 17:00"));
    assert!(moved("01-07 18:00"));
    alliance.tick(local("01-06 08:00"));
    let frozen = alliance.plan(PlanKind::Optimisation, vec![move_to(&id, 0, "m1", local("01-09 09:00"))]);
    assert_eq!(frozen.unwrap_err().reason, Reason::FrozenMoved);
}

#[test]
fn two_members_may_use_the_same_offer_id() {
    let mut alliance = works();
    let days = |machine| Command::CreateOffer(offer("days", machine, &[(EIGHT, TEN)]));
    let withdraw = |id| Command::WithdrawOffer {
        offer: OfferId::parse_qualified(id).unwrap(),
        accept_disturbance: false,
    };
    let unknown = ["days", "m1/days"].map(|id| alliance.refused(as_member("bao"), withdraw(id)));
    alliance.ok(as_member("ya"), days("m1"));
    assert_eq!(["days", "m1/days"].map(|id| alliance.refused(as_member("bao"), withdraw(id))), unknown);
    alliance.ok(as_member("bao"), days("m2"));
    assert_eq!(alliance.refused(as_member("bao"), days("m2")).reason, Reason::AlreadyExists);
    assert!(alliance.refused(operator(), withdraw("days")).accepted.ends_with("m1/days, m2/days"));
    alliance.ok(as_member("bao"), withdraw("days"));
    assert_eq!((alliance.station("m1").open.len(), alliance.station("m2").open.len()), (1, 0));
    alliance.ok(operator(), withdraw("m1/days"));
    assert!(alliance.station("m1").open.is_empty());
}

fn import(alliance: &Alliance, machines: Vec<Machine>, shifts: Vec<Shift>) -> Import {
    let rows = machines.into_iter().map(|machine| Row { machine, shifts: Some(shifts.clone()), notice_s: 0 });
    Import { plant: here(), rows: rows.collect(), zone: zone(alliance), accept_disturbance: false }
}

#[test]
fn an_import_is_repeatable_and_keeps_clear_of_other_plants_ids() {
    let mut alliance = works();
    let except = vec![Window::new(local("01-08 00:00"), local("01-09 00:00"))];
    lend(&mut alliance, Offer { except, ..standing("by-hand", vec![shift(5, 8, 9)]) });
    let mut run = |end_hour| {
        let import = import(&alliance, vec![mill("m1"), mill("m2"), mill("m3")], vec![shift(5, 8, end_hour)]);
        let imported = plan(&mut alliance, Planning::Import(import)).unwrap().imported;
        assert_eq!(imported.iter().map(|(id, _)| id.as_str()).collect::<Vec<_>>(), ["m1", "ya-1-m2", "m3"]);
        imported.into_iter().map(|(_, outcome)| outcome).collect::<Vec<_>>()
    };
    assert_eq!(run(16), [Imported::Updated, Imported::Created, Imported::Created]);
    assert_eq!(run(16), [Imported::Unchanged; 3]);
    assert_eq!(run(12), [Imported::Updated; 3]);
    assert_eq!((alliance.state.stations().len(), alliance.state.offers().len()), (4, 4));
    assert_eq!(open(&alliance, "ya-1-m2", "01-08", "01-09"), ["01-08 08:00 01-08 12:00"]);
    assert!(open(&alliance, "m1", "01-08", "01-09").is_empty(), "the owner's exception is not lent again");
    assert_eq!(alliance.station("m2").machine.plant.as_str(), "bao-1");
}

#[test]
fn an_import_with_a_refused_row_changes_nothing_and_its_preview_names_every_one() {
    let mut alliance = works();
    let rows = vec![mill("m3"), Machine { axes: 99, ..mill("m4") }, mill("m3"), mill("m5")];
    let import = import(&alliance, rows, Vec::new());
    let (planned, refusals) = alliance.state.preview_import(&as_member("ya"), alliance.now, &import).unwrap();
    let fields: Vec<_> = refusals.iter().map(|refusal| refusal.as_ref().map(|r| r.field.as_str())).collect();
    assert_eq!(
        (fields, planned.imported.len()),
        (vec![None, Some("machine.axes"), Some("machine.id"), None], 2)
    );
    assert_eq!(plan(&mut alliance, Planning::Import(import)).unwrap_err().field, "machine.axes");
    assert_eq!((alliance.state.stations().len(), alliance.state.offers().len()), (2, 0));
}

#[test]
fn a_command_prepared_for_another_zone_or_time_is_refused() {
    let mut alliance = works();
    for (name, from) in [("Europe/Berlin", MONDAY), ("Asia/Shanghai", MONDAY - 30 * DAY)] {
        let zone = ZoneOffsets::resolve(name, [Window::new(from, from + 92 * DAY)]).unwrap();
        let command = Planning::Lend { offer: standing("days", vec![shift(5, 8, 16)]), zone };
        assert_eq!(plan(&mut alliance, command).unwrap_err().reason, Reason::RevisionMismatch, "{name}");
    }
}

#[test]
fn format_15_keeps_its_rules_until_the_format_rises() {
    let mut alliance = works();
    alliance.state = State::from_image(state::Image { format: Format::V15, ..alliance.state.image() });
    let block = Planning::Block(blocking("01-08 00:00", "01-09 00:00"));
    assert_eq!(plan(&mut alliance, block).unwrap_err().reason, Reason::WrongStatus);
    alliance.ok(operator(), Command::CreateOffer(offer("days", "m1", &[(EIGHT, TEN + 30)])));
    let same_id = Command::CreateOffer(offer("days", "m2", &[(EIGHT, TEN)]));
    assert_eq!(alliance.refused(operator(), same_id).reason, Reason::AlreadyExists);
    let later = Offer { notice_s: DAY, ..offer("later", "m1", &[(TEN + 30, TEN + HOUR)]) };
    alliance.ok(operator(), Command::CreateOffer(later));
    assert_eq!(alliance.station("m1").open.len(), 2);
    let hour = || order(vec![operation(MachineClass::Mill, "a", 60)]);
    assert!(alliance.try_book(hour(), &[("m1", EIGHT)]).is_err());
    alliance.ok(operator(), Command::RaiseFormat { to: Format::V16 });
    alliance.book(hour(), &[("m1", EIGHT)]);
}

/// Replaces the alliance's days. Returns how many operations that displaces.
fn put_holidays(
    alliance: &mut Alliance,
    caller: Caller,
    days: &[(&str, u32)],
    accept_disturbance: bool,
) -> Result<usize, Reason> {
    let Planning::PutCalendar { calendar, .. } = calendar(alliance, Vec::new(), days, false) else {
        unreachable!()
    };
    let holidays = Holidays { days: calendar.days, ..alliance.state.holidays_of(None) };
    let zones = alliance.state.all_zone_offsets(alliance.now).unwrap();
    let command = Command::PutHolidays(PutHolidays { holidays, zones, accept_disturbance }.into());
    match alliance.try_do(caller, command).map_err(|refusal| refusal.reason)? {
        Reply::Planned(planned) => Ok(planned.disturbed.len()),
        other => panic!("{other:?}"),
    }
}

#[test]
fn present_and_later_plants_inherit_the_alliances_days_and_keep_their_own_choices() {
    let mut alliance = works();
    lend(&mut alliance, standing("days", vec![shift(5, 8, 17)]));
    let open_days = |alliance: &Alliance| {
        Vec::from_iter(open(alliance, "m1", "01-12", "01-19").iter().map(|window| window[3..5].to_owned()))
            .join(" ")
    };
    assert_eq!(put_holidays(&mut alliance, as_member("ya"), &[("01-13", 0)], false), Err(Reason::NotAllowed));
    assert_eq!(put_holidays(&mut alliance, buyer("bo"), &[("01-13", 0)], false), Err(Reason::NotAllowed));
    assert_eq!(put_holidays(&mut alliance, operator(), &[("01-13", 0); 2], false), Err(Reason::InvalidField));
    put_holidays(&mut alliance, operator(), &[("01-17", 5), ("01-13", 0), ("01-14", 0)], false).unwrap();
    assert_eq!(open_days(&alliance), "12 15 16 17");

    // The plant works on the 14th, and closes on the 12th.
    put_calendar(&mut alliance, Vec::new(), &[("01-12", 0), ("01-13", 0), ("01-17", 5)]);
    put_holidays(&mut alliance, operator(), &[("01-14", 0), ("01-15", 0)], false).unwrap();
    assert_eq!(open_days(&alliance), "13 14 16");

    alliance.plant(plant("ya-2", "ya"));
    let days = alliance.state.holidays_of(None).days;
    for id in ["bao-1", "ya-2"] {
        assert_eq!(alliance.state.calendar(&PlantId::trusted(id)).days, days);
    }
    assert_eq!(State::from_image(alliance.state.image()).holidays_of(None).days, days);
}

#[test]
fn a_holiday_of_the_alliance_displaces_work_only_if_that_is_accepted() {
    let mut alliance = works();
    lend(&mut alliance, standing("days", vec![shift(5, 8, 17)]));
    let id = alliance.book_mill("a", 60, "m1", local("01-13 09:00"));
    let before = alliance.state.hash();
    assert_eq!(put_holidays(&mut alliance, operator(), &[("01-13", 0)], false), Err(Reason::WouldDisturb));
    assert_eq!(alliance.state.hash(), before);
    assert_eq!(put_holidays(&mut alliance, operator(), &[("01-13", 0)], true), Ok(1));
    assert_eq!(alliance.place(&id, 0), None);
    assert_eq!(alliance.booking(&id).disturbances[0].reason, "the alliance changed its holidays");
}

#[test]
fn a_plant_answers_for_its_own_holiday_but_not_for_the_alliances() {
    use millpool_alliance::fulfilment::{OrderOptions, Rules};
    for is_own in [true, false] {
        let mut alliance = works();
        let policy = registry::Policy {
            fulfilment: Some(Rules::recommended().into()),
            ..alliance.state.policy().clone()
        };
        alliance.ok(operator(), Command::PutPolicy { expected_revision: policy.revision, policy });
        lend(&mut alliance, standing("days", vec![shift(5, 8, 17)]));
        let options = Some(OrderOptions { fix_plants: true, ..Default::default() }.into());
        let order = Order { options, ..order(vec![operation(MachineClass::Mill, "a", 60)]) };
        let id = alliance.book(order, &[("m1", local("01-13 09:00"))]);
        alliance.tick(local("01-12 09:00"));
        if is_own {
            let command = calendar(&alliance, Vec::new(), &[("01-13", 0)], true);
            plan(&mut alliance, command).unwrap();
        } else {
            put_holidays(&mut alliance, operator(), &[("01-13", 0)], true).unwrap();
        }
        assert_eq!(alliance.state.traveller(id).unwrap().jobs[0].is_taken_back, is_own);
    }
}
