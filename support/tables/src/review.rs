//! The result of reading a table with a mapping, and the mapping file that is written from it.

use crate::decision::{Basis, Decision, Options};
use crate::mapping::{Mapping, SHARED_SETUPS_RULE, Topic, UNCERTAIN, VERSION, VERSION_KEY};
use crate::problem::Problem;
use crate::text::excerpt;
use crate::workbook::Workbook;
use crate::write::{self, Language, Table};
use millpool_locales::{Locale, Translator};
use millpool_messages::{Message, printable};
use millpool_proto::v1::Catalogue;
use serde_json::{Value, json};

/// A table as it was read.
#[derive(Clone, Debug)]
pub struct Review<T> {
    /// Its content; None if there are problems.
    pub content: Option<T>,
    /// Errors and open questions, in the order of the file.
    pub problems: Vec<Problem>,
    /// Defaults that were used, and what was ignored.
    pub notes: Vec<Message>,
    /// How its columns, names and special cases are read, by topic.
    pub decisions: Vec<Decision>,
    /// The orders that have errors.
    pub faulty: Faulty,
    /// Suggestions that depend on the values are saved too, so that tomorrow's export is read like today's.
    pub(crate) saves_layout: bool,
    /// Answers that confirm unread data are saved.
    pub(crate) saves_unread: bool,
    /// See [`Mapping::recognises_constraints`].
    pub(crate) recognises_constraints: bool,
}

/// The rule for dates such as 9/2/2027.
pub(crate) const DATE_ORDER: &str = "date-order";
/// The rule for the numbers that mean normal priority.
pub(crate) const NORMAL_PRIORITY: &str = "normal-priority";
/// The header of the column that [`Faulty::workbook`] adds.
pub(crate) const PROBLEM_COLUMN: &str = "Import problem|导入问题";

/// The orders that have errors, or wait for one that has.
#[derive(Clone, Debug, Default)]
pub struct Faulty {
    /// How many there are.
    pub orders: usize,
    /// Their problems, if they are left out.
    pub left_out: Vec<Problem>,
    /// The table has other orders.
    pub(crate) has_others: bool,
    /// Their rows by sheet, with the problems of each row.
    pub(crate) sheets: Vec<(Table, Vec<Vec<Problem>>)>,
}

impl Faulty {
    /// Whether they stop an import that has other orders.
    pub fn can_be_left_out(&self) -> bool {
        self.orders > 0 && self.has_others && self.left_out.is_empty()
    }

    /// Whether a file was written by [`Self::workbook`].
    pub fn is_workbook(book: &Workbook) -> bool {
        let mut titles = book.sheets.iter().filter_map(|sheet| sheet.rows.first()).flat_map(|row| &row.cells);
        titles.any(|cell| PROBLEM_COLUMN.split('|').any(|title| *title == *cell.text))
    }

    /// Their rows as an xlsx file, with the problem beside each. It can be corrected and imported.
    pub fn workbook(&self, language: Language) -> Result<Vec<u8>, String> {
        let translator =
            Translator::of(if language == Language::Chinese { Locale::Chinese } else { Locale::English });
        let text = |Problem { header, message, .. }: &Problem| match excerpt(header) {
            header if header.is_empty() => translator.text(message),
            header => format!("{header}: {}", translator.text(message)),
        };
        let tables = self.sheets.iter().map(|(table, problems)| {
            let mut table = table.clone();
            table.header.push(language.choose(PROBLEM_COLUMN).to_owned());
            for (row, problems) in table.rows.iter_mut().zip(problems) {
                row.push(problems.iter().take(10).map(text).collect::<Vec<_>>().join(" ").into());
            }
            table
        });
        write::workbook(&tables.collect::<Vec<_>>())
    }
}

