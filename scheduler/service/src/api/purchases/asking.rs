//! Sending rows to plants. Each quantity of a row becomes an enquiry. A repeat finds those that are open, and adds none.

use super::rows::{self, Row};
use crate::api::background::detached;
use crate::api::enquiry_view::ID_PREFIX;
use crate::api::parts::enquiries::{ranked, read_question};
use crate::api::quotations::purchase::Purchase;
use crate::api::quotations::{header, row_enquiries, stored};
use crate::api::status::{failure, refused};
use crate::api::{Core, order};
use crate::planner::Failure;
use crate::wire::Mapped;
use millpool_alliance::command::Caller;
use millpool_alliance::encoding::checksum;
use millpool_alliance::parts::{EnquiryStage, NewEnquiry, PLANTS_MAX, PartCommand};
use millpool_alliance::registry::MachineClass;
use millpool_alliance::{Command, Order, PlantId, Reason, Refusal, State};
use millpool_messages::msg;
use millpool_proto::v1;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;
use tonic::Status;

/// A row to send.
struct Question<'a> {
    row: &'a Row<'a>,
    /// The plants that the buyer has named.
    named: Vec<String>,
    eligible: Vec<v1::EligiblePlant>,
    refusal: Option<Refusal>,
}

/// What speaks against asking a plant, the weightiest first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Doubts {
    lacks_machine: bool,
    lacks_supplies: bool,
    was_silent: bool,
}

pub(in crate::api) async fn ask(
    core: Core,
    caller: Caller,
    request: v1::AskPlantsRequest,
) -> Result<v1::AskPlantsResponse, Status> {
    let lock = stored::lock(&core, &caller).await?;
    detached(async move {
        let _lock = lock;
        let rows = ask_locked(&core, &caller, &request).await?;
        let purchase = rows::shown(&rows::current(&core), &caller, &request.id)?;
        Ok(v1::AskPlantsResponse { header: header(&core), rows, purchase: Some(purchase) })
    })
    .await?
}

async fn ask_locked(
    core: &Core,
    buyer: &Caller,
    request: &v1::AskPlantsRequest,
) -> Result<Vec<v1::RowPlants>, Status> {
    let state = rows::current(core);
    let purchase = Purchase::load(&state, buyer, &request.id)?;
    let rows = Row::all(&state, &purchase);

    let mut questions = read_questions(&rows, &request.rows).map_err(|refusal| refused(&refusal))?;
    for question in &mut questions {
        question.find_plants(core, &state, buyer);
    }
    let coverage = coverage(&questions);

    let mut results = Vec::new();
    for mut question in questions {
        let plant_ids = question.choose_plants(&coverage);
        if plant_ids.is_empty() {
            question.refusal.get_or_insert_with(no_plant_left);
        }
        if !request.preview && question.refusal.is_none() {
            question.refusal = question.send(core, buyer, &plant_ids).await?;
        }

        let refusal = question.refusal.as_ref().map(order::shown_refusal);
        results.push(v1::RowPlants {
            row_id: question.row.saved.id,
            eligible: question.eligible,
            plant_ids,
            refusal,
        });
    }
    Ok(results)
}

fn no_plant_left() -> Refusal {
    let message = msg!(
        "purchase-no-plant-left",
        "every plant that has a machine for this part has declined it, or none has one; name the part's steps, or choose a plant yourself"
    );
    Refusal::new(Reason::NoEligibleMachine, message)
}

