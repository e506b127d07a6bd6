//! Times in a plant's zone, for `offers`, `block` and `calendar`: a planner's dates mean the plant's days, on any computer.

use super::Context;
use super::pages::{LimitArgs, gather};
use crate::client::Client;
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet};
use jiff::tz::TimeZone;
use jiff::{Timestamp, civil};
use millpool_messages::Message;
use millpool_proto::v1::{DisturbedOperation, ListMachinesRequest, ListPlantsRequest, Machine, Window};
use millpool_tables::values::{Clock, Stretch, When};
use std::collections::BTreeMap;

/// The accepted forms of a period.
const PERIOD: &str = "a day (2027-01-01), days (2027-01-01..2027-01-03, both included), or START..END with times of day, \
                      e.g. 'sat 00:00..mon 00:00' or 'tomorrow 08:00..+10h'";

/// A period as it was written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Period {
    /// Whole days, the first and the last.
    Days(When, When),
    /// From one time to another.
    Stretch(Stretch),
}

impl Period {
    /// Reads a period.
    pub(crate) fn read(text: &str) -> Result<Self, String> {
        let day = |text: &str| {
            let when = When::read(text).ok().filter(|_| !text.contains([':', '：']))?;
            let time = match &when {
                When::Local(local) => local.time(),
                When::Day(_, time) | When::Weekday(_, time) => *time,
                _ => return None,
            };
            (time == civil::Time::midnight()).then_some(when)
        };
        let (first, last) = text.split_once("..").unwrap_or((text, text));
        match day(first).zip(day(last)) {
            Some((first, last)) => Ok(Period::Days(first, last)),
            None => Stretch::read(text).map(Period::Stretch).map_err(|_| PERIOD.to_owned()),
        }
    }

    /// Its first and last date; None unless it is whole days. Weekdays are those after `after_s`.
    pub(crate) fn dates(
        &self,
        after_s: i64,
        clock: &Clock,
    ) -> Result<Option<(civil::Date, civil::Date)>, Message> {
        let Period::Days(first, last) = self else { return Ok(None) };
        let first_s = first.resolve_after_s(after_s, clock)?;
        let (first, last) = (date(first_s, clock)?, date(last.resolve_after_s(first_s - 1, clock)?, clock)?);
        if last < first {
            Err(Message::verbatim("a last day that is not before the first"))
        } else {
            Ok(Some((first, last)))
        }
    }

    /// Its start and end. Weekdays are those after `after_s`.
    fn resolve(&self, after_s: i64, clock: &Clock) -> Result<(i64, i64), Message> {
        if let Period::Stretch(stretch) = self {
            return stretch.resolve_after_s(after_s, clock);
        }
        let (first, last) = self.dates(after_s, clock)?.ok_or_else(|| Message::verbatim(PERIOD))?;
        let start_of =
            |day: civil::Date| When::Local(day.to_datetime(civil::Time::midnight())).resolve_s(clock);
        Ok((start_of(first)?, start_of(last.tomorrow().map_err(Message::verbatim)?)?))
    }
}

/// The local date of a second.
pub(crate) fn date(second: i64, clock: &Clock) -> Result<civil::Date, Message> {
    Ok(clock.zone.to_datetime(Timestamp::from_second(second).map_err(Message::verbatim)?).date())
}

/// The windows of a flag's periods, with weekdays after `after_s`. A period that has passed is refused as a mistake.
pub(crate) fn windows(
    flag: &str,
    written: &[Period],
    after_s: i64,
    clock: &Clock,
) -> Result<Vec<Window>, Failure> {
    let window = |period: &Period| match period.resolve(after_s, clock)? {
        (_, end_s) if end_s <= clock.now_s() => Err(Message::verbatim(format!(
            "a period that ends in the future, but this one ended at {}",
            display::time(end_s, clock)
        ))),
        (start_s, end_s) => Ok(Window { start_s, end_s }),
    };
    let windows: Result<Vec<Window>, Message> = written.iter().map(window).collect();
    Ok(windows.map_err(|accepted| format!("{flag}: expected {accepted}"))?)
}

/// The time that two windows have in common.
pub(crate) fn common(one: &Window, other: &Window) -> Option<Window> {
    let (start_s, end_s) = (one.start_s.max(other.start_s), one.end_s.min(other.end_s));
    (start_s < end_s).then_some(Window { start_s, end_s })
}

