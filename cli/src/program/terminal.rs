//! The user's time zone and terminal width.

use jiff::tz::TimeZone;

/// The user's time zone. An unknown name in `TZ` is an error, because assuming UTC would shift every time.
pub(crate) fn time_zone() -> Result<TimeZone, String> {
    let named = std::env::var("TZ").unwrap_or_default();
    match TimeZone::try_system() {
        // Only a name is refused. A path to a missing zone file, as in a minimal container, means UTC.
        Err(error) if !named.is_empty() && !named.starts_with([':', '/']) => {
            Err(format!("TZ '{named}' is not a known time zone; use a name such as Asia/Shanghai: {error}"))
        }
        found => Ok(found.unwrap_or(TimeZone::UTC)),
    }
}

/// The terminal's width in columns: at least 60, and 100 if it is unknown.
pub(crate) fn width() -> u16 {
    comfy_table::Table::new().width().unwrap_or(100).max(60)
}
