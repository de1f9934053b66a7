//! Keeps secrets and snapshots out of git, with rules in the `.gitignore` of their own directory. Other lines of that file stay.

use etcd_errors::{Failure, quoted, refused};
use etcd_os::files;
use etcd_os::log::Logged;
use std::ffi::OsStr;
use std::fs::File;
use std::io::{self, Read};
use std::path::Path;
use std::process::Command;

const FILE: &str = ".gitignore";
const BEGIN: &str = "# Begin of the rules of quorum.etcd, which keep secrets and snapshots out of git.";
const END: &str = "# End of the rules of quorum.etcd.";
const EVERYTHING: &str = "*";
/// The notes of which clusters use a CA. They go wherever its key does.
const CLAIMS: &str = "/.*.cluster";
const VAULT_HEADER: &[u8; 15] = b"$ANSIBLE_VAULT;";

/// Ignores all of a directory that holds only our files, except those that Ansible Vault has encrypted. The rules themselves may be
/// committed, so that they also protect a key that is copied into a clone.
///
/// # Errors
///
/// Fails if the rules cannot be written.
pub fn ignore_directory(dir: &Path) -> io::Result<()> {
    let mut exceptions = vec![format!("!/{FILE}")];
    for path in files::entries(dir).map(|entry| entry.path()).filter(|path| is_vaulted(path)) {
        // A certificate is no secret, but a checkout that has it without its key has no usable CA.
        let certificate = path.extension().is_some_and(|ending| ending == "key").then(|| path.with_extension("crt"));
        let names = certificate.iter().chain([&path]).filter_map(|path| path.file_name());
        exceptions.extend(names.map(|name| format!("!{}", pattern(name))));
        exceptions.extend(certificate.map(|_| format!("!{CLAIMS}")));
    }
    exceptions.sort();
    update(dir, |_| std::iter::once(EVERYTHING.to_owned()).chain(exceptions).collect())
}

/// Ignores the files that match these patterns, in a directory that may hold the user's files too.
///
/// # Errors
///
/// Fails if the rules cannot be written.
pub fn ignore_matching(dir: &Path, patterns: &[impl AsRef<str>]) -> io::Result<()> {
    update(dir, |mut rules| {
        for pattern in patterns.iter().map(AsRef::as_ref) {
            if !rules.iter().any(|rule| rule == pattern || rule == EVERYTHING) {
                rules.push(pattern.to_owned());
            }
        }
        rules
    })
}

/// The pattern that matches exactly this name in the directory of the rules.
#[must_use]
pub fn pattern(name: &OsStr) -> String {
    let mut pattern = String::from("/");
    for letter in name.to_string_lossy().chars() {
        match letter {
            '\\' | '*' | '?' | '[' | ' ' => pattern.extend(['\\', letter]),
            '\n' | '\r' => pattern.push('?'),
            _ => pattern.push(letter),
        }
    }
    pattern
}

/// Whether a checkout of git contains the directory.
#[must_use]
pub fn is_in_checkout(dir: &Path) -> bool {
    dir.canonicalize().is_ok_and(|dir| dir.ancestors().any(|ancestor| ancestor.join(".git").exists()))
}

/// Refuses to put a secret into a file that git tracks, because no rule keeps such a file out of the next commit.
///
/// # Errors
///
/// With the command that ends the tracking.
pub fn refuse_tracked(path: &Path) -> Result<(), Failure> {
    let (dir, name) = (files::parent(path), path.file_name().unwrap_or_default());
    if staged_content(path).is_none() {
        return Ok(());
    }

    Err(refused!(UnusablePath;
        "git tracks {}, and would commit the unencrypted secret that this run puts there: run git -C {} rm --cached {}, and \
         this again; afterwards, encrypt the file with ansible-vault before you add it",
        path.display(), quoted(&dir.to_string_lossy()), quoted(&name.to_string_lossy())))
}

/// Whether git has this private key unencrypted. A filter such as git-crypt encrypts it only in the repository.
#[must_use]
pub fn has_plain_key(path: &Path) -> bool {
    staged_content(path).is_some_and(|content| String::from_utf8_lossy(&content).contains("PRIVATE KEY-----"))
}

/// What the index has of a file. `None` if git does not track it.
fn staged_content(path: &Path) -> Option<Vec<u8>> {
    let dir = Some(files::parent(path)).filter(|dir| is_in_checkout(dir))?;
    let object = format!(":./{}", path.file_name()?.to_str()?);
    let output = Command::new("git").arg("-C").arg(dir).args(["cat-file", "blob", &object]).logged().output().ok()?;
    output.status.success().then_some(output.stdout)
}

fn is_vaulted(path: &Path) -> bool {
    let mut header = [0; VAULT_HEADER.len()];
    path.is_file()
        && File::open(path).and_then(|mut file| file.read_exact(&mut header)).is_ok()
        && header == *VAULT_HEADER
}

