//! Checks the cipher suites, because etcd does not start with some combinations. Pure.

use crate::url::Url;
use crate::values::{text, urls};
use etcd_config::catalogue::Problem;
use etcd_errors::nearest;
use etcd_facts::Object;

const KEY: &str = "cipher-suites";
/// All names that etcd knows: those of Go, including weak ones, and two of its own.
pub const SUITES: &[&str] = &[
    "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
    "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
    "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
    "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
    "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
    "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
    "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305",
    "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305",
    "TLS_AES_128_GCM_SHA256",
    "TLS_AES_256_GCM_SHA384",
    "TLS_CHACHA20_POLY1305_SHA256",
    "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA",
    "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256",
    "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA",
    "TLS_ECDHE_ECDSA_WITH_RC4_128_SHA",
    "TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA",
    "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA",
    "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256",
    "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA",
    "TLS_ECDHE_RSA_WITH_RC4_128_SHA",
    "TLS_RSA_WITH_3DES_EDE_CBC_SHA",
    "TLS_RSA_WITH_AES_128_CBC_SHA",
    "TLS_RSA_WITH_AES_128_CBC_SHA256",
    "TLS_RSA_WITH_AES_128_GCM_SHA256",
    "TLS_RSA_WITH_AES_256_CBC_SHA",
    "TLS_RSA_WITH_AES_256_GCM_SHA384",
    "TLS_RSA_WITH_RC4_128_SHA",
];
/// HTTP/2 requires one of the first two. Without one, etcd does not start.
const HTTP2: usize = 2;

/// Finds suites that prevent etcd from starting.
pub(crate) fn check(config: &Object, problems: &mut Vec<Problem>) {
    let Some(given) = config.get(KEY).and_then(|suites| suites.as_array()) else { return };
    let given: Vec<&str> = given.iter().filter_map(|suite| suite.as_str()).collect();
    if given.is_empty() {
        return;
    }
    let mut refuse = |what: String| problems.push(Problem::refusal(KEY, what));
    if let Some(joined) = given.iter().find(|suite| suite.contains([',', ':', ' '])) {
        return refuse(format!("has several names in one string, \"{joined}\": make each one an item of the list"));
    }
    if let Some(unknown) = given.iter().find(|suite| !SUITES.contains(suite)) {
        let hint = nearest(unknown, SUITES.iter().copied()).map(|near| format!(", did you mean {near}?"));
        return refuse(format!("has {unknown}, which etcd does not know{}", hint.unwrap_or_default()));
    }
    if text(config, "tls-min-version") == Some("TLS1.3") {
        return refuse("cannot be combined with tls-min-version: TLS1.3: omit one of the two".to_owned());
    }
    let is_tls = |key: &&str| urls(config, key).0.iter().any(Url::is_tls);
    let has_tls = ["listen-client-urls", "listen-peer-urls"].iter().any(is_tls);
    if has_tls && !given.iter().any(|suite| SUITES[..HTTP2].contains(suite)) {
        refuse(format!("lacks a suite that HTTP/2 requires, so etcd would not start: add {}", SUITES[0]));
    }
}
