//! How a snapshot that a command has written becomes a cluster again.

use etcd_database::{SavedMember, read_file, read_members};
use etcd_errors::quoted;
use etcd_facts::hex;
use itertools::Itertools;
use std::path::Path;

/// By how much a restore raises the revision, as etcd's documentation advises for Kubernetes.
pub(crate) const BUMP: &str = "1000000000";

/// The steps that restore a snapshot. Unless it `is_bumped` already, they raise its revision, because clients that watch would
/// otherwise see revisions twice, and keep stale caches.
pub(crate) fn steps(file: &Path, is_bumped: bool) -> Vec<String> {
    let members = read_file(file, read_members).unwrap_or_default();
    let file = quoted(&file.to_string_lossy());
    let restore = format!("etcdutl snapshot restore {file} --data-dir NEW_DIRECTORY");
    if is_bumped {
        return for_each_member(&restore, members);
    }

    let mut steps = for_each_member(&format!("{restore} --bump-revision {BUMP} --mark-compacted"), members);
    steps.push(format!(
        "if your tool does not know --bump-revision, follow the steps that this prints instead: {} export bumped.db --from {file} \
         --bump-revision",
        quoted(&std::env::args_os().next().unwrap_or_default().to_string_lossy())
    ));
    steps
}

/// A command for each member. Without their names and URLs, etcdutl makes a member that only listens on localhost.
fn for_each_member(restore: &str, mut members: Vec<SavedMember>) -> Vec<String> {
    members.retain(|member| !member.peer_urls.is_empty());
    // A database that has run with the log of another cluster has the members of both.
    members.sort_by_key(|member| member.name.is_empty());
    let mut members = members.into_iter().unique_by(|member| member.peer_urls.clone()).collect_vec();
    // A restore takes any name, and the member's own replaces it at the start.
    for member in members.iter_mut().filter(|member| member.name.is_empty()) {
        member.name = format!("member-{}", hex(member.id));
    }
    members.sort_by(|one, other| one.name.cmp(&other.name));

    let peers = |member: &SavedMember| member.peer_urls.iter().map(|url| format!("{}={url}", member.name)).join(",");
    let cluster = quoted(&members.iter().map(peers).join(","));
    let commands = members.iter().map(|SavedMember { name, peer_urls, .. }| {
        let (name, urls) = (quoted(name), quoted(&peer_urls.join(",")));
        format!("  {restore} --name {name} --initial-advertise-peer-urls {urls} --initial-cluster {cluster}")
    });

    if members.is_empty() {
        return vec![format!("to restore it: {restore}")];
    }
    let heading = "to restore it, stop all members, and start each one with the directory that its line makes, which must belong to etcd's user:";
    [heading.to_owned()].into_iter().chain(commands).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_peer_url_gets_one_line_also_without_a_name() {
        let member = |id, name: &str, url: &str| SavedMember { id, name: name.into(), peer_urls: vec![url.into()] };
        let members = vec![member(1, "", "http://a:1"), member(2, "a", "http://a:1"), member(11, "", "http://b:1")];

        let cluster = "--initial-cluster a=http://a:1,member-b=http://b:1";
        assert_eq!(
            for_each_member("restore", members)[1..],
            [
                format!("  restore --name a --initial-advertise-peer-urls http://a:1 {cluster}"),
                format!("  restore --name member-b --initial-advertise-peer-urls http://b:1 {cluster}"),
            ]
        );
    }
}
