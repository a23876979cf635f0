# The only entry point. `make` alone lists the targets.
SHELL := /bin/bash
.SHELLFLAGS := -eu -o pipefail -c
.ONESHELL:
.DELETE_ON_ERROR:
.DEFAULT_GOAL := help
MAKEFLAGS += --no-print-directory

# make splits names at spaces, so `make clean` could delete another directory.
ifneq ($(words $(CURDIR)),1)
$(error The path of this checkout contains a space: "$(CURDIR)". Move the checkout, and run make again)
endif

PYTHON_VERSION := $(file < .python-version)
PYTHON ?= $(shell command -v python$(PYTHON_VERSION) || echo python3)
LAB_NAME ?= lab
LAB_SUBNET ?= 10.213.10
export LAB_NAME LAB_SUBNET

requirements := .config/requirements.txt
VENV := $(CURDIR)/.venv
CACHE := $(CURDIR)/.cache
LAB := $(CURDIR)/.lab/$(LAB_NAME)
SUDO := $(if $(filter 0,$(shell id -u)),,sudo --preserve-env=DEBIAN_FRONTEND)
export PATH := $(VENV)/bin:$(PATH)
export ANSIBLE_CONFIG := $(CURDIR)/ansible.cfg
# Without buffering, logs show at once what a run waits for.
export PYTHONUNBUFFERED := 1
# Without bytecode, each test process compiles the tests and the plugins of pytest again.
unexport PYTHONDONTWRITEBYTECODE
# By default, uv does not trust the system's CAs, such as that of a site's proxy.
export UV_SYSTEM_CERTS ?= 1
PLAY := ansible-playbook

TOOL_PACKAGES := gnupg openssh-client scdaemon
DEBIAN_PACKAGES := $(TOOL_PACKAGES) curl jq libsystemd-shared openssl iptables mmdebstrap netavark aardvark-dns nftables podman runc shellcheck iproute2 debian-archive-keyring rclone vde-switch vde-wirefilter zsh
BROWSER_PACKAGES := chromium chromium-driver libnss3-tools
KEYCLOAK_PACKAGES := default-jre-headless maven oidc-agent-cli
TANG_PACKAGES := clevis tang-common
HOSTS_NEED := require-server require-debian require-node require-binary $(CACHE)/packages $(VENV)/ready

##@ The demo: three servers on this machine, without root
.PHONY: demo demo-down
demo: require-server $(CACHE)/demo/ready  ## store a secret, kill the active node, read the secret again, and leave the servers running
	@exec $(CACHE)/demo/bin/python -m demo up  # so that it gets the signals that make passes on
demo-down:  ## stop the demo, and remove its secrets and logins
	@$(PYTHON) -m demo down

##@ The controller, from which operators run playbooks
.PHONY: tools
tools: $(CACHE)/tool-packages $(VENV)/ready  ## install Ansible and the other tools of the playbooks
	@echo 'Run this in each shell: . .venv/bin/activate'

##@ The lab: the whole service on this machine
.PHONY: lab lab-full
lab: $(HOSTS_NEED)  ## create the core of the lab, and print how to use it; LAB_DELAY=1 adds delay between the sites
	@playbooks/lab/files/stand-up core
lab-full: $(HOSTS_NEED)  ## the same with monitoring and Dynamic DNS for users; also adds them to a running lab
	@playbooks/lab/files/stand-up full

.PHONY: lab-shell
lab-shell:  ## open a shell on a host of the lab: make lab-shell HOST=vault-infn
	@[[ -n "$${HOST:-}" ]] || { echo "HOST is not set. Run: make lab-shell HOST=vault-iisas|vault-infn|vault-ifca|vault-cesnet|vault-lip|ns-iisas|ns-ifca|dyndns-iisas|names-iisas|monitor|checkin|vm|vm-job" >&2; exit 2; }
	address=$$(ansible-inventory --host "$$HOST" | $(PYTHON) -c 'import json, sys; print(json.load(sys.stdin)["lab_address"])')
	exec ssh -i $(LAB)/ssh/id_ed25519 -o UserKnownHostsFile=$(LAB)/ssh/known_hosts -o StrictHostKeyChecking=yes root@$(LAB_SUBNET).$$address

