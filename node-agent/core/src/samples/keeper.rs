//! Writer thread of the sample store: batching, retention and recovery.
//!
//! It writes a batch every ten seconds. Every minute it syncs, deletes expired days and updates the health report. A crash
//! therefore loses ten seconds, and a power loss just over a minute. The oldest days are also deleted when the store is too
//! large or the disk has too little space for events.
//!
//! A failed store is closed. After a disk error (full, read-only, removed) it is retried every 30 s, with a bounded buffer
//! meanwhile. A corrupt store is moved aside and replaced, because samples must never keep a plant from starting.

use super::run::{DAY_MS, day_of};
use super::store::{SampleStore, SampleStoreError};
use super::{DAMAGED, FOLDER, Options, Sample, Shared};
use crate::clock::Clock;
use crate::health::{Health, SamplesReport};
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::sync::PoisonError;
use std::sync::mpsc::{Receiver, RecvTimeoutError};
use std::time::{Duration, Instant};
use tokio::sync::oneshot;

/// Interval between writes.
const WRITE_EVERY: Duration = Duration::from_secs(10);
/// Batch size that triggers an earlier write.
const GATHERED_MAX: usize = 8_192;
/// Maximum samples buffered while the store is closed. Further ones are dropped.
const HELD_MAX: usize = 32_768;
/// Old days are looked for, and what was written is synced, this often.
const TIDY_EVERY: Duration = Duration::from_secs(60);
/// Delay before an expired day is deleted, so that a fast clock can be corrected before it erases everything.
const EXPIRY_GRACE: Duration = Duration::from_secs(3_600);
/// A store that is closed is tried again after this long.
const RETRY: Duration = Duration::from_secs(30);
/// Consecutive failures on a writable disk after which the store counts as damaged.
const FAILURES_MAX: u32 = 3;
/// Written to see whether the disk takes anything, bytes.
const PROBE_BYTES: usize = 8 << 20;

/// Why nothing more is kept, though the store is well.
const TODAY_FULL: &str = "today's samples alone exceed bytes_max; no more are stored today";
/// See [`TODAY_FULL`].
const DISK_FULL: &str = "the disk has too little free space; no more samples are stored until space is freed";

/// What the thread is asked.
pub enum Request {
    /// Keep this.
    Keep(Sample),
    /// Write what came before.
    Settle(oneshot::Sender<()>),
    /// Write what came before, and stop.
    Close(oneshot::Sender<()>),
}

/// Samples were dropped.
pub fn dropped(plant_id: &str, why: &'static str, samples: u64) {
    if samples > 0 {
        metrics::counter!(
            "millpool_agent_samples_dropped_total", "plant" => plant_id.to_owned(), "why" => why
        )
        .increment(samples);
    }
}

/// The writer thread's state.
pub(crate) struct StoreWriter {
    dir: PathBuf,
    plant_id: String,
    options: Options,
    clock: Clock,
    health: Health,
    days: Shared,
    store: Option<SampleStore>,
    gathered: Vec<Sample>,
    /// Failures since the last successful write.
    ends: u32,
    /// Why nothing more is kept for now, if so.
    full: Option<&'static str>,
    /// The oldest unexpired day, and when that was determined.
    first: (i64, Instant),
    report: SamplesReport,
}

impl StoreWriter {
    /// A keeper, with its store not open yet.
    pub fn new(
        dir: &Path,
        plant_id: &str,
        options: Options,
        clock: Clock,
        health: Health,
        days: Shared,
    ) -> Self {
        let first = (day_of(clock.now_ms()) - i64::from(options.keep_days), Instant::now());
        Self {
            dir: dir.to_owned(),
            plant_id: plant_id.to_owned(),
            options,
            clock,
            health,
            days,
            store: None,
            gathered: Vec::new(),
            ends: 0,
            full: None,
            first,
            report: SamplesReport::default(),
        }
    }

    /// Serves until it is closed, or all senders are dropped.
    pub fn run(mut self, requests: &Receiver<Request>) {
        self.open();
        let (mut tried, mut written, mut tidied) = (Instant::now(), Instant::now(), Instant::now());
        loop {
            let wait = WRITE_EVERY.saturating_sub(written.elapsed());
            match requests.recv_timeout(wait) {
                Ok(Request::Keep(sample)) => self.gather(sample),
                Ok(Request::Settle(done)) => {
                    self.write();
                    // The caller may have gone.
                    let _ = done.send(());
                }
                Ok(Request::Close(done)) => {
                    self.end();
                    let _ = done.send(());
                    return;
                }
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => return self.end(),
            }
            if written.elapsed() >= WRITE_EVERY || self.gathered.len() >= GATHERED_MAX && self.store.is_some()
            {
                self.write();
                written = Instant::now();
            }
            if self.store.is_none() && tried.elapsed() >= RETRY {
                self.open();
                tried = Instant::now();
            }
            if tidied.elapsed() >= TIDY_EVERY {
                self.maintain();
                tidied = Instant::now();
            }
        }
    }

