//! The ledger's types as messages. Audit leaves hash these encodings, so the mapping of an existing value must never change.

use super::convert::bytes_32;
use super::{Mapped, registry, remote, unknown_enum};
use millpool_alliance::ledger::detail::ChargeKind;
use millpool_alliance::ledger::ownership::Assumptions;
use millpool_alliance::ledger::vat::{PutVatProfile, VatAdjustment, VatImage, VatRate};
use millpool_alliance::ledger::*;
use millpool_alliance::registry::GridFactor;
use millpool_alliance::remote::RemoteCommand;
use millpool_alliance::{Caller, Reason, Refusal, Restoration, Window};
use millpool_messages::msg;
use millpool_proto::state::v1::{self as pb, billing::Command, record_body::Body as Stored};
use millpool_proto::v1::{self, AccountKind};

structs! {
    Window => v1::Window { start: start_s, end: end_s }
    GridFactor => v1::GridFactor { region, year, mg_per_kwh, basis, source }
    CommercialTerms => v1::CommercialTerms {
        fee_bp, vat_bp, cancellation_fee_bp, cancellation_window_s, late_credit_bp_per_day, late_credit_max_bp,
    }
    CreditLimit => v1::CreditLimit { buyer: buyer_id, limit_fen }
    CommercialRules => v1::CommercialRules { terms, credit_limit_fen, credit_limits, utc_offset_s }
    Split => pb::Split { gross_fen, tax_fen, fee_fen }
    Evidence => v1::Evidence {
        source, started_at: started_at_s, finished_at: finished_at_s, setup_s, run_s, excluded_s,
        setup_rate_fen_per_hour, rate_fen_per_hour, metered_fen, capped, pieces_ordered, pieces_good,
        pieces_scrapped, pieces_charged, energy_measured, grid_factor,
    }
    Posting => v1::Posting { account, amount_fen, line }
    LedgerEntry => v1::LedgerEntry { id, month, at: posted_at_s, item, postings; detail }
    Promised => v1::PromiseRecord {
        booking: booking_id, buyer: buyer_id, by: by_s, price_fen, quantity, terms, drawings,
    }
    Commanded => v1::CommandRecord {
        session: session_id, booking: booking_id, machine: machine_id, buyer: buyer_id, member: member_id, command,
    }
    Record => pb::Record { index, at: at_s, body, actor }
    Owner => pb::Owner { machine: machine_id, member: member_id }
    Rates => pb::Rates { owner, five_axis, setup_fen_per_hour, run_fen_per_hour }
    Usage => pb::Usage { source, setup_s, run_s, excluded_s }
    Posted => pb::Posted { entry, split, machine_s, energy_wh, carbon_g }
    Charge => pb::Charge { quoted_fen, full_fen, allowance_fen, waived_fen, posted }
    Work => pb::Work { rates, down_since: down_since_s, down_s, has_gap, usage, machining, trip, scrap_credit, outages }
    LotBill => pb::LotBill { works }
    Bill => pb::Bill {
        promise, is_logged, lots, cancellation_fen, committed_fen, delayed_by, late_credit, broken, final_at: final_at_s,
    }
    BrokenPromise => pb::BrokenPromise { by: by_s, price_fen, late_s }
    BookingTotal => pb::BookingTotal { booking: booking_id, total_fen }
    Slot => pb::Slot { entry, item, end: end_s, unsold, left, bookings_given }
    Head => pb::Head { key, size, segments, digest }
    Fork => pb::Fork { cluster, size }
    Period => pb::Period { month, first, closed_at: closed_at_s, first_seal }
    Totals => pb::Totals {
        account, month, lines, opening_fen, total_fen, paid_fen, five_axis_s, five_axis_fen, adjusted_fen,
    }
    Payment => pb::Payment { account, reference, entry, received_fen }
    Dispute => pb::Dispute {
        account, entry, reason, opened_at: opened_at_s, resolved_at: resolved_at_s, credit_fen, resolution,
    }
    LedgerImage => pb::LedgerImage {
        head, forks, tail, periods, totals, bills, slots, payments, disputes, unbilled, charged, accounting,
    }
    Item => v1::LedgerItem {
        kind, booking: booking_id, lot, operation, reference, buyer: buyer_id, member: member_id,
        machine: machine_id, five_axis, refers_to, note, machine_s, energy_wh, carbon_g, late_s, evidence,
        value_date,
    }
    NewPayment => pb::NewPayment { account, amount_fen, is_received, reference, note }
    Correction => pb::Correction { booking: booking_id, operation, setup_s, run_s, reason }
    Resolution => pb::Resolution { account, entry, credit_fen, from_alliance, remaining_fen, text }
    ChangedField => v1::ChangedField { name, before, after }
    ChangeRecord => v1::ChangeRecord { action, subject, buyer: buyer_id, member: member_id, fields }
    BillingProfile => v1::BillingProfile {
        account, legal_name, tax_number, address, bank_name, bank_account, payment_days, revision;
        vat_bp, vat_since_month,
    }
    PutVatProfile => pb::PutVatProfile { profile, vat_bp, from: from_month }
    VatRate => pb::VatRate { member: member_id, from: from_month, vat_bp }
    VatAdjustment => pb::VatAdjustment { member: member_id, month, entry: entry_id, origin: origin_month, net_fen }
    VatImage => pb::VatImage { rates, adjustments }
    Hearing => pb::Hearing { entry, account, answer, answered_at, answer_by, credit_entry, alliance_fen }
    SetOff => pb::SetOff { account, fen }
    Closing => pb::Closing { month, due_day, set_offs }
    SigningKey => pb::SigningKey { since, key }
    AccountingImage => pb::AccountingImage { hearings, profiles, closings, keys }
    DatedPayment => pb::DatedPayment { payment, value_date }
    DisputeAnswer => pb::DisputeAnswer { entry, text }
    RulingReversal => pb::RulingReversal { account, entry, credit, reason }
    Restoration => v1::Restoration { cluster: cluster_id, revision, state_at: state_at_s, at: at_s, reason }
    Assumptions => v1::OwnershipAssumptions {
        purchase_fen, life_years, residual_bp, interest_bp, maintenance_bp, fixed_fen_per_year,
        running_fen_per_hour,
    }
}

