//! Every RPC admits the roles of its row in the table of operations, through a follower too.

mod company;
mod second_factor;

use crate::harness::*;
use crate::http::*;
use company::Pool;
use millpool_alliance::people::Duties;
use millpool_alliance::registry::Role;
use millpool_scheduler_service::api::{OPERATIONS, Operation, TABLE};
use serde_json::json;
use std::collections::BTreeMap;
use tonic::Status;

/// Calls an RPC of any kind with one empty message.
async fn empty(client: &Client, path: &'static str) -> Result<(), Status> {
    let mut grpc = tonic::client::Grpc::new(client.line());
    grpc.ready().await.unwrap();
    let codec = tonic_prost::ProstCodec::<(), ()>::default();
    grpc.server_streaming(tonic::Request::new(()), path.try_into().unwrap(), codec).await.map(drop)
}

/// The routes that need no token. They are public, or check a password or session themselves.
const OPEN_ROUTES: &str = "/auth/session /auth/sign-in /auth/sign-out /auth/invitation /auth/accept /auth/apply /auth/password \
    /auth/forgot /auth/totp /auth/oidc/start /auth/oidc/callback /tables/templates/{file} /openapi.json / /{*path}";

#[derive(Debug)]
struct Holder {
    token: String,
    role: Role,
    duties: Duties,
    is_limited: bool,
}

impl Holder {
    fn may_call(&self, operation: &Operation) -> bool {
        operation.duties_of(self.role).is_some_and(|stated| stated.or(Duties::ADMIN).intersects(self.duties))
            && (!self.is_limited || operation.serves_one_plant())
    }
}

/// Every role, every duty with and without a plant limit, and companies that have left.
async fn holders(pool: &Pool) -> Vec<Holder> {
    let mut all = Vec::new();
    for role in [Role::Buyer, Role::Member, Role::Agent, Role::Operator, Role::Auditor] {
        all.push(Holder {
            token: format!("{role:?}:x").to_lowercase(),
            role,
            duties: Duties::ADMIN,
            is_limited: false,
        });
    }
    for id in ["acme", "beta"] {
        pool.operator.write("AccessService/LinkCompany", json!({ "memberId": id, "buyerId": id })).await.ok();
    }
    pool.set_status("beta", "LEFT").await.ok();
    for (role, plant) in [(Role::Buyer, ""), (Role::Member, ""), (Role::Member, "p-1")] {
        let (side, is_limited) = (format!("{role:?}").to_lowercase(), !plant.is_empty());
        for (duties, name) in [
            (Duties::ADMIN, "ADMINISTRATOR"),
            (Duties::PLANNER, "PLANNER"),
            (Duties::FLOOR, "SHOP_FLOOR"),
            (Duties::FINANCE, "FINANCE"),
        ] {
            let token = pool.web.token(&format!("{side}:acme")).issue(name, plant).await;
            all.push(Holder { token, role, duties, is_limited });
        }
        all.extend((!is_limited).then(|| Holder {
            token: format!("{side}:beta"),
            role,
            duties: Duties::FORMER,
            is_limited,
        }));
    }
    all
}

async fn call_route(web: &Http, route: &str) -> Reply {
    let path = route.replace(['{', '}'], "");
    match web.get(&path).await {
        reply if reply.status == 405 => web.post(&path, "text/csv", "").await,
        reply => reply,
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn every_rpc_and_route_has_a_rule_and_admits_nobody_else() {
    let pool = Pool::start(1).await;
    let (cluster, holders) = (&pool.cluster, holders(&pool).await);
    let mut wrong = BTreeMap::new();
    for holder in &holders {
        let client = cluster.client(0, &holder.token);
        for operation in OPERATIONS {
            let (path, has_duties) = (operation.path, matches!(holder.role, Role::Buyer | Role::Member));
            assert!(
                !has_duties || operation.duties_of(holder.role) != Some(Duties::NONE),
                "{path} states no duties"
            );
            let error = empty(&client, path).await.err();
            let why = error.as_ref().map(said);
            // An empty request is about no plant, which is a refusal of its own.
            let denied = why.as_ref().is_some_and(|why| {
                why.reason == "NOT_ALLOWED" && (!holder.is_limited || why.field == "authorization")
            });
            if denied == holder.may_call(operation) || why.is_some_and(|why| why.reason.is_empty()) {
                wrong.insert(format!("{holder:?} {path}"), format!("{error:?}"));
            }
        }
    }
    for (route, rule) in millpool_scheduler_http::route_rules() {
        let Some(operation) = rule.and_then(Operation::of) else {
            assert!(OPEN_ROUTES.split(' ').any(|open| open == route), "{route} states no rule");
            continue;
        };
        assert_eq!(call_route(&pool.web, route).await.status, 401, "{route}");
        for holder in &holders {
            let reply = call_route(&pool.web.token(&holder.token), route).await;
            if (reply.status == 403 && reply.refusal().ends_with("authorization"))
                == holder.may_call(operation)
            {
                wrong.insert(format!("{holder:?} {route}"), format!("{reply:?}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
    for token in ["king:x", "buyer:NOT AN ID", "buyer:"] {
        let refused = cluster.client(0, token).get("b000001").await.unwrap_err();
        assert!(!said(&refused).reason.is_empty(), "{refused:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_follower_serves_or_forwards_every_call() {
    let mut cluster = Cluster::start(3).await;
    let follower = (cluster.leader().await + 1) % 3;
    // An empty TransferLeader would move the leader; agents are sent to it instead of being forwarded.
    for (path, roles) in TABLE
        .into_iter()
        .filter(|(path, _)| !path.ends_with("/TransferLeader") && !path.contains("AgentService"))
    {
        let token = format!("{:?}:x", roles[0]).to_lowercase();
        if let Err(status) = empty(&cluster.client(follower, &token), path).await {
            let reason = said(&status).reason;
            assert!(["INVALID_FIELD", "UNKNOWN_ID"].contains(&reason.as_str()), "{path}: {status:?}");
        }
    }
}
