//! Billing months and percentages.

use super::{Rounding, scaled};
use crate::text::narrow;
use millpool_messages::{Message, msg};

/// A month in the API's form, from `2027-01`, `2027/1`, `202701` or `2027年1月`.
pub fn month(text: &str) -> Result<String, Message> {
    let text = narrow(text);
    let parts = text.trim_end_matches('月').split_once(['-', '/', '.', '年']);
    let number = |digits: &str| digits.trim().parse::<u16>().ok();
    match parts
        .or(text.split_at_checked(4).filter(|_| text.len() == 6))
        .map(|(year, month)| (number(year), number(month)))
    {
        Some((Some(year @ 1970..=9999), Some(month @ 1..=12))) => Ok(format!("{year}-{month:02}")),
        _ => Err(msg!("table-expected-month", "a year and a month, e.g. 2027-01")),
    }
}

/// A percentage in basis points. The sign is required, because `0.13` could mean 13 %.
pub fn percent_bp(text: &str) -> Result<u32, Message> {
    let text = narrow(text);
    let number = text.strip_suffix('%').or((text == "0").then_some("0"));
    let bp = number.and_then(|number| scaled(number.trim(), 100, Rounding::Exact)).filter(|bp| *bp <= 10_000);
    bp.map(|bp| bp as u32).ok_or_else(|| {
        msg!("table-expected-percent", "0% to 100% with the sign and at most two decimals, e.g. 13% or 2.5%")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn months() {
        for text in ["2027-01", "2027/1", "202701", "2027年1月", " ２０２７－０１ "] {
            assert_eq!(month(text).as_deref(), Ok("2027-01"), "{text}");
        }
        for text in ["", "2027", "2027-13", "01-2027", "2027-01-05", "一月"] {
            assert!(month(text).is_err(), "{text}");
        }
    }

    #[test]
    fn percentages() {
        assert_eq!(["13%", "２.５ ％", "0"].map(percent_bp), [Ok(1300), Ok(250), Ok(0)]);
        for text in ["0.13", "13", "-1%", "100.01%", "1.234%", "%"] {
            assert!(percent_bp(text).is_err(), "{text}");
        }
    }
}
