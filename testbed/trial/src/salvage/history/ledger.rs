//! The writes that a client has had acknowledged. Each value is unique, so a search of the files' bytes shows whether a
//! write has left a trace, without any of our readers.

use anyhow::{Result, bail, ensure};
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::rc::Rc;

/// The start of the keys that are judged.
pub(super) const PREFIX: &str = "/k/";
/// The start of each value. Hexadecimal digits follow.
const MARK: &str = "value-";
const DIGITS: usize = 16;

/// Keys with their values.
pub(super) type State = BTreeMap<String, String>;

/// The keys of a database that are judged.
pub(super) fn read(database: &Path) -> Result<State> {
    let keys = etcd_database::read_file(database, |file| etcd_database::read_keys(file, PREFIX.as_bytes()))
        .map_err(|failure| anyhow::anyhow!(failure.msg))?;
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
    Ok(keys.iter().map(|(key, stored)| (text(key), text(&stored.value))).collect())
}

/// The value for a random number.
pub(super) fn value(number: u64) -> String {
    format!("{MARK}{number:0DIGITS$x}")
}

/// The values that files have.
pub(super) type Traces = BTreeSet<String>;

/// The values in the bytes of a file.
pub(super) fn values_in(bytes: &[u8]) -> impl Iterator<Item = String> {
    let values = bytes.windows(MARK.len() + DIGITS).filter(|bytes| bytes.starts_with(MARK.as_bytes()));
    values.map(|bytes| String::from_utf8_lossy(bytes).into_owned())
}

/// Acknowledged puts and deletes, in order.
type Writes = Vec<(String, Option<String>)>;

/// What the client knows. A restore takes it back to that of its backup.
#[derive(Clone, Debug, Default)]
pub(super) struct Ledger {
    writes: Writes,
    /// The writes of the histories whose files have taken the place of the member's.
    mixed: Vec<Rc<Writes>>,
    /// Each state that a server has had with these files, or with files that have taken their place.
    served: Vec<Rc<State>>,
    /// Whether something has happened that can take writes away without a trace.
    pub(super) may_have_lost: bool,
}

impl Ledger {
    /// Notes the state with which a server has started.
    pub(super) fn start(&mut self, state: State) {
        self.served.push(state.into());
    }

    /// Notes an acknowledged put, or a delete.
    pub(super) fn write(&mut self, key: &str, value: Option<&str>) {
        let mut state = self.served.last().map(|state| State::clone(state)).unwrap_or_default();
        apply(&mut state, key, value);
        self.served.push(state.into());
        self.writes.push((key.to_owned(), value.map(str::to_owned)));
    }

    /// The ledger after a restore of a backup with this one. A person has chosen that state, whatever the server had lost before.
    pub(super) fn restored(&self) -> Self {
        let saved = self.served.last().into_iter().flat_map(|state| state.iter());
        Self { writes: saved.map(|(key, value)| (key.clone(), Some(value.clone()))).collect(), ..self.clone() }
    }

    /// Notes that files of another history have taken the place of some of the member's.
    pub(super) fn mix_with(&mut self, other: &Self) {
        self.served.splice(..0, other.served.iter().cloned());
        self.mixed.extend(other.mixed.iter().cloned().chain([Rc::new(other.writes.clone())]));
        self.may_have_lost = true;
    }

    /// The state after all acknowledged writes.
    pub(super) fn acknowledged(&self) -> State {
        let mut state = State::new();
        self.writes.iter().for_each(|(key, value)| apply(&mut state, key, value.as_deref()));
        state
    }

    /// A complete result may lack only writes that have vanished without a trace.
    pub(super) fn check_complete(&self, found: &State, traces: &Traces) -> Result<()> {
        ensure!(self.may_have_lost, "it has {found:?} instead of {:?}", self.acknowledged());
        self.check_through(self.writes.len(), found, traces)
    }

    /// A consistent result is a state that a server had, or lacks only such writes up to its last one.
    pub(super) fn check_consistent(&self, found: &State, traces: &Traces) -> Result<()> {
        if self.served.iter().any(|state| **state == *found) {
            return Ok(());
        }
        ensure!(self.may_have_lost, "the cluster never had {found:?}");
        let last = self.writes.iter().rposition(|(key, value)| value.is_some() && found.get(key) == value.as_ref());
        self.check_through(last.map_or(0, |last| last + 1), found, traces)
    }

    fn check_through(&self, count: usize, found: &State, traces: &Traces) -> Result<()> {
        for (key, value) in found {
            let was_served = self.served.iter().any(|state| state.get(key) == Some(value));
            ensure!(was_served, "{key} has {value}, which no server has had");
        }

        let mut settled = BTreeSet::new();
        for (position, (key, value)) in self.writes.iter().enumerate().rev() {
            if found.get(key) == value.as_ref() {
                settled.insert(key);
            } else if let Some(value) = value.as_ref().filter(|value| traces.contains(*value))
                && position < count
                && !settled.contains(key)
                && !self.was_replaced(key, value, found.get(key))
            {
                bail!("{key} has {:?}, although {value} was acknowledged, and is in the files", found.get(key));
            }
        }
        Ok(())
    }

    /// Whether a client of another history has replaced this value with that one. A restore takes such a write back, and an
    /// older log brings it again.
    fn was_replaced(&self, key: &str, value: &String, later: Option<&String>) -> bool {
        self.mixed.iter().any(|writes| {
            let values = writes.iter().filter(|(written, _)| written == key).map(|(_, value)| value.as_ref());
            values.skip_while(|written| *written != Some(value)).any(|written| written == later)
        })
    }
}

fn apply(state: &mut State, key: &str, value: Option<&str>) {
    match value {
        Some(value) => state.insert(key.to_owned(), value.to_owned()),
        None => state.remove(key),
    };
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_write_without_a_trace_may_be_missing() {
        let mut ledger = Ledger::default();
        ledger.write("/k/old", Some(&value(1)));
        ledger.write("/k/new", Some(&value(2)));
        let (found, mut traces) = (State::from([("/k/new".to_owned(), value(2))]), Traces::default());
        assert!(ledger.check_complete(&found, &traces).is_err());

        ledger.may_have_lost = true;
        assert!(ledger.check_complete(&found, &traces).is_ok());

        traces.extend(values_in(format!("..{}..", value(1)).as_bytes()));
        assert!(ledger.check_complete(&found, &traces).is_err() && ledger.check_consistent(&found, &traces).is_err());
        assert!(ledger.check_consistent(&State::from([("/k/old".to_owned(), value(1))]), &traces).is_ok());
    }

    #[test]
    fn an_older_log_may_bring_back_only_a_later_write() {
        let mut donor = Ledger::default();
        donor.write("/k/0", Some(&value(1)));
        donor.write("/k/0", Some(&value(2)));
        let mut restored = donor.restored();
        donor.write("/k/0", Some(&value(3)));
        restored.mix_with(&donor);

        let (found, traces) = (|number| State::from([("/k/0".to_owned(), value(number))]), Traces::from([value(2)]));
        assert!(restored.check_complete(&found(3), &traces).is_ok());
        assert!(restored.check_complete(&found(1), &traces).is_err());
    }
}
