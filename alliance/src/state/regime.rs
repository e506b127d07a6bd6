//! The rule sets of formats up to 20, for replaying their logs.
//!
//! There, the policy had switches, and a booking kept the rules under which it was made. A pass or a
//! command that has two forms matches the [`Regime`], and calls the older form in `legacy`. A
//! difference of one condition inside a shared pass is a [`BookingRule`].
//!
//! From format 21 on, every question in this file has today's answer. Each function in a `legacy`
//! module asserts that the format is older.

use super::State;
use crate::base::features::Feature;
use crate::base::id::BookingId;
use crate::base::injected::is_gate_inverted;

/// How a booking is fulfilled and billed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Regime {
    /// Fair outcomes and price lines: every booking from format 21 on.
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
    fn has_one_rule_set(&self) -> bool {
        self.format >= Feature::OneRuleSet.since()
    }

    /// Begins every function in a `legacy` module.
    pub(crate) fn assert_replay(&self) {
        assert!(!self.has_one_rule_set(), "format {} has entered a rule of an earlier one", self.format);
    }

    /// Whether new bookings get travellers.
    pub(crate) fn has_fulfilment_rules(&self) -> bool {
        self.has_one_rule_set() || self.policy.fulfilment.is_some()
    }

    /// Whether new travellers get outcome records.
    pub(crate) fn has_fair_outcomes(&self) -> bool {
        self.has_one_rule_set() || self.ask_policy_switches().fair_outcomes
    }

    /// Whether new bookings get both.
    pub(crate) fn has_fair_policy(&self) -> bool {
        self.has_fulfilment_rules() && self.has_fair_outcomes()
    }

    /// Whether reserves follow the measured tail, breakdowns, and the promises kept and missed.
    pub(crate) fn has_adaptive_reserves(&self) -> bool {
        self.has_one_rule_set() || self.ask_policy_switches().adaptive_reserves
    }

    /// The most that overtime to save one booking's promise may cost.
    pub fn overtime_limit_fen(&self) -> i64 {
        match self.has_one_rule_set() {
            true => self.fulfilment_rules().overtime_limit_fen.into(),
            false => self.ask_policy_switches().overtime_limit_fen.into(),
        }
    }

    /// The regime of a lot's booking.
    #[cfg_attr(feature = "planted", track_caller)]
    pub(crate) fn regime(&self, lot: BookingId) -> Regime {
        if self.has_one_rule_set() {
            return Regime::Current;
        }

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
        self.has_one_rule_set() || rule.applies_to(self, lot) != is_gate_inverted()
    }
}
