//! Plants' own orders in the pool: they close their machines, and pool work does not pause across them.
//!
//! Own steps that start before the *cut* count at their planned places, and the others at their latest. All their slack then
//! lies in one gap at the cut, and the state machine accepts any pool work that fits. Other cuts offer other gaps.

use super::Pool;
use crate::view::View;
use millpool_alliance::line::Station;
use millpool_alliance::own::{Held, held_time};
use millpool_alliance::{Order, Windows};
use std::sync::Arc;

const HOUR_S: i64 = 3600;
/// The cuts that are tried for an order, as the time after its first possible start.
const CUTS_S: [i64; 4] = [0, 6 * HOUR_S, 24 * HOUR_S, 48 * HOUR_S];

impl Pool {
    /// Moves the cut.
    pub(crate) fn hold_own_work(&mut self, cut: i64) {
        if std::mem::replace(&mut self.cut, cut) != cut {
            for m in 0..self.sources.len() {
                if self.has_own_work(m) {
                    self.load_calendar(m);
                }
            }
        }
    }

    /// Moves the cut on some machines. The others must not be used afterwards.
    pub(crate) fn cut_own_work(&mut self, cut: i64, machines: &[usize]) {
        let old = std::mem::replace(&mut self.cut, cut);

        for &m in machines.iter().filter(|_| old != cut) {
            let source = &self.sources[m];
            if self.has_own_work(m) && source.steps_before(old) != source.steps_before(cut) {
                self.load_calendar(m);
            }
        }
    }

    /// The cuts that may suit an order on these machines; at least one.
    pub(crate) fn cuts(&self, state: View<'_>, order: &Order, machines: &[usize]) -> Vec<i64> {
        let last_starts =
            machines.iter().filter_map(|m| Some(self.sources[*m].own.as_ref()?.last()?.planned.start));
        let Some(last_start) = last_starts.max() else { return vec![state.own_cut()] };
        let arrives = state.material_arrives(order, state.now());
        let first = state.own_cut().max(order.ready_at(arrives)).max(arrives);

        let mut cuts = CUTS_S.map(|later_s| (first + later_s).min(last_start + 1)).to_vec();
        cuts.dedup();
        cuts
    }

    /// The results of `search` at each cut that may suit an order; only one if its machines have no own work.
    pub(crate) fn at_cuts<T>(
        &self,
        state: View<'_>,
        order: &Order,
        mut search: impl FnMut(&Pool) -> T,
    ) -> Vec<T> {
        let machines = self.with_own_work_for(order);
        if machines.is_empty() {
            return vec![search(self)];
        }

        let mut pool = self.copy();
        let at_cut = |cut| {
            pool.cut_own_work(cut, &machines);
            search(&pool)
        };
        self.cuts(state, order, &machines).into_iter().map(at_cut).collect()
    }

    /// The result of `search` for an order that leaves all own work at its planned places.
    pub(crate) fn around_own_work<T>(&self, order: &Order, search: impl FnOnce(&Pool) -> T) -> T {
        let machines = self.with_own_work_for(order);
        if machines.is_empty() {
            return search(self);
        }

        let mut pool = self.copy();
        pool.cut_own_work(i64::MAX, &machines);
        search(&pool)
    }

    /// The machines with own work that are of a class on an order's route.
    fn with_own_work_for(&self, order: &Order) -> Vec<usize> {
        let is_on_route = |m: usize| order.route.iter().any(|it| it.class == self.station(m).machine.class);
        (0..self.sources.len()).filter(|m| self.has_own_work(*m) && is_on_route(*m)).collect()
    }

    /// Whether a machine is lent, and has own work.
    fn has_own_work(&self, m: usize) -> bool {
        self.sources[m].own.as_ref().is_some_and(|line| !line.is_empty()) && !self.station(m).open.is_empty()
    }

    /// Whether a machine's station and own work are those of `state`.
    pub(super) fn is_current(&self, state: View<'_>, m: usize, station: &Arc<Station>) -> bool {
        let address = |line: &Arc<[Held]>| Arc::as_ptr(line).cast::<()>();
        Arc::ptr_eq(self.station(m), station)
            && self.sources[m].own.as_ref().map(address) == state.own_line(station).map(address)
    }

    /// The time that own orders hold on a machine, if it has any.
    pub(super) fn held_time(&self, m: usize) -> Option<Windows> {
        let line = self.sources[m].own.as_ref().filter(|line| !line.is_empty())?;
        Some(held_time(line, self.station(m), self.cut))
    }
}
