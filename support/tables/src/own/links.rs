//! Which orders wait for which: by columns, by order numbers such as `1042-1`, and by the parts that they consume.

use super::lines::{Known, Line, Standing};
use super::read_step::WAIT_MAX_D;
use super::statuses::is_cancelled;
use crate::cell::Record;
use crate::columns::Field as F;
use crate::decision::REFUSE;
use crate::text::{excerpt, unpadded};
use crate::values;
use millpool_messages::{Message, msg};
use millpool_proto::v1::{OwnLink, OwnOrderView};
use std::collections::{BTreeMap, BTreeSet, HashMap};

const LINKS_MAX: usize = 256;
const LEVELS_MAX: usize = 64;

/// Indices of lines by a name, the earliest due date first.
type Index = HashMap<String, Vec<usize>>;

struct Linker<'a> {
    lines: &'a [Line<'a>],
    by_number: Index,
    by_part: Index,
    /// For each line, the lines that it waits for, with the lag in seconds.
    links: Vec<BTreeMap<usize, u32>>,
    /// The pieces of each part that are made.
    made: HashMap<String, f64>,
    /// The pieces of each part that earlier orders consume.
    consumed: HashMap<String, f64>,
}

pub(super) fn connect(lines: &mut [Line], known: &Known, open: &[OwnOrderView]) {
    let mut sequence: Vec<usize> = (0..lines.len()).collect();
    sequence.sort_by_key(|at| {
        (lines[*at].standing != Standing::Finished, lines[*at].order.due_s, &lines[*at].order.reference)
    });
    let mut linker = Linker {
        lines,
        by_number: Index::new(),
        by_part: Index::new(),
        links: vec![BTreeMap::new(); lines.len()],
        made: HashMap::new(),
        consumed: HashMap::new(),
    };
    for &at in &sequence {
        let made =
            if lines[at].standing == Standing::Finished { lines[at].order.quantity } else { lines[at].done };
        *linker.made.entry(unpadded(&lines[at].rows.part)).or_default() += f64::from(made);
        linker.by_number.entry(unpadded(&lines[at].rows.reference)).or_default().push(at);
        linker.by_part.entry(unpadded(&lines[at].rows.part)).or_default().push(at);
    }
    let mut outside = vec![Vec::new(); lines.len()];
    for at in sequence {
        linker.use_up(at);
        linker.consume(at);
        linker.parents(at);
        if lines[at].standing == Standing::Open {
            outside[at] = linker.predecessors(at, known);
        }
    }
    let links = linker.links;
    let listed: BTreeSet<String> = lines.iter().map(|line| line.order.reference.clone()).collect();
    let imported = open.iter().filter(|view| view.is_imported).filter_map(|view| view.order.as_ref());
    let imported: BTreeSet<&str> = imported.map(|order| order.reference.as_str()).collect();
    for (at, (links, outside)) in links.into_iter().zip(outside).enumerate() {
        if lines[at].standing == Standing::Open {
            set_links(lines, at, links, outside, &listed, &imported);
        }
    }
    check_cycles(lines);
}

fn link(reference: &str, lag_s: u32) -> OwnLink {
    OwnLink { reference: reference.to_owned(), lag_s, ..OwnLink::default() }
}

