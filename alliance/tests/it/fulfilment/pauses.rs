//! Pausing and resuming pool jobs, and the time that counts as worked.

use super::shop::*;
use millpool_alliance::calendar::Calendar;
use millpool_alliance::disturbance::DisturbanceCause;
use millpool_alliance::line::Phase;
use millpool_alliance::offer::Shift;
use millpool_alliance::own::{Interruption, OwnChange, OwnOrder, OwnStep, PlantSettings, Stage};
use millpool_alliance::planning::Planning;
use millpool_alliance::registry::MachineClass;
use millpool_alliance::totals::Grain;
use millpool_alliance::{Format, Operation};
use proptest::prelude::*;

/// A local time, in days after Monday.
fn on(day: i64, hour: i64) -> i64 {
    MONDAY + day * DAY + (hour - 8) * HOUR
}

/// Plant b works from 08:00 to 17:00 on weekdays, and lends its mill on these days at 120 CNY an hour.
fn shop_lending(days: impl IntoIterator<Item = i64>) -> Shop {
    let mut shop = Shop::new();
    shop.withdraw_offer("b");
    let windows: Vec<_> = days.into_iter().map(|day| (on(day, 8), on(day, 17))).collect();
    shop.run("b", Command::CreateOffer(offer("days", "b", &windows))).unwrap();

    let plant = PlantId::trusted("b");
    let shifts = vec![Shift { weekdays: (1..=5).collect(), start_minute: 8 * 60, end_minute: 17 * 60 }];
    let calendar = Planning::PutCalendar {
        zone: shop.alliance.state.zone_offsets(&plant, MONDAY).unwrap(),
        calendar: Calendar { plant, shifts, days: Vec::new(), revision: 0 },
        expected_revision: 0,
        accept_disturbance: false,
    };
    shop.run("b", Command::Planning(calendar.into())).unwrap();
    shop
}

fn shop() -> Shop {
    shop_lending((0..26).filter(|day| day % 7 < 5))
}

/// Pieces of an hour each, which may pause between them.
fn bolts(quantity: i64, setup_s: i64) -> Order {
    let step = Operation {
        setup_s,
        splittable: true,
        between_pieces: true,
        ..operation(MachineClass::Mill, "a", 60)
    };
    Order { quantity, due: on(18, 17), ..order(vec![step]) }
}

fn unpausable(quantity: i64) -> Order {
    Order { route: vec![operation(MachineClass::Mill, "a", 60)], ..bolts(quantity, 0) }
}

fn book(shop: &mut Shop, order: Order, start: i64) -> BookingId {
    shop.book(order, &[("b", start)]);
    shop.id
}

fn paused(booking: BookingId, pieces_good: u32) -> Happening {
    Happening::Paused { booking, operation: 0, pieces_good, expected_until: 0 }
}

fn counted(booking: BookingId, pieces_good: u32) -> Happening {
    Happening::Progress { booking, operation: 0, pieces_good, expected_end: 0, left: None }
}

#[track_caller]
fn tell(shop: &mut Shop, at: i64, what: Happening) {
    shop.until(at);
    shop.report_dated("b", what, (0, 0), true).unwrap();
}

/// Sends an event of plant b's agent.
fn from_agent(shop: &mut Shop, seq: u64, at: i64, what: Happening) {
    let (plant, outbox) = (PlantId::trusted("b"), String::from("box"));
    let attach = Command::AttachAgent { plant: plant.clone(), agent: "agent".into(), outbox: outbox.clone() };
    shop.run("op", attach).unwrap();

    let events = vec![Event { seq, at, machine: machine_id("b"), what }];
    shop.run("op", Command::Report { plant, outbox, events, sources: Vec::new() }).unwrap();
}

fn times(shop: &Shop, id: BookingId) -> (i64, i64) {
    let (_, start, end) = shop.alliance.place(&id, 0).unwrap();
    (start, end)
}

fn paid_s(shop: &Shop, id: BookingId) -> i64 {
    let usage = shop.alliance.state.work(id, 0).unwrap().usage.unwrap();
    usage.setup_s + usage.run_s
}

fn running(shop: &Shop) -> Vec<BookingId> {
    let line = shop.alliance.station("b").line.iter().filter(|work| work.phase == Phase::Running);
    line.filter_map(|work| Some(work.operation()?.0)).collect()
}

