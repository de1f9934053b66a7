---
minor_changes:
  - The manual is now in ``docs/guides`` and ``docs/reference``, with new pages on installing, Pigsty, the safety model, tags, overrides,
    files on hosts and known problems. The READMEs link to it.
