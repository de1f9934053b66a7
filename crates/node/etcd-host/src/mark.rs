//! Tells the files that the collection has written from those of others, which are never replaced or deleted unasked.
//!
//! The mark is a comment in the first line. A format without comments is recognized by its content, or by a marked file that reads it.
//! All releases have written the same marks, so no file has to change for one.

use crate::release::{CURRENT, PROGRAMS, Releases};
use crate::unit_file::HEADER;
use etcd_errors::{Force, Refusal, refusal};
use etcd_facts::autopilot::RECEIVERS_FILE;
use etcd_facts::{ForeignFile, Found, Job, Object, Part, clock};
use etcd_os::programs;
use itertools::Itertools;
use sha2::{Digest, Sha256};
use std::fs::{self, File};
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

/// How a file shows that it is ours.
#[derive(Clone, Copy, Debug)]
enum Mark {
    /// It starts with [`HEADER`].
    Comment,
    /// It is a JSON object with these keys.
    Keys(&'static [&'static str]),
    /// It is a JSON array.
    Array,
    /// It is a compiled program.
    Program,
    /// It contains this string.
    Contains(&'static str),
    /// It has the series of a job's last run, with our labels.
    Metrics,
    /// It has the labels of a scrape target, or the comment.
    Target,
    /// Only other files can show it.
    None,
}

/// A file with a fixed path below the root directory.
struct Known {
    path: PathBuf,
    /// `None` if only removals have to know it.
    part: Option<Part>,
    mark: Mark,
    /// The file is ours, whatever it contains, if one of these has its mark. So a run repairs a damaged one.
    readers: Vec<PathBuf>,
}

/// The files that keep apt from upgrading etcd, and needrestart from restarting it. Of several pins, apt takes the first.
pub const PACKAGE_HOLDS: [&str; 2] =
    ["/etc/apt/preferences.d/00-quorum-etcd", "/etc/needrestart/conf.d/quorum-etcd.conf"];
const UNITS: &str = "etc/systemd/system";
const UNIT: &str = "etc/systemd/system/etcd.service";
const CONFIG: &str = "etc/etcd/etcd.conf";
const PROGRAM: &str = "usr/local/bin/quorum-etcd";
const BACKUP: &str = "etc/systemd/system/etcd-backup.service";
const AUTOPILOT: &str = "etc/systemd/system/etcd-autopilot.service";

/// The other directories in which systemd looks for units.
const OTHER_UNITS: [&str; 7] = [
    "run/systemd/transient",
    "run/systemd/system",
    "run/systemd/generator",
    "usr/local/lib/systemd/system",
    "usr/lib/systemd/system",
    "lib/systemd/system",
    "run/systemd/generator.late",
];

/// How much of a file is read.
const MAX_READ_BYTES: u64 = 1 << 16;

fn relative(path: impl AsRef<Path>) -> PathBuf {
    path.as_ref().strip_prefix("/").unwrap_or(path.as_ref()).to_owned()
}

fn file(path: impl AsRef<Path>, part: Part, mark: Mark, readers: &[&str]) -> Known {
    Known { path: relative(path), part: Some(part), mark, readers: readers.iter().map(relative).collect() }
}

fn commented(path: impl AsRef<Path>, part: Part) -> Known {
    file(path, part, Mark::Comment, &[])
}

/// The modules that write certificates compare their issuers.
fn certificate(name: &str) -> Known {
    let path = Path::new(CONFIG).with_file_name(name);
    Known { path, part: None, mark: Mark::None, readers: vec![CONFIG.into(), UNIT.into()] }
}

fn of_job(job: Job) -> impl Iterator<Item = Known> {
    let (base, service) = (Part::Job(job.spec().base), job.service_file());
    let settings = file(job.settings_file(), base, Mark::Keys(job.spec().mark), &[&service.to_string_lossy()]);
    job.is_base()
        .then_some(settings)
        .into_iter()
        .chain((!job.is_service()).then(|| commented(service, base)))
        .chain([commented(job.unit_file(), Part::Job(job))])
}

