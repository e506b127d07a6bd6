//! Outbox segment files. No threads and no clock.
//!
//! Segments are named `segment-0000000001` and up. Each starts with a header that carries the state of earlier segments, so
//! a fully acknowledged segment can be deleted. At most one frame is unsynced. A broken frame at the very end is therefore a
//! torn write and is truncated; any other is corruption and is refused.

use super::record::{self, Checkpoint, Entry, Frame, Group, SegmentHeader};
use super::standing::CurrentStatus;
use crate::os;
use bytes::Bytes;
use millpool_proto::v1::AgentEvent;
use prost::Message;
use std::collections::{BTreeMap, VecDeque};
use std::fs::{File, OpenOptions};
use std::io::{Read, Write};
use std::path::{Path, PathBuf};

/// A segment that has reached this size is followed by a new one.
pub const SEGMENT_BYTES_MAX: u64 = 1 << 20;
/// With a large backlog, segments grow to this fraction of the total. Each is an open file, and a process may have only
/// 1,000.
const SEGMENT_SHARE: u64 = 16;
/// A frame is begun again when its entries reach this size.
const GROUP_BYTES_MAX: usize = 256 << 10;
/// Distance between index points in a segment.
const INDEX_STEP_BYTES: u64 = 8 << 10;
/// No event has a higher number: it would take one a nanosecond for three hundred years.
const SEQ_MAX: u64 = i64::MAX as u64;

/// Why the outbox's files cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum LogError {
    /// The operating system refused.
    #[error("outbox: cannot {doing} {path}: {source}")]
    Io {
        /// The attempted action.
        doing: &'static str,
        /// The path.
        path: PathBuf,
        /// The cause.
        source: std::io::Error,
    },
    /// A segment is damaged in the middle. Nothing is guessed: the operator decides.
    #[error(
        "outbox: {path} is damaged at byte {offset}: {what}. Later events may be lost; move the folder away \
         to start a new outbox, and keep it for inspection"
    )]
    Damaged {
        /// Which segment.
        path: PathBuf,
        /// Where in it.
        offset: usize,
        /// What is wrong.
        what: String,
    },
    /// Another process has it open.
    #[error("outbox: {path} is in use by another process")]
    InUse {
        /// The folder.
        path: PathBuf,
    },
    /// Written by a later version.
    #[error("outbox: {path} has format {found}, but this agent reads format {known}", known = record::FORMAT)]
    Format {
        /// Which segment.
        path: PathBuf,
        /// Its format.
        found: u32,
    },
    /// One entry is larger than a frame.
    #[error("outbox: an entry of {bytes} bytes exceeds the maximum frame size")]
    EntryTooLarge {
        /// Its size.
        bytes: usize,
    },
}

struct Segment {
    number: u64,
    path: PathBuf,
    file: File,
    bytes: u64,
    /// The durable length.
    synced: u64,
    /// First event's number, or the number that the next event would have.
    first_seq: u64,
    /// (first number at or behind this place, byte offset), ascending.
    index: Vec<(u64, u64)>,
}

/// The files, open.
pub struct Log {
    dir: PathBuf,
    _lock: Lock,
    /// In order; the last one is written to. Never empty.
    segments: VecDeque<Segment>,
    outbox_id: String,
    next_seq: u64,
    acked_seq: u64,
    /// The part of `acked_seq` that is on disk.
    noted_seq: u64,
    marks: BTreeMap<String, Bytes>,
    standing: CurrentStatus,
}

impl Log {
    /// Opens the outbox in `dir`, or makes one with the identity `new_id`.
    pub fn open(dir: &Path, new_id: impl FnOnce() -> String) -> Result<Self, LogError> {
        std::fs::create_dir_all(dir).map_err(io("create", dir))?;
        let lock = lock(dir)?;
        remove_unfinished(dir)?;
        let mut log = Self {
            dir: dir.to_owned(),
            _lock: lock,
            segments: VecDeque::new(),
            outbox_id: String::new(),
            next_seq: 1,
            acked_seq: 0,
            noted_seq: 0,
            marks: BTreeMap::new(),
            standing: CurrentStatus::default(),
        };
        let numbers = segment_numbers(dir)?;
        for (at, number) in numbers.iter().enumerate() {
            log.recover(*number, at + 1 == numbers.len())?;
        }
        if log.segments.is_empty() {
            log.outbox_id = new_id();
            log.begin_segment(numbers.last().copied().unwrap_or(0) + 1)?;
        } else {
            // Recovered events will be sent and their numbers never reused, so they must be durable.
            log.sync()?;
        }
        log.noted_seq = log.acked_seq;
        // Segments are deleted before the acknowledgement is stored, so their absence implies it.
        log.acked_seq = log.acked_seq.max(log.first_seq() - 1);
        Ok(log)
    }

