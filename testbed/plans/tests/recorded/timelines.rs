//! Times and revisions in recordings: the choice of a timeline, drills, the history, and repeated restores.

use crate::run::{Run, call, merged};
use crate::verdict::{Verdict, says};
use crate::{FIRST, SECOND, THIRD};
use etcd_errors::{Code, Failure};
use etcd_facts::recorder::RecorderStatus;
use etcd_facts::{Backups, Outcome};
use etcd_modules::EtcdPlan;
use serde_json::{Value, json};
use test_case::test_case;

const OLD: &str = "aaaaaaaa";
const NEW: &str = "bbbbbbbb";

fn moment((hour, revision): (u8, i64)) -> Value {
    json!({ "revision": revision, "time": format!("2020-01-01T{hour:02}:00:00Z") })
}

/// A timeline of [`OLD`] on a member, between two hours with their revisions.
fn local(id: &str, from: (u8, i64), to: (u8, i64)) -> Value {
    json!({
        "timeline": id, "place": "/b", "is_copy": false, "encrypted": false, "lineage": [OLD],
        "spans": [[moment(from), moment(to)]], "missing": [], "end": moment(to),
    })
}

fn stored(from: (u8, i64), to: (u8, i64)) -> Value {
    merged(local("stored", from, to), &json!({ "place": "s3://b", "is_copy": true, "encrypted": true }))
}

/// What the first host and the bucket have, and the options of the plan.
#[derive(Clone)]
struct Site {
    host: Value,
    bucket: Value,
    options: Value,
}

impl Site {
    fn new(on_host: &[Value], in_bucket: &[Value]) -> Self {
        Self {
            host: json!({ "snapshots": [], "problems": [], "timelines": on_host }),
            bucket: json!({ "snapshots": [], "problems": [], "timelines": in_bucket, "destinations": ["s3://b"] }),
            options: json!({ "state": "catalogue" }),
        }
    }

    fn usual() -> Self {
        Self::new(&[local("early", (2, 20), (4, 40)), local("late", (6, 60), (9, 90))], &[stored((1, 10), (3, 30))])
    }

    fn host(&self, more: Value) -> Self {
        Self { host: merged(self.host.clone(), &more), ..self.clone() }
    }

    fn snapshot(&self, at: (u8, i64)) -> Self {
        let time = &moment(at)["time"];
        let snapshot = json!({ "place": "/b/1.db", "taken_at": time, "revision": at.1, "size": 1, "cluster_id": OLD });
        self.host(json!({ "snapshots": [snapshot] }))
    }

    fn with(&self, more: Value) -> Self {
        Self { options: merged(self.options.clone(), &more), ..self.clone() }
    }

    fn plan(&self, source: Value) -> Result<Outcome, Failure> {
        let file = json!({ "named": "", "hosts": [SECOND], "directory": "/" });
        let file = source.is_object().then(|| merged(file, &source));
        let inventory = Run::on("healthy").with(json!({ "file": file })).inventory()?.values;
        let facts = json!({
            "clusters": inventory["clusters"], "file": inventory["file"],
            "indexed": { FIRST: { "etcd": self.host } }, "stored": { FIRST: { "etcd": self.bucket } },
        });
        call::<EtcdPlan>(merged(facts, &self.options))
    }

    fn selection(&self, source: Value) -> Value {
        self.plan(source).accepted()["chosen"]["selection"].clone()
    }

    fn history(&self, inquiry: Value) -> Result<Outcome, Failure> {
        self.with(json!({ "inquiry": inquiry })).plan(Value::Null)
    }
}

fn latest() -> Value {
    json!({ "named": "latest" })
}

fn revision(revision: i64) -> Value {
    json!({ "revision": revision.to_string() })
}

fn time(time: &str) -> Value {
    json!({ "time": format!("2020-01-01T{time}") })
}

#[test]
fn the_list_has_periods_places_and_gaps() {
    let table = &Site::usual().plan(Value::Null).accepted()["table"];
    says(table, &["20 to 40", "192.0.2.11:/b/recording", "s3://b/recording", "between revision 40 at"]);
}

