//! Says which time was taken for a flag that gives only a day.

use super::plant_time::Period;
use crate::display;
use clap::ArgMatches;
use millpool_tables::values::{Clock, When};

/// One notice for each such flag. `clock` has the zone in which the command read its times.
pub(crate) fn notices(matches: &ArgMatches, clock: &Clock) -> Vec<String> {
    match matches.subcommand() {
        Some((_, inner)) => notices(inner, clock),
        None => matches.ids().filter_map(|id| notice(id.as_str(), matches, clock)).collect(),
    }
}

fn notice(id: &str, matches: &ArgMatches, clock: &Clock) -> Option<String> {
    let when = matches.try_get_one::<When>(id).ok()??;
    let typed = matches.get_raw(id)?.next()?.to_str()?;
    if !matches!(Period::read(typed), Ok(Period::Days(..))) || typed.contains(['点', '时']) {
        return None;
    }

    // The date of a weekday depends on the command.
    let time = match when {
        When::Local(_) => display::time(when.resolve_s(clock).ok()?, clock),
        _ => "00:00".to_owned(),
    };
    let flag = id.replace('_', "-");
    Some(format!("--{flag} {typed} means {time}, the start of that day. For its end, write '{typed} 23:59'."))
}
