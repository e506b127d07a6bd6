//! Load generation: closed-loop clients, or open-loop arrivals at a fixed rate.
//!
//! At a rate the clock starts when a request was due, so that a stall is seen by everyone who comes during it.

use crate::args::Length;
use crate::sample::{Done, Sample};
use anyhow::bail;
use futures::future::join_all;
use futures::stream::{FuturesUnordered, StreamExt as _};
use std::cell::RefCell;
use std::time::{Duration, Instant};

/// Before each measurement, unmeasured.
const WARM_UP: Duration = Duration::from_secs(1);
/// Requests on their way at once; what is due then is not sent, and counted.
pub(crate) const AT_ONCE_MAX: usize = 4096;
/// How that is counted.
pub(crate) const NOT_SENT: &str = "NotSent";

/// How requests come, and for how long.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Pace {
    /// So many a second; without it, clients ask again as soon as they are answered.
    pub(crate) rate: Option<f64>,
    /// How long it is measured.
    pub(crate) measured: Duration,
}

impl Pace {
    /// A closed loop of this length.
    pub(crate) fn of(length: Length) -> Self {
        Self { rate: None, measured: Duration::from_secs(length.seconds) }
    }

    /// At a rate, for as long.
    pub(crate) fn at(self, rate: f64) -> Self {
        Self { rate: Some(rate), ..self }
    }

    /// From the first request to the last.
    pub(crate) fn lasts(self) -> Duration {
        WARM_UP + self.measured
    }

    /// What is done, and how it comes.
    pub(crate) fn name(self, what: &str) -> String {
        self.rate.map_or(what.to_owned(), |rate| format!("{what}, {rate:.0}/s offered"))
    }
}

/// Lets clients do something over and over.
pub(crate) async fn drive<C>(
    pace: Pace,
    clients: &[C],
    act: impl AsyncFn(&C) -> Done,
) -> anyhow::Result<Sample> {
    let from = Instant::now() + WARM_UP;
    let until = from + pace.measured;
    let asking = async {
        match pace.rate {
            Some(rate) => arrive(rate, from, until, clients, &act).await,
            None => ask_again(from, until, clients, &act).await,
        }
    };
    let busy = async {
        tokio::time::sleep_until(from.into()).await;
        let before = busy();
        tokio::time::sleep_until(until.into()).await;
        Some(busy()?.saturating_sub(before?))
    };
    let (sample, busy) = futures::join!(asking, busy);
    let sample = Sample { busy, ..sample? };
    // What nobody may ask is refused at little cost: a measurement of that would say nothing.
    if let Some((reason, count)) =
        sample.told().find(|(how, _)| ["INVALID_FIELD", "REQUEST_ID_REUSED"].contains(how))
    {
        bail!("{count} requests were refused as {reason}: the load generator sent invalid requests");
    }
    let no_room = sample.refused.get("NO_CAPACITY").copied().unwrap_or(0);
    if no_room * 100 > sample.latency_us.len() {
        bail!(
            "{no_room} requests were refused for lack of capacity, which invalidates the measurement; add --machines"
        );
    }
    Ok(sample)
}

async fn ask_again<C>(
    from: Instant,
    until: Instant,
    clients: &[C],
    act: &impl AsyncFn(&C) -> Done,
) -> anyhow::Result<Sample> {
    let sample = RefCell::new(Sample::new()?);
    let seen = &sample;
    let each = clients.iter().map(|client| async move {
        while Instant::now() < until {
            let began = Instant::now();
            let done = act(client).await;
            if began >= from {
                seen.borrow_mut().count(began.elapsed(), done);
            }
        }
    });
    join_all(each).await;
    Ok(Sample { elapsed: from.elapsed(), ..sample.into_inner() })
}

async fn arrive<C>(
    rate: f64,
    from: Instant,
    until: Instant,
    clients: &[C],
    act: &impl AsyncFn(&C) -> Done,
) -> anyhow::Result<Sample> {
    let began = from - WARM_UP;
    let mut sample = Sample::new()?;
    let mut count = |due: Instant, took, done| {
        if due >= from {
            sample.count(took, done);
        }
    };
    let mut on_their_way = FuturesUnordered::new();
    for number in 0..((until - began).as_secs_f64() * rate) as usize {
        let due = began + Duration::from_secs_f64(number as f64 / rate);
        loop {
            tokio::select! {
                // What is on its way goes on only while it is looked at, also where the next is late.
                biased;
                Some((due, done, took)) = on_their_way.next() => count(due, took, done),
                () = tokio::time::sleep_until(due.into()) => break,
            }
        }
        if on_their_way.len() < AT_ONCE_MAX {
            let client = &clients[number % clients.len()];
            on_their_way.push(async move { (due, act(client).await, due.elapsed()) });
        } else {
            count(due, Duration::ZERO, Done::Unanswered(NOT_SENT.to_owned()));
        }
    }
    let elapsed = from.elapsed();
    while let Some((due, done, took)) = on_their_way.next().await {
        count(due, took, done);
    }
    Ok(Sample { elapsed, ..sample })
}

/// Time that this machine's processors have been busy since it was started.
fn busy() -> Option<Duration> {
    let text = std::fs::read_to_string("/proc/stat").ok()?;
    // In hundredths of a second: user, nice, system, idle, waiting for disks, interrupts, soft interrupts.
    let ticks: Option<Vec<u64>> =
        text.lines().next()?.split_whitespace().skip(1).take(7).map(|field| field.parse().ok()).collect();
    let [user, nice, system, _, _, interrupts, soft] = ticks?.try_into().ok()?;
    Some(Duration::from_millis(10 * (user + nice + system + interrupts + soft)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_stall_is_seen_by_everyone_who_arrives_during_it() {
        // Nobody is answered in the first half of what is measured.
        let over = Instant::now() + WARM_UP + Duration::from_millis(500);
        let pace = Pace { rate: Some(100.0), measured: Duration::from_secs(1) };
        let act = async |_: &()| {
            tokio::time::sleep_until(over.into()).await;
            Done::Well
        };
        let sample = drive(pace, &[()], act).await.unwrap();
        assert_eq!(sample.latency_us.len(), 100);
        assert!(sample.ms(0.7) > 150.0, "three in ten wait 0.2 s or longer: {} ms", sample.ms(0.7));
    }
}
