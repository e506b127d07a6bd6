//! The rows of each order, with its routing and components from other sheets.

use super::detail::Detail;
use crate::cell::Record;
use crate::columns::Field as F;
use crate::faulty::Entry;
use crate::mapping::Topic;
use crate::orders::grouping::{Rows, group, is_step, step_number};
use crate::problem::Problem;
use crate::selection::unmarked;
use crate::text::{excerpt, unpadded};
use crate::workbook::ROWS_MAX;
use millpool_messages::msg;
use millpool_proto::v1::{OwnOrder, OwnOrderView};
use std::collections::{BTreeMap, HashMap, HashSet};

/// The company's open orders by reference.
pub(super) type Known<'a> = HashMap<&'a str, &'a OwnOrder>;
type Records<'a> = Vec<&'a Record<'a>>;

#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Standing {
    #[default]
    Open,
    /// Complete, cancelled or without a quantity.
    Finished,
    /// The import leaves it as it is.
    Skipped,
}

/// An order while it is read.
#[derive(Default)]
pub(super) struct Line<'a> {
    /// `fallback` holds the routing of its part.
    pub rows: Rows<'a>,
    pub components: Records<'a>,
    pub known: Option<&'a OwnOrder>,
    /// The known order's place in the plan.
    pub view: Option<&'a OwnOrderView>,
    /// The same for all lines of an export.
    pub detail: Detail,
    /// The export no longer lists its first steps.
    pub has_dropped_steps: bool,
    /// It states the pieces that are left, but not those that were ordered.
    pub has_only_open_quantity: bool,
    pub standing: Standing,
    /// Pieces that have passed every step.
    pub done: u32,
    pub order: OwnOrder,
    /// Indices of other lines.
    pub waits_for: Vec<usize>,
}

impl Line<'_> {
    /// A known order's quantity, without a planner's change.
    pub fn last_quantity(&self) -> Option<u32> {
        let exported = self.view.map(|view| view.exported_quantity).filter(|quantity| *quantity > 0);
        exported.or(self.known.map(|known| known.quantity))
    }

    pub fn entry(&self) -> Entry<'_> {
        let Rows { records, steps, fallback, .. } = &self.rows;
        let records = if self.standing == Standing::Open {
            [&records[..], steps, fallback, &self.components].concat()
        } else {
            records.clone()
        };
        Entry { reference: &self.order.reference, records, waits_for: &self.waits_for }
    }
}

/// The rows of routings or component lists, by order number or else by part. A blank key continues the one above.
struct Index<'a>(BTreeMap<(F, String), Records<'a>>);

impl<'a> Index<'a> {
    fn new(records: &[&'a Record<'a>]) -> Self {
        let mut index = BTreeMap::<_, Records>::new();
        for sheet in records.chunk_by(|a, b| a.source.sheet() == b.source.sheet()) {
            let mut current = None;
            for record in unmarked(sheet) {
                current = [F::Reference, F::Part]
                    .into_iter()
                    .find_map(|field| Some((field, unpadded(&record.cell(field)?.text))))
                    .or(current);
                match &current {
                    Some(key) => index.entry(key.clone()).or_default().push(record),
                    None => record.require(&[F::Part, F::Reference]),
                }
            }
        }
        Self(index)
    }

    fn of(&self, rows: &Rows, field: F) -> Records<'a> {
        let own = if field == F::Part { &rows.part } else { &rows.reference };
        let mut names = [own.as_str()].into_iter().chain(rows.first().texts(field));
        names.find_map(|name| self.0.get(&(field, unpadded(name)))).cloned().unwrap_or_default()
    }
}

pub(super) fn read<'a>(
    orders: &[&'a Record<'a>],
    routings: &[&'a Record<'a>],
    components: &[&'a Record<'a>],
    known: &Known<'a>,
) -> Vec<Line<'a>> {
    let (routings, components) = (Index::new(routings), Index::new(components));
    let (mut lines, mut joined) = (Vec::new(), 0);
    for rows in group(orders).into_iter().flat_map(split).flat_map(split_deliveries) {
        let line = join(rows, &routings, &components);
        joined += line.rows.steps.len().max(line.rows.fallback.len()) + line.components.len();
        if joined > 10 * ROWS_MAX {
            line.rows.first().findings.problem(Problem::of_file(msg!(
                "table-joined-rows",
                "the orders have more than the limit of {most} routing rows together; split the list",
                most = 10 * ROWS_MAX
            )));
            return Vec::new();
        }
        lines.push(line);
    }
    name(&mut lines, known);
    lines
}

