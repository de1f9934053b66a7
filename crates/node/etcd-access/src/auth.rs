//! A cluster's authentication, users, roles and permissions as desired state.
//!
//! [`plan`](plan::plan) is pure: from the current and the desired state, it returns the steps, or all problems of the
//! options.

/// Applies the steps of a plan.
#[doc(hidden)] // Public for tests/live.
pub mod apply;
/// The users of applications.
mod consumers;
/// The types of the current and the desired state, and the steps between them.
mod model;
/// Reads a cluster's users, roles and permissions.
mod observe;
/// The options, converted to the desired state.
mod params;
/// Plans the steps from the current state to the desired one.
mod plan;
/// Ranges of keys, and access to them.
mod range;
/// The record that saves the next run from checking each user.
mod record;
/// Repairs passwords that differ between the members.
mod repair;
#[cfg(test)]
mod tests;

pub use params::AuthRequest;

use crate::auth::model::{Credential, Current, Desired, Step};
use crate::auth::record::AuthRevision;
use etcd_cluster::block_on;
use etcd_cluster::client::{AuthState, MemberClient};
use etcd_cluster::connection::Session;
use etcd_errors::Failure;
use etcd_facts::{AuthEffects, Context, Diff, Outcome, Preview};
use serde::Serialize;
use std::path::Path;

/// The users and roles after a run, and the steps that led there.
#[derive(Debug, Serialize)]
pub struct AuthReport {
    /// The state in the format of the record, from which it may come unread.
    auth: serde_json::Value,
    actions: Vec<String>,
}

/// Does what the parameters ask for or, in check mode, predicts it.
pub fn run(params: AuthRequest, context: &Context) -> Result<Outcome<AuthReport>, Failure> {
    let desired = params.desired("").map_err(|problems| params::invalid(&problems))?;
    if context.check_mode && params.predicted_new {
        let mut empty = Current::default();
        let desired = block_on(consumers::resolve(None, &mut empty, &desired))?;
        return Ok(predict(&empty, &desired, &steps(&empty, &desired)?));
    }
    block_on(converge(&params, &desired, context))
}

/// Why users and roles would be refused.
#[derive(Debug, Default)]
pub struct AccountProblems {
    /// On any cluster.
    pub always: Vec<String>,
    /// On a new one, which has no other users and roles.
    pub when_new: Vec<String>,
}

/// Checks the users, roles and consumers without a cluster, so that a run can refuse them before it starts members. The
/// messages name `users` and `roles` after the `prefix`.
#[must_use]
pub fn check(params: &AuthRequest, prefix: &'static str) -> AccountProblems {
    let desired = params.desired(prefix);
    let when_new = desired.as_ref().ok().and_then(|desired| plan::plan(&Current::default(), desired).err());
    AccountProblems { always: desired.err().unwrap_or_default(), when_new: when_new.unwrap_or_default() }
}

/// The changes that the module would make to this cluster. `None` if it would fail, or the record of the last run is
/// missing, which only the module itself writes.
#[must_use]
pub fn changes(params: &AuthRequest, cluster_id: Option<u64>) -> Option<(Preview, AuthEffects)> {
    let desired = params.desired("").ok()?;
    let found = block_on(async {
        if is_recorded(params, &desired, cluster_id).await? {
            return Ok(Some((Preview::default(), AuthEffects::default())));
        }
        let login = Login::new(params, &desired).await?;
        if login.recorded(&desired).is_some() {
            return Ok(Some((Preview::default(), AuthEffects::default())));
        }
        let mut before = observe::observe(&login.client, login.root, &desired).await?;
        let desired = consumers::resolve(Some(&login.client), &mut before, &desired).await?;
        let steps = steps(&before, &desired)?;
        let changes = Step::actions(&steps);
        let unrecorded = changes.is_empty() && login.start.is_some();
        let preview = Preview { changes, warnings: unchecked(&before, &desired).into_iter().collect() };
        Ok((!unrecorded).then(|| (preview, Step::effects(&steps))))
    });
    found.ok()?
}

/// Whether nothing has changed since the last run. This needs no login, which takes etcd longer than all else.
async fn is_recorded(params: &AuthRequest, desired: &Desired, cluster_id: Option<u64>) -> Result<bool, Failure> {
    let Some((path, cluster_id)) = params.record().zip(cluster_id).filter(|(path, _)| path.exists()) else {
        return Ok(false);
    };
    let client = observe::find(&Session::new(&params.connection)?).await?;
    // Enabling authentication does not raise the revision.
    if !desired.enabled || client.auth_state().await? != AuthState::On {
        return Ok(false);
    }
    // The names of these metrics may change.
    let Ok(revision) = client.auth_revision().await else { return Ok(false) };
    Ok(record::read(path, AuthRevision { cluster_id, revision }, desired).is_some())
}

/// A connection with a login, and what it says of the last run.
struct Login<'a> {
    session: Session,
    client: MemberClient,
    /// Whether root's password is the desired one.
    root: Option<Credential>,
    record: Option<&'a Path>,
    /// The auth revision, if there is to be a record of it.
    start: Option<AuthRevision>,
}