/// Enters an own order of so many hours on the mill.
fn add_own(shop: &mut Shop, reference: &str, hours: u32, reports_progress: bool) -> BookingId {
    let (member, plant) = (MemberId::trusted("b"), PlantId::trusted("b"));
    let steps = vec![OwnStep::on(&["b"], 0, 3_600_000)];
    let change = OwnChange {
        plants: vec![PlantSettings { plant: plant.clone(), reports_progress }],
        orders: vec![OwnOrder::new(reference, plant, hours, on(11, 17), steps).into()],
        ..OwnChange::default()
    };

    let edit = shop.alliance.state.own_edit(&member, change).unwrap();
    shop.run("b", Command::OwnEdit(edit.into())).unwrap();
    shop.alliance.state.own_plan(&member).unwrap().find(reference).unwrap().record.id()
}

fn own_task(shop: &Shop, id: BookingId) -> millpool_alliance::own::Task {
    let own = shop.alliance.state.own_plan(&MemberId::trusted("b")).unwrap();
    own.numbered(id.own_number().unwrap()).unwrap().route[0]
}

/// The mill's own hours until Wednesday night.
fn own_hours_s(shop: &Shop) -> i64 {
    let days = shop.alliance.state.tallies_of(&machine_id("b"), Grain::Day, on(-1, 0), on(3, 0));
    days.values().map(|day| day.tally.own_s).sum()
}

/// Eight bolts have run since Tuesday at 08:00.
fn running_bolts(setup_s: i64) -> (Shop, BookingId) {
    let mut shop = shop();
    let id = book(&mut shop, bolts(8, setup_s), on(1, 8));
    tell(&mut shop, on(1, 8), started(&id, 0));
    (shop, id)
}

#[test]
fn an_own_start_pauses_the_pool_job_and_the_buyer_does_not_pay_for_it() {
    let (mut shop, id) = running_bolts(0);
    tell(&mut shop, on(1, 10), counted(id, 2));
    let rush = add_own(&mut shop, "RUSH", 3, true);

    tell(&mut shop, on(1, 10), started(&rush, 0));
    assert_eq!(own_task(&shop, rush).end, on(1, 13));
    assert_eq!(times(&shop, id), (on(1, 13), on(2, 10)));
    assert_eq!((running(&shop), shop.alliance.booking(&id).steps[0].pieces_so_far()), (vec![], 2));

    tell(&mut shop, on(1, 13), made(rush, 0, 3, 0));
    tell(&mut shop, on(1, 13), started(&id, 0));
    tell(&mut shop, on(1, 16), made(id, 0, 8, 0));
    assert_eq!((paid_s(&shop, id), shop.fen(["bo"])), (5 * HOUR, [60_000]));

    let t = shop.t();
    let told = t.timeline.iter().map(|event| event.summary.id());
    let told: Vec<_> =
        told.filter(|id| ["event-started", "event-paused", "event-resumed"].contains(id)).collect();
    assert_eq!(told, ["event-started", "event-paused", "event-resumed"]);
}

#[test]
fn a_rest_follows_the_own_step_that_overruns_or_ends_early() {
    let (mut shop, id) = running_bolts(0);
    shop.until(on(1, 10));
    let rush = add_own(&mut shop, "RUSH", 3, true);
    tell(&mut shop, on(1, 10), started(&rush, 0));

    tell(&mut shop, on(1, 11), progress(&rush, 0, on(1, 15)));
    assert_eq!((own_task(&shop, rush).end, times(&shop, id).0), (on(1, 15), on(1, 15)));

    tell(&mut shop, on(1, 14), made(rush, 0, 3, 0));
    assert_eq!(times(&shop, id).0, on(1, 14));
}

#[test]
fn the_plant_bears_the_second_setup() {
    let (mut shop, id) = running_bolts(HOUR);
    let maximum = shop.alliance.booking(&id).promise.clone();

    tell(&mut shop, on(1, 11), paused(id, 2));
    tell(&mut shop, on(2, 8), started(&id, 0));
    assert_eq!(times(&shop, id), (on(2, 8), on(2, 15)));

    tell(&mut shop, on(2, 14), made(id, 0, 8, 0));
    assert_eq!(paid_s(&shop, id), 8 * HOUR, "three hours, and six less the setup");
    assert_eq!(shop.alliance.booking(&id).promise, maximum);
}

#[test]
fn a_pause_by_mistake_costs_no_more_than_its_length() {
    let (mut shop, id) = running_bolts(HOUR);

    tell(&mut shop, on(1, 11), paused(id, 0));
    tell(&mut shop, on(1, 11) + MINUTE, started(&id, 0));
    tell(&mut shop, on(1, 16), made(id, 0, 8, 0));

    assert_eq!(paid_s(&shop, id), 8 * HOUR - 2 * MINUTE);
}

