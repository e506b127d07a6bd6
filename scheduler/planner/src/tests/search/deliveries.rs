//! Orders with delivery, which costs 5.00 a piece and at least 60.00.

use super::*;
use crate::list::tests::{commit, preview, preview_as_quoted, promises};
use millpool_alliance::details::{Details, Drawing};
use millpool_alliance::fulfilment::{Act, Action, Company, Fulfil, ReviewRule, Site};
use millpool_alliance::ledger::Account;
use millpool_alliance::program::Sha256;
use millpool_alliance::registry::Size;
use millpool_alliance::{MemberId, Reason};

fn delivering() -> Alliance {
    let mut alliance = mills(&["m"]);
    list_supplies(&mut alliance, "ya-1");

    // Working hours are in China's time. These are 8 to 16 on the tests' clock.
    let rules = Rules { workday_start_s: 16 * 3600, workday_end_s: 24 * 3600, ..Rules::recommended() };
    set_rules(&mut alliance, rules);
    alliance
}

fn line(quantity: i64, due: i64) -> Order {
    Order { reference: "PO-1".into(), ..supplied(pieces(quantity, due), false, true) }
}

#[test]
fn a_list_keeps_its_shared_delivery_in_any_sequence_and_at_other_times() {
    for (is_reversed, is_displaced) in [(false, false), (true, false), (false, true), (true, true)] {
        let mut alliance = delivering();
        let mut plan = preview(&alliance, &[18, 18, 18, 25].map(|day| line(2, time(day, 17))));
        let saved_fen: i64 = plan.planned.iter().map(|it| it.placement.delivery_saving_fen).sum();
        assert_eq!(saved_fen, 10_000);

        if is_reversed {
            plan.planned.reverse();
        }
        if is_displaced {
            fill(&mut alliance, 3);
        }
        assert_eq!(commit(&mut alliance, &plan), promises(&plan), "{is_reversed} {is_displaced}");
    }
}

#[test]
fn a_row_is_not_booked_above_its_preview_if_the_payer_is_left_out() {
    let mut alliance = delivering();
    let mut plan = preview(&alliance, &[18, 18].map(|day| line(2, time(day, 17))));
    plan.planned.retain(|it| it.placement.delivery_saving_fen > 0);

    assert_eq!(plan.planned.len(), 1);
    assert!(commit(&mut alliance, &plan).is_empty());
}

#[test]
fn a_deadline_leaves_time_for_the_trip() {
    let mut alliance = delivering();
    let refusal = best_with(&alliance, &strict(line(7, time(0, 17))), AllowedMoves::PLAIN).unwrap_err();
    assert_eq!(refusal.reason, Reason::LaterThanTerms);

    let overdue = line(7, time(0, 17));
    let quoted = Deal::of(&best(&alliance, &overdue));
    assert!(quoted.by >= time(1, 9));
    let id = place(&mut alliance, &overdue, Objective::Cheapest);
    assert_eq!(deal(&alliance, id), quoted);
}

#[test]
fn accepting_a_job_with_material_frees_its_review_time_and_its_overtime() {
    let mut alliance = delivering();
    offer_evenings(&mut alliance, "m");
    let mut company = Company::new(Account::Member(MemberId::trusted("ya")));
    let plant = Some(PlantId::trusted("ya-1"));
    company.sites.push(Site { plant, review: Some(ReviewRule::All), ..Site::default() });
    alliance.ok(operator(), Command::Fulfil(Fulfil::PutCompany(company).into()));

    alliance.tick(time(0, 19));
    let id = place(&mut alliance, &strict(supplied(pieces(6, time(1, 22)), true, false)), Objective::Fastest);
    assert_eq!(alliance.place(&id, 0).unwrap().1, time(1, 12));
    assert_eq!(alliance.state.overtime_of(id).len(), 1);

    let accept = Act::new(id, Action::AcceptJob, alliance.state.traveller(id).unwrap().jobs[0].id);
    alliance.ok(operator(), Command::Fulfil(Fulfil::Act(accept, Default::default()).into()));
    let command =
        crate::repair::left_shift(&alliance.state, &[machine_id("m")].into(), &mut Default::default())
            .unwrap();
    alliance.ok(operator(), command);

    assert_eq!(alliance.place(&id, 0).unwrap().1, time(1, 8));
    assert!(alliance.state.overtime_of(id).is_empty());
}

