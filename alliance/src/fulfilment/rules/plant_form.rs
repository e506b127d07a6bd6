//! Storing a plant with its site, and what an incomplete one lacks.

use super::*;
use crate::capacity::registry::Plant;
use crate::fulfilment::reminders::{DraftPlant, SavePlant};

impl State {
    pub(crate) fn save_plant(&mut self, caller: &Caller, form: &SavePlant) -> Result<Reply, Refusal> {
        self.require(Feature::PlantForm, "the plant form")?;
        let (id, member) = (&form.plant.id, &form.plant.member);
        let old = self.plants().get(id).map(|old| (old.east_m, old.north_m));
        let (east_m, north_m) = old.unwrap_or_default();
        self.put_plant(caller, Plant { east_m, north_m, ..form.plant.clone() }, form.plant.revision)?;
        if old.is_none() {
            self.reminders.drafts.put(id.clone(), DraftPlant { plant: id.clone() });
        }
        let (account, site) =
            (Account::Member(member.clone()), Site { plant: Some(id.clone()), ..form.site.clone() });
        self.put_site(caller, &account, "site", &site, false)?;
        let known = self.companies().get(&account);
        let mut company = known.map_or_else(|| Company::new(account.clone()), |known| Company::clone(known));
        match company.sites.iter_mut().find(|known| known.plant == site.plant) {
            Some(known) => *known = site,
            None => company.sites.push(site),
        }
        company.revision = self.revision;
        self.fulfilment.companies.put(account, Arc::new(company));
        self.publish_drafts();
        Ok(Reply::Plant(self.plant(id)?.clone()))
    }

    /// Ends the drafts that are complete. A plant never becomes a draft again, because it may have work.
    pub(super) fn publish_drafts(&mut self) {
        let drafts = self.reminders.drafts.values().map(|draft| draft.plant.clone());
        for plant in drafts.filter(|plant| !self.is_draft(plant)).collect::<Vec<_>>() {
            self.reminders.drafts.take(&plant);
            (self.changes.plan, self.plan_revision) = (true, self.revision);
        }
    }

    /// Whether a plant gets no work until its site is complete.
    pub fn is_draft(&self, plant: &PlantId) -> bool {
        self.reminders.drafts.get(plant).is_some() && !self.missing_of_site(plant).is_empty()
    }

    /// Whether no plant is a draft or belongs to an inactive company.
    pub fn all_plants_take_work(&self) -> bool {
        self.all_are_active() && self.reminders.drafts.is_empty()
    }

    /// The fields that a plant's site lacks.
    pub fn missing_of_site(&self, id: &PlantId) -> Vec<&'static str> {
        let Some(plant) = self.plants().get(id) else { return Vec::new() };
        let empty = Site::default();
        let site = self.site(&Account::Member(plant.member.clone()), Some(id)).unwrap_or(&empty);
        let fields = [
            ("address", site.address.trim().is_empty()),
            ("contact_name", site.contact_name.trim().is_empty()),
            ("contact_phone", site.contact_phone.trim().is_empty()),
            ("position", site.position.is_none() && (plant.east_m, plant.north_m) == (0, 0)),
        ];
        fields.into_iter().filter_map(|(field, is_missing)| is_missing.then_some(field)).collect()
    }
}
