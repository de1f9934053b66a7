---
minor_changes:
  - The recorder is a job, which ``etcd_recording`` installs and removes. The status, five alerts and the dashboard show its lag, its gaps and its destinations.
