//! `--alliance` and `--buyer`: the calendar commands for holidays that belong to no plant.

use super::Context;
use crate::client::{Client, ClientError};
use crate::failure::Failure;
use clap::{Arg, ArgMatches, arg};
use millpool_proto::v1::{
    Calendar, GetHolidaysRequest, GetHolidaysResponse, Holidays, PutCalendarRequest, PutHolidaysRequest,
    PutHolidaysResponse,
};

/// The flags that replace `--plant`. They are not fields, because the commands' types are released.
pub(super) fn flags() -> [Arg; 2] {
    [
        arg!(--alliance "The alliance's days, which all plants and buyers inherit")
            .conflicts_with_all(["plant", "buyer"]),
        arg!(--buyer <BUYER> "A buyer's days, which count for its deadlines")
            .value_parser(clap::builder::NonEmptyStringValueParser::new())
            .conflicts_with("plant"),
    ]
}

/// Makes `--plant` optional beside [`flags`].
pub(super) fn unless_flagged(plant: Arg) -> Arg {
    plant
        .required(false)
        .default_value("")
        .hide_default_value(true)
        .required_unless_present_any(["alliance", "buyer"])
}

/// The alliance, or a buyer.
#[derive(Clone, Debug)]
pub(crate) struct Owner {
    /// Empty for the alliance.
    buyer_id: String,
}

impl Owner {
    /// The owner that the [`flags`] of the invocation name, if any. `grammar` has accepted it.
    pub(crate) fn of_invocation(
        grammar: clap::Command,
        context: &Context<'_>,
    ) -> Result<Option<Owner>, Failure> {
        let all = grammar.try_get_matches_from(&context.invocation).map_err(|error| error.to_string())?;
        Ok(all.subcommand().and_then(|(_, group)| Owner::named(group.subcommand()?.1)))
    }

    /// The owner that the [`flags`] of a command name, if any.
    pub(super) fn named(flags: &ArgMatches) -> Option<Owner> {
        let alliance = matches!(flags.try_get_one("alliance"), Ok(Some(&true))).then(String::new);
        let buyer = flags.try_get_one::<String>("buyer").ok().flatten().cloned();
        alliance.or(buyer).map(|buyer_id| Owner { buyer_id })
    }

    pub(super) fn is_alliance(&self) -> bool {
        self.buyer_id.is_empty()
    }

    pub(super) fn name(&self) -> &str {
        if self.is_alliance() { "the alliance" } else { &self.buyer_id }
    }

    pub(super) async fn get(&self, client: &Client) -> Result<GetHolidaysResponse, ClientError> {
        client.get_holidays(GetHolidaysRequest { buyer_id: self.buyer_id.clone(), consistency: None }).await
    }

    /// Stores the days of a request for a plant as this owner's.
    pub(super) async fn put(
        &self,
        client: &Client,
        request: PutCalendarRequest,
    ) -> Result<PutHolidaysResponse, ClientError> {
        let PutCalendarRequest { request_id, calendar, expected_revision, preview, accept_disturbance } =
            request;
        let days = calendar.unwrap_or_default().days;
        let holidays = Some(Holidays { buyer_id: self.buyer_id.clone(), days, revision: 0 });
        client
            .put_holidays(PutHolidaysRequest {
                request_id,
                holidays,
                expected_revision,
                preview,
                accept_disturbance,
            })
            .await
    }
}

/// Holidays as a calendar without shifts.
pub(super) fn as_calendar(holidays: Option<Holidays>) -> Calendar {
    let Holidays { days, revision, .. } = holidays.unwrap_or_default();
    Calendar { days, revision, ..Default::default() }
}
