//! The steps from the current state to the desired one.

use crate::auth::model::{Credential, Current, Desired, DesiredUser, LoginMethod, ROOT, Step};
use crate::auth::range::{Access, Range};
use std::collections::{BTreeMap, BTreeSet};

/// The steps from the current to the desired state, in an order that never locks root out: first additions, including
/// the user and the role root, then removals, and enabling or disabling authentication last.
///
/// # Errors
///
/// Returns all problems of the desired state on this cluster.
pub(crate) fn plan(current: &Current, desired: &Desired) -> Result<Vec<Step>, Vec<String>> {
    let problems = problems(current, desired);
    if !problems.is_empty() {
        return Err(problems);
    }
    let mut planner = Planner { desired, before: current, state: current.clone(), steps: Vec::new() };
    planner.add_roles();
    planner.keep_root();
    planner.add_users();
    planner.remove();
    planner.switch();
    Ok(planner.steps)
}

fn problems(current: &Current, desired: &Desired) -> Vec<String> {
    let mut problems = Vec::new();
    let root = current.users.get(ROOT);
    if desired.enabled && !current.enabled && desired.root_password.is_none() {
        problems.push("root_password is required to enable authentication".to_owned());
    }
    if desired.enabled && current.enabled && root.is_some_and(|root| root.credential == Credential::OtherKind) {
        let msg = "root logs in by certificate only, and etcd can change that only while authentication is disabled: \
                   omit root_password, or disable authentication first";
        problems.push(msg.to_owned());
    }
    for (name, wanted) in &desired.users {
        match wanted {
            None if desired.admin.as_ref() == Some(name) => {
                problems.push(format!("cannot delete user {name}, because the task logs in as it"));
            }
            None => {}
            Some(wanted) => {
                if matches!(wanted.login, LoginMethod::Keep) && !current.users.contains_key(name) {
                    problems.push(format!("user {name} does not exist yet: set password or no_password"));
                }
                for role in wanted.roles.iter().flatten() {
                    problems.extend(role_problem(current, desired, name, role));
                }
            }
        }
    }
    problems
}

fn role_problem(current: &Current, desired: &Desired, user: &str, role: &str) -> Option<String> {
    match desired.roles.get(role) {
        Some(Some(_)) => None,
        Some(None) => Some(format!("user {user} lists the role {role}, whose state is absent")),
        None if role == ROOT || current.roles.contains_key(role) => None,
        None => {
            Some(format!("user {user} lists the role {role}, which does not exist: add it to {}roles", desired.prefix))
        }
    }
}

struct Planner<'a> {
    desired: &'a Desired,
    before: &'a Current,
    state: Current,
    steps: Vec<Step>,
}

