//! Measures saving and verifying a large snapshot in comparison with etcdctl and sha256sum, by turns, on one member on this host. Or
//! creates a snapshot, for measurements of restores.

use anyhow::Result;
use clap::{Arg, ArgAction, Command, value_parser};
use etcd_testbed::{Cluster, Options, Store, Version};
use etcd_trial::chance::Chance;
use etcd_trial::cost::{Cost, measure, median, megabytes, ours_alone, ours_of, timed};
use etcd_trial::executable::{arguments, path, succeed};
use etcd_trial::filled::{bulk, pods, small};
use serde_json::json;
use std::fs;
use std::path::Path;

fn main() -> Result<()> {
    let number = |name: &'static str, default: &'static str| {
        Arg::new(name).long(name).value_parser(value_parser!(u64)).default_value(default)
    };
    let matches = Command::new("etcd-snapshot-bench")
        .about("Measures saving and verifying a large snapshot in comparison with etcdctl and sha256sum")
        .arg(number("megabytes", "1400").help("The size of all values; the database is 1.5 times as large"))
        .arg(number("runs", "5").help("The number of runs of each command"))
        .arg(Arg::new("sample").long("sample").num_args(1).requires("password").help("Only create this snapshot"))
        .arg(number("keys", "100000").help("The number of keys in that snapshot"))
        .arg(Arg::new("password").long("password").num_args(1).help("The password of its user root"))
        .arg(Arg::new("usage").long("usage").action(ArgAction::SetTrue).help("Only measure etcd_usage, with --keys"))
        .arg(
            Arg::new("reading")
                .long("reading")
                .action(ArgAction::SetTrue)
                .help("Only measure get and diff, with --keys"),
        )
        .arg(Arg::new("salvage").long("salvage").action(ArgAction::SetTrue).help("Only measure etcd_salvage"))
        .get_matches();
    let number = |name: &str| matches.get_one::<u64>(name).copied().unwrap_or_default();
    let text = |name: &str| matches.get_one::<String>(name);
    if let (Some(path), Some(password)) = (text("sample"), text("password")) {
        return sample(Path::new(path), number("keys"), password.clone().leak());
    }
    let runs = usize::try_from(number("runs"))?;

    let config = vec![
        ("quota-backend-bytes", (8_u64 << 30).to_string()),
        // Otherwise the log needs the same space again, on disk and in memory.
        ("snapshot-count", "100".to_owned()),
        ("experimental-snapshot-catchup-entries", "100".to_owned()),
    ];
    let cluster = Cluster::start(Version::V3_6, 1, Options { config, ..Options::default() });
    if matches.get_flag("usage") {
        return usage(&cluster, number("keys"), runs);
    }
    if matches.get_flag("reading") {
        return reading(&cluster, number("keys"), runs);
    }
    if matches.get_flag("salvage") {
        return salvage(&cluster, number("megabytes") * 1_000_000, runs);
    }
    bulk(&cluster, number("megabytes") * 1_000_000, &mut Chance::new(1))?;
    // Write all data to disk first, so that it does not affect the measurement.
    cluster.member(0).restart();
    nix::unistd::sync();

    let dir = cluster.directory();
    let (ours, theirs) = (dir.join("ours.db"), dir.join("theirs.db"));
    let saved = arguments(&cluster, None, &json!({ "path": ours }));
    let verified = json!({ "state": "verified", "path": ours });
    let (mut save, mut etcdctl, mut verify, mut sha256sum) = (Vec::new(), Vec::new(), Vec::new(), Vec::new());
    for _ in 0..runs {
        remove(&ours)?;
        save.push(ours_of(dir, "etcd_snapshot", &saved)?);
        remove(&theirs)?;
        let words = ["--endpoints", &cluster.endpoints()[0], "snapshot", "save"];
        etcdctl
            .push(measure(std::process::Command::new(Version::V3_6.executable("etcdctl")).args(words).arg(&theirs))?);
        remove(&theirs)?;
        verify.push(ours_of(dir, "etcd_snapshot", &verified)?);
        sha256sum.push(measure(std::process::Command::new("sha256sum").arg(&ours))?);
    }
    heading(&ours, runs)?;
    row("save", &save, "etcdctl snapshot save", &etcdctl);
    row("verify", &verify, "sha256sum", &sha256sum);
    remove(&ours)?;
    upload(&cluster, runs)
}

