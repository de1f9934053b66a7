//! Compares `initial-cluster` with the member's own name and URLs. Pure.

use crate::url::Url;
use crate::values::{text, urls};
use etcd_config::catalogue::{Problem, pairs};
use etcd_facts::Object;
use itertools::Itertools;
use std::collections::BTreeMap;

const KEY: &str = "initial-cluster";
const ADVERTISED: &str = "initial-advertise-peer-urls";
/// etcd's default for that key.
const PEER_URL: &str = "http://localhost:2380";

/// Finds names and URLs that do not match.
pub(crate) fn check(config: &Object, problems: &mut Vec<Problem>) {
    let Some(cluster) = text(config, KEY) else { return };
    let mut members: BTreeMap<String, Vec<Url>> = BTreeMap::new();
    let mut refuse = |what: String| problems.push(Problem::refusal(KEY, what));
    let mut broken = false;
    for (name, url) in pairs(cluster) {
        match Url::parse(&url) {
            Err(_) if url.is_empty() => refuse(format!("has {name} without a URL; the format is name=URL,name=URL")),
            Err(error) => refuse(format!("is invalid for {name}: {error}")),
            Ok(url) => {
                if members.values().flatten().contains(&url) {
                    refuse(format!("has {} twice", url.text));
                }
                members.entry(name).or_default().push(url);
                continue;
            }
        }
        broken = true;
    }
    if broken {
        return;
    }
    let own_name = text(config, "name").unwrap_or("default");
    let Some(own) = members.get(own_name) else {
        return refuse(format!("lacks this member, {own_name}: it has {}", members.keys().join(", ")));
    };
    // A name that occurs twice is one member with two URLs if this member has two as well, otherwise two members.
    for (name, theirs) in members.iter().filter(|(_, theirs)| theirs.len() > own.len()) {
        let times = if theirs.len() == 2 { "twice".into() } else { format!("{} times", theirs.len()) };
        refuse(format!("has the name {name} {times}: give each member its own name"));
    }
    if let Some(what) = mismatch(config, own_name, own) {
        problems.push(Problem::refusal(ADVERTISED, what));
    }
}

/// Whether the member advertises other URLs than `initial-cluster` has for it. A host name may be the name of an
/// address, so if there are host names, only schemes and ports are compared.
fn mismatch(config: &Object, name: &str, own: &[Url]) -> Option<String> {
    let (mut advertised, bad) = urls(config, ADVERTISED);
    if !bad.is_empty() {
        return None;
    }
    if advertised.is_empty() {
        advertised.extend(Url::parse(PEER_URL).ok());
    }
    let by_name = own.iter().chain(&advertised).any(|url| !url.is_ip());
    let place = |url: &Url| (url.scheme.clone(), (!by_name).then(|| url.host.clone()), url.port);
    if own.iter().map(place).counts() == advertised.iter().map(place).counts() {
        return None;
    }
    let list = |urls: &[Url]| urls.iter().map(|url| url.text.as_str()).join(",");
    Some(format!("is {}, but {KEY} has {} for {name}", list(&advertised), list(own)))
}
