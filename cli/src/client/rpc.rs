//! Unary and watch RPCs as methods of [`Client`], generated from one table of retry class, service, request and
//! response.

use super::retry::{Attempts, Repeat};
use super::watch::{Follow, Watch};
use super::{ANSWER_BYTES_MAX, Client, ClientError};
use futures::future::BoxFuture;
use millpool_proto::v1::{
    access_service_client::AccessServiceClient, accounting_service_client::AccountingServiceClient,
    admin_service_client::AdminServiceClient, amendment_service_client::AmendmentServiceClient,
    audit_service_client::AuditServiceClient, billing_service_client::BillingServiceClient,
    booking_service_client::BookingServiceClient, capacity_service_client::CapacityServiceClient,
    catalogue_service_client::CatalogueServiceClient, diagnostics_service_client::DiagnosticsServiceClient,
    enquiry_service_client::EnquiryServiceClient, fulfilment_service_client::FulfilmentServiceClient,
    import_mapping_service_client::ImportMappingServiceClient, insight_service_client::InsightServiceClient,
    join_service_client::JoinServiceClient, learning_service_client::LearningServiceClient,
    order_list_service_client::OrderListServiceClient, part_library_service_client::PartLibraryServiceClient,
    people_service_client::PeopleServiceClient, plan_service_client::PlanServiceClient,
    plant_service_client::PlantServiceClient, proof_service_client::ProofServiceClient,
    remote_service_client::RemoteServiceClient, shop_floor_service_client::ShopFloorServiceClient,
    slot_service_client::SlotServiceClient, *,
};

/// A request with a request id.
pub trait Write: Clone {
    /// The id by which repetitions are known.
    fn request_id_mut(&mut self) -> &mut String;
}

macro_rules! write {
    ($($request:ty),* $(,)?) => {$(
        impl Write for $request {
            fn request_id_mut(&mut self) -> &mut String {
                &mut self.request_id
            }
        }
    )*};
}
write!(
    BookRequest,
    ConfirmBookingRequest,
    CancelBookingRequest,
    AmendBookingRequest,
    ResolveShortDeliveryRequest,
    PutMemberRequest,
    PutPlantRequest,
    PutMachineRequest,
    CreateOfferRequest,
    WithdrawOfferRequest,
    PutCalendarRequest,
    BlockTimeRequest,
    ImportMachinesRequest,
    PutBuyerRequest,
    PutPrincipalRequest,
    RevokePrincipalRequest,
    EditPersonRequest,
    RemovePersonRequest,
    CreateTokenRequest,
    RevokeTokenRequest,
    SetCompanyStatusRequest,
    LinkCompanyRequest,
    PutPolicyRequest,
    PutCatalogueRequest,
    OpenSessionRequest,
    CloseSessionRequest,
    OperateRequest,
    InvitePersonRequest,
    UpdatePersonRequest,
    ReportWorkRequest,
    CloseMonthRequest,
    RecordPaymentRequest,
    ReversePaymentRequest,
    CorrectUsageRequest,
    OpenDisputeRequest,
    ResolveDisputeRequest,
    AnswerDisputeRequest,
    ReverseRulingRequest,
    PutBillingProfileRequest,
    RotateSigningKeyRequest,
    BillEarlierBookingsRequest,
    PutImportMappingRequest,
    PutPartRequest,
    RemovePartRequest,
    OpenEnquiryRequest,
    AnswerEnquiryRequest,
    CloseEnquiryRequest,
    ActRequest,
    PutCompanyRequest,
    ApplyPresetRequest,
    BookSlotRequest,
    PutHourlyMachineRequest,
);

/// Fills in an empty request id, and answers with the id.
fn identified(client: &Client, request: &mut impl Write) -> String {
    let id = request.request_id_mut();
    if id.is_empty() {
        *id = client.fresh_request_id();
    }
    id.clone()
}

