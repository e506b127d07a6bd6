//! The encoding of libraries and enquiries. The order of fields and the numbers are part of the storage formats.

use crate::base::encoding::encode;
use crate::orders::options::BookedAnswer;
use crate::parts::terms::{AnswerTerms, Conversation, EnquiryMessage, EnquiryTerms, KeptAnswer, LastPrice};
use crate::parts::{AskedPlant, Enquiry, EnquiryStage, MadeLot, Part};

encode! { struct Part { buyer, order, follows, previous, updated_at, lots } }
encode! { struct MadeLot { lot, plants, pieces, finished_at } }
encode! { struct BookedAnswer { enquiry, plant, one_off_fen } }
encode! { enum EnquiryStage { Asked = 1, Answered = 2, Declined = 3, Unanswered = 4, Booked = 5 } }
encode! { struct AskedPlant { plant, member, stage, order, text } }
encode! { struct Enquiry { id, buyer, order, plants, asked_at, answer_by, is_closed, booking, next_timeout } }
encode! { struct AnswerTerms { plant, lead_days, open_steps, derived_steps, quantity, is_repeat, ends_at } }
encode! { struct EnquiryTerms { enquiry, answers } }
encode! { struct EnquiryMessage { plant, is_from_buyer, awaits_reply, text, sent_at } }
encode! { struct Conversation { enquiry, messages } }
encode! { struct KeptAnswer { order, fen_per_piece, offer, terms, text } }
encode! { struct LastPrice { buyer, asked, answers, booking, booked_at, unit_price_fen } }
