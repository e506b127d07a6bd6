//! Random reports from plants.

use super::*;

impl Run {
    pub(super) fn attach(&mut self, plant: &PlantId, dice: &mut Dice) -> Result<(), String> {
        let command = self.attach_command(plant, dice);
        self.must(command)
    }

    pub(super) fn attach_command(&mut self, plant: &PlantId, dice: &mut Dice) -> Command {
        let known = self.outboxes.entry(plant.clone()).or_default();
        if known.is_empty() || dice.one_in(2) {
            self.given += 1;
            known.push(Outbox { name: format!("outbox-{}", self.given), sent: Vec::new() });
        } else if dice.one_in(2) {
            let again = known.remove(dice.below(known.len()));
            known.push(again);
        }
        let outbox = known.last().map(|o| o.name.clone()).unwrap_or_default();
        Command::AttachAgent { plant: plant.clone(), agent: "agent".into(), outbox }
    }

    /// An operation that `sense` speaks for: booking, index, machine, start and end.
    pub(super) fn some_step(
        &self,
        dice: &mut Dice,
        sense: impl Fn(&Booking, &booking::Step) -> bool,
    ) -> Option<(BookingId, u32, MachineId, i64, i64)> {
        let mut found = Vec::new();
        for booking in self.state.open_bookings() {
            for (k, step) in booking.steps.iter().enumerate() {
                let Some(place) = &step.place else {
                    if step.is_planned() && dice.one_in(9) {
                        found.push((booking.id, k as u32, self.some_machine(dice), self.now, self.now));
                    }
                    continue;
                };
                if sense(booking, step) {
                    found.push((booking.id, k as u32, place.machine.clone(), place.start, place.end));
                }
            }
        }
        found.sort_by_key(|f| f.3);
        let soon = if dice.one_in(4) { found.len() } else { found.len().min(2) };
        dice.pick(&found[..soon]).cloned()
    }

    /// An operation that is done, of any booking.
    fn some_done_step(&self, dice: &mut Dice) -> Option<(BookingId, u32, MachineId)> {
        let mut done = Vec::new();
        for booking in self.state.bookings().values() {
            for (step, k) in booking.steps.iter().zip(0..).filter(|(step, _)| step.is_finished()) {
                done.extend(step.place.as_ref().map(|place| (booking.id, k, place.machine.clone())));
            }
        }
        dice.pick(&done).cloned()
    }

