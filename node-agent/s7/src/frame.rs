//! S7 messages in ISO transport packets (RFC 1006). No I/O. A decoder returns `None` unless every length fits exactly.

use crate::address::Span;
use crate::mode::Mode;

/// The smallest message size that a PLC negotiates, bytes.
const PDU_BYTES: u8 = 240;
/// The items of a read request that fit into that size.
pub(crate) const ITEMS_MAX: usize = 18;
/// The transport header of a complete data unit.
const DATA: [u8; 3] = [2, 0xf0, 0x80];
const SET_UP: u8 = 0xf0;
const READ: u8 = 4;
const ITEM_OK: u8 = 0xff;

/// An item's bytes as one big-endian number, or the PLC's return code.
pub(crate) type Item = Result<u32, u8>;

fn packet(parts: &[&[u8]]) -> Vec<u8> {
    let body = parts.concat();
    [&[3, 0][..], &(body.len() as u16 + 4).to_be_bytes(), &body].concat()
}

/// The length of the body that follows a packet's header.
pub(crate) fn body_length(header: [u8; 4]) -> Option<usize> {
    let [3, 0, high, low] = header else { return None };
    usize::from(u16::from_be_bytes([high, low])).checked_sub(4).filter(|length| *length <= 1_024)
}

/// The PLC reserves connections for each of these types.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum ConnectionType {
    /// A programming device.
    #[default]
    Pg = 1,
    /// An operator panel.
    Op = 2,
    Basic = 3,
}

impl ConnectionType {
    /// Its name in the settings.
    pub fn name(self) -> &'static str {
        match self {
            Self::Pg => "pg",
            Self::Op => "op",
            Self::Basic => "basic",
        }
    }
}

/// A connection request, with the packet size and both access points.
pub(crate) fn connect(kind: ConnectionType, rack: u8, slot: u8) -> Vec<u8> {
    packet(&[
        &[17, 0xe0, 0, 0, 0, 1, 0],
        &[0xc0, 1, 10],
        &[0xc1, 2, 1, 0],
        &[0xc2, 2, kind as u8, rack << 5 | slot],
    ])
}

pub(crate) fn is_connected(body: &[u8]) -> bool {
    matches!(body, [_, 0xd0, ..])
}

fn job(reference: u16, parameters: &[u8]) -> Vec<u8> {
    let length = (parameters.len() as u16).to_be_bytes();
    packet(&[&DATA, &[0x32, 1, 0, 0], &reference.to_be_bytes(), &length, &[0, 0], parameters])
}

/// Asks for one outstanding job at a time, and the smallest message size.
pub(crate) fn set_up(reference: u16) -> Vec<u8> {
    job(reference, &[SET_UP, 0, 0, 1, 0, 1, 0, PDU_BYTES])
}

pub(crate) fn read(reference: u16, spans: &[Span]) -> Vec<u8> {
    let mut parameters = vec![READ, spans.len() as u8];
    for span in spans {
        // An "any" pointer to bytes, whose offset counts bits.
        parameters.extend([0x12, 10, 0x10, 2, 0, span.length]);
        parameters.extend(span.block.to_be_bytes());
        parameters.extend((u32::from(span.area) << 24 | u32::from(span.offset) << 3).to_be_bytes());
    }
    job(reference, &parameters)
}

/// Asks for the system status list 0x0424, which has the CPU's operating mode.
pub(crate) fn read_mode(reference: u16) -> Vec<u8> {
    let (parameters, list) = ([0, 1, 0x12, 4, 0x11, 0x44, 1, 0], [ITEM_OK, 9, 0, 4, 4, 0x24, 0, 0]);
    packet(&[&DATA, &[0x32, 7, 0, 0], &reference.to_be_bytes(), &[0, 8, 0, 8], &parameters, &list])
}