impl<'a> Login<'a> {
    async fn new(params: &'a AuthRequest, desired: &Desired) -> Result<Self, Failure> {
        let session = Session::new(&params.connection)?;
        let mut client = observe::find(&session).await?;
        let root = observe::authenticate(&mut client, params).await?;
        let record = params.record().filter(|_| desired.enabled);
        let start = if record.is_some() { record::auth_revision(&client).await? } else { None };
        Ok(Self { session, client, root, record, start })
    }

    /// The state that the last run found, if it was the desired one and nothing has changed since.
    fn recorded(&self, desired: &Desired) -> Option<serde_json::Value> {
        let (path, revision) = self.record.zip(self.start)?;
        matches!(self.root, Some(Credential::Matches)).then(|| record::read(path, revision, desired)).flatten()
    }
}

async fn converge(params: &AuthRequest, desired: &Desired, context: &Context) -> Result<Outcome<AuthReport>, Failure> {
    let login = Login::new(params, desired).await?;
    if params.repair && login.root.is_some() {
        let auth = observe::read(&login.client, true).await?.to_value();
        let actions = repair::repair(&login.session, &login.client, params, desired, context.check_mode).await?;
        return Ok(Outcome::of(!actions.is_empty(), AuthReport { auth, actions }));
    }
    if let Some(auth) = login.recorded(desired) {
        return Ok(unchanged(auth));
    }
    let Login { session, mut client, root, record, start } = login;
    let mut before = observe::observe(&client, root, desired).await?;
    // The record is compared before the names of the applications' users are known.
    let (options, desired) = (desired, &consumers::resolve(Some(&client), &mut before, desired).await?);
    if (params.retire || params.if_enabled) && !before.enabled {
        return Ok(unchanged(before.to_value()));
    }
    let steps = steps(&before, desired)?;
    apply::guard(&session, &client, desired, &steps).await?;
    if context.check_mode {
        return Ok(predict(&before, desired, &steps));
    }
    if Step::actions(&steps).is_empty() {
        let mut outcome = predict(&before, desired, &steps);
        // A concurrent change raises the revision above this one, so the record would not match.
        if let (Some(path), Some(revision)) = (record, start) {
            outcome.warnings.extend(record::write(path, revision, options, &desired.describe(&before)));
        }
        return Ok(outcome);
    }
    apply::apply(&mut client, desired, &steps, session.deadline()).await?;
    let after = observe::read(&client, desired.enabled).await?;
    let mut outcome = outcome(&before, &after, desired, &steps);
    if let (Some(path), Some(start)) = (record, start) {
        // Not after a concurrent change, which the record would hide. If etcd does not answer, the next run checks all
        // users again.
        let changes: u64 = steps.iter().map(Step::revisions).sum();
        let expected = AuthRevision { revision: start.revision + changes, ..start };
        if record::auth_revision(&client).await.ok().flatten() == Some(expected) {
            outcome.warnings.extend(record::write(path, expected, options, &desired.describe(&after)));
        }
    }
    Ok(outcome)
}

/// The outcome if the last run found the desired state, and nothing has changed since.
fn unchanged(auth: serde_json::Value) -> Outcome<AuthReport> {
    let text = yaml(&auth);
    let mut outcome = Outcome::of(false, AuthReport { auth, actions: Vec::new() });
    outcome.diff.push(Diff::of("authentication", text.clone(), text));
    outcome
}

fn steps(before: &Current, desired: &Desired) -> Result<Vec<Step>, Failure> {
    plan::plan(before, desired).map_err(|problems| params::invalid(&problems))
}

/// The predicted outcome of a run.
fn predict(before: &Current, desired: &Desired, steps: &[Step]) -> Outcome<AuthReport> {
    outcome(before, &steps.iter().fold(before.clone(), Current::after), desired, steps)
}

fn outcome(before: &Current, after: &Current, desired: &Desired, steps: &[Step]) -> Outcome<AuthReport> {
    let actions = Step::actions(steps);
    let mut outcome = Outcome::of(!actions.is_empty(), AuthReport { auth: desired.describe(after), actions });
    outcome.diff.push(Diff::of("authentication", yaml(&before.to_value()), yaml(&after.to_value())));
    outcome.warnings.extend(unchecked(before, desired));
    outcome.warnings.extend(consumers::forgotten(after, desired));
    outcome
}

/// A warning that names existing users whose passwords cannot be checked, because authentication is disabled.
fn unchecked(before: &Current, desired: &Desired) -> Option<String> {
    if before.enabled || desired.enabled {
        return None;
    }
    let unknown = |name: &String| before.users.get(name).is_some_and(|user| user.credential == Credential::Unknown);
    let names: Vec<&str> = desired.users_with_login().filter(|name| unknown(name)).map(String::as_str).collect();
    let msg =
        "etcd can check passwords only while authentication is enabled; the logins of these users were not changed";
    (!names.is_empty()).then(|| format!("{msg}: {}", names.join(", ")))
}

fn yaml(auth: &serde_json::Value) -> String {
    serde_saphyr::to_string(auth).unwrap_or_else(|error| format!("# {error}\n"))
}
