//! Precedence constraints: how an operation's predecessor limits its start.

use super::Tick;
use super::instance::{Job, Shop};

impl Job {
    /// The minimum wait between operation `k` and the one before it; 0 for the first.
    pub(crate) fn wait_before(&self, k: usize) -> Tick {
        k.checked_sub(1).map_or(0, |before| self.ops[before].wait)
    }

    /// When the part reaches plant `to` for operation `k`. `previous` is the end and the plant of the operation before it.
    pub(crate) fn ready_at(&self, shop: &Shop, k: usize, previous: Option<(Tick, usize)>, to: usize) -> Tick {
        match previous {
            Some((end, from)) => end + self.wait_before(k) + shop.transport[from][to],
            None => self.release + self.origin.map_or(0, |from| shop.transport[from][to]),
        }
    }
}
