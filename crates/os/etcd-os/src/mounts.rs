//! Mount points, which can be neither removed nor renamed.
//!
//! The mount table is read as bytes. The crate `procfs` leaves `\040` in a path with a space, and fails on any path that is not UTF-8.

use std::ffi::OsString;
use std::io;
use std::os::unix::ffi::OsStringExt;
use std::path::{Component, Path, PathBuf};

const TABLE: &str = "/proc/self/mountinfo";
/// How many symbolic links the kernel follows in one path.
const LINKS: usize = 40;

/// Whether the directory is a mount point. This includes bind mounts.
///
/// # Errors
///
/// Fails if the path cannot be resolved, or the mount table cannot be read.
pub fn is_mount_point(directory: &Path) -> io::Result<bool> {
    let directory = directory.canonicalize()?;
    Ok(points(&std::fs::read(TABLE)?).any(|point| point == directory))
}

/// The mount point of a directory, which may not exist yet.
///
/// # Errors
///
/// Fails if the mount table cannot be read.
pub fn holding(directory: &Path) -> io::Result<PathBuf> {
    let table = std::fs::read(TABLE)?;
    Ok(nearest(directory, &points(&table).collect::<Vec<_>>()))
}

/// The type of the file system that contains a directory, such as `ext4`. The directory may not exist yet.
///
/// # Errors
///
/// Fails if the mount table cannot be read.
pub fn kind(directory: &Path) -> io::Result<String> {
    let table = std::fs::read(TABLE)?;
    Ok(kind_at(&table, &nearest(directory, &points(&table).collect::<Vec<_>>())))
}

/// Like [`kind`], but by the path alone. It follows no link, and so does not wait for a mount that hangs.
///
/// # Errors
///
/// Fails if the mount table cannot be read.
pub fn listed_kind(directory: &Path) -> io::Result<String> {
    let table = std::fs::read(TABLE)?;
    let point = points(&table).filter(|point| directory.starts_with(point)).max();
    Ok(kind_at(&table, &point.unwrap_or_default()))
}

fn kind_at(table: &[u8], point: &Path) -> String {
    // The last one that was mounted there covers the others.
    let line = table.split(|byte| *byte == b'\n').rfind(|line| points(line).any(|other| other == point));
    let line = String::from_utf8_lossy(line.unwrap_or_default());
    let kind = line.split_once(" - ").and_then(|(_, rest)| rest.split(' ').next());
    kind.unwrap_or_default().to_owned()
}

/// The nearest mount point at or above the directory. Symbolic links in the existing part of the path are resolved.
fn nearest(directory: &Path, mounted: &[PathBuf]) -> PathBuf {
    let there = directory.ancestors().find_map(|path| Some((path, path.canonicalize().ok()?)));
    let place = there.map(|(path, place)| directory.strip_prefix(path).map_or(place.clone(), |rest| place.join(rest)));
    // This removes a trailing slash.
    let place: PathBuf = place.as_deref().unwrap_or(directory).components().collect();
    let holds = |path: &&Path| mounted.iter().any(|point| point == path);
    place.ancestors().find(holds).unwrap_or(Path::new("/")).to_path_buf()
}

/// The mount point at or above the directory that should be mounted and is not, so that the directory does not hold the
/// right data. `None` if everything is mounted, or that is unknown.
#[must_use]
pub fn unmounted(directory: &Path) -> Option<PathBuf> {
    let table = std::fs::read(TABLE).ok()?;
    missing(directory, &wanted(Path::new("/")), &points(&table).collect::<Vec<_>>())
}

