//! Whether the kubelet of a host works. Its unit is also active between the crashes of one that cannot start.

use crate::probe;
use etcd_config::{catalogue, file};
use etcd_host::kubernetes::{Arguments, kubelet};
use etcd_host::systemd;
use etcd_http::address;
use std::time::{Duration, Instant};

const POLL: Duration = Duration::from_millis(500);
/// How long one that was just restarted may take to answer.
const PATIENCE: Duration = Duration::from_secs(30);
const DEFAULT_PORT: u16 = 10248;

/// Why it is not healthy. None if it is.
#[must_use]
pub fn kubelet_trouble() -> Option<String> {
    let deadline = Instant::now() + PATIENCE;
    loop {
        let cause = match systemd::show(kubelet::UNIT) {
            Err(failure) => return Some(failure.msg),
            Ok(unit) if !unit.is_running() => return Some(format!("its unit is {}", unit.active_state)),
            Ok(unit) => probe::get(&url(&Arguments::of_process(unit.main_pid))?, None).err()?,
        };
        if Instant::now() >= deadline {
            return Some(cause);
        }
        std::thread::sleep(POLL);
    }
}

/// None if the port 0 turns its health check off. Flags take precedence over its file.
fn url(arguments: &Arguments) -> Option<String> {
    let text = arguments.flag("config").and_then(|path| std::fs::read_to_string(path).ok());
    let config = text.and_then(|text| file::parse(&text).ok()).unwrap_or_default();
    let setting = |flag: &str, key: &str| arguments.flag(flag).or_else(|| catalogue::text(config.get(key)?));
    let host = setting("healthz-bind-address", "healthzBindAddress").unwrap_or_else(|| "127.0.0.1".to_owned());
    let port = setting("healthz-port", "healthzPort").and_then(|port| port.parse().ok()).unwrap_or(DEFAULT_PORT);
    (port != 0).then(|| format!("{}/healthz", address::join("http", &host, port)))
}
