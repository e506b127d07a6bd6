//! The rules for fair outcomes.

mod causes;
mod claims;
mod deliveries;
mod fixed_prices;
mod lines;
mod migration;
mod money;
mod pieces;
mod play;
mod premiums;
mod profiles;
pub mod properties;
mod quality;
mod stopping;
mod supplies;

use super::shop::*;
use millpool_alliance::ledger::{Body, LedgerEntry};
use millpool_alliance::registry::{Machine, MachineClass};

const TERMS: CommercialTerms = CommercialTerms {
    fee_bp: 0,
    vat_bp: 0,
    cancellation_fee_bp: 2000,
    cancellation_window_s: 0,
    late_credit_bp_per_day: 200,
    late_credit_max_bp: 1000,
};

/// The shop under the fair rules. Member `a` also has the plant `annex`, at 130 an hour.
pub(super) fn fair(terms: CommercialTerms) -> Shop {
    let mut shop = Shop::with_terms(terms);
    shop.alliance.plant(plant("annex", "a"));
    let mill = Machine {
        rate_fen_per_hour: 13_000,
        changeover_default_s: 0,
        ..machine("annex", "annex", MachineClass::Mill)
    };
    shop.alliance.lend(mill, &[(MONDAY, MONDAY + 300 * DAY)]);
    shop
}

fn sent_by_buyer(order: Order) -> Order {
    with_options(
        order,
        OrderOptions { material_supply: Some(MaterialSupply::BuyerSends), ..Default::default() },
    )
}

/// Twenty pieces, due at once, whose operations start at these plants six hours apart from 14:00.
fn booked(edit: fn(Order) -> Order, plants: &[&str]) -> Shop {
    let mut shop = fair(TERMS);
    let seats: Vec<_> = plants.iter().zip(1..).map(|(plant, k)| (*plant, MONDAY + 6 * k * HOUR)).collect();
    shop.book(edit(Order { due: MONDAY + HOUR, ..shaft(plants.len()) }), &seats);
    shop
}

impl Shop {
    fn step(&mut self, name: &str, action: Action, subject: u32, count: Option<u32>) -> Result<(), Refusal> {
        let act = Act { text: "why".into(), count, ..Act::new(self.id, action, subject) };
        self.run(name, Command::act(act))
    }

    fn count(&mut self, name: &str, action: Action, subject: u32, pieces: u32) -> Result<(), Refusal> {
        self.act(name, action, subject, |act| act.pieces = pieces)
    }

    /// The latest transfer with this cargo.
    fn leg(&self, cargo: Cargo) -> u32 {
        self.t().transfers.iter().rfind(|leg| leg.cargo == cargo).expect("such a transfer").id
    }

    /// The unsent transfers that can leave, as sender, receiver and pieces.
    fn to_send(&self) -> Vec<String> {
        let (t, all) = (self.t(), self.legs());
        let open = t.transfers.iter().zip(all).filter(|(leg, _)| leg.sent_at == 0 && leg.ready_at != 0);
        open.map(|(_, shown)| shown.to_lowercase()).collect()
    }

    fn entries(&self) -> Vec<Arc<LedgerEntry>> {
        let records = self.alliance.state.ledger().tail().values();
        records
            .filter_map(|it| if let Body::Entry(entry) = &it.body { Some(entry.clone()) } else { None })
            .collect()
    }

    /// What a member has earned with the machine of its name.
    fn machine_income_fen(&self, name: &str) -> i64 {
        let entries = self.entries();
        let named = entries.iter().filter(|entry| entry.item.machine == Some(machine_id(name)));
        named.filter_map(|entry| entry.posting(&account(name))).map(|posting| -posting.amount_fen).sum()
    }

    fn lot(&self) -> u32 {
        self.t().lots[0].id
    }

    fn outcome_record(&self) -> Arc<OutcomeRecord> {
        self.alliance.state.outcome_record(self.id).unwrap().clone()
    }

    fn wait(&mut self, seconds: i64) {
        self.until(self.alliance.now + seconds);
    }

    /// Makes an operation from now on, in its planned hour.
    fn make_now(&mut self, name: &str, k: u32, pieces: u32) {
        self.report(name, started(&self.id, k)).unwrap();
        self.wait(HOUR);
        self.report(name, made(self.id, k, pieces, 0)).unwrap();
    }

    /// Books the first remake, and returns its lot.
    fn book_remake(&mut self, name: &str, layout: Layout) -> BookingId {
        self.run(name, Command::Arrange { change: Change::Remake { booking: self.id }, layout }).unwrap();
        self.id.with_lot(1)
    }

    /// Places a lot's operations again, from `first` on.
    fn repair(&mut self, lot: BookingId, first: u32, plants: &[&str]) {
        let from = self.alliance.now.max(self.alliance.booking(&lot).ready_at()) / HOUR * HOUR + 3 * HOUR;
        let seats = plants.iter().zip(0..);
        let moves = seats
            .map(|(plant, n)| move_to(&lot.to_string(), first + n, plant, from + i64::from(n) * 6 * HOUR));
        let (base_revision, figures) = (self.alliance.revision, Default::default());
        self.run(
            "op",
            Command::CommitPlan { kind: PlanKind::Repair, base_revision, moves: moves.collect(), figures },
        )
        .unwrap();
    }
}
