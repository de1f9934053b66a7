//! Finds drop-ins of a unit, and their directives that change the command, the user or the environment. Only the
//! effective value of a directive counts, after all drop-ins.

use etcd_facts::{DropIn, Fact};
use std::io;
use std::path::{Path, PathBuf};

/// Directives in `[Service]` of which the last value counts, with the values that have the effect of the unit's own.
const SINGLE: &[(&str, &[&str])] = &[
    ("DynamicUser", OFF),
    ("Group", &["etcd"]),
    ("NetworkNamespacePath", &[""]),
    ("PAMName", &[""]),
    ("PrivateNetwork", OFF),
    ("PrivateUsers", OFF),
    ("RootDirectory", &["", "/"]),
    ("RootEphemeral", OFF),
    ("RootImage", &[""]),
    ("Type", &["notify"]),
    ("User", &["etcd"]),
    ("WorkingDirectory", &["", "/"]),
];
/// The spellings of false.
const OFF: &[&str] = &["", "0", "f", "false", "n", "no", "off"];
/// Lists whose entries change what etcd can see or do. An empty value removes the earlier entries.
const LISTS: &[&str] = &[
    "AmbientCapabilities",
    "BindPaths",
    "BindReadOnlyPaths",
    "ExtensionDirectories",
    "ExtensionImages",
    "MountImages",
    "TemporaryFileSystem",
];
/// Lists of variables, which an empty value clears too.
const VARIABLES: &[&str] = &["Environment", "EnvironmentFile", "PassEnvironment"];
/// Lists that the unit depends on. A drop-in may add to them, but not reset them.
const ADDED_TO: &[&str] = &["ExecStartPre", "ExecCondition", "RuntimeDirectory", "UnsetEnvironment"];

/// Reads an `EnvironmentFile`.
type Reader<'a> = &'a dyn Fn(&str) -> io::Result<String>;

/// The drop-ins that are loaded, or would be after `systemctl daemon-reload`.
///
/// # Errors
///
/// Fails if a directory of drop-ins cannot be read.
pub(super) fn observe(unit: &str, loaded: &[PathBuf]) -> io::Result<Vec<DropIn>> {
    let mut paths = etcd_os::systemd::drop_ins(Path::new("/"), unit)?;
    // Add loaded drop-ins from other directories, such as that of `systemctl set-property`. Those that no longer exist
    // are unloaded with the next daemon-reload.
    let is_new = |path: &&PathBuf| path.exists() && paths.iter().all(|other| other.file_name() != path.file_name());
    let others: Vec<PathBuf> = loaded.iter().filter(is_new).cloned().collect();
    paths.extend(others);
    // systemd applies them in the order of their names.
    paths.sort_by(|one, other| one.file_name().cmp(&other.file_name()));
    // Links to /dev/null mask a drop-in.
    paths.retain(|path| std::fs::canonicalize(path).map_or(true, |place| place != Path::new("/dev/null")));
    let texts: Vec<io::Result<String>> = paths.iter().map(std::fs::read_to_string).collect();
    let readable: Vec<&str> = texts.iter().map(|text| text.as_deref().unwrap_or_default()).collect();
    let changes = changes(&readable, &|file| std::fs::read_to_string(file));
    let facts = texts.into_iter().zip(changes).map(|(text, changes)| Fact::from(text.map(|_| changes)));
    Ok(paths.into_iter().zip(facts).map(|(path, changes)| DropIn { path, changes }).collect())
}

/// For each drop-in, the directives that change the command, the user or the environment, and are not overridden later.
fn changes(texts: &[&str], file: Reader<'_>) -> Vec<Vec<String>> {
    let mut effective: Vec<(usize, String, String)> = Vec::new();
    for (index, text) in texts.iter().enumerate() {
        for (key, value) in directives(text) {
            let is_list = LISTS.contains(&key.as_str()) || VARIABLES.contains(&key.as_str());
            if (is_list && value.is_empty()) || SINGLE.iter().any(|(name, _)| *name == key) {
                effective.retain(|(_, earlier, _)| *earlier != key);
            }
            effective.push((index, key, value));
        }
    }
    let mut found = vec![Vec::new(); texts.len()];
    for (index, key, value) in effective {
        found[index].extend(change(&key, &value, file));
    }
    found
}

