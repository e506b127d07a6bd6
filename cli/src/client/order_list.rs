//! Polling an order list, and reading all of its rows.

use super::{Client, ClientError};
use millpool_proto::v1::{GetOrderListRequest, OrderList, OrderListRow, OrderListStatus, Page};

/// Most orders of one list.
pub(crate) const LIST_ORDERS_MAX: usize = 5000;
/// How long the server holds a poll of a list that is still running.
const POLL_MS: u32 = 500;
const PAGE_ROWS: u32 = 1000;

impl Client {
    /// Waits until a list is neither being planned nor booked, and reports its progress about twice a second.
    pub async fn await_order_list(
        &self,
        list_id: &str,
        mut progress: impl FnMut(&OrderList),
    ) -> Result<OrderList, ClientError> {
        loop {
            let request = GetOrderListRequest { list_id: list_id.to_owned(), page: None, wait_ms: POLL_MS };
            let list = self.get_order_list(request).await?.list.unwrap_or_default();
            progress(&list);
            if !matches!(list.status(), OrderListStatus::Planning | OrderListStatus::Booking) {
                return Ok(list);
            }
        }
    }

    /// All rows of a list, in the order of its request.
    pub(crate) async fn order_list_rows(&self, list_id: &str) -> Result<Vec<OrderListRow>, ClientError> {
        let (mut rows, mut token) = (Vec::new(), String::new());
        loop {
            let page = Some(Page { size: PAGE_ROWS, token });
            let response = self
                .get_order_list(GetOrderListRequest { list_id: list_id.to_owned(), page, wait_ms: 0 })
                .await?;
            rows.extend(response.rows);
            token = response.next_page_token;
            if token.is_empty() {
                return Ok(rows);
            }
        }
    }
}