    fn gather(&mut self, sample: Sample) {
        let day = day_of(sample.at_ms);
        if day < self.first.0 {
            dropped(&self.plant_id, "old", 1);
        } else if self.full.is_some() {
            dropped(&self.plant_id, "no room", 1);
        } else if self.gathered.len() >= HELD_MAX {
            dropped(&self.plant_id, "disk", 1);
        } else {
            self.gathered.push(sample);
        }
    }

    fn write(&mut self) {
        let Some(store) = &mut self.store else { return };
        if self.gathered.is_empty() {
            return;
        }
        match store.write(&mut self.gathered) {
            Ok(()) => {
                metrics::counter!("millpool_agent_samples_kept_total", "plant" => self.plant_id.clone())
                    .increment(self.gathered.len() as u64);
                // Release the memory of a burst.
                self.gathered = Vec::new();
                self.ends = 0;
                self.show_days();
                self.show();
            }
            Err(error) => self.fail("write to", &error),
        }
    }

    /// Opens the store; what is damaged is moved aside, and a new one begun.
    fn open(&mut self) {
        let folder = self.dir.join(FOLDER);
        match SampleStore::open(&folder) {
            Ok(store) => {
                self.report.trouble = None;
                self.store = Some(store);
                self.maintain();
            }
            Err(error) => self.fail("open", &error),
        }
    }

    /// The store is closed, and why is shown.
    fn fail(&mut self, doing: &str, error: &SampleStoreError) {
        self.store = None;
        self.show_days();
        let damaged = match error {
            SampleStoreError::Disk(_) | SampleStoreError::InUse => false,
            SampleStoreError::Damaged(_) => true,
            SampleStoreError::Ended(_) => {
                self.ends += 1;
                self.ends >= FAILURES_MAX && self.disk_takes_writes()
            }
        };
        let folder = self.dir.join(FOLDER);
        let trouble = format!("cannot {doing} {}: {error}", folder.display());
        tracing::error!(
            plant = self.plant_id,
            trouble,
            "samples are not being stored; machine monitoring continues"
        );
        metrics::counter!("millpool_agent_samples_troubles_total", "plant" => self.plant_id.clone())
            .increment(1);
        self.report.trouble = Some(trouble);
        if damaged {
            self.replace_store(&folder);
        }
        self.show();
    }

    fn replace_store(&mut self, folder: &Path) {
        let aside = self.dir.join(DAMAGED);
        // There may be none; and where it cannot be removed, the next step says so.
        let _ = std::fs::remove_dir_all(&aside);
        let begun = crate::os::busy::rename(folder, &aside).map_err(SampleStoreError::Disk);
        let opened = begun.and_then(|()| SampleStore::open(folder));
        match opened {
            Ok(store) => {
                let aside = aside.display().to_string();
                tracing::error!(
                    plant = self.plant_id,
                    aside,
                    "the sample store was damaged and has been moved aside"
                );
                self.report.trouble =
                    Some(format!("the store was damaged; it was moved to {aside} and a new one was created"));
                self.ends = 0;
                self.store = Some(store);
                self.show_days();
            }
            Err(error) => {
                self.report.trouble =
                    Some(format!("{} is damaged and could not be replaced: {error}", folder.display()));
            }
        }
    }

    /// Whether it is the store, and not the disk, that fails.
    fn disk_takes_writes(&self) -> bool {
        let path = self.dir.join("samples.probe");
        let probe = || {
            let mut file = std::fs::File::create(&path)?;
            file.write_all(&vec![1; PROBE_BYTES])?;
            file.sync_all()
        };
        let takes = probe().is_ok();
        // What is left of it is written over the next time.
        let _ = std::fs::remove_file(&path);
        takes
    }

    /// Syncs, and drops what is old or too much.
    fn maintain(&mut self) {
        if let Err(error) = self.try_maintain() {
            self.fail("clean up", &error);
        }
        self.show();
    }

    fn try_maintain(&mut self) -> Result<(), SampleStoreError> {
        let Some(store) = &self.store else { return Ok(()) };
        store.sync()?;
        let today = day_of(self.clock.now_ms());
        self.drop_old(today)?;
        self.make_room(today)?;
        self.show_days();
        Ok(())
    }

    /// Deletes days that were expired a while ago and still are, which rules out a briefly wrong clock.
    fn drop_old(&mut self, today: i64) -> Result<(), SampleStoreError> {
        let Some(store) = &mut self.store else { return Ok(()) };
        let first = today - i64::from(self.options.keep_days);
        let (first_then, then) = self.first;
        if first >= first_then {
            if then.elapsed() < EXPIRY_GRACE {
                return Ok(());
            }
            let old: Vec<_> = store.days().numbers().take_while(|day| *day < first_then).collect();
            for day in old {
                store.drop_day(day)?;
                tracing::info!(
                    plant = self.plant_id,
                    day = date(day),
                    "deleted samples older than keep_days"
                );
            }
        }
        self.first = (first, Instant::now());
        Ok(())
    }

