//! The overtime that some members offer after their last shift.

use crate::alliance::Alliance;
use futures::future::try_join_all;
use millpool_cli::client::{Client, ClientError};
use millpool_proto::v1::{CreateOfferRequest, Offer, OvertimeTerms, Shift};

const LENGTH_MINUTES: u32 = 120;
const PREMIUM_BP: u32 = 5000;
const NOTICE_S: u32 = 4 * 3600;

/// Offers overtime at the visitor's plant and at every third plant, and returns the number of machines.
pub async fn offer(
    operator: &Client,
    alliance: &Alliance,
    visitor_plant: &str,
) -> Result<usize, ClientError> {
    let plants: Vec<&str> =
        alliance.plants.iter().step_by(3).map(|plant| plant.id.as_str()).chain([visitor_plant]).collect();
    let requests = alliance
        .machines
        .iter()
        .zip(&alliance.offers)
        .filter(|(machine, _)| plants.contains(&machine.plant_id.as_str()))
        .filter_map(|(_, lent)| evenings(lent))
        .map(|offer| operator.create_offer(CreateOfferRequest { offer: Some(offer), ..Default::default() }));
    Ok(try_join_all(requests).await?.len())
}

/// The overtime after an offer's last shift; None if the machine runs round the clock.
fn evenings(lent: &Offer) -> Option<Offer> {
    let last = lent.shifts.last()?;
    let (start_minute, end_minute) = (last.end_minute, last.end_minute + LENGTH_MINUTES);
    (end_minute <= 24 * 60).then(|| Offer {
        id: format!("{}-ot", lent.machine_id),
        machine_id: lent.machine_id.clone(),
        shifts: vec![Shift { weekdays: last.weekdays.clone(), start_minute, end_minute }],
        standing: true,
        notice_s: NOTICE_S,
        overtime: Some(OvertimeTerms { premium_bp: PREMIUM_BP, for_own_orders: false }),
        ..Default::default()
    })
}
