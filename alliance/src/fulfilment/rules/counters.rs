//! Counters: a plant's proposal of other times, a one-off cost or a fixed price.

use super::placement::check_agreed;
use super::*;
use crate::base::window::STAYS_S;
use crate::orders::disturbance::DisturbanceCause;
use crate::orders::order::{OPERATION_MAX_S, Operation};
use crate::orders::price::div_up;
use crate::schedule::line::Occupation;
use crate::shopfloor::worked::Cutoff;

const ONE_OFF_MAX_FEN: i64 = 1_000_000_000;
/// A reported overrun becomes a counter from this share of the run time on, basis points.
const OVERRUN_MIN_BP: i64 = 2000;

/// The part of an operation's setup that is for first-article approval.
fn approval_s(order: &Order, operation: u32) -> i64 {
    order
        .options
        .as_ref()
        .filter(|_| operation as usize + 1 == order.route.len())
        .map_or(0, |options| options.first_article_s.into())
}

pub(super) fn with_times(order: &Order, times: &OperationTimes) -> Operation {
    let ms = i64::from(times.run_ms_per_piece);
    Operation {
        setup_s: i64::from(times.setup_s) + approval_s(order, times.operation),
        run_s_per_piece: div_up(ms, 1000),
        run_ms_per_piece: if ms % 1000 == 0 { 0 } else { ms },
        ..order.route[times.operation as usize].clone()
    }
}

impl State {
    /// Whether so many pieces are within the share of a lot in which an overrun is the buyer's.
    fn is_early(&self, lot: &Booking, pieces: u32) -> bool {
        i64::from(pieces)
            <= share(lot.order.quantity, self.fulfilment_rules().early_overrun_bp.into(), WHOLE_BP).max(1)
    }

    /// What other times add to an operation's setup and processing, at its locked rates. None at a fixed price.
    fn added_fen(&self, lot: &Booking, times: &OperationTimes) -> Option<(i64, i64)> {
        let rates = self.work(lot.id, times.operation)?.rates.as_ref()?;
        let machine = &self.stations().get(&rates.owner.machine)?.machine;
        if self.fixed_fen(lot, times.operation as usize, &machine.plant).is_some() {
            return None;
        }

        let pieces = match lot.steps[times.operation as usize].progress {
            Progress::Running { pieces_good, .. } if !self.is_early(lot, pieces_good) => {
                (lot.order.quantity - i64::from(pieces_good)).max(0)
            }
            _ => lot.order.quantity,
        };
        let [old, new] =
            [&lot.order.route[times.operation as usize], &with_times(&lot.order, times)].map(|operation| {
                let run_s = price::reckon(operation, pieces, machine).run_s;
                (
                    div_up(operation.setup_s * rates.setup_fen_per_hour, 3600),
                    div_up(run_s * rates.run_fen_per_hour, 3600),
                )
            });
        Some((new.0 - old.0, new.1 - old.1))
    }

