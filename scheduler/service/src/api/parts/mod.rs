//! `PartLibraryService`, `EnquiryService` and `EnquiryMessageService`.

pub(super) mod answering;
pub(super) mod enquiries;
pub(super) mod library;
mod suggestions;

use super::booking::bad_token;
use super::enquiry_view::View;
use super::status::refused;
use super::{Core, page_of};
use millpool_alliance::parts::PartCommand;
use millpool_alliance::{Caller, Command, State};
use millpool_proto::v1;
use tonic::Status;

fn command(change: PartCommand) -> Command {
    Command::Parts(Box::new(change))
}

fn current(core: &Core) -> State {
    core.applied().as_of(core.clock.now_s())
}

fn shown(state: &State, caller: &Caller, id: &str) -> Result<Option<v1::Enquiry>, Status> {
    Ok(Some(View::of(state, caller, id).map_err(|r| refused(&r))?.shown(true)))
}

/// A page whose token is the number of items before it.
fn counted_page<T>(
    items: impl Iterator<Item = T>,
    page: &Option<v1::Page>,
) -> Result<(Vec<T>, String), Status> {
    let token = page.as_ref().map(|page| page.token.as_str()).filter(|token| !token.is_empty());
    let skipped = token.map_or(Ok(0), |token| token.parse().map_err(|_| refused(&bad_token(token))))?;
    let (shown, next) = page_of(items.enumerate().skip(skipped), page, |(index, _)| (index + 1).to_string())?;
    Ok((shown.into_iter().map(|(_, item)| item).collect(), next))
}
