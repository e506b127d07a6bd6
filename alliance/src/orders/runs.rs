//! How pauses divide a started operation into runs. Since format 21.

use crate::base::window::Window;
use crate::orders::booking::{Progress, Step};
use crate::orders::pause::Pause;

/// Most pauses that an operation keeps. A further one prolongs the last.
const PAUSES_MAX: usize = 64;

/// The time from a start or a resumption to the next pause.
pub(crate) struct Run {
    pub(crate) window: Window,
    /// The setup that it repeats.
    pub(crate) setup_s: i64,
    pub(crate) ends_in_pause: bool,
}

impl Step {
    /// The pause that it is in.
    pub fn pause(&self) -> Option<&Pause> {
        let is_running = matches!(self.progress, Progress::Running { .. });

        self.pauses.last().filter(|pause| is_running && pause.resumed_at.is_none())
    }

    /// The good pieces that were reported while it runs.
    pub fn pieces_so_far(&self) -> u32 {
        match self.progress {
            Progress::Running { pieces_good, .. } => pieces_good,
            _ => 0,
        }
    }

    /// When it last started or resumed.
    pub(crate) fn run_started_at(&self) -> Option<i64> {
        let resumed_at = self.pauses.iter().rev().find_map(|pause| pause.resumed_at);

        self.started_at().max(resumed_at)
    }

    /// Its runs up to a time. A corrected start or a backdated finish cuts them.
    pub(crate) fn runs(&self, until: i64) -> Vec<Run> {
        let Some(mut start) = self.started_at() else { return Vec::new() };
        let mut runs = Vec::new();
        let mut setup_s = 0;

        for pause in self.pauses.iter().take_while(|pause| pause.since < until) {
            if start < pause.since {
                runs.push(Run { window: Window::new(start, pause.since), setup_s, ends_in_pause: true });
            }
            start = start.max(pause.resumed_at.unwrap_or(until));
            setup_s = if runs.is_empty() { 0 } else { pause.setup_s };
        }

        if start < until {
            runs.push(Run { window: Window::new(start, until), setup_s, ends_in_pause: false });
        }
        runs
    }

    pub(crate) fn begin_pause(&mut self, mut pause: Pause) {
        if self.pauses.len() == PAUSES_MAX
            && let Some(last) = self.pauses.pop()
        {
            pause.since = last.since;
        }
        self.pauses.push(pause);
    }

    pub(crate) fn pause_mut(&mut self) -> Option<&mut Pause> {
        self.pause()?;
        self.pauses.last_mut()
    }
}
