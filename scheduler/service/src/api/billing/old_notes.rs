//! Decodes the notes of entries that have no annotation: those from before format 19, and those of bookings without price
//! lines. No other code reads a note. These texts are in signed records, so they never change.

use millpool_alliance::ledger::{Item, Kind};
use millpool_proto::v1::{ChargeKind, EntryDetail, LineKind, PriceLine};

/// The first phrase that a note contains gives its kind.
const PHRASES: [(Kind, &str, ChargeKind); 14] = [
    (Kind::OneOffCost, "Overtime premium", ChargeKind::Overtime),
    (Kind::OneOffCost, "Cancellation fee for", ChargeKind::MaterialFee),
    (Kind::OneOffCost, "left for an outside step", ChargeKind::OutsideStep),
    (Kind::OneOffCost, "pieces were finished", ChargeKind::FinishedPieces),
    (Kind::LostLotCredit, "pieces were not returned", ChargeKind::UnreturnedPieces),
    (Kind::Compensation, "Overtime to keep", ChargeKind::RescueOvertime),
    (Kind::Compensation, "Overtime that a delay", ChargeKind::MissedOvertime),
    (Kind::Compensation, "own rates", ChargeKind::OwnRates),
    (Kind::Compensation, "the remake costs", ChargeKind::Remake),
    (Kind::Compensation, "the stand-in costs", ChargeKind::StandIn),
    (Kind::Compensation, "lost or rejected pieces", ChargeKind::LostPieces),
    (Kind::Compensation, "Share of the late credit", ChargeKind::LateShare),
    (Kind::Carriage, "Trip to operation", ChargeKind::Trip),
    (Kind::Carriage, "Extra trip", ChargeKind::Detour),
];

pub(super) fn decode(item: &Item) -> Option<EntryDetail> {
    if item.kind == Kind::Machining {
        return with_supplies(&item.note);
    }

    let (.., kind) =
        PHRASES.into_iter().find(|(of, phrase, _)| *of == item.kind && item.note.contains(phrase))?;
    Some(EntryDetail { kind: kind.into(), note: item.note.clone(), ..Default::default() })
}

/// Reads "含材料 3.40 Includes material 3.40; REST".
fn with_supplies(note: &str) -> Option<EntryDetail> {
    let (list, rest) = note.split_once("; ").unwrap_or((note, ""));
    let (_, english) = list.strip_prefix('含')?.split_once(" Includes ")?;

    Some(EntryDetail {
        kind: ChargeKind::Machining.into(),
        fixed_price: false,
        included: english.split(", ").map(supply).collect::<Option<_>>()?,
        note: rest.to_owned(),
    })
}

fn supply(text: &str) -> Option<PriceLine> {
    let (name, amount) = text.rsplit_once(' ')?;
    let kind = match name {
        "material" => LineKind::Material,
        "outside steps" => LineKind::OutsideStep,
        "delivery" => LineKind::Delivery,
        _ => return None,
    };

    let (yuan, fen) = amount.split_once('.').filter(|(_, fen)| fen.len() == 2)?;
    Some(PriceLine { kind: kind.into(), fen: format!("{yuan}{fen}").parse().ok()? })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn decoded(kind: Kind, note: &str) -> Option<EntryDetail> {
        decode(&Item { kind, note: note.into(), ..Item::default() })
    }

    #[test]
    fn supplies_leave_the_note() {
        let note = "含材料 3.40、外协 1200.05 Includes material 3.40, outside steps 1200.05; late; sorry";
        let detail = decoded(Kind::Machining, note).unwrap();

        let included: Vec<_> = detail.included.iter().map(|line| (line.kind(), line.fen)).collect();
        assert_eq!(included, [(LineKind::Material, 340), (LineKind::OutsideStep, 120_005)]);
        assert_eq!(detail.note, "late; sorry");
    }

    #[test]
    fn a_persons_words_give_no_kind() {
        let premium = "加班费 90 分钟 Overtime premium, 90 min";
        assert_eq!(decoded(Kind::OneOffCost, premium).unwrap().kind(), ChargeKind::Overtime);
        assert_eq!(decoded(Kind::DisputeCredit, premium), None);
        assert_eq!(decoded(Kind::Machining, "含材料 Includes material too"), None);
    }
}