    pub(super) fn counter(&self, t: &mut Traveller, j: usize, act: &Act) -> Result<(), Refusal> {
        let lot = self.booking(&t.jobs[j].lot)?;
        within("amount_fen", act.amount_fen, 0, ONE_OFF_MAX_FEN)?;
        for (index, times) in act.times.iter().enumerate() {
            let k = times.operation;
            if !t.jobs[j].covers(lot.id, k)
                || lot.steps[k as usize].is_finished()
                || act.times[..index].iter().any(|other| other.operation == k)
            {
                let accepted =
                    msg!("accepted-counter-operation", "an unfinished operation of this job, once");
                return Err(Refusal::of_field(
                    Reason::InvalidField,
                    &format!("times[{index}].operation"),
                    k,
                    accepted,
                ));
            }
            let per_lot_s = lot.order.route[k as usize].run_s_per_lot;
            let left_s = OPERATION_MAX_S - per_lot_s - approval_s(&lot.order, k);
            within(format_args!("times[{index}].setup_s"), times.setup_s.into(), 0, left_s)?;
            let most_ms = (left_s - i64::from(times.setup_s)) * 1000 / lot.order.quantity;
            within(
                format_args!("times[{index}].run_ms_per_piece"),
                times.run_ms_per_piece.into(),
                (per_lot_s == 0).into(),
                most_ms,
            )?;
        }
        let mut times = act.times.clone();
        times.retain(|times| with_times(&lot.order, times) != lot.order.route[times.operation as usize]);
        let price = self.proposed_fen_per_piece(lot.id, act.subject);
        let fixed_extra_fen = price.map(|fen| self.fixed_extra_fen(lot, &t.jobs[j], fen)).transpose()?;
        if times.is_empty() && act.amount_fen == 0 && price.is_none() {
            return Err(Refusal::new(
                Reason::InvalidField,
                msg!("counter-empty", "a counter needs other times or a one-off cost"),
            ));
        }
        let is_overrun = times.iter().any(|times| {
            matches!(lot.steps[times.operation as usize].progress, Progress::Running { pieces_good, .. } if self.is_early(lot, pieces_good))
        });
        t.forfeits_late_credit |= is_overrun && !self.ask_has_plant_times(&lot.order, &t.jobs[j].plant);
        let by = self.buyer_answers_by(t);
        let job = &mut t.jobs[j];
        job.has_overrun |= is_overrun;
        job.counter_fen = times
            .iter()
            .map(|times| {
                self.added_fen(lot, times).filter(|_| price.is_none()).map_or(0, |(setup, run)| setup + run)
            })
            .collect();
        let extra_fen = act.amount_fen + fixed_extra_fen.unwrap_or_else(|| job.counter_fen.iter().sum());
        job.counter = Some(Counter {
            times,
            one_off_fen: act.amount_fen,
            extra_fen,
            reason: act.text.clone(),
            answer_by: by,
        });
        let plant = self.plant_name(&job.plant);
        t.log(
            self.now,
            act.subject,
            msg!(
                "event-countered",
                "{plant} proposes a change of {extra_fen} fen; answer by {by}",
                plant,
                extra_fen,
                by
            ),
        );
        Ok(())
    }

    /// Makes a counter of a job's first progress report that shows a clear overrun early in the lot.
    pub(super) fn counter_overrun(
        &self,
        t: &mut Traveller,
        id: BookingId,
        k: u32,
        reported_end: i64,
    ) -> Option<()> {
        let j = t.job_index(id, k).filter(|j| !t.jobs[*j].has_overrun && t.jobs[*j].counter.is_none())?;
        let lot =
            self.bookings().get(&id).filter(|lot| !self.ask_has_plant_times(&lot.order, &t.jobs[j].plant))?;
        let (step, operation) = (&lot.steps[k as usize], &lot.order.route[k as usize]);
        let Progress::Running { started_at, pieces_good } = step.progress else { return None };
        let place = step.place.as_ref()?;
        let station = self.stations().get(&place.machine)?;
        self.work(id, k).filter(|work| {
            let is_unbroken = work.down_since == 0 && work.down_s == 0 && work.outages.is_empty();
            is_unbroken && step.pause().is_none() && self.fixed_work_fen(lot, k as usize, work).is_none()
        })?;
        let worked_s = |until: i64| {
            let all_s = match self.has(Feature::WorkedTime) {
                true if until == self.now => self.worked_so_far_s(lot, k as usize),
                true => self.worked_s(lot, k as usize, Cutoff::finish(until, lot.order.quantity, true)),
                false => self.elapsed_s(station, operation.splittable, started_at, until),
            };
            all_s - operation.setup_s - place.changeover_s
        };
        // A slot that learned times have lengthened is no evidence of an overrun.
        let is_within_slot = lot.order.planned_permille(k as usize) > 1000
            && self.soonest_end(&id, k).is_none_or(|slot_end| place.end <= slot_end);
        let end = if is_within_slot { reported_end.min(place.end).max(started_at) } else { place.end };
        let (needed_s, planned_s) =
            (worked_s(end), price::reckon(operation, lot.order.quantity, &station.machine).run_s);
        let is_early = match pieces_good {
            // The plant may not count pieces.
            0 => {
                worked_s(self.now)
                    <= share(planned_s, self.fulfilment_rules().early_overrun_bp.into(), WHOLE_BP)
            }
            pieces => self.is_early(lot, pieces) && i64::from(pieces) < lot.order.quantity,
        };
        let as_planned =
            Occupation::of((id, k), operation, lot.order.quantity, &station.machine, place.start);
        let planned_end =
            self.expected_end(station, &Occupation { changeover_s: place.changeover_s, ..as_planned });
        // After a pause, the place is only that of the last run.
        let overrun_s = needed_s - if step.pauses.is_empty() { worked_s(planned_end) } else { planned_s };
        if !is_early || overrun_s < share(planned_s, OVERRUN_MIN_BP, WHOLE_BP).max(STAYS_S) {
            return None;
        }
        let piece_ms =
            operation.piece_ms() + div_up(overrun_s * station.machine.speed_permille, lot.order.quantity);
        let setup_s = (operation.setup_s - approval_s(&lot.order, k)).try_into().ok()?;
        let times =
            vec![OperationTimes { operation: k, setup_s, run_ms_per_piece: piece_ms.try_into().ok()? }];
        let act = Act { times, ..Act::new(id, Action::Counter, t.jobs[j].id) };
        self.counter(t, j, &act).ok()
    }

