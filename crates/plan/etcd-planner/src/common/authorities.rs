//! Compares the certificate authorities of a cluster's members.

use super::cluster::ClusterFacts;
use super::live::Listing;
use super::observed::Observed;
use etcd_errors::{Findings, Force, Manual, Playbook, Refusal, grouped, listed, refusal};
use etcd_facts::{Installed, Issuer, Live, Member};
use itertools::Itertools;

/// `etcd_force=renew_ca` renews a CA that expires in fewer days than this.
const CA_RENEWAL_DAYS: i64 = etcd_facts::Trust::SOON_DAYS;

/// Members with a valid certificate of another CA than the one in their directory, and that certificate.
pub(crate) struct ForeignCertificates<'a>(pub(crate) Vec<(&'a Member, &'a Installed)>);

impl<'a> ForeignCertificates<'a> {
    pub(crate) fn of(facts: &'a ClusterFacts<'_>) -> Self {
        let stray = |(member, seen): (&'a Member, &'a Observed)| {
            let installed = seen.installed().filter(|certificate| certificate.valid)?;
            let is_stray = match &installed.issued_by {
                Some(issuer) => !is_trusted(member, issuer)? && !is_renewed(member, seen, issuer),
                // The host itself does not trust it. Only a comparison with the CA tells whether that or the certificate is wrong.
                None => seen.certificate_request.as_ref()?.error.is_some(),
            };
            is_stray.then_some((member, installed))
        };
        Self(facts.members_seen().filter(|(member, _)| member.security.issues()).filter_map(stray).collect())
    }

    pub(crate) fn hosts(&self) -> Vec<&'a str> {
        self.0.iter().map(|(member, _)| member.host.as_str()).collect()
    }

    /// Keeps the certificates whose own host trusts their issuer.
    pub(crate) fn trusted_there(self) -> Self {
        Self(self.0.into_iter().filter(|(_, installed)| installed.issued_by.is_some()).collect())
    }

    /// The CAs that issued their certificates.
    pub(crate) fn issuers(&self) -> String {
        let name = |installed: &'a Installed| {
            installed.issued_by.as_ref().map_or(&installed.certificate.issuer, |issuer| &issuer.description)
        };
        issuers(self.0.iter().map(|(member, installed)| (member.host.as_str(), name(installed).as_str())))
    }

    /// What is wrong if they alone have to change: all hosts answer, and the members that serve have certificates of the CA that
    /// issues new ones, so they reject these.
    pub(crate) fn rejected(&self, facts: &ClusterFacts<'_>) -> Option<Refusal> {
        let hosts = self.hosts();
        if !facts.has_all_hosts() {
            return None;
        }
        let mut serving = facts.members_seen().filter(|(_, seen)| seen.serving).peekable();
        serving.peek()?;
        // The first one in ca.crt issues certificates. Others there are trusted until members have changed.
        let fits = |(member, seen): (&Member, &Observed)| {
            let issuer = seen.installed()?.issued_by.as_ref()?;
            Some(member.authority.as_ref()?.trusted.first()? == &issuer.fingerprint)
        };
        (!hosts.is_empty() && serving.all(|member| fits(member) == Some(true))).then(|| {
            refusal!(ForeignCa, hosts.join(","),
                converge = Playbook::Etcd.run().limit(&facts.cluster.name).force(Force::ForeignCa);
                "the members that serve reject the certificate of {}, because another CA issued it, {}: replace it with {converge}",
                listed(&hosts), self.issuers())
        })
    }
}

/// The hosts that cannot join before there is a CA: they have no data, or the running cluster does not list them.
pub(crate) fn waiting<'a>(facts: &ClusterFacts<'a>, live: &Live) -> Vec<&'a Member> {
    let has_no_data = |member: &Member| facts.seen(member).is_some_and(Observed::has_no_data);
    let members = facts.cluster.members.iter();
    members.filter(|member| has_no_data(member) || live.by_url(&member.peer_url).is_none()).collect()
}

/// Adds the way to a new CA. A run that changes what members trust needs all hosts to serve, so those in `waiting` join afterwards.
pub(crate) fn or_new_authority(refusal: Refusal, dir: &str, waiting: &[&Member], live: Option<&Live>) -> Refusal {
    let hosts = |members: &[&Member]| members.iter().map(|member| &member.host).join(",");
    let is_listed = |member: &&Member| live.is_some_and(|live| live.by_url(&member.peer_url).is_some());
    let (mut message, mut commands) = (format!("{refusal}; if its key is lost for good: "), Vec::new());
    let mut new_ca = Playbook::Etcd.run().force(Force::NewCa);

    let members = waiting.iter().copied().filter(is_listed).collect_vec();
    if !members.is_empty() {
        commands.push(Playbook::Remove.run().limit(hosts(&members)));
        message += &format!("run {}; ", commands[0]);
    }
    if !waiting.is_empty() {
        message += &format!("take {} out of the inventory; ", hosts(waiting));
        new_ca = new_ca.after(Manual::EditInventory);
    }
    message += &format!(
        "run {new_ca} twice for all hosts: the first run creates a CA that members trust beside the old one, and restarts them one by \
         one, and the second one replaces their certificates; then delete the old one's certificate, the last in {dir}/ca.crt, and run \
         once more, so that members no longer trust it"
    );
    commands.push(new_ca);
    if !waiting.is_empty() {
        let join = Playbook::Etcd.run().limit(hosts(waiting)).set("etcd_init", "existing").after(Manual::EditInventory);
        message += &format!("; at last, put {} back, and run {join}", hosts(waiting));
        commands.push(join);
    }
    Refusal { message, ..refusal }.suggesting(commands)
}

