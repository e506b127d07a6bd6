//! A program written against the libraries of release 297c7f1. Never edit it: if it fails, fix the library.
//!
//! It embeds the state machine, and uses the solver, the coordinator's settings and import mappings. Struct literals and
//! matches are exhaustive on purpose.

use clap::Parser as _;
use millpool_alliance::command::{Changes, Event, Happening};
use millpool_alliance::details::Details;
use millpool_alliance::ledger::{
    Account, Body, Commanded, Evidence, Item, Kind, LedgerEntry, Posting, Promised, Record, Source,
};
use millpool_alliance::notifications::{self, Notification};
use millpool_alliance::offer::Offer;
use millpool_alliance::registry::{
    Machine, MachineClass, Member, Plant, Policy, PowerModel, Role, Size, TransportTariff,
};
use millpool_alliance::state::Image;
use millpool_alliance::{
    BookingId, Caller, Command, Entry, Format, MachineId, MemberId, Objective, Obstacle, OfferId, Operation, Order,
    Outcome, PlantId, PrincipalId, Reason, Refusal, Reply, State, Terms, Window, Windows,
};
use millpool_scheduler::config::{Act, Backups, Config, Drawings, FirstMember, Flags, Oidc, Tls, Web};
use millpool_solver as solver;
use millpool_tables::{Mapping, Topic};
use std::sync::Arc;

/// Takes a struct or variant apart and builds it again, naming every field both times.
macro_rules! rebuilt {
    ($value:expr, $($name:ident)::+ { $($field:ident)* }) => {{
        let $($name)::+ { $($field),* } = $value;
        $($name)::+ { $($field),* }
    }};
}

/// The same for an enum. It evaluates to the variant's name and the new value.
macro_rules! matched {
    ($value:expr, $name:ty { $($variant:ident $(($($item:ident)*))? $({ $($field:ident)* })?),* $(,)? }) => {{
        type Matched = $name;
        match $value {
            $(Matched::$variant $(($($item),*))? $({ $($field),* })? =>
                (stringify!($variant), Matched::$variant $(($($item),*))? $({ $($field),* })?),)*
        }
    }};
}

/// Monday 2026-01-05 00:00 UTC.
const MONDAY: i64 = 1_767_571_200;
const HOUR: i64 = 3600;

fn policy() -> Policy {
    Policy {
        freeze_s: 2 * HOUR,
        lead_s: 0,
        promise_slack_s: 0,
        quote_valid_s: 600,
        tardiness_fen_per_minute: 50,
        transport: TransportTariff { base_s: 1800, s_per_km: 90, base_fen: 3000, fen_per_km: 350, g_per_km: 250 },
        grid_factors: Policy::default().grid_factors,
        request_id_keep_s: 24 * HOUR,
        holds_max_per_buyer: 20,
        revision: 0,
        history_keep_s: 0,
        day_start_s: 0,
        shift_s: 0,
        commercial: Default::default(),
        fulfilment: None,
        operators_need_totp: false,
    }
}

/// One plant that lends a mill at 360.00 an hour.
fn founding() -> Result<Vec<Command>, Refusal> {
    let member = Member { id: MemberId::trusted("works"), name: "Works".into(), revision: 0 };
    let plant = Plant {
        id: PlantId::trusted("hall"),
        member: member.id.clone(),
        name: "Hall".into(),
        time_zone: "Asia/Shanghai".into(),
        east_m: 0,
        north_m: 0,
        grid_region: "CN-CQ".into(),
        revision: 0,
    };
    let machine = Machine {
        id: MachineId::trusted("mill"),
        plant: plant.id.clone(),
        name: "Mill".into(),
        class: MachineClass::Mill,
        axes: 3,
        envelope: Size { x_mm: 500, y_mm: 500, z_mm: 500 },
        mass_max_g: 100_000,
        tolerance_um: 10,
        materials: ["steel".to_owned()].into(),
        material_ids: Default::default(),
        certificates: Default::default(),
        setup_families: ["a".to_owned()].into(),
        changeovers: vec![],
        changeover_default_s: 0,
        initial_family: Some("a".into()),
        rate_fen_per_hour: 36_000,
        setup_rate_fen_per_hour: 18_000,
        speed_permille: 1000,
        power: PowerModel { idle_w: 100, setup_w: 1000, cutting_w: 10_000 },
        revision: 0,
    };
    let mut offer = Offer {
        id: OfferId::trusted("monday"),
        machine: machine.id.clone(),
        shifts: vec![],
        from: 0,
        until: 0,
        windows: vec![Window::new(MONDAY, MONDAY + 24 * HOUR)],
        except: vec![],
        notice_s: 0,
        open: Windows::default(),
        withdrawn: false,
        revision: 0,
        standing: false,
    };
    offer.expand("Asia/Shanghai")?;
    Ok(vec![
        Command::RaiseFormat { to: Format::V17 },
        Command::PutPolicy { policy: policy(), expected_revision: 0 },
        Command::PutMember { member, expected_revision: 0 },
        Command::PutPlant { plant, expected_revision: 0 },
        Command::PutMachine { machine, expected_revision: 0 },
        Command::CreateOffer(offer),
        Command::AttachAgent { plant: PlantId::trusted("hall"), agent: "agent".into(), outbox: "outbox".into() },
    ])
}

