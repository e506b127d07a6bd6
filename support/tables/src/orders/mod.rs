//! A buyer's order list: one row per routing step, or one row per line with routings on other sheets or in the part library.

mod drawings;
pub(crate) mod grouping;
mod library;
mod lines;
pub(crate) mod load;
mod route;
pub(crate) mod supply;
pub(crate) mod times;

pub use drawings::drawings;
pub(crate) use library::copy_route;

use crate::Workbook;
use crate::catalogue::Names;
use crate::cell::{self, Record};
use crate::columns::{Field, Kind};
use crate::decision::REFUSE;
use crate::faulty;
use crate::findings::Findings;
use crate::mapping::Mapping;
use crate::problem::{Problem, Source};
use crate::review::Review;
use crate::step_names::StepNames;
use crate::table;
use crate::text::{digest, excerpt, fold};
use crate::values::{self, Clock, Rounding, When};
use crate::words::is_one_of;
use grouping::Rows;
use millpool_messages::{Message, msg};
use millpool_proto::v1::{Catalogue, LibraryPart, Machine, Order, OrderDetails};
use std::collections::HashMap;
use std::sync::Arc;

/// The value of `Order.machines_max` that splits a lot as needed.
const AS_NEEDED: u32 = 32;
/// Dates are at most this far from now, seconds.
const YEAR_S: i64 = 366 * 86_400;

/// One order of a table.
#[derive(Clone, Debug)]
pub struct TableOrder {
    /// The order. Its reference is never empty, and unique in the table.
    pub order: Order,
    /// Its first row.
    pub source: Source,
    /// The row of each operation.
    operations: Vec<Source>,
    steps: Vec<TableStep>,
    /// Release, due date and deadline as they were written.
    pub(crate) times: [Option<Written>; 3],
    pub(crate) identity: Identity,
    /// The order numbers of the lines that its table skips.
    pub(crate) skipped: Arc<[String]>,
    /// Its route comes from the part library.
    pub(crate) is_repeat: bool,
    /// The part's revision as the table gives it.
    pub(crate) revision: String,
    pub(crate) supplies: supply::Choice,
    /// Its mass is stated, and not a default.
    pub(crate) has_mass: bool,
}

/// A step as it was read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TableStep {
    /// Its row.
    pub row: u32,
    /// Its name in the table.
    pub name: String,
    /// The id of its machine class; empty for an outside step.
    pub class_id: String,
    /// Setup, seconds.
    pub setup_s: u32,
    /// Time per piece, milliseconds.
    pub run_ms_per_piece: u32,
    /// Time per lot, seconds.
    pub run_s_per_lot: u32,
    /// Wait, seconds.
    pub wait_s: u32,
    /// Setup and run time of the whole lot, without the wait, seconds.
    pub total_s: u64,
}

/// A time in a table.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Written {
    /// A day without a time is its first moment here, as earlier releases booked it.
    pub literal: When,
    /// A due date or deadline without a time is the last minute of its day here.
    pub meant: When,
}

/// What identifies an order line in every import. All texts are folded.
#[derive(Clone, Debug)]
pub(crate) struct Identity {
    /// The order number, or else the reference that is made from the content.
    pub number: String,
    pub part: String,
    pub line: String,
    /// See [`Rows::is_numbered`].
    pub is_numbered: bool,
    /// Every number and name of the part.
    pub part_names: Vec<String>,
    /// The references that an import may have given it without storing its part and line.
    pub references: Vec<String>,
}

impl TableOrder {
    /// Its steps, including outside steps.
    pub fn steps(&self) -> &[TableStep] {
        &self.steps
    }

    /// A problem in the cell that an API field, such as `order.route[1].class`, was read from.
    pub fn problem(&self, api_field: &str, message: Message) -> Problem {
        let index = api_field
            .split_once("route[")
            .and_then(|(_, rest)| rest.split_once(']')?.0.parse::<usize>().ok());
        index.and_then(|index| self.operations.get(index)).unwrap_or(&self.source).problem(api_field, message)
    }
}

