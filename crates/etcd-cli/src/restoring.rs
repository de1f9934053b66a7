//! How a snapshot that a command has written becomes a cluster again.

use etcd_advice::quoted;
use etcd_database::{SavedMember, read_file, read_members};
use itertools::Itertools;
use std::path::Path;

/// A command for each of its members. Without their names and URLs, etcdutl makes a member that only listens on localhost.
pub(crate) fn steps(file: &Path) -> Vec<String> {
    let mut members = read_file(file, read_members).unwrap_or_default();
    members.retain(|member| !member.name.is_empty() && !member.peer_urls.is_empty());
    members.sort_by(|one, other| one.name.cmp(&other.name));

    let restore = format!("etcdutl snapshot restore {} --data-dir NEW_DIRECTORY", quoted(&file.to_string_lossy()));
    let peers = |member: &SavedMember| member.peer_urls.iter().map(|url| format!("{}={url}", member.name)).join(",");
    let cluster = quoted(&members.iter().map(peers).join(","));
    let commands = members.iter().map(|SavedMember { name, peer_urls, .. }| {
        let (name, urls) = (quoted(name), quoted(&peer_urls.join(",")));
        format!("  {restore} --name {name} --initial-advertise-peer-urls {urls} --initial-cluster {cluster}")
    });

    if members.is_empty() {
        return vec![format!("to restore it: {restore}")];
    }
    let heading = "to restore it, stop all members, and start each one with the directory that its line makes:";
    [heading.to_owned()].into_iter().chain(commands).collect()
}

/// For a snapshot whose revision was not raised.
pub(crate) const BUMP: &str = "later revisions repeat after that: for Kubernetes and other clients that watch, add --bump-revision 1000000000 --mark-compacted";