#[test]
fn two_starts_never_leave_two_jobs_running() {
    let (mut shop, first) = running_bolts(0);
    let second = book(&mut shop, bolts(2, 0), on(3, 8));

    tell(&mut shop, on(1, 10), started(&second, 0));
    assert_eq!(running(&shop), [second]);
    assert_eq!(times(&shop, first), (on(1, 12), on(2, 9)));

    tell(&mut shop, on(1, 11), started(&first, 0));
    assert_eq!(running(&shop), [first]);
    assert_eq!(times(&shop, second), (on(2, 8), on(2, 9)));
}

#[test]
fn a_start_that_is_reported_late_is_paused_by_the_later_one() {
    let mut shop = shop();
    let early = book(&mut shop, bolts(4, 0), on(1, 8));
    let late = book(&mut shop, bolts(2, 0), on(1, 12));
    tell(&mut shop, on(1, 10), started(&late, 0));

    shop.until(on(1, 11));
    shop.report_dated("b", started(&early, 0), (0, on(1, 8)), true).unwrap();
    assert_eq!(running(&shop), [late]);

    shop.report_dated("b", made(early, 0, 4, 0), (0, on(1, 9) + 30 * MINUTE), true).unwrap();
    assert_eq!(paid_s(&shop, early), 90 * MINUTE);
    assert!(shop.alliance.booking(&early).steps[0].pauses.is_empty());
}

#[test]
fn a_forgotten_finish_holds_no_time_and_earns_none() {
    let mut shop = shop();
    let first = book(&mut shop, bolts(2, 0), on(1, 8));
    let second = book(&mut shop, bolts(3, 0), on(1, 10));
    tell(&mut shop, on(1, 8), started(&first, 0));

    tell(&mut shop, on(1, 10), started(&second, 0));
    assert_eq!(shop.alliance.state.overtaken(shop.alliance.station("b")).count(), 1);

    tell(&mut shop, on(1, 13), made(second, 0, 3, 0));
    tell(&mut shop, on(1, 16), made(first, 0, 2, 0));
    assert_eq!(paid_s(&shop, first), 2 * HOUR);
}

#[test]
fn a_finish_without_a_resumption_earns_the_rest_in_the_time_that_was_free() {
    for (finished_at, hours) in [(on(1, 15), 4), (on(3, 12), 8)] {
        let (mut shop, id) = running_bolts(0);
        shop.until(on(1, 10));
        let rush = add_own(&mut shop, "RUSH", 3, true);

        tell(&mut shop, on(1, 10), started(&rush, 0));
        tell(&mut shop, on(1, 13), made(rush, 0, 3, 0));
        tell(&mut shop, finished_at, made(id, 0, 8, 0));
        assert_eq!(paid_s(&shop, id), hours * HOUR);
    }
}

#[test]
fn assumed_progress_pauses_nothing() {
    let mut shop = shop();
    let id = book(&mut shop, bolts(2, 0), on(1, 8));
    tell(&mut shop, on(1, 8), started(&id, 0));
    add_own(&mut shop, "NEXT", 3, false);

    shop.until(on(1, 14));
    assert_eq!(running(&shop), [id]);
    assert!(shop.alliance.booking(&id).steps[0].pauses.is_empty());
}

#[test]
fn a_pause_that_the_order_forbids_is_questioned_and_then_believed() {
    let mut shop = shop();
    let id = book(&mut shop, unpausable(6), on(1, 8));
    tell(&mut shop, on(1, 8), started(&id, 0));
    shop.until(on(1, 14) - 3 * HOUR);

    assert_eq!(shop.report("b", paused(id, 3)).unwrap_err().field, "confirmed");
    assert_eq!(running(&shop), [id]);

    let until = Happening::Paused { booking: id, operation: 0, pieces_good: 3, expected_until: on(1, 15) };
    shop.report_dated("b", until, (0, 0), true).unwrap();
    assert_eq!(times(&shop, id), (on(2, 8), on(2, 11)), "its rest needs one window");
}

#[test]
fn a_pause_names_its_limits() {
    let (mut shop, id) = running_bolts(0);
    shop.until(on(1, 10));

    assert_eq!(shop.report("b", paused(id, 9)).unwrap_err().field, "paused.pieces_good");
    assert_eq!(shop.report_dated("b", paused(id, 1), (0, on(1, 7)), true).unwrap_err().field, "at_s");
    assert_eq!(shop.report("c", paused(id, 1)).unwrap_err().reason, Reason::UnknownId);

    shop.report("b", paused(id, 2)).unwrap();
    assert_eq!(shop.report_dated("b", started(&id, 0), (0, on(1, 9)), true).unwrap_err().field, "at_s");
}

