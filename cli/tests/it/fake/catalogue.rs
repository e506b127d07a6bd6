//! The fake cluster's catalogue.

use super::Service;
use millpool_proto::v1::catalogue_service_server::CatalogueService;
use millpool_proto::v1::*;
use tonic::{Request, Response, Status};

#[tonic::async_trait]
impl CatalogueService for Service {
    async fn get_catalogue(
        &self,
        _: Request<GetCatalogueRequest>,
    ) -> Result<Response<GetCatalogueResponse>, Status> {
        let header = self.header();
        self.serve("GetCatalogue", |state| {
            Ok(GetCatalogueResponse { header, catalogue: Some(state.catalogue.clone()) })
        })
        .await
    }

    async fn put_catalogue(
        &self,
        request: Request<PutCatalogueRequest>,
    ) -> Result<Response<PutCatalogueResponse>, Status> {
        let (header, request) = (self.header(), request.into_inner());
        self.serve("PutCatalogue", |state| {
            assert_eq!(request.expected_revision, state.catalogue.revision);
            state.catalogue =
                Catalogue { revision: request.expected_revision + 1, ..request.catalogue.unwrap() };
            Ok(PutCatalogueResponse { header, catalogue: Some(state.catalogue.clone()) })
        })
        .await
    }
}
