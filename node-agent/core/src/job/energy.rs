//! Energy of the current operation: measured, or else estimated from the power model.

use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Energy {
    /// Watt-milliseconds from the state model, until the last activity.
    modelled_wms: i64,
    /// The same since then.
    #[serde(default)]
    resting_wms: i64,
    /// Watt-milliseconds from a power signal, and the time that it covers.
    pub(super) integrated_wms: f64,
    pub(super) integrated_ms: i64,
    /// Watt-hours from an energy meter.
    pub(super) metered_wh: Option<f64>,
}

impl Energy {
    /// Adds an interval with its modelled power and any measured power.
    pub(super) fn draw(&mut self, ms: i64, modelled_w: u32, measured_w: Option<f64>) {
        self.resting_wms = self.resting_wms.saturating_add(ms.saturating_mul(modelled_w.into()));
        if let Some(measured_w) = measured_w {
            self.integrated_wms += measured_w * ms as f64;
            self.integrated_ms += ms;
        }
    }

    /// Activity has resumed, so the preceding idle energy belongs to the work.
    pub(super) fn keep(&mut self) {
        self.modelled_wms = self.modelled_wms.saturating_add(std::mem::take(&mut self.resting_wms));
    }

    /// The work pauses after `spent_ms`, and its last activity was at `active_ms`.
    pub(super) fn stop(&mut self, spent_ms: i64, active_ms: i64) {
        self.resting_wms = 0;
        if spent_ms < active_ms {
            self.modelled_wms = (self.modelled_wms as f64 * share(spent_ms, active_ms)) as i64;
        }
    }

    /// Adds an increase of the energy meter.
    pub(super) fn meter(&mut self, more_wh: f64) {
        self.metered_wh = Some(self.metered_wh.unwrap_or(0.0) + more_wh);
    }

    /// The energy in Wh, and whether it was measured. The work took `spent_ms`, and its last activity was at `active_ms`.
    pub(super) fn wh(&self, spent_ms: i64, active_ms: i64) -> (f64, bool) {
        let integrated = self.integrated_ms > 0 && self.integrated_ms * 10 >= spent_ms * 9;
        match self.metered_wh {
            Some(metered_wh) => (metered_wh, true),
            None if integrated => (self.integrated_wms / 3.6e6, true),
            None => (self.modelled_wh() * share(spent_ms, active_ms), false),
        }
    }

    /// The energy by the power model, Wh.
    pub(super) fn modelled_wh(&self) -> f64 {
        self.modelled_wms as f64 / 3.6e6
    }
}

/// The share of the recorded activity that lies before a report, which can be backdated.
fn share(spent_ms: i64, active_ms: i64) -> f64 {
    (spent_ms as f64 / active_ms.max(1) as f64).clamp(0.0, 1.0)
}
