---
security_fixes:
  - >-
    etcd role - permissions and roles that ``etcd_consumers``, ``etcd_roles`` and ``etcd_users`` no longer list are revoked from the users
    and roles that they name. Before the first run, add what was granted by hand to the inventory; ``--check --diff`` shows it.
  - >-
    etcd_consumers role - the user of a new password gets a number, such as ``pg-main-00001``, instead of digits that help to guess the
    password. Existing users keep their names until their passwords change, so change them.
minor_changes:
  - etcd_auth - new options ``exact`` and ``numbered_users``, and the result ``auth.consumers``.
  - etcd_consumer - new options ``username``, ``remaining`` and ``consumer.user.roles``.
  - Restarts warn if a cluster with fewer than three voters does not serve meanwhile.
bugfixes:
  - >-
    etcd_consumers role - members leave only once each running Patroni knows a remaining one, which can take 330 seconds. A change of
    ``etcd_port`` that would leave a running application without an endpoint is refused; change one member first.
  - >-
    etcd_consumers role - the user of ``kube_apiserver`` gets ``compact_rev_key`` and the role ``root``, without which it never compacts.
    Set ``roles`` of its ``user`` to an empty list to withhold the role. A password is refused, and so is a drop-in for a static pod.
  - >-
    etcd_consumer - a file with settings of others is neither replaced nor deleted, and JSON is merged. A configuration of Patroni with
    ``etcd3.url``, ``proxy``, ``srv`` or another store is refused.
  - etcd_consumer - ``check`` requests ``https`` URLs, and HAProxy gets valid server names for IPv6 addresses.
  - etcd_upgrade role - Patroni 4.0.8 and 3.3.9 are accepted.
  - etcd_consumers role - Patroni is refused with ``listen-client-http-urls``, with which it cannot connect.
  - >-
    etcd_consumers role - an old password no longer stays valid because another application is behind. Check mode predicts the deletion of
    users that an earlier run has left.
  - etcd_consumers role - the user of an old password is deleted only after Patroni has applied its reload, and no longer up to 10 s before.
  - etcd_consumers role - a Patroni that has lost all its endpoints is restarted, because a reload does not read the new ones.
