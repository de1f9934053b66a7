//! Each kind of source gives the same keys, also after it was saved, or carried to another machine.

use etcd_facts::KeySelection;
use etcd_facts::location::Location;
use etcd_sources::{KeyScope, Source, SourceSettings, open, open_carried};
use etcd_testbed::{Cluster, Options, Version};
use etcd_trial::tape::{CLUSTER, TIMELINE, Tape};
use serde_json::{from_value, json};
use std::process::Command;

#[track_caller]
fn has_the_keys(source: &mut dyn Source) {
    let scratch = tempfile::tempdir().unwrap();
    let selection = KeySelection { prefix: "/app/".into(), ..KeySelection::default() };

    let (revision, keys) = source.keys(&KeyScope::new(&selection).unwrap(), scratch.path()).unwrap();
    let keys = Vec::from_iter(keys.into_iter().map(|(key, stored)| (key, stored.value)));
    assert_eq!((revision, keys), (4, vec![(b"/app/a".to_vec(), b"new".to_vec())]), "{}", source.name());
    assert_eq!(source.usage(1, scratch.path()).unwrap().revision, 4);
    assert_eq!(scratch.path().read_dir().unwrap().count(), 0);

    let saved = source.save(&scratch.path().join("saved.db")).unwrap();
    assert_eq!(
        (saved.revision, saved.sha256),
        (4, etcd_stores::digest(&scratch.path().join("saved.db")).unwrap().sha256)
    );
}

async fn write_and_record(cluster: &Cluster) {
    let mut tape = Tape::start(cluster, cluster.directory()).await.unwrap();
    for (key, value) in [("/app/a", "old"), ("/other", "x"), ("/app/a", "new")] {
        cluster.etcdctl(&["put", key, value]);
    }
    tape.follow().await.unwrap();
    tape.cut().unwrap();
}

#[test]
fn all_kinds_give_the_same_keys() {
    let cluster = Cluster::start(Version::Debian, 1, Options::default());
    tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap().block_on(write_and_record(&cluster));
    let connection =
        from_value(json!({ "endpoints": cluster.endpoints(), "timeout": 60, "dial_timeout": 10 })).unwrap();
    has_the_keys(&mut etcd_sources::ClusterSource { connection, revision: None });

    let (dir, file) = (cluster.directory(), cluster.directory().join("file.db"));
    cluster.etcdctl(&["snapshot", "save", file.to_str().unwrap()]);
    assert!(Command::new("gzip").arg("-k").arg(&file).status().unwrap().success());
    cluster.member(0).stop();

    let settings = &SourceSettings {
        cluster: CLUSTER.into(),
        max_size: u64::MAX,
        without_hash: true,
        ..SourceSettings::default()
    };
    let selection = json!({ "place": dir, "timeline": TIMELINE, "encrypted": false, "extent": { "revision": 4 } });
    for location in [
        json!({ "host": "", "path": file }),
        json!({ "host": "", "path": cluster.member(0).data_dir() }),
        json!({ "host": "", "path": dir.join("file.db.gz"), "form": "packed" }),
        json!({ "host": "", "path": dir, "selection": selection }),
    ] {
        let location: Location = from_value(location).unwrap();
        let mut source = open(&location, settings).unwrap();
        has_the_keys(source.as_mut());

        let carried = source.export(&dir.join("carried")).unwrap();
        has_the_keys(open_carried(&location, &carried, settings).unwrap().as_mut());
    }
}