    /// How much longer an operation takes on its machine by a lot's new times.
    fn added_work_s(&self, was: &Booking, lot: &Booking, k: u32) -> i64 {
        let station =
            lot.steps[k as usize].place.as_ref().and_then(|place| self.stations().get(&place.machine));

        station.map_or(0, |station| {
            let work_s = |lot: &Booking| {
                price::reckon(&lot.order.route[k as usize], lot.order.quantity, &station.machine).work_s
            };
            work_s(lot) - work_s(was)
        })
    }

    /// The part of a lot's maximum price that its plants do not need, as after a move to a cheaper one.
    fn unused_maximum_fen(&self, lot: &Booking) -> i64 {
        let gap_fen =
            self.price_gap_fen(lot).filter(|_| self.has(Feature::SeparateAmounts) && !lot.is_remake);
        gap_fen.map_or(0, |fen| (-fen).max(0))
    }

    pub(super) fn approve_counter(&mut self, t: &mut Traveller, j: usize, act: &Act) -> Result<(), Refusal> {
        self.note_approval(t, j);
        let job = &mut t.jobs[j];
        let Some(Counter { times, one_off_fen, extra_fen, .. }) = job.counter.take() else { return Ok(()) };
        check_agreed(act, extra_fen)?;
        if one_off_fen > 0 && !self.applies(BookingRule::OneOffLines, job.lot) {
            self.check_credit_for(&t.buyer, extra_fen + job.one_off_fen - job.one_off_charged_fen)?;
        }
        within("promised_by_s", act.promised_by, 0, LATEST)?;
        // A plant orders no material for a job that it has not agreed to.
        let (was, mut first_start) = (self.booking(&job.lot)?.clone(), self.now);
        if job.stage == JobStage::Offered && was.order.supplies_of(&job.operations).material {
            self.reorder_material(&was);
            first_start = self.lot_supplied_from(&was, &job.plant, self.now);
        }
        (job.stage, job.review_by) = (job.stage.max(JobStage::Accepted), 0);
        job.one_off_fen += one_off_fen;
        let (id, reason) = (job.lot, DisturbanceCause::NewTimes.message());
        // Work whose start has passed while the buyer decided is planned again too.
        let steps = &was.steps;
        let has_passed =
            |k: u32| steps[k as usize].place.as_ref().is_some_and(|place| place.start < first_start);
        let moved: Vec<u32> = job
            .operations
            .iter()
            .copied()
            .filter(|k| has_passed(*k) || times.iter().any(|times| times.operation == *k))
            .collect();
        self.unschedule(id, &moved, DisturbanceKind::Overrun, &reason);
        let mut lot = Booking::clone(self.booking(&id)?);
        let unused_fen = self.unused_maximum_fen(&lot);
        if let Some(fen_per_piece) = self.proposed_fen_per_piece(id, job.id) {
            self.fix_price(&mut lot, job, fen_per_piece, extra_fen - one_off_fen)?;
        }

        for (times, fen) in times.iter().zip(std::mem::take(&mut job.counter_fen)) {
            let setup_fen = self.added_fen(&lot, times).map_or(0, |(setup, _)| setup);
            let price = &mut lot.promise.price;
            (price.setup_fen, price.processing_fen) =
                ((price.setup_fen + setup_fen).max(0), (price.processing_fen + fen - setup_fen).max(0));
            let operation = with_times(&lot.order, times);
            Arc::make_mut(&mut lot.order).route[times.operation as usize] = operation;
            // The plant's own times need no correction.
            Arc::make_mut(&mut lot.order).set_planned(|order, k| {
                if k == times.operation as usize { 1000 } else { order.planned_permille(k) }
            });
            self.requote(id, times.operation, fen);
        }
        let processing_fen = &mut lot.promise.price.processing_fen;
        *processing_fen -= (extra_fen - one_off_fen).clamp(0, unused_fen.min(*processing_fen));
        self.put_booking(lot.clone());

        for k in times.iter().map(|times| times.operation) {
            let added_s = self.added_work_s(&was, &lot, k);
            self.prolong_paused_work(&id, k, added_s);

            let Some(place) = self.last_in_hand(&id, k) else { continue };
            let station = self.station(&place.machine)?;
            let agreed = Occupation::of(
                (id, k),
                &lot.order.route[k as usize],
                lot.order.quantity,
                &station.machine,
                place.start,
            );
            // After a pause, its place has only the rest.
            let rest = station.find(&id, k).map(|at| station.line[at]);
            let work = match rest.filter(|_| !lot.steps[k as usize].pauses.is_empty()) {
                Some(rest) => Occupation { work_s: rest.work_s + added_s.max(0), ..rest },
                None => Occupation { changeover_s: place.changeover_s, ..agreed },
            };
            let end = self.expected_end(station, &work).max(place.end);
            let cause = Cause {
                kind: DisturbanceKind::Overrun,
                machine: place.machine.clone(),
                reason: reason.clone(),
                before: &self.clone(),
            };
            self.ends_at(&id, k, place, end, &cause);
        }
        // The agreed promise stays unless the work takes longer or has lost its start.
        let is_delayed = moved.iter().any(|k| was.steps[*k as usize].is_planned() && has_passed(*k));
        if !self.applies(BookingRule::KeepsPromise, id) || is_delayed || !lot.order.is_within(&was.order) {
            t.lot_mut(id).repromise_by = if act.promised_by == 0 { LATEST } else { act.promised_by };
        }
        t.log(
            self.now,
            act.subject,
            msg!("event-counter-approved", "The buyer approved the change of {extra_fen} fen", extra_fen),
        );
        Ok(())
    }

    pub(super) fn refuse_counter(&mut self, t: &mut Traveller, j: usize) {
        let job = &mut t.jobs[j];
        let countered_at_review = job.stage == JobStage::Offered;
        job.counter = None;
        if job.stage < JobStage::Running {
            // A counter is no cheaper way out of an accepted job than a decline.
            let liable = (!countered_at_review).then(|| job.account());
            let lot = job.lot;
            self.give_up(t, j, EndCause::CounterRefused);
            let tracked = t.lot_mut(lot);
            tracked.liable = liable.or(tracked.liable.take());
        } else {
            let id = job.id;
            t.log(
                self.now,
                id,
                msg!("event-counter-refused", "The counter was not approved, so the price stands"),
            );
        }
    }
}
