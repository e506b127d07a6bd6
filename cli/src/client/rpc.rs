//! Unary and watch RPCs as methods of [`Client`], generated from one table of retry class, name, request and
//! response.

use super::retry::{Attempts, Repeat};
use super::watch::{Follow, Watch};
use super::{ANSWER_BYTES_MAX, Client, ClientError};
use futures::future::BoxFuture;
use millpool_proto::encoded::{self, EncodedCodec, Unary};
use millpool_proto::progress::Progress;
use millpool_proto::v1::{
    booking_service_client::BookingServiceClient, plan_service_client::PlanServiceClient, *,
};
use prost::{Message as _, bytes::Bytes};
use tonic::codegen::http::uri::PathAndQuery;

/// A request with a request id.
trait Write: Clone {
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
    SavePlantRequest,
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
    SendEnquiryMessageRequest,
    CloseEnquiryRequest,
    ActRequest,
    PutCompanyRequest,
    ApplyPresetRequest,
    BuyOwnOrderRequest,
    SyncOwnOrdersRequest,
    SaveQuotationRequest,
    SavePurchaseRequest,
    QuotePurchaseRequest,
    BookSlotRequest,
    PutHourlyMachineRequest,
    ExtendSlotRequest,
    PutHolidaysRequest,
    PutPriceListRequest,
    MarkMessagesReadRequest,
);

/// Fills in an empty request id, and answers with the id.
fn identified(client: &Client, request: &mut impl Write) -> String {
    let id = request.request_id_mut();
    if id.is_empty() {
        *id = client.fresh_request_id();
    }
    id.clone()
}

/// Sends an encoded request until `read` has decoded a response. It is not generic, so the transport is compiled only once.
fn call<'a>(
    attempts: Attempts<'a>,
    path: &'static str,
    request: Bytes,
    read: &'a (dyn Fn(Bytes) -> Result<(), tonic::Status> + Sync),
) -> BoxFuture<'a, Result<((), usize), ClientError>> {
    let progress = attempts.progress();

    Box::pin(attempts.sending(request.len()).run(request, move |channel, request| {
        let response = exchange(channel, path, request, progress.clone());
        async move { read(response.await?).map(tonic::Response::new) }
    }))
}

/// One attempt at a unary call. It reads the response as a stream, to see a large one's progress.
async fn exchange(
    channel: tonic::transport::Channel,
    path: &'static str,
    request: tonic::Request<Bytes>,
    progress: Progress,
) -> Result<Bytes, tonic::Status> {
    let mut grpc = tonic::client::Grpc::new(channel).max_decoding_message_size(ANSWER_BYTES_MAX);
    grpc.ready().await.map_err(|error| tonic::Status::unknown(format!("Service was not ready: {error}")))?;

    let response = grpc.server_streaming(request, PathAndQuery::from_static(path), EncodedCodec).await?;
    let (headers, mut body, _) = response.into_parts();
    progress.advance();

    let message = progress.observe(body.message()).await.map_err(|mut status| {
        // The headers have the response's id.
        status.metadata_mut().as_mut().extend(headers.into_headers());
        status
    })?;
    let message = message.ok_or_else(|| tonic::Status::internal("Missing response message."))?;

    body.trailers().await?;
    Ok(message)
}

