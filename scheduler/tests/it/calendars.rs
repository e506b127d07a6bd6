//! `PlantService` and standing offers on real coordinators.

use crate::harness::*;
use millpool_alliance::calendar::format_day;
use millpool_proto::v1::{self, ImportOutcome};

const HOUR: i64 = 3600;
const DAY: i64 = 24 * HOUR;

/// Today in Shanghai, in days since 1970-01-01.
fn today() -> i64 {
    (now_s() + 8 * HOUR) / DAY
}

/// An hour of a day in Shanghai, in seconds since the Unix epoch.
fn local(day: i64, hour: i64) -> i64 {
    day * DAY + (hour - 8) * HOUR
}

fn daily(start_hour: u32, end_hour: u32) -> v1::Shift {
    v1::Shift { weekdays: (1..=7).collect(), start_minute: start_hour * 60, end_minute: end_hour * 60 }
}

/// Members `acme` and `beta` with plants `p-1` and `p-2`, in the newest format.
async fn plants(cluster: &Cluster) {
    let mut capacity = cluster.operator(0).capacity();
    for (member, id) in [("acme", "p-1"), ("beta", "p-2")] {
        capacity.put_member(put_member(member)).await.unwrap();
        capacity.put_plant(put_plant(plant(id, member, 0))).await.unwrap();
    }
}

fn import(plant: &str, machines: Vec<v1::Machine>) -> v1::ImportMachinesRequest {
    let row = |machine| v1::ImportedMachine {
        machine: Some(machine),
        lend_plant_shifts: true,
        ..Default::default()
    };
    let machines = machines.into_iter().map(row).collect();
    v1::ImportMachinesRequest { request_id: fresh(), plant_id: plant.into(), machines, ..Default::default() }
}

async fn imported(client: &Client, request: v1::ImportMachinesRequest) -> Vec<v1::ImportResult> {
    client.plants().import_machines(request).await.unwrap().into_inner().results
}

async fn offers(client: &Client) -> Option<Vec<v1::Offer>> {
    Some(client.capacity().list_offers(v1::ListOffersRequest::default()).await.ok()?.into_inner().offers)
}

#[tokio::test(start_paused = true)]
async fn standing_offers_roll_on_after_failover_and_long_downtime() {
    let mut cluster = Cluster::simulated(3).await;
    plants(&cluster).await;
    let leader = cluster.leader().await;
    // A follower forwards every write.
    let acme = cluster.client((leader + 1) % 3, "member:acme");
    let holiday = today() + 210;
    let days = vec![v1::CalendarDay { date: format_day(holiday), works_as_weekday: 0, name: "休".into() }];
    let calendar =
        v1::Calendar { plant_id: "p-1".into(), shifts: vec![daily(8, 16)], days, ..Default::default() };
    let request =
        v1::PutCalendarRequest { request_id: fresh(), calendar: Some(calendar), ..Default::default() };
    acme.plants().put_calendar(request).await.unwrap();
    imported(&acme, import("p-1", vec![mill("m", "")])).await;
    let block = v1::BlockTimeRequest {
        request_id: fresh(),
        machine_ids: vec!["m".into()],
        windows: vec![v1::Window { start_s: local(holiday + 1, 0), end_s: local(holiday + 1, 10) }],
        ..Default::default()
    };
    acme.plants().block_time(block).await.unwrap();
    let other = v1::GetCalendarRequest { plant_id: "p-2".into(), consistency: None };
    assert_eq!(said(&acme.plants().get_calendar(other).await.unwrap_err()).reason, "UNKNOWN_ID");
    let moved = v1::Plant { time_zone: "UTC".into(), ..plant("p-1", "acme", 0) };
    assert_eq!(
        said(&acme.capacity().put_plant(put_plant(moved)).await.unwrap_err()).field,
        "plant.time_zone"
    );
    cluster.agree().await;
    for index in 0..3 {
        cluster.operator(index).admin().take_snapshot(v1::TakeSnapshotRequest::default()).await.unwrap();
    }

    // At twice the speed since 200 days ago, the clock is 200 days ahead. The old leader stays away.
    (0..3).for_each(|index| cluster.kill(index));
    cluster.set("clock-scale", "2");
    cluster.set("clock-epoch-ms", &((now_s() - 200 * DAY) * 1000).to_string());
    (0..3).filter(|index| *index != leader).for_each(|index| cluster.start_node(index));
    let leader = cluster.leader().await;
    let operator = cluster.operator(leader);
    let rolled =
        || async { offers(&operator).await.filter(|offers| offers[0].until_s > now_s() + 290 * DAY) };
    eventually("the offer to roll", rolled).await;
    let order = v1::Order {
        release_s: local(holiday, 0),
        due_s: local(holiday + 9, 0),
        ..order(vec![operation("a", 60)])
    };
    let request = v1::QuoteRequest { order: Some(order), ..Default::default() };
    let quote = cluster.client(leader, "buyer:bo").booking().quote(request).await.unwrap().into_inner();
    assert_eq!(quote.options[0].completes_at_s, local(holiday + 1, 11));
}

