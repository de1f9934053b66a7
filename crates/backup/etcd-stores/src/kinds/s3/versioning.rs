//! Finds out whether deleting an object frees its space. In a bucket with versions, only a lifecycle rule does that.

use super::client::Client;
use serde::Deserialize;
use serde::de::IgnoredAny;

#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
struct Versioning {
    status: String,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
struct Lifecycle {
    rule: Vec<Rule>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
struct Rule {
    status: String,
    /// The older place of the filter's.
    prefix: String,
    filter: Filter,
    noncurrent_version_expiration: Option<IgnoredAny>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
struct Filter {
    prefix: String,
    tag: Option<IgnoredAny>,
    and: Option<Box<Filter>>,
}

impl Filter {
    fn selects(&self, prefix: &str) -> bool {
        prefix.starts_with(&self.prefix)
            && self.tag.is_none()
            && self.and.as_ref().is_none_or(|and| and.selects(prefix))
    }
}

impl Lifecycle {
    fn expires_versions(&self, prefix: &str) -> bool {
        let mut rules = self.rule.iter().filter(|rule| rule.status == "Enabled");
        rules.any(|rule| {
            rule.noncurrent_version_expiration.is_some()
                && prefix.starts_with(&rule.prefix)
                && rule.filter.selects(prefix)
        })
    }
}

impl Client {
    /// A warning if the bucket keeps what is deleted, and no rule is known to remove that.
    #[must_use]
    pub(super) fn versioning_warning(&self) -> Option<String> {
        let keeps_versions = match self.ask::<Versioning>(&[("versioning", "")]).ok()? {
            Ok(versioning) => versioning.status == "Enabled",
            // The keys may not ask.
            Err(_) => self.got_version.load(std::sync::atomic::Ordering::Relaxed),
        };
        if !keeps_versions {
            return None;
        }
        let lifecycle = self.ask::<Lifecycle>(&[("lifecycle", "")]).ok()?;
        (!lifecycle.is_ok_and(|lifecycle| lifecycle.expires_versions(&self.http.place.key_start()))).then(|| {
            format!(
                "the bucket of {} keeps versions, so deleting old copies frees no space: it needs a lifecycle rule that expires \
                 noncurrent versions, and these keys see none",
                self.bucket
            )
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case("Enabled", "<Filter/>", true; "the whole bucket")]
    #[test_case("Enabled", "<Filter><Prefix>site/</Prefix></Filter>", true; "a parent")]
    #[test_case("Disabled", "<Filter/>", false; "disabled")]
    #[test_case("Enabled", "<Prefix>logs/</Prefix>", false; "another prefix")]
    #[test_case("Enabled", "<Filter><And><Prefix>logs/</Prefix></And></Filter>", false; "another prefix among conditions")]
    #[test_case("Enabled", "<Filter><Tag><Key>a</Key></Tag></Filter>", false; "a tag")]
    fn a_rule_counts_if_it_covers_the_copies(status: &str, filter: &str, counts: bool) {
        let text = format!(
            "<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter/></Rule><Rule><Status>{status}</Status>{filter}\
             <NoncurrentVersionExpiration><NoncurrentDays>30</NoncurrentDays></NoncurrentVersionExpiration></Rule></LifecycleConfiguration>"
        );
        assert_eq!(quick_xml::de::from_str::<Lifecycle>(&text).unwrap().expires_versions("site/etcd/"), counts);
    }
}
