//! In-process runs of the command against the fake cluster.

use super::{Cluster, FakeNode, sample};
use expect_test::Expect;
use jiff::{Timestamp, tz::TimeZone};
use millpool_cli::connection::Environment;
use millpool_cli::{Clock, Surroundings, run};
use millpool_proto::v1::*;
use serde_json::Value;
use std::io::{self, Write};
use std::time::Duration;

const ORDER: [&str; 14] = [
    "--quantity",
    "20",
    "--material",
    "aluminium",
    "--size",
    "200x120x60",
    "--mass",
    "3kg",
    "--op",
    "five-axis family=F1 setup=20m run=6m tol=20",
    "--op",
    "cmm family=F2 run=90s",
    "--due",
    "+5d",
];

/// A command followed by the flags of the sample order.
pub fn with_order<'a>(command: &[&'a str]) -> Vec<&'a str> {
    [command, &ORDER].concat()
}

/// What a run left behind.
pub struct Ran {
    pub exit_code: u8,
    pub answers: String,
    pub notices: String,
}

impl Ran {
    pub fn json(&self) -> Value {
        assert_eq!(self.exit_code, 0, "{}", self.notices);
        serde_json::from_str(&self.answers).unwrap()
    }
}

/// A pool with one node to run commands against.
pub struct Pool {
    pub cluster: Cluster,
    pub node: FakeNode,
}

impl Pool {
    pub fn new() -> Self {
        let cluster = Cluster::new(sample::state());
        let node = cluster.start(1);
        Self { cluster, node }
    }

    pub async fn run(&self, words: &[&str]) -> Ran {
        self.run_at(sample::NOW_S, words).await
    }

    /// Runs it at another time than the sample's.
    pub async fn run_at(&self, now_s: i64, words: &[&str]) -> Ran {
        let mut ran = bare_at(now_s, self.words(words)).await;
        let endpoints = format!(" --endpoints={}", self.node.address);
        for text in [&mut ran.answers, &mut ran.notices] {
            *text = text.replace(&endpoints, "").replace(&self.node.address, "node1:7400");
        }
        ran
    }

    /// Runs it with an output that takes nothing. Answers with its exit code and notices.
    pub async fn run_unheard(&self, why: io::ErrorKind, words: &[&str]) -> (u8, String) {
        run_to(&mut Closed(why), sample::NOW_S, self.words(words), std::future::pending()).await
    }

    /// Breaks it off once the node has heard this call.
    pub async fn run_until(&self, call: &'static str, words: &[&str]) -> (u8, String) {
        let heard = async {
            while !self.node.calls().contains(&call) {
                tokio::time::sleep(Duration::from_millis(5)).await;
            }
        };
        run_to(&mut io::sink(), sample::NOW_S, self.words(words), heard).await
    }

    fn words(&self, words: &[&str]) -> Vec<String> {
        let endpoints = format!("--endpoints={}", self.node.address);
        ["millpool"].iter().chain(words).map(ToString::to_string).chain([endpoints]).collect()
    }

    /// Runs it and compares what people read.
    pub async fn shows(&self, words: &[&str], expected: Expect) {
        let ran = self.run(words).await;
        expected.assert_eq(&(ran.answers + &ran.notices));
    }

    pub fn with_booking(self, booking: Booking) -> Self {
        self.cluster.change(booking);
        self
    }
}

/// Runs the command at the sample's time, with nothing from this machine's environment.
pub async fn bare(words: Vec<String>) -> Ran {
    bare_at(sample::NOW_S, words).await
}

async fn bare_at(now_s: i64, words: Vec<String>) -> Ran {
    let mut answers = Vec::new();
    let (exit_code, notices) = run_to(&mut answers, now_s, words, std::future::pending()).await;
    Ran { exit_code, answers: String::from_utf8(answers).unwrap(), notices }
}

/// Runs the command with its answers going there, until it ends or is interrupted: its exit code and notices.
async fn run_to(
    answers: &mut (dyn Write + Send),
    now_s: i64,
    words: Vec<String>,
    interrupted: impl Future<Output = ()>,
) -> (u8, String) {
    let mut notices = Vec::new();
    let around = Surroundings {
        answers,
        notices: &mut notices,
        clock: Clock {
            now: Timestamp::from_second(now_s).unwrap(),
            zone: TimeZone::get("Asia/Shanghai").unwrap(),
        },
        follows_simulated_clock: false,
        environment: Environment::default(),
        terminal: None,
        interrupted: Box::pin(interrupted),
    };
    let exit_code = run(words, around).await;
    (exit_code, String::from_utf8(notices).unwrap())
}

/// An output that takes nothing.
struct Closed(io::ErrorKind);

impl Write for Closed {
    fn write(&mut self, _: &[u8]) -> io::Result<usize> {
        Err(self.0.into())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
