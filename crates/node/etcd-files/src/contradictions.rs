//! Finds contradictions in a configuration, with which etcd would not start or not work as intended. Pure.
//!
//! Unknown keys and wrong types are already reported; values of the wrong type are skipped.

use crate::url::Url;
use crate::values::{text, urls};
use etcd_config::catalogue::{Problem, ValueKind, coerce};
use etcd_errors::{Playbook, Setting};
use etcd_facts::Object;
use itertools::Itertools;
use serde_json::Value;
use std::path::Path;

/// etcd's defaults for these keys.
const HEARTBEAT: i64 = 100;
const ELECTION: i64 = 1000;
/// The longest election timeout that etcd accepts, in milliseconds.
const LONGEST_ELECTION: i64 = 50_000;

const CLIENT: &str = "client-transport-security";
const PEER: &str = "peer-transport-security";

/// Returns all contradictions.
#[must_use]
pub(crate) fn check(config: &Object) -> Vec<Problem> {
    let mut found = Found { config, problems: Vec::new() };
    found.listening();
    found.reaching();
    found.transport(CLIENT, &["listen-client-urls", "listen-client-http-urls", "advertise-client-urls"]);
    found.transport(PEER, &["listen-peer-urls", "initial-advertise-peer-urls"]);
    crate::members::check(config, &mut found.problems);
    found.bootstrapping();
    found.sharing();
    crate::ciphers::check(config, &mut found.problems);
    found.timing();
    found.storage();
    found.compaction();
    found.dangers();
    found.problems
}

struct Found<'a> {
    config: &'a Object,
    problems: Vec<Problem>,
}