/// Replaces our rules by what `change` makes of them. Writes nothing if they stay the same.
fn update(dir: &Path, change: impl FnOnce(Vec<String>) -> Vec<String>) -> io::Result<()> {
    let path = dir.join(FILE);
    let text = files::existing(std::fs::read_to_string(&path))?.unwrap_or_default();
    let parts = text.rsplit_once(BEGIN).and_then(|(before, rest)| Some((before, rest.split_once(END)?)));
    let (before, (ours, after)) = parts.unwrap_or((&text, ("", "\n")));

    let rules: Vec<String> = ours.lines().filter(|line| !line.is_empty()).map(str::to_owned).collect();
    let desired = change(rules.clone());
    if desired == rules {
        return Ok(());
    }
    let separator = if before.is_empty() || before.ends_with('\n') { "" } else { "\n" };
    let text = format!("{before}{separator}{BEGIN}\n{}\n{END}{after}", desired.join("\n"));
    files::write_atomic(&path, text.as_bytes(), None, 0o644)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs;

    /// What git would stage of a project.
    fn staged(project: &Path) -> Vec<String> {
        let git = |arguments: &[&str]| {
            let mut git = Command::new("git");
            git.env("HOME", project).env_remove("XDG_CONFIG_HOME").current_dir(project);
            let output = git.args(arguments).output().unwrap();
            assert!(output.status.success(), "{output:?}");
            String::from_utf8(output.stdout).unwrap()
        };
        git(&["init"]);
        git(&["ls-files", "-z", "--others", "--exclude-standard"]).split_terminator('\0').map(String::from).collect()
    }

    #[test]
    fn only_what_the_vault_has_encrypted_is_staged() {
        let project = tempfile::tempdir().unwrap();
        let ca = project.path().join("ca");
        fs::create_dir_all(ca.join("rotation")).unwrap();
        for name in ["ca.key", "ca.crt", ".etcd.cluster", "rotation/ca.key"] {
            fs::write(ca.join(name), "-----BEGIN").unwrap();
        }
        ignore_directory(&ca).unwrap();
        assert_eq!(staged(project.path()), ["ca/.gitignore"]);

        fs::write(ca.join("ca.key"), "$ANSIBLE_VAULT;1.1;AES256\n6162").unwrap();
        ignore_directory(&ca).unwrap();
        assert_eq!(staged(project.path()), ["ca/.etcd.cluster", "ca/.gitignore", "ca/ca.crt", "ca/ca.key"]);

        fs::write(ca.join("ca.key"), "-----BEGIN").unwrap();
        ignore_directory(&ca).unwrap();
        assert_eq!(staged(project.path()), ["ca/.gitignore"]);
    }

    #[test]
    fn no_secret_replaces_a_file_that_git_tracks() {
        let project = tempfile::tempdir().unwrap();
        let key = project.path().join("ca.key");
        fs::write(&key, "$ANSIBLE_VAULT;1.1;AES256\n6162").unwrap();
        refuse_tracked(&key).unwrap();
        assert_eq!(staged(project.path()), ["ca.key"]);
        refuse_tracked(&key).unwrap();

        let shell = |line: &str| Command::new("sh").args(["-c", line]).current_dir(project.path()).status().unwrap();
        assert!(shell("git add ca.key").success());
        let message = refuse_tracked(&key).unwrap_err().msg;
        let remedy = message.split_once(": run ").unwrap().1.split_once(", and this again").unwrap().0;
        assert!(shell(remedy).success(), "{message}");
        refuse_tracked(&key).unwrap();
    }

    #[test]
    fn the_files_and_rules_of_the_user_stay() {
        let project = tempfile::tempdir().unwrap();
        let dir = project.path();
        for name in ["site.yml", "a.db", "a [1].env", "a 1.env", "notes.bak", "later.log"] {
            fs::write(dir.join(name), "").unwrap();
        }
        fs::write(dir.join(FILE), "*.bak").unwrap();
        ignore_matching(dir, &["/*.db"]).unwrap();
        fs::write(dir.join(FILE), fs::read_to_string(dir.join(FILE)).unwrap() + "*.log\n").unwrap();
        ignore_matching(dir, &[pattern("a [1].env".as_ref())]).unwrap();
        assert_eq!(staged(dir), [".gitignore", "a 1.env", "site.yml"]);

        let saved_on_windows = fs::read_to_string(dir.join(FILE)).unwrap().replace('\n', "\r\n");
        fs::write(dir.join(FILE), &saved_on_windows).unwrap();
        ignore_matching(dir, &["/*.db"]).unwrap();
        assert_eq!(fs::read_to_string(dir.join(FILE)).unwrap(), saved_on_windows);
    }
}
