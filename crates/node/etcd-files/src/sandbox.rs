//! The directives that sandbox etcd's unit, for this configuration on this host.
//!
//! No directive mounts anything at or above a path that etcd uses. So disks that are mounted late appear, `etcd-check` finds the same
//! mount points as the host, and data directories can be replaced. That rules out `ProtectSystem=strict` with `ReadWritePaths`.

/// The paths and ports in a configuration.
mod needs;

use crate::params::DesiredFile;
use etcd_facts::Object;
use etcd_os::log::Logged;
use etcd_os::programs;
use itertools::Itertools;
use needs::Needs;
use std::path::Path;
use std::process::Stdio;

/// What stands for the directives in the content of a file.
const PLACEHOLDER: &str = "@sandbox@";
/// The unit that the running member was started with.
const STARTED_WITH: &str = "/run/etcd/etcd.service";
const HEADER: &str = "# The sandbox, as far as the paths in etcd's configuration allow it. etcd_sandbox turns it off.";
const UNSUPPORTED: &str = "# This host does not support:";

const DIRECTIVES: &[&str] = &[
    "NoNewPrivileges=yes",
    // An executable that has this as a file capability does not start without it.
    "CapabilityBoundingSet=CAP_NET_BIND_SERVICE",
    LOW_PORTS,
    SYSTEM,
    HOME,
    TMP,
    "PrivateDevices=yes",
    "ProtectClock=yes",
    "ProtectControlGroups=yes",
    "ProtectHostname=yes",
    "ProtectKernelLogs=yes",
    "ProtectKernelModules=yes",
    "ProtectKernelTunables=yes",
    // Not ProcSubset=pid: Go reads the limit of the listen queue from /proc/sys, and the metrics need /proc/stat.
    "ProtectProc=invisible",
    // etcd asks netlink for the default route.
    "RestrictAddressFamilies=AF_INET AF_INET6 AF_NETLINK AF_UNIX",
    "RestrictNamespaces=yes",
    "RestrictRealtime=yes",
    "RestrictSUIDSGID=yes",
    "LockPersonality=yes",
    "MemoryDenyWriteExecute=yes",
    "SystemCallArchitectures=native",
    // With chown, which log rotation calls.
    "SystemCallFilter=@system-service",
    "SystemCallErrorNumber=EPERM",
];
const LOW_PORTS: &str = "AmbientCapabilities=CAP_NET_BIND_SERVICE";
const SYSTEM: &str = "ProtectSystem=full";
const HOME: &str = "ProtectHome=yes";
const TMP: &str = "PrivateTmp=yes";

/// Puts the directives into the files that have the placeholder.
///
/// To find those that the host supports, it starts a service. With `is_preview`, it saves that for a file that changes in any case.
pub(crate) fn fill(files: &mut [DesiredFile], config: Option<&Object>, binary: &str, is_preview: bool) {
    let has_sandbox = |path: &Path| std::fs::read_to_string(path).is_ok_and(|unit| unit.contains(HEADER));
    for DesiredFile { path, present, .. } in files.iter_mut().filter(|file| !file.sensitive) {
        let Some(present) = present else { continue };
        let text = String::from_utf8_lossy(present.content.bytes());
        if text.contains(PLACEHOLDER) && (!is_preview || has_sandbox(path)) {
            let lines = lines(config.unwrap_or(&Object::new()), binary);
            present.content = text.replace(PLACEHOLDER, &lines).into_bytes().into();
        }
    }
}

/// The lines for the section `[Service]`.
fn lines(config: &Object, binary: &str) -> String {
    let binary = etcd_host::executable::etcd(binary).unwrap_or_else(|| binary.into());
    // A member that runs in the sandbox has proved it, so that runs without changes start nothing.
    let proved = std::fs::read_to_string(STARTED_WITH).ok().and_then(|unit| unsupported_in(&unit));
    render(&Needs::of(config, &binary), &proved.unwrap_or_else(|| unsupported(starts_with)))
}

fn render(needs: &Needs, unsupported: &[&str]) -> String {
    let fitted = |directive: &&'static str| match *directive {
        LOW_PORTS if !needs.low_port => None,
        SYSTEM if needs.writes_in(&["/usr", "/boot", "/efi"]) => None,
        SYSTEM if needs.writes_in(&["/etc"]) => Some("ProtectSystem=yes"),
        HOME if needs.uses(&["/home", "/root", "/run/user"]) => None,
        TMP if needs.uses(&["/tmp", "/var/tmp"]) => None,
        other => Some(other),
    };
    let names: Vec<&str> = unsupported.iter().map(|directive| name(directive)).collect();
    let note = (!names.is_empty()).then(|| format!("{UNSUPPORTED} {}", names.join(" ")));
    let directives = DIRECTIVES.iter().filter(|directive| !unsupported.contains(directive)).filter_map(fitted);
    std::iter::once(HEADER).chain(note.as_deref()).chain(directives).join("\n")
}

