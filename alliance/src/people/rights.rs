//! What a person or a token may do inside its company.

use crate::base::id::PlantId;

/// A set of roles inside a company. They are called duties because `Role` is the company's own role in the alliance.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Duties(pub(crate) u32);

impl Duties {
    /// The empty set.
    pub const NONE: Duties = Duties(0);
    /// Everything, including people and tokens.
    pub const ADMIN: Duties = Duties(1);
    /// A member's planner or a buyer's purchaser.
    pub const PLANNER: Duties = Duties(2);
    /// Reports work, and sends, receives and inspects parts.
    pub const FLOOR: Duties = Duties(4);
    /// Statements and disputes.
    pub const FINANCE: Duties = Duties(8);
    /// Every duty that can be given.
    pub const ANY: Duties = Duties(15);
    /// What administrators and finance keep after their company has left. It is never stored.
    pub const FORMER: Duties = Duties(16);

    /// The union.
    pub const fn or(self, other: Duties) -> Duties {
        Duties(self.0 | other.0)
    }

    /// Whether the sets overlap.
    pub const fn intersects(self, other: Duties) -> bool {
        self.0 & other.0 != 0
    }

    /// The names of the duties that can be given.
    pub fn names(self) -> impl Iterator<Item = &'static str> {
        let all = [
            (Self::ADMIN, "administrator"),
            (Self::PLANNER, "planner"),
            (Self::FLOOR, "shop-floor"),
            (Self::FINANCE, "finance"),
        ];
        all.into_iter().filter(move |(duty, _)| self.intersects(*duty)).map(|(_, name)| name)
    }
}

/// Duties, and where they apply. The default is an administrator of the whole company.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rights {
    /// The duties.
    pub duties: Duties,
    /// The only plant of a member that they apply to.
    pub plant: Option<PlantId>,
}

impl Default for Rights {
    fn default() -> Self {
        Rights::new(Duties::ADMIN, None)
    }
}

impl Rights {
    /// Rights.
    pub fn new(duties: Duties, plant: Option<PlantId>) -> Self {
        Rights { duties, plant }
    }

    /// Whether they include one of these duties. An administrator's always do.
    pub fn allow(&self, duties: Duties) -> bool {
        self.duties.intersects(duties.or(Duties::ADMIN))
    }

    /// Whether nothing is withheld.
    pub fn are_full(&self) -> bool {
        self.allow(Duties::ADMIN) && self.plant.is_none()
    }

    /// Whether they apply to a plant of the company, or with None to all of it.
    pub fn cover(&self, plant: Option<&PlantId>) -> bool {
        self.plant.is_none() || self.plant.as_ref() == plant
    }

    /// Whether a member's rates and pay are shown.
    pub fn sees_money(&self) -> bool {
        self.duties != Duties::FLOOR
    }
}
