//! Libraries and enquiries as messages.

use super::Mapped;
use super::convert::{or_default, present};
use super::stored_order::{answered_order, part_order};
use millpool_alliance::Refusal;
use millpool_alliance::fulfilment::BookedAnswer;
use millpool_alliance::parts::terms::*;
use millpool_alliance::parts::*;
use millpool_proto::state::v1::{self as pb, part_command::Command};
use millpool_proto::v1;

structs! {
    BookedAnswer => v1::BookedAnswer { enquiry: enquiry_id, plant: plant_id, one_off_fen }
    MadeLot => v1::MadeLot { lot: booking_id, plants: plant_ids, pieces, finished_at: finished_at_s }
    Part => pb::Part { buyer, order as part_order, follows, previous, updated_at, lots }
    AskedPlant => pb::AskedPlant { plant, member, stage, order as answered_order, text }
    Enquiry => pb::Enquiry { id, buyer, order as part_order, plants, asked_at, answer_by, is_closed, booking, next_timeout }
    PartsImage => pb::PartsImage { library, enquiries }
    PartName => pb::PartName { number, revision }
    NewEnquiry => pb::NewEnquiry { id, order, plants }
    PlantAnswer => pb::PlantAnswer { enquiry, plant, work, one_off_fen, text, terms }
    StatedTerms => pb::StatedTerms {
        fen_per_piece, rates as or_default, valid_days, lead_days, open_steps, derived_steps,
    }
    AnswerImage => pb::AnswerImage { terms, conversations, last_prices }
    EnquiryTerms => pb::EnquiryTerms { enquiry, answers }
    AnswerTerms => pb::AnswerTerms { plant, lead_days, open_steps, derived_steps, quantity, is_repeat, ends_at }
    Conversation => pb::EnquiryConversation { enquiry, messages }
    EnquiryMessage => pb::SentEnquiryMessage { plant, is_from_buyer, awaits_reply, text, sent_at }
    NewMessage => pb::NewEnquiryMessage { enquiry, plant, text }
    LastPrice => pb::PartPrice { buyer, asked as part_order, answers, booking, booked_at, unit_price_fen }
    KeptAnswer => pb::KeptAnswer { order as part_order, fen_per_piece, offer as present("last_price.offer"), terms, text }
}

variants! { EnquiryStage => v1::EnquiryStage { Asked, Answered, Declined, Unanswered, Booked } }

oneof! { mod command, "parts.command", PartCommand => Command { Save, Remove, Ask, Answer, Close, } }
map! {
    PartCommand => pb::PartCommand,
    |own| pb::PartCommand { command: command::wire(own) },
    |wire| command::read(wire.command)
}
