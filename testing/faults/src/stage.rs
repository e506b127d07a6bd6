//! A scenario's fixture: a cluster with an alliance, buyers at work, and the record of how long
//! whatever happened kept them waiting.

use crate::args::{Args, Plant};
use crate::certificates;
use crate::check::{Verdict, Witness, broken};
use crate::load::{Book, Load};
use crate::network::Network;
use anyhow::Context as _;
use millpool_cli::client::{Client, ErrorKind};
use millpool_demo::alliance::{Alliance, Blueprint};
use millpool_demo::clock::wall_ms;
use millpool_demo::cluster::{Cluster, NODES, Options, Security};
use millpool_demo::everyday::{self, own::Planners};
use millpool_demo::ledger::{Ledger, Standing};
use millpool_demo::setup;
use millpool_proto::v1::{
    BookRequest, Booking, Consistency, GetBookingRequest, GetStatusRequest, Principal, PutPrincipalRequest,
    Role, TransferLeaderRequest,
};
use rand::{SeedableRng as _, rngs::StdRng};
use rustix::process::Signal;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

/// While a majority can talk, and after it can again, somebody's booking is acknowledged within this.
pub(crate) const ANSWERS_WITHIN: Duration = Duration::from_secs(10);
/// What a leader has acknowledged before a fault strikes it has arrived this long after: whoever is served later has a
/// leader that does without the struck nodes.
const AFTERMATH: Duration = Duration::from_secs(1);
/// How long one of its answers may take.
const READ_PATIENCE: Duration = Duration::from_secs(2);
/// Once every fault has ended, every node knows what the others know within this.
pub(crate) const LEVEL_WITHIN: Duration = Duration::from_secs(30);
/// How long a cluster without faults may take to come up.
const UP_WITHIN: Duration = Duration::from_secs(60);
/// Buyers at work.
const BUYERS: usize = 8;
/// How long a buyer waits for one answer before it asks elsewhere.
const ATTEMPT: Duration = Duration::from_secs(2);
/// Machines of the alliance.
const MACHINES: usize = 60;
/// Days that it lends: long, so that the pool does not fill up.
const DAYS: i64 = 90;
/// Log entries between snapshots: few, so that faults meet snapshots, too.
const SNAPSHOT_EVERY: u64 = 2000;
/// Calm before the first fault.
const CALM: Duration = Duration::from_secs(1);

/// The operator's token in a cluster without security.
pub(crate) const OPERATOR: &str = "operator:faults";

/// A buyer's name.
fn buyer(number: usize) -> String {
    format!("buyer-{number}")
}

/// One run of one scenario.
pub(crate) struct Run {
    pub(crate) args: Args,
    /// How often the fault strikes.
    pub(crate) rounds: usize,
    /// The folder with the built binaries.
    pub(crate) bin_dir: PathBuf,
    /// Where everything of this run is kept.
    pub(crate) folder: PathBuf,
}

impl Run {
    /// Coordinators as a scenario begins with them.
    pub(crate) fn options(&self) -> Options {
        let mut options = Options::new(self.bin_dir.clone(), self.folder.clone());
        (options.optimise_every_ms, options.optimise_for_ms) = (2000, 500);
        options.snapshot_every = Some(SNAPSHOT_EVERY);
        "warn".clone_into(&mut options.log);
        options
    }

    /// Numbers from the seed.
    pub(crate) fn random(&self) -> StdRng {
        StdRng::seed_from_u64(self.args.seed)
    }

    /// Whether this is planted.
    pub(crate) fn plants(&self, plant: Plant) -> bool {
        self.args.plant == Some(plant)
    }
}

/// How a scenario went.
#[derive(Clone, Debug, Default)]
pub(crate) struct Account {
    /// How often a fault struck.
    pub(crate) faults: usize,
    /// The longest that nobody's booking was acknowledged, around a fault.
    pub(crate) unanswered_max: Duration,
    /// The longest from a fault's end to an acknowledged booking.
    pub(crate) answered_max: Duration,
    /// The longest from a fault's end until all nodes knew the same.
    pub(crate) level_max: Duration,
    /// The longest that nobody's booking was acknowledged after that, up to the next fault.
    pub(crate) pause_max: Duration,
    /// Whatever else is worth telling.
    pub(crate) notes: Vec<String>,
    /// What the checks said in the end.
    pub(crate) verdict: Verdict,
}

