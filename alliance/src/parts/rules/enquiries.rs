//! Opening, closing and expiring enquiries.

use super::*;
use crate::base::features::Feature;
use crate::capacity::registry::{Machine, MachineClass, Size};
use crate::fulfilment::Alert;
use crate::ledger::Account;
use crate::orders::eligibility::eligible;
use crate::orders::options::OrderOptions;
use crate::shopfloor::totals::DAY_S;
use millpool_messages::Message;
use std::collections::BTreeMap;

/// Most open enquiries of one buyer, and most that are stored: of one buyer, and in all.
const OPEN_MAX: usize = 50;
const STORED_MAX: usize = 500;
const ENQUIRIES_MAX: usize = 20_000;
/// Since format 19 a buyer has this many times as many, because a purchase makes one for each part and quantity.
const QUOTA_FACTOR: usize = 4;
/// Enquiries with one reference that are opened within this time were sent together, seconds.
const TOGETHER_S: i64 = 120;
/// How long a closed enquiry is kept, seconds. One whose booking is still open is kept for as long again.
const KEPT_S: i64 = 30 * DAY_S;
/// Most enquiries that one tick handles.
const EXPIRED_MAX: usize = 256;

/// An operation that requires nothing of a machine but its class.
fn any_operation(class: MachineClass) -> Operation {
    Operation {
        class,
        axes_min: 0,
        tolerance_um: 0,
        certificates: Default::default(),
        setup_family: String::new(),
        setup_s: 0,
        run_s_per_piece: 0,
        splittable: false,
        between_pieces: false,
        forbids_pauses: false,
        run_ms_per_piece: 0,
        run_s_per_lot: 0,
        wait_s: 0,
        outside_step: String::new(),
    }
}

pub(super) fn closed() -> Refusal {
    Refusal::new(
        Reason::WrongStatus,
        msg!("enquiry-not-open", "this enquiry was booked or closed, or its time has run out"),
    )
}

impl Enquiry {
    /// Whether its time ended before it was booked or withdrawn.
    pub fn has_run_out(&self, now: i64) -> bool {
        let open_until = if self.is_closed { self.next_timeout - KEPT_S } else { now };
        self.booking.is_none() && open_until >= self.valid_until()
    }
}

impl State {
    /// The enquiry with this id.
    pub fn enquiry(&self, id: &str) -> Option<&Arc<Enquiry>> {
        self.parts.enquiries.get(id)
    }

    /// The enquiries that a buyer has made or a member has received, newest first.
    pub fn enquiries_of(&self, account: &Account) -> Vec<&Arc<Enquiry>> {
        let key = |at: i64| (account.clone(), at, String::new());
        self.parts
            .parties
            .range(key(i64::MIN)..key(i64::MAX))
            .rev()
            .filter_map(|(_, _, id)| self.enquiry(id))
            .collect()
    }

    /// All buyers' open enquiries.
    pub fn open_enquiries(&self) -> impl Iterator<Item = &Arc<Enquiry>> {
        self.parts.enquiries.values().filter(|enquiry| enquiry.is_open(self.now))
    }

    /// The machines that have open time to come.
    pub(super) fn machines_with_time(&self) -> impl Iterator<Item = &Machine> {
        self.stations()
            .values()
            .filter(|station| !station.open.ending_after(self.now).is_empty())
            .map(|station| &*station.machine)
    }

