//! `millpool plants invite`: a join token for a plant's agent.

use super::Context;
use crate::display;
use crate::failure::Failure;
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine as _};
use clap::Args;
use millpool_proto::v1::{CreateJoinTokenRequest, JoinToken};
use millpool_tables::values::{self, flag};
use prost::Message as _;

/// The plant, and the life of its token.
#[derive(Args, Debug)]
pub(crate) struct InvitePlantArgs {
    /// The plant; it needs at least one machine
    plant: String,
    /// How long the token is valid, at most 30d
    #[arg(long, value_name = "DURATION", default_value = "1d", value_parser = flag(values::duration_s))]
    valid: u32,
    /// The coordinators as the plant reaches them [default: the nodes' public addresses]
    #[arg(long, value_name = "HOST:PORT,...", value_delimiter = ',')]
    via: Vec<String>,
}

/// Runs `plants invite`.
pub(crate) async fn invite(args: &InvitePlantArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let tls = context.connection.options(&context.environment)?.tls.ok_or_else(|| {
        "a join token needs TLS; set --ca, or use 'millpool principals put PLANT --role agent' without TLS".to_owned()
    })?;
    let ca_pem = String::from_utf8_lossy(&tls.ca_pem).into_owned();
    if ca_pem.contains("PRIVATE KEY") {
        return Err(
            "--ca holds a private key, which the token would reveal; use a file with certificates only"
                .to_owned()
                .into(),
        );
    }
    let request = CreateJoinTokenRequest { plant_id: args.plant.clone(), valid_s: args.valid };
    let response = context.client()?.create_join_token(request).await?;
    let mut token = JoinToken {
        ca_pem,
        server_name: tls.server_name.unwrap_or_default(),
        ..response.token.unwrap_or_default()
    };
    if !args.via.is_empty() {
        token.endpoints.clone_from(&args.via);
    }
    let token =
        millpool_proto::JOIN_TOKEN_PREFIX.to_owned() + &BASE64_URL_SAFE_NO_PAD.encode(token.encode_to_vec());
    let output = &mut context.output;
    if output.json {
        return Ok(
            output.value(&serde_json::json!({ "token": token, "expires_at_s": response.expires_at_s }))?
        );
    }
    let until = display::time(response.expires_at_s, &output.clock);
    output.line(format!("Run this on the plant's computer. It works once, until {until}. Add --start to start the service too.\n"))?;
    Ok(output.line(format!("sudo millpool-node-agent join {token}"))?)
}