/// Everything that is running.
pub(crate) struct Stage {
    pub(crate) cluster: Cluster,
    pub(crate) alliance: Alliance,
    pub(crate) load: Load,
    pub(crate) operator: Client,
    pub(crate) account: Account,
    buyers: BTreeMap<String, Client>,
    planners: Planners,
    security: Option<Security>,
    plant: Option<Plant>,
    /// What the last fault has left, while nothing is broken.
    calm: Option<Calm>,
}

/// The time between two faults.
struct Calm {
    /// When somebody was first served again.
    since: Instant,
    /// The term of the leader that did without the struck nodes, if there was one.
    led: Option<u64>,
}

fn operators_token(security: Option<&Security>) -> &str {
    security.map_or(OPERATOR, |security| &security.operator_token)
}

async fn issue_token(operator: &Client, role: Role, name: &str) -> anyhow::Result<String> {
    let expires_at_s = wall_ms() / 1000 + 86_400;
    let principal = Principal { id: name.to_owned(), role: role.into(), expires_at_s, revoked: false };
    let request = PutPrincipalRequest { principal: Some(principal), ..Default::default() };

    Ok(operator.put_principal(request).await.context("creating a token")?.token)
}

impl Stage {
    /// Starts a cluster and sets the alliance up in it. Nobody books yet.
    pub(crate) async fn set_up(run: &Run, options: Options) -> anyhow::Result<Self> {
        Self::set_up_after(run, options, async |_, _| Ok(())).await
    }

    /// The same, after `prepare` has been given the empty cluster and its operator.
    pub(crate) async fn set_up_after(
        run: &Run,
        options: Options,
        prepare: impl AsyncFnOnce(&Cluster, &Client) -> anyhow::Result<()>,
    ) -> anyhow::Result<Self> {
        let start_s = (wall_ms() / 1000).div_euclid(60) * 60;
        let seed = run.args.seed;
        let blueprint = Blueprint { seed, machines: MACHINES, start_s, days: DAYS, own_permille: 0 };
        let security = options.security.clone();
        let mut cluster = Cluster::start(options)?;
        cluster.wait_for_leader(UP_WITHIN).await?;
        let operator = cluster.client(operators_token(security.as_ref()), 0)?;
        // The first operator's token is in force a moment after somebody leads.
        let begun = Instant::now();
        while let Err(error) = operator.get_status(GetStatusRequest {}).await {
            anyhow::ensure!(begun.elapsed() < UP_WITHIN, "the operator's token: {error}");
            tokio::time::sleep(Duration::from_millis(50)).await;
        }

        prepare(&cluster, &operator).await?;

        let alliance = Alliance::new(blueprint);
        setup::create(&operator, &alliance).await.context("creating the alliance")?;
        let sign_in = async |member: &str| match security {
            Some(_) => cluster.client(&issue_token(&operator, Role::Member, member).await?, 0),
            None => cluster.client(&format!("member:{member}"), 0),
        };
        let planners = everyday::set_up(&operator, sign_in, &alliance).await?;

        Ok(Self {
            cluster,
            alliance,
            planners,
            load: Load::new(seed, start_s),
            operator,
            account: Account::default(),
            buyers: BTreeMap::new(),
            security,
            plant: run.args.plant,
            calm: None,
        })
    }

    /// The operator, who asks this node first.
    pub(crate) fn operator_at(&self, index: usize) -> anyhow::Result<Client> {
        self.cluster.client(operators_token(self.security.as_ref()), index)
    }

    /// A cluster on loopback with buyers at work.
    pub(crate) async fn busy(run: &Run) -> anyhow::Result<Self> {
        let mut stage = Self::set_up(run, run.options()).await?;
        stage.go_to_work().await?;
        Ok(stage)
    }

    /// The same in a network's namespaces, with TLS.
    pub(crate) async fn busy_in(run: &Run, network: &Network) -> anyhow::Result<Self> {
        let mut options = run.options();
        options.sites = std::array::from_fn(|index| network.place(index, &options.sites[index]));
        options.security = Some(certificates::issue(&run.folder.join("certificates"), &options.sites)?);

        let mut stage = Self::set_up(run, options).await?;
        stage.go_to_work().await?;
        Ok(stage)
    }

    /// Buyers begin to book, spread over all nodes.
    pub(crate) async fn go_to_work(&mut self) -> anyhow::Result<()> {
        for number in 0..BUYERS {
            let name = buyer(number);
            let token = self.token(&name).await?;
            let client = self.cluster.client(&token, number)?.with_patience(ATTEMPT, Duration::from_secs(30));
            self.buyers.insert(name.clone(), client.clone());
            self.load.add(&name, client);
        }
        tokio::time::sleep(CALM).await;
        Ok(())
    }

