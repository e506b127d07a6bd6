//! Amounts that the ledger has posted, and that bills and price lines remember.

/// What a buyer pays, and the parts of it that the payee does not get.
#[derive(Clone, Debug, PartialEq, Eq, Copy, Default)]
pub struct Split {
    /// The whole amount.
    pub gross_fen: i64,
    /// VAT.
    pub tax_fen: i64,
    /// The alliance's fee.
    pub fee_fen: i64,
}

/// What a reversal of an entry would take back.
#[derive(Clone, Debug, PartialEq, Eq, Copy)]
pub struct Posted {
    /// The entry.
    pub entry: u64,
    /// Its amounts, less any credit for a dispute.
    pub split: Split,
    /// Its time.
    pub machine_s: i64,
    /// Its energy.
    pub energy_wh: i64,
    /// Its emissions.
    pub carbon_g: i64,
}
