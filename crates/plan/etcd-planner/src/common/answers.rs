//! The results that a task registered on each host.

use super::observed::Observed;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// The facts that a module such as `etcd_info` returned on each host, and the errors of hosts without facts.
#[derive(Clone, Debug, Deserialize)]
#[serde(from = "BTreeMap<String, Value>", bound = "T: DeserializeOwned")]
pub(crate) struct HostResults<T = Observed> {
    /// The value `etcd` of the results.
    pub(crate) found: BTreeMap<String, T>,
    /// Why that value cannot be parsed.
    pub(crate) unexpected: BTreeMap<String, String>,
    /// The errors of hosts that were reached.
    pub(crate) failed: BTreeMap<String, String>,
    /// The failed hosts whose task has an invalid option, so that the cause is not the host.
    pub(crate) invalid: BTreeSet<String>,
    /// The errors of hosts that could not be reached.
    pub(crate) unreachable: BTreeMap<String, String>,
}

/// What a task with a loop has registered, by the host that ran it.
#[derive(Debug, Deserialize)]
pub(crate) struct LoopResults<T>(BTreeMap<String, Loop<T>>);

/// A skipped loop has no results.
#[derive(Debug, Deserialize)]
struct Loop<T> {
    #[serde(default = "Vec::new")]
    results: Vec<T>,
}

impl<T> LoopResults<T> {
    pub(crate) fn all(&self) -> impl Iterator<Item = &T> {
        self.0.values().flat_map(|registered| &registered.results)
    }

    /// The results of the loops that these hosts ran.
    pub(crate) fn on(&self, hosts: &[String]) -> Vec<&T> {
        hosts.iter().filter_map(|host| self.0.get(host)).flat_map(|registered| &registered.results).collect()
    }
}

impl<T: DeserializeOwned> From<BTreeMap<String, Value>> for HostResults<T> {
    /// Converts the registered results. A result with `results` comes from a loop over hosts, with the host in `item`.
    fn from(registered: BTreeMap<String, Value>) -> Self {
        let (found, invalid, [unexpected, failed, unreachable]) = Default::default();
        let mut answers = Self { found, unexpected, failed, invalid, unreachable };
        for (host, result) in registered {
            match result.get("results").and_then(Value::as_array) {
                Some(results) => {
                    for result in results {
                        if let Some(host) = result["item"].as_str() {
                            answers.add(host, result);
                        }
                    }
                }
                None => answers.add(&host, &result),
            }
        }
        answers
    }
}

impl<T: DeserializeOwned> HostResults<T> {
    fn add(&mut self, host: &str, result: &Value) {
        if let Some(facts) = result.get("etcd") {
            match T::deserialize(facts) {
                Ok(facts) => drop(self.found.insert(host.to_owned(), facts)),
                Err(error) => drop(self.unexpected.insert(host.to_owned(), error.to_string())),
            }
            return;
        }
        let cause = || result["msg"].as_str().map(|msg| msg.trim().to_owned());
        if result["unreachable"] == true {
            self.unreachable.insert(host.to_owned(), cause().unwrap_or_default());
        } else if result["failed"] == true {
            self.invalid.extend((result["error"]["kind"] == "invalid_option").then(|| host.to_owned()));
            self.failed.insert(host.to_owned(), cause().unwrap_or_else(|| "quorum.etcd.etcd_info failed".into()));
        }
    }

    /// Whether the task ran for the host, successfully or not.
    pub(crate) fn asked(&self, host: &str) -> bool {
        let errors = [&self.unexpected, &self.failed, &self.unreachable];
        self.found.contains_key(host) || errors.iter().any(|errors| errors.contains_key(host))
    }

    /// Why a host has no facts, as the rest of a sentence that starts with the host's name.
    pub(crate) fn why_unknown(&self, host: &str) -> String {
        let because = |cause: &str| if cause.is_empty() { String::new() } else { format!(" ({cause})") };
        match self.failed.get(host).or_else(|| self.unexpected.get(host)) {
            Some(cause) => format!("cannot be inspected{}", because(cause)),
            None => {
                format!("cannot be reached over SSH{}", because(self.unreachable.get(host).map_or("", |cause| cause)))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn results_are_facts_or_failures() {
        let registered = json!({
            "a": { "etcd": { "version": "3.6.0" }, "changed": false },
            "b": { "failed": true, "msg": "no such user" },
            "c": { "unreachable": true, "failed": true, "msg": "timed out" },
            "d": { "skipped": true },
            "e": { "results": [{ "item": "x", "etcd": { "version": null } }, { "item": "y", "failed": true }] },
        });
        let answers: HostResults<Value> = serde_json::from_value(registered).unwrap();
        assert_eq!(answers.found.keys().collect::<Vec<_>>(), ["a", "x"]);
        assert_eq!(answers.failed["b"], "no such user");
        assert_eq!(answers.failed.keys().collect::<Vec<_>>(), ["b", "y"]);
        assert_eq!(answers.why_unknown("b"), "cannot be inspected (no such user)");
        assert_eq!(answers.why_unknown("c"), "cannot be reached over SSH (timed out)");
        assert!(answers.asked("c") && !answers.asked("d"));
    }
}