    /// The outbox's random identity.
    pub fn outbox_id(&self) -> &str {
        &self.outbox_id
    }

    /// Highest number given; 0 before the first.
    pub fn last_seq(&self) -> u64 {
        self.next_seq - 1
    }

    /// Highest number known to be acknowledged.
    pub fn acked_seq(&self) -> u64 {
        self.acked_seq
    }

    /// Lowest number that may still be read.
    pub fn first_seq(&self) -> u64 {
        self.segments.front().map_or(self.next_seq, |segment| segment.first_seq)
    }

    /// Size on disk.
    pub fn bytes(&self) -> u64 {
        self.segments.iter().map(|segment| segment.bytes).sum()
    }

    /// The checkpoints.
    pub fn marks(&self) -> &BTreeMap<String, Bytes> {
        &self.marks
    }

    /// Numbers the entries' events, writes them, and syncs: when this returns they survive a crash.
    pub fn commit(&mut self, entries: Vec<Entry>) -> Result<(), LogError> {
        let mut group = Group::default();
        let mut group_bytes = 0;
        for entry in entries {
            let bytes = entry.encoded_len();
            if bytes + 64 > record::FRAME_BYTES_MAX {
                return Err(LogError::EntryTooLarge { bytes });
            }
            if group_bytes > 0 && group_bytes + bytes > GROUP_BYTES_MAX {
                self.write(std::mem::take(&mut group))?;
                self.sync()?;
                group_bytes = 0;
            }
            group_bytes += bytes;
            group.entries.push(entry);
        }
        if !group.entries.is_empty() {
            self.write(group)?;
            self.sync()?;
        }
        Ok(())
    }

    /// Writes one frame without syncing. Only [`Log::commit`] and the crash tests call it, and the former
    /// syncs before the next.
    pub fn write(&mut self, group: Group) -> Result<(), LogError> {
        let bytes_max = SEGMENT_BYTES_MAX.max(self.bytes() / SEGMENT_SHARE);
        if self.active().bytes >= bytes_max {
            let number = self.active().number + 1;
            self.begin_segment(number)?;
            // An idle plant gets no acknowledgements, but checkpoints still fill segments.
            self.delete_acknowledged()?;
        }
        self.append_frame(group)
    }

    fn append_frame(&mut self, mut group: Group) -> Result<(), LogError> {
        let first_seq = self.next_seq;
        if self.acked_seq > self.noted_seq {
            group.acked_seq = self.acked_seq;
            self.noted_seq = self.acked_seq;
        }
        for entry in &mut group.entries {
            for event in &mut entry.events {
                event.seq = self.next_seq;
                self.next_seq += 1;
                self.standing.take(event);
            }
            if let Some(mark) = &entry.mark {
                self.marks.insert(mark.key.clone(), mark.state.clone());
            }
        }
        let last_seq = self.next_seq;
        let active = self.active();
        let offset = active.bytes;
        let frame = record::encode(&group).ok_or(LogError::EntryTooLarge { bytes: group.encoded_len() })?;
        active.file.write_all(&frame).map_err(io("write to", &active.path))?;
        active.bytes += frame.len() as u64;
        if last_seq > first_seq {
            active.remember(first_seq, offset);
        }
        Ok(())
    }

    /// Makes what was written durable. An error is final: what is on the disk is then unknown.
    pub fn sync(&mut self) -> Result<(), LogError> {
        let active = self.active();
        active.file.sync_data().map_err(io("sync", &active.path))?;
        active.synced = active.bytes;
        Ok(())
    }

