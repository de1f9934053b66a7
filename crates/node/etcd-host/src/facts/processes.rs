//! Finds all processes that run as etcd members, however they were started.

use etcd_facts::{EtcdProcess, Fact, Holds, ProcessPlace, Settings};
use etcd_local::datadir::{self, DataDir};
use etcd_local::{beside, settings};
use etcd_os::process::{Process, file_id, services};
use etcd_os::systemd::{self, Unit};
use std::collections::BTreeMap;
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

/// The maximum number of open files to inspect. The database is among the first files that etcd opens.
const FILES: usize = 1000;
/// The path of the database in a data directory.
const DATABASE: &str = "member/snap/db";

/// The paths of the member.
#[derive(Clone, Debug)]
pub struct MemberPaths<'a> {
    /// The data directory.
    pub data_dir: &'a Path,
    /// The WAL directory, if it is outside of the data directory.
    pub wal_dir: Option<&'a Path>,
    /// The configuration file.
    pub config_file: &'a Path,
    /// The directory in which the unit keeps copies of the files that the process was started with.
    pub runtime_dir: &'a Path,
}

/// A running etcd, with what it was started with.
#[derive(Clone, Debug)]
pub struct RunningEtcd {
    /// The process.
    pub process: EtcdProcess,
    /// Its environment, which may have secrets.
    pub environment: BTreeMap<String, String>,
    /// Its working directory.
    pub directory: PathBuf,
    /// The content of its configuration file, if it has one.
    pub config: Option<Result<String, String>>,
    /// The path by which the host reaches its data directory, also in a container.
    pub data_dir: PathBuf,
    /// The path by which the host reaches a separate WAL directory.
    pub wal_dir: Option<PathBuf>,
}

/// The contents of a data directory.
pub(super) fn holds(data_dir: &Path, wal_dir: Option<&Path>) -> Holds {
    match datadir::observe(data_dir, wal_dir) {
        DataDir::Absent => Holds::Absent,
        DataDir::Member(identity) => Holds::Member {
            member_id: etcd_facts::hex(identity.member_id),
            cluster_id: etcd_facts::hex(identity.cluster_id),
        },
        DataDir::Unreadable { reason } => Holds::Unreadable { reason },
    }
}

/// All etcd members, sorted by process ID.
///
/// # Errors
///
/// Fails if `/proc` cannot be read.
pub(super) fn observe(wanted: &MemberPaths<'_>, unit: &Unit) -> io::Result<Vec<EtcdProcess>> {
    // Skips processes that have exited meanwhile.
    let mut found: Vec<EtcdProcess> =
        Process::all()?.map(Candidate).filter_map(|process| process.read(wanted, unit)).collect();
    found.sort_by_key(|process| process.pid);
    Ok(found)
}

/// All processes that run as etcd members.
///
/// # Errors
///
/// Fails if `/proc` cannot be read.
pub fn running() -> io::Result<Vec<RunningEtcd>> {
    let nowhere = Path::new("");
    let none = MemberPaths { data_dir: nowhere, wal_dir: None, config_file: nowhere, runtime_dir: nowhere };
    let describe = |found: EtcdProcess| {
        let process = Candidate(Process { pid: found.pid });
        let read = |file: &PathBuf| {
            std::fs::read_to_string(process.inside(file)).map_err(|error| format!("{}: {error}", file.display()))
        };
        let wal_dir =
            found.settings.known().and_then(|settings| settings.wal_dir.as_deref()).map(|wal| process.inside(wal));
        RunningEtcd {
            environment: process.environment().unwrap_or_default(),
            directory: std::fs::read_link(process.path("cwd")).unwrap_or_default(),
            config: found.config_file.as_ref().map(read),
            data_dir: process.inside(&found.data_dir),
            wal_dir,
            process: found,
        }
    };
    Ok(observe(&none, &Unit::default())?.into_iter().map(describe).collect())
}

/// A process that may be an etcd.
#[derive(Clone, Copy, derive_more::Deref)]
struct Candidate(Process);

impl Candidate {
    fn read(self, wanted: &MemberPaths<'_>, unit: &Unit) -> Option<EtcdProcess> {
        let main = unit.main_pid == self.pid;
        if !main && !self.may_be_etcd() {
            return None;
        }
        let command = self.command();
        if !is_member(&command) || (main && !self.may_be_etcd() && unit.sub_state != "running") || self.is_scratch() {
            return None;
        }
        let environment = self.environment().unwrap_or_default();
        let file = settings::config_file(&command, &environment);
        let told = match &file {
            Some(file) => self.of_file(file, main.then_some(wanted)),
            None => Fact::Known(settings::of_command(&command, &environment)),
        };
        let open = self.database();
        let data_dir = match (&open, told.known()) {
            (Some((path, _)), _) => path.ancestors().nth(3).map(Path::to_path_buf).unwrap_or_default(),
            (None, Some(settings)) => std::fs::read_link(self.path("cwd")).unwrap_or_default().join(&settings.data_dir),
            (None, None) => PathBuf::new(),
        };
        let place = place(wanted.data_dir, &data_dir, open.as_ref().map(|(_, file)| *file));
        let found = EtcdProcess {
            pid: self.pid,
            unit: if main { Some(unit.name.clone()) } else { self.unit() },
            uid: std::fs::metadata(format!("/proc/{}", self.pid)).ok()?.uid(),
            config_file: file,
            holds: holds(
                &self.inside(&data_dir),
                told.known().and_then(|known| known.wal_dir.as_deref()).map(|wal| self.inside(wal)).as_deref(),
            ),
            settings: told,
            data_dir,
            place,
            command,
            keys: None,
        };

        // In a crash loop, it may have exited meanwhile. Its data would then seem absent, because that is read through /proc.
        (!self.command().is_empty()).then_some(found)
    }

