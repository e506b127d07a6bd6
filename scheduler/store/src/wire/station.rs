//! A machine with its schedule, as snapshots store it.

use super::convert::{present, span, tolerant, windows};
use super::{Mapped, unknown_enum};
use millpool_alliance::line::{Down, Occupation, Phase, Station, Use};
use millpool_alliance::order::QUANTITY_MAX;
use millpool_alliance::pieces::Pieces;
use millpool_alliance::{BookingId, Refusal, refusal};
use millpool_proto::{state::v1 as pb, v1};

structs! {
    mod stored, Station => pb::Station {
        machine as present("station.machine"), open as windows("station.open"),
        own_work as windows("station.own_work"), notice_s, notices: notice_periods, blocks, family, line, state,
        state_since: state_since_s, down, revision,
    }
}
structs! {
    Down => pb::Down { since & until: window as downtime, reason, typed_reason as tolerant }
    Occupation => pb::Occupation {
        start & end: window as span("occupation.window"), purpose: booking_id & operation as purpose, phase, family,
        changeover_s, work_s, splittable, pieces,
    }
    Pieces => pb::Pieces {
        count as within("pieces.count", 1, QUANTITY_MAX), run_ms,
        speed_permille as within("pieces.speed_permille", 100, 10_000), lead_s,
    }
}

variants! {
    Phase => pb::Phase { Planned, Running, Done, Paused },
    |other| Err(unknown_enum("occupation.phase", other, "planned, running, done or paused"))
}

map! {
    Station => pb::Station,
    |own| {
        let mut wire = stored::wire(own);
        wire.blocks.iter_mut().for_each(|block| block.machine_id = own.id().wire());
        wire
    },
    |wire| stored::read(wire)
}
map! {
    mod downtime, i64, i64 => Option<v1::Window>,
    |since, until| span::wire(since, until),
    |wire| Ok(wire.map_or((0, 0), |window| (window.start_s, window.end_s)))
}
map! {
    mod purpose, Use => (String, u32),
    |own| match own {
        Use::Work { booking, operation } => (booking.wire(), *operation),
        Use::Tooling => Default::default(),
    },
    |(booking, operation)| {
        Ok(Option::<BookingId>::read(booking)?.map_or(Use::Tooling, |booking| Use::Work { booking, operation }))
    }
}
map! {
    mod within(field: &str, least: i64, most: i64), u32 => u32,
    |own| *own,
    |wire| refusal::within(field, wire.into(), least, most).map(|()| wire)
}