    /// Each file with its durable length.
    pub fn synced(&self) -> impl Iterator<Item = (&Path, u64)> {
        self.segments.iter().map(|segment| (&*segment.path, segment.synced))
    }

    /// Events from `from_seq` on, at most `max`, in order and without gaps.
    pub fn read(&self, from_seq: u64, max: usize) -> Result<Vec<AgentEvent>, LogError> {
        let mut events = Vec::new();
        let mut next = from_seq.max(self.first_seq());
        for (at, segment) in self.segments.iter().enumerate() {
            let end = self.segments.get(at + 1).map_or(self.next_seq, |later| later.first_seq);
            if next >= end {
                continue;
            }
            segment.read(next, max, &mut events)?;
            if events.len() >= max {
                break;
            }
            next = end;
        }
        Ok(events)
    }

    /// Like [`Log::read`], but flags outages that have ended. The end may be sent much later, and the coordinator would move
    /// work meanwhile.
    pub(crate) fn read_to_send(&self, from_seq: u64, max: usize) -> Result<Vec<AgentEvent>, LogError> {
        let mut events = self.read(from_seq, max)?;
        self.standing.note_returns(&mut events);
        Ok(events)
    }

    /// These events were acknowledged, and refused.
    pub fn refuse(&mut self, seqs: &[u64]) {
        self.standing.refuse(seqs);
    }

    /// Re-appends refused machine states that are still current.
    pub fn resend_standing(&mut self) -> Result<(), LogError> {
        let events = self.standing.take_refused();
        if events.is_empty() {
            return Ok(());
        }
        self.commit(vec![Entry { events, mark: None }])
    }

    /// Acknowledges events up to `seq`. Segments are deleted first, because the disk may be full. The acknowledgement is
    /// stored with the next entries or by [`Log::note_acked`].
    pub fn trim(&mut self, seq: u64) -> Result<(), LogError> {
        self.acked_seq = self.acked_seq.max(seq.min(self.last_seq()));
        self.delete_acknowledged()
    }

    /// Deletes segments without unacknowledged events. The next segment's header has their checkpoints.
    fn delete_acknowledged(&mut self) -> Result<(), LogError> {
        let mut at = 0;
        while let Some(next) = self.segments.get(at + 1) {
            let (first_seq, end_seq) = (self.segments[at].first_seq, next.first_seq);
            if end_seq > first_seq.max(self.acked_seq + 1) {
                at += 1;
            } else if let Some(spent) = self.segments.remove(at) {
                os::busy::remove_file(&spent.path).map_err(io("delete", &spent.path))?;
            }
        }
        Ok(())
    }

    /// Stores the acknowledged number, so that even after a restart those events are not resent to a coordinator that has
    /// lost them.
    pub fn note_acked(&mut self) -> Result<(), LogError> {
        if self.acked_seq == self.noted_seq {
            return Ok(());
        }
        self.write(Group::default())?;
        self.sync()
    }

    /// Starts a new outbox with a new id, numbered from 1: first the acknowledged events that are still current, then the
    /// unacknowledged ones. The new segment appears atomically.
    pub fn refound(&mut self, new_id: String) -> Result<(), LogError> {
        // Appending rebuilds the status with the new numbers.
        let mut kept = std::mem::take(&mut self.standing).up_to(self.acked_seq);
        kept.extend(self.read(self.acked_seq + 1, usize::MAX)?);
        let number = self.active().number + 1;
        let unfinished = self.dir.join("unfinished");
        self.outbox_id = new_id;
        self.next_seq = 1;
        (self.acked_seq, self.noted_seq) = (0, 0);
        let old = std::mem::take(&mut self.segments);
        let segment = self.create(number, &unfinished)?;
        self.segments.push_back(segment);
        for chunk in kept.chunks(256) {
            let entry = Entry { events: chunk.to_vec(), mark: None };
            self.append_frame(Group { entries: vec![entry], ..Group::default() })?;
        }
        self.sync()?;
        let path = segment_path(&self.dir, number);
        os::busy::rename(&unfinished, &path).map_err(io("rename", &unfinished))?;
        sync_dir(&self.dir)?;
        self.active().path = path;
        for segment in old {
            os::busy::remove_file(&segment.path).map_err(io("delete", &segment.path))?;
        }
        Ok(())
    }

