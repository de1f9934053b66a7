---
bugfixes:
  - >-
    The ``PATH``, the locale and the time zone of the caller no longer decide anything. A run through sudo without ``/usr/local/bin`` in its
    ``secure_path`` downgraded members that were upgraded from packages. If that has happened, run ``quorum.etcd.etcd``, which repairs units
    that point to an older etcd than their member runs, or names the next step.
  - Only ``quorum.etcd.etcd_upgrade`` changes the release of a member. An ``etcd_binary`` with another release is refused.
  - Drop-ins count by their effective values, so those that LXC and Incus generate are accepted, and restart no member.
  - Changed drop-ins restart members also with systemd 239 to 250 outside of UTC.
  - Recoveries, restore drills and tests of a configuration no longer need ``setpriv``.
  - A disk that ``/etc/fstab`` names through a symbolic link no longer counts as missing.
  - HTTP requests and scrape targets follow ``listen-client-http-urls``, with which upgrades failed.
  - A release is not unpacked if that would leave no room for the WAL of a member.
  - Modules work with the strategy ``mitogen_linear``.
  - >-
    The default of ``etcd_packages`` works with ``dnf`` and ``zypper``. Packages with etcd 3.3 are refused before ``apt-get`` installs them, an
    archive takes their place on a host without data, and messages name the archive for the host's architecture.
minor_changes:
  - >-
    Existing members keep an etcd that only the caller's ``PATH`` leads to. For new hosts with such an etcd, set ``etcd_binary`` to its path.
  - etcd_info - returns ``architecture`` and ``unit_etcd``.
