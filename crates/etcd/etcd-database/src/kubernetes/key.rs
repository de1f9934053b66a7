//! The layout of keys: `ROOT/RESOURCE/NAME`, or `ROOT/RESOURCE/NAMESPACE/NAME`. No name has a slash.
//!
//! A built-in resource is one segment without a dot, except for `services/specs` and `services/endpoints`. A custom one
//! is `GROUP/PLURAL`, and its group always has a dot. OpenShift has two roots: one for Kubernetes, and one for its own API servers.

use etcd_errors::Failure;

/// The root of the API server of Kubernetes in OpenShift.
const OPENSHIFT_KUBERNETES: &str = "/kubernetes.io/";
/// The root of OpenShift's own resources, such as routes. Their namespaces are those of [`OPENSHIFT_KUBERNETES`].
const OPENSHIFT: &str = "/openshift.io/";
/// The directories in [`OPENSHIFT`] that have a further one for each resource.
const OPENSHIFT_GROUPS: [&str; 3] = ["authorization", "oauth", "registry"];

/// Resources that are stored under another name: `SpecialDefaultResourcePrefixes` in `pkg/kubeapiserver`.
const RENAMED: [(&str, &str); 6] = [
    ("controllers", "replicationcontrollers"),
    ("ingress", "ingresses"),
    ("minions", "nodes"),
    ("podsecuritypolicy", "podsecuritypolicies"),
    ("services/endpoints", "endpoints"),
    ("services/specs", "services"),
];

/// The short names of kubectl, and some of OpenShift.
const SHORT: &[(&str, &str)] = &[
    ("bc", "buildconfigs"),
    ("cj", "cronjobs"),
    ("cm", "configmaps"),
    ("crd", "customresourcedefinitions"),
    ("crds", "customresourcedefinitions"),
    ("csr", "certificatesigningrequests"),
    ("dc", "deploymentconfigs"),
    ("deploy", "deployments"),
    ("ds", "daemonsets"),
    ("ep", "endpoints"),
    ("ev", "events"),
    ("hpa", "horizontalpodautoscalers"),
    ("ing", "ingresses"),
    ("ip", "ipaddresses"),
    ("is", "imagestreams"),
    ("limits", "limitranges"),
    ("netpol", "networkpolicies"),
    ("no", "nodes"),
    ("ns", "namespaces"),
    ("pc", "priorityclasses"),
    ("pdb", "poddisruptionbudgets"),
    ("po", "pods"),
    ("psp", "podsecuritypolicies"),
    ("pv", "persistentvolumes"),
    ("pvc", "persistentvolumeclaims"),
    ("quota", "resourcequotas"),
    ("rc", "replicationcontrollers"),
    ("rs", "replicasets"),
    ("sa", "serviceaccounts"),
    ("sc", "storageclasses"),
    ("sts", "statefulsets"),
    ("svc", "services"),
    ("vac", "volumeattributesclasses"),
];

/// The resources of the API server itself whose keys have a group.
const BUILT_IN_WITH_GROUP: [&str; 2] =
    ["apiextensions.k8s.io/customresourcedefinitions", "apiregistration.k8s.io/apiservices"];

/// The `--etcd-prefix` of an API server, with a slash at both ends.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Root(String);

/// The roots that may have the objects of one cluster.
#[derive(Clone, Debug)]
pub struct Roots(Vec<Root>);

/// The key of an object.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ObjectKey<'a> {
    /// The resource as it is stored, such as `services/specs`.
    pub directory: &'a str,
    /// `None` for a cluster-scoped object.
    pub namespace: Option<&'a str>,
    /// The name of the object.
    pub name: &'a str,
}

impl Roots {
    /// An empty prefix stands for the defaults of Kubernetes and of OpenShift.
    pub fn new(prefix: &str) -> Self {
        let mut roots = vec![Root::new(prefix)];
        roots.extend(prefix.is_empty().then(|| Root::new(OPENSHIFT_KUBERNETES)));
        roots.extend(roots.last().and_then(Root::companion));
        Self(roots)
    }