    fn active(&mut self) -> &mut Segment {
        self.segments.back_mut().expect("an open log has a segment")
    }

    fn begin_segment(&mut self, number: u64) -> Result<(), LogError> {
        let path = segment_path(&self.dir, number);
        let segment = self.create(number, &path)?;
        self.segments.push_back(segment);
        self.noted_seq = self.acked_seq;
        sync_dir(&self.dir)
    }

    /// A new segment with its header, synced.
    fn create(&self, number: u64, path: &Path) -> Result<Segment, LogError> {
        let mut file = os::busy::retry(|| {
            OpenOptions::new().create(true).truncate(true).read(true).write(true).open(path)
        })
        .map_err(io("create", path))?;
        let marks =
            self.marks.iter().map(|(key, state)| Checkpoint { key: key.clone(), state: state.clone() });
        let founding = SegmentHeader {
            format: record::FORMAT,
            outbox_id: self.outbox_id.clone(),
            next_seq: self.next_seq,
            acked_seq: self.acked_seq,
            marks: marks.collect(),
            standing: self.standing.up_to(u64::MAX),
        };
        let group = Group { founding: Some(founding), ..Group::default() };
        let frame = record::encode(&group).ok_or(LogError::EntryTooLarge { bytes: group.encoded_len() })?;
        file.write_all(&frame).map_err(io("write to", path))?;
        file.sync_all().map_err(io("sync", path))?;
        Ok(Segment {
            number,
            path: path.to_owned(),
            file,
            bytes: frame.len() as u64,
            synced: frame.len() as u64,
            first_seq: self.next_seq,
            index: Vec::new(),
        })
    }

    /// Reads a segment on opening, cuts off a torn tail, and takes its events and checkpoints into account.
    fn recover(&mut self, number: u64, last: bool) -> Result<(), LogError> {
        let path = segment_path(&self.dir, number);
        let bytes = read_from_disk(&path).map_err(io("read", &path))?;
        let Some(mut segment) = self.read_header(number, &path, &bytes, last)? else {
            return Ok(());
        };
        let mut offset = segment.bytes as usize;
        loop {
            match record::decode(&bytes, offset) {
                Frame::End => break,
                Frame::Broken(what) => {
                    if !last || record::whole_frame_after(&bytes, offset) {
                        return Err(LogError::Damaged { path, offset, what: what.to_owned() });
                    }
                    cut(&path, offset)?;
                    break;
                }
                Frame::Whole(group, end) => {
                    self.take(&group, &mut segment, offset)?;
                    offset = end;
                }
            }
        }
        segment.bytes = offset as u64;
        // The last one may end with what was written and not synced.
        segment.synced = if last { 0 } else { segment.bytes };
        self.segments.push_back(segment);
        Ok(())
    }

    /// Reads a segment's header. A last segment without a whole one was never used, and is deleted.
    fn read_header(
        &mut self,
        number: u64,
        path: &Path,
        bytes: &[u8],
        last: bool,
    ) -> Result<Option<Segment>, LogError> {
        let damaged =
            |what: &str| LogError::Damaged { path: path.to_owned(), offset: 0, what: what.to_owned() };
        let (group, offset) = match record::decode(bytes, 0) {
            Frame::Whole(group, offset) => (group, offset),
            _ if last && !record::whole_frame_after(bytes, 0) => {
                os::busy::remove_file(path).map_err(io("delete", path))?;
                return Ok(None);
            }
            Frame::End => return Err(damaged("it is empty")),
            Frame::Broken(what) => return Err(damaged(what)),
        };
        let founding = group.founding.ok_or_else(|| damaged("it does not start with a segment header"))?;
        if founding.format != record::FORMAT {
            return Err(LogError::Format { path: path.to_owned(), found: founding.format });
        }
        if !(1..=SEQ_MAX).contains(&founding.next_seq) || founding.acked_seq >= founding.next_seq {
            let (next, acked) = (founding.next_seq, founding.acked_seq);
            return Err(damaged(&format!(
                "its first sequence number is {next}, but event {acked} is marked as acknowledged"
            )));
        }
        if founding.outbox_id != self.outbox_id {
            for old in std::mem::take(&mut self.segments) {
                os::busy::remove_file(&old.path).map_err(io("delete", &old.path))?;
            }
            self.outbox_id = founding.outbox_id;
            self.standing = CurrentStatus::default();
            founding.standing.iter().for_each(|event| self.standing.take(event));
        } else if founding.next_seq != self.next_seq {
            return Err(damaged("its first sequence number does not follow the previous segment"));
        }
        self.next_seq = founding.next_seq;
        self.acked_seq = founding.acked_seq;
        self.marks = founding.marks.into_iter().map(|mark| (mark.key, mark.state)).collect();
        let file = os::busy::retry(|| OpenOptions::new().read(true).append(true).open(path))
            .map_err(io("open", path))?;
        let first_seq = founding.next_seq;
        let bytes = offset as u64;
        Ok(Some(Segment {
            number,
            path: path.to_owned(),
            file,
            bytes,
            synced: 0,
            first_seq,
            index: Vec::new(),
        }))
    }

