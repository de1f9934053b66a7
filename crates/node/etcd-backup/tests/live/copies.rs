//! Copies of snapshots, to directories and to other hosts.

use super::{Done, Site, snapshots};
use etcd_testbed::{Options, Tmpfs, Version};
use serde_json::json;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

#[test]
fn copies_need_a_mounted_directory() {
    etcd_testbed::require_root();
    let site = Site::start(Version::Debian, 1, Options::tls());
    let (plain, mounted) = (site.disks.path().join("plain"), site.disks.path().join("mounted"));
    let config = |copy_to: serde_json::Value| site.configure(0, &json!({ "window": 1, "keep": 2, "copy_to": copy_to }));
    fs::create_dir(&plain).unwrap();
    config(json!([plain]));
    let done = site.run(0, &[]);
    assert!(done.failed().contains("was saved, but not copied: nothing is mounted on "), "{}", done.error);
    assert!(snapshots(&plain).is_empty());
    // A backup needs all its copies, so the next run takes it again.
    fs::create_dir(&mounted).unwrap();
    let tmpfs = Tmpfs::mount(&mounted, "64m");
    config(json!([{ "path": plain, "anywhere": true }, mounted]));
    fs::write(mounted.join(".etcd-main-1.db.quorum-1-0.part"), "left by a run that was killed").unwrap();
    for _ in 0..4 {
        site.after_the_window(0);
        site.run(0, &[]).ok();
    }
    let names =
        |dir: &Path| -> Vec<_> { snapshots(dir).iter().map(|path| path.file_name().unwrap().to_owned()).collect() };
    let found = (names(&site.dir(0)), names(&plain), names(&mounted));
    let files = fs::read_dir(&mounted).unwrap().count();
    drop(tmpfs);
    assert_eq!((found.0.len(), files), (2, 2));
    assert_eq!((&found.0, &found.0), (&found.1, &found.2));
    // It is missed at once.
    site.after_the_window(0);
    let done = site.run(0, &[]);
    assert!(done.failed().contains("nothing is mounted on "), "{}", done.error);
}

/// A program called ssh that has a shell do what the other host would, after `before`.
pub(super) fn other_host(site: &Site, before: &str) -> String {
    let bin = site.disks.path().join("bin");
    fs::create_dir_all(&bin).unwrap();
    let script = format!(
        "#!/bin/sh\nwhile [ \"$1\" != -- ]; do case $1 in -o) echo \"$2\" >>{log};; esac; shift; done\n\
         echo \"$2\" >>{log}\n{before}\nexec sh -c \"$3\"\n",
        log = site.disks.path().join("ssh.log").display()
    );
    fs::write(bin.join("ssh"), script).unwrap();
    fs::set_permissions(bin.join("ssh"), fs::Permissions::from_mode(0o755)).unwrap();
    format!("{}:{}", bin.display(), std::env::var("PATH").unwrap())
}

fn run(site: &Site, path: &str) -> Done {
    site.after_the_window(0);
    super::wait(site.command(0, &[]).env("PATH", path).spawn().unwrap())
}

#[test]
fn copies_go_to_another_host() {
    let site = Site::start(Version::Debian, 1, Options::tls());
    let there = site.disks.path().join("the other's disk");
    let to = format!("backup@nas:{}", there.display());
    site.configure(0, &json!({ "window": 1, "keep": 2, "copy_to": [to] }));
    for round in 0..3 {
        let done = run(&site, &other_host(&site, ""));
        assert!(done.ok().contains("; copied to backup@nas:/"), "{}", done.out);
        assert_eq!(snapshots(&there).len(), 2.min(round + 1));
    }
    let log = fs::read_to_string(site.disks.path().join("ssh.log")).unwrap();
    assert!(log.contains("BatchMode=yes") && log.contains("backup@nas"), "{log}");
    let before = snapshots(&there);
    // Three names from a clock that was ahead displace no newer copy.
    let start = before[0].file_name().unwrap().to_str().unwrap().rsplitn(3, '-').last().unwrap().to_owned();
    for hours in 7..10 {
        let time = etcd_facts::clock::now() + jiff::SignedDuration::from_hours(hours);
        fs::copy(&before[0], there.join(format!("{start}-{}-1.db", etcd_facts::clock::compact(time)))).unwrap();
    }
    run(&site, &other_host(&site, "")).ok();
    assert_eq!((snapshots(&there).len(), &snapshots(&there)[0]), (2, &before[1]));
    let before = snapshots(&there);
    fs::write(there.join("other.txt"), "").unwrap();

    // What arrives is not what was sent.
    let cut = site.disks.path().join("cut").display().to_string();
    let path = other_host(&site, &format!("head -c 5000 >{cut}; exec <{cut}"));
    let done = run(&site, &path);
    assert!(done.failed().contains("the copy differs, its SHA-256 is "), "{}", done.error);
    assert_eq!(snapshots(&there), before);

    // It is not there.
    let done = run(&site, &other_host(&site, "echo no route to host >&2; exit 255"));
    assert!(
        done.failed().contains("copy to backup@nas:") && done.error.ends_with("no route to host"),
        "{}",
        done.error
    );
    let names = fs::read_dir(&there).unwrap().count();
    assert_eq!(names, 3, "two snapshots and what is another's");
}

