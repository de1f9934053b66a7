//! Copies in real object stores, and packed ones, as rclone, age and zstd see them.

use super::{Site, wait};
use etcd_errors::Failure;
use etcd_facts::Outcome;
use etcd_testbed::{Options, Store, Version, free_port, wait_for};
use etcd_trial::chance::Chance;
use serde_json::{Value, json};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Instant;
use test_case::test_case;

pub(super) fn shell(script: &str, arguments: &[&Path]) -> String {
    let output =
        Command::new("bash").args(["-o", "pipefail", "-ec", script, "shell"]).args(arguments).output().unwrap();
    assert!(output.status.success(), "{script}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap().trim().to_owned()
}

pub(super) fn keys(secret: &str) -> Value {
    json!([{ "access_key_id": Store::KEY_ID, "secret_access_key": secret }])
}

/// A member, a store, and a key of age.
pub(super) struct Offsite {
    pub(super) site: Site,
    pub(super) store: Store,
    pub(super) recipient: String,
}

impl Offsite {
    pub(super) fn start(kind: &str, megabytes: u64, tls: bool) -> Self {
        let site = Site::start(Version::V3_6, 1, Options::tls());
        etcd_trial::filled::bulk(&site.cluster, megabytes * 1_000_000, &mut Chance::new(1)).unwrap();
        let recipient = shell(r#"age-keygen -o "$1"; age-keygen -y "$1""#, &[&site.disk(0).join("identity")]);
        Self { store: Store::start(kind, tls.then(|| site.cluster.pki().server())), site, recipient }
    }

    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.site.disk(0).join(name)
    }

    pub(super) fn destination(&self, more: &Value) -> Value {
        let mut destination = json!({ "path": "s3://backups/site/etcd", "endpoint": self.store.endpoint(), "region": "home", "recipients": [self.recipient] });
        destination.as_object_mut().unwrap().extend(more.as_object().cloned().unwrap());
        destination
    }

    /// The next run takes a backup with these.
    pub(super) fn configure(&self, copy_to: &[Value], keys: &Value) {
        fs::write(self.path("keys.json"), keys.to_string()).unwrap();
        self.site.configure(0, &json!({ "copy_to": copy_to, "credentials_file": self.path("keys.json"), "window": 1 }));
        self.site.cluster.etcdctl(&["del", "--prefix", "/quorum.etcd/"]);
    }

    /// Temporary keys of MinIO with this statement as their policy.
    pub(super) fn limited_keys(&self, statement: &Value) -> Value {
        let policy = json!({ "Version": "2012-10-17", "Statement": [statement] });
        let script = format!(
            "curl --silent --fail --noproxy '*' --aws-sigv4 aws:amz:home:sts --user {}:{} {}/ --data 'Action=AssumeRole&Version=2011-06-15' --data-urlencode 'Policy={policy}'",
            Store::KEY_ID,
            Store::SECRET,
            self.store.endpoint()
        );
        let answer = shell(&script, &[]);
        let element = |name: &str| answer.split_once(&format!("<{name}>")).unwrap().1.split_once('<').unwrap().0;
        json!([{ "access_key_id": element("AccessKeyId"), "secret_access_key": element("SecretAccessKey"), "session_token": element("SessionToken") }])
    }

    pub(super) fn objects(&self) -> Vec<String> {
        self.store
            .rclone(&["lsf", "--recursive", "--files-only", "store:backups/site/etcd"])
            .lines()
            .map(str::to_owned)
            .collect()
    }

    /// Unpacks a file without the collection. Returns the verified snapshot.
    fn by_hand(&self, packed: &Path) -> etcd_database::VerifiedFile {
        shell(r#"age -d -i "$1" <"$2" | zstd -d >"$3""#, &[&self.path("identity"), packed, &self.path("plain.db")]);
        etcd_database::verify(&self.path("plain.db"), false).unwrap()
    }

    fn download(&self, name: &str) -> PathBuf {
        self.store.rclone(&[
            "copyto",
            "--ignore-times",
            &format!("store:backups/site/etcd/{name}"),
            self.path("object").to_str().unwrap(),
        ]);
        self.path("object")
    }

    pub(super) fn storage(&self, state: &str, src: &str) -> Result<Outcome, Failure> {
        self.storage_with(state, src, &json!({}))
    }

    /// Like [`Self::storage`], with these settings of the destination.
    pub(super) fn storage_with(&self, state: &str, src: &str, more: &Value) -> Result<Outcome, Failure> {
        let options = json!({
            "src": src, "dest": self.path("unpacked.db"), "cluster": "main", "dirs": [], "copy_to": [self.destination(more)],
            "credentials": keys(Store::SECRET), "identity": fs::read_to_string(self.path("identity")).unwrap(),
            "max_size": 1 << 30, "without_hash": false, "timeout": 60, "damaged": [],
        });
        if state == "buckets_listed" {
            let listed = serde_json::from_value::<etcd_sources::Search>(options).unwrap().in_buckets()?;
            return Ok(Outcome::of(false, json!({ "etcd": listed.values })).untyped());
        }
        let saved = serde_json::from_value::<etcd_sources::SourceRequest>(options).unwrap().save()?;
        let outcome = Outcome::of(!saved.is_unchanged, json!({ "snapshot": saved })).untyped();
        Ok(Outcome { warnings: saved.warnings, ..outcome })
    }

    /// Puts empty objects there with the names of a cluster's snapshots, one for each hour before 2020.
    pub(super) fn seed(&self, cluster: &str, hours: i64) {
        let directory = tempfile::tempdir().unwrap();
        for hour in 1..=hours {
            let time = jiff::Timestamp::from_second(1_577_836_800 - hour * 3600).unwrap();
            fs::write(
                directory.path().join(format!("etcd-{cluster}-{}-1.db.zst.age", time.strftime("%Y%m%dT%H%M%SZ"))),
                "",
            )
            .unwrap();
        }
        self.store.rclone(&[
            "copy",
            "--transfers=16",
            "--no-check-dest",
            "--s3-no-head",
            directory.path().to_str().unwrap(),
            "store:backups/site/etcd",
        ]);
    }

    /// The cluster's name and ID in those of its snapshots.
    pub(super) fn label(&self) -> String {
        format!("main-{:0>16}", self.site.status(0)["last"]["cluster_id"].as_str().unwrap())[..13].to_owned()
    }
}

#[test_case("garage")]
#[test_case("minio")]
fn standard_tools_and_ours_unpack_an_upload_and_damage_is_noticed_with_s3(kind: &str) {
    let offsite = Offsite::start(kind, 20, false);
    let mount = json!({ "path": offsite.path("nas"), "anywhere": true, "recipients": offsite.recipient });
    offsite.configure(&[offsite.destination(&json!({})), mount], &keys(Store::SECRET));
    offsite.site.run(0, &[]).ok();
    let last = offsite.site.status(0)["last"].take();
    let (address, name) = (last["copies"][0].as_str().unwrap(), &offsite.objects()[0]);
    assert_eq!(address, format!("s3://backups/site/etcd/{name}"));
    assert!(fs::metadata(offsite.download(name)).unwrap().len() > 16 << 20, "it has several parts");
    assert_eq!(last["sha256"], offsite.by_hand(&offsite.download(name)).sha256);
    assert_eq!(last["sha256"], offsite.by_hand(Path::new(last["copies"][1].as_str().unwrap())).sha256);
    assert_eq!(last["sha256"], offsite.storage("unpacked", address).unwrap().values["snapshot"]["sha256"]);

    shell(
        r#"gzip --fast <"$1" >"$1.gz"; truncate --size -1000 "$2""#,
        &[&offsite.path("plain.db"), &offsite.path("object")],
    );
    assert!(!offsite.storage("unpacked", offsite.path("plain.db.gz").to_str().unwrap()).unwrap().changed);
    offsite.store.rclone(&["copyto", offsite.path("object").to_str().unwrap(), &address.replace("s3://", "store:")]);
    assert!(offsite.storage("unpacked", address).unwrap_err().msg.contains("truncated or damaged"));
    assert!(offsite.storage("unpacked", &format!("{address}x")).unwrap_err().msg.contains("NoSuchKey"));
    assert!(offsite.storage("unpacked", "s3://other/x.db").unwrap_err().msg.contains("no destination in the bucket"));
}

#[test_case("garage")]
#[test_case("minio")]
fn tiers_apply_to_all_pages_of_a_listing_and_only_to_the_cluster_with_s3(kind: &str) {
    let offsite = Offsite::start(kind, 0, false);
    let destination = offsite.destination(&json!({ "keep": 1, "keep_daily": 3, "keep_monthly": 3 }));
    offsite.configure(std::slice::from_ref(&destination), &keys(Store::SECRET));
    offsite.site.run(0, &[]).ok();
    offsite.seed(&offsite.label(), 1100);
    offsite.seed("main-00000000", 2);
    offsite.seed("other-00000000", 2);
    assert_eq!(
        offsite.storage("buckets_listed", "").unwrap().values["etcd"]["snapshots"].as_array().unwrap().len(),
        1103
    );
    offsite.configure(&[destination], &keys(Store::SECRET));
    offsite.site.run(0, &[]).ok();
    let (own, others): (Vec<String>, Vec<String>) =
        offsite.objects().into_iter().partition(|name| name.contains(&offsite.label()));
    let old: Vec<&str> = own.iter().filter(|name| name.contains("-2019")).map(|name| &name[19..30]).collect();
    // Both backups of this test are of one day, except around midnight.
    assert_eq!(
        (old.first(), old.last(), own.len(), others.len()),
        (Some(&"20191130T23"), Some(&"20191231T23"), 4, 4),
        "{own:?}"
    );
    assert!(offsite.site.status(0)["last"]["copies"][0].as_str().unwrap().ends_with(&own[3]));
}

#[test_case("garage")]
#[test_case("minio")]
fn a_destination_that_fails_is_named_and_spares_the_others_with_s3(kind: &str) {
    let offsite = Offsite::start(kind, 0, false);
    let (down, mount) =
        (format!("http://127.0.0.1:{}", free_port()), json!({ "path": offsite.path("nas"), "anywhere": true }));
    let wrong = Store::SECRET.replace('0', "1");
    for (more, keys, cause) in [
        (json!({}), keys(&wrong), "check etcd_backup_credentials"),
        (json!({}), json!([]), "set etcd_backup_credentials"),
        (json!({ "endpoint": down }), keys(Store::SECRET), "Connection refused"),
        (json!({ "recipients": offsite.recipient[..61] }), keys(Store::SECRET), "is no public key of age"),
        (json!({ "path": "s3://missing" }), keys(Store::SECRET), "create the bucket"),
    ] {
        let destination = offsite.destination(&more);
        offsite.configure(&[destination.clone(), mount.clone()], &keys);
        let done = offsite.site.run(0, &[]);
        let said = done.failed();
        assert!(
            said.contains(cause) && said.contains("was saved, but not copied") && said.contains("it was copied to"),
            "{said}"
        );
        assert!(![&wrong, Store::SECRET, Store::KEY_ID].iter().any(|secret| said.contains(*secret)), "{said}");
        let metrics = fs::read_to_string(offsite.path("etcd_backup.prom")).unwrap();
        let metric = |place: &Value| {
            format!("etcd_backup_copy_last_run_success{{cluster=\"main\",member=\"etcd-1\",destination={place}}}")
        };
        assert!(
            metrics.contains(&(metric(&destination["path"]) + " 0"))
                && metrics.contains(&(metric(&mount["path"]) + " 1")),
            "{metrics}"
        );
        assert!(offsite.site.metric(0, "last_run_success") == 0.0 && !offsite.site.snapshots(0).is_empty());
    }
    assert!(offsite.objects().is_empty());
}

#[test]
fn a_new_destination_gets_a_backup_within_the_window_of_the_last_one() {
    let site = Site::start(Version::Debian, 1, Options::tls());
    site.configure(0, &json!({ "window": 3600 }));
    site.run(0, &[]).ok();
    site.configure(0, &json!({ "window": 3600, "copy_to": [{ "path": site.disk(0).join("nas"), "anywhere": true }] }));
    for is_skipped in [false, true] {
        let done = site.run(0, &[]);
        assert_eq!(done.ok().starts_with("not this member's turn"), is_skipped, "{}", done.out);
        assert!(Path::new(site.status(0)["last"]["copies"][0].as_str().unwrap()).is_file());
    }
}

#[test]
fn a_store_with_its_own_ca_and_encryption_with_s3() {
    let offsite = Offsite::start("minio", 0, true);
    offsite.configure(&[offsite.destination(&json!({}))], &keys(Store::SECRET));
    assert!(offsite.site.run(0, &[]).failed().contains("set ca in its destination"));
    let ca = fs::read_to_string(offsite.site.cluster.pki().ca_cert()).unwrap();
    offsite.configure(&[offsite.destination(&json!({ "ca": ca, "kms_key_id": "unknown" }))], &keys(Store::SECRET));
    offsite.site.run(0, &[]).failed();
    for more in [
        json!({ "ca": ca, "kms_key_id": "test" }),
        json!({ "ca": ca, "server_side_encryption": "AES256", "checksum": true }),
    ] {
        offsite.configure(&[offsite.destination(&more)], &keys(Store::SECRET));
        offsite.site.run(0, &[]).ok();
    }
    assert_eq!(offsite.objects().len(), 2);
}

/// MinIO answers requests that are meant for a proxy too.
#[test]
fn a_proxy_the_bucket_in_the_host_name_and_keys_that_may_not_delete_with_s3() {
    let offsite = Offsite::start("minio", 0, false);
    let keys = offsite.limited_keys(
        &json!({ "Effect": "Allow", "Action": ["s3:PutObject", "s3:ListBucket"], "Resource": ["arn:aws:s3:::*"] }),
    );
    let destination = offsite.destination(&json!({ "endpoint": "http://store.invalid", "path_style": false, "proxy": offsite.store.endpoint(), "keep": 1 }));
    for warns in [false, true] {
        offsite.configure(std::slice::from_ref(&destination), &keys);
        assert_eq!(offsite.site.run(0, &[]).ok().contains("if the store forbids that"), warns);
    }
    assert_eq!(offsite.objects().len(), 2);
}

#[test_case("garage")]
#[test_case("minio")]
fn killed_uploads_leave_no_object_that_looks_whole_with_s3(kind: &str) {
    let offsite = Offsite::start(kind, 10, false);
    let destination = offsite.destination(&json!({ "keep": 100 }));
    // Starts a run, and returns once it has saved the snapshot.
    let start = || {
        offsite.configure(std::slice::from_ref(&destination), &keys(Store::SECRET));
        let _ = fs::remove_dir_all(offsite.site.dir(0));
        let child = offsite.site.spawn(0);
        wait_for("the snapshot", || {
            fs::read_dir(offsite.site.dir(0))
                .into_iter()
                .flatten()
                .any(|entry| entry.unwrap().path().extension().unwrap() == "db")
        });
        child
    };
    let (child, begun) = (start(), Instant::now());
    wait(child).ok();
    let (mut span, mut killed, mut chance) = (begun.elapsed(), 0, Chance::new(30));
    while killed < 30 {
        let mut child = start();
        std::thread::sleep(span * u32::try_from(chance.number() % 100).unwrap() / 100);
        child.kill().unwrap();
        if wait(child).code.is_none() { killed += 1 } else { span = span * 9 / 10 }
    }
    for name in offsite.objects() {
        offsite.by_hand(&offsite.download(&name));
    }
}
