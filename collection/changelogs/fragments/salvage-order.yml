bugfixes:
  - etcd_salvage - tries the backup that was taken last before those with higher revisions, as the command line does. After a
    restore by hand, the log continues only that one.
