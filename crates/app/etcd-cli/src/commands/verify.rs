//! `verify`: reads snapshots and recordings to their end, and says whether they are sound.

use super::backups::saved;
use crate::backups::Backups;
use crate::flags::StateFlags;
use crate::origin::Origin;
use crate::other_tools::OtherBackups;
use crate::output::unless_closed;
use crate::run::Run;
use crate::scratch::Scratch;
use clap::Args;
use etcd_database::{DatabaseContents, VerifiedFile};
use etcd_errors::{Failure, refused};
use etcd_facts::size;
use etcd_salvage::MemberFiles;
use etcd_sources::Source;
use serde_json::{Value, json};

const EXAMPLES: &str = "\
Examples:
  quorum-etcd verify snapshot.db
  quorum-etcd verify s3://backups/etcd --identity key.txt      every file there
  quorum-etcd verify /var/lib/rancher/k3s/server/db/snapshots  which is the last good one?
  quorum-etcd verify /var/backups/etcd --at now                only the newest state

It checks the SHA-256 and each page of a snapshot, and the log of a data directory. A recording is rebuilt, and compared with the hashes that etcd gave. The \
exit code is 1 unless all is sound.";

/// Checks that snapshots and recordings can be restored
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct Verify {
    /// The same as --from
    #[arg(value_name = "SOURCE", conflicts_with = "from")]
    named: Option<String>,
    #[command(flatten)]
    state: StateFlags,
}

/// The results so far. Each line is printed at once, because a bucket may take long.
struct Results<'a> {
    run: &'a Run,
    all: Vec<Value>,
    failed: bool,
}

impl Verify {
    pub(super) fn run(&self, run: &Run) -> Result<u8, Failure> {
        let flags = self.state.source.or_from(self.named.as_deref());
        let mut results = Results { run, all: Vec::new(), failed: false };
        match saved(run, &flags) {
            Ok(Origin::Backups(backups)) if !self.state.has_moment() => results.add_all(&backups)?,
            Ok(Origin::OtherBackups(backups)) if !self.state.has_moment() => results.add_others(&backups)?,
            Ok(origin) => {
                let mut opened = origin.at(run, self.state.target())?;
                let verified = opened.source.verify(&opened.scratch);
                results.add(&opened.name, verified.and_then(|found| check_log(run).map(|()| found)))?;
            }
            Err(failure) => results.add(flags.from.as_deref().unwrap_or_default(), Err(failure))?,
        }

        run.output.result(json!({ "sound": !results.failed, "results": results.all }), [])?;
        Ok(results.failed.into())
    }
}

impl Results<'_> {
    fn add_all(&mut self, backups: &Backups<'_>) -> Result<(), Failure> {
        for problem in &backups.index.problems {
            self.add("", Err(refused!(NoBackup; "{problem}")))?;
        }
        for one in &backups.index.timelines {
            let name = format!("timeline {} in {}", one.timeline, one.place);
            for [first, last] in &one.missing {
                let gap = refused!(InvalidSegment; "{name} lacks the files with revisions {first} to {last}");
                self.add(&name, Err(gap))?;
            }
        }

        let locations = backups.catalog().all()?.found;
        for (number, location) in locations.iter().enumerate() {
            self.run.output.working(format_args!("{} of {}: {}", number + 1, locations.len(), location.origin()));
            let scratch = self.run.scratch.path()?;
            let source = etcd_sources::open(location, &backups.settings);
            self.add(&location.origin(), source.and_then(|mut source| source.verify(scratch)))?;
        }
        Ok(())
    }

    fn add_others(&mut self, backups: &OtherBackups<'_>) -> Result<(), Failure> {
        let mut sound = Vec::new();
        for (number, one) in backups.snapshots.iter().enumerate() {
            let place = backups.place_of(one);
            self.run.output.working(format_args!("{} of {}: {place}", number + 1, backups.snapshots.len()));
            let verified = backups.open(one).and_then(|mut snapshot| snapshot.verify(&Scratch::parent()));
            sound.extend(verified.iter().map(|found| (found.contents.revision, one)));
            self.add(&place, verified)?;
        }

        let highest = sound.iter().max_by_key(|(revision, _)| *revision);
        self.run.output.say(match sound.last().zip(highest) {
            None => "none is sound".to_owned(),
            Some(((revision, last), (highest, other))) if revision < highest => format!(
                "times and revisions disagree: the last sound one by time is {}, {}, but {} has the higher revision {highest}; \
                 if the files were copied, take that one; if the cluster was restored in between, the former",
                backups.place_of(last),
                last.when(),
                backups.place_of(other)
            ),
            Some(((_, last), _)) => format!("the last sound one is {}, {}", backups.place_of(last), last.when()),
        });
        Ok(())
    }

    fn add(&mut self, name: &str, result: Result<VerifiedFile, Failure>) -> Result<(), Failure> {
        self.failed |= result.is_err();
        let (json, line) = match result {
            Ok(found) => sound(name, &found),
            Err(failure) => {
                let error = format!("{failure}{}", self.run.advice(&failure));
                (json!({ "source": name, "sound": false, "error": error }), format!("FAILED  {error}"))
            }
        };
        self.all.push(json);

        // The exit code counts, also if nobody reads the lines.
        let output = &self.run.output;
        unless_closed(output.lines((!output.is_json()).then_some(line)).and_then(|()| output.flush()))
    }
}

/// A data directory is more than its database.
fn check_log(run: &Run) -> Result<(), Failure> {
    let Some(data_dir) = run.data_dir.get().filter(|data_dir| data_dir.join("member/wal").is_dir()) else {
        return Ok(());
    };
    let damage = MemberFiles { data_dir: data_dir.clone(), wal_dir: None, host: None }.damage();
    damage.map_or(Ok(()), |damage| {
        Err(refused!(InvalidSnapshot; "etcd must not be started with {}: {damage}", data_dir.display()))
    })
}

fn sound(name: &str, VerifiedFile { size: bytes, sha256, contents, sealed }: &VerifiedFile) -> (Value, String) {
    let DatabaseContents { revision, compacted, total_keys, cluster_version, auth, alarms, .. } = contents;
    let json = json!({
        "source": name, "sound": true, "revision": revision, "compacted": compacted, "total_keys": total_keys, "size": bytes, "sha256": sha256,
        "has_hash": sealed, "cluster_version": cluster_version, "authentication": auth, "alarms": alarms,
    });

    let mut facts = vec![format!("revision {revision}"), format!("{total_keys} keys"), size(bytes.cast_signed())];
    facts.extend(cluster_version.as_ref().map(|version| format!("etcd {}", version.trim_end_matches(".0"))));
    facts.extend(auth.then(|| "with authentication".to_owned()));
    facts.extend(alarms.iter().map(|alarm| format!("with the alarm {alarm}")));
    (json, format!("sound   {name}: {}", facts.join(", ")))
}
