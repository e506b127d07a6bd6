//! The arguments of `init`, `init-node`, `deploy` and `renew`. [`crate::init`] runs them.

use std::path::PathBuf;

pub(crate) const DAYS_DEFAULT: u32 = 365;

/// Commands for the folder with the alliance's CA.
#[derive(clap::Subcommand, Clone, Debug)]
pub enum Setup {
    /// Create the CA, and the certificates and settings of a new cluster. Settings given as flags go to every node
    #[command(after_help = "Examples:
  millpool-scheduler init pool node1.example.org node2.example.org node3.example.org --operator it@example.org
  millpool-scheduler init pool node1.example.org --web-url https://pool.example.org --acme
  millpool-scheduler init trial localhost --in-place")]
    Init {
        /// The folder to create
        folder: PathBuf,
        /// One, three or five nodes. Each uses PORT (7400) for clients, +1 for peers, +2 for metrics and +80 for the web
        #[arg(required = true, value_name = "HOST[:PORT]", value_delimiter = ',')]
        hosts: Vec<String>,
        /// The first operator's login
        #[arg(long, value_name = "LOGIN", default_value = "operator")]
        operator: String,
        /// A further name or address for every certificate, such as a load balancer's; repeatable
        #[arg(long, value_name = "HOST")]
        name: Vec<String>,
        /// Run the nodes from the new folder, instead of /etc/millpool and /var/lib/millpool
        #[arg(long)]
        in_place: bool,
    },
    /// Install and start the nodes, over SSH or on this host. It overwrites no keys, settings or data, so you can repeat it
    #[command(after_help = "Examples:
  millpool-scheduler deploy pool --package millpool-scheduler_*.deb
  sudo millpool-scheduler deploy pool --local")]
    Deploy(Deploy),
    /// Create the certificate and settings of a further node, or of a replacement
    InitNode {
        /// The folder that init created
        folder: PathBuf,
        /// The new node
        #[arg(value_name = "HOST[:PORT]")]
        host: String,
    },
    /// Issue new certificates for the nodes' existing keys. Running nodes load them without a restart
    Renew {
        /// The folder that init created
        folder: PathBuf,
        /// How long they are valid
        #[arg(long, default_value_t = DAYS_DEFAULT, value_parser = clap::value_parser!(u32).range(1..=3650))]
        days: u32,
        /// A name or address to add to every certificate; repeatable
        #[arg(long, value_name = "HOST")]
        name: Vec<String>,
    },
}

/// The arguments of `deploy`.
#[derive(clap::Args, Clone, Debug)]
pub struct Deploy {
    /// The folder that init created
    pub(crate) folder: PathBuf,
    /// The Debian package of millpool-scheduler, unless the hosts have it already
    #[arg(long, value_name = "FILE")]
    pub(crate) package: Option<PathBuf>,
    /// The SSH user; any but root needs sudo without a password
    #[arg(long, value_name = "NAME", default_value = "root")]
    pub(crate) user: String,
    /// Install the node on this host, without SSH; run it with sudo
    #[arg(long, conflicts_with = "user")]
    pub(crate) local: bool,
    /// Only this node
    #[arg(long, value_name = "ID")]
    pub(crate) node: Option<usize>,
}