    /// The plants that can be asked about an order, each with its machines that take the workpiece. The route may be empty or
    /// lack times. Since format 19, the blank may be left to the plant. Since format 20, a plant needs a machine for only one
    /// operation, if others can do the rest.
    pub fn eligible_plants(&self, order: &Order) -> Result<BTreeMap<&PlantId, Vec<&Machine>>, Refusal> {
        let mut timed = order.clone();
        if timed.route.is_empty() {
            timed.route.push(any_operation(MachineClass::Mill));
        }
        timed.route.iter_mut().for_each(|operation| operation.run_s_per_lot = operation.run_s_per_lot.max(1));
        if self.has(Feature::PlantsChooseBlanks) {
            timed.mass_g = timed.mass_g.max(1);
            if timed.size == Size::default() {
                timed.size = Size { x_mm: 1, y_mm: 1, z_mm: 1 };
            }
        }
        self.check_order(&timed)?;

        let mut plants = BTreeMap::<&PlantId, Vec<&Machine>>::new();
        for machine in self
            .machines_with_time()
            .filter(|machine| eligible(order, &any_operation(machine.class), machine))
        {
            plants.entry(&machine.plant).or_default().push(machine);
        }
        let holder = order.options.as_ref().and_then(|options| options.material_plant.as_ref());
        let can_do = |machines: &[&Machine], operation: &Operation| {
            machines.iter().any(|machine| eligible(order, operation, machine))
        };

        plants.retain(|plant, _| self.order_admits(order, plant));
        let is_shared = order.route.len() > 1
            && self.has(Feature::LeadTimes)
            && order
                .route
                .iter()
                .all(|operation| plants.values().any(|machines| can_do(machines, operation)));

        plants.retain(|plant, machines| {
            let can_make = match &order.route[..] {
                [] => machines.iter().any(|machine| machine.class != MachineClass::Cmm),
                route if is_shared => route.iter().any(|operation| can_do(machines, operation)),
                route => route.iter().all(|operation| can_do(machines, operation)),
            };
            can_make && holder.is_none_or(|holder| holder == *plant)
        });
        Ok(plants)
    }

    pub(super) fn open_enquiry(
        &mut self,
        buyer: &PrincipalId,
        NewEnquiry { id, order, plants }: NewEnquiry,
    ) -> Result<(), Refusal> {
        text("enquiry_id", &id, 1, 40)?;
        if self.enquiry(&id).is_some() {
            let message = msg!(
                "enquiry-id-used",
                "this request id belongs to the enquiry {id}; send the request with another",
                id
            );
            return Err(Refusal::new(Reason::RequestIdReused, message));
        }
        let plants = self.plants_to_ask(&order, &plants)?;
        if order
            .details
            .as_ref()
            .is_none_or(|details| details.drawings.is_empty() && details.note.trim().is_empty())
        {
            let accepted = msg!("accepted-enquiry-drawing", "a drawing, or a note that describes the work");
            return Err(Refusal::of_field(Reason::InvalidField, "order.details.drawings", "", accepted));
        }
        self.check_enquiry_quota(buyer)?;
        let options = order.options.as_deref().map(|options| OrderOptions {
            first_article_s: 0,
            planned_permille: Vec::new(),
            slot: None,
            answer: None,
            preferred_plants: Vec::new(),
            ..options.clone()
        });
        let options = options.filter(|options| *options != OrderOptions::default()).map(Arc::new);
        let by = plants.iter().map(|asked| self.answer_by(Some(&asked.plant))).fold(self.now, i64::max);
        let mut enquiry = Enquiry {
            id,
            buyer: buyer.clone(),
            order: Arc::new(Order { route: stated_route(&order), options, ..Order::clone(&order) }),
            plants,
            asked_at: self.now,
            answer_by: by,
            is_closed: false,
            booking: None,
            next_timeout: by,
        };

        self.repeat_last_price(&mut enquiry)?;
        for asked in enquiry.plants.iter().filter(|asked| asked.stage == EnquiryStage::Asked) {
            self.alert_of_question(&enquiry, asked);
        }
        self.parts.put_enquiry(Arc::new(enquiry));
        Ok(())
    }

    /// Tells a plant that it is asked.
    pub(super) fn alert_of_question(&mut self, enquiry: &Enquiry, asked: &AskedPlant) {
        let summary = msg!(
            "event-enquiry-asked",
            "{buyer} asks {plant} for a route and times for {pieces} pieces; answer by {by}",
            buyer = self.company_name(&Account::Buyer(enquiry.buyer.clone())),
            plant = self.plant_name(&asked.plant),
            pieces = enquiry.order.quantity,
            by = enquiry.answer_by
        );
        self.alert_of_enquiry(enquiry, &asked.plant, &Account::Member(asked.member.clone()), &summary, "");
    }

