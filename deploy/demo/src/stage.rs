//! Set-up: the cluster, the alliance and its backlog on the slow clock, and then the start of the week on the fast one.

use crate::args::Args;
use crate::gateway::Gateway;
use crate::market::Market;
use crate::observe::Observer;
use crate::optimisation::{self, WORTH_OPTIMISING};
use crate::pace::{self, NO_SEARCH, Pace, SEARCH_MS};
use crate::past::PastWeek;
use crate::screen::Screen;
use crate::week::{Week, office_time};
use crate::{estimators, hourly, month_end, report, shaft, staff, visitor};
use anyhow::{Context as _, ensure};
use millpool_cli::client::Client;
use millpool_demo::agents::{Agents, Fate};
use millpool_demo::alliance::{Alliance, Blueprint, DAY_S, ZONE_OFFSET_S};
use millpool_demo::checks::Fault;
use millpool_demo::clock::{AllianceClock, wall_ms};
use millpool_demo::cluster::{self, Cluster};
use millpool_demo::everyday::own::{self, Planners};
use millpool_demo::everyday::{overtime, supplies};
use millpool_demo::ledger::Ledger;
use millpool_demo::patience::PATIENCE;
use millpool_demo::setup;
use millpool_demo::spreadsheets::Importer;
use millpool_proto::v1::Policy;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use tokio::sync::watch;
use tokio::task::JoinHandle;

/// What the binaries are called that must lie beside this one.
const BINARIES: [&str; 3] = ["millpool-scheduler", "millpool-node-agent", "millpool"];
/// Marks a folder as one that the demo may replace.
const MARKER: &str = ".millpool-demo";
/// How long request ids are remembered, seconds of the alliance.
pub(crate) const REQUEST_ID_KEEP_S: u32 = 28 * 86_400;
/// How long a quote is valid, seconds of the alliance: ten minutes on the default clock.
const QUOTE_VALID_S: u32 = 10 * 3600;

/// Everything that is running.
pub(crate) struct Stage {
    pub(crate) args: Args,
    pub(crate) bin_dir: PathBuf,
    pub(crate) alliance: Alliance,
    pub(crate) pace: Pace,
    pub(crate) week: Week,
    pub(crate) cluster: Cluster,
    pub(crate) gateway: Gateway,
    pub(crate) agents: Agents,
    pub(crate) operator: Client,
    pub(crate) market: Arc<Market>,
    pub(crate) observer: Observer,
    pub(crate) staff: JoinHandle<Vec<Fault>>,
    pub(crate) estimators: JoinHandle<Option<Fault>>,
    pub(crate) planners: JoinHandle<Planners>,
    /// The bookings of the imported order list.
    pub(crate) imported: Ledger,
    /// Operations that optimisation of the backlog moved; None if that was not checked.
    pub(crate) moved: Option<u64>,
}

