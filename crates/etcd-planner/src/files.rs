//! Files in the format of `etcd_conf`.

use serde::Serialize;

/// The record of the host's member.
pub(crate) const MEMBER_RECORD: &str = "/etc/etcd/member.json";

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "state", rename_all = "snake_case")]
pub(crate) enum File {
    Present { path: String, mode: &'static str, content: String },
    Absent { path: String },
}

impl File {
    pub(crate) fn absent(path: impl Into<String>) -> Self {
        Self::Absent { path: path.into() }
    }
}
