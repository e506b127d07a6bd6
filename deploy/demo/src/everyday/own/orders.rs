//! The members' own orders. Each lent machine gets one lot every two days, which fills the blueprint's share of its shifts.

use crate::alliance::BUYER_NAMES;
use crate::alliance::{Alliance, DAY_S};
use millpool_proto::v1::{self, MachineClass, OwnOrder, OwnPriority, OwnStep, Shift};
use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};
use std::ops::Range;

const LOT_EVERY_S: i64 = 2 * DAY_S;
/// From a lot's material to its due date.
const LEAD_S: i64 = 5 * DAY_S;
const SETUP_S: u32 = 1800;
/// The days of the peak, counted from the start.
const PEAK_DAYS: [i64; 2] = [2, 3];
/// The peak's lots, as shares of a lathe's day.
const PEAK_PERCENT: [u32; 6] = [108, 95, 106, 110, 70, 60];
const PEAK_PIECES: u32 = 120;
/// From 06:00, when the alliance starts, to just before midnight.
const PEAK_DUE_S: i64 = 18 * 3600 - 60;
const SAWS: &str = "下料组";
const BENCHES: &str = "钳工组";
/// Machines that have only a name, with their groups.
const NAMED_MACHINES: [(&str, &str); 2] = [("带锯床", SAWS), ("钳工台", BENCHES)];

/// A class's group, its step, two of its parts, and the assembly that they form.
fn vocabulary(class: MachineClass) -> (&'static str, &'static str, [&'static str; 2], &'static str) {
    match class {
        MachineClass::Lathe => ("车工组", "精车", ["输入轴", "轴承套"], "输入轴总成"),
        MachineClass::Mill => ("铣工组", "铣面钻孔", ["箱体", "箱盖"], "减速箱总成"),
        MachineClass::Grinder => ("磨工组", "精磨", ["阀芯", "阀套"], "滑阀组件"),
        MachineClass::Cmm => ("检测组", "全尺寸检测", ["检具底板", "定位块"], "缸盖检具"),
        _ => ("五轴组", "五轴精铣", ["叶轮", "蜗壳"], "泵头总成"),
    }
}

/// How a plant plans its own work.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Style {
    /// Only the machining, with assumed progress.
    Machining,
    /// The same, reported by its agent.
    Reported,
    /// Whole routes and assemblies, with assumed progress. It has a buyer account.
    Routes,
}

/// A plant that plans own orders.
pub(super) struct Shop {
    pub(super) plant: v1::Plant,
    pub(super) style: Style,
    /// It starts with more turning than its lathes can do on time.
    pub(super) has_peak: bool,
}

