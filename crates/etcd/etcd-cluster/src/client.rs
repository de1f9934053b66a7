//! A client for one member, which logs in when that is required. The calls themselves are those of etcd-client.

/// Users and roles.
mod access;
/// Connecting to a member.
mod connecting;
/// Who answers at an endpoint.
mod identity;
/// Separate listeners for HTTP.
mod listeners;
/// The addresses at which this host listens.
mod local;
/// Requests over HTTP.
mod pages;
/// TCP and TLS.
mod transport;
/// A watch of all keys.
pub mod watch;

pub use crate::channel::AuthStatus;
pub use etcd_facts::AuthState;

use crate::channel::{self, Token, TokenCell};
use crate::connection::{Login, Session, has_tls, normalise};
use crate::errors::{etcd_failure, is_refused, is_refused_by_learner, is_wrong_login, status_of, wants_login};
use etcd_client::{Channel, Client, ConnectOptions, Error, GetOptions, MemberListResponse, StatusResponse};
use etcd_errors::{ErrorKind, Failure, Fault, Setting, refused};
use secrecy::{ExposeSecret, SecretString};
use std::sync::Arc;
use tokio::time::Instant;
use tonic::Status;

/// How often the command line connects to an endpoint that fails at once.
const BALANCER_ATTEMPTS: usize = 4;

/// The result of checking a password.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PasswordCheck {
    /// The password is correct.
    Right,
    /// The password is wrong, or there is no such user.
    Wrong,
    /// The user has no password, and can only authenticate with a client certificate.
    NoPassword,
}

/// A connection to one member. It logs in only when the member requires that, and at most once for all members of a
/// session: checking the bcrypt hash takes a member about 0.1 s, and a token is valid for the whole cluster.
#[derive(Clone)]
pub struct MemberClient {
    endpoint: String,
    /// The channel for calls that etcd-client lacks.
    channel: Channel,
    etcd: Client,
    login: Option<Arc<Login>>,
    /// The token that this client sends.
    token: TokenCell,
    /// The newest token of all clients in the session.
    session_token: TokenCell,
    deadline: Instant,
}

impl Session {
    /// Connects to the member at this URL.
    ///
    /// # Errors
    ///
    /// Fails with kind `unreachable`, `tls` or `timeout`. The message contains the endpoint and the cause.
    pub async fn connect(&self, endpoint: &str) -> Result<MemberClient, Failure> {
        let endpoint = normalise(endpoint)?;
        if self.only_endpoints && !self.endpoints().contains(&endpoint) {
            return Err(refused!(MemberNotReady; "{endpoint} is not among the endpoints, and was not asked"));
        }
        // A load balancer closes the connections that it passes to a member that is down. The next one may reach another.
        let mut attempts = if self.only_endpoints { BALANCER_ATTEMPTS } else { 1 };
        let quickly = Instant::now() + self.dial_timeout() / 4;
        loop {
            attempts -= 1;
            // Boxed, so that the future does not take up stack space in all callers.
            let result = Box::pin(MemberClient::connect(&endpoint, self)).await;
            if result.is_ok() || attempts == 0 || Instant::now() > quickly {
                return result;
            }
        }
    }

    /// Connects to a member whose calls have to end [soon](Self::soon), so that one that hangs leaves time for others.
    pub async fn connect_briefly(&self, endpoint: &str) -> Result<MemberClient, Failure> {
        Ok(self.connect(endpoint).await?.with_deadline(self.soon()))
    }

    /// Connects to the first endpoint that answers.
    ///
    /// # Errors
    ///
    /// Fails if no endpoint answers. The message contains the cause for each endpoint, and the kind is that of the last one.
    pub async fn connect_any(&self) -> Result<MemberClient, Failure> {
        self.first_success(|endpoint| self.connect(endpoint), |_| false).await
    }

