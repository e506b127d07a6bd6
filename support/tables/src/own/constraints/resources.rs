//! The fixtures, dies and setters that steps hold.

use super::source::{StepRows, names_nothing};
use crate::cell::{self, Record};
use crate::columns::constraints::RESOURCES;
use crate::columns::{Field, Field as F};
use crate::text::fold;
use crate::values;
use millpool_messages::{Message, msg};
use millpool_proto::v1::{OwnNeed, OwnOrder, OwnResource};
use std::collections::{BTreeMap, BTreeSet};

const NEEDS_MAX: usize = 8;
const UNITS_MAX: u32 = 1000;
const NAME_CHARS_MAX: usize = 100;

struct Resource {
    /// Its first spelling in the export.
    name: String,
    /// The smallest count that a row states.
    units: Option<u32>,
}

/// The resources that an export names, by folded name.
#[derive(Default)]
pub(super) struct Resources(BTreeMap<String, Resource>);

impl Resources {
    pub fn needs(&mut self, rows: &StepRows) -> Vec<OwnNeed> {
        let mut needs = Vec::new();
        for (field, count_field) in RESOURCES {
            for row in rows_naming(field, rows) {
                needs.extend(self.read(row, field, count_field));
            }
        }

        let mut seen = BTreeSet::new();
        needs.retain(|need| seen.insert(need.resource.clone()));

        if needs.len() > NEEDS_MAX {
            let message = msg!(
                "table-many-needs",
                "the step names {count} fixtures, dies and setters; keep the {most} that are scarcest",
                count = needs.len(),
                most = NEEDS_MAX
            );
            let row = rows.alternatives[0].record;
            row.findings.problem(row.source.at(&[F::Fixture, F::Die, F::Setter], message));
        }
        needs
    }

    /// Reads one cell of names, and records its resources.
    fn read(&mut self, row: &Record, field: Field, count_field: Field) -> Vec<OwnNeed> {
        let names = row.parse(field, names_in).unwrap_or_default();
        let units = row.count(count_field, 0..=UNITS_MAX);

        if names.len() > 1 {
            row.note(msg!("table-all-resources", "a step that names several resources holds all of them"));
        }
        if !names.is_empty() && units.is_none() {
            let note = msg!("table-one-unit", "a new fixture, die or setter without a count has one unit");
            row.findings.note(0, note);
        }

        let need = |name: String| {
            let resource = self.0.entry(fold(&name)).or_insert(Resource { name, units });
            resource.units = resource.units.into_iter().chain(units).min();
            OwnNeed { resource: resource.name.clone(), is_setup_only: field == F::Setter }
        };
        names.into_iter().map(need).collect()
    }

    pub fn needed_by(&self, plant_id: &str, orders: &[OwnOrder]) -> Vec<OwnResource> {
        let needs = orders.iter().flat_map(|order| &order.steps).flat_map(|step| &step.needs);
        let names: BTreeSet<_> = needs.map(|need| &need.resource).collect();

        let message = |resource: &Resource| OwnResource {
            plant_id: plant_id.to_owned(),
            name: resource.name.clone(),
            units: resource.units.unwrap_or(1),
            ..OwnResource::default()
        };
        self.0.values().filter(|resource| names.contains(&resource.name)).map(message).collect()
    }
}

fn names_in(text: &str) -> Result<Vec<String>, Message> {
    let items = values::list(&text.replace(['+', '＋'], ","));
    items.iter().filter(|item| !names_nothing(item)).map(|item| cell::name(item, NAME_CHARS_MAX)).collect()
}

/// The rows that name a step's resources of one kind.
fn rows_naming<'a>(field: Field, rows: &StepRows<'a, '_>) -> Vec<&'a Record<'a>> {
    let of_order = || {
        rows.order_row_with(field).filter(|order| rows.earlier.is_empty() || every_step_holds(order, field))
    };
    let mut naming = Vec::from_iter(rows.step_row_with(field).or_else(of_order));

    let of_machines: BTreeSet<_> =
        rows.alternatives.iter().filter_map(|alternative| alternative.record.folded(field)).collect();
    if of_machines.len() > 1 {
        rows.alternatives[0].record.note(msg!(
            "table-resources-differ",
            "the machines of a step name different resources; those of its first row apply on all"
        ));
    }

    // An export may repeat a step for each of its tools. Setters in repeated rows took turns.
    if field != F::Setter {
        naming.extend(&rows.alternatives[0].repeats);
    }
    naming
}

fn every_step_holds(order: &Record, field: Field) -> bool {
    let question = msg!(
        "table-ask-order-resources",
        "this resource is named for a whole order; does only its first step hold it, or every step?"
    );
    order.guess("order-resources", field, &["first-step-only", "every-step"], question) == "every-step"
}
