//! The encoding of companies' feeds. The order of fields is part of the storage formats.

use crate::base::encoding::encode;
use crate::fulfilment::feed::{Feed, FeedItem, FeedPosition, FeedTurn};

encode! { struct Feed { account, dropped, last } }
encode! { struct FeedPosition { number, revision } }
encode! { struct FeedTurn { kind, subject, operation } }
encode! {
    struct FeedItem {
        account, position, at, summary, booking, enquiry, reference, subject, timeline_number, author, text,
        plants, turns, alert_number
    }
}
