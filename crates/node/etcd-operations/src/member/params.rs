//! The module's options, and their conversion to the desired state.

use etcd_cluster::connection::Connection;
use etcd_cluster::membership::address;
use etcd_errors::Failure;
use etcd_facts::parse_id;
use serde::Deserialize;
use std::collections::BTreeMap;

/// The options.
#[derive(Debug, Deserialize)]
pub struct MemberParams {
    #[serde(flatten)]
    pub(crate) connection: Connection,
    state: State,
    name: Option<String>,
    peer_urls: Vec<String>,
    id: Option<String>,
    learner: bool,
    standing_learners: Vec<String>,
    max_learners: usize,
    cluster_id: Option<String>,
    names: BTreeMap<String, String>,
    force: bool,
}

/// The option `state`.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub(crate) enum State {
    Announced,
    Present,
    Withdrawn,
    Absent,
}

/// The checked options.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Desired {
    pub(crate) state: State,
    pub(crate) name: Option<String>,
    pub(crate) peer_urls: Vec<String>,
    pub(crate) id: Option<u64>,
    /// Whether the member stays a learner.
    pub(crate) learner: bool,
    /// The peer URLs of all members that stay learners.
    pub(crate) standing_learners: Vec<String>,
    pub(crate) max_learners: usize,
    pub(crate) cluster_id: Option<u64>,
    /// Peer URLs with the names of members that have none yet.
    pub(crate) names: Vec<(String, String)>,
    pub(crate) force: bool,
}

impl Desired {
    /// The member's label in messages, before it is found in the member list.
    pub(crate) fn label(&self) -> String {
        let id = || self.id.map(etcd_facts::hex);
        self.name.clone().or_else(id).unwrap_or_else(|| self.peer_urls.join(","))
    }
}

impl MemberParams {
    /// The desired state.
    ///
    /// # Errors
    ///
    /// Kind `invalid_option`, with all problems of the options.
    pub(crate) fn desired(&self) -> Result<Desired, Failure> {
        let mut problems = Vec::new();
        for url in &self.peer_urls {
            problems.extend(address::parse(url).err().map(|problem| format!("peer_urls: {problem}")));
        }
        let names = self.name.iter().chain(self.names.values());
        for name in names.filter(|name| name.is_empty() || name.contains([',', '=', ' '])) {
            problems.push(format!(
                "{name:?} is not a valid member name: it must not be empty or contain \",\", \"=\" or a space"
            ));
        }
        let mut id = |option: &str, text: &Option<String>| {
            let id = text.as_deref().map(|text| parse_id(text).ok_or(text));
            id.transpose().unwrap_or_else(|text| {
                problems.push(format!("{option} {text:?} is not an ID such as 8e9e05c52164694d"));
                None
            })
        };
        let (id, cluster_id) = (id("id", &self.id), id("cluster_id", &self.cluster_id));
        if self.name.is_none() && self.id.is_none() && self.peer_urls.is_empty() {
            problems.push("name, peer_urls or id is required".to_owned());
        }
        if !problems.is_empty() {
            return Err(Failure::invalid_option(format!("invalid options of etcd_member: {}", problems.join("; "))));
        }
        Ok(Desired {
            state: self.state,
            name: self.name.clone(),
            peer_urls: self.peer_urls.clone(),
            id,
            learner: self.learner,
            standing_learners: self.standing_learners.clone(),
            max_learners: self.max_learners,
            cluster_id,
            names: self.names.clone().into_iter().collect(),
            force: self.force,
        })
    }
}
