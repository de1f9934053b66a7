//! The messages in a log. They are defined in `walpb`, `raftpb` and `etcdserverpb`.

use prost::Message;

/// The type of the record that starts each segment, and has the CRC of the previous one.
pub(crate) const CRC: u64 = 4;
pub(crate) const ENTRY: u64 = 2;
const METADATA: u64 = 1;
const STATE: u64 = 3;
pub(crate) const SNAPSHOT: u64 = 5;
/// No cluster gets this far, so sums of indexes do not overflow.
const MAX_INDEX: u64 = 1 << 62;

/// A record with a valid CRC.
#[derive(Clone, Debug, PartialEq)]
pub enum WalRecord {
    /// Each segment repeats it.
    Metadata(WalMetadata),
    /// It replaces an earlier entry with its index, and all entries after that one.
    Entry(RaftEntry),
    /// It follows the entries that it was saved with.
    State(HardState),
    /// The member has taken a snapshot, or received one. Each log starts with one of index 0.
    Snapshot(SnapshotPosition),
}

impl WalRecord {
    pub(crate) fn decode(kind: u64, data: &[u8]) -> Option<Self> {
        match kind {
            METADATA => WalMetadata::decode(data).ok().map(Self::Metadata),
            ENTRY => {
                RaftEntry::decode(data).ok().filter(|entry| (1..MAX_INDEX).contains(&entry.index)).map(Self::Entry)
            }
            STATE => HardState::decode(data).ok().map(Self::State),
            SNAPSHOT => SnapshotPosition::decode(data).ok().map(Self::Snapshot),
            _ => None,
        }
    }

    pub(crate) fn encode(&self) -> (u64, Vec<u8>) {
        match self {
            Self::Metadata(metadata) => (METADATA, metadata.encode_to_vec()),
            Self::Entry(entry) => (ENTRY, entry.encode_to_vec()),
            Self::State(state) => (STATE, state.encode_to_vec()),
            Self::Snapshot(snapshot) => (SNAPSHOT, snapshot.encode_to_vec()),
        }
    }
}

/// The owner of a log.
#[derive(Clone, Copy, PartialEq, Eq, Message)]
pub struct WalMetadata {
    /// The member ID.
    #[prost(uint64, required, tag = "1")]
    pub node_id: u64,
    /// The cluster ID.
    #[prost(uint64, required, tag = "2")]
    pub cluster_id: u64,
}

/// An entry of raft.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct RaftEntry {
    /// [`Self::NORMAL`] or [`Self::CONF_CHANGE`].
    #[prost(int32, required, tag = "1")]
    pub kind: i32,
    /// The term of the leader that has appended it.
    #[prost(uint64, required, tag = "2")]
    pub term: u64,
    /// Its position, from 1.
    #[prost(uint64, required, tag = "3")]
    pub index: u64,
    /// Empty in the first entry of a term.
    #[prost(bytes = "vec", tag = "4")]
    pub data: Vec<u8>,
}

impl RaftEntry {
    /// The data is a request.
    pub const NORMAL: i32 = 0;
    /// The data is a [`ConfChange`].
    pub const CONF_CHANGE: i32 = 1;

    /// The change of the membership, if it is one.
    #[must_use]
    pub fn conf_change(&self) -> Option<ConfChange> {
        (self.kind == Self::CONF_CHANGE).then(|| ConfChange::decode(self.data.as_slice()).ok())?
    }
}

/// A change of the membership.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct ConfChange {
    /// One of the constants, or 2 for new peer URLs.
    #[prost(int32, tag = "2")]
    pub kind: i32,
    /// The member ID.
    #[prost(uint64, tag = "3")]
    pub node_id: u64,
    /// The member in JSON.
    #[prost(bytes = "vec", tag = "4")]
    pub context: Vec<u8>,
}

impl ConfChange {
    /// Adds a voter, or promotes a learner.
    pub const ADD_VOTER: i32 = 0;
    /// Removes a member.
    pub const REMOVE: i32 = 1;
    /// Changes the peer URLs of a member.
    pub const UPDATE: i32 = 2;
    /// Adds a learner.
    pub const ADD_LEARNER: i32 = 3;
}

/// What raft must not forget.
#[derive(Clone, Copy, PartialEq, Eq, Message)]
pub struct HardState {
    /// The member's term.
    #[prost(uint64, required, tag = "1")]
    pub term: u64,
    /// The commit index. It is a lower bound, because etcd syncs it only together with entries.
    #[prost(uint64, required, tag = "3")]
    pub commit: u64,
}

/// The position of a snapshot of raft.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct SnapshotPosition {
    /// The last entry that it contains.
    #[prost(uint64, required, tag = "1")]
    pub index: u64,
    /// The term of that entry.
    #[prost(uint64, required, tag = "2")]
    pub term: u64,
    /// etcd 3.4 has it only in the `.snap` file.
    #[prost(message, optional, tag = "3")]
    pub conf_state: Option<ConfState>,
}

/// The membership at a snapshot.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct ConfState {
    /// The member IDs of the voters.
    #[prost(uint64, repeated, packed = "false", tag = "1")]
    pub voters: Vec<u64>,
    /// Those of the learners.
    #[prost(uint64, repeated, packed = "false", tag = "2")]
    pub learners: Vec<u64>,
}
