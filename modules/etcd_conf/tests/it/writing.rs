//! Writing files and directories.

use super::{checked, me, names, options, preview, run, run_thrice};
use etcd_errors::ErrorKind;
use etcd_os::programs;
use serde_json::{Value, json};
use std::fs;
use std::os::unix::fs::{MetadataExt, PermissionsExt, symlink};
use std::path::{Path, PathBuf};

fn mode(path: &Path) -> u32 {
    fs::metadata(path).unwrap().mode() & 0o7777
}

pub(crate) fn set_mode(path: &Path, mode: u32) {
    fs::set_permissions(path, fs::Permissions::from_mode(mode)).unwrap();
}

#[test]
fn files_are_written_once_and_changes_are_reported() {
    let directory = tempfile::tempdir().unwrap();
    let etc = directory.path().join("etc");
    let outcome = run_thrice(&options(directory.path(), "secret\n"));
    assert_eq!(outcome.values["config"]["changed_keys"], json!(["name", "quota-backend-bytes", "log-level"]));
    assert_eq!(outcome.values["config"]["version"], json!("3.6.16"));
    assert_eq!(outcome.values["directories"][0]["changed"], json!(true));
    assert_eq!(outcome.values["files"][0]["changed"], json!(true));
    let text = fs::read_to_string(etc.join("etcd.conf")).unwrap();
    assert_eq!(
        text,
        "# Managed by quorum.etcd: the next run undoes what is changed here.\n\
         name: etcd-1\nquota-backend-bytes: 1000\nlog-level: info\n"
    );
    assert_eq!((mode(&etc), mode(&etc.join("etcd.conf")), mode(&etc.join("etcd.pass"))), (0o750, 0o640, 0o640));
    assert_eq!(names(&etc), ["etcd.conf", "etcd.pass"]);
    assert!(!format!("{outcome:?}").contains("secret\\n"), "{outcome:?}");
}

#[test]
fn a_preview_names_files_and_keys_and_takes_the_token_from_the_file() {
    let directory = tempfile::tempdir().unwrap();
    let mut options = options(directory.path(), "secret");
    options["config"]["initial-cluster-token"] = json!("app-1");
    run(options.clone()).unwrap();
    for unset in [json!(""), Value::Null] {
        options["config"]["initial-cluster-token"] = unset;
        assert_eq!(preview(&options), Some(vec![]));
    }
    options["config"]["log-level"] = json!("debug");
    options["files"][0]["content"] = json!("other");
    let path = |name: &str| directory.path().join("etc").join(name).display().to_string();
    assert_eq!(preview(&options).unwrap(), [path("etcd.pass"), format!("{} (log-level)", path("etcd.conf"))]);
    options["config"]["log-levle"] = json!("debug");
    assert_eq!(preview(&options), None, "only the module says what is wrong");
}

#[test]
fn the_executable_is_written_again_if_a_byte_differs() {
    let directory = tempfile::tempdir().unwrap();
    let mut options = options(directory.path(), "");
    options["files"][0]["content"] = Value::Null;
    options["files"][0]["executable"] = json!(true);
    run_thrice(&options);
    let path = directory.path().join("etc/etcd.pass");
    let own = fs::read("/proc/self/exe").unwrap();
    assert!(fs::read(&path).unwrap() == own);
    let mut other = own.clone();
    *other.last_mut().unwrap() ^= 1;
    fs::write(&path, other).unwrap();
    assert_eq!(preview(&options), Some(vec![path.display().to_string()]));
    run_thrice(&options);
    assert!(fs::read(&path).unwrap() == own);
}

#[test]
fn the_executable_is_named_by_its_full_path() {
    let directory = tempfile::tempdir().unwrap();
    for (binary, wanted) in [("sh", programs::find("sh").unwrap()), ("no-such-etcd", "/usr/bin/no-such-etcd".into())] {
        let mut options = options(directory.path(), "ExecStart=@etcd_binary@ --version");
        options["etcd_binary"] = json!(binary);
        run(options).unwrap();
        let text = fs::read_to_string(directory.path().join("etc/etcd.pass")).unwrap();
        assert_eq!(text, format!("ExecStart={} --version", wanted.display()));
    }
}