fn set_links(
    lines: &mut [Line],
    at: usize,
    found: BTreeMap<usize, u32>,
    mut links: Vec<OwnLink>,
    listed: &BTreeSet<String>,
    imported: &BTreeSet<&str>,
) {
    let first = lines[at].rows.first();
    for (other, lag_s) in found {
        let Line { standing, known, order, .. } = &lines[other];
        match standing {
            Standing::Finished if order.steps.is_empty() => {}
            Standing::Skipped if known.is_some() => links.push(link(&order.reference, lag_s)),
            Standing::Skipped => first.problem(
                F::Reference,
                msg!(
                    "table-waits-for-skipped",
                    "the order waits for {other}, which is skipped; import that one too",
                    other = excerpt(&order.reference)
                ),
            ),
            _ => {
                links.push(link(&order.reference, lag_s));
                lines[at].waits_for.push(other);
            }
        }
    }

    // The merge keeps the planner's links. A file with only some orders must not cut the export's.
    let line = &mut lines[at];
    let is_kept = |old: &&OwnLink| {
        !first.has_column(F::WaitsFor)
            && imported.contains(old.reference.as_str())
            && !listed.contains(&old.reference)
    };
    links.splice(0..0, line.known.iter().flat_map(|known| &known.links).filter(is_kept).cloned());
    links.sort_by(|a, b| a.reference.cmp(&b.reference));
    links.dedup_by(|a, b| (&a.reference, &a.booking_id) == (&b.reference, &b.booking_id));
    if links.len() > LINKS_MAX {
        first.problem(
            F::Reference,
            msg!(
                "table-many-links",
                "the order waits for more than the limit of {most} orders; split it",
                most = LINKS_MAX
            ),
        );
    }
    line.order.links = links;
}

fn named(line: &Line, field: F) -> BTreeSet<String> {
    line.rows
        .records
        .iter()
        .filter_map(|record| record.cell(field))
        .flat_map(|cell| values::list(&cell.text))
        .filter(|name| name != "0")
        .collect()
}

fn amount(record: &Record, field: F) -> Option<f64> {
    record.numeric(field, |text, _| number(text))
}

fn number(text: &str) -> Result<f64, Message> {
    text.replace(',', "").parse().or_else(|_| values::count(text).map(f64::from))
}

