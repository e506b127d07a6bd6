//! The one ranking of options: those that are on time first, and then by price and lateness.

use super::option::PlacementOption;
use super::request::{Context, PlacementRequest};
use crate::pool::preference;
use crate::view::View;
use millpool_alliance::forecast::Forecast;
use millpool_alliance::{Objective, TICK_S};

/// Confidence counts in steps of this size, so that nobody pays for a negligible gain, basis points.
const SHORTFALL_STEP_BP: u32 = 500;

/// How good an option is, most important first; lower is better.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Rank {
    /// By how much it exceeds the budget.
    pub(super) excess_fen: i64,
    /// By how much it is planned after the deadline.
    pub(super) missed_s: i64,
    /// The confidence that it lacks where a deadline or a standing promise cuts its reserve, in steps.
    confidence_shortfall: u32,
    is_late: bool,
    /// Its promise if the fastest is wanted. Otherwise, if it is late, what that counts.
    soon: i64,
    grams: i64,
    /// Its whole price, with the weight against plants that are not preferred.
    fen: i64,
    lots: usize,
    moves: usize,
    harm_bp: u32,
    safe_at: i64,
    planned_at: i64,
}

impl Rank {
    pub(super) fn is_within_limits(&self) -> bool {
        self.excess_fen == 0 && self.missed_s == 0
    }

    /// Whether it cannot be promised by the wanted time.
    pub(super) fn is_late(&self) -> bool {
        self.is_late || self.missed_s > 0
    }

    /// Whether it meets the limits and the wanted time as well as another.
    pub(super) fn is_as_safe_as(&self, other: &Rank) -> bool {
        self.is_within_limits()
            && self.confidence_shortfall <= other.confidence_shortfall
            && self.is_late <= other.is_late
    }

    /// Whether it is promised by the wanted time, with its whole reserve.
    pub(super) fn is_on_time(&self) -> bool {
        self.is_within_limits() && !self.is_late && self.confidence_shortfall == 0
    }
}

/// Whether work with this forecast is promised on time, with its whole reserve.
pub(crate) fn is_on_time(state: View<'_>, request: &PlacementRequest<'_>, forecast: &Forecast) -> bool {
    forecast.planned_at <= request.planned_by(state)
        && confidence_shortfall(state, forecast, request.wanted_by) == 0
}

fn confidence_shortfall(state: View<'_>, forecast: &Forecast, by: i64) -> u32 {
    state
        .service_level_bp()
        .map_or(0, |level| (level - forecast.confidence_bp(by)).div_ceil(SHORTFALL_STEP_BP))
}

impl Context<'_> {
    pub(super) fn rank(self, option: &PlacementOption) -> Rank {
        self.request.rank(self.state, option)
    }

    /// The lowest price among the options that are on time, as the ranking counts it.
    pub(super) fn price_on_time_fen<'w>(
        self,
        options: impl IntoIterator<Item = &'w PlacementOption>,
    ) -> Option<i64> {
        options
            .into_iter()
            .map(|option| self.rank(option))
            .filter(Rank::is_on_time)
            .map(|rank| rank.fen)
            .min()
    }
}

impl PlacementRequest<'_> {
    /// Whether a `new` option has a better promise or price than an `old` one, apart from the
    /// tie-breaks.
    pub(crate) fn prefers(&self, state: View<'_>, new: &PlacementOption, old: &PlacementOption) -> bool {
        let key = |option| Rank {
            lots: 0,
            moves: 0,
            harm_bp: 0,
            safe_at: 0,
            planned_at: 0,
            ..self.rank(state, option)
        };
        key(new) < key(old)
    }

    fn rank(&self, state: View<'_>, option: &PlacementOption) -> Rank {
        let Forecast { planned_at, safe_at, .. } = option.forecast;
        let limit = self.limit().unwrap_or(i64::MAX);

        let promise = if self.is_rescue() { planned_at } else { safe_at.min(limit) };
        let is_late = promise > self.wanted_by;
        let cut_at = if self.is_rescue() { Some(self.wanted_by) } else { self.limit() };

        let fen = self.weighed_fen(state, option);
        let soon = match self.terms.objective {
            Objective::Fastest => option.weighed_promise(),
            _ if !is_late => 0,
            // The buyer has named the later date that it accepts.
            _ if self.terms.promised_by.is_some() => i64::from(planned_at > self.order.due),
            _ if self.displaced.is_some() => promise + option.handicap_s(),
            _ => fen + self.tardiness_fen(state, option),
        };

        Rank {
            excess_fen: self.excess_fen(option, is_late),
            missed_s: planned_at.saturating_sub(state.ready_by(self.order, self.booked(), limit)).max(0),
            confidence_shortfall: cut_at.map_or(0, |by| confidence_shortfall(state, &option.forecast, by)),
            is_late,
            soon,
            grams: if self.terms.objective == Objective::Greenest {
                option.candidate.carbon.total_g()
            } else {
                0
            },
            fen,
            lots: option.layout.lots.len(),
            moves: option.layout.moves.len(),
            harm_bp: option.harm_bp,
            safe_at,
            planned_at,
        }
    }

    /// An option's time after the wanted date, at the policy's price.
    pub(super) fn tardiness_fen(&self, state: View<'_>, option: &PlacementOption) -> i64 {
        let promise = option.forecast.safe_at.min(self.limit().unwrap_or(i64::MAX));
        if promise <= self.wanted_by {
            return 0;
        }

        let late_s = promise + option.handicap_s() - self.wanted_by;
        late_s * state.policy().tardiness_fen_per_minute / TICK_S
    }

    fn excess_fen(&self, option: &PlacementOption, is_late: bool) -> i64 {
        let excess_fen = match self.displaced {
            Some(displaced) if is_late => option.premium_fen - displaced.premium_max_fen,
            Some(displaced) => option.premium_fen - displaced.rescue_max_fen,
            None => self.budget_fen().map_or(0, |most| option.price_fen() - most),
        };
        excess_fen.max(0)
    }

    fn weighed_fen(&self, state: View<'_>, option: &PlacementOption) -> i64 {
        let preferred = self.order.preferred_plants();
        let mut stations =
            option.candidate.seats.iter().filter_map(|(machine, _)| state.stations().get(machine));

        if preferred.is_empty() || stations.all(|station| preferred.contains(&station.machine.plant)) {
            return option.price_fen();
        }
        // The preferred plants win a tie.
        preference::with_premium(option.price_fen()) + 1
    }
}
