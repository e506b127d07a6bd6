//! Watch latency: the time from a booking's response to its event on the buyer's watch.
//!
//! When it was committed nobody is told. The answer is a sign of it that may come after the watch's, which counts as no time.

use crate::buyer::{Buyer, Made};
use crate::sample::{Done, Sample};
use millpool_cli::client::WatchEvent;
use millpool_proto::v1::WatchBookingsRequest;
use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};
use tokio::task::JoinSet;

/// How long the last may take.
const PATIENCE: Duration = Duration::from_secs(2);

/// When each booking was first heard of.
type Heard = Arc<Mutex<HashMap<String, Instant>>>;

/// A watch for each buyer.
pub(crate) struct Watches {
    heard: Heard,
    opened: Instant,
    /// Those who listen; with them it ends.
    _listening: JoinSet<()>,
}

impl Watches {
    /// Opens them, and waits until each has told the present.
    pub(crate) async fn open(buyers: &[Buyer]) -> anyhow::Result<Self> {
        let (heard, mut listening) = (Heard::default(), JoinSet::new());
        for buyer in buyers {
            let mut watch = buyer.client.watch_bookings(WatchBookingsRequest::default());
            watch.next().await?;
            let heard = heard.clone();
            listening.spawn(async move {
                while let Ok(event) = watch.next().await {
                    let WatchEvent::Changed(changed) = event else { continue };
                    let mut heard = heard.lock().unwrap_or_else(PoisonError::into_inner);
                    for booking in changed.bookings {
                        heard.entry(booking.id).or_insert_with(Instant::now);
                    }
                }
            });
        }
        Ok(Self { heard, opened: Instant::now(), _listening: listening })
    }

    /// How soon they told of what was made.
    pub(crate) async fn told(self, made: &[Made]) -> anyhow::Result<Sample> {
        let mut sample = Sample::new()?;
        sample.elapsed = self.opened.elapsed();
        tokio::time::sleep(PATIENCE).await;
        let heard = self.heard.lock().unwrap_or_else(PoisonError::into_inner);
        for Made { id, at, .. } in made {
            match heard.get(id) {
                Some(told) => sample.count(told.saturating_duration_since(*at), Done::Well),
                None => sample.count(PATIENCE, Done::Unanswered("NotTold".to_owned())),
            }
        }
        Ok(sample)
    }
}
