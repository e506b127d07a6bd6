//! `millpool todo` and `millpool jobs`.

use super::company::CompanyArgs;
use super::{inbox, words};
use crate::client::Client;
use crate::commands::pages::{LimitArgs, gather, notice_rest};
use crate::commands::{Context, agents, findings, json_of, json_of_all, machine_names};
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet, Tone};
use clap::{Args, ValueEnum};
use millpool_locales::{Locale, Translator};
use millpool_proto::v1::{
    Acceptance, AccessToken, AccountKind, Action, AgentFault, BillingTodo, BillingTodoKind, FailingChannel,
    IncompletePlant, JobStage, ListJobsRequest, ListJobsResponse, ListTodosRequest, ListTodosResponse,
    Machine, PlantJob, Todo, TodoKind,
};

/// List what your company has to do or is waiting for.
#[derive(Args, Debug)]
#[command(after_help = "\
Take a step with 'millpool act ACTION BOOKING ID', or with 'millpool report' for a start or a finish.")]
pub(crate) struct TodoArgs {
    /// Only this plant's lines
    #[arg(long)]
    plant: Option<String>,
    #[command(flatten)]
    company: CompanyArgs,
    #[command(flatten)]
    limit: LimitArgs,
}

pub(crate) async fn todo(args: &TodoArgs, locale: Locale, context: &mut Context<'_>) -> Result<(), Failure> {
    let (client, mut first_page) = (context.client()?, None);
    let (header, todos, next_page_token) = gather(args.limit, async |page| {
        let request = ListTodosRequest {
            account: args.company.account(),
            plant_id: args.plant.clone().unwrap_or_default(),
            page: Some(page),
            consistency: None,
        };
        let page = client.list_todos(request).await?;
        first_page.get_or_insert_with(|| page.clone());
        Ok((page.header, page.todos, page.next_page_token))
    })
    .await?;
    let list = ListTodosResponse { header, todos, next_page_token, ..first_page.unwrap_or_default() };
    // Warnings about the installation belong to the operator's own list.
    let warnings = match args.company.account().is_none() && args.plant.is_none() {
        true => findings::known(&client, &mut context.output).await?,
        false => Vec::new(),
    };
    let requests = count_requests(&client, args, &mut context.output).await?;
    let machines = machine_names::for_table(context).await;

    let (translator, output) = (context.translator(locale), &mut context.output);
    if output.json {
        let mut all = json_of("ListTodosResponse", &list)?;
        all["warnings"] = json_of_all("Finding", &warnings)?;
        if !requests.is_empty() {
            all["counts_needed"] = json_of_all("AgentFault", &requests)?;
        }
        output.value(&all)?;
    } else {
        output.line(format!("{} to do, {} waiting", list.due_count, list.waiting_count))?;
        findings::print(&warnings, &translator, output)?;
        crate::commands::enquiries::print_todos(&list.enquiries, output)?;
        if !list.todos.is_empty() {
            output.sheet(&todo_sheet(&list.todos, &machines, output))?;
        }
        let sections = [
            ("Count the pieces before you report a finish", count_sheet(&requests, &machines, &translator)),
            ("Month end", billing_sheet(&list.billing)),
            ("Unread messages", inbox::sheet(&list.unread, output)),
            ("Failing notification channels", channel_sheet(&list.failing_channels)),
            ("Tokens to replace ('millpool tokens create')", token_sheet(&list.expiring_tokens, output)),
            ("Incomplete plants", incomplete_sheet(&list.incomplete_plants)),
        ];
        for (title, sheet) in sections.iter().filter(|(_, sheet)| !sheet.is_empty()) {
            output.line(format!("\n{title}"))?;
            output.sheet(sheet)?;
        }
    }
    notice_rest(list.todos.len(), &list.next_page_token, &mut context.output)
}

/// The agents' requests for a count. They include own orders, which have no line on the list.
async fn count_requests(
    client: &Client,
    args: &TodoArgs,
    output: &mut Output<'_>,
) -> Result<Vec<AgentFault>, Failure> {
    let member = match args.company.account() {
        Some(account) if account.kind() == AccountKind::Buyer => return Ok(Vec::new()),
        Some(account) => account.id,
        None => String::new(),
    };

    let agents = match agents::list(client, &member).await {
        Ok(agents) => agents,
        Err(Failure::Client(error)) if error.is_denied() => Vec::new(),
        Err(error) => {
            output.notice(format!("The requests for a count could not be read: {error}"))?;
            Vec::new()
        }
    };

    Ok(agents
        .into_iter()
        .filter(|agent| args.plant.as_ref().is_none_or(|plant| *plant == agent.plant_id))
        .flat_map(|agent| agent.faults)
        .filter(|fault| fault.code == "count_needed")
        .collect())
}

