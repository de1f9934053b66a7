//! Keeps the files of an application that uses a cluster up to date, and lets it read
//! them again.
//!
//! Whether the application has read a file follows from the time of its start, and of the last reload that this module
//! has done. So a run that is interrupted between the two is finished by the next one.

/// A consumer in the inventory.
mod consumer;
/// The control plane of Kubernetes.
pub mod control_plane;
/// Finds the user with a password.
mod discovery;
/// The file with the endpoints, compared with that on the host.
mod file;
/// The formats of that file.
mod format;
/// Since when the file has had each endpoint.
mod history;
/// Keys in YAML files of others.
mod keys;
/// Whether a file has settings of others.
mod ownership;
/// What Patroni reads, and when.
mod patroni;
/// Closes a file that gets a password.
mod privacy;
/// Requests to the application.
mod probe;
/// Templates of endpoint files.
mod template;
/// The application's unit.
mod unit;
/// The names of its users.
pub mod username;

pub use consumer::{Consumer, ConsumerUser};
use etcd_errors::{Failure, Fault, refused};
pub use etcd_facts::State;
use etcd_facts::clock::read_compact;
use etcd_facts::desired::CertificateSettings;
use etcd_facts::{Context, Outcome};
use etcd_os::files;
use etcd_pki::Comparison;
use file::Change;
use format::Values;

use secrecy::SecretString;
use serde::{Deserialize, Serialize};
use std::path::PathBuf;
use std::time::{Duration, SystemTime};
use unit::{Application, FileChanges};

/// The options.
#[derive(Debug, Deserialize)]
pub struct ConsumerRequest {
    /// The application.
    pub consumer: Consumer,
    /// The client URLs of the members.
    endpoints: Vec<String>,
    /// The user with its password. Empty if the cluster was not asked.
    username: Option<String>,
    /// Whether its files get the user and the password.
    login: bool,
    /// The client URLs that remain when others go away.
    remaining: Option<Vec<String>>,
    /// Whether members are about to restart one by one.
    restarts: bool,
    /// Its desired certificate, to find out whether a new one is needed.
    certificate: Option<CertificateSettings>,
    /// When the cluster was restored. Empty if it was not.
    restored_at: String,
    /// The newest release of the members. Empty if it is unknown.
    etcd_version: String,
    /// In seconds.
    timeout: u64,
    /// The directory for the times of the last reloads.
    state_dir: PathBuf,
}

/// What an application needs, and what was done for it.
#[derive(Debug, Default, Serialize)]
pub struct ConsumerReport {
    /// Whether it needs a new certificate.
    certify: bool,
    /// Whether it runs with an older file, and was not told to read it.
    outdated: bool,
    actions: Vec<String>,
    /// This and the application are `None` if the task only waits, or removes the files.
    certificate_days: Option<i64>,
    /// The name and the version of the running application.
    application: Option<serde_json::Value>,
}

/// Does what the parameters ask for or, in check mode, predicts it.
pub fn run(mut params: ConsumerRequest, context: &Context) -> Result<Outcome<ConsumerReport>, Failure> {
    let problems = params.consumer.problems();
    if !problems.is_empty() {
        let msg = format!("consumer {}: {}", params.consumer.name, problems.join("; "));
        return Err(Failure::invalid_option(msg));
    }
    params.consumer.user.take_if(|_| !params.login);
    match params.consumer.state {
        _ if params.remaining.is_some() || params.restarts => params.wait(context),
        State::Absent => params.remove(context),
        State::Present => params.refresh(context),
    }
}

impl ConsumerRequest {
    fn username(&self) -> Result<String, Failure> {
        let name = &self.consumer.name;
        let text = self.consumer.endpoints_file().and_then(|path| std::fs::read_to_string(path).ok());
        let text = text.unwrap_or_default();
        let (present, derived) = (username::find(name, &text), self.consumer.username());
        Ok(match self.username.as_deref() {
            Some("") if text.contains(&derived) => derived,
            Some("") => present.map_or_else(|| username::next(name, &[]), str::to_owned),
            Some(given) => given.to_owned(),
            None => match self.password_in_file()? {
                Some(password) => discovery::user_with(password, &self.consumer, &text, &self.endpoints)?,
                None => present.map_or(derived, str::to_owned),
            },
        })
    }

    /// The password, if the application's file gets it.
    fn password_in_file(&self) -> Result<Option<&SecretString>, Failure> {
        let values = Values::of(&self.consumer, &self.endpoints, self.consumer.name.clone());
        let is_shown = self.consumer.endpoints.as_ref().map_or(Ok(false), |file| values.show_password(file))?;
        Ok(self.consumer.password().filter(|_| is_shown))
    }

    /// Waits until the application knows an endpoint that goes on serving.
    fn wait(&self, context: &Context) -> Result<Outcome<ConsumerReport>, Failure> {
        let application = || Application::observe(&self.consumer, &self.state_dir);
        let time = match (self.consumer.state, &self.remaining) {
            (State::Present, Some(remaining)) => application()?.time_to_learn(remaining)?,
            (State::Present, None) => application()?.time_to_learn_second(),
            (State::Absent, _) => Duration::ZERO,
        };
        if !context.check_mode {
            std::thread::sleep(time);
        }
        let action =
            (!time.is_zero()).then(|| format!("wait {} s until Patroni knows a remaining member", time.as_secs()));
        Ok(Outcome::of(false, ConsumerReport { actions: Vec::from_iter(action), ..ConsumerReport::default() }))
    }

