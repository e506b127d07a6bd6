//! The division of an amount by the commercial terms.

use crate::capacity::commercial::WHOLE_BP;
pub use crate::orders::amounts::Split;

impl Split {
    /// Divides an amount that is not negative. VAT is rounded half up, and the fee down.
    pub(super) fn of(gross_fen: i64, vat_bp: u32, fee_bp: u32) -> Split {
        let tax_fen = vat_fen(gross_fen, vat_bp);
        Split { gross_fen, tax_fen, fee_fen: share(gross_fen - tax_fen, fee_bp.into(), WHOLE_BP) }
    }

    /// Takes a credit out, so that the VAT which remains is that of the amount which remains. Formats before 17 pass no rate, and
    /// round the credit's share of VAT down.
    pub(super) fn credit(&mut self, gross_fen: i64, vat_bp: Option<u32>) -> Split {
        let (before, mut credit) = (*self, self.take(gross_fen));
        if let Some(vat_bp) = vat_bp.filter(|_| self.gross_fen > 0) {
            credit.tax_fen = vat_fen(before.gross_fen, vat_bp) - vat_fen(self.gross_fen, vat_bp);
            self.tax_fen = before.tax_fen - credit.tax_fen;
        }
        credit
    }

    /// Takes `gross_fen` out, with its share of VAT and fee.
    pub(super) fn take(&mut self, gross_fen: i64) -> Split {
        let [tax_fen, fee_fen] =
            [self.tax_fen, self.fee_fen].map(|fen| share(fen, gross_fen, self.gross_fen));
        self.gross_fen -= gross_fen;
        self.tax_fen -= tax_fen;
        self.fee_fen -= fee_fen;
        Split { gross_fen, tax_fen, fee_fen }
    }
}

impl std::ops::Add for Split {
    type Output = Split;

    fn add(self, other: Split) -> Split {
        Split {
            gross_fen: self.gross_fen + other.gross_fen,
            tax_fen: self.tax_fen + other.tax_fen,
            fee_fen: self.fee_fen + other.fee_fen,
        }
    }
}

impl std::ops::Neg for Split {
    type Output = Split;

    fn neg(self) -> Split {
        Split { gross_fen: -self.gross_fen, tax_fen: -self.tax_fen, fee_fen: -self.fee_fen }
    }
}

/// `amount * part / whole`, rounded towards zero and saturating; 0 if `whole` is.
pub fn share(amount: i64, part: i64, whole: i64) -> i64 {
    let exact = (i128::from(amount) * i128::from(part)).checked_div(whole.into()).unwrap_or(0);
    exact.clamp(i64::MIN.into(), i64::MAX.into()) as i64
}

/// The VAT in an amount that is not negative, rounded half up.
pub(super) fn vat_fen(gross_fen: i64, vat_bp: u32) -> i64 {
    (share(gross_fen, 2 * i64::from(vat_bp), WHOLE_BP + i64::from(vat_bp)) + 1) / 2
}