.PHONY: lab-token
lab-token:  ## print an access token of a lab user: make lab-token USER=ada [CLIENT=entitlements-in-token]
	@$(MAKE) --silent $(VENV)/ready >&2  # so that standard output has only the token
	playbooks/lab/files/lab-token $(if $(filter command line,$(origin USER)),"$$USER") $(if $(CLIENT),--client "$$CLIENT")

.PHONY: lab-down
lab-down: $(VENV)/ready  ## remove the lab: hosts, network, images, keys
	$(PLAY) playbooks/lab/destroy.yml

##@ Tests
# There are more workers than the two cores of a small machine, because the integration tests often wait.
WORKERS ?= 4
PYTEST := pytest --quiet --numprocesses $(WORKERS) --dist loadfile --no-loadscope-reorder
ALL_TESTS := tests/test_lint.py tests/integration tests/unit

.PHONY: test test-slow check ansible-lint
test test-slow: export VAULT_TEST_BINARY := $(CACHE)/openbao/bao
test: $(CACHE)/openbao/bao $(CACHE)/fedcloudclient/ready  ## run the quick linters, unit tests and tests with real servers; needs no root
	@unset MAKEFLAGS  # some tests run make
	echo "Running the quick linters, the tests with real servers, and then the unit tests"
	$(PYTEST) -m 'not long and not slow' -p testkit.in_memory -p testkit.skip_summary -r fE $(ALL_TESTS)
test-slow: $(CACHE)/openbao/bao $(CACHE)/fedcloudclient/ready $(CACHE)/tests-3.11/ready  ## run the type checker, the other linters, and the slow tests; needs no root
	@unset MAKEFLAGS
	$(PYTEST) -m 'slow and not long' $(ALL_TESTS)
check: $(VENV)/ready  ## run all linters, type checks and unit tests
	@MAKEFLAGS= $(PYTEST) -m 'not long' tests/test_lint.py tests/integration/test_monitoring.py::test_alerts_fire_when_they_should tests/unit
	$(MAKE) ansible-lint
ansible-lint: $(VENV)/ready  ## lint the roles and playbooks, which `make test` leaves out
	ansible-lint --offline -q

.PHONY: test-programs test-on-hosts test-image
test-programs: $(addprefix $(CACHE)/,packages monitoring sshd cron seaweedfs vault actionlint rclone python-3.11 user-dns/ready)  ## install the system programs without which some tests are skipped; needs sudo
	@command -v micromamba > /dev/null || echo "Install micromamba to get vault, weed, actionlint, a new rclone and Python 3.11 too." >&2
test-image: $(CACHE)/packages
	@build=playbooks/lab/files/build-host-image
	image=$(CACHE)/lab/bookworm-$$($$build --recipe).tar
	mkdir -p $(CACHE)/lab
	[[ -f $$image ]] || $(SUDO) $$build bookworm "$$image"
test-on-hosts: $(HOSTS_NEED) test-image  ## deploy the service on containers and fail it over: the Molecule scenario `short`; needs sudo
	@MAKEFLAGS= .ci/scenarios short

.PHONY: test-server
# Only from the command line, because other programs also set variables with these names.
option = $(if $(filter command line,$(origin $1)),--$2="$$$1")
test-server: $(VENV)/ready | require-server  ## test a server release, without root: VERSION=2.7.3, VERSION=newest or BINARY=path/to/bao
	@PYTHONPATH=collections python -m tests.server \
	  $(call option,VERSION,version) $(call option,BINARY,binary) $(call option,VARS,vars) $(call option,SUBJECTS,subjects)

.PHONY: mutations
mutations: export VAULT_TEST_BINARY := $(CACHE)/openbao/bao
mutations: export REQUIRE_PROGRAMS := 1
mutations: export WORKERS := $(WORKERS)
mutations: $(CACHE)/openbao/bao $(CACHE)/fedcloudclient/ready $(CACHE)/user-dns/ready  ## insert known faults into the code, and check that tests find them: ONLY=text, ON_LAB=1
	@python tests/mutations/play.py --check
	python tests/mutations/play.py

