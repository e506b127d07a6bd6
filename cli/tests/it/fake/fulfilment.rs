//! The fake cluster's fulfilment. It records steps and reports, and shows what the test has prepared.

use super::{Service, State};
use millpool_proto::v1::fulfilment_service_server::FulfilmentService;
use millpool_proto::v1::*;
use tonic::{Code, Request, Response, Status};
use tonic_types::{ErrorDetails, StatusExt as _};

impl State {
    fn consequences_if(&self, is_preview: bool) -> Vec<Consequence> {
        if is_preview { self.consequences.clone() } else { Vec::new() }
    }

    pub(super) fn report(&mut self, request: ReportWorkRequest) -> Result<Vec<Consequence>, Status> {
        let is_preview = request.preview;
        if !is_preview && request.request_id.is_empty() {
            let field = [("field".to_owned(), "request_id".to_owned())];
            let details = ErrorDetails::with_error_info("INVALID_FIELD", "millpool", field);
            return Err(Status::with_error_details(Code::InvalidArgument, "request_id is empty", details));
        }
        self.reports.extend((!is_preview).then_some(request));
        Ok(self.consequences_if(is_preview))
    }
}

#[tonic::async_trait]
impl FulfilmentService for Service {
    async fn list_todos(&self, _: Request<ListTodosRequest>) -> Result<Response<ListTodosResponse>, Status> {
        let header = self.header();
        self.serve("ListTodos", |state| {
            let Fulfilment { todos, unread, .. } = state.fulfilment.clone();
            Ok(ListTodosResponse {
                header,
                due_count: todos.len() as u32,
                todos,
                unread,
                ..Default::default()
            })
        })
        .await
    }

    async fn get_fulfilment(
        &self,
        request: Request<GetFulfilmentRequest>,
    ) -> Result<Response<GetFulfilmentResponse>, Status> {
        let (header, request) = (self.header(), request.into_inner());
        self.serve("GetFulfilment", |state| {
            let consequences = state.consequences_if(request.preview_cancellation);
            let fulfilment = Some(state.fulfilment.clone());
            Ok(GetFulfilmentResponse { header, fulfilment, consequences, purchase: Vec::new() })
        })
        .await
    }

    async fn act(&self, request: Request<ActRequest>) -> Result<Response<ActResponse>, Status> {
        let (header, request) = (self.header(), request.into_inner());
        self.serve("Act", |state| {
            let consequences = state.consequences_if(request.preview);
            state.acts.push(request);
            Ok(ActResponse { header, fulfilment: Some(state.fulfilment.clone()), consequences })
        })
        .await
    }

    async fn list_jobs(&self, _: Request<ListJobsRequest>) -> Result<Response<ListJobsResponse>, Status> {
        Err(Status::unimplemented("tested against real coordinators"))
    }

    async fn get_company(
        &self,
        _: Request<GetCompanyRequest>,
    ) -> Result<Response<GetCompanyResponse>, Status> {
        Err(Status::unimplemented("tested against real coordinators"))
    }

    async fn put_company(
        &self,
        _: Request<PutCompanyRequest>,
    ) -> Result<Response<PutCompanyResponse>, Status> {
        Err(Status::unimplemented("tested against real coordinators"))
    }

    async fn apply_preset(
        &self,
        _: Request<ApplyPresetRequest>,
    ) -> Result<Response<ApplyPresetResponse>, Status> {
        Err(Status::unimplemented("tested against real coordinators"))
    }
}
