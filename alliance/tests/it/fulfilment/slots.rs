//! Booking by the hour. Mill `h` of member `a` costs 360 CNY an hour, and 90 CNY for its half-hour changeover.

use super::shop::*;
use millpool_alliance::Window;
use millpool_alliance::fulfilment::slot::ExtendSlot;
use millpool_alliance::planning::{Blocking, Planning};
use millpool_alliance::registry::{Machine, MachineClass, Policy};

const START: i64 = MONDAY + DAY;
const END: i64 = START + 2 * HOUR;
const HALF: i64 = 30 * MINUTE;
const PRICE: i64 = 81_000;

fn opt(shop: &mut Shop, name: &str, enabled: bool, allows_remote: bool) -> Result<(), Refusal> {
    shop.fulfil(
        name,
        Fulfil::PutHourly(HourlyMachine {
            machine: machine_id("h"),
            enabled,
            allows_remote,
            note: String::new(),
        }),
    )
}

/// A shop in which `a` lets the mill `h` by the hour.
fn with_hourly_mill() -> Shop {
    let mut shop = Shop::with_terms(CommercialTerms { cancellation_fee_bp: 1000, ..Default::default() });
    shop.alliance.lend(machine("h", "a", MachineClass::Mill), &[(START - 4 * HOUR, START + 8 * HOUR)]);
    opt(&mut shop, "a", true, true).unwrap();
    shop
}

fn slot(start: i64) -> SlotRequest {
    SlotRequest::new(machine_id("h"), start, 2 * HOUR)
}

fn hire(shop: &mut Shop, request: SlotRequest) -> Result<(), Reason> {
    shop.fulfil("bo", Fulfil::BookSlot(request)).map_err(|refusal| refusal.reason)?;
    shop.id = shop.alliance.state.bookings().values().last().unwrap().id;
    Ok(())
}

fn starts(shop: &Shop, replaces: Option<BookingId>) -> Vec<i64> {
    let search = SlotSearch { length_s: 2 * HOUR, replaces, ..Default::default() };
    let found = shop.alliance.state.free_slots(&who("bo"), search).unwrap();
    assert!(found.machines.iter().all(|free| free.price.total_fen() == PRICE));
    found.machines.into_iter().flat_map(|free| free.starts).collect()
}

fn held(shop: &Shop) -> Option<(i64, i64)> {
    shop.alliance.place(&shop.id, 0).map(|(_, start, end)| (start + HALF, end))
}

fn was_told(shop: &Shop, id: &str) -> bool {
    shop.t().timeline.iter().any(|event| event.summary.id() == id)
}

fn by_hand(shop: &mut Shop, at: i64, what: Happening) -> Result<(), Refusal> {
    shop.until(at);
    shop.run("a", Command::ReportManually { machine: machine_id("h"), what })
}

/// Books an hour of ordinary work on `h`.
fn job(shop: &mut Shop, start: i64) -> BookingId {
    shop.book(shaft(1), &[("h", start)]);
    shop.id
}

#[test]
fn the_calendar_lists_exactly_what_can_be_booked() {
    let shop = &mut with_hourly_mill();
    // The last two share a setup, and have no room for the changeover that a slot before them would cause.
    for start in [START - HOUR, START + 3 * HOUR, START + 4 * HOUR] {
        job(shop, start);
    }
    let is_bookable = |start: &i64| {
        let entry = shop.alliance.entry(who("bo"), Command::Fulfil(Fulfil::BookSlot(slot(*start)).into()));
        let outcome = shop.alliance.state.clone().attempt(1000, &entry);
        outcome
            .inspect_err(|refusal| {
                assert_eq!(refusal.message.english(), "this time is not free; choose another slot")
            })
            .is_ok()
    };
    let bookable: Vec<i64> = (-12..20).map(|n| START + n * HALF).filter(is_bookable).collect();
    assert_eq!(bookable, [-7, -6, 11, 12].map(|n| START + n * HALF));
    assert_eq!(starts(shop, None), bookable);
}

