//! Known problems in the log of etcd 3.4 to 3.7. Up to 3.4, the log may be plain text, with other words.

use etcd_errors::{Playbook, grouped};
use etcd_facts::Urgency::{self, Critical, Note, Warning};
use etcd_host::startup;
use serde::Serialize;

/// A known problem.
pub(crate) struct Pattern {
    /// Its name in results.
    pub(crate) name: &'static str,
    pub(crate) urgency: Urgency,
    /// Its lines have one of these texts,
    texts: &'static [&'static str],
    /// and one of these, if there are any.
    causes: &'static [&'static str],
    pub(crate) meaning: &'static str,
    pub(crate) next: fn() -> String,
}

/// What is said of connections that fail.
const CONNECTION: &[&str] = &["rejected connection", "prober detected unhealthy status", "health check for peer"];

/// What is said when the process ends by itself.
const CRASH: &[&str] = &["\"level\":\"panic\"", "\"level\":\"fatal\"", "panic: ", "fatal error: "];

/// The first pattern that fits a line counts.
#[rustfmt::skip]
pub(crate) const PATTERNS: [Pattern; 31] = [
    Pattern { name: "corrupt", urgency: Critical, causes: &[],
        texts: &["found data inconsistency", "found different hash values", "found hash mismatch", "Was the raft log corrupted", "crc mismatch", "file is corrupt", "\"alarm\":\"CORRUPT\"", "alarm CORRUPT raised"],
        meaning: "members have different data, or a file is damaged", next: || format!("{} replaces damaged members", Playbook::Recover) },
    Pattern { name: "quota", urgency: Critical, causes: &[], texts: &["exceeded backend quota", "database space exceeded", "\"alarm\":\"NOSPACE\"", "alarm NOSPACE raised"],
        meaning: "the database has reached its quota, and the cluster refuses writes", next: || format!("{} frees space; if that is not enough, raise etcd_quota_backend_bytes", Playbook::Recover) },
    Pattern { name: "disk_full", urgency: Critical, causes: &[], texts: &["no space left on device"],
        meaning: "a disk is full", next: || format!("free space (see disks.txt), then run {}", Playbook::Recover) },
    Pattern { name: "disk_error", urgency: Critical, causes: &[], texts: &["input/output error", "read-only file system"],
        meaning: "a disk fails", next: || format!("replace the disk, then run {}", Playbook::Recover) },
    Pattern { name: "memory", urgency: Critical, causes: &[], texts: &["oom-kill", "OOM killer", "cannot allocate memory"],
        meaning: "the host ran out of memory", next: || "give it more (see memory.txt), or move other programs away".into() },
    Pattern { name: "cluster_id", urgency: Critical, causes: &[], texts: &["cluster ID mismatch"],
        meaning: "a member has data of another cluster than those it connects to", next: || format!("compare the IDs in info.json of all hosts; {} --check names the member", Playbook::Recover) },
    Pattern { name: "removed", urgency: Warning, causes: &[],
        texts: &["permanently removed from the cluster", "because it was removed", "since it was removed", "from removed member"],
        meaning: "a member that was removed from the cluster still connects to it", next: || format!("{remove} removes the rest of it; {join} makes it a member again", remove = Playbook::Remove.run().limit("HOST"), join = Playbook::Etcd.run().limit("HOST").set("etcd_init", "existing")) },
    Pattern { name: "expired", urgency: Critical, causes: &["expired"], texts: CONNECTION,
        meaning: "connections fail, because a certificate has expired or a clock is wrong", next: || format!("{} renews certificates of members; see clock.txt", Playbook::Etcd.run().tag("etcd_cert")) },
    Pattern { name: "wrong_ca", urgency: Warning, causes: &["unknown authority", "unknown certificate authority", "bad certificate"], texts: CONNECTION,
        meaning: "connections fail, because a certificate comes from another CA than the cluster's; \"bad certificate\" can also mean one that has expired, or lacks a name", next: || format!("{renew} for members, {consumers} for applications", renew = Playbook::Etcd.run().tag("etcd_cert"), consumers = Playbook::Consumers) },
    Pattern { name: "no_certificate", urgency: Warning, causes: &["didn't provide a certificate", "certificate required"], texts: CONNECTION,
        meaning: "clients connect without a certificate", next: || format!("the log has their addresses; {} gives applications a certificate", Playbook::Consumers) },
    Pattern { name: "wrong_name", urgency: Warning, causes: &["certificate is valid for", "cannot validate certificate", "IP SANs", "does not match any"], texts: CONNECTION,
        meaning: "connections fail, because a certificate lacks an address", next: || format!("add it to etcd_cert_names, and run {}", Playbook::Etcd.run().tag("etcd_cert")) },
    Pattern { name: "no_tls", urgency: Warning, causes: &["does not look like a TLS handshake"], texts: CONNECTION,
        meaning: "clients use http on a port with https", next: || "the log has their addresses: correct their URLs".into() },
    Pattern { name: "closed", urgency: Note, causes: &["EOF", "connection reset", "i/o timeout", "broken pipe", "closed network connection"], texts: &["rejected connection"],
        meaning: "clients closed connections before they were established, as port scans and simple health checks do", next: || "nothing, if the log has only their addresses".into() },
    Pattern { name: "rejected", urgency: Warning, causes: &[], texts: &["rejected connection"],
        meaning: "connections were rejected", next: || "the log has their addresses and the reason".into() },
    Pattern { name: "damaged", urgency: Critical, causes: startup::DAMAGE, texts: CRASH,
        meaning: "etcd cannot read its data", next: || format!("{} replaces damaged members, or says what else helps", Playbook::Recover) },
    Pattern { name: "crash", urgency: Critical, causes: &[], texts: CRASH,
        meaning: "etcd has crashed, or could not start", next: || format!("the message has the reason; if it is a bug, {} installs a newer release", Playbook::Upgrade) },
    Pattern { name: "exit", urgency: Warning, causes: &["status=1/", "status=2/", "status=6/", "status=9/", "status=11/"], texts: &["process exited"],
        meaning: "the process, or the check before its start, ended with an error", next: || "see the lines before it in the log".into() },
    Pattern { name: "heartbeat", urgency: Warning, causes: &[], texts: &["failed to send out heartbeat on time"],
        meaning: "the leader was late with heartbeats, mostly because its disk or CPU is overloaded", next: || "give etcd a fast disk of its own, or raise etcd_heartbeat_interval and etcd_election_timeout".into() },
    Pattern { name: "no_leader", urgency: Warning, causes: &[], texts: &["lost leader", "quorum is not active"],
        meaning: "there was no leader for a time, and writes had to wait; that is normal when the leader's host stops", next: || "if no host had stopped, look for slow disks and networks in these findings".into() },
    Pattern { name: "slow_disk", urgency: Warning, causes: &[], texts: &["slow fdatasync", "sync duration of"],
        meaning: "the disk took more than a second to store a write", next: || "give etcd a fast disk of its own".into() },
    Pattern { name: "slow_request", urgency: Warning, causes: &[], texts: &["apply request took too long", "took too long ("],
        meaning: "requests took more than 0.1 s, because of a slow disk, too little CPU, or too many keys at once", next: || "the log has the requests; let clients ask for fewer keys".into() },
    Pattern { name: "slow_read", urgency: Warning, causes: &[], texts: &["ReadIndex response took too long", "waiting for read index response"],
        meaning: "reads had to wait for the leader", next: || "look for a slow network, or for times without a leader".into() },
    Pattern { name: "network", urgency: Warning, causes: &[], texts: &["buffer is full"],
        meaning: "messages to other members were dropped, because the network or the other member is too slow", next: || "check the network between the members (see network.txt), and the other member's disk".into() },
    Pattern { name: "clock", urgency: Warning, causes: &[], texts: &["high clock drift", "clock difference against peer"],
        meaning: "the clocks of members differ by more than a second", next: || "synchronize them with chrony or systemd-timesyncd (see clock.txt)".into() },
    Pattern { name: "version", urgency: Warning, causes: &[], texts: &["version incompatib", "version of remote member is not compatible", "higher-versioned member"],
        meaning: "members have releases that do not work together", next: || format!("{}", Playbook::Upgrade.run().set("etcd_version", "VERSION")) },
    Pattern { name: "descriptors", urgency: Warning, causes: &[], texts: &["file descriptor limit of etcd process is too low", "too many open files"],
        meaning: "etcd may open too few files and connections", next: || "raise LimitNOFILE in a drop-in of the unit (see process.txt)".into() },
    Pattern { name: "too_large", urgency: Warning, causes: &[], texts: &["request is too large", "message larger than max"],
        meaning: "clients sent requests that are too large", next: || "store smaller values, or raise max-request-bytes in etcd_config_extra".into() },
    Pattern { name: "peer", urgency: Warning, causes: &[],
        texts: &["prober detected unhealthy status", "health check for peer", "lost TCP streaming connection", "lost the TCP streaming connection", "became inactive"],
        meaning: "connections to other members broke; that is normal when they restart", next: || "if they did not, check the network between the members".into() },
    Pattern { name: "snapshot", urgency: Note, causes: &[], texts: &["sending database snapshot\"", "start to send database snapshot"],
        meaning: "the leader sent its whole database to a member that was new, or too far behind", next: || "if it happens to the same member again, that one is too slow".into() },
    Pattern { name: "election", urgency: Note, causes: &[], texts: &["is starting a new election", "changed leader"],
        meaning: "members elected a leader, as they do whenever the cluster starts", next: || "if there are many, raise etcd_election_timeout, or look for slow disks".into() },
    Pattern { name: "compaction", urgency: Note, causes: &[], texts: &["finished scheduled compaction"],
        meaning: "old revisions were deleted", next: || "nothing".into() },
];

