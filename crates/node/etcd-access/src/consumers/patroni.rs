//! What Patroni does with its configuration, and which endpoints a running one knows.
//!
//! According to `patroni/dcs/etcd.py`, it reads the endpoints in its file only when it starts: a reload takes the user and the password.
//! It asks the cluster for the members when it starts, and then with the first request after ten times its `ttl`.

/// Whether its release can log in.
pub(crate) mod login;

use crate::consumers::consumer::Consumer;
use crate::consumers::probe;
use etcd_config::file::parse;
use etcd_facts::Object;
use etcd_os::wait::Wait;
use http::Uri;
use serde_json::Value;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// The usual address of its REST API.
const API: &str = "http://127.0.0.1:8008";
const DEFAULT_TTL: u64 = 30;
/// The keys of `etcd3` that it prefers to `hosts`.
const PREFERRED: [&str; 5] = ["url", "proxy", "srv", "srv_domain", "discovery_srv"];
/// The sections of other stores. It uses only one, the first by name.
const STORES: [&str; 6] = ["consul", "etcd", "exhibitor", "kubernetes", "raft", "zookeeper"];

/// Why the keys for the cluster do not belong in this configuration.
pub(crate) fn conflict(config: &Object) -> Option<String> {
    let section = config.get("etcd3").and_then(Value::as_object);
    if let Some(key) = PREFERRED.iter().find(|key| section.is_some_and(|section| section.contains_key(**key))) {
        return Some(format!(
            "has etcd3.{key}, which Patroni prefers to the members of the cluster: remove that key, and restart Patroni after the next run"
        ));
    }
    let competes = |store: &&&str| config.contains_key(**store) && (section.is_none() || **store < "etcd3");
    STORES.iter().find(competes).map(|store| {
        format!("has the section {store}, and Patroni uses only one store: to move it to etcd3, remove that section")
    })
}

/// A URL of its REST API, which is where the consumer's check is.
pub(crate) fn url(consumer: &Consumer, path: &str) -> String {
    let check = consumer.check.as_deref().filter(|check| probe::is_url(check)).unwrap_or(API);
    let server = check.parse::<Uri>().ok().and_then(|uri| Some(format!("{}://{}", uri.scheme()?, uri.authority()?)));
    format!("{}{path}", server.as_deref().unwrap_or(check))
}

/// An answer of its REST API.
pub(crate) fn query(consumer: &Consumer, path: &str) -> Option<Value> {
    serde_json::from_str(&probe::get(&url(consumer, path), consumer.certificate_files().as_ref()).ok()?).ok()
}

/// Its dynamic configuration, or else that in this content of its file.
fn dynamic(consumer: &Consumer, file: &Value) -> Value {
    query(consumer, "/config").unwrap_or_else(|| file["bootstrap"]["dcs"].clone())
}

/// The content of its file.
fn file(consumer: &Consumer) -> Value {
    let text = consumer.endpoints_file().and_then(|path| std::fs::read_to_string(path).ok());
    Value::Object(text.and_then(|text| parse(&text).ok()).unwrap_or_default())
}

/// Whether its file has the cluster with http, and gets these endpoints with https.
pub(crate) fn moves_to_tls(consumer: &Consumer, endpoints: &[String]) -> bool {
    let section = &file(consumer)["etcd3"];
    section.is_object() && section["protocol"] != "https" && endpoints.iter().any(|url| url.starts_with("https://"))
}

/// How to restart it without a failover.
pub(crate) const RESTART: &str = "it reads its certificate only when it starts: patronictl pause, restart Patroni on each host, and patronictl resume";

fn seconds(value: &Value) -> Option<u64> {
    value.as_u64().or_else(|| value.as_str()?.parse().ok())
}

/// Whether it has read the cluster since a reload.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Reloaded {
    Connected,
    CutOff,
    /// Its REST API does not say.
    Unknown,
}

impl Reloaded {
    /// By its status, whose time has whole seconds.
    fn since(time: SystemTime, status: Option<&Value>) -> Self {
        match status.and_then(|status| status["dcs_last_seen"].as_u64()) {
            Some(seen) if UNIX_EPOCH + Duration::from_secs(seen) > time => Self::Connected,
            Some(_) => Self::CutOff,
            None => Self::Unknown,
        }
    }
}

/// How a running Patroni keeps in touch with the cluster.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Timing {
    /// The longest time between two reads of the cluster.
    longest: Duration,
    /// Whether its primary runs on without the cluster. A restart would end that.
    pub(crate) failsafe: bool,
}

