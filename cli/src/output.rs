//! Command output: tables and text for people, JSON for programs, and colour on terminals.

mod errors;

use crate::failure::Failure;
use crate::json;
use comfy_table::{Attribute, Cell, CellAlignment, Color, ContentArrangement, LineStyle, Table, TableStyle};
use millpool_proto::v1::Machine;
use millpool_tables::values::Clock;
use prost::Message;
use serde_json::Value;
use std::collections::HashMap;
use std::io::{self, Write};

/// Answers on one stream, notices on the other.
pub(crate) struct Output<'a> {
    /// Standard output, or a test's buffer.
    pub(crate) answers: &'a mut (dyn Write + Send),
    /// Standard error, or a test's buffer.
    pub(crate) notices: &'a mut (dyn Write + Send),
    /// Answers are JSON.
    pub(crate) json: bool,
    /// Colours are wanted.
    pub(crate) colour: bool,
    /// Columns of the terminal, where answers go to one.
    pub(crate) width: Option<u16>,
    /// Now, and the zone that times are shown in.
    pub(crate) clock: Clock,
}

/// What a text's colour means.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Tone {
    /// Nothing.
    #[default]
    Plain,
    /// As it should be.
    Good,
    /// Look at it.
    Warn,
    /// Not as it should be.
    Bad,
    /// In the background.
    Faint,
    /// In the foreground.
    Strong,
}

impl Tone {
    fn code(self) -> &'static str {
        match self {
            Self::Plain => "",
            Self::Good => "\x1b[32m",
            Self::Warn => "\x1b[33m",
            Self::Bad => "\x1b[31m",
            Self::Faint => "\x1b[2m",
            Self::Strong => "\x1b[1m",
        }
    }
}

/// Text that a terminal shows and does not obey: control characters, except line breaks and tabs, and overrides of the text
/// direction become escapes such as `\u{1b}`.
pub fn printable(text: &str) -> String {
    let line = |line: &str| line.split('\t').map(millpool_messages::printable).collect::<Vec<_>>().join("\t");
    text.split('\n').map(line).collect::<Vec<_>>().join("\n")
}

/// [`printable`] for text that is already painted: colour codes stay.
pub(crate) fn printable_with_colours(text: &str) -> String {
    let mut parts = text.split('\x1b');
    let mut safe = printable(parts.next().unwrap_or_default());
    for part in parts {
        let after_numbers = part
            .strip_prefix('[')
            .map(|code| code.trim_start_matches(|c: char| c.is_ascii_digit() || c == ';'));
        safe += if after_numbers.is_some_and(|rest| rest.starts_with('m')) { "\x1b" } else { "\\u{1b}" };
        safe += &printable(part);
    }
    safe
}

impl Output<'_> {
    /// One line of an answer.
    pub(crate) fn line(&mut self, text: impl AsRef<str>) -> io::Result<()> {
        let escape = if self.colour { printable_with_colours } else { printable };
        writeln!(self.answers, "{}", escape(text.as_ref()))
    }

    /// An error message.
    pub(crate) fn error(&mut self, text: &str) -> io::Result<()> {
        let label = self.paint(Tone::Bad, "error:");
        writeln!(self.notices, "{label} {}", printable(text))
    }

    /// One line beside the answer, for people.
    pub(crate) fn notice(&mut self, text: impl AsRef<str>) -> io::Result<()> {
        let text = self.paint(Tone::Faint, text.as_ref());
        writeln!(self.notices, "{text}")
    }

    /// A message of the contract: as JSON, or as `tell` says it to people. `name` is its name in the contract.
    pub(crate) fn answer<M: Message>(
        &mut self,
        name: &str,
        message: &M,
        tell: impl FnOnce(&mut Self) -> Result<(), Failure>,
    ) -> Result<(), Failure> {
        if self.json {
            return Ok(self.value(&json::show(name, message)?)?);
        }
        tell(self)
    }

    /// A message as JSON over several lines.
    pub(crate) fn value(&mut self, value: &Value) -> io::Result<()> {
        writeln!(self.answers, "{value:#}")
    }

    /// A message as JSON on one line.
    pub(crate) fn value_line(&mut self, value: &Value) -> io::Result<()> {
        writeln!(self.answers, "{value}")?;
        self.answers.flush()
    }

    /// A text in a tone, where colours are wanted.
    pub(crate) fn paint(&self, tone: Tone, text: &str) -> String {
        let text = printable(text);
        if self.colour && tone != Tone::Plain { format!("{}{text}\x1b[0m", tone.code()) } else { text }
    }

    /// A table.
    pub(crate) fn sheet(&mut self, sheet: &Sheet) -> io::Result<()> {
        let shown = sheet.draw(self.colour, self.width);
        self.answers.write_all(shown.as_bytes())
    }

    /// Names and texts below each other: the particulars of one thing.
    pub(crate) fn particulars(&mut self, rows: &[(&str, String)]) -> io::Result<()> {
        let width = rows.iter().map(|(name, _)| name.chars().count()).max().unwrap_or(0);
        for (name, text) in rows.iter().filter(|(_, text)| !text.is_empty()) {
            let name = self.paint(Tone::Faint, &format!("{name:width$}"));
            self.line(format!("  {name}  {text}"))?;
        }
        Ok(())
    }
}

