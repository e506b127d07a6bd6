//! An order's dates, priority and descriptions.

use super::dates::Dates;
use super::lines::{Line, Standing};
use super::route::has_started;
use super::statuses;
use crate::cell::{Record, clipped};
use crate::columns::Field as F;
use crate::decision::{Basis, Options};
use crate::findings::Suggestion;
use crate::mapping::Topic;
use crate::orders::grouping::step_number;
use crate::problem::Problem;
use crate::review::NORMAL_PRIORITY;
use crate::text::{excerpt, fold};
use crate::values::Clock;
use crate::words::{is_one_of, mention, mentions, spaced, yes_or_no};
use millpool_messages::msg;
use millpool_proto::v1::OwnPriority;
use std::collections::BTreeSet;

pub(super) struct Reader<'a> {
    pub dates: Dates<'a>,
    /// The different numbers in the priority column, ascending.
    ranks: Vec<i64>,
}

/// A priority such as `2`, `P2` or `2级`.
fn rank(text: &str) -> Option<i64> {
    text.trim_matches([' ', 'p', '级']).parse::<f64>().ok().map(|rank| (rank * 1000.0) as i64)
}

impl<'a> Reader<'a> {
    pub fn new(clock: &'a Clock, records: &[Record]) -> Self {
        Self {
            dates: Dates::new(clock, records),
            ranks: Vec::from_iter(
                records
                    .iter()
                    .filter_map(|record| rank(&record.folded(F::Priority)?))
                    .collect::<BTreeSet<_>>(),
            ),
        }
    }

    pub fn read(&self, line: &mut Line) {
        let records = &line.rows.records;
        if let Some(known) = line.known.filter(|known| known.plant_id != line.order.plant_id) {
            let message = msg!(
                "table-other-plant",
                "your plant {plant} has an order with this number; change the number, or import the file there",
                plant = known.plant_id
            );
            records[0].problem(F::Reference, message);
        }

        // What the export has no column for is left empty, and the cluster's merge keeps the planner's value.
        let text = |field, most| {
            if !records[0].has_column(field) {
                return String::new();
            }
            let texts: BTreeSet<_> =
                records.iter().filter_map(|record| record.cell(field)).map(|cell| &*cell.text).collect();
            clipped(&Vec::from_iter(texts).join("; "), most)
        };
        line.order.part = line.rows.part.clone();
        line.order.customer = text(F::Customer, 200);
        line.order.material = text(F::Material, 200);
        line.order.note = text(F::Note, 1000);
        line.order.priority =
            records.iter().filter_map(|record| self.priority(record)).max().unwrap_or_default().into();
        line.order.due_s = self.due_s(line).unwrap_or(0);
        line.order.release_s = self.release_s(line);
        line.order.is_held =
            statuses::is_held(line).map(|is_held| is_held && line.standing == Standing::Open);
    }

    /// The date of the last step. Of several deliveries, the first counts.
    fn due_s(&self, line: &Line) -> Option<i64> {
        line.rows.require(&[F::Due]);
        if let Some(known) = line.known.filter(|_| !line.rows.first().has_column(F::Due)) {
            return Some(known.due_s);
        }
        let dates: Vec<_> = line
            .rows
            .records
            .iter()
            .filter_map(|record| Some((step_number(record), self.dates.read(record, F::Due)?)))
            .collect();
        if dates.is_empty() && line.rows.records.iter().any(|record| record.has_placeholder_date(F::Due)) {
            return self.dates.undated_s(line.rows.first());
        }

        let (_, due_s) =
            dates.iter().max_by_key(|(step, at_s)| (*step, if step.is_some() { -at_s } else { *at_s }))?;
        if dates.iter().any(|(_, other_s)| other_s != due_s) {
            line.rows.first().note(msg!(
                "table-several-dues",
                "an order with several dates is due on the first date of its last step"
            ));
        }
        Some(*due_s)
    }

    /// The material's date, or else its lead time, which counts from the order date if there is one.
    fn release_s(&self, line: &Line) -> i64 {
        let rows = || line.rows.records.iter().chain(&line.components);
        let needed = || rows().filter(|record| record.flag(F::Critical, |_| None) != Some(false));
        let dated_s = self.material_date_s(needed());
        let lead_s = needed().filter_map(|record| record.duration_s(F::LeadTime, 730)).max().unwrap_or(0);

        if let Some(dated_s) = dated_s {
            return dated_s;
        }
        if lead_s == 0 || line.order.steps.iter().any(has_started) {
            return 0;
        }
        match (rows().find_map(|record| self.dates.read(record, F::Ordered)), line.known) {
            (Some(ordered_s), _) => ordered_s + i64::from(lead_s),
            // Counting from today again would move the date with every import.
            (None, Some(known)) => known.release_s,
            (None, None) => self.dates.today_s() + i64::from(lead_s),
        }
    }

