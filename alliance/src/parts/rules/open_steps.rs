//! Steps that a plant leaves to others. While one has no price, the pool keeps a plant asked about it.

use super::*;
use crate::capacity::registry::Machine;
use crate::orders::eligibility::eligible;

/// How many further plants are asked about a step at once.
const FURTHER_PLANTS: usize = 2;
/// Most plants in an enquiry, with those that the pool has asked.
const ALL_PLANTS_MAX: usize = 9;

/// A command's open steps, in ascending order.
pub(super) fn checked(work: &Order, stated: &StatedTerms) -> Result<Vec<u32>, Refusal> {
    let step_count = work.route.len() as u32;
    let open: Vec<u32> = (0..step_count).filter(|k| stated.open_steps.contains(k)).collect();
    let leaves_all = !open.is_empty() && open.len() == work.route.len();

    if open.len() != stated.open_steps.len() || leaves_all {
        let given: Vec<String> = stated.open_steps.iter().map(u32::to_string).collect();
        let accepted = msg!(
            "accepted-open-steps",
            "indexes of the route's operations, each once; keep at least one for your plant, or decline"
        );
        return Err(Refusal::of_field(Reason::InvalidField, "open_steps", given.join(", "), accepted));
    }

    if !open.is_empty() && stated.fen_per_piece == 0 {
        let accepted =
            msg!("accepted-partial-price", "a fixed price, because the answer leaves steps to other plants");
        return Err(Refusal::of_field(Reason::InvalidField, "fen_per_piece", 0, accepted));
    }
    Ok(open)
}

impl State {
    /// The machine with the lowest rate on which a plant can do an operation.
    pub fn cheapest_machine(
        &self,
        order: &Order,
        operation: &Operation,
        plant: &PlantId,
    ) -> Option<&Machine> {
        self.machines_with_time()
            .filter(|machine| machine.plant == *plant && eligible(order, operation, machine))
            .min_by_key(|machine| machine.rate_fen_per_hour)
    }

    /// The machines of other plants that may take an operation, the most suitable first.
    fn other_machines(&self, order: &Order, k: usize, plant: &PlantId) -> Vec<&Machine> {
        let holder = order.options.as_ref().and_then(|options| options.material_plant.as_ref());
        let may_take = |other: &PlantId| {
            other != plant
                && self.plant_takes_new_work(other)
                && self.order_admits(order, other)
                && (k > 0 || holder.is_none_or(|holder| holder == other))
        };

        let suitable = self.machines_with_time().filter(|machine| eligible(order, &order.route[k], machine));
        let mut machines: Vec<_> = suitable.filter(|machine| may_take(&machine.plant)).collect();
        machines.sort_by_cached_key(|machine| {
            (self.listed_supplies(order, k, &machine.plant).is_none(), machine.rate_fen_per_hour)
        });
        machines
    }

    /// Refuses an open step that no other plant can do.
    pub(super) fn check_open_steps(
        &self,
        order: &Order,
        open: &[u32],
        plant: &PlantId,
    ) -> Result<(), Refusal> {
        let Some(k) = open.iter().find(|k| self.other_machines(order, **k as usize, plant).is_empty()) else {
            return Ok(());
        };

        let accepted = msg!(
            "accepted-open-class",
            "an operation for which another plant has lent a suitable machine; otherwise enter it as an outside step"
        );
        let class = order.route[*k as usize].class.name();
        Err(Refusal::of_field(Reason::InvalidField, &format!("order.route[{k}].class_name"), class, accepted))
    }

    /// Whether a plant's answer is whole, or part of a whole one.
    pub fn is_in_whole_answer(&self, enquiry: &Enquiry, asked: &AskedPlant) -> bool {
        let firsts = enquiry.plants.iter().filter(|first| self.answer_counts(enquiry, first));
        let mut answers = firsts.flat_map(|first| self.whole_answers(enquiry, first));

        answers.any(|answer| answer.plants().contains(&&asked.plant))
    }

