//! What planning may read of the state.
//!
//! Searches take a [`View`], and try moves on a [`Scratch`] copy. Neither gives the [`State`] back, so the list below is all that
//! they depend on. Public functions take a `&State`, and only wrap it or pass it on. The test `planner_view` in
//! `testing/api-lint` checks this, and lists the modules that hold the whole state.

use millpool_alliance::MemberId;
use millpool_alliance::command::Changes;
use millpool_alliance::forecast::Forecast;
use millpool_alliance::fulfilment::{Rules, Stop, Traveller};
use millpool_alliance::learning::bid_prices::BidPrices;
use millpool_alliance::learning::indication::ShortTimes;
use millpool_alliance::learning::{MeasuredTimes, Series, SeriesKind};
use millpool_alliance::line::Station;
use millpool_alliance::overtime::{Call, Claim, Period};
use millpool_alliance::own::{Edit, Held, OwnChange, OwnPlan};
use millpool_alliance::price::{Carbon, Price, Trip};
use millpool_alliance::registry::{Machine, Plant, Policy};
use millpool_alliance::supplies::{PricedSupplies, Supplies};
use millpool_alliance::table::Table;
use millpool_alliance::{
    Booking, BookingId, Caller, Command, Entry, MachineId, Move, Obstacle, Operation, Order, Outcome, Place,
    PlanFigures, PlanKind, PlantId, PrincipalId, Refusal, State, Step, Terms,
};
use std::collections::BTreeSet;
use std::sync::Arc;

/// A reference to the state that offers only the queries of planning.
#[derive(Clone, Copy)]
pub(crate) struct View<'a>(&'a State);

/// A copy of the state at another time, or after a trial entry.
#[derive(Clone)]
pub(crate) struct Scratch(State);

/// Forwards each query to the state's method of the same name.
macro_rules! queries {
    ($(fn $name:ident($($argument:ident: $kind:ty),*) -> $result:ty;)*) => {$(
        #[inline]
        pub(crate) fn $name(self, $($argument: $kind),*) -> $result {
            self.0.$name($($argument),*)
        }
    )*};
}

impl<'a> View<'a> {
    pub(crate) fn of(state: &'a State) -> Self {
        View(state)
    }

