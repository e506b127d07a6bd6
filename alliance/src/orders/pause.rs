//! A pause of a started operation. Since format 21.

/// A time in which started work was off its machine. Times are seconds since the Unix epoch.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Pause {
    /// When it began.
    pub since: i64,
    /// When it ended; None while it lasts.
    pub resumed_at: Option<i64>,
    /// When the plant expects to resume; 0 for as soon as the machine is free.
    pub expected_until: i64,
    /// The work that was left, without a second setup. With 0, only the finish may be unreported.
    pub left_s: i64,
    /// The setup that was repeated after it, which the plant bears.
    pub setup_s: i64,
    /// Other work has started on the machine during it.
    pub is_overtaken: bool,
    /// The count during it, if the operation's finish has ended it.
    pub count_before_finish: Option<u32>,
}
