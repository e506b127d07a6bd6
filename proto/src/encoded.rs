//! Unary calls on messages that are already encoded.
//!
//! tonic's client and server are generic over the message types, so the generated stubs compile both once for each RPC. With
//! [`EncodedCodec`] they are compiled once in all.

use prost::Message;
use prost::bytes::{Buf as _, BufMut as _, Bytes};
use std::marker::PhantomData;
use tonic::Status;
use tonic::codec::{Codec, DecodeBuf, Decoder, EncodeBuf, Encoder};

/// A unary RPC with its request and response types.
pub struct Unary<Q, A> {
    /// `/package.Service/Method`.
    pub path: &'static str,
    types: PhantomData<fn(Q) -> A>,
}

/// Every public unary RPC, by name.
#[allow(non_upper_case_globals)]
pub mod unary {
    use super::{PhantomData, Unary};
    include!(concat!(env!("OUT_DIR"), "/unary.rs"));
}

/// Decodes a message. As gRPC specifies, a malformed one is an internal error.
pub fn decode<M: Message + Default>(bytes: Bytes) -> Result<M, Status> {
    M::decode(bytes).map_err(|error| Status::internal(error.to_string()))
}

/// Passes encoded messages through.
pub struct EncodedCodec;

impl Codec for EncodedCodec {
    type Encode = Bytes;
    type Decode = Bytes;
    type Encoder = Self;
    type Decoder = Self;

    fn encoder(&mut self) -> Self {
        Self
    }

    fn decoder(&mut self) -> Self {
        Self
    }
}

impl Encoder for EncodedCodec {
    type Item = Bytes;
    type Error = Status;

    fn encode(&mut self, message: Bytes, to: &mut EncodeBuf<'_>) -> Result<(), Status> {
        to.put_slice(&message);
        Ok(())
    }
}

impl Decoder for EncodedCodec {
    type Item = Bytes;
    type Error = Status;

    fn decode(&mut self, from: &mut DecodeBuf<'_>) -> Result<Option<Bytes>, Status> {
        Ok(Some(from.copy_to_bytes(from.remaining())))
    }
}
