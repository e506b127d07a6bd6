//! The encoding of the ledger's types. The order of fields and the numbers are part of the storage formats.

use crate::base::encoding::encode;
use crate::ledger::vat::{VatAdjustment, VatRate};
use crate::ledger::*;

encode! { struct Month(number) }
encode! { struct Key(bytes) }
encode! { enum Account { Buyer(id) = 0, Member(id) = 1, Transport = 2, Fee = 3, Tax = 4, Bank = 5 } }
encode! { enum Source { Measured = 0, Manual = 1, Planned = 2, Corrected = 3, Interrupted = 4 } }
encode! {
    enum Kind {
        Machining = 0, Transport = 1, Reversal = 2, CancellationFee = 3, CancellationRefund = 4, LateCredit = 5,
        DisputeCredit = 6, Payment = 7, PaymentReversal = 8, ScrapCredit = 9, LostLotCredit = 10, AmendmentFee = 11,
        Compensation = 12, Carriage = 13, OneOffCost = 14, CreditReversal = 140, SetOff = 141,
        InputVat = 210,
    }
}
encode! {
    enum Body {
        Entry(entry) = 0, Seal(totals) = 1, Promise(promise) = 2, Policy(policy) = 3, Command(command) = 4,
        Restoration(restoration) = 5, Change(change) = 140,
    }
}
encode! {
    struct CommercialTerms {
        fee_bp, vat_bp, cancellation_fee_bp, cancellation_window_s, late_credit_bp_per_day, late_credit_max_bp,
    }
}
encode! { struct CreditLimit { buyer, limit_fen } }
encode! { struct CommercialRules { terms, credit_limit_fen, credit_limits, utc_offset_s } }
encode! { struct Split { gross_fen, tax_fen, fee_fen } }
encode! {
    struct Evidence {
        source, started_at, finished_at, setup_s, run_s, excluded_s, setup_rate_fen_per_hour, rate_fen_per_hour,
        metered_fen, capped, pieces_ordered, pieces_good, pieces_scrapped, pieces_charged, energy_measured,
        grid_factor,
    }
}
encode! {
    struct Item {}
    with |sink,
        kind, booking, lot, operation, reference, buyer, member, machine, five_axis, refers_to, note, machine_s,
        energy_wh, carbon_g, late_s, evidence,
    | {
        // The hash counts input VAT as a compensation, which no other entry without a booking is.
        let kind = if *kind == Kind::InputVat { Kind::Compensation } else { *kind };
        ((kind, booking, lot, operation), (reference, buyer, member, machine)).encode(sink);
        ((five_axis, refers_to, note, machine_s), (energy_wh, carbon_g, late_s, evidence)).encode(sink);
    }
    later { 140: value_date }
}
encode! { struct Posting { account, amount_fen, line } }
encode! { struct LedgerEntry { id, month, at, item, postings } }
encode! { struct Promised { booking, buyer, by, price_fen, quantity, terms } later { 1: drawings } }
encode! { struct Commanded { session, booking, machine, buyer, member, command } }
encode! { struct Record { index, at, body } later { 140: actor } }
encode! { struct Owner { machine, member } }
encode! { struct Rates { owner, five_axis, setup_fen_per_hour, run_fen_per_hour } }
encode! { struct Usage { source, setup_s, run_s, excluded_s } }
encode! { struct Posted { entry, split, machine_s, energy_wh, carbon_g } }
encode! { struct Charge { quoted_fen, full_fen, allowance_fen, waived_fen, posted } }
encode! { struct Work { rates, down_since, down_s, has_gap, usage, machining, trip, scrap_credit } later { 1: outages } }
encode! { struct LotBill { works } }
encode! {
    struct Bill {
        promise, is_logged, lots, cancellation_fen, committed_fen, delayed_by, late_credit, broken, final_at,
    }
}
encode! { struct BrokenPromise { by, price_fen, late_s } }
encode! { struct BookingTotal { booking, total_fen } }
encode! { struct Slot { entry, item, end, unsold, left, bookings_given } }
encode! { struct Head { key, size, segments, digest } }
encode! { struct Fork { cluster, size } }
encode! { struct Period { month, first, closed_at, first_seal } }
encode! { struct Totals { account, month, lines, opening_fen, total_fen, paid_fen, five_axis_s, five_axis_fen, adjusted_fen } }
encode! { struct Payment { account, reference, entry, received_fen } }
encode! { struct Dispute { account, entry, reason, opened_at, resolved_at, credit_fen, resolution } }

encode! { struct Actor { caller, login, name, token } }
encode! { struct ChangedField { name, before, after } }
encode! { struct ChangeRecord { action, subject, buyer, member, fields } }
encode! { struct BillingProfile { account, legal_name, tax_number, address, bank_name, bank_account, payment_days, revision } }
encode! { struct Hearing { entry, account, answer, answered_at, answer_by, credit_entry, alliance_fen } }
encode! { struct SetOff { account, fen } }
encode! { struct Closing { month, due_day, set_offs } }
encode! { struct SigningKey { since, key } }
encode! { struct VatRate { member, from, vat_bp } }
encode! { struct VatAdjustment { member, month, entry, origin, net_fen } }