#[test]
fn needs_the_owners_opt_in_and_valid_input() {
    let shop = &mut with_hourly_mill();
    assert!(opt(shop, "b", false, false).is_err());
    for wrong in [
        slot(START + MINUTE),
        slot(i64::MAX),
        SlotRequest { length_s: 25 * HOUR, ..slot(START) },
        SlotRequest { material: "titanium".into(), ..slot(START) },
        SlotRequest { machine: machine_id("b"), ..slot(START) },
    ] {
        assert_eq!(hire(shop, wrong), Err(Reason::InvalidField));
    }
    assert_eq!(
        hire(shop, SlotRequest { price_max_fen: PRICE - 1, ..slot(START) }),
        Err(Reason::PriceAboveTerms)
    );
    hire(shop, slot(START)).unwrap();
    assert_eq!(hire(shop, slot(END)), Err(Reason::NoCapacity));
    let forged = Order::clone(&shop.alliance.booking(&shop.id).order);
    assert_eq!(shop.alliance.try_book(forged, &[("b", START)]).unwrap_err().field, "order.options.slot");
    opt(shop, "a", false, false).unwrap();
    assert_eq!((starts(shop, None), held(shop)), (vec![], Some((START, END))));
    opt(shop, "a", true, false).unwrap();
    shop.settings("bo", |company| company.excluded_members = vec![MemberId::trusted("a")]).unwrap();
    assert_eq!((starts(shop, None), held(shop)), (vec![], Some((START, END))));
}

#[test]
fn no_plan_or_edit_moves_it() {
    let shop = &mut with_hourly_mill();
    let earlier = job(shop, START - 3 * HOUR);
    hire(shop, slot(START)).unwrap();
    let moves = vec![move_to(&shop.id.to_string(), 0, "a", START)];
    let layout = Layout { moves, base_revision: shop.alliance.revision, ..one_lot(20, &[("h", START)]) };
    let change =
        Change::Book { buyer: who("li").id, order: shaft(1).into(), terms: Terms::default(), hold_s: 0 };
    let machine = Machine { changeover_default_s: 0, ..Machine::clone(&shop.alliance.station("h").machine) };
    for attempt in [
        shop.replan(PlanKind::Optimisation, "a", START),
        shop.replan(PlanKind::Repair, "a", START),
        shop.run("li", Command::Arrange { change, layout }),
        shop.run("a", Command::PutMachine { expected_revision: machine.revision, machine }),
        shop.amend(shaft(1), one_lot(20, &[("a", START)])),
    ] {
        assert!(attempt.unwrap_err().message.english().contains("by the hour"));
    }
    shop.alliance.plan(PlanKind::Optimisation, vec![move_to(&earlier.to_string(), 0, "a", START)]).unwrap();
    assert_eq!(held(shop), Some((START, END)), "it keeps its changeover as the machine's first work");
}

#[test]
fn a_no_show_is_charged_and_leaves_nothing_to_do() {
    let shop = &mut with_hourly_mill();
    shop.review("a", ReviewRule::All);
    hire(shop, slot(START)).unwrap();
    assert_eq!((shop.todo("a"), shop.todo("bo")), (vec![TodoKind::Start], vec![]));
    assert!(shop.on_job("a", Action::Counter, "a").is_err());
    shop.until(START);
    assert!(shop.cancel("bo").is_err());
    shop.until(END);
    assert_eq!(shop.fen(["bo", "a"]), [PRICE, PRICE]);
    assert!(was_told(shop, "event-slot-unused") && shop.t().todos.is_empty());
}

#[test]
fn an_agents_reports_neither_end_nor_extend_it_or_its_session() {
    let shop = &mut with_hourly_mill();
    hire(shop, slot(START)).unwrap();
    let id = shop.id;
    shop.until(START + HOUR);
    shop.run("bo", Command::OpenSession { booking: id, operation: 0 }).unwrap();
    for what in [started(&id, 0), progress(&id, 0, END + HOUR), scrapped(&id, 0), made(id, 0, 1, 0)] {
        assert_eq!(shop.alliance.happens("h", what), None);
        assert_eq!(held(shop), Some((START, END)));
        assert!(shop.alliance.state.sessions_of(&id).any(|it| it.is_open() && it.closes_at == END));
    }
    shop.until(END);
    assert_eq!(shop.fen(["bo"]), [PRICE]);

    opt(shop, "a", true, false).unwrap();
    hire(shop, slot(END + HOUR)).unwrap();
    shop.until(END + HOUR);
    let refusal = shop.run("bo", Command::OpenSession { booking: shop.id, operation: 0 }).unwrap_err();
    assert!(refusal.message.english().contains("on site"));
}

