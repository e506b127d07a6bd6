//! Cuts an HTTP/2 stream into the packets that a [`link`](crate::link) carries.
//!
//! A response's headers hold the real date, so their compressed size differs between runs of a seed.
//! Every header frame therefore counts as the same size.

use prost::bytes::{Bytes, BytesMut};

pub const PACKET_BYTES: usize = 1448;

/// What a header frame counts as on a link.
const HEADERS_BYTES: usize = 40;
/// What a client sends before its first frame.
const PREFACE: &[u8] = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
/// A frame starts with three bytes of length, one of type and five more (RFC 9113, section 4.1).
const FRAME_HEAD_BYTES: usize = 9;
const TYPE_OFFSET: usize = 3;
const HEADERS_TYPE: u8 = 1;

/// Bytes that arrive together.
#[derive(Debug, PartialEq)]
pub struct Piece {
    pub bytes: Bytes,
    /// The size that the link carries.
    pub link_bytes: usize,
}

/// One direction of a connection.
#[derive(Default)]
pub struct Frames {
    unfinished: BytesMut,
}

impl Frames {
    /// Adds received bytes, and returns the pieces of the frames that they complete.
    pub fn push(&mut self, received: &[u8]) -> Vec<Piece> {
        self.unfinished.extend_from_slice(received);
        let mut pieces = Vec::new();

        while let Some(mut frame) = self.take_frame() {
            if frame[TYPE_OFFSET] == HEADERS_TYPE {
                pieces.push(Piece { bytes: frame, link_bytes: HEADERS_BYTES });
                continue;
            }

            while !frame.is_empty() {
                let link_bytes = frame.len().min(PACKET_BYTES);
                pieces.push(Piece { bytes: frame.split_to(link_bytes), link_bytes });
            }
        }

        pieces
    }

    /// Removes the preface or the next frame, if it is complete.
    fn take_frame(&mut self) -> Option<Bytes> {
        let head = self.unfinished.get(..FRAME_HEAD_BYTES)?;
        let payload_bytes = u32::from_be_bytes([0, head[0], head[1], head[2]]) as usize;
        let length = if PREFACE.starts_with(head) { PREFACE.len() } else { FRAME_HEAD_BYTES + payload_bytes };

        (self.unfinished.len() >= length).then(|| self.unfinished.split_to(length).freeze())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const DATA_TYPE: u8 = 0;

    fn frame(kind: u8, payload_bytes: usize) -> Vec<u8> {
        let length = (payload_bytes as u32).to_be_bytes();
        [&length[1..], &[kind, 0, 0, 0, 0, 1], &vec![7; payload_bytes]].concat()
    }

    fn stream(header_bytes: usize) -> Vec<u8> {
        [PREFACE.to_vec(), frame(HEADERS_TYPE, header_bytes), frame(DATA_TYPE, 2000), frame(DATA_TYPE, 0)]
            .concat()
    }

    #[test]
    fn the_size_of_headers_does_not_reach_the_link() {
        for header_bytes in [1, 23, 24, 3000] {
            let pieces = Frames::default().push(&stream(header_bytes));
            let sizes: Vec<usize> = pieces.iter().map(|piece| piece.link_bytes).collect();

            assert_eq!(sizes, [24, HEADERS_BYTES, 1448, 561, 9]);
        }
    }

    #[test]
    fn every_byte_arrives_in_the_same_piece_however_the_stream_is_read() {
        let stream = stream(23);
        let whole = Frames::default().push(&stream);
        let arrived: Vec<u8> = whole.iter().flat_map(|piece| piece.bytes.to_vec()).collect();
        assert_eq!(arrived, stream);

        for read_bytes in [1, 8, 9, 25, PACKET_BYTES] {
            let mut frames = Frames::default();
            let pieces: Vec<Piece> = stream.chunks(read_bytes).flat_map(|read| frames.push(read)).collect();

            assert_eq!(pieces, whole);
        }
    }
}