fn count_sheet(requests: &[AgentFault], machines: &[Machine], translator: &Translator) -> Sheet {
    let mut sheet = Sheet::new(&["MACHINE", "DETAILS"]);
    for fault in requests {
        let details = findings::text(&fault.message, fault.typed_message.as_ref(), translator);
        sheet.row([&fault.machine_id, &details]);
    }
    sheet.name_machines(machines);
    sheet
}

fn billing_sheet(todos: &[BillingTodo]) -> Sheet {
    let mut sheet = Sheet::new(&["TO DO", ">CNY", "DUE", "COMMAND"]);
    for todo in todos {
        let (verb, command) = match todo.kind() {
            BillingTodoKind::CloseMonth => ("close", "billing settlement"),
            BillingTodoKind::Pay => ("pay", "statement"),
            BillingTodoKind::Unspecified => ("check", "statement"),
        };
        sheet.row([
            format!("{verb} {}", todo.month),
            display::amount(todo.amount_fen),
            format!("{}{}", todo.due_date, if todo.is_overdue { " (overdue)" } else { "" }),
            format!("millpool {command} --month {}", todo.month),
        ]);
    }

    sheet.drop_if_empty(&["DUE"]);
    sheet
}

fn channel_sheet(channels: &[FailingChannel]) -> Sheet {
    let mut sheet = Sheet::new(&["CHANNEL", ">WAITING", "LAST ERROR"]);
    for channel in channels {
        sheet.row([&channel.name, &channel.waiting_count.to_string(), &channel.last_error]);
    }
    sheet
}

fn token_sheet(tokens: &[AccessToken], output: &Output) -> Sheet {
    let mut sheet = Sheet::new(&["TOKEN", "ID", "EXPIRES"]);
    for token in tokens {
        sheet.row([&token.name, &token.id, &display::time(token.expires_at_s, &output.clock)]);
    }
    sheet
}

fn incomplete_sheet(plants: &[IncompletePlant]) -> Sheet {
    let mut sheet = Sheet::new(&["PLANT", "MISSING", "GETS WORK", "COMMAND"]);
    for plant in plants {
        sheet.row([
            plant.name.clone(),
            plant.missing.join(", ").replace('_', " "),
            if plant.is_draft { "no: draft" } else { "yes, with a warning" }.to_owned(),
            format!("company site {}", plant.plant_id),
        ]);
    }
    sheet
}

pub(super) fn todo_sheet(todos: &[Todo], machines: &[Machine], output: &Output) -> Sheet {
    let mut sheet = Sheet::new(&["DUE", "STEP", "BOOKING", ">ID", "ORDER", "DETAILS", "COMMAND"]);
    for todo in todos {
        let step = words::name(todo.kind().as_str_name(), "TODO_KIND_");
        let (tone, step, commands) = match todo.is_waiting {
            true => (Tone::Faint, format!("waiting: {step}"), String::new()),
            false if (1..output.clock.now_s()).contains(&todo.due_s) => (Tone::Warn, step, commands(todo)),
            false => (Tone::Plain, step, commands(todo)),
        };
        let cells = [
            display::time(todo.due_s / 60 * 60, &output.clock),
            step,
            todo.booking_id.clone(),
            todo.subject_id.to_string(),
            words::lines([todo.reference.clone(), todo.part.clone()]),
            details(todo, machines, output).unwrap_or_default(),
            commands,
        ];
        sheet.toned(cells.map(|cell| (tone, cell)).into());
    }
    sheet.drop_if_empty(&["ORDER", "DETAILS", "COMMAND"]);
    sheet
}

