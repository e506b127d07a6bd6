//! `--request-id`: safe retry of a write whose outcome is unknown.
//!
//! A coordinator knows a repeated request by its id, and gives it the first answer if all else in it is the same. So
//! "+5d" has to mean what it meant then: a fresh id begins with the time at which it was made, and a command that names
//! it again reads its times by that. It also tells when an id is too old to be known: the request would be a new one.

use super::Context;
use crate::display;
use crate::failure::Failure;
use clap::Args;
use jiff::Timestamp;
use millpool_proto::v1::GetPolicyRequest;
use millpool_tables::values::Clock;

/// An id is taken for forgotten this much sooner, seconds: clocks differ, and a request may be on its way for a while.
const MARGIN_S: i64 = 300;

/// The flag of every command that changes something.
#[derive(Args, Clone, Debug)]
pub(crate) struct RepeatArgs {
    /// Request id of an earlier attempt whose outcome is unknown; retrying with it is safe
    #[arg(long, value_name = "ID")]
    request_id: Option<String>,
}

impl RepeatArgs {
    /// Whether an earlier try is named.
    pub(crate) fn is_repeated(&self) -> bool {
        self.request_id.is_some()
    }

    /// The id that was named, or a fresh one; and the clock by which the request's times are to be read.
    pub(crate) fn request(&self, clock: &Clock) -> (String, Clock) {
        let Some(id) = &self.request_id else {
            return (format!("at{}-{:016x}", clock.now_s(), rand::random::<u64>()), clock.clone());
        };
        let now = made_at(id).unwrap_or(clock.now);
        (id.clone(), Clock { now, zone: clock.zone.clone() })
    }

    /// The id of a request whose times were read by `clock`. Unless it is a preview, `context` records it as being written.
    pub(super) fn id_at(&self, clock: &Clock, is_preview: bool, context: &Context<'_>) -> String {
        let (id, _) = self.request(clock);
        if !is_preview {
            let _first_stays = context.writes.set(id.clone());
        }
        id
    }
}

/// Refuses to repeat what coordinators may have forgotten: it would be done once more.
pub(crate) async fn still_known(context: &Context<'_>) -> Result<(), Failure> {
    let Some(id) = context.earlier_try() else { return Ok(()) };
    let Some(first) = made_at(id) else { return Ok(()) };
    let answer = context.client()?.get_policy(GetPolicyRequest::default()).await;
    let answer = answer.map_err(|error| Failure::Client(error).of_write(id, true))?;
    let kept_s = i64::from(answer.policy.unwrap_or_default().request_id_keep_s);
    let clock = &context.output.clock;
    if clock.now_s() < first.as_second() + kept_s - MARGIN_S {
        return Ok(());
    }
    Err(Failure::Forgotten(format!(
        "not sent: the first attempt was at {} and request ids expire after {}, so a retry could apply it \
         twice\nCheck the current state ('millpool list --limit 0' shows bookings) before you send a new \
         request.",
        display::time(first.as_second(), clock),
        display::duration(kept_s)
    )))
}

/// When a fresh id was made. None for an id in a form of somebody's own.
fn made_at(id: &str) -> Option<Timestamp> {
    let (seconds, random) = id.strip_prefix("at")?.split_once('-')?;
    let is_ours = random.len() == 16 && random.bytes().all(|digit| digit.is_ascii_hexdigit());
    Timestamp::from_second(seconds.parse().ok()?).ok().filter(|_| is_ours)
}

#[cfg(test)]
mod tests {
    use super::*;
    use jiff::tz::TimeZone;

    fn clock(now: &str) -> Clock {
        Clock { now: now.parse().unwrap(), zone: TimeZone::UTC }
    }

    #[test]
    fn who_repeats_a_command_means_the_time_of_the_first_try() {
        let first = clock("2026-11-25T10:30:00Z");
        let (id, by) = RepeatArgs { request_id: None }.request(&first);
        assert_eq!(by.now, first.now);
        assert!(id.len() <= 64, "the contract's limit: {id}");

        let later = clock("2026-11-25T10:42:10Z");
        let (again, by) = RepeatArgs { request_id: Some(id.clone()) }.request(&later);
        assert_eq!((again, by.now), (id, first.now));
        for own in ["order-7", "at-7", "at1795602600", "at1795602600-7", "at1795602600-bracket-of-monday"] {
            let (_, by) = RepeatArgs { request_id: Some(own.to_owned()) }.request(&later);
            assert_eq!(by.now, later.now, "{own}");
        }
    }

    #[test]
    fn each_command_has_an_id_of_its_own() {
        let fresh = || RepeatArgs { request_id: None }.request(&clock("2026-11-25T10:30:00Z")).0;
        assert_ne!(fresh(), fresh());
    }
}
