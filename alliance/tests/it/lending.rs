//! What members lend, change and take back, as sentences.

use crate::scenes::build::*;
use millpool_alliance::booking::DisturbanceKind;
use millpool_alliance::offer::{Offer, Shift};
use millpool_alliance::refusal::Reason;
use millpool_alliance::registry::{Machine, MachineClass::*, Plant, Principal, Role, TransportTariff};
use millpool_alliance::*;

fn of_member(id: &str) -> Caller {
    Caller { role: Role::Member, id: PrincipalId::trusted(id) }
}

fn withdraw(offer: &str, accept_disturbance: bool) -> Command {
    Command::WithdrawOffer { offer: OfferId::trusted(offer), accept_disturbance }
}

#[test]
fn a_member_registers_plants_and_machines_up_to_a_limit() {
    let mut alliance = Alliance::mills(&["m1"]);
    let put_plant = |n| Command::PutPlant { plant: plant(&format!("more-{n}"), "ya"), expected_revision: 0 };
    (1..lending::PLANTS_MAX).for_each(|n| drop(alliance.ok(of_member("ya"), put_plant(n))));
    let refusal = alliance.refused(of_member("ya"), put_plant(lending::PLANTS_MAX));
    assert_eq!((refusal.field.as_str(), refusal.value.as_str()), ("plants of the member (count)", "100"));
    let put = |n, expected_revision| Command::PutMachine {
        machine: machine(&format!("m{n}"), "ya-1", Mill),
        expected_revision,
    };
    (2..=lending::MACHINES_MAX).for_each(|n| drop(alliance.ok(of_member("ya"), put(n, 0))));
    let refusal = alliance.refused(of_member("ya"), put(lending::MACHINES_MAX + 1, 0));
    assert_eq!(refusal.field, "machines of the member (count)");
    // What is there can still be changed.
    let known = alliance.station("m1").machine.revision;
    alliance.ok(of_member("ya"), put(1, known));
}

#[test]
fn an_offer_lends_something_that_is_still_to_come() {
    let mut alliance = Alliance::mills(&["m1"]);
    let past = offer("o2", "m1", &[(MONDAY - DAY, MONDAY)]);
    assert_eq!(alliance.refused(operator(), Command::CreateOffer(past)).field, "offer.windows");
    let again = offer("o-m1", "m1", &[(EIGHT, EIGHT + HOUR)]);
    assert_eq!(alliance.refused(operator(), Command::CreateOffer(again)).reason, Reason::AlreadyExists);
}

/// Nobody in its new plant knows of the outage.
#[test]
fn a_machine_that_moves_while_it_is_down_is_not_down_where_it_comes_to() {
    let mut alliance = Alliance::mills(&["m1"]);
    alliance.plant(plant("ya-2", "ya"));
    at(&mut alliance, EIGHT, "m1", down(EIGHT + 9 * DAY));
    let expected_revision = alliance.station("m1").machine.revision;
    alliance.ok(operator(), Command::PutMachine { machine: machine("m1", "ya-2", Mill), expected_revision });
    alliance.book_mill("a", 60, "m1", NINE);
}

#[test]
fn an_offer_with_a_time_that_cannot_be_is_refused() {
    let mut alliance = Alliance::mills(&["m1"]);
    let good = || offer("o2", "m1", &[(EIGHT, EIGHT + HOUR)]);
    let inverted = Window::new(EIGHT + HOUR, EIGHT);
    let endless = Window::new(EIGHT, i64::MAX);
    for (field, bad) in [
        ("offer.windows", Offer { windows: vec![inverted], ..good() }),
        ("offer.windows", Offer { windows: vec![endless], ..good() }),
        ("offer.windows", Offer { windows: vec![Window::new(-1, EIGHT)], ..good() }),
        ("offer.except", Offer { except: vec![inverted], ..good() }),
        ("offer.windows", Offer { windows: vec![], ..good() }),
        ("offer.notice_s", Offer { notice_s: i64::MAX, ..good() }),
        ("offer.notice_s", Offer { notice_s: -1, ..good() }),
    ] {
        let mut worked_out = bad.clone();
        assert_eq!(worked_out.expand("Asia/Shanghai").expect_err(field).field, field, "at the edge");
        assert_eq!(alliance.refused(operator(), Command::CreateOffer(bad)).field, field, "in the log");
    }
}

