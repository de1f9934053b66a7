//! kubeadm's static pods. Their manifests stay kubeadm's: runs rename them for a while, and never write them.

/// The programs in the image of etcd.
pub mod image;
/// The keys of an API server.
pub mod keys;
/// Stopping and starting pods.
pub mod kubelet;
/// The logs of a pod.
pub mod logs;
/// The manifests.
mod manifest;
/// The pod of etcd.
mod member;

pub use manifest::{Component, Manifest, Manifests, ServerArguments};
pub use member::MemberPod;
