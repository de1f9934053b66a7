//! Reads the files in `recordings` and `kubeadm`. `molecule/recordings/format.jq` describes their format.

use etcd_facts::Object;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use std::collections::BTreeMap;
use std::ops::{Deref, DerefMut};
use std::rc::Rc;

#[derive(Deserialize)]
struct File {
    variables: Object,
    calls: Vec<Call>,
}

#[derive(Deserialize)]
struct Call {
    host: String,
    task: String,
    changes: Object,
}

/// What modules returned in one situation.
#[derive(Clone)]
pub(crate) struct Recording {
    /// The variables with which it was recorded, for `all` or by host.
    pub(crate) variables: Object,
    /// The results by host and task.
    pub(crate) results: Results,
}

/// The variations of a run share them, until one changes them.
#[derive(Clone)]
pub(crate) struct Results(Rc<BTreeMap<String, Object>>);

impl Deref for Results {
    type Target = BTreeMap<String, Object>;

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

impl DerefMut for Results {
    fn deref_mut(&mut self) -> &mut Self::Target {
        Rc::make_mut(&mut self.0)
    }
}

impl Recording {
    /// Reads a situation in which the authority with this fingerprint has issued the certificates.
    pub(crate) fn read(situation: &str, authority: &str) -> Self {
        let (directory, situation) = situation.split_once('/').unwrap_or(("recordings", situation));
        let mut previous: Object = parse(directory, "baseline", authority);
        let File { variables, calls } = parse(directory, situation, authority);
        let mut results: BTreeMap<String, Object> = BTreeMap::new();
        for Call { host, task, changes } in calls {
            let mut result = previous[&host].clone();
            for (pointer, value) in changes {
                *result.pointer_mut(&pointer).unwrap() = value;
            }
            if result.get("etcd").is_some() {
                previous[&host] = result.clone();
            }
            results.entry(host).or_default().insert(task, result);
        }
        Self { variables, results: Results(results.into()) }
    }

    pub(crate) fn result(&self, host: &str, task: &str) -> Value {
        let result = self.results[host].get(task).cloned();
        result.unwrap_or_else(|| {
            panic!("task {task} is not recorded for {host}: add it in molecule/recordings/situations.sh")
        })
    }
}

fn parse<T: DeserializeOwned>(directory: &str, name: &str, authority: &str) -> T {
    let path = format!("{}/tests/recorded/{directory}/{name}.json", env!("CARGO_MANIFEST_DIR"));
    let text = std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{path}: {error}"));
    serde_json::from_str(&text.replace("AUTHORITY", authority)).unwrap()
}