#[test]
fn a_machine_has_a_limited_number_of_offers() {
    let mut alliance = Alliance::mills(&["m1"]);
    let next = |n: i64| Command::CreateOffer(offer(&format!("o{n}"), "m1", &[(EIGHT, EIGHT + HOUR)]));
    for n in 1..lending::OFFERS_STANDING_MAX {
        alliance.ok(operator(), next(n));
    }
    assert_eq!(alliance.refused(operator(), next(99)).field, "offers of the machine (count)");
    alliance.ok(operator(), withdraw("o1", false));
    alliance.ok(operator(), next(99));
}

#[test]
fn a_withdrawal_that_would_disturb_is_told_first_and_done_only_if_accepted() {
    let mut alliance = Alliance::mills(&["m1"]);
    let id = alliance.book_mill("a", 60, "m1", EIGHT);
    let preview = alliance.state.preview_withdraw(&operator(), &OfferId::trusted("o-m1")).expect("told");
    assert_eq!(preview.len(), 1);
    assert_eq!(preview[0].window, Window::new(EIGHT, EIGHT + HOUR));
    assert_eq!(alliance.refused(operator(), withdraw("o-m1", false)).reason, Reason::WouldDisturb);
    let reply = alliance.ok(operator(), withdraw("o-m1", true));
    let Reply::Offer(offer, disturbed) = reply else { panic!("{reply:?}") };
    assert_eq!((offer.id.as_str(), offer.withdrawn, disturbed), ("o-m1", true, preview));
    assert_eq!(alliance.place(&id, 0), None);
    assert!(alliance.booking(&id).at_risk());
    assert_eq!(alliance.booking(&id).disturbances[0].kind, DisturbanceKind::OfferWithdrawn);
    assert_eq!(alliance.refused(operator(), withdraw("o-m1", true)).reason, Reason::WrongStatus);
}

#[test]
fn a_withdrawal_that_makes_work_late_disturbs_it_too() {
    let mut alliance = Alliance::mills(&[]);
    alliance.lend(machine("m1", "ya-1", Mill), &[(EIGHT, EIGHT + HOUR), (EIGHT + DAY, EIGHT + DAY + HOUR)]);
    let between = offer("o2", "m1", &[(EIGHT + 2 * HOUR, EIGHT + 3 * HOUR)]);
    alliance.ok(operator(), Command::CreateOffer(between));
    let mut long = order(vec![operation(Mill, "a", 90)]);
    long.route[0].splittable = true;
    let id = alliance.book(long, &[("m1", EIGHT)]);
    assert_eq!(alliance.booking(&id).promise.by, EIGHT + 2 * HOUR + 30 * MINUTE);
    assert_eq!(alliance.refused(operator(), withdraw("o2", false)).reason, Reason::WouldDisturb);
    alliance.ok(operator(), withdraw("o2", true));
    assert_eq!(alliance.place(&id, 0), Some(("m1".into(), EIGHT, EIGHT + DAY + 30 * MINUTE)));
    assert_eq!(alliance.booking(&id).disturbances.len(), 1);
}

#[test]
fn a_member_changes_its_own_things_only() {
    let mut alliance = Alliance::mills(&["m1"]);
    let lent = Command::CreateOffer(offer("o2", "m1", &[(EIGHT, EIGHT + HOUR)]));
    let known = alliance.station("m1").machine.revision;
    let machine = Command::PutMachine { machine: machine("m1", "ya-1", Mill), expected_revision: known };
    for command in [lent, withdraw("o-m1", true), machine] {
        assert_eq!(alliance.refused(of_member("bao"), command.clone()).reason, Reason::UnknownId);
        alliance.ok(of_member("ya"), command);
    }
}

#[test]
fn a_replacement_names_the_revision_that_it_replaces() {
    let mut alliance = Alliance::mills(&["m1"]);
    let put =
        |expected_revision| Command::PutMachine { machine: machine("m1", "ya-1", Mill), expected_revision };
    let known = alliance.station("m1").machine.revision;
    assert_eq!(alliance.refused(operator(), put(0)).reason, Reason::AlreadyExists);
    assert_eq!(alliance.refused(operator(), put(known + 1)).reason, Reason::RevisionMismatch);
    alliance.ok(operator(), put(known));
    let unknown = Command::PutMachine { machine: machine("m2", "ya-1", Mill), expected_revision: 4 };
    assert_eq!(alliance.refused(operator(), unknown).reason, Reason::UnknownId);
}

