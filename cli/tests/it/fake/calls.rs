//! The fake cluster's booking, remote, capacity, plan and admin services.

use super::{Service, reason, sample};
use millpool_proto::v1::admin_service_server::AdminService;
use millpool_proto::v1::booking_service_server::BookingService;
use millpool_proto::v1::capacity_service_server::CapacityService;
use millpool_proto::v1::plan_service_server::PlanService;
use millpool_proto::v1::remote_service_server::RemoteService;
use millpool_proto::v1::*;
use std::time::Duration;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Code, Request, Response, Status};
use tonic_types::{ErrorDetails, StatusExt as _};
type Stream<T> = ReceiverStream<Result<T, Status>>;

#[tonic::async_trait]
impl BookingService for Service {
    type WatchBookingsStream = Stream<WatchBookingsResponse>;

    async fn quote(&self, _: Request<QuoteRequest>) -> Result<Response<QuoteResponse>, Status> {
        let header = self.header();
        self.serve("Quote", |state| {
            Ok(QuoteResponse {
                header,
                options: state.options.clone(),
                obstacles: state.obstacles.clone(),
                notes: state.notes.clone(),
            })
        })
        .await
    }

    async fn book(&self, request: Request<BookRequest>) -> Result<Response<BookResponse>, Status> {
        let (header, request) = (self.header(), request.into_inner());
        self.serve("Book", |state| {
            state.request_ids_heard.push(request.request_id.clone());
            state.was_done(&request.request_id, &request)?;
            if let Some(answer) = state.answers.get(&request.request_id) {
                return Ok(answer.clone());
            }
            let mut booking = sample::booking(&format!("B{:06}", state.bookings.len() + 1));
            if request.hold_s > 0 {
                booking.status = BookingStatus::Held.into();
                booking.hold_expires_at_s = sample::NOW_S + i64::from(request.hold_s);
            }
            booking.order = request.order;
            state.change(booking.clone());
            let answer = BookResponse { header, booking: Some(booking), notes: state.notes.clone() };
            state.answers.insert(request.request_id, answer.clone());
            Ok(answer)
        })
        .await
    }

    async fn confirm_booking(
        &self,
        request: Request<ConfirmBookingRequest>,
    ) -> Result<Response<ConfirmBookingResponse>, Status> {
        let (header, request) = (self.header(), request.into_inner());
        self.serve("ConfirmBooking", |state| {
            let booking = state.bookings.get_mut(&request.booking_id).ok_or_else(unknown)?;
            booking.set_status(BookingStatus::Confirmed);
            Ok(ConfirmBookingResponse { header, booking: Some(booking.clone()) })
        })
        .await
    }

    async fn get_booking(
        &self,
        request: Request<GetBookingRequest>,
    ) -> Result<Response<GetBookingResponse>, Status> {
        let (header, request) = (self.header(), request.into_inner());
        self.serve("GetBooking", |state| {
            if state.caller_is_member {
                return Err(Status::permission_denied("a member may not read bookings"));
            }
            let booking = state.bookings.get(&request.booking_id).cloned().ok_or_else(unknown)?;
            Ok(GetBookingResponse { header, booking: Some(booking) })
        })
        .await
    }

    async fn list_bookings(
        &self,
        request: Request<ListBookingsRequest>,
    ) -> Result<Response<ListBookingsResponse>, Status> {
        let (header, request) = (self.header(), request.into_inner());
        self.serve("ListBookings", |state| {
            let page = request.page.clone().unwrap_or_default();
            let from = page.token.parse().unwrap_or(0_usize);
            let matching: Vec<Booking> = state
                .bookings
                .values()
                .filter(|booking| request.status == 0 || booking.status == request.status)
                .filter(|booking| !request.at_risk_only || booking.at_risk)
                .cloned()
                .collect();
            let until = (from + page.size as usize).min(matching.len());
            let next = if until < matching.len() { until.to_string() } else { String::new() };
            let bookings = matching[from..until].to_vec();
            Ok(ListBookingsResponse { header, bookings, next_page_token: next })
        })
        .await
    }

