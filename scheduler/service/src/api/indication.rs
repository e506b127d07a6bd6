//! `IndicationService`.

use super::Core;
use super::status::refused;
use crate::planner::notes;
use millpool_alliance::fulfilment::{Job, JobStage};
use millpool_alliance::learning::indication::{BATCH_MIN, Blank, IndicatedPart, NoIndication, PriceBatch};
use millpool_alliance::order::QUANTITY_MAX;
use millpool_alliance::refusal::{text, within};
use millpool_alliance::registry::Size;
use millpool_alliance::{Booking, Caller, Refusal, State};
use millpool_proto::v1;
use std::cmp::Reverse;
use std::collections::BTreeSet;
use tonic::Status;

/// The range reaches this factor to either side of the estimate.
const RANGE_FACTOR: i64 = 2;
/// No accuracy of times is claimed with fewer parts or plants.
const MEASURED_PARTS_MIN: usize = 30;
const MEASURED_PLANTS_MIN: usize = 3;
const PARTS_SHOWN: usize = 100;

pub(super) async fn range(
    core: Core,
    _: Caller,
    request: v1::GetIndicationRequest,
) -> Result<v1::GetIndicationResponse, Status> {
    let view = core.read(None).await?;
    let response = indicate(&view.state.0, &request).map_err(|refusal| refused(&refusal))?;
    Ok(v1::GetIndicationResponse { header: Some(core.header(view.revision)), ..response })
}

fn indicate(state: &State, request: &v1::GetIndicationRequest) -> Result<v1::GetIndicationResponse, Refusal> {
    let quantity = i64::from(request.quantity);
    let v1::Size { x_mm, y_mm, z_mm } = request.size.unwrap_or_default();
    text("material", request.material.trim(), 1, 100)?;
    within("quantity", quantity, 1, QUANTITY_MAX)?;
    for (field, mm) in [("size.x_mm", x_mm), ("size.y_mm", y_mm), ("size.z_mm", z_mm)] {
        within(field, mm.into(), 1, 100_000)?;
    }

    let blank = Blank {
        material_ids: &state.material_ids(request.material.trim()),
        size: Size { x_mm, y_mm, z_mm },
        is_round: request.is_round,
        mass_g: Some(request.mass_g).filter(|mass_g| *mass_g > 0),
    };
    let estimate = match blank.estimate() {
        Ok(estimate) => estimate,
        Err(reason) => return Ok(without_range(reason)),
    };

    let material_fen = if request.with_material { estimate.material_fen } else { 0 };
    let piece_fen = state.indicated_fen(&estimate, quantity) / quantity + material_fen;
    Ok(v1::GetIndicationResponse {
        low_fen_per_piece: rounded_down(piece_fen / RANGE_FACTOR),
        high_fen_per_piece: -rounded_down(-piece_fen * RANGE_FACTOR),
        is_calibrated: state.price_factor_permille().is_some(),
        ..Default::default()
    })
}

fn without_range(reason: NoIndication) -> v1::GetIndicationResponse {
    let reason = match reason {
        NoIndication::Material => v1::NoIndication::Material,
        NoIndication::NotSolid => v1::NoIndication::NotSolid,
        NoIndication::TooLarge => v1::NoIndication::TooLarge,
    };
    v1::GetIndicationResponse { reason: reason.into(), ..Default::default() }
}

/// Rounds toward negative infinity, to two significant digits.
fn rounded_down(fen: i64) -> i64 {
    let step = 10_i64.pow(fen.abs().max(10).ilog10() - 1);
    fen - fen.rem_euclid(step)
}

pub(super) async fn accuracy(
    core: Core,
    _: Caller,
    _: v1::GetIndicationAccuracyRequest,
) -> Result<v1::GetIndicationAccuracyResponse, Status> {
    let view = core.read(None).await?;
    let state = &view.state.0;
    let mut parts: Vec<&IndicatedPart> = state.indicated_parts().collect();
    parts.sort_by_key(|part| Reverse(part.updated_at));

    let answers = parts.iter().flat_map(|part| &part.answer);
    Ok(v1::GetIndicationAccuracyResponse {
        header: Some(core.header(view.revision)),
        prices: summary(answers.map(|answer| error_permille(answer.indicated_fen, answer.fen)).collect()),
        times: time_errors(&parts),
        measured_parts: parts.iter().flat_map(|part| &part.measured).count() as u32,
        factor_permille: state.price_factor_permille().unwrap_or(0) as u32,
        collected: Some(shown_batch(state.price_batch())),
        needed: Some(shown_batch(BATCH_MIN)),
        parts: parts.into_iter().take(PARTS_SHOWN).map(shown_part).collect(),
    })
}

