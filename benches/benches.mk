# The benchmarks behind docs/benchmarks.md. LOAD= adds options to `millpool-load`.

BENCHMARKS ?= promises promises-rush exact replay alliance live fjsp lateness catch-up own-orders parts \
	load etcd beside-solver overload failover failures rush list agents ledger soak web

bench: data build ## Every published figure, into target/bench (five hours): make bench DATA=DIR [BENCHMARKS="load etcd"]
	@benches/run $(TARGET_DIR)/bench $(BENCHMARKS)

# millpool-load exits with 1 for a figure beyond its limit. Only the two release checks fail for that, and not under `make bench`.
LOAD_TOOL := $(RELEASE_BIN)/millpool-load
LOAD_END = $(LOAD) || [ $$? = 1 ]
CHECK_END = $(if $(RECORDING),$(LOAD_END),$(LOAD))
EXAMPLE := --release --locked --quiet --example
POOL := --machines 300 --seed 301

# ---- Promises and plans ----

MONTHS ?= 10
MONTH = $(LOAD_TOOL) promises 3 --warm-up 1 --effort 100 --demand 40 --conditions empirical --public-data "$(DATA)" \
	--breakdown-days 21 --paid-overtime on
PROMISES = $(MONTH) --seed 301 --seeds $(MONTHS) --prove-every 0
EXACT = $(MONTH) --seed 311 --prove-every 1 --no-plant-proofs --own-work orders --policies millpool

# With this flat reserve, first come promises about as late as Millpool.
bench-promises: data build ## Simulated months with own orders, material and a real shop's overruns; needs DATA=DIR [MONTHS=10]
	@$(PROMISES) --own-work alone,orders --due-dates mixed --policies millpool,matched --reserve 720 --bound $(LOAD_END)

bench-promises-rush: MONTHS = 5
bench-promises-rush: data build ## The same if every buyer is in a rush [MONTHS=5]
	@$(PROMISES) --own-work orders --due-dates rush --policies millpool $(LOAD_END)

bench-exact: data build ## What the rounds' integer programs achieve in such months; needs DATA=DIR
	@$(EXACT) --due-dates mixed --seeds 3 $(LOAD_END)
	@$(EXACT) --due-dates rush --seeds 2 $(LOAD_END)

bench-replay: build ## Eight simulated weeks over a range of demand; writes docs/images/replay.svg
	@$(LOAD_TOOL) replay 8 --seed 301 --chart docs/images/replay.svg $(LOAD_END)

bench-alliance: build ## Plans and bounds for generated alliances of 12 to 3,000 machines; options in ALLIANCE=
	@$(CARGO) build $(EXAMPLE) alliance_instance
	@python3 benches/solver/bench.py alliance --seeds 301 --seconds 30 $(ALLIANCE)

bench-live: build ## The live plan under steady arrivals against 60 s offline on its export
	@$(LOAD_TOOL) live 1 --seconds 100 --seed 301 $(LOAD_END)

bench-fjsp: data build ## Public flexible job shops against the best known results; needs DATA=DIR, options in FJSP=
	@python3 benches/solver/bench.py records --data $(DATA)
	@python3 benches/solver/bench.py fjsp --data $(DATA) $(FJSP)

LATENESS ?= shop large:bel04 linked:1000:301 busy:1000:301 tooled:300:301 --methods whole no-highs no-lp

bench-lateness: data build ## Late plants with and without the capacity LP; needs DATA=DIR, options in LATENESS=
	@$(CARGO) build $(EXAMPLE) busy_plant
	@python3 benches/solver/lateness.py --data $(DATA) $(LATENESS)

bench-catch-up: setup ## Overtime and purchases against a greedy choice; options in CATCH_UP=
	@$(CARGO) run $(EXAMPLE) catch_up -- $(CATCH_UP)

bench-own-orders: build ## Plan up to 5,000 linked own orders on 50 machines, and quote and book among them
	@$(LOAD_TOOL) own-orders 1000 --seed 301 $(LOAD_END)

bench-parts: data setup ## Cycle times and STEP sizes on public files, and their speed; needs DATA=DIR
	@$(CARGO) run $(EXAMPLE) bench_parts -- $(DATA)

bench-kernels: setup ## The solver's inner loops, with criterion; a filter in KERNELS=
	@$(CARGO) bench --locked --quiet -p millpool-benches --bench kernels -- $(KERNELS)

# ---- Three coordinators ----

bench-load: build ## Bookings, quotes and reads, with own orders, overtime and supplies
	@$(LOAD_TOOL) cluster --everyday $(POOL) --clients 1,64 --seconds 5 $(LOAD_END)
	@$(LOAD_TOOL) cluster --everyday $(POOL) --clients 64 --seconds 5 --no-fastest $(LOAD_END)

bench-etcd: build ## Plain bookings against etcd's puts; LOAD="--coordinator FILE" measures another release
	@$(INSTALL) etcd-server=etcd
	@$(LOAD_TOOL) beside etcd $(POOL) --clients 1,64 --solver off $(LOAD_END)
	@$(LOAD_TOOL) beside etcd $(POOL) --clients 64 --solver off --no-fastest $(LOAD_END)

# Twenty seconds cover several optimisations; the first is of a nearly empty plan.
bench-beside-solver: build ## Booking latency with and without a busy optimiser
	@$(LOAD_TOOL) beside solver --everyday $(POOL) --seconds 20 $(LOAD_END)

bench-overload: build ## Throughput at ten times the capacity
	@$(LOAD_TOOL) overload 10 --everyday $(POOL) --seconds 3 --solver off --separate-cores $(CHECK_END)

bench-failover: build ## 30 leader failovers under load
	@$(LOAD_TOOL) kills 30 --everyday $(POOL) $(LOAD_END)

bench-failures: build ## Time from a breakdown to the repaired plan
	@$(LOAD_TOOL) failures 100 --everyday $(POOL) $(LOAD_END)

bench-rush: build ## Latency of 200 rush orders that move other work, and of 200 late ones
	@$(LOAD_TOOL) rush 200 $(POOL) --solver off $(LOAD_END)

bench-list: build ## Plan and book lists of 200 and 2,000 orders on 60 machines
	@$(LOAD_TOOL) list 2000 --seed 301 $(LOAD_END)

bench-agents: build ## 300 agents with 3,000 machines, each changing state once a second
	@$(LOAD_TOOL) agents 300 --seconds 30 --solver off $(LOAD_END)

# The allocator must return freed memory at once, or what it keeps after a restore hides the ledger's share.
bench-ledger: build ## Statements, month close and memory with a year's 200,000 bookings
	@MIMALLOC_PURGE_DELAY=0 $(LOAD_TOOL) ledger 200000 --solver off $(LOAD_END)

MINUTES ?= 30

bench-soak: soak

soak: build ## Sustained high load for MINUTES=30
	@$(LOAD_TOOL) soak $(MINUTES) --everyday $(POOL) $(CHECK_END)

bench-web: build web-setup ## Size of the buyer's first page, speed of the Gantt chart and, with DATA=DIR, of indications
	@export MILLPOOL_BIN=$(RELEASE_BIN) MILLPOOL_DATA=$(abspath $(DATA)); $(NPM) run --silent bench
