# The test tiers. `test`, `test-more`, `lint` and the slow groups do not overlap, and together they are `test-all`.

test: web-setup unit-core e2e-first ## The state machine, recorded logs, real clusters, the agent, the solver and one browser journey
	$(say) "The tests passed"

# The quick starts mostly wait, so the simulation runs beside them.
test-more: web-setup quick-starts-setup unit-rest web-unit e2e-main ## The other Rust and web unit tests, the main browser journeys, the quick starts and a short simulation
	@echo quick-starts sim-short | xargs -n 1 -P 2 $(MAKE) --no-print-directory --assume-old=bins-$(TEST_PROFILE)
	$(say) "The further tests passed"

lint: fmt shellcheck python-lint features breaking web-lint clippy doctest doc-tables-check ## Linters, type checkers, the schema check and documentation examples
	$(say) "The lints passed"

NAMED_GROUPS := test-protocols test-operations test-load test-sequences
SLOW_GROUPS := test-setup-scripts $(NAMED_GROUPS) test-injected sim-more e2e-rest e2e-screens

test-all: lint test test-more unit-slow $(filter-out $(NAMED_GROUPS),$(SLOW_GROUPS)) ## lint, test, test-more and every slow group
	$(say) "All tests passed"

test-full: ## test-all with the release profile, 200 simulation seeds and the simulation's injected bugs
	@$(MAKE) --no-print-directory PROFILE=$(STRESS_PROFILE) test-all sim sim-bugs

# The parts of test-all and test-install are listed one by one, so that a run resumes between them.
RELEASE_CHECKS := deps lint test test-more $(SLOW_GROUPS) sim faults upgrade-test bench-overload soak sim-bugs fuzz \
	test-toolchain test-packages test-demo-archive test-proxy test-cargo-install test-systemd test-containers test-monitoring test-windows

release-check: ## Every check of a release, with release binaries; it resumes, and prints one table (root; hours) [CHECKS="sim soak"]
	@CARGO_TARGET_DIR=$(TARGET_DIR) .ci/release-check $(CHECKS)

release-checks:
	@echo $(RELEASE_CHECKS)

# The crates whose tests start no cluster, browser or other server.
CHECKED ?= alliance api-lint audit locales messages parts proto scheduler-planner scheduler-store solver tables

check: fmt clippy ## Rust lints, and the tests that need no browser or cluster [CHECKED="alliance solver"]
	$(say) "Tests without a cluster"
	@$(call tests,$(call crates,$(CHECKED)))

# ---- Running Rust tests, with nextest if it is installed ----

# Property tests repeat. Set another seed to explore.
export PROPTEST_RNG_SEED ?= 1

# Many tests mostly wait. Under nextest, .config/nextest.toml limits those that compute.
CORES := $(shell nproc 2>/dev/null || getconf _NPROCESSORS_ONLN)
export NEXTEST_TEST_THREADS ?= $(shell echo $$((4 * $(CORES))))
export RUST_TEST_THREADS ?= $(shell echo $$((2 * $(CORES))))

# Runs the tests that Cargo's arguments $(1) and the test filters $(2) select, after the command prefix $(3).
tests = if $(CARGO) nextest --version >/dev/null 2>&1; then \
	$(3) $(CARGO) nextest run $(1) --cargo-quiet --no-fail-fast --status-level fail --final-status-level flaky -- $(2); \
	else $(3) $(CARGO) test $(1) --quiet --no-fail-fast -- $(2); fi
# Cargo's arguments for the tests of the crates $(1).
crates = $(filter-out --workspace,$(TESTS)) $(1:%=--package millpool-%)
# Runs the ignored tests whose names contain $(1).
ignored = $(call tests,$(TESTS),--ignored $(1),$(2))

# ---- Slow Rust tests, by a part of their names. `unit` runs all others, so no test can be left out. ----

test-protocols.names := opcua:: sparkplug:: mtconnect:: sinumerik:: gateways:: adversary:: signals::deprecated_policies \
	recording:: signals::bad_opc_ua remote::a_permission_that samples::a_damaged_store
