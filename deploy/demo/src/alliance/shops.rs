//! The alliance as a visitor sees it: the same members, each equipped for its trade.

use super::lent::{self, ROUND_THE_CLOCK, TWO_SHIFTS, WITH_LUNCH, Week};
use super::{Alliance, Blueprint, COMPANIES, Hours, companies, fleet};
use millpool_proto::v1::MachineClass::{self, Cmm, FiveAxis, Grinder, Lathe, Mill};
use rand::{SeedableRng as _, rngs::StdRng};

/// The machines and shifts of each of the [`COMPANIES`].
const SHOPS: [(&str, &[MachineClass], Week); COMPANIES.len()] = [
    ("alder", &[Lathe, Lathe, Mill, Cmm], TWO_SHIFTS),
    ("aspen", &[Lathe, Mill, Grinder], WITH_LUNCH),
    ("beech", &[Lathe, Lathe, Mill], TWO_SHIFTS),
    ("birch", &[Mill, Grinder], WITH_LUNCH),
    ("camphor", &[Mill, FiveAxis, Grinder], TWO_SHIFTS),
    ("cedar", &[Mill, FiveAxis, FiveAxis], ROUND_THE_CLOCK),
    ("elm", &[Lathe, Lathe, Mill], WITH_LUNCH),
    ("fir", &[Lathe, Mill], WITH_LUNCH),
    ("ginkgo", &[Lathe, Mill], TWO_SHIFTS),
    ("hazel", &[Lathe, Mill], TWO_SHIFTS),
    ("juniper", &[Mill, Grinder], WITH_LUNCH),
    ("larch", &[Lathe, Lathe, Mill], ROUND_THE_CLOCK),
    ("linden", &[Cmm, Cmm], WITH_LUNCH),
    ("maple", &[Lathe, Lathe, Lathe, Mill, Mill, Mill], WITH_LUNCH),
    ("oak", &[Lathe, Mill], TWO_SHIFTS),
    ("pine", &[Lathe, Mill], WITH_LUNCH),
    ("plane", &[Lathe, Mill], WITH_LUNCH),
    ("rowan", &[Mill, FiveAxis], TWO_SHIFTS),
    ("spruce", &[Grinder, Grinder], TWO_SHIFTS),
    ("sumac", &[Mill, FiveAxis, FiveAxis], TWO_SHIFTS),
    ("walnut", &[Lathe, Lathe], TWO_SHIFTS),
    ("willow", &[Mill, FiveAxis, Cmm], WITH_LUNCH),
    ("yew", &[Lathe, FiveAxis], WITH_LUNCH),
];

impl Alliance {
    /// 60 machines in machine shops, whatever number the blueprint names. A shop's machines share their shifts.
    pub fn of_shops(blueprint: Blueprint) -> Self {
        let mut random = StdRng::seed_from_u64(blueprint.seed);
        let (members, plants) = companies(&mut random);

        let mut machines = Vec::new();
        let mut offers = Vec::new();
        let mut shifts = Hours::default();
        for (plant, (id, classes, week)) in plants.iter().zip(SHOPS) {
            assert_eq!(plant.id, id);
            for machine in fleet::of_shop(&mut random, plant, classes) {
                let (offer, hours) = lent::offer_of_week(&mut random, &blueprint, &machine.id, week);
                shifts.shift_s += hours.shift_s;
                shifts.own_s += hours.own_s;
                offers.push(offer);
                machines.push(machine);
            }
        }

        Self { blueprint, members, plants, machines, offers, shifts }
    }
}