    queries! {
        // The log.
        fn now() -> i64;
        fn revision() -> u64;
        fn plan_revision() -> u64;

        // Capacity.
        fn policy() -> &'a Policy;
        fn plants() -> &'a Table<PlantId, Arc<Plant>>;
        fn plant_name(plant: &PlantId) -> String;
        fn all_plants_take_work() -> bool;
        fn plant_takes_new_work(plant: &PlantId) -> bool;
        fn stations() -> &'a Table<MachineId, Arc<Station>>;
        fn first_start(station: &Station) -> i64;
        fn earliest_start(station: &Station) -> i64;
        fn frozen_until(station: &Station) -> i64;
        fn trip(from: &MachineId, to: &MachineId) -> Trip;

        // Orders and prices.
        fn bookings() -> &'a Table<BookingId, Arc<Booking>>;
        fn open_bookings() -> impl Iterator<Item = &'a Arc<Booking>>;
        fn unplaced_lots() -> Vec<BookingId>;
        fn lots(id: &BookingId) -> Vec<Arc<Booking>>;
        fn check_order(order: &Order) -> Result<(), Refusal>;
        fn obstacles(order: &Order, operation: usize) -> Vec<Obstacle>;
        fn price(order: &Order, machines: &[MachineId]) -> Result<(Price, Carbon), Refusal>;
        fn price_as_placed(lot: &Booking) -> Option<i64>;
        fn cost_of(lot: &Booking, first: usize) -> i64;

        // Forecasts and learned times.
        fn service_level_bp() -> Option<u32>;
        fn forecast_spread_permille() -> i64;
        fn forecast(lots: &[Arc<Booking>]) -> Option<Forecast>;
        fn forecast_order(order: &Order, places: &[Place]) -> Forecast;
        fn confidence_bp(lots: &[Arc<Booking>], by: i64) -> u32;
        fn harm_bp(places: &[Place], own: Option<BookingId>) -> u32;
        fn promise_for(order: &Order, terms: &Terms, forecast: &Forecast) -> i64;
        fn time_series(kind: SeriesKind, owner: &str) -> Option<&'a Series>;
        fn measured_times(buyer: &PrincipalId, part: &str, k: usize, stated: &Operation) -> Option<MeasuredTimes>;
        fn bid_prices() -> Option<&'a BidPrices>;
        fn bid_price_fen(machine: &MachineId) -> i64;

        // Overtime.
        fn has_overtime() -> bool;
        fn available_overtime(station: &Station, until: i64) -> Vec<Period>;
        fn overtime_for(used: &Claim) -> Option<Period>;
        fn overtime_calls(machine: &MachineId, after: i64) -> Vec<&'a Call>;
        fn overtime_of(lot: BookingId) -> &'a [Call];
        fn agreed_overtime_fen(lot: BookingId) -> i64;
        fn spare_overtime_fen(lot: BookingId) -> i64;
        fn rescue_budget_fen(lot: &Booking) -> Option<i64>;

        // Plants' own orders.
        fn own_plan(member: &MemberId) -> Option<OwnPlan<'a>>;
        fn own_line(station: &Station) -> Option<&'a Arc<[Held]>>;
        fn own_cut() -> i64;
        fn own_edit(member: &MemberId, change: OwnChange) -> Result<Edit, Refusal>;
        fn check_pins(edit: &Edit) -> Result<(), Refusal>;

        // Offline plants and stranded work.
        fn silences() -> &'a Table<PlantId, i64>;
        fn silent_since(step: &Step) -> Option<i64>;
        fn is_listed_in_silence(lot: &Booking, step: &Step) -> bool;
        fn stranded_by(lot: &Booking, step: &Step) -> Option<&'a str>;

        // Agreements between buyers and plants.
        fn fulfilment_rules() -> &'a Rules;
        fn traveller(lot: BookingId) -> Option<&'a Arc<Traveller>>;
        fn remake_from(lot: &Booking, plant: &PlantId) -> Option<i64>;
        fn location(traveller: &Traveller, lot: &Booking) -> Stop;
        fn answering_plant_of(order: &Order, k: usize) -> Option<PlantId>;
        fn earliest_promise(order: &Order) -> Option<i64>;
        fn pieces_due(order: &Order, k: usize) -> Option<i64>;
        fn order_admits(order: &Order, plant: &PlantId) -> bool;
        fn may_work(lot: &Booking, operation: u32, plant: &PlantId) -> bool;
        fn committed_plant(lot: BookingId, operation: u32) -> Option<&'a PlantId>;
        fn actual_wait_s(lot: &Booking, k: usize) -> i64;
        fn ready_from(lot: &Booking, operation: u32) -> Option<i64>;
        fn billed_machine(lot: BookingId, operation: u32) -> Option<&'a MachineId>;
        fn on_the_road_until(lot: BookingId, operation: u32) -> Option<i64>;
        fn agreed_start(lot: &Booking, operation: u32) -> Option<i64>;
        fn is_ready(lot: &Booking, operation: u32) -> bool;
        fn review_ends(order: &Order, machine: &Machine) -> Option<i64>;
        // An order's typed times, if they are far below what its blank suggests.
        fn short_times(buyer: &PrincipalId, order: &Order) -> Option<ShortTimes>;
        fn material_arrives(order: &Order, from: i64) -> i64;
        fn handed_over_at(order: &Order, lot: Option<BookingId>, ready_at: i64) -> i64;
        fn late_s(lot: &Booking, now: i64) -> i64;
        fn ready_by(order: &Order, lot: Option<BookingId>, by: i64) -> i64;
        fn delivery_saving_fen(lot: &Booking) -> i64;
        fn listed_supplies(order: &Order, k: usize, plant: &PlantId) -> Option<PricedSupplies>;
        fn offered_fen_per_piece(order: &Order, k: usize, plant: &PlantId) -> Option<i64>;
        fn supplies_fen_at(lot: &Booking, k: usize, plant: &PlantId) -> Option<i64>;
        fn unsupplied(order: &Order, k: usize, plants: BTreeSet<&PlantId>) -> Refusal;
        fn supplied_from(order: &Order, plant: &PlantId, from: i64) -> i64;
        fn lot_supplied_from(lot: &Booking, plant: &PlantId, from: i64) -> i64;
        fn outlay_fen(lot: &Booking, operation: u32) -> i64;
        fn is_held_up_by_buyer(lot: &Booking) -> bool;
        fn stand_in_budget_fen(lot: &Booking) -> Option<i64>;
        fn sub_lots_max(lot: &Booking) -> i64;
        fn chosen_supplies(lot: &Booking) -> Supplies;
        fn stand_in_excess_fen(lot: &Booking, moves: &[Move]) -> i64;
    }

