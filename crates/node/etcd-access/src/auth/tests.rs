//! Property tests of the plan, on a model of etcd's auth store.

use crate::auth::model::{Credential, Current, Desired, DesiredUser, LoginMethod, Purge, ROOT, Step, User, new_role};
use crate::auth::plan::plan;
use crate::auth::range::{Access, Range};
use etcd_facts::AuthEffects;
use proptest::prelude::*;
use secrecy::ExposeSecret;
use std::collections::{BTreeMap, BTreeSet};

const ROOT_PASSWORD: &str = "root's";

/// A model of etcd's auth store, with the rules that matter to the steps.
#[derive(Clone, Debug)]
struct Store {
    enabled: bool,
    /// Password, if any, and roles.
    users: BTreeMap<String, (Option<String>, BTreeSet<String>)>,
    roles: BTreeMap<String, Vec<(Range, Access)>>,
}

impl Store {
    fn observe(&self, desired: &Desired) -> Current {
        let users = self.users.iter().map(|(name, (password, roles))| {
            let wanted = login_method(desired, name);
            let credential = match (&wanted, password) {
                _ if !self.enabled => Credential::Unknown,
                (LoginMethod::Keep, _) => Credential::Unknown,
                (LoginMethod::Password(wanted), Some(password)) if wanted.expose_secret() == password => {
                    Credential::Matches
                }
                (LoginMethod::Password(_), Some(_)) => Credential::OtherPassword,
                (LoginMethod::NoPassword, None) => Credential::Matches,
                (LoginMethod::Password(_), None) | (LoginMethod::NoPassword, Some(_)) => Credential::OtherKind,
            };
            (name.clone(), User { roles: roles.clone(), credential })
        });
        Current { enabled: self.enabled, users: users.collect(), roles: self.roles.clone() }
    }

    /// Applies the step like the real store, or returns its error.
    fn take(&mut self, step: &Step, desired: &Desired) -> Result<(), String> {
        let refuse = |yes: bool, why: &str| if yes { Err(format!("{step}: {why}")) } else { Ok(()) };
        match step {
            Step::AddRole(role) => {
                refuse(self.roles.contains_key(role), "role exists")?;
                self.roles.insert(role.clone(), new_role(role));
            }
            Step::DeleteRole(role) => {
                refuse(self.enabled && role == ROOT, "invalid auth management")?;
                refuse(self.roles.remove(role).is_none(), "role not found")?;
                self.users.values_mut().for_each(|(_, roles)| {
                    roles.remove(role);
                });
            }
            Step::Grant { role, range, access } => {
                let permissions = self.roles.get_mut(role).ok_or("role not found")?;
                // etcd compares only with the first permission of the key.
                let first = permissions.iter().position(|(other, _)| other.key >= range.key);
                match first.filter(|index| permissions[*index].0 == *range) {
                    Some(index) => permissions[index].1 = *access,
                    None => permissions.push((range.clone(), *access)),
                }
                permissions.sort_by(|a, b| a.0.key.cmp(&b.0.key));
            }
            Step::Revoke { role, range } => {
                let permissions = self.roles.get_mut(role).ok_or("role not found")?;
                let before = permissions.len();
                permissions.retain(|(other, _)| other != range);
                refuse(permissions.len() == before, "permission not granted")?;
            }
            Step::AddUser(name) => {
                refuse(self.users.contains_key(name), "user exists")?;
                let password = match login_method(desired, name) {
                    LoginMethod::Keep => return Err(format!("{step}: no password")),
                    LoginMethod::NoPassword => None,
                    LoginMethod::Password(password) => Some(password.expose_secret().to_owned()),
                };
                self.users.insert(name.clone(), (password, BTreeSet::new()));
            }
            Step::DeleteUser(name) => {
                refuse(self.enabled && name == ROOT, "invalid auth management")?;
                refuse(self.users.remove(name).is_none(), "user not found")?;
            }
            Step::RecreateUser { name, roles } => {
                self.take(&Step::DeleteUser(name.clone()), desired)?;
                self.take(&Step::AddUser(name.clone()), desired)?;
                for role in roles {
                    self.take(&Step::GrantRole { user: name.clone(), role: role.clone() }, desired)?;
                }
            }
            Step::SetPassword(name) => {
                let LoginMethod::Password(wanted) = login_method(desired, name) else {
                    return Err(format!("{step}: no password"));
                };
                // etcd ignores this for a user without a password.
                if let Some(password) = &mut self.users.get_mut(name).ok_or("user not found")?.0 {
                    *password = wanted.expose_secret().to_owned();
                }
            }
            Step::GrantRole { user, role } => {
                refuse(!self.roles.contains_key(role), "role not found")?;
                self.users.get_mut(user).ok_or("user not found")?.1.insert(role.clone());
            }
            Step::RevokeRole { user, role } => {
                refuse(self.enabled && user == ROOT && role == ROOT, "invalid auth management")?;
                let removed = self.users.get_mut(user).ok_or("user not found")?.1.remove(role);
                refuse(!removed, "role not granted")?;
            }
            Step::Enable => {
                let ready = self.users.get(ROOT).is_some_and(|(_, roles)| roles.contains(ROOT));
                refuse(!ready, "root user does not have root role")?;
                self.enabled = true;
            }
            Step::Disable => self.enabled = false,
            Step::VerifyLogin(name) => self.verify_login(name, desired)?,
        }
        Ok(())
    }

