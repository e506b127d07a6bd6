//! The optimiser's thread priority, and how much CPU it gets.
//!
//! While a round runs, the optimiser's threads are sampled from outside, so a round that never ends is measured too. The share
//! is their CPU time divided by the time in which they were ready to run. Without Linux's `/proc`, nothing is measured.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::time::Instant;

/// How often the thread is sampled.
const SAMPLE_EVERY: Duration = Duration::from_millis(100);
/// The time in which the thread is ready to run that makes one measurement.
const WINDOW: Duration = Duration::from_secs(3);
/// Below this share of one core the optimiser is starved, percent.
const STARVED_PERCENT: u32 = 10;
/// A measurement counts for this long, because an optimiser at rest makes no new one.
const VALID_FOR: Duration = Duration::from_secs(120);
/// The unit of CPU time in `/proc`, which is the same on every Linux system.
const TICK: Duration = Duration::from_millis(10);

/// The optimiser gets too little CPU.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Starvation {
    /// Its share of one core while it had work, percent.
    pub percent: u32,
    /// Whether it runs at idle priority.
    pub is_idle: bool,
}

/// Clones share the priority and the measurements.
#[derive(Clone, Default)]
pub(crate) struct Cpu(Arc<Mutex<Meter>>);

#[derive(Default)]
struct Meter {
    is_normal: bool,
    /// The working threads. Bid prices are computed while a round runs, so there may be two.
    threads: BTreeMap<u64, Option<Thread>>,
    next_key: u64,
    ready: Duration,
    used: Duration,
    /// The last measurement, percent, and when it ended.
    share: Option<(u32, Instant)>,
}

struct Thread {
    /// Its `stat` file.
    stat: PathBuf,
    /// Its CPU time at the last sample.
    used: Duration,
}

/// Keeps a thread sampled. The thread may be a pool's, and go on with other work afterwards.
pub(crate) struct Sampled {
    cpu: Cpu,
    key: u64,
}

impl Sampled {
    pub(crate) fn entrance(&self) -> Entrance {
        Entrance { cpu: self.cpu.clone(), key: self.key }
    }
}

impl Drop for Sampled {
    fn drop(&mut self) {
        self.cpu.lock().threads.remove(&self.key);
    }
}

/// Lets a thread join the sample.
pub(crate) struct Entrance {
    cpu: Cpu,
    key: u64,
}

impl Entrance {
    /// Call it on the working thread before lowering its priority, because it takes a lock.
    pub(crate) fn enter(self) {
        let Ok(stat) = std::fs::canonicalize("/proc/thread-self/stat") else { return };
        let Some((_, used)) = read(&stat) else { return };

        // The work may have been abandoned before its thread started.
        if let Some(slot) = self.cpu.lock().threads.get_mut(&self.key) {
            *slot = Some(Thread { stat, used });
        }
    }
}

impl Meter {
    fn add(&mut self, ready: Duration, used: Duration) {
        self.ready += ready;
        self.used += used;
        if self.ready >= WINDOW {
            let percent = self.used.as_millis() * 100 / self.ready.as_millis();
            self.share = Some((percent as u32, Instant::now()));
            (self.ready, self.used) = Default::default();
        }
    }

    fn sample(&mut self, elapsed: Duration) {
        let mut ready = Duration::ZERO;
        let mut gained = Duration::ZERO;

        for thread in self.threads.values_mut().flatten() {
            let Some((is_ready, used)) = read(&thread.stat) else { continue };
            gained += used.saturating_sub(std::mem::replace(&mut thread.used, used));
            if is_ready {
                ready += elapsed;
            }
        }

        self.add(ready, gained);
    }
}

impl Cpu {
    pub(crate) fn use_normal_priority(&self) {
        self.lock().is_normal = true;
    }

    pub(crate) fn is_idle(&self) -> bool {
        !self.lock().is_normal
    }

    pub(crate) fn starvation(&self) -> Option<Starvation> {
        let meter = self.lock();
        let (percent, at) = meter.share?;
        (percent < STARVED_PERCENT && at.elapsed() < VALID_FOR)
            .then_some(Starvation { percent, is_idle: !meter.is_normal })
    }

    /// Reserves a place in the sample for one piece of work. The waiting task keeps it, so that a thread at idle priority
    /// never holds the lock.
    pub(crate) fn reserve(&self) -> Sampled {
        let mut meter = self.lock();
        let key = meter.next_key;
        meter.next_key += 1;
        meter.threads.insert(key, None);

        Sampled { cpu: self.clone(), key }
    }

    /// Samples while `round` runs.
    pub(crate) async fn measure<T>(&self, round: impl Future<Output = T>) -> T {
        let mut round = std::pin::pin!(round);
        loop {
            let began = Instant::now();
            match tokio::time::timeout(SAMPLE_EVERY, &mut round).await {
                Ok(result) => return result,
                Err(_) => self.lock().sample(began.elapsed()),
            }
        }
    }

    fn lock(&self) -> MutexGuard<'_, Meter> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Whether a thread is running or ready to run, and its CPU time.
fn read(stat: &Path) -> Option<(bool, Duration)> {
    parse(&std::fs::read_to_string(stat).ok()?)
}

/// Fields 3, 14 and 15 of proc_pid_stat(5). The second, the thread's name, may contain spaces and brackets.
fn parse(stat: &str) -> Option<(bool, Duration)> {
    let fields: Vec<&str> = stat.rsplit_once(')')?.1.split_whitespace().collect();
    let time = |index: usize| Some(TICK * fields.get(index)?.parse::<u32>().ok()?);
    Some((*fields.first()? == "R", time(11)? + time(12)?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_threads_state_and_cpu_time_are_read() {
        let stat = "71 (a) R (b) S 1 71 71 0 -1 4194304 90 0 0 0 25 5 7 7 20 0 1 0";
        assert_eq!(parse(stat), Some((false, Duration::from_millis(300))));
        assert_eq!(parse(&stat.replace(") S", ") R")).map(|(is_ready, _)| is_ready), Some(true));
        assert_eq!(parse("71 (a) R 1"), None);
    }

    #[test]
    #[cfg(target_os = "linux")]
    fn a_round_stays_sampled_when_other_work_ends() {
        let cpu = Cpu::default();
        let round = cpu.reserve();
        round.entrance().enter();

        let prices = cpu.reserve();
        prices.entrance().enter();
        drop(prices);

        // This thread is running while it reads its own state.
        cpu.lock().sample(SAMPLE_EVERY);
        assert_eq!(cpu.lock().ready, SAMPLE_EVERY);

        let late = round.entrance();
        drop(round);
        late.enter();
        cpu.lock().sample(SAMPLE_EVERY);
        assert_eq!(cpu.lock().ready, SAMPLE_EVERY);
    }

    #[tokio::test(start_paused = true)]
    async fn starvation_needs_a_whole_window_and_ends_with_a_good_one_or_with_time() {
        let (cpu, ms) = (Cpu::default(), Duration::from_millis);
        cpu.lock().add(ms(2900), ms(60));
        assert_eq!(cpu.starvation(), None);
        cpu.lock().add(ms(100), ms(0));
        assert_eq!(cpu.starvation(), Some(Starvation { percent: 2, is_idle: true }));
        cpu.lock().add(ms(3000), ms(300));
        assert_eq!(cpu.starvation(), None);
        cpu.use_normal_priority();
        cpu.lock().add(ms(3000), ms(290));
        assert_eq!(cpu.starvation(), Some(Starvation { percent: 9, is_idle: false }));
        tokio::time::advance(VALID_FOR).await;
        assert_eq!(cpu.starvation(), None);
    }
}
