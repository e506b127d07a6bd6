//! Inverting any format or regime gate of the state machine must fail a test.

use crate::logs::{Log, recorded_logs};
use millpool_alliance::internals::{Gate, invert_gate, take_asked_gates};
use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};

/// The gates that no recorded log can show: file, function or feature, and the test that fails in its place.
/// These are not inverted here, so try that by hand when you add a row.
const TESTED_ELSEWHERE: &[(&str, &str, &str)] = &[
    // Queries, which change neither an outcome nor the state.
    ("rules/acts.rs", "open_steps", "a_refused_step_says_what_can_be_done_instead"),
    ("fair/views.rs", "expected_fen", "both_sides_expect_a_one_off_cost_once"),
    ("fair/views.rs", "pieces_to_work", "a_plant_is_to_make_only_the_pieces_that_it_has_counted"),
    ("schedule/forecast.rs", "completion", "pieces_that_return_early_from_an_outside_step_go_on_early"),
    ("fulfilment/rules/invariants.rs", "check", "parts_can_come_in_two_boxes"),
    ("rules/transfers.rs", "whereabouts", "an_overruled_or_withdrawn_rejection_leaves_good_pieces"),
    ("agreement/rules.rs", "for_replacing", "an_amendment_buys_overtime_as_a_new_order_would"),
    (
        "overtime/claims.rs",
        "rescue_budget_fen",
        "a_repair_can_spend_the_unused_premium_on_top_of_the_policys_limit",
    ),
    // No recorded repair interrupts a step.
    ("own/rules/reconcile.rs", "must_finish", "no_repair_interrupts_a_running_own_step"),
    // No recorded log has these situations.
    ("orders/cancellation.rs", "is_due_at_plant", "an_earlier_start_leaves_the_buyer_the_right_to_cancel"),
    ("rules/purchases.rs", "lacks_plant", "an_order_has_no_date_while_its_purchase_has_no_plant"),
    ("rules/reconcile.rs", "forget_lateness", "an_order_has_no_date_while_its_purchase_has_no_plant"),
    ("rules/slot_return.rs", "return_slot", "it_returns_to_its_time_when_the_machine_is_back"),
    (
        "rules/readiness.rs",
        "order_material_by_rule",
        "a_standing_rule_frees_the_review_time_and_its_overtime",
    ),
    ("rules/liability.rs", "binds_from", "a_plant_that_declines_its_firm_price_pays_for_the_stand_in"),
    ("rules/liability.rs", "is_held_up_by_buyer", "a_buyer_whose_blanks_are_late_has_held_its_lot_up"),
    ("fair/pay.rs", "Feature::DeliveryDecides", "a_buyer_pays_no_fee_once_the_parts_cannot_arrive_in_time"),
    ("fair/waiting.rs", "set_back", "a_stand_in_that_breaks_down_gets_nothing_for_its_fixture"),
    ("lines/pricing.rs", "remade_work_fen", "any_three_events_in_a_row_keep_the_principles"),
    ("lines/pricing.rs", "setup_fen", "a_fixed_price_pays_the_setup_for_blanks_that_never_came"),
    ("learning/record.rs", "record_promises", "unsent_parts_are_late_and_neither_billed_nor_counted_as_kept"),
    ("rules/token_warnings.rs", "warns_of_tokens", "a_company_is_warned_once_before_its_token_expires"),
    ("rules/lead_times.rs", "checked_terms", "lead_times_messages_and_last_prices_need_format_20"),
    ("rules/repeats.rs", "record_last_price", "lead_times_messages_and_last_prices_need_format_20"),
    ("rules/messages.rs", "send_enquiry_message", "lead_times_messages_and_last_prices_need_format_20"),
    (
        "rules/enquiries.rs",
        "Feature::LeadTimes",
        "from_format_20_a_plant_can_be_asked_about_a_route_that_it_can_do_in_part",
    ),
    ("learning/bid_prices.rs", "put_bid_prices", "bid_prices_need_format_20"),
    ("rules/companies.rs", "Feature::FeishuKind", "a_channel_with_a_feishu_url_gets_its_kind"),
    (
        "shopfloor/progress.rs",
        "passes_for_own_cause",
        "a_plant_cannot_pass_its_breakdown_off_as_a_cause_that_is_nobodys_fault",
    ),
    ("fair/stock.rs", "pieces_after", "a_return_of_more_than_the_plant_has_had_is_corrected"),
    ("fair/pay.rs", "pay_lost_trips", "work_on_a_lot_that_another_member_loses_is_paid_both_times"),
    ("reporting/agent.rs", "check_pause_format", "a_pause_needs_format_21"),
    (
        "own/rules/reports.rs",
        "resumes_own_step",
        "an_own_step_pauses_for_a_pool_start_and_resumes_by_its_own",
    ),
    (
        "own/rules/reports.rs",
        "is_outdated_own_progress",
        "an_agent_that_has_not_heard_of_a_pause_does_not_end_it",
    ),
    (
        "rules/reports.rs",
        "Some(_) if self.has(Feature::WorkedTime)",
        "a_finish_is_questioned_by_the_time_worked",
    ),
    ("rules/counters.rs", "Feature::WorkedTime", "an_overrun_warning_leaves_out_the_pause"),
    ("fair/stopping.rs", "Feature::WorkedTime", "an_overrun_warning_leaves_out_the_pause"),
    ("rules/upgrade.rs", "bill_all", "bookings_finished_before_the_upgrade_are_billed_on_request"),
    ("arrange/rules.rs", "readdress", "sub_lots_rush_orders_and_amendments_keep_every_rule"),
    // A recorded log has no actors, damaged plans or restores, and is too short to fill a quota.
    ("access/rules.rs", "note_issuer", "whoever_invites_an_agent_is_the_issuer_of_its_token"),
    ("replication/upgrade.rs", "Feature::OwnAssumedProgress", "an_upgrade_repairs_a_stored_overlap"),
    (
        "idempotency/rules.rs",
        "remember",
        "who_has_many_large_answers_gets_no_more_until_they_go_and_nobody_else_minds",
    ),
];

