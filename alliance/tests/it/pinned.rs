//! The inputs to replay that no log entry carries: the default policy, and the limits that decide what an entry does.
//!
//! If one of these tests fails, a released format's log would replay differently. Keep the old value below a new gate.

mod modules {
    pub(super) use millpool_alliance::people::join;
    pub(super) use millpool_alliance::*;
}

use crate::scenes::build::*;
use crate::scenes::in_format;
use millpool_alliance::calendar::CalendarDay;
use millpool_alliance::command::{Caller, Command};
use millpool_alliance::details::Details;
use millpool_alliance::format::Format;
use millpool_alliance::fulfilment::{PolicyChange, PolicySwitches, Position, Rules};
use millpool_alliance::holidays::{Holidays, PutHolidays};
use millpool_alliance::id::{MemberId, PlantId};
use millpool_alliance::internals::UNTOLD;
use millpool_alliance::ledger::Account;
use millpool_alliance::ledger::vat::PutVatProfile;
use millpool_alliance::order::{Objective, Order};
use millpool_alliance::overtime::OvertimeTerms;
use millpool_alliance::own::{Link, MachineSettings, OwnChange, OwnOrder, OwnStep, Priority, Tool};
use millpool_alliance::refusal::Reason;
use millpool_alliance::registry::{
    GridFactor, Machine, MachineClass, Member, Plant, Policy, Role, TransportTariff,
};
use millpool_alliance::state::State;
use millpool_alliance::supplies::{PlantPrices, PriceList, SupplyRate};
use std::collections::BTreeSet;
use std::sync::Arc;

/// One that every released format accepts.
fn plain_policy() -> Policy {
    Policy { fulfilment: None, ..policy() }
}

/// The formats whose rules can no longer change.
const RELEASED: [Format; 8] =
    [UNTOLD, Format::V14, Format::V15, Format::V16, Format::V17, Format::V18, Format::V19, Format::V20];
const BEFORE_16: &[Format] = RELEASED.split_at(3).0;
const SINCE_16: &[Format] = RELEASED.split_at(3).1;
const SINCE_17: &[Format] = RELEASED.split_at(4).1;
const SINCE_18: &[Format] = RELEASED.split_at(5).1;
const SINCE_19: &[Format] = RELEASED.split_at(6).1;

#[test]
fn every_format_before_the_newest_is_pinned() {
    assert!(Format::ALL.iter().all(|format| *format == Format::NEWEST || RELEASED.contains(format)));
}

/// Every log starts from this policy, whatever its format. A new default needs a log entry that sets it.
#[test]
fn the_initial_policy_never_changes() {
    let state = State::default();
    let policy = state.policy();
    assert_eq!(
        [
            policy.freeze_s,
            policy.lead_s,
            policy.promise_slack_s,
            policy.quote_valid_s,
            policy.request_id_keep_s
        ],
        [7200, 1800, 14_400, 600, 86_400]
    );
    assert_eq!([policy.tardiness_fen_per_minute, policy.holds_max_per_buyer], [50, 20]);
    assert_eq!([policy.history_keep_s, policy.day_start_s, policy.shift_s], [0, 0, 0]);
    assert_eq!(
        policy.transport,
        TransportTariff { base_s: 1800, s_per_km: 90, base_fen: 3000, fen_per_km: 350, g_per_km: 250 }
    );
    let factors: Vec<_> = policy.grid_factors.iter().map(|f| (&*f.region, f.year, f.mg_per_kwh)).collect();
    assert_eq!(factors, [("CN-CQ", 2021, 474_300), ("CN-CQ", 2022, 522_700)]);
    assert_eq!((&policy.commercial, policy.commercial.offset_s()), (&Default::default(), 8 * 3600));
}

macro_rules! pinned {
    ($($module:ident { $($name:ident = $value:expr),* $(,)? })*) => {$($(
        assert_eq!(modules::$module::$name, $value, "{}::{}", stringify!($module), stringify!($name));
    )*)*};
}

/// Compares constants with their definitions in the source, because most are private to their modules.
macro_rules! defined {
    ($($file:literal { $($name:ident = $value:expr),* $(,)? })*) => {$($(
        let source = include_str!(concat!("../../src/", $file));
        let found = definition(source, stringify!($name)).map(without_spaces);
        assert_eq!(found, Some(without_spaces(stringify!($value))), "{} in {}", stringify!($name), $file);
    )*)*};
}

fn definition<'a>(source: &'a str, name: &str) -> Option<&'a str> {
    source.split_once(&format!("const {name}:"))?.1.split_once('=')?.1.split(';').next()
}

/// Also drops a list's trailing comma.
fn without_spaces(text: &str) -> String {
    text.split_whitespace().collect::<String>().replace(",]", "]")
}