pub(crate) async fn set_up(
    args: Args,
    screen: &Screen,
    stopped: &watch::Receiver<bool>,
) -> anyhow::Result<Stage> {
    let bin_dir = binaries()?;
    let data_dir = fresh_folder(&args.data)?;
    let pace = Pace { scale: args.scale.unwrap_or(if args.seconds.is_some() { 600 } else { 60 }) };
    let mut cluster = start_cluster(&bin_dir, &data_dir, pace, screen).await?;

    // The optimiser is off, so that it moves nothing between a scripted step's reading and its acting.
    let operator = cluster.client("operator:demo", 0)?;
    let importer = Importer {
        program: bin_dir.join("millpool"),
        endpoints: cluster.endpoints(),
        folder: data_dir.join("tables"),
    };
    let start_s = start_s(cluster.clock());
    let opens_s = office_time(start_s);
    let alliance = own::without_blocks(Alliance::of_shops(Blueprint::demo(args.seed, start_s)));
    found(&operator, &importer, &alliance, screen).await?;

    let market = Market::open(&cluster, wall_ms() as u64)?;
    let week = Week::new(&alliance, args.orders);
    play_past_week(&mut cluster, &alliance, &market, &week, pace, screen).await?;

    let remote =
        hourly::prepare(&operator, &alliance, &data_dir).await.context("letting machines by the hour")?;
    let sign_in = async |member: &str| cluster.client(&format!("member:{member}"), 0);
    let planners = Planners::set_up(&operator, sign_in, &alliance, visitor::PLANT).await?;
    screen.say("most members have entered their own orders; the others block that time");
    let machines =
        overtime::offer(&operator, &alliance, visitor::PLANT).await.context("offering overtime")?;
    screen.say(&format!("{machines} machines offer two hours of overtime a day, at 50 % more"));
    let plants =
        supplies::offer(&operator, &alliance, visitor::PLANT).await.context("entering price lists")?;
    screen.say(&format!("{plants} plants have prices for material, outside steps and delivery"));
    let plant = cluster.client(&format!("member:{}", hourly::PLANT), 0)?;
    let start_agents = |cluster: &Cluster, alliance: &Alliance| {
        let (clock, fate) = (cluster.clock(), Fate::ordinary(args.seed));
        Agents::start_with(&bin_dir, &data_dir, alliance, clock, &cluster.endpoints(), fate, Some(&remote))
    };

    // The tour comes before the orders, which would run late meanwhile. The wall clock cannot skip ahead to its slot.
    let has_tour = args.seconds.is_some() && pace.scale > 1;
    if has_tour {
        let (booking_id, slot_s) = hourly::book(&cluster, opens_s).await?;
        pace::change(&mut cluster, NO_SEARCH, |now_s| Pace::TOUR.fast(now_s.max(slot_s))).await?;
        let mut one_plant = alliance.clone();
        one_plant.plants.retain(|plant| plant.id == remote.plant_id);
        let agent = start_agents(&cluster, &one_plant)?;
        let tour = hourly::tour(&cluster, &plant, &booking_id);
        screen.say(&tour.await.context("operating the simulated machine")?);
        agent.stop_within(PATIENCE).await?;
    }

    // An unattended run checks the optimiser first. A visitor need not wait for that, and watches it work.
    let checks_optimiser = args.seconds.is_some();
    if checks_optimiser {
        pace::change(&mut cluster, SEARCH_MS, |now_s| pace.slow(now_s)).await?;
    }
    let clock = cluster.clock();
    // Before the backlog, which would take the previewed time.
    let (imported, bookings) = importer.orders(clock.now_s()).await?;
    screen.say(&report::imported(&bookings));
    let observer = Observer::start(cluster.client("operator:demo", 1)?);
    let earlier = market.tally().promised;
    market.trade(week.backlog(), clock, stopped).join_all().await;
    screen.say(&format!("the week starts with {} booked orders", market.tally().promised - earlier));
    let mut moved = None;
    if checks_optimiser && week.backlog_size() >= WORTH_OPTIMISING {
        screen.say("waiting for the optimiser to improve their plan");
        let count = optimisation::wait(&mut cluster, pace).await?;
        screen.say(&format!("the optimiser has moved {count} operations"));
        moved = Some(count);
    }

    let estimators = estimators::start(&cluster, &alliance, stopped.clone())?;
    if has_tour {
        screen.say(&estimators::tour(&cluster).await.context("asking for a price")?);
    }

    let clock = pace::change(&mut cluster, SEARCH_MS, |now_s| pace.fast(now_s)).await?;
    let agents = start_agents(&cluster, &alliance)?;
    screen.say(&format!(
        "the plants' agents are running simulated machines; the alliance's clock runs {} times as fast",
        clock.scale
    ));

    let gateway = Gateway::start(&cluster).await?;
    if args.seconds.is_none() {
        screen.say(&report::invitation(&cluster.endpoints(), &bin_dir));
    }
    if !has_tour {
        screen.say(&hourly::invitation(&gateway.url, &args.data));
    }
    screen.say(&visitor::sign_ins(&gateway.url));
    tokio::spawn(hourly::machinist(plant, stopped.clone()));
    let staff = staff::start(&cluster, &alliance, clock, stopped.clone())?;
    Ok(Stage {
        args,
        bin_dir,
        alliance,
        pace,
        week,
        cluster,
        gateway,
        agents,
        operator,
        market,
        observer,
        staff,
        estimators,
        planners: tokio::spawn(planners.top_up(clock, stopped.clone())),
        imported,
        moved,
    })
}

/// When the demo's week starts: at 06:00 on the Monday after the set-up's.
fn start_s(clock: AllianceClock) -> i64 {
    // The wall clock cannot skip, and may be just before the end of a shift.
    if clock.scale == 1 {
        return clock.now_s().div_euclid(60) * 60 + 3600;
    }
    let midnight_s = clock.now_s() - (clock.now_s() + ZONE_OFFSET_S).rem_euclid(DAY_S);
    midnight_s + 6 * 3600 + shaft::HEAD_START_S
}

