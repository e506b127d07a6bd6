# Packages, and checks of the deployment files. BIN=DIR uses the programs in DIR instead of building them.

PROGRAMS := $(abspath $(or $(BIN),target/release))
BUILT := $(if $(BIN),,build)

dist: $(BUILT) ## Tarballs and Debian packages in target/dist
	$(say) "Packages"
	@deploy/dist $(PROGRAMS)

test-install: test-packages test-cargo-install ## Install the packages, and with cargo, and book orders (root)

test-packages: dist
	$(say) "Installing the packages"
	@deploy/tests/packages
	@deploy/tests/install-guide

test-cargo-install: setup
	$(say) "Installing the last commit with cargo"
	@deploy/tests/cargo-install

test-containers: $(BUILT) ## Validate the Dockerfile, Compose file and manifests, and run their commands (root)
	$(say) "Containers"
	@deploy/tests/containers $(PROGRAMS)

test-monitoring: $(BUILT) ## Test the alert rules, and the dashboard's queries on the demo (root)
	$(say) "Monitoring"
	@deploy/tests/monitoring $(PROGRAMS)

shellcheck:
	$(say) "Shell scripts"
	@$(INSTALL) shellcheck
	@shellcheck --external-sources --source-path=SCRIPTDIR deploy/dist deploy/debian/maintainer-script deploy/tests/* \
		scheduler/server/src/init/deploy.sh
