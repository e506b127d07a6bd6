//! What planning counts for time and for lateness. Nobody pays these prices; they only rank plans.

/// An hour by which an order is finished later.
pub(crate) const WAIT_FEN_PER_HOUR: i64 = 500;
/// An hour of work on a machine that is fully loaded.
pub(crate) const LOAD_FEN_PER_HOUR: i64 = 10_000;
/// An hour in which a machine stands idle although work is ready.
pub(crate) const IDLE_FEN_PER_HOUR: i64 = 10_000;
/// A broken promise.
pub(crate) const PROMISE_FEN: i64 = 600_000;
/// A late own order of normal priority. It counts more, because no other plant can stand in.
pub(crate) const OWN_ORDER_FEN: i64 = 1_200_000;