#[test]
fn a_changed_key_is_reported_and_other_files_are_not_changed() {
    let directory = tempfile::tempdir().unwrap();
    let mut options = options(directory.path(), "secret");
    run(options.clone()).unwrap();
    let pass = directory.path().join("etc/etcd.pass");
    let before = fs::metadata(&pass).unwrap().ino();
    options["config"] =
        json!({ "log-level": "debug", "name": "etcd-1", "quota-backend-bytes": 1000, "initial-cluster-state": "new" });
    let outcome = run_thrice(&options);
    assert_eq!(outcome.values["config"]["changed_keys"], json!(["initial-cluster-state", "log-level"]));
    assert_eq!(outcome.values["config"]["restart_keys"], json!(["log-level"]));
    assert_eq!(outcome.values["files"][0]["changed"], json!(false));
    assert_eq!(outcome.diff.len(), 1);
    assert!(outcome.diff[0].before.contains("log-level: info") && outcome.diff[0].after.contains("log-level: debug"));
    assert_eq!(fs::metadata(&pass).unwrap().ino(), before);
}

#[test]
fn a_warning_names_the_keys_that_need_a_restart() {
    let directory = tempfile::tempdir().unwrap();
    let mut options = options(directory.path(), "secret");
    options["restarts_follow"] = false.into();
    // No member can run with a configuration that did not exist.
    assert_eq!(run(options.clone()).unwrap().warnings, Vec::<String>::new());
    options["config"] = json!({ "log-level": "debug", "name": "etcd-1", "quota-backend-bytes": 1000 });
    let mut quiet = options.clone();
    quiet["restarts_follow"] = true.into();
    quiet["_ansible_check_mode"] = true.into();
    assert_eq!(run(quiet).unwrap().warnings, Vec::<String>::new());
    let said = run(options.clone()).unwrap().warnings;
    assert!(said.len() == 1 && said[0].ends_with("applies these keys only after a restart: log-level"), "{said:?}");
    assert_eq!(run(options).unwrap().warnings, Vec::<String>::new());
}

#[test]
fn order_and_types_of_the_options_do_not_matter() {
    let directory = tempfile::tempdir().unwrap();
    let mut options = options(directory.path(), "x");
    run(options.clone()).unwrap();
    options["config"] = json!({ "log-level": "info", "wal-dir": null, "quota-backend-bytes": 1000, "name": "etcd-1" });
    assert!(!run(options).unwrap().changed);
}

#[test]
fn a_wrong_mode_is_corrected_without_writing_the_file() {
    let directory = tempfile::tempdir().unwrap();
    let options = options(directory.path(), "secret");
    run(options.clone()).unwrap();
    let pass = directory.path().join("etc/etcd.pass");
    let before = fs::metadata(&pass).unwrap().ino();
    set_mode(&pass, 0o604);
    set_mode(&directory.path().join("etc"), 0o700);
    let outcome = run_thrice(&options);
    assert_eq!((mode(&pass), mode(&directory.path().join("etc"))), (0o640, 0o750));
    assert_eq!(fs::metadata(&pass).unwrap().ino(), before);
    let shown = &outcome.diff[1];
    assert!(shown.before.ends_with("mode: 0604\n") && shown.after.ends_with("mode: 0640\n"), "{shown:?}");
    assert_eq!(outcome.values["config"]["changed"], json!(false));
}

#[test]
fn the_diff_of_a_sensitive_file_hides_its_content() {
    let directory = tempfile::tempdir().unwrap();
    run(options(directory.path(), "old-secret")).unwrap();
    let outcome = run_thrice(&options(directory.path(), "new-secret"));
    assert!(outcome.changed && outcome.diff.len() == 1);
    assert_ne!(outcome.diff[0].before, outcome.diff[0].after);
    assert!(!format!("{outcome:?}").contains("secret\""), "{outcome:?}");
}

#[test]
fn changed_files_have_a_backup_unless_they_are_sensitive() {
    let directory = tempfile::tempdir().unwrap();
    let mut options = options(directory.path(), "old");
    options["backup"] = json!(true);
    run(options.clone()).unwrap();
    options["files"][0]["content"] = json!("new");
    options["config"]["log-level"] = json!("debug");
    let outcome = run_thrice(&options);
    let backup = PathBuf::from(outcome.values["config"]["backup"].as_str().unwrap());
    assert!(fs::read_to_string(&backup).unwrap().contains("log-level: info"));
    assert_eq!(mode(&backup), 0o640);
    assert_eq!(names(&directory.path().join("etc")).len(), 3);
    assert_eq!(outcome.values["files"][0].get("backup"), None);
}

