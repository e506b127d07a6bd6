//! The removal of users from the fake cluster.

use super::Service;
use millpool_proto::v1::access_service_server::AccessService;
use millpool_proto::v1::*;
use tonic::{Request, Response, Status};

#[tonic::async_trait]
impl AccessService for Service {
    async fn remove_person(
        &self,
        request: Request<RemovePersonRequest>,
    ) -> Result<Response<RemovePersonResponse>, Status> {
        self.serve("RemovePerson", |state| {
            state.person_removals.push(request.into_inner());
            Ok(RemovePersonResponse::default())
        })
        .await
    }

    async fn edit_person(
        &self,
        _: Request<EditPersonRequest>,
    ) -> Result<Response<EditPersonResponse>, Status> {
        Err(Status::unimplemented("tested against real coordinators"))
    }

    async fn create_token(
        &self,
        _: Request<CreateTokenRequest>,
    ) -> Result<Response<CreateTokenResponse>, Status> {
        Err(Status::unimplemented("tested against real coordinators"))
    }

    async fn list_tokens(
        &self,
        _: Request<ListTokensRequest>,
    ) -> Result<Response<ListTokensResponse>, Status> {
        Err(Status::unimplemented("tested against real coordinators"))
    }

    async fn revoke_token(
        &self,
        _: Request<RevokeTokenRequest>,
    ) -> Result<Response<RevokeTokenResponse>, Status> {
        Err(Status::unimplemented("tested against real coordinators"))
    }

    async fn list_companies(
        &self,
        _: Request<ListCompaniesRequest>,
    ) -> Result<Response<ListCompaniesResponse>, Status> {
        Err(Status::unimplemented("tested against real coordinators"))
    }

    async fn set_company_status(
        &self,
        _: Request<SetCompanyStatusRequest>,
    ) -> Result<Response<SetCompanyStatusResponse>, Status> {
        Err(Status::unimplemented("tested against real coordinators"))
    }

    async fn link_company(
        &self,
        _: Request<LinkCompanyRequest>,
    ) -> Result<Response<LinkCompanyResponse>, Status> {
        Err(Status::unimplemented("tested against real coordinators"))
    }
}
