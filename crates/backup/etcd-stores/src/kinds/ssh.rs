//! A directory of another host, through non-interactive ssh. That host needs only a shell and coreutils.

use crate::content::ObjectContent;
use crate::kind::StoreKind;
use crate::pack::{BUFFER, Digest};
use crate::place::StorePlace;
use crate::store::{Store, StoreAccess, StorePage, WriteTimes};
use etcd_errors::{Failure, Setting};
use etcd_os::log::Logged;
use etcd_os::programs::quoted;
use itertools::Itertools;
use std::io::{self, BufRead, BufReader, Read};
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

/// The suffix of an incomplete copy.
const PART: &str = ".quorum.part";
/// ssh asks no question, and notices a host that is gone.
const OPTIONS: [&str; 6] = ["-o", "BatchMode=yes", "-o", "ConnectTimeout=10", "-o", "ServerAliveInterval=15"];
/// How many names fit into a command line.
const BATCH: usize = 200;

pub(super) const KIND: StoreKind = StoreKind {
    start: "",
    notation: "[USER@]HOST:/DIR",
    options: &[],
    main_options: &[],
    sends_secret: false,
    user_login: || None,
    address: |place| Ok(address(place)),
    fingerprint: |_| serde_json::Value::Null,
    open: |place, below, access| Ok(Box::new(Ssh::new(&place.below(below), access))),
};

fn address(place: &StorePlace) -> Option<String> {
    let (host, path) = place.address.split_once(":/")?;
    // ssh looks up an IPv6 address in brackets as a name.
    let host = host.replace(['[', ']'], "");

    let is_host = |letter: char| letter.is_ascii_alphanumeric() || "@._-:%".contains(letter);
    let is_named = !host.is_empty() && !host.starts_with('-') && host.chars().all(is_host);
    let is_url = super::OTHER_SCHEMES.iter().any(|scheme| place.address.starts_with(scheme));
    (is_named && !place.anywhere && !is_url).then(|| format!("{host}:/{}", path.trim_start_matches('/')))
}

struct Ssh {
    host: String,
    path: String,
    until: Instant,
    scratch: PathBuf,
    writer: Option<String>,
}

impl Ssh {
    fn new(place: &StorePlace, access: StoreAccess<'_>) -> Self {
        let (host, path) = place.address.split_once(":/").unwrap_or_default();
        Self {
            host: host.to_owned(),
            path: format!("/{path}"),
            until: Instant::now() + access.timeout,
            scratch: access.scratch.to_owned(),
            writer: access.writer.map(str::to_owned),
        }
    }

    /// Starts a script in the host's shell, in which `$d` is the directory.
    fn start(&self, script: &str, input: Stdio) -> io::Result<Script<'_>> {
        let seconds = self.until.saturating_duration_since(Instant::now()).as_secs().max(1);
        let mut command = Command::new("timeout");
        command.args([&seconds.to_string(), "ssh"]).args(OPTIONS);
        if nix::unistd::geteuid().is_root() {
            // Firewalls block a host that logs in every few seconds. The master is this process's own, because it ends with its unit.
            let path = format!("ControlPath=/run/quorum-etcd-ssh-{}-%C", std::process::id());
            command.args(["-o", "ControlMaster=auto", "-o", "ControlPersist=20", "-o", &path]);
        }

        command.args(["--", &self.host, &format!("d={}; {script}", quoted(&self.path))]);
        let child = command.stdin(input).stdout(Stdio::piped()).stderr(Stdio::piped()).logged().spawn()?;
        Ok(Script { host: &self.host, seconds, child: Some(child) })
    }

    /// Runs a script to its end, and returns its output. `what` is followed by the place in its failure.
    fn call(&self, what: &str, script: &str, input: Stdio) -> Result<String, Failure> {
        self.start(script, input).and_then(|mut script| script.finish()).map_err(|error| self.failure(what, error))
    }

    fn failure(&self, what: &str, error: io::Error) -> Failure {
        Failure::io(format_args!("{what} {}:{}", self.host, self.path), error)
    }

    /// The commands that choose the temporary name `$p`, and delete what this writer's killed runs have left of the same series.
    fn part(&self, name: &str) -> String {
        let Some((writer, series)) = self.writer.as_deref().zip(name.rsplitn(3, '-').nth(2)) else {
            return format!("p=.$${PART}");
        };
        let [writer, series, name] = [writer, series, name].map(quoted);
        format!("rm -f .{series}-????????T??????Z-*.db*.{writer}{PART}; p=.{name}.{writer}{PART}")
    }
}

