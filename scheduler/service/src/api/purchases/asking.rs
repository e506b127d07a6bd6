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
use millpool_alliance::parts::{NewEnquiry, PLANTS_MAX, PartCommand};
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
    gave_no_answer: bool,
    lacks_machine: bool,
    lacks_supplies: bool,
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

/// Whether a plant has a machine for a blank's shape. A round blank may be turned or milled.
fn can_cut(order: &v1::Order, plant: &v1::EligiblePlant) -> bool {
    let has = |class: MachineClass| plant.class_ids.iter().any(|id| id == class.name());
    let is_round = order.details.as_ref().is_some_and(|details| details.diameter_mm > 0);
    let is_block = !is_round && order.size.is_some_and(|size| size.x_mm > 0);

    !order.route.is_empty()
        || has(MachineClass::Mill)
        || has(MachineClass::FiveAxis)
        || (!is_block && has(MachineClass::Lathe))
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
    }

    fn doubts(&self, plant: &v1::EligiblePlant) -> Doubts {
        let mut asked = self.row.enquiries.iter().flat_map(|enquiry| &enquiry.plants);

        Doubts {
            gave_no_answer: asked.any(|it| it.plant.as_str() == plant.plant_id && !it.takes_part()),
            lacks_machine: !plant.has_made_part && !can_cut(&self.row.order, plant),
            lacks_supplies: !plant.has_made_part && plant.unlisted.is_some(),
        }
    }

    /// The eligible plants with the fewest doubts.
    fn suitable(&self) -> Vec<&v1::EligiblePlant> {
        let least = self.eligible.iter().map(|plant| self.doubts(plant)).min();
        self.eligible.iter().filter(|plant| Some(self.doubts(plant)) == least).collect()
    }

    /// The named plants, or else the preselected ones. A further quantity goes to the plants that have the others.
    fn choose_plants(&self, coverage: &BTreeMap<String, usize>) -> Vec<String> {
        if !self.named.is_empty() {
            return self.named.clone();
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
            if let Some(missing) = core.missing_drawing(&buyer.id, &enquiry.order).await? {
                return Ok(Some(missing));
            }
            let command = Command::Parts(Box::new(PartCommand::Ask(enquiry)));
            match core.planner.execute(buyer.clone(), None, command).await {
                Ok(_) => {}
                Err(Failure::Refused(refusal)) => return Ok(Some(refusal)),
                Err(other) => return Err(failure(other)),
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
        let mut asked = as_finished_part(self.row.order.clone());
        asked.details.get_or_insert_default().line.clone_from(&self.row.key);
        let order = read_question(core, buyer, Some(asked))?;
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

            let order = Arc::new(Order { quantity: quantity.into(), ..order.clone() });
            let hash = checksum(&(checksum(&(&buyer.id, &order)), core.consensus.revision()));
            enquiries.push(NewEnquiry { id: format!("{ID_PREFIX}{:08x}", hash >> 32), order, plants });
        }

        enquiries.retain(|enquiry| !enquiry.plants.is_empty());
        Ok(enquiries)
    }
}
