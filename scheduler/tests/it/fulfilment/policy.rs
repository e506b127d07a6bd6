//! Every alliance has the rules, and the operator changes only their settings.

use super::*;

async fn apply_preset(operator: &Http) {
    write(operator, "FulfilmentService/ApplyPreset", json!({ "name": "recommended" })).await.ok();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_started_without_init_has_the_recommended_rules() {
    let cluster = Cluster::start(1).await;
    let [operator, buyer, acme, ..] = found(&cluster, 0, 120).await;
    let rules = get_policy(&operator).await["fulfilment"].take();
    assert_eq!([&rules["enabled"], &rules["fairOutcomes"], &rules["adaptiveReserves"]], [true; 3]);
    assert_eq!([&rules["serviceLevelBp"], &rules["overtimeLimitFen"]], [9500, 50_000]);

    apply_preset(&operator).await;
    assert_eq!(get_policy(&operator).await["fulfilment"], rules);

    // An hour's work, started and finished at once.
    let booking = book(&buyer, &shaft(&["lathe"])).await;
    assert_eq!(number(&booking["promise"]["price"]["totalFen"]), 9000);
    make(&acme).await;
    assert_eq!(charges(&buyer).await, 1800, "the minimum is a fifth of the planned time");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_rules_cannot_be_turned_off() {
    let cluster = Cluster::start(1).await;
    let operator = Http::of(&cluster, 0).token("operator");
    let before = get_policy(&operator).await;

    for switch in ["enabled", "fairOutcomes", "adaptiveReserves"] {
        let reply = edit_policy(&operator, |policy| policy["fulfilment"][switch] = false.into()).await;
        assert_eq!(reply.refusal(), "400 INVALID_FIELD policy.fulfilment", "{switch}");
        assert!(reply.json()["message"].as_str().unwrap().contains("cannot be turned off"), "{reply:?}");
    }
    assert_eq!(get_policy(&operator).await, before);
}

#[tokio::test(flavor = "multi_thread")]
async fn omitted_settings_stay_and_the_preset_restores_the_recommended_ones() {
    let cluster = Cluster::start(1).await;
    let operator = Http::of(&cluster, 0).token("operator");
    let rules = async || get_policy(&operator).await["fulfilment"].take();
    let recommended = rules().await;

    let mut changed = recommended.clone();
    (changed["reviewS"], changed["overtimeLimitFen"]) = (60.into(), 700.into());
    edit_policy(&operator, |policy| policy["fulfilment"] = changed.clone()).await.ok();

    edit_policy(&operator, |policy| policy["fulfilment"] = Value::Null).await.ok();
    assert_eq!(rules().await, changed);
    for field in ["fairOutcomes", "adaptiveReserves", "overtimeLimitFen"] {
        edit_policy(&operator, |policy| policy["fulfilment"][field] = Value::Null).await.ok();
        assert_eq!(rules().await, changed, "{field}");
    }

    apply_preset(&operator).await;
    assert_eq!(rules().await, recommended);
}
