//! The backup and the recorder for a cluster that is known only by its endpoints. No other member runs them, so there is nothing to agree
//! on, and no key is written.

use crate::cluster::Mine;
use crate::config::{Config, DirectSettings};
use crate::{record, take};
use etcd_cluster::block_on;
use etcd_cluster::connection::{Connection, Session};
use etcd_cluster::view::{ClusterView, MemberView};
use etcd_errors::{Failure, refused};
use etcd_facts::backup::Backup;
use etcd_facts::clock;
use etcd_facts::recorder::RecorderStatus;
use itertools::Itertools;
use std::time::Instant;

impl DirectSettings {
    /// The places and the retention of a host's scheduled backups.
    ///
    /// # Errors
    ///
    /// If the keys for buckets cannot be read.
    pub fn like(config: &Config, connection: Connection) -> Result<Self, Failure> {
        Ok(Self {
            cluster: config.cluster.clone(),
            connection,
            dir: config.dir.clone(),
            copy_to: config.destinations.clone(),
            credentials: config.credentials()?,
            keep: config.retention().keep,
            keep_days: config.retention().days,
            recording_keep: None,
        })
    }

    /// Checks all that needs no connection.
    fn config(self) -> Result<Config, Failure> {
        Session::new(&self.connection)?;
        let config = Config::given(self)?;
        for destination in &config.copy_to {
            destination.check_recipients().map_err(Failure::invalid_option)?;
            config.store(destination, config.timeout)?;
        }
        Ok(config)
    }

    /// Saves the first endpoint that is in sync, verifies and copies the snapshot, and deletes what has expired.
    ///
    /// # Errors
    ///
    /// If no endpoint serves, or a destination fails. A snapshot that was saved is kept.
    pub fn back_up(self) -> Result<Backup, Failure> {
        let mut config = self.config()?;
        let session = Session::new(&config.connection()?)?;
        let view = block_on(ClusterView::observe(&session))?;

        let is_in_sync =
            |member: &&MemberView| member.is_voter() && member.health.is_healthy() && !view.is_corrupt(member.id);
        let at = |endpoint: &String| {
            view.members.iter().filter(is_in_sync).find(|member| member.reached_at().contains(endpoint))
        };
        let Some((endpoint, member)) = session.endpoints().iter().find_map(|endpoint| Some((endpoint, at(endpoint)?)))
        else {
            let causes = view.members.iter().map(MemberView::trouble).join("; ");
            return Err(
                refused!(MemberNotReady; "no endpoint is a voter that serves, so its data may be old ({causes}): bring the cluster \
                back, or save what a member has with the command export"),
            );
        };
        config.connection.endpoints.insert(0, endpoint.clone());
        config.settings.member =
            member.name.replace(|letter: char| !letter.is_ascii_alphanumeric() && !"._-".contains(letter), "_");

        let mine = Mine { cluster_id: view.id, claim: None, warnings: Vec::new() };
        take::take(&config, &mine, clock::now(), Instant::now() + config.timeout).map_err(|failed| *failed.failure)
    }

    /// Records the member at the first endpoint until SIGINT or SIGTERM. `watch` gets the state several times a second.
    ///
    /// # Errors
    ///
    /// If it cannot start. Later errors go to `log`, and it keeps trying.
    pub fn record(self, log: &dyn Fn(&str), watch: &mut dyn FnMut(&RecorderStatus)) -> Result<RecorderStatus, Failure> {
        let config = self.config()?;
        let recorder = record::start(&config)?;
        record::supervise(&recorder, &config, log, &mut |status| {
            watch(status);
            None
        })?;
        Ok(recorder.status())
    }
}
