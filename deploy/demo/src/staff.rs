//! Simulated office staff, who work through their companies' to-do lists. The agents report the machining.

use crate::{names, visitor};
use futures::future::{join_all, try_join_all};
use millpool_cli::client::{Client, ClientError, ErrorKind};
use millpool_demo::alliance::{Alliance, BUYER_NAMES, BUYERS, DAY_S};
use millpool_demo::checks::Fault;
use millpool_demo::clock::AllianceClock;
use millpool_demo::cluster::Cluster;
use millpool_demo::spreadsheets;
use millpool_proto::v1::{
    self, AccountKind, ActRequest, Action, Cargo, MachineClass, ReviewRule, Todo, TodoKind,
};
use std::collections::BTreeSet;
use std::time::Duration;
use tokio::sync::watch;
use tokio::task::JoinHandle;

/// Pause between turns.
const PAUSE: Duration = Duration::from_millis(400);
/// Material is sent, and a review that the visitor has left is answered, this long before it is due.
const AHEAD_S: i64 = 2 * 3600;
/// Companies that take their turns together.
const AT_ONCE: usize = 5;
/// The lines that a company reads in one turn.
const LINES: u32 = 20;
/// A job is declined only if it ends this long before its promise, so another plant has the time.
const SPARE_S: i64 = 4 * DAY_S;

/// The ids of the lathes and mills. Most plants have some, so their work can go elsewhere.
struct CommonMachines(BTreeSet<String>);

impl CommonMachines {
    fn of(alliance: &Alliance) -> Self {
        let is_common = |it: &&v1::Machine| matches!(it.class(), MachineClass::Lathe | MachineClass::Mill);
        Self(alliance.machines.iter().filter(is_common).map(|it| it.id.clone()).collect())
    }

    /// Whether another plant can take a job in time.
    fn can_replace(&self, job: &v1::PlantJob) -> bool {
        let is_movable = |step: &v1::Assignment| {
            self.0.contains(&step.machine_id) && step.end_s > 0 && step.end_s + SPARE_S <= job.promised_by_s
        };
        !job.assignments.is_empty() && job.assignments.iter().all(is_movable)
    }
}

/// Names the buyers, and gives every company its address. Every fifth plant reviews jobs above 1,500 CNY.
pub(crate) async fn register(
    operator: &Client,
    alliance: &Alliance,
    visitor: (&str, &str),
) -> Result<(), ClientError> {
    let put = async |kind: AccountKind, id: &str, site: v1::Site| {
        let account = Some(v1::Account { kind: kind.into(), id: id.into() });
        let company = Some(v1::Company { account, sites: vec![site], ..Default::default() });
        operator.put_company(v1::PutCompanyRequest { company, ..Default::default() }).await
    };
    let buyers = BUYERS.into_iter().zip(BUYER_NAMES).chain([(spreadsheets::BUYER, "燕鸥传动"), visitor]);
    try_join_all(buyers.map(async |(id, name)| {
        let buyer = Some(v1::Buyer { id: id.into(), name: format!("重庆{name}有限公司") });
        operator.put_buyer(v1::PutBuyerRequest { buyer, ..Default::default() }).await?;
        put(AccountKind::Buyer, id, names::buyer_site(id)).await
    }))
    .await?;
    let plants = alliance.plants.iter().enumerate().map(|(number, plant)| {
        let mut site = v1::Site { plant_id: plant.id.clone(), ..names::site(number, "生产计划科") };
        if number % 5 == 0 {
            (site.review, site.review_above_fen) = (ReviewRule::AboveAmount.into(), 150_000);
        }
        put(AccountKind::Member, &plant.member_id, site)
    });
    try_join_all(plants).await.map(drop)
}

/// Works until `stop` is set, and returns the unexpected refusals.
pub(crate) fn start(
    cluster: &Cluster,
    alliance: &Alliance,
    clock: AllianceClock,
    stop: watch::Receiver<bool>,
) -> anyhow::Result<JoinHandle<Vec<Fault>>> {
    let buyers = BUYERS.into_iter().chain([spreadsheets::BUYER]).map(|id| (format!("buyer:{id}"), false));
    let members = alliance.members.iter().map(|it| (format!("member:{}", it.id), it.id == visitor::PLANT));
    let mut companies = Vec::new();
    for (number, (token, is_visitor)) in buyers.chain(members).enumerate() {
        companies.push((cluster.client(&token, number)?, is_visitor));
    }
    let common = CommonMachines::of(alliance);

    Ok(tokio::spawn(async move {
        let mut faults = Vec::new();
        for group in companies.chunks(AT_ONCE).cycle() {
            tokio::time::sleep(PAUSE).await;
            if *stop.borrow() {
                break;
            }
            let turns: Vec<_> = group
                .iter()
                .map(|(client, is_visitor)| take_turn(client, *is_visitor, &common, clock.now_s()))
                .collect();
            for error in join_all(turns).await.into_iter().filter_map(Result::err) {
                // A line can be settled or replaced between reading it and acting on it.
                if error.kind == ErrorKind::Refused
                    && !["WRONG_STATUS", "UNKNOWN_ID"].contains(&error.reason())
                {
                    faults.push(Fault::new("a step on a to-do list can be taken", error.to_string()));
                }
            }
        }
        faults
    }))
}