/// Reads an order list. Relative and local times are read by `clock`.
///
/// The machines in `pool` improve the suggestions for steps. A line without steps repeats one of the buyer's library `parts`,
/// and needs only a quantity and a date.
pub fn review(
    book: &Workbook,
    catalogue: &Catalogue,
    pool: &[Machine],
    parts: &[LibraryPart],
    clock: &Clock,
    mapping: &Mapping,
) -> Review<Vec<TableOrder>> {
    let parts = library::Library::new(parts);
    let findings = Findings::new(Kind::Orders, mapping);
    let records = table::records(book, catalogue, &findings);
    let (names, lines) = (StepNames::new(catalogue, pool), lines::read(&records, &parts));
    let skipped: Arc<[String]> = lines
        .iter()
        .filter(|rows| rows.skipped && !rows.reference.is_empty())
        .map(|rows| rows.reference.clone())
        .collect();
    let mut references = References::new(&lines);
    let mut orders = Vec::with_capacity(lines.len());
    for (at, rows) in lines.iter().enumerate().filter(|(_, rows)| !rows.skipped) {
        let known = parts.repeated(rows);
        let (mut order, has_mass) = head(rows, known);
        let times = times(rows, &mut order, clock);
        let mut contents = Vec::new();
        let (operations, steps) = match known {
            None => route::read(rows, &names, &mut order),
            Some(known) => {
                // The library can change between two imports of a table, so its values are not part of a new reference.
                contents.push(digest(&content(&order, &times, &names.classes), 10));
                library::complete(rows, &mut order, known);
                let source = &rows.first().source;
                (vec![source.clone(); order.route.len()], library::steps(&order, source.row, &names.classes))
            }
        };
        contents.push(digest(&content(&order, &times, &names.classes), 10));
        let supplies = supply::read(rows);
        supply::apply(&mut order, supplies);
        if !has_mass && supply::has_any(&order) {
            let message = msg!(
                "table-supply-needs-mass",
                "the price of what the plant supplies depends on the blank's mass; enter it in a mass column"
            );
            rows.first().problem(Field::Mass, message);
        }
        let identity = references.assign(rows, &contents, &mut order);
        if !operations.is_empty() {
            orders.push((
                at,
                TableOrder {
                    order,
                    source: rows.first().source.clone(),
                    operations,
                    steps,
                    times,
                    skipped: Arc::clone(&skipped),
                    identity,
                    is_repeat: known.is_some(),
                    revision: library::revision(rows),
                    supplies,
                    has_mass,
                },
            ));
        }
    }
    let entries: Vec<_> = lines
        .iter()
        .map(|rows| faulty::Entry {
            reference: &rows.reference,
            records: [&rows.records[..], &rows.fallback].concat(),
            waits_for: &[],
        })
        .collect();
    let is_faulty = faulty::set_aside(&entries, &findings);
    orders.retain(|(at, _)| !is_faulty[*at]);
    if mapping.confirms_layout {
        for (at, order) in &orders {
            load::check_step(
                lines[*at].first(),
                order.steps.iter().map(|step| step.total_s).max().unwrap_or(0),
            );
        }
        load::note(orders.iter().flat_map(|(_, order)| &order.steps), pool, &names.classes, &findings);
    }
    findings.finish(orders.into_iter().map(|(_, order)| order).collect())
}

/// Gives each line the shortest unique reference: `ORDER`, `ORDER PART` or `ORDER PART #LINE`.
#[derive(Default)]
struct References<'a> {
    /// The number of lines of each order, and of each part of an order.
    lines: HashMap<(&'a str, Option<&'a str>), usize>,
    /// How often each reference made from content has occurred.
    repeats: HashMap<String, usize>,
    first_rows: HashMap<String, u32>,
}

impl<'a> References<'a> {
    fn new(lines: &'a [Rows]) -> Self {
        let mut references = Self::default();
        for rows in lines {
            for part in [None, Some(rows.part.as_str())] {
                *references.lines.entry((&rows.reference, part)).or_default() += 1;
            }
        }
        references
    }

