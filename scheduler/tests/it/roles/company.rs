//! A company's own people and tokens, its two sides, and its exit.

use crate::harness::*;
use crate::http::*;
use millpool_proto::v1;
use serde_json::{Value, json};

const DENIED: &str = "403 NOT_ALLOWED authorization";

fn rights(duty: &str, plant: &str) -> Value {
    json!({ "duties": [format!("DUTY_{duty}")], "plantId": plant })
}

impl Http {
    pub(super) async fn write(&self, rpc: &str, mut request: Value) -> Reply {
        request["requestId"] = fresh().into();
        self.rpc(rpc, request).await
    }

    pub(super) async fn issue(&self, duty: &str, plant: &str) -> String {
        let request =
            json!({ "name": format!("{duty}{plant}"), "rights": rights(duty, plant), "validDays": 1 });
        self.write("AccessService/CreateToken", request).await.ok()["token"].as_str().unwrap().to_owned()
    }

    pub(super) async fn has_access(&self) -> bool {
        self.rpc("AdminService/GetPolicy", json!({})).await.status == 200
    }
}

/// The alliance of `found_alliance`, reached through a follower if there is one.
pub struct Pool {
    pub cluster: Cluster,
    pub web: Http,
    pub operator: Http,
}

impl Pool {
    pub async fn start(nodes: usize) -> Pool {
        Pool::of(Cluster::with(nodes, &[("optimise-for-ms", "0")]).await).await
    }

    pub async fn of(mut cluster: Cluster) -> Pool {
        let follower = (cluster.leader().await + 1) % cluster.len();
        found_alliance(&cluster.operator(0)).await;
        let web = Http::of(&cluster, follower);
        Pool { operator: web.token("operator"), web, cluster }
    }

    /// Adds a person and signs them in.
    pub async fn hire(&self, by: &Http, mut person: Value) -> Http {
        person["name"] = person["login"].clone();
        by.write("PeopleService/InvitePerson", json!({ "person": person, "password": PASSWORD })).await.ok();
        self.web.session(&self.web.sign_in(person["login"].as_str().unwrap(), PASSWORD).await)
    }

    async fn owner(&self) -> Http {
        self.hire(&self.operator, json!({ "login": "owner", "role": "ROLE_MEMBER", "companyId": "acme" }))
            .await
    }

    pub async fn set_status(&self, member: &str, status: &str) -> Reply {
        let request = json!({ "account": { "kind": "ACCOUNT_KIND_MEMBER", "id": member }, "status": format!("COMPANY_STATUS_{status}") });
        self.operator.write("AccessService/SetCompanyStatus", request).await
    }

