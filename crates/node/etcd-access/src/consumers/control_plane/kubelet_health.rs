//! Whether the kubelet of a host works. Its unit is also active between the crashes of one that cannot start.

use crate::consumers::probe;
use etcd_config::{catalogue, file};
use etcd_host::kubernetes::{ServerArguments, kubelet};
use etcd_http::address;
use etcd_os::systemd;
use etcd_os::wait::{Wait, nothing_pending};
use std::time::Duration;

/// How long one that was just restarted may take to answer.
const PATIENCE: Duration = Duration::from_secs(30);
const DEFAULT_PORT: u16 = 10248;

/// Why it is not healthy. None if it is.
#[must_use]
pub fn kubelet_trouble() -> Option<String> {
    // Waiting helps only one that runs.
    Wait::timeout(PATIENCE).block_until(|| process().map(ask), nothing_pending).unwrap_or_else(Some)
}

fn ask(pid: u32) -> Option<String> {
    let arguments = ServerArguments::of_process(pid);
    probe::get(&url(|name| arguments.flag(name))?, None).err()
}

/// Its process ID, or why it has none.
fn process() -> Result<u32, String> {
    let unit = systemd::show(kubelet::UNIT).map_err(|failure| failure.msg)?;
    if unit.is_running() { Ok(unit.main_pid) } else { Err(format!("its unit is {}", unit.active_state)) }
}

/// None if the port 0 turns its health check off. Flags take precedence over its file.
fn url(flag: impl Fn(&str) -> Option<String>) -> Option<String> {
    let text = flag("config").and_then(|path| std::fs::read_to_string(path).ok());
    let config = text.and_then(|text| file::parse(&text).ok()).unwrap_or_default();
    let setting = |name: &str, key: &str| flag(name).or_else(|| catalogue::text(config.get(key)?));
    let host = setting("healthz-bind-address", "healthzBindAddress").unwrap_or_else(|| "127.0.0.1".to_owned());
    let port = setting("healthz-port", "healthzPort").and_then(|port| port.parse().ok()).unwrap_or(DEFAULT_PORT);
    (port != 0).then(|| format!("{}/healthz", address::join("http", &host, port)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case(None, "" => Some("http://127.0.0.1:10248/healthz".to_owned()); "the default")]
    #[test_case(None, "healthzPort: 9\nhealthzBindAddress: '::1'" => Some("http://[::1]:9/healthz".to_owned()); "the file")]
    #[test_case(Some("8"), "healthzPort: 9" => Some("http://127.0.0.1:8/healthz".to_owned()); "a flag")]
    #[test_case(None, "healthzPort: 0" => None; "turned off")]
    fn the_health_check_is_where_the_kubelet_has_it(port: Option<&str>, config: &str) -> Option<String> {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, config).unwrap();
        url(|name| match name {
            "config" => Some(file.path().display().to_string()),
            "healthz-port" => port.map(str::to_owned),
            _ => None,
        })
    }
}
