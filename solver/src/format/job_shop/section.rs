//! Splits job shop text into instances, and drops the comments and descriptions around them.

use crate::format::number::whole;
use crate::model::Malformed;

/// A line that has content besides comments.
#[derive(Debug)]
pub(super) struct Row<'a> {
    pub(super) line: usize,
    /// At least one.
    pub(super) tokens: Vec<&'a str>,
}

fn is_number(token: &str) -> bool {
    token.parse::<f64>().is_ok()
}

impl<'a> Row<'a> {
    pub(super) fn error(&self, reason: impl Into<String>) -> Malformed {
        Malformed::new(format!("line {}", self.line), reason)
    }

    /// The token at a position, if it is a whole number and not negative.
    pub(super) fn count(&self, at: usize) -> Option<usize> {
        whole(self.tokens.get(at)?)?.try_into().ok()
    }

    fn words(&self) -> usize {
        self.tokens.iter().filter(|token| !is_number(token)).count()
    }

    /// Whether it is text, as opposed to numbers with a typing error.
    fn is_prose(&self) -> bool {
        !is_number(self.tokens[0]) && 2 * self.words() >= self.tokens.len()
    }

    /// Whether it is one of the two headings in Taillard's layout.
    fn is_heading(&self) -> bool {
        let heading = self.tokens.concat().to_ascii_lowercase();
        matches!(heading.trim_end_matches(':'), "times" | "machines")
    }

    fn instance_name(&self) -> Option<&'a str> {
        match self.tokens[..] {
            [word, name] if word.eq_ignore_ascii_case("instance") => Some(name),
            _ => None,
        }
    }
}

/// The rows of one instance.
#[derive(Debug)]
pub(super) struct Section<'a> {
    pub(super) name: Option<&'a str>,
    /// Starts with the numbers of jobs and machines.
    pub(super) header: Row<'a>,
    pub(super) body: Vec<Row<'a>>,
    /// Whether it has Taillard's headings.
    pub(super) has_headings: bool,
    /// The text that ends it, unless the end of the file does.
    trailer: Option<Row<'a>>,
}

impl Section<'_> {
    /// The error for a section that ends before `what`.
    pub(super) fn ends_before(&self, what: impl std::fmt::Display) -> Malformed {
        match &self.trailer {
            Some(row) => row.error(format!("\"{}\" stands where {what} should be", row.tokens[0])),
            None => self
                .body
                .last()
                .unwrap_or(&self.header)
                .error(format!("the file ends where {what} should be")),
        }
    }
}

fn rows(text: &str) -> impl Iterator<Item = Row<'_>> {
    // The end-of-file character of DOS.
    let text = text.trim_end_matches('\u{1a}');
    let lines = text.lines().flat_map(|line| line.trim_end_matches('\r').split('\r'));
    lines.enumerate().filter_map(|(i, line)| {
        let content = line.split('#').next()?.split("//").next()?;
        let tokens: Vec<&str> = content.split_whitespace().collect();
        (!tokens.first()?.starts_with('%')).then_some(Row { line: i + 1, tokens })
    })
}

/// The instances of a text, at least one. Each runs from a line of numbers to the next line of prose.
pub(super) fn split(text: &str) -> Result<Vec<Section<'_>>, Malformed> {
    let (mut sections, mut name) = (Vec::<Section<'_>>::new(), None);
    for (i, row) in rows(text).enumerate() {
        name = row.instance_name().or(name);
        match sections.last_mut().filter(|section| section.trailer.is_none()) {
            Some(section) if !row.is_prose() => section.body.push(row),
            Some(section) if row.is_heading() => section.has_headings = true,
            Some(section) => section.trailer = Some(row),
            None => {
                let leading = row.tokens.iter().take_while(|token| is_number(token)).count();
                // A damaged first line is reported, and not skipped as a description.
                if leading >= 2 || (i == 0 && !row.is_prose() && row.words() < 2) {
                    let (name, body) = (name.take(), Vec::new());
                    sections.push(Section { name, header: row, body, has_headings: false, trailer: None });
                }
            }
        }
    }
    match (sections.is_empty(), rows(text).next()) {
        (false, _) => Ok(sections),
        (true, None) => Err(Malformed::new("line 1", "the file ends where the number of jobs should be")),
        (true, Some(row)) => Err(row.error(
            "expected a JSON object, or a line with the numbers of jobs and machines, separated by spaces",
        )),
    }
}