#[test]
fn a_target_comes_from_the_easiest_place_unless_another_is_named() {
    let site = Site::usual();
    let plan = site.plan(time("03:30:00.25+01:00")).accepted();
    assert_eq!(plan["chosen"]["selection"]["timeline"], "early");
    assert_eq!(plan["chosen"]["selection"]["extent"]["time"], "2020-01-01T02:30:00.25Z");
    assert_eq!(plan["recorded_revision"], 90);
    says(&plan["table"], &["use s3://b/recording: -e etcd_restore_timeline=stored"]);
    assert_eq!(site.selection(revision(15))["timeline"], "stored");
    assert_eq!(site.with(json!({ "timeline": "stored" })).selection(revision(25))["timeline"], "stored");
    site.with(json!({ "timeline": "typo" })).plan(revision(25)).refused(&[Code::NotRecorded], &["timeline typo"]);
}

#[test_case(revision(50), &["in a gap", "-e etcd_restore_revision=40", "-e etcd_restore_revision=60"])]
#[test_case(time("05:00"), &["in a gap", "-e etcd_restore_time= -e etcd_restore_revision=40", "revision=60"])]
#[test_case(revision(9), &["before the start", "-e etcd_restore_revision=10"])]
#[test_case(time("09:00:01"), &["after the end", "revision 90 at 2020-01-01T09:00:00Z"])]
fn a_target_outside_of_the_recording_is_refused_with_the_nearest_ones(source: Value, parts: &[&str]) {
    Site::usual().plan(source).refused(&[Code::NotRecorded], parts);
}

#[test_case(json!({ "time": "noon" }), Code::SnapshotLocation, "is not a time")]
#[test_case(json!({ "time": "2020-01-01", "stray": "03:00" }), Code::SnapshotLocation, "time=2020-01-01T03:00")]
#[test_case(json!({ "time": "2020-01-01", "revision": 7 }), Code::InvalidRestore, "exactly one source")]
#[test_case(json!({ "named": "latest", "revision": 7 }), Code::InvalidRestore, "etcd_snapshot and")]
#[test_case(json!({ "named": "2020-01-01" }), Code::NoBackup, "-e etcd_restore_time=2020-01-01T23:59:59Z")]
fn an_unusable_source_is_refused(source: Value, code: Code, part: &str) {
    Site::usual().plan(source).refused(&[code], &[part]);
}

#[test]
fn without_a_recording_a_target_is_refused() {
    let site = Site::new(&[], &[]).snapshot((1, 10));
    site.plan(revision(10)).refused(&[Code::NotRecorded], &["etcd_recording: true"]);
    site.with(json!({ "purpose": "restore" })).plan(revision(10)).refused(&[Code::NotRecorded], &["-t etcd_keys"]);
    site.with(json!({ "unavailable": "compacted" })).plan(revision(10)).refused(&[Code::KeysNotFound], &["compacted"]);
}

#[test]
fn latest_is_what_reaches_further() {
    let site = Site::usual().host(json!({ "cluster_id": OLD }));
    for further in [site.clone(), site.snapshot((8, 80))] {
        assert_eq!(further.selection(latest())["extent"]["revision"], 90);
    }
    let for_keys = site.snapshot((8, 80)).with(json!({ "purpose": "compare" }));
    for other in [site.snapshot((9, 90)), site.snapshot((12, 5)), for_keys] {
        assert_eq!(other.plan(latest()).accepted()["chosen"]["path"], "/b/1.db");
    }
    assert_eq!(
        site.snapshot((7, 70)).plan(json!({ "named": "2020-01-01T08" })).accepted()["chosen"]["path"],
        "/b/1.db"
    );
}

#[test]
fn a_missing_segment_is_never_skipped() {
    let broken = [merged(stored((1, 10), (3, 30)), &json!({ "missing": [[31, 35]], "end": moment((5, 50)) }))];
    let (site, missing) = (Site::new(&[], &broken), "revisions 31 to 35 of timeline stored");
    for source in [latest(), revision(40)] {
        site.plan(source).refused(&[Code::NotRecorded], &[missing, "etcd_restore_revision=30"]);
    }
    says(&site.plan(Value::Null).accepted()["table"], &[missing]);
    let drill = Site::new(&[local("whole", (1, 10), (5, 50))], &broken).with(json!({ "purpose": "drill" }));
    says(&drill.plan(latest()).accepted()["unproved"], &[missing]);
}

