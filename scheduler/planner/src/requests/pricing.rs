//! The leader computes the bid prices when they are due.

use super::handle::{Handle, WeakHandle};
use crate::bid_prices::{self, EVERY_S};
use crate::consensus::{self, Term};
use crate::failure::Failure;
use crate::replica::Replica;
use crate::view::View;
use std::time::Duration;

/// How often it looks at the clock.
const POLL: Duration = Duration::from_secs(5);

/// Runs until the planner is gone.
pub(crate) async fn keep_prices(planner: WeakHandle, consensus: consensus::Handle<Replica>) {
    // Prices that are all zero are not stored.
    let mut computed_at = 0;

    loop {
        tokio::time::sleep(POLL).await;
        let Some(planner) = planner.upgrade() else { return };

        let leadership = consensus.leadership();
        let stored_at =
            consensus.with_view(|view| View::of(&view.state.0).bid_prices().map_or(0, |it| it.at));
        let now = planner.clock.now_s();
        if !leadership.is_ready || now < computed_at.max(stored_at) + EVERY_S {
            continue;
        }

        match update(&planner, leadership.term).await {
            Ok(()) | Err(Failure::Refused(_)) => computed_at = now,
            Err(failure) => tracing::debug!(%failure, "the bid prices were not stored"),
        }
    }
}

async fn update(planner: &Handle, term: Term) -> Result<(), Failure> {
    if let Some(command) = planner.with_state(term, 0, bid_prices::update).await? {
        planner.execute(crate::operator(), None, command).await?;
    }
    Ok(())
}