#[test]
fn a_pause_needs_format_21() {
    let mut shop = Shop::in_format(Format::V20, Default::default());
    let id = book(&mut shop, bolts(8, 0), SOON);
    tell(&mut shop, SOON, started(&id, 0));

    assert!(shop.report("b", paused(id, 1)).is_err());
    shop.run("op", Command::RaiseFormat { to: Format::NEWEST }).unwrap();
    shop.report("b", paused(id, 1)).unwrap();
}

#[test]
fn a_rest_that_nobody_resumes_slips_and_its_plant_is_the_cause() {
    let mut shop = shop();
    let id = book(&mut shop, Order { due: on(2, 17), ..bolts(8, 0) }, on(1, 8));
    tell(&mut shop, on(1, 8), started(&id, 0));
    tell(&mut shop, on(1, 10), paused(id, 2));

    shop.until(on(1, 10) + 29 * MINUTE);
    assert_eq!(times(&shop, id).0, on(1, 10));

    shop.until(on(2, 13));
    assert_eq!(times(&shop, id), (on(2, 13), on(3, 10)));
    let last = shop.alliance.booking(&id).disturbances.last().cloned().unwrap();
    assert_eq!((last.cause, last.machine), (Some(DisturbanceCause::JobPaused), machine_id("b")));
}

#[test]
fn a_paused_job_can_be_cancelled_stopped_or_scrapped() {
    let paused_bolts = || {
        let (mut shop, id) = running_bolts(0);
        tell(&mut shop, on(1, 10), paused(id, 2));
        shop.until(on(1, 15));
        (shop, id)
    };
    let holds_time = |shop: &Shop| shop.alliance.station("b").line.iter().any(|work| work.end > on(1, 15));

    let (mut shop, id) = paused_bolts();
    shop.cancel("op").unwrap();
    assert_eq!((paid_s(&shop, id), holds_time(&shop)), (2 * HOUR, false));

    let (mut shop, id) = paused_bolts();
    shop.on_job("b", Action::StopJob, "b").unwrap();
    assert_eq!((paid_s(&shop, id), holds_time(&shop)), (2 * HOUR, false));

    let (mut shop, id) = paused_bolts();
    shop.report("b", scrapped(&id, 0)).unwrap();
    assert!(shop.alliance.booking(&id).steps[0].pauses.is_empty() && !holds_time(&shop));
}

#[test]
fn an_own_step_pauses_for_a_pool_start_and_resumes_by_its_own() {
    let mut shop = shop();
    let id = book(&mut shop, bolts(4, 0), on(2, 8));
    let own = add_own(&mut shop, "OWN", 5, true);
    tell(&mut shop, on(1, 8), started(&own, 0));
    tell(&mut shop, on(1, 10), started(&id, 0));

    tell(&mut shop, on(1, 11), started(&own, 0));
    assert_eq!((running(&shop), own_task(&shop, own).end), (vec![], on(1, 14)));
    assert_eq!(times(&shop, id), (on(1, 14), on(1, 17)));

    tell(&mut shop, on(1, 12), paused(own, 3));
    let task = own_task(&shop, own);
    assert_eq!((task.stage, task.pieces), (Stage::Waiting, 2));
    assert_eq!(times(&shop, id).0, on(1, 12));
}

#[test]
fn a_closed_night_is_not_paid_whatever_the_pause_rule() {
    for order in [unpausable(6), bolts(6, 0)] {
        let mut shop = shop();
        let id = book(&mut shop, order, on(1, 8));

        tell(&mut shop, on(1, 16), started(&id, 0));
        tell(&mut shop, on(2, 11), made(id, 0, 6, 0));
        assert_eq!((paid_s(&shop, id), shop.fen(["bo"])), (4 * HOUR, [48_000]));
    }
}

#[test]
fn hours_that_are_not_lent_count_only_where_a_report_shows_work() {
    let cases = [
        ("a finish in a shift that is not lent", (on(0, 15), on(1, 12)), 6),
        ("a start in one", (on(1, 15), on(2, 12)), 6),
        ("a whole day in between", (on(0, 12), on(2, 12)), 9),
        ("an evening", (on(2, 8), on(2, 19)), 11),
        ("a finish before the next shift, by the stated time", (on(2, 8), on(3, 7)), 12),
        ("a start late in the evening, likewise", (on(2, 20), on(4, 10)), 12),
    ];

    for (name, (start, end), hours) in cases {
        let mut shop = shop_lending([0, 2, 3, 4, 7]);
        let id = book(&mut shop, bolts(12, 0), on(0, 9));

        tell(&mut shop, start, started(&id, 0));
        tell(&mut shop, end, made(id, 0, 12, 0));
        assert_eq!(paid_s(&shop, id), hours * HOUR, "{name}");
    }
}

