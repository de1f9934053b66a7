---
breaking_changes:
  - >-
    A URL that checks a consumer must answer with valid HTTP, in which an empty line follows the status line and the headers. If a script
    answers with a status line alone, let it print the empty line too.