variants! { Source => v1::UsageSource { Measured, Manual, Planned, Corrected, Interrupted } }
variants! {
    ChargeKind => v1::ChargeKind {
        Machining, Setup, Trip, Material, OutsideStep, Delivery, Overtime, OneOff, MaterialFee,
        BoughtBlanks, FinishedPieces, UnreturnedPieces, RescueOvertime, MissedOvertime, OwnRates, StandIn,
        Remake, Detour, LostPieces, LateShare, Damages,
    }
}
variants! {
    Kind => v1::EntryKind {
        Machining, Transport, Reversal, CancellationFee, CancellationRefund, LateCredit, DisputeCredit, Payment,
        PaymentReversal, ScrapCredit, LostLotCredit, AmendmentFee, Compensation, Carriage, OneOffCost,
        CreditReversal, SetOff, InputVat,
    }
}

oneof! { mod body, "record.body", Body => Stored { Entry, Change, Seal, Promise, Command, Policy, Restoration, } }
oneof! {
    mod command, "billing.command", Billing => Command {
        SetKey, Pay, Correct, Resolve,
        Close => v1::CloseMonthRequest { month, early; request_id },
        ReversePayment => v1::ReversePaymentRequest { account, reference, reason; request_id },
        Dispute => pb::Dispute { account, entry, reason; opened_at_s, resolved_at_s, credit_fen, resolution },
        BillEarlier { since }: BillSinceS => since,
        Accounting(AccountingCommand::PayOn(payment)): PayOn => payment,
        Accounting(AccountingCommand::Answer(answer)): Answer => answer,
        Accounting(AccountingCommand::ReverseRuling(reversal)): ReverseRuling => reversal,
        Accounting(AccountingCommand::PutProfile(profile)): PutProfile => profile,
        Accounting(AccountingCommand::RotateKey(key)): RotateKey => key,
    }
}

