//! Plans `state=scanned`: puts the parts of a period in order, or has other timelines chosen in place of damaged files.

use etcd_facts::changes::Changes;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The request.
#[derive(Debug, Deserialize)]
pub struct ScannedRequest {
    /// What `etcd_storage` has returned for each of the catalogue's `reads`.
    scanned: Vec<Answer>,
    /// The files that the catalogue has left out already.
    damaged: BTreeSet<String>,
}

#[derive(Debug, Deserialize)]
struct Answer {
    item: Item,
    changes: Option<Changes>,
    #[serde(default)]
    damaged: Vec<String>,
}

#[derive(Debug, Deserialize)]
struct Item {
    index: usize,
}

/// The result of `state=scanned`.
#[derive(Debug, Serialize)]
pub struct ScannedPlan {
    /// The changes of each part, oldest first. Empty if files are damaged.
    parts: Vec<Changes>,
    steps: Vec<ChooseTimelines>,
}

/// The step that chooses again, without the damaged files.
#[derive(Debug, Serialize)]
#[serde(tag = "name", rename = "choose_timelines")]
struct ChooseTimelines {
    /// It is a step of the run as a whole.
    hosts: [String; 0],
    damaged: BTreeSet<String>,
}

/// Plans `state=scanned`. Each further round leaves out more files, so there is a last one.
#[must_use]
pub fn plan(ScannedRequest { mut scanned, mut damaged }: ScannedRequest) -> ScannedPlan {
    scanned.sort_by_key(|answer| answer.item.index);
    damaged.extend(scanned.iter().flat_map(|answer| answer.damaged.clone()));

    let parts: Option<Vec<Changes>> = scanned.into_iter().map(|answer| answer.changes).collect();
    let again = parts.is_none().then_some(ChooseTimelines { hosts: [], damaged });
    ScannedPlan { parts: parts.unwrap_or_default(), steps: Vec::from_iter(again) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    fn part(index: usize) -> Value {
        json!({ "item": { "index": index }, "changes": Changes { left_out: index.try_into().unwrap(), ..Changes::default() } })
    }

    fn planned(scanned: &[Value]) -> Value {
        json!(plan(serde_json::from_value(json!({ "scanned": scanned, "damaged": ["a"] })).unwrap()))
    }

    #[test]
    fn parts_from_several_machines_are_put_in_order() {
        assert_eq!(
            planned(&[part(1), part(0)]),
            json!({ "parts": [part(0)["changes"], part(1)["changes"]], "steps": [] })
        );
    }

    #[test]
    fn the_next_round_leaves_out_all_damaged_files() {
        let plan = planned(&[part(0), json!({ "item": { "index": 1 }, "damaged": ["b"] })]);
        assert_eq!((&plan["steps"][0]["damaged"], &plan["parts"]), (&json!(["a", "b"]), &json!([])));
    }
}
