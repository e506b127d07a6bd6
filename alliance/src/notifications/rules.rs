//! Filling and emptying the outbox.

use super::{Cursor, NOTIFICATIONS_MAX, Notification, Topic, WEBHOOKS_MAX, Warning};
use crate::base::features::Feature;
use crate::base::id::BookingId;
use crate::base::refusal::{Refusal, text, within};
use crate::base::table::Table;
use crate::command::{Command, Reply};
use crate::ledger::{Account, Totals};
use crate::orders::booking::Status;
use crate::orders::lots::Whole;
use crate::state::State;
use millpool_messages::msg;
use std::sync::Arc;

impl State {
    /// The notifications that some webhook has not passed yet, by position.
    pub fn notifications(&self) -> &Table<u64, Arc<Notification>> {
        &self.notifications.notifications
    }

    /// The webhooks, by name.
    pub fn cursors(&self) -> &Table<String, Cursor> {
        &self.notifications.cursors
    }

    /// The position of the newest notification.
    pub fn last_notification(&self) -> u64 {
        // Where none is stored, all cursors are equal.
        let stored = self.notifications().values().next_back().map(|last| last.seq);
        stored.or_else(|| self.cursors().first().map(|(_, cursor)| cursor.seq)).unwrap_or(0)
    }

    /// Whether a booking's promise is in doubt, and has not been reported as at risk.
    pub fn needs_warning(&self, id: &BookingId, now: i64) -> bool {
        let lots = self.lots(id);
        lots.iter().any(|lot| lot.status == Status::Confirmed && self.ask_is_behind(lot, now))
            && Whole::of(&lots).map(|whole| whole.promise().by)
                != self.notifications.warnings.get(&id.whole()).map(|warning| warning.promised_by)
    }

    pub(crate) fn set_webhooks(&mut self, names: &[String]) -> Result<Reply, Refusal> {
        self.require(Feature::Webhooks, "a webhook")?;
        within("webhooks", names.len() as i64, 0, WEBHOOKS_MAX as i64)?;
        let (seq, known) = (self.last_notification(), self.cursors().clone());
        for (removed, _) in known.iter().filter(|(name, _)| !names.contains(name)) {
            self.notifications.cursors.take(removed);
        }
        for name in names.iter().filter(|name| known.get(*name).is_none()) {
            text("webhook.name", name, 1, 40)?;
            self.notifications.cursors.put(name.clone(), Cursor { webhook: name.clone(), seq });
        }
        while let Some((&id, _)) = self.notifications.warnings.first().filter(|_| names.is_empty()) {
            self.notifications.warnings.take(&id);
        }
        self.trim_notifications();
        Ok(Reply::Stored)
    }

    pub(crate) fn advance_cursor(&mut self, to: &Cursor) -> Result<Reply, Refusal> {
        self.require(Feature::Webhooks, "a webhook")?;
        let seq = to.seq.min(self.last_notification());
        let cursor = self
            .notifications
            .cursors
            .get_mut(&to.webhook)
            .ok_or_else(|| Refusal::unknown("webhook", &to.webhook))?;
        cursor.seq = cursor.seq.max(seq);
        self.trim_notifications();
        Ok(Reply::Stored)
    }

    pub(crate) fn warn(&mut self, bookings: &[BookingId]) -> Result<Reply, Refusal> {
        self.require(Feature::Webhooks, "a webhook")?;
        for booking in bookings.iter().map(|id| id.whole()) {
            if !self.cursors().is_empty()
                && self.needs_warning(&booking, self.now)
                && let Some(whole) = Whole::of(&self.lots(&booking))
            {
                self.notifications
                    .warnings
                    .put(booking, Warning { booking, promised_by: whole.promise().by });
                self.notify_booking(Topic::AtRisk, &whole);
            }
        }
        Ok(Reply::Stored)
    }

    /// Stores an event for each booking that this entry has confirmed or completed.
    pub(crate) fn notify_changes(&mut self, command: &Command) {
        // A plan touches thousands of bookings, and changes no status.
        if self.cursors().is_empty() || matches!(command, Command::CommitPlan { .. }) {
            return;
        }
        let mut changed: Vec<BookingId> = self.changes.bookings.keys().map(|id| id.whole()).collect();
        changed.dedup();
        for id in changed {
            let lots = self.lots(&id);
            let before: Vec<_> =
                lots.iter().filter_map(|lot| self.bookings().was(&lot.id).cloned()).collect();
            let Some(whole) = Whole::of(&lots) else { continue };
            match (Whole::of(&before).map(|was| was.status()), whole.status()) {
                (None | Some(Status::Held), Status::Confirmed) => self.notify_booking(Topic::Booked, &whole),
                (Some(Status::Confirmed), Status::Completed) => self.notify_booking(Topic::Completed, &whole),
                _ => {}
            }
            if whole.status() != Status::Confirmed {
                self.notifications.warnings.take(&id);
            }
        }
    }

    pub(crate) fn notify_statement(&mut self, totals: &Totals) {
        let is_company = matches!(totals.account, Account::Buyer(_) | Account::Member(_));
        if !is_company || (totals.lines == 0 && totals.closing_fen() == 0) {
            return;
        }
        self.alert(
            &totals.account,
            &msg!("event-statement-ready", "The statement for {month} is ready", month = totals.month),
            |_| (),
        );
        if !self.cursors().is_empty() {
            let event = self.next_notification(
                Topic::StatementReady,
                totals.account.clone(),
                totals.month.to_string(),
            );
            self.notify(Notification { amount_fen: totals.total_fen, ..event });
        }
    }

    fn notify_booking(&mut self, topic: Topic, whole: &Whole) {
        let (first, promise) = (
            whole.first,
            crate::orders::booking::Promise { by: self.promised_by(*whole), ..whole.promise() },
        );
        self.notify(Notification {
            reference: first.order.reference.clone(),
            quantity: whole.quantity(),
            pieces_good: whole.delivery().map_or(0, |delivery| delivery.pieces_good),
            promised_by: promise.by,
            amount_fen: self.maximum_fen(*whole),
            ..self.next_notification(topic, Account::Buyer(first.buyer.clone()), first.id.to_string())
        });
    }

    fn next_notification(&self, topic: Topic, account: Account, subject: String) -> Notification {
        Notification {
            seq: self.last_notification().saturating_add(1),
            revision: self.revision,
            at: self.now,
            topic,
            account,
            subject,
            reference: String::new(),
            quantity: 0,
            pieces_good: 0,
            promised_by: 0,
            amount_fen: 0,
        }
    }

    fn notify(&mut self, notification: Notification) {
        self.notifications.notifications.put(notification.seq, Arc::new(notification));
        self.trim_notifications();
    }

    fn trim_notifications(&mut self) {
        let passed = self.cursors().values().map(|cursor| cursor.seq).min().unwrap_or(u64::MAX);
        while let Some((&seq, _)) = self.notifications().first()
            && (seq <= passed || self.notifications().len() > NOTIFICATIONS_MAX)
        {
            self.notifications.notifications.take(&seq);
        }
    }
}