#[test]
fn a_breakdown_in_a_pause_or_a_night_is_deducted_once() {
    let (mut shop, id) = running_bolts(0);

    tell(&mut shop, on(1, 9), down(0));
    tell(&mut shop, on(1, 10), paused(id, 1));
    tell(&mut shop, on(1, 12), Happening::Up);
    tell(&mut shop, on(1, 13), started(&id, 0));
    tell(&mut shop, on(1, 16), down(0));
    tell(&mut shop, on(2, 9), Happening::Up);
    tell(&mut shop, on(2, 12), made(id, 0, 8, 0));

    assert_eq!(paid_s(&shop, id), 7 * HOUR);
}

#[test]
fn nights_are_left_out_of_a_job_that_runs_for_weeks() {
    let mut shop = shop();
    let id = book(&mut shop, Order { due: on(25, 17), ..bolts(100, 0) }, on(1, 8));
    tell(&mut shop, on(1, 8), started(&id, 0));

    for day in [3, 9] {
        tell(&mut shop, on(day, 9), down(0));
        tell(&mut shop, on(day, 10), Happening::Up);
    }
    tell(&mut shop, on(15, 17), made(id, 0, 100, 0));

    assert_eq!(paid_s(&shop, id), (11 * 9 - 2) * HOUR);
}

#[test]
fn own_work_stays_in_the_tallies_after_the_plan_has_forgotten_it() {
    for reports_progress in [true, false] {
        let mut shop = shop_lending([0]);
        shop.until(on(1, 7));
        let own = add_own(&mut shop, "OWN", 12, reports_progress);
        if reports_progress {
            tell(&mut shop, on(1, 8), started(&own, 0));
            tell(&mut shop, on(2, 11), made(own, 0, 12, 0));
        }

        for day in [3, 6, 20] {
            shop.until(on(day, 12));
            let days = shop.alliance.state.tallies_of(&machine_id("b"), Grain::Day, on(-1, 0), on(3, 0));
            assert_eq!(own_hours_s(&shop), 12 * HOUR, "day {day}");
            assert!(days.values().map(|day| day.tally.unlent_s).sum::<i64>() >= 18 * HOUR);
        }
    }
}

/// Runs an own order of three hours from Tuesday at 10:00.
fn run_own_order(shop: &mut Shop) {
    shop.until(on(1, 10));
    let rush = add_own(shop, "RUSH", 3, true);

    tell(shop, on(1, 10), started(&rush, 0));
    tell(shop, on(1, 13), made(rush, 0, 3, 0));
}

#[test]
fn a_rest_is_paid_although_the_next_start_is_reported_before_its_finish() {
    for finished_at in [0, on(2, 10)] {
        let (mut shop, id) = running_bolts(0);
        let next = book(&mut shop, bolts(2, 0), on(3, 8));
        run_own_order(&mut shop);

        tell(&mut shop, on(2, 10), started(&next, 0));
        shop.until(on(2, 11));
        shop.report_dated("b", made(id, 0, 8, 0), (0, finished_at), false).unwrap();
        assert_eq!((paid_s(&shop, id), running(&shop)), (8 * HOUR, vec![next]));
    }
}

#[test]
fn a_rest_is_paid_although_the_own_finish_was_forgotten() {
    let (mut shop, id) = running_bolts(0);
    shop.until(on(1, 10));
    let rush = add_own(&mut shop, "RUSH", 3, true);

    tell(&mut shop, on(1, 10), started(&rush, 0));
    tell(&mut shop, on(2, 10), made(id, 0, 8, 0));
    assert_eq!(paid_s(&shop, id), 8 * HOUR);
}

#[test]
fn own_work_is_not_paid_when_the_pool_start_is_reported_after_it() {
    let mut shop = shop();
    let id = book(&mut shop, bolts(8, 0), on(2, 8));
    run_own_order(&mut shop);

    shop.until(on(1, 16));
    shop.report_dated("b", made(id, 0, 8, 0), (on(1, 8), 0), true).unwrap();
    assert_eq!(paid_s(&shop, id), 5 * HOUR);
}

#[test]
fn a_withdrawn_finish_is_paused_by_the_own_step_that_has_started() {
    let (mut shop, id) = running_bolts(0);
    tell(&mut shop, on(1, 10), made(id, 0, 8, 0));
    let rush = add_own(&mut shop, "RUSH", 3, true);
    tell(&mut shop, on(1, 11), started(&rush, 0));

    shop.until(on(1, 12));
    shop.on_job("b", Action::WithdrawReport, "b").unwrap();
    assert_eq!(shop.alliance.booking(&id).steps[0].pause().unwrap().since, on(1, 11));
    assert_eq!(running(&shop), []);
}

