//! Formatting of quantities, times and states.

use jiff::Timestamp;
use jiff::tz::TimeZone;
use millpool_proto::v1::{
    Account, Assignment, BookingStatus, DisturbanceCause, DisturbanceKind, MachineClass, MachineState,
    Objective, OperationState, OrderStage, Price, PriceLine, Role, Shift, Size, Supplies, SupplyAmounts,
};
use millpool_tables::billing::{kinds, labels};
use millpool_tables::values::Clock;
use millpool_tables::write::Language;
use num_format::ToFormattedString as _;

/// Digits in groups of three.
pub fn grouped(number: u64) -> String {
    number.to_formatted_string(&num_format::Locale::en)
}

/// Money: "1,234.56 CNY".
pub fn money(fen: i64) -> String {
    format!("{} CNY", amount(fen))
}

/// Money without its unit: "1,234.56".
pub fn amount(fen: i64) -> String {
    let sign = if fen < 0 { "-" } else { "" };
    let fen = fen.unsigned_abs();
    format!("{sign}{}.{:02}", grouped(fen / 100), fen % 100)
}

/// An account in words: "Buyer tern".
pub fn account_name(account: Option<&Account>) -> String {
    let id = account.map_or("", |account| &account.id);
    format!("{} {id}", Language::English.choose(labels::account(account))).trim_end().to_owned()
}

/// A price's processing: "900.00 processing including 120.00 for overtime".
pub(crate) fn processing(price: &Price) -> String {
    let processing = amount(price.processing_fen);
    let mut parts = supplies(None, price.supplies);
    parts.extend((price.overtime_fen != 0).then(|| format!("{} for overtime", amount(price.overtime_fen))));
    parts
        .extend((price.one_off_fen != 0).then(|| format!("{} for one-off costs", amount(price.one_off_fen))));
    if parts.is_empty() {
        return format!("{processing} processing");
    }
    format!("{processing} processing including {}", parts.join(" and "))
}

/// Each supply that is chosen or priced: "512.00 for material", or only "material" if it has no amount.
pub(crate) fn supplies(chosen: Option<Supplies>, amounts: Option<SupplyAmounts>) -> Vec<String> {
    let (chosen, amounts) = (chosen.unwrap_or_default(), amounts.unwrap_or_default());
    [
        ("material", chosen.material, amounts.material_fen),
        ("outside steps", chosen.outside_steps, amounts.outside_steps_fen),
        ("delivery", chosen.delivery, amounts.delivery_fen),
    ]
    .into_iter()
    .filter_map(|(name, is_chosen, fen)| match fen {
        0 => is_chosen.then(|| name.to_owned()),
        _ => Some(format!("{} for {name}", amount(fen))),
    })
    .collect()
}

/// A duration by its two largest units: "1 h 30 min".
pub(crate) fn duration(seconds: i64) -> String {
    let sign = if seconds < 0 { "-" } else { "" };
    let mut left = seconds.unsigned_abs();
    let mut parts = Vec::new();
    for (unit, name) in [(86_400, "d"), (3600, "h"), (60, "min"), (1, "s")] {
        let count = left / unit;
        left %= unit;
        if count > 0 {
            parts.push(format!("{count} {name}"));
        } else if !parts.is_empty() {
            break;
        }
        if parts.len() == 2 {
            break;
        }
    }
    if parts.is_empty() { "0 s".to_owned() } else { format!("{sign}{}", parts.join(" ")) }
}

/// "25 days late", to the nearest day. Below a day it counts the hours that have begun.
pub(crate) fn late(late_s: i64) -> String {
    let seconds = late_s.unsigned_abs();
    let hours = seconds.div_ceil(3600);
    let days = (seconds + 43_200) / 86_400;

    let (count, unit) = if hours < 24 { (hours, "hour") } else { (days, "day") };
    format!("{count} {unit}{} late", if count == 1 { "" } else { "s" })
}