    fn assign(&mut self, rows: &'a Rows, contents: &[String], order: &mut Order) -> Identity {
        let first = rows.first();
        let mut part_names: Vec<&str> = [rows.part.as_str()]
            .into_iter()
            .chain(first.texts(Field::Part))
            .filter(|name| !name.is_empty())
            .collect();
        part_names.dedup();
        let pairs = contents
            .iter()
            .flat_map(|content| part_names.iter().chain(&["import"]).map(move |name| (name, content)));
        let by_content = pairs.map(|(name, content)| {
            let repeat = self.repeats.entry(format!("{name}-{content}")).or_default();
            *repeat += 1;
            format!("{name}-{content}-{repeat}")
        });
        let mut references: Vec<String> = by_content.collect();
        let with_part = |part: &str| format!("{} {part}", rows.reference).trim().to_owned();
        let is_alone = |part| self.lines.get(&(rows.reference.as_str(), part)) == Some(&1);
        order.reference = if rows.reference.is_empty() {
            first.note(msg!(
                "table-default-reference",
                "an order without a reference gets one made from its content"
            ));
            references[0].clone()
        } else if is_alone(None) {
            rows.reference.clone()
        } else if is_alone(Some(&rows.part)) || rows.line.is_empty() {
            with_part(&rows.part)
        } else {
            format!("{} #{}", with_part(&rows.part), rows.line)
        };
        if order.reference.chars().count() > 100 {
            first.problem(
                Field::Reference,
                msg!("table-reference-long", "order and part number have more than 100 characters together"),
            );
        } else if let Some(row) = self.first_rows.insert(fold(&order.reference), first.source.row) {
            first.problem(
                Field::Reference,
                msg!(
                    "table-reference-twice",
                    "the order in row {row} has the same reference; change one",
                    row
                ),
            );
        }
        if !rows.reference.is_empty() {
            references.extend(part_names.iter().map(|part| with_part(part)).chain([order.reference.clone()]));
        }
        Identity {
            number: fold(if rows.reference.is_empty() { &order.reference } else { &rows.reference }),
            part: fold(&rows.part),
            line: fold(&rows.line),
            is_numbered: rows.is_numbered && !rows.line.is_empty(),
            part_names: part_names.into_iter().map(fold).collect(),
            references: references.iter().map(|reference| fold(reference)).collect(),
        }
    }
}

/// Asks about a quantity whose unit column says that it does not count pieces.
pub(crate) fn check_quantity_unit(record: &Record) {
    let columns = record
        .source
        .header
        .ignored
        .iter()
        .filter(|column| is_one_of(&column.title, "单位 计量单位 数量单位 unit uom"));
    for cell in columns.filter_map(|column| column.value(record.row)) {
        if is_one_of(
            &cell.text,
            "百件 千件 万件 千个 万个 千只 万只 箱 包 盒 打 对 副 批 公斤 千克 吨 米 k kpcs kg t m box dozen pair lot",
        ) {
            let unit = excerpt(&cell.text);
            let question = msg!(
                "table-ask-quantity-unit",
                "the quantity is in '{unit}'; convert it to pieces, unless it counts pieces already",
                unit
            );
            record.ask(&format!("quantity-unit: {unit}"), &[Field::Quantity], &[REFUSE, "pieces"], question);
        }
    }
}

