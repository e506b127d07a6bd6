//! `millpool status`: cluster health and plan statistics. Every node is queried, so that one that lags or diverges
//! shows.

use super::{Context, findings, json_of, json_of_all};
use crate::client::{Client, ClientError};
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet, Tone};
use millpool_locales::Locale;
use millpool_proto::v1::{
    Consistency, FindingSubject, GetPlanRequest, GetStatusRequest, GetStatusResponse, Node, PlanSummary,
};
use serde_json::{Value, json};
use std::time::Duration;

/// The longest that one node is waited for.
const NODE_PATIENCE: Duration = Duration::from_secs(2);

/// A node of the cluster, and what it says of itself, where it could be asked.
pub(super) struct Asked {
    pub(super) node: Node,
    pub(super) answer: Result<GetStatusResponse, String>,
}

/// Runs `status`. The warnings are shown in `locale`.
pub(crate) async fn run(locale: Locale, context: &mut Context<'_>) -> Result<(), Failure> {
    let (client, view, nodes) = survey(context.client()?).await?;
    let plan = plan(&client, context.output.clock.now_s()).await;
    let mut warnings = findings::known(&client, &mut context.output).await?;
    if context.output.json {
        let nodes = nodes.iter().map(node_json).collect::<Result<Vec<_>, Failure>>()?;
        let plan = match &plan {
            Ok(Some(plan)) => json_of("PlanSummary", plan)?,
            Ok(None) | Err(_) => Value::Null,
        };
        let warnings = json_of_all("Finding", &warnings)?;
        let all = json!({
            "status": json_of("GetStatusResponse", &view)?,
            "nodes": nodes,
            "plan": plan,
            "warnings": warnings,
        });
        return Ok(context.output.value(&all)?);
    }
    print(&view, &nodes, &mut context.output)?;
    let mut rows = vec![("state", holds(&view))];
    if let Ok(Some(plan)) = &plan {
        rows.extend(figures(plan, &context.output));
    }
    context.output.particulars(&rows)?;
    if let Err(error) = plan {
        context.output.notice(format!("The plan could not be read: {error}"))?;
    }
    // The table and its notices already show the membership.
    warnings.retain(|warning| warning.subject() != FindingSubject::Nodes || !warning.node_ids.is_empty());
    if !warnings.is_empty() {
        context.output.line("")?;
        findings::print(&warnings, &context.translator(locale), &mut context.output)?;
    }
    Ok(())
}

/// Asks every node. Answers with a client of the one that knows most, what that one says of the cluster, and what each says.
pub(super) async fn survey(client: Client) -> Result<(Client, GetStatusResponse, Vec<Asked>), Failure> {
    let first = client.get_status(GetStatusRequest {}).await?;
    let nodes = ask_each(&client, &first).await;
    let answers = nodes.iter().filter_map(|asked| Some((&asked.node, asked.answer.as_ref().ok()?)));
    let most = answers.max_by_key(|(_, answer)| knowledge(answer));
    Ok(match most.filter(|(_, answer)| knowledge(answer) > knowledge(&first)) {
        Some((node, answer)) => (alone(&client, node)?, answer.clone(), nodes),
        None => (client, first, nodes),
    })
}

/// By what answers are compared: the leader of the latest term knows most. One that is cut off goes on naming itself, while
/// the others are in a later term.
fn knowledge(answer: &GetStatusResponse) -> (u64, bool, u64) {
    let header = answer.header.clone().unwrap_or_default();
    (header.term, answer.leader_id == header.node_id, header.revision)
}

/// A client of this node alone, at its own address.
fn alone(client: &Client, node: &Node) -> Result<Client, ClientError> {
    Ok(client.at(&node.public_address)?.with_patience(NODE_PATIENCE, NODE_PATIENCE))
}