FULL_PARTS = $(shell awk '/^[a-z]/ {print $$1}' .ci/parts.txt)
SEQUENCES := tests/integration/cluster/test_sequences.py
FULL_NEEDS := $(HOSTS_NEED) test-programs $(CACHE)/openbao/bao $(CACHE)/acme $(CACHE)/browser-packages $(CACHE)/tang-packages $(CACHE)/python-3.9 $(CACHE)/tests-3.9/ready $(CACHE)/tests-3.11/ready $(CACHE)/postgresql $(CACHE)/opentofu $(CACHE)/fedcloudclient/ready
PARTS ?= $(FULL_PARTS)
export PART
LANES ?= 2

# The lanes share the images and keep them. So they are imported once here, and removed at the end.
define RUN_PARTS
$(if $(filter-out $(FULL_PARTS),$(PARTS)),$(error PARTS must be some of: $(FULL_PARTS)))trap 'make lab-down LAB_NAME=images' EXIT
LAB_NAME=images LAB_SUBNET=10.213.19 LAB_HOSTS='all:!all' $(PLAY) playbooks/lab/create.yml
python .ci/parts.py --lanes $(LANES) $1 $(PARTS)
endef

.PHONY: test-full test-release test-results test-part test-parts
test-full: $(FULL_NEEDS)  ## run all parts that have not passed with these files, in a copy of the checkout: PARTS='dns tls', LANES=1
	@$(call RUN_PARTS)
test-release: $(FULL_NEEDS)  ## the same, but only the parts that a release still needs: see .ci/parts.txt
	@$(call RUN_PARTS,--release)
test-results: $(VENV)/ready  ## print the result of each part with its date, commit and server, and what a release still needs
	@python .ci/parts.py --results
test-part: export VAULT_TEST_BINARY := $(CACHE)/openbao/bao
test-part: export PYTEST_ADDOPTS := -p testkit.no_skips
test-part: $(FULL_NEEDS)  ## run one part of test-full in this checkout; a skipped test fails: make test-part PART=dns
	@[[ " $(FULL_PARTS) " == *" $${PART:-?} "* ]] || { echo "PART must be one of: $(FULL_PARTS)" >&2; exit 2; }
	case $$PART in
	  test) $(MAKE) --keep-going test test-slow test-on-hosts ;;
	  integration)
	    rm -f $(CACHE)/controller-newest/ready
	    $(MAKE) $(foreach name,2.19 2.22.0 newest,$(CACHE)/controller-$(name)/ready)
	    pytest --quiet --numprocesses 2 -m long tests/unit tests/integration --ignore $(SEQUENCES) ;;
	  sequences) pytest --quiet --numprocesses 4 $(SEQUENCES) ;;  # they mostly wait
	  mutations) $(MAKE) mutations ONLY= ON_LAB= ;;  # all that need no hosts
	  keycloak) $(MAKE) $(CACHE)/keycloak/ready; pytest --quiet tests/keycloak ;;
	  minimal-debian) .ci/minimal-debian ;;
	  simulation) .ci/long-simulation ;;
	  kill-*) LONG=1 KILLS=$${PART#kill-} .ci/scenarios every-kill ;;
	  *) LONG=1 WITHOUT_SHORT=1 .ci/scenarios "$$PART" ;;  # the part `test` has the scenario `short`
	esac
test-parts:
	@echo $(FULL_PARTS)

.PHONY: test-vault
test-vault: $(HOSTS_NEED) $(CACHE)/vault-1.21.3 $(CACHE)/vault-1.21.4  ## run failover, drain, rekey, upgrade and replace_site with HashiCorp Vault; needs micromamba
	@.ci/scenarios vault-operations

.PHONY: bench
bench: $(HOSTS_NEED) $(CACHE)/openbao/bao  ## measure deployment and configuration; writes bench/results
	python bench/standup.py
	python bench/config.py
	python bench/client.py

.PHONY: bench-lab
bench-lab: $(VENV)/ready $(CACHE)/bench-packages  ## measure the status, requests, failover, upgrades and a restore in a running lab (make lab-full), in an hour and a half
	python bench/status.py
	python bench/capacity.py
	python bench/step_down.py
	python bench/upgrade.py
	python bench/failover.py
	python bench/user_dns.py
	python bench/restore.py