/// "3 at risk (1 late), 2 in doubt". None if every promise is on track.
pub(crate) fn promises_in_danger(plan: &millpool_proto::v1::PlanSummary) -> Option<String> {
    let at_risk = match plan.bookings_late {
        0 => format!("{} at risk", plan.bookings_at_risk),
        late => format!("{} at risk ({late} late)", plan.bookings_at_risk),
    };

    match (plan.bookings_at_risk, plan.bookings_in_doubt) {
        (0, 0) => None,
        (_, 0) => Some(at_risk),
        (0, doubtful) => Some(format!("{doubtful} in doubt")),
        (_, doubtful) => Some(format!("{at_risk}, {doubtful} in doubt")),
    }
}

/// Carbon: "12.35 kg".
pub(crate) fn carbon(grams: i64) -> String {
    let sign = if grams < 0 { "-" } else { "" };
    let decagrams = (grams.unsigned_abs() + 5) / 10;
    format!("{sign}{}.{:02} kg", grouped(decagrams / 100), decagrams % 100)
}

/// Energy: "3.25 kWh".
pub(crate) fn energy(wh: u64) -> String {
    let hundredths = (wh + 5) / 10;
    format!("{}.{:02} kWh", grouped(hundredths / 100), hundredths % 100)
}

/// Mass: "3 kg", "2.5 kg", "800 g".
pub(crate) fn mass(grams: u64) -> String {
    match grams {
        0..1000 => format!("{grams} g"),
        _ if grams.is_multiple_of(1000) => format!("{} kg", grouped(grams / 1000)),
        _ => {
            let kg = format!("{}.{:03}", grouped(grams / 1000), grams % 1000);
            format!("{} kg", kg.trim_end_matches('0'))
        }
    }
}

/// A box: "200 × 120 × 60".
pub(crate) fn size(size: Option<&Size>) -> String {
    size.map_or_else(String::new, |size| format!("{} × {} × {}", size.x_mm, size.y_mm, size.z_mm))
}

/// An order's raw workpiece: a box, or "Φ60 × 180".
pub(crate) fn stock(order: &millpool_proto::v1::Order) -> String {
    millpool_tables::values::round_stock(order)
        .map_or_else(|| size(order.size.as_ref()), |(diameter, length)| format!("Φ{diameter} × {length}"))
}

/// A ratio in percent: "78.0 %"; a dash where there is none.
pub(crate) fn ratio(ratio: Option<f64>) -> String {
    ratio.map_or_else(|| "–".to_owned(), |ratio| format!("{:.1} %", ratio * 100.0))
}

/// A rate in basis points: "2.5 %".
pub(crate) fn percent(bp: u32) -> String {
    format!("{} %", f64::from(bp) / 100.0)
}

/// A share in per cent with one decimal; a dash where the whole is nothing.
pub fn share(part: i64, whole: i64) -> String {
    if whole <= 0 {
        return "–".to_owned();
    }
    let permille = (i128::from(part) * 1000 + i128::from(whole) / 2) / i128::from(whole);
    let sign = if permille < 0 { "-" } else { "" };
    let permille = permille.unsigned_abs();
    format!("{sign}{}.{} %", permille / 10, permille % 10)
}

/// The gap between a cost and its bound, as a share of the cost.
pub(crate) fn gap(cost_fen: i64, bound_fen: i64) -> String {
    if cost_fen == bound_fen { "0.0 %".to_owned() } else { share(cost_fen - bound_fen, cost_fen) }
}

/// A time in the clock's zone, RFC 3339 without seconds where they are 0: "2026-11-28 17:00+08:00",
/// "2026-11-28 09:00Z". A dash for 0.
pub(crate) fn time(seconds: i64, clock: &Clock) -> String {
    let Some(at) = Some(seconds).filter(|s| *s != 0).and_then(|s| Timestamp::from_second(s).ok()) else {
        return "–".to_owned();
    };
    let zoned = at.to_zoned_datetime(clock.zone.clone());
    let offset = if clock.zone == TimeZone::UTC { "Z" } else { "%:z" };
    let form = if zoned.second() == 0 { "%Y-%m-%d %H:%M" } else { "%Y-%m-%d %H:%M:%S" };
    zoned.strftime(&format!("{form}{offset}")).to_string()
}

/// Why one order of several was refused; empty if it was not.
pub(crate) fn refusal(refusal: Option<&millpool_proto::v1::OrderRefusal>, clock: &Clock) -> String {
    refusal.map(|refusal| legible(&refusal.message, &refusal.field, clock)).unwrap_or_default()
}

