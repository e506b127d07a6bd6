//! Random orders and bookings.

use super::plans::lift;
use super::*;
use millpool_alliance::arrange::{Change, Layout, Lot};

impl Run {
    /// An order that some machine could make, mostly.
    fn order(&self, dice: &mut Dice) -> Option<Order> {
        let stations: Vec<Arc<Station>> = self.state.stations().values().cloned().collect();
        let patron = dice.pick(&stations)?.machine.clone();
        let material = dice.pick(&patron.materials.iter().cloned().collect::<Vec<_>>())?.clone();
        let mut route = Vec::new();
        for _ in 0..1 + dice.below(3) {
            let able: Vec<&Arc<Station>> =
                stations.iter().filter(|s| s.machine.materials.contains(&material)).collect();
            let model = &dice.pick(&able)?.machine;
            let families: Vec<String> = model.setup_families.iter().cloned().collect();
            let mut wanted = operation(model.class, dice.pick(&families)?, dice.of(&[7, 30, 60, 200, 700]));
            wanted.setup_s = dice.of(&[0, 0, 90, 600]);
            wanted.splittable = dice.one_in(3);
            wanted.axes_min = dice.of(&[0, 3, 3, 5]);
            wanted.tolerance_um = dice.of(&[0, 10, 20]);
            if dice.one_in(6) {
                wanted.certificates = names(&["as-9100"]);
            }
            route.push(wanted);
        }
        let now = self.state.now().max(self.now);
        let due = now + dice.of(&[8 * HOUR, 2 * DAY, 9 * DAY]);
        let material_ids = self.state.material_ids(&material);
        let mut order = Order { quantity: dice.of(&[1, 1, 3]), material, material_ids, due, ..order(route) };
        if dice.one_in(4) {
            order.release = now + dice.of(&[10 * MINUTE, 7 * HOUR + 1]);
            order.due = order.due.max(order.release + 1);
        }
        if dice.one_in(3) {
            order.deadline = Some(order.due + dice.of(&[0, DAY]));
        }
        if dice.one_in(9) {
            order.budget_fen = Some(dice.of(&[1, 50_000, 500_000, 5_000_000]));
        }
        if dice.one_in(9) {
            order.excluded_plants = [self.some_plant(dice)].into();
        }
        Some(order)
    }

    /// Places a booking again, with any quantity.
    pub(super) fn amend(&self, booking: BookingId, dice: &mut Dice) -> Option<Command> {
        let (quantity, mut board) = (dice.of(&[1, 2, 3]), self.board());
        let order = Arc::new(Order { quantity, ..Order::clone(&self.state.bookings().get(&booking)?.order) });
        let steps: Vec<usize> = (0..order.route.len()).collect();
        lift(&mut board, &booking, &steps);
        let placement = self.place(&mut board, &booking, &order, &steps, None, dice)?;
        let fee_max_fen = dice.of(&[0, i64::MAX, i64::MAX]);
        Some(Command::Arrange {
            change: Change::Amend { booking, order, terms: Terms::default(), keeps_lots: false, fee_max_fen },
            layout: Layout { lots: vec![Lot { quantity, placement }], ..Layout::default() },
        })
    }

    pub(super) fn book(&mut self, kind: Kind, buyer: PrincipalId, dice: &mut Dice) -> Option<Command> {
        let order = self.order(dice)?;
        let placement = if kind == Kind::BookBlindly {
            let start = |run: &Run, dice: &mut Dice| match dice.below(6) {
                0 => dice.of(&[0, i64::MAX, i64::MIN, i64::MAX - 59, run.now + 1]),
                _ => ceil_tick(run.now) + dice.below(96) as i64 * 30 * MINUTE,
            };
            (0..order.route.len() + usize::from(dice.one_in(9)))
                .map(|_| (self.some_machine(dice), start(self, dice)))
                .collect()
        } else {
            let steps: Vec<usize> = (0..order.route.len()).collect();
            let mut board = self.board();
            self.place(&mut board, &BookingId::numbered(u64::MAX), &order, &steps, None, dice)?
        };
        let mut order = order;
        match dice.below(90) {
            0 => order.quantity = dice.of(&[0, -1, i64::MAX]),
            1 => order.due = dice.of(&[0, i64::MAX, i64::MIN]),
            2 => order.release = dice.of(&[1, i64::MAX, i64::MIN]),
            3 => order.route[0].run_s_per_piece = dice.of(&[0, i64::MAX]),
            4 => order.deadline = Some(dice.of(&[0, i64::MAX, i64::MIN])),
            _ => {}
        }
        let mut terms = terms(dice.of(&[
            Objective::Fastest,
            Objective::Cheapest,
            Objective::Greenest,
            Objective::Greenest,
        ]));
        if dice.one_in(6) {
            terms.promised_by = Some(dice.of(&[self.now + 6 * HOUR, self.now + 3 * DAY, i64::MIN, i64::MAX]));
        }
        if dice.one_in(12) {
            terms.price_max_fen = Some(dice.of(&[40_000, 400_000, 4_000_000, i64::MIN]));
        }
        let hold_s = match dice.below(24) {
            0..=8 => dice.of(&[60, HOUR, 20 * HOUR]),
            9 => dice.of(&[-1, i64::MAX]),
            _ => 0,
        };
        Some(Command::Book { buyer, order: Arc::new(order), terms, placement, hold_s })
    }
}
