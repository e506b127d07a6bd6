//! Result reporting, as tables and as JSON.

use crate::args::{Setup, Solver};
use crate::sample::Sample;
use crate::targets::{self, Outcome, Target};
use comfy_table::{Table, presets};
use serde::Serialize;
use std::collections::BTreeMap;

/// Everything that was measured.
#[derive(Clone, Debug, Default, Serialize)]
pub(crate) struct Results {
    /// Cores that everything shared: coordinators, clients and solver.
    cores: usize,
    /// Machines of the alliance.
    machines: usize,
    /// Operations of each order; none where they were one or two.
    operations: Option<usize>,
    /// When the solver worked beside it all; none where it took turns.
    pub(crate) solver: Option<Solver>,
    /// Whether clients preferred the leader.
    leader_preferred: bool,
    /// Whether the alliance had own orders, overtime and supplies.
    everyday: bool,
    /// Whether no order asked for the fastest option.
    no_fastest: bool,
    /// One a measurement.
    measurements: Vec<Measurement>,
    /// One a number of clients and repeat: etcd's puts, and bookings.
    pairs: Vec<Pair>,
    /// Times without an acknowledged booking, s.
    pub(crate) failovers: Vec<f64>,
    /// What else was seen, in words.
    notes: Vec<String>,
    /// The run's targets and their outcomes.
    targets: Vec<Outcome>,
}

#[derive(Clone, Debug, Serialize)]
struct Measurement {
    what: String,
    clients: usize,
    #[serde(flatten)]
    measured: Measured,
}

#[derive(Clone, Debug, Serialize)]
struct Pair {
    clients: usize,
    puts: Measured,
    booked: Measured,
}

/// A measurement's figures.
#[derive(Clone, Debug, Serialize)]
struct Measured {
    seconds: f64,
    count: u64,
    per_second: f64,
    p50_ms: f64,
    p99_ms: f64,
    p999_ms: f64,
    max_ms: f64,
    /// Time on processors for each, of coordinators, clients and kernel.
    busy_us: Option<f64>,
    refused: BTreeMap<String, u64>,
    unanswered: BTreeMap<String, u64>,
}

impl Measured {
    fn of(sample: &Sample) -> Self {
        Self {
            seconds: sample.elapsed.as_secs_f64(),
            count: sample.latency_us.len(),
            per_second: sample.rate(),
            p50_ms: sample.ms(0.5),
            p99_ms: sample.ms(0.99),
            p999_ms: sample.ms(0.999),
            max_ms: sample.ms(1.0),
            busy_us: sample.busy_us(),
            refused: sample.refused.clone(),
            unanswered: sample.unanswered.clone(),
        }
    }
}

impl Results {
    /// For a workload without a cluster.
    pub(crate) fn new(machines: usize) -> Self {
        Self {
            cores: std::thread::available_parallelism().map_or(1, usize::from),
            machines,
            ..Self::default()
        }
    }

    pub(crate) fn of(setup: &Setup) -> Self {
        Self {
            operations: setup.operations,
            solver: Some(setup.solver),
            leader_preferred: !setup.spread,
            everyday: setup.everyday,
            no_fastest: setup.no_fastest,
            notes: setup.coordinator.iter().map(|file| format!("coordinator: {}", file.display())).collect(),
            ..Self::new(setup.machines)
        }
    }

    /// Takes a measurement, and says it.
    pub(crate) fn add(&mut self, what: &str, clients: usize, sample: &Sample) {
        let measured = Measured::of(sample);
        eprintln!("{what}, {clients} clients: {:.0} per second", measured.per_second);
        self.measurements.push(Measurement { what: what.to_owned(), clients, measured });
    }

    /// Takes what is worth telling, and says it.
    pub(crate) fn note(&mut self, note: String) {
        eprintln!("{note}");
        self.notes.push(note);
    }

    /// Takes what was measured side by side, and says it.
    pub(crate) fn add_pair(&mut self, clients: usize, puts: &Sample, booked: &Sample) {
        let (puts, booked) = (Measured::of(puts), Measured::of(booked));
        eprintln!(
            "{clients} clients: {:.0} puts and {:.0} bookings per second",
            puts.per_second, booked.per_second
        );
        self.pairs.push(Pair { clients, puts, booked });
    }

    /// Compares a value with its target, and prints the outcome.
    pub(crate) fn check(&mut self, target: &Target, figure: f64) {
        let outcome = target.check(figure);
        eprintln!("{outcome}");
        self.targets.push(outcome);
    }

    /// Compares the worst of the side-by-side measurements with their targets.
    pub(crate) fn check_pairs(&mut self) {
        let ratios = |of: fn(&Measured) -> f64| -> Vec<f64> {
            let ratio = |pair: &&Pair| of(&pair.booked) / of(&pair.puts);
            self.by_clients().values().map(|pairs| median(pairs.iter().map(ratio).collect())).collect()
        };
        let rate = ratios(|m| m.per_second).into_iter().fold(f64::INFINITY, f64::min);
        let latency = ratios(|m| m.p99_ms).into_iter().fold(0.0, f64::max);
        self.check(&targets::RATE_OF_PUTS, rate);
        self.check(&targets::P99_OF_PUTS, latency);
    }