    fn verify_login(&mut self, name: &str, desired: &Desired) -> Result<(), String> {
        if !self.enabled {
            return Err("logins cannot be verified while authentication is disabled".into());
        }
        match self.observe(desired).users[name].credential {
            Credential::Matches | Credential::Unknown => Ok(()),
            _ if name == ROOT => Err("root is locked out".into()),
            Credential::OtherPassword => self.take(&Step::SetPassword(name.into()), desired),
            Credential::OtherKind => {
                let roles = self.users[name].1.clone();
                self.take(&Step::RecreateUser { name: name.into(), roles }, desired)
            }
        }
    }

    /// Whether root can log in with one of these passwords, and has the role root.
    fn root_can_log_in(&self, known: &[&str]) -> bool {
        let root = self.users.get(ROOT);
        let knows = |password: &Option<String>| password.as_deref().is_some_and(|password| known.contains(&password));
        !self.enabled || root.is_some_and(|(password, roles)| knows(password) && roles.contains(ROOT))
    }
}

fn login_method(desired: &Desired, name: &str) -> LoginMethod {
    if name == ROOT {
        return desired.root_password.clone().map_or(LoginMethod::Keep, LoginMethod::Password);
    }
    desired.users.get(name).and_then(Option::as_ref).map_or(LoginMethod::Keep, |user| user.login.clone())
}

fn range() -> impl Strategy<Value = Range> {
    let ranges = [("a", None, false), ("a", None, true), ("a", Some("c"), false), ("b", None, false), ("", None, true)];
    proptest::sample::select(ranges.to_vec())
        .prop_map(|(key, end, prefix)| Range::of_option(key, end, prefix).expect("a valid range"))
}

fn access() -> impl Strategy<Value = Access> {
    proptest::sample::select(vec![Access::Read, Access::Write, Access::ReadWrite])
}

fn names(pool: &'static [&'static str]) -> impl Strategy<Value = BTreeSet<String>> {
    proptest::sample::subsequence(pool.to_vec(), 0..=pool.len())
        .prop_map(|names| names.into_iter().map(ToOwned::to_owned).collect())
}

const USERS: &[&str] = &["ann", "bob", "cid"];
const ROLES: &[&str] = &["r1", "r2", "r3"];

prop_compose! {
    fn store()(
        enabled in any::<bool>(),
        has_root in any::<bool>(),
        root_password in proptest::sample::select(vec![Some(ROOT_PASSWORD), Some("old"), None]),
        root_roles in names(ROLES),
        role_names in names(ROLES),
        permissions in proptest::collection::vec(proptest::collection::vec((range(), access()), 0..4), 3),
        users in proptest::collection::btree_map(
            proptest::sample::select(USERS.to_vec()), (proptest::option::of("[pq]"), names(ROLES)), 0..=3),
    ) -> Store {
        let mut roles: BTreeMap<String, Vec<(Range, Access)>> =
            role_names.iter().cloned().zip(permissions).collect();
        roles.values_mut().for_each(|permissions| permissions.sort_by(|a, b| a.0.key.cmp(&b.0.key)));
        let existing = |wanted: BTreeSet<String>| wanted.intersection(&role_names).cloned().collect::<BTreeSet<_>>();
        let mut users: BTreeMap<String, (Option<String>, BTreeSet<String>)> = users
            .into_iter()
            .map(|(name, (password, roles))| (name.to_owned(), (password, existing(roles))))
            .collect();
        if enabled || has_root {
            let mut of_root = existing(root_roles);
            if enabled {
                roles.insert(ROOT.into(), new_role(ROOT));
                of_root.insert(ROOT.into());
            }
            // Without a password, root could not log in at all in this model.
            let password = if enabled { root_password.or(Some("old")) } else { root_password };
            users.insert(ROOT.into(), (password.map(ToOwned::to_owned), of_root));
        }
        Store { enabled, users, roles }
    }
}

