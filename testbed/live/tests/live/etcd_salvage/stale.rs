//! Pages that are valid, and are not as the log has left them.

use super::offsets;
use super::runs::{damage, salvage_of};
use etcd_salvage::{Salvage, SalvageReport, SalvageVerdict};
use etcd_testbed::{Cluster, Options, Version};
use etcd_trial::salvage::image::DB;
use test_case::test_case;

const FIRST: &str = "role add one; role add two; user add app:secret; user grant-role app one; \
    role grant-permission one read /a";

/// The last entry of the log that has these bytes is lost.
const LOST: &[u8] = b"lost";

/// Salvages a member after these commands, which may fail, with bytes of its database replaced.
fn salvage(version: Version, options: Options, commands: &str, replaced: Option<(&[u8], &[u8])>) -> SalvageReport {
    let cluster = Cluster::start(version, 1, options);
    for command in [FIRST, commands].join("; ").split("; ") {
        let result = cluster.try_etcdctl(&Vec::from_iter(command.split(' ')));
        assert!(result.is_ok() || commands.contains(command), "{result:?}");
    }
    // etcd 3.4 saves the applied index with a put. After the restart, both meta pages have it.
    cluster.etcdctl(&["put", "/key", "value"]);
    cluster.member(0).restart();
    cluster.member(0).stop();

    damage(cluster.member(0), |image| {
        let log = super::log(image);
        if let Some(offset) = offsets(log, LOST).pop() {
            log.set(offset, &[0; 4]);
        }
        let (db, Some((old, new))) = (image.file(DB), replaced) else { return };
        offsets(db, old).into_iter().for_each(|offset| db.set(offset, new));
    });
    let salvage = Salvage { etcd: version.executable("etcd"), ..salvage_of(cluster.member(0).data_dir()) };
    salvage.write(&cluster.directory().join("salvaged.db")).unwrap()
}

#[test_case("user revoke-role app two", b"\x1a\x03one", b"\x1a\x03two", "authUsers, app"; "a revoked role")]
#[test_case("user grant-role app two", b"\x1a\x03two", b"\x1a\x03old", "authUsers, app"; "a granted role")]
#[test_case("role revoke-permission one /b", b"\x12\x02/a", b"\x12\x02/b", "authRoles, one"; "a revoked permission")]
#[test_case("role grant-permission one read /b", b"\x12\x02/b", b"\x12\x02/c", "authRoles, one"; "a granted permission")]
fn the_log_shows_a_lost_change(command: &str, old: &[u8], new: &[u8], place: &str) {
    let cause = format!("db cannot be used: in the bucket {place} lacks the last grant or revocation");
    super::is(
        &salvage(Version::Debian, Options::default(), command, Some((old, new))),
        SalvageVerdict::Complete,
        &[&cause],
    );
}

#[test_case(Options::default(), "role add kept-1; role add kept-2; put /lost 1"; "more than entries are lost")]
#[test_case(Options::auth("secret"), "role add kept-1; put /a 1; put /lost 1"; "no user or role has changed since")]
fn the_log_before_a_gap_shows_missing_roles(options: Options, commands: &str) {
    let report = salvage(Version::Debian, options, commands, Some((b"kept-", b"kelp-")));
    super::is(
        &report,
        SalvageVerdict::Consistent,
        &["db cannot be used: in the bucket authRoles, kept-1 is not as the log"],
    );
}

#[test_case(Options::default(); "without authentication")]
#[test_case(Options::auth("secret"); "with authentication")]
fn a_lost_entry_explains_a_missing_role(options: Options) {
    let report = salvage(Version::Debian, options, "role add lost; put /a 1; role delete lost", None);
    super::is(&report, SalvageVerdict::Complete, &["is damaged at byte"]);
    assert_eq!(report.damage.len(), 1, "{report}");
}

#[test]
fn a_finished_compaction_leaves_nothing_that_its_own_revision_has_replaced() {
    let [old, new] = [2_i64, 3].map(|revision| [&b"finishedCompactRev"[..], &revision.to_be_bytes()].concat());
    let commands = "put /a 1; put /a 2; compact --physical 2";
    let report = salvage(Version::Debian, Options::default(), commands, Some((&old, &new)));
    super::is(
        &report,
        SalvageVerdict::Complete,
        &["db cannot be used: the key /a has a change at revision 3 that does not"],
    );
}

#[test]
fn refused_and_replaced_grants_are_no_damage_by_version() {
    let commands = [
        "user add early:secret; user grant-role early later; role add later",
        "user add unknown:secret; user grant-role unknown never",
        "user add replaced:secret; user grant-role replaced two; role delete two; role add two",
        "user grant-role absent one; user add absent:secret",
        "user revoke-role app one; role grant-permission one write /a",
        "role add empty; role grant-permission empty read /z /b",
        "role add less; role grant-permission less read /a /c; role revoke-permission less /a",
    ];
    for version in Version::tested(&[Version::V3_4, Version::V3_7]) {
        let report = salvage(version, Options::default(), &commands.join("; "), None);
        assert!(report.verdict == SalvageVerdict::Complete && report.damage.is_empty(), "{report}");
    }
}
