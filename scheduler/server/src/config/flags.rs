//! The command line, and the list of settings.

use clap::{Parser, Subcommand};
use serde::{Deserialize, Serialize};
use std::net::SocketAddr;
use std::path::PathBuf;

const AFTER_HELP: &str = "\
Settings come from the file given by --config, then the environment, then flags; later ones take precedence.

Examples:
  millpool-scheduler init pool node1.example.org node2.example.org node3.example.org
      certificates and settings for a cluster of three
  millpool-scheduler init pool node1.example.org --web-url https://pool.example.org --acme
      the same for one server on port 443, with a publicly trusted certificate
  millpool-scheduler --single
      one node on loopback; the operator's token is in ./millpool-data/operator.token
  millpool-scheduler --single --insecure-dev --data-dir ./data
      the same without authentication, for trying things out
  millpool-scheduler --single --web-listen 127.0.0.1:7480
      one node that also serves the web app and the HTTP API at http://127.0.0.1:7480
  millpool-scheduler --config /etc/millpool/scheduler.toml
      a node of a cluster
  millpool-scheduler restore monday.backup --reason 'disks failed' --config /etc/millpool/scheduler.toml \\
      --cluster-id yangtze-2
      the first node of a new cluster, from a backup
  millpool-scheduler --node-id 1 --data-dir /var/lib/millpool --peer-listen 10.0.0.1:7401 \\
      --public-listen 10.0.0.1:7400 --tls-cert node.pem --tls-key node.key --peer-ca peers-ca.pem \\
      --initial-cluster 1=10.0.0.1:7401/10.0.0.1:7400,2=10.0.0.2:7401/10.0.0.2:7400,3=10.0.0.3:7401/10.0.0.3:7400

Exit codes:
  0  clean shutdown
  1  the node failed; the message gives the cause
  2  a setting is invalid
  3  the data folder is damaged, belongs to another node or user, has an entry that this version
     cannot apply, or has a state that differs from the majority's
  4  cannot listen on an address

Health and metrics: http://METRICS_LISTEN/health and /metrics. The web listener also serves /health, and
the public listener gRPC health and, with a token, reflection.";

/// The command line. Every flag is also a setting of the file and of the environment.
#[derive(Parser, Debug)]
#[command(
    name = "millpool-scheduler",
    version,
    about = "The coordinator of a Millpool alliance: books machine time, keeps the plan and serves the plants' agents",
    after_help = AFTER_HELP
)]
pub struct Flags {
    /// Settings file, TOML
    #[arg(long, global = true, env = "MILLPOOL_CONFIG", value_name = "FILE")]
    pub config: Option<PathBuf>,
    /// Check the settings and the files that they name, print the settings, and exit
    #[arg(long)]
    pub check_config: bool,
    /// Write, read, list and delete a test object in the stores for drawings and backups, and exit
    #[arg(long, conflicts_with = "check_config")]
    pub check_stores: bool,
    /// An offline command to run instead of serving
    #[command(subcommand)]
    pub act: Option<Act>,
    #[command(flatten)]
    pub(crate) settings: Settings,
}

/// Commands that run instead of a coordinator.
#[derive(Subcommand, Clone, Debug)]
pub enum Act {
    /// Certificates and settings.
    #[command(flatten)]
    Setup(crate::setup::Setup),
    /// Print a shell completion script
    Completions {
        /// The shell
        shell: clap_complete::Shell,
    },
    /// Copy a scheduled backup and its drawings from the `backups` store, for `restore`
    FetchBackup {
        /// The file to write; it must not exist yet
        backup: PathBuf,
        /// The backup's name in the store [default: the newest]
        #[arg(long)]
        name: Option<String>,
    },
    /// Make this node the first of a new cluster, from a backup. Its data folder must be empty
    #[command(after_help = RESTORE_HELP)]
    Restore {
        /// A backup, made by `millpool backup` or by `salvage`
        backup: PathBuf,
        /// The reason for the restore; stored, and shown by `millpool status`. Optional with --drill
        #[arg(
            long,
            value_name = "TEXT",
            required = false,
            required_unless_present = "drill",
            default_value_if("drill", "true", "drill")
        )]
        reason: String,
        /// Make a copy for practice, which sends no webhook, mail or remote command
        #[arg(long)]
        drill: bool,
    },
    /// Write a backup from the data folder of a lost cluster's node; no data in the folder is lost
    #[command(after_help = SALVAGE_HELP)]
    Salvage {
        /// The file to write; it must not exist yet
        backup: PathBuf,
    },
}