impl Shop {
    /// Its machines with their shifts, and their numbers in the alliance.
    fn machines<'a>(
        &self,
        alliance: &'a Alliance,
    ) -> impl Iterator<Item = (i64, &'a v1::Machine, &'a [Shift])> {
        let all = (0..).zip(alliance.machines.iter().zip(&alliance.offers));
        all.map(|(m, (machine, offer))| (m, machine, &offer.shifts[..]))
            .filter(|(_, it, _)| it.plant_id == self.plant.id)
    }

    /// Its settings, and its orders whose material arrives before `until_s`.
    pub(super) fn first_change(&self, alliance: &Alliance, until_s: i64) -> v1::OwnChange {
        let machine = |name: &str, group: &str, shifts: &[Shift]| v1::OwnMachine {
            id: String::new(),
            plant_id: self.plant.id.clone(),
            name: name.into(),
            groups: vec![group.into()],
            shifts: shifts.to_vec(),
        };
        let lent =
            self.machines(alliance).map(|(_, it, shifts)| machine(&it.id, vocabulary(it.class()).0, shifts));
        let (mut machines, mut orders) = (lent.collect::<Vec<_>>(), self.orders(alliance, 0..until_s));
        if self.style == Style::Routes {
            let days = [Shift { weekdays: (1..=6).collect(), start_minute: 8 * 60, end_minute: 17 * 60 }];
            machines.extend(NAMED_MACHINES.map(|(name, group)| machine(name, group, &days)));
        }
        if self.has_peak {
            orders.extend(self.peak(alliance));
        }
        let plants = vec![v1::OwnPlant {
            plant_id: self.plant.id.clone(),
            reports_progress: self.style == Style::Reported,
        }];
        v1::OwnChange { plants, machines, orders, ..Default::default() }
    }

    /// Lots that overload the lathes on the third and fourth day, so that a visitor finds late orders
    /// that overtime can save.
    fn peak(&self, alliance: &Alliance) -> Vec<OwnOrder> {
        let parts = ["电机轴", "前端盖", "转子轴", "后端盖", "联轴器", "轴承座"];
        let start_s = alliance.blueprint.start_s;
        let lathes = self.machines(alliance).filter(|(_, it, _)| it.class() == MachineClass::Lathe);
        let (group, name, ..) = vocabulary(MachineClass::Lathe);

        let mut orders = Vec::new();
        for (_, _, shifts) in lathes {
            let day_s: u32 = shifts.iter().map(|it| 60 * (it.end_minute - it.start_minute)).sum();
            for day in PEAK_DAYS {
                let number = orders.len();
                let work_s = day_s * PEAK_PERCENT[number % PEAK_PERCENT.len()] / 100;
                orders.push(OwnOrder {
                    reference: format!("JJ-{}", 101 + number),
                    plant_id: self.plant.id.clone(),
                    quantity: PEAK_PIECES,
                    steps: vec![step(name, group, SETUP_S, (work_s - SETUP_S) / PEAK_PIECES)],
                    release_s: start_s + day * DAY_S,
                    due_s: start_s + day * DAY_S + PEAK_DUE_S,
                    part: parts[number % parts.len()].into(),
                    customer: BUYER_NAMES[number % BUYER_NAMES.len()].into(),
                    note: "客户要求提前交货".into(),
                    ..Default::default()
                });
            }
        }
        orders
    }

    /// The orders whose material arrives in a period.
    pub(super) fn orders(&self, alliance: &Alliance, period: Range<i64>) -> Vec<OwnOrder> {
        let mut orders = Vec::new();
        for (m, machine, shifts) in self.machines(alliance) {
            // The machines take turns, and some have work from the first hour.
            let first_s = alliance.blueprint.start_s - DAY_S / 2 + m * 17 * 3600 % LOT_EVERY_S;
            let lots = (0..).zip((first_s..period.end).step_by(LOT_EVERY_S as usize));
            for (n, release_s) in lots.filter(|(_, release_s)| period.contains(release_s)) {
                let lot = OwnOrder {
                    release_s,
                    due_s: release_s + LEAD_S,
                    ..self.lot(alliance, (m, n), machine.class(), shifts)
                };
                let is_assembled = self.style == Style::Routes && n % 2 == 1;
                let assembly =
                    is_assembled.then(|| assembly(&lot, reference(m, n - 1), vocabulary(machine.class()).3));
                orders.extend([lot].into_iter().chain(assembly));
            }
        }
        orders
    }

    /// Lot `n` of machine `m`, without its dates. Two successive lots have one customer and quantity.
    fn lot(
        &self,
        alliance: &Alliance,
        (m, n): (i64, i64),
        class: MachineClass,
        shifts: &[Shift],
    ) -> OwnOrder {
        let mut random = StdRng::seed_from_u64(alliance.blueprint.seed ^ ((m << 32) + n / 2) as u64);
        let weekly_s: i64 = shifts
            .iter()
            .map(|it| it.weekdays.len() as i64 * 60 * i64::from(it.end_minute - it.start_minute))
            .sum();
        let mean_s = weekly_s * LOT_EVERY_S / (7 * DAY_S) * i64::from(alliance.blueprint.own_permille) / 1000;
        let (quantity, work_s) =
            (20 * random.random_range(2..=6), mean_s as u32 * random.random_range(70..=130) / 100);
        let (group, name, parts, _) = vocabulary(class);
        let mut steps = vec![step(name, group, SETUP_S, (work_s - SETUP_S) / quantity)];
        if self.style == Style::Routes && class != MachineClass::Cmm {
            steps.insert(0, OwnStep { transfer_batch: 20, ..step("下料", SAWS, 600, 90) });
            steps.push(step("去毛刺", BENCHES, 0, 60));
        }
        OwnOrder {
            reference: reference(m, n),
            plant_id: self.plant.id.clone(),
            quantity,
            steps,
            priority: if random.random_ratio(1, 6) { OwnPriority::High } else { OwnPriority::Normal }.into(),
            part: format!("{} {}-{:02}", parts[n as usize % 2], random.random_range(200..900), 1 + n % 2),
            customer: BUYER_NAMES[random.random_range(0..BUYER_NAMES.len())].into(),
            material: ["45#", "40Cr", "6061-T6"][random.random_range(0..3)].into(),
            ..Default::default()
        }
    }
}

fn reference(machine: i64, lot: i64) -> String {
    format!("SC-{}{machine:02}", 301 + lot)
}

fn step(name: &str, group: &str, setup_s: u32, cycle_s: u32) -> OwnStep {
    let choices = vec![v1::OwnChoice { name: group.into(), ..Default::default() }];
    OwnStep { name: name.into(), choices, setup_s, cycle_ms: 1000 * cycle_s, ..Default::default() }
}

/// The order that assembles a lot with an earlier one.
fn assembly(lot: &OwnOrder, earlier: String, part: &str) -> OwnOrder {
    OwnOrder {
        reference: lot.reference.replace("SC", "ZP"),
        due_s: lot.due_s + DAY_S,
        steps: vec![step("装配", BENCHES, 900, 120)],
        links: [earlier, lot.reference.clone()]
            .map(|reference| v1::OwnLink { reference, ..Default::default() })
            .into(),
        part: part.into(),
        material: String::new(),
        ..lot.clone()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::alliance::Blueprint;
    use std::collections::BTreeSet;

    #[test]
    fn top_ups_repeat_no_order_and_fill_two_fifths_of_the_shifts() {
        let alliance = Alliance::new(Blueprint::demo(1, 1_764_540_000));
        let (v1::Window { start_s, end_s }, mut work_s) = (alliance.span(), 0);
        for plant in &alliance.plants {
            let (shop, mut known) =
                (Shop { plant: plant.clone(), style: Style::Routes, has_peak: false }, BTreeSet::new());
            for order in
                [0..start_s, start_s..end_s].into_iter().flat_map(|period| shop.orders(&alliance, period))
            {
                assert!(
                    order.links.iter().all(|link| known.contains(&link.reference))
                        && known.insert(order.reference)
                );
                let machining =
                    order.steps.iter().filter(|step| step.setup_s == SETUP_S && order.release_s >= start_s);
                work_s += machining
                    .map(|step| i64::from(SETUP_S + step.cycle_ms / 1000 * order.quantity))
                    .sum::<i64>();
            }
        }
        assert!((390..=430).contains(&(1000 * work_s / alliance.shifts.shift_s)), "{work_s}");
    }
}
