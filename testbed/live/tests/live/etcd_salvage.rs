//! Salvage of real data directories. The judge is a client's journal of what it was told, and a server with the result.

mod freed;
mod histories;
mod refused;
mod releases;
mod runs;
mod stale;
mod values;

use etcd_salvage::{MemberFiles, SalvageReport, SalvageVerdict};
use etcd_testbed::{Cluster, Options, Version};
use etcd_trial::salvage::damage::{PAGE, frames};
use etcd_trial::salvage::image::{Content, DB, Image};
use etcd_trial::salvage::judge::{Judge, restore};
use etcd_trial::salvage::scene::{Scene, Start};
use etcd_trial::salvage::{self, Outcomes, Sample};
use std::path::Path;

/// A scene, and the server that judges its results.
struct Trial {
    scene: Scene,
    judge: Judge,
}

impl Trial {
    fn new(members: usize, start: Start) -> Self {
        Self { scene: Scene::play(Version::Debian, members, start, 1).unwrap(), judge: Judge::new(Version::Debian) }
    }

    /// Salvages a damaged copy. Unless the result is partial, it has been compared with the journal.
    #[track_caller]
    fn salvage(&mut self, damage: impl FnOnce(&mut Sample, &Scene)) -> SalvageReport {
        let mut sample = Sample { damage: vec!["by the test".to_owned()], ..Sample::whole(&self.scene) };
        damage(&mut sample, &self.scene);
        sample.salvage(&self.scene, &mut self.judge).unwrap().unwrap()
    }
}

#[track_caller]
fn is(report: &SalvageReport, verdict: SalvageVerdict, parts: &[&str]) {
    assert!(report.verdict == verdict && parts.iter().all(|part| report.to_string().contains(part)), "{report}");
}

fn log(image: &mut Image) -> &mut Content {
    let path = image.paths("wal").pop().unwrap();
    image.file(path)
}

fn offsets(content: &Content, bytes: &[u8]) -> Vec<usize> {
    Vec::from_iter((0..content.used().len()).filter(|at| content.used()[*at..].starts_with(bytes)))
}

fn make_database_old(sample: &mut Sample, scene: &Scene) {
    *sample.members[0].file(DB) = scene.members[0].databases[1].clone();
}

/// The offset of the entry that has put a key which exists at the end, and was changed as the nth last one.
fn offset_of_value(content: &Content, scene: &Scene, nth_last: usize) -> Vec<usize> {
    let mut keys: Vec<_> = scene.journal.last().unwrap().keys.values().filter(|key| key.value.len() > 64).collect();
    keys.sort_by_key(|key| -key.numbers[1]);
    let start = &keys[nth_last].value[..32];
    content.used().windows(32).enumerate().filter(|(_, bytes)| bytes == &start).map(|(offset, _)| offset).collect()
}

/// Zeroes all pages that have a value, also older versions of them.
fn lose_leaf(sample: &mut Sample, scene: &Scene, nth_last: usize) {
    let db = sample.members[0].file(DB);
    let offsets = (nth_last..).map(|nth| offset_of_value(db, scene, nth)).find(|offsets| !offsets.is_empty()).unwrap();
    offsets.into_iter().for_each(|offset| db.set(offset / PAGE * PAGE, &[0; PAGE]));
}

#[test]
fn no_verdict_on_random_damage_is_wrong_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_6, Version::V3_7]) {
        let (scene, mut outcomes) = (Scene::play(version, 1, Start::Restored, 1).unwrap(), Outcomes::default());
        salvage::run(&scene, 8, 1, &mut outcomes).unwrap();
        assert!(outcomes.0.contains_key("complete"), "{outcomes}");
    }
}

#[test]
fn the_readers_take_any_bytes() {
    salvage::fuzz::run(&Scene::play(Version::Debian, 1, Start::Restored, 1).unwrap(), 100, 1).unwrap();
}

#[test]
fn a_log_that_starts_with_the_cluster_needs_no_database() {
    let mut trial = Trial::new(1, Start::Created);
    let report = trial.salvage(|sample, _| drop(sample.members[0].0.remove(Path::new(DB))));
    is(&report, SalvageVerdict::Complete, &["from the empty start of the cluster and", "db cannot be read"]);

    // Only the log shows that a value has changed.
    let report = trial.salvage(|sample, scene| {
        let db = sample.members[0].file(DB);
        offset_of_value(db, scene, 40).into_iter().for_each(|offset| db.set(offset, b"changed"));
    });
    is(
        &report,
        SalvageVerdict::Complete,
        &["from the empty start of the cluster and", "db cannot be used: the key /k/"],
    );
}