fn read_questions<'a>(rows: &'a [Row<'a>], asked: &[v1::RowQuestion]) -> Result<Vec<Question<'a>>, Refusal> {
    let open = || rows.iter().filter(|row| row.saved.booking.is_none());
    let question = |row, named| Question { row, named, eligible: Vec::new(), refusal: None };
    if asked.is_empty() {
        let untimed = open().filter(|row| !row.has_times() && !unasked_quantities(row).is_empty());
        return Ok(untimed.map(|row| question(row, Vec::new())).collect());
    }

    let mut questions = Vec::new();
    for (index, v1::RowQuestion { row_id, plant_ids }) in asked.iter().enumerate() {
        let is_repeated = asked[..index].iter().any(|other| other.row_id == *row_id);
        let Some(row) = open().find(|row| row.saved.id == *row_id && !is_repeated) else {
            let accepted =
                msg!("accepted-purchase-row", "a row of this purchase that is not booked, each once");
            return Err(Refusal::of_field(
                Reason::InvalidField,
                &format!("rows[{index}].row_id"),
                row_id,
                accepted,
            ));
        };
        questions.push(question(row, plant_ids.clone()));
    }
    Ok(questions)
}

fn unasked_quantities(row: &Row<'_>) -> Vec<u32> {
    let all = row_enquiries::quantities(row.saved).into_iter();
    all.filter(|quantity| row.active_plants(*quantity).next().is_none()).collect()
}

/// How many rows each plant suits. Fewer plants mean fewer deliveries.
fn coverage(questions: &[Question<'_>]) -> BTreeMap<String, usize> {
    let mut counts = BTreeMap::new();
    for plant in questions.iter().flat_map(Question::suitable) {
        *counts.entry(plant.plant_id.clone()).or_default() += 1;
    }
    counts
}

/// Whether a plant has a machine for each step, or else for the blank's shape, or else any that cuts.
fn can_cut(order: &v1::Order, plant: &v1::EligiblePlant) -> bool {
    let is_described = !order.route.is_empty() || order.size.is_some_and(|size| size.x_mm > 0);

    match is_described {
        true => plant.lacking_class_ids.is_empty(),
        false => cuts_from_solid(plant),
    }
}

fn cuts_from_solid(plant: &v1::EligiblePlant) -> bool {
    let classes =
        [MachineClass::Mill.name(), MachineClass::FiveAxis.name(), MachineClass::Lathe.name(), "turn-mill"];
    plant.class_ids.iter().any(|id| classes.contains(&id.as_str()))
}

/// Answers each row without times by its part's last price, if that holds. No plant is troubled.
pub(super) async fn repeat_last_prices(core: &Core, buyer: &Caller, id: &str) -> Result<(), Status> {
    let state = rows::current(core);
    let purchase = Purchase::load(&state, buyer, id)?;

    for row in Row::all(&state, &purchase).iter().filter(|row| row.enquiries.is_empty() && !row.has_times()) {
        let Some(order) = row.last_price().and_then(|_| asked_order(core, buyer, row).ok()) else { continue };
        let plants = state.repeating_plants(&buyer.id, &order);

        // A row that is refused is left for the buyer to ask about.
        if !plants.is_empty() && open(core, buyer, new_enquiry(core, buyer, order, plants)).await?.is_none() {
            for outdated in &row.outdated {
                row_enquiries::close(core, buyer, outdated).await?;
            }
        }
    }
    Ok(())
}

fn asked_order(core: &Core, buyer: &Caller, row: &Row<'_>) -> Result<Order, Refusal> {
    let mut asked = as_finished_part(row.order.clone());
    asked.details.get_or_insert_default().line.clone_from(&row.key);
    read_question(core, buyer, Some(asked))
}

fn new_enquiry(core: &Core, buyer: &Caller, order: Order, plants: Vec<PlantId>) -> NewEnquiry {
    let order = Arc::new(order);
    let hash = checksum(&(checksum(&(&buyer.id, &order)), core.consensus.revision()));

    NewEnquiry { id: format!("{ID_PREFIX}{:08x}", hash >> 32), order, plants }
}

/// Returns the refusal, if any.
async fn open(core: &Core, buyer: &Caller, enquiry: NewEnquiry) -> Result<Option<Refusal>, Status> {
    if let Some(missing) = core.missing_drawing(&buyer.id, &enquiry.order).await? {
        return Ok(Some(missing));
    }

    let command = Command::Parts(Box::new(PartCommand::Ask(enquiry)));
    match core.planner.execute(buyer.clone(), None, command).await {
        Ok(_) => Ok(None),
        Err(Failure::Refused(refusal)) => Ok(Some(refusal)),
        Err(other) => Err(failure(other)),
    }
}

/// A buyer that leaves the material to the plant also gets the outside steps that the plant adds within the price.
fn as_finished_part(mut order: v1::Order) -> v1::Order {
    let has_own_steps = row_enquiries::has_outside_steps(&order);
    if let Some(supplies) = &mut order.supplies {
        supplies.outside_steps |= supplies.material && !has_own_steps;
    }
    order
}

impl Question<'_> {
    fn find_plants(&mut self, core: &Core, state: &State, buyer: &Caller) {
        let found = read_question(core, buyer, Some(self.row.order.clone()))
            .and_then(|order| ranked(state, buyer, &order));

        match found {
            Ok(plants) if plants.is_empty() => self.refusal = Some(State::no_plant_to_ask()),
            Ok(plants) => self.eligible = plants,
            Err(refusal) => self.refusal = Some(refusal),
        }

        for plant in &mut self.eligible {
            let stage = self.row.last_stage_of(&plant.plant_id);
            plant.has_declined = stage == Some(EnquiryStage::Declined);
            plant.was_silent = stage == Some(EnquiryStage::Unanswered);
        }
    }

    fn doubts(&self, plant: &v1::EligiblePlant) -> Doubts {
        Doubts {
            lacks_machine: !plant.has_made_part && !can_cut(&self.row.order, plant),
            lacks_supplies: !plant.has_made_part && plant.unlisted.is_some(),
            was_silent: plant.was_silent,
        }
    }

    /// The plants of the part's last price, unless one of them cannot be asked or has not responded.
    fn last_makers(&self) -> Option<Vec<String>> {
        let makers = self.row.last_price()?.plant_ids;
        let may_answer = |id: &String| {
            self.eligible
                .iter()
                .any(|plant| plant.plant_id == *id && !plant.has_declined && !plant.was_silent)
        };

        (makers.len() <= PLANTS_MAX && makers.iter().all(may_answer)).then_some(makers)
    }

    /// Whether a plant has a machine for a step of the row's route, or else of a route that a plant
    /// has stated, or else for cutting a blank.
    fn can_do_step(&self, plant: &v1::EligiblePlant) -> bool {
        // With a route, only such plants are eligible.
        if plant.has_made_part || !self.row.order.route.is_empty() {
            return true;
        }

        let asked = self.row.enquiries.iter().chain(&self.row.run_out).flat_map(|enquiry| &enquiry.plants);
        let answers = asked.filter_map(|asked| asked.order.as_ref());
        let needed: Vec<_> = answers.flat_map(|order| &order.route).map(|step| step.class).collect();

        match needed.is_empty() {
            true => cuts_from_solid(plant),
            false => needed.iter().any(|class| plant.class_ids.iter().any(|id| id == class.name())),
        }
    }

    /// Of the plants that can do a step and have not declined, those with the fewest doubts.
    fn suitable(&self) -> Vec<&v1::EligiblePlant> {
        let mut plants: Vec<_> =
            self.eligible.iter().filter(|plant| !plant.has_declined && self.can_do_step(plant)).collect();

        let least = plants.iter().map(|plant| self.doubts(plant)).min();
        plants.retain(|plant| Some(self.doubts(plant)) == least);
        plants
    }

    /// The named plants, or else the preselected ones. A further quantity goes to the plants that have the others.
    fn choose_plants(&self, coverage: &BTreeMap<String, usize>) -> Vec<String> {
        if !self.named.is_empty() {
            return self.named.clone();
        }
        if let Some(makers) = self.last_makers() {
            return makers;
        }

        let earlier = self
            .row
            .enquiries
            .iter()
            .chain(&self.row.outdated)
            .chain(&self.row.run_out)
            .flat_map(|enquiry| &enquiry.plants);
        let knows_part = |plant: &v1::EligiblePlant| {
            plant.has_made_part
                || earlier.clone().any(|it| it.plant.as_str() == plant.plant_id && it.takes_part())
        };

        let mut plants = self.suitable();
        plants.sort_by_key(|plant| Reverse((knows_part(plant), coverage.get(&plant.plant_id))));
        plants.into_iter().take(PLANTS_MAX).map(|plant| plant.plant_id.clone()).collect()
    }

    /// Returns the row's refusal, if any.
    async fn send(
        &self,
        core: &Core,
        buyer: &Caller,
        plant_ids: &[String],
    ) -> Result<Option<Refusal>, Status> {
        let enquiries = match self.new_enquiries(core, buyer, plant_ids) {
            Ok(enquiries) => enquiries,
            Err(refusal) => return Ok(Some(refusal)),
        };

        for enquiry in enquiries {
            if let Some(refusal) = open(core, buyer, enquiry).await? {
                return Ok(Some(refusal));
            }
        }

        let ended = self
            .row
            .enquiries
            .iter()
            .filter(|it| !it.plants.iter().any(|asked| self.row.is_active(it, asked)));
        let replaced: Vec<_> = ended.chain(&self.row.outdated).collect();
        for enquiry in replaced {
            row_enquiries::close(core, buyer, enquiry).await?;
        }
        Ok(None)
    }

    fn new_enquiries(
        &self,
        core: &Core,
        buyer: &Caller,
        plant_ids: &[String],
    ) -> Result<Vec<NewEnquiry>, Refusal> {
        let chosen: Vec<PlantId> = Mapped::read(plant_ids.to_vec())?;
        let order = asked_order(core, buyer, self.row)?;
        order::check_contact(&order)?;

        let quantities = if self.named.is_empty() {
            unasked_quantities(self.row)
        } else {
            Vec::from_iter(row_enquiries::quantities(self.row.saved))
        };

        let mut enquiries = Vec::new();
        for quantity in quantities {
            let mut plants = chosen.clone();
            plants.retain(|plant| self.row.active_plants(quantity).all(|asked| asked.plant != *plant));

            let order = Order { quantity: quantity.into(), ..order.clone() };
            enquiries.push(new_enquiry(core, buyer, order, plants));
        }

        enquiries.retain(|enquiry| !enquiry.plants.is_empty());
        Ok(enquiries)
    }
}
