//! The fake cluster has no saved mappings.

use super::Service;
use millpool_proto::v1::import_mapping_service_server::ImportMappingService;
use millpool_proto::v1::*;
use tonic::{Request, Response, Status};

#[tonic::async_trait]
impl ImportMappingService for Service {
    async fn get_import_mapping(
        &self,
        _: Request<GetImportMappingRequest>,
    ) -> Result<Response<GetImportMappingResponse>, Status> {
        self.serve("GetImportMapping", |_| Ok(GetImportMappingResponse::default())).await
    }

    async fn put_import_mapping(
        &self,
        _: Request<PutImportMappingRequest>,
    ) -> Result<Response<PutImportMappingResponse>, Status> {
        Err(Status::unimplemented("tested against real coordinators"))
    }
}
