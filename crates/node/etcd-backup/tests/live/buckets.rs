//! Stores that are busy, keep versions, have foreign objects, or are replaced by others.

use super::stores::{Offsite, keys, shell};
use super::{Site, snapshots};
use etcd_backup_program::{Config, DesiredCopies};
use etcd_testbed::{CertFiles, Options, Store, Version};
use serde_json::{Value, json};
use std::fs;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;
use std::time::Duration;
use test_case::test_case;

/// Sends a request that rclone does not, with the keys of the store.
pub(super) fn request(store: &Store, method: &str, path: &str, body: &str, header: &str) {
    let script = r#"curl --silent --show-error --fail-with-body --noproxy '*' --aws-sigv4 aws:amz:home:s3 --user "$1" --path-as-is \
        --request "$2" "$3" --data-binary "$4" --header "$5" --header "x-amz-content-sha256: $(printf %s "$4" | sha256sum | cut -c-64)" \
        --header "Content-MD5: $(printf %s "$4" | openssl md5 -binary | base64)" >&2"#;
    let (user, url) = (format!("{}:{}", Store::KEY_ID, Store::SECRET), format!("{}/{path}", store.endpoint()));
    shell(script, &[user.as_ref(), method.as_ref(), url.as_ref(), body.as_ref(), header.as_ref()]);
}

/// Forwards to the store, once it has answered as many requests with 503 as the counter says. Returns its URL.
fn busy_gateway(store: &Store, refusals: Arc<AtomicUsize>) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let (url, behind) = (format!("http://{}", listener.local_addr().unwrap()), store.endpoint().replace("http://", ""));
    thread::spawn(move || {
        for mut client in listener.incoming().map(Result::unwrap) {
            if refusals.fetch_update(Ordering::SeqCst, Ordering::SeqCst, |left| left.checked_sub(1)).is_ok() {
                slow_down(&client);
                continue;
            }
            let mut server = TcpStream::connect(&behind).unwrap();
            let (mut from, mut to) = (client.try_clone().unwrap(), server.try_clone().unwrap());
            thread::spawn(move || io::copy(&mut from, &mut to).and_then(|_| to.shutdown(Shutdown::Both)));
            thread::spawn(move || io::copy(&mut server, &mut client));
        }
    });
    url
}

fn slow_down(mut client: &TcpStream) {
    let mut reader = BufReader::new(client);
    let head: Vec<String> = reader.by_ref().lines().map(Result::unwrap).take_while(|line| !line.is_empty()).collect();
    let length = head.iter().find_map(|line| line.strip_prefix("content-length: ")?.parse().ok());
    io::copy(&mut reader.take(length.unwrap_or(0)), &mut io::sink()).unwrap();
    let body = "<Error><Code>SlowDown</Code></Error>";
    write!(client, "HTTP/1.1 503 Slow Down\r\nConnection: close\r\nContent-Length: {}\r\n\r\n{body}", body.len())
        .unwrap();
}

fn last_copy(site: &Site) -> String {
    site.status(0)["last"]["copies"][0].as_str().unwrap().to_owned()
}

fn listed(offsite: &Offsite, more: &Value) -> Vec<Value> {
    let index = offsite.storage_with("buckets_listed", "", more).unwrap().values["etcd"].take();
    assert_eq!(index["problems"], json!([]));
    index["snapshots"].as_array().unwrap().iter().map(|snapshot| snapshot["place"].clone()).collect()
}

/// MinIO takes no such keys.
#[test]
fn a_busy_store_is_waited_for_and_foreign_keys_are_ignored_with_s3() {
    let offsite = Offsite::start("garage", 0, false);
    for key in ["/x", "a%01b", "a%26b%20c", "below/x"] {
        request(&offsite.store, "PUT", &format!("backups/site/etcd/{key}"), "foreign", "Accept: */*");
    }
    let refusals = Arc::new(AtomicUsize::new(6));
    let gateway = json!({ "endpoint": busy_gateway(&offsite.store, refusals.clone()) });
    offsite.configure(&[offsite.destination(&gateway)], &keys(Store::SECRET));
    assert!(!offsite.site.run(0, &[]).ok().contains("keeps versions"));
    assert_eq!(refusals.swap(6, Ordering::SeqCst), 0);
    assert_eq!(listed(&offsite, &gateway), [last_copy(&offsite.site)]);
    assert_eq!(refusals.swap(6, Ordering::SeqCst), 0);
    offsite.storage_with("unpacked", &last_copy(&offsite.site), &gateway).unwrap();
    assert_eq!(refusals.swap(usize::MAX, Ordering::SeqCst), 0);

    let desired =
        DesiredCopies::read(&[offsite.destination(&gateway)], &keys(Store::SECRET).to_string(), Duration::from_secs(3));
    let failure = desired.unwrap().predict(None).unwrap_err();
    assert!(failure.msg.contains("503") && failure.msg.contains("increase etcd_backup_timeout"), "{failure}");
}

