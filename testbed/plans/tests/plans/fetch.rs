//! `state=fetch`: the newest snapshot of each cluster, and the problems with it.

use crate::{run, run_in};
use etcd_errors::{Code, Failure};
use etcd_facts::backup::{Backup, Listing, Other, StoredSnapshot};
use etcd_facts::{Context, Outcome};
use proptest::prelude::*;
use serde_json::{Value, json};

const HOSTS: [&str; 3] = ["10.0.0.1", "10.0.0.2", "10.0.0.3"];
const OWN: &str = "0a1b2c3d";

/// Clusters `etcd` and `other` of these hosts, as `etcd_inventory` returns them.
fn clusters(other: &[&str]) -> Value {
    let hosts: serde_json::Map<String, Value> = (1..)
        .zip(HOSTS.iter().chain(other))
        .map(|(seq, host)| {
            let cluster = if other.contains(host) { "other" } else { "etcd" };
            ((*host).to_owned(), json!({ "etcd_seq": seq, "etcd_cluster": cluster }))
        })
        .collect();
    let mut groups = json!({ "etcd": HOSTS });
    if !other.is_empty() {
        groups["other"] = json!(other);
    }
    let names: Vec<&String> = hosts.keys().collect();
    run(json!({ "groups": groups, "play_hosts": names, "hosts": hosts })).unwrap().values["clusters"].clone()
}

fn fetch(clusters: &Value, listed: &Value) -> Result<Outcome, Failure> {
    run(json!({ "state": "fetch", "clusters": clusters, "listed": listed }))
}

/// What `etcd_backup` registered.
fn registered(listing: &Listing) -> Value {
    json!({ "snapshots": listing, "changed": false, "failed": false })
}

/// The listing of a host with backups, but without snapshots.
fn nothing() -> Listing {
    Listing { newest: None, damaged: Vec::new(), ahead: Vec::new(), others: Vec::new(), held: Vec::new(), last: None }
}

fn snapshot(taken_at: &str, revision: i64) -> StoredSnapshot {
    StoredSnapshot {
        path: format!("/b/etcd-etcd-{OWN}-{taken_at}-{revision}.db"),
        size: 4096,
        sha256: "ab".into(),
        revision,
        taken_at: taken_at.into(),
        cluster_id: OWN.into(),
    }
}

fn with(newest: StoredSnapshot) -> Listing {
    Listing { newest: Some(newest), ..nothing() }
}

fn last(taken_at: &str) -> Backup {
    let of = snapshot(taken_at, 9);
    Backup {
        cluster_version: None,
        cluster: "etcd".into(),
        cluster_id: OWN.into(),
        member: "etcd-3".into(),
        begun_at: taken_at.into(),
        taken_at: taken_at.into(),
        finished_at: taken_at.into(),
        path: of.path,
        size: of.size,
        sha256: of.sha256,
        revision: of.revision,
        verified: true,
        copies: vec!["/mnt/nas/x.db".into(), "nas:/srv/x.db".into()],
        fingerprints: Vec::new(),
        warnings: Vec::new(),
        ended_copies: Vec::new(),
        deleted: Vec::new(),
    }
}

#[test]
fn the_newest_snapshot_is_fetched() {
    let listed = json!({ HOSTS[0]: registered(&with(snapshot("2026-01-02T03:00:00Z", 7))),
        HOSTS[1]: registered(&with(snapshot("2026-01-02T04:00:00Z", 8))), HOSTS[2]: registered(&nothing()) });
    let outcome = fetch(&clusters(&[]), &listed).unwrap();
    assert_eq!(outcome.warnings, [""; 0]);
    let name = format!("etcd-etcd-{OWN}-2026-01-02T04:00:00Z-8.db");
    let description = "cluster etcd (0a1b2c3d) at revision 8, saved on 10.0.0.2 at 2026-01-02T04:00:00Z";
    let wanted = json!({ "cluster": "etcd", "path": format!("/b/{name}"), "name": name, "size": 4096, "sha256": "ab",
        "description": description });
    assert_eq!(outcome.values["fetch"], json!({ "snapshots": { HOSTS[1]: wanted }, "damaged": {}, "missing": [] }));
}

#[test]
fn a_later_snapshot_of_another_cluster_is_not_fetched() {
    let own = Listing { last: Some(last("2026-01-02T03:00:00Z")), ..with(snapshot("2026-01-02T03:00:00Z", 9)) };
    let foreign = StoredSnapshot {
        cluster_id: "ff000000".into(),
        path: "/b/f.db".into(),
        ..snapshot("2026-01-02T04:00:00Z", 50)
    };
    let outcome =
        fetch(&clusters(&[]), &json!({ HOSTS[0]: registered(&own), HOSTS[1]: registered(&with(foreign)) })).unwrap();
    assert_eq!(outcome.values["fetch"]["snapshots"][HOSTS[0]]["path"], own.newest.unwrap().path);
    assert!(outcome.warnings[0].contains("another cluster with this name (ff000000)"), "{:?}", outcome.warnings);
}

