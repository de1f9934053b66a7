//! Puts keys back into a running cluster, from a snapshot or from an earlier revision.

/// What becomes of each key.
mod report;
/// The changes after `until_revision`.
mod undo;

use crate::cluster::current_keys;
use crate::scope::KeyScope;
use crate::source::Source;
use etcd_cluster::block_on;
use etcd_cluster::connection::Connection;
use etcd_cluster::keyspace::{
    KeyDifference, KeyWriter, LiveKeyspace, QuotaRemedy, Unwritten, UnwrittenKeys, differences,
};
use etcd_database::StoredKeys;
use etcd_errors::{Failure, refused};
use etcd_facts::changes::Changes;
use etcd_facts::encryption::EncryptionKey;
use report::Fates;
pub use report::{Allowed, Fate, PutBackReport};
use std::path::{Path, PathBuf};
use undo::{Spared, Undo};

/// The collection's own keys describe the runs of their time.
const OWN: &[u8] = etcd_cluster::claim::PREFIX.as_bytes();

/// Which keys to put where.
pub struct PutBack<'a> {
    /// How to reach the cluster.
    pub connection: &'a Connection,
    /// The keys.
    pub scope: &'a KeyScope<'a>,
    /// What a recording or a snapshot knows of the deletions after [`Past::until`].
    pub recorded: &'a [Changes],
    /// What may be written besides missing keys.
    pub allowed: Allowed,
    /// Whether the report has values.
    pub show_values: bool,
    /// What decrypts the values in the report. They are written as they were stored.
    pub encryption: &'a [EncryptionKey],
    /// The quota of members that report none.
    pub quota: u64,
    /// How a user applies a higher quota to these members.
    pub quota_remedy: QuotaRemedy,
}

/// Whether keys are written.
pub enum Mode<'a> {
    /// They are not.
    Predict,
    /// They are.
    Write,
    /// If there are any, and this function agrees to the prediction. Those that change meanwhile are left as they are.
    Ask(&'a mut dyn FnMut(&PutBackReport) -> Result<bool, Failure>),
}

/// What was read from the sources.
pub struct Past {
    /// The name of the source. `None` if it is the cluster's own history.
    origin: Option<String>,
    revision: i64,
    keys: StoredKeys,
    /// A directory for temporary files.
    scratch: PathBuf,
    /// Where the changes to undo end.
    pub until: Option<Until>,
}

/// The state that the changes to undo have left.
pub struct Until {
    /// Its revision.
    pub revision: i64,
    /// Its keys.
    pub keys: StoredKeys,
    /// Whether it was read from the cluster's own history.
    pub is_own: bool,
}

impl Past {
    /// Reads the keys to put back.
    pub fn read(
        source: &mut dyn Source,
        origin: Option<String>,
        scope: &KeyScope<'_>,
        scratch: &Path,
    ) -> Result<Self, Failure> {
        let (revision, keys) = source.keys(scope, scratch)?;
        Ok(Self { origin, revision, keys, scratch: scratch.to_owned(), until: None })
    }

    /// Checks a revision for [`Self::until`].
    ///
    /// # Errors
    ///
    /// If it is not after the source.
    pub fn check_until(&self, until: i64) -> Result<(), Failure> {
        if until > self.revision {
            return Ok(());
        }
        Err(Failure::invalid_option(format!(
            "the changes to undo end at revision {until}, which is not after the source, revision {}: use an earlier source",
            self.revision
        )))
    }

    /// Refuses other changes than those for which an undo was printed.
    ///
    /// # Errors
    ///
    /// If the selected keys at both ends have another fingerprint.
    pub fn check_fingerprint(&self, scope: &KeyScope<'_>, expected: &str) -> Result<(), Failure> {
        let Some(until) = &self.until else { return Ok(()) };
        if crate::fingerprint::of_keys([&self.keys, &until.keys], &scope.selector) == expected {
            return Ok(());
        }
        Err(refused!(KeysNotFound;
            "the changes from {} to revision {} are not those with the fingerprint {expected}: a restore has used these revisions \
             again, or the command was edited; run history or diff again; nothing was changed", self.described(), until.revision))
    }

    fn described(&self) -> String {
        let revision = self.revision;
        self.origin
            .as_ref()
            .map_or_else(|| format!("revision {revision}"), |origin| format!("{origin} (revision {revision})"))
    }
}

