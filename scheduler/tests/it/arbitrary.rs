//! Arbitrary values of every command, valid or not.

use crate::world::*;
use millpool_alliance::calendar::CalendarDay;
use millpool_alliance::command::{Event, Happening, Left};
use millpool_alliance::details::{Details, Drawing};
use millpool_alliance::documents::{Document, DocumentKey, DocumentKind};
use millpool_alliance::fulfilment::slot::ExtendSlot;
use millpool_alliance::fulfilment::{Act, Action, Arranger, Handover, OrderOptions, Processor, Rules};
use millpool_alliance::holidays::{Holidays, PutHolidays};
use millpool_alliance::ledger::{Account, BillingProfile, Month, vat::PutVatProfile};
use millpool_alliance::line::MachineState;
use millpool_alliance::notifications::Cursor;
use millpool_alliance::offer::{Offer, Shift};
use millpool_alliance::people::join::JoinTicket;
use millpool_alliance::people::{Buyer, Credential, Person};
use millpool_alliance::program::Sha256;
use millpool_alliance::registry::{
    Changeover, GridFactor, Machine, MachineClass, Member, Plant, Policy, PowerModel, Principal, Role, Size,
    TransportTariff,
};
use millpool_alliance::supplies::Supplies;
use millpool_alliance::zone::ZoneOffsets;
use millpool_alliance::{
    BookingId, Command, Format, MachineId, MemberId, Move, Objective, OfferId, Operation, Order, PlanFigures,
    PlanKind, PlantId, PrincipalId, SessionId, Terms, Window, Windows, own, remote,
};
use std::collections::BTreeSet;
use std::sync::Arc;

pub fn any_id(r: &mut Rng) -> String {
    let length = r.within(1, 40);
    (0..length).map(|_| *r.one(&['a', 'z', '0', '9', '-'])).collect()
}

pub fn any_text(r: &mut Rng) -> String {
    (0..r.within(0, 12)).map(|_| *r.one(&['a', ' ', 'µ', '工', '\u{0}', '"', '😀'])).collect()
}

pub fn any_i64(r: &mut Rng) -> i64 {
    match r.within(0, 6) {
        0 => i64::MAX,
        1 => i64::MIN,
        2 => 0,
        3 => -1,
        4 => MONDAY,
        _ => r.next() as i64,
    }
}

fn any_u32(r: &mut Rng) -> u32 {
    *r.one(&[0, 1, 60, 1000, u32::MAX, u32::MAX - 1])
}

fn any_set(r: &mut Rng) -> BTreeSet<String> {
    (0..r.within(0, 3)).map(|_| any_text(r)).collect()
}

fn any_class(r: &mut Rng) -> MachineClass {
    *r.one(&[
        MachineClass::Lathe,
        MachineClass::Mill,
        MachineClass::FiveAxis,
        MachineClass::Grinder,
        MachineClass::Cmm,
        MachineClass::of_id("wire-edm"),
    ])
}

fn any_size(r: &mut Rng) -> Size {
    Size { x_mm: any_u32(r), y_mm: any_u32(r), z_mm: any_u32(r) }
}

fn any_machine(r: &mut Rng) -> Machine {
    Machine {
        id: MachineId::trusted(&any_id(r)),
        plant: PlantId::trusted(&any_id(r)),
        name: any_text(r),
        class: any_class(r),
        axes: any_u32(r),
        envelope: any_size(r),
        mass_max_g: r.next(),
        tolerance_um: any_u32(r),
        materials: any_set(r),
        material_ids: any_set(r),
        certificates: any_set(r),
        setup_families: any_set(r),
        changeovers: (0..r.within(0, 3))
            .map(|_| Changeover { from: any_text(r), to: any_text(r), seconds: any_u32(r).into() })
            .collect(),
        changeover_default_s: any_u32(r).into(),
        initial_family: r.chance(50).then(|| "f".to_owned()),
        rate_fen_per_hour: any_i64(r),
        setup_rate_fen_per_hour: any_i64(r),
        speed_permille: any_u32(r).max(1).into(),
        power: PowerModel { idle_w: any_u32(r), setup_w: any_u32(r), cutting_w: any_u32(r) },
        revision: r.next(),
    }
}