    /// Drops the oldest days while there is too much; where that is today's, nothing more is kept.
    fn make_room(&mut self, today: i64) -> Result<(), SampleStoreError> {
        let Some(store) = &mut self.store else { return Ok(()) };
        let Options { bytes_max, free_bytes_min, .. } = self.options;
        // Asked once: what a dropped day took may be free only a little later.
        let room = store.room_bytes(free_bytes_min).map_err(SampleStoreError::Disk)?;
        let (most, why) = if room < bytes_max { (room, DISK_FULL) } else { (bytes_max, TODAY_FULL) };
        let before = self.full.take();
        loop {
            self.report.bytes = store.bytes().map_err(SampleStoreError::Disk)?;
            if self.report.bytes <= most {
                break;
            }
            let Some(oldest) = store.days().numbers().next().filter(|day| *day < today) else {
                self.full = Some(why);
                break;
            };
            store.drop_day(oldest)?;
            let (day, bytes) = (date(oldest), self.report.bytes);
            tracing::warn!(plant = self.plant_id, day, bytes, "deleted the oldest samples to free space");
        }
        // What else went wrong is still shown.
        if self.full.is_some() || self.report.trouble.as_deref() == before {
            self.report.trouble = self.full.map(str::to_owned);
        }
        Ok(())
    }

    fn end(&mut self) {
        self.write();
        if let Some(store) = self.store.take()
            && let Err(error) = store.sync()
        {
            tracing::warn!(plant = self.plant_id, %error, "the last samples may not be on disk");
        }
        dropped(&self.plant_id, "disk", self.gathered.len() as u64);
        self.show_days();
    }

    /// Queries are answered from the store as it is now.
    fn show_days(&mut self) {
        let days = self.store.as_ref().map(|store| store.days().clone());
        self.report.days = days.iter().flat_map(|days| days.numbers()).count() as u64;
        self.report.oldest_day = days.as_ref().and_then(|days| days.numbers().next()).map(date);
        *self.days.write().unwrap_or_else(PoisonError::into_inner) = days;
    }

    fn show(&self) {
        let plant = || self.plant_id.clone();
        metrics::gauge!("millpool_agent_samples_bytes", "plant" => plant()).set(self.report.bytes as f64);
        metrics::gauge!("millpool_agent_samples_days", "plant" => plant()).set(self.report.days as f64);
        let open = if self.store.is_some() && self.full.is_none() { 1.0 } else { 0.0 };
        metrics::gauge!("millpool_agent_samples_working", "plant" => plant()).set(open);
        self.health.set_samples(self.report.clone());
    }
}

/// A day as people write it.
fn date(day: i64) -> String {
    let at = jiff::Timestamp::from_millisecond(day.saturating_mul(DAY_MS)).unwrap_or_default();
    at.strftime("%F").to_string()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::samples::{Reading, Signal};
    use std::sync::atomic::{AtomicI64, Ordering};

    const TODAY: i64 = 20_784;

    #[test]
    fn a_day_goes_when_its_time_has_been_up_for_an_hour_and_none_for_a_clock_that_is_put_back_by_then() {
        static NOW_MS: AtomicI64 = AtomicI64::new(TODAY * DAY_MS);
        let dir = tempfile::tempdir().unwrap();
        let keeper = || {
            let options = Options { keep_days: 3, ..Options::default() };
            let clock = Clock::default().read_by(|| NOW_MS.load(Ordering::Relaxed));
            let health = Health::new("plant", "agent");
            let mut keeper = StoreWriter::new(dir.path(), "plant", options, clock, health, Shared::default());
            keeper.open();
            keeper
        };
        let mut first = keeper();
        for day in [3, 2, 0] {
            let reading = Reading::measured(Signal::Power, Some(1.0));
            first.gather(Sample { machine: "m".into(), at_ms: (TODAY - day) * DAY_MS, reading });
        }
        first.end();
        drop(first);

        let all: [i64; 3] = [-3, -2, 0];
        let mut again = keeper();
        // The days that are left where the clock says so many days from now, and it is hours later.
        let mut left = |days: i64, hours: u32| -> Vec<i64> {
            NOW_MS.store((TODAY + days) * DAY_MS, Ordering::Relaxed);
            again.first.1 -= EXPIRY_GRACE * hours;
            again.maintain();
            again.store.as_ref().unwrap().days().numbers().map(|day| day - TODAY).collect()
        };
        assert_eq!(left(365, 1), all, "a year ahead");
        assert_eq!(left(365, 0), all);
        assert_eq!(left(0, 1), all, "put back");
        assert_eq!(left(1, 1), all, "its time was up at midnight");
        assert_eq!(left(1, 1), all[1..]);
        assert_eq!(left(10, 1), all[1..]);
        assert!(left(10, 1).is_empty());
        again.end();
        drop(again);
        let kept = std::fs::read_dir(dir.path().join(FOLDER).join("keyspaces")).unwrap().count();
        assert_eq!(kept, 1, "of the days nothing is left on disk but the store's own list of them");
    }
}
