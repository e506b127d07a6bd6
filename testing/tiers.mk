# The test tiers. `test`, `lint` and the slow groups do not overlap, and together they are `test-all`.

test: test-setup web-setup quick-starts-setup unit web-unit quick-starts sim-short e2e-main ## Unit and three-node tests, the quick starts, a short simulation and the main browser journeys
	$(say) "The tests passed"

lint: fmt shellcheck python-lint features breaking api-lint web-lint clippy doctest ## Linters, type checkers, compatibility checks and documentation examples
	$(say) "The lints passed"

SLOW_GROUPS := test-setup-scripts test-protocols test-operations test-load test-sequences test-injected sim-more e2e-rest e2e-screens

test-all: lint test $(SLOW_GROUPS) ## lint, test and every slow group
	$(say) "All tests passed"

test-full: ## test-all with the release profile, 200 simulation seeds and the simulation's injected bugs
	@$(MAKE) --no-print-directory PROFILE=$(STRESS_PROFILE) test-all sim sim-bugs

# The parts of test-all and test-install are listed one by one, so that a run resumes between them.
RELEASE_CHECKS := deps semver lint test $(SLOW_GROUPS) sim faults upgrade-test bench-overload soak sim-bugs \
	test-toolchain test-packages test-demo-archive test-proxy test-cargo-install test-systemd test-containers test-monitoring test-windows

release-check: ## Every check of a release, with release binaries; it resumes, and prints one table (root; hours) [CHECKS="sim soak"]
	@CARGO_TARGET_DIR=$(TARGET_DIR) .ci/release-check $(CHECKS)

release-checks:
	@echo $(RELEASE_CHECKS)

# The crates whose tests start no cluster, browser or other server.
CHECKED ?= alliance api-lint audit locales messages parts proto scheduler-planner scheduler-store solver tables

check: fmt api-lint clippy ## Rust lints, and the tests that need no browser or cluster [CHECKED="alliance solver"]
	$(say) "Tests without a cluster"
	@$(call tests,$(filter-out --workspace,$(TESTS)) $(CHECKED:%=--package millpool-%))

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
# Runs the ignored tests whose names contain $(1).
ignored = $(call tests,$(TESTS),--ignored $(1),$(2))

# ---- Slow Rust tests, by a part of their names. `unit` runs all others, so no test can be left out. ----

test-protocols.names := opcua:: sparkplug:: mtconnect:: sinumerik:: gateways:: adversary:: signals::deprecated_policies \
	recording:: signals::bad_opc_ua remote::a_permission_that samples::a_damaged_store
test-operations.names := acme:: backups:: webhooks:: doctor:: flood:: long_lists:: worker:: own_work::large::
test-load.names := runs::
test-sequences.names := sequences::no_sequence_of_entries sequences::the_ledger_holds_through
NAMED_GROUPS := test-protocols test-operations test-load test-sequences

# Some tests run the other programs.
unit: test-setup bins-$(TEST_PROFILE)
	$(say) "Rust tests; the first run compiles them for some minutes"
	@$(call tests,$(TESTS),$(foreach group,$(NAMED_GROUPS),$(addprefix --skip ,$($(group).names))))

test-protocols: ## The agent against real protocol servers, and its guards under random commands
test-operations: ## Certificates, backups, webhooks, diagnostics and very large requests on real nodes
test-load: ## The load generator's runs in miniature
test-sequences: ## 3,500 more random logs on the state machine
$(NAMED_GROUPS): test-setup bins-$(TEST_PROFILE)
	$(say) "Rust tests: $@"
	@$(call tests,$(TESTS),$($@.names))

test-injected: setup ## Builds the state machine with injected bugs, which its property tests must find
	$(say) "Injected bugs in the state machine"
	@$(call tests,$(filter-out --workspace,$(WORKSPACE)) --package millpool-alliance --features planted --test it,injected::)

# ---- The files whose change makes CI run a slow group ----

COMMON_INPUTS := Makefile testing/tiers.mk Cargo.toml Cargo.lock .cargo .config
WEB_INPUTS := web proto support/locales

test-setup-scripts.inputs := .ci deploy web/scripts node-agent/tests/counterparts
test-protocols.inputs := node-agent proto support/files support/metrics testing/kit testing/fuzz
test-operations.inputs := scheduler alliance/src cli proto deploy support testing/kit
test-load.inputs := benches alliance/src deploy/demo scheduler/planner scheduler/service solver cli/src/client proto
test-sequences.inputs := alliance
test-injected.inputs := alliance
sim-more.inputs := testing/sim alliance scheduler solver node-agent/core node-agent/runtime cli/src/client proto
e2e-rest.inputs := $(WEB_INPUTS) alliance/src scheduler/http scheduler/service scheduler/planner support/tables support/parts
e2e-screens.inputs := $(WEB_INPUTS) docs

# One line for each group, which .ci/slow-groups reads.
slow-inputs:
	@$(foreach group,$(SLOW_GROUPS),echo "$(group) $(COMMON_INPUTS) $($(group).inputs)";)
