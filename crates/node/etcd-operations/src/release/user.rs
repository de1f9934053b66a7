//! The system user that etcd runs as.

use etcd_os::log::Logged;
use etcd_os::{files, programs};
use std::io::{self, Write};
use std::path::Path;
use std::process::Stdio;

/// Its home directory, as in Debian's package. It is not created.
const HOME: &str = "/var/lib/etcd";

pub(crate) fn exists(user: &str) -> bool {
    files::resolve_owner(user, "0").is_ok()
}

/// Creates the user, with a group of the same name.
///
/// # Errors
///
/// Fails with the message of `useradd`.
pub(crate) fn create(user: &str) -> io::Result<()> {
    add(user)?;
    // useradd syncs its files, but not their names.
    files::sync_dir(Path::new("/etc"))
}

fn add(user: &str) -> io::Result<()> {
    // If this fails, useradd reports why.
    let _ = declare(user);
    if exists(user) {
        return Ok(());
    }
    let has_group = files::resolve_owner("0", user).is_ok();
    let group = if has_group { format!("--gid={user}") } else { "--user-group".to_owned() };
    let mut useradd = programs::command("useradd");
    useradd.args(["--system", "--no-create-home", "--home-dir", HOME, "--shell", "/usr/sbin/nologin", &group, user]);
    programs::run(&mut useradd)?.map(drop).map_err(|said| io::Error::other(said.replace('\n', " ")))
}

/// Lets systemd-sysusers create the user, which needs no other program.
fn declare(user: &str) -> io::Result<()> {
    let mut command = programs::command("systemd-sysusers");
    let mut child =
        command.arg("-").stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null()).logged().spawn()?;
    let line = format!("u {user} - \"etcd\" {HOME}\n");
    let written = child.stdin.take().map_or(Ok(()), |mut input| input.write_all(line.as_bytes()));
    child.wait()?;
    written
}
