//! The v2 store of etcd 3.4 and 3.5, as `etcdserver/api/v2store` keeps it: a tree of keys, and an index that counts its changes.
//!
//! A raft snapshot has the store at one entry of the log. Later entries are requests, which may fail, and whose conditions and new
//! keys depend on that index. So the changes of members, which etcd keeps under `/0`, count too.

use etcd_wal::{ConfChange, RaftEntry};
use jiff::Timestamp;
use prost::Message;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The directory with the keys of clients.
const KEYS: &str = "/1";

/// An `etcdserverpb.Request`. Requests of the v3 API have no method.
#[derive(Message)]
struct Request {
    #[prost(string, tag = "2")]
    method: String,
    #[prost(bytes = "vec", tag = "3")]
    path: Vec<u8>,
    #[prost(bytes = "vec", tag = "4")]
    value: Vec<u8>,
    #[prost(bool, tag = "5")]
    is_directory: bool,
    #[prost(bytes = "vec", tag = "6")]
    previous_value: Vec<u8>,
    #[prost(uint64, tag = "7")]
    previous_index: u64,
    #[prost(bool, optional, tag = "8")]
    must_exist: Option<bool>,
    /// In nanoseconds since 1970, like `time`.
    #[prost(int64, tag = "9")]
    expiration: i64,
    #[prost(bool, tag = "12")]
    is_recursive: bool,
    #[prost(int64, tag = "15")]
    time: i64,
    #[prost(bool, tag = "17")]
    only_refreshes: bool,
}

impl Request {
    fn compares(&self) -> bool {
        self.previous_index > 0 || !self.previous_value.is_empty()
    }

    /// Whether its conditions hold. Only a key with a value can be compared.
    fn matches(&self, node: &Node) -> bool {
        let has_index = [0, node.modified].contains(&self.previous_index);
        let has_value = |value: &String| self.previous_value.is_empty() || *value == text(&self.previous_value);
        node.value.as_ref().map_or(!self.compares(), |value| has_index && has_value(value))
    }
}

/// The store in a raft snapshot.
#[derive(Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
struct SavedStore {
    root: SavedNode,
    current_index: u64,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
struct SavedNode {
    path: String,
    value: String,
    modified_index: u64,
    expire_time: String,
    /// `None` for a key with a value.
    children: Option<BTreeMap<String, SavedNode>>,
}

#[derive(Default)]
struct Node {
    /// `None` for a directory.
    value: Option<String>,
    modified: u64,
    expiration: Option<Timestamp>,
}

/// A key or a directory of a client, with the field names of the v2 API.
#[derive(Debug, Serialize)]
pub(super) struct Key {
    key: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    value: Option<String>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    dir: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    expiration: Option<String>,
}

#[derive(Default)]
pub(super) struct Store {
    nodes: BTreeMap<String, Node>,
    index: u64,
}

impl Store {
    /// Reads the JSON in a raft snapshot.
    pub(super) fn of_snapshot(json: &[u8]) -> serde_json::Result<Self> {
        let SavedStore { root, current_index } = serde_json::from_slice(json)?;
        let (mut store, mut rest) = (Self { index: current_index, ..Self::default() }, vec![root]);
        while let Some(SavedNode { path, value, modified_index, expire_time, children }) = rest.pop() {
            // Go writes the year 1 for a key that does not expire.
            let expiration = expire_time.parse().ok().filter(|time| *time > Timestamp::UNIX_EPOCH);
            let value = children.is_none().then_some(value);
            store.nodes.insert(path, Node { value, modified: modified_index, expiration });
            rest.extend(children.into_iter().flat_map(BTreeMap::into_values));
        }
        Ok(store)
    }

    /// The keys and directories of clients, sorted.
    pub(super) fn keys(&self) -> Vec<Key> {
        let key = |(path, node): (&String, &Node)| Key {
            key: path[KEYS.len()..].to_owned(),
            value: node.value.clone(),
            dir: node.value.is_none(),
            expiration: node.expiration.map(|time| time.to_string()),
        };
        self.below(KEYS).map(key).collect()
    }

