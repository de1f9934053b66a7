//! What the hosts of applications have reported.

use super::answers::LoopResults;
use etcd_facts::consumers::ConsumerTarget;
use serde::Deserialize;

/// The results for applications, by a host of their cluster.
pub(crate) type Inspections = LoopResults<Inspected>;

/// The result of `etcd_consumer` in check mode. Failures have only a message.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct Inspected {
    pub(crate) item: ConsumerTarget,
    pub(crate) failed: bool,
    pub(crate) unreachable: bool,
    pub(crate) msg: String,
    pub(crate) certify: bool,
    pub(crate) certificate_days: Option<i64>,
    pub(crate) actions: Vec<String>,
    pub(crate) outdated: bool,
    pub(crate) application: Option<Program>,
}

/// The program of an application.
#[derive(Debug, Deserialize)]
pub(crate) struct Program {
    pub(crate) name: String,
    pub(crate) version: String,
}
