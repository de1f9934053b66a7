//! Rules for adding, promoting, updating and removing a member.

use super::{Peer, Roster, Standing};
use crate::guard;
use etcd_config::version::Version;
use etcd_errors::{Command, Failure, Force, Playbook, Refusal, refusal, refused};
use etcd_facts::hex;
use itertools::Itertools;

impl Roster {
    /// Checks whether a member can be added.
    ///
    /// # Errors
    ///
    /// Fails with kind `quorum_risk` if too few voters serve, or if a voter would be added to a single member; with
    /// kind `conflict` if there are `max_learners` learners already.
    pub fn add(&self, learner: bool, max_learners: usize) -> Result<(), Failure> {
        let what = "a member cannot be added";
        self.decides(what)?;
        let voters = self.voters().count();
        let is_full = learner && self.peers.len() - voters >= max_learners;
        if let (true, Some(other)) = (is_full, self.peers.iter().find(|peer| !peer.voter)) {
            let state =
                if other.standing == Standing::Unstarted { "has not started yet" } else { "is still a learner" };
            return Err(refused!(SeveralLearners, remove = Command::remove_member(other.address());
                "a learner cannot be added, because {} {state}, and etcd allows {} at a time: wait until it \
                 is promoted, or remove it: {remove}", other.label, super::learners(max_learners)));
        }
        if !learner && voters == 1 {
            return Err(refused!(QuorumLoss;
                "a voter is not added to a cluster of one member, because the cluster would have no quorum until the \
                 new one has started: add it as a learner, and promote it later"));
        }
        let serving = self.serving().count();
        let wants_all = !self.counts_a_quorum_of_peers();
        let wanted = if wants_all { voters } else { guard::quorum(voters + 1) };
        if voters > 1 && serving < wanted {
            let rule = if wants_all {
                format!("this version of etcd requires that all {voters} voters are connected")
            } else {
                format!("{serving} of {} voters would be below the quorum of {wanted}", voters + 1)
            };
            return Err(self.refusal(&format!("{what}, because {rule}"), None).into());
        }
        Ok(())
    }

    /// Checks whether this learner can be promoted without a risk for the quorum. Only the leader knows whether it has caught up.
    ///
    /// # Errors
    ///
    /// Fails with kind `conflict` if the member is not a learner, or has never started; with kind `quorum_risk` if too
    /// few voters would serve.
    pub fn promote(&self, id: u64) -> Result<(), Failure> {
        let peer = self.known(id)?;
        let what = format!("member {} cannot be promoted", peer.label);
        if peer.voter {
            return Err(refused!(MemberMismatch; "{what}: it is a voter already"));
        }
        if peer.standing == Standing::Unstarted {
            return Err(refused!(MemberNotReady;
                "{what}: it has never started; start etcd there, then run the same command again"));
        }
        self.decides(&what)?;
        let voters = self.voters().count() + 1;
        let serving = self.serving().count() + usize::from(peer.serves());
        if serving < guard::quorum(voters) {
            let why = format!("{what}, because {serving} of {voters} voters would be below the quorum");
            return Err(self.refusal(&format!("{why} of {}", guard::quorum(voters)), Some(peer)).into());
        }
        Ok(())
    }

    /// Checks whether the peer URLs of this member can be changed.
    ///
    /// # Errors
    ///
    /// Fails with kind `version_gate` for learners before 3.5.31 and 3.6.12, which the change may turn into voters;
    /// with kind `quorum_risk` if too few voters serve.
    pub fn update(&self, id: u64) -> Result<(), Failure> {
        let peer = self.known(id)?;
        let what = format!("the peer URLs of member {} cannot be changed", peer.label);
        self.decides(&what)?;
        if peer.voter || self.keeps_learners() {
            return Ok(());
        }
        let version = self.version.map_or_else(|| "of unknown version".to_owned(), |version| version.to_string());
        Err(refused!(LearnerUrls;
            "{what}, because it is a learner, and etcd {version} might promote it (fixed in 3.5.31, 3.6.12 and 3.7): \
             promote it first, or remove it and let it join again"))
    }

    /// Checks whether this member can be removed, and all remaining voters serve.
    ///
    /// # Errors
    ///
    /// Fails like [`Roster::remove_forced`], and with kind `quorum_risk` if another voter does not serve. The message
    /// of the latter contains the option that overrides it.
    pub fn remove(&self, id: u64) -> Result<(), Failure> {
        self.remove_forced(id)?;
        Ok(self.spare(&[id])?)
    }

