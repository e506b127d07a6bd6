//! Benchmark setup: the cluster, the alliance and the clients.

use crate::args::{Setup, Solver};
use crate::buyer::Buyer;
use crate::overtime;
use anyhow::{Context as _, ensure};
use millpool_cli::client::{Client, ClientOptions};
use millpool_demo::alliance::{Alliance, Blueprint};
use millpool_demo::clock::{AllianceClock, wall_ms};
use millpool_demo::cluster::{Cluster, NODES, Options, Version};
use millpool_demo::small::Orders;
use millpool_demo::{everyday, setup};
use millpool_proto::v1::{CreateOfferRequest, GetStatusRequest, Policy};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

/// Days that the alliance lends: long, so that the pool does not fill up.
const DAYS: i64 = 90;
/// How long what is to be forgotten soon is known, seconds.
const KEPT_S: u32 = 60;
/// Where the solver never rests, ms: it looks this often whether there is more to do.
const HARDLY_A_PAUSE_MS: u64 = 10;
/// How long a cluster may take to have a leader.
const LEADER_WAIT: Duration = Duration::from_secs(30);

/// Everything that is running.
pub(crate) struct Stage {
    /// The alliance that was set up, or would have been.
    pub(crate) alliance: Alliance,
    /// Its clock.
    pub(crate) clock: AllianceClock,
    /// The cluster, unless another was pointed to.
    own: Option<Cluster>,
    endpoints: Vec<String>,
    /// Where the leader is in the endpoints, as it was at the start.
    leader: usize,
    spread: bool,
    /// Of each order, where that is said.
    operations: Option<usize>,
    has_supplies: bool,
    asks_for_fastest: bool,
    /// A folder to remove in the end.
    temporary: Option<PathBuf>,
}

impl Stage {
    /// Starts a cluster, and sets the alliance up in it.
    pub(crate) async fn set_up(args: &Setup) -> anyhow::Result<Self> {
        Self::at_speed(1, args).await
    }

    /// The same with a clock that runs `scale` times faster than real time.
    pub(crate) async fn at_speed(scale: i64, args: &Setup) -> anyhow::Result<Self> {
        let clock = match scale {
            1 => AllianceClock::wall(),
            scale => AllianceClock { epoch_ms: wall_ms(), scale },
        };
        Self::with(args, standard_alliance(args), clock).await
    }

    /// The same with a given alliance and clock.
    pub(crate) async fn with(args: &Setup, alliance: Alliance, clock: AllianceClock) -> anyhow::Result<Self> {
        Self::open(&[], args, alliance, clock).await
    }

    /// Uses the cluster at `endpoints`, or starts one if there are none.
    pub(crate) async fn at(endpoints: &[String], args: &Setup) -> anyhow::Result<Self> {
        Self::open(endpoints, args, standard_alliance(args), AllianceClock::wall()).await
    }

    async fn open(
        endpoints: &[String],
        args: &Setup,
        alliance: Alliance,
        clock: AllianceClock,
    ) -> anyhow::Result<Self> {
        let mut stage = Self {
            alliance,
            clock,
            own: None,
            endpoints: endpoints.to_vec(),
            leader: 0,
            spread: args.spread,
            operations: args.operations,
            has_supplies: args.everyday,
            asks_for_fastest: !args.no_fastest,
            temporary: None,
        };
        if endpoints.is_empty() {
            stage.start_own(args).await?;
        }

        let operator = stage.client("operator:load", 0)?;
        let counts = operator.get_status(GetStatusRequest {}).await?.counts.unwrap_or_default();
        if counts.machines == 0 {
            setup::create(&operator, &stage.alliance).await.context("creating the alliance")?;
        }

        if args.everyday {
            let sign_in = async |member: &str| stage.client(&format!("member:{member}"), 0);
            let planners = everyday::set_up(&operator, sign_in, &stage.alliance).await?;
            eprintln!("the plants have {} own orders", planners.first_orders());
        }
        if args.offer_overtime {
            for offer in overtime::offers(&stage.alliance) {
                let request = CreateOfferRequest { offer: Some(offer), ..Default::default() };
                operator.create_offer(request).await.context("offering overtime")?;
            }
        }
        Ok(stage)
    }

    async fn start_own(&mut self, args: &Setup) -> anyhow::Result<()> {
        let bin_dir = std::env::current_exe()?.parent().context("the folder of this binary")?.to_owned();
        let data_dir = match &args.data {
            Some(folder) => folder.clone(),
            // The system's temporary folder may be in memory, where a sync costs nothing.
            None => bin_dir.join(format!("millpool-load-{}", std::process::id())),
        };
        ensure!(!data_dir.exists(), "{} exists; name a new folder with --data", data_dir.display());
        std::fs::create_dir_all(&data_dir).with_context(|| format!("creating {}", data_dir.display()))?;
        self.temporary = args.data.is_none().then(|| data_dir.clone());
        let mut options = Options::new(bin_dir, data_dir);
        match args.solver {
            Solver::Off => options.optimise_for_ms = 0,
            Solver::Usual => {}
            Solver::Always => options.optimise_every_ms = HARDLY_A_PAUSE_MS,
        }
        options.log.clone_from(&args.log);
        options.clock = self.clock;
        options.begins = args.coordinator.clone().map_or(Version::Present, Version::Binary);
        let mut cluster = Cluster::start(options)?;
        self.leader = cluster.wait_for_leader(LEADER_WAIT).await?;
        self.endpoints = cluster.endpoints();
        eprintln!(
            "three coordinators on {}; node {} is the leader",
            self.endpoints.join(", "),
            self.leader + 1
        );
        self.own = Some(cluster);
        Ok(())
    }

