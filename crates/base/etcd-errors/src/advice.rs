//! Next steps that a user of the playbooks and a user of the command line take in different ways.

use crate::{Command, Invocation, Playbook};

/// What a library advises. It is shown in the words of the [`crate::Wording`] that runs, or else in those of the playbooks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, derive_more::Display)]
#[display("{}", self.render(Invocation::current()))]
pub enum Advice<'a> {
    /// A login was tried, and the cluster has no authentication.
    MatchAuthentication,
    /// The cluster has no leader.
    StartMembers,
    /// A compaction has removed the revision from the cluster.
    ReadSnapshot,
    /// The alarm CORRUPT stops all writes.
    RepairCorruption,
    /// The members' data may differ. It is shown as the command that compares it.
    CompareData,
    /// The members have to accept requests of this many bytes.
    RaiseRequestLimit(usize),
    /// The store with this address needs other keys. It is shown as the place where the user sets them.
    SetStoreLogin(&'a str),
    /// A store needs an option. It is shown as the user writes that.
    SetStoreOption {
        /// The address of the store.
        address: &'a str,
        /// The name of the option.
        name: &'a str,
        /// Its value.
        value: &'a str,
    },
    /// A member's certificate is not valid. It is shown with its problem.
    RenewCertificate {
        /// What is wrong with it.
        problem: &'a str,
        /// The error of the TLS library, which has the valid names or times.
        reported: &'a str,
    },
}

impl Advice<'_> {
    /// The run of a playbook that carries it out.
    #[must_use]
    pub fn command(self) -> Option<Command> {
        match self {
            Self::MatchAuthentication => Some(Playbook::Etcd.run().tag("etcd_auth")),
            Self::RepairCorruption | Self::CompareData => Some(Playbook::Recover.run()),
            Self::RaiseRequestLimit(_) => Some(Playbook::Etcd.run().tag("etcd_config").tag("etcd_launch")),
            Self::RenewCertificate { .. } => Some(Playbook::Etcd.run().tag("etcd_cert")),
            Self::StartMembers | Self::ReadSnapshot | Self::SetStoreLogin(_) | Self::SetStoreOption { .. } => None,
        }
    }

    /// Its words for this caller.
    #[must_use]
    pub fn render(self, invocation: &Invocation) -> String {
        if let Some(program) = &invocation.program {
            return program.advice(self);
        }

        let command = self.command().map(|command| command.render(invocation)).unwrap_or_default();
        match self {
            Self::MatchAuthentication => format!("enable it with {command}"),
            Self::StartMembers => "start its other members".to_owned(),
            Self::ReadSnapshot => "use a snapshot, such as latest".to_owned(),
            Self::RepairCorruption => format!("repair it with {command}"),
            Self::CompareData => command,
            Self::RaiseRequestLimit(bytes) => {
                format!("set max-request-bytes: {bytes} in etcd_config_extra, apply it with {command}")
            }
            Self::SetStoreLogin(_) => "etcd_backup_credentials".to_owned(),
            Self::SetStoreOption { name, value, .. } => format!("{name}: {value}"),
            Self::RenewCertificate { problem, .. } => format!("{problem}: renew it with {command}"),
        }
    }
}
