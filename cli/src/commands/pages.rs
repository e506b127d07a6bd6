//! Pagination of list RPCs.

use super::LIST_PAGE;
use crate::failure::Failure;
use crate::output::Output;
use clap::Args;
use millpool_proto::v1::{Header, Page};

/// How much of a list is wanted.
#[derive(Args, Clone, Copy, Debug)]
pub(crate) struct LimitArgs {
    /// Maximum number of rows; 0 shows all
    #[arg(long, value_name = "N", default_value_t = 100)]
    pub(crate) limit: usize,
}

/// A part of a list: when it was true, its items, and the token of what is left, empty at the end.
pub(crate) type Part<T> = (Option<Header>, Vec<T>, String);

/// All pages up to a limit. The header is the first one's: who watches from its revision on misses no change.
pub(crate) async fn gather<T>(
    limit: LimitArgs,
    mut fetch: impl AsyncFnMut(Page) -> Result<Part<T>, Failure>,
) -> Result<Part<T>, Failure> {
    let most = if limit.limit == 0 { usize::MAX } else { limit.limit };
    let (mut first, mut items, mut token) = (None, Vec::new(), String::new());
    loop {
        let size = (most - items.len()).min(LIST_PAGE as usize) as u32;
        let (header, page, next) = fetch(Page { size, token }).await?;
        first = first.or(header);
        items.extend(page);
        if next.is_empty() || items.len() >= most {
            return Ok((first, items, next));
        }
        token = next;
    }
}

/// Says where a list goes on, also beside JSON: who reads that by program must not take a part for the whole.
pub(crate) fn notice_rest(shown: usize, rest: &str, output: &mut Output) -> Result<(), Failure> {
    if rest.is_empty() {
        return Ok(());
    }
    Ok(output.notice(format!("Showing the first {shown}; --limit 0 shows all."))?)
}
