//! Data directories with which something was tried before the salvage: a restore, a start, or files from elsewhere.

use super::runs::{damage, put, salvage_of};
use super::{is, log, offsets};
use etcd_salvage::{Salvage, SalvageBackup, SalvageReport, SalvageVerdict};
use etcd_testbed::{Cluster, Options, Version, wait_for};
use etcd_trial::salvage::damage::{SECTOR, frames};
use etcd_trial::salvage::image::{Content, DB, Image};
use etcd_trial::salvage::judge::restore;
use etcd_trial::salvage::{Outcomes, history};
use std::path::{Path, PathBuf};
use test_case::test_case;

fn single() -> Cluster {
    Cluster::start(Version::Debian, 1, Options::default())
}

fn put_all(cluster: &Cluster, keys: &str) {
    keys.split(' ').for_each(|key| put(cluster, key));
}

fn back_up(cluster: &Cluster, name: &str) -> PathBuf {
    let path = cluster.directory().join(name);
    cluster.etcdctl(&["snapshot", "save", path.to_str().unwrap()]);
    path
}

fn restore_and_start(cluster: &Cluster, backup: &Path) {
    cluster.member(0).kill();
    restore(backup, cluster.member(0), cluster).unwrap();
    cluster.member(0).start();
}

/// Stops the member, and returns its files.
fn stopped(cluster: &Cluster) -> Image {
    cluster.member(0).stop();
    Image::read(&cluster.member(0).data_dir()).unwrap()
}

fn without(image: &Image, part: &str) -> Image {
    Image(image.0.clone().into_iter().filter(|(path, _)| !path.starts_with(part)).collect())
}

fn with_part_of(image: &Image, part: &str, other: &Image) -> Image {
    let theirs = other.0.clone().into_iter().filter(|(path, _)| path.starts_with(part));
    Image(without(image, part).0.into_iter().chain(theirs).collect())
}

/// Salvages these files. Returns the report, and the keys of the result.
pub(super) fn salvage(image: &Image, backups: &[&Path], version: Version) -> (SalvageReport, String) {
    let dir = tempfile::tempdir().unwrap();
    let (data_dir, target) = (dir.path().join("data"), dir.path().join("salvaged.db"));
    image.write(&data_dir).unwrap();
    let backups = backups.iter().map(|path| SalvageBackup::from(path.to_path_buf())).collect();
    let report = Salvage { backups, etcd: version.executable("etcd"), ..salvage_of(data_dir) }.write(&target).unwrap();

    let keys = etcd_database::read_file(&target, |file| etcd_database::read_keys(file, b"/")).unwrap();
    (report, Vec::from_iter(keys.keys().map(|key| String::from_utf8_lossy(key))).join(" "))
}

#[track_caller]
fn gives(image: &Image, backups: &[&Path], (verdict, keys): (SalvageVerdict, &str), parts: &[&str]) {
    let (report, found) = salvage(image, backups, Version::Debian);
    is(&report, verdict, parts);
    assert_eq!(found, keys, "{report}");
}

/// Starts etcd on damaged files, and writes a key that is not looked at until the server no longer skips the entries.
fn start_anyway(cluster: &Cluster) {
    cluster.member(0).spawn();
    wait_for("an answer", || cluster.try_etcdctl(&["--command-timeout=200ms", "put", "attempt", "x"]).is_ok());
}

#[test]
fn no_verdict_on_random_histories_is_wrong() {
    let mut outcomes = Outcomes::default();
    history::run(Version::Debian, 30, 1, &mut outcomes).unwrap();
    assert!(outcomes.0.contains_key("complete"), "{outcomes}");
}

