//! Random plants, machines, offers and catalogues.

use super::*;

impl Run {
    pub(super) fn put_plant(&mut self, dice: &mut Dice) -> Option<Command> {
        let id = self.some_plant(dice);
        let known = Plant::clone(self.state.plants().get(&id)?);
        let expected_revision = dice.of(&[known.revision, known.revision, known.revision, 0]);
        let north_m = dice.of(&[known.north_m, 5_000, 90_000, i64::MAX]);
        Some(Command::PutPlant { plant: Plant { north_m, ..known }, expected_revision })
    }

    pub(super) fn put_machine(&mut self, dice: &mut Dice) -> Command {
        let id = if dice.one_in(4) { machine_id("m9") } else { self.some_machine(dice) };
        let Some(known) = self.state.stations().get(&id).map(|s| Machine::clone(&s.machine)) else {
            return Command::PutMachine { machine: self.machine(id.as_str(), dice), expected_revision: 0 };
        };
        let expected_revision = known.revision;
        let other = self.machine(id.as_str(), dice);
        let machine = match dice.below(5) {
            0 => Machine { changeovers: other.changeovers, setup_families: other.setup_families, ..known },
            1 => Machine { rate_fen_per_hour: known.rate_fen_per_hour * 2, ..known },
            2 => Machine { plant: other.plant, ..known },
            3 => Machine { changeover_default_s: other.changeover_default_s, ..known },
            _ => other,
        };
        Command::PutMachine { machine, expected_revision }
    }

    pub(super) fn machine(&self, id: &str, dice: &mut Dice) -> Machine {
        use MachineClass::*;
        let class = dice.of(&[Mill, Mill, Mill, FiveAxis, Lathe, Grinder, Cmm]);
        let families = dice.some_of(&["a", "b", "c", "d"]);
        let mut changeovers = Vec::new();
        for from in &families {
            for to in &families {
                if dice.one_in(2) {
                    // Longer than the way over a third family, now and then: no triangle inequality.
                    let seconds = dice.of(&[0, 10, 20, 60, 180]) * MINUTE;
                    changeovers.push(Changeover { from: from.clone(), to: to.clone(), seconds });
                }
            }
        }
        let plain = machine(id, self.some_plant(dice).as_str(), class);
        Machine {
            class,
            axes: dice.of(&[3, 5]),
            tolerance_um: dice.of(&[5, 20]),
            materials: dice.some_of(&["steel", "aluminium", "titanium"]),
            certificates: dice.some_of(&["iso-9001", "as-9100"]),
            changeover_default_s: dice.of(&[0, 30, 90]) * MINUTE,
            initial_family: if dice.one_in(2) { families.first().cloned() } else { None },
            setup_families: families,
            changeovers,
            speed_permille: dice.of(&[700, 1000, 1000, 1400]),
            rate_fen_per_hour: dice.of(&[0, 0, 20_000, 36_000, 50_001]),
            power: PowerModel { cutting_w: dice.of(&[2_000, 10_000, 50_000]), ..plain.power },
            ..plain
        }
    }

    pub(super) fn offer(&mut self, machine: &str, dice: &mut Dice) -> offer::Offer {
        self.given += 1;
        let id = if dice.one_in(20) { "o1".into() } else { format!("o{}", self.given) };
        let from = self.now - self.now.rem_euclid(HOUR) + dice.of(&[-5, 0, 3]) * HOUR;
        let mut lent = offer(&id, machine, &[(from, from + dice.of(&[9, 40, 300]) * HOUR)]);
        lent.notice_s = dice.of(&[0, 0, 0, 3 * HOUR]);
        if dice.one_in(2) {
            let weekdays = (1..=7).filter(|_| !dice.one_in(4)).chain([1]).collect();
            let (start_minute, end_minute) = dice.of(&[(0, 1440), (480, 960), (1320, 361), (540, 545)]);
            lent.shifts = vec![Shift { weekdays, start_minute, end_minute }];
            (lent.from, lent.until) = (from, from + dice.of(&[3, 14]) * DAY);
        }
        if dice.one_in(3) {
            let hole = from + dice.of(&[2, 8, 30]) * HOUR + dice.of(&[0, 30]);
            lent.except = vec![Window::new(hole, hole + dice.of(&[1, 90, 6000]))];
        }
        let single = lent.clone();
        if lent.expand("Europe/Berlin").is_err() {
            return single;
        }
        lent
    }

    /// A small catalogue in which the machines' materials are regrouped, renamed or missing.
    pub(super) fn put_catalogue(&self, dice: &mut Dice) -> Command {
        use millpool_alliance::catalogue::{Catalogue, Item};
        let item = |id: &str, alias: &str, group: &str| Item {
            id: id.into(),
            aliases: alias.split_terminator(',').map(str::to_owned).collect(),
            group: group.into(),
        };
        let materials = vec![
            item("steel", "", ""),
            item("aluminium", "", dice.of(&["", "steel"])),
            item(
                dice.of(&["titanium", "tc4"]),
                dice.of(&["titanium", "titanium", ""]),
                dice.of(&["", "aluminium"]),
            ),
        ];
        let classes = MachineClass::BUILT_IN.map(|class| item(class.name(), "", "")).to_vec();
        let revision = self.state.catalogue().revision;
        let catalogue = Catalogue {
            classes: classes.into(),
            materials: materials.into(),
            outside_steps: vec![].into(),
            revision,
        };
        Command::PutCatalogue {
            catalogue: catalogue.into(),
            expected_revision: dice.of(&[revision, revision, 3]),
        }
    }
}