    /// The open steps of a plant's answer that keep it from being booked.
    pub fn awaited_steps(&self, enquiry: &Enquiry, asked: &AskedPlant) -> Vec<u32> {
        let open = self.open_steps_of(&enquiry.id, &asked.plant);
        let Some(own) = self.own_answer(enquiry, asked).filter(|_| !open.is_empty()) else {
            return Vec::new();
        };
        if !self.answer_counts(enquiry, asked) || self.is_in_whole_answer(enquiry, asked) {
            return Vec::new();
        }

        let partners: Vec<_> = self.counting_answers(enquiry).filter(|other| own.can_join(other)).collect();
        let is_awaited = |k: usize| {
            !is_timed(&own.order.route[k]) && partners.iter().all(|other| other.makers[k].is_none())
        };

        open.iter().copied().filter(|k| is_awaited(*k as usize)).collect()
    }

    fn counting_answers<'a>(&'a self, enquiry: &'a Enquiry) -> impl Iterator<Item = WholeAnswer> + 'a {
        let counting = enquiry.plants.iter().filter(|asked| self.answer_counts(enquiry, asked));
        counting.filter_map(|asked| self.own_answer(enquiry, asked))
    }

    /// Refuses a partial answer that disagrees with another plant's about an outside step.
    pub(super) fn check_outside_steps(&self, enquiry: &Enquiry, asked: &AskedPlant) -> Result<(), Refusal> {
        let Some(own) = self.own_answer(enquiry, asked) else { return Ok(()) };
        let mut others = self.counting_answers(enquiry).filter(|other| own.is_other_part_of(other));
        let Some(k) = others.find_map(|other| own.missing_outside_step(&other)) else { return Ok(()) };

        let accepted = msg!(
            "accepted-shared-outside-step",
            "the outside steps of the suggested route, which another plant has answered for; ask the buyer if they are wrong"
        );
        let field = format!("order.route[{k}].outside_step");
        Err(Refusal::of_field(Reason::InvalidField, &field, &own.order.route[k].outside_step, accepted))
    }

    /// Asks further plants about each awaited step that none of the waiting plants can do.
    pub(super) fn ask_about_open_steps(&mut self, enquiry: &mut Enquiry) {
        for index in 0..enquiry.plants.len() {
            for k in self.awaited_steps(enquiry, &enquiry.plants[index]) {
                for further in self.further_plants(enquiry, &enquiry.plants[index], k as usize) {
                    enquiry.plants.push(further.clone());
                    self.restart_answer_time(enquiry, &further.plant);
                    self.alert_of_question(enquiry, &further);
                }
            }
        }
    }

    fn further_plants(&self, enquiry: &Enquiry, partial: &AskedPlant, k: usize) -> Vec<AskedPlant> {
        let Some(order) = &partial.order else { return Vec::new() };
        let mut further: Vec<AskedPlant> = Vec::new();

        for machine in self.other_machines(order, k, &partial.plant) {
            let known = enquiry.plants.iter().find(|asked| asked.plant == machine.plant);
            if known.is_some_and(|asked| asked.stage == EnquiryStage::Asked) {
                return Vec::new();
            }

            let is_new = known.is_none() && further.iter().all(|asked| asked.plant != machine.plant);
            let member = self.plants().get(&machine.plant).map(|plant| &plant.member);
            if let Some(member) = member.filter(|member| is_new && self.buyer_admits(&enquiry.buyer, member))
            {
                further.push(AskedPlant::new(machine.plant.clone(), member.clone()));
            }
        }

        further.truncate(FURTHER_PLANTS.min(ALL_PLANTS_MAX.saturating_sub(enquiry.plants.len())));
        further
    }

    /// Gives a plant its full time to answer from now on.
    pub(super) fn restart_answer_time(&self, enquiry: &mut Enquiry, plant: &PlantId) {
        enquiry.answer_by = enquiry.answer_by.max(self.answer_by(Some(plant)));
        enquiry.next_timeout = enquiry.answer_by;
    }
}
