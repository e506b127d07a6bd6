//! An answer for a whole route, from one plant or several.
//!
//! Partial answers join if they describe the same work and no step is in two of them. The
//! order of a joint answer names its first plant, and has each step as its own plant stated it.
//! Answers are joined when read, so a withdrawn or expired one needs no clean-up.

use super::*;
use crate::shopfloor::totals::DAY_S;
use std::ops::RangeInclusive;

/// An answer that covers a route.
#[derive(Clone, Debug)]
pub struct WholeAnswer {
    /// The order that books it.
    pub order: Arc<Order>,
    /// Each operation's plant; None for one that the pool places and prices by use.
    pub makers: Vec<Option<PlantId>>,
}

/// How well a joint answer suits its enquiry; lower is better.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    steps_by_use: usize,
    days_late: i64,
    total_fen: i64,
}

impl WholeAnswer {
    /// Its plants, each once, in the order of the route.
    pub fn plants(&self) -> Vec<&PlantId> {
        let mut plants = Vec::new();
        for plant in self.makers.iter().flatten() {
            if !plants.contains(&plant) {
                plants.push(plant);
            }
        }
        plants
    }

    fn first_step(&self) -> Option<usize> {
        self.makers.iter().position(Option::is_some)
    }

    fn is_complete(&self) -> bool {
        self.makers.iter().zip(&self.order.route).all(|(maker, step)| maker.is_some() || is_timed(step))
    }

    /// Whether both have the same classes, and no step is in both.
    pub(super) fn is_other_part_of(&self, other: &WholeAnswer) -> bool {
        let overlaps = self.makers.iter().zip(&other.makers).any(|(a, b)| a.is_some() && b.is_some());
        let classes = self.order.route.iter().map(|step| step.class);

        !overlaps && classes.eq(other.order.route.iter().map(|step| step.class))
    }

    /// An operation after which one of them expects an outside step that the other, as its plant, lacks.
    pub(super) fn missing_outside_step(&self, other: &WholeAnswer) -> Option<usize> {
        let lacks = |maker: &WholeAnswer, partner: &WholeAnswer, k: usize| {
            maker.makers[k].is_some()
                && maker.order.route[k].outside_step.is_empty()
                && !partner.order.route[k].outside_step.is_empty()
        };
        (0..self.makers.len()).find(|k| lacks(self, other, *k) || lacks(other, self, *k))
    }

    /// The later plant's price holds for a blank that is up to a fifth heavier than the one that it saw.
    pub(super) fn can_join(&self, other: &WholeAnswer) -> bool {
        let (first, later) =
            if self.first_step() < other.first_step() { (self, other) } else { (other, self) };

        self.is_other_part_of(other)
            && self.missing_outside_step(other).is_none()
            && first.order.mass_g <= later.order.mass_g.saturating_add(later.order.mass_g / 5)
    }

    /// Both together; None if they do not join.
    fn joined(&self, other: &WholeAnswer) -> Option<WholeAnswer> {
        if !self.can_join(other) {
            return None;
        }

        let mut order = Order::clone(&self.order);
        let mut makers = self.makers.clone();
        for (k, maker) in other.makers.iter().enumerate().filter(|(_, maker)| maker.is_some()) {
            order.route[k] = other.order.route[k].clone();
            makers[k].clone_from(maker);
        }

        Arc::make_mut(order.options.as_mut()?).answer.as_mut()?.one_off_fen += one_off_fen(&other.order);
        Some(WholeAnswer { order: Arc::new(order), makers })
    }
}

/// Whether `order` asks for no other work than was answered for.
fn is_same_work(answered: &Order, order: &Order) -> bool {
    let stock = |order: &Order| (order.size, order.mass_g, order.wait_before_s, order.supplies);
    let note = |order: &Order| order.details.as_ref().map(|details| details.note.clone());
    let duties = |order: &Order| {
        order.options.as_ref().map(|options| (options.first_article, options.handover, options.fix_plants))
    };

    duties(order) == duties(answered)
        && order.booked_answer() == answered.booked_answer()
        && order.material == answered.material
        && stock(order) == stock(answered)
        && drawings(order) == drawings(answered)
        && note(order) == note(answered)
        && stated_route(order) == answered.route
}

impl State {
    /// The operations that a plant's answer leaves to others.
    pub fn open_steps_of(&self, enquiry: &str, plant: &PlantId) -> &[u32] {
        self.answer_terms(enquiry, plant).map_or(&[], |terms| &terms.open_steps)
    }

    /// A plant's answer by itself, which may have steps without a plant or times.
    pub(super) fn own_answer(&self, enquiry: &Enquiry, asked: &AskedPlant) -> Option<WholeAnswer> {
        let order = asked.order.clone()?;
        let open = self.open_steps_of(&enquiry.id, &asked.plant);
        let makers = (0..order.route.len() as u32).map(|k| (!open.contains(&k)).then(|| asked.plant.clone()));

        Some(WholeAnswer { makers: makers.collect(), order })
    }