#[test]
fn a_machine_keeps_what_its_planned_work_needs() {
    let mut alliance = Alliance::mills(&["m1"]);
    alliance.book_mill("a", 60, "m1", EIGHT);
    let known = alliance.station("m1").machine.clone();
    let expected_revision = known.revision;
    for worse in [
        Machine { materials: names(&["aluminium"]), ..Machine::clone(&known) },
        Machine { speed_permille: 999, ..Machine::clone(&known) },
    ] {
        let put = Command::PutMachine { machine: worse, expected_revision };
        assert_eq!(alliance.refused(operator(), put).reason, Reason::WouldDisturb);
    }
    let finer = Machine { tolerance_um: 1, ..Machine::clone(&known) };
    alliance.ok(operator(), Command::PutMachine { machine: finer, expected_revision });
}

#[test]
fn a_plant_and_a_machine_stay_while_a_booking_counts_on_where_they_are() {
    let mut alliance = Alliance::mills(&["m1"]);
    alliance.plant(Plant { east_m: 9000, ..plant("ya-2", "ya") });
    alliance.lend(machine("m2", "ya-2", Mill), &[(EIGHT, MONDAY + 9 * DAY)]);
    let two = order(vec![operation(Mill, "a", 60), operation(Mill, "a", 60)]);
    let id = alliance.book(two, &[("m1", EIGHT), ("m2", EIGHT + 2 * HOUR)]);
    alliance.now = EIGHT;
    alliance.happens("m1", started(&id, 0));
    alliance.now = EIGHT + HOUR;
    alliance.happens("m1", finished(&id, 0));
    alliance.tick(EIGHT + HOUR + MINUTE);
    let known = Plant::clone(alliance.state.plants().get(&PlantId::trusted("ya-1")).expect("known"));
    let expected_revision = known.revision;
    let far = Command::PutPlant { plant: Plant { east_m: 90_000, ..known }, expected_revision };
    assert_eq!(alliance.refused(operator(), far).reason, Reason::WouldDisturb);
    let known = Machine::clone(&alliance.station("m1").machine);
    let expected_revision = known.revision;
    let away = Machine { plant: PlantId::trusted("ya-2"), ..known };
    let away = Command::PutMachine { machine: away, expected_revision };
    assert_eq!(alliance.refused(operator(), away).reason, Reason::WouldDisturb);
}

fn put_tariff(alliance: &Alliance, edit: impl FnOnce(&mut TransportTariff)) -> Command {
    let mut policy = alliance.state.policy().clone();
    edit(&mut policy.transport);
    Command::PutPolicy { expected_revision: policy.revision, policy }
}

fn put_rates(alliance: &Alliance, machine: &str, times: i64) -> Command {
    let mut machine = Machine::clone(&alliance.station(machine).machine);
    machine.rate_fen_per_hour *= times;
    machine.setup_rate_fen_per_hour *= times;
    Command::PutMachine { expected_revision: machine.revision, machine }
}

/// An hour on m1 from eight, and one on m2, ten kilometres away, from ten; its part is there a quarter of an hour before.
fn over_the_road() -> (Alliance, BookingId) {
    let mut alliance = Alliance::mills(&["m1"]);
    alliance.plant(Plant { east_m: 10_000, ..plant("ya-2", "ya") });
    alliance.lend(machine("m2", "ya-2", Mill), &[(EIGHT, MONDAY + 9 * DAY)]);
    let two = order(vec![operation(Mill, "a", 60), operation(Mill, "a", 60)]);
    let id = alliance.book(two, &[("m1", EIGHT), ("m2", EIGHT + 2 * HOUR)]);
    (alliance, id)
}

#[test]
fn rates_rise_at_any_time_and_nothing_that_was_promised_is_the_dearer_or_in_the_way() {
    let (mut alliance, route) = over_the_road();
    let noon = EIGHT + 4 * HOUR;
    let (hour, cheap) = (order(vec![operation(Mill, "a", 60)]), terms(Objective::Cheapest));
    let held = alliance.try_book_on(hour, cheap, &[("m1", noon)], HOUR).expect("held");
    let promised = [route, held].map(|id| alliance.booking(&id).promise.clone());
    let dearer = put_rates(&alliance, "m1", 10);
    alliance.ok(of_member("ya"), dearer);
    let dearer = put_tariff(&alliance, |tariff| {
        (tariff.base_fen, tariff.fen_per_km, tariff.g_per_km) = (90_000, 9_000, 9_000);
    });
    alliance.ok(operator(), dearer);
    alliance.ok(buyer("bo"), Command::Confirm { booking: held });
    // It gives way to a changeover, is moved, and is placed anew, as ever.
    alliance.book_mill("b", 60, "m1", noon - 2 * HOUR);
    assert_eq!(alliance.place(&held, 0), Some(("m1".into(), noon, noon + 90 * MINUTE)));
    let held_to = |machine, start| vec![move_to(&held.to_string(), 0, machine, start)];
    alliance.plan(PlanKind::Optimisation, held_to("m1", noon + HOUR)).expect("moved where it is");
    alliance.happens("m1", down(noon + 3 * HOUR));
    assert_eq!(alliance.place(&held, 0), None);
    alliance.plan(PlanKind::Repair, held_to("m1", noon + 6 * HOUR)).expect("repaired");
    assert_eq!([route, held].map(|id| alliance.booking(&id).promise.clone()), promised);
    // But it goes to no machine that is dearer still.
    let dearest = Machine { rate_fen_per_hour: 500_000, ..machine("m3", "ya-1", Mill) };
    alliance.lend(dearest, &[(EIGHT, MONDAY + 9 * DAY)]);
    let moved = alliance.plan(PlanKind::Optimisation, held_to("m3", noon + 6 * HOUR));
    assert_eq!(moved.expect_err("refused").reason, Reason::PromiseWorsened);
}

