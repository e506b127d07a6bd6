//! The rules that depend on the storage format, by name.
//!
//! A log must replay by the rules under which it was written. Code asks `state.has(Feature::X)`,
//! or refuses a new command with `state.require(Feature::X, ..)`, and never compares formats.
//! What applies without a feature is in its subject's `legacy` module, unless it is one expression.
//!
//! A new rule applies to every booking that it can apply to, from the entry that raises the
//! format. It adds no policy switch.

use crate::base::format::Format;
use crate::base::injected::is_gate_inverted;

macro_rules! features {
    ($($format:ident { $($(#[$doc:meta])* $name:ident,)* })*) => {
        /// A rule that applies from some format on.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum Feature {
            $($($(#[$doc])* $name,)*)*
        }

        impl Feature {
            /// The first format that has it.
            #[inline]
            pub const fn since(self) -> Format {
                match self {
                    $($(Feature::$name => Format::$format,)*)*
                }
            }
        }
    };
}

features! {
    V15 {
        /// A member has a limited number of plants, and a plant of machines.
        RegistryLimits,
        /// Each caller has a quota for large idempotency records.
        IdempotencyQuota,
        /// A late report is counted in the time that it describes.
        LateUsageReports,
        /// Cancelling keeps the pieces and the time of running work.
        CancelledWorkKept,
        /// The state hash covers the revision of the last upgrade.
        FormatSinceHashed,
    }

    V16 {
        /// Orders can be split, amended, remade or accepted short, and can move other work.
        SubLots,
        /// Orders have details, waits, pause rules and finer times.
        OrderDetails,
        /// Materials and machine classes come from a catalogue. Before, texts had to be equal.
        Catalogue,
        /// A machine needs no setup families, and can have any setup rate.
        FlexibleSetups,
        /// Calendars, blocks, machine imports, standing offers and a notice for each offer.
        PlantCalendars,
        /// An offer's id is unique within its member, not within the alliance.
        OfferIdsByMember,
        /// People can report work.
        ManualReports,
        /// Commercial terms, bills and the audit log.
        Ledger,
        /// Sign-in, buyer companies and join tokens.
        People,
        /// The operator's webhooks.
        Webhooks,
    }

    V17 {
        /// A stored text has its message id and arguments.
        TypedMessages,
        /// The standard catalogue includes its second file.
        LargerCatalogue,
        /// Orders have options, part numbers, lines, round stock and NC programs.
        OrderOptions,
        /// Saved import mappings and order lists.
        Documents,
        /// Jobs, transfers and hourly slots.
        Fulfilment,
        /// Part libraries and enquiries.
        PartLibrary,
        /// Roles, token issuers, two-step sign-in and suspended companies.
        CompanyAccess,
        /// The audit log records who changed what.
        ChangeLog,
        /// Hearings, payment details, due dates and set-offs.
        Accounting,
        /// A credit leaves the right VAT on what remains of its charge.
        ExactCreditVat,
        /// A dispute applies to the entry that has replaced its charge.
        DisputesTrackCharges,
        /// The evidence of interrupted work shows the pieces that were made.
        InterruptedPieces,
        /// Cancelling its running work makes a machine without an agent idle.
        IdleAfterCancelling,
        /// An amendment is refused if its booking changed during the search.
        AmendmentConflicts,
        /// Plans and demand have stored histories.
        Histories,
    }

    V18 {
        /// Members' own orders.
        OwnWork,
        /// The policy can turn on fair outcomes.
        FairOutcomes,
        /// Overtime for one lot.
        Overtime,
        /// Price lists for material, outside steps and delivery.
        Supplies,
        /// Baskets and numbered quotations.
        Quotations,
        /// The alliance and buyers have holidays.
        Holidays,
        /// Members have VAT rates, and adjustments for earlier months.
        MemberVat,
        /// CAD files and archives can be attached.
        CadFiles,
        /// Drawings and backups are copied to other nodes.
        FileCopies,
        /// A plant is saved with its site in one step.
        PlantForm,
        /// A message is unread until the other side opens it.
        UnreadMessages,
        /// An hourly slot can be extended.
        SlotExtensions,
        /// A slot is not charged while other work has its machine.
        SlotOccupants,
        /// A breakdown is not deducted for hours in which the work pauses anyway.
        OutagesInOpenTime,
    }

    V19 {
        /// A new booking gets an agreement, with price lines under fair outcomes.
        Agreements,
        /// A plant can state a price per piece.
        FixedPrices,
        /// Purchases, with unique references, larger quotas and one alert for all parts.
        Purchases,
        /// An enquiry can leave the blank to the plant.
        PlantsChooseBlanks,
        /// A buyer is told when the last answer to an enquiry expires.
        AnswerExpiry,
        /// Parts with a model get an estimate.
        PriceIndications,
        /// Overtime combines with sub-lots, moves and amendments.
        CombinedOvertime,
        /// Running work follows counts and the clock, and a repair retimes whole queues.
        FloorTracking,
        /// The second of two starts within a minute ends the first.
        StartsWithinTick,
        /// A count is recorded as measured, entered or assumed.
        CountSources,
        /// The refusals of agents' events are replicated.
        StoredRefusals,
        /// Each company has a feed of events.
        EventFeeds,
        /// The audit log has details beside its entries.
        Annotations,
        /// The time to answer a dispute follows the plant's holidays.
        PlantHearingHours,
        /// Damages, backdated sending, late pieces and wanted remedies.
        Claims,
        /// The timeline's fair steps are recorded by name.
        NamedSteps,
        /// New dates or drawings let a plant that has declined be asked again.
        NewDatesAskAgain,
        /// An amendment closes the transfers to operations that it removes.
        AmendedRoutes,
        /// A plant can have its own import mapping.
        PlantMappings,
        /// Own work has tools, splits, holds, interruptions, overtime and vendors' states.
        OwnShopModel,
        /// An import keeps the planner's edits, the sequence and reported progress.
        OwnImportsMerge,
        /// Assumed progress survives edits, and never overlaps a reported step.
        OwnAssumedProgress,
        /// Edits at different plants of a member do not conflict.
        OwnPlantRevisions,
        /// A member is alerted when the leader's replan makes an order late.
        OwnReplanAlerts,
        /// A booking for an own order is linked in the same entry.
        OwnPurchaseLinks,
        /// Pool work retimes only the own work that it reaches.
        OwnLocalRetiming,
    }

    V20 {
        /// An own step that is set up is finished, and planned pool work waits for it.
        OwnStepsFinish,
        /// A buyer can cancel until the agreed start, whatever earlier one the plan offers.
        CancelUntilAgreedStart,
        /// An own order has no date while a booking that it waits for has no plant.
        OwnOrdersFollowBookings,
        /// An hourly slot returns to its booked time when its machine is free again.
        SlotsReturn,
        /// A plant that accepts a job by its standing rule orders the material at once.
        RulesOrderMaterial,
        /// A firm price binds at once, and whoever causes a loss pays for outlays and setups.
        CausesPay,
        /// A plant earns at most its agreed pay, and a counter raises the maximum only as needed.
        SeparateAmounts,
        /// An amendment moves a promise only as far as needed, and more work costs no fee.
        ChangesKeepAgreement,
        /// With delivery, parts are payable and a promise is decided when they are sent.
        DeliveryDecides,
        /// Own steps make only the pieces that they have received, and nothing while their machine is down.
        OwnPieces,
        /// A company is warned before one of its tokens expires.
        TokenWarnings,
        /// An answer has a lead time and can leave steps open. Enquiries have messages, and parts a last price.
        LeadTimes,
        /// The leader stores bid prices for machine time.
        BidPrices,
    }

    V21 {
        /// Every booking, hold and slot follows the same rules, which the policy cannot turn off.
        OneRuleSet,
        /// Every command and table has its own place in entries and snapshots. Before, some travelled as documents.
        FlatLayout,
        /// A Feishu channel has its own kind. Before, its URL told.
        FeishuKind,
        /// A reported reason never counts as one of the state machine's own causes.
        ReportedCauses,
        /// After a cancellation during an operation, its plant returns only the pieces that it has had.
        ReturnsHeldPieces,
        /// An amendment of made work that changes its dates or limits is refused. Before, those changes were dropped.
        MadeWorkKeepsTerms,
        /// A member is paid for its trip to the operation that loses a whole lot.
        LostLotsPayTrips,
        /// Pool work can pause and resume, and a start of other work pauses it. Before, it counted as over.
        JobPauses,
        /// One function gives the time that an operation was worked, and tallies count own work.
        WorkedTime,
    }
}

impl Format {
    /// Whether a feature applies in this format.
    #[inline]
    #[cfg_attr(feature = "planted", track_caller)]
    pub fn has(self, feature: Feature) -> bool {
        (self >= feature.since()) != is_gate_inverted()
    }

    /// Whether an upgrade `from` an older format to this one adds a feature.
    #[cfg_attr(feature = "planted", track_caller)]
    pub(crate) fn adds(self, feature: Feature, from: Format) -> bool {
        (from < feature.since() && feature.since() <= self) != is_gate_inverted()
    }
}