    /// The refusal of an order that has no eligible plant.
    pub fn no_plant_to_ask() -> Refusal {
        let message = msg!(
            "enquiry-no-plant",
            "no single plant has lent machines for this material, size, mass and these operations; leave out the operations, or allow more companies"
        );
        Refusal::new(Reason::NoEligibleMachine, message)
    }

    fn plants_to_ask(&self, order: &Order, plants: &[PlantId]) -> Result<Vec<AskedPlant>, Refusal> {
        let eligible = self.eligible_plants(order)?;
        if eligible.is_empty() {
            return Err(State::no_plant_to_ask());
        }
        within("plant_ids (count)", plants.len() as i64, 1, PLANTS_MAX as i64)?;
        let mut asked = Vec::new();
        for (index, plant) in plants.iter().enumerate() {
            if !eligible.contains_key(&plant) || plants[..index].contains(plant) {
                let accepted = msg!(
                    "accepted-enquiry-plant",
                    "a plant that can make this part and is not excluded, once"
                );
                return Err(Refusal::of_field(
                    Reason::InvalidField,
                    &format!("plant_ids[{index}]"),
                    plant,
                    accepted,
                ));
            }
            let member = self.plant(plant)?.member.clone();
            asked.push(AskedPlant::new(plant.clone(), member));
        }
        Ok(asked)
    }

    fn check_enquiry_quota(&self, buyer: &PrincipalId) -> Result<(), Refusal> {
        let account = Account::Buyer(buyer.clone());
        let own = self.enquiries_of(&account);
        let factor = if self.has(Feature::Purchases) { QUOTA_FACTOR } else { 1 };

        let message = if !self.takes_new_work(&account) {
            msg!("enquiry-buyer-inactive", "your company can place no new orders; ask the operator")
        } else if own.iter().filter(|enquiry| !enquiry.is_closed).count() >= factor * OPEN_MAX {
            msg!(
                "enquiry-many-open",
                "you have {most} open enquiries, which is the limit; book or close one first",
                most = factor * OPEN_MAX
            )
        } else if own.len() >= factor * STORED_MAX || self.parts.enquiries.len() >= ENQUIRIES_MAX {
            msg!(
                "enquiry-many-stored",
                "too many enquiries were made in the last 30 days; try again in a few days"
            )
        } else {
            return Ok(());
        };
        Err(Refusal::new(Reason::WrongStatus, message))
    }

    /// A copy of a buyer's open enquiry.
    pub(super) fn own_enquiry(&self, buyer: &PrincipalId, id: &str) -> Result<Enquiry, Refusal> {
        let enquiry = self
            .enquiry(id)
            .filter(|enquiry| enquiry.buyer == *buyer)
            .ok_or_else(|| Refusal::unknown("enquiry_id", id))?;
        if enquiry.is_open(self.now) { Ok(Enquiry::clone(enquiry)) } else { Err(closed()) }
    }

    pub(super) fn withdraw_enquiry(&mut self, buyer: &PrincipalId, id: &str) -> Result<(), Refusal> {
        let enquiry = self.own_enquiry(buyer, id)?;
        self.close_enquiry(enquiry);
        Ok(())
    }

    /// Applies a company's status, and a buyer's exclusions, to its open enquiries.
    pub(crate) fn review_enquiries(&mut self, account: &Account) {
        let open = self.enquiries_of(account).into_iter().filter(|enquiry| !enquiry.is_closed);
        for mut enquiry in open.map(|enquiry| Enquiry::clone(enquiry)).collect::<Vec<_>>() {
            if !self.takes_new_work(&Account::Buyer(enquiry.buyer.clone())) {
                self.close_enquiry(enquiry);
                continue;
            }

            let awaits_expiry = self.has(Feature::AnswerExpiry)
                && self.last_expiry(&enquiry).is_some_and(|at| !has_reported_expiry(&enquiry, at));
            for asked in enquiry.plants.iter_mut().filter(|asked| asked.takes_part()) {
                if !(self.plant_takes_new_work(&asked.plant)
                    && self.buyer_admits(&enquiry.buyer, &asked.member))
                {
                    (asked.stage, asked.order, asked.text) = (EnquiryStage::Unanswered, None, String::new());
                }
            }

            // The remaining answers may expire sooner.
            if let Some(at) = self.last_expiry(&enquiry).filter(|_| awaits_expiry) {
                enquiry.next_timeout = enquiry.next_timeout.min(at.max(enquiry.answer_by));
            }
            self.parts.put_enquiry(Arc::new(enquiry));
        }
    }

