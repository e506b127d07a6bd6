//! Finding a sheet's header, and the field and unit of each column.

use crate::columns::{Field, Kind};
use crate::text::{excerpt, fold, key};
use crate::units::{Unit, is_unit};
use crate::workbook::{HEADER_ROWS_MAX, Row, Sheet};
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::LazyLock;

/// Longest text that is tried as a column name, bytes.
const TITLE_BYTES_MAX: usize = 150;
/// Most cells of a row that are tried as column names.
const COLUMNS_MAX: usize = 300;

/// A sheet's header.
#[derive(Debug, Default)]
pub(crate) struct Header {
    /// The sheet's name, escaped.
    pub sheet: String,
    /// The number of the row with most of the column names.
    pub row: u32,
    /// The index of the first row after the header.
    pub body: usize,
    /// The number of fields in a CSV header.
    pub width: u32,
    pub columns: Vec<Column>,
    /// Index and title of the columns that are not read.
    pub ignored: Vec<(u32, String)>,
    /// Columns with the same name as one that is read.
    pub repeated: Vec<Column>,
}

#[derive(Clone, Debug)]
pub(crate) struct Column {
    pub index: u32,
    pub title: String,
    pub field: Field,
    pub unit: Unit,
    /// The position of its name in the list of names; lower is preferred.
    rank: usize,
}

impl Header {
    pub fn column(&self, field: Field) -> Option<&Column> {
        self.columns.iter().find(|column| column.field == field)
    }

    /// The header of a sheet, read as one kind of table. It has no columns if no name is known.
    pub fn find(sheet: &Sheet, kind: Kind) -> Self {
        let rows = &sheet.rows[..sheet.rows.len().min(HEADER_ROWS_MAX)];
        let scores =
            rows.iter().enumerate().rev().map(|(at, row)| (at, Self::of(None, row, kind).columns.len()));
        let Some((at, score)) = scores.max_by_key(|(_, score)| *score) else { return Self::default() };
        let main = &rows[at];
        let with_below = rows.get(at + 1).and_then(|below| {
            let both = Self::of(Some(main), below, kind);
            let is_label = |text: &str| is_unit(text) || named(text, kind).is_some();
            let has_digits = below.cells.iter().any(|cell| cell.text.contains(char::is_numeric));
            let labels = below.cells.iter().filter(|cell| is_label(&cell.text)).count();
            let continues = labels == below.cells.len()
                || (both.columns.len() >= score && labels * 2 > below.cells.len());
            (!has_digits && (continues || (both.columns.len() > score && labels > 0)))
                .then_some(Self { body: at + 2, ..both })
        });
        let header = with_below.unwrap_or_else(|| {
            let above = at.checked_sub(1).map(|above| &rows[above]);
            let above = above.filter(|above| above.number + 1 == main.number && above.cells.len() > 1);
            Self { body: at + 1, ..Self::of(above, main, kind) }
        });
        Self { sheet: excerpt(&sheet.name), row: main.number, ..header }
    }

    /// The columns of one header row, or of two: groups above names, or names above units.
    fn of(upper: Option<&Row>, lower: &Row, kind: Kind) -> Self {
        let cells = upper.into_iter().chain([lower]).flat_map(|row| row.cells.iter().take(COLUMNS_MAX));
        let indices: BTreeSet<u32> = cells.map(|cell| cell.column).collect();
        let mut header = Self { width: lower.width.max(upper.map_or(0, |row| row.width)), ..Self::default() };
        let mut best: BTreeMap<Field, Column> = BTreeMap::new();
        let mut group = "";
        for index in indices {
            let above = upper.and_then(|row| row.cell(index)).map(|cell| &*cell.text);
            group = above.unwrap_or(group);
            let below = lower.cell(index).map(|cell| &*cell.text).filter(|below| Some(*below) != above);
            let found = match (above, below) {
                (_, None) => named(group, kind),
                (None, Some(below)) if group.is_empty() => named(below, kind),
                (_, Some(below)) => stacked(group, below, above.is_some(), kind),
            };
            let Some(column) = found.map(|column| Column { index, ..column }) else {
                header.ignored.push((index, below.unwrap_or(group).to_owned()));
                continue;
            };
            let Some(held) = best.get_mut(&column.field) else {
                best.insert(column.field, column);
                continue;
            };
            if column.rank == held.rank {
                header.repeated.push(column);
            } else {
                let loser = if column.rank < held.rank { std::mem::replace(held, column) } else { column };
                header.ignored.push((loser.index, loser.title));
            }
        }
        header.repeated.retain(|column| best.get(&column.field).is_some_and(|held| held.rank == column.rank));
        header.columns = best.into_values().collect();
        header.ignored.sort();
        header
    }
}