/// The order without its times and route. `known` is the order that it repeats. The flag is false if its mass is a default.
fn head(rows: &Rows, known: Option<&Order>) -> (Order, bool) {
    check_quantity_unit(rows.first());
    for field in [Field::Mass, Field::Release, Field::Contact, Field::Phone, Field::DeliveryAddress] {
        if !rows.has(&[field]) && (known.is_none() || field != Field::Mass) {
            rows.first().fill(field);
        }
    }
    rows.require(&[Field::Quantity]);
    if known.is_none() {
        rows.require(&[Field::Material]);
        rows.require(&[Field::Size, Field::X, Field::Diameter]);
    }
    let size =
        rows.agreed(&[Field::Size, Field::X, Field::Diameter], |record| record.size(values::workpiece));
    let known_mass_g = known.filter(|known| size.is_none() || size == known.size).map(|known| known.mass_g);
    let stated_g = rows.agreed(&[Field::Mass], |record| record.mass_g(Rounding::Up)).or(known_mass_g);
    let mass_g = stated_g.unwrap_or_else(|| {
        rows.first()
            .note(msg!("table-default-mass", "default mass: that of a steel block of the workpiece's size"));
        let volume_mm3 =
            size.map_or(0, |size| u64::from(size.x_mm) * u64::from(size.y_mm) * u64::from(size.z_mm));
        (volume_mm3 * 785).div_ceil(100_000)
    });
    let machines_max =
        rows.agreed(&[Field::MachinesMax], |record| record.count(Field::MachinesMax, 1..=AS_NEEDED));
    if machines_max.is_none() {
        rows.first().findings.note(
            0,
            msg!(
                "table-default-split",
                "default machines max: a lot is split across machines if that meets its date"
            ),
        );
    }
    let done = rows.agreed(&[Field::Done], |record| record.count(Field::Done, 0..=1_000_000));
    if done.is_some_and(|done| done > 0) {
        rows.first().note(msg!(
            "table-done-subtracted",
            "pieces that are already made are subtracted from the quantity"
        ));
    }
    let order = Order {
        quantity: rows
            .agreed(&[Field::Quantity], |record| record.count(Field::Quantity, 1..=1_000_000))
            .unwrap_or(0)
            .saturating_sub(done.unwrap_or(0)),
        material: rows
            .agreed(&[Field::Material], |record| record.text(Field::Material, 40))
            .unwrap_or_default(),
        size,
        mass_g,
        budget_fen: rows.agreed(&[Field::Budget], |record| record.money_fen(Field::Budget)).unwrap_or(0),
        excluded_plants: rows
            .agreed(&[Field::Excluded], |record| record.list(Field::Excluded))
            .unwrap_or_default(),
        machines_max: machines_max.unwrap_or(AS_NEEDED),
        details: details(rows, size),
        ..Order::default()
    };
    (order, stated_g.is_some())
}

/// The part, line, contact, delivery address and note, if the order has any.
fn details(rows: &Rows, size: Option<millpool_proto::v1::Size>) -> Option<OrderDetails> {
    let is_round = rows.agreed(&[Field::Size, Field::Diameter], |record| match record.cell(Field::Size) {
        Some(_) => record.numeric(Field::Size, |text, _| Ok(values::diameter_mm(text) > 0))?.then_some(()),
        None => (record.has(Field::Diameter) && !record.has(Field::Y)).then_some(()),
    });
    let text = |field: Field, most: usize| {
        rows.agreed(&[field], |record| record.text(field, most)).unwrap_or_default()
    };
    let details = OrderDetails {
        // The edges are sorted and two of them are the diameter, so the middle one is.
        diameter_mm: is_round.and(size).map_or(0, |size| size.y_mm),
        drawings: Vec::new(),
        part: rows.part.clone(),
        part_revision: library::revision(rows),
        line: rows.line.clone(),
        contact_name: text(Field::Contact, 100),
        contact_phone: rows
            .agreed(&[Field::Phone], |record| record.parse(Field::Phone, phone))
            .unwrap_or_default(),
        delivery_address: text(Field::DeliveryAddress, 300),
        note: text(Field::PlantNote, 1000),
    };
    (details != OrderDetails::default()).then_some(details)
}

/// Excel saves a long number to CSV as 1.38E+10, which has lost its digits.
fn phone(text: &str) -> Result<String, Message> {
    if text.contains("E+") && text.parse::<f64>().is_ok() {
        return Err(msg!(
            "table-expected-phone",
            "all digits of the phone number; format the column as text and type it again"
        ));
    }
    cell::name(text, 100)
}