    /// Makes the attempt at one endpoint after the other, until it succeeds.
    ///
    /// # Errors
    ///
    /// The failures at all endpoints, as [`Failure::joined`] joins them with `decides`.
    pub async fn first_success<'a, A: Future<Output = Result<MemberClient, Failure>>>(
        &'a self,
        attempt: impl Fn(&'a str) -> A,
        decides: fn(ErrorKind) -> bool,
    ) -> Result<MemberClient, Failure> {
        let mut causes = Vec::new();
        for endpoint in self.endpoints() {
            match attempt(endpoint.as_str()).await {
                Ok(client) => return Ok(client),
                Err(failure) => causes.push(failure),
            }
        }
        Err(Failure::joined(causes, decides))
    }
}

impl MemberClient {
    /// The URL of the member.
    #[must_use]
    pub fn endpoint(&self) -> &str {
        &self.endpoint
    }

    /// A clone with another deadline, for example to leave time for other members.
    #[must_use]
    pub fn with_deadline(&self, deadline: Instant) -> Self {
        Self { deadline, ..self.clone() }
    }

    /// Connects to another member of the cluster, with this client's login.
    ///
    /// # Errors
    ///
    /// Fails if the member answers at none of its client URLs.
    pub async fn connect_to(&self, session: &Session, urls: &[String]) -> Result<Self, Failure> {
        let mut result = Err(Failure::new(Fault::Unreachable, "the member has never started"));
        for url in urls {
            result = session.connect(url).await;
            if result.is_ok() {
                break;
            }
        }
        let other = result?;
        other.token.set(self.token.get());
        Ok(Self { login: self.login.clone(), session_token: TokenCell::default(), ..other })
    }

    /// The IDs of all leases. etcd-client limits the response to 4 MiB, which about 350,000 leases exceed.
    ///
    /// # Errors
    ///
    /// Fails if the member does not answer in time, or the login fails.
    pub async fn leases(&self) -> Result<Vec<i64>, Failure> {
        let what = "list the leases";
        let answer = self.with_login(what, || channel::leases(self.channel.clone())).await?;
        answer.map_err(|status| self.refused(what, &status))
    }

    /// Limits a call to the deadline, because a member that hangs accepts calls and never answers.
    async fn in_time<T>(&self, what: &str, answer: impl Future<Output = T>) -> Result<T, Failure> {
        tracing::debug!("ask {} to {what}", self.endpoint);
        tokio::time::timeout_at(self.deadline, Box::pin(answer)).await.map_err(|_| {
            let msg = format!("cannot {what} on {}: no answer in time; the process may hang", self.endpoint);
            Failure::new(Fault::Timeout, msg)
        })
    }

    /// Makes a call of etcd-client, such as `async |mut etcd| etcd.user_list().await`. If the member requires a login,
    /// or rejects the token, logs in once and repeats the call. That is safe, because etcd checks the token before it
    /// executes a call.
    ///
    /// # Errors
    ///
    /// Fails with a message that contains `what` (such as "list the members"), the endpoint and the cause.
    pub async fn call<T, A>(&self, what: &str, call: impl Fn(Client) -> A) -> Result<T, Failure>
    where
        A: Future<Output = Result<T, Error>>,
    {
        self.ask(what, call).await?.map_err(|status| self.refused(what, &status))
    }

    /// Like [`Self::call`], but returns the status of a rejected call to the caller.
    ///
    /// # Errors
    ///
    /// Fails if the member does not answer in time, or the login fails.
    pub async fn ask<T, A>(&self, what: &str, call: impl Fn(Client) -> A) -> Result<Result<T, Status>, Failure>
    where
        A: Future<Output = Result<T, Error>>,
    {
        let call = || {
            let answer = call(self.etcd.clone());
            async { answer.await.map_err(status_of) }
        };
        self.with_login(what, call).await
    }

