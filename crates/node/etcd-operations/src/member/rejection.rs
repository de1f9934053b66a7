//! etcd's refusals to change the member list.

use etcd_errors::{Code, Failure, Fault, Refusal, Setting};
use strum::{EnumIter, IntoEnumIterator};

/// Why etcd does not change the member list. For a removed member and one that never existed, clients get the same
/// error. It is displayed with etcd's message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumIter, derive_more::Display)]
pub enum Rejection {
    #[display("too many learner members in cluster")]
    TooManyLearners,
    // Must precede the next one, whose text is a prefix of its text.
    #[display("can only promote a learner member which is in sync with leader")]
    NotInSync,
    #[display("can only promote a learner member")]
    NotLearner,
    #[display("member not found")]
    NotFound,
    #[display("unhealthy cluster")]
    Unhealthy,
    #[display("re-configuration failed due to not enough started members")]
    NotEnoughStarted,
    #[display("member ID already exist")]
    IdExists,
    #[display("Peer URLs already exists")]
    PeerUrlExists,
    #[display("not leader")]
    NotLeader,
}

impl Rejection {
    /// The rejection in an error message. The messages are the same from 3.4 to 3.7.
    pub(crate) fn of(text: &str) -> Option<Self> {
        Self::iter().find(|rejection| text.contains(&rejection.to_string()))
    }

    /// The failure of what was tried, such as `promote etcd-2 (8e9e…)`.
    pub(crate) fn explain(self, what: &str, endpoint: &str) -> Failure {
        let message = |cause: &str| format!("cannot {what} on {endpoint}: {cause} (etcd: {self})");
        let (code, cause) = match self {
            Self::TooManyLearners => (
                Code::SeveralLearners,
                "etcd allows one learner at a time, and there already is one; wait until it is promoted, then run it again",
            ),
            Self::NotInSync => {
                let next = format!("run it again, with a higher {} if its data is large", Setting::Timeout);
                let cause = format!("it is not in sync with its leader yet; {next}");
                return Failure::new(Fault::Timeout, message(&cause));
            }
            Self::NotLearner => (Code::MemberMismatch, "it is already a voter; see etcdctl member list"),
            Self::NotFound => (
                Code::NoSuchMember,
                "it is not in the member list, or was removed from it; see etcdctl member list, then run it again",
            ),
            Self::Unhealthy => (
                Code::QuorumLoss,
                "this member has not been connected to enough of its peers for five seconds; make sure that all members \
                 run and can reach each other's peer URLs, then run it again",
            ),
            Self::NotEnoughStarted => (
                Code::QuorumLoss,
                "too few voters have been started; start etcd on those that etcdctl member list shows as unstarted, or \
                 remove them first",
            ),
            Self::IdExists => (
                Code::OtherRun,
                "a member with the same peer URLs was added in the same second; see etcdctl member list, then run it again",
            ),
            Self::PeerUrlExists => (
                Code::MemberMismatch,
                "another member has one of these peer URLs; see etcdctl member list, and remove it first",
            ),
            Self::NotLeader => {
                return Failure::new(Fault::NoLeader, message("the leader has just changed; run it again"));
            }
        };
        Refusal::new(code, "", message(cause)).into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use etcd_errors::ErrorKind;

    #[test]
    fn each_refusal_has_its_own_message() {
        let all = [
            (Rejection::TooManyLearners, ErrorKind::Conflict, "wait until it is promoted"),
            (Rejection::NotInSync, ErrorKind::Timeout, "is not in sync"),
            (Rejection::NotLearner, ErrorKind::Conflict, "is already a voter"),
            (Rejection::NotFound, ErrorKind::Conflict, "was removed from it"),
            (Rejection::Unhealthy, ErrorKind::QuorumRisk, "can reach each other's peer URLs"),
            (Rejection::NotEnoughStarted, ErrorKind::QuorumRisk, "have been started"),
            (Rejection::IdExists, ErrorKind::Conflict, "in the same second"),
            (Rejection::PeerUrlExists, ErrorKind::Conflict, "has one of these peer URLs"),
            (Rejection::NotLeader, ErrorKind::NoLeader, "the leader has just changed"),
        ];
        for (rejection, kind, part) in all {
            let failure = rejection.explain("add etcd-2", "https://x:1");
            assert_eq!(failure.kind, kind);
            assert!(
                failure.msg.starts_with("cannot add etcd-2 on https://x:1: ") && failure.msg.contains(part),
                "{failure}"
            );
            assert_eq!(Rejection::of(&failure.msg), Some(rejection), "{failure}");
        }
    }
}