map! { Billing => pb::Billing, |own| pb::Billing { command: command::wire(own) }, |wire| command::read(wire.command) }
map! { message "account", Account => v1::Account, |own| account(own), |wire| read_account(wire) }
map! { Actor => v1::Actor, |own| actor(own), |wire| read_actor(wire) }
map! {
    message "record.body", Body => pb::RecordBody,
    |own| pb::RecordBody { body: body::wire(own) },
    |wire| body::read(wire.body)
}
map! {
    message "key", Key => pb::Key,
    |own| pb::Key { secret: bytes_32::wire(&own.0) },
    |wire| bytes_32::read(wire.secret, "key (bytes)").map(Key)
}
map! {
    message "command", (u32, RemoteCommand) => v1::RemoteCommand,
    |(nonce, command)| remote::command(command, *nonce),
    |wire| Ok((wire.nonce, Mapped::read(wire)?))
}

fn actor(actor: &Actor) -> v1::Actor {
    let Actor { caller, login, name, token, .. } = actor.clone();
    v1::Actor { role: registry::role(caller.role).into(), id: caller.id.to_string(), login, name, token }
}

fn read_actor(v1::Actor { role, id, login, name, token }: v1::Actor) -> Result<Actor, Refusal> {
    Ok(Actor::new(Caller { role: registry::read_role(role)?, id: Mapped::read(id)? }, login, name, token))
}

fn account(account: &Account) -> v1::Account {
    let kind = match account {
        Account::Buyer(_) => AccountKind::Buyer,
        Account::Member(_) => AccountKind::Member,
        Account::Transport => AccountKind::Transport,
        Account::Fee => AccountKind::Fee,
        Account::Tax => AccountKind::Tax,
        Account::Bank => AccountKind::Bank,
    };
    v1::Account { kind: kind.into(), id: account.id().to_owned() }
}

fn read_account(account: v1::Account) -> Result<Account, Refusal> {
    let named = |refusal: Refusal| {
        Refusal::of_field(
            refusal.reason,
            "account.id",
            &refusal.value,
            refusal.message.worded(refusal.accepted),
        )
    };
    Ok(match account.kind() {
        AccountKind::Unspecified => {
            return Err(unknown_enum(
                "account.kind",
                account.kind,
                "buyer, member, transport, fee, tax or bank",
            ));
        }
        AccountKind::Buyer => Account::Buyer(Mapped::read(account.id).map_err(named)?),
        AccountKind::Member => Account::Member(Mapped::read(account.id).map_err(named)?),
        _ if !account.id.is_empty() => {
            return Err(Refusal::of_field(
                Reason::InvalidField,
                "account.id",
                account.id,
                msg!("accepted-no-account-id", "empty for this kind of account"),
            ));
        }
        AccountKind::Transport => Account::Transport,
        AccountKind::Fee => Account::Fee,
        AccountKind::Tax => Account::Tax,
        AccountKind::Bank => Account::Bank,
    })
}

/// An account's month as its owner sees it.
pub fn totals(totals: &Totals) -> v1::AccountTotals {
    let Totals { lines, opening_fen, total_fen, paid_fen, .. } = *totals;
    let (account, month, closing_fen) = (totals.account.wire(), totals.month.wire(), totals.closing_fen());
    v1::AccountTotals { account, month, lines, opening_fen, total_fen, paid_fen, closing_fen }
}

/// An entry as an account sees it, if it has a posting to that account.
pub fn line(entry: &LedgerEntry, account: &Account) -> Option<v1::StatementLine> {
    let (posting, split) = (entry.posting(account)?, entry.split());
    let (amount_fen, paid_fen) = posting.shown_fen(entry.item.kind);
    let is_member = matches!(account, Account::Member(_));
    let mut item: v1::LedgerItem = entry.item.wire();
    // The member that caused a delay may have no work of that buyer.
    if is_member && item.late_s != 0 {
        (item.buyer_id, item.reference) = Default::default();
    }
    Some(v1::StatementLine {
        number: posting.line,
        entry_id: entry.id,
        month: entry.month.wire(),
        posted_at_s: entry.at,
        item: Some(item),
        amount_fen,
        paid_fen,
        tax_fen: split.tax_fen,
        fee_fen: if is_member { split.fee_fen } else { 0 },
        detail: None,
    })
}
