//! Which rules a booking follows.
//!
//! Up to format 19, a booking kept the rules under which it was made, and its records show which
//! those are. A pass or a command that has two forms matches the [`Regime`] where it begins, and
//! calls the older form in `legacy`. A difference of one condition inside a shared pass is a
//! [`BookingRule`]. Both lists are closed: a new rule is a `Feature`, and applies to every booking.

use super::State;
use crate::base::id::BookingId;
use crate::base::injected::is_gate_inverted;

/// How a booking is fulfilled and billed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Regime {
    /// Fair outcomes and price lines: every new order under the recommended policy.
    Current,
    /// Price lines without fair outcomes: a hold, or one confirmed after they were turned off.
    LinesOnly,
    /// Fair outcomes without price lines: booked in format 18, or before they were turned on.
    FairOnly,
    /// Neither: an hourly slot, or a booking of an alliance without fair outcomes.
    Basic,
}

impl Regime {
    pub(crate) fn has_fair_outcomes(self) -> bool {
        matches!(self, Regime::Current | Regime::FairOnly)
    }
}

macro_rules! booking_rules {
    ($($record:ident { $($(#[$doc:meta])* $name:ident,)* })*) => {
        /// A rule of today that some bookings lack.
        #[derive(Clone, Copy, Debug)]
        pub(crate) enum BookingRule {
            $($($(#[$doc])* $name,)*)*
        }

        impl BookingRule {
            fn applies_to(self, state: &State, lot: BookingId) -> bool {
                match self {
                    $($(BookingRule::$name)|* => state.$record(lot).is_some(),)*
                }
            }
        }
    };
}

// Each rule applies to the bookings that have the record under which it is listed.
booking_rules! {
    outcome_record {
        /// A remake is made as soon as possible, with no new first article.
        UrgentRemakes,
        /// The buyer's deadlines count its own working time.
        BuyerWorkingTime,
        /// An implausibly short time is no measurement.
        MinimumDuration,
        /// A member that gives work up earns no more by getting it back.
        PayLimits,
        /// Time that an exclusion frees is charged if the buyer later cancels.
        DeferredFees,
        /// An operator is alerted only to a dispute that the parties have escalated.
        EscalatedDisputes,
    }

    agreement {
        /// A counter or an amendment that adds no delay keeps the agreed promise.
        KeepsPromise,
        /// An amendment to less work stays on its machines.
        AmendsInPlace,
        /// An amendment keeps who caused a delay, and who pays for a stand-in.
        KeepsLiability,
        /// A move to a plant without a delivery rate keeps the agreed one.
        KeepsDeliveryRate,
        /// A repair can divide a displaced lot.
        SplitsInRepair,
    }

    price_lines {
        /// Supplies are price lines, and no part of an operation's charge.
        SupplyLines,
        /// One-off costs are price lines, within the maximum price.
        OneOffLines,
        /// Overtime is a price line, and a repair can spend what is left of it.
        OvertimeLines,
        /// A counter can state a price per piece.
        FixedPrices,
        /// A time that a person has entered is paid, down to a minimum.
        PaysEnteredTime,
        /// The buyer pays for the blanks that a plant has bought.
        PaysBoughtBlanks,
        /// Other orders of its purchase can join its delivery.
        SharedDelivery,
        /// A remake is owed until it is booked, and can be recalled until it starts.
        OwedRemakes,
        /// A corrected count also corrects the next job.
        LatePieces,
        /// The parties can make claims against each other, such as for damages.
        Claims,
        /// A job can be stopped despite missing reports or a disputed count.
        StopsAnyRunningJob,
        /// A plant that puts the promise at risk loses its one-off cost if the buyer cancels.
        WaivesOneOffs,
    }
}

impl State {
    /// The regime of a lot's booking.
    #[cfg_attr(feature = "planted", track_caller)]
    pub(crate) fn regime(&self, lot: BookingId) -> Regime {
        let is_inverted = is_gate_inverted();
        let is_fair = self.outcome_record(lot).is_some() != is_inverted;
        let has_lines = self.price_lines(lot).is_some() != is_inverted;

        match (is_fair, has_lines) {
            (true, true) => Regime::Current,
            (false, true) => Regime::LinesOnly,
            (true, false) => Regime::FairOnly,
            (false, false) => Regime::Basic,
        }
    }

    /// Whether a rule applies to a lot's booking.
    #[cfg_attr(feature = "planted", track_caller)]
    pub(crate) fn applies(&self, rule: BookingRule, lot: BookingId) -> bool {
        rule.applies_to(self, lot) != is_gate_inverted()
    }
}
