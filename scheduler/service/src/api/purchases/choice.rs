//! Which answer each row takes. Each starts with the one that is best alone. Rows then change plants while that improves the whole
//! purchase, because they compete for a plant's time and share its delivery.

use super::cells;
use super::rows::{Answer, Row};
use crate::api::Core;
use crate::api::quotations::pricing::{Cell, price_cells};
use crate::api::quotations::purchase::Purchase;
use crate::planner::list::BasketDates;
use millpool_alliance::command::Caller;
use millpool_proto::v1;
use std::collections::BTreeMap;
use tonic::Status;

/// Most rows that are planned in all trials together. The buyer is waiting.
const TRIED_ROWS_MAX: usize = 240;

/// Prices each answer as if it were the only order.
pub(super) async fn price_answers(
    core: &Core,
    buyer: &Caller,
    rows: &[Row<'_>],
) -> Result<Vec<v1::PricedAnswer>, Status> {
    let mut answers = Vec::new();
    let mut cells = Vec::new();
    for row in rows {
        for answer in row.answers(row.order.quantity) {
            cells.push(Cell::new(answers.len(), answer.order, row.saved.objective, false));
            answers.push(v1::PricedAnswer {
                row_id: row.saved.id,
                plant_id: answer.plant.to_string(),
                price: None,
            });
        }
    }

    price_cells(core, buyer, BasketDates::Quoted, &mut cells).await?;
    for cell in cells {
        answers[cell.line].price = Some(cell.price);
    }
    Ok(answers)
}

/// How well an answer suits its row; lower is better.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    is_not_chosen: bool,
    is_refused: bool,
    /// Dates within the due date are equal, unless the buyer wants the fastest.
    date: i64,
    total_fen: i64,
}

fn rank(row: &Row<'_>, answer: &v1::PricedAnswer) -> Rank {
    let price = answer.price.as_ref().and_then(|it| it.price);
    let promised_by = answer.price.as_ref().map_or(0, |it| it.promised_by_s);
    let is_urgent = row.saved.objective() == v1::Objective::Fastest;

    Rank {
        is_not_chosen: answer.plant_id != row.saved.chosen_plant_id,
        is_refused: price.is_none(),
        date: if is_urgent { promised_by } else { promised_by.max(row.order.due_s) },
        total_fen: price.map_or(0, |price| price.total_fen),
    }
}

/// None if the row has no answer, or the buyer has chosen an option for its own times instead.
fn chosen_answer(row: &Row<'_>, priced: &[v1::PricedAnswer]) -> Option<Answer> {
    let best = priced.iter().filter(|it| it.row_id == row.saved.id).min_by_key(|it| rank(row, it))?;
    if row.has_times() && row.saved.chosen_option.is_some() && best.plant_id != row.saved.chosen_plant_id {
        return None;
    }

    row.answers(row.order.quantity).into_iter().find(|answer| answer.plant.as_str() == best.plant_id)
}

/// How good some rows' prices are together; lower is better.
#[derive(Default, PartialEq, Eq, PartialOrd, Ord)]
struct Score {
    refused: usize,
    late: usize,
    /// The time past the due dates, and all of the time for rows that want the fastest.
    waiting_s: i64,
    total_fen: i64,
}

impl Score {
    fn add(&mut self, row: &Row<'_>, priced: &v1::QuantityPrice) {
        let Some(price) = priced.price else {
            self.refused += 1;
            return;
        };
        let late_s = priced.promised_by_s - row.order.due_s;

        self.late += usize::from(late_s > 0);
        self.waiting_s +=
            if row.saved.objective() == v1::Objective::Fastest { late_s } else { late_s.max(0) };
        self.total_fen += price.total_fen;
    }
}

/// One answer for each row that has any, planned together.
struct Trial {
    answers: Vec<Option<Answer>>,
    /// By the index of the row.
    prices: BTreeMap<usize, v1::QuantityPrice>,
    score: Score,
}

/// An answer that a row could take, with its price alone.
#[derive(Clone)]
struct Switch<'a> {
    index: usize,
    answer: Answer,
    alone: &'a v1::QuantityPrice,
}

impl Trial {
    async fn run(
        core: &Core,
        purchase: &Purchase,
        rows: &[Row<'_>],
        answers: Vec<Option<Answer>>,
    ) -> Result<Trial, Status> {
        let mut cells = cells::of_rows(purchase, rows, &answers);
        cells.retain(|cell| cell.price.chosen);
        price_cells(core, &purchase.owner, BasketDates::Quoted, &mut cells).await?;

        let mut trial = Trial { answers, prices: BTreeMap::new(), score: Score::default() };
        for cell in cells {
            trial.score.add(&rows[cell.line], &cell.price);
            trial.prices.insert(cell.line, cell.price);
        }
        Ok(trial)
    }

    /// The answers after a move; None if its rows would gain nothing even with a free delivery.
    fn after(&self, rows: &[Row<'_>], switches: &[Switch<'_>]) -> Option<Vec<Option<Answer>>> {
        let mut answers = self.answers.clone();
        let mut present = Score::default();
        let mut at_best = Score::default();

        for Switch { index, answer, alone } in switches {
            if answers[*index].replace(answer.clone())?.plant != answer.plant {
                present.add(&rows[*index], self.prices.get(index)?);
                at_best.add(&rows[*index], alone);
                at_best.total_fen -= alone.price?.supplies.map_or(0, |supplies| supplies.delivery_fen);
            }
        }
        (at_best < present).then_some(answers)
    }
}

/// All of a plant's answers at once, and then each by itself. A row whose plant the buyer has chosen stays.
fn moves<'a>(
    rows: &[Row<'_>],
    first: &[Option<Answer>],
    priced: &'a [v1::PricedAnswer],
) -> Vec<Vec<Switch<'a>>> {
    let mut by_plant = BTreeMap::<_, Vec<_>>::new();
    let mut single = Vec::new();

    for (index, row) in rows.iter().enumerate() {
        let answers = row.answers(row.order.quantity);
        if answers.len() < 2
            || first[index].as_ref().is_none_or(|it| it.plant.as_str() == row.saved.chosen_plant_id)
        {
            continue;
        }

        for answer in answers {
            let found =
                priced.iter().find(|it| it.row_id == row.saved.id && it.plant_id == answer.plant.as_str());
            let Some(alone) = found.and_then(|it| it.price.as_ref()).filter(|it| it.price.is_some()) else {
                continue;
            };

            let switch = Switch { index, answer, alone };
            by_plant.entry(switch.answer.plant.clone()).or_default().push(switch.clone());
            single.push(vec![switch]);
        }
    }
    by_plant.into_values().filter(|all| all.len() > 1).chain(single).collect()
}

/// Each row's answer, if it takes one.
pub(super) async fn best(
    core: &Core,
    purchase: &Purchase,
    rows: &[Row<'_>],
    priced: &[v1::PricedAnswer],
) -> Result<Vec<Option<Answer>>, Status> {
    let first: Vec<_> = rows.iter().map(|row| chosen_answer(row, priced)).collect();
    let moves = moves(rows, &first, priced);
    if rows.len() == 1 || moves.is_empty() {
        return Ok(first);
    }

    let mut best = Trial::run(core, purchase, rows, first).await?;
    let mut tried_rows = 0;
    for switches in moves {
        let Some(answers) = best.after(rows, &switches).filter(|_| tried_rows < TRIED_ROWS_MAX) else {
            continue;
        };
        tried_rows += rows.len();

        let trial = Trial::run(core, purchase, rows, answers).await?;
        if trial.score < best.score {
            best = trial;
        }
    }
    Ok(best.answers)
}
