//! The members that plan their own work: their first orders, new ones as the clock runs, and the closing check.

mod orders;

use crate::alliance::{Alliance, DAY_S};
use crate::checks::Fault;
use crate::clock::AllianceClock;
use crate::patience::PATIENCE;
use anyhow::{Context as _, ensure};
use futures::{StreamExt as _, TryStreamExt as _, stream};
use millpool_cli::client::{Client, ClientError, ErrorKind};
use millpool_proto::v1::{self, MachineClass};
use orders::{Shop, Style};
use std::time::{Duration, Instant};
use tokio::sync::watch;

/// Most plants that block time instead.
const BLOCKING_PLANTS: usize = 4;
/// How long before its material an order is known.
const NOTICE_S: i64 = 10 * DAY_S;
/// The pause between two planners' turns.
const PAUSE: Duration = Duration::from_millis(200);
/// Plants that enter their first orders together.
const AT_ONCE: usize = 20;
const STYLES: [Style; 6] =
    [Style::Routes, Style::Machining, Style::Reported, Style::Machining, Style::Machining, Style::Machining];

/// The plants that plan own orders. Every plant with a mill does, because the visitor works at one of them.
fn planning_plants(alliance: &Alliance) -> impl Iterator<Item = &v1::Plant> {
    let has_no_mill =
        |plant: &&v1::Plant| alliance.machines_of(&plant.id).all(|it| it.class() != MachineClass::Mill);
    let blocking: Vec<_> = alliance.plants.iter().filter(has_no_mill).take(BLOCKING_PLANTS).collect();
    alliance.plants.iter().filter(move |plant| !blocking.contains(plant))
}

/// The alliance without those plants' blocks.
pub fn without_blocks(mut alliance: Alliance) -> Alliance {
    let plants: Vec<String> = planning_plants(&alliance).map(|plant| plant.id.clone()).collect();
    for (machine, offer) in alliance.machines.iter().zip(&mut alliance.offers) {
        offer.except.retain(|_| !plants.contains(&machine.plant_id));
    }
    alliance
}

/// The id of a member's buyer account.
pub fn buyer_of(member: &str) -> String {
    format!("{member}-purchasing")
}

struct Planner {
    shop: Shop,
    client: Client,
    /// The orders whose material arrives before this have been entered.
    entered_until_s: i64,
}

/// The simulated planners of all those plants.
pub struct Planners {
    alliance: Alliance,
    planners: Vec<Planner>,
    /// Orders that were entered after the start.
    added: usize,
    /// The first top-up that was refused for good. A visitor can cause that, for example by deleting a group.
    pub refusal: Option<Fault>,
}

/// The own work of all plants that plan it.
#[derive(Default)]
pub struct Summary {
    /// How many plants plan their own work.
    pub plants: usize,
    /// The own orders that were added.
    pub added: usize,
    /// The sum of the plants' totals.
    pub totals: v1::OwnTotals,
    /// The next seven days of their machines, as the operator sees them.
    pub load: v1::WeekLoad,
}

impl Planners {
    /// Enters each plant's settings and first orders. `sign_in` returns a member's client.
    pub async fn set_up(
        operator: &Client,
        sign_in: impl AsyncFn(&str) -> anyhow::Result<Client>,
        alliance: &Alliance,
        visitor_member: &str,
    ) -> anyhow::Result<Self> {
        let entered_until_s = alliance.blueprint.start_s + NOTICE_S;
        let planners = planning_plants(alliance).enumerate().map(async |(n, plant)| {
            let member_id = plant.member_id.clone();
            let style = if member_id == visitor_member { Style::Routes } else { STYLES[n % STYLES.len()] };
            let shop = Shop { plant: plant.clone(), style, has_peak: member_id == visitor_member };
            let client = sign_in(&member_id).await?;

            if style == Style::Routes {
                operator
                    .link_company(v1::LinkCompanyRequest {
                        buyer_id: buyer_of(&member_id),
                        member_id,
                        ..Default::default()
                    })
                    .await?;
            }
            let (change, began) = (shop.first_change(alliance, entered_until_s), Instant::now());
            while !enter(&client, change.clone()).await? {
                ensure!(
                    began.elapsed() < PATIENCE,
                    "no draft of {} was applied within {PATIENCE:?}",
                    plant.id
                );
            }
            Ok(Planner { shop, client, entered_until_s })
        });
        let planners =
            stream::iter(planners).buffered(AT_ONCE).try_collect().await.context("entering own orders")?;
        Ok(Planners { alliance: alliance.clone(), planners, added: 0, refusal: None })
    }