#[test]
fn time_that_the_plant_does_not_provide_is_not_charged() {
    let shop = &mut with_hourly_mill();
    hire(shop, slot(START)).unwrap();
    by_hand(shop, START, started(&shop.id, 0)).unwrap();
    shop.until(START + HOUR);
    shop.run("a", Command::WithdrawOffer { offer: OfferId::trusted("o-h"), accept_disturbance: true })
        .unwrap();
    assert!(was_told(shop, "event-slot-interrupted"));
    shop.until(END);
    assert_eq!(shop.fen(["bo"]), [PRICE - 36_000]);

    let shop = &mut with_hourly_mill();
    hire(shop, slot(START)).unwrap();
    let id = shop.id;
    assert!(by_hand(shop, START - 2 * HOUR, started(&id, 0)).is_err());
    by_hand(shop, START, started(&id, 0)).unwrap();
    by_hand(shop, START + HALF, down(0)).unwrap();
    assert!(was_told(shop, "event-slot-interrupted") && held(shop) == Some((START, END)));
    by_hand(shop, START + HOUR, Happening::Up).unwrap();
    by_hand(shop, END - HALF, made(id, 0, 1, 0)).unwrap();
    assert_eq!(shop.fen(["bo"]), [PRICE - 36_000]);

    let shop = &mut with_hourly_mill();
    let next = job(shop, END + HOUR);
    hire(shop, slot(START)).unwrap();
    by_hand(shop, START, started(&shop.id, 0)).unwrap();
    by_hand(shop, START + HOUR, started(&next, 0)).unwrap();
    assert!(was_told(shop, "event-slot-cut-short"));
    assert_eq!(shop.fen(["bo"]), [PRICE - 36_000]);
}

#[test]
fn an_overrun_delays_it_by_an_hour_at_most_and_then_the_buyer_chooses() {
    let shop = &mut with_hourly_mill();
    let earlier = job(shop, START - HALF - HOUR);
    hire(shop, SlotRequest { reference: "trial".into(), ..slot(START) }).unwrap();
    let (id, now) = (shop.id, START - HALF - HOUR);
    by_hand(shop, now, started(&earlier, 0)).unwrap();
    by_hand(shop, START - HALF, progress(&earlier, 0, START)).unwrap();
    assert!(was_told(shop, "event-slot-delayed"));
    assert_eq!(held(shop), Some((START + HALF, END + HALF)));
    assert_eq!(shop.alliance.state.cancellation_fee_fen(&id), 0);
    by_hand(shop, START - HALF, progress(&earlier, 0, START + HOUR)).unwrap();
    assert!(was_told(shop, "event-slot-lost") && held(shop).is_none());
    assert!(shop.todo("bo").contains(&TodoKind::DecideUnplaced));
    assert!(shop.replan(PlanKind::Repair, "a", START).is_err());

    let other = SlotRequest { replaces: Some(id), ..slot(starts(shop, Some(id))[0]) };
    assert!(shop.fulfil("li", Fulfil::BookSlot(other.clone())).is_err());
    hire(shop, other).unwrap();
    assert_eq!((shop.alliance.booking(&id).status, shop.fen(["bo"])), (Status::Cancelled, [0]));
    assert_eq!(shop.t().reference, "trial");
}

#[test]
fn its_start_pauses_the_job_that_still_runs() {
    let shop = &mut with_hourly_mill();
    let earlier = job(shop, START - HALF - HOUR);
    hire(shop, slot(START)).unwrap();

    by_hand(shop, START - HALF - HOUR, started(&earlier, 0)).unwrap();
    by_hand(shop, START - HALF, started(&shop.id.clone(), 0)).unwrap();
    assert_eq!(shop.alliance.booking(&earlier).steps[0].pause().unwrap().since, START - HALF);
}