/// What a gate looks like in the source.
const GATE_CALLS: [&str; 9] = [
    ".adds(Feature::",
    ".has(Feature::",
    "self.require(",
    ".applies(",
    ".regime(",
    ".tracks_floor(",
    ".prices_by_lines(",
    ".is_fair(",
    ".fair_traveller(",
];

#[derive(Debug)]
struct SourceGate {
    file: PathBuf,
    line: u32,
    function: String,
    code: String,
}

impl SourceGate {
    fn is(&self, gate: Gate) -> bool {
        self.line == gate.line() && self.file.ends_with(gate.file())
    }

    fn is_tested_elsewhere(&self) -> bool {
        TESTED_ELSEWHERE.iter().any(|(file, name, _)| {
            self.file.ends_with(file) && (self.function == *name || self.code.contains(name))
        })
    }
}

fn rust_files(path: PathBuf) -> Vec<PathBuf> {
    match std::fs::read_dir(&path) {
        Ok(entries) => entries.flat_map(|entry| rust_files(entry.unwrap().path())).collect(),
        Err(_) if path.extension().is_some_and(|ending| ending == "rs") => vec![path],
        Err(_) => Vec::new(),
    }
}

fn sources(folder: &str) -> Vec<PathBuf> {
    rust_files(Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(folder))
}

fn gates_in(file: PathBuf) -> Vec<SourceGate> {
    let text = std::fs::read_to_string(&file).unwrap();
    let mut gates = Vec::new();
    let mut function = "";
    // A function that tracks its caller is tested at each of its calls.
    let mut is_wrapper = false;

    for (code, line) in text.lines().zip(1..).filter(|(code, _)| !code.trim().starts_with("//")) {
        if let Some((_, signature)) = code.split_once("fn ") {
            function = signature.split(['(', '<']).next().unwrap();
        }
        is_wrapper = code.contains("track_caller") || is_wrapper && code != "    }";
        if !is_wrapper && GATE_CALLS.iter().any(|call| code.contains(call)) {
            gates.push(SourceGate {
                file: file.clone(),
                line,
                function: function.to_owned(),
                code: code.to_owned(),
            });
        }
    }
    gates
}

/// The logs that ask each gate.
fn logs_by_gate(logs: &[Log]) -> BTreeMap<Gate, Vec<&Log>> {
    let mut asking = BTreeMap::<Gate, Vec<&Log>>::new();
    for log in logs {
        log.replay().unwrap();
        take_asked_gates().into_iter().for_each(|gate| asking.entry(gate).or_default().push(log));
    }
    asking
}

fn differs_when_inverted(log: &Log, gate: Gate) -> bool {
    invert_gate(Some(gate));
    let replayed = catch_unwind(AssertUnwindSafe(|| log.replay()));
    invert_gate(None);

    !matches!(replayed, Ok(Ok(_)))
}

#[test]
fn a_recorded_log_differs_if_any_gate_is_inverted() {
    let mut logs = recorded_logs();
    logs.sort_by_key(|log| log.entries.len());
    let asking = logs_by_gate(&logs);

    let mut untested: Vec<SourceGate> = sources("alliance/src").into_iter().flat_map(gates_in).collect();
    assert!(untested.len() > 200, "only {} gates were found in the source", untested.len());

    let listed = untested.extract_if(.., |gate| gate.is_tested_elsewhere()).count();
    assert_eq!(listed, TESTED_ELSEWHERE.len(), "each row stands for one gate");

    for (gate, logs) in asking {
        untested.retain(|it| !(it.is(gate) && logs.iter().any(|log| differs_when_inverted(log, gate))));
    }
    assert!(untested.is_empty(), "no log depends on these; test them, and list the tests: {untested:#?}");
}

#[test]
fn the_listed_tests_exist() {
    let files = [sources("alliance"), sources("scheduler")].concat();
    let code: String = files.iter().map(|file| std::fs::read_to_string(file).unwrap()).collect();

    for (_, function, test) in TESTED_ELSEWHERE {
        assert!(code.contains(&format!("fn {test}(")), "the test of {function} is gone");
    }
}
