//! etcd's refusals to change the member list.

use ansible_protocol::{ErrorKind, Failure};

/// Why etcd does not change the member list. For a removed member and one that never existed, clients get the same
/// error.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refusal {
    TooManyLearners,
    NotInSync,
    NotLearner,
    NotFound,
    Unhealthy,
    NotEnoughStarted,
    IdExists,
    PeerUrlExists,
    NotLeader,
}

impl Refusal {
    const ALL: [Self; 9] = [
        Self::TooManyLearners,
        // Must precede the next one, which is a prefix of it.
        Self::NotInSync,
        Self::NotLearner,
        Self::NotFound,
        Self::Unhealthy,
        Self::NotEnoughStarted,
        Self::IdExists,
        Self::PeerUrlExists,
        Self::NotLeader,
    ];

    /// The refusal in an error message. The messages are the same from 3.4 to 3.7.
    pub(crate) fn of(text: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|refusal| text.contains(refusal.text()))
    }

    fn text(self) -> &'static str {
        match self {
            Self::TooManyLearners => "too many learner members in cluster",
            Self::NotInSync => "can only promote a learner member which is in sync with leader",
            Self::NotLearner => "can only promote a learner member",
            Self::NotFound => "member not found",
            Self::Unhealthy => "unhealthy cluster",
            Self::NotEnoughStarted => "re-configuration failed due to not enough started members",
            Self::IdExists => "member ID already exist",
            Self::PeerUrlExists => "Peer URLs already exists",
            Self::NotLeader => "not leader",
        }
    }

    /// The failure of what was tried, such as `promote etcd-2 (8e9e…)`.
    pub(crate) fn explain(self, what: &str, endpoint: &str) -> Failure {
        let (kind, cause) = match self {
            Self::TooManyLearners => (
                ErrorKind::Conflict,
                "etcd allows one learner at a time, and there already is one; wait until it is promoted, then run it again",
            ),
            Self::NotInSync => (
                ErrorKind::Timeout,
                "it is not in sync with its leader yet; run it again, with a higher etcd_timeout if its data is large",
            ),
            Self::NotLearner => (ErrorKind::Conflict, "it is already a voter; see etcdctl member list"),
            Self::NotFound => (
                ErrorKind::Conflict,
                "it is not in the member list, or was removed from it; see etcdctl member list, then run it again",
            ),
            Self::Unhealthy => (
                ErrorKind::QuorumRisk,
                "this member has not been connected to enough of its peers for five seconds; make sure that all members \
                 run and can reach each other's peer URLs, then run it again",
            ),
            Self::NotEnoughStarted => (
                ErrorKind::QuorumRisk,
                "too few voters have been started; start etcd on those that etcdctl member list shows as unstarted, or \
                 remove them first",
            ),
            Self::IdExists => (
                ErrorKind::Conflict,
                "a member with the same peer URLs was added in the same second; see etcdctl member list, then run it again",
            ),
            Self::PeerUrlExists => (
                ErrorKind::Conflict,
                "another member has one of these peer URLs; see etcdctl member list, and remove it first",
            ),
            Self::NotLeader => (ErrorKind::NoLeader, "the leader has just changed; run it again"),
        };
        Failure::new(kind, format!("cannot {what} on {endpoint}: {cause} (etcd: {})", self.text()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_refusal_has_its_own_message() {
        let all = [
            (Refusal::TooManyLearners, ErrorKind::Conflict, "wait until it is promoted"),
            (Refusal::NotInSync, ErrorKind::Timeout, "is not in sync"),
            (Refusal::NotLearner, ErrorKind::Conflict, "is already a voter"),
            (Refusal::NotFound, ErrorKind::Conflict, "was removed from it"),
            (Refusal::Unhealthy, ErrorKind::QuorumRisk, "can reach each other's peer URLs"),
            (Refusal::NotEnoughStarted, ErrorKind::QuorumRisk, "have been started"),
            (Refusal::IdExists, ErrorKind::Conflict, "in the same second"),
            (Refusal::PeerUrlExists, ErrorKind::Conflict, "has one of these peer URLs"),
            (Refusal::NotLeader, ErrorKind::NoLeader, "the leader has just changed"),
        ];
        for (refusal, kind, part) in all {
            let failure = refusal.explain("add etcd-2", "https://x:1");
            assert_eq!(failure.kind, kind);
            assert!(
                failure.msg.starts_with("cannot add etcd-2 on https://x:1: ") && failure.msg.contains(part),
                "{failure}"
            );
            assert_eq!(Refusal::of(&failure.msg), Some(refusal), "{failure}");
        }
    }
}