/// Sets the order's release, due date and deadline, and returns them as written.
fn times(rows: &Rows, order: &mut Order, clock: &Clock) -> [Option<Written>; 3] {
    rows.require(&[Field::Due, Field::Deadline]);
    let read = |field: Field, text: &str| {
        let literal = When::read(text)?;
        let meant = if field == Field::Release { literal.clone() } else { end_of_day(&literal, text) };
        let when = Written { literal, meant };
        match when.meant.resolve_s(clock) {
            Ok(at_s) if (at_s - clock.now_s()).abs() < YEAR_S => Ok((when, at_s)),
            _ => Err(msg!("table-expected-near-date", "a date within a year of today")),
        }
    };
    let is_real =
        |field| rows.records.iter().any(|record| record.has(field) && !record.has_placeholder_date(field));
    // A booking is a promise, so it needs one real date.
    let has_real_date = is_real(Field::Due) || is_real(Field::Deadline);
    let date = |record: &Record, field: Field| {
        if has_real_date || field == Field::Release {
            record.optional_date(field, |text| read(field, text))
        } else {
            record.dated(field, |text| read(field, text))
        }
    };

    let [release, mut due, mut deadline] = [Field::Release, Field::Due, Field::Deadline]
        .map(|field| rows.agreed(&[field], |record| date(record, field)));
    if due.is_none() && deadline.is_some() {
        due.clone_from(&deadline);
        if !rows.first().has_column(Field::Due) {
            rows.first().findings.note(
                0,
                msg!(
                    "table-deadline-as-due",
                    "the table has no due date column; its deadlines are read as due dates"
                ),
            );
            deadline = None;
        }
    }
    let times = [release, due, deadline];
    [order.release_s, order.due_s, order.deadline_s] =
        times.each_ref().map(|time| time.as_ref().map_or(0, |time| time.1));
    if order.due_s != 0 && order.release_s > clock.now_s() && order.release_s >= order.due_s {
        rows.first().problem(
            Field::Release,
            msg!("table-release-late", "the earliest start is not before the due date"),
        );
    }
    // A deadline during the due day cuts that day short.
    if times[1]
        .as_ref()
        .is_some_and(|(due, _)| due.literal.resolve_s(clock).is_ok_and(|start_s| start_s <= order.deadline_s))
    {
        order.due_s = order.due_s.min(order.deadline_s);
    }
    if order.deadline_s != 0 && order.deadline_s < order.due_s {
        rows.first()
            .problem(Field::Deadline, msg!("table-deadline-early", "the deadline is before the due date"));
    }
    times.map(|time| time.map(|time| time.0))
}

/// A day without a time as its last minute, as in the order form. Databases export such a day with ` 00:00:00`.
pub(crate) fn end_of_day(when: &When, text: &str) -> When {
    const END: jiff::civil::Time = jiff::civil::time(23, 59, 0, 0);
    let text = fold(text);
    let day = [" 00:00:00", " 0:00:00"].into_iter().find_map(|zero| text.strip_suffix(zero)).unwrap_or(&text);
    match when {
        _ if day.contains([':', '点', '时']) || day.ends_with('m') => when.clone(),
        When::Local(local) if local.hour() == 0 => When::Local(local.date().to_datetime(END)),
        When::Day(days, _) => When::Day(*days, END),
        When::Weekday(day, _) => When::Weekday(*day, END),
        _ => when.clone(),
    }
}

/// The text that the reference of an order without one is made from. Changing it would book such orders a second time.
fn content(order: &Order, times: &[Option<Written>; 3], classes: &Names) -> String {
    let due = match times[1].as_ref().map(|due| &due.literal) {
        None => String::new(),
        Some(When::In(seconds)) => format!("+{seconds}"),
        Some(When::At(at)) => at.as_second().to_string(),
        Some(When::Local(local)) => local.to_string(),
        Some(When::Day(days, time)) => format!("+{days}d {time}"),
        Some(When::Weekday(day, time)) => format!("{} {time}", day.to_monday_one_offset()),
    };
    let size = order.size.unwrap_or_default();
    let head = format!(
        "{}|{}|{}x{}x{}|{due}",
        order.quantity,
        fold(&order.material),
        size.x_mm,
        size.y_mm,
        size.z_mm
    );
    order.route.iter().fold(head, |text, step| {
        let class = classes.class_id(step.class(), &step.class_name);
        format!(
            "{text}|{class} {} {} {} {}",
            step.setup_s, step.run_ms_per_piece, step.run_s_per_lot, step.wait_s
        )
    })
}