    async fn watch_bookings(
        &self,
        request: Request<WatchBookingsRequest>,
    ) -> Result<Response<Self::WatchBookingsStream>, Status> {
        let request = request.into_inner();
        let mut changes = self.cluster.changed.subscribe();
        let header = self.header();
        let ready = self.serve("WatchBookings", |state| {
            if request.start_revision > 0 && request.start_revision <= state.compacted_revision {
                let mut details = ErrorDetails::new();
                let oldest = (state.compacted_revision + 1).to_string();
                details.set_error_info("COMPACTED", "millpool", [("compacted_revision".to_owned(), oldest)]);
                return Err(Status::with_error_details(Code::OutOfRange, "no longer kept", details));
            }
            let mut first = Vec::new();
            if request.start_revision == 0 {
                first.push((state.revision, state.bookings.values().cloned().collect()));
            } else {
                let kept = state.history.iter().filter(|(at, _)| *at >= request.start_revision);
                first.extend(kept.map(|(at, booking)| (*at, vec![booking.clone()])));
            }
            Ok(first)
        });
        let mut first: Vec<(u64, Vec<Booking>)> = ready.await?.into_inner();
        let cut = request.start_revision == 0
            && std::mem::take(&mut self.cluster.state.lock().unwrap().cut_present);
        if cut {
            first[0].1.truncate(1);
        }
        let (sender, receiver) = mpsc::channel(64);
        let cluster = self.cluster.clone();
        tokio::spawn(async move {
            let message = |revision: u64, bookings: Vec<Booking>| WatchBookingsResponse {
                header: header.clone().map(|header| Header { revision, ..header }),
                bookings,
                continued: cut,
            };
            let mut last = request.start_revision.saturating_sub(1);
            for (revision, bookings) in first {
                last = last.max(revision);
                sender.send(Ok(message(revision, bookings))).await.ok();
            }
            if cut {
                return;
            }
            while changes.recv().await.is_ok() {
                let new: Vec<(u64, Booking)> = {
                    let state = cluster.state.lock().unwrap();
                    state.history.iter().filter(|(at, _)| *at > last).cloned().collect()
                };
                for (revision, booking) in new {
                    last = revision;
                    sender.send(Ok(message(revision, vec![booking]))).await.ok();
                }
            }
        });
        Ok(Response::new(ReceiverStream::new(receiver)))
    }

    async fn cancel_booking(
        &self,
        request: Request<CancelBookingRequest>,
    ) -> Result<Response<CancelBookingResponse>, Status> {
        let (header, request) = (self.header(), request.into_inner());
        self.serve("CancelBooking", |state| {
            let booking = state.bookings.get_mut(&request.booking_id).ok_or_else(unknown)?;
            booking.set_status(BookingStatus::Cancelled);
            Ok(CancelBookingResponse { header, booking: Some(booking.clone()) })
        })
        .await
    }
}

#[tonic::async_trait]
impl RemoteService for Service {
    async fn open_session(
        &self,
        request: Request<OpenSessionRequest>,
    ) -> Result<Response<OpenSessionResponse>, Status> {
        let (header, request) = (self.header(), request.into_inner());
        self.serve("OpenSession", |state| {
            if state.was_done(&request.request_id, &request)? && state.session.closed_at_s > 0 {
                return Ok(OpenSessionResponse { header, session: None });
            }
            let (commands, operation) = (Vec::new(), request.operation);
            let session = Session { commands, operation, ..state.session.clone() };
            let known = request.booking_id == session.booking_id;
            known.then_some(OpenSessionResponse { header, session: Some(session) }).ok_or_else(unknown)
        })
        .await
    }

    async fn close_session(
        &self,
        request: Request<CloseSessionRequest>,
    ) -> Result<Response<CloseSessionResponse>, Status> {
        let (header, request) = (self.header(), request.into_inner());
        self.serve("CloseSession", |state| {
            state.session.closed_at_s = sample::NOW_S;
            state.session.closed_because = format!("closed by Buyer bo: {}", request.because);
            Ok(CloseSessionResponse { header, session: Some(state.session.clone()) })
        })
        .await
    }