impl Linker<'_> {
    /// One link more than the limit is enough to report it.
    fn add(links: &mut BTreeMap<usize, u32>, other: usize, lag_s: u32) {
        if links.len() <= LINKS_MAX {
            links.insert(other, lag_s);
        }
    }

    fn parents(&mut self, at: usize) {
        let (line, first) = (&self.lines[at], self.lines[at].rows.first());
        if line.standing == Standing::Finished {
            return;
        }
        let mut parents = named(line, F::Parent);
        let has_links = first.has_column(F::Parent) || first.has_column(F::WaitsFor);
        if let Some((stem, _)) = line
            .rows
            .reference
            .rsplit_once(['-', '.', '/', '_'])
            .filter(|(stem, _)| !has_links && self.by_number.contains_key(&unpadded(stem)))
        {
            let question = msg!(
                "table-ask-child",
                "does order {parent} wait for {child}, and likewise for other such numbers?",
                parent = excerpt(stem),
                child = excerpt(&line.rows.reference)
            );
            parents.extend(
                (first.ask("child-numbers", &[F::Reference], &["linked", "unlinked"], question) == "linked")
                    .then(|| stem.to_owned()),
            );
        }
        for name in
            parents.iter().map(|name| unpadded(name)).filter(|name| *name != unpadded(&line.rows.reference))
        {
            match self.by_number.get(&name).or(self.by_part.get(&name)) {
                Some(parents) => parents
                    .iter()
                    .filter(|parent| **parent != at)
                    .for_each(|parent| Self::add(&mut self.links[*parent], at, 0)),
                None => first.note(msg!(
                    "table-parent-unlisted",
                    "a parent order that the export does not list gets no link"
                )),
            }
        }
    }

    /// Returns the links to open orders that the export does not list.
    fn predecessors(&mut self, at: usize, known: &Known) -> Vec<OwnLink> {
        let (line, mut outside) = (&self.lines[at], Vec::new());
        for name in named(line, F::WaitsFor) {
            if let Some(others) = self.by_number.get(&unpadded(&name)) {
                others.iter().for_each(|other| Self::add(&mut self.links[at], *other, 0));
            } else if known.contains_key(name.as_str())
                || line.known.is_some_and(|old| old.links.contains(&link(&name, 0)))
            {
                outside.push(link(&name, 0));
            } else {
                let question = msg!(
                    "table-ask-unknown-link",
                    "order {other} is neither in the export nor open; correct the number, or count such orders as finished",
                    other = excerpt(&name)
                );
                line.rows.first().ask("unknown-links", &[F::WaitsFor], &[REFUSE, "finished"], question);
            }
        }
        outside
    }

    /// Counts what a finished order has consumed, up to the pieces that the export shows as made. Its cells are not checked.
    fn use_up(&mut self, at: usize) {
        let line = &self.lines[at];
        if line.standing != Standing::Finished || line.rows.records.iter().all(|record| is_cancelled(record))
        {
            return;
        }
        let number = |record: &Record, field| number(&record.cell(field)?.text).ok();
        let quantity = number(line.rows.first(), F::Quantity).unwrap_or(0.0);
        for record in &line.components {
            let Some(part) = record
                .cell(F::Component)
                .map(|cell| unpadded(&cell.text))
                .filter(|part| *part != unpadded(&line.rows.part))
            else {
                continue;
            };
            let used = number(record, F::Quantity)
                .unwrap_or_else(|| number(record, F::Usage).unwrap_or(1.0) * quantity);
            let made = self.made.get(&part).copied().unwrap_or(0.0);
            let consumed = self.consumed.entry(part).or_default();
            *consumed = (*consumed + used.max(0.0)).min(made);
        }
    }

    /// Allots each component from the orders that make it, by due date. A shortage waits for the last of them.
    fn consume(&mut self, at: usize) {
        let line = &self.lines[at];
        for record in &line.components {
            let Some(part) = record.cell(F::Component).map(|cell| unpadded(&cell.text)) else {
                if !record.has_column(F::Component) {
                    record.require(&[F::Component]);
                }
                continue;
            };
            let Some(makers) = self
                .by_part
                .get(&part)
                .filter(|_| line.standing == Standing::Open && part != unpadded(&line.rows.part))
            else {
                continue;
            };
            let needed = amount(record, F::Quantity)
                .unwrap_or_else(|| amount(record, F::Usage).unwrap_or(1.0) * f64::from(line.order.quantity));
            let left = amount(record, F::Remaining)
                .unwrap_or_else(|| needed - amount(record, F::Done).unwrap_or(0.0));
            let consumed = self.consumed.entry(part).or_default();
            let (from, mut made) = (*consumed, 0.0);
            *consumed += needed.max(0.0);
            for maker in makers.iter().filter(|_| left > 0.0) {
                made += f64::from(self.lines[*maker].order.quantity);
                let is_unread =
                    self.lines[*maker].standing == Standing::Open && self.lines[*maker].order.quantity == 0;
                if made > from || is_unread || Some(maker) == makers.last() {
                    Self::add(
                        &mut self.links[at],
                        *maker,
                        record.duration_s(F::Wait, WAIT_MAX_D).unwrap_or(0),
                    );
                }
                if made >= *consumed {
                    break;
                }
            }
        }
    }
}

/// Reports the orders that never get their turn within the limit of levels.
fn check_cycles(lines: &[Line]) {
    let mut waiting: BTreeSet<usize> = (0..lines.len()).collect();
    let blocker = |at: usize, waiting: &BTreeSet<usize>| {
        lines[at].waits_for.iter().copied().find(|other| waiting.contains(other))
    };
    for _ in 0..LEVELS_MAX {
        waiting = waiting.iter().copied().filter(|at| blocker(*at, &waiting).is_some()).collect();
    }
    for &at in &waiting {
        let other = excerpt(&lines[blocker(at, &waiting).unwrap_or(lines[at].waits_for[0])].order.reference);
        let (first, order) = (lines[at].rows.first(), excerpt(&lines[at].order.reference));
        let message = msg!(
            "table-link-cycle",
            "{order} waits for {other}, which leads to a cycle or to more than {most} levels; remove a link",
            order,
            other,
            most = LEVELS_MAX
        );
        first.findings.problem(first.source.at(&[F::WaitsFor, F::Parent, F::Reference], message));
    }
}
