//! Planning commands for random sequences, and what must hold after them.

use super::*;
use millpool_alliance::calendar::{Calendar, CalendarDay};
use millpool_alliance::import::{Import, Row};
use millpool_alliance::planning::{Blocking, Planning};
use millpool_alliance::zone::ZoneOffsets;

fn shifts(dice: &mut Dice) -> Vec<Shift> {
    let (start_minute, end_minute) = dice.of(&[(0, 1440), (480, 960), (1320, 361)]);
    let weekdays = (1..=dice.of(&[5, 7])).collect();
    if dice.one_in(3) { Vec::new() } else { vec![Shift { weekdays, start_minute, end_minute }] }
}

impl Run {
    pub(super) fn planning(&mut self, kind: Kind, dice: &mut Dice) -> Option<Command> {
        let stations: Vec<_> = self.state.stations().values().cloned().collect();
        let station = dice.pick(&stations)?.clone();
        let plant = station.machine.plant.clone();
        let zone = self.state.zone_offsets(&plant, self.now).ok()?;
        let accept_disturbance = !dice.one_in(3);
        let command = match kind {
            Kind::Lend => {
                let mut offer = self.offer(station.id().as_str(), dice);
                offer.standing = dice.one_in(2);
                let zone = ZoneOffsets::resolve(&zone.name, offer.shift_period(self.now)).ok()?;
                Planning::Lend { offer, zone }
            }
            Kind::PutCalendar => {
                let known = self.state.calendar(&plant).revision;
                let days = (0..dice.below(3))
                    .map(|_| CalendarDay {
                        day: self.now / DAY + dice.below(4) as i64,
                        works_as: dice.of(&[0, 0, 1, 7]),
                        name: String::new(),
                    })
                    .collect();
                let calendar = Calendar { plant, shifts: shifts(dice), days, revision: 0 };
                let expected_revision = dice.of(&[known, known, known, 7]);
                Planning::PutCalendar { calendar, expected_revision, zone, accept_disturbance }
            }
            Kind::Block => {
                let start = self.now + dice.of(&[-HOUR, 30, 3 * HOUR, DAY]);
                Planning::Block(Blocking {
                    machines: [station.id().clone(), dice.pick(&stations)?.id().clone()].into(),
                    windows: vec![Window::new(start, start + dice.of(&[1, 2 * HOUR, DAY]))],
                    reason: dice.of(&["", "service"]).into(),
                    unblock: dice.one_in(3),
                    accept_disturbance,
                })
            }
            Kind::Import => {
                let mut rows = Vec::new();
                for _ in 0..=dice.below(2) {
                    let known = Machine::clone(&dice.pick(&stations)?.machine);
                    let id = dice.of(&[known.id.as_str(), "new"]);
                    let machine = if dice.one_in(2) { self.machine(id, dice) } else { known };
                    let shifts = (!dice.one_in(3)).then(|| shifts(dice));
                    rows.push(Row { machine, shifts, notice_s: dice.of(&[0, 0, 3 * HOUR]) });
                }
                Planning::Import(Import { plant, rows, zone, accept_disturbance })
            }
            _ => Planning::Roll { plant, zone },
        };
        Some(Command::Planning(Box::new(command)))
    }
}

/// Whether a command was allowed to displace work.
pub(super) fn may_disturb(command: &Command) -> bool {
    let Command::Planning(command) = command else { return false };
    // Without `accept_disturbance` work may still move within its promise, which the other checks allow.
    match &**command {
        Planning::PutCalendar { accept_disturbance, .. }
        | Planning::Block(Blocking { accept_disturbance, .. })
        | Planning::Import(Import { accept_disturbance, .. }) => *accept_disturbance,
        Planning::Lend { .. } | Planning::Roll { .. } => false,
    }
}

impl Checked<'_> {
    /// No standing offer lends its shifts on a holiday, by the time zone database itself; a roll leaves nothing to roll.
    pub(super) fn check_calendars(&self) -> Result<(), String> {
        let Command::Planning(command) = &self.entry.command else { return Ok(()) };
        let (state, now) = (self.after, self.after.now());
        for lent in state.offers().values().filter(|offer| offer.standing && !offer.withdrawn) {
            let plant = &state.stations().get(&lent.machine).ok_or("no machine")?.machine.plant;
            let zone = offer::zone(&state.plants().get(plant).ok_or("no plant")?.time_zone)
                .map_err(|r| r.message.to_string())?;
            let shifts = lent.open.without(lent.windows.iter().copied());
            for holiday in state.calendar(plant).days.iter().filter(|day| day.works_as == 0) {
                let midnight = |day| {
                    let date: jiff::civil::Date = calendar::format_day(day).parse().expect("a date");
                    zone.to_timestamp(date.at(0, 0, 0, 0)).expect("a time").as_second()
                };
                if let Some(open) =
                    shifts.between(midnight(holiday.day).max(now), midnight(holiday.day + 1)).next()
                {
                    return Err(format!("{} lends {open:?} on a holiday", lent.id));
                }
            }
        }
        let is_new = self.outcome.result.is_ok() && self.outcome.revision == state.revision();
        match &**command {
            Planning::Roll { plant, .. } if is_new && state.plants_to_roll(now).contains(plant) => {
                Err(format!("{plant} is still to be rolled"))
            }
            _ => Ok(()),
        }
    }
}