/// As far as orders may reach, seconds.
const AHEAD_MAX_S: u64 = 366 * 86_400;

/// What a coordinator says, with its numbers as people write them: the contract has money in fen, and times in seconds since
/// 1970 or in UTC. `field` is what it speaks of; empty where it says that itself.
pub(crate) fn legible(text: &str, field: &str, clock: &Clock) -> String {
    let (mut field, mut legible) = (field, String::new());
    for word in text.split_inclusive(char::is_whitespace) {
        let bare = word.trim_matches(|c: char| !c.is_alphanumeric() && c != '-');
        if bare.contains('_') {
            field = bare;
        }
        // A quoted word is the value that was given. A plant's own numbers may have ten digits, too.
        let (is_time_field, is_given) = (field.ends_with("_s"), word.starts_with('"'));
        let is_time = |at_s: i64| match is_time_field {
            true => at_s > 1_000_000_000,
            false => !is_given && at_s.abs_diff(clock.now_s()) <= AHEAD_MAX_S,
        };
        if let Ok(at) = bare.parse::<Timestamp>()
            && (is_time_field || !is_given)
        {
            legible += &word.replace(bare, &time(at.as_second(), clock));
            continue;
        }
        legible += &match bare.parse() {
            Ok(fen) if field.ends_with("_fen") || field.contains("fen_per_") => {
                word.replace(bare, &money(fen))
            }
            Ok(at_s) if is_time(at_s) => word.replace(bare, &time(at_s, clock)),
            _ => word.to_owned(),
        };
    }
    legible
}

/// How far away a time is: "in 5 d", "2 h ago".
pub(crate) fn relative(seconds: i64, clock: &Clock) -> String {
    let ahead = seconds - clock.now_s();
    match ahead {
        0 => "now".to_owned(),
        1.. => format!("in {}", duration(ahead)),
        _ => format!("{} ago", duration(-ahead)),
    }
}

/// A recorded event's time and age. It may have happened after the command read its clock.
pub(crate) fn past_time(seconds: i64, clock: &Clock) -> String {
    format!("{} ({})", time(seconds, clock), age(seconds, clock))
}

/// How long ago a recorded event was: "2 h ago", and never "in 2 s".
pub(crate) fn age(seconds: i64, clock: &Clock) -> String {
    relative(seconds.min(clock.now_s()), clock)
}

/// A machine class.
pub(crate) fn class(class: MachineClass) -> &'static str {
    match class {
        MachineClass::Unspecified => "unspecified",
        MachineClass::Lathe => "lathe",
        MachineClass::Mill => "mill",
        MachineClass::FiveAxis => "five-axis",
        MachineClass::Grinder => "grinder",
        MachineClass::Cmm => "cmm",
        MachineClass::Other => "other",
    }
}

/// A machine class, by the `class_name` beside it if that is set.
pub(crate) fn named_class(of: MachineClass, class_name: &str) -> &str {
    if class_name.is_empty() { class(of) } else { class_name }
}

/// A machine's state.
pub(crate) fn machine_state(state: MachineState) -> &'static str {
    match state {
        MachineState::Unknown => "unknown",
        MachineState::Off => "off",
        MachineState::Idle => "idle",
        MachineState::Setup => "setup",
        MachineState::Producing => "producing",
        MachineState::Held => "held",
        MachineState::Blocked => "blocked",
        MachineState::Maintenance => "maintenance",
    }
}

/// Where a booking stands.
pub(crate) fn booking_status(status: BookingStatus) -> &'static str {
    match status {
        BookingStatus::Unspecified => "unspecified",
        BookingStatus::Held => "held",
        BookingStatus::Confirmed => "confirmed",
        BookingStatus::Completed => "completed",
        BookingStatus::Cancelled => "cancelled",
        BookingStatus::Expired => "expired",
    }
}

/// An order's stage; empty where its status says as much.
pub(crate) fn order_stage(stage: OrderStage) -> String {
    match stage {
        OrderStage::Unspecified | OrderStage::InProduction | OrderStage::Cancelled => String::new(),
        stage => stage.as_str_name().trim_start_matches("ORDER_STAGE_").replace('_', " ").to_lowercase(),
    }
}

