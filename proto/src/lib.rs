//! The `.proto` files under `proto/proto` and the types generated from them.
//!
//! - [`v1`]: the public API and the peer service.
//! - [`web`]: bodies of the web listener's own routes.
//! - [`log`] and [`state`]: the stored formats of the Raft log and of the state machine.

// The field comments of the .proto files become the docs of the generated types.
#![allow(missing_docs, clippy::all)]

pub mod encoded;
mod messages;
pub mod progress;

/// What coordinators keep on disk.
pub mod log {
    /// Package `millpool.log.v1`: entries, votes and snapshots of the replicated log.
    pub mod v1 {
        tonic::include_proto!("millpool.log.v1");
    }
}

/// What the alliance's state machine keeps.
pub mod state {
    /// Package `millpool.state.v1`: commands and snapshots.
    pub mod v1 {
        tonic::include_proto!("millpool.state.v1");
    }
}

/// Package `millpool.v1`: what clients, agents and peers speak.
pub mod v1 {
    tonic::include_proto!("millpool.v1");
}

/// Bodies of the web listener's own routes.
pub mod web {
    /// Package `millpool.web.v1`: sign-in and spreadsheet previews.
    pub mod v1 {
        tonic::include_proto!("millpool.web.v1");
    }
}

/// The encoded `FileDescriptorSet` of every file, for gRPC reflection.
pub const DESCRIPTORS: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/descriptors.bin"));

/// The same without comments and source positions, so that a short-lived program decodes it sooner.
pub const BARE_DESCRIPTORS: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/bare_descriptors.bin"));

/// The import path and text of each file that clients need.
pub static PUBLIC_SCHEMA: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/schema.rs"));

/// What the text form of a [`v1::JoinToken`] begins with.
pub const JOIN_TOKEN_PREFIX: &str = "millpool-join-";

/// The path of each public RPC, by its name.
#[allow(non_upper_case_globals)]
pub mod path {
    include!(concat!(env!("OUT_DIR"), "/paths.rs"));
}

/// An order's line in its buyer's own lists. The id of a quotation's line or a purchase's row, such as
/// `Q20261231-001/2`, is none.
pub fn own_line(line: &str) -> &str {
    let shape: String = line.chars().filter(|c| !c.is_ascii_digit()).collect();
    let is_generated = matches!(shape.as_str(), "Q-/" | "P-/") && line.find('-') == Some(9);

    if is_generated { "" } else { line }
}
