//! A coordinator process. Start at [`serve`], which starts and stops a node.
//!
//! - [`config`] reads the flags, the environment and the settings file.
//! - [`init`] writes the settings and certificates of a new cluster.
//! - [`backups`] takes scheduled backups, and [`recovery`] restores a cluster from one.
//!
//! The private modules connect a node to other systems: TLS and ACME, file stores, metrics, email and webhooks.

mod acme;
mod backoff;
pub mod backups;
mod certificate;
pub mod config;
mod connections;
mod drill;
mod durable;
mod expiry;
mod failed;
mod files;
mod health;
pub mod init;
mod invitation;
mod leadership;
mod mail;
mod metrics;
pub mod recovery;
mod retry_after;
pub mod serve;
mod setup;
mod stores;
mod tls;
mod tokens;
mod web;
mod webhooks;

use millpool_scheduler_consensus as consensus;
use millpool_scheduler_planner::{self as planner, upgrade};
use millpool_scheduler_service::{api, checks, today, watch};
use millpool_scheduler_store::{clock, replica};