    fn take(&mut self, group: &Group, segment: &mut Segment, offset: usize) -> Result<(), LogError> {
        let first_seq = self.next_seq;
        let damaged = |what| LogError::Damaged { path: segment.path.clone(), offset, what };
        if group.acked_seq >= first_seq {
            return Err(damaged(format!(
                "event {} is marked as acknowledged, but the next event is {first_seq}",
                group.acked_seq
            )));
        }
        self.acked_seq = self.acked_seq.max(group.acked_seq);
        for entry in &group.entries {
            for event in &entry.events {
                if event.seq != self.next_seq {
                    return Err(damaged(format!(
                        "found event {} where event {} was expected",
                        event.seq, self.next_seq
                    )));
                }
                self.next_seq += 1;
                self.standing.take(event);
            }
            if let Some(mark) = &entry.mark {
                self.marks.insert(mark.key.clone(), mark.state.clone());
            }
        }
        if self.next_seq > first_seq {
            segment.remember(first_seq, offset as u64);
        }
        Ok(())
    }
}

impl Segment {
    fn remember(&mut self, first_seq: u64, offset: u64) {
        if self.index.last().is_none_or(|(_, last)| offset >= last + INDEX_STEP_BYTES) {
            self.index.push((first_seq, offset));
        }
    }

    /// Appends to `events` those from `from_seq` on, until there are `max`.
    fn read(&self, from_seq: u64, max: usize, events: &mut Vec<AgentEvent>) -> Result<(), LogError> {
        let place = self.index.partition_point(|(first, _)| *first <= from_seq);
        let mut at = place.checked_sub(1).and_then(|before| self.index.get(before)).map_or(0, |(_, o)| *o);
        let mut buffer = Vec::new();
        while at < self.bytes && events.len() < max {
            let chunk = (self.bytes - at).min(INDEX_STEP_BYTES.max(record::FRAME_BYTES_MAX as u64 / 16));
            let mut wanted = chunk as usize;
            loop {
                buffer.resize(wanted, 0);
                os::read_at(&self.file, &mut buffer, at).map_err(io("read", &self.path))?;
                let used = collect(&buffer, from_seq, max, events);
                if used > 0 {
                    at += used as u64;
                    break;
                }
                if wanted as u64 >= self.bytes - at {
                    let what = "a previously valid frame is corrupt".to_owned();
                    return Err(LogError::Damaged { path: self.path.clone(), offset: at as usize, what });
                }
                wanted = (wanted * 4).min((self.bytes - at) as usize);
            }
        }
        Ok(())
    }
}

/// Takes the wanted events out of the whole frames at the buffer's start, and says how many bytes those
/// frames have.
fn collect(buffer: &[u8], from_seq: u64, max: usize, events: &mut Vec<AgentEvent>) -> usize {
    let mut used = 0;
    while let Frame::Whole(group, end) = record::decode(buffer, used) {
        let found = group.entries.into_iter().flat_map(|entry| entry.events);
        let wanted = found.filter(|event| event.seq >= from_seq);
        events.extend(wanted.take(max.saturating_sub(events.len())));
        used = end;
    }
    used
}

