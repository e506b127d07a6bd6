//! Join tokens, as messages.

use super::Mapped;
use super::convert::bytes_32;
use bytes::Bytes;
use millpool_alliance::Refusal;
use millpool_alliance::people::join::JoinTicket;
use millpool_proto::state::v1 as pb;

structs! {
    JoinTicket => pb::JoinTicket { plant: plant_id, sha256, expires_at: expires_at_s, is_used }
}
map!([u8; 32] => Bytes, |own| bytes_32::wire(own), |wire| bytes_32::read(wire, "token_sha256 (bytes)"));
