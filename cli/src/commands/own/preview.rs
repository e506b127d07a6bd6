//! A draft's preview as text.

use crate::commands::sections::{ROWS_MAX, section};
use crate::commands::{impact, plant_time};
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet, Tone};
use millpool_proto::v1::{
    Machine, Note, OwnDraft, OwnDraftStatus, OwnMove, OwnOrderEffect, OwnOrderStatus, OwnTotals, Window,
};
use millpool_tables::export::machine_label;

/// A gap of this size proves nothing.
const WHOLE_BP: u32 = 10_000;

pub(super) fn print(draft: &OwnDraft, machines: &[Machine], output: &mut Output) -> Result<(), Failure> {
    output.line(match draft.status() {
        _ if draft.changes_nothing => "The plan stays as it is.",
        OwnDraftStatus::Applied => "Applied.",
        _ => "Preview:",
    })?;
    output.particulars(&[
        ("new orders", count(draft.orders_added)),
        ("changed orders", count(draft.orders_updated)),
        ("new machines", count(draft.machines_added)),
        ("today's lists", lists(draft)),
        ("moved over a day", count(draft.orders_moved)),
        ("newly late", count(draft.orders_newly_late)),
        ("before", totals(draft.before.unwrap_or_default())),
        ("after", totals(draft.after.unwrap_or_default())),
        ("proven gap", gap(draft)),
    ])?;

    let (kept, replaced): (Vec<_>, Vec<_>) =
        draft.overruled.iter().cloned().partition(|note| note.code == "QUANTITY_KEPT");
    notes("Quantities that are not imported", &kept, output)?;
    notes("Your values that the export replaces", &replaced, output)?;
    let interrupted = moves(&draft.interrupted, machines, output);
    section("Running steps that are interrupted", draft.interrupted.len(), &interrupted, output)?;
    section("Orders", draft.orders.len(), &effects(&draft.orders, output), output)?;
    section("Steps that move", draft.moves.len(), &moves(&draft.moves, machines, output), output)?;
    section(
        "Pool work that moves within its promise",
        draft.pool_moves.len(),
        &moves(&draft.pool_moves, machines, output),
        output,
    )?;
    if !draft.taken_back.is_empty() {
        output.line(
            "\nPool work that is displaced. You pay for a more expensive stand-in and for late credits.",
        )?;
    }
    plant_time::show_disturbed(&draft.taken_back, output)?;
    impact::print_cost(draft.take_back_cost, output)?;

    notes("Check that this is the right export", &draft.doubts, output)
}

/// The sheets to print again.
fn lists(draft: &OwnDraft) -> String {
    match draft.lists_changed.as_slice() {
        _ if draft.changes_nothing => String::new(),
        // A new machine had no list to change.
        [] if draft.machines_added > 0 => String::new(),
        [] => "unchanged".to_owned(),
        machines => format!("change on {}", machines.join(", ")),
    }
}

/// Empty if nothing is proven.
fn gap(draft: &OwnDraft) -> String {
    let after = draft.after.unwrap_or_default();
    if after.on_time + after.late == 0 || draft.gap_bp >= WHOLE_BP {
        return String::new();
    }

    let percent = display::percent(draft.gap_bp);
    if after.late == 0 {
        percent
    } else {
        format!("{percent}, with the same running steps, pins, pool work, overtime and split steps")
    }
}

fn notes(title: &str, notes: &[Note], output: &mut Output) -> Result<(), Failure> {
    if !notes.is_empty() {
        output.line(format!("\n{}", output.paint(Tone::Warn, title)))?;
    }
    for note in notes {
        output.line(format!("  {}", display::legible(&note.text, "", &output.clock)))?;
    }
    Ok(())
}

/// A number; empty for 0.
pub(super) fn count(number: u32) -> String {
    if number == 0 { String::new() } else { display::grouped(number.into()) }
}