    /// An order has one release date, so a later step's date either delays all steps or is ignored.
    fn material_date_s<'r>(&self, records: impl Iterator<Item = &'r &'r Record<'r>>) -> Option<i64> {
        let dates: Vec<_> = records
            .filter_map(|record| Some((step_number(record), self.dates.release_s(record)?, record)))
            .collect();
        let first_step = dates.iter().filter_map(|(step, ..)| *step).min();
        let first_s =
            dates.iter().filter(|(step, ..)| *step <= first_step).map(|(_, at_s, _)| *at_s).max()?;
        let &(_, latest_s, record) = dates.iter().max_by_key(|(_, at_s, _)| *at_s)?;
        let waits = latest_s > first_s
            && {
                let question = msg!(
                    "table-ask-step-dates",
                    "a later step has a later start or material date; does the whole order wait for it, or does only the first step's date count?"
                );
                record.guess("step-dates", F::Release, &["latest-date", "first-step"], question)
                    == "latest-date"
            };
        Some(if waits { latest_s } else { first_s })
    }

    /// The least and greatest number of normal priority. The middle third of the first export's numbers is saved for later ones.
    fn normal_ranks(&self, record: &Record, small_first: bool) -> Option<(i64, i64)> {
        let count = self.ranks.len();
        if count == 1 && record.findings.mapping.get(Topic::Rules, NORMAL_PRIORITY).is_none() {
            return None;
        }
        let answer = record.findings.decide(Topic::Rules, NORMAL_PRIORITY, || {
            let [a, b] = [count.div_ceil(3).min(count - 1), (2 * count - 1) / 3]
                .map(|place| self.ranks[if small_first { place } else { count - 1 - place }] as f64 / 1000.0);
            Suggestion {
                value: format!("{}~{}", a.min(b), a.max(b)),
                question: None,
                options: Options::Text,
                basis: Basis::Evidence,
                place: record.source.place(record.source.header.column(F::Priority)),
                samples: record.texts(F::Priority).take(1).map(excerpt).collect(),
            }
        });
        let answer = fold(&answer);
        let (least, greatest) = answer.split_once('~').unwrap_or((&answer, &answer));
        let range = rank(least).zip(rank(greatest)).filter(|(least, greatest)| least <= greatest);
        if range.is_none() {
            record.findings.problem(Problem::of_file(msg!(
                "table-priority-range",
                "'{answer}' cannot be the numbers of normal priority; write a range such as 3~5",
                answer = excerpt(&answer)
            )));
        }
        range
    }

    /// Whether the priority column says "urgent" with 1 and 0.
    fn is_flag(&self, record: &Record) -> bool {
        self.ranks.iter().all(|rank| [0, 1000].contains(rank))
            && record.source.header.column(F::Priority).is_some_and(|column| {
                mentions(&spaced(&column.title), "是否 加急 急单 急件 标记 标志 is$ flag urgent rush")
                    || is_one_of(&column.title, "紧急")
            })
    }

    fn priority(&self, record: &Record) -> Option<OwnPriority> {
        use OwnPriority::{High, Low, Normal};
        let text = fold(&record.cell(F::Priority)?.text);
        let urgent = mention(&text, "急 高 重要 high urgent rush hot critical expedit")
            .map(|(_, is_negated)| !is_negated);
        Some(match (rank(&text).filter(|_| !self.is_flag(record)), urgent.or(yes_or_no(&text))) {
            (Some(rank), _) => {
                let question =
                    msg!("table-ask-priority-numbers", "is a small or a large number more urgent?");
                let small_first =
                    record.guess("priority-numbers", F::Priority, &["small-first", "large-first"], question)
                        == "small-first";
                match self
                    .normal_ranks(record, small_first)
                    .filter(|(least, greatest)| !(least..=greatest).contains(&&rank))
                {
                    Some((least, _)) if (rank < least) == small_first => High,
                    Some(_) => Low,
                    None => Normal,
                }
            }
            (_, Some(true)) => High,
            (_, Some(false)) => Normal,
            _ if mentions(&text, "低 low") => Low,
            _ if is_one_of(&text, "normal medium med standard regular 普通 正常 一般 中 中等 常规") => {
                Normal
            }
            _ => {
                let text = excerpt(&text);
                let rule = record.findings.grouped(
                    Topic::Rules,
                    "priority",
                    5,
                    &format!("priority: {text}"),
                    "priority: *".to_owned(),
                );
                match record
                    .guess(
                        &rule,
                        F::Priority,
                        &["normal", "high", "low"],
                        msg!("table-ask-priority", "which priority is '{text}'?", text),
                    )
                    .as_str()
                {
                    "high" => High,
                    "low" => Low,
                    _ => Normal,
                }
            }
        })
    }
}