#[test]
fn parts_may_travel_longer_as_long_as_they_are_there_in_time() {
    let (mut alliance, id) = over_the_road();
    for (longer, is_in_time) in [(15 * MINUTE, true), (MINUTE, false)] {
        let put = put_tariff(&alliance, |tariff| tariff.base_s += longer);
        match is_in_time {
            true => drop(alliance.ok(operator(), put)),
            false => {
                let refusal = alliance.refused(operator(), put);
                assert_eq!(refusal.reason, Reason::WouldDisturb);
                assert!(
                    refusal.message.english().contains(&format!("operation 1 of {id} starts at")),
                    "{refusal}"
                );
            }
        }
    }
}

#[test]
fn a_token_lets_one_principal_in_until_it_expires_or_is_revoked() {
    let mut alliance = Alliance::empty();
    let principal = |id: &str, token: u8, expires_at| Principal {
        id: PrincipalId::trusted(id),
        role: Role::Buyer,
        token_sha256: [token; 32],
        expires_at,
        revoked: false,
    };
    let good =
        |a: &Alliance, token: u8| a.state.principal_of_token(&[token; 32], a.now).map(|p| p.id.to_string());
    alliance.ok(operator(), Command::PutPrincipal(principal("bo", 1, MONDAY + DAY)));
    assert_eq!(good(&alliance, 1), Some("bo".into()));
    let stolen = Command::PutPrincipal(principal("bi", 1, MONDAY + DAY));
    assert_eq!(alliance.refused(operator(), stolen).reason, Reason::AlreadyExists);
    let expired = Command::PutPrincipal(principal("bi", 2, MONDAY));
    assert_eq!(alliance.refused(operator(), expired).field, "principal.expires_at_s");
    alliance.ok(operator(), Command::PutPrincipal(principal("bo", 3, MONDAY + DAY)));
    assert_eq!((good(&alliance, 1), good(&alliance, 3)), (None, Some("bo".into())));
    alliance.now = MONDAY + DAY;
    assert_eq!(good(&alliance, 3), None, "expired");
    alliance.now = MONDAY;
    alliance.ok(operator(), Command::RevokePrincipal { role: Role::Buyer, id: PrincipalId::trusted("bo") });
    assert_eq!(good(&alliance, 3), None, "revoked");
}

#[test]
fn a_quarter_in_which_clocks_are_put_back_can_be_offered() {
    let second = |text: &str| text.parse::<jiff::Timestamp>().expect("a time").as_second();
    let shift = Shift { weekdays: [1].into(), start_minute: 480, end_minute: 960 };
    let mut offer = Offer {
        shifts: vec![shift],
        from: second("2026-10-01T00:00:00+02:00"),
        until: second("2027-01-01T00:00:00+01:00"),
        ..offer("quarter", "m1", &[(EIGHT, EIGHT + HOUR)])
    };
    offer.windows.clear();
    offer.expand("Europe/Berlin").expect("92 days");
    assert_eq!(offer.open.len(), 13);
}

#[test]
fn what_was_open_stays_so_for_work_of_which_nobody_has_told_yet() {
    let mut alliance = Alliance::mills(&["m1"]);
    let made = alliance.book_mill("a", 60, "m1", EIGHT);
    let to_come = alliance.book_mill("a", 60, "m1", EIGHT + 6 * HOUR);
    alliance.now = EIGHT + 4 * HOUR + 30;
    alliance.ok(operator(), withdraw("o-m1", true));
    assert_eq!(alliance.place(&made, 0), Some(("m1".into(), EIGHT, EIGHT + HOUR)));
    assert_eq!(alliance.place(&to_come, 0), None);
    assert_eq!(alliance.happens("m1", finished(&made, 0)), None);
}
