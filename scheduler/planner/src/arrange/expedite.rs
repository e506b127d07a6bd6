//! Making way for displaced work: the ejection chain of a rush order, for a booking that has a promise already. Reserves are
//! there for disturbances, so here the other work may use them. The caller weighs the risks.

use super::rush::Chain;
use super::{Draft, Search};
use crate::pool::Pool;
use crate::reserve;
use crate::view::View;
use millpool_alliance::{Booking, BookingId, Move, Terms};
use millpool_solver::{self as solver, Job};

/// Most rounds of one chain. Repairs run on the planner's thread.
const ROUNDS_MAX: usize = 12;

/// Plans in which `job`, the operations of `lot` from index `from` on, meets its deadline and other work keeps its promises.
pub(crate) fn expedite(
    state: View<'_>,
    pool: &mut Pool,
    lot: &Booking,
    from: usize,
    job: &Job,
) -> Vec<Vec<Move>> {
    let terms = Terms::default();
    let mut search =
        Search { draft: Draft::new(state, pool), order: &lot.order, terms: &terms, is_valid: &|_| true };
    [true, false]
        .into_iter()
        .filter_map(|by_urgency| search.make_way(lot.id, from, job, by_urgency))
        .collect()
}

impl Search<'_> {
    fn make_way(&mut self, id: BookingId, from: usize, job: &Job, by_urgency: bool) -> Option<Vec<Move>> {
        let mut chain = Chain { lifted: [(id, from)].into(), pinned: [id].into(), by_urgency };
        for _ in 0..ROUNDS_MAX {
            let (stuck, job) = match self.place_lifted(id, job, &chain) {
                Ok(moves) => return Some(moves),
                Err(stuck) => *stuck,
            };
            let blockers = job.map(|job| self.blockers(&job, &chain)).unwrap_or_default();
            if blockers.is_empty() {
                chain.pinned.insert(stuck).then_some(())?;
                chain.lifted = [(id, from)].into();
            }
            for (other, operation) in blockers {
                let from = chain.lifted.entry(other).or_insert(usize::MAX);
                *from = (*from).min(operation as usize);
            }
        }
        None
    }

    /// Places the lot `first` and then the others, most urgent first. Fails with the one that finds no place, and its job.
    fn place_lifted(
        &mut self,
        first: BookingId,
        job: &Job,
        chain: &Chain,
    ) -> Result<Vec<Move>, Box<(BookingId, Option<Job>)>> {
        self.draft.reset();
        self.draft.lift(&chain.lifted);
        let (state, mut moves) = (self.draft.state, Vec::new());
        let mut lifted: Vec<_> =
            chain.lifted.iter().filter_map(|(id, from)| Some((state.bookings().get(id)?, *from))).collect();
        lifted.sort_by_key(|(lot, _)| (lot.id != first, lot.work_due()));
        for (lot, from) in lifted {
            let pool = &*self.draft.pool;
            let promised = Some(pool.work_by(&lot.order, lot.promise.by));
            let job = match lot.id == first {
                true => job.clone(),
                false => self
                    .job_from(lot, from)
                    .map(|job| Job { deadline: job.deadline.max(promised), ..job })
                    .ok_or((lot.id, None))?,
            };
            let found =
                reserve::cheapest_few(solver::place(&pool.shop, &pool.lines, &job, solver::Cost::Plan));
            let certain_fen = |steps: &[solver::Step]| {
                reserve::risk_fen(state, reserve::confidence_at(state, pool, lot, from, steps))
            };
            let best = found.into_iter().min_by_key(|placed| placed.cost - certain_fen(&placed.steps));
            let seats = pool.seats(&best.ok_or((lot.id, Some(job)))?);
            self.draft.occupy(lot.id, &lot.order, from, &seats);
            let seats = (from as u32..).zip(seats);
            moves.extend(seats.map(|(operation, (machine, start))| Move {
                booking: lot.id,
                operation,
                machine,
                start,
            }));
        }
        // The order in which the draft lifted them.
        moves.sort_by_key(|m| (m.booking, m.operation));
        Ok(moves)
    }
}
