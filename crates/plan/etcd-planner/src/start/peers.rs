//! Decides when members begin to require the cluster's peer name of each other.
//!
//! A member that requires it neither accepts nor connects to a member whose certificate lacks it. So no configuration file has it
//! before all certificates do. etcd reads those at each handshake, which leaves one rolling restart. A member keeps the requirement
//! from then on, whatever a run knows about other hosts.

use super::cluster::{ClusterStart, Scope};
use crate::common::cluster::non_empty;
use crate::common::live::{Listing, is_at};
use crate::common::observed::Observed;
use crate::common::releases;
use etcd_config::peers::UNSUPPORTED;
use etcd_config::upgrade::without_defect;
use etcd_errors::{Command, Playbook, Refusal, listed, refusal};
use etcd_facts::{InstallMethod, Member};
use serde::Serialize;

/// What a host's member requires of its peers after this run.
#[derive(Clone, Debug, Default, Serialize)]
pub(crate) struct Restriction {
    /// The peer name; empty if it requires none.
    pub(super) name: String,
    /// Whether its file gets the requirement, or loses one.
    pub(super) begins: bool,
    pub(super) ends: bool,
    /// The hosts that have to install their new certificates before that.
    pub(super) awaits: Vec<String>,
}

impl Observed {
    fn requires(&self, name: &str) -> bool {
        self.configured().is_some_and(|settings| settings.peer_name.as_deref() == Some(name))
    }

    fn is_named(&self, name: &str) -> bool {
        self.installed()
            .is_some_and(|installed| installed.certificate.subject_alt_names.iter().any(|other| other == name))
    }

    /// Whether the run issues its certificate.
    fn is_certified(&self, scope: Scope<'_>) -> bool {
        scope.steps.certify && self.certificate_request.as_ref().is_some_and(|request| request.needed)
    }

    /// Whether its process may present another certificate than the installed one.
    fn presents_another(&self) -> bool {
        self.changes_peer_certificate || self.serving && etcd_config::peers::has_certificate(&self.pending)
    }
}