    /// Whether a plant's answer can be booked now, or is booked.
    pub fn answer_counts(&self, enquiry: &Enquiry, asked: &AskedPlant) -> bool {
        match asked.stage {
            EnquiryStage::Answered => {
                enquiry.is_open(self.now) && self.now < self.answer_valid_until(enquiry, &asked.plant)
            }
            stage => stage == EnquiryStage::Booked,
        }
    }

    /// The whole answers that begin at a plant, the best first.
    pub fn whole_answers(&self, enquiry: &Enquiry, first: &AskedPlant) -> Vec<WholeAnswer> {
        let Some(own) = self.own_answer(enquiry, first) else { return Vec::new() };
        if own.makers.iter().all(Option::is_some) {
            return vec![own];
        }

        let first_step = own.first_step();
        let others = enquiry.plants.iter().filter(|other| self.answer_counts(enquiry, other));
        let later = others.filter_map(|other| self.own_answer(enquiry, other));

        let mut all = vec![own];
        for other in later.filter(|other| other.first_step() > first_step) {
            let joined: Vec<_> = all.iter().filter_map(|answer| answer.joined(&other)).collect();
            all.extend(joined);
        }

        all.retain(WholeAnswer::is_complete);
        all.sort_by_cached_key(|answer| self.rank(enquiry, answer));
        all
    }

    fn rank(&self, enquiry: &Enquiry, answer: &WholeAnswer) -> Rank {
        let days_given = (enquiry.order.due - enquiry.asked_at) / DAY_S;
        let prices = answer.plants().into_iter().map(|plant| self.answered_fen_per_piece(&enquiry.id, plant));

        Rank {
            steps_by_use: answer.makers.iter().filter(|maker| maker.is_none()).count(),
            days_late: (i64::from(self.whole_lead_days(enquiry, answer)) - days_given).max(0),
            total_fen: prices.sum::<i64>() * enquiry.order.quantity + one_off_fen(&answer.order),
        }
    }

    /// The sum of an answer's lead times. A plant's counts each time that the pieces come to it.
    pub fn whole_lead_days(&self, enquiry: &Enquiry, answer: &WholeAnswer) -> u32 {
        let visits = answer.makers.chunk_by(|a, b| a == b).filter_map(|steps| steps[0].as_ref());
        visits.filter_map(|plant| self.answer_terms(&enquiry.id, plant)).map(|terms| terms.lead_days).sum()
    }

    /// The quantities for which all of an answer's plants hold their prices.
    pub fn whole_quantities(&self, enquiry: &Enquiry, answer: &WholeAnswer) -> RangeInclusive<i64> {
        let ranges = answer.plants().into_iter().map(|plant| self.answered_quantities(enquiry, plant));
        ranges.fold(0..=i64::MAX, |all, own| *all.start().max(own.start())..=*all.end().min(own.end()))
    }

    /// Until when all of them can be booked.
    pub fn whole_valid_until(&self, enquiry: &Enquiry, answer: &WholeAnswer) -> i64 {
        let ends = answer.plants().into_iter().map(|plant| self.answer_valid_until(enquiry, plant));
        ends.min().unwrap_or(0)
    }

    /// The answer that an order takes, unless it asks for other work or more pieces.
    pub(super) fn answer_in(&self, order: &Order) -> Option<WholeAnswer> {
        let booked = order.booked_answer()?;
        let enquiry = self.enquiry(&booked.enquiry)?;
        let first = enquiry.plants.iter().find(|asked| asked.plant == booked.plant)?;

        let mut answers =
            self.whole_answers(enquiry, first).into_iter().chain(self.own_answer(enquiry, first));
        answers.find(|answer| {
            order.quantity <= *self.whole_quantities(enquiry, answer).end()
                && is_same_work(&answer.order, order)
        })
    }

    /// The plant at which an operation must be booked, because its order books that plant's answer.
    /// Amendments follow the usual rules.
    pub fn answering_plant_of(&self, order: &Order, k: usize) -> Option<PlantId> {
        let first = self.answering_plant(order)?;
        self.answer_in(order).map_or(Some(first.clone()), |answer| answer.makers.get(k)?.clone())
    }

    pub(crate) fn shared_one_off_fen(&self, order: &Order, plant: &PlantId) -> Option<i64> {
        let booked = order.booked_answer()?;
        self.open_steps_of(&booked.enquiry, &booked.plant).first()?;

        let mut plants = self.enquiry(&booked.enquiry)?.plants.iter();
        let asked = plants.find(|asked| asked.plant == *plant && asked.stage == EnquiryStage::Booked);
        Some(asked.and_then(|asked| asked.order.as_deref()).map_or(0, one_off_fen))
    }
}