fn time_errors(parts: &[&IndicatedPart]) -> Option<v1::EstimateErrors> {
    let mut errors = Vec::new();
    let mut plants = BTreeSet::new();
    for part in parts {
        if let Some(lot) = &part.measured {
            errors.push(error_permille(part.estimated_ms, lot.piece_ms));
            plants.insert(&lot.plant);
        }
    }

    let is_enough = errors.len() >= MEASURED_PARTS_MIN && plants.len() >= MEASURED_PLANTS_MIN;
    summary(errors).filter(|_| is_enough)
}

/// The larger value over the smaller.
fn error_permille(estimate: i64, truth: i64) -> i64 {
    estimate.max(truth).saturating_mul(1000) / estimate.min(truth).max(1)
}

fn summary(mut errors: Vec<i64>) -> Option<v1::EstimateErrors> {
    errors.sort_unstable();
    let worst_permille = *errors.last()?;

    Some(v1::EstimateErrors {
        parts: errors.len() as u32,
        within_range: errors.partition_point(|error| *error <= RANGE_FACTOR * 1000) as u32,
        median_permille: errors[(errors.len() - 1) / 2].midpoint(errors[errors.len() / 2]),
        worst_permille,
    })
}

fn shown_batch(PriceBatch { prices, members, buyers }: PriceBatch) -> v1::PriceBatch {
    v1::PriceBatch { prices: prices as u32, members: members as u32, buyers: buyers as u32 }
}

fn shown_part(part: &IndicatedPart) -> v1::IndicatedPart {
    let mut shown = v1::IndicatedPart { estimated_ms: part.estimated_ms, ..Default::default() };
    if let Some(measured) = &part.measured {
        shown.booking_id = measured.lot.whole().to_string();
        shown.measured_ms = measured.piece_ms;
    }
    if let Some(answer) = &part.answer {
        shown.booking_id = answer.booking.to_string();
        shown.indicated_fen = answer.indicated_fen;
        shown.answered_fen = answer.fen;
        shown.answered_ms = answer.piece_ms;
    }
    shown
}

/// Why a job waits for review, if its times are the reason.
pub(super) fn review_note(state: &State, lot: &Booking, job: &Job) -> Option<v1::Note> {
    if job.stage != JobStage::Offered {
        return None;
    }

    let times = state.short_times(&lot.buyer, &lot.order)?;
    super::order::shown([notes::of_review(times)]).pop()
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_alliance::learning::indication::MeasuredLot;
    use millpool_alliance::{BookingId, PlantId};

    /// The errors of parts that were estimated at ten minutes, and took 1, 2, 3 and more minutes.
    fn errors_of(count: i64, plants: i64) -> Option<v1::EstimateErrors> {
        let part = |n: i64| IndicatedPart {
            key: n as u64,
            estimated_ms: 600_000,
            answer: None,
            measured: Some(MeasuredLot {
                lot: BookingId::numbered(n as u64),
                plant: PlantId::trusted(&format!("p{}", n % plants)),
                piece_ms: n * 60_000,
            }),
            is_counted: false,
            updated_at: 0,
        };
        let parts: Vec<IndicatedPart> = (1..=count).map(part).collect();
        time_errors(&Vec::from_iter(&parts))
    }

    #[test]
    fn times_have_an_accuracy_from_thirty_parts_at_three_plants() {
        assert_eq!(errors_of(29, 3), None);
        assert_eq!(errors_of(30, 2), None);

        let expected =
            v1::EstimateErrors { parts: 30, within_range: 16, median_permille: 2000, worst_permille: 10_000 };
        assert_eq!(errors_of(30, 3), Some(expected));
    }
}