    /// Each root, the named or the usual one first.
    pub fn iter(&self) -> impl Iterator<Item = &Root> {
        self.0.iter()
    }

    /// `None` if it is not the key of an object below one of them.
    pub fn parse<'a>(&self, key: &'a [u8]) -> Option<ObjectKey<'a>> {
        self.iter().find_map(|root| root.parse(key))
    }
}

impl Root {
    /// An empty prefix stands for the API server's default.
    pub fn new(prefix: &str) -> Self {
        let segments = if prefix.is_empty() { "registry" } else { prefix }.split('/');
        Self(segments.filter(|segment| !segment.is_empty()).fold("/".into(), |path, segment| path + segment + "/"))
    }

    /// The roots among these keys. Each has the namespace `kube-system`, unless this etcd holds only its events.
    pub fn find<'a>(keys: impl Iterator<Item = &'a [u8]>) -> Vec<Self> {
        let (mut roots, mut has_events) = (Vec::new(), false);
        for key in keys {
            has_events |= key.starts_with(b"/registry/events/");
            let prefix = key.strip_suffix(b"/namespaces/kube-system").and_then(|prefix| str::from_utf8(prefix).ok());
            roots.extend(prefix.map(|prefix| Self(format!("{prefix}/"))));
        }
        roots.extend(has_events.then(|| Self::new("")));
        roots.extend(roots.iter().find_map(Self::companion));
        roots.sort();
        // A namespace or a custom resource may be called `namespaces`.
        roots.dedup_by(|inner, outer| inner.0.starts_with(&outer.0));
        roots
    }

    /// The other root with objects in the namespaces of this one.
    pub fn companion(&self) -> Option<Self> {
        (self.0 == OPENSHIFT_KUBERNETES).then(|| Self::new(OPENSHIFT))
    }

    /// The root that has the Namespace objects for this one.
    #[must_use]
    pub fn main(&self) -> Self {
        if self.0 == OPENSHIFT { Self::new(OPENSHIFT_KUBERNETES) } else { self.clone() }
    }

    /// The prefix.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// The key with this path below the root.
    pub fn join(&self, directory: &str, rest: &str) -> String {
        format!("{}{directory}/{rest}", self.0)
    }

    /// `None` if it is not the key of an object below this root.
    pub fn parse<'a>(&self, key: &'a [u8]) -> Option<ObjectKey<'a>> {
        let (directory, rest) = self.split(key)?;
        let (namespace, name) = rest.split_once('/').map_or((None, rest), |(namespace, name)| (Some(namespace), name));
        (!name.is_empty() && !name.contains('/')).then_some(ObjectKey { directory, namespace, name })
    }

    /// The directory of the resource, and what follows it.
    pub fn split<'a>(&self, key: &'a [u8]) -> Option<(&'a str, &'a str)> {
        let path = str::from_utf8(key.strip_prefix(self.0.as_bytes())?).ok()?;
        let (first, mut rest) = path.split_once('/')?;
        if first == "services" || first.contains('.') || self.0 == OPENSHIFT && OPENSHIFT_GROUPS.contains(&first) {
            rest = rest.split_once('/')?.1;
        }
        Some((&path[..path.len() - rest.len() - 1], rest))
    }
}

