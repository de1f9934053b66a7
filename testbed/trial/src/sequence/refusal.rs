//! Whether a run succeeds or refuses.

use super::step::Hosts;

/// The expected result of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Expected {
    /// It succeeds.
    Done,
    /// It changes nothing, and reports the reason.
    Refused(Refusal),
}

/// The reason for a refusal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// A host cannot be reached.
    Unreachable,
    /// The cluster has no quorum.
    NoQuorum,
    /// The cluster would be removed.
    OnlyVoter,
    /// Too few voters would remain.
    BelowQuorum,
    /// Another voter is down.
    NoReserve,
    /// The host is a member that would start without its data.
    DataLost(Hosts),
    /// There already is a learner.
    SecondLearner,
    /// A voter is down, and this version of etcd requires it for adding another one.
    VoterDown,
    /// The state of hosts differs from the inventory: without data, with data of a removed member, or with lost data.
    Differs {
        /// Not members, and without data.
        fresh: Hosts,
        /// Not members, but with data.
        stale: Hosts,
        /// Members without data.
        lost: Hosts,
    },
}

impl Refusal {
    /// What the run's output must contain: one string of each group. HOST is replaced by the address of a host.
    #[must_use]
    pub fn says(&self, address: impl Fn(u8) -> String) -> Vec<Vec<String>> {
        let one = |texts: &[&str]| vec![texts.iter().map(ToString::to_string).collect::<Vec<_>>()];
        let each = |hosts: &Hosts, text: &str| -> Vec<Vec<String>> {
            hosts.iter().map(|host| vec![text.replace("HOST", &address(*host))]).collect()
        };
        let lost =
            |hosts: &Hosts| each(hosts, "its data is lost, and etcd would not start; replace it: ./etcd-recover.yml");
        match self {
            Self::Unreachable => one(&["UNREACHABLE!"]),
            Self::NoQuorum => one(&[
                "without a quorum no member can be removed",
                "no running cluster etcd can be reached",
                "the cluster has no leader",
                "too few voters serve",
            ]),
            Self::OnlyVoter => one(&["it is the only voter, and its removal would delete the cluster with its data"]),
            Self::BelowQuorum => one(&["remaining voters would be below the quorum"]),
            Self::NoReserve => one(&["the cluster could not lose another member during the removal"]),
            Self::DataLost(hosts) => lost(hosts),
            Self::SecondLearner => one(&["etcd allows one learner at a time"]),
            Self::VoterDown => one(&["voters are connected", "voters would be below the quorum of"]),
            Self::Differs { fresh, stale, lost: without } => {
                let mut all = each(fresh, "HOST has no data, etcd_init is new, and its peers already run cluster");
                all.extend(each(stale, "of HOST belongs to member"));
                all.extend(lost(without));
                all
            }
        }
    }

    /// Its name.
    #[must_use]
    pub fn name(&self) -> &'static str {
        match self {
            Self::Unreachable => "unreachable",
            Self::NoQuorum => "no quorum",
            Self::OnlyVoter => "only voter",
            Self::BelowQuorum => "below quorum",
            Self::NoReserve => "no reserve",
            Self::DataLost(_) => "data lost",
            Self::SecondLearner => "second learner",
            Self::VoterDown => "voter down",
            Self::Differs { .. } => "inventory differs",
        }
    }
}
