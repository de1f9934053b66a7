//! The users of applications: which one has the current password, and which ones are no longer needed.

use crate::auth::model::{Consumers, Credential, Current, Desired, DesiredUser, LoginMethod, User};
use crate::auth::observe;
use crate::consumers::username::{self, Suffix};
use crate::consumers::{Consumer, State};
use etcd_cluster::client::MemberClient;
use etcd_errors::Failure;
use itertools::Itertools;
use std::cmp::Reverse;
use std::collections::BTreeSet;

impl Consumers {
    /// The users for the passwords of an application, the newest first.
    fn users_of<'a>(&self, consumer: &Consumer, current: &'a Current) -> Vec<&'a str> {
        let belongs = |name: &str, user: &User| match username::split(name) {
            Some((owner, _)) if owner != consumer.name || self.other_users.contains(name) => false,
            // Another user may have such a name, like app-2024, but not only this role.
            Some((_, Suffix::Digest)) => user.roles.iter().eq([&consumer.name]) || name == consumer.username(),
            // An interrupted run leaves a user without roles.
            Some((_, Suffix::Number(_))) => user.roles.contains(&consumer.name) || user.roles.is_empty(),
            None => false,
        };
        let users = current.users.iter().filter(|(name, user)| belongs(name, user));
        users.map(|(name, _)| name.as_str()).sorted_by_key(|name| Reverse(username::split(name))).collect()
    }

    /// The existing user with the application's current password.
    async fn find(
        &self,
        client: Option<&MemberClient>,
        consumer: &Consumer,
        current: &mut Current,
    ) -> Result<Option<String>, Failure> {
        let Some(password) = consumer.password().filter(|_| self.numbered) else {
            return Ok(Some(consumer.username()));
        };
        let users = self.users_of(consumer, current);
        // With further roles, it could not be told from a user of others after the next change of the password.
        if consumer.roles().is_empty() && users.contains(&consumer.username().as_str()) {
            return Ok(Some(consumer.username()));
        }
        let is_numbered = |name: &&str| matches!(username::split(name), Some((_, Suffix::Number(_))));
        let numbered: Vec<String> = users.iter().copied().filter(is_numbered).map(str::to_owned).collect();
        // A login takes time, and the only user is never retired.
        let Some(client) = client.filter(|_| current.enabled && !(self.retire && users.len() == 1)) else {
            return Ok(numbered.into_iter().next());
        };
        let login = LoginMethod::Password(password.clone());
        for name in numbered {
            if observe::check(client, &name, &login).await? == Credential::Matches {
                current.users.entry(name.clone()).and_modify(|user| user.credential = Credential::Matches);
                return Ok(Some(name));
            }
        }
        Ok(None)
    }

    /// Whether the application has a user that logged in by its certificate.
    async fn had_certificate_user(
        &self,
        client: Option<&MemberClient>,
        consumer: &Consumer,
        current: &Current,
    ) -> Result<bool, Failure> {
        let name = &consumer.name;
        let has_role = current.users.get(name).is_some_and(|user| user.roles.contains(name));
        if !has_role || self.other_users.contains(name) {
            return Ok(false);
        }
        if consumer.state == State::Absent && !consumer.has_password() {
            return Ok(true);
        }
        // Without a user in the inventory, it may depend on one that was created by hand.
        let Some(client) = client.filter(|_| current.enabled && consumer.has_password()) else { return Ok(false) };
        Ok(observe::check(client, name, &LoginMethod::NoPassword).await? == Credential::Matches)
    }
}