/// Asks every node at its own address, all at once.
async fn ask_each(client: &Client, view: &GetStatusResponse) -> Vec<Asked> {
    let mut asking = tokio::task::JoinSet::new();
    for (index, node) in view.nodes.iter().cloned().enumerate() {
        let known = view.header.as_ref().is_some_and(|header| header.node_id == node.id);
        let (client, view) = (client.clone(), view.clone());
        asking.spawn(async move {
            if known {
                return (index, Asked { node, answer: Ok(view) });
            }
            let answer = match alone(&client, &node) {
                Ok(one) => one.get_status(GetStatusRequest {}).await,
                Err(error) => Err(error),
            };
            let answer = answer.map_err(|error| error.details.message.clone());
            (index, Asked { node, answer })
        });
    }
    let mut asked = asking.join_all().await;
    asked.sort_by_key(|(index, _)| *index);
    asked.into_iter().map(|(_, asked)| asked).collect()
}

/// The plan's figures, if the caller may see them, without the plan: a moment of it is asked for.
async fn plan(client: &Client, now_s: i64) -> Result<Option<PlanSummary>, String> {
    // As the node knows it: where nobody leads, the figures are wanted most.
    let consistency = Some(Consistency { serializable: true, min_revision: 0 });
    let request = GetPlanRequest { from_s: now_s, until_s: now_s + 1, consistency, ..Default::default() };
    let answer = client.get_plan(request).await.map_err(|error| error.to_string())?;
    Ok(answer.summary)
}

pub(super) fn node_json(asked: &Asked) -> Result<Value, Failure> {
    let node = json_of("Node", &asked.node)?;
    Ok(match &asked.answer {
        Ok(answer) => json!({ "node": node, "status": json_of("GetStatusResponse", answer)? }),
        Err(error) => json!({ "node": node, "status": null, "error": error }),
    })
}

fn print(view: &GetStatusResponse, nodes: &[Asked], output: &mut Output) -> Result<(), Failure> {
    let header = view.header.clone().unwrap_or_default();
    let leader = match view.leader_id {
        0 => output.paint(Tone::Bad, "no leader"),
        id => format!("leader {id}"),
    };
    let name = output.paint(Tone::Strong, &header.cluster_id);
    output.line(format!("{name}  {leader}, term {}, revision {}\n", header.term, header.revision))?;
    if view.is_drill {
        let drill = "DRILL COPY: it sends no webhook, mail or remote command, and accepts no agent";
        output.line(format!("{}\n", output.paint(Tone::Warn, drill)))?;
    }
    let sheet = sheet(view, nodes);
    output.sheet(&sheet)?;
    let voters = nodes.iter().filter(|asked| asked.node.voter);
    let (answer, silent): (Vec<_>, Vec<_>) = voters.partition(|asked| asked.answer.is_ok());
    if silent.len() >= answer.len().max(1) {
        let (answer, all) = (answer.len(), answer.len() + silent.len());
        output.notice(format!(
            "Only {answer} of {all} voting nodes responded; if the others are down, nothing can be booked"
        ))?;
    }
    let understood = nodes.iter().filter_map(|asked| asked.answer.as_ref().ok()).map(|a| a.format_max);
    let newest = understood.max().unwrap_or(view.format_max);
    if view.format < newest {
        output.notice(format!(
            "The cluster uses storage format {}, and will upgrade to {newest} once every node supports it",
            view.format
        ))?;
    }
    for restoration in &view.restorations {
        output.notice(format!(
            "Restored {} from cluster {:?} at revision {}, state as of {}: {}",
            display::time(restoration.at_s, &output.clock),
            restoration.cluster_id,
            display::grouped(restoration.revision),
            display::time(restoration.state_at_s, &output.clock),
            restoration.reason
        ))?;
    }
    for asked in nodes {
        let id = asked.node.id;
        match &asked.answer {
            Err(error) => output.notice(format!("Node {id} is unreachable: {error}"))?,
            Ok(answer) if answer.leader_id != view.leader_id => {
                let term = answer.header.as_ref().map_or(0, |header| header.term);
                output.notice(format!(
                    "Node {id} reports a different leader or none in term {term}; it may be partitioned \
                     from the others"
                ))?;
            }
            Ok(_) => {}
        }
    }
    Ok(output.line("")?)
}