    /// Whether the process or its executable is named `etcd`, or like `etcd-3.6.1`.
    fn may_be_etcd(self) -> bool {
        // This check is cheap, and excludes almost all processes.
        let comm = self.text("comm").unwrap_or_default();
        is_named(comm.trim())
            || std::fs::read_link(self.path("exe")).is_ok_and(|exe| {
                exe.file_name().is_some_and(|name| is_named(name.to_string_lossy().trim_end_matches(" (deleted)")))
            })
    }

    /// Whether it is a scratch server of this collection.
    fn is_scratch(self) -> bool {
        std::fs::read_link(self.path("fd/2")).is_ok_and(|link| link.to_string_lossy().starts_with(beside::LOG_LINK))
    }

    /// Converts a path of the process, which may run in a container.
    fn inside(self, path: &Path) -> PathBuf {
        let full = std::fs::read_link(self.path("cwd")).unwrap_or_default().join(path);
        self.path("root").join(full.strip_prefix("/").unwrap_or(&full))
    }

    fn of_file(self, file: &Path, own: Option<&MemberPaths<'_>>) -> Fact<Settings> {
        let copy = own.filter(|wanted| wanted.config_file == file);
        let copy = copy.and_then(|wanted| Some(wanted.runtime_dir.join(wanted.config_file.file_name()?)));
        let text = copy.map(std::fs::read_to_string).and_then(Result::ok);
        let text = text.map_or_else(|| std::fs::read_to_string(self.inside(file)), Ok);
        let settings = text.and_then(|text| settings::of_file(&text).map_err(io::Error::other));
        settings.map_err(|error| format!("{}: {error}", file.display())).into()
    }

    /// The path of its open database, and the device and inode.
    fn database(self) -> Option<(PathBuf, (u64, u64))> {
        self.open_files().take(FILES).find_map(|descriptor| {
            let link = std::fs::read_link(&descriptor).ok()?.to_string_lossy().into_owned();
            let path = PathBuf::from(link.trim_end_matches(" (deleted)"));
            let file = file_id(&descriptor).filter(|_| path.ends_with(DATABASE))?;
            Some((path, file))
        })
    }

    /// The unit whose main process this is. Processes that were started from a login session belong to a unit, but are
    /// not its main process.
    fn unit(self) -> Option<String> {
        let groups = self.text("cgroup")?;
        let (_, name) = services(&groups).next()?;
        let unit = systemd::show(name).ok()?;
        (unit.main_pid == self.pid).then(|| name.to_owned())
    }
}

pub(super) fn is_named(name: &str) -> bool {
    name == "etcd"
        || name
            .strip_prefix("etcd-")
            .is_some_and(|rest| rest.trim_start_matches('v').starts_with(|first: char| first.is_ascii_digit()))
}

/// Whether the command line starts a member, and not a proxy or `--version`.
fn is_member(command: &[String]) -> bool {
    let Some((_, arguments)) = command.split_first() else { return false };
    let asks = |argument: &String| matches!(argument.trim_start_matches('-'), "version" | "help" | "h");
    !arguments.first().is_some_and(|first| matches!(first.as_str(), "gateway" | "grpc-proxy"))
        && !arguments.iter().any(|argument| argument.starts_with('-') && asks(argument))
}

/// Compares the data directories. Without an open database, only the paths are compared.
fn place(ours: &Path, theirs: &Path, open: Option<(u64, u64)>) -> ProcessPlace {
    let resolved = |path: &Path| path.canonicalize().unwrap_or_else(|_| path.components().collect());
    match open {
        Some(open) if file_id(&ours.join(DATABASE)) == Some(open) => ProcessPlace::Here,
        Some(_) if resolved(ours) == resolved(theirs) => ProcessPlace::Beneath,
        None if resolved(ours) == resolved(theirs) => ProcessPlace::Here,
        _ => ProcessPlace::Elsewhere,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case("etcd", true)]
    #[test_case("etcd-3.6.1", true)]
    #[test_case("etcd-v3.5.0", true)]
    #[test_case("etcdctl", false)]
    #[test_case("etcd-backup", false)]
    #[test_case("netcd", false)]
    fn knows_the_name(name: &str, is: bool) {
        assert_eq!(is_named(name), is);
    }

    #[test_case("etcd", true)]
    #[test_case("/usr/bin/etcd --name a", true)]
    #[test_case("etcd --version", false)]
    #[test_case("etcd grpc-proxy start --listen-addr=127.0.0.1:23790", false)]
    #[test_case("", false; "a process of the kernel")]
    fn knows_a_member(command: &str, is: bool) {
        let command: Vec<String> = command.split_whitespace().map(ToOwned::to_owned).collect();
        assert_eq!(is_member(&command), is);
    }

    #[test]
    fn data_beneath_is_told_from_data_here() {
        let directory = tempfile::tempdir().unwrap();
        let data = directory.path().join("data");
        std::fs::create_dir_all(data.join("member/snap")).unwrap();
        std::fs::write(data.join(DATABASE), "x").unwrap();
        let metadata = std::fs::metadata(data.join(DATABASE)).unwrap();
        let open = Some((metadata.dev(), metadata.ino()));
        assert_eq!(place(&data, &data, open), ProcessPlace::Here);
        // Another path to the same file.
        assert_eq!(place(&data, &directory.path().join("link"), open), ProcessPlace::Here);
        assert_eq!(place(&data, &data, Some((metadata.dev(), metadata.ino() + 1))), ProcessPlace::Beneath);
        assert_eq!(place(&data, &directory.path().join("other"), Some((0, 1))), ProcessPlace::Elsewhere);
        assert_eq!(place(&data, &data, None), ProcessPlace::Here);
    }
}