impl<T> Review<T> {
    /// The mapping that replaces `saved` after the import, if the answers change it.
    ///
    /// An answer that repeats a certain suggestion is left out, because the next table may need another suggestion.
    pub fn mapping_to_save(&self, saved: &Mapping) -> Option<Mapping> {
        let mut mapping = saved.clone();
        for Decision { topic, subject, value, question, suggested, answered, basis, samples, .. } in
            &self.decisions
        {
            let is_needed =
                question.is_some() || value != suggested || (self.saves_unread && *basis != Basis::Evidence);
            let is_layout = (matches!(topic, Topic::Columns | Topic::Sheets)
                || [DATE_ORDER, NORMAL_PRIORITY].contains(&subject.as_str()))
                && !samples.is_empty();
            if (*answered && (is_needed || saved.get(*topic, subject).is_some()))
                || (self.saves_layout && is_layout && !is_needed)
            {
                mapping.answer(*topic, subject, value);
            }
        }

        // Without this rule, the saved layout would be taken for one that predates it.
        let sharing =
            self.decisions.iter().find(|it| it.topic == Topic::Rules && it.subject == SHARED_SETUPS_RULE);
        if let Some(rule) = sharing
            && self.recognises_constraints
            && (rule.answered || mapping != *saved)
        {
            mapping.answer(rule.topic, &rule.subject, &rule.value);
        }

        (mapping != *saved).then_some(mapping)
    }

    /// Every answer and suggestion as a mapping file in TOML. Comments give samples, choices and open questions.
    pub fn mapping_toml(&self, catalogue: &Catalogue) -> String {
        let mut text =
            "# How Millpool reads this table. Check the uncertain answers, then import with --mapping.\n"
                .to_owned();
        text += &format!("{VERSION_KEY} = {VERSION}\n");

        for section in self.decisions.chunk_by(|a, b| a.topic == b.topic) {
            text += &format!("\n[{}]\n", section[0].topic.name());
            if section[0].topic == Topic::Columns {
                text += "# A unit follows in brackets: \"run (s/piece)\", \"run (min/100 pieces)\", \"mass (g)\".\n";
            }
            let mut options = Options::Text;
            for decision in section {
                if std::mem::replace(&mut options, decision.options) != decision.options {
                    let choices = decision.choices(catalogue, Language::English);
                    let values: Vec<_> = choices.iter().map(|choice| choice.value.as_str()).collect();
                    for (at, line) in values.chunks(10).enumerate() {
                        text +=
                            &format!("# {:8} {}\n", if at == 0 { "Answers:" } else { "" }, line.join(", "));
                    }
                }
                text += &toml_line(decision);
            }
        }
        text
    }

    /// The same in JSON. The open questions are listed under `uncertain`.
    pub fn mapping_json(&self) -> String {
        let open = self.decisions.iter().filter(|decision| decision.is_open()).map(|decision| {
            let question = decision.question.as_ref().map(Message::english);
            json!({ "topic": decision.topic.name(), "subject": decision.subject, "question": question, "samples": decision.samples, "guess": decision.is_guess() })
        });
        let mut file = json!({ VERSION_KEY: VERSION, UNCERTAIN: open.collect::<Value>() });
        for decision in &self.decisions {
            file[decision.topic.name()][&decision.subject] = decision.value.as_str().into();
        }
        format!("{file:#}\n")
    }
}

fn toml_line(decision: &Decision) -> String {
    // A JSON string is a TOML string, except that TOML also escapes DEL.
    let quoted = |text: &str| Value::from(text).to_string().replace('\u{7f}', "\\u007f");
    let question = decision
        .question
        .as_ref()
        .filter(|_| decision.is_open())
        .map(|question| format!("UNCERTAIN: {question}"));
    let samples = (!decision.samples.is_empty()).then(|| format!("e.g. {}", decision.samples.join(" | ")));
    let mark = match decision.basis {
        Basis::Guess if decision.is_open() => Some("GUESS".to_owned()),
        Basis::Unread { .. } if !decision.answered => Some("NOT READ".to_owned()),
        _ => None,
    };
    let comments: String = mark
        .into_iter()
        .chain(question)
        .chain(samples)
        .flat_map(|text| ["  # ".to_owned(), text.replace('\n', " ")])
        .collect();
    format!("{} = {}{}\n", quoted(&decision.subject), quoted(&decision.value), printable(&comments))
}
