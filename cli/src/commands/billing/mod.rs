//! The billing commands, and the flags that they share.

pub(crate) mod audit;
pub(crate) mod disputes;
pub(crate) mod ledger;
mod month_end;
mod receivables;
pub(crate) mod statement;
pub(crate) mod terms;
pub(crate) mod value;

use crate::client::ClientError;
use crate::failure::Failure;
use crate::output::Output;
use clap::{Args, ValueEnum};
use millpool_proto::v1::{Account, AccountKind};
use millpool_tables::values::{self, flag};
use millpool_tables::write::{Format, Language};
use std::path::Path;

/// The `--month` flag.
#[derive(Args, Debug)]
pub(crate) struct MonthArgs {
    /// The billing month, e.g. 2027-01 [default: the one that takes new entries]
    #[arg(long, value_parser = flag(values::month))]
    month: Option<String>,
}

impl MonthArgs {
    fn get(&self) -> String {
        self.month.clone().unwrap_or_default()
    }
}

/// The flags that name an account.
#[derive(Args, Debug)]
#[group(multiple = false)]
pub(crate) struct AccountArgs {
    /// A buyer's account
    #[arg(long, value_name = "ID")]
    buyer: Option<String>,
    /// A member's account
    #[arg(long, value_name = "ID")]
    member: Option<String>,
    /// One of the alliance's accounts
    #[arg(long, value_enum)]
    account: Option<AllianceAccount>,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum AllianceAccount {
    Transport,
    Fee,
    Tax,
    Bank,
}

impl AccountArgs {
    /// The account; None means the caller's.
    fn get(&self) -> Option<Account> {
        let (kind, id) = match (self.buyer.as_deref(), self.member.as_deref()) {
            (Some(id), _) => (AccountKind::Buyer, id),
            (_, Some(id)) => (AccountKind::Member, id),
            _ => match self.account? {
                AllianceAccount::Transport => (AccountKind::Transport, ""),
                AllianceAccount::Fee => (AccountKind::Fee, ""),
                AllianceAccount::Tax => (AccountKind::Tax, ""),
                AllianceAccount::Bank => (AccountKind::Bank, ""),
            },
        };
        Some(Account { kind: kind.into(), id: id.to_owned() })
    }

    /// Names the flags if the request failed because the caller has no account of its own.
    fn explain(&self, error: ClientError) -> Failure {
        match self.required() {
            Err(advice) if error.metadata("field").is_some_and(|field| field.starts_with("account")) => {
                advice.into()
            }
            _ => error.into(),
        }
    }

    fn required(&self) -> Result<Account, String> {
        self.get().ok_or_else(|| "name the account with --buyer ID, --member ID or --account".to_owned())
    }
}

fn english(label: &str) -> &str {
    Language::English.choose(label)
}

fn has_ending(file: &Path, ending: &str) -> bool {
    file.extension().is_some_and(|found| found.eq_ignore_ascii_case(ending))
}

/// The spreadsheet format that `--output` asks for. `accepted` lists the command's endings.
fn sheet_format(file: &Path, accepted: &str) -> Result<Format, String> {
    let known = [("xlsx", Format::Xlsx), ("csv", Format::Csv)]
        .into_iter()
        .find(|(ending, _)| has_ending(file, ending));
    known
        .map(|(_, format)| format)
        .ok_or_else(|| format!("--output {}: name a file that ends in {accepted}", file.display()))
}

/// Writes a file, and says so on standard error.
fn save(file: &Path, bytes: impl AsRef<[u8]>, output: &mut Output) -> Result<(), Failure> {
    std::fs::write(file, bytes).map_err(|error| format!("{}: {error}", file.display()))?;
    Ok(output.notice(format!("Saved {}", file.display()))?)
}