/// Windows as text.
pub(crate) fn stretches(windows: &[Window], clock: &Clock) -> String {
    let stretch =
        |w: &Window| format!("{} to {}", display::time(w.start_s, clock), display::time(w.end_s, clock));
    windows.iter().map(stretch).collect::<Vec<_>>().join(", ")
}

/// The plant of each machine, and the time zone of each plant.
pub(crate) struct Plants {
    /// By machine: its plant.
    pub(crate) of_machine: BTreeMap<String, String>,
    /// The machines that the caller may see.
    pub(crate) machines: Vec<Machine>,
    zones: BTreeMap<String, String>,
    /// `--utc` was given, and overrides the plants' zones.
    is_utc: bool,
}

impl Plants {
    /// Asks the coordinators.
    pub(crate) async fn fetch(client: &Client, context: &Context<'_>) -> Result<Self, Failure> {
        let all = LimitArgs { limit: 0 };
        let (_, machines, _) = gather(all, async |page| {
            let request = ListMachinesRequest { page: Some(page), ..Default::default() };
            let answer = client.list_machines(request).await?;
            Ok((answer.header, answer.machines, answer.next_page_token))
        })
        .await?;
        let (_, plants, _) = gather(all, async |page| {
            let answer =
                client.list_plants(ListPlantsRequest { page: Some(page), ..Default::default() }).await?;
            Ok((answer.header, answer.plants, answer.next_page_token))
        })
        .await?;
        Ok(Plants {
            of_machine: machines
                .iter()
                .map(|machine| (machine.id.clone(), machine.plant_id.clone()))
                .collect(),
            machines,
            zones: plants.into_iter().map(|plant| (plant.id, plant.time_zone)).collect(),
            is_utc: context.invocation.iter().any(|word| word == "--utc"),
        })
    }

    /// The name of a plant's time zone.
    pub(crate) fn zone_name(&self, plant: &str) -> Result<&str, Failure> {
        let unknown = || {
            Failure::Usage(format!("there is no plant '{plant}'; 'millpool plants list' shows the plants"))
        };
        self.zones.get(plant).map(String::as_str).ok_or_else(unknown)
    }

    /// `clock` in a plant's time zone, or in UTC if `--utc` was given.
    pub(crate) fn clock(&self, plant: &str, clock: &Clock) -> Result<Clock, Failure> {
        let name = self.zone_name(plant)?;
        let zone = if self.is_utc { Ok(TimeZone::UTC) } else { TimeZone::get(name) };
        let zone = zone.map_err(|_| {
            format!("plant {plant} is in time zone {name}, which is unknown here; upgrade millpool")
        })?;
        Ok(Clock { now: clock.now, zone })
    }

    /// The clock of a machine's plant; `clock` itself for an unknown machine, which the coordinator will refuse.
    pub(crate) fn machine_clock(&self, machine: &str, clock: &Clock) -> Result<Clock, Failure> {
        match self.of_machine.get(machine).filter(|plant| self.zones.contains_key(*plant)) {
            Some(plant) => self.clock(plant, clock),
            None => Ok(clock.clone()),
        }
    }
}

/// The sentence that names the time zone of the output.
pub(crate) fn zone_note<'a>(clocks: impl IntoIterator<Item = &'a Clock>) -> String {
    let mut names: Vec<&str> =
        clocks.into_iter().map(|c| c.zone.iana_name().unwrap_or("local time")).collect();
    names.sort_unstable();
    names.dedup();
    match names[..] {
        [name] => format!("Times are in {name}."),
        _ => format!("Times are in each plant's zone: {}.", names.join(", ")),
    }
}

/// "1 operation" or "N operations".
pub(crate) fn operations(count: usize) -> String {
    if count == 1 { "1 operation".to_owned() } else { format!("{count} operations") }
}

/// Says what a change displaces, or would.
pub(crate) fn show_displaced(
    disturbed: &[DisturbedOperation],
    is_dry_run: bool,
    output: &mut Output,
) -> Result<(), Failure> {
    let count = operations(disturbed.len());
    output.line(match (is_dry_run, disturbed.is_empty()) {
        (true, true) => "No booked work would be displaced. Nothing was changed.".to_owned(),
        (true, false) => {
            format!("{count} would be displaced. Nothing was changed; add --accept-disturbance to proceed.")
        }
        (false, true) => "No booked work was displaced.".to_owned(),
        (false, false) => format!("{count} displaced, to be rescheduled:"),
    })?;
    show_disturbed(disturbed, output)
}