    /// Logs in if that is needed, before a call that deletes. Such a call must not be tried without a login, because it goes through the
    /// raft log. With `NOSPACE`, etcd up to 3.5 checks its permission only on members that have restarted since the alarm was raised, so
    /// the others would apply it, and the members' data would differ.
    pub(crate) async fn authorize(&self) -> Result<(), Failure> {
        if self.login.is_none() || self.token.get().is_some() || self.adopt_session_token() {
            return Ok(());
        }
        let options = GetOptions::new().with_serializable().with_count_only();
        let read = async |mut etcd: Client| etcd.get(crate::claim::PREFIX, Some(options.clone())).await;
        // The user may lack the permission for this key.
        self.ask("find out whether a login is needed", read).await.map(drop)
    }

    /// Returns the authentication status, or an error status. etcd 3.4 does not implement the call, and crashes if a newer member passes it
    /// on, so it is only made if no member has that version.
    ///
    /// # Errors
    ///
    /// Fails if the member does not answer in time, or the login fails.
    pub async fn auth_status(&self) -> Result<Result<AuthStatus, Status>, Failure> {
        if !self.has_auth_status().await {
            return Ok(Err(Status::unimplemented("a member has etcd 3.4")));
        }
        self.with_login("read the authentication status", || channel::auth_status(self.channel.clone())).await
    }

    async fn with_login<T, A>(&self, what: &str, call: impl Fn() -> A) -> Result<Result<T, Status>, Failure>
    where
        A: Future<Output = Result<T, Status>>,
    {
        let attempt = || self.in_time(what, call());
        let mut answer = attempt().await?;
        // Without a token, the call was perhaps made as the user whom the certificate names.
        let as_another = self.token.get().is_none();
        let wants_login =
            |status: &Status| self.login.is_some() && (wants_login(status) || as_another && is_refused(status));
        if answer.as_ref().is_err_and(wants_login) && self.adopt_session_token() {
            answer = attempt().await?;
        }
        if !answer.as_ref().is_err_and(wants_login) {
            return Ok(answer);
        }
        self.log_in().await?;
        attempt().await
    }

    /// The error for a call that the member rejected.
    #[must_use]
    pub fn refused(&self, what: &str, status: &Status) -> Failure {
        etcd_failure(&self.endpoint, what, status)
    }

    /// Switches to the newest token of the session. Returns `false` if this client uses it already.
    fn adopt_session_token(&self) -> bool {
        let given = self.session_token.get();
        let news = given.is_some() && given != self.token.get();
        if news {
            self.token.set(given);
        }
        news
    }

    /// Logs in with the session's user and password.
    ///
    /// # Errors
    ///
    /// Fails with kind `auth` if there are no credentials or the password is wrong, and with kind `conflict` if
    /// authentication is disabled.
    pub async fn log_in(&self) -> Result<(), Failure> {
        let Some(login) = &self.login else {
            let msg = format!("{} requires a user and password: set {login}", self.endpoint, login = Setting::Login);
            return Err(Failure::new(Fault::Auth, msg));
        };
        let what = format!("log in as {}", login.user);
        let token = self.ask_token(&what, &login.user, &login.password).await?;
        let token = token.map_err(|status| {
            let mut failure = self.refused(&what, &status);
            // With authentication, root always exists.
            if is_wrong_login(&status) && login.user != "root" {
                failure.msg.push_str("; or the cluster has no such user: correct the name");
            }
            failure
        })?;
        self.session_token.set(Some(token.clone()));
        self.token.set(Some(token));
        Ok(())
    }

    /// Requests a token. Returns the member's error status if it rejects the login.
    async fn ask_token(
        &self,
        what: &str,
        user: &str,
        password: &SecretString,
    ) -> Result<Result<Token, Status>, Failure> {
        let mut etcd = self.etcd.auth_client();
        let answer = etcd.authenticate(user.to_owned(), password.expose_secret().to_owned());
        match self.in_time(what, answer).await? {
            Err(error) => Ok(Err(status_of(error))),
            Ok(answer) => answer.token().parse().map(Ok).map_err(|error| {
                Failure::new(Fault::Auth, format!("{} returned an unusable token: {error}", self.endpoint))
            }),
        }
    }

