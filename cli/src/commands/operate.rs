//! `millpool nodes`, `millpool principals` and `millpool policy`: cluster administration.

use super::Context;
use super::pages::{LimitArgs, gather, notice_rest};
use super::policy_setting;
use super::put::PutArgs;
use super::repeat::RepeatArgs;
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet, Tone};
use clap::{Args, Subcommand};
use millpool_messages::Message;
use millpool_proto::v1::{
    AddNodeRequest, ApplyPresetRequest, FulfilmentRules, GetPolicyRequest, GetStatusRequest,
    ListPrincipalsRequest, ListPrincipalsResponse, Node, Policy, Principal, PutPolicyRequest,
    PutPrincipalRequest, RemoveNodeRequest, RevokePrincipalRequest, Role, TakeSnapshotRequest,
    TransferLeaderRequest,
};
use millpool_tables::values::{self, When, flag};
use std::time::Duration;

/// The coordinators of the cluster.
#[derive(Subcommand, Debug)]
pub(crate) enum NodesCommand {
    /// List the nodes, as seen by the responding node
    List,
    /// Add a node as a learner, and promote it to voter once it has caught up
    #[command(after_help = "\
The command waits up to 15 minutes for the node to catch up. --timeout limits only the time spent finding a \
coordinator that can add it.")]
    Add {
        /// Node id; it must never have been used before
        id: u64,
        /// The node's peer address
        #[arg(long, value_name = "HOST:PORT")]
        peer: String,
        /// The node's public address
        #[arg(long, value_name = "HOST:PORT")]
        public: String,
    },
    /// Remove a node. Its id cannot be reused
    Remove {
        /// Node id
        id: u64,
    },
    /// Transfer leadership to another voter
    TransferLeader {
        /// Id of the new leader; 0 picks the most up-to-date voter
        #[arg(default_value_t = 0)]
        id: u64,
    },
    /// Take a snapshot on one node now
    Snapshot {
        /// Public address of the node [default: the preferred endpoint]
        #[arg(long, value_name = "HOST:PORT")]
        at: Option<String>,
    },
}

/// How long a new node may take to catch up until it votes.
const JOIN_PATIENCE: Duration = Duration::from_secs(15 * 60);

/// Runs `nodes`.
pub(crate) async fn nodes(command: &NodesCommand, context: &mut Context<'_>) -> Result<(), Failure> {
    let client = context.client()?;
    let output = &mut context.output;
    match command {
        NodesCommand::List => {
            let answer = client.get_status(GetStatusRequest {}).await?;
            output.answer("GetStatusResponse", &answer, |output| {
                show_nodes(&answer.nodes, answer.leader_id, output)
            })
        }
        NodesCommand::Add { id, peer, public } => {
            let node = Node {
                id: *id,
                peer_address: peer.clone(),
                public_address: public.clone(),
                ..Node::default()
            };
            // It takes the whole state first, however slow its line.
            let client = client.with_attempt_timeout(JOIN_PATIENCE);
            let answer = client.add_node(AddNodeRequest { node: Some(node) }).await?;
            output.answer("AddNodeResponse", &answer, |output| show_nodes(&answer.nodes, 0, output))
        }
        NodesCommand::Remove { id } => {
            let answer = client.remove_node(RemoveNodeRequest { node_id: *id }).await?;
            output.answer("RemoveNodeResponse", &answer, |output| show_nodes(&answer.nodes, 0, output))
        }
        NodesCommand::TransferLeader { id } => {
            let answer = client.transfer_leader(TransferLeaderRequest { node_id: *id }).await?;
            output.answer("TransferLeaderResponse", &answer, |output| {
                Ok(output.line(format!("Node {} is the leader.", answer.leader_id))?)
            })
        }
        NodesCommand::Snapshot { at } => {
            let one = at.as_ref().map(|at| client.at(at)).transpose()?;
            let answer = one.unwrap_or(client).take_snapshot(TakeSnapshotRequest {}).await?;
            output.answer("TakeSnapshotResponse", &answer, |output| {
                let node = answer.header.as_ref().map_or(0, |header| header.node_id);
                let index = display::grouped(answer.snapshot_index);
                Ok(output.line(format!("Node {node} wrote a snapshot up to log index {index}."))?)
            })
        }
    }
}

fn show_nodes(nodes: &[Node], leader: u64, output: &mut Output) -> Result<(), Failure> {
    let mut sheet = Sheet::new(&["NODE", "PEERS", "PUBLIC", "ROLE", ">MATCHED INDEX"]);
    for node in nodes {
        let on_disk = match node.matched_index {
            // Only the leader knows.
            0 => "–".to_owned(),
            index => display::grouped(index),
        };
        let role = match node.voter {
            _ if node.id == leader => (Tone::Good, "leader"),
            true => (Tone::Plain, "voter"),
            false => (Tone::Warn, "learner"),
        };
        sheet.toned(vec![
            (Tone::Strong, node.id.to_string()),
            (Tone::Plain, node.peer_address.clone()),
            (Tone::Plain, node.public_address.clone()),
            (role.0, role.1.to_owned()),
            (Tone::Plain, on_disk),
        ]);
    }
    Ok(output.sheet(&sheet)?)
}

