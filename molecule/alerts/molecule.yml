---
# Real faults fire their alerts in Prometheus and vmalert, and the command in each alert's section of the manual ends it.
scenario:
  name: alerts
  test_sequence: [create, converge, destroy]
