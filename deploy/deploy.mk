# Packages, and checks of the deployment files. BIN=DIR uses the programs in DIR instead of building them.

PROGRAMS := $(abspath $(or $(BIN),$(RELEASE_BIN)))
BUILT := $(if $(BIN),,build)

dist: $(if $(BIN),,setup) ## Tarballs, Debian packages and the demo archive for glibc 2.17 in target/dist
	$(say) "Packages"
	@deploy/dist $(if $(BIN),$(PROGRAMS))

dist-windows: ## The agent for Windows 10 and later in target/dist-windows [PROFILE=dev]
	$(say) "The agent for Windows"
	@deploy/windows/dist $(STRESS_PROFILE)

test-windows: $(if $(BIN),,bins-$(TEST_PROFILE)) test-setup ## The Windows agent as a service under Wine, with a real coordinator (root)
	$(say) "The agent under Wine"
	@deploy/windows/cargo build --profile $(TEST_PROFILE) --locked --package millpool-node-agent --bin millpool-node-agent
	@deploy/tests/windows $(or $(BIN),$(TEST_BIN)) \
		$(TARGET_DIR)/windows/x86_64-pc-windows-gnu/$(TEST_PROFILE:dev=debug)/millpool-node-agent.exe

bench-polling: $(BUILT) test-setup ## Memory and latency of an agent with 100 machines on S7, and on HTTP (root)
	$(say) "Polled machines"
	@deploy/tests/bench-polling $(PROGRAMS)

test-install: test-toolchain test-packages test-demo-archive test-proxy test-cargo-install ## Install the packages, and with cargo, and book orders (root)

test-toolchain: setup
	$(say) "The toolchain for glibc 2.17"
	@deploy/tests/toolchain

test-proxy: $(BUILT) ## Three nodes behind nginx, with deploy/nginx.conf (root)
	$(say) "nginx"
	@deploy/tests/proxy $(PROGRAMS)

test-packages: dist
	$(say) "Installing the packages"
	@deploy/tests/packages
	@$(if $(BIN),,deploy/tests/old-glibc)

test-demo-archive: $(if $(BIN),,dist) ## The demo archive as an ordinary user, on a system that has nothing else (root) [BIN=DIR]
	$(say) "The demo archive"
ifdef BIN
	@archive=$$(deploy/demo-archive/pack $(PROGRAMS) $(TARGET_DIR)/tmp) && deploy/tests/demo-archive "$$archive"
else
	@deploy/tests/demo-archive $(TARGET_DIR)/dist/millpool-demo-*.tar.gz
endif

test-systemd: dist ## The commands of docs/operators/install.md on hosts with a real systemd (root) [DATA=DIR]
	$(say) "Three nodes under systemd"
	@deploy/tests/three-nodes $(if $(DATA),$(abspath $(DATA)))
	$(say) "One server under systemd"
	@deploy/tests/one-server

test-cargo-install: setup
	$(say) "Installing the last commit with cargo"
	@deploy/tests/cargo-install

test-containers: $(BUILT) dist ## The image and the Compose file in podman, and the manifests on a Kubernetes API server (root)
	$(say) "The image and Compose"
	@deploy/tests/compose
	$(say) "Kubernetes"
	@deploy/tests/kubernetes $(PROGRAMS)

test-monitoring: $(BUILT) ## Test the alert rules, and the dashboard's queries on the demo (root)
	$(say) "Monitoring"
	@deploy/tests/monitoring $(PROGRAMS)

test-setup-scripts: ## The set-up scripts, with mock commands
	$(say) "Set-up scripts"
	@deploy/tests/setup-scripts

# Only some files in .ci are shell scripts.
shellcheck:
	$(say) "Shell scripts"
	@$(INSTALL) shellcheck
	@shellcheck --external-sources --source-path=SCRIPTDIR deploy/dist deploy/debian/maintainer-script deploy/tests/* \
		$$(grep -rlE '^#!.*[/ ](ba)?sh$$|^# shellcheck shell=' .ci) web/scripts/*.sh node-agent/tests/counterparts/setup.sh \
		deploy/setup deploy/install-packages deploy/find-* deploy/python-env deploy/demo-archive/pack examples/*.sh clients/python/tests/*.sh \
		benches/run deploy/portable/* deploy/windows/cargo deploy/windows/dist scheduler/server/src/init/deploy.sh
