//! The static pod of etcd: its settings with the paths of the host, and its facts.

use super::{Component, Manifest, Manifests};
use crate::facts::installer;
use etcd_config::flags;
use etcd_config::version::Version;
use etcd_facts::kubernetes::Pod;
use etcd_facts::{Object, Settings};
use etcd_local::settings;
use std::path::Path;

/// The manifest of a host's member.
#[derive(Clone, Debug, derive_more::Deref)]
pub struct MemberPod(Manifest);

impl MemberPod {
    /// `None` if the host has no such pod, or has the collection's unit.
    #[must_use]
    pub fn find() -> Option<Self> {
        let manifest = Manifests::read().of(Component::Etcd)?.clone();
        // kubeadm gives etcd all of its settings as flags.
        let has_flags = manifest.arguments.flag("listen-peer-urls").is_some();
        (has_flags && !installer::is_own()).then_some(Self(manifest))
    }

    /// The release in the tag of its image.
    #[must_use]
    pub fn version(&self) -> Option<Version> {
        tagged(&self.image)
    }

    /// Its settings, with the paths of the host.
    #[must_use]
    pub fn settings(&self) -> Settings {
        settings::of_config(&self.config())
    }

    /// Its settings as keys of a configuration file, which may lack some of them.
    #[must_use]
    pub fn config(&self) -> Object {
        let mut config = flags::of_command(self.arguments.words.get(1..).unwrap_or_default(), &self.environment);
        self.locate(&mut config);
        config
    }

    /// Replaces the paths of the container with those of the host.
    fn locate(&self, config: &mut Object) {
        for value in config.values_mut() {
            if let Some(section) = value.as_object_mut() {
                self.locate(section);
            } else if let Some(path) = value.as_str().filter(|text| text.starts_with('/')) {
                *value = self.arguments.on_host(Path::new(path)).display().to_string().into();
            }
        }
    }

    /// Its facts, without those of its database.
    pub(crate) fn facts(&self) -> Pod {
        let (manifests, members) = (Manifests::read(), self.arguments.flag("initial-cluster").unwrap_or_default());
        Pod {
            manifest: self.path.clone(),
            version: self.version().map(|version| version.to_string()),
            settings: self.settings(),
            initial_peer_urls: members.split(',').filter_map(|member| Some(member.split_once('=')?.1.into())).collect(),
            runs: self.pid().is_some(),
            stopped: self.is_stopped,
            control_plane_stopped: manifests.control_plane().iter().any(|manifest| manifest.is_stopped),
            bootstrapped: false,
            contradicted_by: None,
            obstacles: manifests.obstacles(),
        }
    }
}

fn tagged(image: &str) -> Option<Version> {
    let tag = image.split('@').next()?.rsplit_once(':')?.1;
    // A tag cannot have a plus sign, so distributions put an underscore before their builds.
    tag.split('_').next()?.parse().ok()
}

#[cfg(test)]
mod tests {
    use test_case::test_case;

    #[test_case("example.invalid/etcd:3.6.5-0", Some("3.6.5"))]
    #[test_case("example.invalid:5000/etcd:v3.5.9_vendor.1@sha256:12", Some("3.5.9"))]
    #[test_case("example.invalid:5000/etcd@sha256:12", None)]
    #[test_case("etcd:latest", None)]
    fn the_tag_has_the_release(image: &str, expected: Option<&str>) {
        assert_eq!(super::tagged(image).map(|version| version.to_string()).as_deref(), expected);
    }
}
