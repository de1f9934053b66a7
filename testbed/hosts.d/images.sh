# shellcheck shell=bash
# Builds, finds and deletes images.

: "${here:?}" "${cache:?}" "${images:?}" "${beds:?}"

hash_of() { sha256sum | cut -c1-12; }

# Builds one directory of the images, with a temporary name until it is complete.
# This script does that in a separate mount namespace, whose mounts disappear
# with it.
make_image() {
  local name=$1 work log=$images/$1.log
  shift
  [[ ! -d $images/$name ]] || return 0
  say "building image $name"
  work=$(mktemp -d "$images/.new.XXXXXX")
  chmod 755 "$work"
  if ! unshare --mount --propagation private "$here/hosts" "$@" "$work" >"$log" 2>&1 </dev/null; then
    tail -n 20 "$log" >&2
    rm -rf "$work"
    die "could not build image $name; all it said is in $log"
  fi
  mv -T "$work" "$images/$name"
}

_base() { build_base "$1" "$2"; }

_layer() {
  local etcd=$1 base=$2 work=$3
  mkdir "$work/upper" "$work/work" "$work/root"
  mount -t overlay -o "lowerdir=$base,upperdir=$work/upper,workdir=$work/work" overlay "$work/root"
  case $etcd in
    repository | clients | monitoring | firewalls | patching | rpm | kubeadm) "build_$etcd" "$work/root" ;;
    *) build_layer "$etcd" "$work/root" ;;
  esac
  umount "$work/root"
  # The layer must be this directory, not one below it.
  rm -rf "$work/work" "$work/root"
  find "$work/upper" -mindepth 1 -maxdepth 1 -exec mv -t "$work" {} +
  rmdir "$work/upper"
}

# Sets `lower` to the directories of a shape's image, the top one first, as for
# overlayfs.  The caller holds the lock of the images.
find_image() {
  local flavour=$1 etcd=$2 base layer='' recipe image
  base=$flavour-$(declare -f build_base | hash_of)
  lower=$images/$base
  make_image "$base" _base "$flavour"
  if [[ $etcd != none ]]; then
    recipe=$(declare -f "build_$([[ $etcd == @(repository|clients|monitoring|firewalls|patching|rpm) ]] && echo "$etcd" || echo layer)")
    if [[ $etcd == 3.* ]]; then recipe+=$(readlink "$cache/etcd/$etcd"); fi
    if [[ $etcd == kubeadm ]]; then recipe=$(kubeadm_inputs); fi
    layer=$base+etcd-$etcd-$(hash_of <<<"$recipe$(declare -f open_apt close_apt)")
    make_image "$layer" _layer "$etcd" "$images/$base"
    lower=$images/$layer:$lower
    case $flavour+$etcd in
      debian-12+package) publish_etcd 3.4 "$images/$layer" ;;
      debian-13+package) publish_etcd debian "$images/$layer" ;;
    esac
  fi
  # Images of older recipes are deleted, unless a bed uses them.
  for image in "$images/$flavour"-*/; do
    image=$(basename "$image")
    case $image in
      "$base" | "$layer") continue ;;
      "$base+etcd-$etcd"-*) ;;
      "$base+"*) continue ;;
    esac
    grep -qsF "$images/$image" "$beds"/*/*/lower || rm -rf "${images:?}/$image" "$images/$image.log"
  done
}

# Copies the programs of Debian's packages to where testbed/etcd/build finds that
# series.  They link only glibc, and that of Debian 12 is new enough for both.
publish_etcd() {
  local series=$1 layer=$2 version name work
  version=$("$layer/usr/bin/etcd" --version | sed -n 's/^etcd Version: //p')
  name=$version-debian
  if [[ ! -d $cache/etcd/$name ]]; then
    mkdir -p "$cache/etcd"
    work=$(mktemp -d "$cache/etcd/.$series.XXXXXX")
    chmod 755 "$work"
    cp -p "$layer"/usr/bin/etcd* "$work"
    mv -T "$work" "$cache/etcd/$name"
  fi
  [[ $(readlink "$cache/etcd/$series") == "$name" ]] || ln -sfn "$name" "$cache/etcd/$series"
}

# Builds the image if necessary, and records that these hosts use it before
# another command could delete it as unused.
use_image() {
  local flavour=$1 etcd=$2 host
  shift 2
  if [[ $etcd == 3.* ]]; then "$here/etcd/build" "$etcd" >/dev/null; fi
  if [[ $etcd == kubeadm ]]; then
    "$here/etcd/build" 3.6 >/dev/null
    "$here/kubernetes" >/dev/null
  fi
  mkdir -p "$images"
  exec 8>"$images/.lock"
  flock --timeout 2 8 || { say "waiting for another build of an image" && flock 8; }
  # Left over from a killed build; a running one would hold the lock.
  rm -rf "$images"/.new.*
  find_image "$flavour" "$etcd"
  for host in "$@"; do echo "$lower" >"$host/lower"; done
  exec 8>&-
}
