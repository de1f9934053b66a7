//! The programs of a member that is a static pod. Its host has none, so they are copied from its image. They are static.

use super::MemberPod;
use crate::release::{self, MODE, PROGRAMS, Releases};
use etcd_config::version::Version;
use etcd_errors::{Command, Failure, Fault};
use etcd_local::space::FileSystem;
use etcd_os::files;
use etcd_os::process::Process;
use etcd_os::programs::{command, run};
use nix::fcntl::{Flock, FlockArg};
use std::fs::{self, File, Permissions};
use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

/// The copies. They are kept, because a restore needs them while the pod is down.
const CACHE: &str = "/var/cache/etcd-pod";
/// The file in it with the name of the image. It is written last.
const STAMP: &str = "image";
/// Where images have their programs.
const DIRECTORIES: [&str; 3] = ["usr/local/bin", "usr/bin", "bin"];
/// ctr does not know the snapshotter of the CRI. The second one works on any file system.
const SNAPSHOTTERS: [&str; 2] = ["overlayfs", "native"];

/// The pod's etcd, with its tools beside it: from a release of its series that a run has unpacked, or else from its image.
pub fn etcd(pod: &MemberPod) -> Result<PathBuf, Failure> {
    if let Some(etcd) = pod.version().and_then(|version| unpacked(Some(version))) {
        return Ok(etcd);
    }
    let Err(error) = cache(pod) else { return Ok(Path::new(CACHE).join("etcd")) };
    // The copies of an earlier image of the series will do.
    let earlier =
        (Path::new(CACHE).join(STAMP).exists() && check_series(pod).is_ok()).then(|| Path::new(CACHE).join("etcd"));
    unpacked(pod.version()).or(earlier).ok_or_else(|| {
        let msg = format!("cannot copy the programs of the image {} ({error}): {}", pod.image, advice(pod.version()));
        Failure::new(Fault::Io, msg)
    })
}

/// How the user provides the programs for a pod with this release.
#[must_use]
pub fn advice(version: Option<Version>) -> String {
    let series =
        version.map_or_else(|| "its etcd".into(), |version| format!("etcd {}.{}", version.major, version.minor));
    format!("name a recent release archive of {series}: {}", Command::again().set("etcd_archive", "FILE"))
}

/// The newest release of that series.
fn unpacked(of: Option<Version>) -> Option<PathBuf> {
    let releases = Releases::of_members();
    let all = releases.versions();
    let fitting = all.filter(|version| releases.has(*version) && of.is_none_or(|of| of.series() == version.series()));
    fitting.max().map(|version| releases.program(version, "etcd"))
}

fn cache(pod: &MemberPod) -> io::Result<()> {
    let (cache, stamp) = (Path::new(CACHE), Path::new(CACHE).join(STAMP));
    release::create(cache)?;
    let _turn = Flock::lock(File::open(cache)?, FlockArg::LockExclusive).map_err(|(_, errno)| errno)?;
    if fs::read_to_string(&stamp).is_ok_and(|image| image == pod.image) && cache.join("etcd").is_file() {
        return Ok(());
    }
    // The container may end at any time, or still have the image from before an upgrade.
    let copied = pod.pid().map(|pid| copy(&Process { pid }.path("root")).and_then(|()| check_series(pod)));
    match copied {
        Some(Ok(())) => {}
        Some(Err(error)) => from_containerd(&pod.image).map_err(|_| error)?,
        None => from_containerd(&pod.image)?,
    }
    files::write_atomic(&stamp, pod.image.as_bytes(), None, 0o644)
}

fn check_series(pod: &MemberPod) -> io::Result<()> {
    let copied = etcd_local::executable::etcd_version(&Path::new(CACHE).join("etcd"));
    let copied = copied.ok_or_else(|| io::Error::other(format!("its etcd does not run from {CACHE}")))?;
    let fits = pod.version().is_none_or(|version| version.series() == copied.series());
    if fits { Ok(()) } else { Err(io::Error::other(format!("the pod still runs etcd {copied}"))) }
}

