//! What the ledger remembers of a booking while its charges can still change.

use super::{Item, Promised, Source, Split, share};
use crate::base::id::{MachineId, MemberId};
use crate::base::window::{LATEST, Window, Windows};
pub use crate::orders::amounts::Posted;
use crate::orders::price::div_up;
use crate::shopfloor::totals::DAY_S;
use crate::shopfloor::worked::Outages;

/// How long a closed booking's charges follow reports and corrections, seconds. After that, only a dispute changes them.
pub const CORRECTABLE_S: i64 = 45 * DAY_S;

/// A machine and its member.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Owner {
    /// The machine.
    pub machine: MachineId,
    /// The member.
    pub member: MemberId,
}

/// An operation's rates, fixed when it is placed on a machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rates {
    /// Where it is placed.
    pub owner: Owner,
    /// It is a five-axis machine.
    pub five_axis: bool,
    /// The setup rate.
    pub setup_fen_per_hour: i64,
    /// The run rate.
    pub run_fen_per_hour: i64,
}

impl Rates {
    pub(super) fn metered_fen(&self, usage: &Usage) -> i64 {
        div_up(usage.setup_s * self.setup_fen_per_hour, 3600)
            + div_up(usage.run_s * self.run_fen_per_hour, 3600)
    }
}

/// The chargeable time of a finished operation.
#[derive(Clone, Debug, PartialEq, Eq, Copy)]
pub struct Usage {
    /// Where it comes from.
    pub source: Source,
    /// Setup time.
    pub setup_s: i64,
    /// Run time.
    pub run_s: i64,
    /// Time that is not charged.
    pub excluded_s: i64,
}

/// The charge for one operation or trip.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct Charge {
    /// Its price as placed, which is its weight in the lot's promise.
    pub quoted_fen: i64,
    /// Once finished: its amount if the whole lot is delivered.
    pub full_fen: Option<i64>,
    /// Once finished: its share of the promise at that time, which also caps a correction.
    pub allowance_fen: i64,
    /// Credits for disputes, which also reduce a replacement.
    pub waived_fen: i64,
    /// Its current entry.
    pub posted: Option<Posted>,
}

impl Charge {
    /// Its amount for some of a lot's pieces, before credits for disputes.
    pub(super) fn fen_for(&self, pieces: i64, quantity: i64) -> i64 {
        share(self.full_fen.unwrap_or(0), pieces, quantity)
    }
}

/// One operation.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct Work {
    /// None until it has had a place.
    pub rates: Option<Rates>,
    /// Start of a breakdown during it, seconds since the Unix epoch; 0 for none.
    pub down_since: i64,
    /// Earlier breakdowns during it that are not in `outages`, seconds.
    pub down_s: i64,
    /// The breakdowns during it that are over. Since format 21, and never for a slot.
    pub outages: Vec<Window>,
    /// Its agent reported a gap in telemetry.
    pub has_gap: bool,
    /// None until it is finished.
    pub usage: Option<Usage>,
    /// The charge for its time.
    pub machining: Charge,
    /// The charge for the trip to its plant.
    pub trip: Charge,
    /// What its member pays for the earlier work on the pieces that it scrapped.
    pub scrap_credit: Option<Posted>,
}

impl Work {
    /// Its breakdowns, the present one included.
    pub(crate) fn all_outages(&self) -> Outages {
        let present = (self.down_since != 0).then_some(Window::new(self.down_since, LATEST));

        Outages { windows: self.outages.iter().copied().chain(present).collect(), earlier_s: self.down_s }
    }

    /// Forgets what happened during an earlier attempt.
    pub(super) fn start_again(&mut self) {
        (self.down_since, self.down_s, self.has_gap) = (0, 0, false);
        self.outages.clear();
    }
}

/// The trip to an operation that has not finished.
pub(crate) struct UnchargedTrip {
    pub(crate) operation: u32,
    /// Its price, with VAT.
    pub(crate) fen: i64,
}

/// One lot.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LotBill {
    /// One per operation.
    pub works: Vec<Work>,
}

impl LotBill {
    /// The charges for machining and transport, less credits for scrap.
    pub(super) fn charged(&self) -> Split {
        let posted =
            self.works.iter().flat_map(|work| [work.machining.posted, work.trip.posted, work.scrap_credit]);
        posted.flatten().fold(Split::default(), |sum, posted| sum + posted.split)
    }