    /// The checks in the end know of a buyer whose bookings are made by others than the load.
    pub(crate) async fn acquaint(&mut self, name: &str) -> anyhow::Result<()> {
        let token = self.token(name).await?;
        self.buyers.insert(name.to_owned(), self.cluster.client(&token, 0)?);
        Ok(())
    }

    /// A buyer who knows one node alone begins to book.
    pub(crate) async fn stand_beside(&mut self, name: &str, index: usize) -> anyhow::Result<()> {
        let token = self.token(name).await?;
        let anywhere = self.cluster.client(&token, index)?;
        let one = anywhere.at(&self.cluster.endpoints()[index])?;
        self.buyers.insert(name.to_owned(), anywhere);
        self.load.add(name, one.with_patience(ATTEMPT, 2 * ATTEMPT));
        Ok(())
    }

    /// A buyer's token, made by the operator where tokens are asked for.
    async fn token(&self, name: &str) -> anyhow::Result<String> {
        if self.security.is_none() {
            return Ok(format!("buyer:{name}"));
        }
        issue_token(&self.operator, Role::Buyer, name).await
    }

    /// What the buyers were told so far.
    pub(crate) fn book(&self) -> &Book {
        self.load.book()
    }

    /// The node that leads.
    pub(crate) async fn leader(&mut self) -> anyhow::Result<usize> {
        self.check_alive()?;
        self.cluster.wait_for_leader(ANSWERS_WITHIN).await.map_err(|error| broken(format!("{error:#}")))
    }

    /// Breaks unless every node runs that is meant to.
    pub(crate) fn check_alive(&mut self) -> anyhow::Result<()> {
        self.cluster.check_alive().map_err(|error| broken(format!("{error:#}")))
    }

