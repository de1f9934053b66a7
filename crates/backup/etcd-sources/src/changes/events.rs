//! The newest changes of the keys of a selection.

use super::collector::{ChangeCollector, OWN, TimedRevision};
use super::text::Excerpt;
use crate::control_state::is_control_state;
use crate::selector::Selector;
use etcd_database::StoredKeyValue;
use etcd_database::kubernetes::encryption::decrypted;
use etcd_database::objects::DecodedValue;
use etcd_errors::Failure;
use etcd_facts::changes::{Basis, Changes, Event, Query};
use std::collections::{HashMap, VecDeque};

/// How many lines of an object are shown.
const LINES: usize = 500;

/// Lists the changes of some keys.
pub struct EventCollector<'a> {
    query: &'a Query,
    selector: Selector<'a>,
    rows: VecDeque<Row>,
    counts: Changes,
}

/// An event before it is escaped. Most are dropped for newer ones.
struct Row {
    revision: TimedRevision,
    key: Excerpt,
    size: Option<usize>,
    value: Option<Vec<u8>>,
    can_be_undone: bool,
}

impl<'a> EventCollector<'a> {
    /// Fails for a query with an invalid namespace.
    pub fn new(query: &'a Query) -> Result<Self, Failure> {
        Ok(Self {
            query,
            selector: Selector::new(&query.selection)?,
            rows: VecDeque::new(),
            counts: Changes::default(),
        })
    }

    /// `None` if the query is not about this key.
    fn is_routine(&self, key: &[u8]) -> Option<bool> {
        let selection = &self.query.selection;
        self.selector.has(key).then(|| match selection.namespace {
            _ if selection.object.is_some() || !selection.keys.is_empty() => false,
            Some(_) => self.selector.parse(key).is_some_and(|key| key.directory == "events"),
            None => key.starts_with(OWN) && selection.prefix == "/",
        })
    }

    fn add(&mut self, revision: TimedRevision, key: &[u8], put: Option<&StoredKeyValue<'_>>) {
        let (value, namespace) = (put.map(|put| put.value), self.query.selection.namespace.as_deref());
        let is_its_end = put.is_none()
            && self.selector.parse(key).is_some_and(|key| key.directory == "namespaces" && Some(key.name) == namespace);
        if is_its_end {
            // Its objects come back only together with it.
            self.rows.iter_mut().for_each(|row| row.can_be_undone = false);
        }

        match self.is_routine(key).filter(|_| self.query.overlaps(revision.time)) {
            None => {}
            Some(true) => self.counts.routine += 1,
            Some(false) => self.rows.push_back(Row {
                revision,
                key: Excerpt::of(key),
                size: value.map(<[u8]>::len),
                value: value
                    .filter(|_| self.query.show_values)
                    .map(|value| decrypted(&self.query.encryption, key, value).into_owned()),
                can_be_undone: put.is_none_or(|put| put.version > 1 && put.lease == 0 && !is_control_state(key))
                    && !key.starts_with(OWN)
                    && !is_its_end,
            }),
        }
        if self.rows.len() > self.query.limit {
            self.rows.pop_front();
            self.counts.left_out += 1;
        }
    }
}

impl ChangeCollector for EventCollector<'_> {
    fn put(&mut self, revision: TimedRevision, put: &StoredKeyValue<'_>) {
        self.add(revision, put.key, Some(put));
    }

    fn delete(&mut self, revision: TimedRevision, key: &[u8]) {
        self.add(revision, key, None);
    }

    fn finish(self) -> Changes {
        let (mut events, mut objects) = (Vec::new(), HashMap::new());
        for Row { revision, key, size, value, can_be_undone } in self.rows {
            let (name, previous) = (key.shown(), objects.remove(&key.shown()));
            let (value, object) = match value {
                Some(value) if DecodedValue::of(&value) != DecodedValue::Other => {
                    let lines = object_lines(previous.as_deref(), &value);
                    objects.insert(name.clone(), value);
                    (None, lines)
                }
                value => (value.map(|value| Excerpt::of(&value).shown()), Vec::new()),
            };
            let scope = can_be_undone.then(|| key.scope());
            events.push(Event {
                time: revision.time,
                revision: revision.number,
                key: name,
                size,
                value,
                object,
                scope,
                basis: Basis::default(),
            });
        }
        Changes { events, ..self.counts }
    }
}

fn object_lines(previous: Option<&[u8]>, value: &[u8]) -> Vec<String> {
    let lines = if previous.is_some() {
        etcd_database::objects::difference(previous, Some(value))
    } else {
        etcd_database::objects::lines(value)
    };
    let more = (lines.len() > LINES).then(|| format!("... ({} more lines)", lines.len() - LINES));
    lines.iter().take(LINES).map(|line| Excerpt::of(line.as_bytes()).shown()).chain(more).collect()
}
