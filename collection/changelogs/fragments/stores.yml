---
minor_changes:
  - role etcd_backup - a bucket that keeps versions without a lifecycle rule is reported. Copies that were deleted or overwritten there are
    listed, and can be restored.
  - role etcd_backup - check mode fails for a destination that a member does not reach.
  - etcd_backup - has the state ``checked``, and the options ``copy_to``, ``credentials`` and ``timeout``.
bugfixes:
  - role etcd_backup - a mistyped recipient, an unreadable ``ca``, missing keys, and settings that would break a working bucket are refused
    before they are installed. An invalid destination no longer stops the local snapshot, and a mount that hangs no longer stops other copies.
  - role etcd_backup - another endpoint or recipient gets a copy at once, also within ``etcd_backup_window``.
  - role etcd_backup - all members know of the first copy in a new destination, so the status no longer misses it when one member is lost.
  - Object stores - requests to a busy store are repeated within ``etcd_backup_timeout``, which now also applies on the controller. Foreign
    keys such as ``PREFIX//x`` no longer fail a listing.
  - Object stores - a self-signed certificate is accepted as ``ca``, and given keys take precedence over ``instance_credentials``.
  - A schedule that YAML has read as a number, and an SSH destination that is not in ``known_hosts``, are reported with the next step.
