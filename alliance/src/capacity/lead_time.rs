//! Lead times, which plants state in calendar days.

/// A plant's lead time for its part of a booked route.
#[derive(Clone, Copy, Debug)]
pub(crate) struct LeadTime {
    pub(crate) days: u32,
    /// When it ends if the pieces arrive as was expected at the booking.
    pub(crate) ends_at: i64,
}