#[test]
fn the_named_limits_of_released_formats_never_change() {
    pinned! {
        usage { LATE_MAX_S = 2 * DAY, STRETCHES_MAX = 1024 }
        idempotency { ANSWERS_MAX = 500_000, LARGE_BYTES_MAX = 128 << 20, REQUEST_ID_LENGTH_MAX = 100 }
        booking { DISTURBANCES_MAX = 32, PLANTS_LEFT_MAX = 8 }
        rescheduling { PUT_OFF_MAX_S = HOUR }
        id { ID_LENGTH_MAX = 40 }
        internals { SMALL_BYTES = 4096 }
        lending { GRID_MAX_M = 10_000_000, PLANTS_MAX = 100, MACHINES_MAX = 1000, OFFERS_STANDING_MAX = 64 }
        offer { OFFER_SPAN_MAX_S = 92 * DAY + 2 * HOUR, OFFER_WINDOWS_MAX = 512, NOTICE_MAX_S = 31 * DAY }
        order { ROUTE_MAX = 16, QUANTITY_MAX = 1_000_000, OPERATION_MAX_S = 30 * DAY, AHEAD_MAX_S = 366 * DAY }
        program { PROGRAM_BYTES_MAX = 32 << 20, FILE_NAME_LENGTH_MAX = 64 }
        progress {
            DOWN_UNKNOWN_S = 8 * HOUR, OVERRUN_GRACE_S = MINUTE, EVENTS_MAX = 256, MEASURED_MAX_S = 366 * DAY,
            ENERGY_MAX_WH = 1_000_000_000_000, REASON_LENGTH_MAX = 200,
        }
        registry {
            RATE_MAX_FEN_PER_HOUR = 100_000_000, SETUP_FAMILIES_MAX = 128, CAPABILITIES_MAX = 32, CHANGEOVER_MAX_S = DAY,
        }
        remote {
            SESSIONS_MAX = 64, COMMANDS_MAX = 200, COMMANDS_SAFE_EXTRA = 56, VALID_MAX_S = 30, PROGRAM_LENGTH_MAX = 200,
            WORDS_LENGTH_MAX = 500, INTERLOCKS_MAX = 16, CONSENT_MAX_S = 8 * HOUR, OVERTIME_S = HOUR,
        }
        retention {
            BOOKINGS_OPEN_MAX = 100_000, BOOKINGS_OVER_MAX = 300_000, NOTHING_KEEP_S = DAY, FORGOTTEN_MAX = 256,
            OFFERS_OVER_MAX = 256, HISTORY_KEEP_MIN_S = MINUTE, HISTORY_KEEP_MAX_S = 3660 * DAY,
        }
        rules { HOLD_MAX_S = DAY, MOVES_MAX = 4000 }
        state { OUTBOXES_MAX = 8 }
        totals {
            SHIFT_S = 8 * HOUR, SHIFTS_KEEP_S = 35 * DAY, DAYS_KEEP_S = 400 * DAY, SHIFT_MIN_S = HOUR, COUNT_MAX = 1 << 53,
        }
        window { TICK_S = MINUTE, STAYS_S = 15 * MINUTE, LATEST = 253_402_300_799 }
    }
    defined! {
        "schedule/rescheduling.rs" { TOLD_WITHIN_S = 86_400 }
        "shopfloor/usage.rs" { PIECES_TIMES_MAX = 100, FORGOTTEN_MAX = 16 }
        "shopfloor/in_progress.rs" { TOLD_OF_S = 20 * 60 }
    }
}

#[test]
fn the_named_limits_of_format_16_never_change() {
    pinned! {
        arrange { ALL_LOTS_MAX = 64 }
        calendar { CALENDAR_DAYS_MAX = 1000, BLOCKS_MAX = 256 }
        catalogue { ITEMS_MAX = 2000, NAMES_MAX = 5000, LINEAGE_MAX = 4, NAME_LENGTH_MAX = 40 }
        details { DRAWINGS_MAX = 10, DRAWING_BYTES_MAX = 100 << 20 }
        import { IMPORT_ROWS_MAX = 1000, IMPORTED_OFFER = "imported" }
        join { JOIN_VALID_MAX_S = 30 * DAY, AGENT_TOKEN_S = 400 * DAY }
        ledger { CORRECTABLE_S = 45 * DAY, WHOLE_BP = 10_000, AMOUNT_MAX_FEN = 1_000_000_000_000 }
        ledger { SEGMENT_RECORDS = 1024 }
        notifications { WEBHOOKS_MAX = 100, NOTIFICATIONS_MAX = 50_000 }
        offer { STANDING_REACH_S = 92 * DAY, WEEKLY_SHIFTS_MAX = 70 }
        order { LOTS_MAX = 32, WAIT_MAX_S = 90 * DAY }
        people { PEOPLE_MAX = 50_000, APPLICATIONS_MAX = 200, SESSIONS_MAX = 20 }
    }
    defined! {
        "ledger/rules/cancellation.rs" { FREE_SHIFT_S = 3600 }
        "ledger/rules/disputes.rs" { OPEN_DISPUTES_MAX = 100 }
        "ledger/rules/mod.rs" { NOTE_LENGTH_MAX = 500 }
        "ledger/rules/upgrade.rs" { EARLIER_MAX = 500 }
        "capacity/commercial.rs" { CREDIT_LIMITS_MAX = 2000 }
    }
}

