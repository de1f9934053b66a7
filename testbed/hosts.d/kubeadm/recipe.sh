# shellcheck shell=bash
# The image of a Kubernetes node before kubeadm has run.  It is built again when
# a file of this directory changes.

: "${here:?}" "${cache:?}"

# Prints everything that the image depends on.
kubeadm_inputs() {
  sha256sum "$here"/hosts.d/kubeadm/* "$here/kubernetes" | cut -d ' ' -f 1 | LC_ALL=C sort
  readlink "$cache/etcd/3.6"
}

# Adds containerd, the programs of a node and the images of the control plane to
# a mounted host.
build_kubeadm() {
  local root=$1 files=$here/hosts.d/kubeadm programs
  programs=$("$here/kubernetes")
  open_apt "$root"
  DEBIAN_FRONTEND=noninteractive chroot "$root" apt-get -q install -y --no-install-recommends containerd runc
  close_apt "$root"

  install -m 755 -t "$root/usr/bin" "$programs"/{kubelet,kubeadm,kubectl}
  install -m 755 -t "$root/usr/local/sbin" "$files"/{runc-rootless,kubelet-kernel}
  install -m 644 -t "$root/usr/lib/systemd/system" "$files"/*.service
  install -m 644 -D "$files/containerd.toml" "$root/etc/containerd/config.toml"
  install -d "$root/etc/kubernetes/manifests"
  chroot "$root" systemctl enable containerd.service kubelet.service

  mount -t tmpfs tmpfs "$root/run"
  pack_pod_images "$root" "$programs"
  import_pod_images "$root"
  umount "$root/run"
}

# Writes an archive of each image to /run/pods of a mounted host.
pack_pod_images() {
  local root=$1 programs=$2 pods=$1/run/pods name version loader
  install -d "$pods/pause/root"
  cc -static -Os -s -o "$pods/pause/root/pause" "$here/hosts.d/kubeadm/pause.c"
  pack_pod_image "$pods/pause" 3.10.1 /pause

  install -D -t "$pods/etcd/root/usr/local/bin" "$cache"/etcd/3.6/{etcd,etcdctl,etcdutl}
  version=$("$cache/etcd/3.6/etcd" --version | sed -n 's/^etcd Version: //p')
  pack_pod_image "$pods/etcd" "$version-0" /usr/local/bin/etcd

  version=$("$programs/kubeadm" version -o short)
  for name in kube-apiserver kube-controller-manager kube-scheduler; do
    install -D -t "$pods/$name/root/usr/local/bin" "$programs/$name"
    # They use no library, but they need the dynamic loader.
    loader=$(LC_ALL=C readelf --program-headers "$programs/$name" | sed -n 's/.*interpreter: \(.*\)]/\1/p')
    chroot "$root" install -D "$loader" "/run/pods/$name/root$loader"
    pack_pod_image "$pods/$name" "$version" "/usr/local/bin/$name"
  done
}

# Makes DIRECTORY.tar in the format of `docker save`, with DIRECTORY/root as its only layer.
pack_pod_image() {
  local directory=$1 tag=$2 program=$3
  tar -C "$directory/root" -cf "$directory/layer.tar" .
  cat >"$directory/config.json" <<JSON
{
  "os": "linux",
  "architecture": "$(dpkg --print-architecture)",
  "config": {"Env": ["PATH=/usr/local/bin"], "Cmd": ["$program"]},
  "rootfs": {"type": "layers", "diff_ids": ["sha256:$(sha256sum <"$directory/layer.tar" | cut -d ' ' -f 1)"]}
}
JSON
  cat >"$directory/manifest.json" <<JSON
[{"RepoTags": ["local.invalid/${directory##*/}:$tag"], "Config": "config.json", "Layers": ["layer.tar"]}]
JSON
  tar -C "$directory" -cf "$directory.tar" manifest.json config.json layer.tar
  rm -r "$directory"
}

# Unpacks them once for all hosts.  This containerd ends with its PID namespace,
# also after an error.
import_pod_images() {
  unshare --net --pid --kill-child --mount-proc="$1/proc" chroot "$1" sh -e <<'SH'
containerd &
timeout 120 sh -c 'until ctr version; do sleep 0.2; done'
for archive in /run/pods/*.tar; do ctr -n k8s.io images import --snapshotter native "$archive"; done
kill $!
wait
SH
}