static KNOWN: LazyLock<Vec<Known>> = LazyLock::new(|| {
    let fixed = [
        commented(UNIT, Part::Unit),
        file(CONFIG, Part::Config, Mark::Comment, &[UNIT]),
        file("etc/etcd/etcd.pass", Part::Password, Mark::None, &[CONFIG, UNIT, PROGRAM]),
        commented("etc/profile.d/etcdctl.sh", Part::Environment),
        file(PROGRAM, Part::Program, Mark::Program, &[]),
        file(etcd_facts::BACKUP_CREDENTIALS, Part::Job(Job::Backup), Mark::Array, &[BACKUP]),
        file(RECEIVERS_FILE, Part::Job(Job::Autopilot), Mark::Keys(&["notify", "heartbeat_url"]), &[AUTOPILOT]),
        commented("etc/systemd/system/etcd.service.d/restore.conf", Part::Restore),
    ];
    let certificates = ["ca.crt", "server.crt", "server.key", "peer-ca.crt", "peer.crt", "peer.key"].map(certificate);
    let holds = PACKAGE_HOLDS.map(|path| commented(path, Part::Holds));
    fixed.into_iter().chain(certificates).chain(holds).chain(Job::ALL.into_iter().flat_map(of_job)).collect()
});

fn known(path: &Path) -> Option<&'static Known> {
    KNOWN.iter().find(|known| path.ends_with(&known.path))
}

/// The part that a file with a fixed path belongs to.
#[must_use]
pub fn part(path: &Path) -> Option<Part> {
    known(path)?.part
}

/// What others have at all fixed paths of this host.
#[must_use]
pub(crate) fn all_foreign() -> Vec<(Part, ForeignFile)> {
    let files = KNOWN.iter().filter_map(|known| Some((known.part?, foreign(&Path::new("/").join(&known.path))?)));
    let files = files.filter(|(_, file)| !is_packaged_default(&file.path));
    let releases = Releases::of_members();
    let links = PROGRAMS
        .into_iter()
        .filter_map(|name| foreign_link(&releases.bin_dir.join(name), &releases.directory.join(CURRENT).join(name)));
    files.chain(links.map(|link| (Part::Release, link))).collect()
}

/// Whether it is the configuration file of an rpm, as that has installed it.
#[must_use]
pub fn is_packaged_default(path: &Path) -> bool {
    if !path.ends_with(CONFIG) || !path.is_file() || is_ours(path) {
        return false;
    }

    let format = "--queryformat=[%{FILEDIGESTS} %{FILENAMES}\n]";
    let Ok(Ok(files)) = programs::run(programs::command("rpm").args(["--query", format, "--file"]).arg(path)) else {
        return false;
    };
    let digest = Sha256::digest(fs::read(path).unwrap_or_default());
    let unchanged = format!("{:02x} {}", digest.iter().format(""), path.display());
    files.lines().any(|line| line == unchanged)
}

/// What others have where the collection writes a file. `None` if nothing is there, or a file of ours.
#[must_use]
pub fn foreign(path: &Path) -> Option<ForeignFile> {
    let is_unit = path.parent().is_some_and(|parent| parent.ends_with(UNITS));
    let found = match path.symlink_metadata() {
        Err(_) if is_unit => Found::Hidden(hidden(path)?),
        Ok(_) if is_own_link(path) => return None,
        Ok(metadata) if metadata.is_symlink() => match fs::read_link(path).ok()? {
            target if is_unit && target == Path::new("/dev/null") => Found::Mask,
            target => Found::Link(target),
        },
        // An empty unit is a mask too. Other empty files have nothing to lose.
        Ok(metadata) if metadata.len() == 0 => is_unit.then_some(Found::Mask)?,
        Ok(metadata) if metadata.is_file() && !is_ours(path) => Found::File,
        Ok(_) | Err(_) => return None,
    };
    Some(ForeignFile { path: path.to_owned(), found })
}

/// What others have where the collection puts a link. A link has no content, so its target is the mark.
#[must_use]
pub(crate) fn foreign_link(path: &Path, target: &Path) -> Option<ForeignFile> {
    path.symlink_metadata().ok()?;
    let found = match fs::read_link(path) {
        Ok(present) if present == target => return None,
        _ if Mark::Program.is_on(path) => Found::Program,
        Ok(present) => Found::Link(present),
        Err(_) => Found::File,
    };
    Some(ForeignFile { path: path.to_owned(), found })
}

/// Whether the file exists, and the collection has written it.
#[must_use]
pub fn is_ours(path: &Path) -> bool {
    let Some(file) = known(path) else {
        return Mark::by_name(path).is_none_or(|mark| mark.is_on(path)) && path.is_file();
    };
    file.mark.is_on(path) || path.is_file() && has_own_reader(path, file)
}

