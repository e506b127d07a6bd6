//! The lists that define the state hash: the fields of every stored type, in order. [`crate::encoding`] has the syntax.

mod access;
mod agreements;
mod feed;
mod fulfilment;
mod learning;
mod ledger;
mod overtime;
mod own;
mod parts;
mod profiles;
mod reports;
mod slots;
mod state;
#[cfg(test)]
mod tests;
mod types;
