//! The operator: registers the alliance, and then hands leadership over, takes snapshots, adds and removes nodes, and
//! changes for how long what is over is known, while everything else breaks.

use crate::buyer::{MACHINES, client, options};
use crate::history::{Answer, Call};
use crate::node::member;
use crate::plant::PLANTS;
use crate::world::{Shared, clock};
use millpool_alliance::ledger::Month;
use millpool_cli::client::{Client, ClientError};
use millpool_proto::v1;
use rand::rngs::StdRng;
use rand::{RngExt as _, SeedableRng as _};
use std::time::Duration;

/// Pause between two acts, on average.
const PAUSE_MS: u64 = 1500;
/// How long the operator lets what is over be known, seconds; 0 is for ever.
const HISTORIES_KEPT_S: [u32; 4] = [0, 60, 60, 1800];
/// Fewest voters that the operator leaves.
const VOTERS_MIN: usize = 3;

struct Operator {
    world: Shared,
    client: Client,
    random: StdRng,
    /// Nodes that vote, by index, as the operator believes.
    members: Vec<usize>,
    /// The next node that has never been a member.
    spare: usize,
}

/// Registers the alliance, and then acts until the faults are over.
pub async fn run(world: Shared, seed: u64) -> turmoil::Result {
    let (first, nodes) = (world.borrow().first, world.borrow().nodes.len());
    let client = client(options("operator:op", seed), nodes, 0)?;
    let random = StdRng::seed_from_u64(seed);
    let members = (0..first).collect();
    let mut operator = Operator { world, client, random, members, spare: first };
    operator.found().await?;
    operator.world.borrow_mut().founded = true;
    while !operator.world.borrow().healed {
        let pause = operator.random.random_range(0..2 * PAUSE_MS);
        tokio::time::sleep(Duration::from_millis(pause)).await;
        operator.act(nodes > first).await;
    }
    Ok(())
}

impl Operator {
    /// Two plants with mills between them.
    async fn found(&mut self) -> Result<(), ClientError> {
        for (member, plant, east_m) in [("acme", PLANTS[0], 0), ("beta", PLANTS[1], 10_000)] {
            let member = v1::Member { id: member.into(), name: member.into(), revision: 0 };
            let plant = v1::Plant {
                id: plant.into(),
                member_id: member.id.clone(),
                name: plant.into(),
                time_zone: "Asia/Shanghai".into(),
                east_m,
                grid_region: "CN-CQ".into(),
                ..Default::default()
            };
            let request = v1::PutMemberRequest { member: Some(member), ..Default::default() };
            self.client.put_member(request).await?;
            let request = v1::PutPlantRequest { plant: Some(plant), ..Default::default() };
            self.client.put_plant(request).await?;
        }
        for machine in 0..MACHINES {
            let id = name(machine);
            let request = v1::PutMachineRequest { machine: Some(mill(&id, machine)), ..Default::default() };
            self.client.put_machine(request).await?;
            let request = v1::CreateOfferRequest { offer: Some(self.hours(&id)), ..Default::default() };
            self.client.create_offer(request).await?;
        }
        Ok(())
    }

    async fn act(&mut self, changes_members: bool) {
        let act = self.random.random_range(0..if changes_members { 7 } else { 5 });
        let what = match act {
            0 | 1 => {
                let request = v1::TransferLeaderRequest { node_id: 0 };
                self.client.transfer_leader(request).await.map(|_| "leadership is transferred".to_owned())
            }
            2 => {
                let request = v1::TakeSnapshotRequest {};
                self.client.take_snapshot(request).await.map(|_| "a snapshot is taken".to_owned())
            }
            3 => self.lend_more().await,
            4 => self.forget().await,
            5 => self.add().await,
            _ => self.remove().await,
        };
        if act < 3 {
            self.keep_books(act == 2).await;
        }
        let told = what.unwrap_or_else(|error| format!("the operator's action failed: {error}"));
        self.world.borrow_mut().tell(turmoil::elapsed(), told);
    }