#[test]
fn withdrawing_takes_back_one_report_at_a_time() {
    let (mut shop, id) = running_bolts(HOUR);
    tell(&mut shop, on(1, 12), paused(id, 3));
    tell(&mut shop, on(1, 13), started(&id, 0));
    shop.until(on(1, 14));

    shop.on_job("b", Action::WithdrawReport, "b").unwrap();
    assert_eq!(shop.alliance.booking(&id).steps[0].pause().unwrap().since, on(1, 12));

    shop.on_job("b", Action::WithdrawReport, "b").unwrap();
    let step = shop.alliance.booking(&id).steps[0].clone();
    assert_eq!((running(&shop), step.pieces_so_far(), step.pauses.len()), (vec![id], 3, 0));

    tell(&mut shop, on(1, 16), made(id, 0, 8, 0));
    assert_eq!(paid_s(&shop, id), 8 * HOUR);
}

#[test]
fn only_a_job_without_a_count_loses_its_start_after_other_work() {
    for pieces in [0, 2] {
        let (mut shop, id) = running_bolts(0);
        tell(&mut shop, on(1, 10), paused(id, pieces));
        run_own_order(&mut shop);

        assert_eq!(shop.on_job("b", Action::WithdrawReport, "b").is_ok(), pieces == 0);
        assert_eq!(shop.alliance.booking(&id).steps[0].is_planned(), pieces == 0);
    }
}

#[test]
fn a_stop_or_a_finish_without_new_pieces_earns_no_more_time() {
    let (mut shop, id) = running_bolts(0);
    tell(&mut shop, on(1, 10), paused(id, 4));
    shop.until(on(1, 15));
    shop.on_job("b", Action::StopJob, "b").unwrap();
    assert_eq!(paid_s(&shop, id), 2 * HOUR);

    let (mut shop, id) = running_bolts(0);
    tell(&mut shop, on(1, 10), paused(id, 4));
    tell(&mut shop, on(1, 15), made(id, 0, 4, 0));
    assert_eq!(paid_s(&shop, id), 2 * HOUR);
}

#[test]
fn a_pause_can_be_dated_before_the_start_that_implied_it() {
    let (mut shop, id) = running_bolts(0);
    run_own_order(&mut shop);

    shop.report_dated("b", paused(id, 0), (0, on(1, 9)), true).unwrap();
    assert_eq!(times(&shop, id), (on(1, 13), on(2, 11)));

    tell(&mut shop, on(1, 13), started(&id, 0));
    tell(&mut shop, on(1, 17), made(id, 0, 8, 0));
    assert_eq!(paid_s(&shop, id), 5 * HOUR);
}

#[test]
fn an_agents_outdated_start_or_pause_changes_nothing() {
    let (mut shop, id) = running_bolts(0);
    tell(&mut shop, on(1, 10), paused(id, 2));

    shop.until(on(1, 11));
    from_agent(&mut shop, 1, on(1, 8), started(&id, 0));
    assert_eq!(running(&shop), []);

    tell(&mut shop, on(1, 12), started(&id, 0));
    from_agent(&mut shop, 2, on(1, 10), paused(id, 2));
    assert_eq!(running(&shop), [id]);
}

#[test]
fn an_agent_that_has_not_heard_of_a_pause_does_not_end_it() {
    let (mut shop, id) = running_bolts(0);
    tell(&mut shop, on(1, 10), paused(id, 2));
    shop.until(on(1, 14));

    from_agent(&mut shop, 1, on(1, 9), counted(id, 1));
    from_agent(&mut shop, 2, on(1, 13), counted(id, 5));
    assert_eq!((running(&shop), shop.alliance.booking(&id).steps[0].pieces_so_far()), (vec![], 2));

    let own = add_own(&mut shop, "OWN", 3, true);
    tell(&mut shop, on(1, 14), started(&id, 0));
    from_agent(&mut shop, 3, on(1, 14), counted(own, 1));
    assert_eq!(running(&shop), [id]);
}

#[test]
fn a_count_resumes_a_job_only_if_the_machine_has_had_time_for_it() {
    let five_past_one = on(1, 13) + 5 * MINUTE;

    for (at, pieces, has_resumed) in [(on(1, 16), 2, false), (five_past_one, 4, false), (on(1, 15), 4, true)]
    {
        let (mut shop, id) = running_bolts(0);
        run_own_order(&mut shop);

        tell(&mut shop, at, counted(id, pieces));
        let step = &shop.alliance.booking(&id).steps[0];
        assert_eq!(
            (step.pieces_so_far(), step.pauses[0].resumed_at),
            (pieces, has_resumed.then(|| on(1, 13)))
        );
    }
}