    pub(super) fn charges(&self) -> impl Iterator<Item = &Charge> {
        self.works.iter().flat_map(|work| [&work.machining, &work.trip])
    }

    /// The most that an unfinished charge may take: its share of what finished ones have left of `budget_fen`. So one member's
    /// overrun never reduces the pay of the next.
    pub(super) fn allowance_fen(&self, charge: &Charge, budget_fen: i64) -> i64 {
        let taken: i64 = self.charges().filter_map(|charge| charge.full_fen).sum();
        let unfinished = self.charges().filter(|charge| charge.full_fen.is_none());
        share(
            (budget_fen - taken).max(0),
            charge.quoted_fen,
            unfinished.map(|charge| charge.quoted_fen).sum(),
        )
    }

    /// The most that an operation earns: its own price, and what its member's earlier operations have
    /// left of theirs. What others leave of the buyer's maximum is not the member's.
    pub(super) fn agreed_pay_fen(&self, k: usize) -> i64 {
        let member = |work: &Work| work.rates.as_ref().map(|rates| rates.owner.member.clone());
        let own = self.works[..k].iter().filter(|work| member(work) == member(&self.works[k]));
        let left_fen: i64 =
            own.filter_map(|work| Some(work.machining.quoted_fen - work.machining.full_fen?)).sum();

        self.works[k].machining.quoted_fen + left_fen.max(0)
    }

    /// The part of `budget_fen` that is neither charged nor the share of an unfinished charge.
    pub(super) fn spare_fen(&self, budget_fen: i64) -> i64 {
        let quoted_fen = self.charges().map(|charge| charge.quoted_fen).sum();
        let claim = |charge: &Charge| {
            charge.full_fen.unwrap_or_else(|| share(budget_fen, charge.quoted_fen, quoted_fen))
        };
        (budget_fen - self.charges().map(claim).sum::<i64>()).max(0)
    }
}

/// A promise that was already broken when an amendment replaced it.
#[derive(Clone, Debug, PartialEq, Eq, Copy)]
pub struct BrokenPromise {
    /// Its time, seconds since the Unix epoch.
    pub by: i64,
    /// Its price.
    pub price_fen: i64,
    /// The delay that was expected without the amendment.
    pub late_s: i64,
}

/// The charges of one booking.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Bill {
    /// Its promise.
    pub promise: Promised,
    /// The promise is in the audit log.
    pub is_logged: bool,
    /// One per lot.
    pub lots: Vec<LotBill>,
    /// Cancellation fees, before refunds.
    pub cancellation_fen: i64,
    /// While it is open: the part of the promise that is not charged yet.
    pub committed_fen: i64,
    /// Where the disturbance happened that made it late.
    pub delayed_by: Option<Owner>,
    /// The credit for that.
    pub late_credit: Option<Posted>,
    /// An earlier promise that still earns that credit.
    pub broken: Option<BrokenPromise>,
    /// When this bill is dropped, seconds since the Unix epoch; 0 while work may follow.
    pub final_at: i64,
}

impl Bill {
    /// The charges for machining and transport, less credits for scrap.
    pub fn charged_fen(&self) -> i64 {
        self.charged().gross_fen
    }

    pub(super) fn charged(&self) -> Split {
        self.lots.iter().fold(Split::default(), |sum, lot| sum + lot.charged())
    }

    pub(super) fn work_mut(&mut self, lot: u32, operation: u32) -> Option<&mut Work> {
        self.lots.get_mut(lot as usize)?.works.get_mut(operation as usize)
    }
}

/// Freed time for which a fee was charged.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Slot {
    /// The fee's entry.
    pub entry: u64,
    /// What that was for.
    pub item: Item,
    /// The end of the time, seconds since the Unix epoch.
    pub end: i64,
    /// The parts that are not booked again.
    pub unsold: Vec<Window>,
    /// The fee that is not returned.
    pub left: Split,
    /// The last booking before the cancellation; only later ones are new sales.
    pub bookings_given: u64,
}

impl Slot {
    /// Takes `time` out of the unsold parts. Returns the seconds taken, and those that were unsold before.
    pub(super) fn sell(&mut self, time: Window) -> (i64, i64) {
        let before = Windows::union(self.unsold.drain(..));
        let after = before.without([time]);
        self.unsold.extend(after.iter());
        (before.total() - after.total(), before.total())
    }
}