fn desired_user() -> impl Strategy<Value = Option<DesiredUser>> {
    let login = prop_oneof![
        Just(LoginMethod::Keep),
        Just(LoginMethod::NoPassword),
        "[pq]".prop_map(|password| LoginMethod::Password(password.into())),
    ];
    let roles = proptest::option::of(names(&["r1", "r2", "r3", "root"]));
    proptest::option::weighted(0.8, (login, roles).prop_map(|(login, roles)| DesiredUser { login, roles }))
}

prop_compose! {
    fn desired()(
        enabled in any::<bool>(),
        users in proptest::collection::btree_map(proptest::sample::select(USERS.to_vec()), desired_user(), 0..=3),
        roles in proptest::collection::btree_map(
            proptest::sample::select(ROLES.to_vec()),
            proptest::option::weighted(0.8, proptest::collection::btree_map(range(), access(), 0..4)), 0..=3),
        purge in any::<(bool, bool, bool, bool)>(),
    ) -> Desired {
        Desired {
            enabled,
            root_password: Some(ROOT_PASSWORD.to_owned().into()),
            admin: None,
            users: users.into_iter().map(|(name, wanted)| (name.to_owned(), wanted)).collect(),
            roles: roles.into_iter().map(|(name, wanted)| (name.to_owned(), wanted)).collect(),
            purge: Purge { users: purge.0, roles: purge.1, grants: purge.2, permissions: purge.3 },
            consumers: Default::default(),
            prefix: "",
        }
    }
}

/// The first difference between the store and the desired state.
fn difference(store: &Store, desired: &Desired) -> Option<String> {
    let current = store.observe(desired);
    if current.enabled != desired.enabled {
        return Some("authentication enabled or not".into());
    }
    for (name, wanted) in &desired.users {
        let (user, wanted) = match (current.users.get(name), wanted) {
            (None, None) => continue,
            (Some(user), Some(wanted)) => (user, wanted),
            _ => return Some(format!("presence of user {name}")),
        };
        let credential_matches = matches!(user.credential, Credential::Matches | Credential::Unknown);
        let roles_match = wanted.roles.as_ref().is_none_or(|wanted| {
            if desired.purge.grants { user.roles == *wanted } else { user.roles.is_superset(wanted) }
        });
        if !credential_matches || !roles_match {
            return Some(format!("user {name}: {user:?}, desired {wanted:?}"));
        }
    }
    for (name, wanted) in &desired.roles {
        let (present, wanted) = match (current.roles.get(name), wanted) {
            (None, None) => continue,
            (Some(present), Some(wanted)) => (present, wanted),
            _ => return Some(format!("presence of role {name}")),
        };
        let all = wanted.iter().all(|(range, access)| {
            present.iter().filter(|(other, _)| other == range).map(|(_, access)| access).eq([access])
        });
        let only = present.iter().all(|(range, _)| wanted.contains_key(range));
        if !all || (desired.purge.permissions && !only) {
            return Some(format!("role {name}: {present:?}, desired {wanted:?}"));
        }
    }
    let extra_users = current.users.keys().any(|name| name != ROOT && !desired.users.contains_key(name));
    (desired.purge.users && extra_users).then(|| "purged users".to_owned())
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(2000))]

    /// etcd accepts all steps, root can always log in, the result is the desired and the predicted state, and a second
    /// plan is empty.
    #[test]
    fn a_plan_reaches_the_desired_state_and_never_locks_root_out(store in store(), desired in desired()) {
        let mut store = store;
        let before = store.observe(&desired);
        let Ok(steps) = plan(&before, &desired) else { return Ok(()) };
        for step in &steps {
            if let Err(refusal) = store.take(step, &desired) {
                prop_assert!(false, "{}", refusal);
            }
            prop_assert!(store.root_can_log_in(&[ROOT_PASSWORD, "old"]), "locked out after: {step}");
        }
        prop_assert_eq!(difference(&store, &desired), None);
        let predicted = steps.iter().fold(before, Current::after);
        prop_assert_eq!(predicted.to_value(), store.observe(&desired).to_value());
        prop_assert_eq!(plan(&store.observe(&desired), &desired).unwrap(), vec![]);
        if desired.enabled {
            prop_assert!(store.root_can_log_in(&[ROOT_PASSWORD]));
        }
    }

    /// The next run completes a run that was interrupted after any step.
    #[test]
    fn an_interrupted_run_is_completed_by_the_next(store in store(), desired in desired(), cut in 0usize..12) {
        let mut store = store;
        let Ok(steps) = plan(&store.observe(&desired), &desired) else { return Ok(()) };
        for step in steps.iter().take(cut) {
            prop_assert!(store.take(step, &desired).is_ok());
        }
        let rest = plan(&store.observe(&desired), &desired);
        prop_assert!(rest.is_ok(), "{rest:?}");
        for step in rest.unwrap() {
            prop_assert!(store.take(&step, &desired).is_ok(), "{step}");
        }
        prop_assert_eq!(difference(&store, &desired), None);
    }

    /// Without purging, users, roles and permissions that are not listed are kept.
    #[test]
    fn without_purging_unlisted_objects_are_kept(store in store(), desired in desired()) {
        let desired = Desired { purge: Purge::default(), ..desired };
        let before = store.observe(&desired);
        let Ok(steps) = plan(&before, &desired) else { return Ok(()) };
        let after = steps.iter().fold(before.clone(), Current::after);
        for (name, user) in before.users.iter().filter(|(name, _)| !desired.users.contains_key(*name)) {
            prop_assert!(after.users.contains_key(name));
            let kept = user.roles.iter().filter(|role| desired.roles.get(*role).is_none_or(Option::is_some));
            prop_assert!(kept.into_iter().all(|role| after.users[name].roles.contains(role)));
        }
        for (name, permissions) in before.roles.iter().filter(|(name, _)| !desired.roles.contains_key(*name)) {
            prop_assert_eq!(&after.roles[name], permissions);
        }
    }
}

