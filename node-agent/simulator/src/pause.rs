//! Paused pool jobs on a simulated machine. It stops when the list pauses its job, and later makes
//! the pieces that the list still lacks.

use crate::Machine;
use millpool_agent_core::dispatch;
use millpool_proto::v1::DispatchItem;

impl Machine {
    /// Notes that the list has paused the running pool job. A job that has just resumed is still
    /// listed as paused, so only a change counts.
    pub(super) fn note_listed_pause(&mut self) -> Option<()> {
        let running = self.memory.running.as_mut()?;
        let known = running.item.as_mut().filter(|item| item.own.is_none())?;
        let is_known =
            |item: &&DispatchItem| (&item.booking_id, item.operation) == (&known.booking_id, known.operation);
        let is_paused = self.items.iter().find(is_known)?.paused;

        if is_paused && !known.paused {
            running.paused_ms = Some(self.items_since_ms.max(running.started_ms));
        }
        known.paused = is_paused;
        Some(())
    }
}

/// The pieces of a pool job's earlier runs; none if it has had no run.
pub(super) fn pieces_before(item: &DispatchItem) -> Option<u32> {
    let has_run = item.paused || item.running && item.pieces_made > 0;
    (has_run && item.own.is_none()).then(|| item.pieces_made.min(dispatch::pieces(item)))
}

/// The planned run time of some of an item's pieces, seconds.
pub(super) fn run_s_of(item: &DispatchItem, pieces: u32) -> u32 {
    (u64::from(item.run_s) * u64::from(pieces) / u64::from(dispatch::pieces(item).max(1))) as u32
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Memory, Options};
    use millpool_agent_core::event::MachineEvent;
    use millpool_proto::v1::MachineState;
    use millpool_proto::v1::agent_event::What;

    fn item(start_s: i64, end_s: i64) -> DispatchItem {
        let booking_id = "b".to_owned();
        DispatchItem { booking_id, start_s, end_s, run_s: 1_000, quantity: 10, ..DispatchItem::default() }
    }

    fn until(machine: &mut Machine, end_s: i64) -> Vec<String> {
        let line = |MachineEvent { at_ms, what }| match what {
            What::OperationStarted(_) => Some(format!("{} start", at_ms / 1000)),
            What::OperationProgress(it) => Some(format!("{} good {}", at_ms / 1000, it.pieces_good)),
            What::OperationFinished(it) => {
                Some(format!("{} end {} in {} s", at_ms / 1000, it.pieces_good, it.measured_s))
            }
            _ => None,
        };
        machine.advance(end_s * 1000).into_iter().filter_map(line).collect()
    }

    #[test]
    fn a_paused_job_stops_and_later_makes_its_rest() {
        let mut machine =
            Machine::new("m", Options { progress_s: 400, ..Options::default() }, Memory::default());
        machine.advance(0);
        machine.set_items(vec![item(0, 1_000)], 0);
        assert_eq!(until(&mut machine, 450), ["0 start", "400 good 4"]);

        let rest = vec![DispatchItem { paused: true, pieces_made: 4, ..item(2_000, 2_600) }];
        machine.set_items(rest.clone(), 450_000);
        assert!(until(&mut machine, 1_999).is_empty());
        assert_eq!(machine.state(), MachineState::Idle);

        assert_eq!(until(&mut machine, 2_010), ["2000 start"]);
        machine.set_items(rest, 2_010_000);
        assert_eq!(until(&mut machine, 9_000), ["2400 good 7", "2600 end 10 in 0 s"]);
    }
}