/// Books ten minutes a piece, from 08:00.
fn book(quantity: i64) -> Command {
    let operation = Operation {
        class: MachineClass::Mill,
        axes_min: 0,
        tolerance_um: 0,
        certificates: Default::default(),
        setup_family: "a".into(),
        setup_s: 0,
        run_s_per_piece: 600,
        splittable: false,
        between_pieces: false,
        run_ms_per_piece: 0,
        run_s_per_lot: 0,
        wait_s: 0,
        outside_step: String::new(),
    };
    let details = rebuilt!(Details::default(), Details {
        drawings contact_name contact_phone delivery_address note part line diameter_mm part_revision
    });
    let order = Order {
        reference: "PO-1".into(),
        quantity,
        material: "steel".into(),
        material_ids: vec![],
        size: Size { x_mm: 100, y_mm: 100, z_mm: 100 },
        mass_g: 1000,
        route: vec![operation],
        release: 0,
        due: MONDAY + 48 * HOUR,
        deadline: None,
        budget_fen: None,
        excluded_plants: Default::default(),
        machines_max: 0,
        wait_before_s: 0,
        outside_step_before: String::new(),
        details: Some(Arc::new(Details { part: "flange".into(), ..details })),
        options: None,
    };
    Command::Book {
        buyer: PrincipalId::trusted("bolt"),
        order: Arc::new(order),
        terms: Terms { objective: Objective::Cheapest, promised_by: None, price_max_fen: None },
        placement: vec![(MachineId::trusted("mill"), MONDAY + 8 * HOUR)],
        hold_s: 0,
    }
}

fn report(seq: u64, at: i64, what: Happening) -> Command {
    let (_, what) = matched!(what, Happening {
        State(state),
        Started { booking operation },
        Progress { booking operation pieces_good expected_end left },
        Finished { booking operation pieces_good pieces_scrapped measured_s energy_wh energy_measured by_hand },
        Scrapped { booking operation pieces_scrapped reason },
        Down { reason typed_reason expected_until is_over },
        Up,
        Operated { session nonce outcome taken_back },
        Gap { seconds },
    });
    let event = Event { seq, at, machine: MachineId::trusted("mill"), what };
    Command::Report { plant: PlantId::trusted("hall"), outbox: "outbox".into(), events: vec![event] }
}

/// Applies a command, and says how it ended.
fn apply(state: &mut State, at: i64, command: Command) -> String {
    let (name, command) = matched!(command, Command {
        Tick, PutMember { member expected_revision }, PutPlant { plant expected_revision },
        PutMachine { machine expected_revision }, CreateOffer(offer), Planning(planning),
        WithdrawOffer { offer accept_disturbance }, PutPolicy { policy expected_revision },
        PutCatalogue { catalogue expected_revision }, PutPrincipal(principal), RevokePrincipal { role id },
        Book { buyer order terms placement hold_s }, Arrange { change layout }, AcceptShort { booking },
        Confirm { booking }, Cancel { booking reason }, CommitPlan { kind base_revision moves figures },
        RaiseFormat { to }, AttachAgent { plant agent outbox }, NoteSilence { plant since },
        Report { plant outbox events }, OpenSession { booking operation }, CloseSession { session because },
        Operate(asked), PutPerson(person), RemovePerson(login), PutBuyer(buyer), Billing(billing),
        PutJoinTicket(ticket), Join { ticket token }, SetWebhooks(names), AdvanceCursor(cursor), Warn(bookings),
        Fulfil(fulfil), Parts(parts), PutDocument(document), Access(change), RecordDemand(demand),
        ReportManually { machine what },
    });
    let caller = Caller { role: Role::Operator, id: PrincipalId::trusted("operator") };
    let entry = Entry { at, caller, request: None, command };
    let Outcome { result, revision: _, changes } = state.apply(state.revision() + 1, &entry);
    rebuilt!(changes, Changes { bookings machines sessions plan sealed });
    format!("{name}: {}", result.map_or_else(refusal, |done| reply(done).to_owned()))
}

