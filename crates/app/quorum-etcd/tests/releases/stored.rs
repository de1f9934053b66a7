//! The files that earlier releases wrote on a member. Nothing connects to their endpoints: the password is not among the files.

use super::{EXECUTABLE, call, releases};
use ansible_protocol::{Module, read_arguments};
use assert_cmd::Command;
use etcd_backup_program::{Config, backup_status, drill_status, list};
use etcd_facts::recorder::RecorderStatus;
use etcd_releases::Release;
use serde_json::{Value, json};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Output;
use tempfile::TempDir;
use test_case::test_case;

/// A copy of a release's files, with the paths of its backup settings moved there.
struct Host(TempDir);

impl Host {
    fn of(release: &Release) -> Self {
        let host = Self(tempfile::tempdir().unwrap());
        for file in files(&release.files) {
            let copy = host.0.path().join(file.strip_prefix(&release.files).unwrap());
            fs::create_dir_all(copy.parent().unwrap()).unwrap();
            fs::copy(file, copy).unwrap();
        }
        fs::create_dir_all(host.path("var/lib/metrics")).unwrap();
        let settings = fs::read_to_string(host.settings()).unwrap();
        fs::write(host.settings(), settings.replace("\"/", &format!("\"{}/", host.0.path().display()))).unwrap();
        host
    }

    fn path(&self, path: &str) -> PathBuf {
        self.0.path().join(path)
    }

    fn settings(&self) -> PathBuf {
        self.path("etc/etcd/backup.json")
    }

    fn backup(&self, flags: &[&str]) -> Output {
        Command::new(EXECUTABLE).args(["etcd-backup", "--config"]).arg(self.settings()).args(flags).output().unwrap()
    }
}

fn files(directory: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(directory).unwrap().map(|entry| entry.unwrap().path());
    entries.flat_map(|path| if path.is_dir() { files(&path) } else { vec![path] }).collect()
}

fn json(path: &Path) -> Value {
    serde_json::from_slice(&fs::read(path).unwrap()).unwrap()
}

#[test]
fn backup_settings_results_and_snapshots_load() {
    for release in releases() {
        let host = Host::of(&release);
        let config = Config::read(&host.settings()).unwrap();
        let backup = backup_status(&config).unwrap().last.unwrap();
        let drill = drill_status(&config).unwrap().last.unwrap();
        let newest = list(&config).unwrap().newest.unwrap();
        assert_eq!((&newest.sha256, newest.revision), (&backup.sha256, drill.revision), "{}", release.name);
    }
}

#[test_case(&[], json!({}), "status.json", "etcd_backup", "cannot read the password"; "a backup fails")]
#[test_case(&[], json!({ "keeps": 3 }), "status.json", "etcd_backup", "keeps is unknown"; "a backup does not start")]
#[test_case(&[], json!({ "dir": null }), "status.json", "etcd_backup", "dir is required"; "a key is missing")]
#[test_case(&["--drill"], json!({ "timeout": "soon" }), "drill.json", "etcd_drill", "timeout"; "a drill does not start")]
fn failures_are_reported_where_the_release_reported(
    flags: &[&str],
    more: Value,
    file: &str,
    metrics: &str,
    cause: &str,
) {
    for release in releases() {
        let host = Host::of(&release);
        let mut settings = json(&host.settings());
        settings.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        fs::write(host.settings(), settings.to_string()).unwrap();
        let status = host.path("var/lib/etcd-backup").join(file);
        let before = json(&status);

        assert_eq!(host.backup(flags).status.code(), Some(1));

        let after = json(&status);
        assert!(after["error"].as_str().unwrap().contains(cause), "{}: {after}", release.name);
        assert_eq!((&after["last_run_success"], &after["last"]), (&json!(false), &before["last"]));
        let text = fs::read_to_string(host.path(&format!("var/lib/metrics/{metrics}.prom"))).unwrap();
        let failed = format!("{metrics}_last_run_success{{cluster=\"etcd\",member={}}} 0\n", before["member"]);
        assert!(text.contains(&failed), "{text}");
    }
}

#[test]
fn encrypted_copies_are_found_and_unpacked() {
    for copies in etcd_releases::written("srv/copies").unwrap() {
        let release = copies.ancestors().nth(3).unwrap();
        let taken = json(&release.join("files/var/lib/etcd-backup/status.json"))["last"].take();
        let listed = call("etcd_storage", &json!({ "state": "listed", "cluster": "etcd", "dirs": [copies] }));
        let copy = &listed["etcd"]["snapshots"][0];
        assert_eq!(copy["revision"], taken["revision"], "{listed}");

        let directory = tempfile::tempdir().unwrap();
        let identity = fs::read_to_string(release.join("controller/identity")).unwrap();
        let options = json!({ "state": "unpacked", "src": copy["place"], "dest": directory.path().join("it.db"), "identity": identity });
        let unpacked = call("etcd_storage", &options);
        assert_eq!(unpacked["snapshot"]["sha256"], taken["sha256"], "{unpacked}");
    }
}

#[test]
fn adopted_inventories_are_accepted() {
    let inventories: Vec<PathBuf> =
        releases().iter().map(|release| release.controller.join("adopted.yml")).filter(|file| file.exists()).collect();
    assert!(!inventories.is_empty());
    for file in inventories {
        let group = etcd_config::file::parse(&fs::read_to_string(file).unwrap()).unwrap()["etcd"].take();
        let mut hosts = group["hosts"].as_object().unwrap().clone();
        for own in hosts.values_mut() {
            let mut all = group["vars"].as_object().unwrap().clone();
            all.extend(own.as_object().unwrap().clone());
            *own = all.into();
        }
        let (names, pki): (Vec<&String>, _) = (hosts.keys().collect(), tempfile::tempdir().unwrap());
        let options =
            json!({ "groups": { "etcd": names }, "hosts": hosts, "play_hosts": names, "pki_dir": pki.path() });
        let result = call("etcd_inventory", &options);
        assert_eq!(result["clusters"]["etcd"]["members"].as_array().map(Vec::len), Some(3), "{result}");
    }
}

#[test]
fn every_other_file_loads() {
    for file in releases().iter().flat_map(|release| files(&release.files)) {
        match file.file_name().unwrap().to_str().unwrap() {
            "etcd.conf" => drop(etcd_config::file::parse(&fs::read_to_string(&file).unwrap()).unwrap()),
            "member.json" => drop(etcd_host::own::read(&file).unwrap().unwrap()),
            "defrag.json" => {
                let options = json(&file).as_object().unwrap().clone();
                read_arguments(&etcd_modules::EtcdMaintenance::SPEC, options).0.unwrap();
            }
            "backup-credentials.json" => assert_eq!(etcd_stores::Credentials::read(&file).unwrap().len(), 1),
            "recorder.json" => assert!(serde_json::from_value::<RecorderStatus>(json(&file)).unwrap().is_recording),
            _ if file.parent().unwrap().ends_with("recording") => {}
            "backup.json" | "status.json" | "drill.json" => {}
            name if name.starts_with("etcd-etcd-") => {}
            // Its reader is private, and so is the test: crates/plan/etcd-planner/src/common/restore_record.rs.
            "restore.json" => {}
            // So are those of etcd-autopilot/src/member.rs and etcd-operations/src/service/takeover/saved.rs.
            "metrics.json" | "unfinished.json" => {}
            // And that of etcd-operations/src/service/reboot/record.rs.
            "quorum-etcd-reboot.json" => {}
            // Caches, which a run replaces if it cannot read them.
            "users.json" | "perf.prom" => {}
            _ => panic!("no test reads {}", file.display()),
        }
    }
}