impl PutBack<'_> {
    /// Compares the past with the cluster, and writes what is allowed.
    ///
    /// # Errors
    ///
    /// Keys that were written before it stay, and the same call writes the rest.
    pub fn run(&self, past: Past, mode: Mode<'_>) -> Result<PutBackReport, Failure> {
        block_on(Box::pin(self.put_back(past, mode)))
    }

    async fn put_back(&self, mut past: Past, mode: Mode<'_>) -> Result<PutBackReport, Failure> {
        let (scope, source, own_revision) =
            (self.scope, past.described(), past.origin.is_none().then_some(past.revision));
        let live = LiveKeyspace::connect(self.connection).await?;
        let (then, now) = self.keys_to_compare(&live, &mut past, &source).await?;
        let mut differences = differences(&then, &now);
        differences.retain(|one| scope.selector.has(one.key));

        let (selection, same) =
            (scope.selector.selection, then.len() - differences.iter().filter(|one| one.then.is_some()).count());
        let intro = [format!(
            "{source} has {} keys {selection}; the cluster has {same} of them with the same value",
            then.len()
        )];
        let spared = self.spared(&live, &past, &differences, &now).await;
        let fate = |one: &KeyDifference<'_>| spared.fates.get(one.key).copied().unwrap_or(Fate::of(one, self.allowed));

        let mut due = Vec::from_iter(differences.iter().filter(|one| fate(one).writes()));
        let notes = self.check_and_order(&live, &mut due, &now).await?;

        let report = |left: &UnwrittenKeys<'_>, is_predicted: bool| {
            let fates = Fates::new(&differences, |one| match left.get(one.key) {
                Some(Unwritten::Conflicting) => Fate::Conflicting,
                Some(Unwritten::TooLarge) => Fate::TooLarge,
                None => fate(one),
            });
            let notes = notes.iter().map(|note| format!("NOTE: {note}"));
            let until = past.until.as_ref().map_or(0, |until| until.revision);
            let lines = intro
                .iter()
                .cloned()
                .chain(fates.lines(is_predicted, self.show_values.then_some(self.encryption), until))
                .chain(notes);
            fates.report(lines.collect(), is_predicted, &spared.doubt)
        };
        let writer = Box::pin(KeyWriter::check(&live, &due, self.quota, own_revision, self.quota_remedy)).await?;
        match mode {
            Mode::Predict => return Ok(report(&Box::pin(writer.predict()).await?, true)),
            Mode::Ask(agrees) if !due.is_empty() => {
                let predicted = report(&Box::pin(writer.predict()).await?, true);
                if !agrees(&predicted)? {
                    return Ok(PutBackReport { changed: false, ..predicted });
                }
            }
            Mode::Ask(_) | Mode::Write => {}
        }

        let before = match due.first() {
            Some(one) => live.revision(one.key).await?,
            None => 0,
        };
        let mut written = report(&Box::pin(writer.write()).await?, false);
        if written.replaces_values() {
            written.lines.push(format!(
                "until the cluster is compacted, revision {before} has the values that this run has replaced"
            ));
        }
        Ok(written)
    }

    /// Takes the keys out of `past`, reads those of the cluster, and checks the scope against both.
    async fn keys_to_compare(
        &self,
        live: &LiveKeyspace,
        past: &mut Past,
        source: &str,
    ) -> Result<(StoredKeys, StoredKeys), Failure> {
        let scope = self.scope;
        let (mut then, mut now) =
            (std::mem::take(&mut past.keys), Box::pin(current_keys(live, scope, &past.scratch)).await?);
        for keys in [&mut then, &mut now] {
            keys.retain(|key, _| !key.starts_with(OWN));
        }
        // The changes to undo may have created all of the keys.
        if then.keys().any(|key| scope.selects(key)) || !self.allowed.delete || past.until.is_none() {
            scope.check(source, &then, &now)?;
        }

        // A scope also has the keys that only the checks need.
        then.retain(|key, _| scope.selector.has(key));
        Ok((then, now))
    }

    /// The keys that stay as they are, because they were changed after `until_revision`.
    async fn spared<'k>(
        &self,
        live: &LiveKeyspace,
        past: &Past,
        differences: &[KeyDifference<'k>],
        now: &StoredKeys,
    ) -> Spared<'k> {
        let Some(until) = &past.until else { return Spared::default() };
        let undo = Undo { before: past.revision, until, recorded: self.recorded };
        Box::pin(undo.spare(live, differences, now)).await
    }

    /// Checks and orders the writes to a Kubernetes namespace, and returns the notes for the report.
    async fn check_and_order(
        &self,
        live: &LiveKeyspace,
        due: &mut [&KeyDifference<'_>],
        now: &StoredKeys,
    ) -> Result<Vec<String>, Failure> {
        let Some(namespace) = &self.scope.namespace else {
            return Ok(Box::pin(crate::namespace::of_strays(live, due)).await);
        };
        namespace.check_exists(due, now)?;
        namespace.check_claims(due)?;
        namespace.order(due);
        namespace.notes(live, due, now).await
    }
}
