//! Own orders on a simulated machine. They pause for pool work and its changeovers, and stop when they leave the list.

use crate::{Machine, Running};
use millpool_agent_core::event::MachineEvent;
use millpool_proto::v1::{DispatchItem, MachineState};

#[derive(Clone, PartialEq, prost::Message)]
pub(super) struct Paused {
    #[prost(message, required, tag = "1")]
    work: Running,
    #[prost(int64, tag = "2")]
    since_ms: i64,
}

impl Running {
    /// Whether `listed` is this work. An interrupted step is listed again with fewer pieces.
    fn is(&self, listed: &DispatchItem) -> bool {
        self.item.as_ref().is_some_and(|item| {
            (&item.booking_id, item.operation, item.pieces)
                == (&listed.booking_id, listed.operation, listed.pieces)
        })
    }
}

impl Machine {
    /// The time of the pool work that lies within an own item's listed time.
    pub(super) fn planned_pause_ms(&self, item: &DispatchItem, from_ms: i64) -> i64 {
        let pool = self.open_items().filter(|(other, ..)| item.own.is_some() && other.own.is_none());
        pool.map(|(other, start_ms, _)| (other.end_s.min(item.end_s) * 1000 - start_ms.max(from_ms)).max(0))
            .sum()
    }

    /// When running own work must leave the machine.
    pub(super) fn gives_way_ms(&self, running: &Running) -> Option<i64> {
        running.item.as_ref()?.own.as_ref()?;
        if !self.items.iter().any(|item| running.is(item)) {
            return Some(self.items_since_ms.max(self.memory.free_since_ms));
        }
        let pool_ms =
            self.open_items().find(|(item, ..)| item.own.is_none()).map(|(_, start_ms, _)| start_ms);
        pool_ms.into_iter().chain(self.open_changeover().map(|(start_ms, _)| start_ms)).min()
    }

    pub(super) fn preempt(&mut self, mut work: Running, at_ms: i64, events: &mut Vec<MachineEvent>) {
        if self.items.iter().any(|item| work.is(item)) {
            events.push(self.progress(&work, at_ms));
            work.course.iter_mut().for_each(|course| course.stop(at_ms));
            self.memory.paused = Some(Paused { work, since_ms: at_ms });
        }
        self.memory.free_since_ms = at_ms;
        self.set_machine_state(at_ms, MachineState::Idle, events);
    }

    /// Resumes the paused work if it is `item`. Other own work ends the pause, as it does for the coordinator.
    pub(super) fn resume(&mut self, item: &DispatchItem, at_ms: i64, events: &mut Vec<MachineEvent>) -> bool {
        let paused = self.memory.paused.take_if(|_| item.own.is_some()).filter(|paused| paused.work.is(item));
        let Some(Paused { mut work, since_ms }) = paused else { return false };
        for time_ms in [&mut work.started_ms, &mut work.end_ms, &mut work.next_progress_ms] {
            *time_ms += at_ms - since_ms;
        }
        if work.set_up {
            self.enter(&mut work, at_ms);
        }
        self.set_machine_state(
            at_ms,
            if work.set_up { work.work_state() } else { MachineState::Setup },
            events,
        );
        self.memory.running = Some(work);
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Memory, Options};
    use millpool_proto::v1::OwnItem;
    use millpool_proto::v1::agent_event::What;
    use prost::Message as _;

    fn items() -> Vec<DispatchItem> {
        let item = |id: &str, start_s, end_s, run_s| DispatchItem {
            booking_id: id.into(),
            start_s,
            end_s,
            run_s,
            quantity: 4,
            ..DispatchItem::default()
        };
        vec![
            item("b", 300, 500, 200),
            DispatchItem { own: Some(OwnItem::default()), ..item("w", 100, 700, 400) },
        ]
    }

    fn machine(memory: Memory) -> Machine {
        let mut machine = Machine::new("m", Options::default(), memory);
        machine.advance(0);
        machine.set_items(items(), 0);
        machine
    }

    fn until(machine: &mut Machine, end_s: i64) -> Vec<String> {
        let line = |MachineEvent { at_ms, what }| match what {
            What::OperationStarted(it) => Some(format!("{} start {}", at_ms / 1000, it.booking_id)),
            What::OperationProgress(it) => Some(format!("{} good {}", at_ms / 1000, it.pieces_good)),
            What::OperationFinished(it) => Some(format!("{} end {}", at_ms / 1000, it.booking_id)),
            _ => None,
        };
        machine.advance(end_s * 1000).into_iter().filter_map(line).collect()
    }

    #[test]
    fn own_work_pauses_for_pool_work_across_a_restart() {
        let mut first = machine(Memory::default());
        assert_eq!(until(&mut first, 400), ["100 start w", "300 good 2", "300 start b"]);
        let mut second = machine(Memory::read(&first.memory().encode_to_vec()).unwrap());
        assert_eq!(until(&mut second, 9_000), ["500 end b", "700 end w"]);
    }

    #[test]
    fn own_work_that_leaves_the_list_ends_without_a_report() {
        let mut machine = machine(Memory::default());
        until(&mut machine, 200);
        machine.set_items(items()[..1].to_vec(), 200_000);
        assert_eq!(until(&mut machine, 9_000), ["300 start b", "500 end b"]);
    }
}