#[test]
fn a_log_that_starts_with_a_restore_is_applied_to_an_earlier_backup_without_a_proof() {
    let cluster = single();
    restore_and_start(&cluster, &back_up(&cluster, "empty.db"));
    put_all(&cluster, "/a1 /a2 /a3 /a4 /a5");
    let restored = back_up(&cluster, "restored.db");
    put(&cluster, "/taken-back");
    let later = back_up(&cluster, "later.db");

    restore_and_start(&cluster, &restored);
    let after = back_up(&cluster, "after.db");
    put(&cluster, "/new");
    let whole = stopped(&cluster);
    let (lost, keys) = (without(&whole, DB), "/a1 /a2 /a3 /a4 /a5 /new");

    gives(&lost, &[&restored], (SalvageVerdict::Partial, keys), &["the log starts with a restore", "restored.db"]);
    gives(&lost, &[&later], (SalvageVerdict::Partial, &format!("{keys} /taken-back")), &["deleted keys may be back"]);
    gives(&lost, &[&restored, &after], (SalvageVerdict::Complete, keys), &["from the backup", "after.db"]);
    gives(&whole, &[&restored], (SalvageVerdict::Complete, keys), &[]);

    // A copy has a new time, but lacks the log's writes.
    let copy = cluster.directory().join("copy.db");
    std::fs::write(&copy, std::fs::read(&restored).unwrap()).unwrap();
    gives(&lost, &[&copy], (SalvageVerdict::Partial, keys), &["the log starts with a restore"]);

    // After another restore, the same index stands for other keys.
    restore_and_start(&cluster, &later);
    put(&cluster, "/newer");
    let (report, _) = salvage(&without(&stopped(&cluster), DB), &[&after], Version::Debian);
    is(&report, SalvageVerdict::Partial, &["after.db was taken before the log had its entry"]);
}

#[test]
fn a_database_is_kept_after_a_start_without_its_log() {
    let cluster = single();
    put_all(&cluster, "/a1 /a2 /a3");
    let backup = back_up(&cluster, "backup.db");
    cluster.member(0).stop();
    std::fs::remove_dir_all(cluster.member(0).data_dir().join("member/wal")).unwrap();
    start_anyway(&cluster);
    put(&cluster, "/new");

    let image = stopped(&cluster);
    gives(&image, &[], (SalvageVerdict::Consistent, "/a1 /a2 /a3 /new"), &["a log that was deleted or cut"]);
    let (report, _) = salvage(&without(&image, DB), &[&backup], Version::Debian);
    is(&report, SalvageVerdict::Partial, &["backup.db has the same members, but writes that the result lacks"]);
}

#[test]
fn a_database_is_kept_after_a_start_with_a_log_that_was_cut() {
    let cluster = single();
    put_all(&cluster, "/a1 /a2 /a3 /a4 /a5");
    cluster.member(0).stop();
    damage(cluster.member(0), |image| {
        let (segment, offset) = (log(image).clone(), offsets(log(image), b"/a2")[0]);
        log(image).zero_from(frames(&segment).into_iter().find(|frame| frame.contains(&offset)).unwrap().start);
    });
    start_anyway(&cluster);
    put(&cluster, "/new");
    gives(&stopped(&cluster), &[], (SalvageVerdict::Consistent, "/a1 /a2 /a3 /a4 /a5 /new"), &["deleted or cut"]);
}

#[test]
fn a_backup_shows_that_a_cluster_has_started_again_without_its_data() {
    let cluster = single();
    put(&cluster, "/old");
    let backup = back_up(&cluster, "backup.db");
    cluster.member(0).kill();
    std::fs::remove_dir_all(cluster.member(0).data_dir()).unwrap();
    cluster.member(0).start();
    put_all(&cluster, "/new1 /new2");
    gives(
        &stopped(&cluster),
        &[&backup],
        (SalvageVerdict::Consistent, "/new1 /new2"),
        &["backup.db has the same members"],
    );
}

