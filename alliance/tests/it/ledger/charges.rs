//! What an operation is charged.

use super::*;
use crate::scenes::accept_parts;
use millpool_alliance::arrange::{Change, Layout, Lot};
use millpool_alliance::command::PlanKind;
use millpool_alliance::format::Format;
use millpool_alliance::line::MachineState;
use millpool_alliance::registry::Machine;
use millpool_alliance::state::Image;

fn usage(alliance: &Alliance) -> (Source, [i64; 3]) {
    let evidence = entries(alliance).pop().and_then(|entry| entry.item.evidence.clone()).expect("a charge");
    (evidence.source, [evidence.setup_s, evidence.run_s, evidence.excluded_s].map(|seconds| seconds / MINUTE))
}

fn set_rate(alliance: &mut Alliance, id: &str, rate_fen_per_hour: i64) {
    let machine = Machine { rate_fen_per_hour, ..Machine::clone(&alliance.station(id).machine) };
    alliance.ok(operator(), Command::PutMachine { expected_revision: machine.revision, machine });
}

#[test]
fn reported_time_is_charged_once_at_the_rates_of_placement() {
    let mut alliance = two_members(Default::default());
    // Its job is not offered yet, so it can change plant.
    let start = EIGHT + 4 * DAY;
    let id = alliance.book_mill("a", 60, "m1", start);
    set_rate(&mut alliance, "m2", 24_000);
    alliance.plan(PlanKind::Optimisation, vec![move_to("b000001", 0, "m2", start)]).expect("cheaper");
    at(&mut alliance, start, "m2", started(&id, 0));
    set_rate(&mut alliance, "m2", 30_000);
    at(&mut alliance, start + 30 * MINUTE, "m2", done(id, 0, 30, (1, 0)));
    assert!(alliance.happens("m2", done(id, 0, 30, (1, 0))).is_some());
    assert_eq!((lines(&alliance, &bo()), lines(&alliance, &of("bao"))), (vec![12_000], vec![12_000]));
    let item = &entries(&alliance)[0].item;
    assert_eq!((item.energy_wh, item.carbon_g), (5000, 2614));
}

#[test]
fn an_overrun_is_capped_and_takes_nothing_from_the_next_member() {
    let mut alliance = two_members(Default::default());
    let id = across(&mut alliance);
    make(&mut alliance, id, 0, 140, (1, 0));
    make(&mut alliance, id, 1, 75, (1, 0));
    assert_eq!(
        [of("ya"), Account::Transport, of("bao")].map(|to| lines(&alliance, &to)),
        [vec![45_000, 3000], vec![3000, -3000], vec![45_000]]
    );
    assert_eq!(alliance.booking(&id).promise.price.total_fen(), 93_000);
    assert!(
        entries(&alliance).iter().flat_map(|entry| &entry.item.evidence).map(|e| e.capped).eq([true, false])
    );
}

#[test]
fn telemetry_decides_setup_breakdowns_and_gaps() {
    use Happening::State as Is;
    use MachineState::*;
    let over =
        Happening::Down { reason: "spindle".into(), typed_reason: None, expected_until: 0, is_over: true };
    for (events, expected) in [
        (vec![(0, Is(Setup)), (10, Is(Producing))], (Source::Measured, [10, 40, 0])),
        (vec![(10, down(0)), (30, Happening::Up)], (Source::Measured, [0, 30, 20])),
        (vec![(10, over), (30, Happening::Up)], (Source::Measured, [0, 30, 20])),
        (
            vec![
                (0, Is(Producing)),
                (10, Is(Blocked)),
                (10, down(0)),
                (30, Happening::Up),
                (30, Is(Producing)),
            ],
            (Source::Measured, [0, 30, 20]),
        ),
        (vec![(0, Is(Producing)), (10, Is(Unknown)), (30, Is(Producing))], (Source::Planned, [0, 60, 0])),
        (vec![(30, Happening::Gap { seconds: 600 })], (Source::Planned, [0, 60, 0])),
    ] {
        let (mut alliance, id) = one_hour(Default::default());
        at(&mut alliance, EIGHT, "m1", started(&id, 0));
        for (minute, what) in events.iter().cloned().chain([(50, done(id, 0, 50, (1, 0)))]) {
            at(&mut alliance, EIGHT + minute * MINUTE, "m1", what);
        }
        assert_eq!(usage(&alliance), expected, "{events:?}");
    }
}

#[test]
fn manual_reports_are_marked_and_a_closed_night_is_not_charged() {
    for (start, expected) in
        [(Some(EIGHT), (Source::Manual, [0, 90, 23 * 60])), (None, (Source::Planned, [0, 120, 0]))]
    {
        let mut alliance = Alliance::mills(&[]);
        alliance.lend(machine("m1", "ya-1", Mill), &[(EIGHT, NINE), (EIGHT + DAY, TEN + DAY)]);
        alliance.happens("m1", Happening::State(MachineState::Off));
        let id = alliance.book(
            order(vec![millpool_alliance::order::Operation {
                splittable: true,
                ..operation(Mill, "a", 120)
            }]),
            &[("m1", EIGHT)],
        );
        for (now, what) in start
            .map(|at| (at, started(&id, 0)))
            .into_iter()
            .chain([(EIGHT + DAY + HOUR / 2, finished(&id, 0))])
        {
            alliance.now = now;
            alliance.ok(operator(), Command::ReportManually { machine: machine_id("m1"), what });
        }
        assert_eq!(usage(&alliance), expected);
    }
}

