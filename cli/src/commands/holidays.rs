//! `--alliance` and `--buyer`: the calendar commands for holidays that belong to no plant.

use crate::client::{Client, ClientError};
use clap::Args;
use clap::builder::NonEmptyStringValueParser;
use millpool_proto::v1::{
    Calendar, GetHolidaysRequest, GetHolidaysResponse, Holidays, PutCalendarRequest, PutHolidaysRequest,
    PutHolidaysResponse,
};

/// Whose calendar a command means.
#[derive(Args, Debug)]
#[group(required = true, multiple = false)]
pub(crate) struct OwnerArgs {
    /// The plant
    #[arg(long, value_name = "PLANT")]
    plant: Option<String>,
    /// The alliance's days, which all plants and buyers inherit
    #[arg(long)]
    alliance: bool,
    /// A buyer's days, which count for its deadlines
    #[arg(long, value_name = "BUYER", value_parser = NonEmptyStringValueParser::new())]
    buyer: Option<String>,
}

impl OwnerArgs {
    /// The alliance or the buyer; None for a plant.
    pub(super) fn owner(&self) -> Option<Owner> {
        (self.alliance || self.buyer.is_some())
            .then(|| Owner { buyer_id: self.buyer.clone().unwrap_or_default() })
    }

    /// Empty for the alliance or a buyer.
    pub(super) fn plant_id(&self) -> &str {
        self.plant.as_deref().unwrap_or_default()
    }
}

/// The alliance, or a buyer.
#[derive(Clone, Debug)]
pub(crate) struct Owner {
    /// Empty for the alliance.
    buyer_id: String,
}

impl Owner {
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
