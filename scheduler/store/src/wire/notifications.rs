//! The outbox for webhooks, as messages.

use super::Mapped;
use millpool_alliance::Refusal;
use millpool_alliance::notifications::{Cursor, Notification, Topic, Warning};
use millpool_proto::state::v1 as pb;

structs! {
    Notification => pb::Notification {
        seq, revision, at: at_s, topic, account, subject, reference, quantity, pieces_good,
        promised_by: promised_by_s, amount_fen,
    }
    Cursor => pb::Cursor { webhook, seq }
    Warning => pb::Warning { booking: booking_id, promised_by: promised_by_s }
}
variants!(Topic => pb::notification::Topic { Booked, AtRisk, Completed, StatementReady });
