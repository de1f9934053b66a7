---
breaking_changes:
  - >-
    ``quorum-etcd export`` and ``salvage``, ``path`` of ``etcd_snapshot`` and ``dest`` of ``etcd_storage`` refuse a name for a plain snapshot
    that ends with ``.age``, ``.zst``, ``.gz``, ``.tar``, ``.yaml`` or the like, because the file never had that form. End the name with
    ``.db``; the message has the command that packs the file afterwards.
bugfixes:
  - quorum-etcd - ``export`` and ``salvage`` no longer replace a file that appears under their target's name while they run.
  - >-
    SIGHUP, SIGINT, SIGQUIT and SIGTERM no longer leave hidden copies of the data beside the target of an export, a salvage, a backup or
    a drill. The next run removes what SIGKILL has left.
  - Backups into the same directory take turns. One could delete the new snapshot of another, which then blamed the disk.
  - >-
    A restore raises revisions also with a tool before etcd 3.5.10, so the refusal ``revision_goes_back`` is gone. The steps that
    ``export`` and ``salvage`` print raise them too.
  - A listing of a bucket that is truncated without a token, repeats a page, or is another document is an error. It was taken for complete.
  - An object in an archive storage class such as Glacier is reported as that, with the command that restores it.
  - A restore saves the keys of the v2 API, which no snapshot has, to ``DATA_DIR.v2store.TIME.json`` on each member. It only warned.