#[test]
fn after_a_rollback_the_running_cluster_counts_and_not_the_last_backup() {
    let undone = StoredSnapshot {
        cluster_id: "ff000000".into(),
        path: "/b/f.db".into(),
        ..snapshot("2026-01-02T04:00:00Z", 50)
    };
    let last = Backup { cluster_id: "ff000000".into(), path: "/b/f.db".into(), ..last("2026-01-02T04:00:00Z") };
    let [own, other] = [snapshot("2026-01-02T03:00:00Z", 9), undone].map(|newest| Listing {
        held: vec![OWN.into()],
        last: Some(last.clone()),
        ..with(newest)
    });
    let outcome = fetch(&clusters(&[]), &json!({ HOSTS[0]: registered(&own), HOSTS[1]: registered(&other) })).unwrap();
    assert_eq!(outcome.values["fetch"]["snapshots"][HOSTS[0]]["path"], own.newest.unwrap().path);
}

#[test]
fn a_snapshot_from_before_the_data_went_back_is_not_fetched() {
    let own = Listing { last: Some(last("2026-01-02T04:00:00Z")), ..with(snapshot("2026-01-02T04:00:00Z", 9)) };
    let abandoned = with(snapshot("2026-01-02T03:00:00Z", 38));
    let listed = json!({ HOSTS[0]: registered(&own), HOSTS[1]: registered(&abandoned) });
    let outcome = fetch(&clusters(&[]), &listed).unwrap();
    assert_eq!(outcome.values["fetch"]["snapshots"][HOSTS[0]]["path"], own.newest.unwrap().path);
}

#[test]
fn a_named_cluster_id_is_not_ignored() {
    let listed = json!({ HOSTS[0]: registered(&with(snapshot("2026-01-02T03:00:00Z", 7))) });
    let named =
        |id: &str| run(json!({ "state": "fetch", "clusters": clusters(&[]), "listed": listed, "cluster_id": id }));
    assert!(named(OWN).is_ok());
    assert!(named("ff000000").unwrap_err().msg.contains("add -e etcd_snapshot=latest"));
}

#[test]
fn problems_with_snapshots_are_warnings() {
    let time = "2026-01-02T03:00:00Z";
    let other = Other { cluster_id: "ff000000".into(), path: "/b/lost.db".into(), taken_at: time.into() };
    let first = Listing {
        ahead: vec!["/b/ahead.db".into()],
        others: vec![other],
        damaged: vec!["/b/rot.db is damaged".into()],
        last: Some(last("2026-01-02T05:00:00Z")),
        ..with(snapshot(time, 7))
    };
    let listed = json!({ HOSTS[0]: registered(&first), HOSTS[1]: { "msg": "there is no /etc/etcd/backup.json", "failed": false },
        HOSTS[2]: { "msg": "timed out", "unreachable": true } });
    let outcome = fetch(&clusters(&[]), &listed).unwrap();
    let [warning] = outcome.warnings.as_slice() else { panic!("{:?}", outcome.warnings) };
    for part in [
        "-7.db on 10.0.0.1 is the newest undamaged snapshot found of cluster etcd, but ",
        "the last backup was taken at 2026-01-02T05:00:00Z, at revision 9: ",
        "-9.db on etcd-3, copied to /mnt/nas/x.db and nas:/srv/x.db",
        "/b/ahead.db on 10.0.0.1 was saved while the clock was ahead",
        "/b/lost.db on 10.0.0.1, taken at 2026-01-02T03:00:00Z, belongs to another cluster with this name (ff000000)",
        "10.0.0.2 did not list snapshots: there is no /etc/etcd/backup.json",
        "10.0.0.3 did not list snapshots: timed out",
        "snapshots on 10.0.0.1 are damaged: /b/rot.db is damaged",
    ] {
        assert!(warning.contains(part), "{part}: {warning}");
    }
    let damaged = json!({ HOSTS[0]: "snapshots on 10.0.0.1 are damaged: /b/rot.db is damaged" });
    assert_eq!(outcome.values["fetch"]["damaged"], damaged);
}