    /// Enters new orders as they become known, until `stop` is set.
    pub async fn top_up(mut self, clock: AllianceClock, stop: watch::Receiver<bool>) -> Self {
        for turn in (0..self.planners.len()).cycle() {
            tokio::time::sleep(PAUSE).await;
            if *stop.borrow() {
                break;
            }
            let (planner, until_s) = (&mut self.planners[turn], clock.now_s() + NOTICE_S);
            let orders = planner.shop.orders(&self.alliance, planner.entered_until_s..until_s);
            let count = orders.len();
            if count > 0 {
                match enter(&planner.client, v1::OwnChange { orders, ..Default::default() }).await {
                    Ok(true) => self.added += count,
                    Ok(false) => continue,
                    Err(error) => {
                        _ = self
                            .refusal
                            .get_or_insert(Fault::new("a valid own order is accepted", error.to_string()))
                    }
                }
                planner.entered_until_s = until_s;
            }
        }
        self
    }

    /// The number of orders that have been entered at the start.
    pub fn first_orders(&self) -> usize {
        let until_s = self.alliance.blueprint.start_s + NOTICE_S;
        self.planners.iter().map(|it| it.shop.first_change(&self.alliance, until_s).orders.len()).sum()
    }

    /// The number of orders that the plants list now, without those that were reported as done.
    pub async fn listed_orders(&self) -> Result<usize, ClientError> {
        let mut count = 0;
        for planner in &self.planners {
            let request = v1::ListOwnOrdersRequest { includes_assumed_done: true, ..Default::default() };
            count += planner.client.list_own_orders(request).await?.total as usize;
        }
        Ok(count)
    }

    /// Reads and checks every plant's board, and the operator's view of the load.
    pub async fn review(&self, operator: &Client, faults: &mut Vec<Fault>) -> Result<Summary, ClientError> {
        let mut summary = Summary { plants: self.planners.len(), added: self.added, ..Summary::default() };
        for Planner { shop, client, .. } in &self.planners {
            let request =
                v1::GetPlanningBoardRequest { plant_id: shop.plant.id.clone(), ..Default::default() };
            let board = client.get_planning_board(request).await?;
            let totals = board.totals.unwrap_or_default();
            summary.totals.on_time += totals.on_time;
            summary.totals.late += totals.late;
            summary.totals.unplanned += totals.unplanned;
            faults.extend(board.machines.iter().filter_map(|row| clash(&row.bars)));
        }
        let load =
            operator.get_machine_load(v1::GetMachineLoadRequest { weeks: 1, ..Default::default() }).await?;
        for week in load.machines.iter().filter(|it| it.plans_own_work).flat_map(|it| &it.weeks) {
            summary.load.working_s += week.working_s;
            summary.load.own_s += week.own_s;
            summary.load.pool_s += week.pool_s;
        }
        if summary.load.own_s == 0 && summary.totals.on_time > 0 {
            faults.push(Fault::new("the operator sees the hours of own work", "the load has none"));
        }
        Ok(summary)
    }
}

/// Plans and applies a change. Returns false if it must be tried again, as after a failover or an outdated preview.
async fn enter(client: &Client, change: v1::OwnChange) -> Result<bool, ClientError> {
    let mut request = v1::PlanOwnWorkRequest { change: Some(change), ..Default::default() };
    let attempt = async {
        let draft_id = client.await_own_draft(&mut request, |_| {}).await?.id;
        client.apply_own_draft(v1::ApplyOwnDraftRequest { draft_id, package_number: 0 }).await
    };
    match attempt.await {
        Err(error)
            if matches!(error.kind, ErrorKind::Unavailable | ErrorKind::OutcomeUnknown)
                || ["REVISION_MISMATCH", "UNKNOWN_ID", "PLACEMENT_CONFLICT"].contains(&error.reason()) =>
        {
            Ok(false)
        }
        result => result.map(|_| true),
    }
}

/// An own step that is planned to start while its machine does other work.
fn clash(bars: &[v1::BoardBar]) -> Option<Fault> {
    bars.iter().filter(|bar| bar.is_own && !bar.running).find_map(|own| {
        let start_s = own.window?.start_s;
        let other = bars.iter().find(|bar| {
            *bar != own && bar.window.is_some_and(|it| (it.start_s..it.end_s).contains(&start_s))
        })?;
        Some(Fault::new("own work starts on a free machine", format!("{own:?} starts during {other:?}")))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_own_step_that_starts_during_other_work_is_a_fault() {
        let bar = |is_own, start_s, end_s| v1::BoardBar {
            is_own,
            window: Some(v1::Window { start_s, end_s }),
            ..Default::default()
        };
        for is_own in [false, true] {
            assert!(clash(&[bar(is_own, 0, 60), bar(true, 60, 120)]).is_none());
            assert!(clash(&[bar(is_own, 0, 61), bar(true, 60, 120)]).is_some());
        }
    }
}