impl Found<'_> {
    fn refuse(&mut self, key: &str, what: impl std::fmt::Display) {
        self.problems.push(Problem::refusal(key, what));
    }

    fn warn(&mut self, key: &str, what: impl std::fmt::Display) {
        self.problems.push(Problem::warning(key, what));
    }

    fn number(&self, key: &str) -> Option<i64> {
        self.config.get(key)?.as_i64()
    }

    fn is_on(&self, section: &str, key: &str) -> bool {
        self.config.get(section).and_then(|section| section.get(key)) == Some(&Value::Bool(true))
    }

    fn listening(&mut self) {
        let lists = [
            "listen-peer-urls",
            "listen-client-urls",
            "listen-client-http-urls",
            "listen-metrics-urls",
            "initial-advertise-peer-urls",
            "advertise-client-urls",
        ];
        for key in lists {
            let (good, bad) = urls(self.config, key);
            for error in bad {
                self.refuse(key, format_args!("is invalid: {error}"));
            }
            for url in &good {
                if key.starts_with("listen-") && !url.is_listenable() {
                    self.refuse(key, format!("has the host name {}, but etcd listens only on IP addresses", url.host));
                } else if !url.is_socket() && url.host.is_empty() {
                    self.refuse(key, format_args!("has no host in {}", url.text));
                }
            }
            if let Some(double) = good.iter().duplicates().next() {
                self.refuse(key, format_args!("has {} twice", double.text));
            }
        }
        if text(self.config, "listen-client-urls").is_some() && text(self.config, "advertise-client-urls").is_none() {
            let effect = "clients that ask for the members' addresses get http://localhost:2379";
            self.warn("advertise-client-urls", format!("is not set, so {effect}"));
        }
    }

    /// Refuses a member that listens only on loopback. Each such member works until the others are restarted with the
    /// same mistake, and then the cluster has no quorum.
    fn reaching(&mut self) {
        let pairs =
            [("listen-peer-urls", "initial-advertise-peer-urls"), ("listen-client-urls", "advertise-client-urls")];
        for (listens, advertises) in pairs {
            let (own, _) = urls(self.config, listens);
            let (advertised, _) = urls(self.config, advertises);
            let elsewhere = advertised.iter().find(|url| !url.is_local() && url.is_ip());
            if let (Some(first), Some(elsewhere), true) = (own.first(), elsewhere, own.iter().all(Url::is_local)) {
                let what = format!(
                    "has only {}, which other hosts cannot reach, but {advertises} has {}: add that",
                    first.text, elsewhere.text
                );
                self.refuse(listens, what);
            }
        }
    }

    /// Two listeners cannot use the same address and port, not even with different schemes.
    fn sharing(&mut self) {
        let lists = ["listen-client-urls", "listen-peer-urls", "listen-metrics-urls"];
        for (index, key) in lists.iter().enumerate().skip(1) {
            let (own, _) = urls(self.config, key);
            for other in &lists[..index] {
                let (others, _) = urls(self.config, other);
                let clash = own.iter().find_map(|url| Some((url, others.iter().find(|other| url.collides(other))?)));
                if let Some((url, taken)) = clash {
                    let what = format!("has {}, but {other} has {}: use another port", url.text, taken.text);
                    self.refuse(key, what);
                }
            }
        }
    }

    /// Whether it offers clients both schemes. The member then needs its certificate for peers that have TLS before it does.
    fn moves_to_tls(&self) -> bool {
        let (advertised, _) = urls(self.config, "advertise-client-urls");
        advertised.iter().any(Url::is_tls) && !advertised.iter().all(Url::is_tls)
    }

    /// Compares the URLs with each other, and with the TLS files of their section.
    fn transport(&mut self, section: &str, lists: &[&str]) {
        let file = |key: &str| self.config.get(section).and_then(|section| text(section.as_object()?, key));
        for (one, other) in [("cert-file", "key-file"), ("client-cert-file", "client-key-file")] {
            match (file(one).is_some(), file(other).is_some()) {
                (true, false) => self.refuse(&format!("{section}.{one}"), format_args!("requires {other}")),
                (false, true) => self.refuse(&format!("{section}.{other}"), format_args!("requires {one}")),
                _ => {}
            }
        }
        let has_certificate = file("cert-file").is_some();
        let can_tls = has_certificate || self.is_on(section, "auto-tls");
        for key in lists {
            let (good, _) = urls(self.config, key);
            let (tls, plain): (Vec<&Url>, Vec<&Url>) = good.iter().partition(|url| url.is_tls());
            match (tls.first(), plain.first()) {
                // One port serves both while clients move to TLS.
                (Some(_), Some(_))
                    if can_tls
                        && section == CLIENT
                        && plain.iter().all(|url| url.is_local() || tls.iter().any(|other| url.collides(other))) => {}
                (None, Some(_)) if section == PEER && self.moves_to_tls() => {}
                (Some(tls), Some(plain)) => {
                    self.refuse(key, format_args!("mixes {} and {}: use https for all of them", tls.text, plain.text));
                }
                (Some(tls), None) if !can_tls => {
                    self.refuse(key, format_args!("has {}, but {section} has no cert-file and key-file", tls.text));
                }
                (None, Some(plain)) if has_certificate => {
                    self.refuse(key, format_args!("has {}, but {section} has a cert-file: use https", plain.text));
                }
                _ => {}
            }
        }
    }

    fn bootstrapping(&mut self) {
        let ways = ["initial-cluster", "discovery", "discovery-srv"].map(|key| (key, text(self.config, key).is_some()));
        let discovery = self.config.get("discovery-config").and_then(|config| config.get("client")?.get("endpoints"));
        let discovery = discovery.and_then(Value::as_array).is_some_and(|endpoints| !endpoints.is_empty());
        let given = ways.into_iter().chain([("discovery-config", discovery)]).filter(|(_, given)| *given);
        let given: Vec<&str> = given.map(|(key, _)| key).collect();
        if let [first, rest @ ..] = given.as_slice()
            && !rest.is_empty()
        {
            self.refuse(first, format_args!("and {} are mutually exclusive", rest.join(" and ")));
        }
    }

    fn timing(&mut self) {
        let heartbeat = self.number("heartbeat-interval").unwrap_or(HEARTBEAT);
        let election = self.number("election-timeout").unwrap_or(ELECTION);
        let (interval, timeout) = (Setting::HeartbeatInterval, Setting::ElectionTimeout);
        if heartbeat == 0 {
            self.refuse("heartbeat-interval", format!("must be more than 0 ms: correct {interval}"));
        }

        let least = heartbeat.saturating_mul(5);
        if election > LONGEST_ELECTION {
            let what = format!("is {election} ms, but etcd accepts at most {LONGEST_ELECTION}: lower {timeout}");
            self.refuse("election-timeout", what);
        } else if election < least {
            let rule = format!("must be at least five times heartbeat-interval ({heartbeat} ms)");
            let next = format!("set {timeout} to {least} or more, or lower {interval}");
            self.refuse("election-timeout", format!("is {election} ms, but {rule}: {next}"));
        }
    }

    fn storage(&mut self) {
        if let (Some(data), Some(wal)) = (text(self.config, "data-dir"), text(self.config, "wal-dir"))
            && Path::new(data).components().eq(Path::new(wal).components())
        {
            self.refuse("wal-dir", format!("is the same directory as data-dir ({data}): use another one, or omit it"));
        }
        for key in ["data-dir", "wal-dir"] {
            if text(self.config, key).is_some_and(|path| !Path::new(path).is_absolute()) {
                self.refuse(key, "must be an absolute path, because a relative one depends on where etcd is started");
            }
        }
        if let Some(quota) = self.number("quota-backend-bytes").filter(|quota| *quota < 0) {
            let what = format!("is {quota}, which removes the size limit of the database: correct {}", Setting::Quota);
            self.refuse("quota-backend-bytes", what);
        }
    }

    fn compaction(&mut self) {
        const KEY: &str = "auto-compaction-retention";
        // A number suits both modes.
        let Some(retention) = text(self.config, KEY).filter(|text| text.parse::<u64>().is_err()) else { return };
        let mode = text(self.config, "auto-compaction-mode").unwrap_or("periodic");
        let required = match mode {
            "revision" => "a number of revisions",
            "periodic" if coerce(ValueKind::Duration, &retention.into()).is_err() => "a duration such as 24h",
            _ => return,
        };
        self.refuse(KEY, format!("is {retention}, but auto-compaction-mode {mode} requires {required}"));
    }

    fn dangers(&mut self) {
        let value = |key: &str| self.config.get(key).and_then(Value::as_bool);
        if value("force-new-cluster") == Some(true) {
            let what = "must not be in the file, because the member would leave its cluster at every start";
            self.refuse("force-new-cluster", format!("{what}; use {}", Playbook::Recover));
        }
        if value("unsafe-no-fsync") == Some(true) {
            self.warn("unsafe-no-fsync", "can lose acknowledged writes in a power failure");
        }
        if value("strict-reconfig-check") == Some(false) {
            self.warn("strict-reconfig-check", "is off, so etcd accepts member changes that lose the quorum");
        }
    }
}