/// The lines of a member's log that fit a pattern.
#[derive(Clone, Debug, Serialize)]
pub struct PatternMatches {
    /// The name of the pattern.
    pub pattern: String,
    /// How many lines there are.
    pub(crate) count: u64,
    /// The time of the first one.
    pub(crate) first: String,
    /// The time of the last one.
    pub(crate) last: String,
    /// The last one.
    pub(crate) example: String,
}

impl Pattern {
    fn fits(&self, line: &str) -> bool {
        let has = |text: &&str| line.contains(text);
        self.texts.iter().any(has) && (self.causes.is_empty() || self.causes.iter().any(has))
    }
}

/// Counts the lines that fit a pattern.
pub fn count<'a>(lines: impl Iterator<Item = &'a str>) -> Vec<PatternMatches> {
    let found = lines.filter_map(|line| Some((PATTERNS.iter().position(|pattern| pattern.fits(line))?, line)));
    let time = |line: &str| line.split(' ').next().unwrap_or_default().to_owned();
    let finding = |(index, lines): (usize, Vec<&str>)| {
        Some(PatternMatches {
            pattern: PATTERNS[index].name.to_owned(),
            count: lines.len() as u64,
            first: time(lines.first()?),
            last: time(lines.last()?),
            example: lines.last()?.chars().take(600).collect(),
        })
    };
    grouped(found).into_iter().filter_map(finding).collect()
}
