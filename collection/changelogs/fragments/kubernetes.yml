---
minor_changes:
  - >-
    ``etcd_restore`` and ``etcd_recover`` work for kubeadm's static pods, and stop and start the control plane with them. A restore does the same
    for API servers in ``etcd_consumers``, compares their keys with the snapshot, and restarts the kubelets of ``etcd_kubernetes_workers``.
  - Drills of static pods use the programs of their image, or of ``etcd_archive``. The diagnosis has their logs.
  - etcd_adopt - static pods are described from their manifests, also while they are down.
bugfixes:
  - etcd_adopt - ``etcd_data`` of a static pod is the directory on the host, and not the one in the container.