/// The nearest of the wanted mount points, at or above the directory, at which nothing is mounted. The kernel lists
/// mount points without symbolic links, while the directory and the wanted ones may have some.
fn missing(directory: &Path, wanted: &[PathBuf], mounted: &[PathBuf]) -> Option<PathBuf> {
    let resolved = |path: &Path| resolve(path, mounted);
    let is_mounted = |place: &PathBuf| mounted.contains(place);
    let mut absent: Vec<(PathBuf, &PathBuf)> = wanted.iter().map(|point| (resolved(point), point)).collect();
    absent.retain(|(place, _)| !is_mounted(place));
    // A link may itself be on a missing file system, so the path counts both as it is written and resolved.
    let target = resolved(directory);
    [directory, &target].into_iter().find_map(|way| {
        // Stop at a mounted file system: it contains the directory, even if a mount point above it is missing.
        let mut places = way.ancestors().map(resolved).take_while(|place| !is_mounted(place));
        places.find_map(|place| absent.iter().find(|(other, _)| *other == place).map(|(_, point)| (*point).clone()))
    })
}

/// The path without symbolic links. It need not exist, because the target of a link may only exist after mounting.
/// Mount points are not accessed, because that of an unreachable server would block.
fn resolve(path: &Path, mounted: &[PathBuf]) -> PathBuf {
    let (mut place, mut rest) = (PathBuf::new(), path.to_path_buf());
    let mut links = 0;
    loop {
        let mut components = rest.components();
        match components.next() {
            None => return place,
            Some(Component::CurDir) => {}
            Some(Component::ParentDir) => {
                place.pop();
            }
            Some(name) => place.push(name),
        }
        rest = components.as_path().to_path_buf();
        if links < LINKS
            && !mounted.contains(&place)
            && let Ok(target) = std::fs::read_link(&place)
        {
            links += 1;
            place.pop();
            rest = target.join(rest);
        }
    }
}

/// The mount points in `/etc/fstab`, and those of mount units of the administrator. Mount units of packages may be unused on purpose.
fn wanted(root: &Path) -> Vec<PathBuf> {
    let fstab = std::fs::read(root.join("etc/fstab")).unwrap_or_default();
    let fields = |line: &[u8]| {
        let mut fields = line.split(u8::is_ascii_whitespace).filter(|field| !field.is_empty());
        fields.next().filter(|device| !device.starts_with(b"#")).and(fields.next()).map(unescape)
    };
    let mut points: Vec<PathBuf> = fstab.split(|byte| *byte == b'\n').filter_map(fields).collect();
    for directory in ["etc/systemd/system", "run/systemd/system", "run/systemd/generator"] {
        let units = crate::files::entries(root.join(directory)).map(|entry| entry.path());
        let units = units.filter(|path| path.extension().is_some_and(|extension| extension == "mount"));
        points.extend(units.filter_map(|unit| std::fs::read_to_string(unit).ok()).filter_map(|text| {
            let place = text.lines().find_map(|line| line.trim().strip_prefix("Where")?.trim().strip_prefix('='))?;
            Some(PathBuf::from(place.trim()))
        }));
    }
    // Swap entries have `none`. The second line removes trailing slashes.
    points.retain(|point| point.is_absolute());
    points.iter().map(|point| point.components().collect()).collect()
}

/// The mount points: the fifth field of each line.
fn points(table: &[u8]) -> impl Iterator<Item = PathBuf> {
    let lines = table.split(|byte| *byte == b'\n');
    lines.filter_map(|line| line.split(|byte| *byte == b' ').nth(4)).map(unescape)
}