/// A table of displaced operations, if there are any.
pub(crate) fn show_disturbed(disturbed: &[DisturbedOperation], output: &mut Output) -> Result<(), Failure> {
    if disturbed.is_empty() {
        return Ok(());
    }
    let mut sheet = Sheet::new(&["BOOKING", "OP", "MACHINE", "START", "END"]);
    for disturbed in disturbed {
        let operation = disturbed.operation.to_string();
        let Some(window) = disturbed.window else {
            sheet.row(["(next step)", &operation, "(another member)", "–", "–"].map(str::to_owned));
            continue;
        };
        sheet.row([
            disturbed.booking_id.clone(),
            operation,
            disturbed.machine_id.clone(),
            display::time(window.start_s, &output.clock),
            display::time(window.end_s, &output.clock),
        ]);
    }
    Ok(output.sheet(&sheet)?)
}

/// The reason with which a coordinator refuses to displace planned work, unless that is accepted.
pub(crate) const WOULD_DISTURB: &str = "WOULD_DISTURB";

/// What to do after such a refusal.
pub(crate) const DISTURBANCE_HINT: &str = "Nothing was changed. --dry-run lists the work that would be displaced; add --accept-disturbance to proceed.";

/// Reads and prints times in the zone of the named plant, or else of the caller's first. Returns that plant, or all of them.
pub(super) async fn use_zone(named: Option<&str>, context: &mut Context<'_>) -> Result<Vec<String>, Failure> {
    let client = context.client()?;
    let plants = match named {
        Some(plant) => vec![plant.to_owned()],
        None => callers_plants(&client).await?,
    };

    if let Some(plant) = plants.first() {
        context.output.clock = Plants::fetch(&client, context).await?.clock(plant, &context.output.clock)?;
    }
    Ok(plants)
}

/// The company's plants, or the one that the token is limited to.
async fn callers_plants(client: &Client) -> Result<Vec<String>, Failure> {
    let sites = client.get_company(Default::default()).await?.company.unwrap_or_default().sites;
    let plants: Vec<String> =
        sites.into_iter().map(|site| site.plant_id).filter(|id| !id.is_empty()).collect();

    if plants.len() > 1
        && let Some(rights) = client.who_am_i(Default::default()).await?.rights
        && !rights.plant_id.is_empty()
    {
        return Ok(vec![rights.plant_id]);
    }
    Ok(plants)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(text: &str, zone: &str) -> Result<String, String> {
        // A Wednesday.
        let clock =
            Clock { now: "2026-11-25T10:30:00+08:00".parse().unwrap(), zone: TimeZone::get(zone).unwrap() };
        let (start_s, end_s) =
            Period::read(text)?.resolve(clock.now_s(), &clock).map_err(|why| why.to_string())?;
        Ok(stretches(&[Window { start_s, end_s }], &clock))
    }

    #[test]
    fn a_date_is_the_whole_day_in_the_plants_zone() {
        for (text, meant) in [
            ("2027-01-01", "2027-01-01 00:00+08:00 to 2027-01-02 00:00+08:00"),
            ("2027-01-01..2027-01-03", "2027-01-01 00:00+08:00 to 2027-01-04 00:00+08:00"),
            ("today", "2026-11-25 00:00+08:00 to 2026-11-26 00:00+08:00"),
            ("sat", "2026-11-28 00:00+08:00 to 2026-11-29 00:00+08:00"),
            ("sat..mon", "2026-11-28 00:00+08:00 to 2026-12-01 00:00+08:00"),
            ("sat 08:00..+6h", "2026-11-28 08:00+08:00 to 2026-11-28 14:00+08:00"),
        ] {
            assert_eq!(shown(text, "Asia/Shanghai").as_deref(), Ok(meant));
        }
        let short = "2027-03-28 00:00+01:00 to 2027-03-29 00:00+02:00";
        assert_eq!(shown("2027-03-28", "Europe/Berlin").as_deref(), Ok(short));
        for wrong in ["", "now", "+2d", "2027-01-01 08:00", "2027-01-03..2027-01-01", "m1"] {
            assert!(shown(wrong, "Asia/Shanghai").is_err(), "{wrong}");
        }
    }
}
