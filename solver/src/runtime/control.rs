//! The time limit, cancellation and thread priority.

use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};

use super::options::Options;

/// The time limit and the cancellation flag.
#[derive(Clone, Copy)]
pub(crate) struct Timer<'a> {
    pub(crate) started: Instant,
    pub(crate) limit: Duration,
    pub(crate) cancel: &'a AtomicBool,
}

impl Timer<'_> {
    /// The share of the time that is used up.
    pub(crate) fn share(&self) -> f64 {
        self.started.elapsed().as_secs_f64() / self.limit.as_secs_f64().max(1e-9)
    }

    /// The time left until a share is used up.
    pub(crate) fn until(&self, share: f64) -> Duration {
        Duration::try_from_secs_f64(self.limit.as_secs_f64() * share)
            .unwrap_or(self.limit)
            .saturating_sub(self.started.elapsed())
    }

    pub(crate) fn is_cancelled(&self) -> bool {
        self.cancel.load(Relaxed)
    }

    pub(crate) fn is_over(&self) -> bool {
        self.share() >= 1.0 || self.is_cancelled()
    }
}

/// Applies [`Options::idle_priority`] to the calling thread.
pub(crate) fn lower_priority(options: &Options) {
    if options.idle_priority {
        use_idle_priority();
    }
}

/// Runs the calling thread only when a core is free. This cannot be undone.
///
/// A high nice value is not enough: the core still counts as busy, so threads that wake up queue on the other cores. A core with
/// only `SCHED_IDLE` threads counts as free.
pub fn use_idle_priority() {
    use thread_priority::{NormalThreadSchedulePolicy, ThreadPriority, ThreadSchedulePolicy};
    #[cfg(target_os = "linux")]
    let policy = ThreadSchedulePolicy::Normal(NormalThreadSchedulePolicy::Idle);
    #[cfg(not(target_os = "linux"))]
    let policy = ThreadSchedulePolicy::Normal(NormalThreadSchedulePolicy::Other);
    let thread = thread_priority::thread_native_id();
    // Best effort.
    let _ = thread_priority::set_thread_priority_and_policy(thread, ThreadPriority::Min, policy);
}