    /// Applies a committed entry. A request that etcd has refused changes nothing.
    pub(super) fn apply(&mut self, entry: &RaftEntry) {
        if let Some(change) = entry.conf_change() {
            return self.change_member(&change);
        }
        let Ok(request) = Request::decode(entry.data.as_slice()) else { return };
        let path = text(&request.path).trim_end_matches('/').to_owned();

        match request.method.as_str() {
            "SYNC" => self.expire(request.time),
            "POST" => self.put(format!("{path}/{:020}", self.index + 1), &request),
            _ if path == KEYS => {}
            "PUT" => self.put(path, &request),
            "DELETE" => self.delete(&path, &request),
            _ => {}
        }
    }

    fn put(&mut self, path: String, request: &Request) {
        let is_allowed = match (self.nodes.get(&path), request.must_exist) {
            (Some(_), Some(false)) => false,
            (Some(node), _) => node.value.is_some() && request.matches(node),
            (None, Some(must_exist)) => !must_exist,
            (None, None) => !request.compares() && !request.only_refreshes,
        };
        let parents = Vec::from_iter(path.match_indices('/').map(|(end, _)| path[..end].to_owned()).skip(1));
        if !is_allowed || parents.iter().filter_map(|parent| self.nodes.get(parent)).any(|node| node.value.is_some()) {
            return;
        }

        let updates = request.must_exist.unwrap_or(request.compares());
        let kept = self.nodes.get(&path).filter(|_| request.only_refreshes).and_then(|node| node.value.clone());
        let value = (updates || !request.is_directory).then(|| kept.unwrap_or_else(|| text(&request.value)));
        let expiration = Timestamp::from_nanosecond(request.expiration.into()).ok().filter(|_| request.expiration > 0);

        self.index += 1;
        for parent in parents {
            self.nodes.entry(parent).or_default();
        }
        self.nodes.insert(path, Node { value, modified: self.index, expiration });
    }

    fn delete(&mut self, path: &str, request: &Request) {
        let Some(node) = self.nodes.get(path).filter(|node| request.matches(node)) else { return };
        let is_empty_directory = request.is_directory && self.below(path).next().is_none();
        if node.value.is_some() || request.is_recursive || is_empty_directory {
            self.remove(path);
        }
    }

    /// Removes what has expired by this time, the earliest first.
    fn expire(&mut self, nanoseconds: i64) {
        let expiring = self.nodes.iter().filter_map(|(path, node)| Some((node.expiration?, path)));
        let expired = expiring.filter(|(time, _)| time.as_nanosecond() <= nanoseconds.into());
        let mut expired = Vec::from_iter(expired.map(|(time, path)| (time, path.clone())));
        expired.sort();
        for (_, path) in expired {
            self.remove(&path);
        }
    }

    /// Counts like `api/membership/storev2.go`.
    fn change_member(&mut self, change: &ConfChange) {
        let member = format!("/0/members/{:x}", change.node_id);
        if change.kind != ConfChange::REMOVE {
            self.nodes.entry(member).or_default();
            self.index += 1;
        } else if self.nodes.contains_key(&member) {
            self.remove(&member);
            // It is added to the removed members.
            self.index += 1;
        }
    }

    fn remove(&mut self, path: &str) {
        if self.nodes.remove(path).is_none() {
            return;
        }
        for inner in Vec::from_iter(self.below(path).map(|(inner, _)| inner.clone())) {
            self.nodes.remove(&inner);
        }
        self.index += 1;
    }

    /// All that a directory contains, at any depth. `0` is the character after the slash.
    fn below(&self, directory: &str) -> impl Iterator<Item = (&String, &Node)> + use<'_> {
        self.nodes.range(format!("{directory}/")..format!("{directory}0"))
    }
}

/// The v2 API gives and keeps its values as JSON, so other bytes than UTF-8 do not last there either.
fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}