/// Splits an order by line number, unless that counts its steps. Without steps, each due date is a line too.
fn split(rows: Rows) -> Vec<Rows> {
    let has_steps = rows.records.iter().any(|record| is_step(record));
    let field = if has_steps || rows.first().has(F::Line) { F::Line } else { F::Due };
    let groups = by_value(&rows.records, field);
    if !are_routes(&groups) {
        return vec![rows];
    }
    groups.into_iter().map(|(name, records)| rows.line_of(&name, field == F::Line, records)).collect()
}

/// Groups rows by a field. A blank cell continues the one above.
fn by_value<'a>(records: &[&'a Record<'a>], field: F) -> BTreeMap<String, Records<'a>> {
    let (mut groups, mut name) = (BTreeMap::<String, Records>::new(), String::new());
    for record in records {
        name = record.cell(field).map_or(name, |cell| unpadded(&excerpt(&cell.text)));
        groups.entry(name.clone()).or_default().push(record);
    }
    groups
}

/// Whether the route starts again in each group.
fn are_routes(groups: &BTreeMap<String, Records>) -> bool {
    let start = |records: &Records| {
        (
            records.iter().filter_map(|record| step_number(record)).min(),
            records.iter().filter_map(|record| record.folded(F::Process)).min(),
        )
    };
    groups.len() < 2 || groups.values().map(start).collect::<HashSet<_>>().len() == 1
}

/// A route that repeats with another due date is another lot, or a partial delivery of the same one.
fn split_deliveries(rows: Rows) -> Vec<Rows> {
    const RULE: &str = "deliveries";
    let (first, groups) = (rows.first(), by_value(&rows.records, F::Due));
    // Rows that repeat the whole order's time and quantity describe one lot.
    let totals = |record: &Record| [F::OrderTime, F::Quantity].map(|field| record.folded(field));
    let is_one_lot =
        first.has(F::OrderTime) && groups.values().all(|records| totals(records[0]) == totals(first));
    // The last remaining lot keeps the date in its reference.
    let applies =
        (groups.len() > 1 && !is_one_lot) || first.findings.mapping.get(Topic::Rules, RULE).is_some();
    if !applies || !rows.records.iter().any(|record| is_step(record)) || !are_routes(&groups) {
        return vec![rows];
    }
    let question = msg!(
        "table-ask-deliveries",
        "the order's steps repeat with another due date; is the quantity made for each date, or once?"
    );
    if first.guess(RULE, F::Due, &["each-date", "once"], question) == "once" {
        return vec![rows];
    }
    groups.into_iter().map(|(name, records)| rows.line_of(&name, false, records)).collect()
}

/// The steps of an order's line, unless the routing's line numbers only count its rows.
fn of_line<'a>(steps: Records<'a>, order: &Record) -> Records<'a> {
    let Some(line) = order.cell(F::Line).filter(|_| steps.len() > 1 && steps[0].has(F::Line)) else {
        return steps;
    };
    let mut groups = by_value(&steps, F::Line);
    let is_one_step = |rows: &Records| {
        rows.iter().all(|row| {
            (step_number(row), row.folded(F::Process)) == (step_number(rows[0]), rows[0].folded(F::Process))
        })
    };
    if groups.values().all(is_one_step) && !are_routes(&groups) {
        return steps;
    }
    groups.remove(&unpadded(&excerpt(&line.text))).unwrap_or_default()
}

fn join<'a>(mut rows: Rows<'a>, routings: &Index<'a>, components: &Index<'a>) -> Line<'a> {
    let taken = unmarked(&rows.records);
    if taken.is_empty()
        || (rows.first().has(F::Quantity) && !taken.iter().any(|record| record.has(F::Quantity)))
    {
        return Line { rows, standing: Standing::Skipped, ..Line::default() };
    }
    rows.records = taken;
    rows.fallback = one_version(routings.of(&rows, F::Part), rows.first());
    let mut of_order = routings.of(&rows, F::Reference);
    let is_for_part =
        |record: &&Record| record.texts(F::Part).any(|part| unpadded(part) == unpadded(&rows.part));
    if of_order.iter().all(|record| record.has(F::Part)) && of_order.iter().any(is_for_part) {
        of_order.retain(is_for_part);
    }
    let of_order = of_line(of_order, rows.first());
    // A single row without a time names the order's current step or its workshop, not its route.
    let is_route = rows.fallback.is_empty()
        || rows.records.len() > 1
        || [F::Run, F::RunPerLot].iter().any(|field| rows.first().has(*field));
    let steps = match () {
        () if !of_order.is_empty() => of_order,
        () if is_route && rows.records.iter().any(|record| is_step(record)) => rows.records.clone(),
        () => std::mem::take(&mut rows.fallback),
    };
    rows.steps = one_version(steps.into_iter().filter(|record| is_step(record)).collect(), rows.first());
    if let Some(again) = rows.records.iter().skip(1).find(|record| {
        record.source.sheet() != rows.first().source.sheet()
            || (!is_step(record)
                && !is_step(rows.first())
                && record.has(F::Quantity)
                && record.folded(F::Material) == rows.first().folded(F::Material))
    }) {
        report_twice(again, rows.first());
    }
    let components = Some(components.of(&rows, F::Reference))
        .filter(|own| !own.is_empty())
        .unwrap_or_else(|| components.of(&rows, F::Part));
    Line { rows, components, ..Line::default() }
}

