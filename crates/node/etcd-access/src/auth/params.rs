//! The module's options, and their conversion to the desired state.

use crate::auth::model::{Consumers, Desired, DesiredUser, LoginMethod, Purge, ROOT};
use crate::auth::range::{Access, Range};
use crate::consumers::Consumer;
use etcd_cluster::connection::Connection;
use etcd_cluster::password;
use etcd_errors::Failure;
use etcd_facts::State;
use secrecy::{ExposeSecret, SecretString};
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

/// The options.
#[derive(Debug, Deserialize)]
pub struct AuthRequest {
    /// The connection to the cluster.
    #[serde(flatten)]
    pub connection: Connection,
    enabled: bool,
    root_password: Option<SecretString>,
    previous_passwords: Vec<SecretString>,
    users: Vec<User>,
    roles: Vec<Role>,
    /// Applications, each with a user and a role of its name.
    consumers: Option<Vec<Consumer>>,
    pub(crate) retire: bool,
    pub(crate) if_enabled: bool,
    numbered_users: bool,
    exact: bool,
    pub(crate) repair: bool,
    purge_users: bool,
    purge_roles: bool,
    purge_grants: bool,
    purge_permissions: bool,
    pub(crate) predicted_new: bool,
    record: Option<PathBuf>,
}

#[derive(Debug, Deserialize)]
struct User {
    name: String,
    password: Option<SecretString>,
    no_password: bool,
    roles: Option<Vec<String>>,
    state: State,
}

#[derive(Debug, Deserialize)]
struct Role {
    name: String,
    permissions: Vec<Permission>,
    state: State,
}

#[derive(Debug, Deserialize)]
struct Permission {
    permission: Access,
    key: String,
    range_end: Option<String>,
    prefix: bool,
}

impl AuthRequest {
    /// The path of the record.
    pub(crate) fn record(&self) -> Option<&Path> {
        // Up to ansible-core 2.18, a template cannot return null.
        self.record.as_deref().filter(|path| !path.as_os_str().is_empty())
    }

    /// The user that this task logs in as, if that is not root.
    pub(crate) fn admin(&self) -> Option<&str> {
        self.connection.login_user.as_deref().filter(|user| *user != ROOT)
    }

    /// The desired password of root.
    pub(crate) fn root_password(&self) -> Option<&SecretString> {
        let login = self.connection.login_password.as_ref().filter(|_| self.admin().is_none());
        self.root_password.as_ref().or(login)
    }

    /// The passwords that root may still have, the most likely first.
    pub(crate) fn previous_passwords(&self) -> Vec<SecretString> {
        let login = self.connection.login_password.iter().filter(|_| self.admin().is_none());
        let wanted = self.root_password().map(ExposeSecret::expose_secret);
        let others = login.chain(&self.previous_passwords);
        others.filter(|password| Some(password.expose_secret()) != wanted).cloned().collect()
    }

    /// The desired state that the options describe.
    ///
    /// # Errors
    ///
    /// All problems that do not depend on the cluster, with the `prefix` before `users` and `roles`.
    pub(crate) fn desired(&self, prefix: &'static str) -> Result<Desired, Vec<String>> {
        let mut problems = Vec::new();
        if self.root_password().is_some_and(|password| password.expose_secret().is_empty()) {
            problems.push("root_password is empty".to_owned());
        }
        // Only a password that is to be set is checked: an existing one may be anything that etcd has accepted.
        let root = self.root_password.as_ref().and_then(|password| password::problem(password.expose_secret()));
        problems.extend(root.map(|problem| format!("root_password {problem}")));
        let mut desired = Desired {
            enabled: self.enabled,
            root_password: self.root_password().cloned(),
            admin: self.admin().map(ToOwned::to_owned),
            users: BTreeMap::new(),
            roles: BTreeMap::new(),
            purge: Purge {
                users: self.purge_users,
                roles: self.purge_roles,
                grants: self.purge_grants || self.exact,
                permissions: self.purge_permissions || self.exact,
            },
            consumers: Consumers {
                numbered: self.numbered_users,
                retire: self.retire,
                given: self.consumers.is_some(),
                other_users: self.users.iter().map(|user| user.name.clone()).collect(),
                other_roles: self.roles.iter().map(|role| role.name.clone()).collect(),
                ..Consumers::default()
            },
            prefix,
        };
        for (index, user) in self.users.iter().enumerate().filter(|_| !self.retire) {
            let mut wanted = user.desired(&format!("{prefix}users[{index}]"), &mut problems);
            if let Some(wanted) = wanted.as_mut().filter(|_| self.exact) {
                wanted.roles.get_or_insert_default();
            }
            if desired.users.insert(user.name.clone(), wanted).is_some() {
                problems.push(format!("{prefix}users lists {} twice", user.name));
            }
        }
        for (index, role) in self.roles.iter().enumerate().filter(|_| !self.retire) {
            let wanted = role.desired(&format!("{prefix}roles[{index}]"), &mut problems);
            if desired.roles.insert(role.name.clone(), wanted).is_some() {
                problems.push(format!("{prefix}roles lists {} twice", role.name));
            }
        }
        for consumer in self.consumers.iter().flatten() {
            desired.consumers.all.push(consumer.clone());
            let Some((user, permissions)) = of_consumer(consumer).filter(|_| !self.retire) else { continue };
            let twice = desired.users.insert(consumer.username(), Some(user)).is_some();
            if desired.roles.insert(consumer.name.clone(), Some(permissions)).is_some() || twice {
                problems.push(format!("{} is a consumer, and also a user or role of its own", consumer.name));
            }
        }
        if problems.is_empty() { Ok(desired) } else { Err(problems) }
    }
}