    /// Checks a user's password, without a change of this client's login.
    ///
    /// # Errors
    ///
    /// Fails if the password cannot be checked, for example because authentication is disabled.
    pub async fn check_password(&self, user: &str, password: &SecretString) -> Result<PasswordCheck, Failure> {
        Ok(self.authenticate(user, password).await?.map_or_else(|refusal| refusal, |_| PasswordCheck::Right))
    }

    /// Whether this member lets the user in with an empty password.
    ///
    /// # Errors
    ///
    /// Fails if the password cannot be checked, for example because authentication is disabled.
    pub async fn accepts_empty_password(&self, user: &str) -> Result<bool, Failure> {
        Ok(self.check_password(user, &SecretString::default()).await? == PasswordCheck::Right)
    }

    /// Logs in as another user if the password is correct. Clones of this client use the new login too.
    ///
    /// # Errors
    ///
    /// Fails if the password cannot be checked, for example because authentication is disabled.
    pub async fn log_in_as(&mut self, login: Login) -> Result<PasswordCheck, Failure> {
        match self.authenticate(&login.user, &login.password).await? {
            Err(refusal) => Ok(refusal),
            Ok(token) => {
                self.token.set(Some(token));
                // The session's token belongs to another user.
                self.session_token = TokenCell::default();
                self.login = Some(Arc::new(login));
                Ok(PasswordCheck::Right)
            }
        }
    }

    /// Removes the login.
    pub fn log_out(&mut self) {
        self.token.set(None);
        self.login = None;
    }

    /// The user that this client logs in as when that is required.
    #[must_use]
    pub fn login_user(&self) -> Option<&str> {
        self.login.as_ref().map(|login| login.user.as_str())
    }

    /// Requests a token. Returns why there is none if the credentials are wrong.
    async fn authenticate(&self, user: &str, password: &SecretString) -> Result<Result<Token, PasswordCheck>, Failure> {
        let what = format!("log in as {user}");
        match self.ask_token(&what, user, password).await? {
            Ok(token) => Ok(Ok(token)),
            Err(status) if status.message().contains("no password user") => Ok(Err(PasswordCheck::NoPassword)),
            Err(status) if is_wrong_login(&status) => Ok(Err(PasswordCheck::Wrong)),
            Err(status) => Err(self.refused(&what, &status)),
        }
    }

    /// Whether authentication is enabled. This needs no login: up to etcd 3.6, a rejected call shows that it is
    /// enabled, and 3.7 answers all clients.
    ///
    /// # Errors
    ///
    /// Fails if the member does not answer.
    pub async fn auth_state(&self) -> Result<AuthState, Failure> {
        let what = "read the authentication status";
        if !self.has_auth_status().await {
            return self.auth_state_by_read().await;
        }
        match self.in_time(what, channel::auth_status(self.channel.clone())).await? {
            Ok(status) if status.enabled => Ok(AuthState::On),
            Ok(_) => Ok(AuthState::Off),
            Err(status) if is_refused(&status) => Ok(AuthState::On),
            Err(status) => Err(self.refused(what, &status)),
        }
    }

    /// Whether all members know the call for the authentication status, which goes through the raft log. While the cluster's version is
    /// unknown, they may not.
    async fn has_auth_status(&self) -> bool {
        self.cluster_version().await.is_ok_and(|version| version.series() >= (3, 5))
    }

