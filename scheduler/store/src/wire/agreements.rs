//! Agreements.

use super::convert::or_default;
use super::{Mapped, required};
use millpool_alliance::agreement::*;
use millpool_alliance::fulfilment::{Act, Fulfil};
use millpool_alliance::parts::{PartCommand, PlantAnswer};
use millpool_alliance::{BookingId, Command, Refusal};
use millpool_proto::state::v1 as pb;
use millpool_proto::v1;

structs! {
    AgreedRate => pb::AgreedRate { machine: machine_id, setup_fen_per_hour, run_fen_per_hour }
    SharedDelivery => pb::SharedDelivery { plant: plant_id, minimum_fen, due: due_s, orders }
    AgreementImage => pb::AgreementImage { agreements, fixed, offered }
    PriceLines => pb::PriceSheet { lines, credits, proposed }
    Line => pb::Line {
        kind, lot, operation, subject, payee, most_fen, pay_fen, minimum_fen, is_kept, waived_fen, posted, entries,
    }
    LossCredit => pb::LossCredit { kind, lot, operation, member, posted }
    ProposedPrice => pb::ProposedPrice { job, fen_per_piece }
    FixedPrice => pb::FixedPrice { operation, plant, fen_per_piece }
    LotPrices => pb::LotPrices { lot, prices }
    OfferedPrice => pb::OfferedPrice { enquiry, prices, terms }
    OfferTerms => pb::OfferTerms { plant, rates as or_default, mass_g, firm_from, valid_until }
}

variants! { LineKind => v1::LineKind { Machining, Setup, Trip, Material, OutsideStep, Delivery, Overtime, OneOff } }

map! {
    Priced => pb::PricedCommand,
    |own| pb::PricedCommand {
        counter: own.counter().map(Mapped::wire),
        answer: own.answer().map(Mapped::wire),
        fen_per_piece: own.fen_per_piece,
        rates: or_default::wire(&own.rates),
        valid_days: own.valid_days,
        lead_days: own.lead_days,
        open_steps: own.open_steps.clone(),
        derived_steps: own.derived_steps.clone(),
    },
    |wire| read_priced(wire)
}

fn read_priced(wire: pb::PricedCommand) -> Result<Priced, Refusal> {
    let command = match wire.counter {
        Some(act) => Command::Fulfil(Box::new(Fulfil::Act(Act::read(act)?, Default::default()))),
        None => Command::Parts(Box::new(PartCommand::Answer(PlantAnswer::read(required(
            "answer",
            wire.answer,
        )?)?))),
    };
    Ok(Priced {
        command,
        fen_per_piece: wire.fen_per_piece,
        rates: or_default::read(wire.rates)?,
        valid_days: wire.valid_days,
        lead_days: wire.lead_days,
        open_steps: wire.open_steps,
        derived_steps: wire.derived_steps,
    })
}

map!(Agreement => pb::Agreement, |own| write(own), |wire| read(wire));

fn write(own: &Agreement) -> pb::Agreement {
    pb::Agreement {
        booking_id: own.booking.wire(),
        objective: own.objective.wire(),
        promised_by_s: own.promised_by,
        deadline_s: own.deadline,
        rates: own.rates.wire(),
        supplies: or_default::wire(&own.supplies),
        sheet: own.price_lines.wire(),
        deliveries: own.deliveries.wire(),
        delivered_with: own.delivered_with.wire(),
    }
}

fn read(wire: pb::Agreement) -> Result<Agreement, Refusal> {
    let mut own = Agreement::new(BookingId::read(wire.booking_id)?);
    own.objective = Mapped::read(wire.objective)?;
    own.promised_by = wire.promised_by_s;
    own.deadline = wire.deadline_s;
    own.rates = Mapped::read(wire.rates)?;
    own.supplies = or_default::read(wire.supplies)?;
    own.price_lines = Mapped::read(wire.sheet)?;
    own.deliveries = Mapped::read(wire.deliveries)?;
    own.delivered_with = Mapped::read(wire.delivered_with)?;
    Ok(own)
}