    /// Breaks unless a booking is acknowledged soon after an instant. Answers with how soon.
    pub(crate) async fn answers_after(&mut self, instant: Instant) -> anyhow::Result<Duration> {
        loop {
            self.check_alive()?;
            if let Some(at) = self.book().first_after(instant) {
                return Ok(at - instant);
            }
            if instant.elapsed() > ANSWERS_WITHIN {
                return Err(broken(format!("no booking was acknowledged within {ANSWERS_WITHIN:?}")));
            }
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    }

    /// Breaks unless this buyer is served soon after an instant.
    pub(crate) async fn acknowledges_of(&mut self, buyer: &str, instant: Instant) -> anyhow::Result<()> {
        while self.book().of_after(buyer, instant) == 0 {
            self.check_alive()?;
            if instant.elapsed() > ANSWERS_WITHIN {
                return Err(broken(format!("{buyer} was not served within {ANSWERS_WITHIN:?}")));
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        Ok(())
    }

    /// A fault that began at `began` ended at `healed`: somebody must be served soon, all nodes must come to know the same, and
    /// everybody must have been served by then. The account takes the times.
    pub(crate) async fn recovers(&mut self, began: Instant, healed: Instant) -> anyhow::Result<()> {
        self.was_calm(began)?;
        let answered = self.answers_after(healed).await?;
        let level = self.cluster.wait_until_level(LEVEL_WITHIN).await;
        level.map_err(|error| broken(format!("{error:#}")))?;
        for index in 0..NODES {
            self.serves(index).await?;
        }
        let level = healed.elapsed();
        for number in 0..BUYERS {
            self.acknowledges_of(&buyer(number), healed).await?;
        }
        let unanswered = self.book().longest_gap(began, healed + answered);
        let account = &mut self.account;
        account.faults += 1;
        account.unanswered_max = account.unanswered_max.max(unanswered);
        account.answered_max = account.answered_max.max(answered);
        account.level_max = account.level_max.max(level);
        let led = self.book().term(began + AFTERMATH, healed);
        self.calm = Some(Calm { since: healed + answered, led });
        Ok(())
    }

    /// Breaks if the leader that did without the struck nodes was succeeded between the last fault's end and an instant: a
    /// node that came back has deposed it then. How long bookings paused is noted, and not judged: a slow disk does it, too.
    pub(crate) fn was_calm(&mut self, until: Instant) -> anyhow::Result<()> {
        let Some(Calm { since, led }) = self.calm.take() else { return Ok(()) };
        let pause = self.book().longest_gap(since, until);
        self.account.pause_max = self.account.pause_max.max(pause);
        match (led, self.book().term(since, until)) {
            (Some(led), Some(leads)) if leads > led => {
                Err(broken(format!("the leader of term {led} was deposed, and nothing was broken")))
            }
            _ => Ok(()),
        }
    }

    /// The buyers end what they have begun, and go.
    pub(crate) async fn rest(&mut self) -> anyhow::Result<()> {
        self.was_calm(Instant::now())?;
        self.load.rest().await
    }

    /// Breaks unless a node answers a fresh read soon: clients go elsewhere, and would not notice.
    pub(crate) async fn serves(&self, index: usize) -> anyhow::Result<()> {
        let began = Instant::now();
        while self.book().newest().is_some() && !self.reads_freshly(index, READ_PATIENCE).await? {
            if began.elapsed() > ANSWERS_WITHIN {
                return Err(broken(format!("node {} serves no linearizable read", index + 1)));
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        Ok(())
    }

    /// Asks a node that may have lost its cluster for the newest acknowledged booking, freshly. It may give no
    /// answer; it must not say that there is none. Answers whether it gave one.
    pub(crate) async fn reads_freshly(&self, index: usize, patience: Duration) -> anyhow::Result<bool> {
        let Some((buyer, booking_id)) = self.book().newest() else { return Ok(false) };
        let client =
            self.buyers[&buyer].at(&self.cluster.endpoints()[index])?.with_patience(patience, patience);
        let serializable = self.plant == Some(Plant::Stale);
        let consistency = Some(Consistency { serializable, min_revision: 0 });
        let request = GetBookingRequest { booking_id: booking_id.clone(), consistency };
        match client.get_booking(request).await {
            Ok(_) => Ok(true),
            Err(error) if error.kind == ErrorKind::Refused => {
                let how = format!("node {} does not know the acknowledged {booking_id}: {error}", index + 1);
                Err(broken(how))
            }
            Err(_) => Ok(false),
        }
    }

    /// What the checks need.
    pub(crate) fn witness(&self) -> Witness<'_> {
        Witness {
            cluster: &self.cluster,
            alliance: &self.alliance,
            operator: &self.operator,
            buyers: &self.buyers,
            planners: &self.planners,
            book: self.load.book(),
        }
    }

    /// The buyers go, everything is checked, and the nodes stop in good order.
    pub(crate) async fn finish(mut self) -> anyhow::Result<Account> {
        if self.plant == Some(Plant::Depose) {
            self.depose().await?;
        }
        self.rest().await?;
        self.plant()?;
        self.operator.get_status(GetStatusRequest {}).await.map_err(|error| broken(error.to_string()))?;
        let mut verdict = self.witness().judge().await?;
        if let Err(error) = self.check_alive() {
            verdict.faults.push(format!("{error:#}"));
        }
        self.account.verdict = verdict;
        self.cluster.stop().await.map_err(|error| broken(format!("{error:#}")))?;
        Ok(self.account)
    }

    /// Plants what the checks must find, if anything is to be planted.
    fn plant(&self) -> anyhow::Result<()> {
        match self.plant {
            Some(Plant::Lose) => invent(&self.book().ledger),
            Some(Plant::Die) => self.cluster.signal_node(NODES - 1, Signal::KILL)?,
            Some(_) | None => {}
        }
        Ok(())
    }

    /// The leader is succeeded, though it is well, and the next one serves.
    async fn depose(&mut self) -> anyhow::Result<()> {
        let next = (self.leader().await? + 1) % NODES;
        let request = TransferLeaderRequest { node_id: self.cluster.as_member(next).id };
        self.operator.transfer_leader(request).await.context("deposing the leader")?;
        self.answers_after(Instant::now() + AFTERMATH).await?;
        Ok(())
    }
}

/// Notes a booking as acknowledged that was never made.
fn invent(ledger: &Ledger) {
    let booking = Booking { id: "b999999".to_owned(), ..Booking::default() };
    ledger.booked("buyer-0", BookRequest::default(), &booking);
    ledger.now_stands(&booking.id, Standing::InDoubt);
}

/// The folder of this binary, where the others are, too.
pub(crate) fn binaries() -> anyhow::Result<PathBuf> {
    let own = std::env::current_exe()?;
    Ok(own.parent().unwrap_or(Path::new(".")).to_owned())
}