#[test]
fn the_constants_of_format_17_never_change() {
    defined! {
        "base/stored_text.rs" { SIZE_MAX = 2048 }
        "documents/mod.rs" { DOCUMENT_BYTES_MAX = 200 << 10 }
        "documents/rules.rs" { DOCUMENTS_MAX = 4096, PART_MAX = 127 }
        "fulfilment/rules/acts.rs" {
            TEXT_LENGTH_MAX = 500, FILES_MAX = 6, MESSAGES_MAX = 100, MESSAGE_BYTES_MAX = 16 << 20,
        }
        "fulfilment/rules/companies.rs" { CHANNELS_MAX = 8, ALERTS_MAX = 1000 }
        "fulfilment/rules/counters.rs" { ONE_OFF_MAX_FEN = 1_000_000_000, OVERRUN_MIN_BP = 2000 }
        "fulfilment/rules/jobs.rs" { MATERIAL_MISSED_MAX = 3 }
        "fulfilment/rules/placement.rs" { SEARCHED_MAX = 200 }
        "fulfilment/rules/reconcile.rs" {
            PLAIN_EVENTS_MAX = 200, ENDED_JOBS_MAX = 64, REVISIONS_MAX = 20, READERS_MAX = 500,
            RECEIVED_PER_LOT_MAX = 64,
        }
        "fulfilment/rules/reports.rs" { HELD_MAX = 8 }
        "fulfilment/rules/slot_booking.rs" { SEARCH_MAX_S = 31 * DAY_S, MACHINES_MAX = 100, NO_MATERIAL = "-" }
        "fulfilment/rules/timeouts.rs" { EXPIRED_MAX = 256, ENDED_BEFORE_GIVING_UP = 5 }
        "fulfilment/slot.rs" { SLOT_STEP_S = 1800, SLOT_MAX_S = 86_400 }
        "orders/options.rs" { MEMBERS_MAX = 200 }
        "capacity/operating_rules.rs" {
            HOUR_S = 3600, DAY_S = 24 * HOUR_S, DEGREE_M = 111_195, WORKING_MAX_S = 200 * HOUR_S,
        }
        "fulfilment/traveller.rs" { OVERHEAD = 128 }
        "learning/estimate.rs" {
            PART_PRIOR_WEIGHT = 2, BUYER_PRIOR_WEIGHT = 5, MACHINE_PRIOR_WEIGHT = 15, SPREAD_PRIOR_WEIGHT = 20,
            STEP_PERMILLE = 50, PLANNED_MAX_PERMILLE = 3000,
        }
        "learning/observe.rs" { PART_SERIES_MAX = 2000, POOL_BUYERS_MIN = 4, POOL_SAMPLES_MIN = 3 }
        "learning/record.rs" { HOURS_KEEP_DAYS = 92, PROMISE_DAYS_MAX = 732, PLANS_MAX = 1000 }
        "learning/series.rs" { ONE = 1000, OUTLIER_FACTOR = 4 }
        "learning/tables.rs" { CURSOR = 0 }
        "changelog/facts.rs" { VALUE_LENGTH_MAX = 1000 }
        "ledger/rules/mod.rs" { ROTATIONS_MAX = 32 }
        "ledger/rules/plausibility.rs" {
            RATES_FEN = 500..=500_000, CHANGE_FACTOR = 4, CLASS_FACTOR = 8, ADVANCE_MAX_FEN = 10_000_000,
            VALUE_DATE_DAYS = 180,
        }
        "ledger/rules/profiles.rs" { TEXT_LENGTH_MAX = 200, PAYMENT_DAYS_MAX = 365 }
        "ledger/rules/receivables.rs" { PAYMENT_DAYS = 30, VALUE_DATE_DAYS_MAX = 3660 }
        "orders/nc_program.rs" {
            EXTENSIONS = ["nc", "cnc", "ngc", "tap", "gcode", "mpf", "spf", "eia", "min", "ptp", "prg", "ncc", "h", "txt"],
            PROGRAMS_MAX = 16,
        }
        "parts/enquiry.rs" { PLANTS_MAX = 3, VALID_S = 14 * DAY_S }
        "parts/rules/answers.rs" { ONE_OFF_MAX_FEN = 1_000_000_000 }
        "parts/rules/enquiries.rs" {
            OPEN_MAX = 50, STORED_MAX = 500, ENQUIRIES_MAX = 20_000, KEPT_S = 30 * DAY_S, EXPIRED_MAX = 256,
        }
        "parts/rules/library.rs" { LIBRARY_MAX = 5000, PARTS_MAX = 100_000, LOTS_KEPT = 5, REVISIONS_SEARCHED = 50 }
        "people/access/rules.rs" { TOKENS_MAX = 50 }
        "people/rights.rs" {
            NONE = Duties(0), ADMIN = Duties(1), PLANNER = Duties(2), FLOOR = Duties(4), FINANCE = Duties(8),
            ANY = Duties(15), FORMER = Duties(16),
        }
        "schedule/distribution.rs" {
            CERTAIN_BP = 10_000, TOTAL = CERTAIN_BP * CERTAIN_BP,
            BANDS_BP = [0, 3000, 5000, 6000, 7000, 7800, 8400, 8800, 9100, 9350, 9550, 9700, 9820, 9900, 9960, 9990, CERTAIN_BP],
        }
        "schedule/assumptions.rs" {
            NORMAL = [(0, 5987), (500, 1747), (1000, 1210), (1600, 655), (2000, 279), (2500, 92), (3200, 30)],
        }
        "schedule/forecast.rs" {
            AHEAD = 2,
            NEAR_S = 86_400, QUEUE_PERCENT = 10, LOST_BP = 200, WAIT_MAX_S = 4 * 86_400, GAPS_MAX = 32,
            PAUSE_MAX_S = 3 * 86_400,
        }
    }
}

#[test]
fn the_catalogue_entries_of_format_17_never_change() {
    let fnv = |hash: u64, byte: u8| (hash ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3);
    let text = include_str!("../../src/capacity/catalogue/added-17.txt");
    assert_eq!(text.bytes().fold(0xcbf2_9ce4_8422_2325, fnv), 0x937_348d_9a12_8fb7);
}

