//! To-do lists and the search for jobs.

use super::company::account_of;
use super::view::{View, untracked_jobs};
use crate::api::booking::bad_token;
use crate::api::status::{failure, refused};
use crate::api::{Core, page_of, tokens};
use crate::planner::Work;
use crate::wire::Mapped;
use millpool_alliance::fulfilment::{Job, JobStage, Todo};
use millpool_alliance::ledger::Account;
use millpool_alliance::people::Duties;
use millpool_alliance::refusal::text;
use millpool_alliance::{Booking, BookingId, Caller, PlantId, Refusal, State};
use millpool_proto::v1;
use tonic::Status;

/// Most jobs with unread messages in one response.
const UNREAD_MAX: usize = 200;

fn token(page: &Option<v1::Page>) -> Option<&str> {
    page.as_ref().map(|page| page.token.as_str()).filter(|token| !token.is_empty())
}

enum Line<'a> {
    Step(&'a Todo),
    Dispute(&'a v1::Todo),
}

pub(crate) async fn todos(
    core: Core,
    caller: Caller,
    request: v1::ListTodosRequest,
) -> Result<v1::ListTodosResponse, Status> {
    let account = account_of(&caller, request.account).map_err(|r| refused(&r))?;
    let plant: Option<PlantId> = Mapped::read(request.plant_id).map_err(|r| refused(&r))?;
    let skipped =
        token(&request.page).map_or(Ok(0), |token| token.parse().map_err(|_| refused(&bad_token(token))))?;
    let read = core.read(request.consistency).await?;
    let (state, own_orders) = (read.state.0.as_of(core.clock.now_s()), Account::Buyer(caller.id.clone()));
    let mut lines: Vec<&Todo> = state.todos(&account).collect();
    if account == Account::Fee {
        lines.extend(state.todos(&own_orders));
        lines.extend(
            state.suspended().flat_map(|company| state.todos(company)).filter(|todo| !todo.is_waiting),
        );
        lines.sort_by_key(|todo| (todo.is_waiting, todo.due));
    }
    lines.retain(|todo| plant.is_none() || todo.plant.is_none() || todo.plant == plant);
    let is_own_list = Account::of(&caller).unwrap_or(Account::Fee) == account;
    let enquiries = match is_own_list && core.require(Duties::PLANNER).is_ok() {
        true => crate::api::enquiry_todos::todos(&state, &caller, plant.as_ref()),
        false => Vec::new(),
    };
    let enquiries_due = group_count(enquiries.iter().filter(|line| !line.is_waiting));
    lines.retain(|todo| todo.concerns(state.viewer()));
    let due_count = lines.partition_point(|todo| !todo.is_waiting);
    // Disputes concern a whole company. They follow its due steps, and precede the waiting ones.
    let has_books =
        core.require(Duties::FINANCE.or(Duties::PLANNER)).is_ok() && state.viewer().plant.is_none();
    let mut disputes =
        if has_books { crate::api::billing::disputes::todos(&state, &account) } else { Vec::new() };
    disputes.sort_by_key(|todo| (todo.is_waiting, todo.due_s));
    let mut lines: Vec<Line<'_>> = lines.into_iter().map(Line::Step).collect();
    lines.splice(due_count..due_count, disputes.iter().map(Line::Dispute));
    let due_count = due_count + disputes.partition_point(|todo| !todo.is_waiting);
    let (page, next_page_token) =
        page_of(lines.iter().enumerate().skip(skipped), &request.page, |(index, _)| (index + 1).to_string())?;
    let is_wanted = |id: &str| plant.as_ref().is_none_or(|plant| plant.as_str() == id);
    let unread =
        state.unread().values().filter(|it| is_own_list && [&account, &own_orders].contains(&&it.reader));
    let mut unread: Vec<_> = unread.filter_map(|it| super::inbox::shown(&state, &caller, it)).collect();
    unread.retain(|line| is_wanted(&line.plant_id));
    unread.sort_by_key(|line| -line.at_s);
    let due_messages = unread.len();
    unread.truncate(if skipped == 0 { UNREAD_MAX } else { 0 });
    let plants = state.plants().values().filter(|it| {
        let is_own = account == Account::Fee || account == Account::Member(it.member.clone());
        skipped == 0 && is_own && is_wanted(it.id.as_str()) && state.viewer().cover(Some(&it.id))
    });

    let billing = if has_books && plant.is_none() {
        crate::api::billing::todos::of(&state, &account)
    } else {
        Vec::new()
    };

    let edits_channels =
        plant.is_none() && state.viewer().plant.is_none() && core.require(Duties::PLANNER).is_ok();
    let channels = if edits_channels { failing_channels(&state, &account) } else { Vec::new() };

    let expiring_tokens =
        if is_own_list && skipped == 0 { tokens::expiring(&core, &state, &caller) } else { Vec::new() };

    Ok(v1::ListTodosResponse {
        header: Some(core.header(read.revision)),
        expiring_tokens,
        todos: page
            .into_iter()
            .filter_map(|(_, line)| match *line {
                Line::Step(todo) => Some(View::of(&state, &caller, todo.lot)?.todo(todo)),
                Line::Dispute(todo) => Some(todo.clone()),
            })
            .collect(),
        next_page_token,
        unread,

        incomplete_plants: plants
            .filter_map(|it| crate::api::plant_profile::incomplete(&state, it))
            .collect(),
        due_count: (due_count + enquiries_due + due_messages + channels.len() + billing.len()) as u32,
        waiting_count: (lines.len() - due_count + group_count(enquiries.iter()) - enquiries_due) as u32,
        billing: if skipped == 0 { billing } else { Vec::new() },
        failing_channels: if skipped == 0 { channels } else { Vec::new() },
        enquiries: if skipped == 0 { enquiries } else { Vec::new() },
        unanswered_enquiries: match skipped == 0 && account == Account::Fee {
            true => crate::api::enquiry_todos::unanswered(&state),
            false => Vec::new(),
        },
    })
}

fn failing_channels(state: &State, account: &Account) -> Vec<v1::FailingChannel> {
    let channels = state.companies().get(account).into_iter().flat_map(|company| &company.channels);
    channels
        .filter(|channel| !channel.last_error.is_empty())
        .map(|channel| v1::FailingChannel {
            name: channel.name.clone(),
            last_error: channel.last_error.clone(),
            waiting_count: state.alerts_after(account, channel.delivered).count() as u32,
        })
        .collect()
}

struct Search {
    plant: Option<PlantId>,
    stages: Vec<JobStage>,
    words: Vec<String>,
    /// The lot and the index in it of the previous page's last job.
    after: Option<(BookingId, usize)>,
}

impl Search {
    fn read(request: &v1::ListJobsRequest) -> Result<Search, Refusal> {
        text("query", &request.query, 0, 100)?;
        let position = |token: &str| {
            let (lot, index) = token.split_once('/')?;
            BookingId::parse(lot).ok().zip(index.parse().ok())
        };
        Ok(Search {
            plant: Mapped::read(request.plant_id.clone())?,
            stages: Mapped::read(request.stages.clone())?,
            words: request.query.split_whitespace().map(str::to_lowercase).collect(),
            after: token(&request.page)
                .map(|token| position(token).ok_or_else(|| bad_token(token)))
                .transpose()?,
        })
    }

    fn admits(&self, plant: &str, stage: i32) -> bool {
        self.plant.as_ref().is_none_or(|wanted| wanted.as_str() == plant)
            && (self.stages.is_empty() || self.stages.iter().any(|wanted| wanted.wire() == stage))
    }

    /// Words are sought only in what the caller sees, so a search reveals nothing about a provisional job.
    fn matches(&self, state: &State, job: &v1::PlantJob) -> bool {
        let stations = job
            .assignments
            .iter()
            .filter_map(|a| state.stations().get(&millpool_alliance::MachineId::trusted(&a.machine_id)));
        let machines = stations.flat_map(|station| [station.id().as_str(), station.machine.name.as_str()]);
        let fields =
            [&job.booking_id, &job.reference, &job.part, &job.buyer_name, &job.material].map(String::as_str);
        let all = fields.into_iter().chain(machines).collect::<Vec<_>>().join(" ").to_lowercase();
        self.admits(&job.plant_id, job.stage) && self.words.iter().all(|word| all.contains(word))
    }

    fn jobs_of(&self, state: &State, caller: &Caller, lot: &Booking) -> Vec<v1::PlantJob> {
        let is_wanted = |job: &&Job| job.lot == lot.id && self.admits(job.plant.as_str(), job.stage.wire());
        let mut jobs = match View::of(state, caller, lot.id) {
            Some(view) => view.jobs().filter(is_wanted).map(|job| view.job(job)).collect(),
            None if state.traveller(lot.id).is_some() => Vec::new(),
            None => untracked_jobs(state, caller, lot),
        };
        jobs.retain(|job| self.matches(state, job));
        jobs
    }
}

/// It may scan every booking, so it runs off the network's threads.
pub(crate) async fn jobs(
    core: Core,
    caller: Caller,
    request: v1::ListJobsRequest,
) -> Result<v1::ListJobsResponse, Status> {
    let search = Search::read(&request).map_err(|r| refused(&r))?;
    let read = core.read(request.consistency).await?;
    let (state, reader) = (read.state.0.as_of(core.clock.now_s()), caller.clone());
    let scan = move || {
        let lots = state
            .bookings()
            .values()
            .rev()
            .skip_while(|lot| search.after.is_some_and(|(last, _)| lot.id > last));
        let found = lots.flat_map(|lot| {
            let shown = search
                .after
                .filter(|(last, _)| *last == lot.id)
                .map_or(0, |(_, index)| index.saturating_add(1));
            search.jobs_of(&state, &reader, lot).into_iter().enumerate().skip(shown)
        });
        page_of(found, &request.page, |(index, job)| format!("{}/{index}", job.booking_id))
    };
    let (page, next_page_token) =
        core.planner.turns.run(Work::Report, caller, scan).await.map_err(failure)??;
    Ok(v1::ListJobsResponse {
        header: Some(core.header(read.revision)),
        jobs: page.into_iter().map(|(_, job)| job).collect(),
        next_page_token,
    })
}

/// The enquiries of one purchase count once.
fn group_count<'a>(lines: impl Iterator<Item = &'a v1::EnquiryTodo>) -> usize {
    std::collections::BTreeSet::from_iter(lines.map(|line| (&line.group_id, line.has_expired))).len()
}
