//! What a person must know or decide about the current operation.

use super::{JobTracker, Running};
use crate::fault::Fault;
use crate::text::job;
use millpool_messages::msg;

/// How long after its last activity a withdrawn operation is shown, ms.
const WITHDRAWN_SHOWN_MS: i64 = 24 * 3_600_000;

impl JobTracker {
    /// The fault of an operation that has left the dispatch list, or that needs a count.
    pub(crate) fn operation_fault(&self) -> Option<Fault> {
        let running = self.running.as_ref()?;
        if running.is_unlisted {
            let is_recent = self.at_ms - running.active_until_ms < WITHDRAWN_SHOWN_MS;
            return is_recent.then(|| running.withdrawn());
        }
        running.awaits_count.then(|| running.count_needed())
    }
}

impl Running {
    /// The console's response to a report, with a warning if the operation has left the list.
    pub(super) fn confirm(&self, response: String) -> String {
        if !self.is_unlisted {
            return response;
        }
        format!("{response}; the coordinator may reject this, because {}", self.withdrawn().message)
    }

    fn withdrawn(&self) -> Fault {
        Fault::new(
            "operation_withdrawn",
            msg!(
                "agent-withdrawn",
                "{job_id} has left the dispatch list: it was cancelled, moved or reported elsewhere",
                job_id = job(&self.item.job_id())
            ),
            msg!(
                "agent-withdrawn-remedy",
                "ask your planner before you make more of it, or start the next operation"
            ),
        )
    }

    /// Shows what the machine signalled, because its meaning in pieces is in doubt.
    fn count_needed(&self) -> Fault {
        let job_id = job(&self.item.job_id());
        let cut_s = (self.cut_ms() - self.unseen_ms) / 1000;
        let run_s = self.item.run_s;
        let pieces = self.item.pieces();

        // An earlier release's checkpoint has only the credited numbers.
        let credited = if self.counts { self.counted } else { 0 };
        let increase =
            if self.counter.increase > 0.0 { self.counter.increase.round() as u32 } else { credited };
        let ends = self.runs.ends.max(self.completions);

        let uncredited_steps = self.uncredited_steps().all.round() as u32;
        let uncredited_ends = self.uncredited_ends().all.round() as u32;

        let message = if uncredited_steps > 0 {
            msg!(
                "agent-count-needed-counter-uncut",
                "{job_id} stays open: its counter rose by {increase} for a lot of {pieces}, \
                 but {uncredited} of those came in setup or after too little cutting",
                job_id,
                increase,
                pieces,
                uncredited = uncredited_steps
            )
        } else if increase == 0 && uncredited_ends > 0 {
            msg!(
                "agent-count-needed-ends-uncut",
                "{job_id} stays open: its program ends number {ends} for a lot of {pieces}, \
                 but {uncredited} of those came in setup, after a stop or after too little cutting",
                job_id,
                ends,
                pieces,
                uncredited = uncredited_ends
            )
        } else if increase > 0 {
            msg!(
                "agent-count-needed-counter",
                "{job_id} stays open: the machine stopped after {cut_s} s of the planned {run_s} s, \
                 and its counter rose by {increase} for a lot of {pieces}",
                job_id,
                cut_s,
                run_s,
                increase,
                pieces
            )
        } else if ends > 0 {
            msg!(
                "agent-count-needed-ends",
                "{job_id} stays open: the machine stopped after {cut_s} s of the planned {run_s} s, \
                 and its program ends number {ends} for a lot of {pieces}",
                job_id,
                cut_s,
                run_s,
                ends,
                pieces
            )
        } else {
            msg!(
                "agent-count-needed-time",
                "{job_id} stays open: the machine stopped after {cut_s} s of the planned {run_s} s, \
                 and it signalled no count for a lot of {pieces}",
                job_id,
                cut_s,
                run_s,
                pieces
            )
        };
        let remedy = msg!(
            "agent-count-needed-remedy",
            "count the good pieces, make any that are missing, and report the total with \
             `console finish --good`"
        );
        Fault::new("count_needed", message, remedy)
    }
}
