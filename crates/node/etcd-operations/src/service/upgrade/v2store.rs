//! Content of the v2 store, with which etcd 3.6 does not start. Only `etcdutl` of the release before finds it, and only
//! while the member is stopped.

use crate::service::params::Service;
use crate::service::transient::TemporaryEtcd;
use etcd_client::{AlarmAction, AlarmType, Client};
use etcd_cluster::connection::{Connection, Session};
use etcd_cluster::view::{ClusterView, status};
use etcd_config::version::Version;
use etcd_errors::{Failure, Fault, Force, Playbook, refused};
use etcd_facts::clock;
use etcd_local::{datadir, space};
use etcd_os::{files, programs};
use serde_json::json;
use std::path::{Path, PathBuf};
use std::process::Command;

/// Refuses a release without the program that finds such content.
pub(super) fn has_tool(service: &Service<'_>, etcdutl: Option<&Path>, to: Version) -> Result<(), Failure> {
    if etcdutl.is_some_and(Path::is_file) {
        return Ok(());
    }
    Err(refused!(V2Store as Conflict, upgrade = Playbook::Upgrade;
        "cannot check whether {} has data of the v2 store, with which etcd {to} does not start: its etcd has no \
         etcdutl; {upgrade} takes it from a release archive of etcd 3.5, which must have it", service.host))
}

/// Refuses a member that still serves the v2 API. What its clients write stops members with etcd 3.6 for good.
pub(super) fn refuse_server(service: &Service<'_>, to: Version) -> Result<(), Failure> {
    // The copy is what the process was started with.
    let copy = service.files.copy_of(&service.files.config_file).and_then(|copy| space::configured(&copy));
    if !copy.or_else(|| space::configured(&service.files.config_file)).is_some_and(|settings| settings.enables_v2) {
        return Ok(());
    }
    Err(refused!(V2Store as Conflict, apply = Playbook::Etcd;
        "{} still serves the v2 API, and members with etcd {to} would stop at what its clients write: remove \
         enable-v2 from etcd_config_extra, run {apply}, then upgrade", service.host))
}

/// Refuses data with such content. The member must be stopped.
pub(super) fn check(service: &Service<'_>, etcdutl: &Path, to: Version) -> Result<(), Failure> {
    find(service, etcdutl)?.map_or(Ok(()), |content| Err(refusal(&content, Obstacle::of(service, None), to)))
}

/// Why content is not removed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Obstacle {
    /// All members of the cluster are stopped.
    Stopped,
    /// The member is a learner, which cannot commit anything.
    Learner,
    /// Another member has the new version already, and would stop at the deletion of keys.
    Newer,
    /// Keys may not be deleted.
    NotAllowed,
}

impl Obstacle {
    fn of(service: &Service<'_>, view: Option<&ClusterView>) -> Option<Self> {
        let members = view.map_or(&[][..], |view| &view.members);
        let own = service.stored_id();
        if !service.wait {
            Some(Self::Stopped)
        } else if members.iter().any(|member| Some(member.id) == own && member.is_learner) {
            Some(Self::Learner)
        } else if members.iter().any(|member| member.version().is_some_and(|version| version >= Version::new(3, 6, 0)))
        {
            Some(Self::Newer)
        } else {
            (!service.delete_v2_store).then_some(Self::NotAllowed)
        }
    }
}

/// The programs of the member's old release, which remove such content.
pub(super) struct OldRelease<'a> {
    pub(super) service: &'a Service<'a>,
    pub(super) etcd: PathBuf,
    pub(super) etcdctl: PathBuf,
    pub(super) etcdutl: PathBuf,
    /// They get the name of the copy of deleted keys.
    pub(super) warnings: &'a mut Vec<String>,
}