fn from_containerd(image: &str) -> io::Result<()> {
    let root = format!("{CACHE}/mounted");
    let mut cause = String::new();
    fs::create_dir_all(&root)?;
    for snapshotter in SNAPSHOTTERS {
        let unmount = ["unmount", "--rm", "--snapshotter", snapshotter, &root];
        // It fails unless a run was killed while the image was mounted.
        let _ = ctr(&unmount);
        match ctr(&["mount", "--snapshotter", snapshotter, "--", &qualified(image), &root]) {
            Ok(()) => {
                let copied = copy(Path::new(&root));
                ctr(&unmount).map_err(io::Error::other)?;
                return copied.and(fs::remove_dir(&root));
            }
            Err(error) => cause = error,
        }
    }
    Err(io::Error::other(format!("the pod does not run, and containerd does not provide them: {cause}")))
}

/// The name under which containerd keeps an image, which begins with a registry.
fn qualified(image: &str) -> String {
    match image.split_once('/') {
        Some((first, _)) if first.contains(['.', ':']) || first == "localhost" => image.to_owned(),
        Some(_) => format!("docker.io/{image}"),
        None => format!("docker.io/library/{image}"),
    }
}

fn ctr(arguments: &[&str]) -> Result<(), String> {
    let ran = run(command("ctr").args(["--namespace", "k8s.io", "images"]).args(arguments));
    ran.map_err(|error| format!("ctr: {error}"))?.map(drop)
}

/// Replaces the copies with the programs below this root directory. Old images have no etcdutl.
fn copy(root: &Path) -> io::Result<()> {
    files::existing(files::remove(&Path::new(CACHE).join(STAMP)))?;
    for name in PROGRAMS {
        let copy = Path::new(CACHE).join(name);
        // A drill may still execute it.
        files::existing(fs::remove_file(&copy))?;
        if let Some(program) = DIRECTORIES.iter().find_map(|directory| resolve(root, &Path::new(directory).join(name)))
        {
            let size = program.metadata()?.len();
            if FileSystem::of(Path::new(CACHE))?.is_some_and(|disk| disk.free < size + disk.reserve_of_etcd()) {
                return Err(io::Error::new(io::ErrorKind::StorageFull, format!("{CACHE} has too little free space")));
            }
            fs::copy(program, &copy)?;
            fs::set_permissions(&copy, Permissions::from_mode(MODE))?;
            File::open(&copy)?.sync_all()?;
        }
    }
    // In a container that has ended meanwhile, any program would seem to be missing.
    root.metadata()?;
    if Path::new(CACHE).join("etcd").is_file() { Ok(()) } else { Err(io::Error::other("it has no etcd")) }
}

/// The file with this path in an image. The target of a link is in the image too.
fn resolve(root: &Path, path: &Path) -> Option<PathBuf> {
    let targets = std::iter::successors(Some(root.join(path)), |link| {
        let target = link.read_link().ok()?;
        Some(target.strip_prefix("/").map_or_else(|_| files::parent(link).join(&target), |below| root.join(below)))
    });
    targets.take(8).find(|path| path.symlink_metadata().is_ok_and(|found| found.is_file()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::os::unix::fs::symlink;

    #[test]
    fn links_do_not_lead_to_programs_of_the_host() {
        let root = tempfile::tempdir().unwrap();
        let root = root.path();
        fs::write(root.join("etcd-3"), "").unwrap();
        for (link, target) in [("etcd", "/current"), ("current", "etcd-3"), ("sh", "/bin/sh"), ("loop", "loop")] {
            symlink(target, root.join(link)).unwrap();
        }
        assert_eq!(
            ["etcd", "sh", "loop"].map(|name| resolve(root, name.as_ref())),
            [Some(root.join("etcd-3")), None, None]
        );
    }
}
