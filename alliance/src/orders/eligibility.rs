//! Machine eligibility for an operation.

use crate::base::refusal::Obstacle;
use crate::capacity::registry::Machine;
use crate::orders::order::{Operation, Order};
use millpool_messages::{Message, msg};

/// One requirement: its name, whether a machine meets it, what was asked, what a machine has.
struct Requirement {
    name: &'static str,
    meets: fn(&Order, &Operation, &Machine) -> bool,
    asked: fn(&Order, &Operation) -> Message,
    /// A machine's value, ordered so that the greatest is the best.
    has: fn(&Machine) -> (i64, Message),
}

fn list<'a>(names: impl IntoIterator<Item = &'a String>) -> Message {
    let names: Vec<&str> = names.into_iter().map(String::as_str).collect();
    if names.is_empty() { msg!("obstacle-none", "none") } else { Message::verbatim(names.join(", ")) }
}

fn size(s: &crate::capacity::registry::Size) -> Message {
    Message::verbatim(format!("{} x {} x {} mm", s.x_mm, s.y_mm, s.z_mm))
}

fn volume(s: &crate::capacity::registry::Size) -> i64 {
    i64::from(s.x_mm) * i64::from(s.y_mm) * i64::from(s.z_mm) / 1000
}

/// The travel of the NC programs of `operation`, and of any other of its class in the route.
fn travels<'a>(
    order: &'a Order,
    operation: &'a Operation,
) -> impl Iterator<Item = &'a crate::capacity::registry::Size> {
    let programs = order.programs().iter();
    programs
        .filter(move |program| {
            order.route.get(program.operation as usize).is_some_and(|step| step.class == operation.class)
        })
        .map(|program| &program.travel)
}

/// Every requirement but the class, which decides who is asked at all.
const REQUIREMENTS: &[Requirement] = &[
    Requirement {
        name: "axes_min",
        meets: |_, op, m| m.axes >= op.axes_min,
        asked: |_, op| msg!("obstacle-at-least", "at least {least}", least = op.axes_min),
        has: |m| (m.axes.into(), Message::verbatim(m.axes)),
    },
    Requirement {
        name: "size",
        meets: |order, _, m| order.size.fits(&m.envelope),
        asked: |order, _| size(&order.size),
        has: |m| (volume(&m.envelope), size(&m.envelope)),
    },
    Requirement {
        name: "travel",
        meets: |order, op, m| travels(order, op).all(|travel| travel.fits(&m.envelope)),
        asked: |order, op| {
            travels(order, op)
                .max_by_key(|travel| travel.x_mm.max(travel.y_mm).max(travel.z_mm))
                .map_or_else(|| Message::verbatim(""), size)
        },
        has: |m| (volume(&m.envelope), size(&m.envelope)),
    },
    Requirement {
        name: "mass_g",
        meets: |order, _, m| order.mass_g <= m.mass_max_g,
        asked: |order, _| Message::verbatim(order.mass_g),
        has: |m| (m.mass_max_g as i64, Message::verbatim(m.mass_max_g)),
    },
    Requirement {
        name: "tolerance_um",
        meets: |_, op, m| op.tolerance_um == 0 || m.tolerance_um <= op.tolerance_um,
        asked: |_, op| msg!("obstacle-at-most", "at most {most}", most = op.tolerance_um),
        has: |m| (-i64::from(m.tolerance_um), Message::verbatim(m.tolerance_um)),
    },
    Requirement {
        name: "material",
        // A slot need not name one, and is checked when it is booked.
        meets: |order, _, m| m.takes_material(order) || order.is_slot(),
        asked: |order, _| Message::verbatim(&order.material),
        has: |m| (m.materials.len() as i64, list(&m.materials)),
    },
    Requirement {
        name: "certificates",
        meets: |_, op, m| op.certificates.is_subset(&m.certificates),
        asked: |_, op| list(&op.certificates),
        has: |m| (m.certificates.len() as i64, list(&m.certificates)),
    },
    Requirement {
        name: "setup_family",
        meets: |_, op, m| m.takes_family(&op.setup_family),
        asked: |_, op| Message::verbatim(&op.setup_family),
        has: |m| (m.setup_families.len() as i64, list(&m.setup_families)),
    },
    Requirement {
        name: "excluded_plants",
        meets: |order, _, m| !order.excluded_plants.contains(&m.plant),
        asked: |order, _| {
            let plants: Vec<&str> = order.excluded_plants.iter().map(|p| p.as_str()).collect();
            msg!("obstacle-not-in", "not in {plants}", plants = plants.join(", "))
        },
        has: |_| (0, msg!("obstacle-excluded", "excluded by the order")),
    },
];

/// Whether `machine` can do `operation` of `order`.
pub fn eligible(order: &Order, operation: &Operation, machine: &Machine) -> bool {
    machine.class == operation.class && REQUIREMENTS.iter().all(|r| (r.meets)(order, operation, machine))
}

/// [`eligible`] for who has looked a machine up by class, material and setup family: to search its names again would take
/// longer than all the rest.
pub fn eligible_otherwise(order: &Order, operation: &Operation, machine: &Machine) -> bool {
    let is_known = |r: &Requirement| matches!(r.name, "material" | "setup_family");
    REQUIREMENTS.iter().all(|r| is_known(r) || (r.meets)(order, operation, machine))
}

/// The first requirement that `machine` does not meet, by name.
pub fn unmet(order: &Order, operation: &Operation, machine: &Machine) -> Option<&'static str> {
    if machine.class != operation.class {
        return Some("class");
    }
    REQUIREMENTS.iter().find(|r| !(r.meets)(order, operation, machine)).map(|r| r.name)
}

/// For operation `index` of `order`, every requirement that excludes a machine of its class, the one that
/// excludes most first. If there is no machine of the class, that is the one obstacle.
pub fn obstacles<'a>(
    order: &Order,
    index: usize,
    machines: impl Iterator<Item = &'a Machine> + Clone,
) -> Vec<Obstacle> {
    let operation = &order.route[index];
    let of_class = machines.filter(|m| m.class == operation.class);
    let count = of_class.clone().count() as u32;
    let obstacle = |requirement, asked, available, excluded| Obstacle {
        operation: index as u32,
        requirement,
        asked,
        available,
        excluded,
        of_class: count,
        suggestions: Vec::new(),
    };
    if count == 0 {
        return vec![obstacle(
            "class",
            Message::verbatim(operation.class.name()),
            msg!("obstacle-no-machine", "no machine of this class"),
            0,
        )];
    }
    let mut found: Vec<Obstacle> = REQUIREMENTS
        .iter()
        .filter_map(|r| {
            let excluded = of_class.clone().filter(|m| !(r.meets)(order, operation, m)).count() as u32;
            let best = of_class
                .clone()
                .map(|m| (r.has)(m))
                .max_by_key(|(rank, shown)| (*rank, shown.to_string()))?;
            (excluded > 0).then(|| obstacle(r.name, (r.asked)(order, operation), best.1, excluded))
        })
        .collect();
    found.sort_by_key(|o| std::cmp::Reverse(o.excluded));
    found
}
