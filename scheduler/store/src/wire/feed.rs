//! Companies' feeds.

use super::Mapped;
use super::convert::or_default;
use millpool_alliance::Refusal;
use millpool_alliance::fulfilment::feed::{Feed, FeedImage, FeedItem, FeedPosition, FeedTurn};
use millpool_proto::state::v1 as pb;

structs! {
    FeedImage => pb::FeedImage { feeds, items }
    Feed => pb::Feed { account, dropped as or_default, last as or_default }
    FeedPosition => pb::FeedPosition { number, revision }
    FeedTurn => pb::FeedTurn { kind, subject, operation }
    FeedItem => pb::FeedItem {
        account, position as or_default, at: at_s, summary, booking: booking_id, enquiry: enquiry_id, reference,
        subject, timeline_number, author, text, plants: plant_ids, turns, alert_number,
    }
}
