//! Email through the operator's SMTP server. All emails of a node share one queue and one backoff, because providers block
//! clients that open many connections or repeat a failed login.

mod check;
mod failure;
mod queue;
mod server;
mod settings;

pub(crate) use check::check;
pub(crate) use failure::{Fault, Undelivered};
pub(crate) use queue::Mailer;
pub(crate) use server::Email;