/// The keys and values in `[Service]`.
fn directives(text: &str) -> Vec<(String, String)> {
    let mut section = "";
    let mut found = Vec::new();
    let text = text.replace("\\\r\n", " ").replace("\\\n", " ");
    for line in text.lines().map(str::trim).filter(|line| !line.starts_with(['#', ';'])) {
        if let Some(name) = line.strip_prefix('[').and_then(|line| line.strip_suffix(']')) {
            section = name;
        } else if let Some((key, value)) = line.split_once('=').filter(|_| section == "Service") {
            found.push((key.trim().to_owned(), value.trim().to_owned()));
        }
    }
    found
}

/// The directive as it is reported, if it changes the command, the user or the environment.
fn change(key: &str, value: &str, file: Reader<'_>) -> Option<String> {
    let named = |names: Vec<String>| (!names.is_empty()).then(|| format!("{key}={}", names.join(" ")));
    let changes = match key {
        "Environment" => return named(words(value).filter_map(|pair| steers(&pair)).collect()),
        "PassEnvironment" => return named(words(value).filter(|name| is_steering(name)).collect()),
        "EnvironmentFile" if !value.is_empty() => {
            return in_file(value, file).map(|found| format!("{key}={value} ({found})"));
        }
        "ExecStart" => true,
        // Without it, etcd cannot report that it is ready.
        "UnsetEnvironment" if value.contains("NOTIFY_SOCKET") => true,
        _ if ADDED_TO.contains(&key) => value.is_empty(),
        _ if LISTS.contains(&key) => !value.is_empty(),
        _ => SINGLE.iter().any(|(name, same)| *name == key && !same.contains(&value.to_lowercase().as_str())),
    };
    changes.then(|| format!("{key}={value}"))
}

/// The variables of an `EnvironmentFile` that etcd reads, or why it cannot be read.
fn in_file(value: &str, file: Reader<'_>) -> Option<String> {
    match file(value.trim_start_matches('-')) {
        Ok(text) => {
            let names: Vec<String> =
                text.lines().filter_map(|line| steers(line.trim().trim_start_matches("export "))).collect();
            (!names.is_empty()).then(|| names.join(" "))
        }
        Err(error) if error.kind() == io::ErrorKind::NotFound && value.starts_with('-') => None,
        Err(error) => Some(error.to_string()),
    }
}

/// The name of the variable, if etcd reads it.
fn steers(pair: &str) -> Option<String> {
    let (name, _) = pair.split_once('=')?;
    is_steering(name.trim()).then(|| name.trim().to_owned())
}

/// Whether etcd or the dynamic linker reads the variable. Others, such as `GOMAXPROCS`, only affect the process, and the
/// unit unsets those that name a proxy.
fn is_steering(name: &str) -> bool {
    let upper = name.to_ascii_uppercase();
    upper.starts_with("ETCD_") || upper.starts_with("LD_")
}