    /// Records a payment whose reference may be a repeated one, or closes the month. The replay audits what came of it.
    async fn keep_books(&mut self, closes: bool) {
        let (request_id, began) = (self.client.fresh_request_id(), turmoil::elapsed());
        let answered = if closes {
            let month = Month::of(clock::now_s(self.world.borrow().scale), 8 * 3600).to_string();
            let request = v1::CloseMonthRequest { request_id: request_id.clone(), month, early: true };
            self.client.close_month(request).await.map(|answer| answer.header)
        } else {
            let request = v1::RecordPaymentRequest {
                request_id: request_id.clone(),
                account: Some(v1::Account { kind: v1::AccountKind::Member.into(), id: "acme".into() }),
                amount_fen: 10_000,
                confirmed: true,
                reference: self.random.random_range(0..4).to_string(),
                ..Default::default()
            };
            self.client.record_payment(request).await.map(|answer| answer.header)
        };
        self.note(request_id, began, &answered);
    }

    /// A machine more, and its hours.
    async fn lend_more(&mut self) -> Result<String, ClientError> {
        let id = format!("more-{}", self.random.random::<u32>());
        let request_id = self.client.fresh_request_id();
        let machine = Some(mill(&id, self.random.random_range(0..2)));
        let request = v1::PutMachineRequest { request_id: request_id.clone(), machine, ..Default::default() };
        let began = turmoil::elapsed();
        let answered = self.client.put_machine(request).await.map(|answer| answer.header);
        self.note(request_id, began, &answered);
        answered?;
        let request_id = self.client.fresh_request_id();
        let request = v1::CreateOfferRequest {
            request_id: request_id.clone(),
            offer: Some(self.hours(&id)),
            confirmed: false,
        };
        let began = turmoil::elapsed();
        let answered = self.client.create_offer(request).await.map(|answer| answer.header);
        self.note(request_id, began, &answered);
        answered?;
        self.administer(&id).await.map(|what| format!("{id} is lent, and {what}"))
    }