fn any_order(r: &mut Rng) -> Order {
    Order {
        options: r.chance(50).then(|| {
            OrderOptions {
                fix_plants: true,
                handover: r.chance(50).then_some(Handover::Collect),
                ..Default::default()
            }
            .into()
        }),
        reference: any_text(r),
        quantity: any_u32(r).into(),
        material: any_text(r),
        material_ids: any_set(r).into_iter().collect(),
        supplies: Supplies { material: r.chance(20), outside_steps: r.chance(20), delivery: r.chance(20) },
        size: any_size(r),
        mass_g: r.next(),
        route: (0..r.within(0, 4))
            .map(|_| Operation {
                class: any_class(r),
                axes_min: any_u32(r),
                tolerance_um: any_u32(r),
                certificates: any_set(r),
                setup_family: any_text(r),
                setup_s: any_u32(r).into(),
                run_s_per_piece: any_u32(r).into(),
                splittable: r.chance(50),
                between_pieces: false,
                forbids_pauses: false,
                run_ms_per_piece: 0,
                run_s_per_lot: any_u32(r).into(),
                wait_s: any_u32(r).into(),
                outside_step: any_text(r),
            })
            .collect(),
        release: any_i64(r),
        due: any_i64(r),
        deadline: Some(any_i64(r)).filter(|d| *d != 0),
        budget_fen: Some(any_i64(r)).filter(|d| *d != 0),
        excluded_plants: (0..r.within(0, 3)).map(|_| PlantId::trusted(&any_id(r))).collect(),
        machines_max: any_u32(r),
        wait_before_s: any_u32(r).into(),
        outside_step_before: any_text(r),
        details: (r.within(0, 1) == 0).then(|| Arc::new(any_details(r))),
    }
}

fn any_offer(r: &mut Rng) -> Offer {
    let windows = |r: &mut Rng| -> Vec<Window> {
        (0..r.within(0, 3)).map(|_| Window::new(any_i64(r), any_i64(r))).collect()
    };
    let start = MONDAY + 60 * r.within(0, 1000);
    Offer {
        id: OfferId::trusted(&any_id(r)),
        machine: MachineId::trusted(&any_id(r)),
        shifts: (0..r.within(0, 3))
            .map(|_| Shift {
                weekdays: (0..r.within(0, 7)).map(|_| any_u32(r)).collect(),
                start_minute: any_u32(r).into(),
                end_minute: any_u32(r).into(),
            })
            .collect(),
        from: any_i64(r),
        until: any_i64(r),
        windows: windows(r),
        except: windows(r),
        notice_s: any_u32(r).into(),
        open: Windows::union([Window::new(start, start + 60 * r.within(0, 100))]),
        withdrawn: r.chance(50),
        revision: r.next(),
        standing: r.chance(50),
    }
}

fn few<T>(r: &mut Rng, any: impl Fn(&mut Rng) -> T) -> Vec<T> {
    (0..r.within(0, 2)).map(|_| any(r)).collect()
}

fn any_own_step(r: &mut Rng) -> own::OwnStep {
    use own::ChoiceKind::*;
    let maybe = |r: &mut Rng| r.chance(50).then(|| any_u32(r));
    own::OwnStep {
        name: any_text(r),
        choices: few(r, |r| own::Choice {
            name: any_text(r),
            kind: *r.one(&[Unspecified, Machine, Group, Class]),
            setup_s: maybe(r),
            cycle_ms: maybe(r),
            pieces_per_cycle: maybe(r),
        }),
        setup_s: any_u32(r),
        cycle_ms: any_u32(r),
        pieces_per_cycle: any_u32(r),
        lot_s: any_u32(r),
        transfer_batch: any_u32(r),
        wait_s: any_u32(r),
        outside_step: any_text(r),
        shares_setup: r.chance(50),
        setup_family: any_text(r),
        machines_max: any_u32(r),
        needs: few(r, |r| own::ToolRequirement { resource: any_text(r), is_setup_only: r.chance(50) }),
        whole_cycles: r.chance(50),
        is_carrier: r.chance(50),
        waits_working_days: r.chance(50),
        number: any_text(r),
        progress: maybe(r).map(|pieces_done| own::Stated {
            pieces_done,
            is_running: r.chance(50),
            pieces_scrapped: any_u32(r),
            is_done: r.chance(50),
            is_counted: r.chance(50).then(|| r.chance(50)),
            may_be_running: r.chance(50),
            outside: r.chance(50).then(|| any_outside(r)),
            machine: any_text(r),
            run_left_s: maybe(r),
            outside_step_left: any_text(r),
        }),
    }
}

