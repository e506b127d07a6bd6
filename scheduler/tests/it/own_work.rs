//! Members' own orders through the API and the CLI.

mod catch_up;
mod command_line;
mod drafts;
mod large;
mod mornings;
mod privacy;
mod purchases;
mod shop_floor;
mod sync;

use crate::harness::*;
use millpool_cli::client::{Client as Api, ClientError};
use millpool_proto::v1::{self, OwnDraftStatus, OwnOrderStatus, OwnStepStatus};

const HOUR: i64 = 3600;

/// The alliance of `found_alliance`, seen by `acme` through a follower if there is one.
struct Shop {
    cluster: Cluster,
    node: usize,
    api: Api,
    /// The release of its orders: tomorrow, so that nothing starts or freezes during a test.
    start: i64,
}

impl Shop {
    async fn of(mut cluster: Cluster) -> Shop {
        let node = (cluster.leader().await + 1) % cluster.len();
        let operator = cluster.operator(node);
        found_alliance(&operator).await;
        // A purchase's material travels in working time, which would make its date depend on the day of the test.
        change_policy(&operator, |policy| policy.fulfilment.as_mut().unwrap().material_transit_s = 0).await;

        Shop { api: cluster.client(node, "member:acme").library(), cluster, node, start: minutes(24 * 60) }
    }

    async fn simulated(nodes: usize) -> Shop {
        Shop::of(Cluster::simulated(nodes).await).await
    }

    fn caller(&self, token: &str) -> Api {
        self.cluster.client(self.node, token).library()
    }

    fn hour(&self, hours: i64) -> i64 {
        self.start + hours * HOUR
    }

    /// Ten pieces at `p-1`. Each step is a machine and its hours.
    fn order(&self, reference: &str, due_hour: i64, steps: &[(&str, u32)]) -> v1::OwnOrder {
        let step = |(machine, hours): &(&str, u32)| v1::OwnStep {
            choices: vec![v1::OwnChoice { name: (*machine).into(), ..Default::default() }],
            cycle_ms: hours * 360_000,
            ..Default::default()
        };
        v1::OwnOrder {
            reference: reference.into(),
            plant_id: "p-1".into(),
            quantity: 10,
            release_s: self.start,
            due_s: self.hour(due_hour),
            steps: steps.iter().map(step).collect(),
            ..Default::default()
        }
    }

    async fn link_buyer(&self) {
        let request = v1::LinkCompanyRequest {
            member_id: "acme".into(),
            buyer_id: "acme-buying".into(),
            ..Default::default()
        };
        self.caller("operator").link_company(request).await.unwrap();
    }

    /// Kills the leader, and restarts it once another leads.
    async fn fail_over(&mut self, leader: usize) {
        self.cluster.kill(leader);
        self.cluster.leader().await;
        self.cluster.start_node(leader);
        self.cluster.agree().await;
    }
}

fn adding(orders: impl Into<Vec<v1::OwnOrder>>) -> v1::OwnChange {
    v1::OwnChange { orders: orders.into(), ..Default::default() }
}

fn removing(reference: &str) -> v1::OwnChange {
    v1::OwnChange { remove: vec![reference.into()], ..Default::default() }
}

fn pinning(reference: &str, machine: &str, start_s: i64) -> v1::OwnChange {
    let pin = v1::OwnPin {
        reference: reference.into(),
        step: 0,
        machine: machine.into(),
        start_s,
        adds_machine: false,
    };
    v1::OwnChange { pins: vec![pin], ..Default::default() }
}

fn after(other: &str, order: v1::OwnOrder) -> v1::OwnOrder {
    v1::OwnOrder { links: vec![v1::OwnLink { reference: other.into(), ..Default::default() }], ..order }
}

fn machine(name: &str, plant: &str) -> v1::OwnMachine {
    let always = v1::Shift { weekdays: (1..=7).collect(), start_minute: 0, end_minute: 1440 };
    v1::OwnMachine { name: name.into(), plant_id: plant.into(), shifts: vec![always], ..Default::default() }
}

fn planning(change: v1::OwnChange) -> v1::PlanOwnWorkRequest {
    v1::PlanOwnWorkRequest { draft_id: fresh(), change: Some(change), ..Default::default() }
}

async fn plan(api: &Api, change: v1::OwnChange) -> Result<v1::OwnDraft, ClientError> {
    api.await_own_draft(&mut planning(change), |_| {}).await
}

/// Applies a draft, and returns its revision.
async fn apply(api: &Api, draft: &v1::OwnDraft) -> Result<u64, ClientError> {
    Ok(api
        .apply_own_draft(v1::ApplyOwnDraftRequest { draft_id: draft.id.clone(), package_number: 0 })
        .await?
        .header
        .unwrap()
        .revision)
}

async fn commit(api: &Api, change: v1::OwnChange) -> v1::OwnDraft {
    let draft = plan(api, change).await.unwrap();
    apply(api, &draft).await.unwrap();
    draft
}

async fn find(api: &Api, reference: &str) -> Result<v1::GetOwnOrderResponse, ClientError> {
    api.get_own_order(v1::GetOwnOrderRequest { reference: reference.into(), consistency: None }).await
}

async fn view(api: &Api, reference: &str) -> v1::OwnOrderView {
    find(api, reference).await.unwrap().order.unwrap()
}

async fn references(api: &Api) -> Vec<String> {
    let all = api.all_own_orders(Default::default()).await.unwrap();
    all.into_iter().map(|view| view.order.unwrap().reference).collect()
}

async fn board(api: &Api, plant: &str) -> Result<v1::GetPlanningBoardResponse, ClientError> {
    api.get_planning_board(v1::GetPlanningBoardRequest { plant_id: plant.into(), ..Default::default() }).await
}

fn wanted(reference: &str) -> v1::OwnPurchase {
    let v1::Order { material, size, mass_g, .. } = order(Vec::new());
    v1::OwnPurchase { reference: reference.into(), material, size, mass_g, ..Default::default() }
}

/// The request that books the soonest option of a quote.
async fn quoted(api: &Api, purchase: v1::OwnPurchase) -> Result<v1::BuyOwnOrderRequest, ClientError> {
    let quote = api.quote_own_order(v1::QuoteOwnOrderRequest { purchase: Some(purchase.clone()) }).await?;
    Ok(v1::BuyOwnOrderRequest {
        request_id: fresh(),
        purchase: Some(v1::OwnPurchase { from_step: quote.from_step, ..purchase }),
        order: quote.order,
        option: quote.options.into_iter().next(),
        commercial_terms: quote.commercial_terms,
    })
}

/// The reason and the field of a refusal.
#[track_caller]
fn refusal<T: std::fmt::Debug>(result: Result<T, ClientError>) -> String {
    let error = result.unwrap_err();
    format!("{} {}", error.reason(), error.metadata("field").unwrap_or_default()).trim().to_owned()
}