/// What a person needs to know to take the step.
fn details(todo: &Todo, machines: &[Machine], output: &Output) -> Option<String> {
    if let Some(dispute) = &todo.dispute {
        return Some(dispute.reason.clone());
    }
    let (job, leg, lot) = (todo.job.as_ref(), todo.transfer.as_ref(), todo.lot.as_ref());
    Some(match todo.kind() {
        TodoKind::Start | TodoKind::Finish if todo.slot.is_some() => {
            format!("hourly slot on {}; it ends by itself", machine_names::label(machines, &todo.machine_id))
        }
        TodoKind::DecideUnplaced if todo.slot.is_some() => "the hourly slot cannot be kept".to_owned(),
        TodoKind::Start | TodoKind::Finish => words::lines([
            format!(
                "op {} on {}, {} pieces",
                todo.operation,
                machine_names::label(machines, &todo.machine_id),
                todo.pieces
            ),
            leg.and_then(|leg| leg.to.as_ref()).map(|to| format!("then to {}", to.name)).unwrap_or_default(),
        ]),
        TodoKind::Send => format!("{} to {}", words::cargo(leg?), words::stop(leg?.to.as_ref())),
        TodoKind::Receive => format!("{} from {}", words::cargo(leg?), leg?.from.as_ref()?.name),
        TodoKind::ReviewJob if job?.pay_fen > 0 => {
            format!("{} for {}", display::duration(job?.work_s), display::money(job?.pay_fen))
        }
        TodoKind::AnswerCounter => words::counter(job?.counter.as_ref()?),
        TodoKind::AcknowledgeDrawing => format!("revision {}", todo.drawing_revision),
        TodoKind::AcknowledgeEnd if job?.acceptance() == Acceptance::Never => {
            format!("{}; the offer has lapsed", words::stage(job?))
        }
        TodoKind::AcknowledgeEnd => format!("{}; stop work", words::stage(job?)),
        TodoKind::DecideUnplaced => match lot?.stand_in_extra_fen {
            0 => "no plant can take it now".to_owned(),
            fen => format!("a stand-in costs {} more", display::money(fen)),
        },
        TodoKind::InspectParts => format!("{} pieces", lot?.pieces_there),
        TodoKind::AnswerRejection | TodoKind::ResolveDispute => {
            let rejection = todo.rejection.as_ref()?;
            format!("{} pieces: {}", rejection.pieces, rejection.reason)
        }
        TodoKind::ConfirmReport => words::doubt(todo.held_report.as_ref()?, output),
        TodoKind::AnswerDisagreement | TodoKind::RuleDisagreement => {
            let subjects = [
                leg.map(|it| (it.id, &it.disagreement)),
                todo.rejection.as_ref().map(|it| (it.id, &it.disagreement)),
                job.map(|it| (it.id, &it.disagreement)),
            ];
            let (_, disagreement) = subjects.into_iter().flatten().find(|(id, _)| *id == todo.subject_id)?;
            words::disagreement(disagreement.as_ref()?, output)
        }
        TodoKind::DecideStop if todo.due_s != 0 => "stopped by the buyer; the plant gives its count".into(),
        TodoKind::DecideStop => format!("the job at {} is held up", job?.plant_name),
        _ => job?.plant_name.clone(),
    })
}

/// The commands that settle a line.
fn commands(todo: &Todo) -> String {
    let entry = todo.dispute.as_ref().and_then(|it| it.line.as_ref()).map_or(0, |line| line.entry_id);
    // The usual step, and another if the transfer allows it now.
    let or_on_transfer = |usual: Action, other: Action| {
        let open = todo.transfer.iter().filter(|leg| leg.id == todo.subject_id).flat_map(|leg| leg.actions());
        [usual].into_iter().chain(open.filter(|action| *action == other)).collect()
    };
    let actions: Vec<Action> = match todo.kind() {
        TodoKind::Start => return "report start".to_owned(),
        TodoKind::Finish if todo.job.as_ref().is_some_and(|job| job.pieces_late > 0) => {
            vec![Action::FinishRest]
        }
        TodoKind::Finish => return "report finish".to_owned(),
        TodoKind::DecideUnplaced if todo.slot.is_some() => return "slots list --replace\ncancel".to_owned(),
        TodoKind::ResolveShort => return "delivery accept\ndelivery remake".to_owned(),
        TodoKind::AnswerDispute => return format!("disputes answer {entry}"),
        TodoKind::ResolveDispute if entry != 0 => return format!("disputes resolve {entry}"),
        TodoKind::ResolveDispute => {
            return words::lines(
                todo.rejection.iter().map(|it| format!("disputes resolve {}", it.disputed_entry_id)),
            );
        }
        TodoKind::ReviewJob => vec![Action::AcceptJob, Action::DeclineJob, Action::Counter],
        TodoKind::AnswerCounter => vec![Action::ApproveCounter, Action::RefuseCounter],
        TodoKind::Send => or_on_transfer(Action::Send, Action::NameProcessor),
        TodoKind::Receive => or_on_transfer(Action::Receive, Action::ReportNotReceived),
        TodoKind::AcknowledgeDrawing | TodoKind::AcknowledgeEnd => vec![Action::Acknowledge],
        TodoKind::SubmitFirstArticle => vec![Action::SubmitFirstArticle],
        TodoKind::ApproveFirstArticle => vec![Action::ApproveFirstArticle, Action::RejectFirstArticle],
        TodoKind::DecideUnplaced | TodoKind::InspectParts => {
            todo.lot.iter().flat_map(|it| it.actions()).collect()
        }
        TodoKind::AnswerRejection => todo.rejection.iter().flat_map(|it| it.actions()).collect(),
        TodoKind::ConfirmReport => todo.held_report.iter().flat_map(|it| it.actions()).collect(),
        TodoKind::AnswerDisagreement => or_on_transfer(Action::Concede, Action::CorrectCount),
        TodoKind::RuleDisagreement => vec![Action::Rule],
        TodoKind::DecideStop => vec![Action::StopJob],
        TodoKind::Unspecified => Vec::new(),
    };
    words::lines(actions.into_iter().map(|action| format!("act {}", words::action(action))))
}