    fn refresh(self, context: &Context) -> Result<Outcome<ConsumerReport>, Failure> {
        let consumer = &self.consumer;
        let application = Application::observe(consumer, &self.state_dir)?;
        let file = consumer.endpoints.as_ref();
        let username = self.username()?;
        let values = Values::of(consumer, &self.endpoints, username.clone());
        let change = file.map_or(Ok(None), |file| Change::of(file, &values, &consumer.owner(), &application))?;
        let Comparison { is_due: certify, warnings } = self.compare_certificate()?;

        let reaction = application.due(change.is_some(), certify, read_compact(&self.restored_at));
        let mut actions: Vec<String> = certify.then(|| "issue a certificate".to_owned()).into_iter().collect();
        actions.extend(change.as_ref().map(|change| format!("write {}", change.path.display())));
        actions.extend(application.describe(reaction));
        let outdated = application.is_outdated(change.is_some(), reaction);
        let (certificate_days, release) = (certificate_days(consumer), application.release());
        let report = ConsumerReport { certify, outdated, actions, certificate_days, application: release };
        let mut outcome = Outcome { warnings, ..Outcome::of(!report.actions.is_empty(), report) };
        if consumer.is_patroni() && patroni::moves_to_tls(consumer, &self.endpoints) {
            outcome.warn(format!("Patroni of {} goes on with http, because {}", consumer.name, patroni::RESTART));
        }
        if consumer.is_patroni() && change.is_some() {
            let checked = patroni::login::check(consumer, self.etcd_version.parse().ok());
            outcome.warnings.extend(checked.map_err(|problem| refused!(ConsumerTooOld; "{problem}"))?);
        }
        let secret = consumer.has_password() || file.is_some_and(ownership::is_shared);
        outcome.diff.extend(change.as_ref().map(|change| change.diff(secret)));
        if context.check_mode {
            return Ok(outcome);
        }
        let adds = |word: &str| change.as_ref().is_some_and(|change| change.adds(word));
        let is_new = |url: &String| adds(etcd_http::address::without_scheme(url));
        let news = FileChanges {
            user: adds(&username),
            any_endpoint: self.endpoints.iter().any(is_new),
            all_endpoints: self.endpoints.iter().all(is_new),
        };
        if let Some(change) = &change {
            if consumer.is_patroni() && !consumer.hosts.is_empty() {
                history::write(consumer, &unit::stamp(&self.state_dir, &consumer.name), &self.endpoints)?;
            }
            change.write()?;
        }
        if application.react(reaction, news, self.timeout)? != reaction {
            outcome
                .warn(format!("Patroni of {} was restarted, because it no longer reached the cluster", consumer.name));
        }
        Ok(outcome)
    }

    fn compare_certificate(&self) -> Result<Comparison, Failure> {
        let Some(desired) = &self.certificate else { return Ok(Comparison::default()) };
        let files = self.consumer.certificate_files();
        match files.and_then(|files| ownership::foreign_authority(&files, &desired.ca_certificate)) {
            Some(problem) => Err(refused!(ForeignCa; "{problem}")),
            None => etcd_pki::preview(&desired.clone().into()),
        }
    }

    /// Deletes the files. One that others have added keys to stays, and so does a certificate of others.
    fn remove(self, context: &Context) -> Result<Outcome<ConsumerReport>, Failure> {
        let (mut paths, mut warnings) = (Vec::new(), Vec::new());
        if let Some([trusted, certificate, key]) = self.consumer.certificate_files() {
            if etcd_pki::are_own_client_files(&certificate, &key, self.consumer.common_name()) {
                // In this order, what an interrupted run leaves is still known to be ours.
                paths.extend([trusted, certificate, key]);
            } else {
                let stays = |path: &PathBuf| format!("{} stays, because quorum.etcd has not issued it", path.display());
                warnings.extend([trusted, certificate, key].iter().filter(|path| path.exists()).map(stays));
            }
        }
        if let Some(file) = &self.consumer.endpoints {
            if ownership::is_shared(file) {
                warnings.push(format!("{} stays, because it has other settings too", file.path.display()));
            } else {
                paths.extend([file.path.clone(), ownership::marker(&file.path)]);
            }
        }
        let stamp = unit::stamp(&self.state_dir, &self.consumer.name);
        paths.extend([unit::pending(&stamp), history::path(&stamp), stamp]);
        paths.retain(|path| path.symlink_metadata().is_ok());
        let actions: Vec<String> = paths.iter().map(|path| format!("delete {}", path.display())).collect();
        if !context.check_mode {
            for path in &paths {
                files::remove(path).map_err(|error| Failure::io(format!("delete {}", path.display()), error))?;
            }
        }
        let outcome = Outcome::of(!actions.is_empty(), ConsumerReport { actions, ..ConsumerReport::default() });
        Ok(Outcome { warnings, ..outcome })
    }
}

/// The days until the application's certificate expires; none if it has none that can be read.
fn certificate_days(consumer: &Consumer) -> Option<i64> {
    let [trusted, certificate, _] = consumer.certificate_files()?;
    Some(etcd_pki::ca::installed(&certificate, &trusted)?.known()?.certificate.remaining_days)
}

/// The time of the last change of a file; none if it does not exist.
fn changed_at(path: &std::path::Path) -> Option<SystemTime> {
    std::fs::metadata(path).and_then(|metadata| metadata.modified()).ok()
}

/// A failure whose cause is on the host.
fn failure(msg: String) -> Failure {
    Failure::new(Fault::Io, msg)
}