#[test]
fn without_snapshots_the_run_fails() {
    let lost = Listing { last: Some(last("2026-01-02T05:00:00Z")), ..nothing() };
    let listed =
        json!({ HOSTS[0]: registered(&nothing()), HOSTS[1]: registered(&lost), "10.0.0.4": registered(&nothing()) });
    let clusters = clusters(&["10.0.0.4"]);
    crate::refused(
        fetch(&clusters, &listed),
        &[Code::NoBackup],
        &[
            "2 problems: no host of cluster etcd has an undamaged snapshot: the last backup was taken at 2026-01-02T05:00:00Z",
            "; no host of cluster other has an undamaged snapshot; to take one now: ./etcd-backup.yml",
        ],
    );
    // An earlier task may have predicted a backup.
    let preview = Context { check_mode: true, ..Context::default() };
    let outcome = run_in(json!({ "state": "fetch", "clusters": clusters, "listed": listed }), &preview).unwrap();
    assert_eq!((outcome.warnings.len(), &outcome.values["fetch"]["missing"]), (2, &json!([])));
}

#[test]
fn a_cluster_without_snapshots_does_not_stop_another_one() {
    let listed =
        json!({ HOSTS[0]: registered(&nothing()), "10.0.0.4": registered(&with(snapshot("2026-01-02T03:00:00Z", 7))) });
    let fetch = fetch(&clusters(&["10.0.0.4"]), &listed).unwrap().values["fetch"].clone();
    assert_eq!(fetch["snapshots"]["10.0.0.4"]["cluster"], "other");
    assert!(fetch["missing"][0].as_str().unwrap().starts_with("no host of cluster etcd has "), "{fetch}");
}

#[test]
fn other_results_are_refused() {
    let (read, _) = ansible_protocol::read_arguments(
        &<etcd_modules::EtcdPlan as ansible_protocol::Module>::SPEC,
        json!({ "state": "fetch", "clusters": {}, "listed": { HOSTS[0]: { "changed": false } } })
            .as_object()
            .cloned()
            .unwrap(),
    );
    let params = serde_json::from_value::<etcd_planner::PlanRequest>(read.unwrap().options.into());
    assert!(params.unwrap_err().to_string().contains("neither snapshots nor msg"));
}

/// A file on a host: when it was taken, at which revision, and whether it is undamaged. Those of 2099 are ahead.
type File = (String, i64, bool);

fn file() -> impl Strategy<Value = File> {
    let year = proptest::sample::select(vec![2026, 2026, 2026, 2099]);
    (year, 1..6, 1i64..4, any::<bool>())
        .prop_map(|(year, day, revision, whole)| (format!("{year}-01-0{day}T03:00:00Z"), revision, whole))
}

fn is_ahead((taken_at, ..): &File) -> bool {
    taken_at.starts_with("2099")
}

fn position(file: &File) -> (i64, bool, String) {
    (file.1, !is_ahead(file), file.0.clone())
}

/// As the program lists them.
fn listing(mut files: Vec<File>) -> Listing {
    files.sort_by_key(|file| std::cmp::Reverse(position(file)));
    let path = |(taken_at, revision, _): &File| snapshot(taken_at, *revision).path;
    let whole = files.iter().position(|(.., whole)| *whole);
    Listing {
        newest: whole.map(|index| snapshot(&files[index].0, files[index].1)),
        damaged: files[..whole.unwrap_or(files.len())].iter().map(path).collect(),
        ahead: files.iter().filter(|file| is_ahead(file)).map(path).collect(),
        ..nothing()
    }
}

proptest! {
    #[test]
    fn the_newest_undamaged_snapshot_is_chosen(
        hosts in proptest::collection::vec(proptest::collection::vec(file(), 0..4), 3)
    ) {
        let listed: serde_json::Map<String, Value> =
            HOSTS.iter().zip(&hosts).map(|(host, files)| ((*host).to_owned(), registered(&listing(files.clone())))).collect();
        let whole: Vec<&File> = hosts.iter().flatten().filter(|(.., whole)| *whole).collect();
        let outcome = fetch(&clusters(&[]), &listed.into());
        prop_assert_eq!(outcome.is_ok(), !whole.is_empty());
        let Ok(outcome) = outcome else { return Ok(()) };
        let chosen = outcome.values["fetch"]["snapshots"].as_object().unwrap();
        prop_assert_eq!(chosen.len(), 1);
        let (host, chosen) = chosen.iter().next().unwrap();
        let newest = whole.into_iter().max_by_key(|file| position(file)).unwrap();
        prop_assert_eq!(chosen["path"].as_str().unwrap(), snapshot(&newest.0, newest.1).path);
        let index = HOSTS.iter().position(|name| name == host).unwrap();
        prop_assert!(hosts[index].contains(newest));
    }
}
