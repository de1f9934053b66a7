//! Whether members with etcd 3.4 and with a newer release run together, so that no password may be set.
//!
//! From 3.5 on, the member that receives a password replaces it with its hash, in a field that 3.4 does not know. Members
//! with 3.4 then store the empty password, and keep it after their upgrade.

use crate::client::MemberClient;
use crate::connection::Session;
use crate::view;
use etcd_client::ResponseHeader;
use etcd_config::version::Version;
use etcd_errors::{Failure, Force, Playbook, Refusal, refusal};

/// The first series that sends hashes of passwords to the other members.
const HASHES: Version = Version::new(3, 5, 0);

/// Whether this release stores an empty password if a newer one has received the real one.
#[must_use]
pub fn loses_passwords(version: Version) -> bool {
    version.series() < HASHES.series()
}

/// The reason and the next step if a password cannot be set. `old` and `new` name members or hosts.
#[must_use]
pub fn refusal(old: &[String], new: &[String], newest: Version) -> Refusal {
    let upgrade = Playbook::Upgrade.run().set("etcd_version", newest.to_string()).force(Force::Outage);
    refusal!(MixedPasswords, "", upgrade = upgrade;
        "no password can be set while etcd 3.4 ({}) and a newer etcd ({}) run together, because members with 3.4 would \
         accept an empty password instead: first upgrade all members with {upgrade}", old.join(", "), new.join(", "))
}

/// A cluster that has members with 3.4 and with a newer release.
pub struct MixedSeries {
    /// A voter with 3.4 that answers. All releases store the password that it receives.
    pub old_voter: Option<MemberClient>,
    /// The refusal to set a password.
    pub failure: Failure,
}

/// Finds out whether the cluster of this client is mixed. From cluster version 3.5 on, that takes one request.
///
/// # Errors
///
/// Fails if the members cannot be listed.
pub async fn mixed(session: &Session, client: &MemberClient) -> Result<Option<MixedSeries>, Failure> {
    let agreed = client.cluster_version().await.ok();
    if agreed.is_some_and(|version| !loses_passwords(version)) {
        return Ok(None);
    }
    let list = client.member_list().await?;
    let own = list.header().map(ResponseHeader::member_id);
    let (mut old, mut new, mut newest, mut old_voter) = (Vec::new(), Vec::new(), HASHES, None);
    let mut silent = Vec::new();
    for member in list.members().iter().filter(|member| !member.client_urls().is_empty()) {
        let connected = if own == Some(member.id()) {
            Ok(client.clone())
        } else {
            client.connect_to(session, member.client_urls()).await
        };
        let version = match &connected {
            Ok(other) => version_of(&other.with_deadline(session.soon())).await,
            Err(_) => None,
        };
        match version {
            Some(version) if loses_passwords(version) => {
                old.push(member.name().to_owned());
                old_voter = old_voter.or(connected.ok().filter(|_| !member.is_learner()));
            }
            Some(version) => {
                new.push(member.name().to_owned());
                newest = newest.max(version);
            }
            None => silent.push(format!("perhaps {}, which does not answer", member.name())),
        }
    }
    // They apply the change when they are back. A new cluster has version 3.0, whatever its release is. If the version is
    // unknown, 3.4 can still run only with 3.5.
    if agreed.map_or(newest.series() == HASHES.series(), |version| version.series() == (3, 4)) {
        old.extend(silent);
    }
    let failure = refusal(&old, &new, newest).into();
    Ok((!old.is_empty() && !new.is_empty()).then_some(MixedSeries { old_voter, failure }))
}

/// The status may need a login, and the page may be served on another port.
async fn version_of(client: &MemberClient) -> Option<Version> {
    match client.version().await {
        Ok(version) => version.parse().ok(),
        Err(_) => view::status(client).await.ok()?.1.version.parse().ok(),
    }
}