async fn take_turn(
    client: &Client,
    is_visitor: bool,
    common: &CommonMachines,
    now_s: i64,
) -> Result<(), ClientError> {
    let page = Some(v1::Page { size: LINES, token: String::new() });
    let mut todos = client.list_todos(v1::ListTodosRequest { page, ..Default::default() }).await?.todos;
    todos.retain(|todo| is_for_staff(todo, is_visitor, now_s));
    let steps: Vec<_> = todos
        .iter()
        .filter_map(|todo| answer(todo, common, now_s))
        .map(|request| client.act(request))
        .collect();
    join_all(steps).await.into_iter().try_for_each(|result| result.map(drop))
}

/// At the visitor's plant, the staff take only steps that are about to be due, and never the prepared review.
fn is_for_staff(todo: &Todo, is_visitor: bool, now_s: i64) -> bool {
    let is_expiring = todo.due_s <= now_s + AHEAD_S;
    !todo.is_waiting && (!is_visitor || is_expiring && todo.booking_id != visitor::TO_REVIEW)
}

/// The step that settles a line, once it is time. None of them agrees to a worse promise.
fn answer(todo: &Todo, common: &CommonMachines, now_s: i64) -> Option<ActRequest> {
    let (action, text) = match todo.kind() {
        TodoKind::ReviewJob if todo.booking_id.ends_with('7') && common.can_replace(todo.job.as_ref()?) => {
            (Action::DeclineJob, "缺少合适的刀具，本周无法承接")
        }
        TodoKind::ReviewJob => (Action::AcceptJob, ""),
        TodoKind::AnswerCounter => (Action::RefuseCounter, "请按原报价执行"),
        TodoKind::Send
            if todo.due_s <= now_s + AHEAD_S || todo.transfer.as_ref()?.cargo() == Cargo::Parts =>
        {
            (Action::Send, "")
        }
        TodoKind::Receive if todo.due_s <= now_s || todo.transfer.as_ref()?.cargo() == Cargo::Parts => {
            (Action::Receive, "")
        }
        TodoKind::AcknowledgeEnd => (Action::Acknowledge, ""),
        TodoKind::DecideUnplaced => (Action::Wait, ""),
        TodoKind::InspectParts => (Action::AcceptParts, ""),
        _ => return None,
    };
    Some(ActRequest {
        booking_id: todo.booking_id.clone(),
        subject_id: todo.subject_id,
        action: action.into(),
        text: text.into(),
        ..Default::default()
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_demo::alliance::Blueprint;

    #[test]
    fn only_turning_or_milling_with_time_to_spare_is_declined() {
        let common = CommonMachines::of(&Alliance::of_shops(Blueprint::demo(1, 1_800_000_000)));
        let review = |machine_id: &str, spare_s: i64| {
            let step = v1::Assignment { machine_id: machine_id.into(), end_s: DAY_S, ..Default::default() };
            let job = v1::PlantJob {
                assignments: vec![step],
                promised_by_s: DAY_S + spare_s,
                ..Default::default()
            };
            let todo = Todo {
                booking_id: "b000097".into(),
                kind: TodoKind::ReviewJob.into(),
                job: Some(job),
                ..Default::default()
            };
            answer(&todo, &common, 0).map(|request| request.action())
        };

        assert_eq!(review("alder-mill-1", SPARE_S), Some(Action::DeclineJob));
        assert_eq!(review("alder-mill-1", SPARE_S - 1), Some(Action::AcceptJob));
        assert_eq!(review("alder-cmm-1", SPARE_S), Some(Action::AcceptJob));
    }

    #[test]
    fn the_prepared_review_is_left_to_the_visitor_even_when_it_is_due() {
        let review = |booking_id: &str, due_s| Todo {
            booking_id: booking_id.into(),
            kind: TodoKind::ReviewJob.into(),
            due_s,
            ..Default::default()
        };
        assert!(!is_for_staff(&review(visitor::TO_REVIEW, 0), true, 0));
        assert!(is_for_staff(&review("b000042", AHEAD_S), true, 0));
        assert!(!is_for_staff(&review("b000042", AHEAD_S + 1), true, 0));
        assert!(is_for_staff(&review("b000042", AHEAD_S + 1), false, 0));
    }
}
