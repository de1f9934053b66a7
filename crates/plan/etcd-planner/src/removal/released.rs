//! Results that repeat the steps. Earlier releases returned them, and no role reads them.

use super::{Action, Planned, Request};
use serde_json::{Value, json};

const FLAGS: [(&str, Action); 3] =
    [("restarts", Action::Restart), ("cleans", Action::Clean), ("deletes_data", Action::DeleteData)];

pub(super) fn result(planned: &Planned, request: &Request) -> Value {
    let mut result = json!(planned);
    for (host, going) in &planned.removal.hosts {
        for (flag, action) in FLAGS {
            result["hosts"][host][flag] = planned.removal.steps.has(action, host).into();
        }
        // Unlike its step, this flag does not depend on the tags.
        let mut members = request.clusters.values().flat_map(|cluster| &cluster.members);
        let is_asked = members.any(|member| member.host == *host && member.removes_packages);
        result["hosts"][host]["removes_packages"] = (is_asked && going.gone && going.reachable).into();
    }
    result
}