/// Refuses to certify clients with another CA than that of the members that serve, as with an old copy of the controller's files. Runs that
/// change the CA have their own checks.
pub(crate) fn not_of_the_members(facts: &ClusterFacts<'_>, clients: &str) -> Option<Refusal> {
    let forces = [Force::ForeignCa, Force::NewCa, Force::RenewCa];
    if facts.cluster.rotates || forces.into_iter().any(|force| facts.cluster.is_forced(force)) {
        return None;
    }
    let foreign = ForeignCertificates::of(facts).trusted_there();
    let hosts = foreign.hosts();
    let serving = facts.hosts_where(|seen| seen.serving)?;
    let (first, _) = foreign.0.first().filter(|_| serving.iter().all(|host| hosts.contains(host)))?;
    Some(refusal!(ForeignCa, facts.cluster.name, converge = Playbook::Etcd;
        "the certificates of cluster {} were issued by another CA, {}, than {} in {}, so its members would reject {clients}: put their CA there, or set etcd_pki_dir to its directory; if you are changing the CA, finish that first with {converge}",
        facts.cluster.name, foreign.issuers(), first.authority.as_ref()?.description, first.ca_dir))
}

/// Before a rotation of a CA that another program has created. An installer has certainly issued certificates to clients with it, so that
/// is refused. What a user has issued with their own is unknown, so that gets a warning.
pub(crate) fn check_rotation(facts: &ClusterFacts<'_>, findings: &mut Findings) {
    let mut authorities = facts.cluster.members.iter().filter_map(|member| member.authority.as_ref());
    let imported = authorities.find(|authority| authority.imported && authority.rotation.is_none());
    let needs_check = facts.cluster.rotates && !facts.cluster.is_forced(Force::InUse);
    let Some(authority) = imported.filter(|_| needs_check) else { return };
    let (name, description) = (&facts.cluster.name, &authority.description);
    if facts.seen.values().any(|seen| seen.host.taken_over) {
        findings.problems.push(refusal!(RotationUnsafe, name, converge = Playbook::Etcd, force = Force::InUse;
            "cluster {name} has the CA of its former installer, {description}, and clients with certificates from that installer would be locked out, such as Kubespray's kube-apiserver: name them in etcd_consumers, and run {converge} first; once all are there: {force}"));
    } else {
        findings.warnings.push(format!(
            "another program has created the CA of cluster {name}, {description}: clients with certificates from that program need new ones after the rotation, which etcd_consumers issues"
        ));
    }
}

/// Whether members trust this CA by the files in the directory. `None` without a CA there, or one that cannot be used, which was
/// reported before.
fn is_trusted(member: &Member, issuer: &Issuer) -> Option<bool> {
    let trusted = &member.authority.as_ref()?.trusted;
    (!trusted.is_empty()).then(|| trusted.contains(&issuer.fingerprint))
}

/// Whether the CA in the directory is the issuer after a renewal: it has another fingerprint, but the same subject, and the host has
/// verified its certificate against it.
fn is_renewed(member: &Member, seen: &Observed, issuer: &Issuer) -> bool {
    let subject = issuer.description.split(&issuer.fingerprint).next().unwrap_or_default();
    let named = member.authority.as_ref().is_some_and(|authority| authority.description.starts_with(subject));
    // These runs replace any certificate, so the host reports no error.
    let days = member.authority.as_ref().and_then(|authority| authority.remaining_days);
    let renews = member.is_forced(Force::RenewCa) && days.is_some_and(|days| days < CA_RENEWAL_DAYS);
    let verified = seen.certificate_request.as_ref().is_some_and(|request| request.error.is_none());
    named && verified && !renews && !member.is_forced(Force::ForeignCa)
}

/// The CAs that issued certificates to these hosts, for messages: pairs of host and CA.
pub(crate) fn issuers<'a>(issued: impl Iterator<Item = (&'a str, &'a str)>) -> String {
    let issuers = grouped(issued.map(|(host, issuer)| (issuer, host)));
    let one = issuers.len() == 1;
    let mut texts = issuers.into_iter().map(|(description, hosts)| {
        if one { description.to_owned() } else { format!("{description} of {}", listed(&hosts)) }
    });
    texts.join(" and ")
}

/// Refuses a host that has reported why it cannot get its certificate.
pub(crate) fn unissuable(member: &Member, seen: &Observed) -> Option<Refusal> {
    let error = seen.certificate_request.as_ref()?.error.as_ref()?;
    Some(refusal!(CertificateFailed, member.host; "{}: {error}", member.host))
}