/// Finding what fills a snapshot, in comparison with verifying it.
fn usage(cluster: &Cluster, keys: u64, runs: usize) -> Result<()> {
    let (dir, path) = (cluster.directory(), cluster.directory().join("usage.db"));
    pods(cluster, keys, &mut Chance::new(1))?;
    succeed("etcd_snapshot", &arguments(cluster, None, &json!({ "path": path })))?;
    cluster.member(0).stop();
    let (mut usage, mut verify) = (Vec::new(), Vec::new());
    for _ in 0..runs {
        usage.push(ours_of(dir, "etcd_usage", &json!({ "path": path }))?);
        verify.push(ours_of(dir, "etcd_snapshot", &json!({ "state": "verified", "path": path }))?);
    }
    heading(&path, runs)?;
    row(&format!("what fills it, {keys} keys"), &usage, "our verification", &verify);
    Ok(())
}

/// `get` from a snapshot, in comparison with restoring and serving it; and `diff` of two, in comparison with verifying one.
fn reading(cluster: &Cluster, keys: u64, runs: usize) -> Result<()> {
    const KEY: &str = "/registry/namespaces/kube-system";
    let member = cluster.member(0);
    let [earlier, later] = ["earlier.db", "later.db"].map(|name| cluster.directory().join(name));
    for (count, seed, file) in [(keys, 1, &earlier), (keys / 1000, 2, &later)] {
        pods(cluster, count, &mut Chance::new(seed))?;
        succeed("etcd_snapshot", &arguments(cluster, None, &json!({ "path": file })))?;
    }

    let ours = |words: &[&str], files: &[&Path]| measure(std::process::Command::new(path()?).args(words).args(files));
    let mut restore = std::process::Command::new(Version::V3_6.executable("etcdutl"));
    restore
        .args(["snapshot", "restore"])
        .arg(&earlier)
        .arg("--data-dir")
        .arg(member.data_dir())
        .args(["--name", member.name()]);
    restore.args(["--initial-cluster", &member.initial_cluster(), "--initial-advertise-peer-urls", &member.peer_url()]);
    let (mut get, mut served, mut diff, mut verify) = (Vec::new(), Vec::new(), Vec::new(), Vec::new());
    for _ in 0..runs {
        member.kill();
        fs::remove_dir_all(member.data_dir())?;
        nix::unistd::sync();
        get.push(ours(&["get", KEY, "--from"], &[&earlier])?);
        diff.push(ours(&["diff"], &[&earlier, &later])?);
        verify.push(ours(&["verify"], &[&earlier])?);
        served.push(timed(|| {
            measure(&restore)?;
            member.start();
            Ok(cluster.etcdctl(&["get", KEY]))
        })?);
    }

    heading(&earlier, runs)?;
    row(&format!("get, of {keys} keys"), &get, "etcdutl snapshot restore, etcd and etcdctl get", &served);
    row("diff of two", &diff, "our verification of one", &verify);
    Ok(())
}

/// The salvage of a database that lacks the last seventh of all writes, in comparison with a restore of the result.
fn salvage(cluster: &Cluster, bytes: u64, runs: usize) -> Result<()> {
    let (dir, member) = (cluster.directory(), cluster.member(0));
    let (db, older) = (member.data_dir().join("member/snap/db"), dir.join("older.db"));
    bulk(cluster, bytes - bytes / 7, &mut Chance::new(1))?;
    member.stop();
    fs::copy(&db, &older)?;
    member.start();
    bulk(cluster, bytes / 7, &mut Chance::new(2))?;
    member.kill();
    fs::rename(older, db)?;
    // etcd purges it at some time. With it, the whole log would be replayed too, to confirm the result.
    remove(&member.data_dir().join("member/wal/0000000000000000-0000000000000000.wal"))?;
    nix::unistd::sync();

    let options =
        json!({ "data_dir": member.data_dir(), "dest": dir.join("out"), "binary": Version::V3_6.executable("etcd") });
    let result = succeed("etcd_salvage", &options)?;
    anyhow::ensure!(result["salvage"]["verdict"] == "complete", "the salvage is not complete: {result}");
    let snapshot = dir.join("salvaged.db");
    fs::rename(result["etcd"]["path"].as_str().unwrap_or_default(), &snapshot)?;

    let mut restore = std::process::Command::new(Version::V3_6.executable("etcdutl"));
    restore.args(["snapshot", "restore"]).arg(&snapshot).arg("--data-dir").arg(dir.join("restored"));
    let (mut ours, mut theirs) = (Vec::new(), Vec::new());
    for _ in 0..runs {
        ours.push(ours_alone(dir, "etcd_salvage", &options)?);
        fs::remove_dir_all(dir.join("out"))?;
        theirs.push(measure(&restore)?);
        fs::remove_dir_all(dir.join("restored"))?;
    }
    heading(&snapshot, runs)?;
    row(&format!("salvage with {} MB from the log", bytes / 7_000_000), &ours, "etcdutl snapshot restore", &theirs);
    Ok(())
}

