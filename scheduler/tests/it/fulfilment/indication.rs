//! Price indications and short times through the API.

use super::*;
use millpool_parts::step;
use std::collections::HashMap;
use std::path::Path;

/// Asks about ten pieces from an aluminium cube of 100 mm, with some fields changed.
async fn indicate(buyer: &Http, changes: Value) -> Reply {
    let mut request = json!({ "material": "6061-T6", "quantity": 10, "size": cube(100) });
    request.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
    buyer.rpc("IndicationService/GetIndication", request).await
}

fn cube(mm: u32) -> Value {
    json!({ "xMm": mm, "yMm": mm, "zMm": mm })
}

fn range_fen(reply: &Reply) -> [i64; 2] {
    ["lowFenPerPiece", "highFenPerPiece"].map(|field| number(&reply.ok()[field]))
}

#[tokio::test]
async fn a_range_follows_the_blank_the_material_and_the_quantity() {
    let mut cluster = Cluster::start(1).await;
    let leader = cluster.leader().await;
    let [_, buyer, ..] = found(&cluster, leader, 90).await;

    for (changes, yuan) in [
        (json!({}), [69, 280]),
        (json!({ "quantity": 1 }), [320, 1400]),
        (json!({ "quantity": 1000 }), [40, 170]),
        (json!({ "material": "304不锈钢" }), [140, 600]),
        (json!({ "withMaterial": true }), [100, 440]),
        (json!({ "isRound": true }), [58, 240]),
        (json!({ "material": "TC4", "quantity": 1_000_000, "size": cube(1000) }), [20_000, 81_000]),
    ] {
        assert_eq!(range_fen(&indicate(&buyer, changes.clone()).await), yuan.map(|it| it * 100), "{changes}");
    }

    for (changes, reason) in [
        (json!({ "material": "橡木" }), "NO_INDICATION_MATERIAL"),
        (json!({ "massG": 900 }), "NO_INDICATION_NOT_SOLID"),
        (json!({ "size": cube(100_000) }), "NO_INDICATION_TOO_LARGE"),
    ] {
        let reply = indicate(&buyer, changes).await;
        assert_eq!((&reply.ok()["reason"], range_fen(&reply)), (&json!(reason), [0, 0]));
    }

    assert_eq!(indicate(&buyer, json!({ "quantity": 0 })).await.refusal(), "400 INVALID_FIELD quantity");
    assert_eq!(indicate(&buyer, json!({ "size": {} })).await.refusal(), "400 INVALID_FIELD size.x_mm");
}

#[tokio::test]
async fn a_short_time_is_questioned_and_reviewed_until_it_is_measured() {
    let mut cluster = Cluster::start(1).await;
    let leader = cluster.leader().await;
    let [operator, buyer, _, beta, _] = found(&cluster, leader, 90).await;
    let model = buyer.post("/drawings?name=a.stp", "application/octet-stream", "ISO-10303-21;").await.ok();
    let mut order = shaft(&["mill"]);
    order["material"] = "aluminium".into();
    order["size"] = cube(100);
    order["massG"] = 2700.into();
    order["details"] = json!({ "drawings": [model] });

    let warning = "You entered 360 s a piece, but a part of this size takes roughly 41 min";
    let quote = buyer.rpc("BookingService/Quote", json!({ "order": order })).await.ok();
    assert!(quote["notes"].to_string().contains(warning), "{quote}");
    let basket = json!({ "basket": { "lines": [{ "order": order }] } });
    let priced = buyer.rpc("QuotationService/PriceBasket", basket).await.ok();
    assert!(priced.to_string().contains(warning), "{priced}");

    let booking = book(&buyer, &order).await;
    let job = todo(&beta, "REVIEW_JOB").await["job"].take();
    assert_eq!(job["reviewNote"]["code"], "TIMES_BELOW_ESTIMATE");
    assert!(number(&booking["assignments"][0]["startS"]) + 60 >= number(&job["freeDeclineUntilS"]));

    answer(&beta, "REVIEW_JOB", "ACCEPT_JOB", json!({})).await.ok();
    make(&beta).await;
    let usage = json!({ "bookingId": ID, "runS": 4000, "reason": "log book" });
    write(&beta, "BillingService/CorrectUsage", usage).await.ok();

    let repeat = buyer.rpc("BookingService/Quote", json!({ "order": order })).await.ok().to_string();
    assert!(!repeat.contains(warning), "{repeat}");
    assert!(repeat.contains("REVIEW_PENDING"), "the dates reveal no buyer's record: {repeat}");

    let rpc = "IndicationService/GetIndicationAccuracy";
    let parts = json!([{ "bookingId": ID, "estimatedMs": "2430000", "measuredMs": "400000" }]);
    assert_eq!(operator.rpc(rpc, json!({})).await.ok()["parts"], parts);
    for party in [&buyer, &beta] {
        assert_eq!(party.rpc(rpc, json!({})).await.status, 403);
    }
}

/// The request for a row of `truth.csv`.
fn public_request(folder: &Path, row: &HashMap<String, String>) -> Value {
    let bytes = std::fs::read(folder.join(&row["file"])).unwrap();
    let model = step::measure(&millpool_parts::File::new(&row["file"], bytes), &mut |_| ()).unwrap();
    let [x, y, z] = model.stock(step::ALLOWANCE_MM).size_mm.map(|mm| mm as u32);

    json!({
        "material": row["material"],
        "quantity": row["quantity"],
        "size": { "xMm": x, "yMm": y, "zMm": z },
        "isRound": model.round,
        "withMaterial": true,
    })
}

/// Checks ratios of listed over indicated prices against the targets.
fn assert_accurate(what: &str, ratios: &[f64]) {
    let mut errors: Vec<f64> = ratios.iter().map(|ratio| ratio.max(ratio.recip())).collect();
    errors.sort_by(f64::total_cmp);

    let median = errors[errors.len() / 2];
    let within = errors.partition_point(|error| *error <= 2.0);
    let worst = errors[errors.len() - 1];
    println!("{what}: median error {median:.2}, {within} of {} within 2, worst {worst:.2}", errors.len());
    assert!(median <= 1.5 && within * 5 >= errors.len() * 4 && worst <= 3.0, "{what}: {errors:?}");
}

#[tokio::test]
#[ignore = "needs public data: make conformance"]
async fn conformance_of_indications_with_public_prices() {
    let data = std::env::var("MILLPOOL_DATA").expect("run `make conformance DATA=DIR`");
    let folder = Path::new(&data).join("estimates");
    let mut cluster = Cluster::start(1).await;
    let leader = cluster.leader().await;
    let [_, buyer, ..] = found(&cluster, leader, 90).await;

    let mut ratios = Vec::new();
    for row in csv::Reader::from_path(folder.join("truth.csv")).unwrap().deserialize() {
        let row: HashMap<String, String> = row.unwrap();
        if row["source"] == "roboto" {
            let [low, high] = range_fen(&indicate(&buyer, public_request(&folder, &row)).await);
            ratios.push(row["truth"].parse::<f64>().unwrap() * 100.0 / ((low * high) as f64).sqrt());
        }
    }
    assert_accurate("As shown", &ratios);

    ratios.sort_by(f64::total_cmp);
    let left_out = |k: usize| {
        let others = [&ratios[..k], &ratios[k + 1..]].concat();
        ratios[k] / others[(others.len() - 1) / 2].midpoint(others[others.len() / 2])
    };
    assert_accurate("Scaled by the other parts", &Vec::from_iter((0..ratios.len()).map(left_out)));
}
