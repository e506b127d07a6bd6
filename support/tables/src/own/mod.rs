//! A plant's export of work orders, read as one change to its own work.

mod constraints;
mod contradictions;
mod cut_short;
mod dates;
mod detail;
mod dropped;
mod fleet;
mod head;
mod lines;
mod links;
mod missing;
mod outside;
mod progress;
mod read_step;
mod renames;
mod reports;
mod route;
mod statuses;
mod steps;
mod survey;
mod time_left;
mod vendors;
mod work;

use crate::columns::{Kind, Role};
use crate::findings::Findings;
use crate::mapping::Mapping;
use crate::review::Review;
use crate::values::Clock;
use crate::{Workbook, faulty, table};
use lines::{Known, Line, Standing};
use millpool_messages::msg;
use millpool_proto::v1::{BoardMachine, Catalogue, OwnChange, OwnOrder, OwnOrderView};
use millpool_proto::web::v1::{OwnImport, WorkedOrder};
use std::collections::HashMap;

/// What an export is read against.
#[derive(Clone, Copy, Debug)]
pub struct Shop<'a> {
    /// The plant.
    pub plant_id: &'a str,
    /// Its machines.
    pub machines: &'a [BoardMachine],
    /// Its company's open own orders, and those that are only assumed to be done.
    pub orders: &'a [OwnOrderView],
    /// The alliance's catalogue.
    pub catalogue: &'a Catalogue,
    /// The time, and the time zone of the export's dates.
    pub clock: &'a Clock,
}

/// Reads an export with a mapping.
pub fn review(book: &Workbook, shop: Shop, mapping: &Mapping) -> Review<OwnImport> {
    let findings = Findings::new(Kind::Own, mapping);
    let records = table::records(book, shop.catalogue, &findings);
    let of = |role| records.iter().filter(|record| record.source.header.role == role).collect::<Vec<_>>();
    let known: Known = shop
        .orders
        .iter()
        .filter_map(|view| view.order.as_ref())
        .map(|order| (order.reference.as_str(), order))
        .collect();
    let mut lines = lines::read(&of(Role::Main), &of(Role::Routing), &of(Role::Components), &known);
    let mut fleet = fleet::Fleet::new(shop.machines, shop.catalogue, &records);
    let heads = head::Reader::new(shop.clock, &records);
    let mut constraints = constraints::Reader::new(&lines, shop.orders);
    let detail = survey::detail(&lines);
    let views: HashMap<_, _> =
        shop.orders.iter().filter_map(|view| Some((&view.order.as_ref()?.reference, view))).collect();

    renames::ask(&lines, &records, &fleet);
    for line in lines.iter_mut().filter(|line| line.standing != Standing::Skipped) {
        line.order.plant_id = shop.plant_id.to_owned();
        line.detail = detail;
        line.view = line.known.and_then(|known| views.get(&known.reference).copied());
        read_order(line, &heads, &mut fleet, &mut constraints);
    }
    lines.iter_mut().for_each(|line| outside::seat_carrier(line, &fleet));
    reports::conclude(&mut lines);
    links::connect(&mut lines, &known, shop.orders);
    cut_short::check(book, &records, &lines);

    let entries: Vec<_> = lines.iter().map(Line::entry).collect();
    let is_faulty = faulty::set_aside(&entries, &findings);
    let mut change = change(&lines, &is_faulty, &findings);
    change.finish.extend(missing::to_finish(book, &lines, shop));
    change.machines = fleet.changes(shop.plant_id, &change.orders, &findings);
    change.resources = constraints.resources(shop.plant_id, &change.orders);

    findings.finish(OwnImport { examples: examples(&change.orders), change: Some(change) })
}

fn read_order(
    line: &mut Line,
    heads: &head::Reader,
    fleet: &mut fleet::Fleet,
    constraints: &mut constraints::Reader,
) {
    let findings = line.rows.first().findings;
    let problems = findings.problem_count();
    progress::of_order(line);
    if line.standing == Standing::Skipped || line.order.quantity == 0 {
        return;
    }
    route::read(line, fleet, constraints, &heads.dates);
    heads.read(line);
    // Nobody needs to correct a finished order.
    if line.standing == Standing::Finished && findings.problem_count() > problems {
        findings.problems.borrow_mut().truncate(problems);
        line.order.steps.clear();
    }
}

/// The open orders, and the finished ones that they wait for.
fn change(lines: &[Line], is_faulty: &[bool], findings: &Findings) -> OwnChange {
    let mut is_sent: Vec<bool> = lines
        .iter()
        .zip(is_faulty)
        .map(|(line, is_faulty)| line.standing == Standing::Open && !is_faulty)
        .collect();
    for (line, _) in lines.iter().zip(is_faulty).filter(|(_, is_faulty)| !**is_faulty) {
        line.waits_for.iter().for_each(|other| is_sent[*other] = true);
    }
    let mut change = OwnChange { is_import: true, ..OwnChange::default() };
    for (line, is_sent) in lines.iter().zip(is_sent) {
        if is_sent {
            change.orders.push(line.order.clone());
        } else if line.standing == Standing::Finished
            && line.known.is_some_and(|known| known.plant_id == line.order.plant_id)
        {
            change.finish.push(line.order.reference.clone());
        }
    }
    if let count @ 1.. = lines.iter().filter(|line| line.standing == Standing::Finished).count() {
        findings.note(0, msg!("table-finished-count", "finished or empty orders: {count}", count));
    }
    change
}

/// The orders with the most, the median and the least work left.
fn examples(orders: &[OwnOrder]) -> Vec<WorkedOrder> {
    let worked =
        (0..).zip(orders).map(|(index, order)| WorkedOrder { index, work_s: work::work_by_step_s(order) });
    let mut all: Vec<_> = worked.filter(|order| order.work_s.iter().any(|work_s| *work_s > 0)).collect();
    all.sort_by_key(|order| order.work_s.iter().sum::<u64>());
    let mut examples: Vec<_> =
        [all.last(), all.get(all.len() / 2), all.first()].into_iter().flatten().cloned().collect();
    examples.dedup();
    examples
}
