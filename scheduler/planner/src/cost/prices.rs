//! What planning counts for time and for lateness. Nobody pays these prices; they only rank plans.

/// An hour by which an order is finished later.
pub(crate) const WAIT_FEN_PER_HOUR: i64 = 600;
/// Work that starts this far ahead counts its machine's whole bid price.
pub(crate) const BID_RAMP_S: i64 = 8 * 86_400;
/// An hour in which a machine stands idle although work is ready.
pub(crate) const IDLE_FEN_PER_HOUR: i64 = 10_000;
/// A broken promise.
pub(crate) const PROMISE_FEN: i64 = 600_000;
/// A late own order of normal priority. It counts more, because no other plant can stand in.
pub(crate) const OWN_ORDER_FEN: i64 = 1_200_000;
/// A lateness of this length counts as much again as the broken promise or due date.
pub(crate) const LATENESS_S: i64 = 72 * 3600;
/// A plant change counts the policy's charge this many times once the route is under way: its job or
/// an earlier one was offered, and pieces may have left.
pub(crate) const UNDER_WAY_FACTOR: i64 = 6;
/// An operation whose start moves by [`MOVE_MIN_S`] or more.
pub(crate) const MOVE_FEN: i64 = 1_000;
/// A smaller change of a start disturbs nobody.
pub(crate) const MOVE_MIN_S: i64 = 1800;
/// An operation that makes room for a new order, and so has less reserve.
pub(crate) const EJECTION_FEN: i64 = 10_000;
/// Each further lot of a new order, which is one more route that can be delayed.
pub(crate) const SUB_LOT_FEN: i64 = 15_000;
/// A lot without a place counts as if it were this late.
pub(crate) const UNPLACED_S: i64 = 7 * 86_400;
