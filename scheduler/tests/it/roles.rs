//! Every RPC admits the roles of its row in the table of operations, through a follower too.

use crate::harness::*;
use millpool_alliance::registry::Role;
use millpool_scheduler::api::TABLE;
use std::collections::BTreeMap;
use tonic::Status;

/// Calls an RPC of any kind with one empty message.
async fn empty(client: &Client, path: &'static str) -> Result<(), Status> {
    let mut grpc = tonic::client::Grpc::new(client.line());
    grpc.ready().await.unwrap();
    let codec = tonic_prost::ProstCodec::<(), ()>::default();
    grpc.server_streaming(tonic::Request::new(()), path.try_into().unwrap(), codec).await.map(drop)
}

#[tokio::test(flavor = "multi_thread")]
async fn every_call_admits_the_roles_that_the_table_says_and_no_other() {
    let cluster = Cluster::start(1).await;
    let roles = [Role::Buyer, Role::Member, Role::Agent, Role::Operator, Role::Auditor];
    let mut wrong = BTreeMap::new();
    for (path, admitted) in TABLE {
        for role in roles {
            let name = format!("{role:?}").to_lowercase();
            let client = cluster.client(0, &format!("{name}:x"));
            let answer = empty(&client, path).await;
            let denied = answer.as_ref().err().is_some_and(|status| said(status).reason == "NOT_ALLOWED");
            if denied == admitted.contains(&role) {
                wrong.insert(format!("{name} {path}"), format!("{answer:?}"));
            }
            if let Err(status) = &answer
                && said(status).reason.is_empty()
            {
                wrong.insert(format!("{name} {path}, without a reason"), format!("{status:?}"));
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