test-operations.names := acme:: backups:: webhooks:: doctor:: flood:: long_lists:: worker:: own_work::large::
test-load.names := runs::
test-sequences.names := sequences::no_sequence_of_entries sequences::the_ledger_holds_through
names = $(foreach group,$(1),$($(group).names))
SKIP_SLOW := $(addprefix --skip ,$(call names,$(NAMED_GROUPS)))

test-protocols: ## The agent against real protocol servers, and its guards under random commands
test-operations: ## Certificates, backups, webhooks, diagnostics and very large requests on real nodes
test-load: ## The load generator's runs in miniature
test-sequences: ## 3,500 more random logs on the state machine
$(NAMED_GROUPS): test-setup bins-$(TEST_PROFILE)
	$(say) "Rust tests: $@"
	@$(call tests,$(TESTS),$($@.names))

# Several groups in one run, so that tests that wait overlap with tests that compute.
unit-slow: test-setup bins-$(TEST_PROFILE)
	$(say) "Rust tests: $(NAMED_GROUPS)"
	@$(call tests,$(TESTS),$(call names,$(NAMED_GROUPS)))

test-injected: setup ## Builds the state machine with injected bugs and inverted gates, which its tests must find
	$(say) "Injected bugs in the state machine"
	@$(call tests,$(filter-out --workspace,$(WORKSPACE)) --package millpool-alliance --package millpool-scheduler-store \
		--features planted --test it,injected::)

# ---- The other Rust tests. `unit-rest` runs what `unit-core` leaves out. ----

# `make test` compiles the tests of these crates only.
CORE_CRATES := alliance scheduler-store scheduler agent-core node-agent solver

# It skips their tests that need a program from `test-setup`, and the stories that last many simulated days.
tools.names := modbus:: probe:: publish:: signals:: remote::a_job_is_stored remote::a_program_is_quarantined remote::any_adapter \
	second_factor::an_emailed_link hledger_ glpk_ an_assembly_shop_is_solved
long.names := own_work::mornings::
DEFERRED := $(call names,tools long)

unit: unit-core unit-rest

# Some tests run the other programs, and the program `kill`.
unit-core: demo-bins
	@env kill -l >/dev/null 2>&1 || $(INSTALL) procps=
	$(say) "Rust tests; the first run compiles them for some minutes"
	@$(call tests,$(call crates,$(CORE_CRATES)),$(SKIP_SLOW) $(DEFERRED:%=--skip %))

unit-rest: test-setup bins-$(TEST_PROFILE)
	$(say) "Rust tests: the rest of the core crates"
	@$(call tests,$(call crates,$(CORE_CRATES)),$(SKIP_SLOW) $(DEFERRED))
	$(say) "Rust tests: the other crates"
	@$(call tests,$(TESTS) $(CORE_CRATES:%=--exclude millpool-%),$(SKIP_SLOW))

# ---- The files whose change makes CI run a slow group ----

COMMON_INPUTS := Makefile testing/tiers.mk Cargo.toml Cargo.lock .cargo .config
WEB_INPUTS := web proto support/locales

test-setup-scripts.inputs := .ci deploy web/scripts node-agent/tests/counterparts
test-protocols.inputs := node-agent proto support/files support/metrics support/tls testing/kit testing/fuzz
test-operations.inputs := scheduler alliance/src cli proto deploy support testing/kit
test-load.inputs := benches alliance/src deploy/demo scheduler/planner scheduler/service solver cli/src/client proto
test-sequences.inputs := alliance
test-injected.inputs := alliance scheduler/store scheduler/tests/fixtures
sim-more.inputs := testing/sim alliance scheduler solver node-agent/core node-agent/runtime cli/src/client proto
e2e-rest.inputs := $(WEB_INPUTS) alliance/src scheduler/http scheduler/service scheduler/planner support/tables support/parts
e2e-screens.inputs := $(WEB_INPUTS) docs

# One line for each group, which .ci/slow-groups reads.
slow-inputs:
	@$(foreach group,$(SLOW_GROUPS),echo "$(group) $(COMMON_INPUTS) $($(group).inputs)";)

named-groups:
	@echo $(NAMED_GROUPS)