    /// Tells the plants that did not get the order, without saying whether another did.
    pub(super) fn close_enquiry(&mut self, mut enquiry: Enquiry) {
        enquiry.is_closed = true;
        enquiry.next_timeout = self.now + KEPT_S;

        for asked in enquiry.plants.iter().filter(|asked| asked.takes_part()) {
            if self.is_drafted_repeat(&enquiry, asked) {
                continue;
            }

            let summary = msg!(
                "event-enquiry-closed",
                "The enquiry was closed without an order for {plant}",
                plant = self.plant_name(&asked.plant)
            );
            self.alert_of_enquiry(
                &enquiry,
                &asked.plant,
                &Account::Member(asked.member.clone()),
                &summary,
                "",
            );
        }
        end_answering(&mut enquiry);
        self.parts.put_enquiry(Arc::new(enquiry));
    }

    pub(crate) fn expire_enquiries(&mut self) {
        let due = self.parts.timeouts.keys().take_while(|(at, _)| *at <= self.now).take(EXPIRED_MAX);
        let due: Vec<Enquiry> = due.filter_map(|(_, id)| Some(Enquiry::clone(self.enquiry(id)?))).collect();
        for mut enquiry in due {
            let expiry = self.last_expiry(&enquiry).filter(|_| self.has(Feature::AnswerExpiry));
            if expiry.is_some_and(|at| at <= self.now && !has_reported_expiry(&enquiry, at))
                && !self.is_outlasted(&enquiry)
                && !enquiry.plants.iter().all(|asked| self.is_drafted_repeat(&enquiry, asked))
            {
                self.alert_of_expiry(&enquiry);
            }

            if enquiry.is_open(self.now) {
                for plant in end_answering(&mut enquiry) {
                    if self.open_question(&enquiry.id, &plant).is_some_and(|it| !it.is_from_buyer) {
                        continue;
                    }

                    let summary = msg!(
                        "event-enquiry-unanswered",
                        "{plant} did not answer your enquiry in time",
                        plant = self.plant_name(&plant)
                    );
                    self.alert_of_enquiry(
                        &enquiry,
                        &plant,
                        &Account::Buyer(enquiry.buyer.clone()),
                        &summary,
                        "",
                    );
                }

                enquiry.next_timeout = expiry.filter(|at| *at > self.now).unwrap_or(enquiry.valid_until());
                self.ask_about_open_steps(&mut enquiry);
                self.parts.put_enquiry(Arc::new(enquiry));
            } else if !enquiry.is_closed {
                self.close_enquiry(enquiry);
            } else if enquiry.booking.is_some_and(|id| self.lots(&id).iter().any(|lot| lot.is_open())) {
                self.parts.put_enquiry(Arc::new(Enquiry { next_timeout: self.now + KEPT_S, ..enquiry }));
            } else {
                self.parts.purge_enquiry(&enquiry);
                self.forget_offered_prices(&enquiry.id);
                self.answers.terms.take(&enquiry.id);
                self.answers.conversations.take(&enquiry.id);
            }
        }
    }

    /// When the last of an enquiry's unbooked answers expires; None if it has none.
    pub fn last_expiry(&self, enquiry: &Enquiry) -> Option<i64> {
        let answered = enquiry.plants.iter().filter(|asked| asked.stage == EnquiryStage::Answered);
        answered.map(|asked| self.answer_valid_until(enquiry, &asked.plant)).max()
    }

