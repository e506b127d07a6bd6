//! How quickly each kind of machine follows a path, and what that means for an estimate's range.

use super::report::Times;
use crate::vector::rounded;
use millpool_messages::{Message, msg};

/// The limits of feed moves, in millimetres and seconds.
pub(super) struct Dynamics {
    /// Along and across the path, including the effect of jerk limits.
    pub(super) acceleration: f64,
    /// The step in velocity that is allowed at a corner.
    pub(super) corner_step: f64,
    /// The shortest time that a block takes.
    pub(super) block_s: f64,
}

/// Fitted to NIST's measured runs on three-axis mills.
pub(super) const STANDARD: Dynamics = Dynamics { acceleration: 250.0, corner_step: 2.0, block_s: 0.005 };
/// Assumed, not fitted. The corner step is that of a blend within 0.02 mm: √(8 × 2,500 × 0.02).
pub(super) const HIGH_SPEED: Dynamics = Dynamics { acceleration: 2500.0, corner_step: 20.0, block_s: 0.001 };

/// The kind of machine matters if a standard one takes this many times as long, and this much longer.
const DECISIVE_RATIO: f64 = 1.3;
const DECISIVE_S: f64 = 10.0;

/// A program's times on both kinds of machine.
pub(super) struct Timing {
    pub(super) standard: Times,
    pub(super) high_speed: Times,
    /// The program is written for a high-speed or five-axis mill.
    pub(super) is_high_speed: bool,
}

impl Timing {
    pub(super) fn likely(&self) -> Times {
        if self.is_high_speed { self.high_speed } else { self.standard }
    }

    fn depends_on_machine(&self) -> bool {
        let fast_s = self.high_speed.total_s();
        self.standard.total_s() > (DECISIVE_RATIO * fast_s).max(fast_s + DECISIVE_S)
    }

    /// The low end, the estimate and the high end.
    pub(super) fn range(&self) -> [f64; 3] {
        let likely = self.likely().rounded();
        let [low, cycle, high] = likely.range();

        // If the kind of machine matters, the range widens: a high-speed program's is not cut off,
        // and a standard program's reaches down to the high-speed time.
        if !self.depends_on_machine() {
            [low, cycle, high]
        } else if self.is_high_speed {
            likely.full_range().map(rounded)
        } else {
            [low.min(rounded(self.high_speed.total_s())), cycle, high]
        }
    }

    /// States both times, if they differ much.
    pub(super) fn remark(&self) -> Option<Message> {
        self.depends_on_machine().then(|| {
            msg!(
                "nc-acceleration",
                "the time depends on acceleration: about {fast_s} s on a high-speed machine and {standard_s} s on a standard one; calibrate with --measured",
                fast_s = self.high_speed.total_s().round() as u64,
                standard_s = self.standard.total_s().round() as u64
            )
        })
    }
}
