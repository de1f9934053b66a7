//! Writes a recording step by step, for tests that decide where segments end and when hashes are taken.

use anyhow::{Context as _, Result, ensure};
use etcd_catalog::Lineage;
use etcd_catalog::recording::{TimelineFile, TimelineFileKind};
use etcd_client::{Client, EventType, WatchOptions};
use etcd_database::draft::ReportedHash;
use etcd_recording::segment::{Header, Link, SegmentRecord, SegmentWriter};
use etcd_recording::{DIRECTORY, Recording, RecordingFiles};
use etcd_stores::CopyPacking;
use etcd_testbed::Cluster;
use jiff::Timestamp;
use prost::Message;
use std::fs::File;
use std::path::{Path, PathBuf};

/// The name of the recorded cluster.
pub const CLUSTER: &str = "main";
/// The ID of the timeline.
pub const TIMELINE: &str = "00000001";

/// An `mvccpb.KeyValue`.
#[derive(Clone, PartialEq, Message)]
#[expect(missing_docs, reason = "etcd's API describes them")]
pub struct KeyValue {
    #[prost(bytes = "vec", tag = "1")]
    pub key: Vec<u8>,
    #[prost(int64, tag = "2")]
    pub create_revision: i64,
    #[prost(int64, tag = "3")]
    pub mod_revision: i64,
    #[prost(int64, tag = "4")]
    pub version: i64,
    #[prost(bytes = "vec", tag = "5")]
    pub value: Vec<u8>,
    #[prost(int64, tag = "6")]
    pub lease: i64,
}

impl From<&etcd_client::KeyValue> for KeyValue {
    fn from(found: &etcd_client::KeyValue) -> Self {
        Self {
            key: found.key().to_vec(),
            create_revision: found.create_revision(),
            mod_revision: found.mod_revision(),
            version: found.version(),
            value: found.value().to_vec(),
            lease: found.lease(),
        }
    }
}

/// A timeline in a directory of snapshots. Its methods return the errors of the cluster and of the disk.
pub struct Tape {
    /// A client of the cluster.
    pub client: Client,
    dir: PathBuf,
    header: Header,
    writer: SegmentWriter<Vec<u8>>,
}

impl Tape {
    /// Begins with a base of a cluster that has one member, and no authentication.
    pub async fn start(cluster: &Cluster, dir: &Path) -> Result<Self> {
        let mut client = Client::connect(cluster.endpoints(), None).await?;
        let status = client.status().await?.take_header().context("a header")?;
        let (cluster_id, after) = (status.cluster_id(), status.revision());
        let header = Header { cluster_id, timeline: TIMELINE.into(), after, previous: Link::default() };
        let tape = Self { client, dir: dir.to_owned(), writer: SegmentWriter::new(Vec::new(), &header)?, header };
        tape.base(cluster)?;
        Ok(tape)
    }

    /// The last recorded revision.
    #[must_use]
    pub fn revision(&self) -> i64 {
        self.writer.position().revision
    }

    /// Adds a base at that revision, and returns its path.
    pub fn base(&self, cluster: &Cluster) -> Result<PathBuf> {
        let path = cluster.directory().join("base.db");
        cluster.etcdctl(&["snapshot", "save", &path.to_string_lossy()]);
        self.store(TimelineFileKind::Base, self.revision(), File::open(path)?)
    }

    /// Records the revisions up to the current one.
    pub async fn follow(&mut self) -> Result<()> {
        let current = self.client.status().await?.header().context("a header")?.revision();
        let options = WatchOptions::new().with_all_keys().with_start_revision(self.revision() + 1);
        let mut stream = self.client.watch("", Some(options)).await?;
        while self.revision() < current {
            let response = stream.message().await?.context("the watch has ended")?;
            ensure!(!response.canceled(), "the watch was cancelled");
            let events = response.events().iter().filter_map(|event| Some((event.event_type(), event.kv()?)));
            for changes in Vec::from_iter(events).chunk_by(|a, b| a.1.mod_revision() == b.1.mod_revision()) {
                let (revision, now) = (changes[0].1.mod_revision(), Timestamp::now());
                self.write(SegmentRecord::Begin { revision, earliest: now, latest: now })?;
                for (kind, found) in changes {
                    match kind {
                        EventType::Put => self.write(SegmentRecord::Put(&KeyValue::from(*found).encode_to_vec()))?,
                        EventType::Delete => self.write(SegmentRecord::Delete(found.key()))?,
                    }
                }
                self.write(SegmentRecord::Commit(Link::default()))?;
            }
        }
        Ok(())
    }

    /// Records the answer to `HashKV` of this revision, which is 0 or the last recorded one.
    pub async fn hash(&mut self, revision: i64) -> Result<()> {
        let answer = self.client.hash_kv(revision).await?;
        self.write(SegmentRecord::Hash(ReportedHash {
            revision: self.revision(),
            compacted: answer.compact_version(),
            hash: answer.hash(),
        }))
    }

    /// Adds a record.
    pub fn write(&mut self, record: SegmentRecord<'_>) -> Result<()> {
        Ok(self.writer.write(record)?)
    }

    /// Ends the segment, and returns its path.
    pub fn cut(&mut self) -> Result<PathBuf> {
        let after = self.header.after;
        self.header.after = self.revision();
        let content = std::mem::replace(&mut self.writer, SegmentWriter::new(Vec::new(), &self.header)?).finish()?;
        self.store(TimelineFileKind::Segment, after, &content[..])
    }

    /// The bases and the ended segments.
    pub fn recording(&self) -> Result<Recording> {
        Ok(Recording::open(RecordingFiles::local(CLUSTER, &self.dir), TIMELINE, None)?)
    }

    fn store(&self, kind: TimelineFileKind, after: i64, content: impl std::io::Read + Send) -> Result<PathBuf> {
        let lineage = Lineage::of([format!("{:016x}", self.header.cluster_id)]);
        let (timeline, time, last) = (TIMELINE.into(), Timestamp::now(), self.revision());
        let piece = TimelineFile {
            lineage,
            timeline,
            kind,
            time,
            after,
            last,
            tag: 0,
            unwatched: None,
            name: String::new(),
            size: 0,
        };
        let packing = CopyPacking { compresses: true, recipients: Vec::new() };
        let piece = RecordingFiles::local(CLUSTER, &self.dir).put(piece, &packing, || Ok(content))?;
        Ok(self.dir.join(DIRECTORY).join(piece.name))
    }
}