/// A slot behind a running job, which a breakdown until `expected_until` has delayed or taken.
fn behind_a_breakdown(shop: &mut Shop, expected_until: i64) {
    let earlier = job(shop, START - 4 * HOUR);
    hire(shop, slot(START)).unwrap();
    by_hand(shop, START - 4 * HOUR, started(&earlier, 0)).unwrap();
    by_hand(shop, START - 4 * HOUR + HALF, down(expected_until)).unwrap();
    assert_ne!(held(shop), Some((START, END)));
}

#[test]
fn it_returns_to_its_time_when_the_machine_is_back() {
    for expected_until in [START - HALF, START + 4 * HOUR] {
        let shop = &mut with_hourly_mill();
        behind_a_breakdown(shop, expected_until);

        by_hand(shop, START - 3 * HOUR, Happening::Up).unwrap();

        assert_eq!(held(shop), Some((START, END)));
        assert!(was_told(shop, "event-slot-returned"));
        assert!(!shop.alliance.booking(&shop.id).at_risk());
        assert!(!shop.todo("bo").contains(&TodoKind::DecideUnplaced));

        let before = shop.fen(["bo"])[0];
        by_hand(shop, START, started(&shop.id, 0)).unwrap();
        shop.until(END);
        assert_eq!(shop.fen(["bo"]), [before + PRICE]);
    }
}

#[test]
fn a_slot_that_returns_is_free_unless_it_is_used() {
    for expected_until in [START - HALF, START + 4 * HOUR] {
        let shop = &mut with_hourly_mill();
        behind_a_breakdown(shop, expected_until);
        by_hand(shop, START - 3 * HOUR, Happening::Up).unwrap();
        assert_eq!(shop.alliance.state.cancellation_fee_fen(&shop.id), 0);

        let before = shop.fen(["bo"]);
        shop.until(END);
        assert_eq!((shop.alliance.booking(&shop.id).status, shop.fen(["bo"])), (Status::Cancelled, before));
    }
}

#[test]
fn it_does_not_return_to_time_that_the_plant_took_back() {
    let shop = &mut with_hourly_mill();
    let earlier = job(shop, START - 4 * HOUR);
    hire(shop, slot(START)).unwrap();
    for unblock in [false, true] {
        let blocking = Blocking {
            machines: [machine_id("h")].into(),
            windows: vec![Window::new(START, END)],
            reason: String::new(),
            unblock,
            accept_disturbance: true,
        };
        shop.run("a", Command::Planning(Box::new(Planning::Block(blocking)))).unwrap();
    }

    by_hand(shop, START - 4 * HOUR, started(&earlier, 0)).unwrap();
    by_hand(shop, START - 4 * HOUR + HALF, down(START - 2 * HOUR)).unwrap();
    by_hand(shop, START - 3 * HOUR, Happening::Up).unwrap();

    assert_eq!(held(shop), None);
}

#[test]
fn it_stays_lost_if_the_machine_is_back_too_late() {
    let shop = &mut with_hourly_mill();
    behind_a_breakdown(shop, START + 4 * HOUR);

    by_hand(shop, START - HALF - 10 * MINUTE, Happening::Up).unwrap();

    assert!(held(shop).is_none() && !was_told(shop, "event-slot-returned"));
}

#[test]
fn planned_work_that_grows_gives_way_to_it() {
    let shop = &mut with_hourly_mill();
    let mut order = shaft(1);
    order.route[0].splittable = true;
    shop.book(order, &[("h", START - HALF - HOUR)]);
    let earlier = shop.id;
    hire(shop, slot(START)).unwrap();
    by_hand(shop, START - HOUR, down(START - HOUR + 10 * MINUTE)).unwrap();
    assert_eq!((held(shop), shop.alliance.place(&earlier, 0)), (Some((START, END)), None));
}

