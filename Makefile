# Each of the two commands of the README, `make demo` and `make test`, does all its own set-up on a fresh Debian
# machine, as root. Both can be run twice.

ETCD ?= package
SHELL := /bin/bash
export PATH := $(CURDIR)/.venv/bin:$(PATH)

.PHONY: help tools stage demo demo-down test lint gates unit journeys artifact test-all bench campaign dist sign release changelog clean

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

test:  ## the Rust tests, the modules against Debian's etcd, and the main job on hosts; with ARTIFACT=yes, also artifact
	@.ci/suite test
	@$(if $(filter yes,$(ARTIFACT)),.ci/suite artifact)

lint: stage  ## formatting, lints, licences, generated files, and the tests of plugins and alerts
	@testbed/setup cargo-deny
	@cargo xtask check
	@.ci/gates units
	@$(MAKE) --no-print-directory gates

gates:
	@.ci/gates shell python protoc yaml alerts dashboard reuse changelog guides lint

unit: tools  ## the Rust tests: those of cargo test, and the live ones with real etcd on loopback
	@testbed/setup cargo-nextest tests
	@testbed/etcd/build debian 3.4 3.5 3.6 3.7 >/dev/null
	@testbed/stores/install >/dev/null
	@testbed/stores/emulators >/dev/null
	@testbed/kubernetes >/dev/null
	@testbed/unit build
	@testbed/unit pure
	@testbed/unit live

journeys: stage  ## the playbooks on real systemd hosts
	@molecule/run

artifact: stage  ## what users install: tarball and git URL on real hosts, sanity, importer, signature, documentation site
	@.ci/suite artifact

test-all: stage  ## every Rust test with every etcd, and every scenario: takes hours; RESUME=yes goes on, CROSS=full crosses all versions
	@.ci/suite all

bench: export QUORUM_ETCD_PROFILE = release
bench: stage  ## timings beside a plain playbook's and the floor, as ratios; large snapshots
	@testbed/setup bench tests
	@testbed/stores/install >/dev/null
	@testbed/etcd/build 3.6 >/dev/null
	@bench/run

campaign: stage  ## kills and damages at random points; SEED and POINTS replay and lengthen it
	@testbed/etcd/build 3.4 >/dev/null
	@testbed/etcd/build all >/dev/null
	@testbed/campaign

dist:  ## the collection's tarball and the bare executable for every architecture, in target/dist; OPTIONS=--quick packs the staged executable, in target/quick
	@testbed/setup $(if $(filter --quick,$(OPTIONS)),,cross)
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
	@cd collection && PATH="$(CURDIR)/target/venv/quality/bin:$$PATH" antsibull-changelog release --update-existing --reload-plugins

clean: demo-down  ## everything built in the checkout
	@rm -rf target .venv
