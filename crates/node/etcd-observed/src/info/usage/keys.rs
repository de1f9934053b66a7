//! Finds well-known clients by their keys, in a time that does not depend on the number of keys.
//!
//! etcd visits all keys of a range, whatever its limit is. So only a small cluster is read completely.

use etcd_errors::Failure;
use etcd_facts::KnownClient;
use std::collections::BTreeSet;

/// The number of keys in each response.
pub(super) const PAGE: i64 = 1000;
/// The number of keys up to which all are inspected.
const MOST: u64 = 10_000;

/// The prefix of a Kubernetes API server, and the first key after it.
const KUBERNETES: (&[u8], &[u8]) = (b"/registry/", b"/registry0");
/// The ranges to inspect in a larger cluster: Patroni's default namespace, Pigsty's, and the few keys with which each
/// Kubernetes API server allocates addresses and ports.
const KNOWN: [(&str, &str); 3] =
    [("/service/", "/service0"), ("/pg/", "/pg0"), ("/registry/ranges/", "/registry/ranges0")];

/// A response: the first keys of a range, the number of all keys in it, and whether there are more.
pub(super) struct Page {
    pub(super) keys: Vec<Vec<u8>>,
    pub(super) count: u64,
    pub(super) more: bool,
}

/// The result of inspecting the keys.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Found {
    pub(super) clients: BTreeSet<KnownClient>,
    pub(super) total: u64,
    /// Whether all keys were inspected.
    pub(super) complete: bool,
}

/// `indexed` is the size of etcd's index, which has deleted keys too until they are compacted. `page` reads a range.
pub(super) async fn find(
    indexed: Option<u64>,
    mut page: impl AsyncFnMut(Vec<u8>, Vec<u8>) -> Result<Page, Failure>,
) -> Result<Found, Failure> {
    let mut found = Found { total: indexed.unwrap_or(0), ..Found::default() };
    // A single zero byte as the end means all keys.
    let mut from = vec![0];
    while found.total <= MOST {
        let is_first = from == [0];
        let page = page(from, vec![0]).await?;
        if is_first {
            found.total = page.count;
        }
        found.clients.extend(page.keys.iter().filter_map(|key| client_of(key)));
        let Some(last) = page.keys.into_iter().last().filter(|_| page.more) else {
            return Ok(Found { complete: true, ..found });
        };
        from = after(last);
    }
    for (from, to) in KNOWN {
        found.clients.extend(page(from.into(), to.into()).await?.keys.iter().filter_map(|key| client_of(key)));
    }
    Ok(found)
}

/// The first key of the next page. Other keys of Kubernetes are skipped, because they show nothing new.
fn after(mut last: Vec<u8>) -> Vec<u8> {
    if last.starts_with(KUBERNETES.0) {
        return KUBERNETES.1.to_vec();
    }
    last.push(0);
    last
}

/// The client that a key belongs to. Patroni has `NAMESPACE/SCOPE/initialize` and `NAMESPACE/SCOPE/leader`, and with
/// Citus the number of the group after the scope.
fn client_of(key: &[u8]) -> Option<KnownClient> {
    if key.starts_with(KUBERNETES.0) {
        return Some(KnownClient::Kubernetes {});
    }
    let key = String::from_utf8_lossy(key);
    let (above, last) = key.rsplit_once('/')?;
    if !matches!(last, "initialize" | "leader") {
        return None;
    }
    let is_group = |name: &str| !name.is_empty() && name.bytes().all(|byte| byte.is_ascii_digit());
    let above = match above.rsplit_once('/') {
        Some((scope, group)) if is_group(group) && !scope.is_empty() => scope,
        _ => above,
    };
    let (namespace, scope) = above.rsplit_once('/').unwrap_or(("", above));
    let namespace = if namespace.is_empty() { "/" } else { namespace };
    (!scope.is_empty()).then(|| KnownClient::Patroni { scope: scope.into(), namespace: namespace.into() })
}

#[cfg(test)]
mod tests {
    use super::*;
    use etcd_cluster::block_on;
    use proptest::prelude::*;
    use test_case::test_case;

    #[test_case("/service/pg-main/leader", Some("Patroni cluster pg-main in /service"))]
    #[test_case("/pg/pg-meta/initialize", Some("Patroni cluster pg-meta in /pg"))]
    #[test_case("/a/b/c/leader", Some("Patroni cluster c in /a/b"))]
    #[test_case("/service/citus/0/leader", Some("Patroni cluster citus in /service"))]
    #[test_case("/pg-main/leader", Some("Patroni cluster pg-main in /"))]
    #[test_case("/registry/pods/default/leader", Some("Kubernetes in /registry"))]
    #[test_case("/service/pg-main/members/a", None)]
    #[test_case("/leader", None)]
    #[test_case("leader", None)]
    #[test_case("/service/pg-main/leader/694d", None; "an election of another kind")]
    fn keys_betray_their_clients(key: &str, client: Option<&str>) {
        assert_eq!(client_of(key.as_bytes()).map(|found| found.to_string()).as_deref(), client);
    }

    /// The response of a member with these keys, for this page size.
    fn answer(keys: &BTreeSet<Vec<u8>>, from: &[u8], to: &[u8], size: usize) -> Page {
        let rest: Vec<&Vec<u8>> =
            keys.range(from.to_vec()..).take_while(|key| to == [0] || key.as_slice() < to).collect();
        let page: Vec<Vec<u8>> = rest.iter().copied().take(size).cloned().collect();
        Page { more: rest.len() > page.len(), count: rest.len() as u64, keys: page }
    }

    proptest! {
        /// The result does not depend on the page size, and each key is requested at most once.
        #[test]
        fn pages_do_not_matter(
            keys in prop::collection::btree_set("(/service/[ab]/|/registry/|/[ab]/)?[a-c]{0,2}(leader|initialize)?", 0..40),
            size in 1..10_usize,
        ) {
            let keys: BTreeSet<Vec<u8>> = keys.into_iter().filter(|key| !key.is_empty()).map(String::into_bytes).collect();
            let mut asked = 0;
            let found = block_on(find(Some(50), async |from, to| { asked += 1; Ok(answer(&keys, &from, &to, size)) }));
            let wanted: BTreeSet<KnownClient> = keys.iter().filter_map(|key| client_of(key)).collect();
            prop_assert_eq!(found.unwrap(), Found { clients: wanted, total: keys.len() as u64, complete: true });
            prop_assert!(asked <= keys.len() / size + 1);
        }
    }

    #[test_case(true, 2; "with the metric")]
    #[test_case(false, 2 + 30_002; "without it")]
    fn a_large_cluster_is_inspected_only_at_known_prefixes(has_metric: bool, visits: u64) {
        let many = (0..15_000).flat_map(|number| [format!("/data/{number}"), format!("/registry/pods/{number}")]);
        let known = ["/service/pg-main/initialize", "/registry/ranges/serviceips"].map(str::to_owned);
        let keys: BTreeSet<Vec<u8>> = many.chain(known).map(String::into_bytes).collect();
        let mut visited = 0;
        let found = block_on(find(has_metric.then_some(30_002), async |from, to| {
            let page = answer(&keys, &from, &to, 1000);
            visited += page.count;
            Ok(page)
        }));
        let patroni = KnownClient::Patroni { scope: "pg-main".into(), namespace: "/service".into() };
        let clients = [KnownClient::Kubernetes {}, patroni].into();
        assert_eq!((found.unwrap(), visited), (Found { clients, total: 30_002, complete: false }, visits));
    }
}