    /// A start finds the door open, a resume and what is still fetched are not heard of, everything else is done.
    async fn operate(&self, request: Request<OperateRequest>) -> Result<Response<OperateResponse>, Status> {
        let (header, request) = (self.header(), request.into_inner());
        self.serve("Operate", |state| {
            let outcome = match request.verb() {
                RemoteVerb::Resume => None,
                RemoteVerb::Put if state.fetching => None,
                RemoteVerb::Start => {
                    Some(sample::outcome(RemoteVerdict::Refused, "interlock \"door\" is open"))
                }
                RemoteVerb::Stop => Some(sample::outcome(RemoteVerdict::Unknown, "no answer within 5 s")),
                _ => Some(sample::outcome(RemoteVerdict::Done, "done (return status 1)")),
            };
            let command = RemoteCommand {
                nonce: state.session.commands.len() as u32 + 1,
                verb: request.verb,
                by: "buyer:bo".to_owned(),
                asked_at_s: sample::NOW_S,
                valid_s: request.valid_s,
                program: request.program,
                program_sha256: request.program_sha256,
                program_bytes: request.program_bytes,
                consent_s: request.consent_s,
                outcome,
                taken_back: None,
            };
            state.session.commands.push(command.clone());
            Ok(OperateResponse { header, command: Some(command) })
        })
        .await
    }

    async fn upload_program(
        &self,
        request: Request<UploadProgramRequest>,
    ) -> Result<Response<UploadProgramResponse>, Status> {
        let (header, request) = (self.header(), request.into_inner());
        self.serve("UploadProgram", |state| {
            if request.program.is_empty() {
                return Err(Status::invalid_argument("the program has no name"));
            }
            if state.session.closed_at_s != 0 {
                return Err(Status::failed_precondition("the session is over"));
            }
            if request.offset == 0 {
                state.uploaded.clear();
            }
            if request.offset as usize != state.uploaded.len() {
                return Err(Status::failed_precondition("that is not what comes next"));
            }
            state.uploaded.extend_from_slice(&request.part);
            let received_bytes = state.uploaded.len() as u64;
            Ok(UploadProgramResponse { header, received_bytes })
        })
        .await
    }

    async fn get_session(
        &self,
        _: Request<GetSessionRequest>,
    ) -> Result<Response<GetSessionResponse>, Status> {
        let header = self.header();
        self.serve("GetSession", |state| {
            if state.fetching {
                return Err(unknown());
            }
            let view = (state.session.closed_at_s == 0).then(sample::session_view);
            Ok(GetSessionResponse { header, session: Some(state.session.clone()), view })
        })
        .await
    }

    async fn list_sessions(
        &self,
        _: Request<ListSessionsRequest>,
    ) -> Result<Response<ListSessionsResponse>, Status> {
        let header = self.header();
        self.serve("ListSessions", |state| {
            let sessions = vec![state.session.clone()];
            Ok(ListSessionsResponse { header, sessions, next_page_token: String::new() })
        })
        .await
    }
}

fn unknown() -> Status {
    reason(Code::NotFound, "BOOKING_NOT_FOUND", "there is no such booking")
}

/// Puts a thing in place of the one with the same id.
fn put<T: Clone>(things: &mut Vec<T>, thing: T, same: impl Fn(&T) -> bool) -> T {
    things.retain(|known| !same(known));
    things.push(thing.clone());
    thing
}

#[tonic::async_trait]
impl CapacityService for Service {
    async fn put_member(
        &self,
        request: Request<PutMemberRequest>,
    ) -> Result<Response<PutMemberResponse>, Status> {
        let (header, request) = (self.header(), request.into_inner());
        self.serve("PutMember", |state| {
            state.was_done(&request.request_id, &request)?;
            let mut member = request.member.unwrap();
            member.revision = request.expected_revision + 1;
            let id = member.id.clone();
            let member = put(&mut state.members, member, |known| known.id == id);
            Ok(PutMemberResponse { header, member: Some(member) })
        })
        .await
    }