/// Its recorder was down from 02:00 to 04:00.
fn interrupted() -> Value {
    merged(local("interrupted", (1, 10), (5, 51)), &json!({ "unwatched": [[1_577_844_000, 1_577_851_200]] }))
}

#[test]
fn a_time_comes_from_a_recorder_that_was_up() {
    let site = Site::new(&[interrupted(), local("steady", (1, 10), (5, 50))], &[]);
    assert_eq!(site.selection(time("03:00"))["timeline"], "steady");
    assert_eq!(site.selection(time("04:30"))["timeline"], "interrupted");
    let named = site.with(json!({ "timeline": "interrupted" })).plan(time("03:00")).accepted();
    says(&named["table"], &["has exact times: -e etcd_restore_timeline=steady"]);
    let survivor = merged(interrupted(), &json!({ "resumptions": [[moment((2, 20)), moment((4, 20))]] }));
    let recovered = Site::new(&[survivor], &[stored((1, 10), (3, 60))]);
    assert_eq!(recovered.selection(time("02:30"))["timeline"], "stored");
    recovered
        .plan(time("03:30"))
        .refused(&[Code::SeveralHistories], &["revision=60", "timeline=stored", "timeline=interrupted"]);
    assert_eq!(recovered.selection(time("04:30"))["timeline"], "interrupted");
}

#[test]
fn a_time_before_a_rollback_belongs_to_the_restored_cluster() {
    let restored = merged(local("new", (2, 1050), (4, 1060)), &json!({ "lineage": [NEW, OLD] }));
    let site = Site::new(&[interrupted(), restored], &[]).host(json!({ "cluster_id": OLD }));
    site.plan(time("03:00")).refused(&[Code::SeveralHistories], &["cluster_id=bbbbbbbb", "timeline=interrupted"]);
    assert_eq!(site.with(json!({ "cluster_id": NEW })).selection(time("03:00"))["timeline"], "new");
    assert_eq!(site.with(json!({ "timeline": "interrupted" })).selection(time("03:00"))["timeline"], "interrupted");
}

#[test]
fn the_survivor_of_force_new_cluster_has_the_latest_state() {
    let survivor =
        merged(local("survivor", (1, 10), (7, 45)), &json!({ "resumptions": [[moment((4, 40)), moment((6, 40))]] }));
    assert_eq!(Site::new(&[survivor], &[stored((1, 10), (5, 50))]).selection(latest())["timeline"], "survivor");
}

#[test_case(45; "below the lost revisions")]
#[test_case(70; "beyond them")]
fn the_writes_that_force_new_cluster_has_lost_stand_apart(last: i64) {
    let resumptions = json!({ "resumptions": [[moment((4, 40)), moment((6, 42))]] });
    let survivor = merged(local("survivor", (1, 10), (7, last)), &resumptions);
    let site = Site::new(&[survivor], &[stored((1, 10), (5, 50))]).with(json!({ "decrypts": true }));
    let scans = site.history(json!({})).accepted()["scans"].clone();
    let read = scans
        .as_array()
        .unwrap()
        .iter()
        .map(|scan| json!([scan["selection"]["timeline"], scan["selection"]["extent"]["changes"]]));
    let wanted = [("survivor", 10, 40), ("stored", 40, 50), ("survivor", 40, last)];
    assert_eq!(Vec::from_iter(read), wanted.map(|(id, after, last)| json!([id, { "after": after, "last": last }])));
    assert_eq!([0, 1, 2].map(|index| scans[index]["selection"]["is_abandoned"] == true), [false, true, false]);
    let table = site.plan(Value::Null).accepted()["table"].to_string();
    let (before, after) = table.split_once("the data went back").unwrap();
    assert!(before.contains("10 to 40") && after.contains(&format!("40 to {last}")), "{table}");
    says(&site.plan(revision(48)).accepted()["table"], &["the data went back"]);
}