    /// Checks whether etcd would accept the removal of this member, and the remaining voters would have a quorum.
    ///
    /// # Errors
    ///
    /// Fails with kind `conflict` if there is no such member; with kind `quorum_risk` if it is the only voter, or too
    /// few voters serve before or after the removal.
    pub fn remove_forced(&self, id: u64) -> Result<(), Refusal> {
        let peer = self.known(id)?;
        let what = format!("cannot remove member {}", peer.label);
        if peer.voter && self.voters().count() == 1 {
            return Err(refusal!(LastMember, "", remove = Playbook::Remove;
                "{what}: it is the only voter, and its removal would delete the cluster with its data; to remove the \
                 whole cluster: {remove}"));
        }
        self.decides(&what)?;
        if !peer.voter {
            return Ok(());
        }
        let voters = self.voters().count() - 1;
        let serving = self.serving().filter(|other| other.id != id).count();
        if serving < guard::quorum(voters) {
            let why = format!("{what}, because {serving} of {voters} remaining voters would be below the quorum");
            let why = format!("{why} of {}", guard::quorum(voters));
            return Err(self.refusal(&why, None));
        }
        Ok(())
    }

    /// Checks whether all voters other than these members serve.
    pub(super) fn spare(&self, going: &[u64]) -> Result<(), Refusal> {
        let Some(target) = going.iter().find_map(|id| self.peer(*id).filter(|peer| peer.voter)) else { return Ok(()) };
        let down: Vec<&Peer> = self.voters().filter(|peer| !peer.serves() && !going.contains(&peer.id)).collect();
        let Some(first) = down.first() else { return Ok(()) };
        let troubles = down.iter().map(|peer| peer.trouble()).join("; ");
        Err(refusal!(VoterDown, "", remove = Command::remove_member(first.address()), force = Force::Remove;
            "cannot remove member {}: {troubles}, and the cluster could not lose another member during the removal: {}, or \
             remove that one first: {remove}; to remove {} anyway: {force}",
            target.label, way_back(first), target.label))
    }

    /// Checks whether the cluster has a quorum and a leader.
    fn decides(&self, what: &str) -> Result<(), Refusal> {
        let (voters, serving) = (self.voters().count(), self.serving().count());
        if serving >= self.quorum() && self.leader.is_some() {
            return Ok(());
        }
        let cause = if self.leader.is_none() { "the cluster has no leader" } else { "too few voters serve" };
        let why = format!("{what}: {cause}, {serving} of {voters} voters serve, and the quorum is {}", self.quorum());
        Err(self.refusal(&why, None))
    }

    /// The error, with all members that cause it and the next step.
    fn refusal(&self, why: &str, beside: Option<&Peer>) -> Refusal {
        let beside = beside.into_iter().filter(|peer| !peer.serves());
        let down: Vec<&Peer> = self.voters().filter(|peer| !peer.serves()).chain(beside).collect();
        let troubles: String = down.iter().map(|peer| format!("; {}", peer.trouble())).collect();
        let way = match down.as_slice() {
            [] => "run the same command again once it has one".to_owned(),
            [one] => format!("{} first, then run the same command again", way_back(one)),
            [..] => "bring them back first, then run the same command again".to_owned(),
        };
        refusal!(QuorumLoss, ""; "{why}{troubles}; {way}")
    }

    fn known(&self, id: u64) -> Result<&Peer, Refusal> {
        self.peer(id).ok_or_else(|| {
            let labels = self.peers.iter().map(|peer| peer.label.as_str()).join(", ");
            refusal!(NoSuchMember, ""; "there is no member {}; the members are {labels}", hex(id))
        })
    }

    /// Whether adding a member requires only a quorum of connected voters, in which the new member counts as
    /// disconnected. Before 3.5.30 and 3.6.11, it requires connections to all voters.
    fn counts_a_quorum_of_peers(&self) -> bool {
        self.has_fix(Version::new(3, 5, 30), Version::new(3, 6, 11))
    }

    /// Whether learners stay learners when their peer URLs change. Before 3.5.31 and 3.6.12, that may turn them into voters.
    fn keeps_learners(&self) -> bool {
        self.has_fix(Version::new(3, 5, 31), Version::new(3, 6, 12))
    }

    /// Whether all members have a fix that came with these versions, and is part of all 3.7 releases.
    fn has_fix(&self, of_3_5: Version, of_3_6: Version) -> bool {
        self.version.is_some_and(|version| match version.series() {
            (3, 5) => version >= of_3_5,
            (3, 6) => version >= of_3_6,
            series => series >= (3, 7),
        })
    }
}

fn way_back(peer: &Peer) -> String {
    match peer.standing {
        Standing::Unstarted => format!("start etcd on {}", peer.address()),
        _ => format!("bring {} back", peer.label),
    }
}
