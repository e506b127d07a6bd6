//! The fake coordinator's ShopFloorService, of which an agent calls only ReportAgentFaults.

use super::Coordinator;
use millpool_proto::v1 as wire;
use millpool_proto::v1::shop_floor_service_server::ShopFloorService;
use tonic::{Request, Response, Status};

impl Coordinator {
    fn not_for_agents(&self, method: &str) -> Status {
        self.wrong(format!("a call of {method}"));
        Status::permission_denied(method)
    }
}

#[tonic::async_trait]
impl ShopFloorService for Coordinator {
    async fn report_agent_faults(
        &self,
        request: Request<wire::ReportAgentFaultsRequest>,
    ) -> Result<Response<wire::ReportAgentFaultsResponse>, Status> {
        let token = request.metadata().get("authorization").map(|value| value.to_str().unwrap().to_owned());
        let is_known = {
            let durable = self.durable.lock().unwrap();
            token.as_ref().map_or(durable.tokens.is_empty(), |token| durable.tokens.contains(token))
        };
        if !is_known {
            return Err(Status::unauthenticated("not the session's token"));
        }
        let manner = self.manner.lock().unwrap().clone();
        self.durable.lock().unwrap().fault_reports.push(request.into_inner());
        self.touch();
        if manner.stalls_fault_reports {
            std::future::pending::<()>().await;
        }
        match manner.fails_fault_reports {
            Some(code) => Err(Status::new(code, "injected")),
            None => Ok(Response::new(wire::ReportAgentFaultsResponse {})),
        }
    }

    async fn get_dispatch_list(
        &self,
        _: Request<wire::GetDispatchListRequest>,
    ) -> Result<Response<wire::GetDispatchListResponse>, Status> {
        Err(self.not_for_agents("GetDispatchList"))
    }

    async fn get_job(
        &self,
        _: Request<wire::GetJobRequest>,
    ) -> Result<Response<wire::GetJobResponse>, Status> {
        Err(self.not_for_agents("GetJob"))
    }

    async fn report_work(
        &self,
        _: Request<wire::ReportWorkRequest>,
    ) -> Result<Response<wire::ReportWorkResponse>, Status> {
        Err(self.not_for_agents("ReportWork"))
    }

    async fn get_agent_status(
        &self,
        _: Request<wire::GetAgentStatusRequest>,
    ) -> Result<Response<wire::GetAgentStatusResponse>, Status> {
        Err(self.not_for_agents("GetAgentStatus"))
    }
}
