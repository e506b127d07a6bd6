//! An alliance in everyday use: own orders, overtime and price lists.

pub mod overtime;
pub mod own;
pub mod supplies;

use crate::alliance::{Alliance, Blueprint};
use anyhow::Context as _;
use millpool_cli::client::Client;
use own::Planners;

/// Adds all of that to a registered alliance without blocked time. `sign_in` returns a member's client.
pub async fn set_up(
    operator: &Client,
    sign_in: impl AsyncFn(&str) -> anyhow::Result<Client>,
    alliance: &Alliance,
) -> anyhow::Result<Planners> {
    let plant = alliance.plants.first().context("the alliance has no plant")?;

    overtime::offer(operator, alliance, &plant.id).await.context("offering overtime")?;
    supplies::offer(operator, alliance, &plant.id).await.context("entering price lists")?;

    let mut busy = alliance.clone();
    busy.blueprint.own_permille = Blueprint::OWN_PERMILLE;
    Planners::set_up(operator, sign_in, &busy, &plant.member_id).await
}
