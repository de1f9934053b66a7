---
minor_changes:
  - Backups and recordings - ``gs://BUCKET/PREFIX`` is in Google Cloud Storage, and ``az://CONTAINER/PREFIX`` in Azure Blob Storage.
  - Backups and recordings - a profile of AWS or a web identity can log in to S3.
