//! Stand-alone changeovers of a simulated machine, which shows the state `setup` during each.

use crate::Machine;
use millpool_agent_core::dispatch::Changeover;
use millpool_agent_core::event::MachineEvent;
use millpool_proto::v1::MachineState;

impl Machine {
    /// Sets the changeovers, by start, of the list given to [`Machine::set_items`]. A changeover in progress that is no
    /// longer listed ends when the list arrived.
    pub(crate) fn set_changeovers(&mut self, changeovers: Vec<Changeover>) {
        let is_listed = |start_s: &i64| changeovers.iter().any(|listed| listed.start_s == *start_s);
        let memory = &mut self.memory;
        if !memory.changeovers_begun.last().is_some_and(is_listed) {
            let ended = |until_ms: i64| until_ms.min(self.items_since_ms).max(memory.free_since_ms);
            memory.changeover_until_ms = memory.changeover_until_ms.map(ended);
        }
        memory.changeovers_begun.retain(is_listed);
        self.changeovers = changeovers;
    }

    /// When the changeover in progress ends, or the next one starts if no operation is planned before it.
    pub(super) fn changeover_ms(&self) -> Option<i64> {
        self.memory.changeover_until_ms.or_else(|| self.next_changeover().map(|(start_ms, _)| start_ms))
    }

    /// Ends the changeover in progress, or starts the next.
    pub(super) fn change_over(&mut self, events: &mut Vec<MachineEvent>) {
        if let Some(until_ms) = self.memory.changeover_until_ms.take() {
            self.memory.free_since_ms = until_ms;
            return self.set_machine_state(until_ms, MachineState::Idle, events);
        }
        let Some((start_ms, next)) = self.next_changeover() else { return };
        // Only an operation that ran late delays it; a list that arrives during its window does not.
        let earliest_end_ms = self.memory.free_since_ms + i64::from(next.changeover_s) * 1000;
        let (planned_s, until_ms) = (next.start_s, (next.end_s * 1000).max(earliest_end_ms).max(start_ms));
        self.memory.changeovers_begun.push(planned_s);
        (self.memory.free_since_ms, self.memory.changeover_until_ms) = (start_ms, Some(until_ms));
        self.set_machine_state(start_ms, MachineState::Setup, events);
    }

    fn next_changeover(&self) -> Option<(i64, &Changeover)> {
        let (start_ms, next) = self.open_changeover()?;
        let is_first = self.next_item().is_none_or(|(item, item_ms, _)| {
            next.start_s <= item.start_s || (item.own.is_some() && start_ms <= item_ms)
        });
        is_first.then_some((start_ms, next))
    }

    /// The first changeover that has not begun, and its earliest start.
    pub(super) fn open_changeover(&self) -> Option<(i64, &Changeover)> {
        let is_open = |one: &&Changeover| {
            one.end_s * 1000 > self.items_since_ms && !self.memory.changeovers_begun.contains(&one.start_s)
        };
        let next = self.changeovers.iter().find(is_open)?;
        let start_ms = (next.start_s * 1000).max(self.memory.free_since_ms).max(self.items_since_ms);
        Some((start_ms, next))
    }
}

#[cfg(test)]
mod tests {
    use super::super::{Memory, Options};
    use super::*;
    use millpool_proto::v1::DispatchItem;
    use millpool_proto::v1::agent_event::What;
    use prost::Message as _;

    fn machine(memory: Memory, item: &DispatchItem, changeovers: &[Changeover]) -> Machine {
        let mut machine = Machine::new("m", Options::default(), memory);
        machine.advance(0);
        machine.set_items(vec![item.clone()], 0);
        machine.set_changeovers(changeovers.to_vec());
        machine
    }

    fn story(events: Vec<MachineEvent>) -> Vec<String> {
        let line = |MachineEvent { at_ms, what }| match what {
            What::StateChanged(changed) => Some(format!("{} {:?}", at_ms / 1000, changed.state())),
            What::OperationFinished(done) => Some(format!("{} finished {}", at_ms / 1000, done.booking_id)),
            _ => None,
        };
        events.into_iter().filter_map(line).collect()
    }

    fn plan() -> (DispatchItem, [Changeover; 1]) {
        let item = DispatchItem {
            booking_id: "b000042-2".into(),
            start_s: 4_600,
            end_s: 5_600,
            run_s: 1_000,
            quantity: 1,
            ..DispatchItem::default()
        };
        (item, [Changeover { start_s: 1_000, end_s: 4_600, setup_family: "B".into(), changeover_s: 3_600 }])
    }

    #[test]
    fn a_changeover_is_performed_once_across_a_restart_and_delays_nothing() {
        let (item, changeovers) = plan();
        let mut first = machine(Memory::default(), &item, &changeovers);
        assert_eq!(story(first.advance(2_000_000)), ["1000 Setup"]);
        let mut second = machine(Memory::read(&first.memory().encode_to_vec()).unwrap(), &item, &changeovers);
        let rest = ["4600 Idle", "4600 Producing", "5600 finished b000042-2", "5600 Idle"];
        assert_eq!(story(second.advance(9_000_000)), rest);
    }

    #[test]
    fn a_changeover_that_leaves_the_list_ends() {
        let (item, changeovers) = plan();
        let mut machine = machine(Memory::default(), &item, &changeovers);
        machine.advance(2_000_000);
        machine.set_items(Vec::new(), 2_000_000);
        machine.set_changeovers(Vec::new());
        assert_eq!(story(machine.advance(9_000_000)), ["2000 Idle"]);
    }

    #[test]
    fn a_lot_that_pauses_between_pieces_ends_as_planned() {
        // Ten pieces of 25 minutes, with a stop of 20 minutes before a break of an hour.
        let item = DispatchItem {
            end_s: 15_000 + 1_200 + 3_600,
            run_s: 15_000,
            quantity: 10,
            splittable: true,
            pauses_between_pieces: true,
            ..DispatchItem::default()
        };
        let events = machine(Memory::default(), &item, &[]).advance(99_000_000);
        for MachineEvent { what, .. } in &events {
            if let What::OperationProgress(progress) = what {
                assert_eq!(progress.expected_end_s, item.end_s);
            }
        }
        assert_eq!(story(events), ["0 Producing", "19800 finished ", "19800 Idle"]);
    }
}
