//! The command for each kind of step.

use super::*;

impl Run {
    pub(super) fn command(&mut self, kind: Kind, dice: &mut Dice) -> Option<(Caller, Command)> {
        let mut caller = operator();
        let command = match kind {
            Kind::Tick | Kind::Repeat => Command::Tick,
            Kind::PutMember => {
                let id = dice.of(&["ya", "bao", "cui"]);
                let known = self.state.members().get(&MemberId::trusted(id)).map_or(0, |m| m.revision);
                Command::PutMember { member: member(id), expected_revision: dice.of(&[known, known, 7]) }
            }
            Kind::PutPlant => self.put_plant(dice)?,
            Kind::PutMachine => self.put_machine(dice),
            Kind::PutPolicy => {
                let known = self.state.policy().clone();
                let expected_revision = dice.of(&[known.revision, known.revision, 3]);
                let freeze_s = dice.of(&[0, HOUR, 2 * HOUR, -1, i64::MAX]);
                let transport =
                    TransportTariff { base_s: dice.of(&[known.transport.base_s, 1200]), ..known.transport };
                let history_keep_s = dice.of(&[known.history_keep_s, 0, 60, HOUR]);
                let day_start_s = dice.of(&[known.day_start_s, 0, 16 * HOUR, 61]);
                let shift_s = dice.of(&[known.shift_s, 0, 6 * HOUR, DAY]);
                let policy = Policy { freeze_s, transport, history_keep_s, day_start_s, shift_s, ..known };
                Command::PutPolicy { policy, expected_revision }
            }
            Kind::SetKey
            | Kind::CloseMonth
            | Kind::Pay
            | Kind::ReversePayment
            | Kind::Correct
            | Kind::Dispute
            | Kind::Resolve
            | Kind::BillEarlier => Command::Billing(Box::new(self.billing(kind, dice)?)),
            Kind::PutCatalogue => self.put_catalogue(dice),
            Kind::Notify => match self.state.cursors().first() {
                Some((_, cursor)) if dice.one_in(2) => {
                    Command::AdvanceCursor(notifications::Cursor { seq: cursor.seq + 2, ..cursor.clone() })
                }
                Some(_) if !dice.one_in(4) => {
                    Command::Warn(self.state.open_bookings().map(|lot| lot.id).collect())
                }
                _ => Command::SetWebhooks(vec![dice.of(&["erp", "chat", ""]).to_owned()]),
            },
            Kind::RaiseFormat => Command::RaiseFormat { to: Format::NEWEST },
            Kind::PutPrincipal => Command::PutPrincipal(Principal {
                id: PrincipalId::trusted(dice.of(&["bo", "bi", "ya"])),
                role: dice.of(&[Role::Buyer, Role::Member]),
                token_sha256: [dice.of(&[1, 2, 3, 4]); 32],
                expires_at: self.now + dice.of(&[-5, DAY]),
                revoked: false,
            }),
            Kind::RevokePrincipal => {
                let known: Vec<_> = self.state.principals().iter().map(|(key, _)| key.clone()).collect();
                let nobody = (Role::Auditor, PrincipalId::trusted("nobody"));
                let (role, id) = dice.pick(&known).cloned().unwrap_or(nobody);
                Command::RevokePrincipal { role, id }
            }
            Kind::CreateOffer => {
                let machine = self.some_machine(dice);
                Command::CreateOffer(self.offer(machine.as_str(), dice))
            }
            Kind::Lend | Kind::PutCalendar | Kind::Block | Kind::Import | Kind::Roll => {
                self.planning(kind, dice)?
            }
            Kind::WithdrawOffer => {
                let standing = |o: &&Arc<offer::Offer>| !o.withdrawn;
                let ids: Vec<OfferId> =
                    self.state.offers().values().filter(standing).map(|o| o.id.clone()).collect();
                let offer = if dice.one_in(9) { OfferId::trusted("o1") } else { dice.pick(&ids)?.clone() };
                Command::WithdrawOffer { offer, accept_disturbance: !dice.one_in(3) }
            }
            Kind::BookWell | Kind::BookBlindly => {
                caller = buyer(dice.of(&["bo", "bi"]));
                self.book(kind, caller.id.clone(), dice)?
            }
            Kind::Confirm => {
                let booking = self.some_booking(dice, |b| b.status == Status::Held)?;
                caller = self.owner(&booking, dice);
                Command::Confirm { booking }
            }
            Kind::Cancel => {
                let booking = self.some_booking(dice, Booking::is_open)?;
                caller = self.owner(&booking, dice);
                Command::Cancel { booking, reason: "no longer wanted".into() }
            }
            Kind::Amend => {
                let booking = self.some_booking(dice, Booking::is_open)?;
                caller = self.owner(&booking, dice);
                self.amend(booking, dice)?
            }
            Kind::OpenSession => {
                let planned = |_: &Booking, s: &booking::Step| !s.is_finished();
                let (booking, operation, _, start, _) = self.some_step(dice, planned)?;
                self.now = if dice.one_in(3) { self.now } else { self.now.max(start) };
                caller = self.owner(&booking, dice);
                Command::OpenSession { booking, operation }
            }
            Kind::CloseSession => {
                let session = self.some_session(dice)?;
                caller = self.of_a_session(&session, dice);
                Command::CloseSession { session, because: dice.of(&["", "lunch"]).into() }
            }
            Kind::Operate => {
                let session = self.some_session(dice)?;
                caller = self.of_a_session(&session, dice);
                let verb = dice.of(&remote::Verb::TABLE.map(|(verb, ..)| verb));
                Command::Operate(self.asked(session, verb, dice))
            }
            Kind::MoveWell => {
                let thaw = self.now.max(self.state.now()) + self.state.policy().freeze_s.max(3 * HOUR);
                let from = if dice.one_in(6) { 0 } else { thaw };
                self.moves(dice, PlanKind::Optimisation, |b, k| {
                    b.steps[k].is_planned() && b.steps[k].place.as_ref().is_some_and(|p| p.start >= from)
                })?
            }
            Kind::Repair => self.moves(dice, PlanKind::Repair, |b, k| b.steps[k].place.is_none())?,
            Kind::MoveBlindly => self.blind_moves(dice)?,
            Kind::Silence => {
                let since = dice.one_in(2).then(|| self.now - dice.below(7200) as i64);
                Command::NoteSilence { plant: self.some_plant(dice), since }
            }
            Kind::Attach => {
                let plant = self.some_plant(dice);
                self.attach_command(&plant, dice)
            }
            _ => self.report(kind, dice)?,
        };
        Some((caller, command))
    }