#[test_case("other", "belong to different clusters"; "with other IDs")]
#[test_case("testbed", "have different histories"; "with the same IDs")]
fn a_database_is_kept_beside_the_log_of_another_cluster(token: &str, cause: &str) {
    let cluster = single();
    put_all(&cluster, "/a1 /a2");
    let own = stopped(&cluster);
    std::fs::remove_dir_all(cluster.member(0).data_dir()).unwrap();
    cluster.member(0).configure("initial-cluster-token", token);
    cluster.member(0).start();
    put_all(&cluster, "/b1 /b2 /b3 /b4");
    let other = stopped(&cluster);

    gives(&with_part_of(&own, "member/wal", &other), &[], (SalvageVerdict::Partial, "/a1 /a2"), &[cause]);

    // One more segment does not make the log another cluster's.
    let mut mixed = own.clone();
    *mixed.file("member/wal/0000000000000001-0000000000000009.wal") = log(&mut other.clone()).clone();
    let verdict = if token == "other" { SalvageVerdict::Complete } else { SalvageVerdict::Consistent };
    gives(&mixed, &[], (verdict, "/a1 /a2"), &["not used"]);
}

#[test_case(false, SalvageVerdict::Complete; "a torn last write")]
#[test_case(true, SalvageVerdict::Consistent; "a hole before committed entries")]
fn the_copy_that_a_repair_leaves_shows_what_etcd_has_cut(has_later_entries: bool, verdict: SalvageVerdict) {
    let cluster = single();
    put(&cluster, "/before");
    let older = stopped(&cluster);
    cluster.member(0).start();
    cluster.etcdctl(&["put", "/torn", &"t".repeat(4 * SECTOR)]);
    if has_later_entries {
        put_all(&cluster, "/lost1 /lost2");
    }
    cluster.member(0).kill();

    damage(cluster.member(0), |image| {
        *image = with_part_of(image, DB, &older);
        let sector = offsets(log(image), b"/torn")[0].next_multiple_of(SECTOR) + SECTOR;
        match has_later_entries {
            true => log(image).set(sector, &[0; SECTOR]),
            false => log(image).zero_from(sector),
        }
    });
    cluster.member(0).start();
    put(&cluster, "/repaired");

    let image = stopped(&cluster);
    assert_eq!(image.paths("broken").len(), 1);
    let parts: &[&str] = if has_later_entries { &["has cut committed entries", ".wal.broken"] } else { &[] };
    gives(&image, &[], (verdict, "/before /repaired"), parts);
}

/// Puts a key with a transaction that requires the revision of its last change, which is 0 if it does not exist.
fn swap(cluster: &Cluster, key: &str, revision: i64) -> bool {
    let script = format!(
        "printf 'mod(\"{key}\") = \"{revision}\"\\n\\nput {key} swapped\\n\\n\\n' | \"$0\" --endpoints \"$1\" txn"
    );
    let mut shell = std::process::Command::new("sh");
    shell.args(["-c", &script]).arg(Version::Debian.executable("etcdctl")).arg(cluster.member(0).client_url());
    shell.output().unwrap().stdout.starts_with(b"SUCCESS")
}

#[test]
fn a_transaction_that_has_met_another_database_is_named() {
    let cluster = single();
    put_all(&cluster, "/a1 /a2 /a3");
    cluster.member(0).stop();
    std::fs::remove_dir_all(cluster.member(0).data_dir().join("member/wal")).unwrap();
    start_anyway(&cluster);
    assert!(swap(&cluster, "/a3", 4));

    gives(
        &without(&stopped(&cluster), DB),
        &[],
        (SalvageVerdict::Partial, ""),
        &["fails when the log is applied again", "the keys /a3"],
    );

    // etcd applies the log in the same way.
    std::fs::remove_file(cluster.member(0).data_dir().join(DB)).unwrap();
    cluster.member(0).start();
    gives(&stopped(&cluster), &[], (SalvageVerdict::Consistent, ""), &["a client has read /a3 with revision 4"]);
}

#[test]
fn a_put_that_etcd_has_skipped_is_missed_although_its_key_was_put_again() {
    let cluster = single();
    let other = former_cluster(&cluster, "/same /same");
    cluster.etcdctl(&["put", "/same", "skipped"]);
    put_all(&cluster, "/same /same /same");

    let mixed = with_part_of(&stopped(&cluster), DB, &other);
    gives(&mixed, &[], (SalvageVerdict::Consistent, "/same"), &[]);
}