#[test]
fn after_data_went_back_the_later_timeline_counts() {
    let site = Site::new(&[local("abandoned", (1, 10), (5, 50))], &[stored((6, 20), (7, 30))]);
    assert_eq!(site.selection(latest())["timeline"], "stored");
    assert_eq!(site.selection(revision(25))["timeline"], "stored");
    assert_eq!(site.selection(time("02:30"))["timeline"], "abandoned");
    says(&site.plan(revision(25)).accepted()["table"], &["other data", "etcd_restore_timeline=abandoned"]);
}

#[test]
fn a_restore_does_not_take_an_emptied_cluster_for_the_latest_state() {
    let (emptied, restore) = ([local("emptied", (6, 1), (7, 3))], json!({ "purpose": "restore" }));
    let site = Site::new(&emptied, &[stored((1, 10), (5, 50))]).with(restore.clone());
    site.plan(latest()).refused(&[Code::SeveralHistories], &["timeline=stored", "timeline=emptied"]);
    assert_eq!(site.with(json!({ "timeline": "stored" })).selection(latest())["extent"]["revision"], 50);
    let saved = Site::new(&emptied, &[]).snapshot((5, 50)).with(restore);
    saved.plan(latest()).refused(&[Code::SeveralHistories], &["etcd_snapshot=192.0.2.11:/b/1.db"]);
}

#[test]
fn the_history_decides_among_cluster_ids() {
    let restored = merged(local("new", (6, 1050), (7, 1060)), &json!({ "lineage": [NEW, OLD] }));
    let site = Site::new(&[local("old", (1, 10), (5, 50)), restored.clone()], &[]);
    assert_eq!(site.selection(latest())["timeline"], "new");
    let without_data = site.host(json!({ "last": "/b/etcd-etcd-aaaaaaaa-20200101T040000Z-40.db" }));
    assert_eq!(without_data.selection(latest())["timeline"], "new");
    let again = site.host(json!({ "cluster_id": NEW })).plan(time("04:00")).accepted();
    assert_eq!((&again["history"], &again["recorded_revision"]), (&json!([OLD]), &json!(1060)));
    let rolled_back = site.host(json!({ "cluster_id": OLD }));
    rolled_back.plan(time("06:30")).refused(&[Code::NotRecorded], &["-e etcd_snapshot_cluster_id=bbbbbbbb"]);
    assert_eq!(rolled_back.with(json!({ "cluster_id": NEW })).selection(time("06:30"))["timeline"], "new");
    site.host(json!({ "cluster_id": "cccccccc" })).plan(revision(20)).refused(&[Code::ForeignSnapshot], &[NEW]);
    let sites = Site::new(&[merged(restored, &json!({ "lineage": [NEW] }))], &[stored((1, 10), (5, 50))]);
    sites.plan(revision(20)).refused(&[Code::SeveralHistories], &[OLD, NEW]);
}

#[test]
fn an_interrupted_restore_gets_the_same_snapshot_again() {
    let site =
        Site::usual().snapshot((7, 70)).host(json!({ "restored": [NEW, OLD] })).with(json!({ "purpose": "restore" }));
    let recipe = json!({ "timeline": "late", "base": "it.db", "revision": 85 });
    let interrupted = site.host(json!({ "last_restore": { "phase": "restoring", "rebuilt": recipe } }));
    for source in [latest(), revision(85)] {
        let selection = interrupted.selection(source);
        assert_eq!((&selection["extent"]["revision"], &selection["base"]), (&json!(85), &json!("it.db")));
    }
    assert_eq!(interrupted.selection(revision(80))["extent"]["revision"], 80);
    let lost_since = site.host(json!({ "last_restore": { "phase": "starting", "rebuilt": recipe } }));
    assert_eq!(lost_since.selection(latest())["extent"]["revision"], 90);
    let of_snapshot = site.host(json!({ "last_restore": { "phase": "restoring" } }));
    assert_eq!(of_snapshot.plan(latest()).accepted()["chosen"]["path"], "/b/1.db");
}

