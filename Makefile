# Millpool's commands. The demo and the tests share the dev profile with plain `cargo`, so nothing is compiled twice.

SHELL := /bin/sh
CARGO ?= cargo
SUDO := $(shell [ "$$(id -u)" = 0 ] || echo sudo)
INSTALL := deploy/install-packages
NPM := cd web && . scripts/install.sh && npm
TARGET_DIR := $(abspath $(or $(CARGO_TARGET_DIR),target))

# PROFILE=dev or PROFILE=release on the command line overrides both defaults. Packages and benchmarks always use release.
PROFILE :=
TEST_PROFILE := $(or $(PROFILE),dev)
STRESS_PROFILE := $(or $(PROFILE),release)
$(if $(filter dev release,$(TEST_PROFILE)),,$(error PROFILE is '$(PROFILE)'; set it to dev or release))
TEST_BIN := $(TARGET_DIR)/$(TEST_PROFILE:dev=debug)
STRESS_BIN := $(TARGET_DIR)/$(STRESS_PROFILE:dev=debug)
RELEASE_BIN := $(TARGET_DIR)/release
WORKSPACE := $(filter --release,--$(TEST_PROFILE)) --locked --workspace
TESTS := $(WORKSPACE) --tests
say = @printf '\n== %s\n'

include testing/tiers.mk deploy/deploy.mk benches/benches.mk

.DEFAULT_GOAL := help
.NOTPARALLEL:
.PHONY: bins-dev bins-release $(shell sed -n 's/^\([a-z0-9-]*\):.*/\1/p' $(MAKEFILE_LIST))

help: ## Show this list
	@echo "Millpool: make TARGET"
	@grep -hE '^[a-z0-9-]+:.*## ' $(MAKEFILE_LIST) | sed -E 's/:.*## /\t/' | awk -F '\t' '{ printf "  %-20s %s\n", $$1, $$2 }'

# ---- Building and the demo ----

setup: ## Install the system packages that the build needs
	@CARGO=$(CARGO) deploy/setup build

build: bins-release ## Build every binary into target/release

bins-dev bins-release: bins-%: setup
	$(say) "Building with the $* profile"
	@$(CARGO) build --profile $* --locked --workspace --bins

demo-bins: setup
	$(say) "Building the coordinator, the agent, the CLI, the solver and the load generator"
	@$(CARGO) build $(WORKSPACE) --bin millpool $(addprefix --bin millpool-,scheduler node-agent demo solve load)

demo: demo-bins ## An alliance of 23 members in an ordinary week, with the web app; runs until Ctrl-C, or SECONDS=90 [ORDERS=720] [SEED=1] [DEMO=--stress]
	$(say) "Demo$(if $(SECONDS), for $(SECONDS) seconds)"
	@$(TEST_BIN)/millpool-demo $(if $(SECONDS),--seconds $(SECONDS)) $(if $(ORDERS),--orders $(ORDERS)) \
		$(if $(SEED),--seed $(SEED)) $(DEMO)

wheel: ## The Python client as a wheel in target/dist
	@deploy/python-env $(TARGET_DIR)/python-wheel pip
	@$(TARGET_DIR)/python-wheel/bin/pip wheel --disable-pip-version-check --no-deps --wheel-dir $(TARGET_DIR)/dist ./clients/python

# ---- Single checks; testing/tiers.mk combines them ----

test-setup: setup
	@deploy/setup test

lint-setup: setup
	@CARGO=$(CARGO) deploy/setup lint

web-setup: web-client
	@deploy/setup browser

# Generated before Cargo runs, which would otherwise see new sources and embed the web app a second time.
demo-bins clippy doctest bins-dev bins-release: $(if $(filter skip,$(MILLPOOL_WEB)),,web-client)
web-client: setup
	@$(NPM) run --silent generate

fmt: lint-setup
	$(say) "Formatting"
	@$(CARGO) fmt --all --check

python-lint: lint-setup
	$(say) "Python: lints and types"
	@.ci/python-lint $(TARGET_DIR)/python-lint

features:
	$(say) "Dependency features"
	@CARGO=$(CARGO) support/workspace-hack/check

breaking: web-client ## Fail if a .proto change breaks the last release's clients or stored data
	$(say) "Schema compatibility"
	@$(NPM) exec --no -- buf breaking ../proto --against ../proto/released.binpb

DOC_TABLES := python3 testing/doc_tables.py $(TEST_BIN)

doc-tables: lint-setup demo-bins web-client ## Regenerate the documentation's reference tables from the schema and the programs
	@$(DOC_TABLES)

doc-tables-check: lint-setup demo-bins web-client
	$(say) "Reference tables"
	@$(DOC_TABLES) --check

breaking-baseline: breaking ## At a release: record its schema as the baseline of `make breaking`
	@$(NPM) exec --no -- buf build ../proto --exclude-source-info --output ../proto/released.binpb

