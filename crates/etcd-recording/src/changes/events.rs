//! The newest changes of the keys with a prefix, or of a namespace.

use super::text::Excerpt;
use super::{Collector, OWN, Revision};
use etcd_facts::changes::{Changes, Event, Query};
use etcd_snapshots::database::KeyValue;
use etcd_snapshots::kubernetes::Root;
use std::collections::VecDeque;

pub(super) struct Events<'a> {
    query: &'a Query,
    root: Root,
    rows: VecDeque<Row>,
    counts: Changes,
}

/// An event before it is escaped. Most are dropped for newer ones.
struct Row {
    revision: Revision,
    key: Excerpt,
    size: Option<usize>,
    value: Option<Excerpt>,
}

impl<'a> Events<'a> {
    pub(super) fn new(query: &'a Query) -> Self {
        Self { query, root: Root::new(&query.prefix), rows: VecDeque::new(), counts: Changes::default() }
    }

    /// `None` if the query is not about this key.
    fn is_routine(&self, key: &[u8]) -> Option<bool> {
        let prefix = self.query.prefix.as_bytes();
        match &self.query.namespace {
            Some(name) => self.root.parse(key).filter(|key| key.belongs_to(name)).map(|key| key.directory == "events"),
            None => key.starts_with(prefix).then(|| key.starts_with(OWN) && prefix == b"/"),
        }
    }

    fn add(&mut self, revision: Revision, key: &[u8], value: Option<&[u8]>) {
        match self.is_routine(key).filter(|_| self.query.overlaps(revision.time)) {
            None => {}
            Some(true) => self.counts.routine += 1,
            Some(false) => self.rows.push_back(Row {
                revision,
                key: Excerpt::of(key),
                size: value.map(<[u8]>::len),
                value: value.filter(|_| self.query.show_values).map(Excerpt::of),
            }),
        }
        if self.rows.len() > self.query.limit {
            self.rows.pop_front();
            self.counts.left_out += 1;
        }
    }
}

impl Collector for Events<'_> {
    fn put(&mut self, revision: Revision, put: &KeyValue<'_>) {
        self.add(revision, put.key, Some(put.value));
    }

    fn delete(&mut self, revision: Revision, key: &[u8]) {
        self.add(revision, key, None);
    }

    fn finish(self) -> Changes {
        let events = self.rows.into_iter().map(|row| Event {
            time: row.revision.time,
            revision: row.revision.number,
            key: row.key.shown(),
            size: row.size,
            value: row.value.as_ref().map(Excerpt::shown),
        });
        Changes { events: events.collect(), ..self.counts }
    }
}