#[test]
fn a_change_of_mind_costs_the_fee_and_a_lost_slot_nothing() {
    let shop = &mut with_hourly_mill();
    hire(shop, slot(START)).unwrap();
    let later = SlotRequest { replaces: Some(shop.id), ..slot(END + HOUR) };
    assert_eq!(hire(shop, later.clone()), Err(Reason::PriceAboveTerms));
    hire(shop, SlotRequest { price_max_fen: PRICE + PRICE / 10, ..later }).unwrap();
    shop.on_job("a", Action::DeclineJob, "a").unwrap();
    assert_eq!(shop.todo("bo"), [TodoKind::DecideUnplaced]);
    shop.until(START + 7 * DAY);
    assert_eq!((shop.alliance.booking(&shop.id).status, shop.fen(["bo"])), (Status::Cancelled, [PRICE / 10]));
    assert!(shop.todo("bo").is_empty());
}

fn extend(shop: &mut Shop, name: &str, extra_s: i64, price_max_fen: i64) -> Result<(), Reason> {
    let request = ExtendSlot { booking: shop.id, extra_s, price_max_fen };
    shop.run(name, Command::ExtendSlot(request)).map_err(|refusal| refusal.reason)
}

#[test]
fn an_extension_adds_only_its_time_at_the_booked_rate() {
    let shop = &mut with_hourly_mill();
    hire(shop, slot(START)).unwrap();
    let id = shop.id;
    assert_eq!(extend(shop, "bo", HOUR, 35_999), Err(Reason::PriceAboveTerms));
    extend(shop, "bo", HOUR, 36_000).unwrap();
    assert!(was_told(shop, "event-slot-extended"));
    let machine =
        Machine { rate_fen_per_hour: 72_000, ..Machine::clone(&shop.alliance.station("h").machine) };
    shop.run("a", Command::PutMachine { expected_revision: machine.revision, machine }).unwrap();

    by_hand(shop, START, started(&id, 0)).unwrap();
    shop.run("bo", Command::OpenSession { booking: id, operation: 0 }).unwrap();
    shop.until(END + HOUR - MINUTE);
    extend(shop, "bo", HALF, 18_000).unwrap();
    let end = END + HOUR + HALF;
    assert_eq!((held(shop), shop.job("a").pay_fen), (Some((START, end)), PRICE + 54_000));
    shop.until(end - MINUTE);
    assert!(shop.alliance.state.sessions_of(&id).any(|it| it.is_open() && it.closes_at == end));
    shop.until(end);
    assert_eq!(shop.fen(["bo", "a"]), [PRICE + 54_000; 2]);
    assert_eq!(shop.alliance.booking(&id).lateness_s(), Some(0));
    assert_eq!(extend(shop, "bo", HALF, 0), Err(Reason::WrongStatus));
}

#[test]
fn an_extension_needs_free_time_credit_and_a_slot_of_the_buyer() {
    let shop = &mut with_hourly_mill();
    let next = job(shop, END + HOUR + 10 * MINUTE);
    assert_eq!(extend(shop, "bo", HALF, 0), Err(Reason::InvalidField));
    hire(shop, slot(START)).unwrap();
    let place = shop.alliance.place(&next, 0);
    for wrong_s in [0, -HALF, 45 * MINUTE, 23 * HOUR, i64::MAX] {
        assert_eq!(extend(shop, "bo", wrong_s, 0), Err(Reason::InvalidField));
    }
    assert_eq!(["li", "a"].map(|name| extend(shop, name, HALF, 0)), [Err(Reason::UnknownId); 2]);
    assert_eq!(shop.alliance.state.longest_extension_s(&who("bo"), &shop.id), Ok(HOUR));
    assert_eq!(extend(shop, "bo", HOUR + HALF, 0), Err(Reason::NoCapacity));

    let mut policy = shop.alliance.state.policy().clone();
    policy.commercial.credit_limit_fen = shop.alliance.state.ledger().committed_fen(&who("bo").id) + 18_000;
    shop.run("op", Command::PutPolicy { expected_revision: policy.revision, policy }).unwrap();
    assert_eq!(extend(shop, "bo", HOUR, 0), Err(Reason::CreditLimit));
    opt(shop, "a", false, false).unwrap();
    assert_eq!(extend(shop, "bo", HALF, 0), Err(Reason::WrongStatus));
    opt(shop, "a", true, false).unwrap();
    extend(shop, "bo", HALF, 0).unwrap();
    assert_eq!((held(shop), shop.alliance.place(&next, 0)), (Some((START, END + HALF)), place));

    let policy = Policy { commercial: Default::default(), ..shop.alliance.state.policy().clone() };
    shop.run("op", Command::PutPolicy { expected_revision: policy.revision, policy }).unwrap();
    hire(shop, slot(START + 6 * HOUR)).unwrap();
    assert_eq!(extend(shop, "bo", HALF, 0), Err(Reason::NoCapacity), "the offer ends with it");
}

