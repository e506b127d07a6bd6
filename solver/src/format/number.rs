//! Whole numbers written as decimals, such as `60.0` or `6e1`, as data frames and spreadsheets export them.

/// The value of a decimal number that is exactly whole and fits in 64 bits. Nothing is rounded.
pub(crate) fn whole(text: &str) -> Option<i64> {
    if let Ok(value) = text.parse() {
        return Some(value);
    }
    let (mantissa, exponent) = text.split_once(['e', 'E']).unwrap_or((text, "0"));
    let (integer, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    if !integer.ends_with(|c: char| c.is_ascii_digit()) {
        return None;
    }
    let fraction = fraction.trim_end_matches('0');
    let digits: i64 = format!("{integer}{fraction}").parse().ok()?;
    let shift = exponent.parse::<i32>().ok()?.checked_sub(fraction.len().try_into().ok()?)?;
    let scale = 10_i64.checked_pow(shift.unsigned_abs())?;
    if shift >= 0 { digits.checked_mul(scale) } else { (digits % scale == 0).then(|| digits / scale) }
}

/// JSON with its whole numbers rewritten as integers. They are padded, so that errors keep their line and column.
pub(crate) fn with_integers(json: &str) -> String {
    let mut rewritten = String::with_capacity(json.len());
    let (bytes, mut at, mut copied, mut in_string) = (json.as_bytes(), 0, 0, false);
    while let Some(&byte) = bytes.get(at) {
        let start = at;
        at += 1;
        match byte {
            b'"' => in_string = !in_string,
            b'\\' if in_string => at += 1,
            b'-' | b'0'..=b'9' if !in_string => {
                at += bytes[at..].iter().take_while(|byte| b"0123456789+-.eE".contains(byte)).count();
                let number = &json[start..at];
                if let Some(value) = whole(number).filter(|_| number.contains(['.', 'e', 'E'])) {
                    rewritten += &json[copied..start];
                    rewritten += &" ".repeat(number.len().saturating_sub(value.to_string().len()));
                    rewritten += &value.to_string();
                    copied = at;
                }
            }
            _ => {}
        }
    }
    rewritten + &json[copied..]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_exactly_whole_numbers_are_read() {
        for text in ["60", "+60", "60.", "60.000", "6e1", "0.6E+2", "600e-1", "6.000000000000000000e+01"] {
            assert_eq!(whole(text), Some(60), "{text}");
        }
        assert_eq!(whole("-9007199254740993.0"), Some(-9_007_199_254_740_993));
        for text in ["", ".", ".-5e2", "60.5", "60.0000000000000001", "1e19", "6e", "1.2.0", "1e-2147483648"]
        {
            assert_eq!(whole(text), None, "{text}");
        }
    }

    #[test]
    fn strings_and_fractions_are_left_alone() {
        assert_eq!(
            with_integers(r#"["1.0\" 铣 2.0\\",-3.0,4.5,true]"#),
            r#"["1.0\" 铣 2.0\\",  -3,4.5,true]"#
        );
    }
}
