//! A fixed price in a counter. It replaces the pay of the job's unfinished operations.

use super::*;
use crate::orders::agreement::{FixedPrice, LineKind, divided, not_fixable};

fn unfinished(lot: &Booking, job: &Job) -> Vec<u32> {
    job.operations
        .iter()
        .copied()
        .filter(|k| lot.steps.get(*k as usize).is_some_and(|step| !step.is_finished()))
        .collect()
}

impl State {
    pub(super) fn check_fixable(&self, act: &Act, fen_per_piece: Option<i64>) -> Result<(), Refusal> {
        let lot = self.traveller(act.booking).and_then(|t| self.bookings().get(&t.job(act.subject)?.lot));
        let is_fixable =
            lot.is_some_and(|lot| self.applies(BookingRule::FixedPrices, lot.id) && !lot.is_remake);

        fen_per_piece.filter(|_| !is_fixable).map_or(Ok(()), |fen| Err(not_fixable(fen)))
    }

    /// What a price adds to an operation's.
    fn fixing_adds_fen(&self, lot: &Booking, price: &FixedPrice) -> i64 {
        price.fen_per_piece * lot.order.quantity
            - self.work(lot.id, price.operation).map_or(0, |work| work.machining.quoted_fen)
    }

    /// What a job's price would rise by.
    pub(super) fn fixed_extra_fen(
        &self,
        lot: &Booking,
        job: &Job,
        fen_per_piece: i64,
    ) -> Result<i64, Refusal> {
        let prices = divided(&lot.order, &unfinished(lot, job), &job.plant, fen_per_piece)?;
        Ok(prices.iter().map(|price| self.fixing_adds_fen(lot, price)).sum())
    }

    /// Applies an approved price to a lot and its bill. It adds `extra_fen`, as the buyer was told.
    pub(super) fn fix_price(
        &mut self,
        lot: &mut Booking,
        job: &Job,
        fen_per_piece: i64,
        extra_fen: i64,
    ) -> Result<(), Refusal> {
        let mut operations = unfinished(lot, job);
        // Operations may have been finished while the buyer decided.
        let mut finished = job.operations.iter().rev().filter(|k| lot.steps[**k as usize].is_finished());
        let quoted_fen = |k: &u32| self.work(lot.id, *k).map_or(0, |work| work.machining.quoted_fen);
        while operations.iter().map(quoted_fen).sum::<i64>() + extra_fen < fen_per_piece * lot.order.quantity
            && let Some(k) = finished.next()
        {
            operations.insert(0, *k);
        }

        let mut prices = divided(&lot.order, &operations, &job.plant, fen_per_piece)?;
        for price in &prices {
            self.requote(lot.id, price.operation, self.fixing_adds_fen(lot, price));
        }
        prices.extend(
            self.fixed_prices(lot.id).iter().filter(|it| !operations.contains(&it.operation)).cloned(),
        );
        self.set_fixed_prices(lot.id, prices);

        let setups = self
            .lines_of(lot.id)
            .filter(|line| line.kind == LineKind::Setup && operations.contains(&line.operation));
        let price = &mut lot.promise.price;
        let setup_fen = setups.map(|line| line.most_fen).sum::<i64>().min(price.setup_fen);
        price.setup_fen -= setup_fen;
        price.processing_fen = (price.processing_fen + setup_fen + extra_fen).max(0);
        Ok(())
    }

    /// What a piece of a job costs by use, with the times in its open counter.
    pub fn piece_by_use_fen(&self, job: &Job) -> Option<i64> {
        let lot = self.bookings().get(&job.lot)?;
        let mut fen = 0;

        for k in unfinished(lot, job) {
            let times =
                job.counter.iter().flat_map(|counter| &counter.times).find(|times| times.operation == k);
            let operation = times.map_or_else(
                || lot.order.route[k as usize].clone(),
                |times| counters::with_times(&lot.order, times),
            );
            let machine = &self.stations().get(self.billed_machine(lot.id, k)?)?.machine;
            let priced = price::reckon(&operation, lot.order.quantity, machine);
            fen += priced.processing_fen + priced.setup_fen;
        }
        Some(fen / lot.order.quantity)
    }
}
