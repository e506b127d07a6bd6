//! What an order asks the plants to provide.

use crate::orders::order::Order;

/// What the price includes besides machining.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Supplies {
    /// The blanks.
    pub material: bool,
    /// The named outside steps.
    pub outside_steps: bool,
    /// Delivery of the parts.
    pub delivery: bool,
}

impl Supplies {
    /// Whether it includes anything.
    pub fn any(self) -> bool {
        self != Supplies::default()
    }
}

impl Order {
    /// The same order with another choice.
    pub fn with_supplies(self, supplies: Supplies) -> Order {
        Order { supplies, ..self }
    }

    /// What the plant of these operations provides.
    pub fn supplies_of(&self, operations: &[u32]) -> Supplies {
        let (chosen, mut each) = (self.supplies, operations.iter().map(|k| *k as usize));
        Supplies {
            material: chosen.material && operations.contains(&0),
            delivery: chosen.delivery && each.clone().any(|k| k + 1 == self.route.len()),
            outside_steps: each.any(|k| self.priced_steps(k) != [None, None]),
        }
    }

    /// The name and wait of the priced outside steps before and after operation `k`. The buyer treats its own material.
    pub(super) fn priced_steps(&self, k: usize) -> [Option<(&str, i64)>; 2] {
        let chosen = self.supplies;
        let before =
            (k == 0 && chosen.material).then_some((self.outside_step_before.as_str(), self.wait_before_s));
        let after = self.route.get(k).map(|operation| (operation.outside_step.as_str(), operation.wait_s));
        [before, after].map(|step| step.filter(|(name, _)| chosen.outside_steps && !name.is_empty()))
    }
}