    /// One of the rarer changes to the registry.
    async fn administer(&mut self, machine: &str) -> Result<&'static str, ClientError> {
        let (client, request_id, began) = (&self.client, self.client.fresh_request_id(), turmoil::elapsed());
        let id = request_id.clone();
        let (what, answered) = match self.random.random_range(0..4) {
            0 => {
                let (machine_ids, windows) =
                    (vec![machine.to_owned()], self.hours(machine).windows.split_off(3));
                let request =
                    v1::BlockTimeRequest { request_id: id, machine_ids, windows, ..Default::default() };
                ("two of its days are blocked", client.block_time(request).await.map(|answer| answer.header))
            }
            1 => {
                let plant = v1::GetCalendarRequest { plant_id: PLANTS[0].into(), consistency: None };
                let mut calendar = client.get_calendar(plant).await?.calendar.unwrap_or_default();
                calendar.days = vec![v1::CalendarDay {
                    date: "2040-10-01".into(),
                    works_as_weekday: 0,
                    name: machine.into(),
                }];
                let (expected_revision, calendar) = (calendar.revision, Some(calendar));
                let request = v1::PutCalendarRequest {
                    request_id: id,
                    calendar,
                    expected_revision,
                    ..Default::default()
                };
                ("a holiday is set", client.put_calendar(request).await.map(|answer| answer.header))
            }
            2 => {
                let mut catalogue =
                    client.get_catalogue(Default::default()).await?.catalogue.unwrap_or_default();
                catalogue.classes.push(v1::CatalogueEntry { id: machine.into(), ..Default::default() });
                let (expected_revision, catalogue) = (catalogue.revision, Some(catalogue));
                let request = v1::PutCatalogueRequest { request_id: id, catalogue, expected_revision };
                ("a class is added", client.put_catalogue(request).await.map(|answer| answer.header))
            }
            _ => {
                let buyer = Some(v1::Buyer { id: machine.into(), name: machine.into() });
                (
                    "a buyer is named",
                    client
                        .put_buyer(v1::PutBuyerRequest { request_id: id, buyer })
                        .await
                        .map(|answer| answer.header),
                )
            }
        };
        self.note(request_id, began, &answered);
        answered.map(|_| what)
    }

    /// An offer of a machine for five days, ten hours each.
    fn hours(&self, machine: &str) -> v1::Offer {
        let now_s = clock::now_s(self.world.borrow().scale) / 60 * 60;
        let day =
            |day: i64| v1::Window { start_s: now_s + day * 86_400, end_s: now_s + day * 86_400 + 10 * 3600 };
        v1::Offer {
            id: format!("o-{machine}"),
            machine_id: machine.to_owned(),
            windows: (0..5).map(day).collect(),
            ..Default::default()
        }
    }

    /// What is over is to be known for another time, and the commercial rules are turned on.
    async fn forget(&mut self) -> Result<String, ClientError> {
        let known = self.client.get_policy(v1::GetPolicyRequest::default()).await?.policy.unwrap_or_default();
        let expected_revision = known.revision;
        let history_keep_s = HISTORIES_KEPT_S[self.random.random_range(0..HISTORIES_KEPT_S.len())];
        let request_id = self.client.fresh_request_id();
        let terms = v1::CommercialTerms {
            fee_bp: 500,
            vat_bp: 1300,
            cancellation_fee_bp: 2000,
            late_credit_bp_per_day: 300,
            ..Default::default()
        };
        let commercial = Some(v1::CommercialRules { terms: Some(terms), ..Default::default() });
        let policy = Some(v1::Policy { history_keep_s, commercial, ..known });
        let request = v1::PutPolicyRequest { request_id: request_id.clone(), policy, expected_revision };
        let began = turmoil::elapsed();
        let answered = self.client.put_policy(request).await.map(|answer| answer.header);
        self.note(request_id, began, &answered);
        answered.map(|_| format!("closed bookings are kept for {history_keep_s} s"))
    }

    fn note(&self, request_id: String, began: Duration, answered: &Result<Option<v1::Header>, ClientError>) {
        let answer = Answer::of(answered.clone().map(|header| (header, None)));
        self.world.borrow_mut().note("operator", Call::Operate { request_id }, began, answer);
    }

    async fn add(&mut self) -> Result<String, ClientError> {
        if self.spare == self.world.borrow().nodes.len() {
            return Ok("no node is left to add".into());
        }
        let index = self.spare;
        let member = member(index);
        let node = v1::Node {
            id: member.node_id,
            peer_address: member.peer_address,
            public_address: member.public_address,
            ..Default::default()
        };
        self.client.add_node(v1::AddNodeRequest { node: Some(node) }).await?;
        self.spare += 1;
        self.members.push(index);
        Ok(format!("node {} is added", index + 1))
    }

    async fn remove(&mut self) -> Result<String, ClientError> {
        if self.members.len() <= VOTERS_MIN {
            return Ok("no node can be spared".into());
        }
        let at = self.random.random_range(0..self.members.len());
        let node_id = self.members[at] as u64 + 1;
        self.client.remove_node(v1::RemoveNodeRequest { node_id }).await?;
        self.members.remove(at);
        Ok(format!("node {node_id} is removed"))
    }
}

fn name(machine: u32) -> String {
    format!("mill-{machine}")
}

/// The machines that a plant has from the beginning.
pub fn machines_of(plant: usize) -> impl Iterator<Item = String> {
    (0..MACHINES).filter(move |machine| *machine as usize % PLANTS.len() == plant).map(name)
}

fn mill(id: &str, at: u32) -> v1::Machine {
    let text = |list: &[&str]| list.iter().map(|s| (*s).to_owned()).collect();
    v1::Machine {
        id: id.into(),
        plant_id: PLANTS[at as usize % PLANTS.len()].into(),
        name: id.into(),
        class: v1::MachineClass::Mill.into(),
        axes: 3,
        envelope: Some(v1::Size { x_mm: 500, y_mm: 500, z_mm: 500 }),
        mass_max_g: 100_000,
        tolerance_um: 10,
        materials: text(&["steel", "aluminium"]),
        setup_families: text(&["a", "b", "c"]),
        changeover_default_s: 1800,
        rate_fen_per_hour: 36_000,
        setup_rate_fen_per_hour: 18_000,
        speed_permille: 1000,
        power: Some(v1::PowerModel { idle_w: 100, setup_w: 1000, cutting_w: 10_000 }),
        ..Default::default()
    }
}
