//! The host's etcdutl, or an older etcdctl that can restore.

use super::wanted::{Restore, Wanted};
use etcd_config::version::Version;
use etcd_errors::{Failure, Fault};
use etcd_host::kubernetes::{MemberPod, image};
use etcd_os::log::Logged;
use etcd_os::paced::syncing;
use etcd_os::programs;
use std::ffi::OsString;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

/// A tool that restores.
#[derive(Debug)]
pub(crate) struct Tool {
    pub(crate) path: PathBuf,
    pub(crate) version: Option<Version>,
    /// Whether it can raise revisions. That depends on the patch release, so its help text is checked.
    pub(crate) bumps: bool,
}

impl Tool {
    /// The tool in the options, or the first one that is found: in the directory of etcd, so that the versions match,
    /// then in the usual directories.
    pub(crate) fn of(params: &Restore) -> Result<Self, Failure> {
        let failure = |msg: String| Failure::new(Fault::Io, format!("{msg}; nothing was changed"));
        if let Some(path) = &params.tool {
            let next = "use the etcdutl of etcd 3.5 or later, or the etcdctl of 3.5 or earlier";
            let found = programs::find(&path.to_string_lossy()).ok_or("the program does not exist".to_owned());
            return found
                .and_then(|path| Self::ask(&path))
                .map_err(|cause| failure(format!("{} cannot restore: {cause}; {next}", path.display())));
        }
        let etcd = etcd_host::supervisor::of_data(&params.data_dir).etcd(&params.binary)?;
        Self::beside(etcd).ok_or_else(|| {
            if let Some(pod) = MemberPod::find() {
                return failure(format!("the image of etcd has no etcdutl: {}", image::advice(pod.version())));
            }
            failure(format!(
                "there is no etcdutl on this host to restore with, neither next to {} nor elsewhere: install it with etcd 3.5 \
                 or later (Debian: etcd-server), or the etcdctl of an earlier version (Debian: etcd-client), or set its path \
                 with tool",
                params.binary
            ))
        })
    }

    /// The first one in the directory of this etcd, or else in the usual directories.
    pub(crate) fn beside(etcd: Option<PathBuf>) -> Option<Self> {
        let directories = programs::directories();
        let others = directories.iter().map(|directory| directory.join("etcd")).filter(|etcd| etcd.is_file());
        // The directory of the executable, and that of a link to it.
        let places = etcd.into_iter().chain(others).flat_map(|etcd| [etcd.canonicalize().unwrap_or_default(), etcd]);
        let next_to_etcd = places.filter_map(|etcd| etcd.parent().map(Path::to_path_buf));
        let tools = next_to_etcd.chain(directories.iter().cloned()).flat_map(|directory| {
            ["etcdutl", "etcdctl"].map(|tool| directory.join(tool)).into_iter().filter(|tool| tool.is_file())
        });
        tools.into_iter().find_map(|tool| Self::ask(&tool).ok())
    }

    /// Defragments the database of a stopped member, as the user and the group that own it.
    pub(crate) fn defragment(&self, data_dir: &Path, (user, group): (u32, u32)) -> Result<(), Failure> {
        let what = format!("defragment {} with {}", data_dir.display(), self.path.display());
        let mut command = command(&self.path);
        command.args(["defrag", "--data-dir"]).arg(data_dir).uid(user).gid(group).stdin(Stdio::null());
        let output = command.logged().output().map_err(|error| Failure::io(&what, error))?;
        if output.status.success() { Ok(()) } else { Err(Failure::io(&what, said(&output))) }
    }

    /// The etcdutl of a release that an earlier task would have unpacked.
    pub(crate) fn predicted(params: &Restore) -> Option<Self> {
        let mut releases = params.predicted.iter().map(|result| &result["release"]);
        let release = releases.find(|release| release["unpacks"] == true)?;
        let version = release["version"].as_str().and_then(|version| version.parse().ok());
        Some(Self { path: "etcdutl".into(), version, bumps: true })
    }

    /// Reads its version and its features.
    fn ask(path: &Path) -> Result<Self, String> {
        let output_of = |arguments: &[&str]| {
            let output = command(path).args(arguments).stdin(Stdio::null()).logged().output();
            output.map(|output| String::from_utf8_lossy(&output.stdout).into_owned()).map_err(|error| error.to_string())
        };
        let help = output_of(&["snapshot", "restore", "--help"])?;
        if !help.contains("--initial-cluster-token") {
            return Err("it has no command `snapshot restore`".to_owned());
        }
        let version = output_of(&["version"])?;
        Ok(Self {
            path: path.to_owned(),
            version: version.lines().find_map(|line| line.split_once(" version: ")?.1.parse().ok()),
            bumps: help.contains("--bump-revision"),
        })
    }

    /// Whether it needs a copy of the snapshot whose revision is raised already.
    pub(crate) fn needs_bumped_copy(&self, wanted: &Wanted) -> bool {
        wanted.bump > 0 && !self.bumps
    }

    /// Restores to directories that do not exist yet. `lock` is passed to the tool as standard input, which it does not
    /// read, so the file stays locked until the tool exits, even if this process was killed. The tool then exits when
    /// it next writes to its log.
    pub(crate) fn restore(
        &self,
        wanted: &Wanted,
        snapshot: &Path,
        bumped_copy: Option<&Path>,
        sealed: bool,
        (data_dir, wal_dir): (&Path, Option<&Path>),
        lock: Stdio,
    ) -> Result<(), Failure> {
        let option = |name: &str, value: &dyn AsRef<std::ffi::OsStr>| {
            let mut option = OsString::from(format!("--{name}="));
            option.push(value);
            option
        };
        let mut command = command(&self.path);
        command.args(["snapshot", "restore"]).arg(bumped_copy.unwrap_or(snapshot)).stdin(lock);
        command.arg(option("data-dir", &data_dir)).args(wal_dir.map(|wal_dir| option("wal-dir", &wal_dir)));
        command.arg(option("name", &wanted.name)).arg(option("initial-cluster", &wanted.initial_cluster));
        command.arg(option("initial-cluster-token", &wanted.token));
        command.arg(option("initial-advertise-peer-urls", &wanted.peer_urls.join(",")));
        if wanted.bump > 0 && self.bumps {
            command.arg(format!("--bump-revision={}", wanted.bump)).arg("--mark-compacted");
        }
        command.args((!sealed && bumped_copy.is_none()).then_some("--skip-hash-check"));
        let failed = |said: String| {
            let (tool, snapshot) = (self.path.display(), snapshot.display());
            let msg = format!("{tool} could not restore {snapshot}: {said}; nothing was changed");
            Failure::new(Fault::Io, msg)
        };
        let output = syncing(&data_dir.join("member/snap/db"), || command.logged().output())
            .map_err(|error| failed(error.to_string()))?;
        if output.status.success() { Ok(()) } else { Err(failed(said(&output))) }
    }
}

/// The tool without environment variables, which it would read as options.
fn command(tool: &Path) -> Command {
    let mut command = Command::new(tool);
    command.env_clear().env("ETCDCTL_API", "3");
    command
}

/// The error message of the tool, or its last line.
fn said(output: &Output) -> String {
    let text = String::from_utf8_lossy(&output.stderr);
    let mut lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
    let error = lines.clone().find(|line| ["Error:", "panic:"].iter().any(|word| line.starts_with(word)));
    let said = error.or_else(|| lines.next_back()).map(|line| line.trim_start_matches("Error:").trim().to_owned());
    said.unwrap_or_else(|| output.status.to_string())
}