#[test]
fn each_good_piece_is_paid_once() {
    let mut alliance = two_members(Default::default());
    let ten = Order { quantity: 10, ..order(vec![operation(Mill, "a", 6)]) };
    let id = alliance.book(ten.clone(), &[("m1", EIGHT)]);
    make(&mut alliance, id, 0, 60, (8, 2));
    at(&mut alliance, NINE, "m1", scrapped(&id, 0));
    assert_eq!(lines(&alliance, &bo()), [28_800, -28_800, 25_200]);
    let layout = Layout {
        lots: vec![Lot { quantity: 3, placement: vec![(machine_id("m1"), TEN)] }],
        ..Default::default()
    };
    alliance.ok(buyer("bo"), Command::Arrange { change: Change::Remake { booking: id }, layout });
    make(&mut alliance, id.with_lot(1), 0, 18, (3, 0));
    assert_eq!(lines(&alliance, &bo()).iter().sum::<i64>(), 36_000);

    let replaced_at_once = alliance.book(ten, &[("m1", TEN + HOUR)]);
    make(&mut alliance, replaced_at_once, 0, 72, (10, 2));
    assert_eq!(usage(&alliance), (Source::Measured, [0, 60, 12]));
}

#[test]
fn a_scrapped_lot_is_refunded_and_charged_where_it_is_made_again() {
    let (mut alliance, id) = one_hour(Default::default());
    make(&mut alliance, id, 0, 60, (1, 0));
    at(&mut alliance, NINE, "m1", scrapped(&id, 0));
    alliance.plan(PlanKind::Repair, vec![move_to("b000001", 0, "m2", TEN)]).expect("free");
    make(&mut alliance, id, 0, 50, (1, 0));
    assert_eq!(
        (lines(&alliance, &of("ya")), lines(&alliance, &of("bao"))),
        (vec![36_000, -36_000], vec![30_000])
    );
}

#[test]
fn interrupted_work_is_paid_for_its_time() {
    let (mut alliance, booking) = one_hour(Default::default());
    at(&mut alliance, EIGHT, "m1", started(&booking, 0));
    alliance.now += 20 * MINUTE;
    alliance.ok(operator(), Command::Cancel { booking, reason: String::new() });
    assert_eq!((usage(&alliance).0, lines(&alliance, &bo())), (Source::Interrupted, vec![12_000]));
}

#[test]
fn only_its_member_corrects_an_operation_and_only_for_a_while() {
    let (mut alliance, id) = one_hour(Default::default());
    make(&mut alliance, id, 0, 60, (1, 0));
    for (member, is_allowed) in [("bao", false), ("ya", true), ("ya", true)] {
        let caller = Caller { role: Role::Member, ..buyer(member) };
        assert_eq!(
            alliance.try_do(caller, Command::Billing(Box::new(correction(id, 600)))).is_ok(),
            is_allowed
        );
    }
    accept_parts(&mut alliance, id);
    alliance.tick(NINE + CORRECTABLE_S);
    assert!(bill(&mut alliance, correction(id, 1)).is_err() && alliance.state.ledger().bills().is_empty());
    assert_eq!(lines(&alliance, &bo()), [36_000, -36_000, 45_000]);
}

#[test]
fn bookings_finished_before_the_upgrade_are_billed_on_request() {
    let mut alliance = two_members(Default::default());
    let policy = Policy { fulfilment: None, ..alliance.state.policy().clone() };
    let image =
        Image { format: Format::V15, ledger: LedgerImage::default(), policy, ..alliance.state.image() };
    alliance.state = State::from_image(image);
    let [before, after] = [EIGHT, NINE].map(|start| alliance.book_mill("a", 60, "m1", start));
    make(&mut alliance, before, 0, 30, (1, 0));
    assert!(bill(&mut alliance, payment(1, "r")).is_err());
    assert_eq!(alliance.state.image().ledger, LedgerImage::default());
    assert_eq!(alliance.state.clone().restored("old", NINE, "a drill").preview_earlier(0), (1, 18_000));
    alliance.ok(operator(), Command::RaiseFormat { to: Format::NEWEST });
    make(&mut alliance, after, 0, 60, (1, 0));
    for (since, count, fen) in [(NINE, 0, 0), (0, 1, 18_000), (0, 0, 0)] {
        assert_eq!(bill(&mut alliance, Billing::BillEarlier { since }), Ok(Reply::Billed(count, fen, 0)));
    }
    assert_eq!(lines(&alliance, &bo()), [36_000, 18_000]);
    assert!(alliance.state.price_lines(before).is_some());
}

#[test]
fn a_correction_stays_within_the_share_and_takes_nothing_from_others() {
    for (later_minutes, expected) in [(15, [48_000, 9000]), (90, [48_000, 45_000])] {
        let mut alliance = two_members(Default::default());
        let id = across(&mut alliance);
        make(&mut alliance, id, 0, 30, (1, 0));
        make(&mut alliance, id, 1, later_minutes, (1, 0));
        for minutes in [600, 1, 700] {
            bill(&mut alliance, correction(id, minutes)).expect("in time");
        }
        assert_eq!([of("ya"), of("bao")].map(|account| total(&alliance, &account)), expected);
    }
}

#[test]
fn a_correction_changes_modelled_energy_only() {
    for (is_measured, expected_wh) in [(true, 9000), (false, 5000)] {
        let (mut alliance, id) = one_hour(Default::default());
        let mut report = done(id, 0, 60, (1, 0));
        if let Happening::Finished { energy_wh, energy_measured, .. } = &mut report {
            (*energy_wh, *energy_measured) = (9000, is_measured);
        }
        at(&mut alliance, NINE, "m1", report);
        bill(&mut alliance, correction(id, 30)).expect("in time");
        assert_eq!(entries(&alliance).iter().map(|entry| entry.item.energy_wh).sum::<i64>(), expected_wh);
    }
}
