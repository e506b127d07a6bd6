//! The table of operations. It drives gRPC, access control, forwarding and the HTTP API.
//!
//! A row has the RPC's name and signature, the roles that may call it, and where it runs with its handler:
//!
//! | Runs | Meaning |
//! |---|---|
//! | `leader` | On the leader; any other node forwards the request. |
//! | `local` | On the node that receives it. |
//! | `leader_or_local` | Locally if the request accepts a serializable read, else on the leader. |
//! | `stream`, `upload`, `duplex` | Locally, with a stream of responses, of requests, or of both. |
//!
//! `Buyer` and `Member` list the duties that may call it; an administrator always may. `Former` admits the administrators and
//! finance of a company that has left. `at` says what a request is about, for those who are limited to one plant. Without
//! it, they are refused.
//!
//! A handler is an `async fn(Core, Caller, Request) -> Result<Response, Status>`.

use super::billing::{audit, disputes, months, postings, statements, worth};
use super::dispatch::operations;
use super::fulfilment::{company, lists, steps};
use super::row::Target::*;
use super::{
    admin, agent, agent_faults, amendment, booking, booking_watch, capacity, catalogue, drawings,
    import_mapping, indicators, insights, instance, join, order_list, people, plan, plant, programs, remote,
    shop_floor,
};
use super::{companies, own_work, purchases, quotations, tokens};

