//! A repair, and its log entry.

use crate::search::PlacementOption;
use crate::view::{Scratch, View};
use millpool_alliance::overtime::{Claim, PlanChange};
use millpool_alliance::{Booking, BookingId, Command, Move, PlanFigures, PlanKind};

/// The moves that repair a lot, with the overtime and the sub-lots that they need.
#[derive(Clone, Debug)]
pub struct Repair {
    /// The moves.
    pub moves: Vec<Move>,
    /// The overtime.
    pub claims: Vec<Claim>,
    /// The pieces of each new lot that is taken out of it.
    pub sub_lots: Vec<i64>,
    /// It has timed whole queues, own work included.
    pub(super) times_queues: bool,
}

impl Repair {
    pub(super) fn of_moves(moves: Vec<Move>) -> Repair {
        Repair { moves, claims: Vec::new(), sub_lots: Vec::new(), times_queues: false }
    }

    pub(super) fn of_queues(moves: Vec<Move>) -> Repair {
        Repair { times_queues: true, ..Repair::of_moves(moves) }
    }

    /// The repair that gives a lot's operations from index `from` on the places of an option.
    pub(super) fn of_option(state: View<'_>, lot: &Booking, from: usize, option: &PlacementOption) -> Repair {
        let added = (state.lots(&lot.id).len() as u8..).map(|index| lot.id.with_lot(index));

        let mut moves = Vec::new();
        for (part, booking) in option.layout.lots.iter().zip([lot.id].into_iter().chain(added)) {
            let seats = (from as u32..).zip(part.placement.iter().cloned());
            moves.extend(seats.map(|(operation, (machine, start))| Move {
                booking,
                operation,
                machine,
                start,
            }));
        }
        moves.extend(option.layout.moves.iter().cloned());

        let sub_lots = option.layout.lots.iter().skip(1).map(|part| part.quantity).collect();
        Repair { claims: option.claims.clone(), sub_lots, ..Repair::of_moves(moves) }
    }

    pub(super) fn is_same(&self, other: &Repair) -> bool {
        self.moves == other.moves && self.claims == other.claims && self.sub_lots == other.sub_lots
    }

    fn only_moves(&self) -> bool {
        self.claims.is_empty() && self.sub_lots.is_empty()
    }

    /// Its command, for the state at `base_revision`.
    pub fn command(self, lot: BookingId, base_revision: u64) -> Command {
        if self.times_queues {
            return queues_command(self.moves, base_revision);
        }

        let only_moves = self.only_moves();
        let figures = PlanFigures::default();
        let command =
            Command::CommitPlan { kind: PlanKind::Repair, base_revision, moves: self.moves, figures };
        if only_moves {
            return command;
        }

        Command::ChangePlan(
            PlanChange {
                command,
                claims: self.claims,
                rescued: Some(lot),
                sub_lots: self.sub_lots,
                times_queues: false,
            }
            .into(),
        )
    }

    /// The state after it; None if it is refused.
    pub(super) fn applied(&self, state: View<'_>, lot: BookingId) -> Option<Scratch> {
        state.after_plan(self.clone().command(lot, state.revision())).ok().map(|(after, _)| after)
    }
}

/// The command for moves that have timed whole queues.
pub(crate) fn queues_command(moves: Vec<Move>, base_revision: u64) -> Command {
    Command::ChangePlan(
        PlanChange {
            command: Command::CommitPlan {
                kind: PlanKind::Repair,
                base_revision,
                moves,
                figures: PlanFigures::default(),
            },
            claims: Vec::new(),
            rescued: None,
            sub_lots: Vec::new(),
            times_queues: true,
        }
        .into(),
    )
}