/// How far an operation is.
pub(crate) fn operation_state(place: &Assignment) -> String {
    match place.state() {
        OperationState::Planned => "planned".to_owned(),
        OperationState::Running if place.paused_at_s > 0 => paused(place.pieces_good),
        OperationState::Running => "running".to_owned(),
        OperationState::Finished => "finished".to_owned(),
    }
}

/// The state of paused work, with its count.
pub(crate) fn paused(pieces_made: u32) -> String {
    match pieces_made {
        0 => "paused".to_owned(),
        pieces => format!("paused ({} made)", grouped(pieces.into())),
    }
}

/// A disturbance's precise cause, or else its kind.
pub(crate) fn disturbance_cause(cause: DisturbanceCause, kind: DisturbanceKind) -> String {
    match cause {
        DisturbanceCause::Unspecified => disturbance(kind).to_owned(),
        _ => cause.as_str_name().trim_start_matches("DISTURBANCE_CAUSE_").replace('_', " ").to_lowercase(),
    }
}

/// A price by kind: "material 3.40".
pub(crate) fn price_lines(lines: &[PriceLine]) -> Vec<String> {
    lines.iter().map(|line| kinds::price_line(line, Language::English).to_lowercase()).collect()
}

/// A disturbance's kind.
pub(crate) fn disturbance(kind: DisturbanceKind) -> &'static str {
    match kind {
        DisturbanceKind::Unspecified => "disturbance",
        DisturbanceKind::Breakdown => "breakdown",
        DisturbanceKind::Overrun => "overrun",
        DisturbanceKind::Scrap => "scrap",
        DisturbanceKind::OfferWithdrawn => "offer withdrawn",
        DisturbanceKind::LatePart => "late part",
    }
}

/// By which measure an option is best.
pub(crate) fn objective(objective: Objective) -> &'static str {
    match objective {
        Objective::Unspecified | Objective::Cheapest => "cheapest",
        Objective::Fastest => "fastest",
        Objective::Greenest => "greenest",
    }
}

/// A principal's role.
pub(crate) fn role(role: Role) -> &'static str {
    match role {
        Role::Unspecified => "unspecified",
        Role::Buyer => "buyer",
        Role::Member => "member",
        Role::Agent => "agent",
        Role::Operator => "operator",
        Role::Auditor => "auditor",
    }
}