#[test]
fn all_problems_are_reported_together() {
    let user = |login, roles: &[&str]| {
        Some(DesiredUser { login, roles: Some(roles.iter().map(|role| (*role).to_owned()).collect()) })
    };
    let current = Current { enabled: false, users: BTreeMap::new(), roles: BTreeMap::new() };
    let desired = Desired {
        enabled: true,
        admin: Some("cid".into()),
        users: BTreeMap::from([
            ("ann".into(), user(LoginMethod::Keep, &["r1"])),
            ("bob".into(), user(LoginMethod::NoPassword, &["r2", "r3", "root"])),
            ("cid".into(), None),
        ]),
        roles: BTreeMap::from([("r2".into(), Some(BTreeMap::new())), ("r3".into(), None)]),
        ..Desired::default()
    };
    let problems = plan(&current, &desired).unwrap_err();
    insta::assert_snapshot!(problems.join("\n"), @r"
    root_password is required to enable authentication
    user ann does not exist yet: set password or no_password
    user ann lists the role r1, which does not exist: add it to roles
    user bob lists the role r3, whose state is absent
    cannot delete user cid, because the task logs in as it
    ");
}

#[test]
fn root_is_created_before_authentication_is_enabled() {
    let current = Current { enabled: false, users: BTreeMap::new(), roles: BTreeMap::new() };
    let desired = Desired {
        enabled: true,
        root_password: Some(ROOT_PASSWORD.to_owned().into()),
        users: BTreeMap::from([(
            "ann".into(),
            Some(DesiredUser {
                login: LoginMethod::Password("p".to_owned().into()),
                roles: Some(["r1".to_owned()].into()),
            }),
        )]),
        roles: BTreeMap::from([("r1".into(), Some(BTreeMap::from([(Range::prefix(b"/a/"), Access::ReadWrite)])))]),
        ..Desired::default()
    };
    let steps: Vec<String> = plan(&current, &desired).unwrap().iter().map(Step::to_string).collect();
    insta::assert_snapshot!(steps.join("\n"), @r"
    add role r1
    grant readwrite on /a/* to role r1
    add role root
    add user root
    grant role root to user root
    add user ann
    grant role r1 to user ann
    enable authentication
    check the login of root
    ");
}

#[test]
fn steps_report_their_effects() {
    let recreate = Step::RecreateUser { name: "app".into(), roles: [].into() };
    for step in [Step::AddUser("app".into()), Step::SetPassword("root".into()), recreate] {
        assert_eq!(Step::effects(&[step]), AuthEffects { enables: false, sets_password: true });
    }
    assert_eq!(
        Step::effects(&[Step::AddRole("app".into()), Step::Enable]),
        AuthEffects { enables: true, sets_password: false }
    );
}