#[test]
fn a_transaction_that_has_failed_for_its_client_too_leaves_no_doubt() {
    let cluster = single();
    assert!(swap(&cluster, "/raced", 0) && !swap(&cluster, "/raced", 0));
    assert!(swap(&cluster, "/retried", 0) && swap(&cluster, "/retried", 3));
    assert!(!swap(&cluster, "/retried", 3) && swap(&cluster, "/retried", 4));
    gives(&without(&stopped(&cluster), DB), &[], (SalvageVerdict::Complete, "/raced /retried"), &[]);

    // This backup has seen the start.
    cluster.member(0).start();
    let backup = back_up(&cluster, "backup.db");
    assert!(!swap(&cluster, "/raced", 0));
    gives(&without(&stopped(&cluster), DB), &[&backup], (SalvageVerdict::Complete, "/raced /retried"), &[]);
}

#[test]
fn writes_that_a_restore_has_taken_back_are_noticed_after_a_compaction() {
    let cluster = single();
    let backup = back_up(&cluster, "empty.db");
    restore_and_start(&cluster, &backup);
    put_all(&cluster, "/taken-back /same /same");
    let earlier = stopped(&cluster);
    cluster.member(0).start();

    restore_and_start(&cluster, &backup);
    (0..6).for_each(|number| _ = cluster.etcdctl(&["put", "/same", &number.to_string()]));
    let mixed = with_part_of(&stopped(&cluster), DB, &earlier);
    damage(cluster.member(0), |image| *image = mixed.clone());
    cluster.member(0).start();
    cluster.etcdctl(&["compact", "7", "--physical"]);
    gives(
        &stopped(&cluster),
        &[],
        (SalvageVerdict::Consistent, "/same /taken-back"),
        &["which the log has used itself"],
    );
}

#[test]
fn a_revision_from_before_its_key_is_noticed_after_a_compaction() {
    let cluster = single();
    put_all(&cluster, "/a /b");
    assert!(!swap(&cluster, "/b", 2));
    put(&cluster, "/c");
    cluster.etcdctl(&["compact", "4", "--physical"]);
    gives(&stopped(&cluster), &[], (SalvageVerdict::Consistent, "/a /b /c"), &["a client has read /b with revision 2"]);
}

#[test]
fn a_backup_of_other_members_that_has_run_with_the_log_is_not_passed_over() {
    let cluster = single();
    put_all(&cluster, "/a1 /a2");
    let own = stopped(&cluster);
    std::fs::remove_dir_all(cluster.member(0).data_dir()).unwrap();
    cluster.member(0).configure("initial-cluster-token", "other");
    cluster.member(0).start();
    put_all(&cluster, "/b1 /b2");
    let other = stopped(&cluster);

    damage(cluster.member(0), |image| *image = with_part_of(&other, DB, &own));
    start_anyway(&cluster);
    put(&cluster, "/new");
    let backup = back_up(&cluster, "backup.db");
    let (report, _) = salvage(&with_part_of(&stopped(&cluster), DB, &other), &[&backup], Version::Debian);
    assert_ne!(report.verdict, SalvageVerdict::Complete, "{report}");
}

#[test]
fn a_database_of_another_history_is_kept_although_the_log_has_compacted_its_revisions() {
    let cluster = single();
    let own = former_cluster(&cluster, "/old");
    put_all(&cluster, "/new /new /new");
    cluster.etcdctl(&["compact", "4", "--physical"]);
    gives(
        &with_part_of(&stopped(&cluster), DB, &own),
        &[],
        (SalvageVerdict::Partial, "/old"),
        &["have different histories"],
    );
}

#[test]
fn a_swap_of_a_revision_that_the_result_never_reaches_is_named() {
    let cluster = single();
    let empty = back_up(&cluster, "empty.db");
    put_all(&cluster, "/a /a /a");
    let backup = back_up(&cluster, "backup.db");
    restore_and_start(&cluster, &empty);
    put(&cluster, "/first");
    let earlier = stopped(&cluster);

    cluster.member(0).start();
    restore_and_start(&cluster, &backup);
    put(&cluster, "/first");
    assert!(swap(&cluster, "/a", 4));
    gives(&with_part_of(&stopped(&cluster), DB, &earlier), &[], (SalvageVerdict::Partial, "/first"), &["the keys /a"]);
}

