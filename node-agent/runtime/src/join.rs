//! `millpool-node-agent join`: exchanges a join token for the plant's token, and writes the configuration.

#[cfg(windows)]
use crate::service::start as start_service;
use anyhow::{Context as _, bail, ensure};
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine as _};
use millpool_agent_core::os::{self, ELEVATION, SERVICE_CONFIG};
use millpool_proto::JOIN_TOKEN_PREFIX;
use millpool_proto::v1::join_service_client::JoinServiceClient;
use millpool_proto::v1::{JoinRequest, JoinResponse, JoinToken};
use prost::Message as _;
use sha2::{Digest as _, Sha256};
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::time::Duration;
use toml::Value;
use tonic::transport::{Certificate, ClientTlsConfig, Endpoint};
use tonic::{Code, Status};

/// How long one coordinator may take, an election included.
const TIMEOUT: Duration = Duration::from_secs(15);

/// The command that starts the service.
const START_COMMAND: &str = if cfg!(windows) {
    "millpool-node-agent service install"
} else {
    "sudo systemctl enable --now millpool-node-agent"
};
/// What to do if the service does not start.
const START_REMEDY: &str = if cfg!(windows) {
    "run 'millpool-node-agent service install'"
} else {
    "see 'systemctl status millpool-node-agent'"
};

/// The flags of `join`.
#[derive(Debug, clap::Args)]
pub struct Flags {
    /// The token from `millpool plants invite`; '-' reads standard input.
    token: String,
    /// Folder for the agent's data and credentials. The new files get its owner.
    #[arg(long, value_name = "DIR", default_value = os::SERVICE_DATA)]
    data_dir: PathBuf,
    /// Coordinator addresses (host:port, comma-separated), if not those in the token.
    #[arg(long, value_name = "ADDRESSES", value_delimiter = ',')]
    coordinators: Vec<String>,
    /// Then enable and start the service.
    #[arg(long)]
    start: bool,
}

/// Reads a token's text form. Line breaks that a mail program has added are ignored.
pub fn read_token(text: &str) -> Option<JoinToken> {
    let text: String = text.split_whitespace().collect();
    let bytes = BASE64_URL_SAFE_NO_PAD.decode(text.strip_prefix(JOIN_TOKEN_PREFIX)?).ok()?;
    JoinToken::decode(&bytes[..]).ok().filter(|token| !token.secret.is_empty())
}

/// Joins, and writes the new file `config`. Returns what to print.
pub fn run(flags: Flags, config: &Path) -> anyhow::Result<String> {
    let text = if flags.token == "-" { millpool_files::text_of(std::io::stdin())? } else { flags.token };
    let mut ticket = read_token(&text).with_context(|| {
        format!("the join token is incomplete or damaged; copy all of it, from {JOIN_TOKEN_PREFIX:?} on")
    })?;
    if !flags.coordinators.is_empty() {
        ticket.endpoints = flags.coordinators;
    }
    ensure!(
        !config.exists(),
        "{} exists and is never overwritten; move it aside, or choose another --config",
        config.display()
    );
    let (config, folder) = (std::path::absolute(config)?, std::path::absolute(flags.data_dir)?);
    let is_for_service = config == Path::new(SERVICE_CONFIG);
    ensure!(is_for_service || !flags.start, "the service reads {SERVICE_CONFIG}; omit --config or --start");
    // The token is on disk before it is registered, so an interrupted join can be repeated. Names differ for each join token,
    // so earlier credentials stay.
    let name = &hex::encode(Sha256::digest(&ticket.secret))[..8];
    let (token_file, ca_file) = (folder.join(format!("{name}.token")), folder.join(format!("{name}-ca.pem")));
    if !token_file.exists() {
        let mut random = [0; 32];
        getrandom::fill(&mut random)?;
        write(&ca_file, &ticket.ca_pem, &folder)?;
        write(&token_file, &hex::encode(random), &folder)?;
    }
    let token = millpool_files::text(&token_file)
        .with_context(|| format!("cannot read {}; {ELEVATION}", token_file.display()))?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let machines = runtime.block_on(register(&ticket, &token))?.machine_ids;

    let quoted = |path: &Path| Value::from(path.display().to_string());
    let mut text = format!(
        "data_dir = {}\n\n[coordinator]\naddresses = {}\ntoken_file = {}\nca_file = {}\n",
        quoted(&folder),
        Value::from(ticket.endpoints),
        quoted(&token_file),
        quoted(&ca_file)
    );
    if !ticket.server_name.is_empty() {
        text += &format!("domain = {}\n", Value::from(ticket.server_name));
    }
    text += &format!("\n[[agent]]\nplant = {}\n", Value::from(ticket.plant_id.as_str()));
    for id in &machines {
        text += &format!("\n[[agent.machine]]\nid = {}\nadapter = \"manual\"\n", Value::from(id.as_str()));
    }
    write(&config, &text, &folder)?;
    let next = if flags.start {
        start_service().with_context(|| {
            format!("the plant has joined, but its service did not start; {START_REMEDY}")
        })?;
        "The service is started.".to_owned()
    } else if is_for_service {
        format!("Next: {START_COMMAND}")
    } else {
        format!("Next: millpool-node-agent --config {config:?}")
    };
    Ok(format!(
        "Plant {:?} has joined. {} lists its machines ({}) for manual reports; 'millpool-node-agent probe' helps to connect them.\n{next}",
        ticket.plant_id,
        config.display(),
        machines.len()
    ))
}