    async fn list_members(
        &self,
        _: Request<ListMembersRequest>,
    ) -> Result<Response<ListMembersResponse>, Status> {
        let header = self.header();
        self.serve("ListMembers", |state| {
            let members = state.members.clone();
            Ok(ListMembersResponse { header, members, next_page_token: String::new() })
        })
        .await
    }

    async fn put_plant(
        &self,
        request: Request<PutPlantRequest>,
    ) -> Result<Response<PutPlantResponse>, Status> {
        let (header, request) = (self.header(), request.into_inner());
        self.serve("PutPlant", |state| {
            state.was_done(&request.request_id, &request)?;
            let mut plant = request.plant.unwrap();
            plant.revision = request.expected_revision + 1;
            let id = plant.id.clone();
            let plant = put(&mut state.plants, plant, |known| known.id == id);
            Ok(PutPlantResponse { header, plant: Some(plant) })
        })
        .await
    }

    async fn list_plants(
        &self,
        _: Request<ListPlantsRequest>,
    ) -> Result<Response<ListPlantsResponse>, Status> {
        let header = self.header();
        self.serve("ListPlants", |state| {
            let plants = state.plants.clone();
            Ok(ListPlantsResponse { header, plants, next_page_token: String::new() })
        })
        .await
    }

    async fn put_machine(
        &self,
        request: Request<PutMachineRequest>,
    ) -> Result<Response<PutMachineResponse>, Status> {
        let (header, request) = (self.header(), request.into_inner());
        self.serve("PutMachine", |state| {
            state.was_done(&request.request_id, &request)?;
            let mut machine = request.machine.unwrap();
            machine.revision = request.expected_revision + 1;
            let id = machine.id.clone();
            let machine = put(&mut state.machines, machine, |known| known.id == id);
            Ok(PutMachineResponse { header, machine: Some(machine) })
        })
        .await
    }

    async fn list_machines(
        &self,
        _: Request<ListMachinesRequest>,
    ) -> Result<Response<ListMachinesResponse>, Status> {
        let header = self.header();
        self.serve("ListMachines", |state| {
            let machines = state.machines.clone();
            Ok(ListMachinesResponse { header, machines, next_page_token: String::new() })
        })
        .await
    }

    async fn create_offer(
        &self,
        request: Request<CreateOfferRequest>,
    ) -> Result<Response<CreateOfferResponse>, Status> {
        let (header, request) = (self.header(), request.into_inner());
        self.serve("CreateOffer", |state| {
            state.was_done(&request.request_id, &request)?;
            let offer = request.offer.unwrap();
            state.offers.push(offer.clone());
            let machine = state.machines.iter().find(|machine| machine.id == offer.machine_id);
            let plant_unheard = machine.is_some_and(|machine| machine.plant_id == sample::UNHEARD);
            Ok(CreateOfferResponse { header, offer: Some(offer), plant_unheard })
        })
        .await
    }

    async fn list_offers(
        &self,
        _: Request<ListOffersRequest>,
    ) -> Result<Response<ListOffersResponse>, Status> {
        let header = self.header();
        self.serve("ListOffers", |state| {
            let offers = state.offers.clone();
            Ok(ListOffersResponse { header, offers, next_page_token: String::new() })
        })
        .await
    }

    async fn withdraw_offer(
        &self,
        request: Request<WithdrawOfferRequest>,
    ) -> Result<Response<WithdrawOfferResponse>, Status> {
        let (header, request) = (self.header(), request.into_inner());
        self.serve("WithdrawOffer", |state| {
            let offer = state.offers.iter_mut().find(|offer| offer.id == request.offer_id);
            let offer = offer.ok_or_else(unknown)?;
            if !request.preview && !request.accept_disturbance {
                return Err(reason(Code::FailedPrecondition, "WOULD_DISTURB", "accepted: true"));
            }
            offer.withdrawn = !request.preview;
            let disturbed = vec![DisturbedOperation {
                booking_id: "B000001".to_owned(),
                operation: 0,
                machine_id: offer.machine_id.clone(),
                window: Some(Window { start_s: sample::NOW_S + 3600, end_s: sample::NOW_S + 9000 }),
            }];
            Ok(WithdrawOfferResponse { header, offer: Some(offer.clone()), disturbed, impact: None })
        })
        .await
    }
}

