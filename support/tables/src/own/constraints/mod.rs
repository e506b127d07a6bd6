//! A step's constraints: shared setups, splits, resources, and cycles that do not pause.

mod resources;
mod setups;
mod source;

use super::lines::Line;
use super::steps::Alternative;
use crate::columns::Field as F;
use crate::values;
use crate::words::{is_one_of, yes_or_no};
use millpool_messages::{Message, msg};
use millpool_proto::v1::{OwnOrder, OwnOrderView, OwnResource, OwnStep, PauseRule};
use resources::Resources;
use setups::Setups;
use source::StepRows;

/// Most machines that make one step at once.
const MACHINES_MAX: u32 = 16;
/// A larger number of machines is taken for a mistake.
const MACHINES_STATED_MAX: u32 = 9999;

pub(super) struct Reader {
    setups: Setups,
    resources: Resources,
}

impl Reader {
    pub fn new(lines: &[Line], open_orders: &[OwnOrderView]) -> Self {
        Self { setups: Setups::new(lines, open_orders), resources: Resources::default() }
    }

    /// Completes the steps of a route that run on machines. Each comes with the rows that it was read from.
    pub fn read<'a: 'b, 'b>(
        &mut self,
        route: impl Iterator<Item = (&'b mut OwnStep, &'b [Alternative<'a>])>,
        line: &Line<'a>,
    ) {
        let mut earlier = Vec::new();

        for (step, alternatives) in route.filter(|(step, _)| !step.choices.is_empty()) {
            let rows = StepRows { line, alternatives, earlier: &earlier };

            step.shares_setup = self.setups.is_shared(step, &rows);
            step.setup_family = self.setups.family(&rows);
            step.machines_max = machines_max(&rows);
            step.whole_cycles = whole_cycles(&rows);
            step.needs = self.resources.needs(&rows);

            earlier.push(&alternatives[0]);
        }
    }

    /// The resources that the export names for these orders.
    pub fn resources(&self, plant_id: &str, orders: &[OwnOrder]) -> Vec<OwnResource> {
        self.resources.needed_by(plant_id, orders)
    }
}

fn machines_max(rows: &StepRows) -> u32 {
    let Some(row) = rows.row_with(F::MachinesMax) else { return 0 };

    if row.cell(F::MachinesMax).is_some_and(|cell| is_one_of(&cell.text, "不限 全部 any all unlimited")) {
        return MACHINES_MAX;
    }
    row.count(F::MachinesMax, 0..=MACHINES_STATED_MAX).unwrap_or(0).min(MACHINES_MAX)
}

fn whole_cycles(rows: &StepRows) -> bool {
    let read = |field| rows.row_with(field)?.parse(field, |text| forbids_pause(text, field));
    read(F::WholeCycles).or_else(|| read(F::Pause)).unwrap_or(false)
}

/// Reads a pause rule, or a yes or no to the question that the field asks.
fn forbids_pause(text: &str, field: F) -> Result<bool, Message> {
    if let Some(is_yes) = yes_or_no(text) {
        return Ok(is_yes == (field == F::WholeCycles));
    }
    if is_one_of(text, "可 可以 允许 可中断 可暂停") {
        return Ok(false);
    }

    match values::pause_rule(text) {
        Ok(rule) => Ok(matches!(rule, PauseRule::Never | PauseRule::BetweenPieces)),
        Err(_) => Err(msg!("table-expected-yes-or-no", "yes or no")),
    }
}