fn any_outside(r: &mut Rng) -> own::StatedOutside {
    use own::OutsideStage::*;
    own::StatedOutside {
        stage: *r.one(&[Unspecified, Open, Sent, Returned]),
        sent_at: any_i64(r),
        back_at: any_i64(r),
        is_unsent: r.chance(50),
        pieces_back: any_u32(r),
        passed_s: any_u32(r),
    }
}

fn any_own_order(r: &mut Rng) -> Arc<own::OwnOrder> {
    use own::Priority::*;
    Arc::new(own::OwnOrder {
        reference: any_text(r),
        plant: PlantId::trusted(&any_id(r)),
        quantity: any_u32(r),
        due: any_i64(r),
        steps: few(r, any_own_step),
        release: any_i64(r),
        priority: *r.one(&[Unspecified, Low, Normal, High]),
        links: few(r, |r| own::Link {
            reference: any_text(r),
            booking: r.chance(50).then(|| BookingId::numbered(r.next())),
            lag_s: any_u32(r),
        }),
        part: any_text(r),
        customer: any_text(r),
        hold: r.chance(50).then(|| r.chance(50)),
        material: any_text(r),
        note: any_text(r),
    })
}

fn any_own_change(r: &mut Rng) -> own::OwnChange {
    let plant = PlantId::trusted(&any_id(r));
    own::OwnChange {
        plants: few(r, |r| own::PlantSettings { plant: plant.clone(), reports_progress: r.chance(50) }),
        machines: few(r, |r| own::MachineSettings {
            id: r.chance(50).then(|| MachineId::trusted(&any_id(r))),
            plant: plant.clone(),
            name: any_text(r),
            groups: any_set(r),
            shifts: any_offer(r).shifts,
        }),
        orders: few(r, any_own_order),
        finish: few(r, any_text),
        remove: few(r, any_text),
        pins: few(r, |r| own::Pin {
            adds_machine: r.chance(50),
            reference: any_text(r),
            step: any_u32(r),
            machine: any_text(r),
            start: any_i64(r),
        }),
        is_import: r.chance(50),
        is_sync: r.chance(50),
        interruptions: few(r, |r| own::Interruption {
            reference: any_text(r),
            step: any_u32(r),
            pieces_done: r.chance(50).then(|| any_u32(r)),
            machine: any_text(r),
        }),
        outside_reports: few(r, |r| own::OutsideReport {
            reference: any_text(r),
            step: any_u32(r),
            progress: any_outside(r),
        }),
        stand_ins: few(r, |r| own::StandIn {
            plant: plant.clone(),
            machine: any_text(r),
            stand_in: any_text(r),
            remove: r.chance(50),
        }),
        tools: few(r, |r| own::Tool {
            plant: plant.clone(),
            name: any_text(r),
            units: any_u32(r),
            shifts: any_offer(r).shifts,
            remove: r.chance(50),
        }),
        overtime: few(r, |r| own::ExtraTime {
            plant: plant.clone(),
            machine: any_text(r),
            window: Window::new(any_i64(r), any_i64(r)),
            remove: r.chance(50),
        }),
    }
}

fn any_own_edit(r: &mut Rng) -> own::Edit {
    let (booking, machine) = (BookingId::numbered(r.next()), |r: &mut Rng| MachineId::trusted(&any_id(r)));
    own::Edit {
        member: MemberId::trusted(&any_id(r)),
        base_revision: r.next(),
        from: any_i64(r),
        zones: few(r, |_| {
            ZoneOffsets::resolve("Europe/Berlin", [Window::new(MONDAY, MONDAY + 10_000_000)]).unwrap()
        }),
        change: any_own_change(r),
        purchase: r.chance(50).then(|| own::Purchase {
            step_count: any_u32(r),
            number: any_u32(r),
            booking,
            from_step: any_u32(r),
            delivery_s: any_u32(r),
        }),
        machines: few(r, machine),
        seats: few(r, |r| own::Seat { number: any_u32(r), step: any_u32(r), machine: any_u32(r) }),
        moves: few(r, |r| own::PoolMove {
            booking,
            operation: any_u32(r),
            machine: machine(r),
            start: any_i64(r),
        }),
        waits: Vec::new(),
        stops: few(r, |r| own::Stop { number: any_u32(r), step: any_u32(r), rest: any_u32(r) }),
        intent: r.chance(50).then(|| own::Intent {
            number: any_u32(r),
            from_step: any_u32(r),
            step_count: any_u32(r),
        }),
        splits: few(r, |r| own::Split { number: any_u32(r), step: any_u32(r), pieces: few(r, any_u32) }),
        taken_back: few(r, |r| own::TakenBack { booking, operation: any_u32(r) }),
        batch: r.next(),
        part: any_u32(r),
        has_more: r.chance(50),
    }
}