pub(super) fn totals(totals: OwnTotals) -> String {
    let OwnTotals { on_time, late, unplanned, lateness_s, broken_pins, held, overdue_outside_steps: overdue } =
        totals;
    let by = if late == 0 { String::new() } else { format!(" by {} in all", display::duration(lateness_s)) };
    let pins =
        if broken_pins == 0 { String::new() } else { format!("; pins that cannot hold: {broken_pins}") };
    let held = if held == 0 { String::new() } else { format!(", {held} on hold") };
    let overdue = if overdue == 0 { String::new() } else { format!("; overdue at vendors: {overdue}") };

    format!("{on_time} on time, {late} late{by}, {unplanned} unplanned{held}{pins}{overdue}")
}

pub(super) fn status(status: OwnOrderStatus, late_s: i64) -> (Tone, String) {
    match status {
        OwnOrderStatus::OnTime => (Tone::Plain, "on time".to_owned()),
        OwnOrderStatus::Late if late_s <= 0 => (Tone::Warn, "late".to_owned()),
        OwnOrderStatus::Late => (Tone::Warn, format!("late by {}", display::duration(late_s))),
        OwnOrderStatus::Unplanned => (Tone::Bad, "unplanned".to_owned()),
        OwnOrderStatus::Held => (Tone::Faint, "on hold".to_owned()),
        OwnOrderStatus::Done => (Tone::Faint, "done".to_owned()),
        OwnOrderStatus::Unspecified => (Tone::Plain, "new".to_owned()),
    }
}

/// The words whose condition holds.
pub(super) fn remarks(words: &[(bool, &str)]) -> String {
    words.iter().filter(|(holds, _)| *holds).map(|(_, word)| *word).collect::<Vec<_>>().join(", ")
}

pub(super) fn effects(orders: &[OwnOrderEffect], output: &Output) -> Sheet {
    let mut sheet = Sheet::new(&["ORDER", "PART", "DUE", "COMPLETE", "BEFORE", "AFTER", "CAUSE"]);
    for it in orders.iter().take(ROWS_MAX) {
        let (_, before) = status(it.status_before(), it.completed_before_s - it.due_s);
        let (tone, after) = status(it.status(), it.completes_at_s - it.due_s);
        let [due, complete] = [it.due_s, it.completes_at_s].map(|at| display::time(at, &output.clock));
        let cells = [it.reference.clone(), it.part.clone(), due, complete, before, after, it.cause.clone()];
        sheet.toned(cells.map(|cell| (tone, cell)).into());
    }
    sheet.drop_if_empty(&["PART", "CAUSE"]);
    sheet
}

fn moves(moves: &[OwnMove], machines: &[Machine], output: &Output) -> Sheet {
    let place = |machine: &str, time: Option<Window>| match time {
        Some(time) => {
            format!("{} {}", machine_label(machines, machine), display::time(time.start_s, &output.clock))
        }
        None if machine.is_empty() => "(not at this plant)".to_owned(),
        None => "(unplanned)".to_owned(),
    };
    let mut sheet = Sheet::new(&["ORDER", "STEP", "FROM", "TO"]);
    for it in moves.iter().take(ROWS_MAX) {
        let order = if it.reference.is_empty() { "(hold)" } else { &it.reference };
        // Pool work has no labels.
        let step = if it.step_label.is_empty() { (it.step + 1).to_string() } else { it.step_label.clone() };
        sheet.row([
            order.to_owned(),
            step,
            place(&it.from_machine_id, it.from),
            place(&it.to_machine_id, it.to),
        ]);
    }
    sheet
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_gap_is_shown_only_if_it_proves_something() {
        let after = Some(OwnTotals { late: 1, ..Default::default() });
        let shown = |gap_bp| gap(&OwnDraft { after, gap_bp, ..Default::default() });

        assert!(shown(9999).starts_with("99.99 %, with the same running steps"));
        assert_eq!(shown(WHOLE_BP), "");
    }

    #[test]
    fn a_preview_names_the_lists_to_print_again() {
        let lists_changed = vec!["Saw".to_owned(), "Lathe".to_owned()];

        assert_eq!(lists(&OwnDraft::default()), "unchanged");
        assert_eq!(lists(&OwnDraft { machines_added: 1, ..Default::default() }), "");
        assert_eq!(lists(&OwnDraft { lists_changed, ..Default::default() }), "change on Saw, Lathe");
    }
}
