# Each of the two commands of the README, `make demo` and `make test`, does all its own set-up on a fresh Debian
# machine, as root. Both can be run twice.

ETCD ?= package
SHELL := /bin/bash
export PATH := $(CURDIR)/.venv/bin:$(PATH)

.PHONY: help tools stage demo demo-down test check unit scenarios test-all bench campaign dist sign release changelog clean

help:  ## this list
	@sed -n 's/^\([a-z-]*\):.*## /\1\t/p' $(MAKEFILE_LIST) | expand -t 12

tools:
	@testbed/setup
	@requirements/venv main

stage: tools  ## what a run from the checkout needs: virtual environment, executable, staged collection
	@cargo run --quiet --locked --package xtask-stage -- collection

demo:  ## three hosts and a cluster on them; ETCD=3.5, 3.6 or 3.7 instead of the distribution's package
	@testbed/demo up $(ETCD)

demo-down:  ## removes the demo's hosts
	@testbed/demo down

test:  ## all kinds of tests, and what each part took; test-all runs the remaining cases
	@.ci/everything

check: tools  ## formatting, lints, licences, generated files, Ansible's gates
	@testbed/setup cargo-deny
	@cargo xtask check
	@$(MAKE) --no-print-directory dist OPTIONS=--quick
	@.ci/gates

unit: tools  ## the Rust tests, against real etcd 3.4 to 3.7 on loopback
	@testbed/setup cargo-nextest
	@testbed/etcd/build 3.4 >/dev/null
	@testbed/etcd/build all >/dev/null
	@testbed/logged build nice cargo nextest run --workspace --no-run
	@testbed/logged tests cargo nextest run --workspace
	@testbed/logged documentation cargo test --quiet --doc --workspace

scenarios: stage  ## the roles on real systemd hosts
	@molecule/run

test-all: stage  ## every Rust test and scenario with every etcd, on both Debians and with all ansible-cores: takes hours
	@ETCD_VERSIONS=all $(MAKE) --no-print-directory unit
	@$(MAKE) --no-print-directory dist OPTIONS=--quick
	@FURTHER=yes .ci/gates rebuild
	@FURTHER=yes molecule/run $$(molecule/crossed)

bench: export QUORUM_ETCD_PROFILE = release
bench: stage  ## timings beside a plain playbook's and the floor, as ratios; large snapshots
	@testbed/setup bench
	@testbed/etcd/build 3.6 >/dev/null
	@bench/run

campaign: stage  ## kills and damages at random points; SEED and POINTS replay and lengthen it
	@testbed/etcd/build 3.4 >/dev/null
	@testbed/etcd/build all >/dev/null
	@testbed/campaign

dist:  ## the collection's tarball for every architecture, in target/dist
	@testbed/setup cross
	@requirements/venv main
	@mkdir -p target && flock target/dist.lock cargo xtask dist $(OPTIONS)

sign: DIST = target/dist
sign:  ## signs the tarball's manifest and its checksum with your key: KEY=ADDRESS
	@tar -xzOf $(DIST)/quorum-etcd-*.tar.gz MANIFEST.json >$(DIST)/MANIFEST.json
	@gpg --yes --armor --detach-sign --local-user "$(KEY)" $(DIST)/MANIFEST.json
	@gpg --yes --armor --detach-sign --local-user "$(KEY)" $(DIST)/SHA256SUMS

release: tools  ## everything up to the upload: KEY=ADDRESS; docs/releasing.md says what comes before
	@testbed/setup cargo-deny
	@gpg --list-secret-keys "$${KEY:?whose? for example KEY=you@example.org}" >/dev/null
	@cargo xtask check --release
	@$(MAKE) --no-print-directory dist OPTIONS=
	@$(MAKE) --no-print-directory sign

changelog:  ## moves the fragments to the version that galaxy.yml names, and writes CHANGELOG.rst
	@requirements/venv quality
	@cd collection && ../target/venv/quality/bin/antsibull-changelog release --update-existing --reload-plugins

clean: demo-down  ## everything built in the checkout
	@rm -rf target .venv