fn any_happening(r: &mut Rng) -> Happening {
    let booking =
        if r.chance(20) { BookingId::of_own_order(any_u32(r)) } else { BookingId::numbered(r.next()) };
    let operation = any_u32(r);
    match r.within(0, 8) {
        8 => Happening::Operated {
            session: SessionId::numbered(r.next()),
            nonce: any_u32(r),
            outcome: any_outcome(r),
            taken_back: r.chance(50),
        },
        0 => Happening::State(*r.one(&[
            MachineState::Unknown,
            MachineState::Off,
            MachineState::Idle,
            MachineState::Setup,
            MachineState::Producing,
            MachineState::Held,
            MachineState::Blocked,
            MachineState::Maintenance,
        ])),
        1 => Happening::Started { booking, operation },
        2 => Happening::Progress {
            booking,
            operation,
            pieces_good: any_u32(r),
            expected_end: any_i64(r),
            left: Some(Left { at: any_i64(r) | 1, work_s: any_i64(r) }),
        },
        3 => Happening::Finished {
            booking,
            operation,
            pieces_good: any_u32(r),
            pieces_scrapped: any_u32(r),
            measured_s: any_u32(r).into(),
            energy_wh: r.next(),
            energy_measured: r.chance(50),
            by_hand: false,
        },
        4 => Happening::Scrapped { booking, operation, pieces_scrapped: any_u32(r), reason: any_text(r) },
        5 => Happening::Down {
            reason: any_text(r),
            typed_reason: None,
            expected_until: any_i64(r),
            is_over: r.chance(50),
        },
        6 => Happening::Up,
        _ => Happening::Gap { seconds: r.within(0, 1_000_000_000) },
    }
}

fn any_asked(r: &mut Rng) -> remote::Asked {
    remote::Asked {
        session: SessionId::numbered(r.next()),
        verb: r.one(&remote::Verb::TABLE).0,
        program: any_text(r),
        sha256: any_sha256(r),
        bytes: r.next(),
        consent_s: any_u32(r).into(),
        valid_s: any_u32(r).into(),
    }
}

fn any_sha256(r: &mut Rng) -> Option<Sha256> {
    r.chance(50).then(|| Sha256([r.within(0, 255) as u8; 32]))
}

fn any_outcome(r: &mut Rng) -> remote::Outcome {
    use remote::Verdict;
    remote::Outcome {
        verdict: *r.one(&[Verdict::Refused, Verdict::Done, Verdict::Rejected, Verdict::Unknown]),
        at: any_i64(r),
        words: any_text(r),
        consent: any_text(r),
        typed_words: None,
        typed_consent: None,
        interlocks: (0..r.within(0, 3))
            .map(|_| remote::Interlock {
                name: any_text(r),
                holds: r.chance(50),
                seen: any_text(r),
                typed_seen: None,
            })
            .collect(),
        return_status: r.next(),
    }
}

fn any_details(r: &mut Rng) -> Details {
    Details {
        drawings: vec![Drawing { sha256: Sha256([r.next() as u8; 32]), name: any_text(r), bytes: r.next() }],
        contact_name: any_text(r),
        contact_phone: any_text(r),
        delivery_address: any_text(r),
        note: any_text(r),
        part: any_text(r),
        line: any_text(r),
        diameter_mm: any_u32(r),
        part_revision: any_text(r),
    }
}

fn any_person(r: &mut Rng) -> Person {
    let credential = |r: &mut Rng| Credential { sha256: [r.next() as u8; 32], expires_at: any_i64(r) };
    Person {
        login: any_text(r),
        name: any_text(r),
        role: *r.one(&[Role::Buyer, Role::Member, Role::Operator]),
        company: (r.within(0, 1) == 0).then(|| PrincipalId::trusted(&any_id(r))),
        company_name: any_text(r),
        application_note: any_text(r),
        disabled: r.within(0, 1) == 0,
        password_hash: any_text(r),
        oidc_subject: any_text(r),
        invitation: (r.within(0, 1) == 0).then(|| credential(r)),
        invitation_request_id: any_text(r),
        sessions: (0..r.within(0, 3)).map(|_| credential(r)).collect(),
        created_at: any_i64(r),
        signed_in_at: any_i64(r),
        revision: r.next(),
    }
}