/// Books the visitor's three orders, makes the shaft and the past week's orders, and skips to the demo's week.
async fn play_past_week(
    cluster: &mut Cluster,
    alliance: &Alliance,
    market: &Market,
    week: &Week,
    pace: Pace,
    screen: &Screen,
) -> anyhow::Result<()> {
    let start_s = alliance.blueprint.start_s;
    let shaft = shaft::book(cluster, visitor::BUYER, alliance).await.context("booking the shaft")?;
    visitor::prepare(cluster, start_s).await.context("preparing the sign-ins")?;
    screen.say(&shaft::run(cluster, shaft, pace).await.context("making the shaft")?);
    if pace.scale == 1 {
        return Ok(());
    }

    let orders = week.past(cluster.clock().now_s());
    let past = PastWeek::book(cluster, alliance, market, orders).await.context("booking the past week")?;
    pace.skip_to(cluster, office_time(start_s)).await?;
    let closed = past.close(market, start_s).await.context("reporting the past week")?;
    screen.say(&format!("the plants delivered {closed} orders in the past week"));
    Ok(())
}

async fn start_cluster(
    bin_dir: &Path,
    data_dir: &Path,
    pace: Pace,
    screen: &Screen,
) -> anyhow::Result<Cluster> {
    let mut options = cluster::Options::new(bin_dir.to_owned(), data_dir.to_owned());
    (options.clock, options.web) = (pace.first(), true);
    (options.optimise_every_ms, options.optimise_for_ms) = (1000, NO_SEARCH);
    options.log = "info,millpool_scheduler_planner=debug".to_owned();
    let mut cluster = Cluster::start_demo(options)?;
    let leader = cluster.wait_for_leader(PATIENCE).await?;
    screen.say(&format!(
        "three coordinators on {}; node {} is the leader",
        cluster.endpoints().join(", "),
        leader + 1
    ));
    Ok(cluster)
}

/// Sets the policy, and registers the members, their machines and the buyers.
async fn found(
    operator: &Client,
    importer: &Importer,
    alliance: &Alliance,
    screen: &Screen,
) -> anyhow::Result<()> {
    setup::lengthen_memory(operator, REQUEST_ID_KEEP_S, QUOTE_VALID_S).await?;
    let day_start_s = (DAY_S - ZONE_OFFSET_S) as u32;
    setup::change_policy(operator, |policy| Policy { day_start_s, ..policy }).await?;
    importer.alliance(operator, alliance).await.context("creating the alliance")?;
    screen.say(&format!(
        "{} members imported {} machines from spreadsheets, and lend them",
        alliance.members.len(),
        alliance.machines.len(),
    ));
    month_end::set_terms(operator).await.context("setting the commercial terms")?;
    staff::register(operator, alliance, (visitor::BUYER, visitor::BUYER_NAME))
        .await
        .context("registering the companies")
}

/// The folder that this binary and the others lie in.
fn binaries() -> anyhow::Result<PathBuf> {
    let own = std::env::current_exe().context("finding this binary")?;
    let folder = own.parent().context("finding this binary's folder")?.to_owned();
    let missing: Vec<&str> = BINARIES.into_iter().filter(|name| !folder.join(name).is_file()).collect();
    ensure!(
        missing.is_empty(),
        "{} not found in {}; unpack the whole demo archive, or in a checkout run: make demo",
        missing.join(", "),
        folder.display()
    );
    Ok(folder)
}

/// An empty folder; an earlier demo's is replaced, and any other is left alone.
fn fresh_folder(folder: &Path) -> anyhow::Result<PathBuf> {
    let what = || format!("recreating {}", folder.display());
    if folder.exists() {
        let empty = std::fs::read_dir(folder).with_context(what)?.next().is_none();
        ensure!(
            empty || folder.join(MARKER).exists(),
            "{} holds something else; name an empty folder with --data",
            folder.display()
        );
        std::fs::remove_dir_all(folder).with_context(what)?;
    }
    std::fs::create_dir_all(folder).with_context(what)?;
    std::fs::write(folder.join(MARKER), "made by millpool-demo, and replaced by its next run\n")
        .with_context(what)?;
    folder.canonicalize().with_context(what)
}
