---
breaking_changes:
  - >-
    A URL that checks a consumer must answer with valid HTTP, in which an empty line follows the status line and the headers. If a script
    answers with a status line alone, let it print the empty line too.
minor_changes:
  - >-
    ``--max-size`` reads sizes like ``etcd_backup_max_size``, so ``GB`` means GiB, and ``1.5GB`` is valid. The default grows from 16 GB to
    16 GiB. No variable changes its meaning.
