//! Libraries follow bookings, unless the buyer has saved the part.

use super::*;
use crate::orders::booking::{Booking, Status};
use crate::orders::details::Details;
use crate::orders::options::{MaterialSupply, OrderOptions};
use crate::orders::order::ROUTE_MAX;
use crate::parts::library::{Key, key};
use std::collections::BTreeSet;

/// Most parts of one buyer, and of the alliance.
const LIBRARY_MAX: usize = 5000;
const PARTS_MAX: usize = 100_000;
/// Most finished lots that a part remembers.
const LOTS_KEPT: usize = 5;

/// What stays the same when an order is repeated.
fn template(order: &Order) -> Order {
    let options = order.options.as_ref().map(|options| OrderOptions {
        material_supply: options.material_supply.filter(|supply| *supply == MaterialSupply::BuyerSends),
        handover: options.handover,
        excluded_members: options.excluded_members.clone(),
        allowed_members: options.allowed_members.clone(),
        programs: options.programs.clone(),
        ..OrderOptions::default()
    });
    Order {
        reference: String::new(),
        quantity: 0,
        release: 0,
        due: 0,
        deadline: None,
        budget_fen: None,
        route: stated_route(order),
        details: order
            .details
            .as_deref()
            .map(|details| Arc::new(Details { line: String::new(), ..details.clone() })),
        options: options.filter(|options| *options != OrderOptions::default()).map(Arc::new),
        ..order.clone()
    }
}

/// An order from a table often comes without the files. Other stock means that the known ones may be another part's.
fn keeping_files(mut order: Order, known: &Order) -> Order {
    let is_same_stock = known.size == order.size && known.material == order.material;
    if let Some(details) =
        order.details.as_mut().filter(|details| is_same_stock && details.drawings.is_empty())
    {
        Arc::make_mut(details).drawings = drawings(known).to_vec();
    }
    order
}

impl State {
    /// A buyer's parts, by number and revision.
    pub fn library<'a>(&'a self, buyer: &'a PrincipalId) -> impl Iterator<Item = &'a Arc<Part>> {
        self.parts
            .library
            .from(key(buyer, ("", "")))
            .map(|(_, part)| part)
            .take_while(move |part| part.buyer == *buyer)
    }

