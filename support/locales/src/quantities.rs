//! Numbers in the API's units as people read them.

use crate::locale::Locale;
use jiff::{Timestamp, tz::TimeZone};
use num_format::ToFormattedString as _;

/// The catalogue functions that take a number.
pub(crate) const FUNCTIONS: [&str; 9] =
    ["COUNT", "SCALE", "STEP", "MONEY", "BYTES", "TIME", "CLOCK", "DURATION", "MILLIS"];

/// Applies one of [`FUNCTIONS`].
pub(crate) fn show(function: &str, value: f64, locale: Locale, zone: &TimeZone) -> String {
    let sign = if value < 0.0 { "-" } else { "" };
    match function {
        "STEP" => (value + 1.0).to_string(),
        "MONEY" => format!("{sign}¥{}.{:02}", grouped((value.abs() / 100.0).trunc(), 0), value.abs() % 100.0),
        "BYTES" if value < 1_048_576.0 => format!("{} KB", grouped(value / 1024.0, 1)),
        "BYTES" => format!("{} MB", grouped(value / 1_048_576.0, 1)),
        "TIME" => time(value, zone, "%Y-%m-%d %H:%M"),
        "CLOCK" => format!("{}:{:02}", value as i64 / 60, value as i64 % 60),
        "DURATION" => format!("{sign}{}", duration(value.abs(), locale)),
        "MILLIS" => show("DURATION", value / 1000.0, locale, zone),
        _ => format!("{sign}{}", grouped(value.abs(), 4)),
    }
}

/// Seconds since the Unix epoch, in a `strftime` format.
pub(crate) fn time(value: f64, zone: &TimeZone, format: &str) -> String {
    Timestamp::from_second(value as i64).map_or_else(
        |_| value.to_string(),
        |at| at.to_zoned_datetime(zone.clone()).strftime(format).to_string(),
    )
}

/// A number with thousands separators and without trailing zeros.
fn grouped(value: f64, decimals: usize) -> String {
    let text = format!("{value:.decimals$}");
    let (whole, fraction) = text.split_once('.').unwrap_or((&text, ""));
    let Ok(whole) = whole.parse::<i128>() else { return text };

    let whole = whole.to_formatted_string(&num_format::Locale::en);
    format!("{whole}.{}", fraction.trim_end_matches('0')).trim_end_matches('.').to_owned()
}

fn duration(seconds: f64, locale: Locale) -> String {
    if seconds < 60.0 {
        return format!("{} {}", grouped(seconds, 3), locale.pick("s", "秒"));
    }
    let minutes = (seconds / 60.0).round() as i64;
    let parts = if minutes >= 2880 {
        [minutes / 1440, minutes / 60 % 24, 0]
    } else {
        [0, minutes / 60, minutes % 60]
    };
    let units = locale.pick(["d", "h", "min"], ["天", "小时", "分钟"]);
    let shown = parts.iter().zip(units).filter(|(part, _)| **part > 0);
    shown.map(|(part, unit)| format!("{part} {unit}")).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quantities_are_shown_in_everyday_units() {
        let zone = TimeZone::get("Asia/Shanghai").unwrap();
        for (function, value, expected) in [
            ("MONEY", -123_405.0, "-¥1,234.05"),
            ("COUNT", 1_000_000.0, "1,000,000"),
            ("SCALE", 0.05, "0.05"),
            ("BYTES", 4_194_304.0, "4 MB"),
            ("TIME", 0.0, "1970-01-01 08:00"),
            ("CLOCK", 485.0, "8:05"),
            ("DURATION", 5400.0, "1 小时 30 分钟"),
            ("MILLIS", 1500.0, "1.5 秒"),
            ("STEP", 0.0, "1"),
        ] {
            assert_eq!(show(function, value, Locale::Chinese, &zone), expected);
        }
    }
}
