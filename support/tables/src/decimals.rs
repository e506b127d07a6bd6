//! Decimal and thousands separators.

use crate::header::Header;
use crate::sheet::Row;
use millpool_messages::{Message, msg};

/// What a sheet's unambiguous numbers show about its decimal separator.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Decimals {
    comma: bool,
    point: bool,
    /// The file is separated by semicolons, as is usual where the comma is the decimal separator.
    semicolons: bool,
}

pub(crate) fn in_number(c: char) -> bool {
    c.is_ascii_digit() || c == '.' || c == ','
}

/// The decimal separator of a number: None if it has none, an error if its one separator may also separate thousands.
fn decimal_separator(number: &str) -> Result<Option<char>, char> {
    let Some(at) = number.rfind(['.', ',']) else { return Ok(None) };
    let (before, separator, after) = (&number[..at], char::from(number.as_bytes()[at]), &number[at + 1..]);
    if before.contains(separator) {
        Ok(None)
    } else if after.len() == 3 && (1..=3).contains(&before.len()) && !before.starts_with('0') {
        Err(separator)
    } else {
        Ok(Some(separator))
    }
}

impl Decimals {
    pub fn of(separator: Option<char>, header: &Header, rows: &[Row]) -> Self {
        let mut decimals = Self { semicolons: separator == Some(';'), ..Self::default() };
        for column in header.columns.iter().filter(|column| column.field.dimension().is_some()) {
            for cell in rows.iter().filter_map(|row| row.cell(column.index)) {
                for number in cell.text.split(|c| !in_number(c)) {
                    decimals.comma |= decimal_separator(number) == Ok(Some(','));
                    decimals.point |= decimal_separator(number) == Ok(Some('.'));
                }
            }
        }
        decimals
    }

    /// Whether the sheet has decimal commas, and no decimal points.
    pub fn has_only_commas(self) -> bool {
        self.comma && !self.point
    }

    /// A number with a decimal point and without thousands separators. `whole` says that the column holds counts.
    pub fn plain(self, number: &str, whole: bool) -> Result<String, Message> {
        let decimal = match (decimal_separator(number), self.comma, self.point) {
            (Ok(decimal), ..) => decimal,
            (Err(','), true, false) if !whole => Some(','),
            (Err(','), false, point) if point || whole || !self.semicolons => None,
            (Err('.'), true, false) if whole => None,
            (Err('.'), false, _) if !whole => Some('.'),
            (Err(_), ..) => {
                let (thousands, fraction) = (number.replace(['.', ','], ""), number.replace(',', "."));
                return Err(msg!(
                    "table-expected-unambiguous",
                    "an unambiguous number: write {thousands} or {fraction}0",
                    thousands,
                    fraction
                ));
            }
        };
        let (integer, fraction) =
            decimal.and_then(|decimal| number.rsplit_once(decimal)).unwrap_or((number, ""));
        // The value parsers check the grouping.
        let integer = integer.replace('.', ",");
        Ok(if decimal.is_some() { format!("{integer}.{fraction}") } else { integer })
    }
}
