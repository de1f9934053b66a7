---
breaking_changes:
  - >-
    ``etcd_root_password`` no longer defaults to ``Etcd.Root``. A new cluster gets a random password, in ``files/pki/passwords/CLUSTER``. For a
    cluster that has the old default, ``quorum.etcd.etcd`` is refused: run it once with ``-e etcd_root_password_previous=Etcd.Root`` to get a
    random one, or add ``etcd_root_password: Etcd.Root`` to the inventory. Status, backups, restores and recoveries work as before.
  - In an inventory of Pigsty, a new cluster needs ``etcd_root_password``, because Pigsty's other roles would not know a random one.
  - >-
    The controller's directories of secrets and snapshots get a ``.gitignore``. To commit a ``ca.key`` right after ``ansible-vault encrypt``,
    use ``git add --force``. If you have committed a plain one, remove it with ``git rm --cached``, and rotate the CA.
  - >-
    ``-t etcd_ca_rotate`` is refused while git tracks ``ca.key``, because the new key is not encrypted. Run ``git rm --cached`` for it first.
security_fixes:
  - A cluster no longer gets a root password that the manual prints, and ``git add`` no longer stages the key of the CA, keys and passwords of
    applications, or fetched snapshots.
minor_changes:
  - etcd_restore - a generated root password stays through a restore, so a snapshot can be restored onto new hosts without its password.