const RESTORE_HELP: &str = "\
The alliance continues from the state in the backup; anything acknowledged later is lost. The new cluster needs a
different cluster_id from the old one. Start the other nodes with empty data folders, and add them.
Run it as the service's user: the service cannot open files that root has written.

A restored cluster sends webhooks, mail and remote commands to the real recipients. To test a backup, add --drill:
that copy sends none, and says so on every page.

Examples:
  sudo -u millpool millpool-scheduler restore /var/tmp/monday.backup --reason 'two halls flooded' \\
      --config /etc/millpool/scheduler.toml --cluster-id yangtze-2
  millpool-scheduler restore monday.backup --drill --single --cluster-id drill --data-dir drill";

const SALVAGE_HELP: &str = "\
Use this when a majority of coordinators is permanently lost. Salvage every remaining node, then restore the backup
with the highest term, and among those the highest revision. Entries that may or may not have been acknowledged
are included. If a log cannot be read, you can restore the node's newest snapshot like a backup.
Run it as the service's user: the service cannot open files that root has written.

Example:
  sudo -u millpool millpool-scheduler salvage /var/tmp/node-3.backup --config /etc/millpool/scheduler.toml";

macro_rules! settings {
    // A switch may stand alone; everything else takes its value.
    (@args bool) => { 0..=1 };
    (@args $other:ident) => { 1 };
    ($($(#[$doc:meta])* $name:ident: $type:ident = $env:literal, $value:literal;)*) => {
        /// Settings that may be given anywhere; what is not given has a default.
        #[derive(clap::Args, Deserialize, Serialize, Clone, Debug, Default)]
        #[serde(deny_unknown_fields)]
        pub(crate) struct Settings {
            $($(#[$doc])* #[arg(long, global = true, env = $env, value_name = $value, num_args = settings!(@args $type), default_missing_value = "true")] pub(crate) $name: Option<$type>,)*
        }

        impl Settings {
            /// `self`, and where it says nothing, `other`.
            pub(crate) fn or(self, other: Settings) -> Settings {
                Settings { $($name: self.$name.or(other.$name),)* }
            }
        }
    };
}

settings! {
    /// This node's id in the cluster; never reuse one [default: 1]
    node_id: u64 = "MILLPOOL_NODE_ID", "N";
    /// The cluster's name; nodes of another cluster are refused [default: millpool]
    cluster_id: String = "MILLPOOL_CLUSTER_ID", "NAME";
    /// Folder for the log and snapshots [default: ./millpool-data]
    data_dir: PathBuf = "MILLPOOL_DATA_DIR", "DIR";
    /// Run a single-node cluster, without a peer listener [default: false]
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
    /// Whether the web listener uses TLS; false serves plain HTTP to a proxy [default: true if there is a certificate]
    web_tls: bool = "MILLPOOL_WEB_TLS", "BOOL";
    /// Proxies whose X-Forwarded-For is believed, ADDRESS[/BITS],...; empty for none [default: loopback]
    web_trusted_proxies: String = "MILLPOOL_WEB_TRUSTED_PROXIES", "LIST";
    /// Certificate chain of the web listener, PEM [default: tls_cert]
    web_tls_cert: PathBuf = "MILLPOOL_WEB_TLS_CERT", "FILE";
    /// Its private key, PEM [default: tls_key]
    web_tls_key: PathBuf = "MILLPOOL_WEB_TLS_KEY", "FILE";
    /// Obtain and renew a certificate for web_url from an ACME authority, which accepts its terms of service. With init, the
    /// web listener also moves to port 443 [default: false]
    acme: bool = "MILLPOOL_ACME", "BOOL";
    /// The ACME authority's directory [default: Let's Encrypt]
    acme_directory: String = "MILLPOOL_ACME_DIRECTORY", "URL";
    /// Certificate authority (CA) of that URL, PEM [default: the system's]
    acme_ca: PathBuf = "MILLPOOL_ACME_CA", "FILE";
    /// The ACME account's key, PEM; the same on every node. init creates it
    acme_key_file: PathBuf = "MILLPOOL_ACME_KEY_FILE", "FILE";
    /// Listener for the authority's validation, which it reaches at port 80 [default: web_listen's address, port 80]
    acme_listen: SocketAddr = "MILLPOOL_ACME_LISTEN", "ADDR";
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
    /// Claims that may hold a person's login, such as email,phone_number [default: email]
    oidc_login_claims: String = "MILLPOOL_OIDC_LOGIN_CLAIMS", "LIST";
    /// Accept logins that the provider does not mark as verified; safe only if users cannot choose them [default: false]
    oidc_trust_logins: bool = "MILLPOOL_OIDC_TRUST_LOGINS", "BOOL";
    /// Scopes to request besides openid [default: those of the login claims]
    oidc_scopes: String = "MILLPOOL_OIDC_SCOPES", "LIST";
    /// How the client secret is sent: auto, client_secret_basic or client_secret_post [default: auto, by discovery]
    oidc_client_auth: String = "MILLPOOL_OIDC_CLIENT_AUTH", "METHOD";
    /// Audiences that an ID token may name besides the client id [default: none]
    oidc_trusted_audiences: String = "MILLPOOL_OIDC_TRUSTED_AUDIENCES", "LIST";
    /// One store for all nodes' drawings: a shared folder or s3://BUCKET/PREFIX [default: DATA_DIR/drawings, with each
    /// drawing on at least two nodes]
    drawings: String = "MILLPOOL_DRAWINGS", "PLACE";
    /// Where scheduled backups go: nodes (DATA_DIR/backups, each on at least two nodes), a shared folder or s3://BUCKET/PREFIX
    /// [default: off; init writes nodes]
    backups: String = "MILLPOOL_BACKUPS", "PLACE";
    /// Interval between backups, s [default: 3600]
    backup_every_s: u32 = "MILLPOOL_BACKUP_EVERY_S", "S";
    /// How many of the newest backups are kept [default: 24]
    backup_keep: usize = "MILLPOOL_BACKUP_KEEP", "N";
    /// For how many days the last backup of the day is kept too [default: 30]
    backup_keep_days: usize = "MILLPOOL_BACKUP_KEEP_DAYS", "N";
    /// URL of the S3-compatible server
    s3_endpoint: String = "MILLPOOL_S3_ENDPOINT", "URL";
    /// Its region [default: us-east-1]
    s3_region: String = "MILLPOOL_S3_REGION", "NAME";
    /// Where requests name the bucket: virtual (in the host), path, or auto [default: auto, which is virtual for OSS and COS]
    s3_addressing: String = "MILLPOOL_S3_ADDRESSING", "STYLE";
    /// File that holds ACCESS_KEY_ID:SECRET_ACCESS_KEY
    s3_credentials_file: PathBuf = "MILLPOOL_S3_CREDENTIALS_FILE", "FILE";
    /// Address at which clients reach this node, if not the listener's
    public_address: String = "MILLPOOL_PUBLIC_ADDRESS", "HOST:PORT";
    /// Address at which other coordinators reach this node, if not the listener's
    peer_address: String = "MILLPOOL_PEER_ADDRESS", "HOST:PORT";
    /// Development on loopback: no certificates, and callers are not authenticated [default: false]
    insecure_dev: bool = "MILLPOOL_INSECURE_DEV", "BOOL";
    /// This node's certificate chain, PEM
    tls_cert: PathBuf = "MILLPOOL_TLS_CERT", "FILE";
    /// Its private key, PEM
    tls_key: PathBuf = "MILLPOOL_TLS_KEY", "FILE";
    /// Certificate authority (CA) that signs the coordinators' certificates, PEM
    peer_ca: PathBuf = "MILLPOOL_PEER_CA", "FILE";
    /// File that holds the first operator's token; read while no operator has access [default: with single,
    /// DATA_DIR/operator.token, created if missing]
    operator_token_file: PathBuf = "MILLPOOL_OPERATOR_TOKEN_FILE", "FILE";
    /// The first operator's invitation, as `init` writes it; ignored once an operator has an account
    operator_invitation: String = "MILLPOOL_OPERATOR_INVITATION", "TEXT";
    /// File that lists the webhooks, TOML; the same on every node [default: none]
    webhooks_file: PathBuf = "MILLPOOL_WEBHOOKS_FILE", "FILE";
    /// The only hosts that webhooks may reach, HOST[:PORT],... [default: none]
    webhook_hosts: String = "MILLPOOL_WEBHOOK_HOSTS", "LIST";
    /// File that names the mail server, TOML; the same on every node [default: no email]
    smtp_file: PathBuf = "MILLPOOL_SMTP_FILE", "FILE";
    /// Pause between two optimisations of the plan, ms [default: 5000]
    optimise_every_ms: u64 = "MILLPOOL_OPTIMISE_EVERY_MS", "MS";
    /// Time limit of one optimisation, ms; 0 disables optimisation [default: 5000]
    optimise_for_ms: u64 = "MILLPOOL_OPTIMISE_FOR_MS", "MS";
    /// Solver threads [default: cores minus one, but all of 1 or 2 cores]
    solver_threads: usize = "MILLPOOL_SOLVER_THREADS", "N";
    /// Priority of the solver's threads: idle uses only free cores; normal also optimises on a busy machine [default: idle]
    solver_priority: String = "MILLPOOL_SOLVER_PRIORITY", "PRIORITY";
    /// Time without its agent after which a plant counts as offline and its machines' state as unknown, s [default: 60]
    silent_after_s: u64 = "MILLPOOL_SILENT_AFTER_S", "S";
    /// Log entries between two snapshots [default: 50000]
    snapshot_every: u64 = "MILLPOOL_SNAPSHOT_EVERY", "N";
    /// Collector that receives metrics by OTLP over gRPC, http://HOST:PORT or https://HOST:PORT [default: none]
    otlp_endpoint: String = "MILLPOOL_OTLP_ENDPOINT", "URL";
    /// Interval between exports to the collector, s [default: 10]
    otlp_every_s: u64 = "MILLPOOL_OTLP_EVERY_S", "S";
    /// Certificate authority (CA) of the collector's certificate, PEM; for https
    otlp_ca: PathBuf = "MILLPOOL_OTLP_CA", "FILE";
    /// Demos only: speed factor of the alliance's clock [default: 1]
    clock_scale: i64 = "MILLPOOL_CLOCK_SCALE", "N";
    /// Demos only: when the clock began to run fast, ms since the Unix epoch
    clock_epoch_ms: i64 = "MILLPOOL_CLOCK_EPOCH_MS", "MS";
    /// Demos only: the web app shows the banner of millpool-demo [default: false]
    demo: bool = "MILLPOOL_DEMO", "BOOL";
    /// Log filter, e.g. info or millpool_scheduler=debug [default: info, and warn for libraries]
    log: String = "MILLPOOL_LOG", "FILTER";
    /// Log format: text or json [default: text]
    log_format: String = "MILLPOOL_LOG_FORMAT", "FORMAT";
}