fn io(doing: &'static str, path: &Path) -> impl FnOnce(std::io::Error) -> LogError {
    let path = path.to_owned();
    move |source| LogError::Io { doing, path, source }
}

fn segment_path(dir: &Path, number: u64) -> PathBuf {
    dir.join(format!("segment-{number:010}"))
}

fn segment_numbers(dir: &Path) -> Result<Vec<u64>, LogError> {
    let mut numbers = Vec::new();
    for entry in std::fs::read_dir(dir).map_err(io("list", dir))? {
        let name = entry.map_err(io("list", dir))?.file_name();
        let number = name.to_str().and_then(|name| name.strip_prefix("segment-"));
        numbers.extend(number.and_then(|digits| digits.parse::<u64>().ok()));
    }
    numbers.sort_unstable();
    Ok(numbers)
}

/// Keeps other processes out.
struct Lock(File);

/// Closing is not enough: a child process briefly inherits the file while it starts.
impl Drop for Lock {
    fn drop(&mut self) {
        // If this fails, the lock ends when the last process closes the file.
        let _ = self.0.unlock();
    }
}

fn lock(dir: &Path) -> Result<Lock, LogError> {
    let path = dir.join("lock");
    let file = os::busy::retry(|| OpenOptions::new().create(true).truncate(false).write(true).open(&path));
    let file = file.map_err(io("open", &path))?;
    match file.try_lock() {
        Ok(()) => Ok(Lock(file)),
        Err(std::fs::TryLockError::WouldBlock) => Err(LogError::InUse { path: dir.to_owned() }),
        Err(std::fs::TryLockError::Error(source)) => Err(LogError::Io { doing: "lock", path, source }),
    }
}

fn remove_unfinished(dir: &Path) -> Result<(), LogError> {
    let path = dir.join("unfinished");
    match os::busy::remove_file(&path) {
        Err(error) if error.kind() != std::io::ErrorKind::NotFound => Err(io("delete", &path)(error)),
        _ => Ok(()),
    }
}

/// Reads a file past the page cache. After a failed fsync the kernel marks unwritten pages clean; their events would be sent
/// and then vanish at a power loss.
fn read_from_disk(path: &Path) -> std::io::Result<Vec<u8>> {
    // Windows syncs only a file that is open for writing.
    let mut file = os::busy::retry(|| OpenOptions::new().read(true).write(cfg!(windows)).open(path))?;
    os::drop_cache(&file)?;
    let mut bytes = Vec::new();
    file.read_to_end(&mut bytes)?;
    Ok(bytes)
}

fn cut(path: &Path, offset: usize) -> Result<(), LogError> {
    // Windows does not truncate a file that is open for appending.
    let file = os::busy::retry(|| OpenOptions::new().write(true).open(path)).map_err(io("open", path))?;
    file.set_len(offset as u64).map_err(io("truncate", path))?;
    file.sync_all().map_err(io("sync", path))
}

fn sync_dir(dir: &Path) -> Result<(), LogError> {
    os::sync(dir).map_err(io("sync", dir))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_outbox_that_was_let_go_can_be_opened_whoever_else_still_has_its_lock_file() {
        let dir = tempfile::tempdir().unwrap();
        let open = || Log::open(dir.path(), || "id".to_owned());
        let log = open().unwrap();
        // As a process that is being started has it.
        let inherited = log._lock.0.try_clone().unwrap();
        assert!(matches!(open(), Err(LogError::InUse { .. })));
        drop(log);
        assert!(open().is_ok());
        drop(inherited);
    }

    #[test]
    fn what_waits_for_long_stands_in_few_files() {
        let dir = tempfile::tempdir().unwrap();
        let mut log = Log::open(dir.path(), || "id".to_owned()).unwrap();
        let event = AgentEvent { machine_id: "m".repeat(1 << 20), ..AgentEvent::default() };
        for _ in 0..64 {
            let entry = Entry { events: vec![event.clone()], mark: None };
            log.write(Group { entries: vec![entry], ..Group::default() }).unwrap();
        }
        assert!(log.segments.len() < 40, "{} for 64 MiB", log.segments.len());
        assert_eq!(log.read(60, 10).unwrap().len(), 5);
    }
}