/// Who may call.
#[derive(Subcommand, Debug)]
pub(crate) enum PrincipalsCommand {
    /// List principals, without their tokens
    List(LimitArgs),
    /// Create a principal or replace its token. The previous token stops working, and the new one is shown only once
    #[command(after_help = "\
Examples:
  millpool principals put acme --role buyer --expires +90d
  millpool principals put yubei-2 --role agent")]
    Put(PutPrincipalArgs),
    /// Revoke a principal's access. This suspends a buyer or member (see 'companies suspend --preview'); 'tokens revoke' ends only a token
    Revoke(RevokePrincipalArgs),
}

/// A principal, as flags.
#[derive(Args, Debug)]
pub(crate) struct PutPrincipalArgs {
    /// The buyer's or member's id, or the plant's id for an agent
    id: String,
    /// buyer, member, agent, operator or auditor
    #[arg(long, value_name = "ROLE", value_parser = flag(values::role))]
    role: Role,
    /// When its token expires [default: +400d for an agent, +90d for others]
    #[arg(long, value_name = "TIME", value_parser = flag(When::read))]
    expires: Option<When>,
    #[command(flatten)]
    repeat: RepeatArgs,
}

/// How long a token is good where nobody says otherwise, days. An agent's has to be brought to its plant, which gets no work
/// without it.
fn good_for_days(role: Role) -> u32 {
    if role == Role::Agent { 400 } else { 90 }
}

/// Which principal.
#[derive(Args, Debug)]
pub(crate) struct RevokePrincipalArgs {
    /// The principal's id
    id: String,
    /// The principal's role
    #[arg(long, value_name = "ROLE", value_parser = flag(values::role))]
    role: Role,
    #[command(flatten)]
    repeat: RepeatArgs,
}

/// Runs `principals`.
pub(crate) async fn principals(
    command: &PrincipalsCommand,
    context: &mut Context<'_>,
) -> Result<(), Failure> {
    match command {
        PrincipalsCommand::List(limit) => list_principals(*limit, context).await,
        PrincipalsCommand::Put(args) => put_principal(args, context).await,
        PrincipalsCommand::Revoke(args) => {
            let (request_id, _) = context.request(&args.repeat);
            let request = RevokePrincipalRequest { request_id, role: args.role.into(), id: args.id.clone() };
            let answer = context.client()?.revoke_principal(request).await?;
            context.output.answer("RevokePrincipalResponse", &answer, |output| {
                show_principals(answer.principal.as_slice(), output)
            })
        }
    }
}

async fn list_principals(limit: LimitArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let client = context.client()?;
    let (header, principals, next_page_token) = gather(limit, async |page| {
        let answer = client.list_principals(ListPrincipalsRequest { page: Some(page) }).await?;
        Ok((answer.header, answer.principals, answer.next_page_token))
    })
    .await?;
    let all = ListPrincipalsResponse { header, principals, next_page_token };
    context
        .output
        .answer("ListPrincipalsResponse", &all, |output| show_principals(&all.principals, output))?;
    notice_rest(all.principals.len(), &all.next_page_token, &mut context.output)
}

async fn put_principal(args: &PutPrincipalArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let (request_id, clock) = context.request(&args.repeat);
    let expires = args.expires.clone().unwrap_or(When::In(good_for_days(args.role) * 86_400));
    let expires = expires.resolve_s(&clock).map_err(|error| format!("--expires: {error}"))?;
    let request = PutPrincipalRequest {
        request_id,
        principal: Some(Principal {
            id: args.id.clone(),
            role: args.role.into(),
            expires_at_s: expires,
            revoked: false,
        }),
    };
    let client = context.client()?;
    let mut answer = client.put_principal(request.clone()).await?;
    if answer.token.is_empty() && !args.repeat.is_repeated() {
        // The first answer was lost on its way here, and its token with it: nobody has seen that one.
        let (request_id, _) = context.request(&args.repeat);
        let again = PutPrincipalRequest { request_id: request_id.clone(), ..request };
        // Whatever comes of it, the former token is good no more.
        let put = client.put_principal(again).await;
        answer = put.map_err(|error| Failure::Client(error).of_write(&request_id, true))?;
    }
    context.output.answer("PutPrincipalResponse", &answer, |output| {
        show_principals(answer.principal.as_slice(), output)?;
        if !answer.token.is_empty() {
            output.line(format!("\nToken (shown only once):\n{}", answer.token))?;
        }
        Ok(())
    })?;
    if answer.token.is_empty() {
        context.output.notice(
            "The token is only in the first response. Run the command without --request-id to get a new \
             one.",
        )?;
    }
    Ok(())
}

