//! Lets a server's own programs check a file, as the server's user, so that they also find files that it cannot read.

use crate::server::Server;
use etcd_errors::{Refusal, refusal};
use etcd_os::daemons::Daemon;
use etcd_os::log::Logged;
use etcd_os::programs;
use itertools::Itertools;
use std::fs::Permissions;
use std::io::Write;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::Command;

/// Checks a file with scrape jobs.
pub(crate) fn config(server: &Server, path: &Path) -> Result<(), Refusal> {
    let Some(daemon) = &server.daemon else { return Ok(()) };
    let mut command = if daemon.program == "prometheus" {
        promtool(daemon, "config", path)?
    } else {
        let mut command = daemon.command(&daemon.executable);
        command.args(["-promscrape.config.dryRun", "-loggerLevel=ERROR"]);
        command.arg(format!("-promscrape.config={}", path.display()));
        let counts =
            |flag: &&String| flag.contains("-promscrape.config.strictParse") || flag.contains("-envflag.enable");
        command.args(daemon.arguments.iter().filter(counts));
        command.args(daemon.flags("envflag.prefix").iter().map(|prefix| format!("-envflag.prefix={prefix}")));
        command
    };
    run(&mut command).map_err(|said| {
        refusal!(ServerConfiguration, server.name; "{} would reject its configuration ({said}): correct that", server.name)
    })
}

/// Checks the content of a file of rules.
pub(crate) fn rules(server: &Server, text: &str) -> Result<(), Refusal> {
    let Some(daemon) = &server.daemon else { return Ok(()) };
    let rejected = |said: String| {
        refusal!(ServerConfiguration, server.name;
            "{} would reject the rules ({said}): correct etcd_monitor_alerts, or disable that alert there", server.name)
    };
    // Not in TMPDIR, which may be private.
    let written = tempfile::NamedTempFile::new_in("/tmp").and_then(|mut file| {
        file.write_all(text.as_bytes())?;
        file.as_file().set_permissions(Permissions::from_mode(0o644))?;
        Ok(file)
    });
    let file = written.map_err(|error| {
        refusal!(ServerConfiguration, server.name; "the rules cannot be checked in /tmp ({error}): correct that")
    })?;
    if daemon.program == "prometheus" {
        return run(&mut promtool(daemon, "rules", file.path())?).map_err(rejected);
    }
    let arguments = ["-dryRun".to_owned(), "-loggerLevel=ERROR".to_owned(), format!("-rule={}", file.path().display())];
    run(daemon.command(&daemon.executable).args(arguments)).map_err(rejected)
}

fn promtool(daemon: &Daemon, what: &str, path: &Path) -> Result<Command, Refusal> {
    let beside = Some(daemon.executable.with_file_name("promtool")).filter(|path| path.exists());
    let program = beside.or_else(|| programs::find("promtool")).ok_or_else(|| {
        refusal!(ServerConfiguration, daemon.unit;
            "the files of {} cannot be checked without promtool: install it (on Debian 13: apt install promtool)", daemon.unit)
    })?;
    let mut command = daemon.command(&program);
    command.args(["check", what]).arg(path);
    Ok(command)
}

/// What the program has said, if it fails.
fn run(command: &mut Command) -> Result<(), String> {
    let output = command.logged().output().map_err(|error| format!("{}: {error}", command.get_program().display()))?;
    let said = String::from_utf8_lossy(if output.stderr.is_empty() { &output.stdout } else { &output.stderr });
    let words: String = said.split_whitespace().join(" ").chars().take(600).collect();
    if output.status.success() { Ok(()) } else { Err(words) }
}