fn reply(reply: Reply) -> &'static str {
    matched!(reply, Reply {
        Done, Member(member), Plant(plant), Machine(machine), Offer(offer disturbed), Policy(policy),
        Principal(principal), Booking(booking), Plan(moved), Applied(seq ignored), Remote(session nonce),
        Catalogue(catalogue), Lots(lots), Planned(planned), Stored, Posted(entry), Billed(billed amount left),
    })
    .0
}

fn refusal(refusal: Refusal) -> String {
    let refusal = rebuilt!(refusal, Refusal { reason message field value accepted obstacles });
    for obstacle in refusal.obstacles {
        rebuilt!(obstacle, Obstacle { operation requirement asked available excluded of_class suggestions });
    }
    let (reason, _) = matched!(refusal.reason, Reason {
        InvalidField, UnknownId, AlreadyExists, RevisionMismatch, RequestIdReused, NotAllowed, NoEligibleMachine,
        NoCapacity, PlacementConflict, PriceAboveTerms, LaterThanTerms, PlanOutdated, PromiseWorsened, FrozenMoved,
        HoldExpired, WrongStatus, WouldDisturb, TooManyHolds, TooManyBookings, TooMuchRemembered,
        AgentAlreadyConnected, EventGap, CreditLimit,
    });
    format!("{reason} {}", refusal.field)
}

/// Founds an alliance, is refused an empty order, and has six pieces made. Returns the state and each command's outcome.
pub fn make_one_order() -> Result<(State, Vec<String>), Refusal> {
    let (booking, operation) = (BookingId::parse("b000001").expect("a booking's id"), 0);
    let (start, end) = (MONDAY + 8 * HOUR, MONDAY + 9 * HOUR);
    let finished = Happening::Finished {
        booking,
        operation,
        pieces_good: 6,
        pieces_scrapped: 0,
        measured_s: HOUR,
        energy_wh: 10_000,
        energy_measured: true,
        by_hand: false,
    };
    let booked = founding()?.into_iter().chain([book(0), book(6)]).map(|command| (MONDAY, command));
    let made = [(start, report(1, start, Happening::Started { booking, operation })), (end, report(2, end, finished))];
    let mut state = State::default();
    let outcomes = booked.chain(made).map(|(at, command)| apply(&mut state, at, command)).collect();
    Ok((state, outcomes))
}

/// Copies a state through its snapshot, table by table.
pub fn copy(state: &State) -> State {
    let image = rebuilt!(state.image(), Image {
        format format_since restorations now revision bookings_given plan_revision policy catalogue optimisation
        members plants stations offers principals bookings agents answers sessions_given sessions accounts tallies
        silences calendars people buyers ledger join_tickets notifications cursors warnings documents fulfilment
        parts access learning
    });
    for notification in &image.notifications {
        let notification = rebuilt!(Notification::clone(notification), Notification {
            seq revision at topic account subject reference quantity pieces_good promised_by amount_fen
        });
        matched!(notification.topic, notifications::Topic { Booked, AtRisk, Completed, StatementReady });
    }
    State::from_image(image)
}

/// The ledger's postings, as kind, account and amount.
pub fn postings(state: &State) -> Vec<(&'static str, &'static str, i64)> {
    let mut found = Vec::new();
    for record in state.ledger().tail().values() {
        match rebuilt!(record.clone(), Record { index at body actor }).body {
            Body::Entry(entry) => found.extend(entry_postings(LedgerEntry::clone(&entry))),
            Body::Promise(promised) => {
                rebuilt!(Promised::clone(&promised), Promised { booking buyer by price_fen quantity terms drawings });
            }
            Body::Command(commanded) => {
                rebuilt!(Commanded::clone(&commanded), Commanded { session booking machine buyer member command });
            }
            Body::Seal(_) | Body::Policy(_) | Body::Restoration(_) | Body::Change(_) => {}
        }
    }
    found
}

fn entry_postings(entry: LedgerEntry) -> Vec<(&'static str, &'static str, i64)> {
    let entry = rebuilt!(entry, LedgerEntry { id month at item postings });
    let item = rebuilt!(entry.item, Item {
        kind booking lot operation reference buyer member machine five_axis refers_to note machine_s energy_wh
        carbon_g late_s evidence value_date
    });
    if let Some(evidence) = item.evidence {
        let evidence = rebuilt!(evidence, Evidence {
            source started_at finished_at setup_s run_s excluded_s setup_rate_fen_per_hour rate_fen_per_hour
            metered_fen capped pieces_ordered pieces_good pieces_scrapped pieces_charged energy_measured grid_factor
        });
        matched!(evidence.source, Source { Measured, Manual, Planned, Corrected, Interrupted });
    }
    let (kind, _) = matched!(item.kind, Kind {
        Machining, Transport, Reversal, CancellationFee, CancellationRefund, LateCredit, DisputeCredit, Payment,
        PaymentReversal, ScrapCredit, LostLotCredit, AmendmentFee, Compensation, Carriage, OneOffCost, CreditReversal,
        SetOff,
    });
    let posting = |posting| {
        let posting = rebuilt!(posting, Posting { account amount_fen line });
        let (account, _) = matched!(posting.account, Account { Buyer(id), Member(id), Transport, Fee, Tax, Bank });
        (kind, account, posting.amount_fen)
    };
    entry.postings.into_iter().map(posting).collect()
}