    pub(super) fn some_machine(&self, dice: &mut Dice) -> MachineId {
        let ids: Vec<MachineId> = self.state.stations().iter().map(|(id, _)| id.clone()).collect();
        if dice.one_in(40) {
            machine_id("nowhere")
        } else {
            dice.pick(&ids).cloned().unwrap_or(machine_id("m0"))
        }
    }

    pub(super) fn some_plant(&self, dice: &mut Dice) -> PlantId {
        let ids: Vec<PlantId> = self.state.plants().iter().map(|(id, _)| id.clone()).collect();
        dice.pick(&ids).cloned().unwrap_or(PlantId::trusted("ya-1"))
    }

    /// A booking, mostly one that it makes sense for.
    pub(super) fn some_booking(
        &self,
        dice: &mut Dice,
        sense: impl Fn(&Booking) -> bool,
    ) -> Option<BookingId> {
        let any = dice.one_in(8);
        let fits = |b: &&Arc<Booking>| any || sense(b);
        let ids: Vec<BookingId> = self.state.bookings().values().filter(fits).map(|b| b.id).collect();
        dice.pick(&ids).cloned()
    }

    fn owner(&self, booking: &BookingId, dice: &mut Dice) -> Caller {
        match self.state.bookings().get(booking) {
            Some(known) if !dice.one_in(12) => Caller { role: Role::Buyer, id: known.buyer.clone() },
            _ => buyer("bu"),
        }
    }
}