/// Decodes the octal escapes in a path, such as `\040` for a space.
fn unescape(field: &[u8]) -> PathBuf {
    let mut name = Vec::new();
    let mut rest = field;
    while let [first, tail @ ..] = rest {
        let code = tail.get(..3).filter(|_| *first == b'\\');
        let code = code.and_then(|digits| u8::from_str_radix(&String::from_utf8_lossy(digits), 8).ok());
        name.push(code.unwrap_or(*first));
        rest = if code.is_some() { tail.get(3..).unwrap_or_default() } else { tail };
    }
    PathBuf::from(OsString::from_vec(name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_mount_points() {
        assert!(is_mount_point(Path::new("/proc")).unwrap());
        assert_eq!(kind(Path::new("/proc/self/fd")).unwrap(), "proc");
        let directory = tempfile::tempdir().unwrap();
        assert!(!is_mount_point(directory.path()).unwrap());
        assert!(is_mount_point(&directory.path().join("missing")).is_err());
    }

    #[test]
    fn names_with_spaces_are_read() {
        let table =
            b"36 35 98:0 / /mnt/my\\040disk\\134x rw - ext4 /dev/sda1 rw\n37 35 0:5 / /proc rw - proc proc rw\n";
        let found: Vec<PathBuf> = points(table).collect();
        assert_eq!(found, [PathBuf::from("/mnt/my disk\\x"), PathBuf::from("/proc")]);
    }

    #[test]
    fn a_missing_file_system_is_reported() {
        let root = tempfile::tempdir().unwrap();
        let units = root.path().join("etc/systemd/system");
        std::fs::create_dir_all(&units).unwrap();
        let fstab = "# /dev/sda9 /commented ext4\nUUID=1 / ext4 defaults 0 1\nUUID=2\t/data/my\\040etcd/ ext4 defaults,nofail 0 2\n\
                     UUID=3 none swap sw 0 0\n";
        std::fs::write(root.path().join("etc/fstab"), fstab).unwrap();
        std::fs::write(units.join("wal.mount"), "[Mount]\nWhat=/dev/sdb\nWhere = /wal\n").unwrap();
        std::fs::write(units.join("other.service"), "Where=/other\n").unwrap();
        let wanted = wanted(root.path());
        let all = ["/", "/data/my etcd", "/wal"].map(PathBuf::from);
        assert_eq!(wanted, all);
        let missing = |directory: &str, mounted: &[PathBuf]| missing(Path::new(directory), &wanted, mounted);
        let root = &all[..1];
        assert_eq!(missing("/data/my etcd", root), Some(all[1].clone()));
        assert_eq!(missing("/data/my etcd/of/etcd", root), Some(all[1].clone()));
        assert_eq!(missing("/wal/x", root), Some(all[2].clone()));
        assert_eq!(missing("/wal/x", &all), None);
        assert_eq!(missing("/data/other", root), None);
    }

    #[test]
    fn what_is_mounted_below_a_missing_mount_point_counts() {
        let path = |text: &str| PathBuf::from(text);
        let (wanted, mounted) = ([path("/nowhere")], [path("/"), path("/nowhere/data")]);
        assert_eq!(missing(Path::new("/nowhere/data/etcd"), &wanted, &mounted), None);
        assert_eq!(missing(Path::new("/nowhere/other"), &wanted, &mounted), Some(path("/nowhere")));
        assert_eq!(nearest(Path::new("/nowhere/data/etcd/"), &mounted), path("/nowhere/data"));
        assert_eq!(nearest(Path::new("/nowhere/other"), &mounted), path("/"));
    }

    #[test]
    fn links_in_any_part_of_both_paths_are_resolved() {
        let directory = tempfile::tempdir().unwrap();
        let place = |path: &str| directory.path().canonicalize().unwrap().join(path);
        std::fs::create_dir_all(place("real/etcd")).unwrap();
        for (link, target) in [("srv2", "real"), ("other", "real/../srv2"), ("loop", "loop")] {
            std::os::unix::fs::symlink(target, place(link)).unwrap();
        }
        let names = ["srv2/etcd", "real/etcd", "other/etcd"];
        for (point, data) in names.iter().flat_map(|point| names.map(|data| (place(point), place(data).join("new")))) {
            let wanted = [place("loop/x"), point.clone()];
            assert_eq!(missing(&data, &wanted, &[place("real/etcd")]), None);
            assert_eq!(missing(&data, &wanted, &[]), Some(point));
        }
    }

    #[test]
    fn a_link_to_a_missing_file_system_is_followed() {
        let directory = tempfile::tempdir().unwrap();
        let (link, disk) = (directory.path().join("link"), directory.path().join("disk"));
        std::os::unix::fs::symlink("disk/etcd", &link).unwrap();
        let wanted = [disk.clone()];
        assert_eq!(missing(&link, &wanted, &[]), Some(disk.clone()));
        std::fs::create_dir_all(disk.join("etcd")).unwrap();
        assert_eq!(missing(&link, &wanted, &[]), Some(disk.clone()));
        assert_eq!(missing(&link, &wanted, &wanted), None);
    }
}