#[test]
fn a_swap_of_a_key_that_the_whole_log_never_made_is_named_after_a_compaction() {
    let cluster = single();
    put_all(&cluster, "/a /b");
    assert!(!swap(&cluster, "/unknown", 2) && swap(&cluster, "/b", 3));
    cluster.etcdctl(&["compact", "3", "--physical"]);
    gives(&without(&stopped(&cluster), DB), &[], (SalvageVerdict::Partial, "/a /b"), &["the keys /unknown"]);
}

/// The files of a cluster with these keys. The member then starts again without data, and with the same IDs.
fn former_cluster(cluster: &Cluster, keys: &str) -> Image {
    put_all(cluster, keys);
    let former = stopped(cluster);
    std::fs::remove_dir_all(cluster.member(0).data_dir()).unwrap();
    cluster.member(0).start();
    former
}

fn start_with_database_of(cluster: &Cluster, other: &Image) {
    cluster.member(0).stop();
    damage(cluster.member(0), |image| *image = with_part_of(image, DB, other));
    cluster.member(0).start();
}

fn put_for_gap(cluster: &Cluster) {
    cluster.etcdctl(&["put", "/torn", &"t".repeat(4 * SECTOR)]);
}

/// Makes the log lose the first entry of [`put_for_gap`].
fn with_gap(mut image: Image) -> Image {
    let sector = offsets(log(&mut image), b"/torn")[0].next_multiple_of(SECTOR) + SECTOR;
    log(&mut image).set(sector, &[0; SECTOR]);
    image
}

#[test]
fn a_gap_in_the_log_explains_no_put_before_it() {
    let cluster = single();
    let former = former_cluster(&cluster, "/b");
    put(&cluster, "/a");
    start_with_database_of(&cluster, &former);
    put(&cluster, "/before");
    put_for_gap(&cluster);
    put_all(&cluster, "/after /after");
    cluster.etcdctl(&["compact", "5", "--physical"]);

    let keys = "/after /b /before /torn";
    gives(&with_gap(stopped(&cluster)), &[], (SalvageVerdict::Consistent, keys), &["has a put at revision 2"]);
}

#[test]
fn a_database_without_a_put_of_the_log_does_not_bridge_its_gap() {
    let cluster = single();
    let empty = back_up(&cluster, "empty.db");
    restore_and_start(&cluster, &empty);
    put(&cluster, "/former");
    let former = stopped(&cluster);
    cluster.member(0).start();

    restore_and_start(&cluster, &empty);
    put_for_gap(&cluster);
    put(&cluster, "/new");
    let mixed = with_gap(with_part_of(&stopped(&cluster), DB, &former));
    gives(&mixed, &[], (SalvageVerdict::Partial, "/former /new"), &["no put that shows"]);
}

#[test]
fn a_gap_in_the_log_explains_one_revision_for_each_lost_entry() {
    let cluster = single();
    let former = former_cluster(&cluster, "/b1 /b2 /b3");
    put_all(&cluster, "/a1 /a2 /a3");
    start_with_database_of(&cluster, &former);
    put_for_gap(&cluster);
    put(&cluster, "/new");
    cluster.etcdctl(&["compact", "6", "--physical"]);

    gives(
        &with_gap(stopped(&cluster)),
        &[],
        (SalvageVerdict::Consistent, "/b1 /b2 /b3 /new /torn"),
        &["puts at 4 revisions", "only 1 entry"],
    );
}