#[test]
fn a_restore_starts_above_the_recording_and_notes_its_recipe() {
    let recipe = json!({ "timeline": "late", "base": "it.db", "revision": 2 });
    let options = json!({ "revision": 2, "rebuilt": recipe, "recorded_revision": 5000 });
    let plan = &Run::on("healthy").restore_with("good", options).accepted()["restore"];
    assert_eq!((&plan["revision"], &plan["notes"][FIRST]["rebuilt"]), (&json!(1_000_005_000), &recipe));
}

#[test]
fn a_drill_includes_the_recording_in_each_destination() {
    let site = Site::usual().with(json!({ "purpose": "drill" }));
    says(&site.plan(latest()).accepted()["warnings"], &["does not prove the recording in s3://b", "identity"]);
    let plan = site.snapshot((7, 70)).with(json!({ "decrypts": true })).plan(latest()).accepted();
    let paths: Vec<&Value> = plan["drills"].as_array().unwrap().iter().map(|drill| &drill["path"]).collect();
    assert_eq!(paths, ["/b/recording, timeline late", "s3://b/recording, timeline stored", "/b/1.db"]);
}

#[test]
fn an_orphan_fails_a_drill_unless_another_timeline_has_its_revisions() {
    let unproved = |end| {
        let orphan = merged(stored((1, 10), end), &json!({ "timeline": "orphan", "spans": [] }));
        let site = Site::new(&[local("own", (1, 10), (3, 30))], &[orphan, stored((2, 20), (3, 30))]);
        site.with(json!({ "purpose": "drill", "decrypts": true })).plan(latest()).accepted()["unproved"].take()
    };

    assert_eq!(unproved((2, 25)), json!([]));
    says(&unproved((1, 15)), &["the base of", "orphan"]);
}

#[test]
fn an_empty_destination_fails_the_drill_of_a_cluster_that_only_records() {
    let site = Site::new(&[local("own", (1, 10), (3, 30))], &[]).with(json!({ "purpose": "drill" }));
    says(&site.plan(latest()).accepted()["unproved"], &["s3://b has neither a snapshot nor a recording"]);
}

#[test]
fn what_an_earlier_id_saves_after_the_restore_is_not_in_the_history() {
    let restored = merged(local("restored", (3, 1030), (4, 1040)), &json!({ "lineage": [NEW, OLD] }));
    let saved = |at: (u8, i64)| json!({ "place": format!("/b/{}.db", at.0), "taken_at": moment(at)["time"], "revision": at.1, "size": 1, "cluster_id": OLD });
    let site = Site::new(&[restored, local("empty", (5, 1), (7, 70))], &[])
        .host(json!({ "cluster_id": NEW, "snapshots": [saved((2, 20)), saved((6, 60))] }));

    let plan = site.plan(json!({ "named": "2020-01-01" })).accepted();
    assert_eq!(plan["chosen"]["path"], "/b/2.db");
    says(&plan["table"], &["the recording reaches revision 1040"]);
    site.plan(time("06:00")).refused(&[Code::NotRecorded], &["revision 1040"]);
}

#[test]
fn without_scheduled_backups_a_drill_asks_for_no_copy_of_a_snapshot() {
    let clusters =
        Run::on("healthy").set(json!({ "etcd_backup_schedule": false })).inventory().accepted()["clusters"].take();
    let site = Site::usual().snapshot((9, 90)).with(json!({ "purpose": "drill", "decrypts": true }));

    says(&site.plan(latest()).accepted()["unproved"], &["no copy of a snapshot"]);
    assert_eq!(site.with(json!({ "clusters": clusters })).plan(latest()).accepted()["unproved"], json!([]));
}

#[test]
fn a_member_without_room_is_read_last() {
    let full = merged(local("full", (1, 10), (3, 30)), &json!({ "lacks_room": true }));
    let site = Site::new(&[full], &[stored((1, 10), (3, 30))]);

    assert_eq!(site.with(json!({ "decrypts": true })).selection(revision(20))["timeline"], "stored");
    assert_eq!(site.selection(revision(20))["timeline"], "full");
}