impl Planner<'_> {
    fn push(&mut self, step: Step) {
        self.state = std::mem::take(&mut self.state).after(&step);
        self.steps.push(step);
    }

    fn enabling(&self) -> bool {
        self.desired.enabled && !self.before.enabled
    }

    fn ensure_role(&mut self, name: &str) {
        if !self.state.roles.contains_key(name) {
            self.push(Step::AddRole(name.to_owned()));
        }
    }

    fn add_roles(&mut self) {
        for (name, permissions) in &self.desired.roles {
            let Some(permissions) = permissions else { continue };
            self.ensure_role(name);
            for (range, access) in permissions {
                self.permit(name, range, *access);
            }
        }
        let users = self.desired.users.values().flatten();
        if users.flat_map(|user| user.roles.iter().flatten()).any(|role| role == ROOT) {
            self.ensure_role(ROOT);
        }
    }

    /// etcd replaces a permission in place only when it is the first one of its key.
    fn permit(&mut self, role: &str, range: &Range, access: Access) {
        let present = &self.state.roles[role];
        let same_range: Vec<Access> =
            present.iter().filter(|(other, _)| other == range).map(|(_, access)| *access).collect();
        if same_range == [access] {
            return;
        }
        let same_key = present.iter().filter(|(other, _)| other.key == range.key).count();
        if !same_range.is_empty() && same_key > 1 {
            self.push(Step::Revoke { role: role.to_owned(), range: range.clone() });
        }
        self.push(Step::Grant { role: role.to_owned(), range: range.clone(), access });
    }

    /// Before authentication is enabled: the user and the role root. While it is enabled: root's password.
    fn keep_root(&mut self) {
        if self.enabling() {
            self.ensure_role(ROOT);
            match self.state.users.get(ROOT).map(|user| user.roles.clone()) {
                // It may have no password, which cannot be checked now. A new user has the desired one.
                Some(mut roles) => {
                    roles.insert(ROOT.to_owned());
                    self.push(Step::RecreateUser { name: ROOT.to_owned(), roles });
                }
                None => self.push(Step::AddUser(ROOT.to_owned())),
            }
            self.grant_role(ROOT, ROOT);
        } else if self.desired.enabled
            && self.state.users.get(ROOT).is_some_and(|root| root.credential == Credential::OtherPassword)
        {
            self.push(Step::SetPassword(ROOT.to_owned()));
            self.push(Step::VerifyLogin(ROOT.to_owned()));
        }
    }

    fn grant_role(&mut self, user: &str, role: &str) {
        if self.state.users.get(user).is_some_and(|user| !user.roles.contains(role)) {
            self.push(Step::GrantRole { user: user.to_owned(), role: role.to_owned() });
        }
    }

    fn add_users(&mut self) {
        for (name, wanted) in &self.desired.users {
            let Some(wanted) = wanted else { continue };
            self.ensure_login(name, wanted);
            for role in wanted.roles.iter().flatten() {
                self.grant_role(name, role);
            }
        }
    }

    fn ensure_login(&mut self, name: &str, wanted: &DesiredUser) {
        let name = name.to_owned();
        let Some(user) = self.state.users.get(&name) else {
            self.push(Step::AddUser(name));
            return;
        };
        match (user.credential, &wanted.login) {
            (_, LoginMethod::Keep) | (Credential::Matches, _) | (Credential::Unknown, LoginMethod::NoPassword) => {}
            (Credential::OtherPassword, _) => self.push(Step::SetPassword(name)),
            (Credential::OtherKind, _) => self.push(Step::RecreateUser { name, roles: user.roles.clone() }),
            // Passwords can be checked only while authentication is enabled. When it is being enabled, they are set
            // unchecked.
            (Credential::Unknown, LoginMethod::Password(_)) if self.enabling() => self.push(Step::SetPassword(name)),
            (Credential::Unknown, LoginMethod::Password(_)) => {}
        }
    }

    fn remove(&mut self) {
        let (purge, desired) = (self.desired.purge, self.desired);
        for (name, user) in self.state.users.clone() {
            let is_purged = purge.users && name != ROOT && desired.admin.as_ref() != Some(&name);
            match desired.users.get(&name) {
                Some(Some(wanted)) if purge.grants => self.revoke_roles(&name, &user.roles, wanted),
                Some(None) => self.push(Step::DeleteUser(name)),
                None if is_purged => self.push(Step::DeleteUser(name)),
                Some(Some(_)) | None => {}
            }
        }
        let needed = BTreeSet::from_iter(desired.users.values().flatten().flat_map(|user| user.roles.iter().flatten()));
        for (name, permissions) in self.state.roles.clone() {
            match desired.roles.get(&name) {
                Some(Some(wanted)) if purge.permissions => self.revoke_permissions(&name, &permissions, wanted),
                Some(None) => self.push(Step::DeleteRole(name)),
                None if purge.roles && name != ROOT && !needed.contains(&name) => self.push(Step::DeleteRole(name)),
                Some(Some(_)) | None => {}
            }
        }
    }

    fn revoke_roles(&mut self, user: &str, present: &BTreeSet<String>, wanted: &DesiredUser) {
        let Some(wanted) = &wanted.roles else { return };
        for role in present.difference(wanted) {
            self.push(Step::RevokeRole { user: user.to_owned(), role: role.clone() });
        }
    }

    fn revoke_permissions(&mut self, role: &str, present: &[(Range, Access)], wanted: &BTreeMap<Range, Access>) {
        let present = BTreeSet::from_iter(present.iter().map(|(range, _)| range));
        for range in present.into_iter().filter(|range| !wanted.contains_key(range)) {
            self.push(Step::Revoke { role: role.to_owned(), range: range.clone() });
        }
    }

    fn switch(&mut self) {
        if self.enabling() {
            self.push(Step::Enable);
            self.push(Step::VerifyLogin(ROOT.to_owned()));
            for name in self.desired.users_with_login().filter(|name| self.before.users.contains_key(*name)) {
                self.push(Step::VerifyLogin(name.clone()));
            }
        } else if self.before.enabled && !self.desired.enabled {
            self.push(Step::Disable);
        }
    }
}