    fn happening(&mut self, kind: Kind, dice: &mut Dice) -> Option<(MachineId, Happening)> {
        let planned = |_: &Booking, s: &booking::Step| s.is_planned();
        let running = |_: &Booking, s: &booking::Step| matches!(s.progress, Progress::Running { .. });
        let sometimes_any = dice.one_in(9);
        let in_hand = |b: &Booking, s: &booking::Step| running(b, s) || (sometimes_any && planned(b, s));
        Some(match kind {
            Kind::Start => {
                let (booking, operation, machine, start, _) = self.some_step(dice, planned)?;
                let from = start + dice.of(&[0, 0, 0, 29, -40 * MINUTE, 20 * MINUTE, 3 * HOUR]);
                self.now = if dice.one_in(6) { self.now } else { self.now.max(from) };
                (machine, Happening::Started { booking, operation })
            }
            Kind::Progress => {
                let (booking, operation, machine, _, end) = self.some_step(dice, in_hand)?;
                let late = dice.of(&[0, 60, 61, 45 * MINUTE, 5 * HOUR, -HOUR]);
                let expected_end = dice.of(&[end + late, end + late, end + late, i64::MAX, i64::MIN, 0]);
                let expected_end = if dice.one_in(5) { expected_end } else { end + late };
                let work_s = dice.of(&[0, 0, 7, HOUR, i64::MAX, -1]);
                let left =
                    dice.one_in(3).then_some(Left { at: dice.of(&[self.now, self.now - HOUR, -1]), work_s });
                (machine, Happening::Progress { booking, operation, pieces_good: 1, expected_end, left })
            }
            Kind::Finish => {
                let (booking, operation, machine, _, end) = self.some_step(dice, in_hand)?;
                let at = end + dice.of(&[0, 0, 0, -20 * MINUTE, 31, 4 * HOUR]);
                self.now = if dice.one_in(6) { self.now } else { self.now.max(at) };
                let what = Happening::Finished {
                    booking,
                    operation,
                    pieces_good: 1,
                    pieces_scrapped: dice.of(&[0, u32::MAX]),
                    measured_s: dice.of(&[HOUR, 0, i64::MIN, i64::MAX]),
                    energy_wh: dice.of(&[5, u64::MAX]),
                    energy_measured: true,
                    by_hand: false,
                };
                (machine, what)
            }
            Kind::Scrap => {
                let found_later = if dice.one_in(2) { self.some_done_step(dice) } else { None };
                let (booking, operation, machine) = match found_later {
                    Some(done) => done,
                    None => {
                        let (booking, operation, machine, ..) = self.some_step(dice, in_hand)?;
                        (booking, operation, machine)
                    }
                };
                let reason = dice.of(&["tool broke", "two\nlines"]).into();
                (machine, Happening::Scrapped { booking, operation, pieces_scrapped: 2, reason })
            }
            Kind::Down => {
                let until =
                    dice.of(&[0, self.now + 2 * HOUR, self.now + DAY + 7, self.now - 1, i64::MAX, i64::MIN]);
                let is_over = dice.one_in(4);
                let what = Happening::Down {
                    reason: "spindle".into(),
                    typed_reason: None,
                    expected_until: until,
                    is_over,
                };
                (self.some_machine(dice), what)
            }
            Kind::Operated => {
                let session = self.some_session(dice)?;
                let known = self.state.sessions().get(&session)?;
                let nonce = dice.of(&[known.commands.len() as u32, 1, 0, u32::MAX]);
                let verdict = dice.of(&[remote::Verdict::Done, remote::Verdict::Refused]);
                let outcome = remote::Outcome {
                    typed_consent: None,
                    typed_words: None,
                    verdict,
                    at: self.now,
                    words: "as\ntold".into(),
                    consent: String::new(),
                    interlocks: Vec::new(),
                    return_status: 1,
                };
                let taken_back = dice.one_in(4);
                (known.machine.clone(), Happening::Operated { session, nonce, outcome, taken_back })
            }
            Kind::Up => (self.some_machine(dice), Happening::Up),
            _ => (self.some_machine(dice), Happening::State(MachineState::Producing)),
        })
    }

    pub(super) fn report(&mut self, kind: Kind, dice: &mut Dice) -> Option<Command> {
        let (mut machine, what) = self.happening(kind, dice)?;
        if dice.one_in(10) {
            machine = self.some_machine(dice);
        }
        let plant = self.state.stations().get(&machine).map(|s| s.machine.plant.clone());
        let plant = plant.unwrap_or_else(|| self.some_plant(dice));
        let at =
            if dice.one_in(8) { dice.of(&[0, i64::MIN, i64::MAX, self.now - 3 * HOUR]) } else { self.now };
        let outbox = self.outboxes.get_mut(&plant)?.last_mut()?;
        let seq = outbox.sent.len() as u64 + 1;
        let event = Event { seq, at, machine, what };
        let name = outbox.name.clone();
        let report = |events| {
            Some(Command::Report { plant: plant.clone(), outbox: name, events, sources: Vec::new() })
        };
        match dice.below(24) {
            0 => return report(vec![Event { seq: dice.of(&[seq + 1, 0, u64::MAX]), ..event }]),
            1 => {
                return Some(Command::Report {
                    plant: plant.clone(),
                    outbox: "another".into(),
                    events: vec![event],
                    sources: Vec::new(),
                });
            }
            // A batch that was delivered before, and nothing new.
            2..=4 => return report(outbox.sent.iter().rev().take(3).rev().cloned().collect()),
            _ => {}
        }
        outbox.sent.push(event);
        let repeated = dice.of(&[0, 0, 1, 3]);
        report(outbox.sent.iter().rev().take(1 + repeated).rev().cloned().collect())
    }
}