#[test]
fn withdrawing_the_finish_of_a_paused_job_restores_its_pause_and_count() {
    let (mut shop, id) = running_bolts(0);
    tell(&mut shop, on(1, 10), paused(id, 2));
    run_own_order(&mut shop);
    tell(&mut shop, on(1, 15), made(id, 0, 8, 0));

    shop.on_job("b", Action::WithdrawReport, "b").unwrap();
    let step = &shop.alliance.booking(&id).steps[0];
    assert_eq!((step.pause().unwrap().since, step.pieces_so_far()), (on(1, 10), 2));
    assert_eq!(times(&shop, id), (on(1, 15), on(2, 12)));
}

#[test]
fn a_pause_stands_after_own_work_that_was_paused_in_turn() {
    let (mut shop, id) = running_bolts(0);
    tell(&mut shop, on(1, 10), counted(id, 2));
    let rush = add_own(&mut shop, "RUSH", 5, true);
    tell(&mut shop, on(1, 10), started(&rush, 0));
    tell(&mut shop, on(1, 13), paused(rush, 3));

    assert!(shop.on_job("b", Action::WithdrawReport, "b").is_err());
}

#[test]
fn a_finish_is_questioned_by_the_time_worked() {
    let (mut shop, id) = running_bolts(0);
    tell(&mut shop, on(1, 9), paused(id, 0));
    tell(&mut shop, on(2, 8), started(&id, 0));
    shop.until(on(2, 8) + 10 * MINUTE);

    assert_eq!(shop.report("b", made(id, 0, 8, 0)).unwrap_err().field, "confirmed");
}

#[test]
fn an_overrun_warning_leaves_out_the_pause() {
    let mut shop = shop();
    let id = book(&mut shop, bolts(10, 0), on(1, 8));
    tell(&mut shop, on(1, 8), started(&id, 0));
    tell(&mut shop, on(1, 9), paused(id, 0));
    tell(&mut shop, on(2, 8), started(&id, 0));

    tell(&mut shop, on(2, 9), progress(&id, 0, on(4, 9)));
    assert_eq!(shop.job("b").counter.unwrap().times[0].run_ms_per_piece, 7_200_000);

    let marks = &shop.alliance.state.outcome_record(id).unwrap().marks;
    assert!(marks.iter().any(|mark| mark.kind == MarkKind::EarlyCounter));
}

#[test]
fn an_agents_absurd_count_earns_only_the_time_worked() {
    let (mut shop, id) = running_bolts(0);
    tell(&mut shop, on(1, 10), paused(id, 2));
    tell(&mut shop, on(1, 12), started(&id, 0));

    shop.until(on(1, 16));
    from_agent(&mut shop, 1, on(1, 16), made(id, 0, u32::MAX, 1));
    assert!(paid_s(&shop, id) <= 6 * HOUR);
}

#[test]
fn a_new_offer_does_not_delay_a_rest() {
    let mut shop = shop_lending([1]);
    let id = book(&mut shop, bolts(8, 0), on(1, 8));
    tell(&mut shop, on(1, 8), started(&id, 0));
    let pause = Happening::Paused { booking: id, operation: 0, pieces_good: 2, expected_until: on(2, 8) };
    tell(&mut shop, on(1, 10), pause);

    shop.run("b", Command::CreateOffer(offer("later", "b", &[(on(8, 8), on(8, 17))]))).unwrap();
    assert_eq!(times(&shop, id), (on(2, 8), on(2, 14)));
}

#[test]
fn the_runs_that_an_agent_has_missed_are_paid() {
    let (mut shop, id) = running_bolts(0);
    tell(&mut shop, on(1, 10), paused(id, 0));
    tell(&mut shop, on(1, 12), started(&id, 0));

    let mut finish = made(id, 0, 8, 0);
    if let Happening::Finished { measured_s, by_hand, .. } = &mut finish {
        (*measured_s, *by_hand) = (4 * HOUR, false);
    }
    shop.until(on(1, 16));
    from_agent(&mut shop, 1, on(1, 16), finish);
    assert_eq!(paid_s(&shop, id), 6 * HOUR);
}

#[test]
fn a_gap_in_telemetry_counts_only_while_the_job_runs() {
    for (gap_s, is_measured) in [(HOUR, true), (3 * HOUR, false)] {
        let (mut shop, id) = running_bolts(0);
        tell(&mut shop, on(1, 10), paused(id, 2));

        shop.until(on(1, 12));
        from_agent(&mut shop, 1, on(1, 12), Happening::Gap { seconds: gap_s });
        assert_eq!(shop.alliance.state.work(id, 0).unwrap().has_gap, !is_measured);
    }
}

