//! What a change to a plant's time does to its own orders and its pay.
//!
//! Only a preview has the impact, so a change is previewed before it is made. If that preview fails, the change reports why.

use super::sections::{ROWS_MAX, section};
use crate::client::{Client, ClientError};
use crate::display;
use crate::output::{Output, Sheet};
use millpool_proto::v1::{
    BlockTimeRequest, BlockTimeResponse, DisturbanceCost, OwnDelays, PlantImpact, PutCalendarRequest,
    PutCalendarResponse, WithdrawOfferRequest, WithdrawOfferResponse,
};
use std::io;

/// Defines a call like the client's, whose response always has the impact.
macro_rules! with_impact {
    ($method:ident($request:ident) -> $response:ident) => {
        pub(super) async fn $method(client: &Client, request: $request) -> Result<$response, ClientError> {
            if request.preview {
                return client.$method(request).await;
            }

            let preview = $request { request_id: String::new(), preview: true, ..request.clone() };
            let impact = client.$method(preview).await.ok().and_then(|response| response.impact);
            Ok($response { impact, ..client.$method(request).await? })
        }
    };
}

with_impact!(block_time(BlockTimeRequest) -> BlockTimeResponse);
with_impact!(put_calendar(PutCalendarRequest) -> PutCalendarResponse);
with_impact!(withdraw_offer(WithdrawOfferRequest) -> WithdrawOfferResponse);

pub(super) fn print(impact: Option<&PlantImpact>, output: &mut Output) -> io::Result<()> {
    let Some(impact) = impact else { return Ok(()) };
    print_cost(impact.cost, output)?;

    if let Some(delays) = impact.own_orders.as_ref().filter(|delays| delays.total > 0) {
        print_delays(delays, output)?;
        output.notice("After the change, 'millpool own replan' searches for a better plan.")?;
    }
    Ok(())
}

pub(super) fn print_cost(cost: Option<DisturbanceCost>, output: &mut Output) -> io::Result<()> {
    let Some(cost) = cost else { return Ok(()) };
    let unplaced = match cost.unplaced_lots {
        0 => String::new(),
        lots => format!("{lots}; their charges are not included"),
    };

    output.line("\nExpected cost to you, without VAT")?;
    output.particulars(&[
        ("lost pay", display::money(cost.lost_pay_fen)),
        ("stand-ins and late credits", display::money(cost.charges_fen)),
        ("lots without a new place", unplaced),
    ])
}

pub(super) fn print_delays(delays: &OwnDelays, output: &mut Output) -> io::Result<()> {
    let mut sheet = Sheet::new(&["ORDER", "PART", "DUE", "COMPLETE BEFORE", "COMPLETE AFTER"]);
    for order in delays.orders.iter().take(ROWS_MAX) {
        sheet.row([
            order.reference.clone(),
            order.part.clone(),
            display::time(order.due_s, &output.clock),
            display::time(order.completed_before_s, &output.clock),
            match order.completes_at_s {
                0 => "unplanned".to_owned(),
                at_s => display::time(at_s, &output.clock),
            },
        ]);
    }
    sheet.drop_if_empty(&["PART"]);

    let title = format!("Delayed own orders: {}, of which {} newly late", delays.total, delays.newly_late);
    section(&title, delays.total as usize, &sheet, output)
}