/// What the state holds.
fn holds(view: &GetStatusResponse) -> String {
    let counts = view.counts.unwrap_or_default();
    format!(
        "{} members, {} plants, {} machines, {} offers, {} bookings, {} request ids",
        counts.members, counts.plants, counts.machines, counts.offers, counts.bookings, counts.request_ids
    )
}

fn sheet(view: &GetStatusResponse, nodes: &[Asked]) -> Sheet {
    let columns = [
        "NODE",
        "ADDRESS",
        "ROLE",
        "VERSION",
        ">APPLIED",
        ">LAG",
        ">SNAPSHOT",
        "STATE HASH",
        ">AGENTS",
        "COMMIT",
    ];
    let mut sheet = Sheet::new(&columns);
    let head = nodes.iter().filter_map(|asked| asked.answer.as_ref().ok()).map(|a| a.last_log_index).max();
    let head = head.unwrap_or(view.last_log_index);
    for asked in nodes {
        let role = match asked.node.voter {
            _ if asked.node.id == view.leader_id => (Tone::Good, "leader"),
            true => (Tone::Plain, "follower"),
            false => (Tone::Warn, "learner"),
        };
        let mut row = vec![
            (Tone::Strong, asked.node.id.to_string()),
            (Tone::Plain, asked.node.public_address.clone()),
            (role.0, role.1.to_owned()),
        ];
        match &asked.answer {
            Ok(answer) => {
                let lag = head.saturating_sub(answer.applied_index);
                row.extend([
                    (Tone::Plain, answer.version.clone()),
                    (Tone::Plain, display::grouped(answer.applied_index)),
                    (if lag > 1000 { Tone::Warn } else { Tone::Plain }, display::grouped(lag)),
                    (Tone::Plain, display::grouped(answer.snapshot_index)),
                    hash(answer, nodes),
                    (Tone::Plain, answer.agents_connected.to_string()),
                    (Tone::Plain, answer.commit.clone()),
                ]);
            }
            Err(_) => row.push((Tone::Bad, "offline".to_owned())),
        }
        sheet.toned(row);
    }
    sheet
}

/// A node's state hash, and whether another node at the same revision has another.
fn hash(answer: &GetStatusResponse, nodes: &[Asked]) -> (Tone, String) {
    let revision = |of: &GetStatusResponse| of.header.as_ref().map(|header| header.revision);
    let others = nodes.iter().filter_map(|asked| asked.answer.as_ref().ok());
    let differs = others
        .filter(|other| revision(other) == revision(answer))
        .any(|other| other.state_hash != answer.state_hash);
    let shown = format!("{:016x}", answer.state_hash);
    if differs { (Tone::Bad, format!("{shown} DIFFERS")) } else { (Tone::Plain, shown) }
}

fn figures(plan: &PlanSummary, output: &Output) -> [(&'static str, String); 4] {
    let risk = match display::promises_in_danger(plan) {
        None => output.paint(Tone::Good, "none at risk"),
        Some(words) => output.paint(Tone::Bad, &words),
    };
    [
        ("plan", format!("{} open bookings, {} assignments, {risk}", plan.bookings_open, plan.assignments)),
        ("cost", display::money(plan.cost_fen)),
        ("last optimisation", optimisation(plan, output)),
        (
            "allocation",
            format!(
                "{} booked of {} open: {}",
                display::duration(plan.booked_s),
                display::duration(plan.open_s),
                display::share(plan.booked_s, plan.open_s)
            ),
        ),
    ]
}

/// The last optimisation in one line.
pub(crate) fn optimisation(plan: &PlanSummary, output: &Output) -> String {
    let Some(last) = &plan.last_optimisation else { return "none yet".to_owned() };
    format!(
        "{} ({}): {} → {}, bound {}, gap {}, {} moved, took {} ms",
        display::time(last.at_s, &output.clock),
        display::age(last.at_s, &output.clock),
        display::amount(last.cost_before_fen),
        display::amount(last.cost_fen),
        display::amount(last.bound_fen),
        display::gap(last.cost_fen, last.bound_fen),
        last.moved,
        last.took_ms
    )
}
