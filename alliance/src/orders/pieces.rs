//! Pausing between pieces: setup may pause at any time, and each piece lies whole inside one open window.

use crate::base::window::{Windows, ceil_tick};
use crate::capacity::registry::Machine;
use crate::orders::order::Operation;

/// The pieces of a lot on one machine. A piece takes `run_ms / speed_permille` seconds, so times are counted exactly in
/// units of `1 / speed_permille` seconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Pieces {
    /// How many.
    pub count: u32,
    /// Run time of each at speed 1000, ms.
    pub run_ms: u32,
    /// The machine's speed, thousandths.
    pub speed_permille: u32,
    /// Work between the changeover and the first piece, seconds.
    pub lead_s: u32,
}

impl Pieces {
    /// The pieces of a checked operation; None unless it pauses between pieces. A lot that has only a fixed time is one piece.
    pub fn of(operation: &Operation, quantity: i64, machine: &Machine) -> Option<Pieces> {
        if !operation.between_pieces {
            return None;
        }
        let (count, run_ms, speed_permille, lead_s) = match operation.piece_ms() {
            0 => (1, operation.run_s_per_lot * 1000, 1000, operation.setup_s),
            ms => (quantity, ms, machine.speed_permille, operation.setup_s + operation.run_s_per_lot),
        };
        Some(Pieces {
            count: count as u32,
            run_ms: run_ms as u32,
            speed_permille: speed_permille as u32,
            lead_s: lead_s as u32,
        })
    }

    /// When the last piece is done, on a tick, if the changeover begins at `start`. None if the machine is closed at `start`
    /// or the open time runs out. O(log n + windows crossed).
    pub fn finish(&self, open: &Windows, start: i64, changeover_s: i64) -> Option<i64> {
        let (per_s, each) = (i64::from(self.speed_permille.max(1)), i64::from(self.run_ms.max(1)));
        let mut setup = (changeover_s + i64::from(self.lead_s)) * per_s;
        let mut left = i64::from(self.count);
        let windows = open.ending_after(start);
        windows.first().filter(|first| first.start <= start)?;
        for window in windows {
            let from = window.start.max(start);
            let room = (window.end - from) * per_s;
            let needed = setup + left * each;
            if needed <= room {
                return Some(ceil_tick(from + crate::orders::price::div_up(needed, per_s)));
            }
            left -= (room - setup).max(0) / each;
            setup = (setup - room).max(0);
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::window::Window;

    const HOUR: i64 = 3600;

    /// 08:00 to 12:00 and 13:00 to 17:00, for two days.
    fn shifts() -> Windows {
        Windows::union([8, 13, 32, 37].map(|hour| Window::new(hour * HOUR, (hour + 4) * HOUR)))
    }

    fn pieces(count: u32, run_ms: u32, lead_s: u32) -> Pieces {
        Pieces { count, run_ms, speed_permille: 1000, lead_s }
    }

    #[test]
    fn a_piece_never_straddles_a_break() {
        let end = |pieces: Pieces, changeover_s| pieces.finish(&shifts(), 8 * HOUR, changeover_s);
        assert_eq!(end(pieces(25, 720_000, 0), 0), Some(14 * HOUR), "20 before lunch, 5 after");
        assert_eq!(end(pieces(25, 720_000, 1200), 0), Some(14 * HOUR + 24 * 60), "18 before lunch, 7 after");
        assert_eq!(end(pieces(3, 9_000_000, 0), 0), Some(34 * HOUR + 1800), "one of 2.5 h in each window");
        assert_eq!(end(pieces(1, 60_000, 0), 5 * HOUR), Some(14 * HOUR + 60), "the setup may pause");
        assert_eq!(end(pieces(1, 5 * 3_600_000, 0), 0), None, "a piece longer than every window");
    }

    #[test]
    fn fractions_of_a_second_add_up_exactly() {
        assert_eq!(pieces(1920, 7500, 0).finish(&shifts(), 8 * HOUR, 0), Some(12 * HOUR));
        assert_eq!(pieces(1921, 7500, 0).finish(&shifts(), 8 * HOUR, 0), Some(13 * HOUR + 60));
        let fast = Pieces { speed_permille: 3000, ..pieces(43_200, 1000, 0) };
        assert_eq!(fast.finish(&shifts(), 8 * HOUR, 0), Some(12 * HOUR));
    }

    #[test]
    fn it_cannot_start_while_the_machine_is_closed() {
        assert_eq!(pieces(1, 1000, 0).finish(&shifts(), 12 * HOUR, 0), None);
    }
}
