//! Changing the overtime limit, or restoring a whole policy.

use super::Context;
use super::repeat::RepeatArgs;
use crate::failure::Failure;
use crate::json;
use millpool_proto::v1::{GetPolicyRequest, Policy, PutPolicyRequest, PutPolicyResponse};
use millpool_tables::values::Clock;
use std::path::Path;

/// Writes nothing if the policy has this limit already, so the command is safe to repeat.
pub(super) async fn put_overtime_limit(
    fen: u32,
    repeat: &RepeatArgs,
    context: &mut Context<'_>,
) -> Result<PutPolicyResponse, Failure> {
    let client = context.client()?;
    let read = client.get_policy(GetPolicyRequest::default()).await?;
    let mut policy = read.policy.unwrap_or_default();
    let rules = policy.fulfilment.get_or_insert_default();
    if rules.overtime_limit_fen() == fen {
        return Ok(PutPolicyResponse { header: read.header, policy: Some(policy) });
    }

    rules.overtime_limit_fen = Some(fen);
    let (request_id, expected_revision) = (context.request(repeat).0, policy.revision);
    Ok(client.put_policy(PutPolicyRequest { request_id, expected_revision, policy: Some(policy) }).await?)
}

/// What `policy put` reads.
pub(super) struct PolicyFile {
    pub(super) policy: Policy,
    /// None if it was written by hand. A policy that was never changed has revision 0.
    pub(super) saved_revision: Option<u64>,
}

/// Reads a policy. A file with a revision was saved, and any other was written by hand.
pub(super) fn read_file(path: &Path, clock: &Clock) -> Result<PolicyFile, Failure> {
    let content = json::file(path)?;
    // `policy get --json` prints the whole response.
    let content = content.get("policy").cloned().unwrap_or(content);
    let is_saved = content.get("revision").is_some();
    let mut policy: Policy =
        json::read("Policy", content, clock).map_err(|why| format!("--file {}: {why}", path.display()))?;

    if is_saved {
        state_what_is_off(&mut policy);
    }

    let saved_revision = is_saved.then_some(policy.revision);
    Ok(PolicyFile { policy, saved_revision })
}

/// A saved policy leaves out the settings that were off, and the server keeps what a request leaves out. So restoring one must
/// name them.
fn state_what_is_off(saved: &mut Policy) {
    saved.commercial.get_or_insert_default();
    saved.operators_need_totp.get_or_insert(false);

    if let Some(rules) = &mut saved.fulfilment {
        rules.overtime_limit_fen.get_or_insert(0);
    }
}
