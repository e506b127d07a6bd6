//! Records of the audit log. Each is self-contained, because its booking may be purged.

use super::{Actor, ChangeRecord, CommercialTerms, Month, Split};
use crate::base::id::{BookingId, MachineId, MemberId, PrincipalId, SessionId};
use crate::base::restoration::Restoration;
use crate::capacity::registry::{GridFactor, Policy, Role};
use crate::command::Caller;
use crate::shopfloor::remote::RemoteCommand;
use std::sync::Arc;

/// Records in a segment: a power of two, so that a segment is a complete subtree.
pub const SEGMENT_RECORDS: u64 = 1024;

/// A ledger account.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Account {
    /// A buyer.
    Buyer(PrincipalId),
    /// A member.
    Member(MemberId),
    /// Owed to carriers.
    Transport,
    /// The alliance's income.
    Fee,
    /// VAT collected.
    Tax,
    /// The alliance's clearing account.
    Bank,
}

impl Account {
    /// The account of a buyer or member.
    pub fn of(caller: &Caller) -> Option<Account> {
        match caller.role {
            Role::Buyer => Some(Account::Buyer(caller.id.clone())),
            Role::Member => Some(Account::Member(MemberId::trusted(caller.id.as_str()))),
            _ => None,
        }
    }

    /// Whether it is a buyer's.
    pub fn is_buyer(&self) -> bool {
        matches!(self, Account::Buyer(_))
    }

    /// The buyer's or member's id; otherwise empty.
    pub fn id(&self) -> &str {
        match self {
            Account::Buyer(id) => id.as_str(),
            Account::Member(id) => id.as_str(),
            _ => "",
        }
    }
}

/// Why an entry was posted.
#[derive(Clone, Debug, PartialEq, Eq, Copy, Default, PartialOrd, Ord)]
pub enum Kind {
    /// A finished operation.
    #[default]
    Machining,
    /// The trip to an operation's plant.
    Transport,
    /// Takes back what remains of an entry.
    Reversal,
    /// A cancelled operation.
    CancellationFee,
    /// Cancelled time was booked again.
    CancellationRefund,
    /// A broken promise.
    LateCredit,
    /// A resolved dispute.
    DisputeCredit,
    /// A payment.
    Payment,
    /// Takes back a payment.
    PaymentReversal,
    /// Earlier work on pieces that an operation scrapped.
    ScrapCredit,
    /// Earlier work on a lot that was scrapped whole. That work is charged again when it is repeated.
    LostLotCredit,
    /// Time that an amendment freed.
    AmendmentFee,
    /// Brings a plant's pay up to its own rates.
    Compensation,
    /// Pays the member that arranged a trip.
    Carriage,
    /// A cost that the buyer approved with a counter.
    OneOffCost,
    /// Takes back the credit for a dispute.
    CreditReversal,
    /// Nets a company's balances as buyer and as member.
    SetOff,
    /// The VAT on a member's income of a month.
    InputVat,
}

impl Kind {
    /// Whether it is a fee for freed time or a one-off cost, which no bill tracks.
    pub(super) fn is_fee(self) -> bool {
        matches!(self, Kind::CancellationFee | Kind::AmendmentFee | Kind::OneOffCost)
    }

    /// Whether it charges a buyer.
    pub(super) fn is_charge(self) -> bool {
        self.is_fee() || matches!(self, Kind::Machining | Kind::Transport)
    }
}

/// Where charged times come from.
#[derive(Clone, Debug, PartialEq, Eq, Copy)]
pub enum Source {
    /// An agent.
    Measured,
    /// A person.
    Manual,
    /// The plan, for lack of evidence.
    Planned,
    /// A later correction.
    Corrected,
    /// The time until the running operation was cancelled.
    Interrupted,
}

/// The basis of a machining charge.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Evidence {
    /// Where the times come from.
    pub source: Source,
    /// Start, seconds since the Unix epoch.
    pub started_at: i64,
    /// End, seconds since the Unix epoch.
    pub finished_at: i64,
    /// Setup time.
    pub setup_s: i64,
    /// Run time.
    pub run_s: i64,
    /// Time that is not charged.
    pub excluded_s: i64,
    /// The setup rate at placement.
    pub setup_rate_fen_per_hour: i64,
    /// The run rate at placement.
    pub rate_fen_per_hour: i64,
    /// Times multiplied by rates.
    pub metered_fen: i64,
    /// The promise limited the charge.
    pub capped: bool,
    /// Pieces of the lot.
    pub pieces_ordered: u32,
    /// Good pieces of the operation.
    pub pieces_good: u32,
    /// Pieces scrapped in it.
    pub pieces_scrapped: u32,
    /// Pieces of the lot that were good after the operation.
    pub pieces_charged: u32,
    /// The energy was measured.
    pub energy_measured: bool,
    /// The grid factor used.
    pub grid_factor: Option<GridFactor>,
}

/// What an entry is for. Quantities are negative in a reversal.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct Item {
    /// The kind.
    pub kind: Kind,
    /// The whole booking.
    pub booking: Option<BookingId>,
    /// Index of the sub-lot.
    pub lot: u32,
    /// Index in the route.
    pub operation: u32,
    /// The order's or the payment's reference.
    pub reference: String,
    /// The buyer.
    pub buyer: Option<PrincipalId>,
    /// The member.
    pub member: Option<MemberId>,
    /// The machine.
    pub machine: Option<MachineId>,
    /// It is for machining on a five-axis machine.
    pub five_axis: bool,
    /// The entry that it reverses, refunds or replaces; 0 for none.
    pub refers_to: u64,
    /// A person's explanation.
    pub note: String,
    /// Setup and run time.
    pub machine_s: i64,
    /// Energy.
    pub energy_wh: i64,
    /// Emissions.
    pub carbon_g: i64,
    /// The delay; not 0 on a late credit and on any entry about one.
    pub late_s: i64,
    /// The evidence for machining.
    pub evidence: Option<Evidence>,
    /// For a payment: the day on which the bank booked it; empty for the day of posting.
    pub value_date: String,
}