/// The user and the permissions of an application. `None` if they should not exist.
fn of_consumer(consumer: &Consumer) -> Option<(DesiredUser, BTreeMap<Range, Access>)> {
    let user = consumer.user.as_ref().filter(|_| consumer.state == State::Present)?;
    let login = user.password.clone().map_or(LoginMethod::NoPassword, LoginMethod::Password);
    let read = user.read.iter().map(|prefix| (Range::prefix(prefix.as_bytes()), Access::Read));
    let written = user.readwrite.iter().map(|prefix| Range::prefix(prefix.as_bytes()));
    let keys = consumer.keys().iter().filter_map(|key| Range::of_option(key, None, false).ok());
    let permissions = read.chain(written.chain(keys).map(|range| (range, Access::ReadWrite)));
    let roles = Some(consumer.roles().into_iter().chain([consumer.name.clone()]).collect());
    Some((DesiredUser { login, roles }, permissions.collect()))
}

/// All problems in one failure.
pub(crate) fn invalid(problems: &[String]) -> Failure {
    Failure::invalid_option(format!("invalid options of etcd_auth: {}; nothing was changed", problems.join("; ")))
}

impl User {
    fn desired(&self, path: &str, problems: &mut Vec<String>) -> Option<DesiredUser> {
        if self.name.is_empty() {
            problems.push(format!("{path}.name is empty"));
        }
        if self.name == ROOT {
            problems.push(format!("{path} is root, which always exists: set its password with root_password"));
        }
        if self.state == State::Absent {
            return None;
        }
        let login = match (&self.password, self.no_password) {
            (Some(_), true) => {
                problems.push(format!("{path} ({}) has both password and no_password", self.name));
                LoginMethod::NoPassword
            }
            (Some(password), false) => {
                if password.expose_secret().is_empty() {
                    let next = "set one, or use no_password for a user that logs in by certificate";
                    problems.push(format!("{path} ({}) has an empty password: {next}", self.name));
                }
                if let Some(problem) = password::problem(password.expose_secret()) {
                    problems.push(format!("the password of {path} ({}) {problem}", self.name));
                }
                LoginMethod::Password(password.clone())
            }
            (None, true) => LoginMethod::NoPassword,
            (None, false) => LoginMethod::Keep,
        };
        Some(DesiredUser { login, roles: self.roles.clone().map(BTreeSet::from_iter) })
    }
}

impl Role {
    fn desired(&self, path: &str, problems: &mut Vec<String>) -> Option<BTreeMap<Range, Access>> {
        if self.name.is_empty() {
            problems.push(format!("{path}.name is empty"));
        }
        if self.name == ROOT {
            problems.push(format!("{path} is root, which always has all permissions: remove it from roles"));
        }
        if self.state == State::Absent {
            return None;
        }
        let mut permissions = BTreeMap::new();
        for (index, permission) in self.permissions.iter().enumerate() {
            let path = format!("{path}.permissions[{index}]");
            let end = permission.range_end.as_deref();
            match Range::of_option(&permission.key, end, permission.prefix) {
                Err(problem) => problems.push(format!("{path}: {problem}")),
                Ok(range) => {
                    let text = range.to_string();
                    let earlier = permissions.insert(range, permission.permission);
                    if earlier.is_some_and(|earlier| earlier != permission.permission) {
                        problems.push(format!("{path}: {text} is listed twice, with different permissions"));
                    }
                }
            }
        }
        Some(permissions)
    }
}
