//! Independent check of the ledger: it balances, agrees with the settlement, and charges every completed booking within its promise.

use super::Fault;
use millpool_proto::v1::{Account, AccountKind, Booking, BookingStatus, LedgerEntry, Settlement};
use std::collections::BTreeMap;

const BALANCED: &str = "every ledger entry balances";
const SETTLED: &str = "the settlement clears every account";
const CHARGED: &str = "a completed booking is charged";
const CAPPED: &str = "charges stay within the promise";

/// Checks the entries of all months against the last month's settlement and the bookings.
pub fn judge(entries: &[LedgerEntry], settlement: &Settlement, bookings: &[Booking]) -> Vec<Fault> {
    let key = |account: &Option<Account>| {
        account.as_ref().map(|account| (account.kind(), account.id.clone())).unwrap_or_default()
    };
    let (mut faults, mut balances, mut charges) = (Vec::new(), BTreeMap::new(), BTreeMap::new());
    for entry in entries {
        if entry.postings.iter().map(|posting| posting.amount_fen).sum::<i64>() != 0 {
            faults.push(Fault::new(BALANCED, format!("entry {}", entry.id)));
        }
        for posting in &entry.postings {
            *balances.entry(key(&posting.account)).or_insert(0) += posting.amount_fen;
            if let (Some(item), AccountKind::Buyer) = (&entry.item, key(&posting.account).0) {
                *charges.entry(&item.booking_id).or_insert(0) += posting.amount_fen;
            }
        }
    }
    for transfer in &settlement.transfers {
        *balances.entry(key(&transfer.payer)).or_insert(0) -= transfer.amount_fen;
        *balances.entry(key(&transfer.payee)).or_insert(0) += transfer.amount_fen;
    }
    // The alliance keeps its fee in the bank.
    balances.retain(|(kind, _), fen| *fen != 0 && !matches!(kind, AccountKind::Fee | AccountKind::Bank));
    faults.extend(
        balances
            .iter()
            .map(|(account, fen)| Fault::new(SETTLED, format!("{account:?} is left with {fen} fen"))),
    );
    for booking in bookings {
        let promised =
            booking.promise.as_ref().and_then(|promise| promise.price).map_or(0, |price| price.total_fen);
        match charges.get(&booking.id) {
            None if booking.status() == BookingStatus::Completed => {
                faults.push(Fault::new(CHARGED, &booking.id))
            }
            Some(fen) if *fen > promised => {
                faults.push(Fault::new(CAPPED, format!("{}: {fen} fen of {promised}", booking.id)))
            }
            _ => {}
        }
    }
    faults
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_proto::v1::{LedgerItem, Posting, Price, Promise, Transfer};

    /// The rules broken by one charge and one transfer, for a completed booking `b1` with a promise of 100 fen.
    fn broken(booking_id: &str, charge: i64, income: i64, amount_fen: i64) -> Vec<&'static str> {
        let account = |kind: AccountKind| Some(Account { kind: kind.into(), id: String::new() });
        let posting = |kind, amount_fen| Posting { account: account(kind), amount_fen, line: 1 };
        let entry = LedgerEntry {
            item: Some(LedgerItem { booking_id: booking_id.into(), ..Default::default() }),
            postings: vec![posting(AccountKind::Buyer, charge), posting(AccountKind::Fee, -income)],
            ..Default::default()
        };
        let transfer = Transfer {
            payer: account(AccountKind::Buyer),
            payee: account(AccountKind::Bank),
            amount_fen,
            ..Default::default()
        };
        let promise = Some(Promise {
            price: Some(Price { total_fen: 100, ..Default::default() }),
            ..Default::default()
        });
        let booking = Booking {
            id: "b1".into(),
            status: BookingStatus::Completed.into(),
            promise,
            ..Default::default()
        };
        let settlement = Settlement { transfers: vec![transfer], ..Default::default() };
        judge(&[entry], &settlement, &[booking]).iter().map(|fault| fault.rule).collect()
    }

    #[test]
    fn each_fault_is_found() {
        assert!(broken("b1", 100, 100, 100).is_empty());
        assert_eq!(broken("b1", 100, 99, 100), [BALANCED]);
        assert_eq!(broken("b1", 100, 100, 99), [SETTLED]);
        assert_eq!(broken("b2", 100, 100, 100), [CHARGED]);
        assert_eq!(broken("b1", 101, 101, 101), [CAPPED]);
    }
}
