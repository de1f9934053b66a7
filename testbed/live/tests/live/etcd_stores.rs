//! The one suite that each store passes, against the real server.

use etcd_stores::{
    CopyPacking, Credentials, Destination, Digest, ObjectContent, Objects, Store, StoreAccess, digest, layers,
};
use etcd_testbed::Store as Server;
use serde_json::{Value, json};
use std::io::{self, Read};
use std::process::Command;
use std::time::Duration;

const PLAIN: &CopyPacking = &CopyPacking { compresses: false, recipients: Vec::new() };

fn suite(destination: &Value) {
    suite_with(destination, &json!({ "access_key_id": Server::KEY_ID, "secret_access_key": Server::SECRET }));
}

fn suite_with(destination: &Value, login: &Value) {
    let keys = Credentials::parse(json!([login]).to_string().as_bytes()).unwrap();
    let (place, access) =
        (Destination::read(destination).unwrap().place, StoreAccess::new(&keys, Duration::from_secs(600)));
    let store = &*etcd_stores::open(&place, access).unwrap();

    a_new_store_is_empty(store);
    objects_are_listed_from_a_name_on(store, &*etcd_stores::open_below(&place, Some("b-below"), access).unwrap());
    large_content_returns_as_it_was(store);
    a_failed_write_changes_nothing(store);
    only_the_named_objects_are_deleted(store);
}

fn write(store: &dyn Store, name: &str, text: &str) {
    let written = store.write(name, ObjectContent::of_stream(100, PLAIN, || Ok(text.as_bytes()))).unwrap();
    assert_eq!(written.size, text.len() as u64);
}

fn read(store: &dyn Store, name: &str) -> Vec<u8> {
    let mut content = Vec::new();
    layers(store.read(name, None).unwrap(), None).unwrap().read_to_end(&mut content).unwrap();
    content
}

fn names(objects: Objects) -> Vec<String> {
    objects.into_keys().collect()
}

fn a_new_store_is_empty(store: &dyn Store) {
    store.check_writable().unwrap();
    store.delete(&["missing".into()]).unwrap();
    assert_eq!(store.list().unwrap(), Objects::new());
    assert!(store.read("missing", None).err().unwrap().msg.contains("missing"));
}

fn objects_are_listed_from_a_name_on(store: &dyn Store, below: &dyn Store) {
    let now = || std::time::UNIX_EPOCH.elapsed().unwrap().as_secs().cast_signed();
    let begun = now();
    for (name, text) in [("b-2", "two"), ("a", "old"), ("b-1", ""), ("c", "c"), ("a", "newer")] {
        write(store, name, text);
    }
    write(below, "b-3", "three");

    let sizes = [("a", 5), ("b-1", 0), ("b-2", 3), ("c", 1)];
    assert_eq!(store.list().unwrap(), sizes.map(|(name, size)| (name.to_owned(), size)).into());
    assert_eq!(names(below.list().unwrap()), ["b-3"]);
    assert_eq!(names(store.page("b-", "").unwrap().objects), ["b-1", "b-2"]);
    assert_eq!(names(store.page("b-2", "").unwrap().objects), ["b-2"]);
    assert_eq!(names(store.page("", "b-1").unwrap().objects), ["b-2", "c"]);
    let times = store.write_times().unwrap();
    assert!(times.keys().eq(sizes.map(|(name, _)| name)));
    assert!(times.values().all(|time| (begun - 1..=now()).contains(time)), "{times:?}");
    assert!(!store.page("", "c").unwrap().has_more);
    assert_eq!((read(store, "a"), read(store, "b-1")), (b"newer".to_vec(), Vec::new()));
}

/// It has more than one part of an upload.
fn large_content_returns_as_it_was(store: &dyn Store) {
    let (file, content) = (tempfile::NamedTempFile::new().unwrap(), b"123456789".repeat(1 << 20));
    std::fs::write(&file, &content).unwrap();

    for packing in [&CopyPacking { compresses: true, recipients: Vec::new() }, PLAIN] {
        let written =
            store.write("large", ObjectContent::of_file(file.path(), digest(file.path()).unwrap(), packing).unwrap());
        assert_eq!(written.unwrap().size, store.list().unwrap()["large"]);
        assert!(read(store, "large") == content);
    }
    // A reader may stop early.
    store.read("large", None).unwrap().read_exact(&mut [0]).unwrap();
}

fn a_failed_write_changes_nothing(store: &dyn Store) {
    let (before, file) = (store.list().unwrap(), tempfile::NamedTempFile::new().unwrap());
    std::fs::write(&file, "rotten").unwrap();

    for name in ["a", "new"] {
        let changed = ObjectContent::of_file(file.path(), Digest { size: 6, sha256: "0".repeat(64) }, PLAIN).unwrap();
        store.write(name, changed).unwrap_err();
        let broken = ObjectContent::Stream(
            9,
            Box::new(|output| output.write_all(b"half").and(Err(io::Error::other("bad sector")))),
        );
        assert!(store.write(name, broken).unwrap_err().msg.contains("bad sector"));
    }
    assert_eq!((store.list().unwrap(), read(store, "a")), (before, b"newer".to_vec()));
}

fn only_the_named_objects_are_deleted(store: &dyn Store) {
    store.delete(&["a", "b*", "missing", "large"].map(String::from)).unwrap();
    assert_eq!(names(store.list().unwrap()), ["b-1", "b-2", "c"]);

    // That name is a directory, or nothing.
    let _ = store.delete(&["b-below", "c"].map(String::from));
    assert_eq!(names(store.list().unwrap()), ["b-1", "b-2"]);
}

#[test]
fn a_directory_passes_the_suite() {
    suite(&json!({ "path": tempfile::tempdir().unwrap().path().join("the site's copies"), "anywhere": true }));
}

/// The suite runs in a process of its own, whose `PATH` has the ssh that reaches the test's server.
#[test]
fn another_host_passes_the_suite() {
    if std::env::var_os("HAS_SSHD").is_some() {
        return suite(&json!("root@nas.invalid:/mnt/the site's copies"));
    }

    let dir = tempfile::tempdir().unwrap();
    assert!(
        Command::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../stores/sshd"))
            .arg(dir.path())
            .status()
            .unwrap()
            .success()
    );
    let path = format!("{}/bin:{}", dir.path().display(), std::env::var("PATH").unwrap());
    let mut again = Command::new(std::env::current_exe().unwrap());
    assert!(
        again.arg("another_host_passes_the_suite").env("HAS_SSHD", "1").env("PATH", path).status().unwrap().success()
    );
    assert_eq!(
        std::fs::read_dir(dir.path().join("the site's copies")).unwrap().count(),
        3,
        "no temporary file is left"
    );
}

#[test]
fn a_bucket_passes_the_suite_with_s3() {
    for kind in ["minio", "garage"] {
        let server = Server::start(kind, None);
        suite(&json!({ "path": "s3://backups/site", "endpoint": server.endpoint(), "region": "home" }));
    }
}

#[test]
fn a_bucket_of_google_passes_the_suite_with_emulators() {
    let server = Server::start("gcs", None);
    let login = json!({ "path": "gs://backups", "service_account_key": Server::service_account_key() });
    suite_with(&json!({ "path": "gs://backups/site", "endpoint": server.endpoint() }), &login);
}

#[test]
fn a_container_of_azure_passes_the_suite_with_emulators() {
    let server = Server::start("azure", None);
    let destination = json!({ "path": "az://backups/site", "account": Server::ACCOUNT, "endpoint": server.endpoint() });
    suite_with(&destination, &json!({ "path": "az://backups", "account_key": Server::SECRET }));
}