#[test]
fn a_locked_bucket_is_named_and_gives_back_what_was_deleted_or_overwritten_with_s3() {
    let offsite = Offsite::start("minio", 0, false);
    let store = &offsite.store;
    request(store, "PUT", "locked", "", "x-amz-bucket-object-lock-enabled: true");
    let lock = "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention>\
        <Mode>COMPLIANCE</Mode><Days>1</Days></DefaultRetention></Rule></ObjectLockConfiguration>";
    request(store, "PUT", "locked?object-lock=", lock, "Accept: */*");
    let locked = json!({ "path": "s3://locked/site=1", "checksum": true, "keep": 1 });
    offsite.configure(&[offsite.destination(&locked)], &keys(Store::SECRET));
    assert!(offsite.site.run(0, &[]).ok().contains("keeps versions, so deleting old copies frees no space"));
    let first = offsite.site.status(0)["last"].take();

    let rule = "<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter></Filter><NoncurrentVersionExpiration>\
        <NoncurrentDays>30</NoncurrentDays></NoncurrentVersionExpiration></Rule></LifecycleConfiguration>";
    request(store, "PUT", "locked?lifecycle=", rule, "Accept: */*");
    offsite.configure(&[offsite.destination(&locked)], &keys(Store::SECRET));
    assert!(!offsite.site.run(0, &[]).ok().contains("keeps versions"));
    let second = offsite.site.status(0)["last"].take();
    assert_eq!(store.rclone(&["lsf", "store:locked/site=1"]).lines().count(), 1);

    // Retention has deleted the first.
    let key = last_copy(&offsite.site).replace("s3://", "").replace('=', "%3D");
    for method in ["PUT", "DELETE"] {
        request(store, method, &key, "", "Accept: */*");
        assert_eq!(listed(&offsite, &locked), [first["copies"][0].clone(), second["copies"][0].clone()]);
        for backup in [&first, &second] {
            let unpacked = offsite.storage_with("unpacked", backup["copies"][0].as_str().unwrap(), &locked).unwrap();
            assert_eq!(unpacked.values["snapshot"]["sha256"], backup["sha256"]);
            assert!(unpacked.warnings[0].contains("was deleted or overwritten"));
        }
    }
}

#[test]
fn a_store_whose_certificate_is_its_own_ca_with_s3() {
    let mut offsite = Offsite::start("garage", 0, false);
    let files = CertFiles { cert: offsite.path("store.crt"), key: offsite.path("store.key") };
    let script = r#"openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=store -addext subjectAltName=IP:127.0.0.1 -out "$1" -keyout "$2""#;
    shell(script, &[&files.cert, &files.key]);
    let ca = fs::read_to_string(&files.cert).unwrap();
    offsite.store = Store::start("minio", Some(files));
    let by_name = offsite.store.endpoint().replace("127.0.0.1", "localhost");
    offsite.configure(&[offsite.destination(&json!({ "ca": ca, "endpoint": by_name }))], &keys(Store::SECRET));
    assert!(offsite.site.run(0, &[]).failed().contains("subjectAltName"));
    offsite.configure(&[offsite.destination(&json!({ "ca": ca }))], &keys(Store::SECRET));
    offsite.site.run(0, &[]).ok();
    assert_eq!(offsite.objects().len(), 1);
}

