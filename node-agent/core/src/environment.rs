//! Runtime environment: real threads, sockets and randomness, or a deterministic single-threaded simulation.

use crate::rng::Rng;
use std::future::Future;
use std::io;
use std::pin::Pin;
use std::sync::Arc;
use tonic::transport::{Channel, Endpoint, Error};

/// Dials an endpoint some other way than over the system's sockets.
pub type Dial =
    Arc<dyn Fn(Endpoint) -> Pin<Box<dyn Future<Output = Result<Channel, Error>> + Send>> + Send + Sync>;

/// Where an agent gets its threads, connections and randomness.
#[derive(Clone, Default)]
pub enum Environment {
    /// The machine that it runs on.
    #[default]
    Machine,
    /// A simulation.
    Simulation {
        /// The seed of all random numbers.
        seed: u64,
        /// The connector to the coordinators.
        dial: Dial,
    },
}

impl std::fmt::Debug for Environment {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Environment::Machine => f.write_str("Machine"),
            Environment::Simulation { seed, .. } => write!(f, "Simulation({seed})"),
        }
    }
}

impl Environment {
    /// Whether files are written on background threads.
    pub(crate) fn has_threads(&self) -> bool {
        matches!(self, Environment::Machine)
    }

    /// For jitter.
    pub fn rng(&self) -> Rng {
        match self {
            Environment::Machine => Rng::from_system(),
            Environment::Simulation { seed, .. } => Rng::from_seed(*seed),
        }
    }

    /// A random identity other than a former one, 128 bits in hexadecimal.
    pub fn new_id(&self, former: &str) -> String {
        let bytes = match self {
            Environment::Machine => system_id(),
            Environment::Simulation { seed, .. } => {
                let mut rng = Rng::from_names(*seed, &["id", former]);
                (u128::from(rng.next()) << 64 | u128::from(rng.next())).to_le_bytes()
            }
        };
        hex::encode(bytes)
    }

    /// Runs blocking disk work off the async runtime.
    pub async fn run<T: Send + 'static>(&self, work: impl FnOnce() -> T + Send + 'static) -> io::Result<T> {
        match self {
            Environment::Machine => tokio::task::spawn_blocking(work).await.map_err(io::Error::other),
            Environment::Simulation { .. } => Ok(work()),
        }
    }

    /// Connects.
    pub async fn connect(&self, endpoint: Endpoint) -> Result<Channel, Error> {
        match self {
            Environment::Machine => endpoint.connect().await,
            Environment::Simulation { dial, .. } => dial(endpoint).await,
        }
    }
}

fn system_id() -> [u8; 16] {
    let mut bytes = [0_u8; 16];
    if getrandom::fill(&mut bytes).is_err() {
        // Without a source of randomness the time and the process still tell two outboxes apart.
        let now = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).unwrap_or_default();
        let seed = now.as_nanos() ^ (u128::from(std::process::id()) << 96);
        bytes = seed.to_le_bytes();
    }
    bytes
}