/// A backup that is packed and uploaded to MinIO on this host, in comparison with the usual tools in turn.
fn upload(cluster: &Cluster, runs: usize) -> Result<()> {
    let (dir, store) = (cluster.directory(), Store::start("minio", None));
    let key = std::process::Command::new("sh").args(["-c", "age-keygen 2>/dev/null | age-keygen -y"]).output()?;
    let recipient = String::from_utf8(key.stdout)?.trim().to_owned();
    let config = json!({
        "cluster": "bench", "member": cluster.member(0).name(), "endpoints": cluster.endpoints(), "dir": dir.join("backups"), "status_dir": dir,
        "window": 1, "credentials_file": dir.join("keys.json"),
        "copy_to": [{ "path": "s3://backups", "endpoint": store.endpoint(), "region": "home", "recipients": [recipient] }],
    });
    fs::write(dir.join("backup.json"), config.to_string())?;
    fs::write(
        dir.join("keys.json"),
        json!([{ "access_key_id": Store::KEY_ID, "secret_access_key": Store::SECRET }]).to_string(),
    )?;
    let script = r#"set -e; cd "$1"; "$2" --endpoints "$3" snapshot save x.db; zstd -q x.db; age -r "$4" -o x.age x.db.zst; shift 4; "$@" copy x.age store:backups"#;
    let (rclone, mut tools) = (store.client(), std::process::Command::new("env"));
    tools.args(rclone.get_envs().map(|(name, value)| [name, value.unwrap_or_default()].join("=".as_ref())));
    tools.args(["sh", "-c", script, "tools"]).arg(dir.join("backups")).arg(Version::V3_6.executable("etcdctl"));
    tools.args([&cluster.endpoints()[0], &recipient]).arg(rclone.get_program()).args(rclone.get_args());
    let mut backup = std::process::Command::new(path()?);
    backup.args(["etcd-backup", "--config"]).arg(dir.join("backup.json"));
    let (mut ours, mut theirs) = (Vec::new(), Vec::new());
    for _ in 0..runs.min(3) {
        for (command, costs) in [(&backup, &mut ours), (&tools, &mut theirs)] {
            fs::create_dir_all(dir.join("backups"))?;
            costs.push(measure(command)?);
            fs::remove_dir_all(dir.join("backups"))?;
            store.rclone(&["delete", "store:backups"]);
            cluster.etcdctl(&["del", "--prefix", "/quorum.etcd/"]);
        }
    }
    row("save, verify, pack and upload", &ours, "etcdctl, zstd, age and rclone", &theirs);
    Ok(())
}

/// Creates a snapshot of a cluster with authentication.
fn sample(path: &Path, keys: u64, password: &'static str) -> Result<()> {
    let cluster = Cluster::start(Version::V3_6, 1, Options::auth(password));
    small(&cluster, Some(password), keys, &mut Chance::new(1))?;
    succeed("etcd_snapshot", &arguments(&cluster, Some(password), &json!({ "path": path })))?;
    Ok(())
}

fn remove(path: &Path) -> Result<()> {
    if path.exists() { Ok(fs::remove_file(path)?) } else { Ok(()) }
}

#[expect(clippy::print_stdout, reason = "a command line tool")]
fn heading(snapshot: &Path, runs: usize) -> Result<()> {
    let size = fs::metadata(snapshot)?.len();
    println!("A snapshot of {} MB (etcd 3.6, medians of {runs} runs by turns):\n", size / 1_000_000);
    println!("| | quorum.etcd | memory | beside | | times |");
    println!("| --- | --- | --- | --- | --- | --- |");
    Ok(())
}

#[expect(clippy::print_stdout, reason = "a command line tool")]
fn row(what: &str, ours: &[Cost], other: &str, theirs: &[Cost]) {
    let (our, their) = (median(ours), median(theirs));
    let megabytes = megabytes(ours);
    println!("| {what} | {our:.2} s | {megabytes:.1} MB | {other} | {their:.2} s | {:.2} |", our / their);
}