#[tonic::async_trait]
impl PlanService for Service {
    type WatchPlanStream = Stream<WatchPlanResponse>;

    async fn get_plan(&self, _: Request<GetPlanRequest>) -> Result<Response<GetPlanResponse>, Status> {
        let header = self.header();
        self.serve("GetPlan", |state| Ok(GetPlanResponse { header, ..state.plan.clone() })).await
    }

    async fn get_indicators(
        &self,
        request: Request<GetIndicatorsRequest>,
    ) -> Result<Response<GetIndicatorsResponse>, Status> {
        let (header, request) = (self.header(), request.into_inner());
        self.serve("GetIndicators", |state| {
            let grouped = request.group() != IndicatorGroup::All;
            let indicators = state.indicators.iter().filter(|i| i.group_id.is_empty() != grouped);
            let indicators = indicators.map(|i| Indicators { start_s: request.from_s, ..i.clone() });
            Ok(GetIndicatorsResponse { header, indicators: indicators.collect() })
        })
        .await
    }

    async fn watch_plan(
        &self,
        _: Request<WatchPlanRequest>,
    ) -> Result<Response<Self::WatchPlanStream>, Status> {
        let header = self.header();
        let first =
            self.serve("WatchPlan", |state| Ok(WatchPlanResponse { header, summary: state.plan.summary }));
        let mut figures = first.await?.into_inner();
        let (sender, receiver) = mpsc::channel(1);
        let cluster = self.cluster.clone();
        tokio::spawn(async move {
            // Changed or not.
            while sender.send(Ok(figures.clone())).await.is_ok() {
                tokio::time::sleep(Duration::from_millis(20)).await;
                figures.summary = cluster.state.lock().unwrap().plan.summary;
            }
        });
        Ok(Response::new(ReceiverStream::new(receiver)))
    }

    async fn explain(&self, _: Request<ExplainRequest>) -> Result<Response<ExplainResponse>, Status> {
        let header = self.header();
        self.serve("Explain", |_| Ok(ExplainResponse { header, ..sample::explanation() })).await
    }
}

#[tonic::async_trait]
impl AdminService for Service {
    async fn get_status(&self, _: Request<GetStatusRequest>) -> Result<Response<GetStatusResponse>, Status> {
        let (header, id) = (self.header(), self.id);
        self.serve("GetStatus", |state| {
            let (leader_id, term) = if state.leader_cut_off && id != 1 { (2, 4) } else { (1, 3) };
            Ok(GetStatusResponse {
                header: header.map(|header| Header { term, ..header }),
                version: "0.1.0".to_owned(),
                commit: "9a0c8af".to_owned(),
                leader_id,
                nodes: state.nodes.clone(),
                last_log_index: 1240,
                applied_index: 1240 - (id - 1) * 3,
                snapshot_index: 1000,
                state_hash: 0x7f3a_0c11_9d2e_4b58,
                agents_connected: if id == 1 { 4 } else { 0 },
                counts: Some(sample::counts()),
                format: 2,
                format_max: 2,
                ..GetStatusResponse::default()
            })
        })
        .await
    }

    type BackupStream = ReceiverStream<Result<BackupResponse, Status>>;

    /// A backup in two pieces; one that is to be cut ends after the first.
    async fn backup(&self, _: Request<BackupRequest>) -> Result<Response<Self::BackupStream>, Status> {
        use backup_response::Part;
        let header = self.header();
        let cut = self.serve("Backup", |state| Ok(std::mem::take(&mut state.cut_backup))).await?.into_inner();
        let (to, from) = mpsc::channel(8);
        let whole = b"the whole state";
        let mut parts = vec![
            Part::Start(BackupStart { header, bytes: whole.len() as u64 }),
            Part::Body(whole[..9].to_vec().into()),
        ];
        if !cut {
            parts.push(Part::Body(whole[9..].to_vec().into()));
            parts.push(Part::End(BackupEnd { crc32c: crc32c::crc32c(whole) }));
        }
        for part in parts {
            to.send(Ok(BackupResponse { part: Some(part) })).await.unwrap();
        }
        Ok(Response::new(ReceiverStream::new(from)))
    }