/// The start of a job that is released at `release`, on a machine that opens at 20.
pub fn earliest_start(release: i64) -> Result<i64, String> {
    let machine = solver::Machine {
        id: "mill".into(),
        place: None,
        class: "mill".into(),
        plant: 0,
        calendar: solver::Calendar::new(vec![(20, 1000)])?,
        setup: 0,
        setup_cost_per_tick: 0,
        setup_carbon_per_tick: 0,
        initial_family: None,
    };
    let mode = solver::Mode { machine: 0, duration: 10, cost: 100, charge: 100, carbon: 0, earliest: 0, pieces: None };
    let job = solver::Job {
        id: "flange".into(),
        release,
        due: release,
        deadline: None,
        tardiness_weight: 1,
        late_cost: 0,
        rejection_cost: None,
        may_go: false,
        budget: None,
        origin: None,
        ops: vec![solver::Op { family: 0, splittable: false, modes: vec![mode], fixed: None, needs: 0, wait: 0 }],
    };
    let shop = solver::Shop {
        plants: vec!["hall".into()],
        transport: vec![vec![0]],
        transport_cost: vec![vec![0]],
        transport_carbon: vec![vec![0]],
        transport_charge: vec![vec![0]],
        setups: vec![solver::SetupMatrix::new(&[vec![0]])?],
        machines: vec![machine],
        resources: vec![],
        needs: vec![],
    };
    let objective = solver::Objective { cost: 1, tardiness: 1, rejection: 1, makespan: 0, setup: 0, late: 0, carbon: 0 };
    let instance =
        solver::Instance { name: "one job".into(), tick_seconds: 60, horizon: 1000, objective, shop, jobs: vec![job] };
    let options = solver::Options { iterations: Some(50), threads: 1, ..Default::default() };
    let solution = solver::solve(&instance, &options, |_| {}).map_err(|error| error.to_string())?;
    Ok(solution.plan.assignments[0].start)
}

/// Loads a coordinator's settings. Returns its subcommand, its cluster and the kind of its drawing store.
pub fn settings(arguments: &[&str]) -> Result<(Option<&'static str>, String, &'static str), String> {
    let parse = || Flags::try_parse_from(["millpool-scheduler"].iter().chain(arguments)).map_err(|e| e.to_string());
    let act = parse()?.act.map(|act| {
        matched!(act, Act {
            Setup(setup), Completions { shell }, FetchBackup { backup name }, Restore { backup reason }, Salvage { backup },
        })
        .0
    });
    let config = rebuilt!(Config::load(parse()?).map_err(|e| e.to_string())?, Config {
        node_id cluster_id data_dir single initial_cluster public_listen peer_listen metrics_listen web drawings backups
        webhooks_file webhook_hosts operator_invitation public_address peer_address insecure_dev tls
        operator_token_file optimise_every_ms optimise_for_ms solver_threads silent_after_s snapshot_every format_max
        otlp clock_scale clock_epoch_ms log log_json
    });
    for member in config.initial_cluster {
        rebuilt!(member, FirstMember { node_id peer_address public_address });
    }
    config.tls.map(|tls| rebuilt!(tls, Tls { cert key peer_ca }));
    config.backups.map(|backups| rebuilt!(backups, Backups { place every_s keep keep_days }));
    let oidc = config.web.and_then(|web| rebuilt!(web, Web { listen url tls session_hours root oidc }).oidc);
    oidc.map(|oidc| rebuilt!(oidc, Oidc { name issuer client_id client_secret_file }));
    let (drawings, _) =
        matched!(config.drawings, Drawings { Own, Folder(path), S3 { bucket prefix endpoint region credentials_file } });
    Ok((act, config.cluster_id, drawings))
}

/// Reads an import mapping, and gives one column another meaning. Returns the text that a company saves.
pub fn remap(toml: &str, column: &str, meaning: &str) -> Option<String> {
    let mut newer = Mapping::default();
    newer.answer(Topic::Columns, column, meaning);
    Some(Mapping::read(toml.as_bytes()).ok()?.with(&newer).to_json())
}