web-lint: web-client ## ESLint, Prettier and tsc on the web app
	$(say) "Web app: lints and types"
	@$(NPM) run --silent lint && npm run --silent typecheck

web-unit: web-client
	$(say) "Web app: unit tests"
	@$(NPM) run --silent test

quick-starts-setup: test-setup
	@clients/python/tests/setup.sh $(TARGET_DIR)/tmp/python-client

# The page runs its Rust example with the dev profile.
quick-starts: quick-starts-setup bins-$(TEST_PROFILE) ## The quick starts as written, and the Python client's tests [ONLY=test_restarts]
	$(say) "Quick starts and the Python client"
	@$(CARGO) build --locked --quiet --example book
	@clients/python/tests/run.sh $(TARGET_DIR)/tmp/python-client $(TEST_BIN) $(ONLY)

clippy: lint-setup
	$(say) "Lints"
	@$(CARGO) clippy $(WORKSPACE) --quiet --all-targets -- -D warnings

# Fails if no crate has an example.
doctest:
	$(say) "Documentation tests"
	@output=$$($(CARGO) test $(WORKSPACE) --quiet --doc 2>&1) || { echo "$$output"; exit 1; }; \
		echo "$$output" | grep '^test result: ok. [1-9]' || { echo "no example was tested"; exit 1; }

e2e: ## All browser tests, in Chromium against real coordinators; SHOTS=DIR saves screenshots
e2e-first: ## Only the journey from an empty server to a finished order
e2e-main: ## Only the main journeys
e2e-rest: ## Only the other journeys
e2e-screens: ## Only the accessibility and layout audits
e2e e2e-first e2e-main e2e-rest e2e-screens: demo-bins web-setup
	$(say) "Browser tests: $@"
	@export MILLPOOL_BIN=$(TEST_BIN); $(NPM) run --silent $(subst -,:,$@)

data:
	@[ -d "$(DATA)" ] || { echo "DATA is '$(DATA)'; set it to the folder of public data that CONTRIBUTING.md describes"; exit 1; }

conformance: data test-setup bins-$(TEST_PROFILE) ## Checks on public job shops and machine recordings: make conformance DATA=DIR
	$(say) "Public data"
	@$(call ignored,conformance,MILLPOOL_DATA=$(abspath $(DATA)))

test-s3: bins-$(TEST_PROFILE) ## Drawings on a real S3-compatible server (SeaweedFS)
	$(say) "Drawings on S3"
	@$(INSTALL) curl
	@$(call ignored,drawings_in_s3,testing/with-s3)

SEEDS ?= 200
FROM ?= 1

sim: bins-$(STRESS_PROFILE) ## Whole clusters under faults in simulated time: make sim SEEDS=1000 FROM=1
	$(say) "Simulation: $(SEEDS) seeds"
	@$(STRESS_BIN)/millpool-sim --seeds $(SEEDS) --from $(FROM)

# Seeds that found a fault: three ran two own steps on one machine, two left a member unaware of a late order, one moved a
# frozen step without need, one showed a purged booking with its remake's date, and one an amount due at a later price.
# In the last, a hold with overtime expires during an edit.
KEPT_SEEDS := 990011 990035 990043 8910075 9100036 9070003 9110015 6270083 9100003

sim-short: bins-$(TEST_PROFILE)
	$(say) "Simulation: seeds 1 to 4, and $(KEPT_SEEDS)"
	@$(TEST_BIN)/millpool-sim --seeds 4
	@echo $(KEPT_SEEDS) | xargs -n 1 -P $(CORES) $(TEST_BIN)/millpool-sim --quiet --seed

sim-more: bins-$(TEST_PROFILE)
	$(say) "Simulation: seeds 5 to 20"
	@$(TEST_BIN)/millpool-sim --seeds 16 --from 5

# Each bug, and the number of seeds within which it must be found.
SIM_BUGS := skip-fsync=50 forget-vote=100 answer-before-commit=50 apply-twice=50 stale-read=50 any-body=20 \
	unchecked-plan=50 drop-watch-event=100 raise-early=20 delayed-plan=200 refuse-to-confirm=20 forget-too-soon=50 \
	stay-silent=50 forget-work=20 tear-backwards=100 cut-at-echo=20