/// Restarts it, because a running agent still has the previous token.
#[cfg(unix)]
fn start_service() -> anyhow::Result<()> {
    for verb in ["enable", "restart"] {
        let status = std::process::Command::new("systemctl")
            .args([verb, "millpool-node-agent"])
            .status()
            .context("cannot run systemctl")?;
        ensure!(status.success(), "systemctl {verb} ended with {status}");
    }
    Ok(())
}

async fn register(ticket: &JoinToken, token: &str) -> anyhow::Result<JoinResponse> {
    let mut failures = String::new();
    for address in &ticket.endpoints {
        let error = match tokio::time::timeout(TIMEOUT, call(ticket, address, token)).await {
            Ok(Ok(response)) => return Ok(response),
            Ok(Err(error)) => error,
            Err(elapsed) => elapsed.into(),
        };
        let cause = match error.downcast_ref::<Status>() {
            Some(status) if matches!(status.code(), Code::Unauthenticated | Code::FailedPrecondition) => {
                bail!("{}", status.message())
            }
            Some(status) => status.message().to_owned(),
            None => error.root_cause().to_string(),
        };
        let remedy = if cause.contains("not valid for name") {
            "Give a name that the certificate has with --coordinators, or ask the operator to add this one (millpool-scheduler renew --name)"
        } else if cause.contains("certificate") {
            "Check this computer's clock, and that the address belongs to the alliance that made the token"
        } else {
            "Check the host name, the port (7400 by default), the firewall and that the coordinator runs, or give other addresses with --coordinators"
        };
        failures += &format!("\n  {}: {cause}. {remedy}.", address.escape_debug());
    }
    bail!("no coordinator could be used; you can repeat the command with the same token{failures}")
}

async fn call(ticket: &JoinToken, address: &str, token: &str) -> anyhow::Result<JoinResponse> {
    let mut tls = ClientTlsConfig::new().ca_certificate(Certificate::from_pem(&ticket.ca_pem));
    if !ticket.server_name.is_empty() {
        tls = tls.domain_name(&ticket.server_name);
    }
    let url = format!("https://{}", address.trim_start_matches("https://"));
    let channel = Endpoint::from_shared(url)?.tls_config(tls)?.connect().await?;
    let token_sha256 = Sha256::digest(token).to_vec().into();
    let mut request = tonic::Request::new(JoinRequest { secret: ticket.secret.clone(), token_sha256 });
    request.metadata_mut().insert("authorization", format!("Bearer {}", ticket.secret).parse()?);
    Ok(JoinServiceClient::new(channel).join(request).await?.into_inner())
}

/// Writes a file atomically. Root gives it to the owner of `like`, and only the configuration is readable by the group.
fn write(path: &Path, text: &str, like: &Path) -> anyhow::Result<()> {
    let written = || {
        let (parent, partial) =
            (path.parent().unwrap_or(like), path.with_extension(std::process::id().to_string()));
        os::create_folder(parent)?;
        let mode = if parent == like { 0o600 } else { 0o640 };
        let mut file = os::create_owned(&partial, mode, like)?;
        file.write_all(text.as_bytes())?;
        file.sync_all()?;
        os::busy::rename(&partial, path)?;
        os::sync(parent)
    };
    written().with_context(|| {
        format!("cannot write {} ({ELEVATION}, or set --data-dir and --config)", path.display())
    })
}
