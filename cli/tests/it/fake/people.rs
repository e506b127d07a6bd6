//! The fake cluster's web app users.

use super::Service;
use millpool_proto::v1::people_service_server::PeopleService;
use millpool_proto::v1::*;
use tonic::{Request, Response, Status};

#[tonic::async_trait]
impl PeopleService for Service {
    async fn invite_person(
        &self,
        request: Request<InvitePersonRequest>,
    ) -> Result<Response<InvitePersonResponse>, Status> {
        let (header, request) = (self.header(), request.into_inner());
        self.serve("InvitePerson", |state| {
            let is_repeated = state.was_done(&request.request_id, &request)?;
            let person = Person { status: PersonStatus::Invited.into(), ..request.person.unwrap() };
            state.people.insert(person.login.clone(), person.clone());
            let invitation = if is_repeated { "" } else { "first-secret" }.to_owned();
            Ok(InvitePersonResponse { header, person: Some(person), invitation })
        })
        .await
    }

    async fn update_person(
        &self,
        request: Request<UpdatePersonRequest>,
    ) -> Result<Response<UpdatePersonResponse>, Status> {
        let (header, request) = (self.header(), request.into_inner());
        self.serve("UpdatePerson", |state| {
            let person = state
                .people
                .get(&request.login)
                .cloned()
                .ok_or_else(|| Status::not_found("no such login"))?;
            let invitation =
                if request.action() == PersonAction::Reset { "second-secret" } else { "" }.to_owned();
            state.person_updates.push(request);
            Ok(UpdatePersonResponse { header, person: Some(person), invitation })
        })
        .await
    }

    async fn list_people(
        &self,
        _: Request<ListPeopleRequest>,
    ) -> Result<Response<ListPeopleResponse>, Status> {
        let header = self.header();
        self.serve("ListPeople", |state| {
            let people = state.people.values().cloned().collect();
            Ok(ListPeopleResponse { header, people, next_page_token: String::new() })
        })
        .await
    }

    async fn put_buyer(&self, _: Request<PutBuyerRequest>) -> Result<Response<PutBuyerResponse>, Status> {
        Err(Status::unimplemented("the command does not call this"))
    }

    async fn list_buyers(
        &self,
        _: Request<ListBuyersRequest>,
    ) -> Result<Response<ListBuyersResponse>, Status> {
        Err(Status::unimplemented("the command does not call this"))
    }
}
