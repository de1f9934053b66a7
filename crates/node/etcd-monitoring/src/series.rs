//! Asks a server for series that the rules select. Targets can be up while the server renames or drops the labels of their series, and
//! then no alert fires.

use crate::MonitorRequest;
use crate::api;
use crate::json::{list, word};
use crate::server::Server;
use etcd_errors::listed;
use etcd_os::wait::Wait;
use jiff::Timestamp;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::Value;

/// A series that each member has.
struct Series {
    selector: String,
    /// The label with the member's name.
    member: &'static str,
}

/// Waits until the server has samples of all members from after `since`. Returns warnings about those that the user's own job scrapes,
/// perhaps on another server.
pub(crate) fn wait(
    server: &Server,
    params: &MonitorRequest,
    since: Timestamp,
    wait: Wait,
) -> Result<Vec<String>, Vec<String>> {
    let Some(url) = server.queries() else { return Ok(Vec::new()) };
    let mut warnings = Vec::new();
    for (name, cluster) in params.watched() {
        let name = Value::from(name.as_str());
        let up = Series { selector: format!("up{{job=\"etcd\",cls={name}}}"), member: "ins" };
        let status = Series { selector: format!("etcd_status_serving{{cluster={name}}}"), member: "member" };
        wait.block_until(|| up.check(&url, &cluster.members, since), Result::is_ok).map_err(|problem| vec![problem])?;
        if !params.status {
            continue;
        }
        match wait.block_until(|| status.check(&url, &cluster.members, since), Result::is_ok) {
            Err(problem) if cluster.node_exporter_port == 0 => {
                warnings.push(format!("{} is configured, but {problem}", server.name));
            }
            result => result.map_err(|problem| vec![problem])?,
        }
    }
    Ok(warnings)
}

impl Series {
    /// A source that cannot be asked, as without a login, passes: the health of the rules shows whether the server reaches it.
    fn check(&self, url: &str, members: &[String], since: Timestamp) -> Result<(), String> {
        let query = format!("timestamp({}) >= {}", self.selector, since.as_second());
        let query = utf8_percent_encode(&query, NON_ALPHANUMERIC);
        // Without nocache, VictoriaMetrics hides the last 30 seconds.
        let response = api::client().get_blocking(&format!("{url}/api/v1/query?nocache=1&query={query}"));
        let Some(response) = response.ok().filter(|response| response.is_ok) else { return Ok(()) };
        let Ok(answer) = serde_json::from_slice::<Value>(&response.body) else { return Ok(()) };
        let present: Vec<&str> =
            list(&answer["data"]["result"]).map(|series| word(&series["metric"][self.member])).collect();
        let missing: Vec<&str> =
            members.iter().map(String::as_str).filter(|member| !present.contains(member)).collect();
        if missing.is_empty() {
            return Ok(());
        }
        Err(format!(
            "{url} has no new sample of {} for {}, so their alerts cannot fire (external labels or relabeling may change those labels; a job \
             of your own needs honor_labels: true)",
            self.selector,
            listed(&missing)
        ))
    }
}
