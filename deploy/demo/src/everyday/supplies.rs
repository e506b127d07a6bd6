//! The plants' price lists for material, outside steps and delivery. The prices are invented.

use crate::alliance::Alliance;
use futures::future::try_join_all;
use millpool_cli::client::{Client, ClientError};
use millpool_proto::v1::{PriceList, PutPriceListRequest, Supplies, SupplyRate};

/// A name, fen per kilogram, fen per piece, the minimum in fen, and the lead time in days.
type Row = (&'static str, i64, i64, i64, u32);

/// The groups at the end cover the other grades, at a higher price.
const MATERIALS: [Row; 12] = [
    ("45钢", 550, 0, 3000, 1),
    ("Q235", 480, 0, 3000, 1),
    ("40Cr", 640, 0, 3000, 2),
    ("42CrMo", 850, 0, 5000, 3),
    ("6061", 2800, 0, 5000, 1),
    ("7075", 4800, 0, 8000, 3),
    ("304", 2200, 0, 5000, 2),
    ("TC4", 32_000, 0, 50_000, 7),
    ("黄铜", 6200, 0, 8000, 3),
    ("钢", 1800, 0, 8000, 4),
    ("铝合金", 5000, 0, 8000, 4),
    ("不锈钢", 4000, 0, 8000, 4),
];
const OUTSIDE_STEPS: [Row; 5] = [
    ("热处理", 350, 0, 15_000, 2),
    ("调质", 250, 0, 15_000, 2),
    ("淬火", 400, 0, 15_000, 2),
    ("阳极氧化", 600, 150, 12_000, 2),
    ("发黑", 150, 0, 8000, 1),
];
const DELIVERY: Row = ("重庆主城区", 50, 0, 6000, 0);

/// Gives a price list to the visitor's plant and to two plants in three, and returns their number.
pub async fn offer(
    operator: &Client,
    alliance: &Alliance,
    visitor_plant: &str,
) -> Result<usize, ClientError> {
    let plants = alliance.plants.iter().zip(0_i64..);
    let requests = plants.filter(|(plant, number)| number % 3 != 2 || plant.id == visitor_plant).map(
        |(plant, number)| {
            operator.put_price_list(PutPriceListRequest {
                plant_id: plant.id.clone(),
                price_list: Some(price_list(94 + number % 5 * 3)),
                ..Default::default()
            })
        },
    );
    Ok(try_join_all(requests).await?.len())
}

/// The rates that a plant states in an answer, for the supplies that its list lacks.
pub fn unlisted_rates(unlisted: Supplies) -> PriceList {
    let material = SupplyRate { fen_per_kg: 3200, minimum_fen: 8000, lead_days: 2, ..Default::default() };
    let usual = price_list(100);

    PriceList {
        materials: unlisted.material.then_some(material).into_iter().collect(),
        delivery: usual.delivery.filter(|_| unlisted.delivery),
        ..usual
    }
}

/// The list at a percentage of the usual prices per kilogram, rounded to 10 fen.
fn price_list(percent: i64) -> PriceList {
    let rate = |(name, fen_per_kg, fen_per_piece, minimum_fen, lead_days): Row| SupplyRate {
        name: name.into(),
        fen_per_kg: (fen_per_kg * percent + 500) / 1000 * 10,
        fen_per_piece,
        minimum_fen,
        lead_days,
        ..Default::default()
    };
    PriceList {
        materials: MATERIALS.map(rate).into(),
        outside_steps: OUTSIDE_STEPS.map(rate).into(),
        delivery: Some(rate(DELIVERY)),
        ..Default::default()
    }
}