impl Item {
    /// The account that earns a charge for this, or pays a credit.
    pub(super) fn payee(&self) -> Account {
        match (&self.member, self.kind) {
            (Some(member), _) => Account::Member(member.clone()),
            (None, Kind::Transport) => Account::Transport,
            (None, _) => Account::Fee,
        }
    }

    /// The item of a later entry about the same thing, without quantities.
    pub(super) fn follow_up(&self, kind: Kind, refers_to: u64) -> Item {
        Item {
            kind,
            refers_to,
            machine_s: 0,
            energy_wh: 0,
            carbon_g: 0,
            evidence: None,
            value_date: String::new(),
            ..self.clone()
        }
    }
}

/// One side of an entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Posting {
    /// The account.
    pub account: Account,
    /// Debit if positive, credit if negative.
    pub amount_fen: i64,
    /// Its number in the account's month, from 1.
    pub line: u64,
}

impl Posting {
    /// The amount and the payment as a statement shows them: a buyer's debits are positive, and any other account's credits.
    pub fn shown_fen(&self, kind: Kind) -> (i64, i64) {
        let fen = if self.account.is_buyer() { self.amount_fen } else { self.amount_fen.saturating_neg() };
        if matches!(kind, Kind::Payment | Kind::PaymentReversal | Kind::SetOff) {
            (0, fen.saturating_neg())
        } else {
            (fen, 0)
        }
    }
}

/// An immutable, balanced entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LedgerEntry {
    /// Its record's index plus 1.
    pub id: u64,
    /// Its month.
    pub month: Month,
    /// When it was posted, seconds since the Unix epoch.
    pub at: i64,
    /// What it is for.
    pub item: Item,
    /// At most one per account.
    pub postings: Vec<Posting>,
}

impl LedgerEntry {
    /// The posting to an account.
    pub fn posting(&self, account: &Account) -> Option<&Posting> {
        self.postings.iter().find(|posting| posting.account == *account)
    }

    /// What it charges a buyer; nothing for a payment, or without a buyer.
    pub fn split(&self) -> Split {
        let fen =
            |posting: Option<&Posting>| posting.map_or(0, |posting| posting.shown_fen(self.item.kind).0);
        match fen(self.postings.iter().find(|posting| posting.account.is_buyer())) {
            0 => Split::default(),
            gross_fen => Split {
                gross_fen,
                tax_fen: fen(self.posting(&Account::Tax)),
                fee_fen: fen(self.posting(&Account::Fee)),
            },
        }
    }
}

/// A promise to a buyer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Promised {
    /// The whole booking.
    pub booking: BookingId,
    /// The buyer.
    pub buyer: PrincipalId,
    /// Promised time, seconds since the Unix epoch.
    pub by: i64,
    /// Promised price.
    pub price_fen: i64,
    /// Pieces.
    pub quantity: i64,
    /// The terms.
    pub terms: CommercialTerms,
    /// Under the fulfilment rules: the hashes of the order's drawings.
    pub drawings: Vec<String>,
}

/// A remote command, with its outcome if that is known.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Commanded {
    /// The session.
    pub session: SessionId,
    /// The lot.
    pub booking: BookingId,
    /// The machine.
    pub machine: MachineId,
    /// The session's holder.
    pub buyer: PrincipalId,
    /// The machine's owner.
    pub member: MemberId,
    /// The command, after its number in the session.
    pub command: (u32, RemoteCommand),
}

/// What a record states.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Body {
    /// A ledger entry.
    Entry(Arc<LedgerEntry>),
    /// An account's totals in a month that was closed.
    Seal(Arc<Totals>),
    /// A new or changed promise.
    Promise(Arc<Promised>),
    /// A new policy.
    Policy(Arc<Policy>),
    /// A remote command.
    Command(Arc<Commanded>),
    /// A restore from a backup.
    Restoration(Arc<Restoration>),
    /// Any other change.
    Change(Arc<ChangeRecord>),
}

/// One leaf of the audit log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Record {
    /// Its position, from 0.
    pub index: u64,
    /// When it was logged, seconds since the Unix epoch.
    pub at: i64,
    /// What it states.
    pub body: Body,
    /// Who caused it; None for what the alliance does by itself, and before format 17.
    pub actor: Option<Arc<Actor>>,
}

/// The secret from which salts and the signing key are derived.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Key(pub [u8; 32]);

impl std::fmt::Debug for Key {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Key(..)")
    }
}

/// [`SEGMENT_RECORDS`] consecutive records that have left the state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Segment {
    /// Its position, from 0.
    pub number: u64,
    /// The log's secret.
    pub key: Key,
    /// The records.
    pub records: Vec<Record>,
}

/// An account's month, with the signs of a statement.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Totals {
    /// The account.
    pub account: Account,
    /// The month.
    pub month: Month,
    /// Number of lines.
    pub lines: u64,
    /// Balance before the month.
    pub opening_fen: i64,
    /// Charges or income.
    pub total_fen: i64,
    /// Payments.
    pub paid_fen: i64,
    /// Charged time on five-axis machines.
    pub five_axis_s: i64,
    /// The part of the total that is for this time.
    pub five_axis_fen: i64,
    /// The part of the total that is credits, refunds and corrections.
    pub adjusted_fen: i64,
}

impl Totals {
    /// Balance after the month.
    pub fn closing_fen(&self) -> i64 {
        self.opening_fen.saturating_add(self.total_fen).saturating_sub(self.paid_fen)
    }
}