operations! {
    ProofService in proof_service_server {
        ProvePlan prove_plan(ProvePlanRequest) -> ProvePlanResponse,
            [Member(Planner), Operator, Auditor], local(super::proofs::prove), at |_| Seen;
    }
    ResultsService in results_service_server {
        ComparePlan compare_plan(ComparePlanRequest) -> ComparePlanResponse,
            [Operator, Auditor], local(super::results::compare);
    }
    LearningService in learning_service_server {
        GetForecast get_forecast(GetForecastRequest) -> GetForecastResponse,
            [Buyer(Any), Operator, Auditor], local(super::learning::forecast);
        GetLearnedTimes get_learned_times(GetLearnedTimesRequest) -> GetLearnedTimesResponse,
            [Buyer(Any), Member(Any), Operator, Auditor], local(super::learning::times), at |_| Seen;
        GetPromiseHistory get_promise_history(GetPromiseHistoryRequest) -> GetPromiseHistoryResponse,
            [Operator, Auditor], local(super::learning::promises);
        GetLostHours get_lost_hours(GetLostHoursRequest) -> GetLostHoursResponse,
            [Member(Planner | Finance), Operator, Auditor], leader(super::learning::lost_hours);
    }
    IndicationService in indication_service_server {
        GetIndication get_indication(GetIndicationRequest) -> GetIndicationResponse,
            [Buyer(Any), Operator], local(super::indication::range);
        GetIndicationAccuracy get_indication_accuracy(GetIndicationAccuracyRequest) -> GetIndicationAccuracyResponse,
            [Operator, Auditor], local(super::indication::accuracy);
    }
    AccountingService in accounting_service_server {
        AnswerDispute answer_dispute(AnswerDisputeRequest) -> AnswerDisputeResponse,
            [Member(Planner | Finance | Former), Operator], leader(disputes::answer_dispute);
        ReverseRuling reverse_ruling(ReverseRulingRequest) -> ReverseRulingResponse,
            [Operator], leader(disputes::reverse_ruling);
        GetBillingProfile get_billing_profile(GetBillingProfileRequest) -> GetBillingProfileResponse,
            [Buyer(Finance | Former), Member(Finance | Former), Operator, Auditor], local(super::billing::receivables::get_billing_profile);
        PutBillingProfile put_billing_profile(PutBillingProfileRequest) -> PutBillingProfileResponse,
            [Buyer(Finance), Member(Finance), Operator], leader(super::billing::receivables::put_billing_profile);
        GetAgeing get_ageing(GetAgeingRequest) -> GetAgeingResponse,
            [Operator, Auditor], local(super::billing::receivables::get_ageing);
        RotateSigningKey rotate_signing_key(RotateSigningKeyRequest) -> RotateSigningKeyResponse,
            [Operator], leader(audit::rotate_signing_key);
    }
    PartLibraryService in part_library_service_server {
        ListParts list_parts(ListPartsRequest) -> ListPartsResponse,
            [Buyer(Any), Operator], local(super::parts::library::list);
        GetPart get_part(GetPartRequest) -> GetPartResponse,
            [Buyer(Any), Operator], local(super::parts::library::get);
        PutPart put_part(PutPartRequest) -> PutPartResponse,
            [Buyer(Planner), Operator], leader(super::parts::library::put);
        RemovePart remove_part(RemovePartRequest) -> RemovePartResponse,
            [Buyer(Planner), Operator], leader(super::parts::library::remove);
    }
    EnquiryService in enquiry_service_server {
        ListEligiblePlants list_eligible_plants(ListEligiblePlantsRequest) -> ListEligiblePlantsResponse,
            [Buyer(Planner), Operator], local(super::parts::enquiries::plants);
        OpenEnquiry open_enquiry(OpenEnquiryRequest) -> OpenEnquiryResponse,
            [Buyer(Planner), Operator], leader(super::parts::enquiries::open);
        AnswerEnquiry answer_enquiry(AnswerEnquiryRequest) -> AnswerEnquiryResponse,
            [Member(Planner)], leader(super::parts::answering::answer), at |r| Plant(&r.plant_id);
        CloseEnquiry close_enquiry(CloseEnquiryRequest) -> CloseEnquiryResponse,
            [Buyer(Planner), Operator], leader(super::parts::enquiries::close);
        GetEnquiry get_enquiry(GetEnquiryRequest) -> GetEnquiryResponse,
            [Buyer(Any), Member(Planner), Operator], local(super::parts::enquiries::get), at |_| Seen;
        ListEnquiries list_enquiries(ListEnquiriesRequest) -> ListEnquiriesResponse,
            [Buyer(Any), Member(Planner), Operator], local(super::parts::enquiries::list), at |_| Seen;
    }
    EnquiryMessageService in enquiry_message_service_server {
        SendEnquiryMessage send_enquiry_message(SendEnquiryMessageRequest) -> SendEnquiryMessageResponse,
            [Buyer(Planner), Member(Planner), Operator], leader(super::parts::enquiries::send_message), at |_| Seen;
    }
    SlotService in slot_service_server {
        ListSlots list_slots(ListSlotsRequest) -> ListSlotsResponse,
            [Buyer(Planner), Operator], local(super::slots::list);
        BookSlot book_slot(BookSlotRequest) -> BookSlotResponse,
            [Buyer(Planner), Operator], leader(super::slots::book);
        ListHourlyMachines list_hourly_machines(ListHourlyMachinesRequest) -> ListHourlyMachinesResponse,
            [Member(Any), Operator, Auditor], local(super::slots::list_machines), at |_| Seen;
        PutHourlyMachine put_hourly_machine(PutHourlyMachineRequest) -> PutHourlyMachineResponse,
            [Member(Planner), Operator], leader(super::slots::put_machine), at |r| Machine(&r.machine_id);
    }
    SlotExtensionService in slot_extension_service_server {
        ExtendSlot extend_slot(ExtendSlotRequest) -> ExtendSlotResponse,
            [Buyer(Planner), Operator], leader(super::slots::extend);
    }
    HolidayService in holiday_service_server {
        GetHolidays get_holidays(GetHolidaysRequest) -> GetHolidaysResponse,
            [Buyer(Any), Member(Any), Operator, Auditor], local(super::holidays::get), at |_| Seen;
        PutHolidays put_holidays(PutHolidaysRequest) -> PutHolidaysResponse,
            [Buyer(Planner), Operator], leader(super::holidays::put);
    }
    PlantProfileService in plant_profile_service_server {
        SavePlant save_plant(SavePlantRequest) -> SavePlantResponse,
            [Member(Planner), Operator], leader(super::plant_profile::save), at |r| Plant(r.plant.as_ref().map_or("", |plant| &plant.id));
        GetPlantProfile get_plant_profile(GetPlantProfileRequest) -> GetPlantProfileResponse,
            [Buyer(Any), Member(Any), Operator, Auditor], local(super::plant_profile::get), at |r| Plant(&r.plant_id);
        GetPriceList get_price_list(GetPriceListRequest) -> GetPriceListResponse,
            [Member(Planner | Finance), Operator, Auditor], local(super::price_lists::get), at |r| Plant(&r.plant_id);
        PutPriceList put_price_list(PutPriceListRequest) -> PutPriceListResponse,
            [Member(Planner), Operator], leader(super::price_lists::put), at |r| Plant(&r.plant_id);
        ListSupplies list_supplies(ListSuppliesRequest) -> ListSuppliesResponse,
            [Buyer(Any), Operator, Auditor], local(super::price_lists::offered);
    }
    InboxService in inbox_service_server {
        MarkMessagesRead mark_messages_read(MarkMessagesReadRequest) -> MarkMessagesReadResponse,
            [Buyer(Any), Member(Any), Operator], leader(super::fulfilment::inbox::mark_read), at |r| Subject(&r.booking_id, r.job_id);
    }
    OvertimeService in overtime_service_server {
        ListOvertime list_overtime(ListOvertimeRequest) -> ListOvertimeResponse,
            [Buyer(Any), Member(Any), Operator, Auditor], local(super::overtime::list), at |_| Seen;
    }
    BookingService in booking_service_server {
        Quote quote(QuoteRequest) -> QuoteResponse,
            [Buyer(Planner), Operator], leader_or_local(super::quote::quote, super::quote::quote_here);
        Book book(BookRequest) -> BookResponse,
            [Buyer(Planner), Operator], leader(booking::book);
        ConfirmBooking confirm_booking(ConfirmBookingRequest) -> ConfirmBookingResponse,
            [Buyer(Planner), Operator], leader(booking::confirm);
        GetBooking get_booking(GetBookingRequest) -> GetBookingResponse,
            [Buyer(Any), Operator, Auditor], local(booking::get);
        ListBookings list_bookings(ListBookingsRequest) -> ListBookingsResponse,
            [Buyer(Any), Operator, Auditor], local(booking::list);
        WatchBookings watch_bookings(WatchBookingsRequest) -> WatchBookingsResponse,
            [Buyer(Any), Operator, Auditor], stream(booking_watch::watch, WatchBookingsStream);
        CancelBooking cancel_booking(CancelBookingRequest) -> CancelBookingResponse,
            [Buyer(Planner), Operator], leader(booking::cancel);
    }
    OrderListService in order_list_service_server {
        PlanOrderList plan_order_list(PlanOrderListRequest) -> PlanOrderListResponse,
            [Buyer(Planner), Operator], leader(order_list::plan);
        GetOrderList get_order_list(GetOrderListRequest) -> GetOrderListResponse,
            [Buyer(Planner), Operator], leader(order_list::get);
        ListOrderLists list_order_lists(ListOrderListsRequest) -> ListOrderListsResponse,
            [Buyer(Planner), Operator], leader(order_list::list_all);
        BookOrderList book_order_list(BookOrderListRequest) -> BookOrderListResponse,
            [Buyer(Planner), Operator], leader(order_list::book);
        CancelOrderList cancel_order_list(CancelOrderListRequest) -> CancelOrderListResponse,
            [Buyer(Planner), Operator], leader(order_list::cancel);
    }
    PurchaseService in purchase_service_server {
        SavePurchase save_purchase(SavePurchaseRequest) -> SavePurchaseResponse,
            [Buyer(Planner), Operator], leader(purchases::saving::save);
        GetPurchase get_purchase(GetPurchaseRequest) -> GetPurchaseResponse,
            [Buyer(Any), Operator], local(purchases::get);
        ListPurchases list_purchases(ListPurchasesRequest) -> ListPurchasesResponse,
            [Buyer(Any), Operator], local(purchases::list);
        DeletePurchase delete_purchase(DeletePurchaseRequest) -> DeletePurchaseResponse,
            [Buyer(Planner), Operator], leader(purchases::delete);
        AskPlants ask_plants(AskPlantsRequest) -> AskPlantsResponse,
            [Buyer(Planner), Operator], leader(purchases::asking::ask);
        PricePurchase price_purchase(PricePurchaseRequest) -> PricePurchaseResponse,
            [Buyer(Planner), Operator], leader(purchases::pricing::price);
        QuotePurchase quote_purchase(QuotePurchaseRequest) -> QuotePurchaseResponse,
            [Buyer(Planner), Operator], leader(purchases::pricing::quote);
    }
    QuotationService in quotation_service_server {
        PriceBasket price_basket(PriceBasketRequest) -> PriceBasketResponse,
            [Buyer(Planner), Operator], leader(quotations::pricing::price);
        SaveQuotation save_quotation(SaveQuotationRequest) -> SaveQuotationResponse,
            [Buyer(Planner), Operator], leader(quotations::saving::save);
        ListQuotations list_quotations(ListQuotationsRequest) -> ListQuotationsResponse,
            [Buyer(Any), Operator], local(quotations::list);
        GetQuotation get_quotation(GetQuotationRequest) -> GetQuotationResponse,
            [Buyer(Any), Operator], local(quotations::get);
        DeleteQuotation delete_quotation(DeleteQuotationRequest) -> DeleteQuotationResponse,
            [Buyer(Planner), Operator], leader(quotations::delete);
        RepriceQuotation reprice_quotation(RepriceQuotationRequest) -> RepriceQuotationResponse,
            [Buyer(Planner), Operator], leader(quotations::ordering::reprice);
        BookQuotation book_quotation(BookQuotationRequest) -> BookQuotationResponse,
            [Buyer(Planner), Operator], leader(quotations::ordering::book);
    }
    OwnDeliveryService in own_delivery_service_server {
        EstimateOwnDelivery estimate_own_delivery(EstimateOwnDeliveryRequest) -> EstimateOwnDeliveryResponse,
            [Member(Any)], local(own_work::delivery::estimate), at |_| Seen;
    }
    OwnWorkService in own_work_service_server {
        PlanOwnWork plan_own_work(PlanOwnWorkRequest) -> PlanOwnWorkResponse,
            [Member(Planner)], leader(own_work::drafts::plan), at |_| Seen;
        GetOwnDraft get_own_draft(GetOwnDraftRequest) -> GetOwnDraftResponse,
            [Member(Planner)], leader(own_work::drafts::get), at |_| Seen;
        ApplyOwnDraft apply_own_draft(ApplyOwnDraftRequest) -> ApplyOwnDraftResponse,
            [Member(Planner)], leader(own_work::drafts::apply), at |_| Seen;
        CancelOwnDraft cancel_own_draft(CancelOwnDraftRequest) -> CancelOwnDraftResponse,
            [Member(Planner)], leader(own_work::drafts::cancel), at |_| Seen;
        ListOwnOrders list_own_orders(ListOwnOrdersRequest) -> ListOwnOrdersResponse,
            [Member(Any)], local(own_work::orders::list), at |_| Seen;
        GetOwnOrder get_own_order(GetOwnOrderRequest) -> GetOwnOrderResponse,
            [Member(Any)], local(own_work::orders::get), at |_| Seen;
        GetPlanningBoard get_planning_board(GetPlanningBoardRequest) -> GetPlanningBoardResponse,
            [Member(Any)], local(own_work::board::get), at |_| Seen;
        GetMachineLoad get_machine_load(GetMachineLoadRequest) -> GetMachineLoadResponse,
            [Member(Any), Operator, Auditor], local(own_work::load::get), at |_| Seen;
        QuoteOwnOrder quote_own_order(QuoteOwnOrderRequest) -> QuoteOwnOrderResponse,
            [Member(Planner)], leader(own_work::purchase::quote);
        BuyOwnOrder buy_own_order(BuyOwnOrderRequest) -> BuyOwnOrderResponse,
            [Member(Planner)], leader(own_work::purchase::buy);
    }
    ImportMappingService in import_mapping_service_server {
        GetImportMapping get_import_mapping(GetImportMappingRequest) -> GetImportMappingResponse,
            [Buyer(Planner), Member(Planner), Operator], local(import_mapping::get), at |_| Seen;
        PutImportMapping put_import_mapping(PutImportMappingRequest) -> PutImportMappingResponse,
            [Buyer(Planner), Member(Planner), Operator], leader(import_mapping::put), at |_| Seen;
    }
    AmendmentService in amendment_service_server {
        AmendBooking amend_booking(AmendBookingRequest) -> AmendBookingResponse,
            [Buyer(Planner), Operator], leader(amendment::amend);
        ResolveShortDelivery resolve_short_delivery(ResolveShortDeliveryRequest) -> ResolveShortDeliveryResponse,
            [Buyer(Planner), Operator], leader(amendment::resolve);
    }
    CapacityService in capacity_service_server {
        PutMember put_member(PutMemberRequest) -> PutMemberResponse,
            [Operator], leader(capacity::put_member);
        ListMembers list_members(ListMembersRequest) -> ListMembersResponse,
            [Member(Any | Former), Operator, Auditor], local(capacity::list_members), at |_| Seen;
        PutPlant put_plant(PutPlantRequest) -> PutPlantResponse,
            [Member(Planner), Operator], leader(capacity::put_plant), at |r| Plant(r.plant.as_ref().map_or("", |plant| &plant.id));
        ListPlants list_plants(ListPlantsRequest) -> ListPlantsResponse,
            [Buyer(Any | Former), Member(Any | Former), Agent, Operator, Auditor], local(capacity::list_plants), at |_| Seen;
        PutMachine put_machine(PutMachineRequest) -> PutMachineResponse,
            [Member(Planner), Operator], leader(capacity::put_machine), at |r| Placed(r.machine.as_ref());
        ListMachines list_machines(ListMachinesRequest) -> ListMachinesResponse,
            [Buyer(Any | Former), Member(Any | Former), Agent, Operator, Auditor], local(capacity::list_machines), at |_| Seen;
        CreateOffer create_offer(CreateOfferRequest) -> CreateOfferResponse,
            [Member(Planner), Operator], leader(capacity::create_offer), at |r| Machine(r.offer.as_ref().map_or("", |offer| &offer.machine_id));
        ListOffers list_offers(ListOffersRequest) -> ListOffersResponse,
            [Member(Any), Operator, Auditor], local(capacity::list_offers), at |_| Seen;
        WithdrawOffer withdraw_offer(WithdrawOfferRequest) -> WithdrawOfferResponse,
            [Member(Planner), Operator], leader(capacity::withdraw_offer), at |r| Offer(&r.offer_id);
    }
    CatalogueService in catalogue_service_server {
        GetCatalogue get_catalogue(GetCatalogueRequest) -> GetCatalogueResponse,
            [Buyer(Any | Former), Member(Any | Former), Agent, Operator, Auditor], local(catalogue::get), at |_| Seen;
        PutCatalogue put_catalogue(PutCatalogueRequest) -> PutCatalogueResponse,
            [Operator], leader(catalogue::put);
    }
    PlantService in plant_service_server {
        GetCalendar get_calendar(GetCalendarRequest) -> GetCalendarResponse,
            [Member(Any), Operator, Auditor], local(plant::get_calendar), at |_| Seen;
        PutCalendar put_calendar(PutCalendarRequest) -> PutCalendarResponse,
            [Member(Planner), Operator], leader(plant::put_calendar), at |r| Plant(r.calendar.as_ref().map_or("", |calendar| &calendar.plant_id));
        BlockTime block_time(BlockTimeRequest) -> BlockTimeResponse,
            [Member(Planner), Operator], leader(plant::block_time), at |r| Machines(&r.machine_ids);
        ImportMachines import_machines(ImportMachinesRequest) -> ImportMachinesResponse,
            [Member(Planner), Operator], leader(plant::import_machines), at |r| Plant(&r.plant_id);
    }
    PlanService in plan_service_server {
        GetPlan get_plan(GetPlanRequest) -> GetPlanResponse,
            [Buyer(Any), Member(Any), Operator, Auditor], local(plan::get_plan), at |_| Seen;
        WatchPlan watch_plan(WatchPlanRequest) -> WatchPlanResponse,
            [Operator, Auditor], stream(plan::watch_plan, WatchPlanStream);
        Explain explain(ExplainRequest) -> ExplainResponse,
            [Buyer(Any), Operator], leader(plan::explain);
        GetIndicators get_indicators(GetIndicatorsRequest) -> GetIndicatorsResponse,
            [Member(Any), Operator, Auditor], local(indicators::get_indicators), at |_| Seen;
    }
    RemoteService in remote_service_server {
        OpenSession open_session(OpenSessionRequest) -> OpenSessionResponse,
            [Buyer(Planner | Floor)], leader(remote::open);
        CloseSession close_session(CloseSessionRequest) -> CloseSessionResponse,
            [Buyer(Planner | Floor), Member(Planner | Floor), Operator], leader(remote::close), at |r| Session(&r.session_id);
        Operate operate(OperateRequest) -> OperateResponse,
            [Buyer(Planner | Floor), Member(Planner | Floor)], leader(remote::operate), at |r| Session(&r.session_id);
        UploadProgram upload_program(UploadProgramRequest) -> UploadProgramResponse,
            [Buyer(Planner | Floor)], leader(programs::upload);
        GetSession get_session(GetSessionRequest) -> GetSessionResponse,
            [Buyer(Any), Member(Any), Operator, Auditor], local(remote::get), at |_| Seen;
        ListSessions list_sessions(ListSessionsRequest) -> ListSessionsResponse,
            [Buyer(Any), Member(Any), Operator, Auditor], local(remote::list), at |_| Seen;
    }
    AgentService in agent_service_server {
        Attach attach(AgentMessage) -> CoordinatorMessage,
            [Agent, Operator], duplex(agent::attach, AttachStream);
        FetchProgram fetch_program(FetchProgramRequest) -> FetchProgramResponse,
            [Agent, Operator], local(programs::fetch);
    }
    AdminService in admin_service_server {
        GetStatus get_status(GetStatusRequest) -> GetStatusResponse,
            [Buyer(Any | Former), Member(Any | Former), Agent, Operator, Auditor], local(admin::get_status), at |_| Seen;
        AddNode add_node(AddNodeRequest) -> AddNodeResponse,
            [Operator], leader(admin::add_node);
        RemoveNode remove_node(RemoveNodeRequest) -> RemoveNodeResponse,
            [Operator], leader(admin::remove_node);
        TransferLeader transfer_leader(TransferLeaderRequest) -> TransferLeaderResponse,
            [Operator], leader(admin::transfer_leader);
        TakeSnapshot take_snapshot(TakeSnapshotRequest) -> TakeSnapshotResponse,
            [Operator], local(admin::take_snapshot);
        Backup backup(BackupRequest) -> BackupResponse,
            [Operator], stream(admin::backup, BackupStream);
        PutPrincipal put_principal(PutPrincipalRequest) -> PutPrincipalResponse,
            [Operator], leader(admin::put_principal);
        ListPrincipals list_principals(ListPrincipalsRequest) -> ListPrincipalsResponse,
            [Operator, Auditor], local(admin::list_principals);
        RevokePrincipal revoke_principal(RevokePrincipalRequest) -> RevokePrincipalResponse,
            [Operator], leader(admin::revoke_principal);
        GetPolicy get_policy(GetPolicyRequest) -> GetPolicyResponse,
            [Buyer(Any | Former), Member(Any | Former), Agent, Operator, Auditor], local(admin::get_policy), at |_| Seen;
        PutPolicy put_policy(PutPolicyRequest) -> PutPolicyResponse,
            [Operator], leader(admin::put_policy);
    }
    ClusterService in cluster_service_server {
        GetLeaderStatus get_leader_status(GetLeaderStatusRequest) -> GetLeaderStatusResponse,
            [Operator, Auditor], leader(admin::get_leader_status);
    }
    DiagnosticsService in diagnostics_service_server {
        ListFindings list_findings(ListFindingsRequest) -> ListFindingsResponse,
            [Operator, Auditor], local(super::diagnostics::list_findings);
        Diagnose diagnose(DiagnoseRequest) -> DiagnoseResponse,
            [Operator], local(super::diagnostics::diagnose);
        ListAgents list_agents(ListAgentsRequest) -> ListAgentsResponse,
            [Member(Any), Operator, Auditor], leader(super::diagnostics::agents::list), at |_| Seen;
    }
    JoinService in join_service_server {
        CreateJoinToken create_join_token(CreateJoinTokenRequest) -> CreateJoinTokenResponse,
            [Member(Admin), Operator], leader(join::create_token), at |r| Plant(&r.plant_id);
        Join join(JoinRequest) -> JoinResponse,
            [Agent], leader(join::join);
    }
    PeopleService in people_service_server {
        InvitePerson invite_person(InvitePersonRequest) -> InvitePersonResponse,
            [Buyer(Admin), Member(Admin), Operator], leader(people::invite), at |_| Seen;
        UpdatePerson update_person(UpdatePersonRequest) -> UpdatePersonResponse,
            [Buyer(Admin), Member(Admin), Operator], leader(people::update), at |_| Seen;
        ListPeople list_people(ListPeopleRequest) -> ListPeopleResponse,
            [Buyer(Admin), Member(Admin), Operator, Auditor], local(people::list), at |_| Seen;
        PutBuyer put_buyer(PutBuyerRequest) -> PutBuyerResponse,
            [Operator], leader(people::put_buyer);
        ListBuyers list_buyers(ListBuyersRequest) -> ListBuyersResponse,
            [Operator, Auditor], local(people::list_buyers);
    }
    AccessService in access_service_server {
        EditPerson edit_person(EditPersonRequest) -> EditPersonResponse,
            [Buyer(Admin), Member(Admin), Operator], leader(people::edit), at |_| Seen;
        RemovePerson remove_person(RemovePersonRequest) -> RemovePersonResponse,
            [Buyer(Admin), Member(Admin), Operator], leader(people::remove), at |_| Seen;
        CreateToken create_token(CreateTokenRequest) -> CreateTokenResponse,
            [Buyer(Admin), Member(Admin), Operator], leader(tokens::create), at |_| Seen;
        ListTokens list_tokens(ListTokensRequest) -> ListTokensResponse,
            [Buyer(Admin), Member(Admin), Operator, Auditor], local(tokens::list), at |_| Seen;
        RevokeToken revoke_token(RevokeTokenRequest) -> RevokeTokenResponse,
            [Buyer(Admin), Member(Admin), Operator], leader(tokens::revoke), at |_| Seen;
        ListCompanies list_companies(ListCompaniesRequest) -> ListCompaniesResponse,
            [Buyer(Any | Former), Member(Any | Former), Operator, Auditor], local(companies::list), at |_| Seen;
        SetCompanyStatus set_company_status(SetCompanyStatusRequest) -> SetCompanyStatusResponse,
            [Buyer(Admin), Member(Admin), Operator], leader(companies::set_status);
        LinkCompany link_company(LinkCompanyRequest) -> LinkCompanyResponse,
            [Operator], leader(companies::link);
    }
    DrawingService in drawing_service_server {
        UploadDrawing upload_drawing(UploadDrawingRequest) -> UploadDrawingResponse,
            [Buyer(Planner | Floor), Member(Planner | Floor), Operator], upload(drawings::upload), at |_| Seen;
        DownloadDrawing download_drawing(DownloadDrawingRequest) -> DownloadDrawingResponse,
            [Buyer(Planner | Floor), Member(Planner | Floor), Agent, Operator], stream(drawings::download, DownloadDrawingStream), at |_| Seen;
        BackupDrawings backup_drawings(BackupDrawingsRequest) -> BackupDrawingsResponse,
            [Operator], stream(drawings::backup, BackupDrawingsStream);
    }
    ShopFloorService in shop_floor_service_server {
        GetDispatchList get_dispatch_list(GetDispatchListRequest) -> GetDispatchListResponse,
            [Member(Any), Operator, Auditor], local(shop_floor::get_dispatch_list), at |_| Seen;
        GetJob get_job(GetJobRequest) -> GetJobResponse,
            [Member(Any), Agent, Operator, Auditor], local(shop_floor::get_job), at |_| Seen;
        ReportWork report_work(ReportWorkRequest) -> ReportWorkResponse,
            [Member(Planner | Floor), Operator], leader(shop_floor::report_work), at |r| Machine(&r.machine_id);
        ReportAgentFaults report_agent_faults(ReportAgentFaultsRequest) -> ReportAgentFaultsResponse,
            [Agent, Operator], leader(agent_faults::report);
        GetAgentStatus get_agent_status(GetAgentStatusRequest) -> GetAgentStatusResponse,
            [Member(Any), Operator, Auditor], leader(agent_faults::get_status), at |r| Plant(&r.plant_id);
    }
    FulfilmentService in fulfilment_service_server {
        ListTodos list_todos(ListTodosRequest) -> ListTodosResponse,
            [Buyer(Any), Member(Any), Operator, Auditor], local(lists::todos), at |_| Seen;
        GetFulfilment get_fulfilment(GetFulfilmentRequest) -> GetFulfilmentResponse,
            [Buyer(Any), Member(Any), Operator, Auditor], local(steps::get), at |_| Seen;
        Act act(ActRequest) -> ActResponse,
            [Buyer(Any), Member(Any), Operator], leader(steps::act), at |r| Subject(&r.booking_id, r.subject_id);
        ListJobs list_jobs(ListJobsRequest) -> ListJobsResponse,
            [Member(Any), Operator, Auditor], local(lists::jobs), at |_| Seen;
        GetCompany get_company(GetCompanyRequest) -> GetCompanyResponse,
            [Buyer(Any | Former), Member(Any | Former), Operator, Auditor], local(company::get), at |_| Seen;
        PutCompany put_company(PutCompanyRequest) -> PutCompanyResponse,
            [Buyer(Planner), Member(Planner), Operator], leader(company::put);
        ApplyPreset apply_preset(ApplyPresetRequest) -> ApplyPresetResponse,
            [Operator], leader(company::apply_preset);
    }
    InsightService in insight_service_server {
        GetInsights get_insights(GetInsightsRequest) -> GetInsightsResponse,
            [Operator, Auditor], leader(insights::get);
        ExportInstance export_instance(ExportInstanceRequest) -> ExportInstanceResponse,
            [Operator], stream(instance::export, ExportInstanceStream);
    }
    BillingService in billing_service_server {
        GetStatement get_statement(GetStatementRequest) -> GetStatementResponse,
            [Buyer(Finance | Former), Member(Finance | Former), Operator, Auditor], local(statements::get_statement);
        GetCharges get_charges(GetChargesRequest) -> GetChargesResponse,
            [Buyer(Any | Former), Member(Planner | Finance | Former), Operator, Auditor], local(statements::get_charges);
        ListMonths list_months(ListMonthsRequest) -> ListMonthsResponse,
            [Buyer(Finance | Former), Member(Finance | Former), Operator, Auditor], local(months::list_months);
        GetSettlement get_settlement(GetSettlementRequest) -> GetSettlementResponse,
            [Operator, Auditor], local(months::get_settlement);
        CloseMonth close_month(CloseMonthRequest) -> CloseMonthResponse,
            [Operator], leader(months::close_month);
        RecordPayment record_payment(RecordPaymentRequest) -> RecordPaymentResponse,
            [Operator], leader(postings::record_payment);
        ReversePayment reverse_payment(ReversePaymentRequest) -> ReversePaymentResponse,
            [Operator], leader(postings::reverse_payment);
        CorrectUsage correct_usage(CorrectUsageRequest) -> CorrectUsageResponse,
            [Member(Planner | Finance), Operator], leader(postings::correct_usage), at |r| Usage(r);
        OpenDispute open_dispute(OpenDisputeRequest) -> OpenDisputeResponse,
            [Buyer(Planner | Finance | Former), Member(Planner | Finance | Former), Operator], leader(disputes::open_dispute);
        ResolveDispute resolve_dispute(ResolveDisputeRequest) -> ResolveDisputeResponse,
            [Operator], leader(disputes::resolve_dispute);
        ListDisputes list_disputes(ListDisputesRequest) -> ListDisputesResponse,
            [Buyer(Planner | Finance | Former), Member(Planner | Finance | Former), Operator, Auditor], local(disputes::list_disputes);
        BillEarlierBookings bill_earlier_bookings(BillEarlierBookingsRequest) -> BillEarlierBookingsResponse,
            [Operator], leader(postings::bill_earlier_bookings);
        ListJournal list_journal(ListJournalRequest) -> ListJournalResponse,
            [Operator, Auditor], local(months::list_journal);
        GetMachineIncome get_machine_income(GetMachineIncomeRequest) -> GetMachineIncomeResponse,
            [Member(Finance | Former), Operator, Auditor], local(worth::get_machine_income), at |_| Seen;
        CompareOwnership compare_ownership(CompareOwnershipRequest) -> CompareOwnershipResponse,
            [Buyer(Planner | Finance), Operator, Auditor], local(worth::compare_ownership);
    }
    AuditService in audit_service_server {
        GetCheckpoint get_checkpoint(GetCheckpointRequest) -> GetCheckpointResponse,
            [Buyer(Planner | Finance | Former), Member(Planner | Finance | Former), Agent, Operator, Auditor], local(audit::get_checkpoint), at |_| Seen;
        ExportStatement export_statement(ExportStatementRequest) -> ExportStatementResponse,
            [Buyer(Finance | Former), Member(Finance | Former), Operator, Auditor], local(audit::export_statement);
        ListAuditRecords list_audit_records(ListAuditRecordsRequest) -> ListAuditRecordsResponse,
            [Buyer(Finance | Former), Member(Finance | Former), Operator, Auditor], local(audit::list_audit_records);
    }
    EventService in event_service_server {
        ListEvents list_events(ListEventsRequest) -> ListEventsResponse,
            [Buyer(Any), Member(Any)], local(super::events::list), at |_| Seen;
        WatchEvents watch_events(WatchEventsRequest) -> WatchEventsResponse,
            [Buyer(Any), Member(Any)], stream(super::events::watch, WatchEventsStream), at |_| Seen;
    }
    OwnSyncService in own_sync_service_server {
        SyncOwnOrders sync_own_orders(SyncOwnOrdersRequest) -> SyncOwnOrdersResponse,
            [Member(Planner)], leader(own_work::sync::sync), at |_| Seen;
    }
    ConnectionService in connection_service_server {
        WhoAmI who_am_i(WhoAmIRequest) -> WhoAmIResponse,
            [Buyer(Any | Former), Member(Any | Former), Agent, Operator, Auditor], local(super::connection::who_am_i), at |_| Seen;
        GetConnection get_connection(GetConnectionRequest) -> GetConnectionResponse,
            [Buyer(Any | Former), Member(Any | Former), Agent, Operator, Auditor], local(super::connection::get), at |_| Seen;
    }
}

/// The path and the roles of every operation.
pub const TABLE: [(&str, &[Role]); OPERATIONS.len()] = {
    let mut table: [(&str, &[Role]); OPERATIONS.len()] = [("", &[]); OPERATIONS.len()];
    let mut row = 0;
    while row < table.len() {
        table[row] = (OPERATIONS[row].path, OPERATIONS[row].roles);
        row += 1;
    }
    table
};

impl Operation {
    /// The operation with this path.
    pub fn of(path: &str) -> Option<&'static Operation> {
        OPERATIONS.iter().find(|operation| operation.path == path)
    }
}