#[test]
fn the_constants_of_format_18_never_change() {
    defined! {
        "base/id.rs" { OWN_BIT = 1 << 63, OWN_LOT = u8::MAX }
        "documents/rules.rs" { QUOTATIONS_MAX = 20_000 }
        "fulfilment/company.rs" { FEISHU_PATH = "/open-apis/bot/v2/hook/" }
        "fulfilment/outcome_tables.rs" { POLICY = 0 }
        "fulfilment/rules/fair/inspection.rs" { ROUNDING_FEN = 99 }
        "fulfilment/rules/fair/journal.rs" { MOVEMENTS_MAX = 400 }
        "fulfilment/waypoint.rs" { OFF_ACCOUNT = u32::MAX }
        "fulfilment/rules/fair/shipments.rs" { TRANSFERS_MAX = 60 }
        "fulfilment/rules/fair/stopping.rs" { OVERRUN_MIN_BP = 2000 }
        "fulfilment/rules/fair/waiting.rs" { SETBACKS_MAX = 16 }
        "fulfilment/rules/slot_occupants.rs" { OCCUPANTS_MAX = 256 }
        "learning/risks.rs" { POOL = 0 }
        "learning/risks/rules.rs" {
            TAIL_PRIOR_WEIGHT = 32, TAIL_SAMPLES_MIN = 2, OUTAGES_KEEP_S = 90 * DAY_S, OUTAGES_MAX = 32,
            OUTAGE_MAX_S = 2 * DAY_S, OBSERVED_MIN_S = 7 * DAY_S, OUTAGE_PRIOR_WEIGHT = 4,
            STEP_PPM = 60_000, CORRECTION_PPM = (-223_000, 2_080_000), AIM_PERCENT = 85,
        }
        "ledger/rules/credit_code.rs" { ALPHABET = "0123456789ABCDEFGHJKLMNPQRTUWXY", LENGTH = 18 }
        "ledger/rules/plausibility.rs" {
            PREMIUMS_BP = 500..=20_000, MATERIALS_FEN = 100..=200_000,
            VAT_RATES_BP = [0, 100, 300, 500, 600, 900, 1300],
        }
        "orders/details.rs" {
            EXTENSIONS = ["pdf", "step", "stp", "dxf", "png", "jpg", "jpeg", "gif", "webp", "bmp", "tif",
            "tiff"], OPAQUE_EXTENSIONS = ["dwg", "igs", "iges", "x_t", "x_b", "sldprt", "sldasm", "slddrw",
            "prt", "asm", "catpart", "catproduct", "catdrawing", "ipt", "iam", "idw", "par", "psm", "exb",
            "stl", "stpz", "i", "zip", "7z", "rar"],
        }
        "overtime/supply.rs" { PREMIUM_MAX_BP = 100_000, STEP_S = 1800, PAID_WAIT_S = 2 * 3600 }
        "overtime/types.rs" { CLAIMS_MAX = 64, PREMIUM_MAX_FEN = 10_000_000_000 }
        "own/edit.rs" { PART_BYTES_MAX = 160 << 10 }
        "own/order.rs" {
            OPEN_ORDERS_MAX = 10_000, OPEN_STEPS_MAX = 60_000, STEPS_MAX = 64, CHOICES_MAX = 100,
            LINKS_MAX = 256, LEVELS_MAX = 64, BATCHES_MAX = 64, SPAN_MAX_S = 20 * 366 * 86_400,
            QUANTITY_MAX = 10_000_000,
        }
        "own/plan.rs" { HORIZON_S = 180 * 86_400 }
        "own/rows.rs" { KEEP_S = 30 * 86_400, DONE_MAX = 5_000 }
        "own/rules/edits.rs" { PREVIEW_MAX_S = 3600, PARTS_MAX = 512, ZONE_REACH_S = 10 * 366 * 86_400 }
        "own/rules/links.rs" { NAMED_MAX = 12 }
        "own/rules/machines.rs" { GROUPS_MAX = 64, PAST_S = 7 * 86_400 }
        "own/rules/orders.rs" { OPEN_BYTES_MAX = 64 << 20 }
        "own/rules/overtime.rs" {
            AHEAD_S = 7 * 86_400, REVIEW_S = 900, EFFORT_MAX = 200_000, TRIALS = (16, 128),
        }
        "own/rules/progress.rs" { REPEAT_S = 12 * 3600 }
        "own/slack.rs" { OVERRUNS_COVERED = 2 }
        "own/tables.rs" { NUMBERS_SKIPPED = 100_000 }
        "own/timing.rs" { GRACE_S = 1800, ROLL_S = 86_400 }
        "own/view.rs" { CUT_STEP_S = 900 }
        "schedule/assumptions.rs" {
            QUANTILES_BP = [5000, 6915, 8413, 9452, 9772, 9938, 9993], NONE = Correction(1000),
        }
        "replication/encoding/types.rs" { MARKERS = ["\u{1}material", "\u{1}outside-steps", "\u{1}delivery"] }
        "supplies/lists.rs" {
            RATES_MAX = 200, UNIT_MAX_FEN = 10_000_000, MINIMUM_MAX_FEN = 100_000_000, LEAD_MAX_DAYS = 90,
        }
        "supplies/types.rs" { SUPPLY_MAX_FEN = 100_000_000_000 }
    }
}

#[test]
fn the_constants_of_format_19_never_change() {
    defined! {
        "fulfilment/feed.rs" {
            COMPANY_ITEMS_MAX = 10_000, ITEMS_MAX = 100_000, KEPT_S = 30 * 86_400, DROPPED_MAX = 8,
        }
        "fulfilment/rules/fair/party_claims.rs" { CLAIMS_MAX = 3 }
        "orders/agreement/fixed.rs" { LOT_MAX_FEN = 100_000_000_000 }
        "shopfloor/expected_end.rs" { DRIFT_S = 600, STAYS_ON_S = 3600 }
        "shopfloor/pace.rs" {
            OVERDUE_S = 600, EXTENSION_MIN_S = 1800, EXTENSION_MAX_S = 4 * 3600, TRUSTED_PERCENT = 40,
            IMPLAUSIBLE_FACTOR = 5, PLAUSIBLE_S = 8 * 3600,
        }
        "shopfloor/reports/aftermath.rs" { STEPS_MAX = 200, REPAIRED_WITHIN_S = 120, DELAY_MIN_S = 900 }
        "shopfloor/reports/refusals.rs" { UNACKNOWLEDGED_MAX = 1024 }
    }
}

#[test]
fn the_limits_of_enquiries_in_format_19_never_change() {
    defined! {
        "parts/rules/enquiries.rs" { QUOTA_FACTOR = 4, TOGETHER_S = 120 }
        "parts/rules/fixed_offers.rs" { CORRECTION_S = 3600, VALID_DAYS_MAX = 14 }
    }
}

#[test]
fn the_limits_of_own_work_in_format_19_never_change() {
    defined! {
        "own/delays.rs" { DELAYS_MAX = 20 }
        "own/order.rs" { RUNS_MAX = 16, NEEDS_MAX = 8 }
        "own/outside.rs" { OVERDUE_WAIT_S = 86_400, AHEAD_MAX_S = 366 * 86_400 }
        "own/rules/machines.rs" { EXTRA_PERIODS_MAX = 400 }
        "own/rules/statement.rs" { OVERRUN_PERCENT = 25 }
        "own/rules/tools.rs" { TOOLS_MAX = 5000, WITH_SHIFTS_MAX = 200, UNITS_MAX = 1000 }
    }
}

#[test]
fn the_price_indications_of_format_19_never_change() {
    defined! {
        "learning/indication.rs" { ALLIANCE = 0 }
        "learning/indication/calibration.rs" {
            BATCH_MIN = PriceBatch { prices: 20, members: 4, buyers: 4 },
            FACTORS_PERMILLE = [200, 250, 320, 400, 500, 630, 800, 1000, 1250, 1600, 2000, 2500, 3200, 4000, 5000],
        }
        "learning/indication/formula.rs" {
            HANDLING_MS = 30_000, CUTTING_MS_PER_CM2 = 24_000, RATE_FEN_PER_HOUR = 12_000, LOT_FEN = 2000,
            LOT_FEN_PER_CM2 = 550, EDGE_MAX_MM = 1000, SOLID_MIN_PERCENT = 65,
            MATERIALS = [
                Material { id: "aluminium", time_percent: 100, mg_per_cm3: 2700, fen_per_kg: 3000 },
                Material { id: "plastic", time_percent: 80, mg_per_cm3: 1300, fen_per_kg: 4000 },
                Material { id: "copper", time_percent: 120, mg_per_cm3: 8700, fen_per_kg: 7000 },
                Material { id: "cast-iron", time_percent: 160, mg_per_cm3: 7200, fen_per_kg: 800 },
                Material { id: "steel", time_percent: 200, mg_per_cm3: 7850, fen_per_kg: 600 },
                Material { id: "stainless-steel", time_percent: 300, mg_per_cm3: 7930, fen_per_kg: 2200 },
                Material { id: "titanium", time_percent: 500, mg_per_cm3: 4500, fen_per_kg: 25_000 },
            ],
        }
        "learning/indication/record.rs" {
            PARTS_MAX = 5000, CUTTING_CLASSES = ["lathe", "mill", "five-axis", "turn-mill"],
        }
        "learning/indication/short_times.rs" { SHORT_FACTOR = 5, BACKED_FACTOR = 2 }
    }
}