fn name(directive: &str) -> &str {
    directive.split_once('=').map_or(directive, |(name, _)| name)
}

/// The directives that a unit has noted as unsupported. `None` if it has no sandbox.
fn unsupported_in(unit: &str) -> Option<Vec<&'static str>> {
    let names = unit.lines().find_map(|line| line.strip_prefix(UNSUPPORTED)).unwrap_or_default();
    let noted = |directive: &&str| names.split_whitespace().any(|other| other == name(directive));
    unit.contains(HEADER).then(|| DIRECTIVES.iter().copied().filter(noted).collect())
}

/// The directives with which no service starts: containers may forbid mounts or filters, and an old systemd lacks some.
fn unsupported(starts_with: impl Fn(&[&str]) -> bool) -> Vec<&'static str> {
    // If no service can be started at all, the host has shown nothing.
    if starts_with(DIRECTIVES) || !starts_with(&[]) {
        return Vec::new();
    }
    let (mut working, mut failing) = (Vec::new(), Vec::new());
    for directive in DIRECTIVES {
        let tried = [working.as_slice(), &[*directive]].concat();
        if starts_with(&tried) { &mut working } else { &mut failing }.push(*directive);
    }
    failing
}

/// Whether a transient service of an unprivileged user runs with these directives. It leaves nothing behind.
fn starts_with(directives: &[&str]) -> bool {
    let mut command = programs::command("systemd-run");
    command.args(["--quiet", "--collect", "--no-ask-password", "--service-type=oneshot", "--uid=nobody"]);
    command.args(["--description=Test of the sandbox for etcd", "--property=DefaultDependencies=no"]);
    command.args(directives.iter().map(|directive| format!("--property={directive}"))).arg("/bin/true");
    let status = command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null()).logged().status();
    status.is_ok_and(|status| status.success())
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};
    use std::path::Path;
    use test_case::test_case;

    fn missing(config: &Value, binary: &str) -> Vec<&'static str> {
        let text = render(&Needs::of(config.as_object().unwrap(), Path::new(binary)), &[]);
        DIRECTIVES.iter().copied().filter(|directive| !text.contains(directive)).collect()
    }

    #[test_case(&json!({ "data-dir": "/data/etcd", "peer-transport-security": { "cert-file": "/etc/etcd/c" } }), &[LOW_PORTS]; "defaults")]
    #[test_case(&json!({ "data-dir": "/homes/etcd", "log-outputs": ["stderr", "/var/log/etcd.log"] }), &[LOW_PORTS]; "other places")]
    #[test_case(&json!({ "data-dir": "/home/etcd", "wal-dir": "/var/tmp/wal" }), &[LOW_PORTS, HOME, TMP]; "data in private places")]
    #[test_case(&json!({ "data-dir": "/usr/local/etcd" }), &[LOW_PORTS, SYSTEM]; "data among programs")]
    #[test_case(&json!({ "log-outputs": ["/etc/etcd/log"] }), &[LOW_PORTS, SYSTEM]; "a log among settings")]
    #[test_case(&json!({ "client-transport-security": { "key-file": "/home/pki/k" } }), &[LOW_PORTS, HOME]; "a key")]
    #[test_case(&json!({ "auth-token": "jwt,pub-key=/tmp/k,sign-method=RS256" }), &[LOW_PORTS, TMP]; "a key for tokens")]
    #[test_case(&json!({ "listen-client-urls": "https://[::1]:443,unix:///tmp/etcd" }), &[TMP]; "a low port and a socket")]
    fn the_sandbox_leaves_what_etcd_needs(config: &Value, wanted: &[&str]) {
        assert_eq!(missing(config, "/usr/bin/etcd"), wanted);
    }

    #[test]
    fn links_are_followed_even_to_a_missing_disk() {
        let scratch = tempfile::tempdir().unwrap();
        let link = scratch.path().join("data");
        std::os::unix::fs::symlink("/home/no/such/disk", &link).unwrap();
        assert!(missing(&json!({ "data-dir": link.join("etcd") }), "/usr/bin/etcd").contains(&HOME));
        assert!(missing(&json!({}), "/home/admin/etcd").contains(&HOME));
    }

    #[test]
    fn what_the_host_cannot_do_is_left_out_and_remembered() {
        let found = unsupported(|tried| !tried.contains(&TMP) && !tried.contains(&SYSTEM));
        assert_eq!(found, [SYSTEM, TMP]);
        let text = render(&Needs::default(), &found);
        assert!(!text.contains(TMP) && text.contains(HOME), "{text}");
        assert_eq!(unsupported_in(&text), Some(found));
        assert_eq!(unsupported_in("[Service]\n"), None);
        assert!(unsupported(|_| false).is_empty());
    }
}
