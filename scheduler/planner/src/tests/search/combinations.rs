//! Moves, sub-lots and overtime together.

use super::*;
use millpool_alliance::Reason;

#[test]
fn an_impossible_date_gets_the_soonest_promise_and_a_refusal_names_it() {
    let mut alliance = mills(&["m"]);
    fill(&mut alliance, 10);

    let soonest = best(&alliance, &pieces(6, time(0, 13)));
    assert_eq!(soonest.candidate.completes_at, time(0, 14));
    assert_eq!(best(&alliance, &pieces(6, soonest.promised_by)).promised_by, soonest.promised_by);

    let order = strict(pieces(6, time(0, 13)));
    let refusal = best_with(&alliance, &order, AllowedMoves::of(&order)).unwrap_err();
    assert_eq!(refusal.reason, Reason::LaterThanTerms);
    assert!(refusal.accepted.contains(&format!("at least {}", time(0, 14))), "{refusal}");
    assert!(refusal.accepted.ends_with(&soonest.promised_by.to_string()), "{refusal}");
}

#[test]
fn an_order_is_split_for_its_reserve_and_no_further() {
    let alliance = mills(&["a", "b", "c", "d"]);
    let option = best(&alliance, &Order { machines_max: 32, ..pieces(40, time(4, 17)) });

    assert_eq!((option.promised_by, option.candidate.sub_lots), (time(4, 17), vec![20, 20]));
}

#[test]
fn one_entry_splits_moves_work_and_buys_the_evenings_that_it_paused_across() {
    let mut alliance = mills(&["m", "n"]);
    for machine in ["m", "n"] {
        offer_evenings(&mut alliance, machine);
        place(&mut alliance, &pieces(20, time(50, 17)), Objective::Cheapest);
    }
    let order = strict(Order { machines_max: 2, ..pieces(24, time(0, 22)) });

    let option = best(&alliance, &order);
    assert_eq!((option.layout.lots.len(), option.layout.moves.len(), option.claims.len()), (2, 2, 2));
    let id = place(&mut alliance, &order, Objective::Cheapest);
    assert_eq!(deal(&alliance, id), Deal::of(&option));
}

#[test]
fn a_budget_buys_as_much_overtime_as_it_covers() {
    let mut alliance = mills(&["m"]);
    offer_evenings(&mut alliance, "m");
    let order = pieces(60, time(1, 17));
    let plain = Deal::of(&best_with(&alliance, &order, AllowedMoves::PLAIN).unwrap());
    let free = Deal::of(&best(&alliance, &order));

    let budget_fen = plain.fen.midpoint(free.fen);
    let limited = Deal::of(&best(&alliance, &Order { budget_fen: Some(budget_fen), ..order }));
    assert!(limited.fen <= budget_fen && limited.by < plain.by, "{plain:?} {limited:?} {free:?}");
}

#[test]
fn a_search_among_work_without_slack_stops_and_says_so() {
    let mut alliance = mills(&["m"]);
    for _ in 0..30 {
        place(&mut alliance, &pieces(3, time(50, 17)), Objective::Fastest);
    }
    let order = pieces(9, time(0, 17));

    let offers =
        orders::offers(View::of(&alliance.state), &buyer("bo"), &order, AllowedMoves::of(&order)).unwrap();
    assert!(offers.notes.iter().any(|note| note.code == "SEARCH_LIMIT"));
    assert!(!offers.options.is_empty());
}

#[test]
fn sub_lots_that_end_no_sooner_are_no_option() {
    let option = best(&mills(&["m"]), &Order { machines_max: 32, ..pieces(61, time(1, 17)) });
    assert_eq!(option.layout.lots.len(), 1);
}

#[test]
fn overtime_on_offer_leaves_the_plain_option_its_early_promise() {
    let mut alliance = mills(&["m"]);
    let order = pieces(12, time(9, 17));
    let plain_promise = |alliance: &Alliance| {
        let offers =
            orders::offers(View::of(&alliance.state), &buyer("bo"), &order, AllowedMoves::of(&order))
                .unwrap();
        offers.options.iter().find(|option| option.is_plain()).unwrap().promised_by
    };

    let without = plain_promise(&alliance);
    offer_evenings(&mut alliance, "m");
    assert!(plain_promise(&alliance) <= without && without < order.due);
}
