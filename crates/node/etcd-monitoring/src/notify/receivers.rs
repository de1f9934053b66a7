//! The webhooks of a cluster, from `etcd_notify` and `etcd_heartbeat_url`.

use super::formats::MessageFormat;
use super::message::Notification;
use etcd_errors::{Failure, refused};
use etcd_http::webhook;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};
use strum::VariantNames;
use url::Url;

/// Where Alertmanager takes alerts, below its own URL.
const ALERTS_PATH: &str = "/api/v2/alerts";

/// A receiver of messages.
#[derive(Clone)]
pub struct Webhook {
    url: Url,
    /// What it reads.
    pub format: MessageFormat,
}

/// All URLs that the autopilot calls.
#[derive(Clone, Default)]
pub struct Receivers {
    /// The receivers of messages.
    pub notify: Vec<Webhook>,
    heartbeat_url: Option<Url>,
}

impl Webhook {
    /// Reads an item of `etcd_notify`. The error continues a sentence that names the item.
    fn read(item: &Value) -> Result<Self, String> {
        let fields = item.as_object().ok_or("is no mapping: write it as {url: URL, format: FORMAT}")?;
        if fields.keys().any(|key| key != "url" && key != "format") {
            return Err(
                "has other keys than url and format: write it as {url: URL, format: FORMAT}, with the spaces".into()
            );
        }
        let format = item["format"].as_str().and_then(|format| format.trim().to_lowercase().parse().ok());
        let format = format.ok_or_else(|| format!("needs a format: {}", MessageFormat::VARIANTS.join(", ")))?;
        let mut url = read_url(&item["url"])?;

        let path = url.path().trim_end_matches('/').to_owned();
        match format {
            MessageFormat::Ntfy if !ends_with_topic(&path) => {
                return Err("names no topic: end its URL with one, of up to 64 letters, digits, - and _".into());
            }
            MessageFormat::Ntfy => url.set_path(&path),
            MessageFormat::Alertmanager => {
                url.set_path(&format!("{}{ALERTS_PATH}", path.trim_end_matches(ALERTS_PATH)));
            }
            MessageFormat::Json | MessageFormat::Slack => {}
        }
        Ok(Self { url, format })
    }

    /// A name that stays the same while other receivers come and go, and does not give the URL away.
    #[must_use]
    pub fn fingerprint(&self) -> String {
        base16ct::lower::encode_string(&Sha256::digest(format!("{} {}", self.format, self.url))[..8])
    }

    /// Sends a message.
    ///
    /// # Errors
    ///
    /// Why it has not arrived.
    pub fn send(&self, message: &Notification) -> Result<(), String> {
        webhook::call(&self.url, Some(self.format.payload(message)))
    }
}

impl Receivers {
    /// Reads a mapping with `notify` and `heartbeat_url`.
    ///
    /// # Errors
    ///
    /// Refuses one that cannot be called.
    pub fn read(given: &Value) -> Result<Self, Failure> {
        let refusal = |what: String, problem: String| refused!(InvalidReceiver; "{what} {problem}");
        let items = match &given["notify"] {
            Value::Null => &Vec::new(),
            Value::Array(items) => items,
            _ => return Err(refusal("etcd_notify".into(), "is no list: write [{url: URL, format: FORMAT}]".into())),
        };

        let mut receivers = Self::default();
        for (item, number) in items.iter().zip(1..) {
            let webhook = Webhook::read(item).map_err(|problem| refusal(format!("receiver {number}"), problem));
            receivers.notify.push(webhook.map_err(|failure| failure.context("etcd_notify is invalid"))?);
        }
        let heartbeat_url = Some(&given["heartbeat_url"]).filter(|url| !(url.is_null() || *url == "" || *url == false));
        let heartbeat_url = heartbeat_url.map(read_url).transpose();
        receivers.heartbeat_url = heartbeat_url.map_err(|problem| refusal("etcd_heartbeat_url".into(), problem))?;
        Ok(receivers)
    }

    /// The mapping that [`Self::read`] takes.
    #[must_use]
    pub fn exposed(&self) -> Value {
        let item = |webhook: &Webhook| json!({ "url": webhook.url.as_str(), "format": webhook.format.to_string() });
        let notify = Value::from_iter(self.notify.iter().map(item));
        json!({ "notify": notify, "heartbeat_url": self.heartbeat_url.as_ref().map(Url::as_str) })
    }