/// The version of a route that the order names, or else the one that the user prefers.
fn one_version<'a>(steps: Records<'a>, order: &Record) -> Records<'a> {
    let (mut versions, mut name) = (BTreeMap::<(usize, String), Records>::new(), String::new());
    for record in &steps {
        name = record.folded(F::Version).unwrap_or(name);
        versions.entry((name.len(), name.clone())).or_default().push(record);
    }
    // A column that differs in every step identifies rows, not versions.
    let numbers: HashSet<_> = steps
        .iter()
        .map(|record| (step_number(record), step_number(record).is_none().then(|| record.folded(F::Process))))
        .collect();
    if versions.len() < 2 || (versions.len() == steps.len() && numbers.len() == steps.len()) {
        return steps;
    }
    let named = order
        .folded(F::Version)
        .filter(|_| !is_step(order))
        .and_then(|name| versions.remove(&(name.len(), name)));
    named.unwrap_or_else(|| {
        let question = msg!(
            "table-ask-own-version",
            "this part has several routes and its order names none; use the first or the last?"
        );
        steps[0].note(msg!("table-version-used", "only one version of a route is read"));
        let chosen = if steps[0].guess("route-versions", F::Version, &["first", "last"], question) == "first"
        {
            versions.pop_first()
        } else {
            versions.pop_last()
        };
        chosen.unwrap_or_default().1
    })
}

fn report_twice(again: &Record, first: &Record) {
    again.problem(
        F::Reference,
        msg!(
            "table-reference-twice",
            "the order in row {row} has the same reference; change one",
            row = first.source.row
        ),
    );
}

/// Gives each line the reference that it had before, or else the shortest unique one: `ORDER`, `ORDER PART` or `ORDER PART #LINE`.
fn name<'a>(lines: &mut [Line<'a>], known: &Known<'a>) {
    let forms = |Rows { reference, part, line, .. }: &Rows| {
        let with_part = format!("{reference} {part}").trim().to_owned();
        let mut forms = vec![reference.clone(), with_part.clone()];
        forms.extend((!line.is_empty() && !with_part.is_empty()).then(|| format!("{with_part} #{line}")));
        forms.retain(|form| !form.is_empty());
        forms.dedup();
        forms
    };
    let mut uses = HashMap::<String, usize>::new();
    lines.iter().flat_map(|line| forms(&line.rows)).for_each(|form| *uses.entry(form).or_default() += 1);
    // Excel drops the leading zeros of an order number when it saves a CSV file.
    let padded: HashMap<String, &OwnOrder> = known
        .values()
        .filter(|order| !uses.contains_key(&order.reference))
        .map(|order| (unpadded(&order.reference), *order))
        .collect();
    let mut given = HashMap::new();
    for line in lines {
        let (forms, first) = (forms(&line.rows), line.rows.first());
        line.known = forms.iter().rev().find_map(|form| {
            let order = *known.get(form.as_str()).or_else(|| padded.get(&unpadded(form)))?;
            (!given.contains_key(&order.reference) && (uses[form] == 1 || order.part == line.rows.part))
                .then_some(order)
        });
        let reference = line
            .known
            .map(|order| &order.reference)
            .or(forms.iter().find(|form| uses[*form] == 1))
            .or(forms.last());
        line.order.reference = reference.cloned().unwrap_or_default();
        if reference.is_none() || (line.rows.reference.is_empty() && first.has_column(F::Reference)) {
            first.require(&[F::Reference]);
        } else if line.order.reference.chars().count() > 100 {
            first.problem(
                F::Reference,
                msg!("table-reference-long", "order and part number have more than 100 characters together"),
            );
        } else if let Some(other) = given.insert(line.order.reference.clone(), first) {
            report_twice(first, other);
        }
    }
}