#[test]
fn withdrawing_the_time_of_a_rest_asks_first_if_that_makes_it_late() {
    let mut shop = shop_lending([1, 2]);
    shop.run("b", Command::CreateOffer(offer("later", "b", &[(on(8, 8), on(8, 17))]))).unwrap();
    let id = book(&mut shop, Order { due: on(2, 17), ..bolts(8, 0) }, on(1, 8));
    tell(&mut shop, on(1, 8), started(&id, 0));
    tell(&mut shop, on(1, 10), paused(id, 2));

    let withdrawal = Command::WithdrawOffer { offer: OfferId::trusted("days"), accept_disturbance: false };
    assert_eq!(shop.run("b", withdrawal).unwrap_err().reason, Reason::WouldDisturb);
}

#[test]
fn a_cancellation_at_night_does_not_charge_the_evening() {
    let mut shop = shop();
    let id = book(&mut shop, bolts(12, 0), on(1, 8));
    tell(&mut shop, on(1, 8), started(&id, 0));

    shop.until(on(1, 20));
    shop.cancel("op").unwrap();
    assert_eq!(paid_s(&shop, id), 9 * HOUR);
}

#[test]
fn own_hours_leave_out_the_pool_job_in_between() {
    let mut shop = shop();
    let id = book(&mut shop, bolts(4, 0), on(2, 8));
    let own = add_own(&mut shop, "OWN", 5, true);

    tell(&mut shop, on(1, 8), started(&own, 0));
    tell(&mut shop, on(1, 10), started(&id, 0));
    tell(&mut shop, on(1, 14), made(id, 0, 4, 0));
    tell(&mut shop, on(1, 17), made(own, 0, 5, 0));

    for day in [2, 4, 9] {
        shop.until(on(day, 12));
        assert_eq!(own_hours_s(&shop), 5 * HOUR, "day {day}");
    }
}

#[test]
fn own_hours_stay_when_the_planner_interrupts_the_step() {
    let mut shop = shop();
    let own = add_own(&mut shop, "OWN", 5, true);
    tell(&mut shop, on(1, 8), started(&own, 0));
    shop.until(on(1, 11));

    let interruption = Interruption { reference: "OWN".into(), ..Interruption::default() };
    let change = OwnChange { interruptions: vec![interruption], ..OwnChange::default() };
    let edit = shop.alliance.state.own_edit(&MemberId::trusted("b"), change).unwrap();
    shop.run("b", Command::OwnEdit(edit.into())).unwrap();

    assert_eq!((own_task(&shop, own).stage, own_hours_s(&shop)), (Stage::Waiting, 3 * HOUR));
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 48, failure_persistence: None, ..ProptestConfig::default() })]

    /// Each entry is also held against the invariants and the ledger's auditor.
    #[test]
    fn no_reports_leave_two_jobs_running_or_pay_an_hour_twice(
        reports in prop::collection::vec((0..5_usize, 0..8_u32, 0..240_i64, 0..3_i64), 1..40),
    ) {
        let mut shop = shop();
        let pool = [(bolts(8, 1800), on(1, 8)), (unpausable(3), on(2, 8)), (bolts(4, 0), on(2, 12))]
            .map(|(order, start)| book(&mut shop, order, start));
        let own = ["A", "B"].map(|reference| add_own(&mut shop, reference, 3, true));
        shop.until(on(1, 8));

        for (job, kind, minutes, late_hours) in reports {
            let id = if job < 3 { pool[job] } else { own[job - 3] };
            let what = match kind {
                0..=2 => started(&id, 0),
                3 => paused(id, 1),
                4 => counted(id, 2),
                5 => made(id, 0, [8, 3, 4, 3, 3][job], 0),
                6 if job < 2 => down(0),
                _ => Happening::Up,
            };
            shop.until(shop.alliance.now + minutes * MINUTE);
            let at = if late_hours == 2 && kind < 4 { shop.alliance.now - HOUR } else { 0 };
            drop(shop.report_dated("b", what, (0, at), true));

            let is_running = |id: &&BookingId| {
                let step = &shop.alliance.booking(id).steps[0];
                !step.is_planned() && !step.is_finished() && step.pause().is_none()
            };
            prop_assert!(pool.iter().filter(is_running).count() <= 1);
        }

        let usages = pool.iter().filter_map(|id| shop.alliance.state.work(*id, 0)?.usage);
        let measured = usages.filter(|usage| usage.source == millpool_alliance::ledger::Source::Manual);
        let minimum_pay_s = 15 * HOUR / 5;
        let paid_s: i64 = measured.map(|usage| usage.setup_s + usage.run_s).sum();
        prop_assert!(paid_s <= shop.alliance.now - on(1, 7) + minimum_pay_s);
    }
}
