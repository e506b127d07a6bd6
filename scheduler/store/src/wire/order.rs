//! Orders. One table maps their fields in both directions; the modules below it convert fields whose types differ.

use super::catalogue::named_class;
use super::convert::{optional, or_default, present, unless_default, unsigned};
use super::{Mapped, narrow, required, unknown_enum};
use millpool_alliance::details::{Details, Drawing};
use millpool_alliance::fulfilment::OrderOptions;
use millpool_alliance::nc_program::NcProgram;
use millpool_alliance::program::Sha256;
use millpool_alliance::{Operation, Order, Refusal};
use millpool_proto::v1::{self, PauseRule};
use std::sync::Arc;

structs! {
    Order => v1::Order {
        reference, quantity as unsigned, material, material_ids, supplies as unless_default,
        route as route, size as present("order.size"),
        mass_g, release: release_s, due: due_s, deadline: deadline_s as optional, budget_fen as optional,
        excluded_plants, machines_max, wait_before_s as unsigned, outside_step_before, details as details,
        options as options,
    }
    NcProgram => v1::NcProgram { operation, name, cycle_ms, travel as or_default }
    Details => v1::OrderDetails {
        drawings as drawings, contact_name, contact_phone, delivery_address, note, part, line, diameter_mm,
        part_revision,
    }
}
structs! {
    mod operation(index: usize), Operation => v1::Operation {
        splittable & between_pieces & forbids_pauses: splittable & pause as pause(index),
        class: class & class_name as named_class(&format_args!("order.route[{index}].class")),
        axes_min, tolerance_um, certificates, setup_family, setup_s as unsigned,
        run_s_per_piece & run_ms_per_piece as run_time, run_s_per_lot as unsigned, wait_s as unsigned, outside_step,
    }
}
structs! { mod file(field: &str), Drawing => v1::Drawing { sha256 as sha256(field), name, bytes } }

map!(mod sha256(field: &str), Sha256 => String, |own| own.to_string(), |text| Sha256::parse(field, &text));
map!(message "file", Drawing => v1::Drawing, |own| file::wire(own), |wire| file::read(wire, "files.sha256"));
map! {
    mod details, Option<Arc<Details>> => Option<v1::OrderDetails>,
    |own| own.wire(),
    |wire| Mapped::read(wire.filter(|details| *details != v1::OrderDetails::default()))
}
map! {
    mod options, Option<Arc<OrderOptions>> => Option<v1::OrderOptions>,
    |own| own.wire(),
    |wire| Mapped::read(wire.filter(|options| *options != v1::OrderOptions::default()))
}
map! {
    mod route, Vec<Operation> => Vec<v1::Operation>,
    |own| own.iter().map(operation::wire).collect(),
    |wire| {
        // `collect` would leave spare capacity in every stored order.
        let mut route = Vec::with_capacity(wire.len());
        for (index, step) in wire.into_iter().enumerate() {
            route.push(operation::read(step, index)?);
        }
        Ok(route)
    }
}
map! {
    mod drawings, Vec<Drawing> => Vec<v1::Drawing>,
    |own| own.wire(),
    |wire| {
        let read = |(index, file)| file::read(file, &format!("order.details.drawings[{index}].sha256"));
        wire.into_iter().enumerate().map(read).collect()
    }
}
map! {
    mod pause(index: usize), bool, bool, bool => (bool, i32),
    |splittable, between_pieces, forbids_pauses| {
        let rule = match (*splittable, *between_pieces) {
            (_, true) => PauseRule::BetweenPieces,
            (false, false) if *forbids_pauses => PauseRule::Never,
            _ => PauseRule::Unspecified,
        };
        (*splittable, rule.into())
    },
    |(splittable, pause)| match PauseRule::try_from(pause) {
        // Stored orders say this for never. `read_client_order` has today's default.
        Ok(PauseRule::Unspecified) => Ok((splittable, false, false)),
        Ok(PauseRule::Never) => Ok((false, false, true)),
        // The API decides on the automatic rule once it has the order.
        Ok(PauseRule::Automatic) => Ok((false, false, false)),
        Ok(PauseRule::BetweenPieces) => Ok((true, true, false)),
        Ok(PauseRule::Anywhere) => Ok((true, false, false)),
        Err(_) => {
            let accepted = "never, between pieces, anywhere or automatic";
            Err(unknown_enum(&format!("order.route[{index}].pause"), pause, accepted))
        }
    }
}

// Milliseconds take precedence over seconds, and are kept only if they are not a whole number of seconds.
map! {
    mod run_time, i64, i64 => (u32, u32),
    |seconds, ms| (narrow(*seconds), narrow(*ms)),
    |(seconds, ms)| Ok(match ms {
        0 => (seconds.into(), 0),
        ms => (ms.div_ceil(1000).into(), if ms % 1000 == 0 { 0 } else { ms.into() }),
    })
}

// The order of a booking. Unlike the plain mapping, it adjusts the last setup as `order` describes.
map! {
    mod booked(field: &str), Arc<Order> => Option<v1::Order>,
    |own| Some(order(own)),
    |wire| read_order(required(field, wire)?).map(Arc::new)
}

/// An order on the wire, where the last setup leaves out the time for first-article approval, so that it can be ordered again.
pub fn order(order: &Order) -> v1::Order {
    let mut wire: v1::Order = order.wire();
    if let (Some(options), Some(last)) = (&order.options, wire.route.last_mut()) {
        last.setup_s = last.setup_s.saturating_sub(options.first_article_s);
    }
    wire
}

/// Reads an order.
pub fn read_order(order: v1::Order) -> Result<Order, Refusal> {
    let mut order = Order::read(order)?;
    if let (Some(options), Some(last)) = (&order.options, order.route.last_mut()) {
        last.setup_s += i64::from(options.first_article_s);
    }
    Ok(order)
}

functions! {
    /// A drawing on the wire.
    pub fn drawing(&Drawing) -> v1::Drawing;
}

/// Reads an order from a client. An operation that states no pause rule may pause between pieces.
pub fn read_client_order(mut order: v1::Order) -> Result<Order, Refusal> {
    for step in order.route.iter_mut().filter(|step| step.pause == 0 && !step.splittable) {
        step.set_pause(PauseRule::BetweenPieces);
    }
    read_order(order)
}
