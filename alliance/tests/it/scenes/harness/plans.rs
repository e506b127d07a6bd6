//! Greedy placement, and random plans.

use super::*;

/// Takes operations of a booking off the board.
pub(super) fn lift(board: &mut BTreeMap<MachineId, Station>, id: &BookingId, steps: &[usize]) {
    for &k in steps {
        for station in board.values_mut() {
            station.take(id, k as u32);
            station.recompute();
        }
    }
}

impl Run {
    /// Every machine as the greedy placer's scratch paper.
    pub(super) fn board(&self) -> BTreeMap<MachineId, Station> {
        self.state.stations().iter().map(|(id, s)| (id.clone(), Station::clone(s))).collect()
    }

    /// Places the operations `steps` of an order greedily, one after another. `earlier` is where and when
    /// the part comes from.
    pub(super) fn place(
        &self,
        board: &mut BTreeMap<MachineId, Station>,
        id: &BookingId,
        order: &Order,
        steps: &[usize],
        mut earlier: Option<(MachineId, i64)>,
        dice: &mut Dice,
    ) -> Option<Vec<(MachineId, i64)>> {
        let mut placed = Vec::new();
        for &k in steps {
            let (machine, start, end, station) =
                self.best_place(board, id, order, k, earlier.as_ref(), dice)?;
            board.insert(machine.clone(), station);
            placed.push((machine.clone(), start));
            earlier = Some((machine, end));
        }
        Some(placed)
    }

    fn best_place(
        &self,
        board: &BTreeMap<MachineId, Station>,
        id: &BookingId,
        order: &Order,
        k: usize,
        earlier: Option<&(MachineId, i64)>,
        dice: &mut Dice,
    ) -> Option<(MachineId, i64, i64, Station)> {
        let wanted = &order.route[k];
        let mut best: Option<(MachineId, i64, i64, Station)> = None;
        let fussy = !dice.one_in(40);
        for (machine, station) in board {
            if (fussy && !eligible(order, wanted, &station.machine)) || dice.one_in(5) {
                continue;
            }
            let arrives = earlier.map_or(0, |(from, end)| end + self.state.trip(from, machine).seconds);
            let lead_s = self.state.earliest_start(station) - self.state.now();
            let soonest = (self.now.max(self.state.now()) + lead_s).max(order.release).max(arrives);
            let soonest = ceil_tick(soonest) + dice.of(&[0, 0, 0, 2 * HOUR, DAY]);
            let mut starts = vec![soonest];
            starts.extend(station.open.iter().map(|w| w.start).filter(|s| *s > soonest));
            starts.extend(station.line.iter().map(|o| ceil_tick(o.end)).filter(|s| *s > soonest));
            starts.sort_unstable();
            let work_s = price::reckon(wanted, order.quantity, &station.machine).work_s;
            for start in starts.into_iter().take(12) {
                let mut scratch = station.clone();
                scratch.put(Station::planned(
                    id,
                    k as u32,
                    &wanted.setup_family,
                    start,
                    work_s,
                    wanted.splittable,
                ));
                if !scratch.recompute().broken.is_empty() {
                    continue;
                }
                let end = scratch.find(id, k as u32).map(|at| scratch.line[at].end)?;
                if best.as_ref().is_none_or(|b| end < b.2) {
                    best = Some((machine.clone(), start, end, scratch));
                }
                break;
            }
        }
        best
    }

    /// Reschedules operations of one or two bookings greedily.
    pub(super) fn moves(
        &self,
        dice: &mut Dice,
        kind: PlanKind,
        which: impl Fn(&Booking, usize) -> bool,
    ) -> Option<Command> {
        let fits = |b: &&Arc<Booking>| b.is_open() && (0..b.steps.len()).any(|k| which(b, k));
        let mut bookings: Vec<Arc<Booking>> = self.state.bookings().values().filter(fits).cloned().collect();
        let mut board = self.board();
        let mut moves = Vec::new();
        for _ in 0..1 + dice.below(2) {
            if bookings.is_empty() {
                break;
            }
            // Greenest bookings have one more rule to keep, so they move first.
            let greenest = bookings.iter().position(|booking| booking.is_greenest);
            let booking = bookings.swap_remove(greenest.unwrap_or_else(|| dice.below(bookings.len())));
            let first = (0..booking.steps.len()).find(|&k| which(&booking, k))?;
            let steps: Vec<usize> =
                (first..booking.steps.len()).filter(|&k| booking.steps[k].is_planned()).collect();
            lift(&mut board, &booking.id, &steps);
            let earlier = first.checked_sub(1).and_then(|p| booking.steps[p].place.as_ref());
            let earlier = earlier.map(|p| (p.machine.clone(), p.end));
            let Some(placed) = self.place(&mut board, &booking.id, &booking.order, &steps, earlier, dice)
            else {
                continue;
            };
            moves.extend(steps.iter().zip(placed).map(|(&k, (machine, start))| Move {
                booking: booking.id,
                operation: k as u32,
                machine,
                start,
            }));
        }
        (!moves.is_empty()).then(|| self.plan(dice, kind, moves))
    }

    pub(super) fn blind_moves(&self, dice: &mut Dice) -> Option<Command> {
        let mut moves = Vec::new();
        for _ in 0..1 + dice.below(3) {
            let booking = self.some_booking(dice, Booking::is_open)?;
            let start = match dice.below(9) {
                0 => dice.of(&[0, i64::MIN, i64::MAX, self.now + 7]),
                _ => ceil_tick(self.now) + dice.below(200) as i64 * 15 * MINUTE,
            };
            let known = self.state.bookings().get(&booking)?;
            let operation = dice.below(known.steps.len()) as u32;
            if let Some(place) = known.steps[operation as usize].place.as_ref().filter(|_| !dice.one_in(4)) {
                // A little sooner or later where it stands.
                let start = place.start + dice.of(&[-60, -15, 1, 15, 45, 300]) * MINUTE;
                moves.push(Move { booking, operation, machine: place.machine.clone(), start });
                continue;
            }
            moves.push(Move {
                booking,
                operation: dice.of(&[0, 0, 1, 2, 99]),
                machine: self.some_machine(dice),
                start,
            });
        }
        if dice.one_in(3) {
            let twice = Move { machine: self.some_machine(dice), ..moves[0].clone() };
            moves.push(twice);
        }
        let kind = dice.of(&[PlanKind::Optimisation, PlanKind::Repair]);
        Some(self.plan(dice, kind, moves))
    }

    fn plan(&self, dice: &mut Dice, kind: PlanKind, moves: Vec<Move>) -> Command {
        let base_revision = self.log.len() as u64 - dice.of(&[0, 0, 0, 0, 1, 6]).min(self.log.len() as u64);
        Command::CommitPlan { kind, base_revision, moves, figures: PlanFigures::default() }
    }
}