/// A weekly shift: "mon-fri 18:00-06:00".
pub(crate) fn shift(shift: &Shift) -> String {
    const NAMES: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
    let name = |day: u32| NAMES.get(day.wrapping_sub(1) as usize).copied().unwrap_or("?");
    let mut parts: Vec<String> = Vec::new();
    let mut days = shift.weekdays.iter().copied().peekable();
    while let Some(first) = days.next() {
        let mut last = first;
        while let Some(next) = days.next_if_eq(&(last + 1)) {
            last = next;
        }
        parts.push(match last - first {
            0 => name(first).to_owned(),
            1 => format!("{},{}", name(first), name(last)),
            _ => format!("{}-{}", name(first), name(last)),
        });
    }
    let hour = |minute: u32| format!("{:02}:{:02}", minute / 60, minute % 60);
    format!("{} {}-{}", parts.join(","), hour(shift.start_minute), hour(shift.end_minute))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quantities_read_well() {
        assert_eq!(money(123_456), "1,234.56 CNY");
        assert_eq!(money(-5), "-0.05 CNY");
        assert_eq!(money(100_000_000), "1,000,000.00 CNY");
        assert_eq!(duration(0), "0 s");
        assert_eq!(duration(45), "45 s");
        assert_eq!(duration(5400), "1 h 30 min");
        assert_eq!(duration(3605), "1 h");
        assert_eq!(duration(187_200), "2 d 4 h");
        assert_eq!(duration(-90), "-1 min 30 s");
        assert_eq!(carbon(12_345), "12.35 kg");
        assert_eq!(carbon(4), "0.00 kg");
        assert_eq!(energy(3250), "3.25 kWh");
        assert_eq!(mass(800), "800 g");
        assert_eq!(mass(3000), "3 kg");
        assert_eq!(mass(2500), "2.5 kg");
        assert_eq!(mass(1_200_000), "1,200 kg");
        assert_eq!(share(78, 100), "78.0 %");
        assert_eq!(share(1, 3), "33.3 %");
        assert_eq!(share(0, 0), "–");
    }

    #[test]
    fn times_name_their_offset() {
        let now = "2026-11-25T02:30:00Z".parse().unwrap();
        let there = Clock { now, zone: TimeZone::get("Asia/Shanghai").unwrap() };
        let utc = Clock { now, zone: TimeZone::UTC };
        assert_eq!(time(1_764_320_400, &there), "2025-11-28 17:00+08:00");
        assert_eq!(time(1_764_320_400, &utc), "2025-11-28 09:00Z");
        assert_eq!(time(1_764_320_401, &utc), "2025-11-28 09:00:01Z");
        assert_eq!(time(0, &utc), "–");
        assert_eq!(time(i64::MAX, &utc), "–");
        assert_eq!(relative(utc.now_s() + 432_000, &utc), "in 5 d");
        assert_eq!(relative(utc.now_s() - 60, &utc), "1 min ago");
        assert_eq!(relative(utc.now_s(), &utc), "now");
        assert_eq!(age(utc.now_s() + 14, &utc), "now");
    }

    #[test]
    fn what_a_coordinator_says_is_shown_as_people_write_it() {
        let clock = Clock { now: "2026-11-25T02:30:00Z".parse().unwrap(), zone: TimeZone::UTC };
        let cases = [
            ("order.budget_fen", "at least 61200, the lowest", "at least 612.00 CNY, the lowest"),
            ("terms.price_max_fen", "-5", "-0.05 CNY"),
            ("price_list.materials[1].fen_per_kg", "650", "6.50 CNY"),
            ("machine.setup_rate_fen_per_hour", "a multiple of 60", "a multiple of 0.60 CNY"),
            (
                "order.due_s",
                "after 1795573800 (now, or the release) and at most 1803522600",
                "after 2026-11-25 02:30Z (now, or the release) and at most 2027-02-25 02:30Z",
            ),
            (
                "order.deadline_s",
                "from 1795573800 (due_s), or 0 for none",
                "from 2026-11-25 02:30Z (due_s), or 0 for none",
            ),
            (
                "order.deadline_s",
                "at least 1795573800, with order.budget_fen at least 76500, not 50000",
                "at least 2026-11-25 02:30Z, with order.budget_fen at least 765.00 CNY, not 500.00 CNY",
            ),
            ("hold_s", "0 to 86400", "0 to 86400"),
            ("page.size", "1 to 1000, or 0 for 100", "1 to 1000, or 0 for 100"),
            ("order.material", "Ti6Al4V", "Ti6Al4V"),
            (
                "",
                "order.budget_fen is \"50000\"; accepted: at least 61200, the lowest",
                "order.budget_fen is \"500.00 CNY\"; accepted: at least 612.00 CNY, the lowest",
            ),
            (
                "",
                "no free time fits between 1795573800 and 1803522600, when the last offer ends",
                "no free time fits between 2026-11-25 02:30Z and 2027-02-25 02:30Z, when the last offer ends",
            ),
            ("confirmed", "true: not due before 1795573800", "true: not due before 2026-11-25 02:30Z"),
            ("confirmed", "not due before 2026-11-25T02:30:00Z.", "not due before 2026-11-25 02:30Z."),
            ("at_s", "at_s is \"2026-11-25T02:30:00Z\";", "at_s is \"2026-11-25 02:30Z\";"),
            ("order.reference", "it is \"1795573800\"", "it is \"1795573800\""),
            ("order.reference", "it is \"2026-11-25T02:30:00Z\"", "it is \"2026-11-25T02:30:00Z\""),
            ("", "operation 1 waits for order 4500012345", "operation 1 waits for order 4500012345"),
        ];
        for (field, said, shown) in cases {
            assert_eq!(legible(said, field, &clock), shown, "{field}: {said}");
        }
    }

    #[test]
    fn shifts_are_shown_as_they_are_written() {
        for text in ["mon-fri 18:00-06:00", "sat,sun 00:00-24:00", "mon,wed 08:00-12:30", "tue 08:00-12:00"] {
            assert_eq!(shift(&millpool_tables::values::shift(text).unwrap()), text);
        }
    }
}
