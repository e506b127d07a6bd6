//! Overtime, and what adaptive reserves have learned.

use super::Mapped;
use super::convert::{or_default, present};
use millpool_alliance::learning::risks::{Outages, PoolRisks, RiskImage};
use millpool_alliance::overtime::*;
use millpool_alliance::{MemberId, Refusal};
use millpool_proto::state::v1 as pb;
use millpool_proto::v1;

structs! {
    OvertimeTerms => v1::OvertimeTerms { premium_bp, for_own_orders }
    Claim => v1::OvertimeClaim { machine: machine_id, window as present("option.overtime.window") }
    LendOvertime => pb::LendOvertime { offer as present("offer"), zone as or_default, terms }
    OvertimeOffer => pb::OvertimeOffer { offer: offer_id, terms }
    Period => pb::OvertimePeriod { window, notice_s, terms }
    Supply => pb::OvertimeSupply { machine: machine_id, periods }
    Call => pb::OvertimeCall {
        machine: machine_id, window, firm_at: firm_at_s, fen, lot: lot_id, operation, payer: is_buyers & member_id as payer,
        is_rescue, is_settled, buyers_fen, pieces_before,
    }
    OvertimePurchase => pb::OvertimePurchase { booking: booking_id, agreed_fen, calls }
    OvertimeImage => pb::OvertimeImage { offers, supplies, purchases }
    PoolRisks => pb::PoolRisks { since: since_s, machines, outages, outage_s: length_s, samples, overruns_permille, correction_ppm }
    Outages => pb::Outages { machine: machine_id, windows }
    RiskImage => pb::RiskImage { pool, outages }
}

map! {
    mod payer, Payer => (bool, String),
    |own| match own {
        Payer::Member(id) => (false, id.to_string()),
        other => (*other == Payer::Buyer, String::new()),
    },
    |(is_buyers, member)| Ok(match member.as_str() {
        _ if is_buyers => Payer::Buyer,
        "" => Payer::Alliance,
        id => Payer::Member(MemberId::parse(id)?),
    })
}
