//! Agreements.

use super::Mapped;
use super::convert::or_default;
use millpool_alliance::Refusal;
use millpool_alliance::agreement::*;
use millpool_proto::state::v1 as pb;
use millpool_proto::v1;

structs! {
    Agreement => pb::Agreement {
        booking: booking_id, objective, promised_by: promised_by_s, deadline: deadline_s, rates,
        supplies as or_default, price_lines: sheet, deliveries, delivered_with, is_ex_works,
        has_one_offs_on_top,
    }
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
