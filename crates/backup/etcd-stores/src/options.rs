//! The keys of an item of `etcd_backup_copy_to`. No problem shows a value, which may be a secret in the wrong place.

use etcd_facts::{Object, boolean};
use serde_json::Value;

/// Each method reads one key, and returns `None` if that is missing or empty.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Options(pub(crate) Object);

impl Options {
    fn get(&self, key: &str) -> Option<&Value> {
        self.0.get(key).filter(|value| !value.is_null() && *value != "")
    }

    pub(crate) fn text(&self, key: &str) -> Result<Option<String>, String> {
        self.get(key)
            .map(|value| value.as_str().map(|text| text.trim().to_owned()).ok_or(format!("{key} must be a string")))
            .transpose()
    }

    pub(crate) fn flag(&self, key: &str) -> Result<Option<bool>, String> {
        self.get(key).map(|value| boolean(value).ok_or(format!("{key} must be true or false"))).transpose()
    }

    pub(crate) fn count(&self, key: &str, least: u32) -> Result<Option<u32>, String> {
        let number = |value: &Value| {
            value.as_str().map_or_else(|| value.to_string(), str::to_owned).parse().ok().filter(|count| *count >= least)
        };
        self.get(key)
            .map(|value| number(value).ok_or(format!("{key} must be a whole number, {least} or more")))
            .transpose()
    }

    pub(crate) fn choice(&self, key: &str, choices: &[&str]) -> Result<Option<String>, String> {
        let chosen = |value: &Value| value.as_str().filter(|text| choices.contains(text)).map(str::to_owned);
        self.get(key).map(|value| chosen(value).ok_or(format!("{key} must be {}", choices.join(" or ")))).transpose()
    }

    pub(crate) fn certificates(&self, key: &str) -> Result<Option<String>, String> {
        match self.text(key)? {
            Some(pem) if !pem.contains("-----BEGIN CERTIFICATE-----") || pem.contains("PRIVATE KEY") => {
                Err(format!("{key} must be the text of certificates alone, as from the lookup file"))
            }
            pem => Ok(pem),
        }
    }

    pub(crate) fn url(&self, key: &str) -> Result<Option<String>, String> {
        let Some(text) = self.text(key)? else { return Ok(None) };
        let has_login = |url: &url::Url| !url.username().is_empty() || url.password().is_some();
        let url = url::Url::parse(&text)
            .ok()
            .filter(|url| matches!(url.scheme(), "http" | "https") && !has_login(url) && url.query().is_none());
        let url = url.ok_or(format!("{key} must be a URL with https:// or http://, and without a login"))?;
        Ok(Some(url.as_str().trim_end_matches('/').to_owned()))
    }
}