    /// The revisions of a part, lowest first.
    pub(crate) fn part_revisions<'a>(
        &'a self,
        buyer: &PrincipalId,
        number: &str,
    ) -> impl Iterator<Item = &'a Arc<Part>> + use<'a> {
        let first = key(buyer, (number, ""));
        let later = self.parts.library.from(first.clone());
        later.take_while(move |(other, _)| other.0 == first.0 && other.1 == first.1).map(|(_, part)| part)
    }

    /// A part's highest revision.
    pub fn latest_part(&self, buyer: &PrincipalId, number: &str) -> Option<&Arc<Part>> {
        self.part_revisions(buyer, number).next()?;
        self.parts.library.last_until((buyer.clone(), part_key(number), char::MAX.to_string()))
    }

    /// The part with this number and revision.
    pub fn library_part(&self, buyer: &PrincipalId, name: (&str, &str)) -> Option<&Arc<Part>> {
        self.parts.library.get(&key(buyer, name))
    }

    /// The plants of the part's last lot in which the buyer rejected nothing. A new revision takes those of the previous ones.
    pub fn makers_of(&self, buyer: &PrincipalId, name: (&str, &str)) -> Vec<PlantId> {
        const REVISIONS_SEARCHED: usize = 50;
        let is_good = |made: &&MadeLot| {
            made.pieces > 0
                && self
                    .traveller(made.lot)
                    .is_none_or(|t| t.rejections.iter().all(|rejection| rejection.lot != made.lot))
        };
        let own = self.library_part(buyer, name).and_then(|part| part.lots.iter().rfind(is_good));
        let others = self.part_revisions(buyer, name.0).take(REVISIONS_SEARCHED).flat_map(|part| &part.lots);
        let last = own.or_else(|| others.filter(is_good).max_by_key(|made| made.finished_at));
        last.iter().flat_map(|made| &made.plants).take(ROUTE_MAX).cloned().collect()
    }

    pub(super) fn save_part(&mut self, buyer: &PrincipalId, order: &Order) -> Result<(), Refusal> {
        let order = template(order);
        self.check_order(&Order { quantity: 1, due: self.now + 1, ..order.clone() })?;
        text("order.details.part", order.part_name().0.trim(), 1, 100)?;
        let lots = self.library_part(buyer, order.part_name()).map(|old| old.lots.clone());
        if lots.is_none() && !self.make_room_for_part(buyer) {
            let message = msg!(
                "library-full",
                "the part library is full with {count} saved parts; remove some first",
                count = self.parts.size_of(buyer)
            );
            return Err(Refusal::new(Reason::WrongStatus, message));
        }
        let (buyer, lots) = (buyer.clone(), lots.unwrap_or_default());
        self.parts.put_part(Arc::new(Part {
            buyer,
            order: Arc::new(order),
            follows: None,
            previous: None,
            updated_at: self.now,
            lots,
        }));
        Ok(())
    }

    pub(super) fn remove_part(
        &mut self,
        buyer: &PrincipalId,
        PartName { number, revision }: &PartName,
    ) -> Result<(), Refusal> {
        let removed = self.drop_part(&key(buyer, (number.as_str(), revision.as_str())));
        removed.map(drop).ok_or_else(|| Refusal::unknown("part", format!("{number} {revision}").trim()))
    }

    fn drop_part(&mut self, key: &Key) -> Option<Arc<Part>> {
        self.answers.last_prices.take(key);
        self.parts.take_part(key)
    }

    /// In a full library, drops the unsaved part that was ordered longest ago. Returns whether there is room.
    fn make_room_for_part(&mut self, buyer: &PrincipalId) -> bool {
        if self.parts.size_of(buyer) < LIBRARY_MAX && self.parts.library.len() < PARTS_MAX {
            return true;
        }
        let first = (buyer.clone(), BookingId::numbered(0), key(buyer, ("", "")));
        let oldest = self.parts.unsaved.range(first..).next().filter(|oldest| oldest.0 == *buyer).cloned();
        oldest.is_some_and(|(_, _, key)| self.drop_part(&key).is_some())
    }

    pub(super) fn update_library(&mut self) {
        let named = self
            .changes
            .bookings
            .values()
            .filter(|lot| !lot.order.part_name().0.trim().is_empty() && !lot.order.is_slot());
        for lot in named.cloned().collect::<Vec<_>>() {
            let was = self.bookings().was(&lot.id);
            let is_new_order = was.is_none_or(|was| was.status == Status::Held || was.order != lot.order);
            let was_completed = was.is_some_and(|was| was.status == Status::Completed);
            if is_new_order
                && lot.id == lot.id.whole()
                && matches!(lot.status, Status::Confirmed | Status::Completed)
            {
                self.note_part_ordered(&lot);
            }
            if lot.status == Status::Cancelled {
                self.note_part_cancelled(&lot);
            }
            if was_completed != (lot.status == Status::Completed) {
                self.note_part_made(&lot);
            }
        }
    }

    fn note_part_ordered(&mut self, lot: &Booking) {
        let old = self.library_part(&lot.buyer, lot.order.part_name()).cloned();
        let follows = match &old {
            Some(old) => old.follows.is_some_and(|last| last <= lot.id),
            None => self.make_room_for_part(&lot.buyer),
        };
        if !follows {
            return;
        }
        let mut order = template(&lot.order);
        if let Some(old) = old.as_ref().filter(|old| old.follows != Some(lot.id)) {
            order = keeping_files(order, &old.order);
        }
        self.parts.put_part(Arc::new(Part {
            buyer: lot.buyer.clone(),
            order: Arc::new(order),
            follows: Some(lot.id),
            previous: old
                .as_ref()
                .and_then(|old| old.follows.filter(|last| *last != lot.id).or(old.previous)),
            updated_at: self.now,
            lots: old.map(|old| old.lots.clone()).unwrap_or_default(),
        }));
    }

    /// A cancelled order may have been a mistake, so it stays only if nothing else is known of its part.
    fn note_part_cancelled(&mut self, lot: &Booking) {
        let name = lot.order.part_name();
        let Some(part) =
            self.library_part(&lot.buyer, name).filter(|part| part.follows == Some(lot.id)).cloned()
        else {
            return;
        };
        let previous = part.previous.and_then(|id| self.bookings().get(&id)).cloned();
        let is_valid = |other: &Arc<Booking>| {
            other.status != Status::Cancelled && key(&other.buyer, other.order.part_name()) == part.key()
        };
        if let Some(previous) = previous.filter(is_valid) {
            let order = Arc::new(keeping_files(template(&previous.order), &part.order));
            self.parts.put_part(Arc::new(Part {
                order,
                follows: Some(previous.id),
                previous: None,
                updated_at: self.now,
                ..Part::clone(&part)
            }));
        } else if part.previous.is_none()
            && part.lots.is_empty()
            && self.part_revisions(&lot.buyer, name.0).nth(1).is_some()
        {
            self.drop_part(&part.key());
        }
    }

    /// Records a completed lot, or drops one whose finish was withdrawn.
    fn note_part_made(&mut self, lot: &Booking) {
        let Some(part) = self.library_part(&lot.buyer, lot.order.part_name()) else { return };
        let mut part = Part::clone(part);
        part.lots.retain(|made| made.lot != lot.id);
        if lot.status == Status::Completed {
            let stations =
                lot.steps.iter().filter_map(|step| self.stations().get(&step.place.as_ref()?.machine));
            let plants: BTreeSet<PlantId> = stations.map(|station| station.machine.plant.clone()).collect();
            let pieces = lot.pieces_delivered() as u32;
            part.lots.push(MadeLot {
                lot: lot.id,
                plants: plants.into_iter().collect(),
                pieces,
                finished_at: self.now,
            });
        }
        part.lots.drain(..part.lots.len().saturating_sub(LOTS_KEPT));
        self.parts.put_part(Arc::new(part));
    }
}
