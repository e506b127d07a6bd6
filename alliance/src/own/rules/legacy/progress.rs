//! The progress of a replaced order in format 18.

use crate::base::refusal::{Refusal, within};
use crate::base::window::ceil_tick;
use crate::own::order::{OwnOrder, Stated};
use crate::own::plan::{Stage, Task};
use crate::own::rows::Row;
use crate::own::rules::progress::{Carried, Carrier, Known, REPEAT_S, known_steps};

impl Carrier<'_> {
    /// The order's tasks, and its new `imported_at`. It leaves the last import's progress in the steps.
    pub(in crate::own::rules) fn carry_in_format_18(
        &self,
        order: &mut OwnOrder,
        old: Option<&Row>,
    ) -> Result<Carried, Refusal> {
        let (imported_at, old_quantity) =
            old.map_or((0, order.quantity), |old| (old.record.imported_at, old.record.order.quantity));
        let known = known_steps(order, old);
        let differs = order.steps.iter().zip(&known).any(|(step, known)| step.progress != known.last);
        let is_fresh = !self.is_import || self.is_assumed && (differs || self.at >= imported_at + REPEAT_S);
        let (mut route, mut has_news, mut lost) = (Vec::<Task>::new(), imported_at == 0, 0);
        for (k, Known { last, mut task, .. }) in known.into_iter().enumerate() {
            if task.stage == Stage::Done && order.quantity > old_quantity {
                task.interrupt();
                task.pieces_before = old_quantity.saturating_sub(lost);
            }
            lost += task.pieces_lost();
            let stated = order.steps[k].progress.take();
            let is_done = stated.as_ref().is_some_and(|stated| stated.pieces_done + lost >= order.quantity);
            if let Some(stated) = stated.as_ref().filter(|_| is_fresh || stated != last) {
                self.set(&mut task, order, k, stated, is_done)?;
                has_news = true;
            } else if task.is_open() && order.quantity < old_quantity && task.pieces_done() >= order.quantity
            {
                within(
                    format_args!("steps[{k}].progress.pieces_done"),
                    task.pieces_done().into(),
                    0,
                    order.quantity.into(),
                )?;
                task.finish(self.at);
            }
            // Pieces that have reached this step are back from the outside step before it.
            if let Some(previous) =
                route.last_mut().filter(|it| it.stage == Stage::Done && task.pieces_before > 0)
            {
                previous.end = previous.end.min(self.at - order.steps[k - 1].wait_after_s()).max(1);
                previous.start = previous.start.min(previous.end);
            }
            order.steps[k].progress = if self.is_import { stated } else { last };
            route.push(task);
        }

        let imported_at = if self.is_import && has_news { self.at } else { imported_at };
        Ok(Carried { route, origins: Vec::new(), imported_at })
    }

    fn set(
        &self,
        task: &mut Task,
        order: &OwnOrder,
        k: usize,
        stated: &Stated,
        is_done: bool,
    ) -> Result<(), Refusal> {
        let find =
            || self.names.machine(&format!("steps[{k}].progress.machine"), &order.plant, &stated.machine);
        let named = (!stated.machine.is_empty()).then(find).transpose()?;
        let is_same_run =
            !self.is_assumed && stated.is_running && named.is_none_or(|m| task.machine == Some(m));
        match task.stage {
            Stage::Done if is_done => {}
            _ if is_done => task.finish(self.at),
            Stage::Bought => return Ok(()),
            // Its agent goes on counting from the start of the run.
            Stage::Running if is_same_run && stated.pieces_done >= task.pieces_before => {
                task.pieces_made = (stated.pieces_done - task.pieces_before).min(task.pieces);
                (task.left_at, task.left_s) = (self.at, ceil_tick(task.unmade_s()));
                return Ok(());
            }
            _ if stated.is_running => {
                task.machine = named.or(task.machine);
                task.begin(self.at);
                task.left_s = task.run_s;
            }
            Stage::Waiting => {}
            _ => task.interrupt(),
        }
        if !is_done || stated.pieces_done == order.quantity {
            task.pieces_scrapped = 0;
        }
        (task.pieces_before, task.pieces_made, task.is_assumed) = (stated.pieces_done, 0, false);
        Ok(())
    }
}