    fn by_clients(&self) -> BTreeMap<usize, Vec<&Pair>> {
        let mut pairs = BTreeMap::<_, Vec<_>>::new();
        for pair in &self.pairs {
            pairs.entry(pair.clients).or_default().push(pair);
        }
        pairs
    }

    /// Whether this run has reached its targets.
    pub(crate) fn reached_all(&self) -> bool {
        self.targets.iter().all(|outcome| outcome.is_reached)
    }
}

/// The results, for people.
pub(crate) fn table(results: &Results) -> String {
    let mut text = Vec::new();
    if !results.measurements.is_empty() {
        text.push(measurements(results));
    }
    if !results.pairs.is_empty() {
        text.push(side_by_side(results));
    }
    if !results.failovers.is_empty() {
        text.push(failovers(&results.failovers));
    }
    if results.everyday {
        text.push("with own orders, overtime and supplies".to_owned());
    }
    if results.no_fastest {
        text.push("no order asked for the fastest option".to_owned());
    }
    text.extend(results.notes.iter().cloned());
    text.extend(results.targets.iter().map(Outcome::to_string));
    text.join("\n")
}

fn measurements(results: &Results) -> String {
    let mut table = Table::new();
    table.load_style(presets::UTF8_HORIZONTAL_ONLY);
    table.set_header([
        "workload",
        "clients",
        "per second",
        "p50 ms",
        "p99 ms",
        "p99.9 ms",
        "max ms",
        "CPU µs",
        "refused",
        "no response",
    ]);
    for Measurement { what, clients, measured: m } in &results.measurements {
        let counts = |counts: &BTreeMap<String, u64>| {
            let each: Vec<String> = counts.iter().map(|(name, count)| format!("{count} {name}")).collect();
            if each.is_empty() { "0".to_owned() } else { each.join(", ") }
        };
        table.add_row([
            what.clone(),
            clients.to_string(),
            format!("{:.0}", m.per_second),
            format!("{:.2}", m.p50_ms),
            format!("{:.2}", m.p99_ms),
            format!("{:.2}", m.p999_ms),
            format!("{:.2}", m.max_ms),
            m.busy_us.map_or("-".to_owned(), |us| format!("{us:.0}")),
            counts(&m.refused),
            counts(&m.unanswered),
        ]);
    }
    let operations = results.operations.map_or("1 or 2".to_owned(), |count| count.to_string());
    let led = if results.leader_preferred { "the leader" } else { "all nodes" };
    format!(
        "{table}\n{} machines, orders of {operations} operations; three coordinators and the clients \
         share {} cores; every write is synced to disk; clients connect to {led}. CPU: total processor \
         time per request.",
        results.machines, results.cores
    )
}

fn side_by_side(results: &Results) -> String {
    let mut table = Table::new();
    table.load_style(presets::UTF8_HORIZONTAL_ONLY);
    table.set_header([
        "clients",
        "puts/s",
        "p50 ms",
        "p99 ms",
        "CPU µs",
        "bookings/s",
        "p50 ms",
        "p99 ms",
        "CPU µs",
        "bookings/puts",
        "failed",
    ]);
    for (clients, pairs) in results.by_clients() {
        let of = |figure: &dyn Fn(&Pair) -> f64| median(pairs.iter().map(|p| figure(p)).collect());
        let failed = |m: &Measured| m.refused.values().chain(m.unanswered.values()).sum::<u64>();
        table.add_row([
            clients.to_string(),
            format!("{:.0}", of(&|p| p.puts.per_second)),
            format!("{:.2}", of(&|p| p.puts.p50_ms)),
            format!("{:.2}", of(&|p| p.puts.p99_ms)),
            format!("{:.0}", of(&|p| p.puts.busy_us.unwrap_or(0.0))),
            format!("{:.0}", of(&|p| p.booked.per_second)),
            format!("{:.2}", of(&|p| p.booked.p50_ms)),
            format!("{:.2}", of(&|p| p.booked.p99_ms)),
            format!("{:.0}", of(&|p| p.booked.busy_us.unwrap_or(0.0))),
            format!("{:.2}", of(&|p| p.booked.per_second / p.puts.per_second)),
            pairs.iter().map(|p| failed(&p.puts) + failed(&p.booked)).sum::<u64>().to_string(),
        ]);
    }
    format!(
        "{table}\n{} machines; medians; three nodes of each system and the clients share {} cores; every \
         write is synced to disk. CPU: total processor time per request.",
        results.machines, results.cores
    )
}

/// The median, or NaN without values.
pub(crate) fn median(mut figures: Vec<f64>) -> f64 {
    figures.sort_by(f64::total_cmp);
    figures.get(figures.len() / 2).copied().unwrap_or(f64::NAN)
}

/// The 99th percentile.
pub(crate) fn p99(mut figures: Vec<f64>) -> f64 {
    figures.sort_by(f64::total_cmp);
    figures[(figures.len() * 99).div_ceil(100) - 1]
}

fn failovers(gaps: &[f64]) -> String {
    let mut sorted = gaps.to_vec();
    sorted.sort_by(f64::total_cmp);
    format!(
        "{} leaders killed: failover median {:.2} s, minimum {:.2} s, maximum {:.2} s",
        sorted.len(),
        sorted[sorted.len() / 2],
        sorted[0],
        sorted[sorted.len() - 1]
    )
}
