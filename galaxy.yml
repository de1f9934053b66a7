---
namespace: quorum
name: etcd
version: 2.0.0
readme: README.md
authors:
  - The quorum.etcd contributors <security@example.invalid>
description: >-
  Creates, changes, backs up, repairs and removes etcd clusters, with modules that are one static executable
  and need no Python on the hosts.
# The executables' source and the roles are under Apache-2.0; what imports Ansible (the action plugin, the modules'
# documentation stubs and the tests of both) is under GPL-3.0-or-later. Each file's header says which; see LICENSES/.
license:
  - Apache-2.0
  - GPL-3.0-or-later
tags:
  - database
  - etcd
  - raft
  - cluster
  - linux
dependencies: {}
# Placeholders for the public addresses, like the one of the authors above. `make release` refuses to build while one of them is here.
repository: https://example.invalid/quorum.etcd
documentation: https://example.invalid/quorum.etcd/docs
homepage: https://example.invalid/quorum.etcd
issues: https://example.invalid/quorum.etcd/issues
build_ignore:
  - .git
  - .gitignore
  - '*.retry'
  - '*.tar.gz'
  - __pycache__
  - .pytest_cache
  - tests/output
  # An install from git copies the repository, except for what only a checkout uses. Every crate has to stay, for Cargo.lock.
  - .ansible
  - .ci
  - .venv
  - ansible.cfg
  - collection/galaxy.yml
  - etcd*.yml
  - files
  - molecule
  - target
