//! What a run cannot observe by itself: since when members have been learners, and the results of the checks that run less often.

use crate::metrics::settings::{Extent, Settings};
use etcd_errors::Failure;
use etcd_facts::{Fact, Facts, Hashes};
use etcd_os::files::{recorded, write_public};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The file in the directory for the status.
pub(crate) const FILE: &str = "metrics.json";

/// Times are in seconds since 1970.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Memory {
    /// When each learner was first seen, by its ID.
    pub learners: BTreeMap<String, i64>,
    checked_at: i64,
    /// `None` if another host compares them.
    pub hashes_agree: Option<bool>,
    /// The last result of a comparison. `None` if another host compares them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hashes: Option<Hashes>,
    /// Whether the last comparison had a result. `None` if another host compares them.
    pub hashes_compared: Option<bool>,
    /// Whether a user could log in with an empty password.
    pub has_empty_password: bool,
}

impl Memory {
    /// Without a readable file, everything is found out again.
    pub(crate) fn read(settings: &Settings) -> Self {
        recorded(&settings.status_dir.join(FILE)).unwrap_or_default()
    }

    pub(crate) fn write(&self, settings: &Settings) -> Result<(), Failure> {
        let (path, text) = (settings.status_dir.join(FILE), serde_json::to_vec(self).unwrap_or_default());
        if std::fs::read(&path).is_ok_and(|present| present == text) {
            return Ok(());
        }
        write_public(&path, text)
    }

    /// Notes the learners, except those that are meant to be.
    pub(crate) fn note_learners(&mut self, facts: &Facts, intended: &[String], now: i64) {
        let Some(live) = &facts.cluster else { return };
        let learners = live.members.iter().filter(|member| member.is_learner && !intended.contains(&member.name));
        self.learners =
            learners.map(|member| (member.id.clone(), *self.learners.get(&member.id).unwrap_or(&now))).collect();
    }

    /// The checks to run now. The leader's host compares the hashes. A problem is checked in each run, so that its alert ends soon.
    pub(crate) fn due(&mut self, facts: &Facts, interval: i64, now: i64) -> Option<Extent> {
        let live = facts.cluster.as_ref().filter(|_| facts.serving)?;
        // A clock may have been set back.
        let is_time = interval > 0 && (now - self.checked_at).abs() >= interval;
        let leads = live.local_member.as_ref().is_some_and(|own| live.leader.as_ref() == Some(&own.id));
        let hashes = is_time && leads || self.hashes_agree == Some(false);
        if is_time && !hashes {
            (self.hashes, self.hashes_agree, self.hashes_compared) = (None, None, None);
        }
        let extent = Extent { hashes, logins: is_time || self.has_empty_password };
        (extent != Extent::default()).then_some(extent)
    }

    /// Notes their results. A check that has failed keeps its last result, and waits for its next time, because it may overload a member.
    pub(crate) fn note_checks(&mut self, facts: &Facts, extent: Extent, now: i64) {
        let hashes = facts.cluster.as_ref().and_then(|live| live.hashes.as_ref());
        if extent.hashes {
            self.hashes_compared = Some(hashes.is_some());
        }
        if let Some(hashes) = hashes {
            self.hashes_agree = Some(hashes.agree());
            self.hashes = Some(hashes.clone());
        }
        if let Some(logins) = facts.logins.as_ref().and_then(Fact::known) {
            self.has_empty_password = !logins.empty_password.is_empty();
        }
        if extent.logins {
            self.checked_at = now;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_files_of_earlier_releases_load() {
        for file in etcd_releases::written("etc/etcd/metrics.json").unwrap() {
            let mut settings: Settings = crate::member::read(&file).unwrap();
            settings.member.status_dir =
                file.ancestors().nth(3).unwrap().join(settings.status_dir.strip_prefix("/").unwrap());
            assert!(Memory::read(&settings).checked_at > 0, "{}", file.display());
        }
    }
}
