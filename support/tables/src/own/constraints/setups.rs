//! Which steps share a setup: those of one part, and those of one family.

use super::source::{StepRows, names_nothing};
use crate::cell::{Record, clipped};
use crate::columns::Field as F;
use crate::decision::{Basis, Options};
use crate::findings::Suggestion;
use crate::mapping::{SHARED_SETUPS_RULE, Topic};
use crate::own::lines::Line;
use crate::own::steps::Alternative;
use millpool_messages::msg;
use millpool_proto::v1::{OwnOrderView, OwnStep};

const SAME_PART: &str = "same-part";
const SEPARATE: &str = "separate-setups";
/// With the step's name, a family stays within the API's 200 characters.
const FAMILY_CHARS_MAX: usize = 100;
const STEP_CHARS_MAX: usize = 90;

pub(super) struct Setups {
    /// Whether orders for one part share setups.
    by_part: bool,
    /// The family column repeats an order's family in all of its steps.
    has_order_families: bool,
}

impl Setups {
    pub fn new(lines: &[Line], open_orders: &[OwnOrderView]) -> Self {
        Self {
            by_part: lines.first().is_some_and(|line| decide_sharing(line.rows.first(), open_orders)),
            has_order_families: has_order_families(lines),
        }
    }

    pub fn is_shared(&self, step: &OwnStep, rows: &StepRows) -> bool {
        let is_shared = self.by_part && has_setup(step) && !rows.line.rows.part.is_empty();
        if is_shared {
            let note = msg!(
                "table-setups-shared",
                "consecutive orders for one part share a setup; the mapping's rule 'shared-setups' turns that off"
            );
            rows.line.rows.first().findings.note(0, note);
        }
        is_shared
    }

    /// An order's family is qualified with the step, because turning and facing one family are different setups.
    pub fn family(&self, rows: &StepRows) -> String {
        let stated = rows.row_with(F::Family).and_then(|row| row.text(F::Family, FAMILY_CHARS_MAX));
        let Some(family) = stated.filter(|family| !names_nothing(family)) else { return String::new() };
        if !self.has_order_families && rows.order_row_with(F::Family).is_none() {
            return family;
        }

        let step = kind_of_step(&rows.alternatives[0]);
        match rows.earlier.iter().filter(|alternative| kind_of_step(alternative) == step).count() {
            0 => format!("{family} / {step}"),
            repeats => format!("{family} / {step} #{}", repeats + 1),
        }
    }
}

/// A step's name without its number, which differs among the parts of a family.
fn kind_of_step(alternative: &Alternative) -> String {
    clipped(if alternative.name.is_empty() { alternative.place() } else { alternative.name }, STEP_CHARS_MAX)
}

fn has_setup(step: &OwnStep) -> bool {
    step.setup_s > 0 || step.choices.iter().any(|choice| choice.setup_s.is_some_and(|setup_s| setup_s > 0))
}

fn decide_sharing(row: &Record, open_orders: &[OwnOrderView]) -> bool {
    let mapping = row.findings.mapping;
    let is_new = mapping.recognises_constraints() && !were_imported_separately(open_orders);
    let answer = row.findings.decide(Topic::Rules, SHARED_SETUPS_RULE, || Suggestion {
        value: if is_new { SAME_PART } else { SEPARATE }.to_owned(),
        question: None,
        options: Options::Words(&[SAME_PART, SEPARATE]),
        basis: Basis::Evidence,
        place: row.source.place(row.source.header.first_of(&[F::Setup, F::Part])),
        samples: Vec::new(),
    });

    answer == SAME_PART
}

/// Whether earlier imports shared no setups. A layout without questions is never saved, so only its orders show that.
fn were_imported_separately(open_orders: &[OwnOrderView]) -> bool {
    let imported = open_orders.iter().filter(|view| view.is_imported).filter_map(|view| view.order.as_ref());
    let steps = imported.filter(|order| !order.part.is_empty()).flat_map(|order| &order.steps);
    let (shared, separate): (Vec<_>, Vec<_>) =
        steps.filter(|step| has_setup(step)).partition(|step| step.shares_setup);

    separate.len() > shared.len()
}

/// Whether at least half of the routes that state a family several times state only one.
fn has_order_families(lines: &[Line]) -> bool {
    let is_uniform = |line: &Line| {
        let families: Vec<_> = line.rows.steps.iter().filter_map(|row| row.folded(F::Family)).collect();
        (families.len() > 1).then(|| families.iter().all(|family| *family == families[0]))
    };

    let routes: Vec<bool> = lines.iter().filter_map(is_uniform).collect();
    let uniform = routes.iter().filter(|is_uniform| **is_uniform).count();
    uniform > 0 && uniform * 2 >= routes.len()
}