/// Splits a value into words, and removes quotes.
fn words(value: &str) -> impl Iterator<Item = String> {
    let mut words = vec![String::new()];
    let mut quote = None;
    for letter in value.chars() {
        match (letter, quote) {
            ('"' | '\'', None) => quote = Some(letter),
            (_, Some(open)) if letter == open => quote = None,
            (_, None) if letter.is_whitespace() => words.push(String::new()),
            _ => {
                if let Some(word) = words.last_mut() {
                    word.push(letter);
                }
            }
        }
    }
    words.into_iter().filter(|word| !word.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case("[Service]\nMemoryMax=4G\nNice=-5\nLimitNOFILE=1\nOOMScoreAdjust=-9\n", &[]; "limits")]
    #[test_case("[Service]\nExecStartPre=/bin/sleep 80\nExecStopPost=/bin/true\n", &[]; "further commands")]
    #[test_case("[Unit]\nAfter=x.mount\n[Service]\nRestartSec=5\n", &[]; "order and restarts")]
    #[test_case("[Service]\nEnvironment=GOMAXPROCS=4 \"GOGC=50\"\n", &[]; "variables of the process")]
    #[test_case("[Service]\n# User=root\n;Group=root\n", &[]; "comments")]
    #[test_case("[Service]\nUser = root\n", &["User=root"]; "as whom")]
    #[test_case("[Service]\nExecStart=\nExecStart=/usr/bin/etcd \\\n --name x\n", &["ExecStart=", "ExecStart=/usr/bin/etcd   --name x"]; "what")]
    #[test_case("[Service]\nEnvironment=\"ETCD_NAME=x\" A=b LD_PRELOAD=/x\n", &["Environment=ETCD_NAME LD_PRELOAD"]; "with what, and no values")]
    #[test_case("[Service]\nExecStartPre=\n", &["ExecStartPre="]; "what the unit does before is taken away")]
    #[test_case("[Service]\nEnvironmentFile=/some\n", &["EnvironmentFile=/some (ETCD_NAME)"]; "a file of variables")]
    #[test_case("[Service]\nEnvironmentFile=/plain\nEnvironmentFile=-/none\n", &[]; "files without such variables")]
    #[test_case("[Service]\nEnvironmentFile=/none\n", &["EnvironmentFile=/none (entity not found)"]; "a file that is missing")]
    #[test_case("[Service]\nProcSubset=all\nProtectProc=default\nNoNewPrivileges=no\nLoadCredential=\nPrivateNetwork=no\nProtectSystem=no\nReadWritePaths=\n", &[]; "of LXC")]
    #[test_case("[Service]\nPrivateUsers=False\nDynamicUser=0\nBindPaths=\nRootDirectory=\nEnvironment=\n", &[]; "turned off")]
    #[test_case("[Service]\nUser=etcd\nGroup=etcd\nType=notify\nRuntimeDirectory=etcd\n", &[]; "the values of the unit")]
    #[test_case("[Service]\nEnvironment=https_proxy=http://proxy\nUnsetEnvironment=A\n", &[]; "variables that are unset")]
    #[test_case("[Service]\nUnsetEnvironment=\nUnsetEnvironment=NOTIFY_SOCKET\n", &["UnsetEnvironment=", "UnsetEnvironment=NOTIFY_SOCKET"]; "other variables are unset")]
    #[test_case("[Service]\nPrivateNetwork=no\nPrivateNetwork=yes\nUser=\n", &["PrivateNetwork=yes", "User="]; "turned on, and root")]
    fn tells_what_changes_the_member(text: &str, wanted: &[&str]) {
        let file = |path: &str| match path {
            "/some" => Ok("# x\nexport ETCD_NAME=x\nB=c\n".to_owned()),
            "/plain" => Ok("B=c\n".to_owned()),
            _ => Err(io::Error::from(io::ErrorKind::NotFound)),
        };
        assert_eq!(changes(&[text], &file), [wanted]);
    }

    #[test]
    fn later_drop_ins_override_earlier_ones() {
        let first = "[Service]\nPrivateNetwork=yes\nUser=root\nBindPaths=/a\nEnvironment=ETCD_NAME=x\nMountImages=/b\n";
        let second = "[Service]\nPrivateNetwork=no\nUser=nobody\nBindPaths=\nEnvironment=\nMountImages=/c\n";
        let found = changes(&[first, second], &|_| Ok(String::new()));
        assert_eq!(found, [vec!["MountImages=/b"], vec!["User=nobody", "MountImages=/c"]]);
    }
}
