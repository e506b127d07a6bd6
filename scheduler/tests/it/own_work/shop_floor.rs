//! One dispatch list for both kinds of work, and machines that have only a name.

use super::*;
use crate::agents::{Agent, finished, started};
use std::time::Duration;

fn ids(list: &v1::DispatchList) -> Vec<&str> {
    list.items.iter().map(|item| item.booking_id.as_str()).collect()
}

#[tokio::test(start_paused = true)]
async fn an_agent_gets_and_reports_own_work_beside_pool_work() {
    let shop = Shop::simulated(1).await;
    let (api, buyer) = (&shop.api, shop.caller("buyer:bo"));
    let pool = v1::Order {
        excluded_plants: vec!["p-2".into()],
        release_s: shop.hour(50),
        ..order(vec![operation("a", 60)])
    };
    for hold_s in [0, 600] {
        buyer
            .book(v1::BookRequest { order: Some(pool.clone()), hold_s, ..Default::default() })
            .await
            .unwrap();
    }
    let mut agent = Agent::attach(&shop.cluster.client(0, "agent:p-1"), "p-1", "a", "box").await.unwrap();
    assert_eq!(ids(&agent.dispatch().await), ["b000001"]);
    let plants = vec![v1::OwnPlant { plant_id: "p-1".into(), reports_progress: true }];
    let own = v1::OwnOrder { note: "deburr".into(), ..shop.order("a", 48, &[("mill-1", 1)]) };
    commit(api, v1::OwnChange { plants, ..adding([own]) }).await;
    // A heartbeat would bring the list after five seconds.
    let next = async |agent: &mut Agent| {
        tokio::time::timeout(Duration::from_secs(1), agent.dispatch()).await.unwrap()
    };
    assert_eq!(ids(&next(&mut agent).await), ["w000001", "b000001"]);

    let request = v1::GetDispatchListRequest { plant_id: "p-1".into(), consistency: None };
    let jobs = api.get_dispatch_list(request.clone()).await.unwrap().jobs;
    assert_eq!((jobs.len(), &*jobs[1].order.clone().unwrap().details.unwrap().note), (2, "deburr"));
    assert_eq!(
        ids(&shop.caller("operator").get_dispatch_list(request).await.unwrap().list.unwrap()),
        ["b000001"]
    );
    let bars = board(api, "p-1").await.unwrap().machines.into_iter().flat_map(|row| row.bars);
    // The pool's job is still provisional, so the plant does not see its reference.
    assert_eq!(Vec::from_iter(bars.map(|bar| bar.id + &bar.reference)), ["w000001a", "b000001", ""]);
    let session = v1::OpenSessionRequest { booking_id: "w000001".into(), ..Default::default() };
    assert_eq!(refusal(buyer.open_session(session).await), "INVALID_FIELD booking_id");

    agent.report(vec![started(1, "mill-1", "w000001", 0)]).await;
    assert_eq!(agent.applied().await.refused, []);
    assert!(next(&mut agent).await.items[0].running);
    let mut finish = finished(2, "mill-1", "w000001", 0);
    if let Some(v1::agent_event::What::OperationFinished(finished)) = &mut finish.what {
        finished.set_count_source(v1::CountSource::Measured);
    }
    agent.report(vec![finish, started(3, "mill-1", "w000002", 0)]).await;
    assert_eq!(Vec::from_iter(agent.applied().await.refused.iter().map(|it| it.seq)), [3]);
    assert_eq!(ids(&next(&mut agent).await), ["b000001"]);
    assert_eq!(view(api, "a").await.status(), OwnOrderStatus::Done);

    let request = v1::GetJobRequest { booking_id: "w000001".into(), ..Default::default() };
    let job = api.get_job(request).await.unwrap().job.unwrap();
    assert_eq!(job.assignments[0].count_source(), v1::CountSource::Measured);
}

#[tokio::test(start_paused = true)]
async fn a_machine_with_only_a_name_is_private_until_it_is_described() {
    let shop = Shop::simulated(1).await;
    let (api, operator, buyer) = (&shop.api, shop.caller("operator"), shop.caller("buyer:bo"));
    operator
        .apply_preset(v1::ApplyPresetRequest { name: "recommended".into(), ..Default::default() })
        .await
        .unwrap();
    commit(
        api,
        v1::OwnChange {
            machines: vec![machine("saw", "p-1")],
            ..adding([shop.order("a", 48, &[("saw", 1)])])
        },
    )
    .await;
    let machines = async |api: &Api| api.list_machines(Default::default()).await.unwrap().machines;
    assert_eq!([machines(&buyer).await.len(), machines(&shop.caller("member:beta")).await.len()], [3, 3]);
    let saw = machines(api).await.pop().unwrap();
    assert_eq!(api.get_plan(Default::default()).await.unwrap().rows.len(), 3);
    assert_eq!(api.get_machine_income(Default::default()).await.unwrap().machines[2].own_utilisation_bp, 0);
    tokio::time::sleep(Duration::from_secs(2)).await;
    assert_eq!(operator.get_indicators(Default::default()).await.unwrap().indicators[0].machines, 3);

    let lend = || api.create_offer(create_offer(offer("o", &saw.id, minutes(0), minutes(9000))));
    assert_eq!(refusal(lend().await), "INVALID_FIELD offer.machine_id");
    api.put_machine(v1::PutMachineRequest {
        expected_revision: saw.revision,
        ..put_machine(mill(&saw.id, "p-1"))
    })
    .await
    .unwrap();
    lend().await.unwrap();
    assert_eq!(machines(&buyer).await.len(), 4);
    assert_eq!(view(api, "a").await.steps[0].machine_id, saw.id);
}

#[tokio::test(start_paused = true)]
async fn a_machine_list_describes_the_machine_of_that_name_instead_of_adding_a_second() {
    let shop = Shop::simulated(1).await;
    commit(&shop.api, v1::OwnChange { machines: vec![machine("VMC", "p-1")], ..Default::default() }).await;
    let row = v1::ImportedMachine { machine: Some(mill("vmc", "p-1")), ..Default::default() };
    let request =
        v1::ImportMachinesRequest { plant_id: "p-1".into(), machines: vec![row], ..Default::default() };
    for outcome in [v1::ImportOutcome::Updated, v1::ImportOutcome::Unchanged] {
        let result = &shop.api.import_machines(request.clone()).await.unwrap().results[0];
        assert_eq!((&*result.machine_id, result.outcome()), ("p-1-m003", outcome));
    }
}