#[test]
fn the_history_reads_each_revision_once() {
    let plan = Site::usual().with(json!({ "decrypts": true })).history(json!({ "since": "2020-01-01" })).accepted();
    says(&plan["table"], &["11 to 20 of timeline stored", "21 to 40 of timeline early", "61 to 90 of timeline late"]);
    says(&plan["warnings"], &["between revision 40 at"]);
    let early = Site::usual().history(json!({ "until": "2020-01-01T05:00" })).accepted();
    assert_eq!(early["scans"].as_array().unwrap().len(), 1);
    says(&early["warnings"], &["11 to 20", "etcd_backup_identity"]);
}

#[test_case(json!({ "since": "2d" }), Code::NotRecorded, "nothing of that period")]
#[test_case(json!({ "until": "2020-01-01T01:30" }), Code::NotRecorded, "etcd_backup_identity")]
#[test_case(json!({ "since": "1h", "until": "2h" }), Code::InvalidRestore, "swap them")]
#[test_case(json!({ "since": "09:00:00" }), Code::SnapshotLocation, "or an age")]
fn a_period_that_cannot_be_shown_is_refused(inquiry: Value, code: Code, part: &str) {
    Site::usual().history(inquiry).refused(&[code], &[part]);
}

#[test]
fn the_recording_under_an_earlier_name_is_offered() {
    let others = json!({ "other_recordings": { "before": [OLD], "neighbour": [NEW] } });
    let (site, option) = (Site::usual().host(others.clone()), &["-e etcd_cluster=before"]);
    site.plan(revision(5)).refused(&[Code::NotRecorded], option);
    let history = site.history(json!({})).accepted();
    says(&history["warnings"], option);
    let deletion = json!({
        "time": { "earliest": 0, "latest": 1 }, "ended": 1, "before": 1, "last": 2, "created": 0, "count": 1,
        "scope": { "prefix": "/a" }, "group": "/", "is_open": false,
    });
    let shown = call::<EtcdPlan>(json!({
        "state": "history", "clusters": Run::on("healthy").inventory().accepted()["clusters"], "query": history["query"],
        "renamed": history["renamed"], "scanned": [{ "events": [], "deletions": [deletion], "left_out": 0, "routine": 0 }],
    }));
    says(&shown.accepted()["table"], &["undo:", "-e etcd_cluster=etcd"]);
    let table = &site.plan(Value::Null).accepted()["table"];
    says(table, option);
    assert!(!table.to_string().contains("neighbour"), "{table}");
    Site::new(&[], &[]).host(others).plan(latest()).refused(&[Code::NoBackup], &[option[0], "neighbour"]);
}

#[test]
fn while_a_bucket_is_down_the_last_reachable_revision_is_offered() {
    let mut site = Site::usual();
    site.bucket["problems"] = json!(["cannot list s3://c"]);
    site.plan(latest()).refused(&[Code::NoBackup], &["s3://c", "-e etcd_snapshot= -e etcd_restore_revision=90"]);
    says(&site.plan(revision(90)).accepted()["warnings"], &["s3://c"]);
}

/// The hosts of a situation, with recorders that have reached revision 5000.
fn with_recorders(situation: &str) -> Run {
    let recorder = Some(RecorderStatus { revision: 5000, ..RecorderStatus::default() });
    let backups = json!(Backups { recorder, ..Backups::default() });
    Run::on(situation).edit(|_, facts| facts["backups"] = backups.clone())
}

#[test]
fn a_restore_of_a_file_starts_above_what_the_hosts_have_recorded() {
    let plan = with_recorders("stopped").restore_with("good", json!({})).accepted();
    assert_eq!(plan["restore"]["revision"], 1_000_005_000);
}

#[test]
fn a_recovery_offers_the_recording() {
    with_recorders("no_quorum")
        .without_ssh(THIRD)
        .recover()
        .refused(&[Code::NoQuorum], &["may have later writes", "-e etcd_snapshot=latest"]);
}
