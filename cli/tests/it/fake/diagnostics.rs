//! The fake cluster has no findings and no agents.

use super::Service;
use millpool_proto::v1::diagnostics_service_server::DiagnosticsService;
use millpool_proto::v1::*;
use tonic::{Request, Response, Status};

#[tonic::async_trait]
impl DiagnosticsService for Service {
    async fn list_findings(
        &self,
        _: Request<ListFindingsRequest>,
    ) -> Result<Response<ListFindingsResponse>, Status> {
        self.serve("ListFindings", |_| Ok(ListFindingsResponse::default())).await
    }

    async fn list_agents(
        &self,
        _: Request<ListAgentsRequest>,
    ) -> Result<Response<ListAgentsResponse>, Status> {
        self.serve("ListAgents", |_| Ok(ListAgentsResponse::default())).await
    }

    async fn diagnose(&self, _: Request<DiagnoseRequest>) -> Result<Response<DiagnoseResponse>, Status> {
        Err(Status::unimplemented("tested against real coordinators"))
    }
}
