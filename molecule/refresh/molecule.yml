---
# Each tag alone: files are written and nothing restarts; certificates are renewed; users and scrape targets are created.
scenario:
  name: refresh
  test_sequence: [create, converge, destroy]
