//! The types of the current state, the desired state and the steps between them.

use crate::auth::range::{Access, Range};
use crate::consumers::Consumer;
use etcd_facts::AuthEffects;
use secrecy::SecretString;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// The name of the user, and of the role, that has all permissions.
pub(crate) const ROOT: &str = "root";

/// How a user's credential compares with the desired one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Credential {
    /// Not checked, or not known because authentication is disabled.
    Unknown,
    /// It is the desired one.
    Matches,
    /// The user has a different password.
    OtherPassword,
    /// The user has a password and should have none, or the reverse. etcd sets that only when a user is created.
    OtherKind,
}

/// A user.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct User {
    pub(crate) roles: BTreeSet<String>,
    pub(crate) credential: Credential,
}

/// The current state of a cluster's authentication.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Current {
    pub(crate) enabled: bool,
    pub(crate) users: BTreeMap<String, User>,
    /// Permissions in etcd's order; it may hold several for one range.
    pub(crate) roles: BTreeMap<String, Vec<(Range, Access)>>,
}

/// How a user should log in.
#[derive(Clone, Debug)]
pub(crate) enum LoginMethod {
    /// As it does now. A user cannot be created with this.
    Keep,
    /// With this password.
    Password(SecretString),
    /// With a certificate only, by its common name.
    NoPassword,
}

/// The desired state of a user.
#[derive(Clone, Debug)]
pub(crate) struct DesiredUser {
    pub(crate) login: LoginMethod,
    /// The desired roles; none if the option is not set.
    pub(crate) roles: Option<BTreeSet<String>>,
}

/// The desired state of a cluster's authentication.
#[derive(Clone, Debug, Default)]
pub(crate) struct Desired {
    /// What messages put before the names of options, if the values come from variables.
    pub(crate) prefix: &'static str,
    pub(crate) enabled: bool,
    pub(crate) root_password: Option<SecretString>,
    /// The user that this task logs in as, if that is not root.
    pub(crate) admin: Option<String>,
    /// Users by name; none for a user to delete.
    pub(crate) users: BTreeMap<String, Option<DesiredUser>>,
    /// Permissions by role; none for a role to delete.
    pub(crate) roles: BTreeMap<String, Option<BTreeMap<Range, Access>>>,
    pub(crate) purge: Purge,
    pub(crate) consumers: Consumers,
}

impl Desired {
    /// The users that should log in with a certain password, or without one.
    pub(crate) fn users_with_login(&self) -> impl Iterator<Item = &String> {
        let has_login = |user: &DesiredUser| !matches!(user.login, LoginMethod::Keep);
        self.users.iter().filter(move |(_, user)| user.as_ref().is_some_and(has_login)).map(|(name, _)| name)
    }

    /// How the user should log in.
    pub(crate) fn login_method(&self, name: &str) -> LoginMethod {
        if name == ROOT {
            return self.root_password.clone().map_or(LoginMethod::Keep, LoginMethod::Password);
        }
        self.users.get(name).and_then(Option::as_ref).map_or(LoginMethod::Keep, |user| user.login.clone())
    }

    /// A state as shown in results, with the user of each application.
    pub(crate) fn describe(&self, state: &Current) -> Value {
        let mut auth = state.to_value();
        if !self.consumers.usernames.is_empty() {
            auth["consumers"] = json!(self.consumers.usernames);
        }
        auth
    }
}

/// Whether to remove what the options do not list.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Purge {
    pub(crate) users: bool,
    pub(crate) roles: bool,
    pub(crate) grants: bool,
    pub(crate) permissions: bool,
}

/// One change. It holds no password; `apply` takes that from the desired state.
#[derive(Clone, Debug, PartialEq, Eq, derive_more::Display)]
pub(crate) enum Step {
    #[display("add role {_0}")]
    AddRole(String),
    #[display("delete role {_0}")]
    DeleteRole(String),
    #[display("grant {access} on {range} to role {role}")]
    Grant { role: String, range: Range, access: Access },
    #[display("revoke {range} from role {role}")]
    Revoke { role: String, range: Range },
    #[display("add user {_0}")]
    AddUser(String),
    #[display("delete user {_0}")]
    DeleteUser(String),
    /// Deletes the user and adds it again, with these roles.
    #[display("recreate user {name}")]
    RecreateUser { name: String, roles: BTreeSet<String> },
    #[display("set the password of {_0}")]
    SetPassword(String),
    #[display("grant role {role} to user {user}")]
    GrantRole { user: String, role: String },
    #[display("revoke role {role} from user {user}")]
    RevokeRole { user: String, role: String },
    #[display("enable authentication")]
    Enable,
    #[display("disable authentication")]
    Disable,
    /// Verifies that the user can log in as desired, and corrects its credential if not.
    #[display("check the login of {_0}")]
    VerifyLogin(String),
}