    async fn auth_state_by_read(&self) -> Result<AuthState, Failure> {
        if !self.is_root_by_certificate().await? {
            return Ok(AuthState::On);
        }
        if !has_tls(&self.endpoint) {
            return Ok(AuthState::Off);
        }
        // The certificate may be root's. A login without a name fails in any case, and says why.
        let what = "read the authentication status";
        match self.ask_token(what, "", &SecretString::default()).await? {
            Err(status) if status.message().contains("authentication is not enabled") => Ok(AuthState::Off),
            Err(status) if !is_wrong_login(&status) => Err(self.refused(what, &status)),
            Ok(_) | Err(_) => Ok(AuthState::On),
        }
    }

    /// Whether the member takes the common name of the client certificate for a user with the role root, so that no call needs a
    /// login. Also `true` while authentication is disabled.
    ///
    /// # Errors
    ///
    /// Fails if the member does not answer.
    pub async fn is_root_by_certificate(&self) -> Result<bool, Failure> {
        let what = "list the users";
        // With a token, etcd answers whether authentication is enabled or not.
        let token = self.token.get();
        self.token.set(None);
        let answer = self.in_time(what, self.etcd.clone().user_list()).await;
        self.token.set(token);
        match answer?.map_err(status_of) {
            Ok(_) => Ok(true),
            Err(status) if is_refused(&status) => Ok(false),
            Err(status) => Err(self.refused(what, &status)),
        }
    }

    /// Whether the member is a learner. Learners reject most calls, before they check the login.
    ///
    /// # Errors
    ///
    /// Fails if the member does not answer.
    pub async fn is_learner(&self) -> Result<bool, Failure> {
        let what = "find out whether it is a learner";
        let answer = self.in_time(what, self.etcd.clone().member_list()).await?;
        Ok(answer.is_err_and(|error| is_refused_by_learner(status_of(error).message())))
    }

    /// The member list of this member. It is up to date on each version of etcd if it follows [`Self::read_linearizable`].
    ///
    /// # Errors
    ///
    /// Fails if the member does not answer.
    pub async fn member_list(&self) -> Result<MemberListResponse, Failure> {
        self.call("list the members", async |mut etcd| etcd.member_list().await).await
    }

    /// The status of the member.
    ///
    /// # Errors
    ///
    /// Fails if the member does not answer.
    pub async fn status(&self) -> Result<StatusResponse, Failure> {
        self.call("read the status", async |mut etcd| etcd.status().await).await
    }

    /// Makes a linearizable read, which shows that the member serves. Errors about a missing login or permission count
    /// as success, as in `etcdctl endpoint health`, because they come after the consensus round.
    ///
    /// # Errors
    ///
    /// Fails with kind `no_leader`, `timeout` or `unreachable`.
    pub async fn read_linearizable(&self) -> Result<(), Failure> {
        self.read(false).await
    }

    /// Makes a serializable read from the member's own data, which learners allow too.
    ///
    /// # Errors
    ///
    /// Fails with kind `timeout` or `unreachable`.
    pub async fn read_serializable(&self) -> Result<(), Failure> {
        self.read(true).await
    }

    /// The number of keys at a revision.
    pub async fn count_keys(&self, revision: i64) -> Result<u64, Failure> {
        let all = GetOptions::new().with_all_keys().with_revision(revision).with_count_only();
        let answer = self.call("count the keys", async |mut etcd| etcd.get("", Some(all.clone())).await).await?;
        Ok(u64::try_from(answer.count()).unwrap_or(0))
    }

    async fn read(&self, serializable: bool) -> Result<(), Failure> {
        let what = "read a key";
        let read = async {
            // With this option, a member without a leader fails at once instead of waiting for one.
            let options = ConnectOptions::new().with_require_leader(!serializable);
            let mut etcd = Client::from_channel(self.channel.clone(), Some(options)).await?;
            let count = GetOptions::new().with_count_only();
            etcd.get("health", Some(if serializable { count.with_serializable() } else { count })).await
        };
        match self.in_time(what, read).await?.map_err(status_of) {
            Ok(_) => Ok(()),
            Err(status) if is_refused(&status) => Ok(()),
            Err(status) => Err(self.refused(what, &status)),
        }
    }
}
