//! Decides for which leases to ask the TTL. A client may grant an ID again, once the lease has ended and its keys are deleted.

use std::collections::HashSet;
use tokio::sync::mpsc::{self, Receiver, Sender};

/// How many leases are remembered, and may wait for their TTL.
const MOST: usize = 50_000;

pub(crate) struct Leases {
    questions: Sender<i64>,
    asked: HashSet<i64>,
    /// The leases that were used again after a delete, since the last refresh. None without a delete.
    doubtful: Option<HashSet<i64>>,
}

impl Leases {
    /// Also returns where the IDs arrive.
    pub(crate) fn new() -> (Self, Receiver<i64>) {
        let (questions, receiver) = mpsc::channel(MOST);
        (Self { questions, asked: HashSet::new(), doubtful: None }, receiver)
    }

    /// Notes a change.
    pub(crate) fn note(&mut self, deletes: bool, lease: i64) {
        if deletes {
            self.doubtful.get_or_insert_default();
        } else if !self.asked.contains(&lease) {
            self.ask(lease);
        } else if let Some(doubtful) = &mut self.doubtful {
            doubtful.insert(lease);
        }
    }

    /// Forgets what deletes have made doubtful. Doing so for each delete could double the requests of a cluster.
    pub(crate) fn refresh(&mut self) {
        if self.doubtful.is_some() || self.asked.len() >= MOST {
            self.asked.clear();
            self.doubtful.take().into_iter().flatten().for_each(|lease| self.ask(lease));
        }
    }

    fn ask(&mut self, lease: i64) {
        if lease != 0 && self.questions.try_send(lease).is_ok() {
            self.asked.insert(lease);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lease_is_asked_for_again_only_after_a_delete() {
        let (mut leases, mut asked) = Leases::new();
        for tick in [&[7, 7, 8][..], &[7], &[0, 7, 0, 7], &[7, 8]] {
            tick.iter().for_each(|lease| leases.note(*lease == 0, *lease));
            leases.refresh();
        }
        assert_eq!(Vec::from_iter(std::iter::from_fn(|| asked.try_recv().ok())), [7, 8, 7, 8]);
    }
}