    /// Whether another enquiry for the same part of a purchase has an answer that holds for longer.
    fn is_outlasted(&self, enquiry: &Enquiry) -> bool {
        let order = &enquiry.order;
        let (number, _) = order.part_name();
        let is_same_part = |other: &Order| {
            other.reference == order.reference
                && other.part_name() == order.part_name()
                && other.size == order.size
                && (!number.is_empty() || other.details == order.details && other.material == order.material)
        };

        self.enquiries_of(&Account::Buyer(enquiry.buyer.clone()))
            .into_iter()
            .filter(|other| !other.is_closed && is_same_part(&other.order))
            .any(|other| self.last_expiry(other) > self.last_expiry(enquiry))
    }

    /// People hear of it once a day for all parts that were sent together.
    fn alert_of_expiry(&mut self, enquiry: &Enquiry) {
        let summary = msg!(
            "event-enquiry-expired",
            "Answers to your enquiry have expired; ask again if you still need the parts"
        );
        let buyer = Account::Buyer(enquiry.buyer.clone());
        let fill = |alert: &mut Alert| {
            alert.enquiry.clone_from(&enquiry.id);
            alert.reference.clone_from(&enquiry.order.reference);
        };

        let own_expiry = self.last_expiry(enquiry).unwrap_or(self.now);
        let is_known = self
            .sent_with(enquiry)
            .filter(|other| !other.is_closed || other.has_run_out(self.now))
            .filter(|other| {
                self.last_expiry(other)
                    .is_some_and(|at| has_reported_expiry(other, at) && own_expiry - at < DAY_S)
            })
            .any(|other| !self.is_outlasted(other));

        if is_known {
            self.alert_programs(&buyer, &summary, fill);
        } else {
            self.alert(&buyer, &summary, fill);
        }
    }

    /// Tells a company of a step that concerns `plant`. People hear of it once for all parts that were sent together.
    pub(super) fn alert_of_enquiry(
        &mut self,
        enquiry: &Enquiry,
        plant: &PlantId,
        account: &Account,
        summary: &Message,
        words: &str,
    ) {
        let fill = |alert: &mut Alert| {
            alert.enquiry.clone_from(&enquiry.id);
            alert.reference.clone_from(&enquiry.order.reference);
            alert.text = words.to_owned();
        };

        if self.has(Feature::Purchases)
            && self.sent_with(enquiry).any(|other| is_as_far(other, enquiry, plant))
        {
            self.alert_programs(account, summary, fill);
        } else {
            self.alert(account, summary, fill);
        }
    }

    /// The other enquiries that were sent together with this one.
    fn sent_with<'a>(&'a self, enquiry: &'a Enquiry) -> impl Iterator<Item = &'a Arc<Enquiry>> {
        let reference = &enquiry.order.reference;
        let key = |offset_s: i64| {
            (Account::Buyer(enquiry.buyer.clone()), enquiry.asked_at + offset_s, String::new())
        };

        self.parts
            .parties
            .range(key(-TOGETHER_S)..key(TOGETHER_S))
            .filter_map(|(_, _, id)| self.enquiry(id))
            .filter(move |other| {
                other.id != enquiry.id && !reference.is_empty() && other.order.reference == *reference
            })
    }
}

/// Whether the timeout for an expiry `at` this time is past. It waits for as long as plants can renew their answers.
fn has_reported_expiry(enquiry: &Enquiry, at: i64) -> bool {
    enquiry.is_closed || enquiry.next_timeout > at.max(enquiry.answer_by)
}

/// Whether `other` has taken the step at this plant that `enquiry` is taking.
fn is_as_far(other: &Enquiry, enquiry: &Enquiry, plant: &PlantId) -> bool {
    let stage = |it: &Enquiry| it.plants.iter().find(|asked| asked.plant == *plant).map(|asked| asked.stage);

    other.is_closed == enquiry.is_closed
        && stage(other).is_some()
        && (other.is_closed || stage(other) == stage(enquiry))
}

/// Returns the plants that have not responded.
fn end_answering(enquiry: &mut Enquiry) -> Vec<PlantId> {
    let mut silent = Vec::new();
    for asked in enquiry.plants.iter_mut().filter(|asked| asked.stage == EnquiryStage::Asked) {
        asked.stage = EnquiryStage::Unanswered;
        silent.push(asked.plant.clone());
    }
    silent
}
