//! The encoding of the learning types. The order of fields and the numbers are part of the storage formats.

use crate::base::encoding::encode;
use crate::learning::bid_prices::{BidPrice, BidPrices};
use crate::learning::indication::{ConfirmedPrice, IndicatedPart, MeasuredLot, PriceFactor};
use crate::learning::risks::{Outages, PoolRisks};
use crate::learning::*;

encode! { enum SeriesKind { Part = 1, Buyer = 2, Programs = 3, Machine = 4, Pool = 5, Errors = 6 } }
encode! { struct Sample { lot, operation, pieces, setup_s, run_s, ratio_permille } }
encode! { struct Series { kind, owner, part, operation, class, samples, estimate_permille, updated_at } }
encode! { struct StatedPromise { booking, by, confidence_bp, counted_day, is_kept } }
encode! { struct PromiseDay { day, decided, kept, stated, confidence_sum_bp } }
encode! { struct PlanPoint { at, base_revision, committed_revision, cost_before_fen, cost_fen, bound_fen, moved, took_ms } }
encode! { struct Demand { class, reason, requirement, requests, work_s } }
encode! { struct MemberHours { day, member, class, outcome, requirement, operations, work_s } }
encode! { struct ReviewCursor { reports, since, last_booking, held } }
encode! { struct PoolRisks { since, machines, outages, outage_s, samples, overruns_permille, correction_ppm } }
encode! { struct Outages { machine, windows } }
encode! { struct IndicatedPart { key, estimated_ms, answer, measured, is_counted, updated_at } }
encode! { struct ConfirmedPrice { booking, buyer, member, formula_fen, indicated_fen, fen, piece_ms } }
encode! { struct MeasuredLot { lot, plant, piece_ms } }
encode! { struct PriceFactor { permille } }
encode! { struct BidPrice { machine, fen_per_hour } }
encode! { struct BidPrices { at, prices } }
