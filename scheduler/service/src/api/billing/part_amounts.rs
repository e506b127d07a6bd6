//! Splits what a part has cost into its unit price times its pieces, and the amounts beside that.

use crate::wire::booking as wire;
use millpool_alliance::ledger::{Kind, LedgerEntry};
use millpool_alliance::lots::Whole;
use millpool_alliance::{BookingId, State};
use millpool_proto::v1::{self, ChargeKind, LineKind};
use std::collections::BTreeMap;

/// The column of a statement to which an entry counts.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Column {
    Work,
    Delivery,
    Trips,
    OneOff,
    Overtime,
    LateCredit,
    Adjustments,
}

impl Column {
    fn of(kind: Kind, detail: ChargeKind) -> Column {
        match (kind, detail) {
            (Kind::CancellationFee | Kind::AmendmentFee | Kind::CancellationRefund, _)
            | (Kind::DisputeCredit | Kind::CreditReversal, _)
            | (_, ChargeKind::BoughtBlanks | ChargeKind::MaterialFee | ChargeKind::Damages) => {
                Column::Adjustments
            }
            (Kind::LateCredit, _) | (_, ChargeKind::LateShare) => Column::LateCredit,
            (Kind::Transport | Kind::Carriage, _) => Column::Trips,
            (_, ChargeKind::Delivery) => Column::Delivery,
            (_, ChargeKind::Overtime | ChargeKind::RescueOvertime | ChargeKind::MissedOvertime) => {
                Column::Overtime
            }
            (Kind::OneOffCost, ChargeKind::Unspecified) | (_, ChargeKind::OneOff) => Column::OneOff,
            _ => Column::Work,
        }
    }
}

/// What a buyer was promised for a booking's pieces.
pub(super) struct AgreedPrice {
    quantity: i64,
    /// Setup, machining, material and outside steps.
    work_fen: i64,
    trips_fen: i64,
}

impl AgreedPrice {
    /// None once the booking is purged.
    pub(super) fn of(state: &State, id: BookingId) -> Option<AgreedPrice> {
        let lots = state.lots(&id);
        let booking = wire::whole(state, Whole::of(&lots)?);
        let price = booking.promise?.price?;

        let freight_fen = price.transport_fen + price.supplies.map_or(0, |it| it.delivery_fen);
        Some(AgreedPrice {
            quantity: booking.order?.quantity.into(),
            work_fen: price.total_fen - freight_fen - price.one_off_fen - price.overtime_fen,
            trips_fen: price.transport_fen,
        })
    }
}

/// Divides, and rounds half up; None without pieces.
fn per_piece(fen: i64, pieces: i64) -> Option<i64> {
    (fen + pieces / 2).checked_div_euclid(pieces)
}

/// What one entry adds to a column.
struct Posted {
    lot: u32,
    column: Column,
    fen: i64,
}

/// A booking's entries, by id.
#[derive(Default)]
pub(super) struct Amounts(BTreeMap<u64, Posted>);

impl Amounts {
    pub(super) fn add(&mut self, entry: &LedgerEntry, detail: v1::EntryDetail, fen: i64) {
        let item = &entry.item;
        let included = detail.included.iter().find(|line| line.kind() == LineKind::Delivery);

        let (column, fen) = match (item.kind, self.0.get(&item.refers_to), included) {
            (Kind::Reversal, Some(reversed), _) => {
                let most_fen = reversed.fen.abs();
                (reversed.column, fen.clamp(-most_fen, most_fen))
            }
            (Kind::Reversal, None, _) => return,
            // A booking without price lines has its delivery inside a machining charge.
            (_, _, Some(delivery)) => (Column::Delivery, delivery.fen.min(fen)),
            _ => (Column::of(item.kind, detail.kind()), fen),
        };
        self.0.insert(entry.id, Posted { lot: item.lot, column, fen });
    }

    /// Drops the freight of a lot that was lost whole. One credit returns it with the work.
    pub(super) fn write_off(&mut self, lot: u32) {
        self.0.retain(|_, it| it.lot != lot || !matches!(it.column, Column::Delivery | Column::Trips));
    }

    fn sum(&self, column: Column) -> i64 {
        self.0.values().filter(|it| it.column == column).map(|it| it.fen).sum()
    }

    /// Fills in the prices and amounts of a line that has its quantity and its totals.
    pub(super) fn split(&self, line: &mut v1::StatementPart, agreed: Option<AgreedPrice>) {
        let quantity = i64::from(line.quantity);
        let agreed = agreed.filter(|_| quantity > 0);

        line.delivery_fen = self.sum(Column::Delivery);
        line.one_off_fen = self.sum(Column::OneOff);
        line.overtime_fen = self.sum(Column::Overtime);
        line.late_credit_fen = self.sum(Column::LateCredit);
        line.adjustments_fen = self.sum(Column::Adjustments);

        // A scrap credit returns the lost pieces' share of the trips, in one sum with their work.
        let payable_fen = agreed.as_ref().and_then(|it| per_piece(it.trips_fen * quantity, it.quantity));
        line.trips_fen = self.sum(Column::Trips).min(payable_fen.unwrap_or(i64::MAX));

        let all_fen = line.earlier_fen + line.amount_fen;
        let extras_fen = line.delivery_fen + line.trips_fen + line.one_off_fen + line.overtime_fen;
        let charged_fen = all_fen - extras_fen - line.late_credit_fen - line.adjustments_fen;

        line.unit_price_fen = per_piece(all_fen, quantity);
        line.piece_price_fen = match agreed {
            Some(agreed) => per_piece(agreed.work_fen, agreed.quantity),
            None => per_piece(charged_fen, quantity),
        };
        line.work_fen = line.piece_price_fen.map_or(charged_fen, |fen| fen * quantity);
        line.difference_fen = charged_fen - line.work_fen;
    }
}