/// A token that ends within this is to be renewed, seconds.
const ENDS_SOON_S: i64 = 14 * 86_400;

fn show_principals(principals: &[Principal], output: &mut Output) -> Result<(), Failure> {
    let now_s = output.clock.now_s();
    let mut sheet = Sheet::new(&["PRINCIPAL", "ROLE", "EXPIRES", "STATE"]);
    for principal in principals {
        let state = match principal.revoked {
            true => (Tone::Bad, "revoked"),
            false if principal.expires_at_s <= now_s => (Tone::Warn, "expired"),
            false if principal.expires_at_s <= now_s + ENDS_SOON_S => (Tone::Warn, "expires soon"),
            false => (Tone::Good, "valid"),
        };
        sheet.toned(vec![
            (Tone::Strong, principal.id.clone()),
            (Tone::Plain, display::role(principal.role()).to_owned()),
            (Tone::Plain, display::time(principal.expires_at_s, &output.clock)),
            (state.0, state.1.to_owned()),
        ]);
    }
    Ok(output.sheet(&sheet)?)
}

/// The rules that the alliance has given itself.
#[derive(Subcommand, Debug)]
pub(crate) enum PolicyCommand {
    /// Show the policy
    Get,
    /// Replace the policy with the contents of a file
    #[command(after_help = "\
A saved policy, which has a revision, is restored whole: settings that it leaves out are turned off.
It is refused if the policy has changed since, unless --expected-revision gives the current revision.

Example:
  millpool policy get --json | jq .policy > policy.json
  $EDITOR policy.json
  millpool policy put --file policy.json")]
    Put(PutArgs),
    /// Restore the recommended settings of the fulfilment rules
    #[command(after_help = "\
The grid's origin, the webhook origins and the rest of the policy stay as they are.")]
    Preset {
        /// The preset
        #[arg(value_parser = ["recommended"])]
        name: String,
        #[command(flatten)]
        repeat: RepeatArgs,
    },
    /// Set the most that overtime to save one promise may cost the member at fault or the alliance
    OvertimeLimit {
        /// The limit in CNY; 0 buys none
        #[arg(value_name = "MONEY", value_parser = flag(limit_fen))]
        fen: u32,
        #[command(flatten)]
        repeat: RepeatArgs,
    },
}

fn limit_fen(text: &str) -> Result<u32, Message> {
    u32::try_from(values::money_fen(text)?)
        .map_err(|_| Message::verbatim(format!("at most {}", display::money(u32::MAX.into()))))
}

/// Runs `policy`.
pub(crate) async fn policy(command: &PolicyCommand, context: &mut Context<'_>) -> Result<(), Failure> {
    match command {
        PolicyCommand::Get => get_policy(context).await,
        PolicyCommand::Put(args) => put_policy(args, context).await,
        PolicyCommand::Preset { name, repeat } => apply_preset(name, repeat, context).await,
        PolicyCommand::OvertimeLimit { fen, repeat } => set_overtime_limit(*fen, repeat, context).await,
    }
}

async fn set_overtime_limit(fen: u32, repeat: &RepeatArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let answer = policy_setting::put_overtime_limit(fen, repeat, context).await?;
    context.output.answer("PutPolicyResponse", &answer, |output| show_policy(answer.policy.as_ref(), output))
}

async fn apply_preset(name: &str, repeat: &RepeatArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let request = ApplyPresetRequest { request_id: context.request(repeat).0, name: name.to_owned() };
    let response = context.client()?.apply_preset(request).await?;
    context.output.answer("ApplyPresetResponse", &response, |output| {
        output.line("Restored the recommended settings of the fulfilment rules.\n")?;
        show_policy(response.policy.as_ref(), output)
    })
}

async fn get_policy(context: &mut Context<'_>) -> Result<(), Failure> {
    let answer = context.client()?.get_policy(GetPolicyRequest::default()).await?;
    context.output.answer("GetPolicyResponse", &answer, |output| show_policy(answer.policy.as_ref(), output))
}

async fn put_policy(args: &PutArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let client = context.client()?;
    let Some(path) = &args.file else {
        return Err(Failure::Usage("give the new policy with --file FILE".to_owned()));
    };

    let (request_id, clock) = context.request(&args.repeat);
    let file = policy_setting::read_file(path, &clock)?;
    let revision = match file.saved_revision {
        Some(saved) => saved,
        None => client.get_policy(Default::default()).await?.policy.unwrap_or_default().revision,
    };

    let request = PutPolicyRequest {
        request_id,
        expected_revision: args.expected(revision),
        policy: Some(file.policy),
    };
    let answer = client.put_policy(request).await?;
    context.output.answer("PutPolicyResponse", &answer, |output| show_policy(answer.policy.as_ref(), output))
}