#[test]
fn a_backup_that_has_not_always_run_with_the_log_proves_nothing_about_a_later_start() {
    let cluster = single();
    let former = former_cluster(&cluster, "/b /same");
    put_all(&cluster, "/same /same");
    let own = stopped(&cluster);
    cluster.member(0).start();
    start_with_database_of(&cluster, &former);
    put(&cluster, "/same");
    let backup = back_up(&cluster, "backup.db");
    let cause = "has keys from before the start of the log";
    gives(&without(&stopped(&cluster), DB), &[&backup], (SalvageVerdict::Consistent, "/b /same"), &[cause]);

    cluster.member(0).start();
    start_with_database_of(&cluster, &own);
    put(&cluster, "/new");
    gives(&without(&stopped(&cluster), DB), &[&backup], (SalvageVerdict::Partial, "/b /new /same"), &[cause]);
}

#[test]
fn a_database_of_which_a_compaction_leaves_nothing_to_compare_is_not_passed_over() {
    let cluster = single();
    let empty = back_up(&cluster, "empty.db");
    restore_and_start(&cluster, &empty);
    put(&cluster, "/y");
    let former = stopped(&cluster);
    cluster.member(0).start();

    restore_and_start(&cluster, &empty);
    put_all(&cluster, "/x /x /x /x /x");
    let backup = back_up(&cluster, "backup.db");
    put(&cluster, "/x");
    cluster.etcdctl(&["compact", "7", "--physical"]);

    gives(
        &with_part_of(&stopped(&cluster), DB, &former),
        &[&backup],
        (SalvageVerdict::Partial, "/x"),
        &["is not used"],
    );
}

#[test]
fn a_snapshot_that_was_put_back_after_its_restore_gets_the_later_writes() {
    let cluster = single();
    restore_and_start(&cluster, &back_up(&cluster, "empty.db"));
    (0..12).for_each(|_| put(&cluster, "/old"));
    let backup = back_up(&cluster, "backup.db");
    restore_and_start(&cluster, &backup);
    put_all(&cluster, "/b1 /b2");

    let mut image = stopped(&cluster);
    *image.file(DB) = Content::read(&backup).unwrap();
    for backups in [&[][..], &[backup.as_path()]] {
        gives(&image, backups, (SalvageVerdict::Partial, "/b1 /b2 /old"), &["the log starts with a restore"]);
    }
}

#[test]
fn a_log_that_was_moved_aside_is_named_and_a_copy_is_not() {
    let cluster = single();
    put(&cluster, "/a1");
    let with_copy = |image: &Image, mut of: Image| {
        let mut image = image.clone();
        *image.file("member/wal.bak/0000000000000000-0000000000000000.wal") = log(&mut of).clone();
        image
    };
    let older = stopped(&cluster);
    cluster.member(0).start();
    put_all(&cluster, "/a2 /a3 /a4 /a5");
    let newer = stopped(&cluster);
    gives(&with_copy(&newer, older.clone()), &[], (SalvageVerdict::Complete, "/a1 /a2 /a3 /a4 /a5"), &[]);

    gives(&with_copy(&older, newer), &[], (SalvageVerdict::Consistent, "/a1"), &["wal.bak has another log"]);
}

#[test_case(false, SalvageVerdict::Partial; "a swap after it")]
#[test_case(true, SalvageVerdict::Complete; "a swap before it")]
fn a_creation_that_fails_after_an_unseen_start_needs(has_earlier_swap: bool, verdict: SalvageVerdict) {
    let cluster = single();
    put(&cluster, "/taken");
    let backup = back_up(&cluster, "backup.db");
    cluster.member(0).stop();
    cluster.member(0).start();

    put(&cluster, "/counted");
    assert!(!has_earlier_swap || swap(&cluster, "/counted", 3));
    assert!(!swap(&cluster, "/taken", 0));
    put(&cluster, "/later");
    assert!(swap(&cluster, "/later", 4 + i64::from(has_earlier_swap)));
    gives(&without(&stopped(&cluster), DB), &[&backup], (verdict, "/counted /later /taken"), &[]);
}

