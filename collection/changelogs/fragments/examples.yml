---
bugfixes:
  - The examples of all modules run on a cluster that the roles created. They log in, and those of ``etcd_conf`` and ``etcd_cert`` no longer
    replace the configuration or the certificate of a member.