impl ClusterStart<'_> {
    /// The name, unless the inventory has its own settings for the certificates of peers.
    fn peer_name(&self) -> Option<&str> {
        let name = self.cluster.members.first()?.peer_name.as_deref()?;
        self.cluster.members.iter().all(|member| member.peer_name.as_deref() == Some(name)).then_some(name)
    }

    /// The members of the run that have the name or get it, and do not require it yet.
    fn open<'b>(&'b self, name: &'b str) -> impl Iterator<Item = (&'b Member, &'b Observed)> {
        let named =
            move |seen: &Observed| seen.is_named(name) || seen.installed().is_some() && seen.is_certified(self.scope);
        self.with_data().filter(move |(_, seen)| self.scope.steps.conf && named(seen) && !seen.requires(name))
    }

    /// Whether only the certificates of members outside of the run can show that such members may require it.
    pub(super) fn needs_other_certificates(&self) -> bool {
        let open = |name| self.open(name).next().is_some() && !self.seen.values().any(|seen| seen.requires(name));
        !self.has_all_hosts() && self.peer_name().is_some_and(open)
    }

    /// The hosts whose certificates get the name in this run, or else the members that may remain without it.
    fn awaited(&self, name: &str) -> Result<Vec<String>, Vec<String>> {
        let proved = self.seen.values().chain(self.others.seen.values()).any(|seen| seen.requires(name));
        let is_listed =
            |member: &Member| self.listed.as_ref().is_none_or(|list| list.by_url(&member.peer_url).is_some());
        let (mut awaited, mut lacking) = (Vec::new(), Vec::new());
        for member in &self.cluster.members {
            let own = self.seen(member);
            let Some(seen) = own.or_else(|| self.others.seen.get(member.host.as_str())) else {
                lacking.extend((!proved && is_listed(member)).then(|| member.host.clone()));
                continue;
            };
            let (has, issued) = (seen.is_named(name), own.is_some() && seen.is_certified(self.scope));
            // Without a certificate, no member starts. So its first one is in time.
            let first = seen.certificate.is_none() && !seen.serving && (issued || own.is_none());
            if seen.presents_another() || !(has || first || issued) {
                lacking.push(member.host.clone());
            } else if !has && !first {
                awaited.push(member.host.clone());
            }
        }
        let listed = self.listed.iter().flat_map(|list| &list.members);
        let unknown_members =
            listed.filter(|known| !proved && !self.cluster.members.iter().any(|member| is_at(known, &member.peer_url)));
        lacking.extend(unknown_members.map(|known| known.peer_urls.join(",")));
        if lacking.is_empty() { Ok(awaited) } else { Err(lacking) }
    }

    pub(super) fn restriction(&self, member: &Member, seen: &Observed) -> Restriction {
        let name = self.peer_name().filter(|_| supports(seen));
        let awaits = |name| if seen.requires(name) { Some(Vec::new()) } else { self.awaited(name).ok() };
        let Some((name, awaits)) = name.and_then(|name| Some((name, awaits(name)?))) else {
            let has_one = seen.configured().is_some_and(|settings| settings.peer_name.is_some());
            return Restriction { ends: has_one && member.peer_name.is_some(), ..Restriction::default() };
        };

        Restriction {
            name: name.to_owned(),
            begins: self.scope.steps.conf && !seen.requires(name),
            ends: false,
            awaits,
        }
    }

    /// Whether members get the requirement in a further round, because they first restart with other certificates for their peers.
    pub(super) fn restricts_next(&self) -> bool {
        let restarts_all = self.scope.round == 0 && self.scope.steps.launch && self.has_all_hosts();
        let is_open = |name| self.open(name).any(|(_, seen)| supports(seen));
        restarts_all && self.peer_name().is_some_and(is_open) && self.seen.values().any(Observed::presents_another)
    }

    /// Refuses the user's own certificates for peers, unless the inventory says which certificates of their CA are those of members.
    pub(super) fn open_peer_port(&self) -> Option<Refusal> {
        let hosts = self.member_hosts_where(|member, _| member.security.peers_unspecified)?;
        self.chooses_peers().then(|| {
            refusal!(OpenPeerPort, self.cluster.name;
                "with your own certificates, the peer port of {} would accept every certificate of their CA, also a client's, and etcd checks no logins there: name what only members have, as with etcd_config_extra: {{peer-transport-security: {{allowed-cn: [CN_OF_EACH_MEMBER]}}}} or {{allowed-hostname: [NAME_THAT_ALL_MEMBERS_HAVE]}}, or give peers another CA with etcd_peer_ca_file; to accept them all, set allowed-hostname: [] there",
                listed(&hosts))
        })
    }

    /// Refuses the release that cannot require the peer name, unless the inventory says which peers pass.
    pub(super) fn unchecked_peers(&self) -> Option<Refusal> {
        let is_unchecked = |(member, seen): &(&Member, &Observed)| {
            member.peer_name.is_some() && self.release_after(member, seen) == Some(UNSUPPORTED)
        };
        let (hosts, seen): (Vec<&str>, Vec<&Observed>) =
            self.members_seen().filter(is_unchecked).map(|(member, seen)| (member.host.as_str(), seen)).unzip();

        let name = &self.cluster.name;
        let run =
            if self.with_data().next().is_some() { Playbook::Upgrade.run().limit(name) } else { Command::again() };
        (self.chooses_peers() && !hosts.is_empty()).then(|| {
            let better = run.set("etcd_version", without_defect(UNSUPPORTED).to_string());
            refusal!(OpenPeerPort, name,
                better = better.set("etcd_install_method", InstallMethod::Archive).set("etcd_archive", releases::archive(seen));
                "etcd {UNSUPPORTED} cannot check the names of peers, so the peer port of {} would accept every certificate of the CA, also a client's, and etcd checks no logins there: install a later release with {better}, and put these variables into the inventory; to accept them all, add the line \"etcd_config_extra: {{peer-transport-security: {{allowed-hostname: []}}}}\" to the vars of its group",
                listed(&hosts))
        })
    }

    /// Whether this run decides who passes on the peer port. A cluster that was taken over has that setting from its installer. A join is
    /// a part of a recovery too, which must not wait.
    fn chooses_peers(&self) -> bool {
        let is_adopted = |seen: &Observed| seen.host.has_other_installer() || seen.host.taken_over && !self.cleans();
        self.scope.steps.conf && !self.members_seen().any(|(member, seen)| member.joins || is_adopted(seen))
    }

    /// The warning about members that go on accepting any certificate of the CA.
    pub(super) fn unrestricted(&self) -> Option<String> {
        // The last round of a move to TLS restricts them.
        let name = self.peer_name().filter(|_| !self.migrates() && !self.restricts_next())?;
        let hosts = listed(&non_empty(self.open(name).map(|(member, _)| member.host.as_str()))?);
        let cause = if self.open(name).all(|(_, seen)| supports(seen)) {
            let lacking = self.awaited(name).err()?.join(", ");
            let (cluster, converge) = (&self.cluster.name, Playbook::Etcd);
            format!(
                "the certificate of {lacking} may lack the name {name}: run {converge} for all members of cluster {cluster}"
            )
        } else {
            format!("etcd {UNSUPPORTED} cannot check the names of peers: upgrade it")
        };
        Some(format!("the peer port of {hosts} accepts every certificate of the CA, because {cause}"))
    }
}

fn supports(seen: &Observed) -> bool {
    seen.release() != Some(UNSUPPORTED)
}