    /// Whether any company has settings of its own, which may exclude plants.
    pub(crate) fn has_company_settings(self) -> bool {
        !self.0.companies().is_empty()
    }

    /// Whether any member plans own work.
    pub(crate) fn has_own_work(self) -> bool {
        !self.0.own_plans().is_empty()
    }

    /// Those members.
    pub(crate) fn own_members(self) -> impl Iterator<Item = &'a MemberId> {
        self.0.own_plans().values().map(|plan| &plan.member)
    }

    /// How much less the plan costs than it did `before` these changes.
    pub(crate) fn saved_fen(self, before: View<'_>, changes: &Changes) -> i64 {
        self.0.saved_fen(before.0, changes)
    }

    /// A copy whose clock has advanced to `now`.
    pub(crate) fn as_of(self, now: i64) -> Scratch {
        Scratch(self.0.as_of(now))
    }

    fn entry(self, command: Command) -> Entry {
        Entry { at: self.now(), caller: crate::operator(), request: None, command }
    }

    /// A copy in which everything that is due has expired.
    pub(crate) fn after_tick(self) -> Scratch {
        let mut after = self.0.clone();
        after.apply(self.revision() + 1, &self.entry(Command::Tick));
        Scratch(after)
    }

    /// A copy with the schedules that an edit of own work would give.
    pub(crate) fn after_own_edit(self, edit: &Edit) -> Result<Scratch, Refusal> {
        self.0.with_own_edit(edit).map(Scratch)
    }

    /// A copy in which these moves are committed.
    pub(crate) fn after_moves(self, kind: PlanKind, moves: &[Move]) -> Result<(Scratch, Outcome), Refusal> {
        let (base_revision, figures) = (self.revision(), PlanFigures::default());
        self.after_plan(Command::CommitPlan { kind, base_revision, moves: moves.to_vec(), figures })
    }

    /// The same for a whole command of the planner.
    pub(crate) fn after_plan(self, command: Command) -> Result<(Scratch, Outcome), Refusal> {
        self.after_command(&crate::operator(), command)
    }

    /// The same for a caller's command.
    pub(crate) fn after_command(
        self,
        caller: &Caller,
        command: Command,
    ) -> Result<(Scratch, Outcome), Refusal> {
        let entry = Entry { caller: caller.clone(), ..self.entry(command) };
        let mut after = self.0.clone();
        let outcome = after.attempt(self.revision() + 1, &entry)?;
        Ok((Scratch(after), outcome))
    }

    /// A copy with these schedules, for forecasts.
    pub(crate) fn with_stations(self, stations: Vec<Arc<Station>>) -> Scratch {
        Scratch(self.0.with_stations(stations))
    }

    /// A copy in which this overtime is open, for forecasts.
    pub(crate) fn with_open_overtime(self, claims: &[Claim]) -> Scratch {
        Scratch(self.0.with_open_overtime(claims))
    }

    /// A copy in which a lot's running work has this overtime.
    pub(crate) fn with_rescue(self, lot: BookingId, claims: &[Claim]) -> Result<Scratch, Refusal> {
        self.0.with_rescue(lot, claims).map(Scratch)
    }
}

impl Scratch {
    pub(crate) fn view(&self) -> View<'_> {
        View(&self.0)
    }
}