/// Decodes the response to [`read_mode`].
pub(crate) fn mode(body: &[u8], reference: u16) -> Option<Mode> {
    if Response::decode(body, reference).is_some() {
        return Some(Mode::Unreported);
    }
    let (header, rest) = body.strip_prefix(&DATA)?.split_first_chunk::<10>()?;
    let word = |at: usize| u16::from_be_bytes([header[at], header[at + 1]]);
    let (_, data) = rest.split_at_checked(word(6).into())?;
    if word(0) != 0x3207 || word(4) != reference || data.len() != usize::from(word(8)) {
        return None;
    }
    let [ITEM_OK, _, _, _, 4, 0x24, list @ ..] = data else { return Some(Mode::Unreported) };
    // The mode is in the record's fourth byte, after the list's index, record length and record count.
    Some(match list.get(9)? & 0xf {
        0 => Mode::Unreported,
        // RUN, and the modes in which a redundant CPU runs.
        8 | 9 | 11 | 12 => Mode::Running,
        _ => Mode::Stopped,
    })
}

/// The PLC's acknowledgement of a job.
pub(crate) struct Response {
    /// The error class and code; 0 for none.
    pub error: u16,
    parameters: Vec<u8>,
    data: Vec<u8>,
}

impl Response {
    pub fn decode(body: &[u8], reference: u16) -> Option<Self> {
        let (header, rest) = body.strip_prefix(&DATA)?.split_first_chunk::<12>()?;
        let word = |at: usize| u16::from_be_bytes([header[at], header[at + 1]]);
        let (parameters, data) = rest.split_at_checked(word(6).into())?;
        let fits =
            matches!(header, [0x32, 2 | 3, ..]) && word(4) == reference && data.len() == usize::from(word(8));
        fits.then(|| Self { error: word(10), parameters: parameters.to_vec(), data: data.to_vec() })
    }

    pub(crate) fn is_set_up(&self) -> bool {
        self.parameters.first() == Some(&SET_UP)
    }

    /// One item for each span of the request.
    pub fn items(&self, spans: &[Span]) -> Option<Vec<Item>> {
        let (mut items, mut rest, mut padding) = (Vec::new(), &self.data[..], 0);
        for span in spans {
            let (&[code, unit, high, low], after) = rest.get(padding..)?.split_first_chunk()?;
            let length = if code == ITEM_OK { usize::from(span.length) } else { 0 };
            // An octet string states its length in bytes, and the other types in bits.
            let expected = if unit == 9 { length } else { length * 8 };
            if code == ITEM_OK && usize::from(u16::from_be_bytes([high, low])) != expected {
                return None;
            }
            let (bytes, after) = after.split_at_checked(length)?;
            let bits = bytes.iter().fold(0, |bits, byte| bits << 8 | u32::from(*byte));
            items.push(if code == ITEM_OK { Ok(bits) } else { Err(code) });
            (rest, padding) = (after, length % 2);
        }
        (self.parameters == [READ, spans.len() as u8] && rest.len() <= padding).then_some(items)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_complete_response_to_this_request_is_decoded() {
        let spans = [1, 1, 2].map(|length| Span { area: 0x84, block: 1, offset: 0, length });
        let header = [0x32, 3, 0, 0, 0, 7, 0, 2, 0, 16, 0, 0, READ, 3];
        let body =
            [&DATA[..], &header, &[0xff, 4, 0, 8, 9, 0], &[10, 0, 0, 4], &[0xff, 4, 0, 16, 1, 2]].concat();
        let decode = |body: &[u8]| Response::decode(body, 7)?.items(&spans);
        assert_eq!(decode(&body), Some(vec![Ok(9), Err(10), Ok(258)]));
        assert!((0..body.len()).all(|length| decode(&body[..length]).is_none()));
        for (at, field) in
            [(3, "protocol"), (8, "reference"), (15, "function"), (16, "count"), (20, "length")]
        {
            let mut changed = body.clone();
            changed[at] += 1;
            assert_eq!(decode(&changed), None, "{field}");
        }
    }
}
