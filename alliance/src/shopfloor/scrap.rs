//! Scrap and rework.
//!
//! Some are lost in hand. More are found to be by measuring, when their operation was told as finished, and often their
//! booking with it. Whoever had them last tells of it: once a later operation has begun, they are lost there. And a plant that
//! tells its day in the evening may tell of pieces that another has lost since.

use crate::base::id::{BookingId, MachineId};
use crate::base::refusal::{Reason, Refusal};
use crate::base::window::ceil_tick;
use crate::command::{Event, Happening};
use crate::orders::booking::{Booking, Disturbance, DisturbanceKind, Place, Progress, Status, Step};
use crate::orders::disturbance::DisturbanceCause;
use crate::schedule::line::{Phase, Use};
use crate::schedule::rescheduling::Cause;
use crate::state::State;
use millpool_messages::{Message, msg};
use std::collections::BTreeSet;

impl Step {
    /// Pieces that were good when it was done, if that was told.
    fn pieces_good(&self) -> Option<i64> {
        match self.progress {
            Progress::Finished { pieces_good, .. } if pieces_good > 0 => Some(pieces_good.into()),
            _ => None,
        }
    }
}

impl Booking {
    /// When the pieces of an operation were lost last, so that it had to be done again, seconds since the Unix epoch.
    pub fn lost_at(&self, operation: u32) -> Option<i64> {
        let lost = |d: &&Disturbance| d.kind == DisturbanceKind::Scrap && d.operation == operation;
        self.disturbances.iter().rev().find(lost).map(|d| d.at)
    }

    /// Pieces that come to an operation: as many as are ordered, but for those that were scrapped on the way. A machine's
    /// counter may have missed some: only what was told to be lost is.
    pub fn pieces_for(&self, operation: u32) -> i64 {
        let before = self.steps.iter().take(operation as usize).filter(|step| step.pieces_scrapped > 0);
        before.filter_map(Step::pieces_good).fold(self.order.quantity, i64::min)
    }

    /// Pieces that an operation in work or done has.
    pub(crate) fn pieces_at(&self, operation: u32) -> i64 {
        let good = self.steps.get(operation as usize).and_then(Step::pieces_good);
        self.pieces_for(operation).min(good.unwrap_or(i64::MAX))
    }

    /// Whose pieces are lost when none of an operation in work or done is left: its own, and those of all that is done, or was
    /// before it and is not told yet; but for what is before another one in work, which has pieces still.
    fn lost_with(&self, operation: u32) -> Vec<u32> {
        let others = self.in_work().map(|(_, k)| k).filter(|k| *k != operation);
        let from = others.max().map_or(0, |last| last + 1);
        let steps = self.steps.iter().zip(0..);
        let lost = steps
            .filter(|(step, k)| *k == operation || (*k >= from && (step.is_finished() || *k < operation)));
        lost.map(|(_, k)| k).collect()
    }
}

/// The reason of a scrap report: a person's words, unless the report was derived from a finish without good pieces.
pub(super) fn reason(reported: &str) -> Message {
    Some(DisturbanceCause::NoGoodPiece.message())
        .filter(|derived| derived.english() == reported)
        .unwrap_or_else(|| Message::verbatim(reported))
}

impl State {
    /// Pieces are lost. Where none is left, new ones go through the whole route. Else those that were in hand go through the
    /// operation once more, and those that were done stay so.
    pub(crate) fn record_scrap(
        &mut self,
        id: &BookingId,
        operation: u32,
        pieces: u32,
        cause: &Cause,
    ) -> Result<(), Refusal> {
        let (mut booking, place) = self.with_pieces(&cause.machine, id, operation)?;
        let none_is_left = i64::from(pieces) >= booking.pieces_at(operation);
        let step = &mut booking.steps[operation as usize];
        step.pieces_scrapped = step.pieces_scrapped.saturating_add(pieces);
        if let Progress::Finished { pieces_good, .. } = &mut step.progress
            && !none_is_left
        {
            *pieces_good = pieces_good.saturating_sub(pieces);
            self.put_booking(booking);
            return Ok(());
        }
        let lost = if none_is_left { booking.lost_with(operation) } else { vec![operation] };
        // What was completed is open again, and owed as it was promised.
        (booking.status, booking.over_at) = (Status::Confirmed, 0);
        let (mut places, mut untold) = (Vec::new(), Vec::new());
        for k in lost {
            let step = &mut booking.steps[k as usize];
            if step.is_planned() {
                untold.push(k);
                continue;
            }
            step.progress = Progress::Planned;
            places.extend(step.place.take().map(|place| (place.machine, k)));
            self.record(&mut booking, k, cause);
        }
        self.put_booking(booking);
        let mut machines = BTreeSet::from([place.machine]);
        // Nobody makes new ones in a time that has passed.
        machines.extend(untold.into_iter().filter_map(|k| self.make_anew(id, k, cause)));
        places.iter().for_each(|(machine, k)| self.spend(machine, id, *k));
        self.resolve_conflicts(machines, [*id].into(), cause);
        Ok(())
    }

