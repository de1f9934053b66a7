//! What the user asks for, and what was listed.

use crate::common::answers::HostResults;
use etcd_catalog::{Catalog, CatalogPurpose};
use etcd_errors::{Refusal, refusal};
use etcd_facts::backup::{Form, Index};
use etcd_facts::changes::Query;
use etcd_facts::location::Location;
use etcd_facts::{Cluster, Job, KeySelection, clock};
use jiff::Timestamp;
use serde::Deserialize;
use std::collections::BTreeMap;

/// The request, with the facts.
#[derive(Debug, Deserialize)]
pub struct CatalogueRequest {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    /// What `etcd_storage` has found on each host.
    pub(super) indexed: HostResults<Index>,
    /// What it has found in buckets, registered for one host of each cluster.
    pub(super) stored: HostResults<Index>,
    /// The snapshot that the user asks for, as `etcd_inventory` returned it. Without it, there is only a table.
    pub(super) file: Option<Location>,
    pub(super) purpose: CatalogPurpose,
    /// `etcd_snapshot_cluster_id`.
    pub(super) cluster_id: String,
    /// Whether the run has a private key.
    pub(super) decrypts: bool,
    /// `etcd_restore_timeline`.
    pub(super) timeline: String,
    /// Why the cluster itself does not have the revision, if it was asked.
    pub(super) unavailable: String,
    /// What `-t etcd_history` asks for.
    pub(super) inquiry: Option<Inquiry>,
}

impl CatalogueRequest {
    /// What the hosts of a cluster and the controller have listed.
    pub(super) fn catalog(&self, cluster: &Cluster) -> Catalog {
        let mut catalog = Catalog {
            name: cluster.name.clone(),
            purpose: self.purpose,
            cluster_id: self.cluster_id.clone(),
            timeline: self.timeline.clone(),
            decrypts: self.decrypts,
            asks_for_revision: self.file.as_ref().is_some_and(|file| file.path.parse::<i64>().is_ok()),
            unavailable: self.unavailable.clone(),
            backups_are_off: cluster.turns_off(Job::Backup),
            ..Catalog::default()
        };
        for host in &cluster.hosts {
            if let Some(index) = self.indexed.found.get(host) {
                catalog.indexes.push((host.clone(), index.clone()));
            } else if self.indexed.asked(host) {
                let cause = self.indexed.why_unknown(host);
                catalog.unlisted.insert(format!("the snapshots on {host} are unknown, because it {cause}"));
            }
            catalog.indexes.extend(self.stored.found.get(host).map(|index| (String::new(), index.clone())));
        }
        catalog
    }

    /// What the user has asked for, if that needs a single cluster.
    pub(super) fn for_one_cluster(&self) -> Option<&'static str> {
        match &self.file {
            Some(file) if file.form == Form::Recorded => Some("a time or a revision"),
            Some(_) => Some("etcd_snapshot"),
            None => self.inquiry.as_ref().map(|_| "-t etcd_history"),
        }
    }
}

const SINCE: &str = "etcd_history_since";

const UNTIL: &str = "etcd_history_until";

/// The user's variables.
#[derive(Debug, Deserialize)]
pub(super) struct Inquiry {
    #[serde(flatten)]
    pub(super) selection: KeySelection,
    pub(super) since: String,
    pub(super) until: String,
    /// The words of `-e` that belong to no variable.
    pub(super) stray: String,
    /// 0 for the default.
    pub(super) limit: usize,
    pub(super) show_values: bool,
}

impl Inquiry {
    pub(super) fn query(&self) -> Result<Query, Refusal> {
        let (since, until) = (self.time(SINCE, &self.since)?, self.time(UNTIL, &self.until)?);
        if let Some((since, until)) = since.zip(until).filter(|(since, until)| since > until) {
            return Err(refusal!(InvalidRestore, ""; "{SINCE} is {since}, which is after {UNTIL}, {until}: swap them"));
        }
        Ok(Query {
            selection: self.selection.normalized(),
            since: since.map(Timestamp::as_millisecond),
            until: until.map(Timestamp::as_millisecond),
            limit: if self.limit == 0 { Query::usual_limit(&self.selection) } else { self.limit },
            show_values: self.show_values,
            ..Query::default()
        })
    }

    /// A time or an age. The period includes all of a day.
    fn time(&self, variable: &str, text: &str) -> Result<Option<Timestamp>, Refusal> {
        if text.is_empty() {
            return Ok(None);
        }
        let time = etcd_desired::time_in(variable, text, &self.stray)?;
        Ok(Some(if variable == SINCE { clock::start_of(text, time) } else { time }))
    }
}