#[test]
fn a_standing_rule_frees_the_review_time_and_its_overtime() {
    let mut alliance = delivering();
    offer_evenings(&mut alliance, "m");
    let order = strict(supplied(pieces(6, time(1, 22)), true, false));
    let earlier = place(&mut alliance, &order, Objective::Fastest);
    let (_, start, end) = alliance.place(&earlier, 0).unwrap();
    at(&mut alliance, start, "m", started(&earlier, 0));
    at(&mut alliance, end, "m", finished(&earlier, 0));

    let mut company = Company::new(Account::Member(MemberId::trusted("ya")));
    let plant = Some(PlantId::trusted("ya-1"));
    company.sites.push(Site { plant, review: Some(ReviewRule::NewParts), ..Site::default() });
    alliance.ok(operator(), Command::Fulfil(Fulfil::PutCompany(company).into()));

    alliance.tick(time(2, 19));
    let again = strict(supplied(pieces(6, time(3, 22)), true, false));
    let id = place(&mut alliance, &again, Objective::Fastest);
    assert_eq!(alliance.place(&id, 0).unwrap().1, time(3, 12));
    assert_eq!(alliance.state.overtime_of(id).len(), 1);

    let machine = crate::repair::queues::without_review(View::of(&alliance.state), alliance.booking(&id));
    let command =
        crate::repair::left_shift(&alliance.state, &[machine.unwrap()].into(), &mut Default::default())
            .unwrap();
    alliance.ok(operator(), command);

    assert_eq!(alliance.place(&id, 0).unwrap().1, time(3, 8));
    assert!(alliance.state.overtime_of(id).is_empty());
}

#[test]
fn one_more_piece_stays_on_its_delivery() {
    let mut alliance = delivering();
    configure(&mut alliance, |policy| policy.promise_slack_s = 2 * HOUR);
    let plan = preview_as_quoted(&alliance, &[1, 2].map(|quantity| line(quantity, time(18, 17))));
    commit(&mut alliance, &plan);
    let id = BookingId::numbered(2);
    let promised_by = deal(&alliance, id).by;

    assert_eq!(amend(&mut alliance, id, &line(3, time(18, 17))).by, promised_by);
    assert_eq!(alliance.state.promised_supplies(alliance.booking(&id)).delivery_fen, 1500);
}

#[test]
fn a_row_does_not_wait_for_a_delivery_that_moves_on() {
    let alliance = delivering();
    let orders = [line(1, time(1, 23)), line(6, time(18, 17)), line(8, time(18, 17))];
    let alone = promises(&preview_as_quoted(&alliance, &orders[..1]));
    let together = promises(&preview_as_quoted(&alliance, &orders));

    assert_eq!(together[&0], alone[&0]);
    assert_eq!(together[&1].0, together[&2].0);
}

#[test]
fn an_amendment_to_short_times_leaves_time_for_the_review() {
    let mut alliance = delivering();
    let model = Drawing { sha256: Sha256([1; 32]), name: "block.step".into(), bytes: 1 };
    let mut order = Order {
        material_ids: vec!["steel".into()],
        size: Size { x_mm: 100, y_mm: 100, z_mm: 100 },
        mass_g: 7800,
        details: Some(Details { drawings: vec![model], ..Default::default() }.into()),
        ..line(2, time(18, 17))
    };
    alliance.tick(time(0, 19));
    let id = place(&mut alliance, &order, Objective::Cheapest);
    assert_eq!(alliance.place(&id, 0).unwrap().1, time(1, 8));

    order.route[0].run_s_per_piece = 6;
    amend(&mut alliance, id, &order);
    assert_eq!(alliance.place(&id, 0).unwrap().1, time(1, 12));
}

#[test]
fn a_row_without_a_choice_gets_the_date_and_price_of_its_cheapest_option() {
    for has_faster_option in [false, true] {
        let mut alliance = mills(&["m"]);
        if has_faster_option {
            alliance.lend(rated("dear", "ya-1", Mill, 300), &weekdays(8, 22));
        }
        let order = pieces(12, time(18, 17));
        let state = View::of(&alliance.state);
        let offers = orders::offers(state, &buyer("bo"), &order, AllowedMoves::QUICK).unwrap();
        let card = offers
            .options
            .iter()
            .find(|option| option.candidate.best_for.contains(&Objective::Cheapest))
            .unwrap();

        assert_eq!(card.promised_by == order.due, has_faster_option);
        assert_eq!(
            promises(&preview_as_quoted(&alliance, &[order]))[&0],
            (card.promised_by, card.price_fen())
        );
    }
}

#[test]
fn sub_lots_on_one_delivery_are_booked_as_previewed_and_as_quoted() {
    let two_mills = || {
        let mut alliance = delivering();
        alliance.lend(rated("n", "ya-1", Mill, 120), &weekdays(8, 17));
        alliance
    };
    let order = Order { machines_max: 2, ..line(16, time(1, 14)) };

    let mut alliance = two_mills();
    let plan = preview_as_quoted(&alliance, std::slice::from_ref(&order));
    assert_eq!(plan.planned[0].placement.delivery_saving_fen, 2000);
    assert_eq!(commit(&mut alliance, &plan), promises(&plan));

    let alliance = two_mills();
    let quoted = best(&alliance, &order);
    let limited = Order { budget_fen: Some(quoted.price_fen()), ..order };
    assert_eq!(Deal::of(&best(&alliance, &limited)), Deal::of(&quoted));
}
