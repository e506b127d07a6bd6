//! The machine-hour rate of an own five-axis machine, to compare shared hours with.

use super::{AMOUNT_MAX_FEN, WHOLE_BP, share};
use crate::base::refusal::{Refusal, within};
use crate::orders::price::div_up;

/// The hours of a year.
pub const YEAR_HOURS: i64 = 8760;

/// What owning costs.
#[derive(Clone, Debug, PartialEq, Eq, Copy)]
pub struct Assumptions {
    /// Price with installation.
    pub purchase_fen: i64,
    /// Years of straight-line depreciation.
    pub life_years: u32,
    /// Value at the end, as a share of the price.
    pub residual_bp: u32,
    /// Yearly interest on the average capital.
    pub interest_bp: u32,
    /// Yearly maintenance and insurance, as a share of the price.
    pub maintenance_bp: u32,
    /// Staff, floor space and software.
    pub fixed_fen_per_year: i64,
    /// Power, tools and coolant.
    pub running_fen_per_hour: i64,
}

/// Illustrative round figures, not a survey.
impl Default for Assumptions {
    fn default() -> Self {
        Assumptions {
            purchase_fen: 300_000_000,
            life_years: 10,
            residual_bp: 500,
            interest_bp: 400,
            maintenance_bp: 300,
            fixed_fen_per_year: 18_000_000,
            running_fen_per_hour: 6000,
        }
    }
}

impl Assumptions {
    /// Refuses values outside their ranges. The other methods need checked values.
    pub fn check(&self) -> Result<(), Refusal> {
        within("assumptions.purchase_fen", self.purchase_fen, 0, AMOUNT_MAX_FEN)?;
        within("assumptions.life_years", self.life_years.into(), 1, 50)?;
        within("assumptions.residual_bp", self.residual_bp.into(), 0, WHOLE_BP)?;
        within("assumptions.interest_bp", self.interest_bp.into(), 0, WHOLE_BP)?;
        within("assumptions.maintenance_bp", self.maintenance_bp.into(), 0, WHOLE_BP)?;
        within("assumptions.fixed_fen_per_year", self.fixed_fen_per_year, 0, AMOUNT_MAX_FEN)?;
        within("assumptions.running_fen_per_hour", self.running_fen_per_hour, 0, AMOUNT_MAX_FEN)
    }

    /// The yearly cost before the machine runs.
    pub fn fen_per_year(&self) -> i64 {
        let residual = share(self.purchase_fen, self.residual_bp.into(), WHOLE_BP);
        (self.purchase_fen - residual) / i64::from(self.life_years)
            + share(self.purchase_fen + residual, self.interest_bp.into(), 2 * WHOLE_BP)
            + share(self.purchase_fen, self.maintenance_bp.into(), WHOLE_BP)
            + self.fixed_fen_per_year
    }

    /// The cost of an hour at this yearly use.
    pub fn fen_per_hour(&self, hours: u32) -> i64 {
        div_up(self.fen_per_year(), hours.max(1).into()) + self.running_fen_per_hour
    }

    /// The yearly use from which owning costs no more than sharing, if a year has that many hours.
    pub fn break_even_hours(&self, shared_fen_per_hour: i64) -> Option<u32> {
        let margin = Some(shared_fen_per_hour - self.running_fen_per_hour).filter(|fen| *fen > 0)?;
        let hours = div_up(self.fen_per_year(), margin).max(1);
        (hours <= YEAR_HOURS).then_some(hours as u32)
    }
}
