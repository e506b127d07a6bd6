//! Previews that an older coordinator would take for real requests.

use super::retry::{Attempts, Repeat};
use super::{Client, ClientError};
use millpool_proto::v1::shop_floor_service_client::ShopFloorServiceClient;
use millpool_proto::v1::{ReportWorkRequest, ReportWorkResponse};

impl Client {
    /// What a report would do. It has no request id, so a coordinator that does not know previews refuses it.
    pub(crate) async fn preview_report(
        &self,
        request: ReportWorkRequest,
    ) -> Result<ReportWorkResponse, ClientError> {
        let request = ReportWorkRequest { request_id: String::new(), preview: true, ..request };
        let attempts = Attempts::new(self, "ReportWork", Repeat::Read, None);
        let send =
            |channel, request| async move { ShopFloorServiceClient::new(channel).report_work(request).await };
        Ok(attempts.run(request, send).await?.0)
    }
}
