//! The command line, and the list of settings.

use clap::{Parser, Subcommand};
use serde::Deserialize;
use std::net::SocketAddr;
use std::path::PathBuf;

const AFTER_HELP: &str = "\
Settings come from the file given by --config, then the environment, then flags; the later wins.

Examples:
  millpool-scheduler --single
      one node on loopback; the operator's token is in ./millpool-data/operator.token
  millpool-scheduler --single --insecure-dev --data-dir ./data
      the same, and everybody is who they say they are: to try things out
  millpool-scheduler --config /etc/millpool/scheduler.toml
      a node of a cluster
  millpool-scheduler restore monday.backup --reason 'disks failed' --config /etc/millpool/scheduler.toml \\
      --cluster-id yangtze-2
      the first node of a new cluster, from a backup
  millpool-scheduler --node-id 1 --data-dir /var/lib/millpool --peer-listen 10.0.0.1:7401 \\
      --public-listen 10.0.0.1:7400 --tls-cert node.pem --tls-key node.key --peer-ca peers-ca.pem \\
      --initial-cluster 1=10.0.0.1:7401/10.0.0.1:7400,2=10.0.0.2:7401/10.0.0.2:7400,3=10.0.0.3:7401/10.0.0.3:7400

Exit codes: 0 stopped in good order, 1 the node failed and said why, 2 a setting is wrong,
3 the data folder is damaged, another node's or user's, or has an entry that this version cannot
apply, or another state than most nodes, 4 an address cannot be listened on.

Health and metrics: http://METRICS_LISTEN/health and /metrics; gRPC health, and with a token
reflection, on the public listener.";

/// The command line. Every flag is also a setting of the file and of the environment.
#[derive(Parser, Debug)]
#[command(
    name = "millpool-scheduler",
    version,
    about = "The coordinator of a Millpool alliance: books machine time, keeps the plan, answers plants' agents",
    after_help = AFTER_HELP
)]
pub struct Flags {
    /// Settings file, TOML
    #[arg(long, global = true, env = "MILLPOOL_CONFIG", value_name = "FILE")]
    pub config: Option<PathBuf>,
    /// Check the settings and the files that they name, print the settings, and exit
    #[arg(long)]
    pub check_config: bool,
    /// What to do instead of serving
    #[command(subcommand)]
    pub act: Option<Act>,
    #[command(flatten)]
    pub(super) settings: Settings,
}

/// What can be done with a data folder while no coordinator runs on it.
#[derive(Subcommand, Clone, Debug)]
pub enum Act {
    /// Make this node the first of a new cluster, from a backup. Its data folder must be empty
    #[command(after_help = RESTORE_HELP)]
    Restore {
        /// A backup, made by `millpool backup` or by `salvage`
        backup: PathBuf,
        /// Why, in words; kept, and shown by `millpool status`
        #[arg(long, value_name = "TEXT")]
        reason: String,
    },
    /// Write a backup of what the data folder of a lost cluster's node still has; nothing in it is lost by that
    #[command(after_help = SALVAGE_HELP)]
    Salvage {
        /// The file to write; it must not be there yet
        backup: PathBuf,
    },
}

const RESTORE_HELP: &str = "\
The alliance goes on as it stood when the backup was taken; whatever was acknowledged later is gone. The new
cluster needs another cluster_id than the old one had. Other nodes begin with empty data folders and are added.
Run it as the service's user: a service cannot open what root has written.

Example:
  sudo -u millpool millpool-scheduler restore /var/tmp/monday.backup --reason 'two halls flooded' \\
      --config /etc/millpool/scheduler.toml --cluster-id yangtze-2";

const SALVAGE_HELP: &str = "\
For when most coordinators are lost for good. Salvage every node that is left, restore the backup with the
highest term, and among those the highest revision. Entries of which the node does not know whether they were
acknowledged are taken in. Where a log cannot be read, its newest snapshot can be restored, as a backup can.
Run it as the service's user: a service cannot open what root has written.

