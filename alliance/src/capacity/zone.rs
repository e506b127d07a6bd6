//! A time zone as a table of UTC offsets. The leader reads the time zone database and puts the table into the log entry;
//! the state machine converts local times with that table only, so nodes with different databases still agree.

use crate::base::refusal::{Reason, Refusal, within};
use crate::base::window::{LATEST, Window, Windows};
use crate::shopfloor::totals::DAY_S;
use jiff::Timestamp;
use jiff::tz::TimeZone;
use millpool_messages::msg;

/// A table reaches this far beyond the times that it was made for, to include the shifts around them, seconds.
const MARGIN_S: i64 = 4 * DAY_S;
/// Largest UTC offset, seconds.
const OFFSET_MAX_S: i64 = 26 * 3600;

/// The UTC offsets of one time zone during some periods.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ZoneOffsets {
    /// IANA name of the zone.
    pub name: String,
    /// Sorted, disjoint periods, each with its offset east of UTC in seconds.
    pub spans: Vec<(Window, i64)>,
}

impl ZoneOffsets {
    /// Looks up the offsets of a zone during `periods`. Never called while an entry is applied.
    pub fn resolve(name: &str, periods: impl IntoIterator<Item = Window>) -> Result<Self, Refusal> {
        let zone = zone(name)?;
        // A day more than `require` asks for: the entry is applied a little later than it is prepared.
        let margin = MARGIN_S + DAY_S;
        let padded =
            |w: Window| Window::new(w.start.clamp(0, LATEST) - margin, w.end.clamp(0, LATEST) + margin);
        let mut spans = Vec::new();
        for period in Windows::union(periods.into_iter().map(padded)).iter() {
            let first = Timestamp::from_second(period.start).unwrap_or(Timestamp::MAX);
            let (mut start, mut offset) = (period.start, zone.to_offset(first));
            for change in zone.following(first).take_while(|c| c.timestamp().as_second() < period.end) {
                let at = change.timestamp().as_second();
                spans.push((Window::new(start, at), offset.seconds().into()));
                (start, offset) = (at, change.offset());
            }
            spans.push((Window::new(start, period.end), offset.seconds().into()));
        }
        Ok(ZoneOffsets { name: name.to_owned(), spans })
    }

    /// Refuses a table that is malformed or belongs to another zone.
    pub(crate) fn check(&self, time_zone: &str) -> Result<(), Refusal> {
        if self.name != time_zone {
            return Err(outdated());
        }
        let mut after = -LATEST;
        for (span, offset_s) in &self.spans {
            within("zone.start_s", span.start, after, 2 * LATEST)?;
            within("zone.end_s", span.end, span.start + 1, 2 * LATEST)?;
            within("zone.offset_s", *offset_s, -OFFSET_MAX_S, OFFSET_MAX_S)?;
            after = span.end;
        }
        Ok(())
    }

    /// Refuses a table that does not include `period` and the shifts around it.
    pub(crate) fn require(&self, period: Window) -> Result<(), Refusal> {
        let mut reached = period.start - MARGIN_S;
        let first = self.spans.partition_point(|(span, _)| span.end <= reached);
        for (span, _) in &self.spans[first..] {
            if span.start > reached {
                break;
            }
            reached = span.end;
        }
        if reached < period.end + MARGIN_S { Err(outdated()) } else { Ok(()) }
    }

    /// The same table without gaps, in which each offset holds until the next that is known.
    pub(crate) fn for_all_time(&self) -> ZoneOffsets {
        let mut spans = self.spans.clone();
        spans.dedup_by_key(|(_, offset_s)| *offset_s);

        let mut end = 2 * LATEST;
        for (span, _) in spans.iter_mut().rev() {
            span.end = std::mem::replace(&mut end, span.start);
        }
        if let Some((first, _)) = spans.first_mut() {
            first.start = -LATEST;
        }
        ZoneOffsets { name: self.name.clone(), spans }
    }

    /// The instant at which local clocks show `minute` minutes after the start of `day` (days since 1970-01-01). A time that
    /// a clock change skips is read with the offset before the change; one that occurs twice is its first occurrence.
    pub(crate) fn instant(&self, day: i64, minute: i64) -> i64 {
        let local = day * DAY_S + minute * 60;
        let at = self.spans.partition_point(|(span, offset_s)| span.end + offset_s <= local);
        let is_skipped = self.spans.get(at).is_none_or(|(span, offset_s)| local - offset_s < span.start);
        let at = if is_skipped { at.saturating_sub(1) } else { at };
        local - self.spans.get(at).map_or(0, |(_, offset_s)| *offset_s)
    }
}

fn outdated() -> Refusal {
    Refusal::new(
        Reason::RevisionMismatch,
        msg!(
            "plant-changed-meanwhile",
            "the plant's time zone or offers changed while this request was handled; send it again"
        ),
    )
}

/// The time zone of that name, from the database inside this binary.
pub fn zone(name: &str) -> Result<TimeZone, Refusal> {
    TimeZone::get(name).map_err(|_| {
        Refusal::of_field(
            Reason::InvalidField,
            "plant.time_zone",
            name,
            msg!("accepted-time-zone", "an IANA time zone, e.g. Asia/Shanghai"),
        )
    })
}
