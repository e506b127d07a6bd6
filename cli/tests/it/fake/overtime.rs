//! The fake cluster's overtime.

use super::Service;
use millpool_proto::v1::overtime_service_server::OvertimeService;
use millpool_proto::v1::{ListOvertimeRequest, ListOvertimeResponse};
use tonic::{Request, Response, Status};

#[tonic::async_trait]
impl OvertimeService for Service {
    async fn list_overtime(
        &self,
        request: Request<ListOvertimeRequest>,
    ) -> Result<Response<ListOvertimeResponse>, Status> {
        let (header, request) = (self.header(), request.into_inner());
        self.serve("ListOvertime", |state| {
            let mut overtime = state.overtime.clone();
            overtime.retain(|row| request.plant_id.is_empty() || row.plant_id == request.plant_id);
            overtime.retain(|row| request.booking_id.is_empty() || row.booking_id == request.booking_id);
            Ok(ListOvertimeResponse { header, overtime })
        })
        .await
    }
}
