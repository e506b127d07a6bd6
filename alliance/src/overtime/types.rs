//! The commands and rows of overtime.

use crate::base::id::{BookingId, MachineId, MemberId, OfferId};
use crate::base::window::Window;
use crate::capacity::offer::Offer;
use crate::capacity::registry::Machine;
use crate::capacity::zone::ZoneOffsets;
use crate::command::Command;

/// Most claims of one entry.
pub const CLAIMS_MAX: usize = 64;
/// A limit that keeps sums of premiums from overflowing.
const PREMIUM_MAX_FEN: u128 = 10_000_000_000;

/// What makes an offer overtime.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OvertimeTerms {
    /// The premium, basis points of the machine's run rate.
    pub premium_bp: u32,
    /// The plant's late own orders may use it.
    pub for_own_orders: bool,
}

/// Creates an offer of overtime.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LendOvertime {
    /// Its times and notice.
    pub offer: Offer,
    /// The plant's time zone.
    pub zone: ZoneOffsets,
    /// Its terms.
    pub terms: OvertimeTerms,
}

/// Overtime that an entry asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Claim {
    /// The machine.
    pub machine: MachineId,
    /// The time to staff.
    pub window: Window,
}

/// A booking, an amendment or a repair, with the overtime and the sub-lots that it needs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlanChange {
    /// A `Book`, a `CommitPlan` that repairs, or since format 19 an `Arrange`.
    pub command: Command,
    /// The overtime.
    pub claims: Vec<Claim>,
    /// For a repair: the lot whose promise it saves.
    pub rescued: Option<BookingId>,
    /// The pieces of each new lot that the repair takes out of that one. Since format 19.
    pub sub_lots: Vec<i64>,
    /// The repair has timed whole queues, own work included, and has no overtime or new lots. Since format 19.
    pub times_queues: bool,
}

/// The terms of a stored offer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OvertimeOffer {
    /// The offer.
    pub offer: OfferId,
    /// Its terms.
    pub terms: OvertimeTerms,
}

/// Continuous overtime on the same terms, such as one evening.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Period {
    /// When.
    pub window: Window,
    /// The notice that it needs, seconds.
    pub notice_s: i64,
    /// Its terms.
    pub terms: OvertimeTerms,
}

impl Period {
    /// The premium for all of it.
    pub fn premium_fen(&self, machine: &Machine) -> i64 {
        let product = self.window.length() as u128
            * machine.rate_fen_per_hour as u128
            * u128::from(self.terms.premium_bp);
        product.div_ceil(3600 * 10_000).min(PREMIUM_MAX_FEN) as i64
    }

    /// The last second at which it can be bought or dropped.
    pub fn firm_at(&self) -> i64 {
        self.window.start - self.notice_s
    }
}

/// The overtime that a machine's offers come to, bought or not.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Supply {
    /// The machine.
    pub machine: MachineId,
    /// Sorted and disjoint.
    pub periods: Vec<Period>,
}

/// Who bears a premium.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Payer {
    /// The booking's buyer.
    Buyer,
    /// The member that caused a delay. If it works the overtime itself, nothing is posted.
    Member(MemberId),
    /// The alliance.
    Alliance,
}

/// Overtime that was bought.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Call {
    /// The machine.
    pub machine: MachineId,
    /// The time to staff.
    pub window: Window,
    /// It is firm after this time.
    pub firm_at: i64,
    /// The premium, at the rate of the time of purchase.
    pub fen: i64,
    /// The lot that uses it, or last did.
    pub lot: BookingId,
    /// Index in that lot's route.
    pub operation: u32,
    /// Who bears the premium.
    pub payer: Payer,
    /// A repair bought it.
    pub is_rescue: bool,
    /// The premium is posted.
    pub is_settled: bool,
    /// The part of a repair's premium that the buyer had accepted for other overtime. Since format 19.
    pub buyers_fen: i64,
    /// The last count that was reported before it began. Since format 19.
    pub pieces_before: u32,
}

impl Call {
    /// What the buyer bears of it.
    pub fn charged_fen(&self) -> i64 {
        if self.payer == Payer::Buyer { self.fen } else { self.buyers_fen }
    }
}

/// A booking's overtime.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OvertimePurchase {
    /// The booking.
    pub booking: BookingId,
    /// The premium that the buyer has accepted, on top of its lots' prices.
    pub agreed_fen: i64,
    /// In the order of purchase.
    pub calls: Vec<Call>,
}
