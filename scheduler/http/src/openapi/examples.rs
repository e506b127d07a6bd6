//! Example requests and required fields of the calls that most clients need.

use millpool_proto::path;
use serde_json::{Value, json};

/// 2027-03-01, 17:00 in China.
const DUE_S: i64 = 1_803_891_600;

/// The fields without which a message, or the message in a field, is always refused.
pub(super) fn required(message: &str) -> Option<&'static [&'static str]> {
    Some(match message {
        "QuoteRequest" => &["order"],
        "millpool.v1.QuoteRequest.order" | "millpool.v1.BookRequest.order" => {
            &["quantity", "material", "size", "massG", "route", "dueS"]
        }
        "BookRequest" => &["requestId", "order"],
        "ConfirmBookingRequest" | "CancelBookingRequest" => &["requestId", "bookingId"],
        "GetBookingRequest" | "GetFulfilmentRequest" | "GetChargesRequest" => &["bookingId"],
        "ActRequest" => &["bookingId", "action"],
        "ReportWorkRequest" => &["requestId", "machineId"],
        "SyncOwnOrdersRequest" => &["requestId"],
        "OwnOrder" => &["reference", "quantity", "dueS", "steps"],
        "CreateTokenRequest" => &["requestId", "name", "rights", "validDays"],
        _ => return None,
    })
}

pub(super) fn request(rpc: &str) -> Option<Value> {
    let booking = "b000001";
    Some(match rpc {
        path::Quote => json!({ "order": order() }),
        path::Book => json!({ "requestId": "book-1042", "order": order(), "uniqueReference": true }),
        path::ConfirmBooking => json!({ "requestId": "confirm-1042", "bookingId": booking }),
        path::CancelBooking => json!({ "requestId": "cancel-1042", "bookingId": booking }),
        path::GetBooking | path::GetFulfilment | path::GetCharges => json!({ "bookingId": booking }),
        path::ListBookings => json!({ "reference": "PO-1042" }),
        path::ListEvents => json!({ "cursor": "", "limit": 100 }),
        path::ListTodos | path::WhoAmI => json!({}),
        path::Act => json!({
            "requestId": "send-1042", "bookingId": booking, "action": "ACTION_SEND", "subjectId": 3,
        }),
        path::ReportWork => json!({
            "requestId": "start-1042", "machineId": "mill-1", "started": { "bookingId": booking },
        }),
        path::GetStatement => json!({ "month": "2027-01" }),
        path::SyncOwnOrders => json!({
            "requestId": "sync-1", "plantId": "works-1", "finish": ["WO-16"],
            "orders": [{
                "reference": "WO-17", "quantity": 600, "dueS": DUE_S,
                "steps": [{ "choices": [{ "name": "saw" }], "cycleMs": 20_000 }],
            }],
        }),
        path::CreateToken => json!({
            "requestId": "token-erp", "name": "erp", "validDays": 365,
            "rights": { "duties": ["DUTY_PLANNER", "DUTY_FINANCE"] },
        }),
        _ => return None,
    })
}

fn order() -> Value {
    json!({
        "reference": "PO-1042", "quantity": 20, "material": "6061-T6", "massG": 3000, "dueS": DUE_S,
        "size": { "xMm": 200, "yMm": 120, "zMm": 60 },
        "route": [{ "className": "mill", "setupS": 1200, "runSPerPiece": 360, "pause": "PAUSE_RULE_AUTOMATIC" }],
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_scheduler_service::api::OPERATIONS;

    #[test]
    fn every_example_fits_the_schema_and_has_the_required_fields() {
        for operation in OPERATIONS {
            let Some(input) = crate::connect::method(operation).map(|method| method.input()) else {
                continue;
            };
            let example = request(operation.path).unwrap_or_else(|| json!({}));

            for field in required(input.name()).unwrap_or_default() {
                assert!(example.get(*field).is_some(), "{} lacks {field}", operation.path);
            }
            crate::json::to_protobuf(input, example.to_string().as_bytes()).unwrap();
        }
    }
}