#[test]
fn the_defaults_of_format_18_never_change() {
    let switches = PolicySwitches { fair_outcomes: false, adaptive_reserves: false, overtime_limit_fen: 0 };
    assert_eq!(PolicySwitches::default(), switches);

    let priorities = [Priority::Unspecified, Priority::Low, Priority::Normal, Priority::High];
    assert_eq!(priorities.map(Priority::weight), [4, 1, 4, 16]);

    let source = without_spaces(include_str!("../../src/own/rules/machines.rs"));
    let shifts = "[Shift { weekdays: (1..=5).collect(), start_minute: 8 * 60, end_minute: 18 * 60 }]";
    assert!(source.contains(&without_spaces(shifts)), "the default shifts of own work");
}

/// Before format 21, open travellers follow these rules after the operator has turned fulfilment off.
#[test]
fn the_fallback_fulfilment_rules_never_change() {
    let rules = Rules {
        enabled: true,
        workdays: 5,
        workday_start_s: 8 * 3600,
        workday_end_s: 18 * 3600,
        offer_ahead_s: 10 * 3600,
        review_s: 4 * 3600,
        answer_s: 20 * 3600,
        material_transit_s: 4 * 3600,
        first_article_s: 2 * 3600,
        receipt_s: 7 * 86_400,
        acceptance_s: 7 * 86_400,
        backdate_s: 7 * 86_400,
        timeline_keep_s: 180 * 86_400,
        stand_in_limit_bp: 5000,
        early_overrun_bp: 2000,
        duration_min_bp: 2000,
        plant_change_fen: 15_000,
        service_level_bp: 9500,
        time_spread_bp: 3000,
        learn_times: true,
        own_work_breaks_setup: true,
        assumed_power_w: 15_000,
        grid_origin: Position { latitude_e6: 29_563_000, longitude_e6: 106_551_000 },
        webhook_origins: vec!["https://qyapi.weixin.qq.com".into(), "https://oapi.dingtalk.com".into()],
        overtime_limit_fen: 0,
    };
    assert_eq!(State::default().fulfilment_rules(), &rules);
}

