//! What a preview says of an import: the planner's values that it replaces, and whether it looks older than the last one.

use super::edit::OwnChange;
use super::merge::matching;
use super::order::{Choice, OwnOrder, OwnStep, Priority, Stated};
use super::outside::OutsideStage;
use super::view::{OrderView, OwnPlan};
use millpool_messages::{List, Message, msg};
use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

/// A field that a planner can set.
struct Fact {
    label: Message,
    value: Message,
}

fn fact(label: Message, value: Message) -> Fact {
    Fact { label, value }
}

fn seconds_of(ms: u32) -> Message {
    text(format!("{}.{:03}", ms / 1000, ms % 1000).trim_end_matches('0').trim_end_matches('.'))
}

fn text(text: impl ToString) -> Message {
    match text.to_string() {
        text if text.is_empty() => msg!("own-value-none", "none"),
        text => msg!("own-value-text", "{text}", text),
    }
}

fn time(at: i64) -> Message {
    if at == 0 { text("") } else { msg!("own-value-time", "{at}", at) }
}

fn duration(seconds: u32) -> Message {
    msg!("own-value-duration", "{seconds} s", seconds)
}

fn order_facts(order: &OwnOrder) -> Vec<Fact> {
    let priority = match order.priority {
        Priority::Low => msg!("own-value-low", "low"),
        Priority::Unspecified | Priority::Normal => msg!("own-value-normal", "normal"),
        Priority::High => msg!("own-value-high", "high"),
    };
    let links = order.links.iter().map(|it| it.booking.map_or(it.reference.clone(), |id| id.to_string()));

    vec![
        fact(msg!("own-fact-quantity", "quantity"), text(order.quantity)),
        fact(msg!("own-fact-due", "due date"), time(order.due)),
        fact(msg!("own-fact-release", "material date"), time(order.release)),
        fact(msg!("own-fact-priority", "priority"), priority),
        fact(msg!("own-fact-links", "links"), text(List::new(links, ", "))),
        fact(msg!("own-fact-part", "part"), text(&order.part)),
        fact(msg!("own-fact-customer", "customer"), text(&order.customer)),
        fact(msg!("own-fact-material", "material"), text(&order.material)),
        fact(msg!("own-fact-note", "note"), text(&order.note)),
    ]
}

fn replaced(subject: &str, label: &Message, planned: &Message, exported: &Message) -> Message {
    msg!(
        "own-overruled",
        "{subject}, {label}: the export's {exported} replaces your {planned}",
        subject,
        label,
        exported,
        planned
    )
}

/// The planner's values that the merge has not kept.
fn clashes(subject: &str, [base, ours, merged]: [Vec<Fact>; 3]) -> Vec<Message> {
    let is_lost = |at: &usize| ours[*at].value != base[*at].value && ours[*at].value != merged[*at].value;
    (0..ours.len())
        .filter(is_lost)
        .map(|at| replaced(subject, &ours[at].label, &ours[at].value, &merged[at].value))
        .collect()
}

/// How far an export says that a step is, for comparing two exports.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Reach {
    Open { pieces: u32, has_started: bool },
    Closed(OutsideStage),
}

fn reach(stated: &Stated, quantity: u32) -> Reach {
    let pieces = stated.pieces_done + stated.pieces_scrapped;
    match stated.closes(quantity) {
        true => Reach::Closed(stated.outside.unwrap_or_default().stage),
        false => Reach::Open { pieces, has_started: stated.is_running || pieces > 0 },
    }
}

/// Whether an export has an order further along than the last one had it.
fn compare(was: OrderView<'_>, order: &OwnOrder) -> Ordering {
    if was.record.closed_at != 0 {
        let is_open = |step: &OwnStep| step.progress.as_ref().is_none_or(|it| !it.closes(order.quantity));
        let is_back = was.record.imported_at == 0 && order.steps.iter().any(is_open);
        return if is_back { Ordering::Less } else { Ordering::Equal };
    }

    let steps = order.steps.iter().zip(matching(&order.steps, &was.order.steps));
    let mut changes = steps.filter_map(|(step, k)| {
        let last = was.order.steps[k?].progress.as_ref()?;
        Some(reach(step.progress.as_ref()?, order.quantity).cmp(&reach(last, order.quantity)))
    });
    changes.find(|change| change.is_ne() && !order.is_held()).unwrap_or(Ordering::Equal)
}

