//! Three members with their recorders, a store, and what happens to them.

use super::workload::{Log, Workload};
use crate::Site;
use crate::stores::{Offsite, keys, shell};
use etcd_catalog::recording::{RestorePoint, Timeline};
use etcd_errors::Failure;
use etcd_facts::clock;
use etcd_facts::recorder::{RECORDER_STATUS, RecorderStatus};
use etcd_recording::Recording;
use etcd_recording::rebuild::{Rebuilt, rebuild};
use etcd_stores::{Credentials, Destination};
use etcd_testbed::{Cluster, Member, Options, PATIENCE, Store, Version, program, wait_for};
use fastrand::Rng;
use jiff::{SignedDuration, Timestamp};
use serde_json::{Value, json};
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Child, Command};

pub(super) const MEMBERS: [usize; 3] = [0, 1, 2];
pub(super) const PLACES: [Place; 4] = [Place::Bucket, Place::Member(0), Place::Member(1), Place::Member(2)];

#[derive(Clone, Copy, Debug)]
pub(super) enum Fault {
    /// One is killed.
    Recorder,
    /// One is killed.
    Member,
    /// It is killed with its recorder.
    Leader,
    /// It is killed, and a recorder too while it is down.
    Store,
    /// All members and recorders are killed.
    Everything,
    /// The leader hangs.
    Freeze,
    /// Another member becomes the leader.
    Transfer,
    /// The cluster is compacted while no recorder runs.
    Gap,
    Upgrade,
    /// To a recorded revision, with a new cluster ID.
    Restore,
    /// A restore as by hand: the ID stays, and revisions are used again.
    RestoreWithSameId,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Place {
    Bucket,
    Member(usize),
}

/// The time between two restores.
pub(super) struct Era {
    pub(super) times: std::ops::Range<Timestamp>,
    /// The version at its end.
    pub(super) version: Version,
    pub(super) log: Log,
}

pub(super) struct System {
    recorders: [Option<Child>; 3],
    offsite: Offsite,
    workload: Option<Workload>,
    pub(super) eras: Vec<Era>,
    era_began: Timestamp,
    token: String,
    pace: usize,
    rng: Rng,
}

impl System {
    pub(super) fn start(version: Version, pace: usize, rng: Rng) -> Self {
        let site = Site::start(version, MEMBERS.len(), Options::default());
        let recipient = shell(r#"age-keygen -o "$1"; age-keygen -y "$1""#, &[&site.disk(0).join("identity")]);
        let offsite = Offsite { site, store: Store::start("minio", None), recipient };
        let (destination, credentials) = (offsite.destination(&json!({})), offsite.path("keys.json"));
        fs::write(&credentials, keys(Store::SECRET).to_string()).unwrap();
        offsite.site.configure_all(&json!({ "copy_to": [destination], "credentials_file": credentials }));
        let (recorders, era_began, token) = (Default::default(), Timestamp::MIN, "testbed".into());
        let mut system = Self { recorders, offsite, workload: None, eras: Vec::new(), era_began, token, pace, rng };
        system.repair();
        system.start_workload();
        system
    }

    pub(super) fn suffer(&mut self, fault: Fault) {
        let (random, leader) = (self.rng.usize(..MEMBERS.len()), self.cluster().leader());
        println!("{:.1} {fault:?}; member {leader} leads, and {random} is chosen", Timestamp::now());
        match fault {
            Fault::Recorder => self.kill_recorder(random),
            Fault::Member => self.cluster().member(random).kill(),
            Fault::Leader => {
                self.kill_recorder(leader);
                self.cluster().member(leader).kill();
            }
            Fault::Store => {
                self.offsite.store.kill();
                self.advance();
                self.kill_recorder(random);
                self.advance();
                self.offsite.store.restart();
            }
            Fault::Everything => {
                self.stop_cluster();
                self.repair();
            }
            Fault::Freeze => {
                self.cluster().member(leader).freeze();
                self.advance();
                self.cluster().member(leader).thaw();
            }
            Fault::Transfer => self.transfer(),
            Fault::Gap => {
                MEMBERS.into_iter().for_each(|member| self.kill_recorder(member));
                self.advance();
                self.workload.as_ref().unwrap().compact();
            }
            Fault::Upgrade => self.upgrade(),
            Fault::Restore => self.restore(true),
            Fault::RestoreWithSameId => self.restore(false),
        }
        self.advance();
        self.repair();
        if matches!(fault, Fault::Gap) {
            self.wait_for_recorders();
        }
        self.advance();
    }

    fn cluster(&self) -> &Cluster {
        &self.offsite.site.cluster
    }

    fn advance(&mut self) {
        self.workload.as_ref().unwrap().advance(self.rng.usize(self.pace / 4..=self.pace));
    }

    /// Starts the members and recorders that were killed.
    fn repair(&mut self) {
        self.cluster().members().iter().filter(|member| member.pid().is_none()).for_each(Member::spawn);
        for (member, recorder) in self.recorders.iter_mut().enumerate() {
            recorder.get_or_insert_with(|| spawn_recorder(&self.offsite.site.disk(member)));
        }
        self.cluster().members().iter().for_each(Member::wait_healthy);
    }

    fn kill_recorder(&mut self, member: usize) {
        let mut recorder = self.recorders[member].take().unwrap();
        assert_eq!(recorder.try_wait().unwrap(), None, "recorder {member} has ended by itself");
        recorder.kill().unwrap();
        recorder.wait().unwrap();
    }

    pub(super) fn stop_cluster(&mut self) {
        MEMBERS.into_iter().for_each(|member| self.kill_recorder(member));
        self.cluster().members().iter().for_each(Member::kill);
    }

    fn header(&self, member: usize) -> Value {
        let endpoint = self.cluster().member(member).client_url();
        let status = self.cluster().etcdctl(&["--endpoints", &endpoint, "endpoint", "status", "-w", "json"]);
        serde_json::from_str::<Value>(&status).unwrap()[0]["Status"]["header"].take()
    }

    fn transfer(&self) {
        let id = format!("{:x}", self.header(self.cluster().follower())["member_id"].as_u64().unwrap());
        wait_for("another leader", || self.cluster().etcdctl_as(None, &["move-leader", &id]).is_ok());
    }

    fn upgrade(&self) {
        self.cluster().members().iter().for_each(Member::wait_cluster_version);
        for member in self.cluster().members() {
            member.set_version(Version::ALL.into_iter().find(|next| *next > member.version()).unwrap());
            member.restart();
        }
    }

    /// The recorders keep running, and may have revisions that they have not uploaded.
    fn restore(&mut self, has_new_id: bool) {
        let (place, times) = (Place::Member(self.rng.usize(..MEMBERS.len())), self.era_began..Timestamp::MAX);
        let timeline = self.timelines(place, &times).pop().unwrap();
        let revision = timeline.end.revision;
        self.advance();
        // A timeline that ends there could rightly go on, and would belong to two eras.
        for place in PLACES.into_iter().filter(|_| !has_new_id) {
            wait_for("a later revision", || {
                self.timelines(place, &times).iter().any(|one| one.end.revision > revision)
            });
        }
        self.cluster().members().iter().for_each(Member::kill);
        self.stop_workload();
        // Names have whole seconds, which tell the eras apart.
        self.era_began = clock::now() + SignedDuration::from_secs(2);
        self.eras.last_mut().unwrap().times.end = self.era_began;
        self.rebuild(place, &timeline, revision).unwrap();
        if has_new_id {
            self.token = format!("era-{}", self.eras.len());
        }
        let bumps = has_new_id && self.cluster().member(0).version() > Version::V3_4;
        let options: &[&str] = if bumps { &["--bump-revision=100000", "--mark-compacted"] } else { &[] };
        restore(self.cluster(), &self.rebuilt(), &self.token, options);
        wait_for("the next era", || Timestamp::now() >= self.era_began);
        self.repair();
        self.start_workload();
    }

    /// Waits until each recorder has what its member has now.
    fn wait_for_recorders(&self) {
        for member in MEMBERS {
            let revision = self.header(member)["revision"].as_i64().unwrap();
            wait_for(&format!("revision {revision} in the recording of member {member}"), || {
                let timelines = self.timelines(Place::Member(member), &(self.era_began..Timestamp::MAX));
                timelines.iter().any(|timeline| timeline.end.revision >= revision)
            });
        }
    }

    fn start_workload(&mut self) {
        self.workload = Some(Workload::start(self.cluster().endpoints(), self.rng.fork()));
        self.wait_for_recorders();
        self.advance();
    }

    pub(super) fn stop_workload(&mut self) {
        let (version, log) = (self.cluster().member(0).version(), self.workload.take().unwrap().stop());
        self.eras.push(Era { times: self.era_began..Timestamp::MAX, version, log });
    }

    pub(super) fn status(&self, member: usize) -> RecorderStatus {
        serde_json::from_slice(&fs::read(self.offsite.site.disk(member).join(RECORDER_STATUS)).unwrap()).unwrap()
    }

    fn store(&self, place: Place) -> etcd_recording::RecordingFiles {
        if let Place::Member(member) = place {
            return etcd_recording::RecordingFiles::local("main", &self.offsite.site.dir(member));
        }
        let destination = Destination::read(&self.offsite.destination(&json!({}))).unwrap();
        let credentials = Credentials::read(&self.offsite.path("keys.json")).unwrap();
        etcd_recording::RecordingFiles::new(
            "main",
            &destination.place,
            etcd_stores::StoreAccess::new(&credentials, PATIENCE),
        )
        .unwrap()
    }

    /// The timelines whose first base is from these times.
    pub(super) fn timelines(&self, place: Place, times: &std::ops::Range<Timestamp>) -> Vec<Timeline> {
        let mut timelines = self.store(place).timelines().unwrap();
        timelines.retain(|timeline| timeline.bases().next().is_some_and(|base| times.contains(&base.time)));
        timelines
    }

    /// Where [`Self::rebuild`] writes.
    pub(super) fn rebuilt(&self) -> PathBuf {
        self.offsite.path("rebuilt.db")
    }

    pub(super) fn rebuild(&self, place: Place, timeline: &Timeline, revision: i64) -> Result<Rebuilt, Failure> {
        let identity = fs::read_to_string(self.offsite.path("identity")).unwrap();
        let mut recording = Recording::open(self.store(place), &timeline.id, Some(identity.into())).unwrap();
        rebuild(&mut recording, RestorePoint::Revision(revision), &self.rebuilt(), 1 << 30)
    }
}

impl Drop for System {
    fn drop(&mut self) {
        for recorder in self.recorders.iter_mut().flatten() {
            let _ = recorder.kill().and_then(|()| recorder.wait());
        }
        if std::thread::panicking() {
            let kept = self.offsite.site.disks.path().to_owned();
            self.offsite.site.disks.disable_cleanup(true);
            let mut copy = self.offsite.store.client();
            let _ = copy.args(["copy", "--retries=1", "store:backups/site/etcd"]).arg(kept.join("bucket")).status();
            println!("the recordings, and the logs of the recorders, remain in {}", kept.display());
        }
    }
}

fn spawn_recorder(disk: &Path) -> Child {
    let log = File::options().create(true).append(true).open(disk.join("recorder.log")).unwrap();
    let mut command = program("setpriv", "util-linux");
    command.args(["--pdeathsig", "KILL", env!("CARGO_BIN_EXE_etcd-backup"), "--record", "--config"]);
    command.arg(disk.join("backup.json")).stdout(log.try_clone().unwrap()).stderr(log).spawn().unwrap()
}

/// Replaces the data of stopped members with etcd's own tool.
pub(super) fn restore(cluster: &Cluster, snapshot: &Path, token: &str, options: &[&str]) {
    let peers: Vec<String> = cluster.members().iter().map(Member::initial_cluster).collect();
    for member in cluster.members() {
        let _ = fs::remove_dir_all(member.data_dir());
        let tool = if member.version() == Version::V3_4 { "etcdctl" } else { "etcdutl" };
        let mut command = Command::new(member.version().executable(tool));
        command.args(["snapshot", "restore"]).arg(snapshot).arg("--data-dir").arg(member.data_dir()).args(options);
        command.args(["--name", member.name(), "--initial-advertise-peer-urls", &member.peer_url()]);
        command.args(["--initial-cluster", &peers.join(","), "--initial-cluster-token", token]);
        let output = command.output().unwrap();
        assert!(output.status.success(), "{command:?}: {}", String::from_utf8_lossy(&output.stderr));
    }
}
