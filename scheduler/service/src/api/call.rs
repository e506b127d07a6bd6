//! A request and its handler with their types erased, so that routing is compiled once for all RPCs.

use super::Core;
use bytes::Bytes;
use futures::future::BoxFuture;
use millpool_alliance::Caller;
use millpool_proto::encoded;
use prost::Message;
use std::any::Any;
use tonic::Status;

pub(super) type AnyResponse = Box<dyn Any + Send>;
pub(super) type Pending<'a, A = AnyResponse> = BoxFuture<'a, Result<A, Status>>;
pub(super) type Handler<Q, A> = fn(Core, Caller, Q) -> Pending<'static, A>;

/// Makes a [`Handler`] of an `async fn`.
macro_rules! boxed {
    ($handler:expr) => {
        |core, caller, request| Box::pin($handler(core, caller, request))
    };
}
pub(super) use boxed;

pub(super) struct TypedCall<Q, A> {
    pub(super) request: Q,
    pub(super) handler: Handler<Q, A>,
}

/// A call with a single request.
pub(super) trait Call: Send + Sync {
    fn request(&self) -> &(dyn Any + Sync);

    fn request_bytes(&self) -> usize;

    fn run_once(self: Box<Self>, core: Core, caller: Caller) -> Pending<'static>;
}

/// A call that can also be repeated and forwarded.
pub(super) trait LeaderCall: Call {
    fn run(&self, core: Core, caller: Caller) -> Pending<'static>;

    fn encode_request(&self) -> Vec<u8>;

    fn decode_response(&self, bytes: Bytes) -> Result<AnyResponse, Status>;
}

impl<Q: Message + 'static, A: Send + 'static> Call for TypedCall<Q, A> {
    fn request(&self) -> &(dyn Any + Sync) {
        &self.request
    }

    fn request_bytes(&self) -> usize {
        self.request.encoded_len()
    }

    fn run_once(self: Box<Self>, core: Core, caller: Caller) -> Pending<'static> {
        erase((self.handler)(core, caller, self.request))
    }
}

impl<Q: Message + Clone + 'static, A: Message + Default + 'static> LeaderCall for TypedCall<Q, A> {
    fn run(&self, core: Core, caller: Caller) -> Pending<'static> {
        erase((self.handler)(core, caller, self.request.clone()))
    }

    fn encode_request(&self) -> Vec<u8> {
        self.request.encode_to_vec()
    }

    fn decode_response(&self, bytes: Bytes) -> Result<AnyResponse, Status> {
        Ok(Box::new(encoded::decode::<A>(bytes)?))
    }
}

fn erase<A: Send + 'static>(response: Pending<'static, A>) -> Pending<'static> {
    Box::pin(async move { Ok(Box::new(response.await?) as AnyResponse) })
}

/// Gives the response of a [`TypedCall`] its type back.
pub(super) fn downcast<A: 'static>(response: AnyResponse) -> A {
    *response.downcast().expect("the handler returns this type")
}
