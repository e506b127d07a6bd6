//! A price as typed lines, and the rules of each kind. A test compares the manual's table with [`LineKind::rule`].

use super::fixed::ProposedPrice;
use crate::base::id::{BookingId, MemberId};
use crate::orders::amounts::Posted;
use std::collections::BTreeMap;

/// What a line is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum LineKind {
    /// Run time, or a fixed price for good pieces.
    Machining,
    /// An operation's setup.
    Setup,
    /// The trip to an operation's plant.
    Trip,
    /// Blanks that a plant supplies.
    Material,
    /// An outside step.
    OutsideStep,
    /// Delivery of the parts.
    Delivery,
    /// The premium for overtime.
    Overtime,
    /// A cost such as a fixture.
    OneOff,
}

/// When a line is earned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Earned {
    /// Its operation is finished.
    WithOperation,
    /// The pieces have left.
    WhenSent,
    /// Its job is finished.
    WithJob,
}

/// What a cancellation leaves of a line that is not earned yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cancelled {
    /// Nothing.
    Free,
    /// The cancellation fee.
    Fee,
    /// All of it if the pieces have left.
    PaidIfSent,
    /// All of it if the plant has bought it, and else the fee.
    PaidIfBought,
    /// All of it if it is firm.
    PaidIfFirm,
    /// All of it.
    Paid,
}

/// What the buyer pays of a line after pieces are lost or rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lost {
    /// The good pieces' share.
    Share,
    /// All of it, unless no piece is good.
    AllOrNothing,
}

/// What lateness does to a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Late {
    /// The late credit is calculated on it.
    Counts,
    /// It is refunded in proportion to the first day of lateness.
    Refunded,
    /// Nothing.
    Unaffected,
}

/// The rules of one kind.
#[derive(Clone, Copy, Debug)]
pub struct Rule {
    /// When it is earned.
    pub earned: Earned,
    /// After a cancellation.
    pub cancelled: Cancelled,
    /// After a loss or a rejection.
    pub lost: Lost,
    /// After a delay.
    pub late: Late,
    /// The limit for a stand-in is a share of it.
    pub limits_stand_ins: bool,
}

impl LineKind {
    /// Every kind.
    pub const ALL: [LineKind; 8] = [
        Self::Machining,
        Self::Setup,
        Self::Trip,
        Self::Material,
        Self::OutsideStep,
        Self::Delivery,
        Self::Overtime,
        Self::OneOff,
    ];

    /// Its rules.
    pub fn rule(self) -> Rule {
        use {Cancelled::*, Earned::*, Late::*, Lost::*};

        let (earned, cancelled, lost, late, limits_stand_ins) = match self {
            Self::Machining | Self::Setup => (WithOperation, Fee, Share, Counts, true),
            Self::Trip => (WithOperation, PaidIfSent, Share, Counts, false),
            Self::Material => (WithOperation, PaidIfBought, Share, Unaffected, false),
            Self::OutsideStep | Self::Delivery => (WhenSent, Free, Share, Unaffected, false),
            Self::Overtime => (WithOperation, PaidIfFirm, Share, Refunded, false),
            Self::OneOff => (WithJob, Paid, AllOrNothing, Unaffected, false),
        };
        Rule { earned, cancelled, lost, late, limits_stand_ins }
    }

    /// Whether it is charged by the bill's metered work. A lot's lines of these kinds share one maximum.
    pub fn is_work(self) -> bool {
        matches!(self, Self::Machining | Self::Setup | Self::Trip)
    }

    /// Whether it comes from a plant's price list.
    pub(crate) fn is_supply(self) -> bool {
        matches!(self, Self::Material | Self::OutsideStep | Self::Delivery)
    }
}

/// One line of a price. Amounts include VAT, and are for all pieces of its lot.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    /// What it is for.
    pub kind: LineKind,
    /// The lot.
    pub lot: BookingId,
    /// Index in the route.
    pub operation: u32,
    /// Which one it is: a one-off cost's job, the start of overtime, or the operation that follows a supply. Deliveries that
    /// the order has left count down from -1.
    pub subject: i64,
    /// Who earns it; None for a trip, and for accepted overtime that is not in use.
    pub payee: Option<MemberId>,
    /// The most that the buyer pays.
    pub most_fen: i64,
    /// The payee's own price. Whoever caused a stand-in bears what it exceeds `most_fen` by.
    pub pay_fen: i64,
    /// What it costs however few pieces there are.
    pub minimum_fen: i64,
    /// It is paid although its work was cancelled or amended away.
    pub is_kept: bool,
    /// Credits for disputes, and cancelled blanks that were not bought.
    pub waived_fen: i64,
    /// Its current entry. For work, the bill has that, and this is only the setup of blanks that never came.
    pub posted: Option<Posted>,
    /// All its entries, so that a dispute follows it.
    pub entries: Vec<u64>,
}

impl Line {
    /// A line that the buyer pays in full.
    pub(crate) fn new(
        kind: LineKind,
        lot: BookingId,
        operation: u32,
        payee: Option<MemberId>,
        fen: i64,
    ) -> Line {
        Line {
            kind,
            lot,
            operation,
            subject: 0,
            payee,
            most_fen: fen,
            pay_fen: fen,
            minimum_fen: 0,
            is_kept: false,
            waived_fen: 0,
            posted: None,
            entries: Vec::new(),
        }
    }

    /// Whether it pays for a shared delivery that its own order has left. No piece of that order affects it.
    pub(crate) fn is_left_delivery(&self) -> bool {
        self.kind == LineKind::Delivery && self.is_kept
    }

    pub(crate) fn is_same(&self, other: &Line) -> bool {
        (self.kind, self.lot, self.subject, &self.payee)
            == (other.kind, other.lot, other.subject, &other.payee)
            && (self.operation == other.operation || !self.kind.is_work())
    }
}

/// What a member refunds of one kind for the pieces that were lost at its operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LossCredit {
    /// The kind.
    pub kind: LineKind,
    /// The lot.
    pub lot: BookingId,
    /// Index in the route.
    pub operation: u32,
    /// Who refunds it.
    pub member: MemberId,
    /// Its current entry.
    pub posted: Option<Posted>,
}

/// A booking's price.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PriceLines {
    /// Its lines. A remake's work and supplies use what the lost pieces have left of the others.
    pub lines: Vec<Line>,
    /// Refunds for lost pieces.
    pub credits: Vec<LossCredit>,
    /// The fixed prices in open counters.
    pub proposed: Vec<ProposedPrice>,
}

impl PriceLines {
    /// One lot's lines.
    pub fn of(&self, lot: BookingId) -> impl Iterator<Item = &Line> + Clone {
        self.lines.iter().filter(move |line| line.lot == lot)
    }

    /// The most that a lot's work costs the buyer.
    pub(crate) fn work_fen(&self, lot: BookingId) -> i64 {
        self.of(lot).filter(|line| line.kind.is_work()).map(|line| line.most_fen).sum()
    }
}

/// The sums of one amount of some lines, without those that are 0.
pub fn by_kind<'a>(
    lines: impl Iterator<Item = &'a Line>,
    amount: fn(&Line) -> i64,
) -> BTreeMap<LineKind, i64> {
    let mut sums = BTreeMap::new();
    for line in lines.filter(|line| amount(line) != 0) {
        *sums.entry(line.kind).or_default() += amount(line);
    }
    sums
}