impl OwnPlan<'_> {
    fn machine_names(&self, choices: &[Choice]) -> Message {
        let name = |choice: &Choice| {
            let station = self.fleet.stations.iter().flatten().find(|it| it.id().as_str() == choice.name);
            station.map_or(&choice.name, |it| &it.machine.name).clone()
        };
        text(List::new(choices.iter().map(name), ", "))
    }

    fn step_facts(&self, step: &OwnStep) -> Vec<Fact> {
        vec![
            fact(msg!("own-fact-machine", "machine"), self.machine_names(&step.choices)),
            fact(msg!("own-fact-setup", "setup time"), duration(step.setup_s)),
            fact(msg!("own-fact-cycle", "seconds per cycle"), seconds_of(step.cycle_ms)),
            fact(msg!("own-fact-pieces", "pieces per cycle"), text(step.pieces_per_cycle.max(1))),
            fact(msg!("own-fact-lot", "time for the lot"), duration(step.lot_s)),
            fact(msg!("own-fact-batch", "transfer batch"), text(step.transfer_batch)),
            fact(msg!("own-fact-wait", "wait"), duration(step.wait_s)),
            fact(msg!("own-fact-outside", "outside step"), text(&step.outside_step)),
            fact(msg!("own-fact-family", "setup family"), text(&step.setup_family)),
            fact(msg!("own-fact-runs", "machines at once"), text(step.machines_max.max(1))),
            fact(
                msg!("own-fact-needs", "resources"),
                text(List::new(step.needs.iter().map(|it| &it.resource), ", ")),
            ),
        ]
    }

    /// The planner's values in `was` that an import has replaced in this plan's order `of`.
    pub fn overruled(&self, was: OrderView<'_>, of: OrderView<'_>) -> Vec<Message> {
        let base = was.record.exported.as_deref();
        let mut found = base
            .map(|base| clashes(&of.order.reference, [base, was.order, of.order].map(order_facts)))
            .unwrap_or_default();
        let base_steps = base.map_or(&[][..], |base| &base.steps);
        let origins = matching(&was.order.steps, base_steps);

        for (k, old) in matching(&of.order.steps, &was.order.steps).into_iter().enumerate() {
            let Some(old) = old else { continue };
            let subject = format!("{} / {}", of.order.reference, of.order.step_label(k));
            let step = &of.order.steps[k];
            if let Some(origin) = origins[old] {
                found.extend(clashes(
                    &subject,
                    [&base_steps[origin], &was.order.steps[old], step].map(|it| self.step_facts(it)),
                ));
            }

            let task = &of.route[k];
            let lost_pin =
                was.route[old].pinned_machine.filter(|_| task.is_open() && task.pinned_machine.is_none());
            if let Some(station) = lost_pin.and_then(|m| self.station(m)) {
                let label = msg!("own-fact-pin", "pinned machine");
                found.push(replaced(
                    &subject,
                    &label,
                    &text(&station.machine.name),
                    &self.machine_names(&step.choices),
                ));
            }

            let entered = was.route[old].outside;
            if entered.is_reported && ![0, task.outside.expected_at].contains(&entered.expected_at) {
                let label = msg!("own-fact-expected", "expected return");
                found.push(replaced(
                    &subject,
                    &label,
                    &time(entered.expected_at),
                    &time(task.outside.expected_at),
                ));
            }
        }
        found
    }

    /// A warning for each bought order of this plan that has not taken the higher quantity of the import that led to it.
    pub fn quantities_kept(&self, change: &OwnChange) -> Vec<Message> {
        let warning = |of: OrderView<'_>| {
            let booking = of.record.purchase.filter(|_| change.is_import)?.booking;
            let exported = change.orders.iter().find(|it| it.reference == of.order.reference)?.quantity;

            (exported > of.record.last_export()?.quantity).then(|| {
                msg!(
                    "own-quantity-kept",
                    "{reference} stays at {kept} pieces instead of the export's {exported}, because it is bought with {booking}. To plan them all now, cancel that booking and import again",
                    reference = of.order.reference,
                    kept = of.order.quantity,
                    exported,
                    booking
                )
            })
        };
        self.orders().filter_map(warning).collect()
    }

    /// A warning if an import has more orders behind the last export than ahead of it.
    pub fn looks_older(&self, change: &OwnChange) -> Option<Message> {
        let known: BTreeMap<&str, OrderView<'_>> =
            self.orders().map(|of| (of.order.reference.as_str(), of)).collect();
        let finished = change.finish.iter().filter_map(|reference| known.get(reference.as_str()));
        let mut ahead = finished.filter(|of| self.is_assumed_done(**of)).count();
        let mut behind = Vec::new();

        // An order that the import also finishes does not go back, whatever its steps say.
        let finishing: BTreeSet<&String> = change.finish.iter().collect();
        for order in change.orders.iter().filter(|order| !finishing.contains(&order.reference)) {
            match known.get(order.reference.as_str()).map(|was| compare(*was, order)) {
                Some(Ordering::Less) => behind.push(&order.reference),
                Some(Ordering::Greater) => ahead += 1,
                _ => {}
            }
        }

        let count = behind.len();
        let examples = List::new(behind.into_iter().take(3), ", ");
        (count > ahead).then(|| {
            msg!(
                "own-export-older",
                "This export looks older than the last one. Orders with less progress than before ({count}): {examples}. \
                 Check that it is today's file",
                count,
                examples
            )
        })
    }
}
