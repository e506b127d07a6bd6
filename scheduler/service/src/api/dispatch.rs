//! The macro that turns the table in `operations.rs` into gRPC services and [`super::Operation`] rows.

macro_rules! operations {
    ($($service:ident in $module:ident {$(
        $name:ident $method:ident($request:ident) -> $response:ident,
            [$($role:ident $(($($duty:ident)|+))?),*], $runs:ident $handlers:tt $(, at |$asked:tt| $target:expr)?;
    )*})*) => {
        use super::call::boxed;
        use super::row::Operation;
        use super::{Core, forward, stream::Answers, transport};
        use futures::future::BoxFuture;
        use millpool_alliance::people::Duties;
        use millpool_alliance::registry::Role;
        use millpool_proto::{path, v1};
        use tonic::{Request, Response, Status, Streaming, service::Routes};

        /// Every public RPC.
        pub const OPERATIONS: &[Operation] = &[$($(Operation {
            path: path::$name,
            roles: &[$(Role::$role),*],
            duties: &[$(Duties::NONE $($(.or(operations!(@duty $duty)))+)?),*],
            target: operations!(@target v1::$request $(, $asked, $target)?),
            streams_requests: operations!(@streams_requests $runs),
            on_leader: operations!(@on_leader $runs $handlers),
        },)*)*];

        /// Adds every public service to `routes`. [`Core::receive`] must be layered over them.
        pub fn add_services(routes: Routes, core: &Core) -> Routes {
            const ENDPOINTS: &[(&str, transport::Endpoint)] =
                &[$($((path::$name, operations!(@endpoint $runs v1::$module::$service::$method)),)*)*];
            transport::add_routes(routes, core, ENDPOINTS)
        }

        $(impl v1::$module::$service for Core {
            $(operations!(@method path::$name, $method, v1::$request, v1::$response, $runs $handlers);)*
        })*
    };

    (@endpoint stream $method:path) => { operations!(@streaming server_streaming $method) };
    (@endpoint upload $method:path) => { operations!(@streaming client_streaming $method) };
    (@endpoint duplex $method:path) => { operations!(@streaming streaming $method) };
    (@endpoint $unary:ident $method:path) => {
        |core, request| transport::unary(core, request, |core, request| {
            Ok(transport::encode_response($method(core, transport::decode_request(request)?)))
        })
    };
    (@streaming $kind:ident $method:path) => {
        |core, request| Box::pin(async move {
            let service = tower::service_fn(|request| $method(&*core, request));
            transport::grpc(transport::StreamCodec::default()).$kind(service, request).await
        })
    };

    (@duty Admin) => { Duties::ADMIN };
    (@duty Planner) => { Duties::PLANNER };
    (@duty Floor) => { Duties::FLOOR };
    (@duty Finance) => { Duties::FINANCE };
    (@duty Any) => { Duties::ANY };
    (@duty Former) => { Duties::FORMER };

    (@target $in:ty) => { None };
    (@target $in:ty, $asked:tt, $target:expr) => {
        Some(|request| request.downcast_ref::<$in>().map(|$asked| $target))
    };

    (@streams_requests upload) => { true };
    (@streams_requests duplex) => { true };
    (@streams_requests $other:ident) => { false };

    (@on_leader leader($handler:path)) => {
        Some(|core, caller, bytes| forward::answer(core, caller, bytes, boxed!($handler)))
    };
    (@on_leader leader_or_local($leader:path, $local:path)) => { operations!(@on_leader leader($leader)) };
    (@on_leader $other:ident $handlers:tt) => { None };

    (@method $path:expr, $method:ident, $in:ty, $out:ty, leader($handler:path)) => {
        operations!(@fn $method, $in, $out, |core, request| core.led($path, request, boxed!($handler)));
    };
    (@method $path:expr, $method:ident, $in:ty, $out:ty, local($handler:path)) => {
        operations!(@fn $method, $in, $out, |core, request| core.local($path, request, boxed!($handler)));
    };
    (@method $path:expr, $method:ident, $in:ty, $out:ty, leader_or_local($leader:path, $local:path)) => {
        operations!(@fn $method, $in, $out, |core, request| {
            match request.get_ref().consistency.is_some_and(|asked| asked.serializable) {
                true => core.local($path, request, boxed!($local)),
                false => core.led($path, request, boxed!($leader)),
            }
        });
    };
    (@method $path:expr, $method:ident, $in:ty, $out:ty, stream($handler:path, $stream:ident)) => {
        type $stream = Answers<$out>;
        operations!(@fn $method, $in, Answers<$out>, |core, request| core.local($path, request, operations!(@revocable $handler)));
    };
    (@method $path:expr, $method:ident, $in:ty, $out:ty, upload($handler:path)) => {
        operations!(@fn $method, Streaming<$in>, $out, |core, request| Box::pin(core.admitted($path, request, $handler)));
    };
    (@method $path:expr, $method:ident, $in:ty, $out:ty, duplex($handler:path, $stream:ident)) => {
        type $stream = Answers<$out>;
        operations!(@fn $method, Streaming<$in>, Answers<$out>, |core, request| {
            Box::pin(core.admitted($path, request, operations!(@revocable $handler)))
        });
    };
    (@revocable $handler:path) => {
        |core: Core, caller, request| Box::pin(async move {
            $handler(core.clone(), caller, request).await.map(|answers| core.until_access_ends(answers))
        })
    };

    // What `async_trait` makes of an `async fn`; it cannot look inside a macro call.
    (@fn $method:ident, $in:ty, $out:ty, |$core:ident, $request:ident| $body:expr) => {
        fn $method<'core, 'call>(&'core self, $request: Request<$in>) -> BoxFuture<'call, Result<Response<$out>, Status>>
        where
            'core: 'call,
            Self: 'call,
        {
            // rustc caches proofs of `Send` per set of `where` clauses. Without any, all methods share one proof.
            fn call($core: &Core, $request: Request<$in>) -> BoxFuture<'_, Result<Response<$out>, Status>> {
                $body
            }
            call(self, $request)
        }
    };
}
pub(super) use operations;