/// Search your plants' current and past jobs.
#[derive(Args, Debug)]
#[command(after_help = "Example:\n  millpool jobs 40Cr PO-77 --stage running,finished")]
pub(crate) struct JobsArgs {
    /// Words that must all occur in the booking id, reference, part, buyer, material or machine
    words: Vec<String>,
    /// Only this plant's jobs
    #[arg(long)]
    plant: Option<String>,
    /// Only jobs at these stages
    #[arg(long, value_enum, value_delimiter = ',')]
    stage: Vec<Stage>,
    #[command(flatten)]
    limit: LimitArgs,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Stage {
    Provisional = JobStage::Provisional as isize,
    Offered = JobStage::Offered as isize,
    Accepted = JobStage::Accepted as isize,
    Running = JobStage::Running as isize,
    Finished = JobStage::Finished as isize,
    Ended = JobStage::Ended as isize,
}

pub(crate) async fn jobs(args: &JobsArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let client = context.client()?;
    let (header, jobs, next_page_token) = gather(args.limit, async |page| {
        let request = ListJobsRequest {
            plant_id: args.plant.clone().unwrap_or_default(),
            stages: args.stage.iter().map(|stage| *stage as i32).collect(),
            query: args.words.join(" "),
            page: Some(page),
            consistency: None,
        };
        let page = client.list_jobs(request).await?;
        Ok((page.header, page.jobs, page.next_page_token))
    })
    .await?;
    let list = ListJobsResponse { header, jobs, next_page_token };
    let machines = machine_names::for_table(context).await;
    context.output.answer("ListJobsResponse", &list, |output| {
        if list.jobs.is_empty() {
            return Ok(output.line("No jobs.")?);
        }
        let order = |job: &PlantJob| {
            words::lines([&job.reference, &job.part, &job.buyer_name, &job.material].map(String::clone))
        };
        Ok(output.sheet(&job_sheet(&list.jobs, "ORDER", order, &machines, output))?)
    })?;
    notice_rest(list.jobs.len(), &list.next_page_token, &mut context.output)
}

/// A table of jobs, with a last column of the caller's choice.
pub(super) fn job_sheet(
    jobs: &[PlantJob],
    column: &'static str,
    cell: fn(&PlantJob) -> String,
    machines: &[Machine],
    output: &Output,
) -> Sheet {
    let mut sheet = Sheet::new(&[
        "BOOKING", ">ID", "PLANT", "STAGE", "OP", "START", ">PIECES", ">PAY", "INCLUDES", column,
    ]);
    for job in jobs {
        let first_article = words::name(job.first_article().as_str_name(), "FIRST_ARTICLE_");
        let mut stage = vec![words::stage(job)];
        stage.extend((!first_article.is_empty()).then(|| format!("first article {first_article}")));
        stage
            .extend(job.is_remake.then(|| format!("remake by {}", words::minute(job.promised_by_s, output))));
        sheet.row([
            job.booking_id.clone(),
            if job.id == 0 { String::new() } else { job.id.to_string() },
            job.plant_name.clone(),
            words::lines(stage),
            words::lines(
                job.assignments.iter().map(|at| {
                    format!("{} on {}", at.operation, machine_names::label(machines, &at.machine_id))
                }),
            ),
            words::lines(job.assignments.iter().map(|at| display::time(at.start_s / 60 * 60, &output.clock))),
            if job.pieces_arriving == job.quantity {
                job.quantity.to_string()
            } else {
                format!("{} of {}", job.pieces_arriving, job.quantity)
            },
            pay(job),
            words::lines(display::supplies(
                job.supplies,
                job.supply_amounts.filter(|_| job.stage() != JobStage::Ended),
            )),
            cell(job),
        ]);
    }
    sheet.drop_if_empty(&["ID", "PAY", "INCLUDES", column]);
    sheet
}

/// A job's pay, and what is left of it after the fee and after what its company bears as the one at fault.
fn pay(job: &PlantJob) -> String {
    if job.pay_fen == 0 || job.stage() == JobStage::Ended {
        return String::new();
    }
    let mut lines = vec![display::money(job.pay_fen)];
    lines.extend(words::fixed_price(job.fen_per_piece));
    if job.pay_lines.len() > 1 {
        lines.extend(display::price_lines(&job.pay_lines));
    }

    lines.push(format!("{} net", display::amount(job.net_pay_fen)));
    if job.own_cost_fen != 0 {
        lines.push(format!("{} at own cost", display::amount(job.own_cost_fen)));
        lines.push(format!("{} real pay", display::amount(job.net_pay_fen - job.own_cost_fen)));
    }
    words::lines(lines)
}