/// A shift where the policy says nothing else, seconds; the contract's number.
const SHIFT_S: u32 = 28_800;

fn show_policy(policy: Option<&Policy>, output: &mut Output) -> Result<(), Failure> {
    let Some(policy) = policy else { return Ok(()) };
    let time = |seconds: u32| display::duration(i64::from(seconds));
    let transport = policy.transport.unwrap_or_default();
    let history = match policy.history_keep_s {
        0 => "until the storage limit is reached".to_owned(),
        seconds => time(seconds),
    };
    output.line(output.paint(Tone::Strong, &format!("Policy, revision {}", policy.revision)))?;
    output.particulars(&[
        ("freeze horizon", time(policy.freeze_s)),
        ("lead time for new work", time(policy.lead_s)),
        ("promise slack", time(policy.promise_slack_s)),
        ("quote validity", time(policy.quote_valid_s)),
        ("cost per late minute", display::money(policy.tardiness_fen_per_minute)),
        ("transport time", format!("{} + {} per km", time(transport.base_s), time(transport.s_per_km))),
        (
            "transport price",
            format!(
                "{} + {} per km",
                display::money(transport.base_fen),
                display::money(transport.fen_per_km)
            ),
        ),
        ("transport carbon", format!("{} g CO2e per km", transport.g_per_km)),
        ("request id retention", time(policy.request_id_keep_s)),
        ("maximum holds per buyer", policy.holds_max_per_buyer.to_string()),
        ("closed booking retention", history),
        (
            "day starts at",
            format!("{:02}:{:02} UTC", policy.day_start_s / 3600, policy.day_start_s / 60 % 60),
        ),
        ("shift length", time(if policy.shift_s == 0 { SHIFT_S } else { policy.shift_s })),
    ])?;
    if let Some(rules) = &policy.commercial {
        output.line("\nCommercial rules ('millpool terms' changes them)")?;
        output.particulars(&super::billing::terms::rule_rows(rules))?;
    }
    if let Some(rules) = &policy.fulfilment {
        output.line("\nFulfilment rules (--json shows all)")?;
        output.particulars(&fulfilment_rows(rules))?;
    }
    if policy.grid_factors.is_empty() {
        return Ok(());
    }
    output.line("")?;
    let mut sheet = Sheet::new(&["GRID", ">YEAR", ">G CO2E/KWH", "BASIS", "SOURCE"]);
    for factor in &policy.grid_factors {
        sheet.row([
            factor.region.clone(),
            factor.year.to_string(),
            format!("{}.{}", factor.mg_per_kwh / 1000, factor.mg_per_kwh % 1000 / 100),
            factor.basis.clone(),
            factor.source.clone(),
        ]);
    }
    Ok(output.sheet(&sheet)?)
}

fn fulfilment_rows(rules: &FulfilmentRules) -> Vec<(&'static str, String)> {
    let working = |seconds: u32| format!("{} h of working time", f64::from(seconds / 36) / 100.0);
    let hours = millpool_proto::v1::Shift {
        weekdays: (1..=rules.workdays.min(7)).collect(),
        start_minute: rules.workday_start_s / 60,
        end_minute: rules.workday_end_s / 60,
    };
    let overtime_limit = match rules.overtime_limit_fen() {
        0 => "no overtime is bought to save a promise".to_owned(),
        fen => format!("{} to save one promise", display::money(fen.into())),
    };
    vec![
        ("working time", display::shift(&hours)),
        ("offer ahead of material", working(rules.offer_ahead_s)),
        ("review of an offer", working(rules.review_s)),
        ("other answers", working(rules.answer_s)),
        ("material in transit", working(rules.material_transit_s)),
        ("receipt assumed after", display::duration(rules.receipt_s.into())),
        ("acceptance assumed after", display::duration(rules.acceptance_s.into())),
        ("stand-in may add", display::percent(rules.stand_in_limit_bp)),
        ("saving to change a plant", display::money(rules.plant_change_fen.into())),
        (
            "service level",
            if rules.service_level_bp > 0 { display::percent(rules.service_level_bp) } else { "none".into() },
        ),
        ("assumed time spread", display::percent(rules.time_spread_bp)),
        ("overtime limit", overtime_limit),
        ("plans with", if rules.learn_times { "learned times" } else { "stated times" }.into()),
        (
            "a plant's own work",
            if rules.own_work_breaks_setup { "breaks a setup" } else { "keeps a setup" }.into(),
        ),
        ("webhook origins", rules.webhook_origins.join(", ")),
    ]
}
