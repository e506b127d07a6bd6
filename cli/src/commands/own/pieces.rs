//! Counts of pieces in words. A number that follows only from the plan is always called assumed.

use millpool_proto::v1::{BoardBar, OwnStepView};

/// Where an order's pieces are at a step: the facts, and then the assumptions. Empty until the first piece arrives.
pub(super) fn at_step(step: &OwnStepView) -> String {
    let pieces = step.pieces.unwrap_or_default();
    let uncounted = pieces.done.saturating_sub(pieces.done_known);
    let has_begun = pieces.waiting > 0 || pieces.running > 0 || pieces.done > 0;

    let facts = listed(&[(pieces.done_known, "done"), (step.pieces_scrapped, "scrapped")]);
    let places = listed(&[
        (uncounted, if pieces.done_known > 0 { "more done" } else { "done" }),
        (pieces.at_vendor, "at the vendor"),
        (pieces.running, "running"),
        (pieces.waiting, "waiting"),
        (if has_begun { pieces.upstream } else { 0 }, "not here yet"),
    ]);

    let assumed = if pieces.is_assumed || uncounted > 0 { "assumed: " } else { "" };
    match (facts.is_empty(), places.is_empty()) {
        (_, true) => facts,
        (true, false) => format!("{assumed}{places}"),
        (false, false) => format!("{facts}; {assumed}{places}"),
    }
}

/// The pieces of a bar that nobody had counted as made when it was planned.
pub(super) fn to_make(bar: &BoardBar) -> u32 {
    match bar.pieces.saturating_add(bar.pieces_uncounted) {
        0 => bar.quantity,
        pieces => pieces,
    }
}

/// How many of [`to_make`] are made, by a report or by the plan.
pub(super) fn made(bar: &BoardBar, reports_progress: bool) -> String {
    let reported = if reports_progress { bar.pieces_made } else { 0 };
    let assumed = bar.pieces_uncounted.saturating_add(bar.pieces_made - reported);

    listed(&[(reported, "done"), (assumed, "assumed")])
}

/// The counts above 0, each with its words.
fn listed(counts: &[(u32, &str)]) -> String {
    let present = counts.iter().filter(|(count, _)| *count > 0);
    present.map(|(count, words)| format!("{count} {words}")).collect::<Vec<_>>().join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_proto::v1::OwnPieces;

    #[test]
    fn facts_come_before_assumptions() {
        let none = OwnPieces::default();
        let counted = OwnPieces { done: 80, done_known: 80, ..none };

        for (pieces, expected) in [
            (OwnPieces { upstream: 500, is_assumed: true, ..none }, ""),
            (OwnPieces { running: 20, upstream: 400, ..counted }, "80 done; 20 running, 400 not here yet"),
            (OwnPieces { at_vendor: 30, ..counted }, "80 done; 30 at the vendor"),
            (
                OwnPieces { done: 374, waiting: 126, is_assumed: true, ..none },
                "assumed: 374 done, 126 waiting",
            ),
            (OwnPieces { done: 120, is_assumed: true, ..counted }, "80 done; assumed: 40 more done"),
        ] {
            assert_eq!(at_step(&OwnStepView { pieces: Some(pieces), ..Default::default() }), expected);
        }
    }

    #[test]
    fn pieces_that_nobody_has_counted_stay_in_the_quantity() {
        let bar = BoardBar { pieces: 126, pieces_uncounted: 374, pieces_made: 6, ..Default::default() };

        assert_eq!(to_make(&bar), 500);
        assert_eq!(made(&bar, false), "380 assumed");
        assert_eq!(made(&bar, true), "6 done, 374 assumed");
    }
}