    /// The time of an operation that comes to nothing is spent, and its machine stays set up for it.
    pub(crate) fn spend(&mut self, machine: &MachineId, id: &BookingId, operation: u32) {
        let until = ceil_tick(self.now);
        self.lift_rest(machine, id, operation);
        self.edit_occupation(machine, id, operation, |spent| {
            spent.end = spent.end.min(until).max(spent.start);
            spent.phase = Phase::Done;
            spent.purpose = Use::Tooling;
        });
    }

    /// The pieces of a planned operation were made and are lost, which is on record with it from now on. Answers with its machine
    /// if its time had come, which it gives up.
    fn make_anew(&mut self, id: &BookingId, operation: u32, cause: &Cause) -> Option<MachineId> {
        let mut booking = Booking::clone(self.bookings().get(id)?);
        let place = booking.steps.get(operation as usize)?.place.as_ref();
        if place.is_some_and(|place| place.start <= self.now) {
            return self.displace(id, operation, cause);
        }
        self.record(&mut booking, operation, cause);
        self.put_booking(booking);
        None
    }

    /// The booking and the place of an operation that has its pieces: it is in work, or done, and the last that was begun.
    fn with_pieces(
        &self,
        machine: &MachineId,
        id: &BookingId,
        operation: u32,
    ) -> Result<(Booking, Place), Refusal> {
        let booking = self.known_to(machine, id, operation)?;
        let step = &booking.steps[operation as usize];
        let is_done = step.is_finished() && matches!(booking.status, Status::Confirmed | Status::Completed);
        let done = step.place.clone().filter(|_| is_done);
        let (booking, place) = match done {
            Some(place) => (Booking::clone(booking), place),
            None => self.in_work(machine, id, operation)?,
        };
        match booking.steps.iter().rposition(|step| !step.is_planned()) {
            Some(last) if last > operation as usize => {
                let accepted = msg!(
                    "accepted-last-operation",
                    "{last}, which has had the pieces of {id} since",
                    last,
                    id
                );
                Err(Refusal::of_field(Reason::WrongStatus, "operation", operation, accepted))
            }
            _ => Ok((booking, place)),
        }
    }

    /// What an operation that ends without a good piece comes to: it ends, and its pieces are lost with that. Where a later one
    /// has begun there were some, whatever is told.
    pub(crate) fn without_a_piece(&self, event: &Event) -> Option<[Event; 2]> {
        let Happening::Finished { booking, operation, pieces_good: 0, pieces_scrapped, .. } = event.what
        else {
            return None;
        };
        let known = self.bookings().get(&booking)?;
        let pieces = u32::try_from(known.pieces_for(operation)).ok()?;
        let goes_on = known.steps.iter().skip(operation as usize + 1).any(|step| !step.is_planned());
        if pieces_scrapped < pieces || goes_on {
            return None;
        }
        let (mut ended, mut lost) = (event.clone(), event.clone());
        if let Happening::Finished { pieces_good, pieces_scrapped, .. } = &mut ended.what {
            (*pieces_good, *pieces_scrapped) = (pieces, 0);
        }
        let reason = DisturbanceCause::NoGoodPiece.message().to_string();
        lost.what = Happening::Scrapped { booking, operation, pieces_scrapped, reason };
        Some([ended, lost])
    }

    /// Refuses what was done at a time when the pieces were still there that another plant has lost since.
    pub(crate) fn are_there_still(
        &self,
        machine: &MachineId,
        booking: &Booking,
        operation: u32,
        done_at: i64,
    ) -> Result<(), Refusal> {
        let plant = |id: &MachineId| self.stations().get(id).map(|station| station.machine.plant.clone());
        let mut lost = booking.disturbances.iter().filter(|d| d.kind == DisturbanceKind::Scrap);
        let done_at = self.plausible(done_at, booking.created_at);
        let is_since = |d: &Disturbance| {
            d.operation == operation && d.at > done_at && plant(&d.machine) != plant(machine)
        };
        if lost.any(is_since) {
            let what = msg!(
                "report-pieces-scrapped",
                "the pieces of operation {operation} of {id} were lost since",
                operation,
                id = booking.id
            );
            return Err(Refusal::new(Reason::WrongStatus, what));
        }
        Ok(())
    }
}
