//! Random commercial rules and billing commands.

use super::{Dice, Kind, Run};
use millpool_alliance::ledger::{
    Account, AccountingCommand, Billing, Body, CommercialRules, CommercialTerms, Correction, Key, NewPayment,
    Record, Resolution, RulingReversal,
};
use millpool_alliance::{MemberId, PrincipalId};

pub(super) fn rules(dice: &mut Dice) -> CommercialRules {
    let [fee_bp, vat_bp, cancellation_fee_bp, late_credit_bp_per_day, late_credit_max_bp] =
        [(); 5].map(|()| dice.of(&[0, 333, 1300, 10_000]));
    let cancellation_window_s = dice.of(&[0, 86_400]);
    CommercialRules {
        terms: CommercialTerms {
            fee_bp,
            vat_bp,
            cancellation_fee_bp,
            cancellation_window_s,
            late_credit_bp_per_day,
            late_credit_max_bp,
        },
        credit_limit_fen: if dice.one_in(10) { 200_000 } else { 0 },
        ..Default::default()
    }
}

impl Run {
    pub(super) fn billing(&self, kind: Kind, dice: &mut Dice) -> Option<Billing> {
        let ledger = self.state.ledger();
        let entry =
            |record: &Record| if let Body::Entry(entry) = &record.body { Some(entry.clone()) } else { None };
        let entries: Vec<_> = ledger.tail().values().filter_map(entry).collect();
        let (entry, number) =
            (dice.pick(&entries).cloned(), dice.of(&[0, 1, 777, 777, 5000, 900_000, -1, i64::MAX]));
        let (account, reference, reason) = (
            if dice.one_in(4) {
                Account::Buyer(PrincipalId::trusted("bo"))
            } else {
                Account::Member(MemberId::trusted("ya"))
            },
            "r1".to_owned(),
            "why".to_owned(),
        );
        Some(match kind {
            Kind::SetKey => Billing::SetKey(Key([7; 32])),
            Kind::CloseMonth => Billing::Close {
                month: self.state.current_month().plus(dice.of(&[-1, 0, 0, 1])),
                early: !dice.one_in(4),
            },
            Kind::Pay => Billing::Pay(NewPayment {
                account,
                amount_fen: number,
                is_received: dice.one_in(2),
                reference,
                note: reason,
            }),
            Kind::ReversePayment => Billing::ReversePayment { account, reference, reason },
            Kind::Correct => {
                let item = &entry?.item;
                Billing::Correct(Correction {
                    booking: item.booking?,
                    operation: item.operation,
                    setup_s: 60,
                    run_s: number,
                    reason,
                })
            }
            Kind::Dispute => Billing::Dispute {
                account: entry.as_ref()?.postings[dice.below(2)].account.clone(),
                entry: entry?,
                reason,
            },
            Kind::Resolve => {
                let (entry, account) = dice.pick(&ledger.disputes().iter().collect::<Vec<_>>())?.0.clone();
                let dispute = ledger.disputes().get(&(entry, account.clone()))?;
                if dispute.resolved_at.is_some() && number > 1 {
                    let credit =
                        entries.iter().find(|it| it.id == ledger.hearing(dispute).credit_entry).cloned();
                    let reversal = RulingReversal { account, entry, credit, reason };
                    return Some(Billing::Accounting(AccountingCommand::ReverseRuling(reversal)));
                }
                Billing::Resolve(Resolution {
                    account,
                    entry,
                    credit_fen: number,
                    from_alliance: dice.one_in(4),
                    remaining_fen: i64::MAX,
                    text: reason,
                })
            }
            _ => Billing::BillEarlier { since: 0 },
        })
    }
}
