//! Reading a cell as a number of pieces.

use crate::cell::{Record, unusable};
use crate::header::Column;
use crate::mapping::Topic;
use crate::sheet::Row;
use crate::text::excerpt;
use crate::values;
use crate::words::share;
use millpool_messages::{Message, msg};

const RULE: &str = "three-zeros";
const DECIMALS: &str = "decimals";
const THOUSANDS: &str = "thousands";

/// The number before three zeros, and their separator.
fn before_zeros(text: &str) -> Option<(&str, char)> {
    let rest = text.strip_suffix("000")?;
    ['.', ','].into_iter().find_map(|separator| {
        let whole = rest.strip_suffix(separator)?;
        (!whole.is_empty() && !whole.contains(separator)).then_some((whole, separator))
    })
}

/// The decimal separator of a column of counts, if a value such as `0.000` or `1200.000` shows it.
pub(crate) fn decimal_separator(column: &Column, rows: &[Row]) -> Option<char> {
    let counts = rows.iter().filter_map(|row| before_zeros(&column.value(row)?.text));
    let mut certain = counts.filter(|(whole, _)| *whole == "0" || whole.len() > 3);

    certain.next().map(|(_, separator)| separator)
}

impl Record<'_> {
    /// A count without its three zeros if they are decimals, and without their dot if they are not.
    pub fn without_decimals(&self, column: &Column, text: String) -> String {
        let Some((whole, separator)) = before_zeros(&text) else { return text };
        if column.decimal_separator == Some(separator) || (separator == ',' && self.shows_decimal_comma()) {
            return whole.to_owned();
        }

        let has_answer = self.findings.mapping.get(Topic::Rules, RULE).is_some();
        if separator == ',' || (self.decimals.has_only_commas() && !has_answer) {
            return text;
        }

        let question = msg!(
            "table-ask-three-zeros",
            "does the dot in '{text}' begin decimals, or separate thousands?",
            text = excerpt(&text)
        );
        match self.guess(RULE, column.field, &[DECIMALS, THOUSANDS], question).as_str() {
            THOUSANDS => format!("{whole}000"),
            _ => whole.to_owned(),
        }
    }

    /// Whether the sheet's times or other counts show that a comma begins decimals.
    fn shows_decimal_comma(&self) -> bool {
        let columns = &self.source.header.columns;
        self.decimals.has_only_commas() || columns.iter().any(|column| column.decimal_separator == Some(','))
    }

    /// The count in a column, or what is accepted instead. None if the cell is blank.
    pub fn count_in(&self, column: &Column) -> Option<Result<u32, Message>> {
        let plain = self.plain_numbers(Some(column), column.value(self.row)?, true);
        Some(plain.and_then(|text| {
            let unit = if text.ends_with(|c: char| c.is_ascii_digit()) { column.unit.symbol } else { "" };
            values::count(&format!("{text}{unit}"))
        }))
    }

    /// A count that the import can do without. One that cannot be read gets a note, and is no
    /// error.
    pub fn optional_count(&self, column: &Column) -> Option<u32> {
        let text = &column.value(self.row)?.text;
        match self.count_in(column)? {
            Ok(count) => return Some(count),
            Err(_) if share(text).is_some() => {}
            Err(accepted) => self.note(msg!(
                "table-value-left-out",
                "a value in column '{title}' is left out: {why}",
                title = excerpt(&column.title),
                why = unusable(text, &accepted)
            )),
        }
        None
    }
}