##@ Maintenance
.PHONY: release
release: export REQUIRE_PROGRAMS := 1
release: $(CACHE)/monitoring check $(CACHE)/importer/ready  ## check the last commit, build it into artefacts/release, and print the results of the tests
	@python tests/mutations/play.py --check
	.ci/release
	$(MAKE) test-results

.PHONY: requirements
requirements: $(VENV)/ready  ## update the pinned versions and hashes of all requirements.in
	pin="uv pip compile --quiet --upgrade --generate-hashes --no-header"
	top="$$pin --constraint .ci/constraints.txt --python-version $(PYTHON_VERSION) --universal --no-build"
	pin+=" --constraint ../../../.ci/constraints.txt --python-platform linux"  # relative, because uv writes the path into its output
	$$top --output-file $(requirements) .config/requirements.in
	$$top --no-annotate --constraint $(requirements) --output-file demo/requirements.txt demo/requirements.in
	$$top --no-annotate --output-file .ci/requirements-importer.txt .ci/requirements-importer.in
	$${top/$(PYTHON_VERSION)/3.9.2} --no-annotate --output-file .config/requirements-oldest.txt .config/requirements-oldest.in
	for role in dyndns_server user_dns fedcloud_client; do  # for hosts with the Python of Debian 12 or later
	  (cd roles/$$role/files && $$pin --python-version 3.11 --output-file requirements.txt requirements.in)
	done
	cd roles/fedcloud_client/files  # for VMs with the Python of Debian 11 or later
	$$pin --python-version 3.9.2 --output-file requirements-secret.txt requirements-secret.in

.PHONY: docs
docs: $(VENV)/ready  ## write the generated pages and the alert rules, and build the documentation as a site in .cache/site
	python docs/make_variables.py
	python docs/make_access_matrix.py
	python docs/make_health.py
	python docs/make_reference.py
	sphinx-build --quiet --fresh-env --fail-on-warning --conf-dir docs . .cache/site

.PHONY: clean
clean:  ## remove the venv and the cache (host images, snapshots, binaries), but not a running lab
	[[ ! -d $(CACHE)/snapshots ]] || molecule/shared/snapshot remove
	rm -rf $(VENV) $(CACHE)

.PHONY: help
help:  ## print this help
	@awk 'BEGIN {FS = ":.*## "; print "Secret management service of the EGI Cloud. Targets:"}
	/^##@ / {printf "\n%s\n", substr($$0, 5)}
	/^[a-z-]+:.*## / {printf "  %-14s %s\n", $$1, $$2}' $(firstword $(MAKEFILE_LIST))

# --- dependencies ------------------------------------------------------------------------------------------------------

.PHONY: require-server require-debian require-node
require-server require-debian require-node:
	@.ci/require $(@:require-%=%)

.PHONY: require-binary
require-binary:
	@playbooks/lab/files/check-binary > /dev/null

# Two runs of make can install at the same time, and apt does not wait for another apt.
ONE_APT := exec 9> $(CACHE)/apt.lock; flock 9

$(CACHE)/tool-packages: PACKAGES := $(TOOL_PACKAGES)
$(CACHE)/packages: PACKAGES := $(DEBIAN_PACKAGES)
$(CACHE)/packages: | require-server
$(CACHE)/browser-packages: PACKAGES := $(BROWSER_PACKAGES)
$(CACHE)/tang-packages: PACKAGES := $(TANG_PACKAGES)
$(CACHE)/keycloak-packages: PACKAGES := $(KEYCLOAK_PACKAGES)
$(CACHE)/bench-packages: PACKAGES := wrk
$(addprefix $(CACHE)/,tool-packages packages browser-packages tang-packages keycloak-packages bench-packages): Makefile | require-debian
	@mkdir -p $(@D)
	$(ONE_APT)
	# dpkg-query fails for unknown packages, which are missing too.
	missing=$$({ dpkg-query --show --showformat '$${db:Status-Status} $${Package}\n' $(PACKAGES) 2> /dev/null || true; } |
	  awk '$$1 == "installed" {print $$2}' | sort | comm -13 - <(tr ' ' '\n' <<< "$(PACKAGES)" | sort -u) | xargs)
	if [[ -n "$$missing" ]]; then
	  [[ -e $(VENV)/ready ]] || .ci/require python $(PYTHON)
	  echo "Installing Debian packages: $$missing"
	  $(SUDO) apt-get update --quiet=2
	  export DEBIAN_FRONTEND=noninteractive
	  $(SUDO) apt-get install --quiet=2 --yes --no-install-recommends $$missing > $(CACHE)/apt.log 2>&1 ||
	    { tail -n 20 $(CACHE)/apt.log >&2; exit 1; }
	fi
	touch $@

