//! Plans `state=scanned`: puts the parts of a period in order, or has other timelines chosen in place of damaged files.

use etcd_facts::Outcome;
use etcd_facts::changes::Changes;
use serde::Deserialize;
use serde_json::json;
use std::collections::BTreeSet;

/// The request.
#[derive(Debug, Deserialize)]
pub struct Request {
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

/// Each further round leaves out more files, so there is a last one.
#[must_use]
pub fn run(Request { mut scanned, mut damaged }: Request) -> Outcome {
    scanned.sort_by_key(|answer| answer.item.index);
    damaged.extend(scanned.iter().flat_map(|answer| answer.damaged.clone()));

    let parts: Option<Vec<Changes>> = scanned.into_iter().map(|answer| answer.changes).collect();
    let again = parts.is_none().then(|| json!({ "name": "choose_timelines", "hosts": [], "damaged": damaged }));
    Outcome::new(false).with("parts", parts.unwrap_or_default()).with("steps", Vec::from_iter(again))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::Value;

    fn part(index: usize) -> Value {
        json!({ "item": { "index": index }, "changes": Changes { left_out: index.try_into().unwrap(), ..Changes::default() } })
    }

    fn planned(scanned: &[Value]) -> Value {
        run(serde_json::from_value(json!({ "scanned": scanned, "damaged": ["a"] })).unwrap()).values.into()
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