impl Store for Ssh {
    fn page(&self, start: &str, after: &str) -> Result<StorePage, Failure> {
        // Variables would change the format of times and sizes.
        let listing = self.call("list", r#"[ ! -e "$d" ] || env -i PATH="$PATH" ls -ln "$d/""#, Stdio::null())?;
        Ok(StorePage::of_all(listing.lines().filter_map(object), start, after))
    }

    fn write_times(&self) -> Result<WriteTimes, Failure> {
        // With GNU's date, BusyBox's and BSD's alike.
        let each = r#"[ ! -f "$f" ] || printf '%s %s\n' "$(date -r "$f" +%s)" "${f##*/}""#;
        let listing = self.call("list", &format!(r#"for f in "$d"/*; do {each}; done"#), Stdio::null())?;
        let times = listing.lines().filter_map(|line| line.split_once(' '));
        Ok(times.filter_map(|(time, name)| Some((name.to_owned(), time.parse().ok()?))).collect())
    }

    fn read(&self, name: &str, _version: Option<&str>) -> Result<Box<dyn Read + '_>, Failure> {
        let begun = self.start(&format!(r#"cat "$d"/{}"#, quoted(name)), Stdio::null()).and_then(|script| {
            let mut content = BufReader::with_capacity(BUFFER, script);
            content.fill_buf()?;
            Ok(content)
        });
        Ok(Box::new(begun.map_err(|error| self.failure(&format!("read {name} in"), error))?))
    }

    fn write(&self, name: &str, content: ObjectContent<'_>) -> Result<Digest, Failure> {
        let (file, digest) = content.spool(&self.scratch)?;
        let script = [
            r#"set -e; umask 077; mkdir -p "$d"; cd "$d""#,
            &self.part(name),
            r#"trap 'rm -f "$p"' EXIT; cat >"$p"; sum=$(sha256sum <"$p")"#,
            &format!(r#"if [ "${{sum%% *}}" != {} ]"#, digest.sha256),
            r#"then echo the copy differs, its SHA-256 is "$sum" >&2; exit 1; fi"#,
            &format!(r#"sync "$p" 2>/dev/null || sync; mv -f "$p" ./{}; sync . 2>/dev/null || sync"#, quoted(name)),
        ]
        .join("; ");
        self.call("copy to", &script, file.into()).map(|_| digest)
    }

    fn delete(&self, names: &[String]) -> Result<(), Failure> {
        for batch in names.chunks(BATCH) {
            let paths = batch.iter().map(|name| format!(r#""$d"/{}"#, quoted(name))).join(" ");
            self.call("delete old copies in", &format!("rm -f {paths}"), Stdio::null())?;
        }
        Ok(())
    }

    fn check_writable(&self) -> Result<(), Failure> {
        let nearest = r#"until [ -e "$d" ]; do d=$(dirname "$d"); done"#;
        let check = r#"[ -w "$d" ] || { echo "$d is not writable" >&2; exit 1; }"#;
        self.call("copy to", &format!("{nearest}; {check}"), Stdio::null()).map(drop)
    }

    fn allow(&mut self, time: Duration) {
        self.until = Instant::now() + time;
    }
}

/// The regular file in a line of `ls -ln`, unless its name has spaces, which that of no copy has.
fn object(line: &str) -> Option<(String, u64)> {
    let [_mode, _links, _user, _group, size, _, _, _, name] =
        line.strip_prefix('-')?.split_whitespace().collect_array()?;
    Some((name.to_owned(), size.parse().ok()?))
}

/// A running script. Reading its output fails at the end if the script has.
struct Script<'a> {
    host: &'a str,
    /// Its time limit.
    seconds: u64,
    /// `None` after its end.
    child: Option<Child>,
}

impl Script<'_> {
    /// Returns the rest of its output, or what ssh or the script has reported.
    fn finish(&mut self) -> io::Result<String> {
        let Some(child) = self.child.take() else { return Ok(String::new()) };
        let output = child.wait_with_output()?;

        let cause = match (String::from_utf8_lossy(&output.stderr).trim(), output.status.code()) {
            (_, Some(0)) => return Ok(String::from_utf8_lossy(&output.stdout).into_owned()),
            (_, Some(124)) => {
                format!("not finished within the remaining {} s; increase {}", self.seconds, Setting::BackupTimeout)
            }
            ("", _) => output.status.to_string(),
            (said, code) => said.lines().join("; ") + &next_step(self.host, said, code).unwrap_or_default(),
        };
        Err(io::Error::other(cause))
    }
}

impl Read for Script<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let Some(output) = self.child.as_mut().and_then(|child| child.stdout.as_mut()) else { return Ok(0) };
        match output.read(buffer)? {
            0 if !buffer.is_empty() => self.finish().map(|_| 0),
            count => Ok(count),
        }
    }
}

impl Drop for Script<'_> {
    /// Without a reader, ssh ends.
    fn drop(&mut self) {
        if let Some(child) = &mut self.child {
            child.stdout = None;
        }
        let _ = self.finish();
    }
}

/// What to do about a failure of ssh itself. It follows the message of ssh.
fn next_step(host: &str, said: &str, code: Option<i32>) -> Option<String> {
    let step = match code? {
        255 if said.contains("IDENTIFICATION HAS CHANGED") => format!(
            "if that host has a new key, remove the old one from root's known_hosts on each member, and run ssh {host} true there"
        ),
        255 if said.contains("Host key verification failed") => format!(
            "root's known_hosts lacks the key of that host: on each member, run ssh {host} true as root, and compare the fingerprint"
        ),
        255 if said.contains("Permission denied (") => {
            format!("root on each member needs a key without a passphrase in the authorized_keys of {host}")
        }
        127 if said.starts_with("timeout:") => "install the OpenSSH client on each member".to_owned(),
        _ => return None,
    };
    Some(format!(" ({step})"))
}

#[cfg(test)]
mod tests {
    use test_case::test_case;

