//! What the fulfilment rules mean for an operation's modes: excluded companies, offered jobs, reviews and material.

use super::Pool;
use crate::view::View;
use millpool_alliance::{Booking, Order, PlantId, Reason, Refusal};
use millpool_messages::msg;
use millpool_solver::Mode;

impl Pool {
    pub(crate) fn plant_of_mode(&self, mode: &Mode) -> &PlantId {
        &self.station(mode.machine).machine.plant
    }

    /// Restricts the modes of a new order's operation; refused if none is left.
    pub(super) fn restrict_new(
        &self,
        state: View<'_>,
        order: &Order,
        k: usize,
        modes: &mut Vec<Mode>,
    ) -> Result<(), Refusal> {
        if !state.all_plants_take_work() && !modes.is_empty() {
            modes.retain(|mode| state.plant_takes_new_work(self.plant_of_mode(mode)));
            if modes.is_empty() {
                let message = msg!(
                    "eligible-companies-inactive",
                    "the plants that can do operation {k} take no new work; contact the alliance's operator",
                    k
                );
                return Err(Refusal::new(Reason::NoCapacity, message));
            }
        }
        if let Some(options) = &order.options {
            if let Some(plant) = &state.answering_plant_of(order, k) {
                modes.retain(|mode| self.plant_of_mode(mode) == plant);
                if modes.is_empty() {
                    let message = msg!(
                        "enquiry-plant-unavailable",
                        "{plant} has no machine available for operation {k} now",
                        plant = state.plant_name(plant),
                        k
                    );
                    return Err(Refusal::new(Reason::NoCapacity, message));
                }
            }
            let holder = options.material_plant.as_ref().filter(|_| k == 0);
            modes.retain(|mode| {
                let plant = self.plant_of_mode(mode);
                state.order_admits(order, plant) && holder.is_none_or(|holder| holder == plant)
            });
            if modes.is_empty() {
                let message = match holder {
                    Some(plant) => msg!(
                        "eligible-not-at-material",
                        "{plant}, which has the material, cannot do the first operation or is excluded",
                        plant
                    ),
                    None => msg!(
                        "eligible-companies-excluded",
                        "only excluded companies can do operation {k}; allow more of them",
                        k
                    ),
                };
                return Err(Refusal {
                    field: "order.options".into(),
                    ..Refusal::new(Reason::InvalidField, message)
                });
            }
        }

        if let Some(due) = state.pieces_due(order, k) {
            modes.iter_mut().for_each(|mode| mode.earliest = mode.earliest.max(self.tick_from(due)));
        }

        for mode in modes {
            let station = self.station(mode.machine);
            let Some(reviewed) = state.review_ends(order, &station.machine) else { continue };
            let ready = if k == 0 { state.material_arrives(order, reviewed) } else { reviewed };
            // `within_notice` would look for gaps before a start that notice alone explains.
            mode.earliest = self.tick_from(ready).max(mode.earliest + i64::from(!station.notices.is_empty()));
        }
        Ok(())
    }

    /// Restricts the modes of a booked operation. A move `by_choice` is one that no disturbance forces.
    pub(super) fn restrict_booked(
        &self,
        state: View<'_>,
        lot: &Booking,
        k: usize,
        by_choice: bool,
        modes: &mut Vec<Mode>,
    ) {
        let (traveller, order, now) = (state.traveller(lot.id), &lot.order, state.now());
        if traveller.is_none()
            && order.options.is_none()
            && !state.chosen_supplies(lot).any()
            && !state.has_company_settings()
            && state.all_plants_take_work()
        {
            return;
        }
        let place = lot.steps[k].place.as_ref();
        let here = place.and_then(|place| self.index(&place.machine)).map(|m| &self.station(m).machine.plant);
        // Each plant would use material of its own.
        let is_supplied = k == 0 && state.chosen_supplies(lot).material;
        let material = match traveller {
            _ if k > 0 || is_supplied => None,
            Some(traveller) => state.location(traveller, lot).plant,
            None => order.options.as_ref().and_then(|options| options.material_plant.clone()),
        };
        let committed = state.committed_plant(lot.id, k as u32);
        let is_fixed = committed.is_some()
            || material.is_some()
            || here.is_some_and(|plant| order.preferred_plants().contains(plant))
            || order.options.as_ref().is_some_and(|options| options.fix_plants);
        modes.retain(|mode| {
            let plant = self.plant_of_mode(mode);
            here == Some(plant) || !(by_choice && is_fixed) && state.may_work(lot, k as u32, plant)
        });
        let on_the_road = traveller.and_then(|traveller| {
            traveller.route(lot.id).find(|leg| k == 0 && leg.sent_at != 0 && leg.received_at == 0)
        });
        let arrives = on_the_road.map_or(now, |leg| state.material_arrives(order, leg.sent_at));
        let job = traveller.and_then(|traveller| traveller.job_of(lot.id, k as u32));
        let pieces_due = state.pieces_due(order, k).filter(|_| by_choice && !lot.steps[k - 1].is_finished());

        for mode in modes {
            let machine = &self.station(mode.machine).machine;
            let reviewed = match job.filter(|job| job.was_offered && job.plant == machine.plant) {
                Some(job) if job.stage == millpool_alliance::fulfilment::JobStage::Offered => {
                    job.review_by.max(now)
                }
                Some(_) => now,
                None => state.review_ends(order, machine).unwrap_or(now),
            };
            let mut earliest = self.tick_from(if is_supplied {
                state.lot_supplied_from(lot, &machine.plant, reviewed)
            } else if k == 0 && material.is_none() {
                state
                    .material_arrives(order, reviewed)
                    .max(state.remake_from(lot, &machine.plant).unwrap_or(now))
            } else {
                reviewed
            });
            if let Some(from) = material.as_ref().and_then(|plant| self.plant(plant)) {
                let to = self.shop.machines[mode.machine].plant;
                earliest = earliest.max(self.tick_from(arrives)) + self.shop.transport[from][to];
                mode.cost += if by_choice { 0 } else { self.shop.transport_cost[from][to] };
            }
            if let Some(due) = pieces_due {
                earliest = earliest.max(self.tick_from(due));
            }
            match place {
                // The present plan stays feasible.
                Some(place) if here == Some(&machine.plant) => {
                    earliest = earliest.min(self.tick(place.start))
                }
                _ if job.is_some_and(|job| job.plant != machine.plant) => {
                    mode.cost += i64::from(state.fulfilment_rules().plant_change_fen)
                }
                _ => {}
            }
            mode.earliest = mode.earliest.max(earliest);
        }
    }
}