#[test]
fn the_log_continues_an_older_database_or_a_backup() {
    let mut trial = Trial::new(1, Start::Restored);
    is(&trial.salvage(make_database_old), SalvageVerdict::Complete, &["member/snap/db and", "entries of the log"]);

    let report = trial.salvage(|sample, scene| {
        lose_leaf(sample, scene, 30);
        sample.backups.clone_from(&scene.backups);
    });
    is(
        &report,
        SalvageVerdict::Complete,
        &["from the backup", "backup-0.db has other members", "db cannot be used: in the bucket key"],
    );

    let report = trial.salvage(|sample, scene| sample.backups.push(scene.backups[1].clone()));
    is(&report, SalvageVerdict::Complete, &["member/snap/db gives the same"]);
}

#[test]
fn a_gap_in_the_log_is_never_skipped() {
    let mut trial = Trial::new(1, Start::Restored);
    let zero_a_length = |sample: &mut Sample, scene: &Scene| {
        let segment = log(&mut sample.members[0]);
        let offset = offset_of_value(segment, scene, 12)[0];
        let frame = frames(segment).into_iter().find(|frame| frame.contains(&offset)).unwrap();
        segment.set(frame.start, &[0; 8]);
    };
    is(&trial.salvage(zero_a_length), SalvageVerdict::Complete, &["is damaged at byte"]);

    let report = trial.salvage(|sample, scene| {
        zero_a_length(sample, scene);
        make_database_old(sample, scene);
    });
    is(&report, SalvageVerdict::Consistent, &["lost, from entry", "writes after that gap"]);

    let report = trial.salvage(|sample, scene| {
        make_database_old(sample, scene);
        let segment = log(&mut sample.members[0]);
        segment.truncate(offset_of_value(segment, scene, 0)[0]);
    });
    is(&report, SalvageVerdict::Consistent, &["the end of the log is damaged or missing"]);
}

#[test]
fn a_restore_that_was_never_started_is_sound() {
    let scene = Scene::play(Version::Debian, 1, Start::Created, 1).unwrap();
    let cluster = Cluster::start(Version::Debian, 1, Options::default());
    cluster.member(0).stop();
    restore(&scene.backups[0], cluster.member(0), &cluster).unwrap();

    let directory = MemberFiles { data_dir: cluster.member(0).data_dir(), wal_dir: None, host: None };
    assert_eq!(directory.damage(), None);
}

#[test]
fn what_is_left_of_a_tree_is_partial() {
    let mut trial = Trial::new(1, Start::Restored);
    let keys = trial.scene.journal.last().unwrap().keys.len() as u64;
    let report = trial.salvage(|sample, scene| lose_leaf(sample, scene, 60));
    is(
        &report,
        SalvageVerdict::Partial,
        &[
            "from what is left of",
            "the changes of revisions",
            "deleted keys may be back",
            "users and roles are not damaged",
        ],
    );
    assert!(report.total_keys * 4 > keys * 3, "{report}");

    let report = trial.salvage(|sample, _| sample.members[0].file(DB).set(0, &[0; 2 * PAGE]));
    is(
        &report,
        SalvageVerdict::Partial,
        &["deleted keys may be back", "removed users, passwords and permissions may be back"],
    );
    assert!(report.total_keys * 4 > keys * 3, "{report}");

    // Without root, a restored member would not be healthy, and no password could be set.
    let report = trial.salvage(|sample, _| {
        let db = sample.members[0].file(DB);
        let roots =
            Vec::from_iter((0..db.used().len()).filter(|at| db.used()[*at..].starts_with(b"root\x0a\x04root\x12")));
        roots.into_iter().for_each(|offset| db.set(offset, &[0; 11]));
    });
    is(&report, SalvageVerdict::Partial, &["root was lost"]);
}

#[test]
fn several_members_need_the_logs_of_a_majority() {
    let mut trial = Trial::new(3, Start::Restored);
    is(&trial.salvage(|sample, _| drop(sample.members.pop())), SalvageVerdict::Complete, &["gives the same"]);
    is(
        &trial.salvage(|sample, _| sample.members.truncate(1)),
        SalvageVerdict::Consistent,
        &["of 3 voters, no majority has the end"],
    );

    // One has the only database, and only the others' logs continue it.
    let report = trial.salvage(|sample, scene| {
        make_database_old(sample, scene);
        log(&mut sample.members[0]).truncate(0);
        sample.members[1..].iter_mut().for_each(|image| image.0.retain(|path, _| path.starts_with("member/wal")));
    });
    is(&report, SalvageVerdict::Complete, &["member-0/member/snap/db and"]);
    salvage::run(&trial.scene, 8, 1, &mut Outcomes::default()).unwrap();
}