impl OldRelease<'_> {
    /// Removes such content, as far as that is possible without a loss or allowed, and refuses what remains. The member must
    /// be stopped. `view` is the cluster before that.
    pub(super) async fn clear(mut self, to: Version, view: Option<&ClusterView>) -> Result<(), Failure> {
        let Some(content) = find(self.service, &self.etcdutl)? else { return Ok(()) };
        let obstacle = Obstacle::of(self.service, view);
        match obstacle {
            None => {}
            Some(Obstacle::Newer | Obstacle::NotAllowed) if !content.stored => {}
            _ => return Err(refusal(&content, obstacle, to)),
        }
        self.rewrite(obstacle.is_none()).await?;
        // What was only in the log may be in the store now.
        find(self.service, &self.etcdutl)?.map_or(Ok(()), |content| Err(refusal(&content, obstacle, to)))
    }

    /// Runs the old release until it has saved a raft snapshot, after which etcd does not read the earlier log. Deletes the
    /// keys before, if `deletes`.
    async fn rewrite(&mut self, deletes: bool) -> Result<(), Failure> {
        let mut etcd = TemporaryEtcd::start(self.service, &self.etcd, "v2store", |config, _| {
            config.insert("snapshot-count".into(), json!(1));
            config.insert("enable-v2".into(), json!(deletes));
        })?;
        let connection = etcd.connection(self.service);
        let session = Session::new(&connection)?;
        // The last entry of the v2 store, which may be the deletion of its keys.
        let mut last = None;
        let saved = etcd.until_ok(&session, async || {
            let client = session.connect_any().await?;
            client.read_linearizable().await?;
            if last.is_none() {
                if deletes {
                    self.delete_keys(&connection)?;
                }
                last = Some(status(&client).await?.1.raft_applied_index);
            }
            // etcd appends an entry to the log for this request, and saves a snapshot after every second one.
            let alarms = async |mut etcd: Client| etcd.alarm(AlarmAction::Get, AlarmType::None, None).await;
            client.call("commit a write", alarms).await?;
            if newest_snapshot(&self.service.data_dir) < last {
                return Err(Failure::new(Fault::Timeout, "etcd has saved no snapshot"));
            }
            Ok(())
        });
        saved.await.map_err(|failure| {
            refused!(V2Store, longer = etcd_errors::Command::wait_longer();
                "its data has content of the v2 store, which could not be removed: {}; if the data takes long to load: \
                 {longer}", failure.msg)
        })
    }

    /// Copies the v2 store, and deletes all its keys in the whole cluster.
    fn delete_keys(&mut self, connection: &Connection) -> Result<(), Failure> {
        let Connection { endpoints, ca_cert, client_cert, client_key, .. } = connection;
        let command = |name: &str| {
            let mut command = v2(&self.etcdctl);
            // Members that have etcd 3.6 already do not know the v2 API.
            command.args(["--no-sync", "--endpoints", &endpoints.join(",")]);
            for (option, file) in [("--ca-file", ca_cert), ("--cert-file", client_cert), ("--key-file", client_key)] {
                if let Some(file) = file {
                    command.arg(option).arg(file);
                }
            }
            command.arg(name);
            command
        };
        let keys = run(&mut command("ls"), "list the keys of the v2 store")?;
        if !keys.is_empty() {
            let (copy, host) = (self.back_up()?, &self.service.host);
            let warning =
                format!("{} on {host} has a copy of the keys of the v2 store, which are deleted", copy.display());
            self.warnings.push(warning);
        }
        for key in keys.lines() {
            run(command("rm").args(["--recursive", "--", key]), "delete keys of the v2 store")?;
        }
        Ok(())
    }

    /// Copies the v2 store and the log to a new directory beside the data. An etcd 3.5 can start with them.
    fn back_up(&self) -> Result<PathBuf, Failure> {
        let data_dir = &self.service.data_dir;
        let copy = PathBuf::from(format!("{}.v2store.{}", data_dir.display(), clock::compact(clock::now())));
        let mut command = v2(&self.etcdctl);
        command.arg("backup").arg("--data-dir").arg(data_dir).arg("--wal-dir").arg(wal_dir(self.service));
        run(command.arg("--backup-dir").arg(&copy), "copy the v2 store")?;
        Ok(copy)
    }
}

/// Content of the v2 store.
struct Content {
    /// What etcdutl reports.
    said: String,
    /// Whether it is in the store. Otherwise, it is only in the log.
    stored: bool,
}

fn find(service: &Service<'_>, etcdutl: &Path) -> Result<Option<Content>, Failure> {
    let mut command = Command::new(etcdutl);
    command.args(["check", "v2store", "--data-dir"]).arg(&service.data_dir).arg("--wal-dir").arg(wal_dir(service));
    let output = programs::run(&mut command).map_err(|error| Failure::io("run etcdutl", error))?;
    output.err().as_deref().map(content).transpose()
}