#[test]
fn missing_parent_directories_are_created() {
    let directory = tempfile::tempdir().unwrap();
    let (owner, group) = me();
    let path = directory.path().join("a/b/c");
    let options = json!({ "directories": [{ "path": path, "mode": "0700", "owner": owner, "group": group }] });
    let outcome = run_thrice(&options);
    assert_eq!(outcome.values["directories"].as_array().unwrap().len(), 3);
    assert_eq!((mode(&directory.path().join("a")), mode(&path)), (0o755, 0o700));
}

#[test]
fn check_mode_accepts_a_missing_user_or_directory_with_a_warning() {
    let directory = tempfile::tempdir().unwrap();
    let mut options = checked(options(directory.path(), "x"));
    options["directories"] = json!([]);
    options["group"] = json!("no-such-group");
    let outcome = run(options).unwrap();
    assert!(outcome.changed);
    assert_eq!(outcome.warnings.len(), 3, "{:?}", outcome.warnings);
    assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 0);
}

#[test]
fn links_to_directories_are_followed_and_links_to_files_are_refused() {
    let directory = tempfile::tempdir().unwrap();
    let path = |name: &str| directory.path().join(name);
    fs::create_dir(path("big-disk")).unwrap();
    symlink(path("big-disk"), path("etc")).unwrap();
    run_thrice(&options(directory.path(), "x"));
    assert_eq!(mode(&path("big-disk")), 0o750);
    assert!(path("etc").is_symlink());

    fs::remove_file(path("etc/etcd.conf")).unwrap();
    fs::write(path("elsewhere"), "precious").unwrap();
    symlink(path("elsewhere"), path("etc/etcd.conf")).unwrap();
    let failure = run(options(directory.path(), "y")).unwrap_err();
    let wanted = format!(
        "nothing was written: {} must be a file, but is a symbolic link to {}: remove it, or use another path",
        path("etc/etcd.conf").display(),
        path("elsewhere").display()
    );
    assert_eq!((failure.msg, failure.kind), (wanted, ErrorKind::Io));
    assert_eq!(fs::read_to_string(path("elsewhere")).unwrap(), "precious");
    assert_eq!(fs::read_to_string(path("etc/etcd.pass")).unwrap(), "x");
}

#[test]
fn files_and_directories_of_the_wrong_type_are_reported() {
    let directory = tempfile::tempdir().unwrap();
    fs::write(directory.path().join("etc"), "").unwrap();
    let failure = run(options(directory.path(), "x")).unwrap_err().msg;
    assert!(failure.contains("etc must be a directory, but is a file: move it away"), "{failure}");
    fs::remove_file(directory.path().join("etc")).unwrap();
    fs::create_dir_all(directory.path().join("etc/etcd.conf")).unwrap();
    let failure = run(options(directory.path(), "x")).unwrap_err().msg;
    assert!(failure.ends_with("etc/etcd.conf must be a file, but is a directory"), "{failure}");
}

#[test]
fn the_same_path_twice_is_refused() {
    let directory = tempfile::tempdir().unwrap();
    let mut options = options(directory.path(), "x");
    options["files"][0]["path"] = options["config_file"].clone();
    let failure = run(options).unwrap_err().msg;
    assert!(failure.ends_with("etc/etcd.conf is listed twice"), "{failure}");
}

#[test]
fn only_temporary_files_of_interrupted_runs_are_deleted() {
    let directory = tempfile::tempdir().unwrap();
    let options = options(directory.path(), "x");
    run(options.clone()).unwrap();
    let etc = directory.path().join("etc");
    fs::write(etc.join(".etcd.pass.quorum-abcdef.tmp"), "half a sec").unwrap();
    // A running run locks its temporary files.
    let ours = ".etcd.pass.quorum-k3Fx9a.tmp";
    let held = fs::File::create(etc.join(ours)).unwrap();
    held.lock().unwrap();
    fs::write(etc.join(".other"), "").unwrap();
    let outcome = run_thrice(&options);
    assert!(outcome.changed);
    assert_eq!(names(&etc), [ours, ".other", "etcd.conf", "etcd.pass"]);
}
