//! What a table reader found, as a `TablePreview`.

use millpool_messages::Message;
use millpool_proto::v1::Catalogue;
use millpool_proto::web::v1::{self as web, TablePreview};
use millpool_tables::booked::{Booked, Standing};
use millpool_tables::orders::{TableOrder, TableStep};
use millpool_tables::write::Language;
use millpool_tables::{Choice, Mapping, Problem, Review};

const PROBLEMS_MAX: usize = 1000;
/// Most open decisions in a preview, and most others.
const DECISIONS_MAX: usize = 2000;

fn problem(found: &Problem) -> web::Problem {
    problem_at(found, Some(&found.message), found.question)
}

fn problem_at(place: &Problem, message: Option<&Message>, question: bool) -> web::Problem {
    let Problem { sheet, row, column, header, .. } = place.clone();
    web::Problem {
        sheet,
        row,
        column,
        header,
        message: message.map(Message::to_string).unwrap_or_default(),
        typed: message.map(Into::into),
        question,
    }
}

pub(super) fn add_problem(preview: &mut TablePreview, found: Problem) {
    preview.problem_count += 1;
    if preview.problems.len() < PROBLEMS_MAX {
        preview.problems.push(problem(&found));
    }
}

fn choice(from: Choice) -> web::Choice {
    web::Choice { value: from.value, label: from.label, units: from.units.into_iter().map(choice).collect() }
}

/// A preview without rows, and the table's content if it has no problems.
pub(super) fn of<T>(
    review: Review<T>,
    saved: &Mapping,
    catalogue: &Catalogue,
    language: Language,
) -> (TablePreview, Option<T>) {
    let mut preview = TablePreview {
        notes: review.notes.iter().map(Message::to_string).collect(),
        typed_notes: review.notes.iter().map(Into::into).collect(),
        mapping: review.mapping_to_save(saved).map(|mapping| mapping.to_json()).unwrap_or_default(),
        ..Default::default()
    };
    if review.faulty.orders > 0 {
        preview.faulty_orders = review.faulty.orders as u32;
        preview.faulty_workbook = review.faulty.workbook(language).unwrap_or_default().into();
        let left_out = review.faulty.left_out.into_iter().take(PROBLEMS_MAX);
        preview.left_out = left_out.map(|found| problem_at(&found, Some(&found.message), false)).collect();
    }
    review.problems.into_iter().for_each(|found| add_problem(&mut preview, found));
    let mut counts = [0; 2];
    for decision in review.decisions {
        let open = decision.is_open();
        counts[usize::from(open)] += 1;
        if counts[usize::from(open)] > DECISIONS_MAX {
            continue;
        }
        let list = web::ChoiceList {
            choices: decision.choices(catalogue, language).into_iter().map(choice).collect(),
        };
        let index = preview.choice_lists.iter().take_while(|other| **other != list).count();
        if index == preview.choice_lists.len() {
            preview.choice_lists.push(list);
        }
        preview.decisions.push(web::Decision {
            topic: decision.topic.name().to_owned(),
            label: decision.label(language),
            guess: decision.is_guess(),
            unconfirmed: decision.unconfirmed,
            subject: decision.subject,
            value: decision.value,
            open,
            answered: decision.answered,
            place: Some(problem_at(&decision.place, decision.question.as_ref(), open)),
            samples: decision.samples,
            choice_list: index as u32,
        });
    }
    (preview, review.content)
}

fn step_row(step: &TableStep) -> web::StepRow {
    let TableStep { row, name, class_id, setup_s, run_ms_per_piece, run_s_per_lot, wait_s, total_s, .. } =
        step.clone();
    web::StepRow { row, name, class_id, setup_s, run_ms_per_piece, run_s_per_lot, wait_s, total_s }
}

pub(super) fn order_row(order: &TableOrder, standing: Standing<'_>, booked: &Booked) -> web::OrderRow {
    let row = web::OrderRow {
        row: order.source.row(),
        sheet: order.source.sheet().to_owned(),
        order: Some(order.order.clone()),
        steps: order.steps().iter().map(step_row).collect(),
        ..Default::default()
    };
    let (booking, differences) = match standing {
        Standing::New { request_id } => return web::OrderRow { request_id, ..row },
        Standing::Same(booking) => (booking, Vec::new()),
        Standing::Changed(booking, differences) => (booking, differences),
    };
    web::OrderRow {
        booking_id: booking.id.clone(),
        booking_status: booking.status,
        amended: (!differences.is_empty()).then(|| booked.amended(order, booking)),
        differences: differences.into_iter().map(str::to_owned).collect(),
        ..row
    }
}