#[test]
fn a_creation_that_etcd_has_applied_again_to_another_restore_is_named() {
    let cluster = single();
    let empty = back_up(&cluster, "empty.db");
    put(&cluster, "/taken");
    let backup = back_up(&cluster, "backup.db");
    cluster.member(0).kill();
    restore(&backup, cluster.member(0), &cluster).unwrap();
    let other = Image::read(&cluster.member(0).data_dir()).unwrap();

    restore_and_start(&cluster, &empty);
    assert!(swap(&cluster, "/taken", 0));
    start_with_database_of(&cluster, &other);
    gives(&stopped(&cluster), &[], (SalvageVerdict::Consistent, "/taken"), &["the last transaction of /taken"]);
}

#[test]
fn a_creation_that_has_failed_after_a_restore_is_proved_by_an_earlier_swap() {
    let cluster = single();
    put(&cluster, "/taken");
    restore_and_start(&cluster, &back_up(&cluster, "backup.db"));
    put(&cluster, "/counted");
    assert!(swap(&cluster, "/counted", 3) && !swap(&cluster, "/taken", 0));
    put(&cluster, "/counted");
    cluster.etcdctl(&["compact", "5", "--physical"]);
    cluster.member(0).stop();
    cluster.member(0).start();
    gives(&stopped(&cluster), &[], (SalvageVerdict::Complete, "/counted /taken"), &[]);
}

#[test]
fn the_raft_snapshot_of_a_restore_contradicts_a_log_that_starts_empty_and_has_a_gap() {
    let cluster = single();
    restore_and_start(&cluster, &back_up(&cluster, "empty.db"));
    let mut restored = former_cluster(&cluster, "/a");
    put(&cluster, "/a");
    put_for_gap(&cluster);
    put(&cluster, "/b");

    let mut mixed = with_gap(stopped(&cluster));
    let snap = restored.paths("snap").remove(0);
    *mixed.file(&snap) = restored.file(&snap).clone();
    gives(&mixed, &[], (SalvageVerdict::Consistent, "/a /b /torn"), &["belongs to another log"]);
}

#[test]
fn writes_of_another_log_on_a_restored_database_were_never_served() {
    let cluster = single();
    put(&cluster, "/restored");
    restore_and_start(&cluster, &back_up(&cluster, "backup.db"));
    let restored = stopped(&cluster);
    std::fs::remove_dir_all(cluster.member(0).data_dir()).unwrap();
    cluster.member(0).start();
    put_all(&cluster, "/b1 /b2 /b3 /b4");

    let (report, _) = salvage(&with_part_of(&restored, "member/wal", &stopped(&cluster)), &[], Version::Debian);
    assert_eq!(report.verdict, SalvageVerdict::Partial, "{report}");
}

#[test]
fn a_backup_shows_another_start_of_the_database_that_a_gap_and_a_compaction_hide() {
    let cluster = single();
    let former = former_cluster(&cluster, "/same");
    cluster.etcdctl(&["put", "/same", "skipped"]);
    start_with_database_of(&cluster, &former);
    put(&cluster, "/anchor");
    let backup = back_up(&cluster, "backup.db");
    put_for_gap(&cluster);
    cluster.etcdctl(&["put", "/same", "last"]);
    cluster.etcdctl(&["compact", "5", "--physical"]);

    let keys = "/anchor /same /torn";
    gives(&with_gap(stopped(&cluster)), &[&backup], (SalvageVerdict::Consistent, keys), &["backup.db has a put"]);
}

#[test]
fn a_log_is_not_started_with_the_database_of_an_empty_start() {
    let cluster = single();
    let (former, data_dir) =
        (former_cluster(&cluster, "/a1 /a2 /a3 /a4 /a5 /a6 /a7 /a8"), cluster.member(0).data_dir());
    (0..3).for_each(|_| _ = cluster.etcdctl(&["del", "/absent"]));
    cluster.member(0).stop();
    let files = etcd_salvage::MemberFiles { data_dir, wal_dir: None, host: None };
    assert_eq!(files.damage(), None);

    damage(cluster.member(0), |image| *image = with_part_of(image, "member/wal", &former));
    let found = files.damage().unwrap();
    assert!(found.contains("is missing, although the log has put it"), "{found}");
}