/// What another cluster, or another member, has on its way to the same place is none of ours.
#[test]
fn only_this_members_leftovers_are_removed() {
    let site = Site::start(Version::Debian, 1, Options::tls());
    let there = site.disks.path().join("there");
    fs::create_dir(&there).unwrap();
    site.configure(0, &json!({ "window": 1, "copy_to": [format!("nas:{}", there.display())] }));
    run(&site, &other_host(&site, "")).ok();
    let name = snapshots(&there)[0].file_name().unwrap().to_str().unwrap().to_owned();
    let start = name.rsplit_once('-').unwrap().0.rsplit_once('-').unwrap().0.to_owned();
    let others = [
        format!(".{start}-20260102T030405Z-7.db.etcd-2.quorum.part"),
        ".etcd-main-2-0a1b2c3d-20260102T030405Z-7.db.etcd-1.quorum.part".to_owned(),
        ".etcd-main-0a1b2c3d-20260102T030405Z-7.db.etcd-1.quorum.part".to_owned(),
    ];
    let own = format!(".{start}-20260102T030405Z-7.db.etcd-1.quorum.part");
    for name in others.iter().chain([&own]) {
        fs::write(there.join(name), "on its way").unwrap();
    }
    run(&site, &other_host(&site, "")).ok();
    assert!(others.iter().all(|name| there.join(name).exists()) && !there.join(own).exists());
    assert_eq!(snapshots(&there).len(), 2);
}

/// In addition to the newest `keep` ones, snapshots younger than `keep_days` are kept, and so are their copies. A destination with
/// only a tier follows that instead.
#[test]
fn snapshots_are_kept_for_the_given_days() {
    let site = Site::start(Version::Debian, 1, Options::tls());
    let [there, daily] = ["there", "daily"].map(|name| site.disks.path().join(name));
    let copy_to = json!([{ "path": there, "anywhere": true }, { "path": daily, "anywhere": true, "keep_daily": 7 }]);
    site.configure(0, &json!({ "window": 1, "keep": 1, "keep_days": 7, "copy_to": copy_to }));
    site.run(0, &[]).ok();
    let first = site.snapshots(0).remove(0);
    let start = first.file_name().unwrap().to_str().unwrap().rsplitn(3, '-').last().unwrap().to_owned();
    let [young, old] = [6, 8].map(|days| {
        let taken = etcd_facts::clock::now() - jiff::SignedDuration::from_hours(days * 24);
        format!("{start}-{}-1.db", etcd_facts::clock::compact(taken))
    });
    for place in [&site.dir(0), &there, &daily] {
        for name in [&young, &old] {
            fs::copy(&first, place.join(name)).unwrap();
        }
    }
    site.after_the_window(0);
    site.run(0, &[]).ok();
    for place in [&site.dir(0), &there] {
        // The two new ones are young enough too.
        assert_eq!(snapshots(place).len(), 3, "{}", place.display());
        assert!(place.join(&young).exists() && !place.join(&old).exists(), "{}", place.display());
    }
    assert!(daily.join(&young).exists() && daily.join(&old).exists());
}

#[test]
fn a_shorter_retention_frees_full_disks() {
    let site = Site::start(Version::Debian, 1, Options::default());
    let dirs = [site.dir(0), site.disks.path().join("nas")];
    let _disks = dirs.each_ref().map(|dir| {
        fs::create_dir(dir).unwrap();
        Tmpfs::mount(dir, "16m")
    });
    let run = |keep: u32| {
        site.configure(0, &json!({ "window": 1, "keep": keep, "copy_to": [dirs[1]] }));
        site.after_the_window(0);
        site.run(0, &[])
    };
    site.configure(0, &json!({ "window": 1, "copy_to": [dirs[1]] }));
    site.run(0, &[]).ok();
    let (last, names) = (snapshots(&dirs[0]).remove(0), |dir: &Path| fs::read_dir(dir).unwrap().count());
    // Older ones fill both disks.
    let (stem, _) = last.file_name().unwrap().to_str().unwrap().rsplit_once("-20").unwrap();
    for dir in &dirs {
        let mut older = fs::File::create(dir.join(format!("{stem}-20200102T030405Z-1.db"))).unwrap();
        std::io::copy(&mut fs::File::open("/dev/zero").unwrap(), &mut older).unwrap_err();
    }
    assert!(run(2).failed().contains("not enough space in "));
    let whole = fs::read(&last).unwrap();
    fs::write(&last, &whole[..whole.len() - 1]).unwrap();
    run(1).failed();
    assert_eq!(names(&dirs[0]), 2, "the older one is needed while the last one is damaged");
    fs::write(&last, whole).unwrap();
    run(1).ok();
    assert_eq!((dirs.map(|dir| snapshots(&dir).len()), last.exists()), ([1, 1], false));
}
