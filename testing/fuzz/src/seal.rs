//! Checksum repair, so that mutated inputs get past integrity checks.

use crc32c::{crc32c, crc32c_append};
use millpool_proto::log::v1::SnapshotHeader;
use prost::Message as _;

/// A snapshot's or a backup's file, if it has all parts: `magic(8) length(4) header checksum(4) state`, where the header
/// has the state's length and checksum.
pub fn snapshot(file: &[u8]) -> Option<Vec<u8>> {
    let (magic, rest) = file.split_first_chunk::<8>()?;
    let (length, rest) = rest.split_first_chunk()?;
    let (header, rest) = rest.split_at_checked(u32::from_le_bytes(*length) as usize)?;
    let (_, state) = rest.split_first_chunk::<4>()?;
    let header = SnapshotHeader::decode(header).map_or_else(
        |_| header.to_vec(),
        |read| {
            let (body_bytes, body_crc32c) = (state.len() as u64, crc32c(state));
            SnapshotHeader { body_bytes, body_crc32c, ..read }.encode_to_vec()
        },
    );
    let (length, checksum) = ((header.len() as u32).to_le_bytes(), crc32c(&header).to_le_bytes());
    Some([&magic[..], &length, &header, &checksum, state].concat())
}

/// A segment of an agent's outbox, whose frames are `magic(4) length(4) checksum(4) payload`, each as long as it has
/// become.
pub fn segment(segment: &[u8]) -> Vec<u8> {
    const MAGIC: &[u8] = b"MPO1";
    let mut starts: Vec<usize> = (0..segment.len()).filter(|at| segment[*at..].starts_with(MAGIC)).collect();
    starts.push(segment.len());
    let mut sealed = segment[..starts[0]].to_vec();
    for frame in starts.windows(2).map(|ends| &segment[ends[0]..ends[1]]) {
        let Some(payload) = frame.get(12..) else {
            sealed.extend(frame);
            continue;
        };
        let length = (payload.len() as u32).to_le_bytes();
        let checksum = crc32c_append(crc32c(&length), payload).to_le_bytes();
        sealed.extend([MAGIC, &length, &checksum, payload].concat());
    }
    sealed
}

/// A log's mark, whose checksum comes last.
pub fn mark(mark: &[u8]) -> Vec<u8> {
    [mark, &crc32c(mark).to_le_bytes()].concat()
}

#[cfg(test)]
mod tests {
    use crate::{Parts, plant, store};

    #[test]
    fn what_is_in_order_stays_as_it_is_and_what_was_changed_is_sealed_anew() {
        let backup = store::backups().remove(0);
        assert_eq!(super::snapshot(&backup).as_ref(), Some(&backup));
        let mut damaged = backup.clone();
        damaged[14] ^= 1;
        damaged.push(0);
        let sealed = super::snapshot(&damaged).unwrap();
        assert!(sealed != damaged && super::snapshot(&sealed).as_ref() == Some(&sealed));

        let input = plant::segments().remove(0);
        let segment = Parts(&input).bytes();
        assert_eq!(super::segment(segment), segment);
        let mut damaged = segment.to_vec();
        damaged.insert(20, 0);
        let sealed = super::segment(&damaged);
        assert!(sealed != damaged && super::segment(&sealed) == sealed);
    }
}