    #[test_case("Host key verification failed.", 255, Some("run ssh b@nas true as root"); "an unknown host")]
    #[test_case("WARNING: REMOTE HOST IDENTIFICATION HAS CHANGED!\nHost key verification failed.", 255, Some("remove the old"); "another key")]
    #[test_case("b@nas: Permission denied (publickey).", 255, Some("authorized_keys"); "no login")]
    #[test_case("timeout: failed to run command 'ssh': No such file or directory", 127, Some("install"); "no ssh")]
    #[test_case("mkdir: /srv: Permission denied", 1, None; "a failure of the script")]
    fn failures_of_ssh_have_a_next_step(said: &str, code: i32, step: Option<&str>) {
        let found = super::next_step("b@nas", said, Some(code));
        assert_eq!(
            found.as_ref().map(|found| step.is_some_and(|step| found.contains(step))),
            step.map(|_| true),
            "{found:?}"
        );
    }

    #[test]
    fn the_end_of_a_name_is_no_object() {
        assert_eq!(super::object("-rw------- 1 0 0 7 Jan  2 03:04 etcd-1.db"), Some(("etcd-1.db".into(), 7)));
        assert_eq!(super::object("-rw------- 1 0 0 7 Jan  2 03:04 copy of etcd-1.db"), None);
    }
}