#[test]
fn settings_that_do_not_work_replace_none_that_do_with_s3() {
    let offsite = Offsite::start("garage", 0, false);
    let (good, wrong) = (keys(Store::SECRET), keys(&Store::SECRET.replace('0', "1")));
    let (bucket, missing) = (offsite.destination(&json!({})), offsite.destination(&json!({ "path": "s3://missing" })));
    for (installed, copy_to, keys, is_refused) in [
        (&good, vec![bucket.clone()], &wrong, true),
        (&good, vec![missing.clone()], &good, true),
        (&good, vec![bucket.clone(), missing.clone()], &good, false),
        (&wrong, vec![missing], &good, false),
    ] {
        offsite.configure(std::slice::from_ref(&bucket), installed);
        let config = Config::read(&offsite.path("backup.json")).unwrap();
        let desired = DesiredCopies::read(&copy_to, &keys.to_string(), Duration::from_secs(60)).unwrap();
        assert_eq!(desired.check_against(&config).is_err(), is_refused, "{copy_to:?}");
        assert!(desired.predict(Some(&config)).unwrap_err().msg.contains("would not copy"));
    }
}

#[test]
fn keys_that_only_read_replace_none_that_write_with_s3() {
    let offsite = Offsite::start("garage", 0, false);
    let bucket = [offsite.destination(&json!({}))];
    offsite.configure(&bucket, &keys(Store::SECRET));
    let reader = json!([{ "access_key_id": "GKeeeeeeeeeeeeeeeeeeeeeeee", "secret_access_key": Store::SECRET }]);
    let desired = DesiredCopies::read(&bucket, &reader.to_string(), Duration::from_secs(60)).unwrap();
    let refusal = desired.check_against(&Config::read(&offsite.path("backup.json")).unwrap()).unwrap_err();
    assert!(refusal.msg.contains("cannot upload to"), "{refusal}");
    assert_eq!(offsite.objects().len(), 0);
}

#[test]
fn another_store_or_recipient_gets_a_copy_within_the_window_with_s3() {
    let mut offsite = Offsite::start("garage", 0, false);
    fs::write(offsite.path("keys.json"), keys(Store::SECRET).to_string()).unwrap();
    let other = shell("age-keygen | age-keygen -y", &[]);
    for (replaces_store, more, objects) in [
        (false, json!({}), 1),
        (true, json!({}), 1),
        (false, json!({ "keep": 9 }), 1),
        (false, json!({ "recipients": other }), 2),
    ] {
        if replaces_store {
            offsite.store = Store::start("minio", None);
        }
        let copy_to = [offsite.destination(&more)];
        offsite.site.configure(
            0,
            &json!({ "copy_to": copy_to, "credentials_file": offsite.path("keys.json"), "window": 3600 }),
        );
        offsite.site.run(0, &[]).ok();
        assert_eq!(offsite.objects().len(), objects, "{more}");
    }
}

#[test_case(true; "all run at once")]
#[test_case(false; "the leader does not run")]
fn followers_know_of_the_copy_in_a_new_destination(with_leader: bool) {
    let site = Site::start(Version::Debian, 3, Options::tls());
    site.configure_all(&json!({ "window": 3600 }));
    site.run_all(&[0, 1, 2]);
    let (leader, nas) = (site.cluster.leader(), site.disks.path().join("nas"));
    site.configure_all(&json!({ "window": 3600, "copy_to": [{ "path": nas, "anywhere": true }] }));
    let members: Vec<usize> = (0..3).filter(|member| with_leader || *member != leader).collect();
    for (member, done) in members.iter().zip(site.run_all(&members)) {
        assert!(done.ok().contains("; copied to "), "{}", done.out);
        let status = site.status(*member);
        assert_eq!(status["destinations"][0]["taken_at"], status["last"]["taken_at"]);
    }
    assert_eq!(snapshots(&nas).len(), 1);
}

#[test]
fn a_member_without_its_cluster_reports_what_the_destination_has() {
    let site = Site::start(Version::Debian, 1, Options::tls());
    site.configure(0, &json!({}));
    site.run(0, &[]).ok();
    let (nas, empty, snapshot) = (site.disk(0).join("nas"), site.disk(0).join("empty"), site.snapshots(0).remove(0));
    fs::create_dir(&nas).unwrap();
    fs::copy(&snapshot, nas.join(snapshot.file_name().unwrap())).unwrap();
    let copy_to = json!([{ "path": nas, "anywhere": true }, { "path": empty, "anywhere": true }]);
    site.configure(0, &json!({ "copy_to": copy_to, "endpoints": ["https://127.0.0.1:1"], "grace": 1 }));
    site.run(0, &[]).failed();
    let status = site.status(0);
    let arrived = [0, 1].map(|index| &status["destinations"][index]["taken_at"]);
    assert_eq!(arrived, [&status["last"]["taken_at"], &Value::Null]);
}
