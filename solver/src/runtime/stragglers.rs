//! Background threads that outlive their solve.
//!
//! The `highs` crate cannot interrupt HiGHS, so a solve that is cancelled or ends early leaves its HiGHS threads running
//! until their time limits. A process that exits meanwhile may crash in HiGHS's cleanup, so it must join them first.

use std::sync::Mutex;
use std::thread::JoinHandle;

static THREADS: Mutex<Vec<JoinHandle<()>>> = Mutex::new(Vec::new());

/// Lets a thread run on, to be joined by [`await_stragglers`].
pub(crate) fn detach(thread: JoinHandle<()>) {
    if let Ok(mut threads) = THREADS.lock() {
        threads.retain(|thread| !thread.is_finished());
        threads.push(thread);
    }
}

/// Waits for every thread that finished solves have left behind. Call it before the process ends.
pub fn await_stragglers() {
    let threads = THREADS.lock().map(|mut threads| std::mem::take(&mut *threads)).unwrap_or_default();
    for thread in threads {
        // A panic is ignored, because it only matters that the thread has ended.
        let _ = thread.join();
    }
}