    async fn add_node(&self, request: Request<AddNodeRequest>) -> Result<Response<AddNodeResponse>, Status> {
        let (header, node) = (self.header(), request.into_inner().node.unwrap());
        self.serve("AddNode", |state| {
            state.nodes_added += 1;
            state.nodes.push(node);
            Ok(AddNodeResponse { header, nodes: state.nodes.clone() })
        })
        .await
    }

    async fn remove_node(
        &self,
        request: Request<RemoveNodeRequest>,
    ) -> Result<Response<RemoveNodeResponse>, Status> {
        let (header, id) = (self.header(), request.into_inner().node_id);
        self.serve("RemoveNode", |state| {
            state.nodes.retain(|node| node.id != id);
            Ok(RemoveNodeResponse { header, nodes: state.nodes.clone() })
        })
        .await
    }

    async fn transfer_leader(
        &self,
        request: Request<TransferLeaderRequest>,
    ) -> Result<Response<TransferLeaderResponse>, Status> {
        let (header, id) = (self.header(), request.into_inner().node_id);
        self.serve("TransferLeader", |_| Ok(TransferLeaderResponse { header, leader_id: id.max(2) })).await
    }

    async fn take_snapshot(
        &self,
        _: Request<TakeSnapshotRequest>,
    ) -> Result<Response<TakeSnapshotResponse>, Status> {
        let header = self.header();
        self.serve("TakeSnapshot", |_| Ok(TakeSnapshotResponse { header, snapshot_index: 1240 })).await
    }

    async fn put_principal(
        &self,
        request: Request<PutPrincipalRequest>,
    ) -> Result<Response<PutPrincipalResponse>, Status> {
        let (header, request) = (self.header(), request.into_inner());
        self.serve("PutPrincipal", |state| {
            let told = state.was_done(&request.request_id, &request)?;
            let token = if told { String::new() } else { "mp_5ecret".to_owned() };
            Ok(PutPrincipalResponse { header, principal: request.principal, token })
        })
        .await
    }

    async fn list_principals(
        &self,
        _: Request<ListPrincipalsRequest>,
    ) -> Result<Response<ListPrincipalsResponse>, Status> {
        let header = self.header();
        self.serve("ListPrincipals", |state| {
            let principals = state.principals.clone();
            Ok(ListPrincipalsResponse { header, principals, next_page_token: String::new() })
        })
        .await
    }

    async fn revoke_principal(
        &self,
        request: Request<RevokePrincipalRequest>,
    ) -> Result<Response<RevokePrincipalResponse>, Status> {
        let (header, request) = (self.header(), request.into_inner());
        self.serve("RevokePrincipal", |_| {
            let (id, role) = (request.id, request.role);
            let principal = Principal { id, role, expires_at_s: sample::NOW_S + 86_400, revoked: true };
            Ok(RevokePrincipalResponse { header, principal: Some(principal) })
        })
        .await
    }

    async fn get_policy(&self, _: Request<GetPolicyRequest>) -> Result<Response<GetPolicyResponse>, Status> {
        let header = self.header();
        self.serve("GetPolicy", |state| {
            Ok(GetPolicyResponse { header, policy: Some(state.policy.clone()), ..Default::default() })
        })
        .await
    }

    async fn put_policy(
        &self,
        request: Request<PutPolicyRequest>,
    ) -> Result<Response<PutPolicyResponse>, Status> {
        let (header, request) = (self.header(), request.into_inner());
        self.serve("PutPolicy", |state| {
            state.policy = request.policy.unwrap();
            state.policy.revision = request.expected_revision + 1;
            Ok(PutPolicyResponse { header, policy: Some(state.policy.clone()) })
        })
        .await
    }
}