/// Whether it is the link from a member's certificate or key to the user's file.
#[must_use]
pub fn is_own_link(path: &Path) -> bool {
    path.is_symlink() && known(path).is_some_and(|file| file.part.is_none() && has_own_reader(path, file))
}

fn has_own_reader(path: &Path, file: &Known) -> bool {
    let root = root(path, &file.path);
    let mut readers = file.readers.iter().filter_map(|reader| known(reader));
    readers.any(|reader| reader.mark.is_on(&root.join(&reader.path)))
}

/// The directory in which `path` is `relative`.
fn root(path: &Path, relative: impl AsRef<Path>) -> &Path {
    path.ancestors().nth(relative.as_ref().components().count()).unwrap_or(path)
}

/// The unit that one at this path would hide. The member's is meant to hide that of etcd's package.
fn hidden(path: &Path) -> Option<PathBuf> {
    let (root, name) = (root(path.parent()?, UNITS), path.file_name()?);
    let mut others = OTHER_UNITS.into_iter().map(|directory| root.join(directory).join(name));
    others.find(|other| other.symlink_metadata().is_ok()).filter(|_| !path.ends_with(UNIT))
}

impl Mark {
    /// The mark of a file whose directory the user chooses. `None` for the records of runs, which only the collection has.
    fn by_name(path: &Path) -> Option<Self> {
        match (path.file_name()?.to_str()?, path.extension().and_then(|extension| extension.to_str())) {
            ("etcd.json", _) => Some(Self::Contains(r#""uid": "quorum-etcd""#)),
            ("etcd_recorder.prom", _) => Some(Self::Contains(r#"etcd_recorder_recording{cluster=""#)),
            ("perf.prom", _) | (_, Some("json")) => None,
            (_, Some("prom")) => Some(Self::Metrics),
            (_, Some("yml")) => Some(Self::Target),
            _ => Some(Self::Comment),
        }
    }

    fn is_on(self, path: &Path) -> bool {
        let mut start = Vec::new();
        if !path.is_file()
            || File::open(path).and_then(|file| file.take(MAX_READ_BYTES).read_to_end(&mut start)).is_err()
        {
            return false;
        }
        let text = String::from_utf8_lossy(&start);
        match self {
            Self::Comment => text.starts_with(HEADER),
            Self::Keys(keys) => serde_json::from_str::<Object>(&text)
                .is_ok_and(|object| keys.iter().all(|key| object.contains_key(*key))),
            Self::Array => text.starts_with('['),
            Self::Program => start.starts_with(b"\x7fELF"),
            Self::Contains(part) => text.contains(part),
            Self::Metrics => text.lines().any(is_last_run),
            Self::Target => text.starts_with(HEADER) || is_target(&text),
            Self::None => false,
        }
    }
}

fn is_last_run(line: &str) -> bool {
    let series = line.split_once(r#"{cluster=""#);
    series.is_some_and(|(name, labels)| name.contains("_last_run_") && labels.contains(r#"",member=""#))
}

/// Whether it is one target with its labels, one on each line.
fn is_target(text: &str) -> bool {
    let words: Vec<&str> = text.split_whitespace().collect();
    let has_cluster = text.lines().any(|line| line.trim_start().starts_with("cls: "));
    words.starts_with(&["-", "labels:"]) && has_cluster && text.matches("labels:").count() == 1
}

/// Refuses to replace these. `None` if there are none.
#[must_use]
pub fn refusal(host: &str, files: &[&ForeignFile]) -> Option<Refusal> {
    let them = if files.len() == 1 { "it" } else { "them" };
    let files: Vec<String> = files.iter().map(ToString::to_string).collect();
    (!files.is_empty()).then(|| {
        refusal!(ForeignFile, host, force = Force::Overwrite;
            "{host} has {}, and quorum.etcd has not written {them}: rename or remove {them}; to replace {them} and keep a copy: {force}",
            files.join(", "))
    })
}

/// Keeps a copy of a file or link as `NAME.TIME~`, which neither systemd nor a shell reads. It is a hard link, so it needs no space, and
/// a rename that follows does not affect it.
///
/// # Errors
///
/// Fails if the link cannot be created.
pub fn keep(path: &Path) -> io::Result<PathBuf> {
    let now = clock::now().to_string();
    for count in 0..100 {
        let number = if count == 0 { String::new() } else { format!(".{count}") };
        let mut name = path.as_os_str().to_owned();
        name.push(format!(".{now}{number}~"));
        match fs::hard_link(path, &name) {
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {}
            result => return result.map(|()| name.into()),
        }
    }
    Err(io::Error::new(io::ErrorKind::AlreadyExists, "too many backups in the same second"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::os::unix::fs::symlink;
    use test_case::test_case;

    const TIMER: &str = "etc/systemd/system/etcd-backup.timer";
    const MARKED: &str = "# Managed by quorum.etcd: the next run undoes what is changed here.\n";
    const TARGET: &str = "-   labels:\n        cls: a\n        ins: a-1\n    targets:\n    - 10.0.0.1:2379\n";

    /// What is found at the path among these files. `-> TARGET` is a link.
    fn found(path: &str, files: &[(&str, &str)]) -> Option<String> {
        let root = tempfile::tempdir().unwrap();
        for (path, content) in files {
            let path = root.path().join(path);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            match content.strip_prefix("-> ") {
                Some(target) => symlink(target, path).unwrap(),
                None => fs::write(path, content).unwrap(),
            }
        }
        Some(foreign(&root.path().join(path))?.to_string().replace(root.path().to_str()?, ""))
    }

    #[test_case(TIMER, &[]; "nothing")]
    #[test_case(TIMER, &[(TIMER, MARKED), ("lib/systemd/system/etcd-backup.timer", "[Timer]")]; "hidden already")]
    #[test_case(UNIT, &[("usr/lib/systemd/system/etcd.service", "[Service]")]; "the unit of the package")]
    #[test_case(CONFIG, &[(CONFIG, "name: ["), (UNIT, MARKED)]; "a damaged configuration")]
    #[test_case("etc/etcd/backup.json", &[("etc/etcd/backup.json", "{"), (BACKUP, MARKED)]; "damaged settings")]
    #[test_case("etc/etcd/etcd.pass", &[("etc/etcd/etcd.pass", "x"), (PROGRAM, "\x7fELF")]; "the password of a timer")]
    #[test_case("t/a-1.yml", &[("t/a-1.yml", TARGET)]; "a target")]
    #[test_case("a.prom", &[("a.prom", "etcd_drill_last_run_success{cluster=\"a\",member=\"b\"} 1\n")]; "metrics")]
    fn nothing_is_foreign(path: &str, files: &[(&str, &str)]) {
        assert_eq!(found(path, files), None);
    }

    #[test_case(TIMER, "[Timer]\n", ""; "a unit")]
    #[test_case(TIMER, "-> /srv/a.timer", " (a link to /srv/a.timer)"; "a link")]
    #[test_case(TIMER, "-> /dev/null", " (a mask, which systemctl unmask removes)"; "a mask")]
    #[test_case(TIMER, "", " (a mask, which systemctl unmask removes)"; "an empty unit")]
    #[test_case(PROGRAM, "#!/bin/sh\n", ""; "a script")]
    #[test_case("etc/etcd/backup.json", r#"{"cluster": "a"}"#, ""; "settings")]
    #[test_case("etc/etcd/server.key", "x", ""; "a key without a member")]
    #[test_case("m/etcd_backup.prom", "etcd_backup_last_run_success 1\n", ""; "metrics")]
    #[test_case("t/a-1.yml", "- targets: [a]\n", ""; "a target")]
    fn a_file_without_a_mark_is_foreign(path: &str, content: &str, remark: &str) {
        assert_eq!(found(path, &[(path, content)]), Some(format!("/{path}{remark}")));
    }

    #[test_case("usr/lib/systemd/system/etcd-backup.timer", "[Timer]"; "of a package")]
    #[test_case("run/systemd/system/etcd-backup.timer", "-> /dev/null"; "a mask until the next boot")]
    fn a_unit_in_another_directory_is_foreign(other: &str, content: &str) {
        assert_eq!(found(TIMER, &[(other, content)]), Some(format!("/{other} (which /{TIMER} would hide)")));
    }

    #[test]
    fn the_files_of_earlier_releases_are_ours() {
        let releases = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../testbed/releases");
        let roots = fs::read_dir(releases).unwrap().map(|release| release.unwrap().path().join("files"));
        let paths = roots.flat_map(|root| KNOWN.iter().map(move |known| root.join(&known.path)));
        let paths: Vec<PathBuf> = paths.filter(|path| path.exists()).collect();
        assert!(paths.len() >= 5, "{paths:?}");
        assert_eq!(Vec::from_iter(paths.iter().filter_map(|path| foreign(path))), []);
    }
}