/// A table to be: a head, rows, and which columns are numbers.
pub(crate) struct Sheet {
    head: Vec<String>,
    numbers: Vec<bool>,
    rows: Vec<Vec<(Tone, String)>>,
}

/// One line under the head, no other lines: easy on the eye, easy to cut with other tools.
const STYLE: TableStyle = TableStyle::new().header_separator(LineStyle::none().fill('─').junction('─'));

impl Sheet {
    /// A table with these columns. Numbers, right-aligned, are those that begin with '>'.
    pub(crate) fn new(columns: &[&str]) -> Self {
        Self {
            head: columns.iter().map(|name| name.trim_start_matches('>').to_owned()).collect(),
            numbers: columns.iter().map(|name| name.starts_with('>')).collect(),
            rows: Vec::new(),
        }
    }

    /// Adds a row of plain texts.
    pub(crate) fn row<T: Into<String>>(&mut self, cells: impl IntoIterator<Item = T>) {
        self.rows.push(cells.into_iter().map(|text| (Tone::Plain, text.into())).collect());
    }

    /// Adds a row of texts with tones.
    pub(crate) fn toned(&mut self, cells: Vec<(Tone, String)>) {
        self.rows.push(cells);
    }

    /// Drops those of the named columns that are empty in every row.
    pub(crate) fn drop_if_empty(&mut self, optional: &[&str]) {
        for at in (0..self.head.len()).rev() {
            let is_empty = self.rows.iter().all(|row| row.get(at).is_none_or(|(_, text)| text.is_empty()));
            if is_empty && optional.contains(&self.head[at].as_str()) {
                self.head.remove(at);
                self.numbers.remove(at);
                for row in self.rows.iter_mut().filter(|row| at < row.len()) {
                    row.remove(at);
                }
            }
        }
    }

    /// Adds a NAME column after the ids in MACHINE, unless the names only repeat them.
    pub(crate) fn name_machines(&mut self, machines: &[Machine]) {
        let Some(at) = self.head.iter().position(|name| *name == "MACHINE") else { return };
        let named = machines.iter().filter(|machine| !machine.name.eq_ignore_ascii_case(&machine.id));
        let names: HashMap<_, _> = named.map(|machine| (&machine.id, machine.name.as_str())).collect();

        self.head.insert(at + 1, "NAME".to_owned());
        self.numbers.insert(at + 1, false);
        for row in &mut self.rows {
            let name = names.get(&row[at].1).copied().unwrap_or_default();
            row.insert(at + 1, (Tone::Plain, name.to_owned()));
        }
        self.drop_if_empty(&["NAME"]);
    }

    /// Whether it has no rows.
    pub(crate) fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }

    fn draw(&self, colour: bool, width: Option<u16>) -> String {
        let mut table = Table::new();
        table.load_style(STYLE).force_no_tty();
        if colour {
            table.enforce_styling();
        }
        match width {
            Some(width) => {
                table.set_content_arrangement(ContentArrangement::Dynamic).set_width(width);
            }
            None => {
                table.set_content_arrangement(ContentArrangement::Disabled);
            }
        }
        table.set_header(self.head.iter().map(|name| Cell::new(name).add_attribute(Attribute::Bold)));
        for row in &self.rows {
            table.add_row(row.iter().map(|(tone, text)| cell(*tone, text)));
        }
        for (index, number) in self.numbers.iter().enumerate() {
            if let Some(column) = table.column_mut(index).filter(|_| *number) {
                column.set_cell_alignment(CellAlignment::Right);
            }
        }
        table.trim_fmt() + "\n"
    }
}

fn cell(tone: Tone, text: &str) -> Cell {
    let cell = Cell::new(printable(text));
    match tone {
        Tone::Plain => cell,
        Tone::Good => cell.fg(Color::Green),
        Tone::Warn => cell.fg(Color::Yellow),
        Tone::Bad => cell.fg(Color::Red),
        Tone::Faint => cell.add_attribute(Attribute::Dim),
        Tone::Strong => cell.add_attribute(Attribute::Bold),
    }
}