/// The desired state with the actual names of the applications' users. Without a client, the cluster does not exist yet.
pub(crate) async fn resolve(
    client: Option<&MemberClient>,
    current: &mut Current,
    desired: &Desired,
) -> Result<Desired, Failure> {
    let consumers = &desired.consumers;
    let mut resolved = desired.clone();
    for consumer in &consumers.all {
        let has_user = consumer.user.is_some() && consumer.state == State::Present;
        // No file has to get another user first.
        if consumer.user.is_none() && consumer.state == State::Present && desired.purge.grants {
            retire(consumer, &consumers.users_of(consumer, current), current, &mut resolved);
        }
        // The files of those without hosts are passed on at any time.
        let skipped = if consumers.retire { has_user && consumer.hosts.is_empty() } else { !has_user };
        if skipped {
            continue;
        }
        let found = if has_user { consumers.find(client, consumer, current).await? } else { None };
        let mut old = consumers.users_of(consumer, current);
        if consumers.retire && has_user && found.is_none() {
            continue;
        }
        if consumers.retire && consumers.had_certificate_user(client, consumer, current).await? {
            old.push(&consumer.name);
        }
        old.retain(|name| Some(*name) != found.as_deref());
        if consumers.retire {
            retire(consumer, &old, current, &mut resolved);
        } else {
            let taken = current.users.keys().chain(&consumers.other_users).map(String::as_str);
            let name = found.unwrap_or_else(|| username::next(&consumer.name, &taken.collect::<Vec<_>>()));
            assign(consumer, name, &old, current, &mut resolved);
        }
    }
    Ok(resolved)
}

/// Gives the application's user its name. The users of old passwords lose the same roles, and get no new ones.
fn assign(consumer: &Consumer, name: String, old: &[&str], current: &Current, desired: &mut Desired) {
    let Some(Some(user)) = desired.users.remove(&consumer.username()) else { return };
    for (name, present) in current.users.iter().filter(|(name, _)| old.contains(&name.as_str())) {
        let roles = user.roles.as_ref().map(|roles| roles & &present.roles);
        desired.users.insert(name.clone(), Some(DesiredUser { login: LoginMethod::Keep, roles }));
    }
    desired.users.insert(name.clone(), Some(user));
    desired.consumers.usernames.insert(consumer.name.clone(), name);
}

/// Deletes old users, and the role if the application no longer has a user.
fn retire(consumer: &Consumer, old: &[&str], current: &Current, desired: &mut Desired) {
    desired.users.extend(old.iter().map(|name| ((*name).to_owned(), None)));
    let mut others = current.users.iter().filter(|(name, _)| !old.contains(&name.as_str()));
    let unused = !old.is_empty() && !others.any(|(_, user)| user.roles.contains(&consumer.name));
    let ends = consumer.state == State::Absent || consumer.user.is_none() && unused;
    if ends && !desired.consumers.other_roles.contains(&consumer.name) {
        desired.roles.insert(consumer.name.clone(), None);
    }
}

/// Warnings that name users which the inventory no longer asks for, and which are not deleted.
pub(crate) fn forgotten(after: &Current, desired: &Desired) -> Vec<String> {
    if !desired.consumers.given || desired.consumers.retire {
        return Vec::new();
    }
    let listed = BTreeSet::from_iter(desired.consumers.all.iter().map(|consumer| consumer.name.as_str()));
    let unnamed = || after.users.iter().filter(|(name, _)| !desired.users.contains_key(*name));
    let is_forgotten = |(name, user): &(&String, &User)| match username::split(name) {
        Some((consumer, Suffix::Digest)) => !listed.contains(consumer) && user.roles.iter().eq([consumer]),
        Some((consumer, Suffix::Number(_))) => !listed.contains(consumer) && user.roles.contains(consumer),
        None => false,
    };
    let names: Vec<&str> = unnamed().filter(is_forgotten).map(|(name, _)| name.as_str()).collect();
    let mut warnings = Vec::new();
    if !names.is_empty() {
        warnings.push(format!(
            "{} belong to applications that are no longer in etcd_consumers, and still work: to delete them with their roles, list these applications with state: absent",
            names.join(", ")
        ));
    }
    let userless = desired.consumers.all.iter().filter(|one| one.user.is_none() && one.state == State::Present);
    for name in userless.map(|consumer| &consumer.name) {
        if unnamed().any(|(other, user)| other == name && user.roles.contains(name)) {
            warnings.push(format!(
                "application {name} has no user in etcd_consumers, but the user {name} exists and still works: list it in etcd_users, with state: absent to delete it"
            ));
        }
    }
    warnings
}