    /// Request ids are remembered for a minute: in a measurement that asks a year's or a day's worth within minutes, as
    /// many are known as would be in that year or on that day.
    pub(crate) async fn forget_soon(&self) -> anyhow::Result<()> {
        let operator = self.client("operator:load", 0)?;
        Ok(setup::change_policy(&operator, |policy| Policy { request_id_keep_s: KEPT_S, ..policy }).await?)
    }

    /// And what is over is known for a minute: over the minutes of a measurement as much comes as goes.
    pub(crate) async fn forget_what_is_over(&self) -> anyhow::Result<()> {
        let operator = self.client("operator:load", 0)?;
        Ok(setup::change_policy(&operator, |policy| Policy { history_keep_s: KEPT_S, ..policy }).await?)
    }

    /// A client of its own connections. The leader is preferred, or with `--spread` node after node.
    pub(crate) fn client(&self, token: &str, number: usize) -> anyhow::Result<Client> {
        Ok(Client::new(self.client_options(token, number))?)
    }

    pub(crate) fn client_options(&self, token: &str, number: usize) -> ClientOptions {
        let mut endpoints = self.endpoints.clone();
        let first = if self.spread { number } else { self.leader };
        let count = endpoints.len().max(1);
        endpoints.rotate_left(first % count);
        ClientOptions {
            endpoints,
            token: Some(token.to_owned()),
            attempt_timeout: Duration::from_secs(5),
            ..ClientOptions::default()
        }
    }

    /// The folder for storage and logs of what was started here.
    pub(crate) fn folder(&self) -> anyhow::Result<&Path> {
        self.own
            .as_ref()
            .map(|own| own.folder(0).parent().unwrap_or(own.folder(0)))
            .context("this workload needs a cluster started by millpool-load")
    }

    /// Where the coordinators are.
    pub(crate) fn endpoints(&self) -> &[String] {
        &self.endpoints
    }

    /// Where the metrics are of the coordinator that led at the start, if it was started here.
    pub(crate) fn metrics_address(&self) -> Option<&str> {
        self.own.as_ref().map(|own| own.metrics_address(self.leader))
    }

    /// The running coordinators that were started here.
    pub(crate) fn process_ids(&self) -> impl Iterator<Item = u32> {
        (0..NODES).filter_map(|index| self.own.as_ref()?.process_id(index))
    }

    /// The time on processors of each coordinator that was started here, seconds.
    pub(crate) fn busy_s(&self) -> Vec<f64> {
        self.process_ids().filter_map(crate::agents::busy_s).collect()
    }

    /// As many clients, each another buyer. What they ask for is new, also if some were here before: no request id may come
    /// twice, as it would be answered with what was booked under it.
    pub(crate) fn buyers(&self, count: usize) -> anyhow::Result<Vec<Buyer>> {
        static GROUPS: AtomicUsize = AtomicUsize::new(0);
        let group = format!("load-{}-{}", std::process::id(), GROUPS.fetch_add(1, Ordering::Relaxed));
        let Blueprint { seed, start_s, .. } = self.alliance.blueprint;
        let buyer = |number: usize| {
            let client = self.client(&format!("buyer:load-{number}"), number)?;
            Ok(Buyer::new(
                client,
                Orders::new(seed, number, start_s, &group)
                    .with_operations(self.operations)
                    .with_supplies(self.has_supplies)
                    .with_fastest(self.asks_for_fastest),
            ))
        };
        (0..count).map(buyer).collect()
    }

    /// The cluster that was started here.
    pub(crate) fn cluster(&mut self) -> anyhow::Result<&mut Cluster> {
        self.own.as_mut().context("this workload needs a cluster started by millpool-load")
    }

    /// The resident memory of each coordinator that was started here, bytes.
    pub(crate) fn resident_bytes(&self) -> Vec<u64> {
        self.process_ids().filter_map(resident_bytes).collect()
    }

    /// Stops what was started.
    pub(crate) async fn tear_down(self) -> anyhow::Result<()> {
        if let Some(cluster) = self.own {
            cluster.stop().await?;
        }
        if let Some(folder) = self.temporary {
            std::fs::remove_dir_all(&folder).with_context(|| format!("removing {}", folder.display()))?;
        }
        Ok(())
    }
}

fn standard_alliance(args: &Setup) -> Alliance {
    let start_s = (wall_ms() / 1000).div_euclid(60) * 60;
    Alliance::new(Blueprint {
        seed: args.seed,
        machines: args.machines,
        start_s,
        days: DAYS,
        own_permille: 0,
    })
}

fn resident_bytes(process: u32) -> Option<u64> {
    let text = std::fs::read_to_string(format!("/proc/{process}/status")).ok()?;
    let kib = text.lines().find_map(|line| line.strip_prefix("VmRSS:"))?;
    kib.trim().trim_end_matches(" kB").parse::<u64>().ok().map(|kib| kib << 10)
}
