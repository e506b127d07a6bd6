//! Postings for the fulfilment rules. Payouts pass between members and the alliance, without VAT or a fee of their own.

use super::items::item_of;
use super::scrap::pieces_after;
use crate::base::id::BookingId;
use crate::ledger::detail::{Annotation, ChargeKind, EntryDetail, Fact};
use crate::ledger::payout::Payout;
use crate::ledger::*;
use crate::orders::booking::Booking;
use crate::overtime::{Call, Payer};
use crate::state::{BookingRule, State};

/// The net amounts of a finished operation.
pub(crate) struct Earnings {
    pub(crate) member: Account,
    /// What the promise has cut from the member's pay.
    pub(crate) machining_short_fen: i64,
    /// What the buyer pays for the trip to it.
    pub(crate) trip_fen: i64,
    /// What the promise has cut from that.
    pub(crate) trip_short_fen: i64,
}

pub(super) fn net_fen(split: Split) -> i64 {
    split.gross_fen - split.tax_fen - split.fee_fen
}

impl Booking {
    pub(super) fn split(&self, gross_fen: i64) -> Split {
        let terms = self.terms.as_deref().copied().unwrap_or_default();
        Split::of(gross_fen, terms.vat_bp, terms.fee_bp)
    }

    /// What a member keeps of an amount under this booking's terms.
    pub fn net_pay_fen(&self, gross_fen: i64) -> i64 {
        net_fen(self.split(gross_fen))
    }

    pub(crate) fn net_of_vat_fen(&self, gross_fen: i64) -> i64 {
        gross_fen - self.split(gross_fen).tax_fen
    }
}

impl State {
    /// What a lot costs at its plants' rates, less its share of the promise; None without a bill.
    pub(crate) fn price_gap_fen(&self, lot: &Booking) -> Option<i64> {
        let bill = self.ledger.bills.get(&lot.id.whole())?;
        let quoted_fen: i64 =
            bill.lots.get(usize::from(lot.id.lot()))?.charges().map(|charge| charge.quoted_fen).sum();
        let work_gap_fen = quoted_fen - self.lot_budget_fen(lot, &bill.promise);

        Some(match self.supplies_gap_fen(lot.id) {
            0 => work_gap_fen,
            supplies_gap_fen => work_gap_fen.max(0) + supplies_gap_fen,
        })
    }

    pub(crate) fn earnings(&self, lot: &Booking, k: u32) -> Option<Earnings> {
        let work = self.work(lot.id, k)?;
        let (rates, quantity) = (work.rates.as_ref()?, lot.order.quantity);
        let own_fen = work.usage.map(|_| self.own_price_fen(lot, k, work))?;
        let [own_fen, paid_fen] = [own_fen, work.machining.full_fen?]
            .map(|fen| lot.net_pay_fen(share(fen, pieces_after(lot, k as usize), quantity)));
        Some(Earnings {
            member: Account::Member(rates.owner.member.clone()),
            machining_short_fen: (own_fen - paid_fen).max(0) + self.supplies_short_fen(lot, k),
            trip_fen: work.trip.posted.map_or(0, |posted| net_fen(posted.split)),
            trip_short_fen: lot.net_of_vat_fen(work.trip.quoted_fen)
                - lot.net_of_vat_fen(work.trip.full_fen?),
        })
    }

    /// Posts an amount, which takes back an earlier one if it is negative. The item names neither side to the other.
    pub(crate) fn pay_out(&mut self, lot: &Booking, payout: Payout) {
        self.pay_out_for(lot, payout, None, String::new());
    }

    /// The same with a cause.
    pub(crate) fn pay_out_for(
        &mut self,
        lot: &Booking,
        payout: Payout,
        cause: Option<ChargeKind>,
        note: String,
    ) {
        let Payout { kind, operation, payer, payee, fen } = payout;
        if fen == 0 || payer == payee {
            return;
        }
        let item = Item { note, ..item_of(kind, lot, operation as usize, None) };
        // A record has a view for one member only, so money between two passes through the alliance.
        let legs = match (&payer, &payee) {
            (Account::Member(_), Account::Member(_)) => vec![[payer, Account::Fee], [Account::Fee, payee]],
            _ => vec![[payer, payee]],
        };

        for [from, to] in legs {
            if let Some(cause) = cause {
                let readers = vec![from.clone(), to.clone()];
                self.annotate(Annotation {
                    lot: lot.id.whole(),
                    readers,
                    fact: Fact::Entry(EntryDetail::Cause(cause)),
                });
            }
            self.post(item.clone(), from, vec![(to, fen)]);
        }
    }

    /// Pays a plant its premium. What others than the buyer bear of it is compensation.
    pub(crate) fn post_overtime(&mut self, lot: &Booking, call: &Call) {
        let Some(owner) = self.owner_of(&call.machine).filter(|_| call.fen > 0) else { return };
        let (minutes, operation) = (call.window.length() / 60, call.operation);
        let note = match (&call.payer, call.is_rescue) {
            (Payer::Buyer, _) => format!("加班费 {minutes} 分钟 Overtime premium, {minutes} min"),
            (_, true) => {
                format!("加班费 {minutes} 分钟（赶回交期） Overtime to keep the promise, {minutes} min")
            }
            (_, false) => format!(
                "加班费 {minutes} 分钟（因延误改由责任方承担） Overtime that a delay made useless, {minutes} min"
            ),
        };
        let payer = match &call.payer {
            Payer::Member(member) => Account::Member(member.clone()),
            Payer::Alliance => Account::Fee,
            Payer::Buyer if self.applies(BookingRule::OvertimeLines, lot.id) => return,
            Payer::Buyer => {
                let item = Item { note, ..item_of(Kind::OneOffCost, lot, operation as usize, Some(&owner)) };
                self.charge(item.clone(), item.payee(), lot.split(call.fen));
                return;
            }
        };
        let (payee, fen) = (Account::Member(owner.member), lot.net_pay_fen(call.fen - call.buyers_fen));
        let cause = if call.is_rescue { ChargeKind::RescueOvertime } else { ChargeKind::MissedOvertime };
        self.pay_out_for(
            lot,
            Payout { kind: Kind::Compensation, operation, payer, payee, fen },
            Some(cause),
            note,
        );
    }

    /// Changes an operation's price by an agreed amount. If it is finished, it is charged again.
    pub(crate) fn requote(&mut self, lot: BookingId, operation: u32, more_fen: i64) {
        self.edit_work(lot, operation, |work| {
            (work.machining.quoted_fen, work.machining.full_fen) =
                ((work.machining.quoted_fen + more_fen).max(0), None);
        });
    }

    /// Settles a booking before the end of the entry, unless its bill is final.
    pub(crate) fn settle_now(&mut self, id: BookingId) {
        if self.ledger.bills.get(&id).is_some() {
            self.settle(&id, None);
        }
    }
}