    async fn book_without(&self, plants: &[&str]) -> Value {
        let mut order = order_json();
        order["excludedPlants"] = json!(plants);
        self.web.token("buyer:bo").write("BookingService/Book", json!({ "order": order })).await.ok()["booking"].take()
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_machinist_sees_no_money_and_a_plant_limit_holds() {
    let pool = Pool::start(1).await;
    let mut capacity = pool.cluster.operator(0).capacity();
    capacity.put_plant(put_plant(plant("p-3", "acme", 0))).await.unwrap();
    capacity.put_machine(put_machine(mill("mill-4", "p-3"))).await.unwrap();
    pool.operator.write("FulfilmentService/ApplyPreset", json!({ "name": "recommended" })).await.ok();
    let (owner, booking) =
        (pool.owner().await, json!({ "bookingId": pool.book_without(&["p-2"]).await["id"] }));
    let floor = pool.hire(&owner, json!({ "login": "floor", "rights": rights("SHOP_FLOOR", "") })).await;
    for rpc in [
        "CapacityService/PutMachine",
        "BillingService/GetStatement",
        "BillingService/GetMachineIncome",
        "PeopleService/InvitePerson",
    ] {
        assert_eq!(floor.rpc(rpc, json!({})).await.refusal(), DENIED, "{rpc}");
    }
    assert_eq!(floor.get("/downloads/statement.csv").await.refusal(), DENIED);
    for (rpc, request) in
        [("CapacityService/ListMachines", &json!({})), ("FulfilmentService/GetFulfilment", &booking)]
    {
        let shown = [owner.rpc(rpc, request.clone()).await, floor.rpc(rpc, request.clone()).await];
        assert_eq!(shown.map(|reply| reply.ok().to_string().contains("Fen")), [true, false], "{rpc}");
    }
    let jobs = floor.rpc("FulfilmentService/ListJobs", json!({})).await.ok();
    let decline = json!({ "bookingId": booking["bookingId"], "subjectId": jobs["jobs"][0]["id"], "action": "ACTION_DECLINE_JOB", "text": "busy" });
    assert_eq!(floor.write("FulfilmentService/Act", decline.clone()).await.refusal(), DENIED);

    owner
        .write(
            "AccessService/EditPerson",
            json!({ "login": "floor", "rights": rights("ADMINISTRATOR", "p-3") }),
        )
        .await
        .ok();
    let down = |machine| json!({ "machineId": machine, "down": { "reason": "spindle" } });
    floor.write("ShopFloorService/ReportWork", down("mill-4")).await.ok();
    for (rpc, request) in [
        ("ShopFloorService/ReportWork", down("mill-1")),
        ("FulfilmentService/Act", decline),
        ("CapacityService/WithdrawOffer", json!({ "offerId": "o-mill-1" })),
        ("CapacityService/PutMachine", json!({ "machine": { "id": "mill-1", "plantId": "p-3" } })),
        ("PlantService/BlockTime", json!({ "machineIds": ["mill-4", "mill-1"] })),
        ("AccessService/EditPerson", json!({ "login": "floor", "rights": rights("ADMINISTRATOR", "") })),
        (
            "AccessService/CreateToken",
            json!({ "name": "all", "rights": rights("PLANNER", ""), "validDays": 1 }),
        ),
    ] {
        assert_eq!(floor.write(rpc, request).await.refusal(), "403 NOT_ALLOWED", "{rpc}");
    }
    assert!(floor.rpc("FulfilmentService/ListJobs", json!({})).await.ok()["jobs"].is_null());
    assert_eq!(floor.rpc("ShopFloorService/GetJob", booking).await.status, 404);
    let reset = json!({ "login": "owner", "action": "PERSON_ACTION_RESET" });
    for stranger in [floor, pool.web.token("member:beta"), pool.web.token("buyer:acme")] {
        assert_eq!(stranger.write("PeopleService/UpdatePerson", reset.clone()).await.status, 404);
        assert_ne!(
            stranger
                .rpc("JoinService/CreateJoinToken", json!({ "plantId": "p-1", "validS": 60 }))
                .await
                .status,
            200
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_administrator_runs_both_sides_through_a_follower() {
    let mut pool = Pool::start(3).await;
    let owner = pool.owner().await;
    for (role, company) in [("ROLE_OPERATOR", ""), ("ROLE_MEMBER", "beta"), ("ROLE_BUYER", "acme")] {
        let person = json!({ "login": "other", "name": "other", "role": role, "companyId": company, "rights": rights("ADMINISTRATOR", "") });
        assert_eq!(owner.write("PeopleService/InvitePerson", json!({ "person": person })).await.status, 403);
    }
    for (rpc, request) in [
        ("AccessService/RemovePerson", json!({ "login": "owner", "confirmLast": true })),
        ("AccessService/EditPerson", json!({ "login": "owner", "rights": rights("FINANCE", "") })),
        ("PeopleService/UpdatePerson", json!({ "login": "owner", "action": "PERSON_ACTION_DISABLE" })),
    ] {
        assert!(owner.write(rpc, request).await.refusal().ends_with("WRONG_STATUS"), "{rpc}");
    }

    let (buying, book) = (owner.with("millpool-side", "buyer"), json!({ "order": order_json() }));
    assert_eq!(buying.write("BookingService/Book", book.clone()).await.refusal(), DENIED);
    pool.operator
        .write("AccessService/LinkCompany", json!({ "memberId": "acme", "buyerId": "acme-buying" }))
        .await
        .ok();
    let deputy = pool.hire(&owner, json!({ "login": "deputy", "rights": rights("ADMINISTRATOR", "") })).await;
    assert_eq!(buying.write("BookingService/Book", book).await.ok()["booking"]["buyer"], "acme-buying");

    let script = pool.web.token(&deputy.issue("ADMINISTRATOR", "").await);
    let [derived, kept] = [script.issue("PLANNER", "").await, owner.issue("FINANCE", "").await]
        .map(|token| pool.web.token(&token));
    deputy.rpc("JoinService/CreateJoinToken", json!({ "plantId": "p-1", "validS": 60 })).await.ok();
    let removed = owner
        .write("AccessService/RemovePerson", json!({ "login": "deputy", "revokeTokens": true }))
        .await
        .ok();
    assert_eq!(removed["tokens"].as_array().unwrap().len(), 3);
    for (client, works) in [(deputy, false), (script, false), (derived, false), (kept, true)] {
        assert_eq!(client.has_access().await, works);
    }

    pool.set_status("beta", "LEAVING").await.ok();
    pool.cluster.agree().await;
    pool.cluster.operator(0).admin().take_snapshot(v1::TakeSnapshotRequest::default()).await.unwrap();
    pool.cluster.kill(0);
    pool.cluster.start_node(0);
    pool.cluster.agree().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn suspension_ends_all_access_and_an_exit_keeps_the_statement() {
    let pool = Pool::start(1).await;
    let owner = pool.owner().await;
    pool.operator
        .write("AccessService/LinkCompany", json!({ "memberId": "acme", "buyerId": "acme" }))
        .await
        .ok();
    let (erp, agent) = (pool.web.token(&owner.issue("PLANNER", "").await), pool.web.token("agent:p-1"));
    let booking = pool.book_without(&[]).await;
    assert_eq!(booking["assignments"][0]["plantId"], "p-1");
    let mut bookings = pool.cluster.client(0, "buyer:acme").booking();
    let mut watch = bookings.watch_bookings(v1::WatchBookingsRequest::default()).await.unwrap().into_inner();

    assert_eq!(pool.set_status("acme", "SUSPENDED").await.ok()["work"][0]["fate"], "WORK_FATE_MOVES");
    assert!(!owner.has_access().await && !erp.has_access().await && !agent.has_access().await);
    assert_eq!(pool.web.sign_in("owner", PASSWORD).await.refusal(), "403 DISABLED");
    let ended = async {
        while watch.message().await?.is_some() {}
        Ok::<_, tonic::Status>(())
    };
    assert_eq!(
        said(&tokio::time::timeout(PATIENCE, ended).await.unwrap().unwrap_err()).reason,
        "UNAUTHENTICATED"
    );
    assert_eq!(pool.book_without(&[]).await["assignments"][0]["plantId"], "p-2");
    eventually("the repair", async || {
        let moved = pool.cluster.operator(0).get(booking["id"].as_str()?).await.ok()?;
        (moved.assignments.first()?.plant_id == "p-2").then_some(())
    })
    .await;

    pool.set_status("acme", "LEAVING").await.ok();
    assert!(!owner.has_access().await && erp.has_access().await && agent.has_access().await);
    pool.set_status("acme", "LEFT").await.ok();
    assert!(!erp.has_access().await && !agent.has_access().await);
    let owner = pool.web.session(&pool.web.sign_in("owner", PASSWORD).await);
    assert_eq!(owner.get("/downloads/statement.html").await.status, 200);
    assert_eq!(owner.rpc("CapacityService/CreateOffer", json!({})).await.refusal(), DENIED);
}
