//! A simulated buyer with its own connections and orders.

use millpool_cli::client::{Client, ClientError};
use millpool_demo::small::Orders;
use millpool_proto::v1::{BookRequest, CancelBookingRequest, Order};
use std::sync::{Mutex, PoisonError};
use std::time::Instant;

/// Who books.
pub(crate) struct Buyer {
    pub(crate) client: Client,
    orders: Mutex<Orders>,
}

/// A booking that was made.
pub(crate) struct Made {
    /// Its buyer's: nobody else may read it or cancel it.
    pub(crate) client: Client,
    pub(crate) id: String,
    /// When the buyer was answered.
    pub(crate) at: Instant,
}

impl Buyer {
    pub(crate) fn new(client: Client, orders: Orders) -> Self {
        Self { client, orders: Mutex::new(orders) }
    }

    /// The same, who asks once and takes what he is told.
    pub(crate) fn impatient(self) -> Result<Self, ClientError> {
        Ok(Self { client: self.client.with_attempts(1)?, ..self })
    }

    /// What he wants next.
    pub(crate) fn order(&self) -> Order {
        self.orders.lock().unwrap_or_else(PoisonError::into_inner).order()
    }

    /// Books what he wants next.
    pub(crate) async fn book(&self) -> Result<Made, ClientError> {
        let request: BookRequest = self.orders.lock().unwrap_or_else(PoisonError::into_inner).request();
        let answer = self.client.book(request).await?;
        let id = answer.booking.map(|booking| booking.id).unwrap_or_default();
        Ok(Made { client: self.client.clone(), id, at: Instant::now() })
    }
}

impl Made {
    /// Gives its time back to the pool. What cannot be cancelled any more stays; it is little.
    pub(crate) async fn cancel(self) {
        let request = CancelBookingRequest { booking_id: self.id, ..CancelBookingRequest::default() };
        drop(self.client.cancel_booking(request).await);
    }
}
