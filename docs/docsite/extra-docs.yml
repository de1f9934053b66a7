---
# The contents of the documentation site. `cargo xtask dist` converts docs/guides and docs/reference to rst/ in the tarball.
sections:
  - title: Start
    toctree:
      - install
      - first_cluster
      - output
      - adoption
      - rescue
      - command_line
      - kubernetes
      - pigsty
  - title: Run clusters
    toctree:
      - members
      - addresses
      - certificates
      - hardening
      - hardened_hosts
      - backups
      - offsite
      - recording
      - upgrades
      - jobs
      - autopilot
      - maintenance
      - reboots
  - title: When something is wrong
    toctree:
      - status
      - usage
      - recovery
      - restore
      - keys
  - title: Around a cluster
    toctree:
      - clients
      - kv
      - monitoring
      - alerts
      - performance
      - awx
  - title: Reference
    toctree:
      - glossary
      - commands
      - program
      - variables
      - tags
      - modules
      - safety
      - steps
      - refusals
      - overrides
      - files
      - passwords
      - connections
      - snapshots
      - segments
      - salvage
      - sandbox
      - metrics
      - thresholds
      - autopilot_rules
      - rulebook
      - limits
      - upgrade_to_2
      - benchmarks
      - comparison