impl Timing {
    pub(crate) fn observe(consumer: &Consumer) -> Self {
        let dynamic = dynamic(consumer, &file(consumer));
        let longest = ["loop_wait", "retry_timeout"].map(|key| seconds(&dynamic[key]).unwrap_or(10).min(3600));
        // Without the cluster, it may not return its configuration.
        let is_active = || query(consumer, "/patroni").is_some_and(|status| status["failsafe_mode_is_active"] == true);
        let failsafe = dynamic["failsafe_mode"] == true || is_active();
        Self { longest: Duration::from_secs(longest.iter().sum()), failsafe }
    }

    /// Whether its last read of the cluster is overdue.
    pub(crate) fn is_cut_off(self, consumer: &Consumer) -> bool {
        Reloaded::since(SystemTime::now() - self.longest, query(consumer, "/patroni").as_ref()) == Reloaded::CutOff
    }

    /// Waits until it has applied a reload. It does so only at the start of its next loop (`patroni/daemon.py`), in which it then reads
    /// the cluster. Otherwise this takes as long as a loop may, or the seconds of `patience` if it is cut off.
    pub(crate) fn await_reload(self, consumer: &Consumer, patience: u64) -> Reloaded {
        // Not the time of the signal: a request to its REST API may have read the cluster since.
        let since = SystemTime::now();
        let wait = Wait::timeout(self.longest.max(Duration::from_secs(patience)));
        let ask = || Reloaded::since(since, query(consumer, "/patroni").as_ref());
        wait.block_until(ask, |found| match found {
            Reloaded::Connected => true,
            Reloaded::CutOff => false,
            Reloaded::Unknown => since.elapsed().unwrap_or_default() >= self.longest,
        })
    }
}

/// How a running Patroni learns of members.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Discovery {
    pub(crate) started: Option<SystemTime>,
    /// Its `ttl` in seconds. None with `use_proxies`, with which it never asks.
    pub(crate) ttl: Option<u64>,
}

impl Discovery {
    pub(crate) fn observe(consumer: &Consumer, started: Option<SystemTime>) -> Self {
        let file = file(consumer);
        let ttl = seconds(&dynamic(consumer, &file)["ttl"]);
        // It asks every five minutes until it has applied another ttl.
        let ttl = ttl.map_or(DEFAULT_TTL, |ttl| ttl.max(DEFAULT_TTL));
        Self { started, ttl: (file["etcd3"]["use_proxies"] != true).then_some(ttl) }
    }

    /// When it knows an endpoint that has served since this time. None if only a restart would tell it.
    pub(crate) fn knows_at(self, since: SystemTime) -> Option<SystemTime> {
        // Its next request follows within one more ttl.
        let asked = || Some(since + Duration::from_secs(self.ttl?.saturating_mul(11)));
        self.started.filter(|started| *started >= since).or_else(asked)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case("etcd3: {hosts: [a], use_proxies: true}", None; "hosts")]
    #[test_case("etcd3: {host: a}\nzookeeper: {}", None; "what it does not prefer")]
    #[test_case("etcd3: {url: 'https://a'}", Some("etcd3.url"); "a url")]
    #[test_case("etcd3: {hosts: [a], proxy: 'https://a'}", Some("etcd3.proxy"); "a proxy")]
    #[test_case("etcd3: {srv: example.org}", Some("etcd3.srv"); "discovery")]
    #[test_case("etcd3: {}\netcd: {}", Some("section etcd,"); "the v2 api")]
    #[test_case("zookeeper: {}", Some("section zookeeper"); "a store that it would leave")]
    fn settings_that_compete_with_the_members_are_refused(config: &str, wanted: Option<&str>) {
        let found = conflict(&parse(config).unwrap());
        assert_eq!(found.as_ref().map(|found| wanted.is_some_and(|part| found.contains(part))), wanted.map(|_| true));
    }

    #[test_case(Some(1000), Reloaded::CutOff; "in the same second")]
    #[test_case(Some(1001), Reloaded::Connected; "later")]
    #[test_case(None, Reloaded::Unknown; "a release that does not say")]
    fn a_reload_is_applied_once_it_has_read_the_cluster_again(seen: Option<u64>, wanted: Reloaded) {
        let signalled = UNIX_EPOCH + Duration::from_millis(1_000_300);
        assert_eq!(Reloaded::since(signalled, Some(&serde_json::json!({ "dcs_last_seen": seen }))), wanted);
    }

    #[test_case(Some(1001), Some(30), Some(1001); "it has started since")]
    #[test_case(Some(999), Some(30), Some(1330); "it has to ask")]
    #[test_case(None, Some(60), Some(1660); "its start is unknown")]
    #[test_case(Some(999), None, None; "it never asks")]
    fn a_new_member_is_known_after_a_start_or_the_next_request(
        started: Option<u64>,
        ttl: Option<u64>,
        at: Option<u64>,
    ) {
        let time = |seconds| UNIX_EPOCH + Duration::from_secs(seconds);
        assert_eq!(Discovery { started: started.map(time), ttl }.knows_at(time(1000)), at.map(time));
    }
}
