//! The runs that the manual has for a step.

use super::setup::{Place, Setup, Shape};
use super::{Change, Step};

/// What the operator does by hand before a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Preparation {
    /// Gives the host with this `etcd_seq` this address.
    Move(u8, String),
    /// Puts a new CA in front of the old one.
    NewAuthority,
    /// Deletes the old one from `ca.crt`.
    DropOldAuthority,
}

/// A run of a playbook, which has to succeed at once, or after a refusal and what that suggests.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Run {
    /// What precedes it.
    pub preparation: Option<Preparation>,
    /// Its name.
    pub playbook: &'static str,
    /// Its arguments.
    pub words: Vec<String>,
    /// What its inventory says.
    pub asked: Setup,
}

impl Run {
    /// What hosts that have `present` have afterwards. Other playbooks leave the edit beside the change to etcd.yml.
    #[must_use]
    pub fn leaves(&self, step: Step, present: &Setup) -> Setup {
        if self.playbook == "etcd.yml" { self.asked.clone() } else { step.change.applied(present) }
    }
}

impl Step {
    /// After the last one, nothing is left to do.
    #[must_use]
    pub fn runs(self, before: &Setup, place: Place<'_>) -> Vec<Run> {
        let after = self.applied(before);
        let whole = Run { preparation: None, playbook: "etcd.yml", words: Vec::new(), asked: after.clone() };
        let prepared = |preparation: Preparation| Run { preparation: Some(preparation), ..whole.clone() };
        let address = |seq: u8| place.address(after.host(seq).octet);
        let words = |words: &[&str]| words.iter().map(ToString::to_string).collect();
        let first = |playbook: &'static str, words: Vec<String>, asked: Setup| {
            vec![Run { playbook, words, asked, preparation: None }, whole.clone()]
        };
        match self.change {
            Change::Address(seq) => vec![prepared(Preparation::Move(seq, address(seq)))],
            Change::Authority if before.shape != Shape::Command => {
                vec![Run { words: words(&["-t", "etcd_ca_rotate"]), ..whole.clone() }]
            }
            Change::Authority => {
                vec![prepared(Preparation::NewAuthority), whole.clone(), prepared(Preparation::DropOldAuthority)]
            }
            Change::Join(seq) => {
                let join = Run {
                    words: words(&["-l", &after.host_name(seq, place), "-e", "etcd_init=existing"]),
                    ..whole.clone()
                };
                [join].into_iter().chain(self.beside.map(|_| whole.clone())).collect()
            }
            Change::Leave(seq) => {
                let asked = Setup { members: before.members.clone(), ..after.clone() };
                first("etcd-rm.yml", words(&["-l", &after.host_name(seq, place), "--skip-tags", "etcd_pause"]), asked)
            }
            Change::Release(_) => {
                let mut runs = first("etcd-upgrade.yml", Vec::new(), after.clone());
                runs.truncate(1 + usize::from(self.beside.is_some()));
                runs
            }
            Change::Port { .. }
            | Change::PeerPort(_)
            | Change::Password(_)
            | Change::Permissions(_)
            | Change::Quota(_)
            | Change::Login => vec![whole],
        }
    }
}