macro_rules! methods {
    ($($(#[$doc:meta])* $kind:ident $service:ident $method:ident $rpc:literal
        ($request:ty) -> $answer:ty;)*) => {
        impl Client {$(
            $(#[$doc])*
            pub fn $method(&self, request: $request) -> BoxFuture<'_, Result<$answer, ClientError>> {
                let (request, request_id, repeat) = methods!(@$kind self request);
                let attempts = Attempts::new(self, $rpc, repeat, request_id);
                // Boxed, so that it is compiled here and not in every program that asks.
                Box::pin(async move {
                    let answer = attempts
                        .run(request, |channel, request| async move {
                            $service::new(channel)
                                .max_decoding_message_size(ANSWER_BYTES_MAX)
                                .$method(request)
                                .await
                        })
                        .await?;
                    Ok(answer.0)
                })
            }
        )*}
    };
    (@read $client:ident $request:ident) => {($request, None, Repeat::Read)};
    (@repeatable $client:ident $request:ident) => {($request, None, Repeat::Write)};
    (@once $client:ident $request:ident) => {($request, None, Repeat::Once)};
    (@write $client:ident $request:ident) => {{
        let mut request = $request;
        let id = identified($client, &mut request);
        (request, Some(id), Repeat::Write)
    }};
}

methods! {
    /// Asks for options; keeps nothing.
    read BookingServiceClient quote "Quote" (QuoteRequest) -> QuoteResponse;
    /// Books, or holds. An empty request id is filled in.
    write BookingServiceClient book "Book" (BookRequest) -> BookResponse;
    /// Confirms a hold. An empty request id is filled in.
    write BookingServiceClient confirm_booking "ConfirmBooking"
        (ConfirmBookingRequest) -> ConfirmBookingResponse;
    /// One booking.
    read BookingServiceClient get_booking "GetBooking" (GetBookingRequest) -> GetBookingResponse;
    /// One page of bookings.
    read BookingServiceClient list_bookings "ListBookings" (ListBookingsRequest) -> ListBookingsResponse;
    /// Cancels. An empty request id is filled in.
    write BookingServiceClient cancel_booking "CancelBooking"
        (CancelBookingRequest) -> CancelBookingResponse;
    /// Amends a booking, or previews that. An empty request id is filled in.
    write AmendmentServiceClient amend_booking "AmendBooking" (AmendBookingRequest) -> AmendBookingResponse;
    /// Accepts or remakes a short delivery, or previews that. An empty request id is filled in.
    write AmendmentServiceClient resolve_short_delivery "ResolveShortDelivery"
        (ResolveShortDeliveryRequest) -> ResolveShortDeliveryResponse;

    /// Starts planning a list of orders.
    read OrderListServiceClient plan_order_list "PlanOrderList"
        (PlanOrderListRequest) -> PlanOrderListResponse;
    /// A list's progress, and a page of its rows.
    read OrderListServiceClient get_order_list "GetOrderList"
        (GetOrderListRequest) -> GetOrderListResponse;
    /// The caller's recent lists.
    read OrderListServiceClient list_order_lists "ListOrderLists"
        (ListOrderListsRequest) -> ListOrderListsResponse;
    /// Starts booking a planned list.
    repeatable OrderListServiceClient book_order_list "BookOrderList"
        (BookOrderListRequest) -> BookOrderListResponse;
    /// Stops planning or booking a list.
    repeatable OrderListServiceClient cancel_order_list "CancelOrderList"
        (CancelOrderListRequest) -> CancelOrderListResponse;
    /// A company's saved import mapping.
    read ImportMappingServiceClient get_import_mapping "GetImportMapping"
        (GetImportMappingRequest) -> GetImportMappingResponse;
    /// Saves an import mapping. An empty request id is filled in.
    write ImportMappingServiceClient put_import_mapping "PutImportMapping"
        (PutImportMappingRequest) -> PutImportMappingResponse;
    /// A page of your part library.
    read PartLibraryServiceClient list_parts "ListParts"
        (ListPartsRequest) -> ListPartsResponse;
    /// A part of your library.
    read PartLibraryServiceClient get_part "GetPart"
        (GetPartRequest) -> GetPartResponse;
    /// Saves a part. An empty request id is filled in.
    write PartLibraryServiceClient put_part "PutPart"
        (PutPartRequest) -> PutPartResponse;
    /// Removes a part. An empty request id is filled in.
    write PartLibraryServiceClient remove_part "RemovePart"
        (RemovePartRequest) -> RemovePartResponse;
    /// The plants that can be asked for times.
    read EnquiryServiceClient list_eligible_plants "ListEligiblePlants"
        (ListEligiblePlantsRequest) -> ListEligiblePlantsResponse;
    /// Asks plants for a route and times. An empty request id is filled in.
    write EnquiryServiceClient open_enquiry "OpenEnquiry"
        (OpenEnquiryRequest) -> OpenEnquiryResponse;
    /// Answers or declines an enquiry. An empty request id is filled in.
    write EnquiryServiceClient answer_enquiry "AnswerEnquiry"
        (AnswerEnquiryRequest) -> AnswerEnquiryResponse;
    /// Closes an enquiry. An empty request id is filled in.
    write EnquiryServiceClient close_enquiry "CloseEnquiry"
        (CloseEnquiryRequest) -> CloseEnquiryResponse;
    /// One enquiry.
    read EnquiryServiceClient get_enquiry "GetEnquiry"
        (GetEnquiryRequest) -> GetEnquiryResponse;
    /// A page of your enquiries.
    read EnquiryServiceClient list_enquiries "ListEnquiries"
        (ListEnquiriesRequest) -> ListEnquiriesResponse;

    /// A booking's likely date and confidence.
    read LearningServiceClient get_forecast "GetForecast" (GetForecastRequest) -> GetForecastResponse;
    /// Actual against stated times.
    read LearningServiceClient get_learned_times "GetLearnedTimes" (GetLearnedTimesRequest) -> GetLearnedTimesResponse;
    /// Achieved against stated confidence.
    read LearningServiceClient get_promise_history "GetPromiseHistory" (GetPromiseHistoryRequest) -> GetPromiseHistoryResponse;
    /// Members' won and lost hours.
    read LearningServiceClient get_lost_hours "GetLostHours" (GetLostHoursRequest) -> GetLostHoursResponse;
    /// Plan history and refused demand.
    read InsightServiceClient get_insights "GetInsights" (GetInsightsRequest) -> GetInsightsResponse;
    /// Optimality proofs for parts of the plan.
    read ProofServiceClient prove_plan "ProvePlan" (ProvePlanRequest) -> ProvePlanResponse;

    /// Creates or replaces a member. An empty request id is filled in.
    write CapacityServiceClient put_member "PutMember" (PutMemberRequest) -> PutMemberResponse;
    /// One page of members.
    read CapacityServiceClient list_members "ListMembers" (ListMembersRequest) -> ListMembersResponse;
    /// Creates or replaces a plant. An empty request id is filled in.
    write CapacityServiceClient put_plant "PutPlant" (PutPlantRequest) -> PutPlantResponse;
    /// Replaces a plant's join token. It is retried like a read, because only the last token counts.
    read JoinServiceClient create_join_token "CreateJoinToken" (CreateJoinTokenRequest) -> CreateJoinTokenResponse;
    /// One page of plants.
    read CapacityServiceClient list_plants "ListPlants" (ListPlantsRequest) -> ListPlantsResponse;
    /// Creates or replaces a machine. An empty request id is filled in.
    write CapacityServiceClient put_machine "PutMachine" (PutMachineRequest) -> PutMachineResponse;
    /// One page of machines.
    read CapacityServiceClient list_machines "ListMachines" (ListMachinesRequest) -> ListMachinesResponse;
    /// Creates an offer. An empty request id is filled in.
    write CapacityServiceClient create_offer "CreateOffer" (CreateOfferRequest) -> CreateOfferResponse;
    /// One page of offers.
    read CapacityServiceClient list_offers "ListOffers" (ListOffersRequest) -> ListOffersResponse;
    /// Withdraws an offer, or previews that. An empty request id is filled in.
    write CapacityServiceClient withdraw_offer "WithdrawOffer"
        (WithdrawOfferRequest) -> WithdrawOfferResponse;

    /// The names of machine classes, materials and outside steps.
    read CatalogueServiceClient get_catalogue "GetCatalogue" (GetCatalogueRequest) -> GetCatalogueResponse;
    /// Replaces the catalogue. An empty request id is filled in.
    write CatalogueServiceClient put_catalogue "PutCatalogue" (PutCatalogueRequest) -> PutCatalogueResponse;

    /// A plant's calendar and blocked time.
    read PlantServiceClient get_calendar "GetCalendar" (GetCalendarRequest) -> GetCalendarResponse;
    /// Replaces a plant's calendar, or previews that. An empty request id is filled in.
    write PlantServiceClient put_calendar "PutCalendar" (PutCalendarRequest) -> PutCalendarResponse;
    /// Blocks machine time or gives it back, or previews that. An empty request id is filled in.
    write PlantServiceClient block_time "BlockTime" (BlockTimeRequest) -> BlockTimeResponse;
    /// Imports a plant's machine list, or previews that. An empty request id is filled in.
    write PlantServiceClient import_machines "ImportMachines"
        (ImportMachinesRequest) -> ImportMachinesResponse;

    /// The plan, or a part of it.
    read PlanServiceClient get_plan "GetPlan" (GetPlanRequest) -> GetPlanResponse;
    /// Why a booking is where it is, or why an order finds no place.
    read PlanServiceClient explain "Explain" (ExplainRequest) -> ExplainResponse;
    /// What machines did with their time.
    read PlanServiceClient get_indicators "GetIndicators" (GetIndicatorsRequest) -> GetIndicatorsResponse;

    /// Begins a session of remote operation. An empty request id is filled in.
    write RemoteServiceClient open_session "OpenSession" (OpenSessionRequest) -> OpenSessionResponse;
    /// Ends a session. An empty request id is filled in.
    write RemoteServiceClient close_session "CloseSession" (CloseSessionRequest) -> CloseSessionResponse;
    /// Asks something of a machine, and waits for what came of it. An empty request id is filled in.
    write RemoteServiceClient operate "Operate" (OperateRequest) -> OperateResponse;
    /// Hands over a part of a program's content. The same part may be handed over again.
    read RemoteServiceClient upload_program "UploadProgram" (UploadProgramRequest) -> UploadProgramResponse;
    /// One session with its commands.
    read RemoteServiceClient get_session "GetSession" (GetSessionRequest) -> GetSessionResponse;
    /// One page of sessions.
    read RemoteServiceClient list_sessions "ListSessions" (ListSessionsRequest) -> ListSessionsResponse;

    /// One job, as a plant that is assigned to it sees it.
    read ShopFloorServiceClient get_job "GetJob" (GetJobRequest) -> GetJobResponse;
    /// Reports work by hand. An empty request id is filled in.
    write ShopFloorServiceClient report_work "ReportWork" (ReportWorkRequest) -> ReportWorkResponse;

    /// Free hourly slots with their prices.
    read SlotServiceClient list_slots "ListSlots" (ListSlotsRequest) -> ListSlotsResponse;
    /// Books a machine by the hour. An empty request id is filled in.
    write SlotServiceClient book_slot "BookSlot" (BookSlotRequest) -> BookSlotResponse;
    /// The machines that can be booked by the hour.
    read SlotServiceClient list_hourly_machines "ListHourlyMachines"
        (ListHourlyMachinesRequest) -> ListHourlyMachinesResponse;
    /// Opts a machine in or out. An empty request id is filled in.
    write SlotServiceClient put_hourly_machine "PutHourlyMachine"
        (PutHourlyMachineRequest) -> PutHourlyMachineResponse;

    /// One page of a to-do list.
    read FulfilmentServiceClient list_todos "ListTodos" (ListTodosRequest) -> ListTodosResponse;
    /// A booking's jobs, transfers and timeline.
    read FulfilmentServiceClient get_fulfilment "GetFulfilment"
        (GetFulfilmentRequest) -> GetFulfilmentResponse;
    /// Takes a fulfilment step, or previews it. An empty request id is filled in.
    write FulfilmentServiceClient act "Act" (ActRequest) -> ActResponse;
    /// One page of jobs.
    read FulfilmentServiceClient list_jobs "ListJobs" (ListJobsRequest) -> ListJobsResponse;
    /// A company's settings.
    read FulfilmentServiceClient get_company "GetCompany" (GetCompanyRequest) -> GetCompanyResponse;
    /// Replaces a company's settings. An empty request id is filled in.
    write FulfilmentServiceClient put_company "PutCompany" (PutCompanyRequest) -> PutCompanyResponse;
    /// Applies a policy preset. An empty request id is filled in.
    write FulfilmentServiceClient apply_preset "ApplyPreset" (ApplyPresetRequest) -> ApplyPresetResponse;

    /// One account's statement for a month.
    read BillingServiceClient get_statement "GetStatement" (GetStatementRequest) -> GetStatementResponse;
    /// A booking's charges.
    read BillingServiceClient get_charges "GetCharges" (GetChargesRequest) -> GetChargesResponse;
    /// The billing months.
    read BillingServiceClient list_months "ListMonths" (ListMonthsRequest) -> ListMonthsResponse;
    /// Who pays whom for a month.
    read BillingServiceClient get_settlement "GetSettlement" (GetSettlementRequest) -> GetSettlementResponse;
    /// Closes a month. An empty request id is filled in.
    write BillingServiceClient close_month "CloseMonth" (CloseMonthRequest) -> CloseMonthResponse;
    /// Records a payment. An empty request id is filled in.
    write BillingServiceClient record_payment "RecordPayment" (RecordPaymentRequest) -> RecordPaymentResponse;
    /// Reverses a payment. An empty request id is filled in.
    write BillingServiceClient reverse_payment "ReversePayment"
        (ReversePaymentRequest) -> ReversePaymentResponse;
    /// Corrects an operation's times. An empty request id is filled in.
    write BillingServiceClient correct_usage "CorrectUsage" (CorrectUsageRequest) -> CorrectUsageResponse;
    /// Disputes a line. An empty request id is filled in.
    write BillingServiceClient open_dispute "OpenDispute" (OpenDisputeRequest) -> OpenDisputeResponse;
    /// Resolves a dispute. An empty request id is filled in.
    write BillingServiceClient resolve_dispute "ResolveDispute"
        (ResolveDisputeRequest) -> ResolveDisputeResponse;
    /// Answers a dispute. An empty request id is filled in.
    write AccountingServiceClient answer_dispute "AnswerDispute"
        (AnswerDisputeRequest) -> AnswerDisputeResponse;
    /// Takes back a ruling. An empty request id is filled in.
    write AccountingServiceClient reverse_ruling "ReverseRuling"
        (ReverseRulingRequest) -> ReverseRulingResponse;
    /// Payment details.
    read AccountingServiceClient get_billing_profile "GetBillingProfile"
        (GetBillingProfileRequest) -> GetBillingProfileResponse;
    /// Replaces payment details. An empty request id is filled in.
    write AccountingServiceClient put_billing_profile "PutBillingProfile"
        (PutBillingProfileRequest) -> PutBillingProfileResponse;
    /// Unpaid balances by age.
    read AccountingServiceClient get_ageing "GetAgeing"
        (GetAgeingRequest) -> GetAgeingResponse;
    /// Replaces the audit log's signing key. An empty request id is filled in.
    write AccountingServiceClient rotate_signing_key "RotateSigningKey"
        (RotateSigningKeyRequest) -> RotateSigningKeyResponse;
    /// One page of disputes.
    read BillingServiceClient list_disputes "ListDisputes" (ListDisputesRequest) -> ListDisputesResponse;
    /// Bills bookings from before the ledger, or previews that. An empty request id is filled in.
    write BillingServiceClient bill_earlier_bookings "BillEarlierBookings"
        (BillEarlierBookingsRequest) -> BillEarlierBookingsResponse;
    /// One page of ledger entries.
    read BillingServiceClient list_journal "ListJournal" (ListJournalRequest) -> ListJournalResponse;
    /// A member's income per machine.
    read BillingServiceClient get_machine_income "GetMachineIncome"
        (GetMachineIncomeRequest) -> GetMachineIncomeResponse;
    /// The cost of sharing against owning.
    read BillingServiceClient compare_ownership "CompareOwnership"
        (CompareOwnershipRequest) -> CompareOwnershipResponse;

    /// The audit log's signed checkpoint.
    read AuditServiceClient get_checkpoint "GetCheckpoint" (GetCheckpointRequest) -> GetCheckpointResponse;
    /// A statement with proofs.
    read AuditServiceClient export_statement "ExportStatement"
        (ExportStatementRequest) -> ExportStatementResponse;
    /// One page of records with proofs.
    read AuditServiceClient list_audit_records "ListAuditRecords"
        (ListAuditRecordsRequest) -> ListAuditRecordsResponse;

    /// Adds a web app user. An empty request id is filled in.
    write PeopleServiceClient invite_person "InvitePerson" (InvitePersonRequest) -> InvitePersonResponse;
    /// Creates or renames a buyer company.
    write PeopleServiceClient put_buyer "PutBuyer" (PutBuyerRequest) -> PutBuyerResponse;
    /// Approves, resets, signs out, disables, enables or removes a user. An empty request id is filled in.
    write PeopleServiceClient update_person "UpdatePerson" (UpdatePersonRequest) -> UpdatePersonResponse;
    /// One page of users.
    read PeopleServiceClient list_people "ListPeople" (ListPeopleRequest) -> ListPeopleResponse;
    /// Sets a user's rights and email address.
    write AccessServiceClient edit_person "EditPerson" (EditPersonRequest) -> EditPersonResponse;
    /// Removes a user, and lists the tokens that they made.
    write AccessServiceClient remove_person "RemovePerson" (RemovePersonRequest) -> RemovePersonResponse;
    /// Issues a company's API token.
    write AccessServiceClient create_token "CreateToken" (CreateTokenRequest) -> CreateTokenResponse;
    /// One page of tokens.
    read AccessServiceClient list_tokens "ListTokens" (ListTokensRequest) -> ListTokensResponse;
    /// Revokes one token.
    write AccessServiceClient revoke_token "RevokeToken" (RevokeTokenRequest) -> RevokeTokenResponse;
    /// One page of companies with their status.
    read AccessServiceClient list_companies "ListCompanies" (ListCompaniesRequest) -> ListCompaniesResponse;
    /// Changes a company's status, or previews that.
    write AccessServiceClient set_company_status "SetCompanyStatus" (SetCompanyStatusRequest) -> SetCompanyStatusResponse;
    /// Links a member and a buyer.
    write AccessServiceClient link_company "LinkCompany" (LinkCompanyRequest) -> LinkCompanyResponse;

    /// What the answering node knows of the cluster.
    read AdminServiceClient get_status "GetStatus" (GetStatusRequest) -> GetStatusResponse;
    /// The warnings and errors that the nodes already know.
    read DiagnosticsServiceClient list_findings "ListFindings" (ListFindingsRequest) -> ListFindingsResponse;
    /// Runs every node's checks, which takes up to 30 seconds.
    read DiagnosticsServiceClient diagnose "Diagnose" (DiagnoseRequest) -> DiagnoseResponse;
    /// The plants' agents.
    read DiagnosticsServiceClient list_agents "ListAgents" (ListAgentsRequest) -> ListAgentsResponse;
    /// Adds a node. Without a request id: an unknown outcome is not retried.
    once AdminServiceClient add_node "AddNode" (AddNodeRequest) -> AddNodeResponse;
    /// Removes a node. Without a request id: an unknown outcome is not retried.
    once AdminServiceClient remove_node "RemoveNode" (RemoveNodeRequest) -> RemoveNodeResponse;
    /// Hands leadership over. Without a request id: an unknown outcome is not retried.
    once AdminServiceClient transfer_leader "TransferLeader"
        (TransferLeaderRequest) -> TransferLeaderResponse;
    /// Writes a snapshot on the answering node.
    once AdminServiceClient take_snapshot "TakeSnapshot" (TakeSnapshotRequest) -> TakeSnapshotResponse;
    /// Creates a principal, or gives it a new token. An empty request id is filled in.
    write AdminServiceClient put_principal "PutPrincipal" (PutPrincipalRequest) -> PutPrincipalResponse;
    /// One page of principals.
    read AdminServiceClient list_principals "ListPrincipals"
        (ListPrincipalsRequest) -> ListPrincipalsResponse;
    /// Takes a principal's access away. An empty request id is filled in.
    write AdminServiceClient revoke_principal "RevokePrincipal"
        (RevokePrincipalRequest) -> RevokePrincipalResponse;
    /// The alliance's policy.
    read AdminServiceClient get_policy "GetPolicy" (GetPolicyRequest) -> GetPolicyResponse;
    /// Replaces the alliance's policy. An empty request id is filled in.
    write AdminServiceClient put_policy "PutPolicy" (PutPolicyRequest) -> PutPolicyResponse;
}

impl Client {
    /// Follows bookings from a revision on, or from the present with `start_revision` 0.
    pub fn watch_bookings(&self, request: WatchBookingsRequest) -> Watch<WatchBookingsRequest> {
        Watch::new(self.clone(), request)
    }

    /// Follows the plan's figures from a revision on, or from the present with `start_revision` 0.
    pub fn watch_plan(&self, request: WatchPlanRequest) -> Watch<WatchPlanRequest> {
        Watch::new(self.clone(), request)
    }
}

macro_rules! follow {
    ($request:ty, $answer:ty, $continued:expr, $service:ident.$method:ident, $rpc:literal) => {
        impl Follow for $request {
            type Answer = $answer;
            const RPC: &'static str = $rpc;

            fn start_revision_mut(&mut self) -> &mut u64 {
                &mut self.start_revision
            }

            fn revision(answer: &$answer) -> u64 {
                answer.header.as_ref().map_or(0, |header| header.revision)
            }

            fn continued(answer: &$answer) -> bool {
                $continued(answer)
            }

            async fn open(
                channel: tonic::transport::Channel,
                request: tonic::Request<Self>,
            ) -> Result<tonic::Response<tonic::Streaming<$answer>>, tonic::Status> {
                $service::new(channel).max_decoding_message_size(ANSWER_BYTES_MAX).$method(request).await
            }
        }
    };
}
follow!(
    WatchBookingsRequest,
    WatchBookingsResponse,
    |answer: &WatchBookingsResponse| answer.continued,
    BookingServiceClient.watch_bookings,
    "WatchBookings"
);
follow!(WatchPlanRequest, WatchPlanResponse, |_| false, PlanServiceClient.watch_plan, "WatchPlan");