$(CACHE)/openbao/bao: roles/vault_server/vars/main/releases.yml inventories/lab/group_vars/all/main.yml | require-server $(VENV)/ready
	@$(PLAY) playbooks/lab/obtain-release.yml
	touch $@  # a hard link has the time of the download

# Only the part `keycloak` needs Java, Maven and oidc-agent.
$(CACHE)/keycloak/ready: tests/keycloak/install | $(CACHE)/keycloak-packages
	@$< $(@D)
	touch $@

# An S3 server for one test, which is skipped where micromamba is not installed.
$(CACHE)/seaweedfs:
	@if command -v micromamba > /dev/null; then micromamba create --yes --quiet --prefix $@ --channel conda-forge seaweedfs; fi

# HashiCorp Vault, for the scenario `product` and tests of the audit log, which are skipped where micromamba is not installed.
$(CACHE)/vault: | $(CACHE)/seaweedfs
	@if command -v micromamba > /dev/null; then micromamba create --yes --quiet --prefix $@ --channel conda-forge vault; fi

# Two versions for an upgrade.
$(CACHE)/vault-%:
	@micromamba create --yes --quiet --prefix $@ --channel conda-forge vault=$*

# Checks the workflows. Its test is skipped where micromamba is not installed.
$(CACHE)/actionlint: | $(CACHE)/vault
	@if command -v micromamba > /dev/null; then micromamba create --yes --quiet --prefix $@ --channel conda-forge actionlint; fi

# It words its errors differently from Debian's rclone.
$(CACHE)/rclone: | $(CACHE)/actionlint
	@if command -v micromamba > /dev/null; then micromamba create --yes --quiet --prefix $@ --channel conda-forge rclone; fi

# The oldest Pythons of `fedcloud secret` and of the hosts.
$(CACHE)/python-%: | $(CACHE)/rclone
	@if command -v micromamba > /dev/null; then micromamba create --yes --quiet --prefix $@ --channel conda-forge python=$*; fi

# For the tests of the Dynamic DNS for users. Debian's package would run as a service on this machine.
$(CACHE)/postgresql: | $(CACHE)/python-3.9
	@if command -v micromamba > /dev/null; then micromamba create --yes --quiet --prefix $@ --channel conda-forge postgresql=15; fi

# For the manual's example of Terraform.
$(CACHE)/opentofu: | $(CACHE)/postgresql
	@if command -v micromamba > /dev/null; then micromamba create --yes --quiet --prefix $@ --channel conda-forge opentofu terraform-provider-vault; fi

# Programs for tests of the monitoring. Installed as packages, they would run as services on this machine.
$(CACHE)/monitoring: | $(CACHE)/packages
	@$(ONE_APT)
	$(SUDO) apt-get update --quiet=2
	rm -rf $@.new
	mkdir $@.new
	cd $@.new
	apt-get download --quiet=2 --option APT::Sandbox::User=root prometheus mtail
	for package in *.deb; do dpkg-deb --extract "$$package" .; done
	mv $@.new $@

# The same for tests of ACME, SSH, cron and logrotate, with the packages that they need and this machine does not have.
$(CACHE)/acme: SERVERS := certbot nginx pebble
$(CACHE)/sshd: SERVERS := openssh-server
$(CACHE)/cron: SERVERS := cron logrotate
$(CACHE)/acme $(CACHE)/sshd $(CACHE)/cron: | $(CACHE)/monitoring
	@$(ONE_APT)
	rm -rf $@.new
	mkdir $@.new
	cd $@.new
	apt-get install --simulate --reinstall --no-install-recommends $(SERVERS) | awk '$$1 == "Inst" {print $$2}' |
	  xargs apt-get download --quiet=2 --option APT::Sandbox::User=root
	for package in *.deb; do dpkg-deb --extract "$$package" .; done
	mv $@.new $@