    /// Whether there is no URL.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.notify.is_empty() && self.heartbeat_url.is_none()
    }

    /// Calls the heartbeat, if there is one.
    ///
    /// # Errors
    ///
    /// Why the call has not arrived.
    pub fn send_heartbeat(&self) -> Result<(), String> {
        self.heartbeat_url.as_ref().map_or(Ok(()), |url| webhook::call(url, None))
    }

    /// Sends a test message to each receiver. The heartbeat is not called, because that would say that the cluster is well.
    ///
    /// # Errors
    ///
    /// If there is no receiver, or one has not got it.
    pub fn test(&self, cluster: &str, sender: &str) -> Result<(), Failure> {
        if self.notify.is_empty() {
            return Err(refused!(InvalidReceiver; "there is no receiver for a test message: name one in etcd_notify"));
        }
        let message = Notification::test(cluster, sender);
        let failed = self.notify.iter().zip(1..).filter_map(|(webhook, number)| {
            let cause = webhook.send(&message).err()?;
            Some(format!("receiver {number} ({}) has not got the message, because {cause}", webhook.format))
        });

        let failed = Vec::from_iter(failed).join("; ");
        if failed.is_empty() {
            return Ok(());
        }
        Err(refused!(InvalidReceiver; "{failed}: correct its URL, or let {sender} reach it"))
    }
}

fn ends_with_topic(path: &str) -> bool {
    let topic = path.rsplit('/').next().unwrap_or_default();
    (1..=64).contains(&topic.len())
        && topic.chars().all(|letter| letter.is_ascii_alphanumeric() || "-_".contains(letter))
}

fn read_url(value: &Value) -> Result<Url, String> {
    let text = value.as_str().ok_or("has no URL: give one that begins with https://")?.trim();
    // The parser would encode or drop it.
    if text.contains(char::is_whitespace) {
        return Err("has a space or a line break in its URL: remove it".into());
    }
    if !["https://", "http://"].iter().any(|scheme| text.to_lowercase().starts_with(scheme)) {
        return Err("has a URL that does not begin with https:// or http://: correct it".into());
    }
    Url::parse(text).map_err(|error| format!("has an invalid URL ({error}): correct it"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case(json!("https://a/SECRET"), "is no mapping"; "a bare URL")]
    #[test_case(json!({ "url": "https://a/SECRET" }), "needs a format: json, slack, ntfy, alertmanager"; "no format")]
    #[test_case(json!({ "url": "a/SECRET", "format": "slack" }), "does not begin with https://"; "no scheme")]
    #[test_case(json!({ "url": "https://a/SECRET # ops", "format": "slack" }), "has a space"; "a comment")]
    #[test_case(json!({ "url": "https://a:SECRET/", "format": "json" }), "invalid port"; "no port")]
    #[test_case(json!({ "url": "https://SECRET/", "format": "ntfy" }), "names no topic"; "no topic")]
    #[test_case(json!({ "url": "https://a/SECRET.prod", "format": "ntfy" }), "names no topic"; "a dot in the topic")]
    #[test_case(json!({ "https://a/SECRET": "slack" }), "other keys"; "a URL as the key")]
    fn a_receiver_that_cannot_be_called_is_refused_without_its_url(item: Value, part: &str) {
        let message = Receivers::read(&json!({ "notify": [item] })).err().unwrap().msg;
        assert!(message.contains("receiver 1") && message.contains(part) && !message.contains("SECRET"), "{message}");
    }

    #[test_case("http://a:9093", "http://a:9093/api/v2/alerts")]
    #[test_case("http://a/manager/\n", "http://a/manager/api/v2/alerts")]
    #[test_case("http://a/api/v2/alerts/", "http://a/api/v2/alerts")]
    fn alertmanager_is_named_with_or_without_the_path_of_its_api(url: &str, expected: &str) {
        let stored =
            Receivers::read(&json!({ "notify": [{ "url": url, "format": "Alertmanager" }] })).unwrap().exposed();
        assert_eq!(stored["notify"][0]["url"], expected);
        assert_eq!(Receivers::read(&stored).unwrap().exposed(), stored);
    }
}
