//! The encoding of libraries and enquiries. The order of fields and the numbers are part of the storage formats.

use crate::base::encoding::encode;
use crate::orders::options::BookedAnswer;
use crate::parts::{AskedPlant, Enquiry, EnquiryStage, MadeLot, Part};

encode! { struct Part { buyer, order, follows, previous, updated_at, lots } }
encode! { struct MadeLot { lot, plants, pieces, finished_at } }
encode! { struct BookedAnswer { enquiry, plant, one_off_fen } }
encode! { enum EnquiryStage { Asked = 1, Answered = 2, Declined = 3, Unanswered = 4, Booked = 5 } }
encode! { struct AskedPlant { plant, member, stage, order, text } }
encode! { struct Enquiry { id, buyer, order, plants, asked_at, answer_by, is_closed, booking, next_timeout } }