impl ObjectKey<'_> {
    /// The resource as kubectl takes it, such as `nodes` or `widgets.example.com`.
    pub fn resource(&self) -> String {
        let renamed = RENAMED.iter().find(|(stored, _)| *stored == self.directory);
        self.definition().unwrap_or_else(|| renamed.map_or(self.directory, |(_, name)| name).to_owned())
    }

    /// Whether this names its resource: by the plural, the singular or a short name. A custom one needs its group too.
    pub fn is_of(&self, name: &str) -> bool {
        let resource = self.resource();
        let [(plural, own_group), (word, group)] =
            [&resource, name].map(|name| name.split_once('.').unwrap_or((name, "")));
        // The keys of built-in resources have no group.
        let is_known_group = [".k8s.io", ".openshift.io"].iter().any(|end| group.ends_with(end));
        let is_built_in = own_group.is_empty() && (!group.contains('.') || is_known_group)
            || group.is_empty() && BUILT_IN_WITH_GROUP.contains(&self.directory);
        let is_named = matches!(plural.strip_prefix(word), Some("" | "s" | "es"))
            || word.strip_suffix('y').is_some_and(|stem| plural.strip_prefix(stem) == Some("ies"))
            || SHORT.contains(&(word, plural));
        is_named && (is_built_in || group == own_group)
    }

    /// The name of its `CustomResourceDefinition`, if the resource has a group.
    pub fn definition(&self) -> Option<String> {
        let (group, plural) = self.directory.split_once('/').filter(|(group, _)| group.contains('.'))?;
        Some(format!("{plural}.{group}"))
    }

    /// Whether the control plane keeps its own state in it: leaders, heartbeats, and allocated addresses.
    pub fn is_control_state(&self) -> bool {
        ["leases", "masterleases", "peerserverleases", "ranges", "rangeallocations"].contains(&self.directory)
    }

    /// Whether it is this namespace, or in it.
    pub fn belongs_to(&self, namespace: &str) -> bool {
        self.namespace.or((self.directory == "namespaces").then_some(self.name)) == Some(namespace)
    }
}

/// Whether kubectl knows this short name without a definition.
#[must_use]
pub fn is_short_name(word: &str) -> bool {
    SHORT.iter().any(|(short, _)| *short == word)
}

/// Checks the name of a namespace.
///
/// # Errors
///
/// If no namespace can have it.
pub fn check_namespace(name: &str) -> Result<(), Failure> {
    if name.is_empty() || !name.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-')) {
        return Err(Failure::invalid_option(format!(
            "{name:?} is not the name of a namespace: name one, with lower-case letters, digits and hyphens"
        )));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case("/registry/namespaces/shop", Some(("namespaces", true)))]
    #[test_case("/registry/namespaces/shop2", Some(("namespaces", false)))]
    #[test_case("/registry/pods/shop/web", Some(("pods", true)))]
    #[test_case("/registry/pods/shop2/shop", Some(("pods", false)))]
    #[test_case("/registry/pods/namespaces/shop", Some(("pods", false)))]
    #[test_case("/registry/minions/shop", Some(("nodes", false)))]
    #[test_case("/registry/services/specs/shop/web", Some(("services", true)))]
    #[test_case("/registry/services/endpoints/shop/web", Some(("endpoints", true)))]
    #[test_case("/registry/example.com/widgets/shop/a.b", Some(("widgets.example.com", true)))]
    #[test_case("/registry/example.com/shop/one", Some(("shop.example.com", false)))]
    #[test_case("/registry/example.com/namespaces/shop", Some(("namespaces.example.com", false)))]
    #[test_case("/registry/other/shop/deeper/key", None)]
    #[test_case("/registry2/pods/shop/web", None)]
    #[test_case("/registry/health", None)]
    fn keys_have_a_resource_and_a_namespace(key: &str, wanted: Option<(&str, bool)>) {
        let parsed = Root::new("").parse(key.as_bytes()).map(|key| (key.resource(), key.belongs_to("shop")));
        assert_eq!(parsed, wanted.map(|(resource, belongs)| (resource.to_owned(), belongs)));
    }

    #[test]
    fn roots_are_found_by_their_system_namespace() {
        let keys = [
            "/a/b.io/configmaps/namespaces/kube-system",
            "/a/b.io/namespaces/kube-system",
            "/c/namespaces/kube-system",
            "/registry/services/billing/10.0.0.1",
        ];
        assert_eq!(Root::find(keys.map(str::as_bytes).into_iter()), [Root::new("a//b.io"), Root::new("/c/")]);
    }
}
