//! Imported orders that an export no longer lists.

use super::lines::Line;
use super::{Shop, cut_short};
use crate::Workbook;
use crate::columns::Field;
use crate::decision::{Basis, Options, REFUSE};
use crate::findings::{Findings, Suggestion};
use crate::mapping::Topic;
use crate::problem::Problem;
use crate::review::Faulty;
use crate::text::{digest, excerpt};
use millpool_messages::msg;
use millpool_proto::v1::{OwnOrderStatus, OwnOrderView, OwnOutsideStatus};
use std::collections::HashSet;

const RULE: &str = "missing-orders";
const FINISHED: &str = "finished";
const KEEP: &str = "keep";
/// An order that is planned to be complete within this time may well be finished.
const SOON_S: i64 = 4 * 3600;
/// An order that needs longer than this is unlikely to be finished. It spans a weekend.
const FAR_S: i64 = 3 * 86_400;

fn reference(view: &OwnOrderView) -> &str {
    view.order.as_ref().map_or("", |order| &order.reference)
}

/// The references of the missing orders that count as finished.
pub(super) fn to_finish(book: &Workbook, lines: &[Line], shop: Shop) -> Vec<String> {
    // A row without a readable number may be any order.
    let is_unnamed = |line: &Line| {
        line.order.reference.is_empty()
            || (line.rows.reference.is_empty() && line.rows.first().has_column(Field::Reference))
    };
    if lines.is_empty() || Faulty::is_workbook(book) || lines.iter().any(is_unnamed) {
        return Vec::new();
    }

    let findings = lines[0].rows.first().findings;
    let listed: HashSet<_> = lines.iter().map(|line| line.order.reference.as_str()).collect();
    let is_here =
        |view: &OwnOrderView| view.order.as_ref().is_some_and(|order| order.plant_id == shop.plant_id);
    // An ERP finishes the orders that it has synced.
    let imported = shop.orders.iter().filter(|view| view.is_imported && !view.is_synced && is_here(view));
    let mut missing: Vec<_> = imported.clone().filter(|view| !listed.contains(reference(view))).collect();
    missing.sort_by_key(|view| reference(view));

    let answer = decide(&missing, imported.count(), shop.clock.now_s(), findings);
    // Without a rule, the export only confirms what the plan has assumed.
    let (finished, mut kept): (Vec<_>, Vec<_>) =
        missing.into_iter().partition(|view| answer.unwrap_or(view.is_assumed_done));
    kept.retain(|view| !view.is_assumed_done);

    note(&finished, true, findings);
    note(&kept, false, findings);
    finished.into_iter().map(|view| reference(view).to_owned()).collect()
}

/// Whether so many orders are unlikely to be finished ahead of the plan: a quarter of a few, or a tenth of many.
fn are_many(early: usize, all: usize) -> bool {
    (early >= 3 && early * 4 >= all) || (early >= 6 && early * 10 >= all)
}

/// Whether an order is held, unplanned, at a vendor or days from completion. Overdue parts may well be back from a last step.
fn is_far_from_done(view: &OwnOrderView, now_s: i64) -> bool {
    let mut outside = view.steps.iter().filter_map(|step| step.outside.as_ref());
    // Nobody has confirmed such a stay, so its end is only a guess.
    let is_guessed = outside.clone().any(|it| it.is_assumed && it.status() == OwnOutsideStatus::Sent);
    let is_at_vendor = outside.any(|it| {
        let is_last = it.step as usize + 1 == view.steps.len();
        it.status() == OwnOutsideStatus::Sent && !(is_last && it.is_overdue)
    });

    matches!(view.status(), OwnOrderStatus::Held | OwnOrderStatus::Unplanned)
        || !is_guessed && (is_at_vendor || view.completes_at_s > now_s + FAR_S)
}

/// Whether the missing orders are finished; None if nobody is asked.
fn decide(missing: &[&OwnOrderView], all: usize, now_s: i64, findings: &Findings) -> Option<bool> {
    let is_expected =
        |view: &OwnOrderView| view.is_assumed_done || (1..=now_s + SOON_S).contains(&view.completes_at_s);
    let early = missing.iter().filter(|view| !is_expected(view)).count();
    let count = missing.len();
    let is_other_list = early > 0 && count == all;
    let looks_cut = !is_other_list && are_many(early, all);

    // The question comes with a layout's other questions, so that the next export has none.
    let asks = findings.mapping.get(Topic::Rules, RULE).is_some()
        || findings.needs_answers()
        || looks_cut
        || (count > 0 && findings.mapping.confirms_layout);
    if count == 0 && !asks {
        return None;
    }

    let references: Vec<_> = missing.iter().map(|view| reference(view)).collect();
    let (doubtful, likely): (Vec<&OwnOrderView>, Vec<&OwnOrderView>) =
        missing.iter().copied().partition(|view| !is_expected(view) && is_far_from_done(view, now_s));
    let samples = || doubtful.iter().chain(&likely).take(3).map(|view| excerpt(reference(view))).collect();
    let question = msg!(
        "table-ask-missing",
        "when an imported order is no longer in your export, is it finished, or does it stay in the plan?"
    );
    let rule = findings.decide(Topic::Rules, RULE, || Suggestion {
        value: if is_other_list || !asks { KEEP } else { FINISHED }.to_owned(),
        question: asks.then_some(question),
        options: Options::Words(&[FINISHED, KEEP]),
        basis: Basis::Guess,
        place: Problem::default(),
        samples: samples(),
    });

    // Among a day's finished orders, one may have jumped its queue.
    let is_held = doubtful.iter().any(|view| view.status() == OwnOrderStatus::Held);
    let is_doubted = is_held || doubtful.len() * 4 > count;
    if rule == KEEP || !is_other_list && !looks_cut && !is_doubted {
        return asks.then_some(rule == FINISHED);
    }

    let question = msg!(
        "table-ask-many-missing",
        "this file lacks {count} of the {all} imported orders; are they really finished?",
        count,
        all
    );
    let answers = if is_other_list { &[KEEP, FINISHED, REFUSE] } else { &[REFUSE, FINISHED, KEEP] };
    let subject = format!("many-missing: {}", digest(&references.join("\n"), 6));
    Some(cut_short::ask(findings, &subject, answers, question, samples()) == FINISHED)
}

fn note(orders: &[&OwnOrderView], are_finished: bool, findings: &Findings) {
    let count = orders.len();
    let names = excerpt(&Vec::from_iter(orders.iter().map(|view| reference(view))).join(", "));

    match count {
        0 => {}
        _ if are_finished => findings.note(
            0,
            msg!(
                "table-missing-finished",
                "orders that are no longer listed and count as finished ({count}): {names}",
                count,
                names
            ),
        ),
        _ => findings.note(
            0,
            msg!(
                "table-missing-kept",
                "orders that are no longer listed and stay in the plan ({count}): {names}",
                count,
                names
            ),
        ),
    }
}
