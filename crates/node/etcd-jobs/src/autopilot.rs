//! What the autopilot needs beyond its row of the table: the URLs that it calls, and its outputs.

use crate::settings::Values;
use etcd_errors::{Failure, refused};
use etcd_facts::autopilot::{DEFRAG_METRICS, RECEIVERS_FILE};
use etcd_facts::{DesiredJob, File, Presence};
use etcd_host::access::read_settings;
use etcd_monitoring::notify::Receivers;
use etcd_os::files::{existing, unread};
use serde_json::Value;
use std::path::Path;

/// The receivers that this host has.
pub fn installed_receivers() -> Result<Receivers, Failure> {
    let path = Path::new(RECEIVERS_FILE);
    let Some(text) = existing(read_settings(path)).map_err(|error| unread(path, error))? else {
        return Ok(Receivers::default());
    };
    Receivers::read(&serde_json::from_str(&text).map_err(|error| unread(path, error))?)
}

/// The installed receivers, changed by the variables that the inventory sets. `given` has those as JSON.
pub(crate) fn receivers(given: Option<&str>) -> Result<Receivers, Failure> {
    let Some(given) = given else { return installed_receivers() };
    let given: Value = serde_json::from_str(given).unwrap_or_default();
    if let Some(reason) = given["unreadable"].as_str() {
        return Err(
            refused!(InvalidReceiver; "etcd_notify or etcd_heartbeat_url cannot be read ({reason}): correct that"),
        );
    }

    // A damaged file is replaced.
    let mut merged = installed_receivers().unwrap_or_default().exposed();
    for (key, value) in given.as_object().into_iter().flatten() {
        merged[key] = value.clone();
    }
    Receivers::read(&merged)
}

/// The file with the receivers. `None` if it stays as it is.
pub(crate) fn receivers_file(given: Option<&str>) -> Result<Option<File>, Failure> {
    if given.is_none() {
        return Ok(None);
    }
    Ok(Some(File::secret(RECEIVERS_FILE, format!("{:#}\n", receivers(given)?.exposed()))))
}

/// Whether the run is asked for the metrics of the status, and so has to show that they work.
pub(crate) fn is_asked_to_export(desired: &DesiredJob) -> bool {
    desired.presence == Presence::Present && desired.variables.get("etcd_monitoring").is_some_and(|value| value == true)
}

/// Whether it writes this one of its files with metrics.
pub(crate) fn writes(values: &Values, file: &Path) -> bool {
    if file.ends_with(DEFRAG_METRICS) { values.defrag_schedule.is_string() } else { values.exports }
}