sim-bugs: setup ## Injects known bugs one by one; the simulation must find each
	$(say) "Injected bugs"
	@$(CARGO) build --profile $(STRESS_PROFILE) --locked --quiet -p millpool-sim --features injected-bugs
	@for bug in $(SIM_BUGS); do $(STRESS_BIN)/millpool-sim --quiet --bug $${bug%=*} --seeds $${bug#*=} || exit 1; done
	@$(STRESS_BIN)/millpool-sim --quiet --bug spoilt-plan --seeds 10; code=$$?; \
		[ $$code = 1 ] || { echo "corrupted plans must be refused, so that all seeds pass (exit code 1); it ended with $$code"; exit 1; }; \
		echo "(expected: the state machine refuses corrupted plans)"

faults-setup:
	@$(INSTALL) iproute2=ip nftables=nft e2fsprogs=mkfs.ext4 mount

faults: bins-$(STRESS_PROFILE) faults-setup ## Real nodes under kills, partitions, slow links, full and damaged disks (root; 15 minutes); options in FAULTS=
	$(say) "Faults in real processes"
	@$(SUDO) $(STRESS_BIN)/millpool-faults $(FAULTS)

faults-bugs: bins-$(STRESS_PROFILE) faults-setup ## The same with injected faults, each of which the checks must find (root)
	$(say) "Injected faults"
	@for bug in kill-one=lose kill-one=die kill-one=deaf freeze-leader=depose damage=swallow power-loss=unsynced cut-leader=stale; do \
		$(SUDO) $(STRESS_BIN)/millpool-faults --only $${bug%=*} --plant $${bug#*=} --rounds 1; code=$$?; \
		[ $$code = 1 ] || { echo "$$bug must end with exit code 1, and ended with $$code"; exit 1; }; done

# The last release.
RELEASED := 053bc0e8
RELEASED_BIN := $(TARGET_DIR)/released/$(RELEASED)

upgrade-test: OLD ?= $(RELEASED_BIN)
upgrade-test: bins-$(STRESS_PROFILE) ## Rolling upgrade of three nodes under load, from the last release or from the binaries in OLD=DIR
	$(say) "Rolling upgrade"
	@[ "$(OLD)" != "$(RELEASED_BIN)" ] || CARGO=$(CARGO) .ci/released-programs $(RELEASED) $(RELEASED_BIN)
	@[ -x "$(OLD)/millpool-scheduler" ] && [ -x "$(OLD)/millpool" ] && [ -x "$(OLD)/millpool-node-agent" ] || \
		{ echo "OLD is '$(OLD)'; set it to a folder with the previous release's millpool-scheduler, millpool and millpool-node-agent"; exit 1; }
	@$(STRESS_BIN)/millpool-faults --only rolling-upgrade --former "$(OLD)/millpool-scheduler" --former-cli "$(OLD)/millpool" \
		--former-agent "$(OLD)/millpool-node-agent"

second-stack: bins-$(TEST_PROFILE) ## The agent against a second OPC UA stack, node-opcua (2 minutes)
	$(say) "A machine on node-opcua"
	@python3 node-agent/tests/counterparts/check_node_opcua.py $(TEST_BIN)/millpool-node-agent $(TARGET_DIR)/node-opcua

FUZZ_SECONDS ?= 60
FUZZ ?= $(shell sed -n 's/.*Target { name: "\([a-z-]*\)".*/\1/p' testing/fuzz/src/lib.rs)

fuzz: fuzz-build ## Fuzz the parsers: make fuzz FUZZ_SECONDS=300 FUZZ="entry state" [PROFILE=dev]
	@for target in $(FUZZ); do \
		printf '\n== %s, %s s\n' $$target $(FUZZ_SECONDS); mkdir -p $(TARGET_DIR)/fuzz/$$target testing/fuzz/corpus/$$target; \
		MILLPOOL_FUZZ=$$target MILLPOOL_FUZZ_SEEDS=$(TARGET_DIR)/fuzz/$$target $(STRESS_BIN)/millpool-fuzz \
			-max_total_time=$(FUZZ_SECONDS) -max_len=65536 -timeout=30 -rss_limit_mb=4096 -print_final_stats=1 \
			-artifact_prefix=$(TARGET_DIR)/fuzz/found-$$target- -close_fd_mask=1 \
			$(TARGET_DIR)/fuzz/$$target testing/fuzz/corpus/$$target 2>$(TARGET_DIR)/fuzz/$$target.log || { tail -40 $(TARGET_DIR)/fuzz/$$target.log; exit 1; }; \
		grep -E 'stat::number_of_executed_units|stat::new_units_added|cov: ' $(TARGET_DIR)/fuzz/$$target.log | tail -3; done

fuzz-build: setup
	$(say) "Building the fuzzer (our crates with coverage)"
	@RUSTC_WORKSPACE_WRAPPER=$(CURDIR)/testing/fuzz/instrument $(CARGO) build --profile $(STRESS_PROFILE) --locked --quiet -p millpool-fuzz --features guided

deps: ## Licences and bans of all dependencies
	$(say) "Licences and bans"
	@CARGO=$(CARGO) .ci/cargo-tool $(TARGET_DIR)/tools deny 0.22.3
	@PATH="$(TARGET_DIR)/tools/bin:$$PATH" $(CARGO) deny --log-level error check licenses bans sources

clean-demo: ## Remove the demo's files
	@rm -rf .demo
