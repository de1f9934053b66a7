//! Values in a configuration.

use crate::url::Url;
use etcd_facts::Object;
use itertools::Itertools;

/// The value of a key, if it is a non-empty string.
pub(crate) fn text<'a>(config: &'a Object, key: &str) -> Option<&'a str> {
    config.get(key)?.as_str().filter(|text| !text.is_empty())
}

/// The valid URLs of a key, and the problems of the others.
pub(crate) fn urls(config: &Object, key: &str) -> (Vec<Url>, Vec<String>) {
    let parts = text(config, key).unwrap_or_default().split(',').filter(|part| !part.is_empty()).map(Url::parse);
    parts.partition_result()
}
