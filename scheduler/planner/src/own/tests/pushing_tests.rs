//! A booking retimes only the own work that it reaches. Format 18 retimes all of it, and is the reference.

use super::*;
use millpool_alliance::encoding::checksum;
use millpool_alliance::state::Image;
use millpool_alliance::{Format, State};

const MACHINES: [&str; 4] = ["m1", "m2", "锯床", "bench"];

struct Draws(u64);

impl Draws {
    fn below(&mut self, count: i64) -> i64 {
        self.0 = checksum(&(self.0, 1_u64));
        (self.0 >> 33) as i64 % count
    }

    fn step(&mut self) -> OwnStep {
        let machine = MACHINES[self.below(4) as usize];
        let cycle_ms = 60_000 * (1 + self.below(3) as u32);
        OwnStep { transfer_batch: 20 * self.below(2) as u32, ..OwnStep::on(&[machine], 600, cycle_ms) }
    }

    fn order(&mut self, number: i64) -> OwnOrder {
        let steps = (0..=self.below(3)).map(|_| self.step()).collect();
        let release = hour(self.below(30));
        let order = OwnOrder { steps, release, ..job(&number.to_string(), 35 + self.below(55), &[]) };

        let link = self.below(12);
        if link < number { after(&link.to_string(), 0, order) } else { order }
    }
}

#[test]
fn bookings_leave_the_same_times_as_a_whole_pass() {
    let mut pushes = 0;

    for seed in 0..40 {
        let mut draws = Draws(seed);
        let mut alliance = shop(true);
        add(&mut alliance, (0..12).map(|number| draws.order(number)));

        let mut reference = shop(true);
        reference.state = State::from_image(Image { format: Format::V18, ..alliance.state.image() });
        reference.revision = alliance.revision;

        for _ in 0..20 {
            let order = milling(1 + draws.below(4));
            let seats = [(MACHINES[draws.below(2) as usize], hour(3 + draws.below(60)))];
            let before = own(&alliance).plan.outlooks.clone();

            let booked = alliance.try_book(order.clone(), &seats);

            assert_eq!(booked.is_ok(), reference.try_book(order, &seats).is_ok(), "seed {seed}");
            assert_eq!(own(&alliance).plan, own(&reference).plan, "seed {seed}");
            pushes += usize::from(own(&alliance).plan.outlooks != before);
        }
    }
    assert!(pushes > 40, "{pushes}");
}