Example:
  sudo -u millpool millpool-scheduler salvage /var/tmp/node-3.backup --config /etc/millpool/scheduler.toml";

macro_rules! settings {
    // A switch may stand alone; everything else takes its value.
    (@args bool) => { 0..=1 };
    (@args $other:ident) => { 1 };
    ($($(#[$doc:meta])* $name:ident: $type:ident = $env:literal, $value:literal;)*) => {
        /// Settings that may be given anywhere; what is not given has a default.
        #[derive(clap::Args, Deserialize, Clone, Debug, Default)]
        #[serde(deny_unknown_fields)]
        pub(super) struct Settings {
            $($(#[$doc])* #[arg(long, global = true, env = $env, value_name = $value, num_args = settings!(@args $type), default_missing_value = "true")] pub(super) $name: Option<$type>,)*
        }

        impl Settings {
            /// `self`, and where it says nothing, `other`.
            pub(super) fn or(self, other: Settings) -> Settings {
                Settings { $($name: self.$name.or(other.$name),)* }
            }
        }
    };
}

settings! {
    /// This node's id in the cluster, never used before [default: 1]
    node_id: u64 = "MILLPOOL_NODE_ID", "N";
    /// The cluster's name; nodes of another cluster are refused [default: millpool]
    cluster_id: String = "MILLPOOL_CLUSTER_ID", "NAME";
    /// Where log and snapshots are kept [default: ./millpool-data]
    data_dir: PathBuf = "MILLPOOL_DATA_DIR", "DIR";
    /// Run a cluster of one: no peers' listener [default: false]
    single: bool = "MILLPOOL_SINGLE", "BOOL";
    /// The first members, ID=PEER_ADDRESS/PUBLIC_ADDRESS,...; used only on an empty data folder
    initial_cluster: String = "MILLPOOL_INITIAL_CLUSTER", "LIST";
    /// Listener for clients and agents [default: 127.0.0.1:7400]
    public_listen: SocketAddr = "MILLPOOL_PUBLIC_LISTEN", "ADDR";
    /// Listener for other coordinators [default: 127.0.0.1:7401]
    peer_listen: SocketAddr = "MILLPOOL_PEER_LISTEN", "ADDR";
    /// Listener for metrics and health over HTTP [default: 127.0.0.1:7402]
    metrics_listen: SocketAddr = "MILLPOOL_METRICS_LISTEN", "ADDR";
    /// Listener for the web app and the HTTP API [default: off]
    web_listen: SocketAddr = "MILLPOOL_WEB_LISTEN", "ADDR";
    /// URL at which browsers reach the web app; needed for OpenID Connect and behind an HTTPS proxy
    web_url: String = "MILLPOOL_WEB_URL", "URL";
    /// Certificate chain of the web listener, PEM [default: tls_cert]
    web_tls_cert: PathBuf = "MILLPOOL_WEB_TLS_CERT", "FILE";
    /// Its private key, PEM [default: tls_key]
    web_tls_key: PathBuf = "MILLPOOL_WEB_TLS_KEY", "FILE";
    /// How long a person stays signed in, hours [default: 168]
    web_session_hours: u64 = "MILLPOOL_WEB_SESSION_HOURS", "H";
    /// Development: serve the web app from this folder instead of the embedded one
    web_root: PathBuf = "MILLPOOL_WEB_ROOT", "DIR";
    /// Issuer URL of an OpenID Connect provider; its redirect URI is WEB_URL/auth/oidc/callback [default: none]
    oidc_issuer: String = "MILLPOOL_OIDC_ISSUER", "URL";
    /// Millpool's client id at that provider
    oidc_client_id: String = "MILLPOOL_OIDC_CLIENT_ID", "ID";
    /// File that holds the client secret [default: none, a public client]
    oidc_client_secret_file: PathBuf = "MILLPOOL_OIDC_CLIENT_SECRET_FILE", "FILE";
    /// The provider's name on the sign-in page [default: SSO]
    oidc_name: String = "MILLPOOL_OIDC_NAME", "NAME";
    /// Where drawings are kept: a folder or s3://BUCKET/PREFIX. All nodes of a cluster need the same store [default:
    /// DATA_DIR/drawings]
    drawings: String = "MILLPOOL_DRAWINGS", "PLACE";
    /// URL of the S3-compatible server
    s3_endpoint: String = "MILLPOOL_S3_ENDPOINT", "URL";
    /// Its region [default: us-east-1]
    s3_region: String = "MILLPOOL_S3_REGION", "NAME";
    /// File that holds ACCESS_KEY_ID:SECRET_ACCESS_KEY
    s3_credentials_file: PathBuf = "MILLPOOL_S3_CREDENTIALS_FILE", "FILE";
    /// Address at which clients reach this node, if not the listener's
    public_address: String = "MILLPOOL_PUBLIC_ADDRESS", "HOST:PORT";
    /// Address at which other coordinators reach this node, if not the listener's
    peer_address: String = "MILLPOOL_PEER_ADDRESS", "HOST:PORT";
    /// Development on loopback: no certificates, and a caller is who it says it is [default: false]
    insecure_dev: bool = "MILLPOOL_INSECURE_DEV", "BOOL";
    /// This node's certificate chain, PEM
    tls_cert: PathBuf = "MILLPOOL_TLS_CERT", "FILE";
    /// Its private key, PEM
    tls_key: PathBuf = "MILLPOOL_TLS_KEY", "FILE";
    /// The authority that signs the coordinators' certificates, PEM
    peer_ca: PathBuf = "MILLPOOL_PEER_CA", "FILE";
    /// File that holds the first operator's token; read while no operator has access [default: with single,
    /// DATA_DIR/operator.token, made if missing]
    operator_token_file: PathBuf = "MILLPOOL_OPERATOR_TOKEN_FILE", "FILE";
    /// Pause between two optimisations of the plan, ms [default: 5000]
    optimise_every_ms: u64 = "MILLPOOL_OPTIMISE_EVERY_MS", "MS";
    /// Time for one optimisation, ms; 0 switches them off [default: 5000]
    optimise_for_ms: u64 = "MILLPOOL_OPTIMISE_FOR_MS", "MS";
    /// Solver threads, at idle priority [default: cores less one, at least 1]
    solver_threads: usize = "MILLPOOL_SOLVER_THREADS", "N";
    /// A plant whose agent has been away for so long counts as silent, s: what its machines do is unknown [default: 60]
    silent_after_s: u64 = "MILLPOOL_SILENT_AFTER_S", "S";
    /// Log entries between two snapshots [default: 50000]
    snapshot_every: u64 = "MILLPOOL_SNAPSHOT_EVERY", "N";
    /// Newest format of log and snapshots that this node takes part in; held at the former one during an upgrade, the
    /// way back stays open [default: the newest there is]
    format_max: u32 = "MILLPOOL_FORMAT_MAX", "N";
    /// Collector that meters are sent to by OTLP over gRPC, http://HOST:PORT or https://HOST:PORT [default: none]
    otlp_endpoint: String = "MILLPOOL_OTLP_ENDPOINT", "URL";
    /// Time between two exports to it, s [default: 10]
    otlp_every_s: u64 = "MILLPOOL_OTLP_EVERY_S", "S";
    /// The authority that signed its certificate, PEM; with https
    otlp_ca: PathBuf = "MILLPOOL_OTLP_CA", "FILE";
    /// Demonstrations: how fast the alliance's clock runs [default: 1]
    clock_scale: i64 = "MILLPOOL_CLOCK_SCALE", "N";
    /// Demonstrations: when the clock began to run fast, ms since the Unix epoch
    clock_epoch_ms: i64 = "MILLPOOL_CLOCK_EPOCH_MS", "MS";
    /// What is logged, e.g. info or millpool_scheduler=debug [default: info, and warn of the libraries]
    log: String = "MILLPOOL_LOG", "FILTER";
    /// How it is logged: text or json [default: text]
    log_format: String = "MILLPOOL_LOG_FORMAT", "FORMAT";
}