/// The column under two header cells.
fn stacked(upper: &str, lower: &str, directly_above: bool, kind: Kind) -> Option<Column> {
    let alone = named(lower, kind);
    let joined =
        named(&format!("{upper} {lower}"), kind).or_else(|| named(&format!("{lower} {upper}"), kind));
    // "h" under "wait" is a unit, but "H" under "size" is the height.
    let with_unit =
        || named(&format!("{upper} ({lower})"), kind).filter(|_| directly_above && is_unit(lower));
    let unit_only = with_unit()
        .filter(|column| alone.is_none() || (!column.unit.unsupported && !column.unit.symbol.is_empty()));
    // Trailing words of a bilingual name can match on their own, so `joined` must not override a name that is complete.
    let joined = joined.filter(|joined| {
        alone.is_none() || named(upper, kind).is_none_or(|upper| upper.field != joined.field)
    });
    let mut column =
        unit_only.or(joined).or(alone).or_else(|| named(upper, kind).filter(|_| directly_above))?;
    if let Some(dimension) = column.field.dimension().filter(|_| column.unit.symbol.is_empty()) {
        let inherited = Unit::read(&split_brackets(&fold(upper)).1, dimension);
        column.unit.symbol = inherited.symbol;
        column.unit.unsupported |= inherited.unsupported && directly_above;
    }
    Some(column)
}

/// How many cells of a row are column names of one kind of table.
pub(crate) fn known_names(row: &Row) -> usize {
    Kind::ALL.into_iter().map(|kind| Header::of(None, row, kind).columns.len()).max().unwrap_or(0)
}

fn lookup(name: &str, kind: Kind) -> Option<(Field, usize)> {
    static NAMES: LazyLock<[HashMap<&str, (Field, usize)>; 3]> = LazyLock::new(|| {
        Kind::ALL
            .map(|kind| kind.names().enumerate().map(|(rank, (field, name))| (name, (field, rank))).collect())
    });
    NAMES[kind as usize].get(key(name).as_str()).copied()
}

/// The text outside and inside of brackets.
fn split_brackets(text: &str) -> (String, String) {
    let (mut outside, mut inside, mut depth) = (String::new(), String::new(), 0_u32);
    for c in text.chars() {
        match c {
            '(' | '[' | '【' | '〔' => depth += 1,
            ')' | ']' | '】' | '〕' => {
                depth = depth.saturating_sub(1);
                inside.push(' ');
            }
            c if depth > 0 => inside.push(c),
            c => outside.push(c),
        }
    }
    (outside, inside.trim().to_owned())
}

/// The column that a title names: `mass`, `Mass (kg)`, `mass_kg`, `单价 元/小时` or `数量 Quantity`.
fn named(title: &str, kind: Kind) -> Option<Column> {
    if title.len() > TITLE_BYTES_MAX {
        return None;
    }
    let (name, brackets) = split_brackets(&fold(title));
    let with_unit = |at: usize| {
        let (field, rank) = lookup(&name[..at], kind)?;
        let suffix = &name[at..];
        let unit = match field.dimension() {
            Some(dimension) if is_unit(suffix) => {
                let mut unit = Unit::read(suffix, dimension);
                if unit.symbol.is_empty() && !unit.unsupported {
                    unit = Unit { per_lot: unit.per_lot, ..Unit::read(&brackets, dimension) };
                    unit.per_lot |= Unit::read(&brackets, dimension).per_lot;
                }
                unit
            }
            _ if key(suffix).is_empty() => Unit::default(),
            // The same name in a second language.
            dimension if name[..at].is_ascii() != suffix.is_ascii() && lookup(suffix, kind)?.0 == field => {
                dimension.map(|dimension| Unit::read(&brackets, dimension)).unwrap_or_default()
            }
            _ => return None,
        };
        let field = if field == Field::Run && unit.per_lot { Field::RunPerLot } else { field };
        Some(Column {
            index: 0,
            title: title.split_whitespace().collect::<Vec<_>>().join(" "),
            field,
            unit,
            rank,
        })
    };
    // The longest name wins, and a name does not end inside a Latin word.
    let is_letter = |c: char| c.is_ascii_alphabetic();
    let ends = (1..=name.len()).rev().filter(|at| name.is_char_boundary(*at));
    ends.filter(|at| !(name[..*at].ends_with(is_letter) && name[*at..].starts_with(is_letter)))
        .find_map(with_unit)
}
