//! The encoding of agreements. The order of fields is part of the storage formats.

use crate::base::encoding::encode;
use crate::orders::agreement::{
    AgreedRate, Agreement, FixedPrice, Line, LineKind, LossCredit, LotPrices, OfferTerms, OfferedPrice,
    PriceLines, ProposedPrice, SharedDelivery,
};
use crate::orders::order::Objective;
use crate::supplies::Supplies;

encode! { enum Objective { Cheapest = 1, Fastest = 2, Greenest = 3 } }
encode! { struct Supplies { material, outside_steps, delivery } }
encode! { struct AgreedRate { machine, setup_fen_per_hour, run_fen_per_hour } }
encode! { struct SharedDelivery { plant, minimum_fen, due, orders } }
encode! {
    struct Agreement { booking, objective, promised_by, deadline, rates, supplies, price_lines }
    later { 20: deliveries, 21: delivered_with, 22: is_ex_works, 23: has_one_offs_on_top }
}
encode! {
    enum LineKind {
        Machining = 1, Setup = 2, Trip = 3, Material = 4, OutsideStep = 5, Delivery = 6, Overtime = 7, OneOff = 8,
    }
}
encode! {
    struct Line {
        kind, lot, operation, subject, payee, most_fen, pay_fen, minimum_fen, is_kept, waived_fen, posted, entries,
    }
}
encode! { struct LossCredit { kind, lot, operation, member, posted } }
encode! { struct PriceLines { lines, credits, proposed } }
encode! { struct ProposedPrice { job, fen_per_piece } }
encode! { struct FixedPrice { operation, plant, fen_per_piece } }
encode! { struct LotPrices { lot, prices } }
encode! { struct OfferedPrice { enquiry, prices, terms } }
encode! { struct OfferTerms { plant, rates, mass_g, firm_from, valid_until } }