/// A step of fulfilment, or a command for holidays, a VAT rate or a slot's extension.
fn any_commercial_command(r: &mut Rng) -> Command {
    match r.within(0, 4) {
        4 => Command::act(Act {
            fen_per_piece: i64::from(any_u32(r)) + 1,
            ..Act::new(BookingId::numbered(r.next()), Action::Counter, any_u32(r))
        }),
        3 => {
            let processor = r.chance(50).then(|| Processor {
                name: any_text(r),
                address: any_text(r),
                contact_name: any_text(r),
                contact_phone: any_text(r),
            });
            let act = Act {
                text: any_text(r),
                files: any_details(r).drawings,
                count: r.chance(50).then(|| any_u32(r)),
                job: any_u32(r),
                liable: r
                    .chance(50)
                    .then(|| *r.one(&[Arranger::Sender, Arranger::Receiver, Arranger::Alliance])),
                processor,
                damages_fen: r.chance(50).then(|| any_u32(r).into()),
                sent_at: any_u32(r).into(),
                wanted: r.chance(50).then_some(millpool_alliance::fulfilment::Remedy::Remake),
                ..Act::new(BookingId::numbered(r.next()), *r.one(Action::ALL), any_u32(r))
            };
            Command::act(act)
        }
        0 => {
            let days = vec![CalendarDay {
                day: i64::from(any_u32(r) % 40_000),
                works_as: any_u32(r),
                name: any_text(r),
            }];
            let buyer = r.chance(50).then(|| PrincipalId::trusted(&any_id(r)));
            let (holidays, zones) = (
                Holidays { buyer, days, revision: r.next() },
                vec![ZoneOffsets { name: any_text(r), spans: Vec::new() }],
            );
            Command::PutHolidays(PutHolidays { holidays, zones, accept_disturbance: r.chance(50) }.into())
        }
        1 => {
            let empty = millpool_alliance::State::default().billing_profile(&Account::Bank);
            let profile = BillingProfile { tax_number: any_text(r), revision: r.next(), ..empty };
            let from = r.chance(50).then(|| Month::of(any_u32(r).into(), 0));
            Command::PutVatProfile(PutVatProfile { profile, vat_bp: any_u32(r), from }.into())
        }
        _ => {
            let (booking, extra_s) = (BookingId::numbered(r.next()), r.next() as i64);
            Command::ExtendSlot(ExtendSlot { booking, extra_s, price_max_fen: r.next() as i64 })
        }
    }
}

