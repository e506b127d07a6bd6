//! Finished steps that an export no longer lists.
//!
//! They stay in the order, so that the others keep their positions and their shares of the order's time.

use super::fleet::Fleet;
use super::lines::Line;
use super::outside::{self, is_carrier};
use super::read_step::{Read, Report};
use super::steps::listed_names;
use crate::columns::Field as F;
use millpool_proto::v1::{OwnStep, OwnStepStatus, OwnStepView};

/// Puts the known order's first steps before the route as finished, if the export has dropped them.
pub(super) fn restore<'a>(route: &mut Vec<Read<'a>>, line: &mut Line<'a>, fleet: &Fleet) {
    let Some((known, view)) = line.known.zip(line.view.filter(|view| view.is_imported)) else { return };
    let dropped = &known.steps[..count(route, &known.steps, &view.steps, line)];
    let record = line.rows.steps[0];
    let shares_order_time = line.rows.has(&[F::OrderTime]) && !record.has_column(F::RunPerLot);

    let mut restored = Vec::new();
    for (at, step) in dropped.iter().enumerate().filter(|(_, step)| !is_carrier(step)) {
        let mut step = OwnStep { progress: Some(outside::finished(line.order.quantity)), ..step.clone() };
        step.choices.retain(|choice| fleet.find(&choice.name).is_some());
        if step.choices.is_empty() {
            continue;
        }
        if shares_order_time {
            step.lot_s = 0;
        }
        if !step.outside_step.is_empty() {
            outside::end_wait(&mut step);
        }
        // The first listed row adds its waits again.
        if at + 1 == dropped.len() && (route[0].is_outside() || route[0].wait_before_s > 0) {
            step.wait_s = 0;
        }

        let scrapped = view.steps.get(at).map_or(0, |step| step.pieces_scrapped);
        restored.push(Read {
            step,
            record,
            wait_before_s: 0,
            report: Report { scrapped, ..Report::default() },
        });
    }

    line.has_dropped_steps = !restored.is_empty();
    route.splice(0..0, restored);
}

/// How many of the known steps come before the listed route. It is 0 if the route was changed instead.
fn count(route: &[Read], known: &[OwnStep], planned: &[OwnStepView], line: &Line) -> usize {
    let Some(first) = route.first() else { return 0 };
    let listed = listed_names(line);
    let unlisted = known.iter().take_while(|step| !listed.contains(&step.name)).count();

    if first.is_outside() {
        let earlier = &known[..unlisted];
        let carrier = earlier.iter().rposition(|step| step.outside_step.contains(&first.step.outside_step));
        let carrier = carrier.or_else(|| earlier.iter().rposition(|step| !step.outside_step.is_empty()));
        return carrier.map_or(0, |at| at + 1);
    }

    let continues = known.iter().any(|step| step.name == first.step.name);
    let were_finished =
        planned.first().is_some_and(|step| step.status() == OwnStepStatus::Done && !step.is_assumed);
    if continues && (were_finished || !line.detail.lists_finished_steps) { unlisted } else { 0 }
}