#[tokio::test(start_paused = true)]
async fn an_import_reports_every_refused_row_and_takes_a_thousand_good_ones() {
    let cluster = Cluster::simulated(1).await;
    plants(&cluster).await;
    let (acme, beta) = (cluster.client(0, "member:acme"), cluster.client(0, "member:beta"));
    let rows = vec![mill("NO ID", ""), mill("m", ""), v1::Machine { axes: 99, ..mill("n", "") }];
    let results = imported(&acme, import("p-1", rows)).await;
    assert_eq!(
        results.iter().map(|row| (row.outcome(), row.field.as_str())).collect::<Vec<_>>(),
        [
            (ImportOutcome::Refused, "machine.id"),
            (ImportOutcome::Created, ""),
            (ImportOutcome::Refused, "machine.axes")
        ]
    );
    imported(&acme, v1::ImportMachinesRequest { preview: true, ..import("p-1", vec![mill("m", "")]) }).await;
    assert_eq!(offers(&acme).await, Some(Vec::new()));

    let many = || (0..1000).map(|n| mill(&format!("machining-centre-{n}"), "")).collect();
    let first = import("p-1", many());
    for (request, outcome) in [
        (first.clone(), ImportOutcome::Created),
        (first, ImportOutcome::Created),
        (import("p-1", many()), ImportOutcome::Unchanged),
    ] {
        let results = imported(&acme, request).await;
        assert!(
            results.len() == 1000 && results.iter().all(|row| row.outcome() == outcome),
            "{:?}",
            results[0]
        );
    }
    let results = imported(&beta, import("p-2", vec![mill("machining-centre-7", "")])).await;
    assert_eq!(results[0].machine_id, "p-2-machining-centre-7");
    assert_eq!(offers(&beta).await.unwrap()[0].id, "imported");
    assert_eq!(offers(&acme).await.unwrap()[0].id, "machining-centre-0/imported");
}

#[tokio::test(start_paused = true)]
async fn a_quote_uses_the_time_that_needs_no_notice() {
    let cluster = Cluster::simulated(1).await;
    plants(&cluster).await;
    let mut capacity = cluster.operator(0).capacity();
    capacity.put_machine(put_machine(mill("m", "p-1"))).await.unwrap();
    let day = today() + 2;
    for (id, shift, notice_s) in [("days", daily(8, 16), 0), ("evenings", daily(16, 22), 10 * DAY as u32)] {
        let (id, machine_id, from_s) = (id.into(), "m".into(), local(day, 0));
        let offer = v1::Offer {
            id,
            machine_id,
            shifts: vec![shift],
            from_s,
            notice_s,
            standing: true,
            ..Default::default()
        };
        capacity.create_offer(create_offer(offer)).await.unwrap();
    }
    let bo = cluster.client(0, "buyer:bo");
    let lot = |hours: &[u32]| order(hours.iter().map(|hours| operation("a", hours * 60)).collect());
    let request = v1::QuoteRequest { order: Some(lot(&[5])), ..Default::default() };
    let quoted = bo.booking().quote(request).await.unwrap().into_inner().options.remove(0);
    assert!(quoted.completes_at_s == local(day, 13) && quoted.valid_until_s > now_s(), "{quoted:?}");
    assert_eq!(bo.book(lot(&[5])).await.completes_at_s, local(day, 13));
    assert_eq!(
        bo.book(lot(&[5, 5])).await.completes_at_s,
        local(day + 2, 13),
        "no step runs into an evening"
    );
    assert!(
        bo.book(lot(&[10])).await.completes_at_s > now_s() + 10 * DAY,
        "it needs an evening, and so its notice"
    );
}
