//! The fake cluster's plant page, price list and inbox.

use super::Service;
use millpool_proto::v1::inbox_service_server::InboxService;
use millpool_proto::v1::plant_profile_service_server::PlantProfileService;
use millpool_proto::v1::*;
use tonic::{Request, Response, Status};

#[tonic::async_trait]
impl PlantProfileService for Service {
    async fn save_plant(&self, _: Request<SavePlantRequest>) -> Result<Response<SavePlantResponse>, Status> {
        Err(Status::unimplemented("the command does not call it"))
    }

    async fn get_plant_profile(
        &self,
        _: Request<GetPlantProfileRequest>,
    ) -> Result<Response<GetPlantProfileResponse>, Status> {
        let header = self.header();
        self.serve("GetPlantProfile", |state| {
            Ok(GetPlantProfileResponse { header, profile: Some(state.profile.clone()) })
        })
        .await
    }

    async fn get_price_list(
        &self,
        _: Request<GetPriceListRequest>,
    ) -> Result<Response<GetPriceListResponse>, Status> {
        let header = self.header();
        self.serve("GetPriceList", |state| {
            Ok(GetPriceListResponse { header, price_list: Some(state.price_list.clone()) })
        })
        .await
    }

    async fn put_price_list(
        &self,
        request: Request<PutPriceListRequest>,
    ) -> Result<Response<PutPriceListResponse>, Status> {
        let (header, list) = (self.header(), request.into_inner().price_list.unwrap());
        self.serve("PutPriceList", |state| {
            assert_eq!(list.revision, state.price_list.revision);
            state.price_list = PriceList { revision: list.revision + 1, ..list };
            Ok(PutPriceListResponse { header, price_list: Some(state.price_list.clone()) })
        })
        .await
    }

    async fn list_supplies(
        &self,
        _: Request<ListSuppliesRequest>,
    ) -> Result<Response<ListSuppliesResponse>, Status> {
        Err(Status::unimplemented("the command does not call it"))
    }
}

#[tonic::async_trait]
impl InboxService for Service {
    async fn mark_messages_read(
        &self,
        request: Request<MarkMessagesReadRequest>,
    ) -> Result<Response<MarkMessagesReadResponse>, Status> {
        let (header, request) = (self.header(), request.into_inner());
        self.serve("MarkMessagesRead", |state| {
            state
                .fulfilment
                .unread
                .retain(|it| it.job_id != request.job_id || it.last_event > request.last_event);
            Ok(MarkMessagesReadResponse { header })
        })
        .await
    }
}