/// A field's name, its least and greatest value (or length, or count), and how to set it.
type Bound<T> = (&'static str, i64, i64, fn(&mut T, i64));

/// Checks that each field is valid at its bounds and invalid just outside them, in each of `formats`.
fn check<T: Clone>(formats: &[Format], valid: T, command: impl Fn(T) -> Command, bounds: &[Bound<T>]) {
    check_as(&operator(), formats, valid, command, bounds);
}

fn check_as<T: Clone>(
    caller: &Caller,
    formats: &[Format],
    valid: T,
    command: impl Fn(T) -> Command,
    bounds: &[Bound<T>],
) {
    let alliance = Alliance::mills(&["m1"]);
    for &format in formats {
        let start = in_format(&alliance.state, format);
        for (field, least, most, set) in bounds {
            let probes = [(least - 1, true), (*least, false), (*most, false), (most + 1, true)];
            // A length or count has no value below 0.
            for (number, is_invalid) in probes.into_iter().filter(|(number, _)| *number >= 0) {
                let mut state = start.clone();
                let mut value = valid.clone();
                set(&mut value, number);
                let entry = alliance.entry(caller.clone(), command(value));
                let refusal = state.attempt(alliance.revision + 1, &entry).err();
                // A value that only a later format allows is refused by that format's gate.
                let invalid = refusal.filter(|r| {
                    (r.reason == Reason::InvalidField && r.field.contains(field))
                        || r.message.id() == "format-too-old"
                });
                assert_eq!(
                    invalid.is_some(),
                    is_invalid,
                    "{field} = {number} in format {format}: {invalid:?}"
                );
            }
        }
    }
}

fn check_order(formats: &[Format], bounds: &[Bound<Order>]) {
    let command = |order| book(order, terms(Objective::Cheapest), &[("m1", EIGHT)], 0);
    check(formats, order(vec![operation(MachineClass::Mill, "a", 1)]), command, bounds);
}

fn check_machine(formats: &[Format], bounds: &[Bound<Machine>]) {
    let command = |machine| Command::PutMachine { machine, expected_revision: 0 };
    check(formats, machine("m2", "ya-1", MachineClass::Mill), command, bounds);
}

fn letters(length: i64) -> String {
    "a".repeat(length as usize)
}

fn set_of(count: i64) -> BTreeSet<String> {
    (0..count).map(|n| format!("name-{n}")).collect()
}

#[test]
fn released_formats_accept_the_same_orders() {
    check_order(
        &RELEASED,
        &[
            ("reference", 0, 100, |o, n| o.reference = letters(n)),
            ("material", 1, 40, |o, n| o.material = letters(n)),
            ("order.quantity", 1, 1_000_000, |o, n| o.quantity = n),
            ("mass_g", 1, 1_000_000_000, |o, n| o.mass_g = n as u64),
            ("x_mm", 1, 100_000, |o, n| o.size.x_mm = n as u32),
            ("route (count)", 1, 16, |o, n| o.route = vec![o.route[0].clone(); n as usize]),
            ("axes_min", 0, 9, |o, n| o.route[0].axes_min = n as u32),
            ("tolerance_um", 0, 100_000, |o, n| o.route[0].tolerance_um = n as u32),
            ("certificates", 0, 32, |o, n| o.route[0].certificates = set_of(n)),
            ("certificates", 1, 40, |o, n| o.route[0].certificates = [letters(n)].into()),
            ("run_s_per_piece", 1, 30 * DAY, |o, n| o.route[0].run_s_per_piece = n),
        ],
    );
    check_order(BEFORE_16, &[("setup_family", 1, 40, |o, n| o.route[0].setup_family = letters(n))]);
    fn details(order: &mut Order) -> &mut Details {
        Arc::make_mut(order.details.get_or_insert_default())
    }
    check_order(
        SINCE_16,
        &[
            ("setup_family", 0, 40, |o, n| o.route[0].setup_family = letters(n)),
            ("machines_max", 0, 32, |o, n| o.machines_max = n as u32),
            ("wait_before_s", 0, 90 * DAY, |o, n| o.wait_before_s = n),
            ("wait_s", 0, 90 * DAY, |o, n| o.route[0].wait_s = n),
            ("outside_step_before", 0, 100, |o, n| o.outside_step_before = letters(n)),
            ("outside_step", 0, 100, |o, n| o.route[0].outside_step = letters(n)),
            ("contact_name", 0, 100, |o, n| details(o).contact_name = letters(n)),
            ("contact_phone", 0, 100, |o, n| details(o).contact_phone = letters(n)),
            ("delivery_address", 0, 300, |o, n| details(o).delivery_address = letters(n)),
            ("note", 0, 1000, |o, n| details(o).note = letters(n)),
        ],
    );
    check_order(
        SINCE_17,
        &[
            ("part", 0, 100, |o, n| details(o).part = letters(n)),
            ("line", 0, 100, |o, n| details(o).line = letters(n)),
            ("part_revision", 0, 20, |o, n| details(o).part_revision = letters(n)),
        ],
    );
}

#[test]
fn released_formats_accept_the_same_machines() {
    check_machine(
        &RELEASED,
        &[
            ("name", 1, 100, |m, n| m.name = letters(n)),
            ("axes", 2, 9, |m, n| m.axes = n as u32),
            ("x_mm", 1, 100_000, |m, n| m.envelope.x_mm = n as u32),
            ("mass_max_g", 1, 1_000_000_000, |m, n| m.mass_max_g = n as u64),
            ("tolerance_um", 1, 100_000, |m, n| m.tolerance_um = n as u32),
            ("materials", 1, 32, |m, n| m.materials = set_of(n)),
            ("materials", 1, 40, |m, n| m.materials = [letters(n)].into()),
            ("certificates", 0, 32, |m, n| m.certificates = set_of(n)),
            ("rate_fen_per_hour", 0, 100_000_000, |m, n| m.rate_fen_per_hour = n),
            ("speed_permille", 100, 10_000, |m, n| m.speed_permille = n),
            ("cutting_w", 0, 1_000_000, |m, n| m.power.cutting_w = n as u32),
        ],
    );
    check_machine(
        BEFORE_16,
        &[
            ("setup_families", 1, 32, |m, n| m.setup_families = set_of(n)),
            // Whole fen a minute only: 60 passes, 59 and 61 do not.
            ("setup_rate_fen_per_hour", 60, 60, |m, n| m.setup_rate_fen_per_hour = n),
        ],
    );
    check_machine(
        SINCE_16,
        &[
            ("setup_families", 0, 32, |m, n| m.setup_families = set_of(n)),
            ("setup_rate_fen_per_hour", 0, 100_000_000, |m, n| m.setup_rate_fen_per_hour = n),
        ],
    );
}

#[test]
fn released_formats_accept_the_same_members_plants_and_policies() {
    check::<Member>(
        &RELEASED,
        member("bao"),
        |member| Command::PutMember { member, expected_revision: 0 },
        &[("name", 1, 100, |m, n| m.name = letters(n))],
    );
    check::<Plant>(
        &RELEASED,
        plant("ya-2", "ya"),
        |plant| Command::PutPlant { plant, expected_revision: 0 },
        &[
            ("name", 1, 100, |p, n| p.name = letters(n)),
            ("grid_region", 1, 40, |p, n| p.grid_region = letters(n)),
            ("east_m", 0, 10_000_000, |p, n| p.east_m = n),
        ],
    );
    fn factor(policy: &mut Policy) -> &mut GridFactor {
        &mut policy.grid_factors[0]
    }
    let expected_revision = Alliance::mills(&["m1"]).state.policy().revision;
    check::<Policy>(
        &RELEASED,
        plain_policy(),
        |policy| Command::PutPolicy { policy, expected_revision },
        &[
            ("freeze_s", 0, 31 * DAY, |p, n| p.freeze_s = n),
            ("lead_s", 0, 31 * DAY, |p, n| p.lead_s = n),
            ("promise_slack_s", 0, 31 * DAY, |p, n| p.promise_slack_s = n),
            ("quote_valid_s", 0, 31 * DAY, |p, n| p.quote_valid_s = n),
            ("tardiness_fen_per_minute", 0, 1_000_000, |p, n| p.tardiness_fen_per_minute = n),
            ("base_s", 0, 31 * DAY, |p, n| p.transport.base_s = n),
            ("s_per_km", 0, 3600, |p, n| p.transport.s_per_km = n),
            ("base_fen", 0, 100_000_000, |p, n| p.transport.base_fen = n),
            ("fen_per_km", 0, 1_000_000, |p, n| p.transport.fen_per_km = n),
            ("g_per_km", 0, 1_000_000, |p, n| p.transport.g_per_km = n),
            ("holds_max_per_buyer", 0, 10_000, |p, n| p.holds_max_per_buyer = n),
            ("request_id_keep_s", 60, 31 * DAY, |p, n| p.request_id_keep_s = n),
            ("region", 1, 40, |p, n| factor(p).region = letters(n)),
            ("basis", 0, 200, |p, n| factor(p).basis = letters(n)),
            ("source", 1, 200, |p, n| factor(p).source = letters(n)),
            ("year", 1990, 2200, |p, n| factor(p).year = n as u32),
            ("mg_per_kwh", 0, 5_000_000, |p, n| factor(p).mg_per_kwh = n as u32),
        ],
    );
    check::<Policy>(
        SINCE_16,
        plain_policy(),
        |policy| Command::PutPolicy { policy, expected_revision },
        &[
            ("fee_bp", 0, 10_000, |p, n| p.commercial.terms.fee_bp = n as u32),
            ("vat_bp", 0, 10_000, |p, n| p.commercial.terms.vat_bp = n as u32),
            ("cancellation_fee_bp", 0, 10_000, |p, n| p.commercial.terms.cancellation_fee_bp = n as u32),
            ("cancellation_window_s", 0, 366 * DAY, |p, n| {
                p.commercial.terms.cancellation_window_s = n as u32
            }),
            ("late_credit_bp_per_day", 0, 10_000, |p, n| {
                p.commercial.terms.late_credit_bp_per_day = n as u32
            }),
            ("late_credit_max_bp", 0, 10_000, |p, n| p.commercial.terms.late_credit_max_bp = n as u32),
        ],
    );
}

#[test]
fn released_formats_accept_the_same_fulfilment_rules() {
    let expected_revision = Alliance::mills(&["m1"]).state.policy().revision;
    check::<Rules>(
        SINCE_17,
        Rules { workday_start_s: 8 * 3600, ..Rules::of_format_17() },
        |rules| Command::PutPolicy {
            policy: Policy { fulfilment: Some(rules.into()), ..policy() },
            expected_revision,
        },
        &[
            ("workdays", 1, 7, |r, n| r.workdays = n as u32),
            ("offer_ahead_s", 0, 200 * HOUR, |r, n| r.offer_ahead_s = n as u32),
            ("review_s", 1, 200 * HOUR, |r, n| r.review_s = n as u32),
            ("answer_s", 1, 200 * HOUR, |r, n| r.answer_s = n as u32),
            ("material_transit_s", 0, 200 * HOUR, |r, n| r.material_transit_s = n as u32),
            ("first_article_s", 1, DAY, |r, n| r.first_article_s = n as u32),
            ("receipt_s", 1, 14 * DAY, |r, n| r.receipt_s = n as u32),
            ("acceptance_s", 1, 14 * DAY, |r, n| r.acceptance_s = n as u32),
            ("backdate_s", 0, 31 * DAY, |r, n| r.backdate_s = n as u32),
            ("timeline_keep_s", 60, 3660 * DAY, |r, n| r.timeline_keep_s = n as u32),
            ("stand_in_limit_bp", 0, 100_000, |r, n| r.stand_in_limit_bp = n as u32),
            ("early_overrun_bp", 0, 10_000, |r, n| r.early_overrun_bp = n as u32),
            ("duration_min_bp", 0, 10_000, |r, n| r.duration_min_bp = n as u32),
            ("plant_change_fen", 0, 100_000_000, |r, n| r.plant_change_fen = n as u32),
            ("service_level_bp", 5000, 9990, |r, n| r.service_level_bp = n as u32),
            ("time_spread_bp", 0, 10_000, |r, n| r.time_spread_bp = n as u32),
            ("assumed_power_w", 0, 1_000_000, |r, n| r.assumed_power_w = n as u32),
            ("workday_end_s", 9 * HOUR, DAY, |r, n| r.workday_end_s = n as u32),
            ("latitude_e6", -90_000_000, 90_000_000, |r, n| r.grid_origin.latitude_e6 = n as i32),
            ("longitude_e6", -180_000_000, 180_000_000, |r, n| r.grid_origin.longitude_e6 = n as i32),
            ("webhook_origins", 0, 32, |r, n| r.webhook_origins = vec!["https://a".into(); n as usize]),
        ],
    );
}

#[test]
fn released_formats_accept_the_same_overtime() {
    let state = Alliance::mills(&["m1"]).state;
    let change = PolicyChange {
        policy: plain_policy(),
        switches: PolicySwitches::default(),
        expected_revision: state.policy().revision,
    };
    check::<PolicyChange>(
        SINCE_18,
        change,
        |change| Command::PolicyChange(change.into()),
        &[("overtime_limit_fen", 0, 10_000_000, |c, n| c.switches.overtime_limit_fen = n as u32)],
    );

    let zone = state.zone_offsets(&PlantId::trusted("ya-1"), MONDAY).unwrap();
    let extra = offer("extra", "m1", &[(MONDAY + 11 * DAY, MONDAY + 12 * DAY)]);
    check::<OvertimeTerms>(
        SINCE_18,
        OvertimeTerms { premium_bp: 5000, for_own_orders: false },
        |terms| Command::lend_overtime(extra.clone(), zone.clone(), terms),
        &[("premium_bp", 0, 100_000, |t, n| t.premium_bp = n as u32)],
    );
}

#[test]
fn released_formats_accept_the_same_vat_rates_and_holidays() {
    let state = Alliance::mills(&["m1"]).state;
    let profile = state.billing_profile(&Account::Member(MemberId::trusted("ya")));
    check::<PutVatProfile>(
        SINCE_18,
        PutVatProfile { profile, vat_bp: 1300, from: None },
        |put| Command::PutVatProfile(put.into()),
        &[("vat_bp", 0, 10_000, |p, n| p.vat_bp = n as u32)],
    );

    let put_day = |day| {
        let holidays = Holidays { days: vec![day], ..state.holidays_of(None) };
        let zones = state.all_zone_offsets(MONDAY).unwrap();
        let put = PutHolidays { holidays, zones, accept_disturbance: false };
        Command::PutHolidays(put.into())
    };
    check::<CalendarDay>(
        SINCE_18,
        CalendarDay { day: MONDAY / DAY, works_as: 0, name: String::new() },
        put_day,
        &[("name", 0, 100, |d, n| d.name = letters(n)), ("works_as", 0, 7, |d, n| d.works_as = n as _)],
    );
}

#[test]
fn released_formats_accept_the_same_price_lists() {
    fn delivery(list: &mut PriceList) -> &mut SupplyRate {
        list.delivery.get_or_insert_default()
    }

    let rate = SupplyRate { name: "steel".into(), fen_per_kg: 800, ..Default::default() };
    let put = |list| {
        let prices = PlantPrices { plant: PlantId::trusted("ya-1"), list };
        Command::PutPrices(prices.into())
    };
    check::<PriceList>(
        SINCE_18,
        PriceList { materials: vec![rate.clone()], outside_steps: vec![rate], ..Default::default() },
        put,
        &[
            ("materials[0].name", 1, 40, |l, n| l.materials[0].name = letters(n)),
            ("materials[0].fen_per_kg", 1, 10_000_000, |l, n| l.materials[0].fen_per_kg = n),
            ("fen_per_piece", 0, 10_000_000, |l, n| l.materials[0].fen_per_piece = n),
            ("minimum_fen", 0, 100_000_000, |l, n| l.materials[0].minimum_fen = n),
            ("lead_days", 0, 90, |l, n| l.materials[0].lead_days = n as u32),
            ("outside_steps[0].fen_per_kg", 0, 10_000_000, |l, n| l.outside_steps[0].fen_per_kg = n),
            ("delivery.name", 0, 40, |l, n| delivery(l).name = letters(n)),
            ("delivery.fen_per_kg", 0, 10_000_000, |l, n| delivery(l).fen_per_kg = n),
            ("delivery.lead_days", 0, 0, |l, n| delivery(l).lead_days = n as u32),
        ],
    );
}

fn check_own<T: Clone>(formats: &[Format], valid: T, change: impl Fn(T) -> OwnChange, bounds: &[Bound<T>]) {
    let state = Alliance::mills(&["m1"]).state;
    let command = |value| {
        let edit = state.own_edit(&MemberId::trusted("ya"), change(value)).unwrap();
        Command::OwnEdit(edit.into())
    };
    check_as(&Caller { role: Role::Member, ..buyer("ya") }, formats, valid, command, bounds);
}

#[test]
fn released_formats_accept_the_same_own_orders() {
    const SPAN_S: i64 = 20 * 366 * DAY;

    fn link(order: &mut OwnOrder) -> &mut Link {
        order.links = vec![Link { reference: "other".into(), ..Default::default() }];
        &mut order.links[0]
    }

    let steps = vec![OwnStep::on(&["m1"], 60, 1)];
    check_own::<OwnOrder>(
        SINCE_18,
        OwnOrder::new("w1", PlantId::trusted("ya-1"), 1, MONDAY + DAY, steps),
        |order| OwnChange { orders: vec![order.into()], ..Default::default() },
        &[
            ("reference", 1, 100, |o, n| o.reference = letters(n)),
            ("part", 0, 200, |o, n| o.part = letters(n)),
            ("customer", 0, 200, |o, n| o.customer = letters(n)),
            ("material", 0, 200, |o, n| o.material = letters(n)),
            ("note", 0, 1000, |o, n| o.note = letters(n)),
            ("quantity", 1, 10_000_000, |o, n| o.quantity = n as u32),
            ("due_s", MONDAY - SPAN_S, MONDAY + SPAN_S, |o, n| o.due = n),
            ("release_s", 0, MONDAY + SPAN_S, |o, n| o.release = n),
            ("steps (count)", 1, 64, |o, n| o.steps = vec![o.steps[0].clone(); n as usize]),
            ("lag_s", 0, 90 * DAY, |o, n| link(o).lag_s = n as u32),
            ("name", 0, 100, |o, n| o.steps[0].name = letters(n)),
            ("outside_step", 0, 100, |o, n| o.steps[0].outside_step = letters(n)),
            ("wait_s", 0, 90 * DAY, |o, n| o.steps[0].wait_s = n as u32),
            ("setup_s", 0, 30 * DAY, |o, n| o.steps[0].setup_s = n as u32),
        ],
    );
}

#[test]
fn released_formats_accept_the_same_constraints_on_own_work() {
    let plant = PlantId::trusted("ya-1");
    check_own::<OwnOrder>(
        SINCE_19,
        OwnOrder::new("w1", plant.clone(), 1, MONDAY + DAY, vec![OwnStep::on(&["m1"], 60, 1)]),
        |order| OwnChange { orders: vec![order.into()], ..Default::default() },
        &[
            ("setup_family", 0, 200, |o, n| o.steps[0].setup_family = letters(n)),
            ("machines_max", 0, 16, |o, n| o.steps[0].machines_max = n as _),
            ("number", 0, 20, |o, n| o.steps[0].number = letters(n)),
        ],
    );
    check_own::<Tool>(
        SINCE_19,
        Tool { plant, name: "vice".into(), units: 1, shifts: Vec::new(), remove: false },
        |tool| OwnChange { tools: vec![tool], ..Default::default() },
        &[("name", 1, 100, |t, n| t.name = letters(n)), ("units", 0, 1000, |t, n| t.units = n as u32)],
    );
}

#[test]
fn released_formats_accept_the_same_own_machines() {
    let settings = MachineSettings {
        id: None,
        plant: PlantId::trusted("ya-1"),
        name: "saw".into(),
        groups: BTreeSet::new(),
        shifts: Vec::new(),
    };
    check_own::<MachineSettings>(
        SINCE_18,
        settings,
        |settings| OwnChange { machines: vec![settings], ..Default::default() },
        &[
            ("name", 1, 100, |m, n| m.name = letters(n)),
            ("groups", 1, 100, |m, n| m.groups = [letters(n)].into()),
            ("groups (count)", 0, 64, |m, n| m.groups = set_of(n)),
        ],
    );
}

/// These checks are read from the source, because only a booking with parts to send reaches them.
#[test]
fn released_formats_accept_the_same_shipment_details() {
    let source = without_spaces(include_str!("../../src/fulfilment/rules/fair/shipments.rs"));
    for (field, least, most) in [
        ("act.carrier", 0, 100),
        ("act.tracking_number", 0, 100),
        ("processor.name", 1, 100),
        ("processor.address", 0, 300),
        ("processor.contact_name", 0, 100),
        ("processor.contact_phone", 0, 100),
    ] {
        assert!(source.contains(&format!("&{field},{least},{most})")), "{field}");
    }
}

/// These checks are read from the source, because an unknown name is refused at any length.
#[test]
fn released_formats_accept_the_same_names_in_own_orders() {
    let source = without_spaces(include_str!("../../src/own/order.rs"));
    for check in [
        "&choice.name, 1, 100)",
        "&need.resource, 1, 100)",
        "if link.booking.is_some() { (0, 0) } else { (1, 100) }",
    ] {
        assert!(source.contains(&without_spaces(check)), "{check}");
    }
}
