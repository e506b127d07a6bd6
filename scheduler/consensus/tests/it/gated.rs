//! A disk that can be made to wait, or to fail.

use crate::cluster::Disk;
use millpool_scheduler_consensus::disk::memory::MemoryDisk;
use millpool_scheduler_consensus::disk::{LogDisk, Slot, Write};
use millpool_scheduler_consensus::{Offload, Storage};
use std::io;
use std::ops::Range;
use std::sync::{Arc, Condvar, Mutex};

#[derive(Clone, Default)]
pub struct GatedDisk(Arc<GatedInner>);

#[derive(Default)]
struct GatedInner {
    disk: MemoryDisk,
    closed: Mutex<bool>,
    changed: Condvar,
}

impl GatedDisk {
    pub fn close(&self, closed: bool) {
        *self.0.closed.lock().expect("whole") = closed;
        self.0.changed.notify_all();
    }

    pub fn storage(&self) -> Disk {
        Disk::Given(Storage {
            log: Arc::new(self.clone()),
            snapshots: Arc::new(self.0.disk.clone()),
            offload: Offload::Threads,
        })
    }
}

impl LogDisk for GatedDisk {
    fn write(&self, changes: Vec<Write>) -> io::Result<()> {
        drop(self.0.changed.wait_while(self.0.closed.lock().expect("whole"), |closed| *closed));
        LogDisk::write(&self.0.disk, changes)
    }

    fn slot(&self, slot: Slot) -> io::Result<Option<bytes::Bytes>> {
        self.0.disk.slot(slot)
    }

    fn entries(&self, range: Range<u64>, bytes_max: usize) -> io::Result<Vec<(u64, bytes::Bytes)>> {
        self.0.disk.entries(range, bytes_max)
    }

    fn last_index(&self) -> io::Result<Option<u64>> {
        self.0.disk.last_index()
    }
}
