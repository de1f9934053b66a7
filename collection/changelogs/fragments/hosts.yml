---
bugfixes:
  - >-
    The C(PATH), the locale and the time zone of the caller no longer decide anything. A run through sudo without C(/usr/local/bin) in its
    C(secure_path) downgraded members that were upgraded from packages. If that has happened, run C(quorum.etcd.etcd), which repairs units
    that point to an older etcd than their member runs, or names the next step.
  - Only C(quorum.etcd.etcd_upgrade) changes the release of a member. An C(etcd_binary) with another release is refused.
  - Drop-ins count by their effective values, so those that LXC and Incus generate are accepted, and restart no member.
  - Changed drop-ins restart members also with systemd 239 to 250 outside of UTC.
  - Recoveries, restore drills and tests of a configuration no longer need C(setpriv).
  - A disk that C(/etc/fstab) names through a symbolic link no longer counts as missing.
  - HTTP requests and scrape targets follow C(listen-client-http-urls), with which upgrades failed.
  - Modules work with the strategy C(mitogen_linear).
  - >-
    The default of C(etcd_packages) works with C(dnf) and C(zypper). Packages with etcd 3.3 are refused before C(apt-get) installs them, an
    archive takes their place on a host without data, and messages name the archive for the host's architecture.
minor_changes:
  - >-
    Existing members keep an etcd that only the caller's C(PATH) leads to. For new hosts with such an etcd, set C(etcd_binary) to its path.
  - etcd_info - returns C(architecture) and C(unit_etcd).
