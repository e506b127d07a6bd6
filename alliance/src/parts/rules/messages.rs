//! Questions and replies between a buyer and one plant. The time that a buyer takes to reply is
//! not the plant's.

use super::enquiries::closed;
use super::*;
use crate::fulfilment::Alert;
use crate::ledger::Account;
use crate::parts::terms::{Conversation, EnquiryMessage, NewMessage};

const TEXT_LENGTH_MAX: usize = 500;
/// Most messages with one plant, and most in a row from one side.
const MESSAGES_MAX: usize = 40;
const IN_A_ROW_MAX: usize = 5;

impl State {
    /// What the buyer and a plant have written to each other, oldest first.
    pub fn enquiry_messages<'a>(
        &'a self,
        enquiry: &str,
        plant: &'a PlantId,
    ) -> impl DoubleEndedIterator<Item = &'a EnquiryMessage> + use<'a> {
        let all = self.answers.conversations.get(enquiry).into_iter().flat_map(|row| &row.messages);
        all.filter(move |message| message.plant == *plant)
    }

    /// The message that awaits a reply, if any.
    pub fn open_question<'a>(&'a self, enquiry: &str, plant: &'a PlantId) -> Option<&'a EnquiryMessage> {
        self.enquiry_messages(enquiry, plant).next_back().filter(|last| last.awaits_reply)
    }

    /// Whether a plant waits for the buyer's reply, and can still get the order.
    pub fn awaits_buyers_reply(&self, enquiry: &Enquiry, asked: &AskedPlant) -> bool {
        self.open_question(&enquiry.id, &asked.plant).is_some_and(|question| !question.is_from_buyer)
            && enquiry.is_open(self.now)
            && self.plant_takes_new_work(&asked.plant)
            && self.buyer_admits(&enquiry.buyer, &asked.member)
    }

    pub(crate) fn send_enquiry_message(
        &mut self,
        caller: &Caller,
        new: &NewMessage,
    ) -> Result<Reply, Refusal> {
        self.require(Feature::LeadTimes, "a message on an enquiry")?;
        let unknown = || Refusal::unknown("enquiry_id", &new.enquiry);
        let mut enquiry = Enquiry::clone(self.enquiry(&new.enquiry).ok_or_else(unknown)?);
        let index = enquiry.plants.iter().position(|asked| asked.plant == new.plant).ok_or_else(unknown)?;
        let asked = enquiry.plants[index].clone();

        let member = Account::Member(asked.member.clone());
        let is_from_buyer = Account::of(caller) != Some(member.clone());
        if is_from_buyer
            && (caller.id != enquiry.buyer || matches!(Account::of(caller), Some(Account::Member(_))))
        {
            return Err(unknown());
        }

        let releases_plant = is_from_buyer && self.awaits_buyers_reply(&enquiry, &asked);
        if !(releases_plant || enquiry.is_open(self.now) && asked.takes_part()) {
            return Err(closed());
        }
        let words = new.text.trim();
        text("text", &words.replace(['\r', '\n', '\t'], " "), 1, TEXT_LENGTH_MAX)?;
        self.check_message_count(new, is_from_buyer)?;

        let question = self.open_question(&enquiry.id, &asked.plant);
        let is_reply = question.is_some_and(|question| question.is_from_buyer != is_from_buyer);
        let mut messages = self.all_messages(&enquiry.id);
        messages.push(EnquiryMessage {
            plant: asked.plant.clone(),
            is_from_buyer,
            awaits_reply: !is_reply,
            text: words.to_owned(),
            sent_at: self.now,
        });
        self.put_messages(&enquiry.id, messages);

        if releases_plant {
            if asked.stage == EnquiryStage::Unanswered {
                enquiry.plants[index].stage = EnquiryStage::Asked;
            }
            self.restart_answer_time(&mut enquiry, &asked.plant);
        }

        self.alert_of_message(&enquiry, &asked, is_from_buyer, words);
        self.parts.put_enquiry(Arc::new(enquiry));
        Ok(Reply::Stored)
    }

    fn check_message_count(&self, new: &NewMessage, is_from_buyer: bool) -> Result<(), Refusal> {
        let earlier = || self.enquiry_messages(&new.enquiry, &new.plant);
        let in_a_row = earlier().rev().take_while(|message| message.is_from_buyer == is_from_buyer).count();

        let message = if earlier().count() >= MESSAGES_MAX {
            msg!(
                "enquiry-many-messages",
                "this conversation has {most} messages, which is the limit; use the phone",
                most = MESSAGES_MAX
            )
        } else if in_a_row >= IN_A_ROW_MAX {
            msg!(
                "enquiry-messages-in-a-row",
                "you have sent {most} messages in a row; wait for a reply",
                most = IN_A_ROW_MAX
            )
        } else {
            return Ok(());
        };
        Err(Refusal::new(Reason::WrongStatus, message))
    }

    fn alert_of_message(&mut self, enquiry: &Enquiry, asked: &AskedPlant, is_from_buyer: bool, words: &str) {
        let buyer = Account::Buyer(enquiry.buyer.clone());
        let (sender, receiver) = match is_from_buyer {
            true => (self.company_name(&buyer), Account::Member(asked.member.clone())),
            false => (self.plant_name(&asked.plant), buyer),
        };

        let summary = msg!("event-enquiry-message", "{sender} has written about an enquiry", sender);
        self.alert(&receiver, &summary, |alert: &mut Alert| {
            alert.enquiry.clone_from(&enquiry.id);
            alert.reference.clone_from(&enquiry.order.reference);
            alert.text = words.to_owned();
        });
    }

    /// A plant's answer or refusal settles any question between it and the buyer.
    pub(super) fn settle_question(&mut self, enquiry: &str, plant: &PlantId) {
        if self.open_question(enquiry, plant).is_none() {
            return;
        }

        let mut messages = self.all_messages(enquiry);
        for message in messages.iter_mut().filter(|message| message.plant == *plant) {
            message.awaits_reply = false;
        }
        self.put_messages(enquiry, messages);
    }

    fn all_messages(&self, enquiry: &str) -> Vec<EnquiryMessage> {
        self.answers.conversations.get(enquiry).map_or_else(Vec::new, |row| row.messages.clone())
    }

    fn put_messages(&mut self, enquiry: &str, messages: Vec<EnquiryMessage>) {
        let row = Conversation { enquiry: enquiry.to_owned(), messages };
        self.answers.conversations.put(enquiry.to_owned(), Arc::new(row));
    }
}