# Creates a Python environment from the first prerequisite. A second run of make waits, and then finds it ready.
# `venv --clear` would empty the target of a link. Without --no-deps, pip fails if a pinned package has a newer release.
define CREATE_ENVIRONMENT
.ci/require python $(PYTHON)
.ci/require venv $(PYTHON)
$(call INSTALL_ENVIRONMENT,$(PYTHON))
endef
define INSTALL_ENVIRONMENT
mkdir -p $(CACHE)
exec 9> $(CACHE)/$(notdir $(@D)).lock
flock --nonblock 9 || { flock 9; [[ ! -e $@ ]] || exit 0; }
echo "Installing the packages of $< into $(patsubst $(CURDIR)/%,%,$(@D))" >&2
rm -rf $(@D)
$1 -m venv $(@D) >&2
pip="$(@D)/bin/python -m pip --quiet --quiet --disable-pip-version-check"
$$pip install --no-deps --no-compile --only-binary :all: --require-hashes --requirement $<
endef

# The demo has a small environment of its own, so that it starts quickly.
$(CACHE)/demo/ready: demo/requirements.txt
$(CACHE)/importer/ready: .ci/requirements-importer.txt
$(CACHE)/demo/ready $(CACHE)/importer/ready:
	@$(CREATE_ENVIRONMENT)
	touch $@

# For the unit tests with an older Python, which are skipped where that Python is not installed.
$(CACHE)/tests-%/ready: .config/requirements-oldest.txt | $(VENV)/ready
	@python=$$(command -v $(CACHE)/python-$*/bin/python || echo python$*)
	"$$python" -c 'import ensurepip' 2> /dev/null || exit 0
	$(call INSTALL_ENVIRONMENT,"$$python")
	touch $@

# EGI's client, which tests put on PYTHONPATH. It imports distutils, which setuptools provides with a .pth file that Python ignores there.
$(CACHE)/fedcloudclient/ready: roles/fedcloud_client/files/requirements.txt | $(VENV)/ready
	@echo "Installing the packages of $< into .cache/fedcloudclient" >&2
	uv pip install --quiet --no-deps --require-hashes --python $(VENV) --target $(@D) --requirement $<
	printf '%s\n' 'import sys, _distutils_hack' 'del sys.modules["distutils"]' '_distutils_hack.add_shim()' 'import distutils' > $(@D)/distutils.py
	touch $@

# The app of the Dynamic DNS for users, with the Python of Debian 12. Its tests are skipped where micromamba is not installed.
$(CACHE)/user-dns/ready: roles/user_dns/files/requirements.txt | $(VENV)/ready $(CACHE)/python-3.11
	@[[ -d $(CACHE)/python-3.11 ]] || exit 0
	uv venv --quiet --allow-existing --python $(realpath $(CACHE))/python-3.11/bin/python $(@D)
	uv pip install --quiet --no-deps --require-hashes --python $(@D) --requirement $<
	touch $@

# Other controllers: two that are too old, and the newest one on PyPI.
$(CACHE)/controller-%/ready: BASE = $(if $(filter 2.19,$*),$(CACHE)/python-3.11,$(VENV))
$(CACHE)/controller-%/ready: meta/requirements.txt | $(VENV)/ready $(CACHE)/python-3.11
	@$(realpath $(BASE))/bin/python -m venv --clear $(realpath $(CACHE))/controller-$*  # `make test-full` runs in a temporary copy
	$(@D)/bin/pip install --quiet --disable-pip-version-check 'ansible-core$(if $(filter newest,$*),,==$*.*)' --requirement $<
	touch $@

$(VENV)/ready: $(requirements) molecule/lab_names.py
	@$(CREATE_ENVIRONMENT)
	$$pip check
	# As an editable install does: scripts can import the packages bench and testkit.
	# lab_names resolves the names of the lab's hosts.
	printf '%s\n' $(CURDIR) $(CURDIR)/molecule 'import lab_names' > "$$(echo $(VENV)/lib/python3*/site-packages)/checkout.pth"
	touch $@
