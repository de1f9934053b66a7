//! Users, roles and permissions are exactly those of the inventory.

use crate::bed::Bed;
use crate::inventory::{Access, Cluster, Consumer, Member};
use anyhow::{Context, Result, ensure};
use base64::prelude::{BASE64_STANDARD, Engine};
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};

/// The permissions of each role: access, key and end of the range.
type Roles = BTreeMap<String, BTreeSet<(Access, String, String)>>;
/// Users with their roles.
type Users = Vec<(String, BTreeSet<String>)>;

/// etcdctl leaves out what is empty or zero.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Answer {
    users: Vec<String>,
    roles: BTreeSet<String>,
    perm: Vec<Granted>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Granted {
    #[serde(rename = "permType")]
    kind: usize,
    key: String,
    range_end: String,
}

pub(crate) fn check(bed: &Bed, cluster: &Cluster) -> Result<()> {
    let member = cluster.first();
    let (found, expected) = (observed_roles(bed, member)?, desired_roles(member));
    ensure!(found == expected, "the roles are {found:?}, and the inventory has {expected:?}");
    let (found, expected) = (observed_users(bed, member)?, desired_users(member));
    ensure!(found == expected, "the users are {found:?}, and the inventory has {expected:?}");
    Ok(())
}

/// Without root, which may do everything.
fn observed_roles(bed: &Bed, member: &Member) -> Result<Roles> {
    let mut roles = Roles::new();
    for role in bed.query::<Answer>(member, &["role", "list"])?.roles.into_iter().filter(|role| role != "root") {
        let mut permissions = BTreeSet::new();
        for granted in bed.query::<Answer>(member, &["role", "get", &role])?.perm {
            let access = [Access::Read, Access::Write, Access::ReadWrite].get(granted.kind).context("permType")?;
            permissions.insert((*access, decoded(&granted.key)?, decoded(&granted.range_end)?));
        }
        roles.insert(role, permissions);
    }
    Ok(roles)
}

fn desired_roles(member: &Member) -> Roles {
    let mut roles = Roles::new();
    for role in &member.roles {
        let permissions = role.permissions.iter().map(|one| range(one.permission, &one.key, one.prefix));
        roles.insert(role.name.clone(), permissions.collect());
    }
    for consumer in &member.consumers {
        let Some(user) = &consumer.user else { continue };
        let read = user.read.iter().map(|key| range(Access::Read, key, true));
        let readwrite = user.readwrite.iter().map(|key| range(Access::ReadWrite, key, true));
        let compaction = is_kubernetes(consumer).then(|| range(Access::ReadWrite, "compact_rev_key", false));
        roles.insert(consumer.name.clone(), read.chain(readwrite).chain(compaction).collect());
    }
    roles
}

/// The user of an application goes by the application's name here, without the suffix for its password.
fn observed_users(bed: &Bed, member: &Member) -> Result<Users> {
    let mut users = Users::new();
    for user in bed.query::<Answer>(member, &["user", "list"])?.users {
        let stem = user.rsplit_once('-').map(|(stem, _)| stem);
        let consumer = stem.filter(|stem| member.consumers.iter().any(|consumer| consumer.name == *stem));
        users.push((consumer.unwrap_or(&user).to_owned(), bed.query::<Answer>(member, &["user", "get", &user])?.roles));
    }
    users.sort();
    Ok(users)
}

fn desired_users(member: &Member) -> Users {
    let mut users: Users = vec![("root".to_owned(), ["root".to_owned()].into())];
    for consumer in &member.consumers {
        let Some(user) = &consumer.user else { continue };
        let default = Vec::from_iter(is_kubernetes(consumer).then(|| "root".to_owned()));
        let roles = user.roles.clone().unwrap_or(default).into_iter().chain([consumer.name.clone()]);
        users.push((consumer.name.clone(), roles.collect()));
    }
    users.extend(member.users.iter().map(|user| (user.name.clone(), user.roles.iter().cloned().collect())));
    users.sort();
    users
}

fn is_kubernetes(consumer: &Consumer) -> bool {
    let format = consumer.endpoints.as_ref().and_then(|file| file.format.as_deref());
    [consumer.preset.as_deref(), format].contains(&Some("kube_apiserver"))
}

fn range(access: Access, key: &str, prefix: bool) -> (Access, String, String) {
    let mut end = if prefix { key.as_bytes().to_vec() } else { Vec::new() };
    if let Some(last) = end.last_mut() {
        *last += 1;
    }
    (access, key.to_owned(), String::from_utf8_lossy(&end).into_owned())
}

fn decoded(text: &str) -> Result<String> {
    Ok(String::from_utf8_lossy(&BASE64_STANDARD.decode(text)?).into_owned())
}
