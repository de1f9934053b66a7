---
breaking_changes:
  - >-
    A URL that checks a consumer must answer with valid HTTP, in which an empty line follows the status line and the headers. If a script
    answers with a status line alone, let it print the empty line too.
  - >-
    In a duration in ``etcd_config_extra``, the units must descend, and only the last one may have a fraction, which begins with a digit.
    Write ``0.5s`` for ``.5s``, and ``1h30m`` for ``30m1h``.
minor_changes:
  - >-
    ``--max-size`` reads sizes like ``etcd_backup_max_size``, so ``GB`` means GiB, and ``1.5GB`` is valid. The default grows from 16 GB to
    16 GiB. No variable changes its meaning.
