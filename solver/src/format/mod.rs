//! Reading and writing: instances and plans as JSON, job shop text, Gantt charts and text for people.

mod gantt;
mod job_shop;
mod json;
mod number;
mod printable;
mod text;

pub use job_shop::{JobShopFile, Layout, read_fjs};
pub use json::{is_json, read_instance, read_json, write_json};
pub(crate) use text::{Clock, DAY, Money, listed};
pub use {gantt::gantt, printable::printable};
