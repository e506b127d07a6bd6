//! Calendars, blocked time, machine imports and notice periods.

use super::convert::{check_window, or_default, present, windows};
use super::{Mapped, narrow, registry, required, unknown_enum};
use millpool_alliance::calendar::{Block, Calendar, CalendarDay, format_day, parse_day};
use millpool_alliance::holidays::{HolidayImage, Holidays, PutHolidays};
use millpool_alliance::import::{Import, Imported, Row};
use millpool_alliance::notice::Notice;
use millpool_alliance::planning::{Blocking, Planned, Planning};
use millpool_alliance::zone::ZoneOffsets;
use millpool_alliance::{MachineId, PlantId, Refusal, Window};
use millpool_proto::state::v1::{self as pb, planning::Command as Wire};
use millpool_proto::v1;

structs! {
    CalendarDay => v1::CalendarDay { day: date as date, works_as: works_as_weekday, name }
    Calendar => v1::Calendar { plant: plant_id, shifts, days, revision; blocks }
    Block => v1::Block { window as blocked, reason; machine_id }
    Blocking => v1::BlockTimeRequest {
        machines: machine_ids, windows, reason, unblock, accept_disturbance; request_id, preview
    }
    Notice => pb::Notice { notice_s, open as windows("notice.open") }
    (window: Window, offset_s: i64) => pb::ZoneSpan { window as or_default, offset_s }
    ZoneOffsets => pb::ZoneOffsets { name, spans }
    (plant: PlantId, zone: ZoneOffsets) => pb::PlantZone { plant: plant_id, zone as or_default }
    (machine: MachineId, outcome: Imported) => v1::ImportResult {
        outcome, machine: machine_id; field, message, typed_message
    }
    Planned => pb::Planned { calendar, imported, disturbed }
    Holidays => v1::Holidays { buyer: buyer_id, days, revision }
    PutHolidays => pb::PutHolidays { holidays, zones, accept_disturbance }
    HolidayImage => pb::HolidayImage { holidays }
}

variants! {
    Imported => v1::ImportOutcome { Created, Updated, Unchanged },
    |other| Err(unknown_enum("imported.outcome", other, "created, updated or unchanged"))
}

map!(Planning => pb::Planning, |own| command(own), |wire| read_command(wire));
map!(mod date, i64 => String, |day| format_day(*day), |text| parse_day("calendar.days.date", &text));
map! {
    mod blocked, Window => Option<v1::Window>,
    |own| own.wire(),
    |wire| {
        let window = required("block.window", wire)?;
        check_window("block.window", &window)?;
        Window::read(window)
    }
}

functions! {
    /// A calendar on the wire, without blocks.
    pub fn calendar(&Calendar) -> v1::Calendar;
    /// Reads a calendar, and ignores its blocks.
    pub fn read_calendar(v1::Calendar) -> Result<Calendar, Refusal>;
    /// Reads a request to block time.
    pub fn read_blocking(v1::BlockTimeRequest) -> Result<Blocking, Refusal>;
    /// The result of an accepted row on the wire.
    pub fn imported(&(MachineId, Imported)) -> v1::ImportResult;
}

/// A machine's block on the wire.
pub fn block(machine: &MachineId, b: &Block) -> v1::Block {
    v1::Block { machine_id: machine.wire(), ..b.wire() }
}

/// Reads a row of a plant's machine list; `read_machine` reads its machine.
pub fn read_row(
    plant: &PlantId,
    r: v1::ImportedMachine,
    read_machine: impl FnOnce(v1::Machine) -> Result<millpool_alliance::registry::Machine, Refusal>,
) -> Result<Row, Refusal> {
    let machine = v1::Machine { plant_id: plant.to_string(), ..required("machine", r.machine)? };
    let is_lent = r.lend_plant_shifts || !r.shifts.is_empty();
    Ok(Row {
        machine: read_machine(machine)?,
        shifts: is_lent.then(|| Mapped::read(r.shifts)).transpose()?,
        notice_s: r.notice_s.into(),
    })
}

fn row(r: &Row) -> v1::ImportedMachine {
    v1::ImportedMachine {
        machine: Some(v1::Machine { plant_id: String::new(), ..registry::machine(&r.machine) }),
        shifts: r.shifts.iter().flatten().map(Mapped::wire).collect(),
        lend_plant_shifts: r.shifts.as_ref().is_some_and(Vec::is_empty),
        notice_s: narrow(r.notice_s),
    }
}

/// Writes a command. Its zone is stored beside the `oneof`, so `oneof!` does not fit.
fn command(c: &Planning) -> pb::Planning {
    let (zone, command) = match c {
        Planning::Lend { offer, zone } => (Some(zone), Wire::Lend(registry::offer(offer))),
        Planning::PutCalendar { calendar: c, expected_revision, zone, accept_disturbance } => {
            let request = v1::PutCalendarRequest {
                calendar: Some(calendar(c)),
                expected_revision: *expected_revision,
                accept_disturbance: *accept_disturbance,
                ..Default::default()
            };
            (Some(zone), Wire::PutCalendar(request))
        }
        Planning::Block(blocking) => (None, Wire::Block(blocking.wire())),
        Planning::Import(import) => {
            let request = v1::ImportMachinesRequest {
                plant_id: import.plant.to_string(),
                machines: import.rows.iter().map(row).collect(),
                accept_disturbance: import.accept_disturbance,
                ..Default::default()
            };
            (Some(&import.zone), Wire::ImportMachines(request))
        }
        Planning::Roll { plant, zone } => (Some(zone), Wire::RollPlantId(plant.to_string())),
    };
    pb::Planning { zone: zone.map(Mapped::wire), command: Some(command) }
}

fn read_command(p: pb::Planning) -> Result<Planning, Refusal> {
    let zone = or_default::read(p.zone)?;
    Ok(match required("planning.command", p.command)? {
        Wire::Lend(offer) => Planning::Lend { offer: registry::read_offer(offer)?, zone },
        Wire::PutCalendar(r) => Planning::PutCalendar {
            calendar: present::read(r.calendar, "calendar")?,
            expected_revision: r.expected_revision,
            zone,
            accept_disturbance: r.accept_disturbance,
        },
        Wire::Block(r) => Planning::Block(read_blocking(r)?),
        Wire::ImportMachines(r) => {
            let plant = PlantId::parse(&r.plant_id)?;
            let rows = r.machines.into_iter().map(|row| read_row(&plant, row, registry::read_machine));
            let rows = rows.collect::<Result<_, _>>()?;
            Planning::Import(Import { plant, rows, zone, accept_disturbance: r.accept_disturbance })
        }
        Wire::RollPlantId(plant) => Planning::Roll { plant: PlantId::parse(&plant)?, zone },
    })
}