fn wal_dir(service: &Service<'_>) -> PathBuf {
    datadir::wal(&service.data_dir, service.wal_dir.as_deref())
}

fn content(said: &str) -> Result<Content, Failure> {
    let said = said.lines().rfind(|line| !line.trim().is_empty()).unwrap_or("no reason given").to_owned();
    let stored = said.contains("content in v2store") || said.contains("content in both");
    if stored || said.contains("content in WAL") {
        return Ok(Content { said, stored });
    }
    Err(refused!(V2Store; "its data could not be checked for content of the v2 store (etcdutl: {said})"))
}

fn v2(etcdctl: &Path) -> Command {
    let mut command = Command::new(etcdctl);
    command.env_clear().env("ETCDCTL_API", "2");
    command
}

fn run(command: &mut Command, what: &str) -> Result<String, Failure> {
    let output = programs::run(command).map_err(|error| Failure::io("run etcdctl", error))?;
    output.map_err(|said| refused!(V2Store; "cannot {what}: etcdctl: {said}"))
}

/// The index of the last entry in the newest raft snapshot, which is the second number in the name of its file.
fn newest_snapshot(data_dir: &Path) -> Option<u64> {
    let index = |name: &str| u64::from_str_radix(name.strip_suffix(".snap")?.split_once('-')?.1, 16).ok();
    files::entries(data_dir.join("member/snap")).filter_map(|file| index(file.file_name().to_str()?)).max()
}

/// The message about content that remains, and how to remove it.
fn refusal(content: &Content, obstacle: Option<Obstacle>, to: Version) -> Failure {
    let Content { said, stored } = content;
    let cause = format!("etcd {to} would not start with its data, which has content of the v2 store (etcdutl: {said})");
    let more = "https://etcd.io/docs/v3.6/upgrades/upgrade_3_6/ has more";
    match obstacle {
        Some(Obstacle::Stopped) => refused!(V2Store, apply = Playbook::Etcd;
            "{cause}; start the cluster with {apply}, then upgrade it without etcd_force=outage; {more}"),
        Some(Obstacle::Learner) => refused!(V2Store, apply = Playbook::Etcd;
            "{cause}; promote the member first: set etcd_learner to false, and run {apply}; {more}"),
        Some(Obstacle::Newer) if *stored => refused!(V2Store, back = Playbook::Upgrade.run().force(Force::Downgrade);
            "{cause}; another member would stop if it was deleted now: go back to the old version first, with {back}; \
             {more}"),
        Some(Obstacle::NotAllowed) if *stored => refused!(V2Store, force = Force::V2Store;
            "{cause}; to delete it, in the whole cluster: {force}; {more}"),
        None if *stored => refused!(V2Store;
            "{cause}; its keys were deleted, so it has users or roles of the v2 API: remove them with ETCDCTL_API=2 \
             etcdctl user remove, and role remove; {more}"),
        _ => refused!(V2Store, apply = Playbook::Etcd;
            "{cause}; to remove it from the log, set snapshot-count to 1 in etcd_config_extra, run {apply}, unset it \
             again, and run {apply}; {more}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case("Error: detected custom content in v2store", Some(Obstacle::NotAllowed), "etcd_force=v2_store"; "in the store")]
    #[test_case("Error: detected custom v2 content in WAL records", None, "set snapshot-count to 1"; "in the log")]
    #[test_case("Error: detected custom v2 content in both v2store and WAL records", Some(Obstacle::Newer), "another member would stop"; "in both")]
    #[test_case("Error: detected custom content in v2store", None, "user remove"; "after the deletion of its keys")]
    fn the_remedy_depends_on_where_the_content_is(said: &str, obstacle: Option<Obstacle>, wanted: &str) {
        let failure = refusal(&content(said).unwrap(), obstacle, Version::new(3, 6, 17));
        assert!(failure.msg.contains(wanted) && failure.msg.contains(said), "{failure}");
    }

    #[test]
    fn another_problem_is_not_taken_for_content() {
        let failure = content("Error: wal: crc mismatch\n").err().unwrap();
        assert!(failure.msg.contains("could not be checked") && failure.msg.contains("crc mismatch"), "{failure}");
    }
}