/// A slot behind a job whose start is reported, and nothing more. Returns the job.
fn behind_a_running_job(shop: &mut Shop) -> BookingId {
    let earlier = job(shop, START - HALF - HOUR);
    hire(shop, slot(START)).unwrap();
    by_hand(shop, START - HALF - HOUR, started(&earlier, 0)).unwrap();
    earlier
}

/// What the slot costs.
fn charged(shop: &Shop) -> Option<i64> {
    shop.alliance.state.ledger().charged_fen(&shop.id)
}

/// A full charge, or under the fulfilment rules `fen`.
fn under_the_rules(shop: &Shop, fen: i64) -> Option<i64> {
    Some(if shop.alliance.state.policy().fulfilment.is_some() { fen } else { PRICE })
}

#[test]
fn time_that_other_work_took_is_not_charged_whenever_its_finish_is_reported() {
    for (finished_at, fen) in [(END + 2 * HOUR, 0), (START + HALF, PRICE - 18_000), (START - HALF, PRICE)] {
        let shop = &mut with_hourly_mill();
        let earlier = behind_a_running_job(shop);
        shop.until(END + 2 * HOUR);
        assert_eq!(charged(shop), under_the_rules(shop, 0));
        let has_rules = shop.alliance.state.policy().fulfilment.is_some();
        assert_eq!(
            ["event-slot-occupied", "event-slot-unused"].map(|id| was_told(shop, id)),
            [has_rules, !has_rules]
        );
        assert_eq!(shop.alliance.happened("h", finished_at, made(earlier, 0, 10, 0)), None);
        assert_eq!(charged(shop), under_the_rules(shop, fen));
        assert_eq!(was_told(shop, "event-slot-was-free"), has_rules && fen == PRICE);
    }
}

#[test]
fn a_handover_ends_the_work_before_it() {
    for (handover, fen) in [(START, PRICE), (START + HOUR, PRICE - 36_000)] {
        let shop = &mut with_hourly_mill();
        let earlier = behind_a_running_job(shop);
        by_hand(shop, handover, started(&shop.id, 0)).unwrap();
        by_hand(shop, END + HOUR, made(earlier, 0, 10, 0)).unwrap();
        assert_eq!(charged(shop), under_the_rules(shop, fen));
    }
}

#[test]
fn work_that_is_first_reported_after_the_slot_lowers_its_charge() {
    let shop = &mut with_hourly_mill();
    let other = job(shop, END + 4 * HOUR);
    hire(shop, slot(START)).unwrap();
    shop.until(END + HOUR);
    assert_eq!(charged(shop), Some(PRICE));
    assert_eq!(shop.alliance.happened("h", START + HALF, started(&other, 0)), None);
    assert_eq!(shop.alliance.happened("h", START + HALF + HOUR, made(other, 0, 10, 0)), None);
    assert_eq!(charged(shop), under_the_rules(shop, PRICE - 36_000));

    let shop = &mut with_hourly_mill();
    let earlier = job(shop, START - HALF - HOUR);
    hire(shop, slot(START)).unwrap();
    shop.until(END + HOUR);
    assert_eq!(shop.alliance.happened("h", END + HOUR, made(earlier, 0, 10, 0)), None);
    assert_eq!(charged(shop), Some(PRICE), "a late finish alone does not say when the work ran");
}
