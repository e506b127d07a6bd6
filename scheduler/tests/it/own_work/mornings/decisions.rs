//! What the planner decides in Millpool alone. The exports never learn of it.

use super::floor::{Floor, Lists};
use super::morning_s;
use super::office::{Office, Orders};
use crate::own_work::adding;
use millpool_proto::v1::{self, OwnOrderStatus, OwnPriority, OwnStepStatus};

#[derive(Default)]
pub struct Decisions {
    held: Option<String>,
    moved: Option<Move>,
    expedited: Option<v1::OwnOrder>,
}

struct Move {
    reference: String,
    step_label: String,
    machine: String,
}

/// The running lot that ends last, and its machine.
fn longest_running(lists: &Lists) -> (&String, &v1::BoardBar) {
    let lines = lists.iter().flat_map(|(machine, bars)| bars.iter().map(move |bar| (machine, bar)));
    lines
        .filter(|(_, bar)| bar.running)
        .max_by_key(|(_, bar)| bar.window.unwrap().end_s)
        .expect("a running lot")
}

async fn stated(office: &Office, reference: &str) -> v1::OwnOrder {
    office.orders().await.remove(reference).unwrap().order.unwrap()
}

async fn set_held(office: &Office, reference: &str, is_held: bool) {
    let order = v1::OwnOrder { is_held: Some(is_held), ..stated(office, reference).await };
    office.commit(adding([order])).await;
}

impl Decisions {
    pub async fn hold_an_order(&mut self, office: &Office, floor: &mut Floor, day: i64) {
        let lists = office.lists(day).await;
        let (_, lot) = longest_running(&lists);

        set_held(office, &lot.reference, true).await;
        floor.strike_out(&lot.reference);
        self.held = Some(lot.reference.clone());
    }

    pub async fn resume(&mut self, office: &Office) {
        set_held(office, &self.held.take().unwrap(), false).await;
    }

    /// A machine breaks under a lot, whose rest goes to a machine that its routing does not name.
    pub async fn move_off_a_broken_machine(&mut self, office: &Office, floor: &mut Floor, day: i64) {
        let lists = office.lists(day).await;
        let (broken, lot) = longest_running(&lists);
        let others = lists.keys().filter(|name| *name != broken);
        let machine = others.min_by_key(|name| lists[*name].len()).unwrap().clone();

        floor.broken = Some(broken.clone());
        office.report_down(broken, morning_s(day + 3)).await;

        let reference = lot.reference.clone();
        let interruption =
            v1::OwnInterruption { reference: reference.clone(), step: lot.step, ..Default::default() };
        let pin = v1::OwnPin {
            reference: reference.clone(),
            step: lot.step,
            machine: machine.clone(),
            start_s: 0,
            adds_machine: true,
        };
        office
            .commit(v1::OwnChange {
                interruptions: vec![interruption],
                pins: vec![pin],
                ..Default::default()
            })
            .await;
        self.moved = Some(Move { reference, step_label: lot.step_label.clone(), machine });
    }

    pub async fn expedite(&mut self, office: &Office, reference: &str, due_s: i64) {
        let order = v1::OwnOrder {
            due_s,
            priority: OwnPriority::High.into(),
            note: "客户急件".into(),
            ..stated(office, reference).await
        };

        office.commit(adding([order.clone()])).await;
        self.expedited = Some(order);
    }

    /// The decisions that the plan no longer follows.
    pub fn undone(&self, orders: &Orders, lists: &Lists) -> Vec<String> {
        let mut faults = Vec::new();

        let held: Vec<_> = orders.keys().filter(|it| orders[*it].status() == OwnOrderStatus::Held).collect();
        if held != Vec::from_iter(&self.held) {
            faults.push(format!("{held:?} are on hold instead of {:?}", self.held));
        }
        for bar in lists.values().flatten().filter(|bar| held.contains(&&bar.reference)) {
            faults.push(format!("{} is on hold, but on a list", bar.reference));
        }

        if let Some(moved) = &self.moved
            && let Some(view) = orders.get(&moved.reference)
        {
            let step = view.steps.iter().find(|step| step.label == moved.step_label).unwrap();
            if step.status() != OwnStepStatus::Done && step.machine_name != moved.machine {
                faults.push(format!("{} has left {}: {step:?}", moved.reference, moved.machine));
            }
        }

        if let Some(wanted) = &self.expedited
            && let Some(order) = orders.get(&wanted.reference).and_then(|view| view.order.as_ref())
            && (order.due_s != wanted.due_s || order.priority != wanted.priority || order.note != wanted.note)
        {
            faults.push(format!("the rush order has lost its date, priority or note: {order:?}"));
        }
        faults
    }
}
