---
security_fixes:
  - >-
    role etcd - ``etcd_users`` and ``etcd_roles`` are checked before the first change. A mistake in them left a new cluster running without
    authentication.
minor_changes:
  - >-
    Sizes and durations may have units, versions a ``v``, and lists and mappings may be strings, as in INI inventories. A variable without a
    value has its default.
  - >-
    Runs warn about every unused variable that begins with ``etcd_``, about settings that others leave without an effect, and about passwords
    and paths that YAML or INI may have read differently than they were typed.
bugfixes:
  - A quota without its unit, such as ``8``, is refused instead of making every write fail.
  - An invalid ``etcd_backup_copy_to`` is refused before timers are installed.