macro_rules! methods {
    ($($(#[$doc:meta])* $kind:ident $method:ident $rpc:ident($request:ty) -> $answer:ty;)*) => {
        impl Client {$(
            $(#[$doc])*
            pub fn $method(&self, request: $request) -> BoxFuture<'_, Result<$answer, ClientError>> {
                let (request, request_id, repeat) = methods!(@$kind self request);
                let rpc: Unary<$request, $answer> = encoded::unary::$rpc;
                let attempts = Attempts::new(self, stringify!($rpc), repeat, request_id);
                // Boxed, so that it is compiled here and not in every program that calls it.
                Box::pin(async move {
                    let answer = std::sync::OnceLock::new();
                    let read = |bytes| encoded::decode(bytes).map(|message| _ = answer.set(message));
                    call(attempts, rpc.path, request.encode_to_vec().into(), &read).await?;
                    Ok(answer.into_inner().expect("a successful call has read its response"))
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
    read quote Quote(QuoteRequest) -> QuoteResponse;
    /// Books, or holds. An empty request id is filled in.
    write book Book(BookRequest) -> BookResponse;
    /// Confirms a hold. An empty request id is filled in.
    write confirm_booking ConfirmBooking(ConfirmBookingRequest) -> ConfirmBookingResponse;
    /// One booking.
    read get_booking GetBooking(GetBookingRequest) -> GetBookingResponse;
    /// One page of bookings.
    read list_bookings ListBookings(ListBookingsRequest) -> ListBookingsResponse;
    /// Cancels. An empty request id is filled in.
    write cancel_booking CancelBooking(CancelBookingRequest) -> CancelBookingResponse;
    /// Amends a booking, or previews that. An empty request id is filled in.
    write amend_booking AmendBooking(AmendBookingRequest) -> AmendBookingResponse;
    /// Accepts or remakes a short delivery, or previews that. An empty request id is filled in.
    write resolve_short_delivery ResolveShortDelivery(ResolveShortDeliveryRequest) -> ResolveShortDeliveryResponse;

    /// Prices several parts together.
    read price_basket PriceBasket(PriceBasketRequest) -> PriceBasketResponse;
    /// Saves a priced basket. An empty request id is filled in.
    write save_quotation SaveQuotation(SaveQuotationRequest) -> SaveQuotationResponse;
    /// A page of your company's quotations.
    read list_quotations ListQuotations(ListQuotationsRequest) -> ListQuotationsResponse;
    /// One quotation.
    read get_quotation GetQuotation(GetQuotationRequest) -> GetQuotationResponse;
    /// A quotation's current prices.
    read reprice_quotation RepriceQuotation(RepriceQuotationRequest) -> RepriceQuotationResponse;
    /// Books lines of a quotation, each at most once.
    repeatable book_quotation BookQuotation(BookQuotationRequest) -> BookQuotationResponse;
    /// Deletes a quotation.
    repeatable delete_quotation DeleteQuotation(DeleteQuotationRequest) -> DeleteQuotationResponse;

    /// Creates or replaces a purchase. An empty request id is filled in.
    write save_purchase SavePurchase(SavePurchaseRequest) -> SavePurchaseResponse;
    /// One purchase.
    read get_purchase GetPurchase(GetPurchaseRequest) -> GetPurchaseResponse;
    /// A page of your company's purchases.
    read list_purchases ListPurchases(ListPurchasesRequest) -> ListPurchasesResponse;
    /// Deletes a purchase.
    repeatable delete_purchase DeletePurchase(DeletePurchaseRequest) -> DeletePurchaseResponse;
    /// Sends a purchase's rows to plants.
    repeatable ask_plants AskPlants(AskPlantsRequest) -> AskPlantsResponse;
    /// A purchase's current prices.
    read price_purchase PricePurchase(PricePurchaseRequest) -> PricePurchaseResponse;
    /// Saves them as a quotation. An empty request id is filled in.
    write quote_purchase QuotePurchase(QuotePurchaseRequest) -> QuotePurchaseResponse;

    /// Your company's events after a cursor.
    read list_events ListEvents(ListEventsRequest) -> ListEventsResponse;
    /// Whose token this is.
    read who_am_i WhoAmI(WhoAmIRequest) -> WhoAmIResponse;
    /// The cluster's addresses, CA and schema.
    read get_connection GetConnection(GetConnectionRequest) -> GetConnectionResponse;
    /// Adds, updates and finishes own orders. An empty request id is filled in.
    write sync_own_orders SyncOwnOrders(SyncOwnOrdersRequest) -> SyncOwnOrdersResponse;

    /// Starts planning a change to your own work.
    read plan_own_work PlanOwnWork(PlanOwnWorkRequest) -> PlanOwnWorkResponse;
    /// A draft's progress or preview.
    read get_own_draft GetOwnDraft(GetOwnDraftRequest) -> GetOwnDraftResponse;
    /// Commits a draft.
    repeatable apply_own_draft ApplyOwnDraft(ApplyOwnDraftRequest) -> ApplyOwnDraftResponse;
    /// Discards a draft.
    read cancel_own_draft CancelOwnDraft(CancelOwnDraftRequest) -> CancelOwnDraftResponse;
    /// A page of your own orders.
    read list_own_orders ListOwnOrders(ListOwnOrdersRequest) -> ListOwnOrdersResponse;
    /// An own order, with what delays it.
    read get_own_order GetOwnOrder(GetOwnOrderRequest) -> GetOwnOrderResponse;
    /// A plant's machines with their own and pool work.
    read get_planning_board GetPlanningBoard(GetPlanningBoardRequest) -> GetPlanningBoardResponse;
    /// Planned hours by machine and week.
    read get_machine_load GetMachineLoad(GetMachineLoadRequest) -> GetMachineLoadResponse;
    /// The soonest completion of a new own order for a known part.
    read estimate_own_delivery EstimateOwnDelivery(EstimateOwnDeliveryRequest) -> EstimateOwnDeliveryResponse;
    /// Quotes an own order's remaining steps at other companies.
    read quote_own_order QuoteOwnOrder(QuoteOwnOrderRequest) -> QuoteOwnOrderResponse;
    /// Books them. An empty request id is filled in.
    write buy_own_order BuyOwnOrder(BuyOwnOrderRequest) -> BuyOwnOrderResponse;

    /// Starts planning a list of orders.
    read plan_order_list PlanOrderList(PlanOrderListRequest) -> PlanOrderListResponse;
    /// A list's progress, and a page of its rows.
    read get_order_list GetOrderList(GetOrderListRequest) -> GetOrderListResponse;
    /// The caller's recent lists.
    read list_order_lists ListOrderLists(ListOrderListsRequest) -> ListOrderListsResponse;
    /// Starts booking a planned list.
    repeatable book_order_list BookOrderList(BookOrderListRequest) -> BookOrderListResponse;
    /// Stops planning or booking a list.
    repeatable cancel_order_list CancelOrderList(CancelOrderListRequest) -> CancelOrderListResponse;
    /// A company's saved import mapping.
    read get_import_mapping GetImportMapping(GetImportMappingRequest) -> GetImportMappingResponse;
    /// Saves an import mapping. An empty request id is filled in.
    write put_import_mapping PutImportMapping(PutImportMappingRequest) -> PutImportMappingResponse;
    /// A page of your part library.
    read list_parts ListParts(ListPartsRequest) -> ListPartsResponse;
    /// A part of your library.
    read get_part GetPart(GetPartRequest) -> GetPartResponse;
    /// Saves a part. An empty request id is filled in.
    write put_part PutPart(PutPartRequest) -> PutPartResponse;
    /// Removes a part. An empty request id is filled in.
    write remove_part RemovePart(RemovePartRequest) -> RemovePartResponse;
    /// The plants that can be asked for times.
    read list_eligible_plants ListEligiblePlants(ListEligiblePlantsRequest) -> ListEligiblePlantsResponse;
    /// Asks plants for a price and a lead time. An empty request id is filled in.
    write open_enquiry OpenEnquiry(OpenEnquiryRequest) -> OpenEnquiryResponse;
    /// Answers or declines an enquiry. An empty request id is filled in.
    write answer_enquiry AnswerEnquiry(AnswerEnquiryRequest) -> AnswerEnquiryResponse;
    /// Writes to the other side of an enquiry. An empty request id is filled in.
    write send_enquiry_message SendEnquiryMessage(SendEnquiryMessageRequest) -> SendEnquiryMessageResponse;
    /// Closes an enquiry. An empty request id is filled in.
    write close_enquiry CloseEnquiry(CloseEnquiryRequest) -> CloseEnquiryResponse;
    /// One enquiry.
    read get_enquiry GetEnquiry(GetEnquiryRequest) -> GetEnquiryResponse;
    /// A page of your enquiries.
    read list_enquiries ListEnquiries(ListEnquiriesRequest) -> ListEnquiriesResponse;

    /// A booking's likely date and confidence.
    read get_forecast GetForecast(GetForecastRequest) -> GetForecastResponse;
    /// Actual against stated times.
    read get_learned_times GetLearnedTimes(GetLearnedTimesRequest) -> GetLearnedTimesResponse;
    /// Achieved against stated confidence.
    read get_promise_history GetPromiseHistory(GetPromiseHistoryRequest) -> GetPromiseHistoryResponse;
    /// Members' won and lost hours.
    read get_lost_hours GetLostHours(GetLostHoursRequest) -> GetLostHoursResponse;
    /// Plan history and refused demand.
    read get_insights GetInsights(GetInsightsRequest) -> GetInsightsResponse;
    /// The plan against first come, first served.
    read compare_plan ComparePlan(ComparePlanRequest) -> ComparePlanResponse;
    /// Optimality proofs for parts of the plan.
    read prove_plan ProvePlan(ProvePlanRequest) -> ProvePlanResponse;

    /// Creates or replaces a member. An empty request id is filled in.
    write put_member PutMember(PutMemberRequest) -> PutMemberResponse;
    /// One page of members.
    read list_members ListMembers(ListMembersRequest) -> ListMembersResponse;
    /// Creates or replaces a plant. An empty request id is filled in.
    write put_plant PutPlant(PutPlantRequest) -> PutPlantResponse;
    /// Replaces a plant's join token. It is retried like a read, because only the last token counts.
    read create_join_token CreateJoinToken(CreateJoinTokenRequest) -> CreateJoinTokenResponse;
    /// One page of plants.
    read list_plants ListPlants(ListPlantsRequest) -> ListPlantsResponse;
    /// A plant's page.
    read get_plant_profile GetPlantProfile(GetPlantProfileRequest) -> GetPlantProfileResponse;
    /// A plant's prices for material, outside steps and delivery.
    read get_price_list GetPriceList(GetPriceListRequest) -> GetPriceListResponse;
    /// Replaces them. An empty request id is filled in.
    write put_price_list PutPriceList(PutPriceListRequest) -> PutPriceListResponse;
    /// What any plant provides besides machining.
    read list_supplies ListSupplies(ListSuppliesRequest) -> ListSuppliesResponse;
    /// Creates or changes a plant with its site. An empty request id is filled in.
    write save_plant SavePlant(SavePlantRequest) -> SavePlantResponse;
    /// Creates or replaces a machine. An empty request id is filled in.
    write put_machine PutMachine(PutMachineRequest) -> PutMachineResponse;
    /// One page of machines.
    read list_machines ListMachines(ListMachinesRequest) -> ListMachinesResponse;
    /// Creates an offer. An empty request id is filled in.
    write create_offer CreateOffer(CreateOfferRequest) -> CreateOfferResponse;
    /// One page of offers.
    read list_offers ListOffers(ListOffersRequest) -> ListOffersResponse;
    /// Withdraws an offer, or previews that. An empty request id is filled in.
    write withdraw_offer WithdrawOffer(WithdrawOfferRequest) -> WithdrawOfferResponse;
    /// The overtime to staff, or a booking's.
    read list_overtime ListOvertime(ListOvertimeRequest) -> ListOvertimeResponse;

    /// The names of machine classes, materials and outside steps.
    read get_catalogue GetCatalogue(GetCatalogueRequest) -> GetCatalogueResponse;
    /// Replaces the catalogue. An empty request id is filled in.
    write put_catalogue PutCatalogue(PutCatalogueRequest) -> PutCatalogueResponse;

    /// A plant's calendar and blocked time.
    read get_calendar GetCalendar(GetCalendarRequest) -> GetCalendarResponse;
    /// Replaces a plant's calendar, or previews that. An empty request id is filled in.
    write put_calendar PutCalendar(PutCalendarRequest) -> PutCalendarResponse;
    /// The alliance's or a buyer's holidays.
    read get_holidays GetHolidays(GetHolidaysRequest) -> GetHolidaysResponse;
    /// Replaces them, or previews that. An empty request id is filled in.
    write put_holidays PutHolidays(PutHolidaysRequest) -> PutHolidaysResponse;
    /// Blocks machine time or gives it back, or previews that. An empty request id is filled in.
    write block_time BlockTime(BlockTimeRequest) -> BlockTimeResponse;
    /// Imports a plant's machine list, or previews that. An empty request id is filled in.
    write import_machines ImportMachines(ImportMachinesRequest) -> ImportMachinesResponse;

    /// The plan, or a part of it.
    read get_plan GetPlan(GetPlanRequest) -> GetPlanResponse;
    /// Why a booking is where it is, or why an order finds no place.
    read explain Explain(ExplainRequest) -> ExplainResponse;
    /// What machines did with their time.
    read get_indicators GetIndicators(GetIndicatorsRequest) -> GetIndicatorsResponse;

    /// Begins a session of remote operation. An empty request id is filled in.
    write open_session OpenSession(OpenSessionRequest) -> OpenSessionResponse;
    /// Ends a session. An empty request id is filled in.
    write close_session CloseSession(CloseSessionRequest) -> CloseSessionResponse;
    /// Asks something of a machine, and waits for what came of it. An empty request id is filled in.
    write operate Operate(OperateRequest) -> OperateResponse;
    /// Hands over a part of a program's content. The same part may be handed over again.
    read upload_program UploadProgram(UploadProgramRequest) -> UploadProgramResponse;
    /// One session with its commands.
    read get_session GetSession(GetSessionRequest) -> GetSessionResponse;
    /// One page of sessions.
    read list_sessions ListSessions(ListSessionsRequest) -> ListSessionsResponse;

    /// One job, as a plant that is assigned to it sees it.
    read get_job GetJob(GetJobRequest) -> GetJobResponse;
    /// Reports work by hand. An empty request id is filled in.
    write report_work ReportWork(ReportWorkRequest) -> ReportWorkResponse;
    /// A plant's dispatch list, with its jobs.
    read get_dispatch_list GetDispatchList(GetDispatchListRequest) -> GetDispatchListResponse;

    /// Free hourly slots with their prices.
    read list_slots ListSlots(ListSlotsRequest) -> ListSlotsResponse;
    /// Books a machine by the hour. An empty request id is filled in.
    write book_slot BookSlot(BookSlotRequest) -> BookSlotResponse;
    /// Extends a slot, or previews that. An empty request id is filled in.
    write extend_slot ExtendSlot(ExtendSlotRequest) -> ExtendSlotResponse;
    /// The machines that can be booked by the hour.
    read list_hourly_machines ListHourlyMachines(ListHourlyMachinesRequest) -> ListHourlyMachinesResponse;
    /// Opts a machine in or out. An empty request id is filled in.
    write put_hourly_machine PutHourlyMachine(PutHourlyMachineRequest) -> PutHourlyMachineResponse;

    /// One page of a to-do list.
    read list_todos ListTodos(ListTodosRequest) -> ListTodosResponse;
    /// A booking's jobs, transfers and timeline.
    read get_fulfilment GetFulfilment(GetFulfilmentRequest) -> GetFulfilmentResponse;
    /// Takes a fulfilment step, or previews it. An empty request id is filled in.
    write act Act(ActRequest) -> ActResponse;
    /// Marks a job's messages as read. An empty request id is filled in.
    write mark_messages_read MarkMessagesRead(MarkMessagesReadRequest) -> MarkMessagesReadResponse;
    /// One page of jobs.
    read list_jobs ListJobs(ListJobsRequest) -> ListJobsResponse;
    /// A company's settings.
    read get_company GetCompany(GetCompanyRequest) -> GetCompanyResponse;
    /// Replaces a company's settings. An empty request id is filled in.
    write put_company PutCompany(PutCompanyRequest) -> PutCompanyResponse;
    /// Applies a policy preset. An empty request id is filled in.
    write apply_preset ApplyPreset(ApplyPresetRequest) -> ApplyPresetResponse;

    /// One account's statement for a month.
    read get_statement GetStatement(GetStatementRequest) -> GetStatementResponse;
    /// A booking's charges.
    read get_charges GetCharges(GetChargesRequest) -> GetChargesResponse;
    /// The billing months.
    read list_months ListMonths(ListMonthsRequest) -> ListMonthsResponse;
    /// Who pays whom for a month.
    read get_settlement GetSettlement(GetSettlementRequest) -> GetSettlementResponse;
    /// Closes a month. An empty request id is filled in.
    write close_month CloseMonth(CloseMonthRequest) -> CloseMonthResponse;
    /// Records a payment. An empty request id is filled in.
    write record_payment RecordPayment(RecordPaymentRequest) -> RecordPaymentResponse;
    /// Reverses a payment. An empty request id is filled in.
    write reverse_payment ReversePayment(ReversePaymentRequest) -> ReversePaymentResponse;
    /// Corrects an operation's times. An empty request id is filled in.
    write correct_usage CorrectUsage(CorrectUsageRequest) -> CorrectUsageResponse;
    /// Disputes a line. An empty request id is filled in.
    write open_dispute OpenDispute(OpenDisputeRequest) -> OpenDisputeResponse;
    /// Resolves a dispute. An empty request id is filled in.
    write resolve_dispute ResolveDispute(ResolveDisputeRequest) -> ResolveDisputeResponse;
    /// Answers a dispute. An empty request id is filled in.
    write answer_dispute AnswerDispute(AnswerDisputeRequest) -> AnswerDisputeResponse;
    /// Takes back a ruling. An empty request id is filled in.
    write reverse_ruling ReverseRuling(ReverseRulingRequest) -> ReverseRulingResponse;
    /// Payment details.
    read get_billing_profile GetBillingProfile(GetBillingProfileRequest) -> GetBillingProfileResponse;
    /// Replaces payment details. An empty request id is filled in.
    write put_billing_profile PutBillingProfile(PutBillingProfileRequest) -> PutBillingProfileResponse;
    /// Unpaid balances by age.
    read get_ageing GetAgeing(GetAgeingRequest) -> GetAgeingResponse;
    /// Replaces the audit log's signing key. An empty request id is filled in.
    write rotate_signing_key RotateSigningKey(RotateSigningKeyRequest) -> RotateSigningKeyResponse;
    /// One page of disputes.
    read list_disputes ListDisputes(ListDisputesRequest) -> ListDisputesResponse;
    /// Bills bookings from before the ledger, or previews that. An empty request id is filled in.
    write bill_earlier_bookings BillEarlierBookings(BillEarlierBookingsRequest) -> BillEarlierBookingsResponse;
    /// One page of ledger entries.
    read list_journal ListJournal(ListJournalRequest) -> ListJournalResponse;
    /// A member's income per machine.
    read get_machine_income GetMachineIncome(GetMachineIncomeRequest) -> GetMachineIncomeResponse;
    /// The cost of sharing against owning.
    read compare_ownership CompareOwnership(CompareOwnershipRequest) -> CompareOwnershipResponse;

    /// The audit log's signed checkpoint.
    read get_checkpoint GetCheckpoint(GetCheckpointRequest) -> GetCheckpointResponse;
    /// A statement with proofs.
    read export_statement ExportStatement(ExportStatementRequest) -> ExportStatementResponse;
    /// One page of records with proofs.
    read list_audit_records ListAuditRecords(ListAuditRecordsRequest) -> ListAuditRecordsResponse;

    /// Adds a web app user. An empty request id is filled in.
    write invite_person InvitePerson(InvitePersonRequest) -> InvitePersonResponse;
    /// Creates or renames a buyer company.
    write put_buyer PutBuyer(PutBuyerRequest) -> PutBuyerResponse;
    /// Approves, resets, signs out, disables, enables or removes a user. An empty request id is filled in.
    write update_person UpdatePerson(UpdatePersonRequest) -> UpdatePersonResponse;
    /// One page of users.
    read list_people ListPeople(ListPeopleRequest) -> ListPeopleResponse;
    /// Sets a user's rights and email address.
    write edit_person EditPerson(EditPersonRequest) -> EditPersonResponse;
    /// Removes a user, and lists the tokens that they made.
    write remove_person RemovePerson(RemovePersonRequest) -> RemovePersonResponse;
    /// Issues a company's API token.
    write create_token CreateToken(CreateTokenRequest) -> CreateTokenResponse;
    /// One page of tokens.
    read list_tokens ListTokens(ListTokensRequest) -> ListTokensResponse;
    /// Revokes one token.
    write revoke_token RevokeToken(RevokeTokenRequest) -> RevokeTokenResponse;
    /// One page of companies with their status.
    read list_companies ListCompanies(ListCompaniesRequest) -> ListCompaniesResponse;
    /// Changes a company's status, or previews that.
    write set_company_status SetCompanyStatus(SetCompanyStatusRequest) -> SetCompanyStatusResponse;
    /// Links a member and a buyer.
    write link_company LinkCompany(LinkCompanyRequest) -> LinkCompanyResponse;

    /// What the answering node knows of the cluster.
    read get_status GetStatus(GetStatusRequest) -> GetStatusResponse;
    /// The warnings and errors that the nodes already know.
    read list_findings ListFindings(ListFindingsRequest) -> ListFindingsResponse;
    /// Runs every node's checks, which takes up to 30 seconds.
    read diagnose Diagnose(DiagnoseRequest) -> DiagnoseResponse;
    /// The plants' agents.
    read list_agents ListAgents(ListAgentsRequest) -> ListAgentsResponse;
    /// Adds a node. Without a request id: an unknown outcome is not retried.
    once add_node AddNode(AddNodeRequest) -> AddNodeResponse;
    /// Removes a node. Without a request id: an unknown outcome is not retried.
    once remove_node RemoveNode(RemoveNodeRequest) -> RemoveNodeResponse;
    /// Hands leadership over. Without a request id: an unknown outcome is not retried.
    once transfer_leader TransferLeader(TransferLeaderRequest) -> TransferLeaderResponse;
    /// Writes a snapshot on the answering node.
    once take_snapshot TakeSnapshot(TakeSnapshotRequest) -> TakeSnapshotResponse;
    /// Creates a principal, or gives it a new token. An empty request id is filled in.
    write put_principal PutPrincipal(PutPrincipalRequest) -> PutPrincipalResponse;
    /// One page of principals.
    read list_principals ListPrincipals(ListPrincipalsRequest) -> ListPrincipalsResponse;
    /// Takes a principal's access away. An empty request id is filled in.
    write revoke_principal RevokePrincipal(RevokePrincipalRequest) -> RevokePrincipalResponse;
    /// The alliance's policy.
    read get_policy GetPolicy(GetPolicyRequest) -> GetPolicyResponse;
    /// Replaces the alliance's policy. An empty request id is filled in.
    write put_policy PutPolicy(PutPolicyRequest) -> PutPolicyResponse;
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