pub fn any_command(r: &mut Rng) -> Command {
    let plant = PlantId::trusted(&any_id(r));
    let booking = BookingId::numbered(r.next());
    let expected_revision = r.next();
    match r.within(0, 31) {
        31 => any_commercial_command(r),
        30 => Command::OwnEdit(any_own_edit(r).into()),
        29 => {
            let kind = if r.chance(50) { DocumentKind::ImportMapping } else { DocumentKind::OrderList };
            let owner = millpool_alliance::Caller { role: Role::Buyer, id: PrincipalId::trusted(&any_id(r)) };
            Command::PutDocument(Document::new(
                DocumentKey::new(kind, owner, any_text(r), any_u32(r)),
                any_text(r).into_bytes(),
            ))
        }
        24 => Command::PutJoinTicket(JoinTicket {
            plant,
            sha256: [r.next() as u8; 32],
            expires_at: r.next() as i64,
            is_used: r.within(0, 1) == 1,
        }),
        25 => Command::Join { ticket: [r.next() as u8; 32], token: [r.next() as u8; 32] },
        26 => Command::SetWebhooks(vec![any_text(r)]),
        27 => Command::AdvanceCursor(Cursor { webhook: any_text(r), seq: r.next() }),
        28 => Command::Warn(vec![booking]),
        0 => Command::Tick,
        20 => Command::PutPerson(Box::new(any_person(r))),
        21 => Command::RemovePerson(any_text(r)),
        22 => Command::PutBuyer(Buyer { id: PrincipalId::trusted(&any_id(r)), name: any_text(r) }),
        23 => Command::ReportManually { machine: MachineId::trusted(&any_id(r)), what: any_happening(r) },
        16 => Command::OpenSession { booking, operation: any_u32(r) },
        17 => Command::CloseSession { session: SessionId::numbered(r.next()), because: any_text(r) },
        18 => Command::Operate(any_asked(r)),
        19 => Command::NoteSilence { plant, since: r.chance(50).then(|| any_i64(r)) },
        15 => Command::RaiseFormat { to: *r.one(Format::ALL) },
        1 => Command::PutMember {
            member: Member { id: MemberId::trusted(&any_id(r)), name: any_text(r), revision: r.next() },
            expected_revision,
        },
        2 => Command::PutPlant {
            plant: Plant {
                id: plant,
                member: MemberId::trusted(&any_id(r)),
                name: any_text(r),
                time_zone: any_text(r),
                east_m: any_i64(r),
                north_m: any_i64(r),
                grid_region: any_text(r),
                revision: r.next(),
            },
            expected_revision,
        },
        3 => Command::PutMachine { machine: any_machine(r), expected_revision },
        4 => Command::CreateOffer(any_offer(r)),
        5 => Command::WithdrawOffer { offer: OfferId::trusted(&any_id(r)), accept_disturbance: r.chance(50) },
        6 => Command::PutPolicy {
            policy: Policy {
                operators_need_totp: r.chance(50),
                fulfilment: r.chance(50).then(|| {
                    Rules { review_s: any_u32(r), overtime_limit_fen: any_u32(r), ..Rules::recommended() }
                        .into()
                }),
                freeze_s: any_u32(r).into(),
                lead_s: any_u32(r).into(),
                promise_slack_s: any_u32(r).into(),
                quote_valid_s: any_u32(r).into(),
                tardiness_fen_per_minute: any_i64(r),
                transport: TransportTariff {
                    base_s: any_u32(r).into(),
                    s_per_km: any_u32(r).into(),
                    base_fen: any_i64(r),
                    fen_per_km: any_i64(r),
                    g_per_km: any_i64(r),
                },
                grid_factors: (0..r.within(0, 3))
                    .map(|_| GridFactor {
                        region: any_text(r),
                        year: any_u32(r),
                        mg_per_kwh: any_u32(r),
                        basis: any_text(r),
                        source: any_text(r),
                    })
                    .collect(),
                request_id_keep_s: any_u32(r).into(),
                holds_max_per_buyer: any_u32(r).into(),
                revision: r.next(),
                history_keep_s: any_u32(r).into(),
                day_start_s: any_u32(r).into(),
                shift_s: any_u32(r).into(),
                commercial: Default::default(),
            },
            expected_revision,
        },
        7 => Command::PutPrincipal(Principal {
            id: PrincipalId::trusted(&any_id(r)),
            role: Role::Member,
            token_sha256: std::array::from_fn(|_| r.next() as u8),
            expires_at: any_i64(r),
            revoked: r.chance(50),
        }),
        8 => Command::RevokePrincipal { role: Role::Agent, id: PrincipalId::trusted(&any_id(r)) },
        9 => Command::Book {
            buyer: PrincipalId::trusted(&any_id(r)),
            order: Arc::new(any_order(r)),
            terms: Terms {
                objective: *r.one(&[Objective::Cheapest, Objective::Fastest, Objective::Greenest]),
                promised_by: Some(any_i64(r)).filter(|d| *d != 0),
                price_max_fen: Some(any_i64(r)).filter(|d| *d != 0),
            },
            placement: (0..r.within(0, 4)).map(|_| (MachineId::trusted(&any_id(r)), any_i64(r))).collect(),
            hold_s: any_u32(r).into(),
        },
        10 => Command::Confirm { booking },
        11 => Command::Cancel { booking, reason: any_text(r) },
        12 => Command::CommitPlan {
            kind: *r.one(&[PlanKind::Optimisation, PlanKind::Repair]),
            base_revision: r.next(),
            moves: (0..r.within(0, 4))
                .map(|_| Move {
                    booking: BookingId::numbered(r.next()),
                    operation: any_u32(r),
                    machine: MachineId::trusted(&any_id(r)),
                    start: any_i64(r),
                })
                .collect(),
            figures: PlanFigures {
                base_revision: 7,
                cost_before_fen: any_i64(r),
                cost_fen: any_i64(r),
                bound_fen: any_i64(r),
                took_ms: r.next(),
            },
        },
        13 => Command::AttachAgent { plant, agent: any_text(r), outbox: any_text(r) },
        _ => Command::Report {
            plant,
            outbox: any_text(r),
            events: (0..r.within(0, 4))
                .map(|_| Event {
                    seq: r.next(),
                    at: r.within(-1_000_000_000_000, 1_000_000_000_000),
                    machine: MachineId::trusted(&any_id(r)),
                    what: any_happening(r),
                })
                .collect(),
            sources: Vec::new(),
        },
    }
}
