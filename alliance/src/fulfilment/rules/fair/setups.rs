//! A setup costs the same however few pieces arrive. Whoever lost pieces before it pays their share.

use super::*;
use std::collections::BTreeMap;

/// What a party owes the plant of an operation.
pub(super) struct SetupShare {
    pub(super) payer: Account,
    pub(super) pieces: i64,
    pub(super) fen: i64,
}

impl State {
    /// The shares of a finished operation's setup that no piece pays for.
    pub(super) fn setup_shares(&self, lot: &Booking, k: u32) -> Vec<SetupShare> {
        let mut left_fen = self.unpaid_setup_fen(lot, k);
        if left_fen == 0 {
            return Vec::new();
        }

        let losers = self.pieces_lost_before(lot, k);
        let mut left_pieces: i64 = losers.values().sum();
        let mut shares = Vec::new();
        for (payer, pieces) in losers.into_iter().filter(|(_, pieces)| *pieces > 0) {
            let fen = share(left_fen, pieces, left_pieces);
            left_fen -= fen;
            left_pieces -= pieces;
            shares.push(SetupShare { payer, pieces, fen });
        }
        shares
    }

    /// The pieces that each party has scrapped or lost before an operation.
    fn pieces_lost_before(&self, lot: &Booking, k: u32) -> BTreeMap<Account, i64> {
        let mut lost = BTreeMap::new();

        for earlier in 0..k {
            let mut scrapped = i64::from(pieces_to(lot, earlier)) - i64::from(pieces_to(lot, earlier + 1));
            let losses = self.record_of(lot.id).losses.iter();
            for loss in losses.filter(|loss| (loss.lot, loss.operation) == (lot.id, earlier)) {
                scrapped -= i64::from(loss.pieces);
                // The buyer's own setup line pays for blanks that never came.
                if earlier > 0 || !loss.is_unworked {
                    *lost.entry(loss.payer.clone()).or_default() += i64::from(loss.pieces);
                }
            }

            let member = self.earnings(lot, earlier).map_or(Account::Fee, |earned| earned.member);
            *lost.entry(member).or_default() += scrapped.max(0);
        }
        lost
    }
}
