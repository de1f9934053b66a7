//! The keys in which the control plane of Kubernetes keeps its own state.

use etcd_database::kubernetes::Roots;
use std::sync::LazyLock;

/// Where the API servers note their last compaction.
pub(crate) const COMPACTION: &[u8] = b"compact_rev_key";

pub(crate) static USUAL_ROOTS: LazyLock<Roots> = LazyLock::new(|| Roots::new(""));

/// Whether the control plane keeps its own state in this key, such as a leader or a heartbeat.
pub(crate) fn is_control_state(key: &[u8]) -> bool {
    key == COMPACTION || USUAL_ROOTS.parse(key).is_some_and(|key| key.is_control_state())
}
