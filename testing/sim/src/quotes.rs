//! Check of the leader's quotes after recovery. Nothing is in flight then, so a plan rebuilt from its applied state must give
//! the same quotes as its live plan. No other response would reveal uncommitted work that the live plan has wrongly kept.

use crate::buyer;
use crate::world::Shared;
use millpool_scheduler_planner::pool::Pool;
use millpool_scheduler_planner::quote::Candidate;
use millpool_scheduler_planner::{Failure, Offers, quote};
use millpool_scheduler_service::api::{Core, operator};
use millpool_scheduler_store::wire::booking::read_order;
use rand::SeedableRng as _;
use rand::rngs::StdRng;
use std::time::Duration;

/// How many orders are quoted.
const ORDERS: usize = 8;
/// Pause before they are quoted again: something may have been on its way.
const PAUSE: Duration = Duration::from_millis(20);
/// A quote is planned for this much later than it is asked for.
const BOOKING_TIME: Duration = Duration::from_secs(2);

/// Asks a node, once it leads, until it quotes what its state gives, and writes down whether it does.
pub async fn compare(world: Shared, index: usize, core: Core) {
    let (mut random, scale) = (StdRng::seed_from_u64(index as u64), world.borrow().scale);
    while world.borrow().nodes[index].quotes.is_err() {
        tokio::time::sleep(PAUSE).await;
        let is_due = world.borrow().served && core.consensus.leadership().is_ready;
        if is_due {
            let quotes = are_true(&core, &mut random, scale).await;
            world.borrow_mut().nodes[index].quotes = quotes;
        }
    }
}

async fn are_true(core: &Core, random: &mut StdRng, scale: i64) -> Result<(), String> {
    for _ in 0..ORDERS {
        let order = buyer::order(random, String::new(), scale);
        let order = read_order(order).map_err(|refusal| refusal.to_string())?;
        let now = core.clock.now_s();
        let told = core.planner.quote(operator(), order.clone()).await;
        let state = core.consensus.state().state.0.as_of(now);
        let quoted_at = now + core.clock.stretch_s(BOOKING_TIME);
        let rebuilt = quote::offers(&state, &Pool::build(&state, state.now()), &order, quoted_at);
        let (told, rebuilt) = (shown(told), shown(rebuilt.map_err(Failure::Refused)));
        if told != rebuilt {
            return Err(format!("the leader quotes {told}, and its state gives {rebuilt}"));
        }
    }
    Ok(())
}

fn shown(quoted: Result<Offers, Failure>) -> String {
    match quoted {
        Ok(Offers { options, .. }) => {
            let shown = options.iter().map(|option| {
                let Candidate { seats, ends, price, .. } = &option.candidate;
                (seats, ends, price, option.promised_by)
            });
            format!("{:?}", shown.collect::<Vec<_>>())
        }
        Err(Failure::Refused(refusal)) => refusal.reason.code().to_owned(),
        Err(failure) => failure.to_string(),
    }
}