impl Step {
    /// The descriptions of those steps that are changes.
    pub(crate) fn actions(steps: &[Self]) -> Vec<String> {
        steps.iter().filter(|step| !matches!(step, Self::VerifyLogin(_))).map(Self::to_string).collect()
    }

    pub(crate) fn effects(steps: &[Self]) -> AuthEffects {
        let sets_password = steps.iter().any(|step| step.credential_of().is_some());
        AuthEffects { enables: steps.contains(&Self::Enable), sets_password }
    }

    /// The user whose credential the step sets.
    pub(crate) fn credential_of(&self) -> Option<&str> {
        match self {
            Self::AddUser(name) | Self::RecreateUser { name, .. } | Self::SetPassword(name) => Some(name),
            _ => None,
        }
    }

    /// By how much the step raises etcd's auth revision.
    pub(crate) fn revisions(&self) -> u64 {
        match self {
            Self::Enable | Self::VerifyLogin(_) => 0,
            Self::RecreateUser { roles, .. } => 2 + roles.len() as u64,
            _ => 1,
        }
    }
}

impl Current {
    /// The state after the step.
    pub(crate) fn after(mut self, step: &Step) -> Self {
        let user = |roles: BTreeSet<String>| User { roles, credential: Credential::Matches };
        match step {
            Step::AddRole(role) => {
                self.roles.insert(role.clone(), new_role(role));
            }
            Step::DeleteRole(role) => {
                self.roles.remove(role);
                self.users.values_mut().for_each(|user| user.roles.retain(|own| own != role));
            }
            Step::Grant { role, range, access } => grant(self.roles.entry(role.clone()).or_default(), range, *access),
            Step::Revoke { role, range } => {
                self.roles.entry(role.clone()).or_default().retain(|(other, _)| other != range);
            }
            Step::AddUser(name) => {
                self.users.insert(name.clone(), user(BTreeSet::new()));
            }
            Step::DeleteUser(name) => {
                self.users.remove(name);
            }
            Step::RecreateUser { name, roles } => {
                self.users.insert(name.clone(), user(roles.clone()));
            }
            Step::SetPassword(name) | Step::VerifyLogin(name) => {
                self.users.entry(name.clone()).and_modify(|user| user.credential = Credential::Matches);
            }
            Step::GrantRole { user, role } => {
                self.users.entry(user.clone()).and_modify(|user| {
                    user.roles.insert(role.clone());
                });
            }
            Step::RevokeRole { user, role } => {
                self.users.entry(user.clone()).and_modify(|user| user.roles.retain(|own| own != role));
            }
            Step::Enable => self.enabled = true,
            Step::Disable => self.enabled = false,
        }
        self
    }

    /// The state as shown in results and diffs.
    pub(crate) fn to_value(&self) -> Value {
        let users = self.users.iter().map(|(name, user)| json!({ "name": name, "roles": user.roles }));
        let roles = self.roles.iter().map(|(name, permissions)| {
            let sorted = BTreeSet::from_iter(permissions);
            let permissions: Vec<Value> = sorted.into_iter().map(|(range, access)| range.to_value(*access)).collect();
            json!({ "name": name, "permissions": permissions })
        });
        json!({ "enabled": self.enabled, "users": users.collect::<Vec<_>>(), "roles": roles.collect::<Vec<_>>() })
    }
}

/// The permissions of a new role.
pub(crate) fn new_role(name: &str) -> Vec<(Range, Access)> {
    // etcd stores no permissions for the role root, and allows it everything.
    if name == ROOT { vec![(Range::prefix(b""), Access::ReadWrite)] } else { Vec::new() }
}

/// Grants like etcd's auth store, which compares only with the first permission of the key. A role can therefore get a
/// second permission for the same range.
fn grant(permissions: &mut Vec<(Range, Access)>, range: &Range, access: Access) {
    let first = permissions.iter().position(|(other, _)| other.key >= range.key);
    match first.map(|index| &mut permissions[index]) {
        Some((other, present)) if other == range => *present = access,
        _ => permissions.push((range.clone(), access)),
    }
    permissions.sort_by(|(a, _), (b, _)| a.key.cmp(&b.key));
}

/// The applications in the options.
#[derive(Clone, Debug, Default)]
pub(crate) struct Consumers {
    pub(crate) all: Vec<Consumer>,
    /// Whether the options have a list of them, which may be empty.
    pub(crate) given: bool,
    /// Whether the users of new passwords get numbers.
    pub(crate) numbered: bool,
    /// Whether the task only deletes what they no longer need.
    pub(crate) retire: bool,
    /// The users and the roles that the options list themselves, which belong to no application.
    pub(crate) other_users: BTreeSet<String>,
    pub(crate) other_roles: BTreeSet<String>,
    /// The user with the current password of each application, once it is known.
    pub(crate) usernames: BTreeMap<String, String>,
}
