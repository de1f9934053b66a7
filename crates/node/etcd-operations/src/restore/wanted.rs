//! The checked options of a restore, and the IDs that result from them.

use etcd_database::DatabaseContents;
use etcd_errors::Failure;
use etcd_facts::{MAX_BUMP, hex};
use etcd_local::datadir::{Identity, founding_cluster_id, founding_member_id};
use etcd_os::files::resolve_owner;
use itertools::Itertools;
use serde::Deserialize;
use serde_json::Value;
use std::path::PathBuf;

/// The options of the state `restored`.
#[derive(Debug, Default, Deserialize)]
#[expect(missing_docs, reason = "the table of the module describes them")]
pub struct Restore {
    pub path: PathBuf,
    pub without_hash: bool,
    pub data_dir: PathBuf,
    pub wal_dir: Option<PathBuf>,
    pub name: String,
    pub initial_cluster: String,
    pub initial_cluster_token: String,
    pub bump_revision: i64,
    pub owner: Option<String>,
    pub group: Option<String>,
    pub rename_time: Option<String>,
    pub predicted: Vec<Value>,
    pub tool: Option<PathBuf>,
    pub binary: String,
    pub restore_record: Option<PathBuf>,
    pub strict_check: bool,
}

/// The member to restore.
#[derive(Clone, Debug)]
pub(crate) struct Wanted {
    pub(crate) data_dir: PathBuf,
    /// None if the log is in the `member` directory.
    pub(crate) wal_dir: Option<PathBuf>,
    pub(crate) name: String,
    /// `name=URL` of all members, separated by commas.
    pub(crate) initial_cluster: String,
    pub(crate) token: String,
    /// The peer URLs of this member.
    pub(crate) peer_urls: Vec<String>,
    /// The IDs of all members.
    pub(crate) member_ids: Vec<u64>,
    pub(crate) member_id: u64,
    pub(crate) cluster_id: u64,
    pub(crate) bump: u64,
    pub(crate) owner: Option<(u32, u32)>,
}

impl Wanted {
    /// The options with the bump that a tool needs. It counts from the last record, which a snapshot without keys lacks, and which
    /// may be older than a compaction.
    pub(crate) fn for_tool(&self, contents: &DatabaseContents) -> Self {
        let unrecorded = if self.bump == 0 { 0 } else { contents.revision.abs_diff(contents.last_record) };
        Self { bump: self.bump + unrecorded, ..self.clone() }
    }

    /// Reads the options.
    ///
    /// # Errors
    ///
    /// Kind `invalid_option`, with all problems that do not depend on the host.
    pub(crate) fn read(params: &Restore, allow_missing_owner: bool) -> Result<Self, Failure> {
        let mut problems = Vec::new();
        let (name, token) = (params.name.trim().to_owned(), params.initial_cluster_token.trim().to_owned());
        let members = members(&params.initial_cluster).unwrap_or_else(|problem| {
            problems.push(problem);
            Vec::new()
        });
        let peer_urls = members.iter().find(|(other, _)| *other == name).map(|(_, urls)| urls.clone());
        if peer_urls.is_none() && !members.is_empty() {
            let names = members.iter().map(|(name, _)| name.as_str()).join(", ");
            problems.push(format!("name {name} is not in initial_cluster, which has {names}"));
        }
        if token.is_empty() {
            problems.push("initial_cluster_token must not be empty".to_owned());
        }
        let bump = u64::try_from(params.bump_revision).ok().filter(|bump| *bump <= MAX_BUMP).unwrap_or_else(|| {
            problems.push(format!("bump_revision must be between 0 and {MAX_BUMP}, got {}", params.bump_revision));
            0
        });
        let data_dir = params.data_dir.clone();
        let member = data_dir.join("member");
        let wal_dir = params.wal_dir.clone().filter(|wal_dir| *wal_dir != member.join("wal"));
        if wal_dir.as_ref().is_some_and(|wal_dir| wal_dir.starts_with(&member)) {
            problems.push(format!("wal_dir must not be in {}, which etcd manages", member.display()));
        }
        let owner = params.owner.as_ref().zip(params.group.as_ref());
        let owner = owner.map(|(owner, group)| resolve_owner(owner, group)).transpose().unwrap_or_else(|problem| {
            problems.extend((!allow_missing_owner).then_some(problem));
            None
        });
        if !problems.is_empty() {
            let msg = format!("invalid options of etcd_snapshot: {}; nothing was restored", problems.join("; "));
            return Err(Failure::invalid_option(msg));
        }
        let entries = members.iter().flat_map(|(name, urls)| urls.iter().map(move |url| format!("{name}={url}")));
        let peer_urls = peer_urls.unwrap_or_default();
        let member_ids: Vec<u64> = members.iter().map(|(_, urls)| founding_member_id(urls, &token)).collect();
        Ok(Self {
            initial_cluster: entries.collect::<Vec<_>>().join(","),
            member_id: founding_member_id(&peer_urls, &token),
            cluster_id: founding_cluster_id(&member_ids),
            data_dir,
            wal_dir,
            name,
            token,
            peer_urls,
            member_ids,
            bump,
            owner: owner.or_else(|| etcd_host::supervisor::of_data(&params.data_dir).owner()),
        })
    }

    /// The member and the cluster, for messages.
    pub(crate) fn identity(&self) -> String {
        format!("member {} of cluster {}", hex(self.member_id), hex(self.cluster_id))
    }

    /// Whether the data belongs to this member and cluster.
    pub(crate) fn is(&self, found: &Identity) -> bool {
        (found.member_id, found.cluster_id) == (self.member_id, self.cluster_id)
    }
}

/// Parses the members with their URLs.
fn members(initial_cluster: &str) -> Result<Vec<(String, Vec<String>)>, String> {
    let mut members: Vec<(String, Vec<String>)> = Vec::new();
    for entry in initial_cluster.split(',').map(str::trim).filter(|entry| !entry.is_empty()) {
        let (name, url) = entry.split_once('=').map_or(("", ""), |(name, url)| (name.trim(), url.trim()));
        if name.is_empty() || !url.contains("://") {
            return Err(format!(
                "initial_cluster must be name=URL, separated by commas, such as etcd-1=https://10.10.10.10:2380, got {entry}"
            ));
        }
        match members.iter_mut().find(|(other, _)| other == name) {
            Some((_, urls)) => urls.push(url.to_owned()),
            None => members.push((name.to_owned(), vec![url.to_owned()])),
        }
    }
    if members.is_empty() { Err("initial_cluster must not be empty".to_owned()) } else { Ok(members) }
}

#[cfg(test)]
mod tests {
    use super::members;

    #[test]
    fn initial_cluster_is_parsed_like_in_etcd() {
        let found = members("b=http://b:1, a=http://a:1,,b=http://b:2").unwrap();
        let urls = |index: usize| found[index].1.join(" ");
        assert_eq!((found.len(), urls(0).as_str(), urls(1).as_str()), (2, "http://b:1 http://b:2", "http://a:1"));
        for wrong in ["a", "a=", "=http://a:1", "http://a:1", "a=a:1"] {
            assert!(members(wrong).unwrap_err().ends_with(&format!("got {wrong}")));
        }
        assert!(members(" , ").is_err());
    }
}
