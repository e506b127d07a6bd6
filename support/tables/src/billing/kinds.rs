//! The precise kinds of entries in words.

use super::{decimal, labels};
use crate::write::{Language, bilingual};
use millpool_messages::msg;
use millpool_proto::v1::{ChargeKind, EntryDetail, EntryKind, LineKind, PriceLine};

fn charge(kind: ChargeKind) -> Option<&'static str> {
    Some(bilingual(match kind {
        ChargeKind::Unspecified => return None,
        ChargeKind::Machining => msg!("label-charge-machining", "Machining"),
        ChargeKind::Setup => msg!("label-charge-setup", "Setup"),
        ChargeKind::Trip => msg!("label-charge-trip", "Trip"),
        ChargeKind::Material => msg!("label-charge-material", "Material"),
        ChargeKind::OutsideStep => msg!("label-charge-outside-step", "Outside step"),
        ChargeKind::Delivery => msg!("label-charge-delivery", "Delivery"),
        ChargeKind::Overtime => msg!("label-charge-overtime", "Overtime premium"),
        ChargeKind::OneOff => msg!("label-charge-one-off", "One-off cost"),
        ChargeKind::MaterialFee => msg!("label-charge-material-fee", "Cancellation fee for blanks"),
        ChargeKind::BoughtBlanks => msg!("label-charge-bought-blanks", "Bought blanks"),
        ChargeKind::FinishedPieces => {
            msg!("label-charge-finished-pieces", "Pieces finished before cancelling")
        }
        ChargeKind::UnreturnedPieces => msg!("label-charge-unreturned-pieces", "Pieces not returned"),
        ChargeKind::RescueOvertime => msg!("label-charge-rescue-overtime", "Overtime to keep a promise"),
        ChargeKind::MissedOvertime => msg!("label-charge-missed-overtime", "Overtime lost to a delay"),
        ChargeKind::OwnRates => msg!("label-charge-own-rates", "Top-up to own rates"),
        ChargeKind::StandIn => msg!("label-charge-stand-in", "Extra cost of a stand-in"),
        ChargeKind::Remake => msg!("label-charge-remake", "Extra cost of a remake"),
        ChargeKind::Detour => msg!("label-charge-detour", "Extra trip"),
        ChargeKind::LostPieces => msg!("label-charge-lost-pieces", "Lost or rejected pieces"),
        ChargeKind::LateShare => msg!("label-charge-late-share", "Share of a late credit"),
        ChargeKind::Damages => msg!("label-charge-damages", "Damages"),
    }))
}

/// A price line's kind and amount: "Material 3.40".
pub fn price_line(line: &PriceLine, language: Language) -> String {
    let kind = match line.kind() {
        LineKind::Unspecified => ChargeKind::Unspecified,
        LineKind::Machining => ChargeKind::Machining,
        LineKind::Setup => ChargeKind::Setup,
        LineKind::Trip => ChargeKind::Trip,
        LineKind::Material => ChargeKind::Material,
        LineKind::OutsideStep => ChargeKind::OutsideStep,
        LineKind::Delivery => ChargeKind::Delivery,
        LineKind::Overtime => ChargeKind::Overtime,
        LineKind::OneOff => ChargeKind::OneOff,
    };
    let name = charge(kind).unwrap_or_else(|| labels::kind(EntryKind::Unspecified));

    format!("{} {}", language.choose(name), decimal(line.fen, 2))
}

/// What an entry is for: "Material", or "Reversal (Material)".
pub fn name(kind: EntryKind, detail: Option<&EntryDetail>, language: Language) -> String {
    let general = language.choose(labels::kind(kind));
    let precise = detail.and_then(|detail| match detail.fixed_price {
        true => Some(bilingual(msg!("label-charge-fixed-price", "Machining at a fixed price"))),
        false => charge(detail.kind()),
    });
    let Some(precise) = precise.map(|label| language.choose(label)) else { return general.to_owned() };

    match kind {
        EntryKind::Machining | EntryKind::Transport | EntryKind::OneOffCost | EntryKind::Carriage => {
            precise.to_owned()
        }
        _ if detail.is_some_and(|detail| detail.kind() == ChargeKind::Damages) => precise.to_owned(),
        _ if language == Language::Chinese => format!("{general}（{precise}）"),
        _ => format!("{general} ({precise})"),
    }
}

/// An entry's note, unless it only repeats the kind. One that lists included supplies stays whole.
pub fn note<'a>(logged: &'a str, detail: Option<&'a EntryDetail>) -> &'a str {
    detail.filter(|detail| detail.included.is_empty()).map_or(logged, |detail| &detail.note)
}
