//! Manual reports: a person says what has just happened, in place of an agent.

use crate::base::features::Feature;
use crate::base::id::MachineId;
use crate::base::refusal::{Reason, Refusal, within};
use crate::base::window::TICK_S;
use crate::command::{Caller, Event, Happening, Reply};
use crate::fulfilment::{DatedReport, check_time, milestone};
use crate::orders::booking::{Booking, Progress, Step};
use crate::state::State;
use millpool_messages::msg;

impl State {
    /// Applies a report as an agent's would be, but refuses it if it changes nothing.
    pub(crate) fn report_manually(
        &mut self,
        caller: &Caller,
        machine: MachineId,
        what: Happening,
    ) -> Result<Reply, Refusal> {
        self.report_event(caller, Event { seq: 0, at: self.now, machine, what }, false)
    }

    /// The same for a report with its own time, on which the person may insist.
    pub(crate) fn report_dated(
        &mut self,
        caller: &Caller,
        DatedReport { mut event, started_at, is_confirmed }: DatedReport,
    ) -> Result<(), Refusal> {
        let plant = self.station(&event.machine)?.machine.plant.clone();
        self.owns_plant(caller, &plant, "machine_id", &event.machine)?;

        // A phone's clock may be a little ahead.
        if event.at == 0 || (self.now..=self.now + TICK_S).contains(&event.at) {
            event.at = self.now;
        }

        let mut earliest = self.now - i64::from(self.fulfilment_rules().backdate_s);
        if let Some((id, k)) = milestone(&event).filter(|_| !event.what.is_of_own_order()) {
            let mut lot = Booking::clone(self.known_to(&event.machine, &id, k)?);
            earliest = earliest.max(lot.created_at);
            if started_at != 0 && matches!(event.what, Happening::Finished { .. }) {
                check_time("started_at_s", started_at, lot.created_at, event.at.min(self.now))?;
                if let Progress::Running { started_at: reported, .. } = &mut lot.steps[k as usize].progress {
                    *reported = started_at;
                    self.put_booking(lot);
                } else {
                    let what = Happening::Started { booking: id, operation: k };
                    self.screen_manual_event(
                        &plant,
                        &Event { at: started_at, what, ..event.clone() },
                        is_confirmed,
                    )?;
                }
            }
            earliest = earliest.max(self.booking(&id)?.steps[k as usize].started_at().unwrap_or(0));
        }

        check_time("at_s", event.at, earliest.max(self.last_change_before(&event)), self.now)?;
        self.report_event(caller, event, is_confirmed).map(drop)
    }

    /// The start that a pause follows, or the pause that a resumption ends; otherwise 0.
    fn last_change_before(&self, event: &Event) -> i64 {
        let step = |id, k: u32| Some(&self.known_to(&event.machine, &id, k).ok()?.steps[k as usize]);
        let at = match event.what {
            Happening::Paused { booking, operation, .. } => {
                step(booking, operation).and_then(Step::run_started_at)
            }
            Happening::Started { booking, operation } => {
                step(booking, operation).and_then(Step::pause).map(|pause| pause.since)
            }
            _ => None,
        };
        at.unwrap_or(0)
    }

    fn report_event(
        &mut self,
        caller: &Caller,
        Event { at, machine, mut what, .. }: Event,
        is_confirmed: bool,
    ) -> Result<Reply, Refusal> {
        self.require(Feature::ManualReports, "a manual report")?;
        self.check_pause_format(&what)?;
        let plant = self.station(&machine)?.machine.plant.clone();
        self.owns_plant(caller, &plant, "machine_id", &machine)?;

        if what.is_of_own_order() {
            return self
                .report_own_work(caller, &plant, &Event { seq: 0, at, machine, what }, is_confirmed)
                .map(|()| Reply::Stored);
        }

        self.check_manual(&machine, &what)?;
        if let Happening::Finished { by_hand, .. } = &mut what {
            *by_hand = true;
        }
        let event = Event { seq: 0, at, machine, what };
        self.screen_manual_event(&plant, &event, is_confirmed)?;

        if let Some((booking, operation)) = event.what.in_hand() {
            self.work_until_now(&booking, operation, at);
        }
        self.derive_state(&event.machine)?;
        Ok(Reply::Stored)
    }

    /// Refuses counts and times that are most likely typing errors.
    fn check_manual(&self, machine: &MachineId, what: &Happening) -> Result<(), Refusal> {
        let pieces = |id, operation: &u32| Ok(self.known_to(machine, id, *operation)?.pieces_for(*operation));
        let future = |field: &str, at: i64| match at == 0 || at > self.now {
            true => Ok(()),
            false => Err(Refusal::of_field(
                Reason::InvalidField,
                field,
                at,
                msg!("accepted-future-or-unknown", "a time in the future, or 0 if it is unknown"),
            )),
        };
        match what {
            Happening::Finished { booking, operation, pieces_good, pieces_scrapped, .. } => {
                let (all, lost): (i64, i64) = (pieces(booking, operation)?, (*pieces_scrapped).into());
                within("finished.pieces_scrapped", lost, 0, all)?;
                within("finished.pieces_good", (*pieces_good).into(), (lost < all).into(), all - lost)
            }
            Happening::Progress { booking, operation, pieces_good, expected_end, .. } => {
                future("progress.expected_end_s", *expected_end)?;
                within("progress.pieces_good", (*pieces_good).into(), 0, pieces(booking, operation)?)
            }
            Happening::Paused { booking, operation, pieces_good, expected_until } => {
                future("paused.resumes_at_s", *expected_until)?;
                within("paused.pieces_good", (*pieces_good).into(), 0, pieces(booking, operation)?)
            }
            Happening::Scrapped { booking, operation, pieces_scrapped, .. } => {
                within("scrapped.pieces_scrapped", (*pieces_scrapped).into(), 1, pieces(booking, operation)?)
            }
            Happening::Down { expected_until, .. } => future("down.expected_until_s", *expected_until),
            Happening::Started { .. } | Happening::Up => Ok(()),
            _ => Err(Refusal::new(
                Reason::InvalidField,
                msg!("report-needs-agent", "only an agent can make this report"),
            )),
        }
    }
}
