//! The connection options that modules share, and the session that they result in.

use crate::channel::TokenCell;
use crate::socket;
use crate::tls::Tls;
use etcd_errors::{Failure, Setting};
use etcd_facts::ClientFiles;
use etcd_http::address::{join, parts};
use itertools::Itertools;
use secrecy::SecretString;
use serde::Deserialize;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::Instant;

/// The endpoint of a connection that names none.
pub const DEFAULT_ENDPOINT: &str = "https://127.0.0.1:2379";
/// How long a connection waits for one endpoint by default.
pub const DEFAULT_DIAL_SECONDS: u8 = 3;

/// The connection parameters. They are deserialized together with a module's own parameters.
#[derive(Clone, Debug, Default, Deserialize)]
pub struct Connection {
    /// Client URLs, tried in this order.
    pub endpoints: Vec<String>,
    /// The CA certificate for the members' certificates.
    pub ca_cert: Option<PathBuf>,
    /// The client certificate.
    pub client_cert: Option<PathBuf>,
    /// The key of the client certificate.
    pub client_key: Option<PathBuf>,
    /// The files for a host that lacks `ca_cert` or `client_cert`, because another installer runs its member.
    pub fallback_files: Option<ClientFiles>,
    /// The user to log in as.
    pub login_user: Option<String>,
    /// The user's password.
    pub login_password: Option<SecretString>,
    /// The timeout for the whole operation, in seconds.
    pub timeout: u64,
    /// The timeout for connecting to one endpoint, in seconds.
    pub dial_timeout: u64,
    /// What only the command line asks for.
    #[serde(skip)]
    pub policy: ConnectionPolicy,
}

/// Which servers a session talks to.
#[derive(Clone, Copy, Debug, Default)]
pub struct ConnectionPolicy {
    /// Whether it connects to nothing but its endpoints, whatever the members advertise.
    pub only_endpoints: bool,
    /// Whether it accepts any certificate of a server.
    pub skips_verification: bool,
}

impl Connection {
    /// Reads the certificates, from `fallback_files` if this host lacks `ca_cert` or `client_cert`.
    fn read_tls(&self) -> Result<Tls, Failure> {
        let is_missing = [&self.ca_cert, &self.client_cert].into_iter().flatten().any(|path| !path.exists());
        let [ca_cert, client_cert, client_key] = match self.fallback_files.as_ref().filter(|_| is_missing) {
            Some(files) => [&files.ca_cert, &files.client_cert, &files.client_key].map(|path| Some(Path::new(path))),
            None => [&self.ca_cert, &self.client_cert, &self.client_key].map(Option::as_deref),
        };
        Tls::read(ca_cert, client_cert, client_key, self.policy.skips_verification)
    }

    /// A connection to a scratch server with this login and these timeouts. Its self-signed certificate is also that of its clients.
    #[must_use]
    pub fn for_scratch_server(&self, url: &str, certificate: PathBuf, key: PathBuf) -> Self {
        let (ca_cert, client_cert) = (Some(certificate.clone()), Some(certificate));
        Self { endpoints: vec![url.to_owned()], ca_cert, client_cert, client_key: Some(key), ..self.clone() }
    }
}

/// The credentials of an etcd user.
#[derive(Clone, Debug)]
pub struct Login {
    /// The etcd user.
    pub user: String,
    /// The password.
    pub password: SecretString,
}

/// Validated connection parameters with the certificates and the deadline of an operation.
#[derive(Clone, Debug)]
pub struct Session {
    endpoints: Vec<String>,
    pub(crate) tls: Option<Tls>,
    pub(crate) login: Option<Arc<Login>>,
    /// The token of the last login, which is valid for all members.
    pub(crate) token: TokenCell,
    /// The configuration of this host's member, as it was started and as it is now. It may name listeners for HTTP.
    pub(crate) config_files: Vec<PathBuf>,
    pub(crate) only_endpoints: bool,
    dial_timeout: Duration,
    deadline: Instant,
}

impl Session {
    /// Validates the parameters, reads the certificates, and sets the deadline. Does not connect yet.
    ///
    /// # Errors
    ///
    /// Fails with kind `tls` if a certificate file is missing or not PEM, and with kind `invalid_option` for a malformed endpoint.
    pub fn new(connection: &Connection) -> Result<Self, Failure> {
        // From the end, because commas in a password make endpoints of its first parts, which no message may quote.
        connection.endpoints.iter().rev().try_for_each(|url| refuse_login(url))?;
        let urls = connection.endpoints.iter().map(|url| normalise(url));
        let endpoints = urls.process_results(|urls| urls.unique().collect_vec())?;
        if endpoints.is_empty() {
            return Err(Failure::invalid_option("endpoints is empty: name at least one client URL"));
        }
        // etcdctl would ask the members in the SRV records, and the default may be another cluster.
        let has_domain = std::env::var_os("ETCDCTL_DISCOVERY_SRV").is_some_and(|domain| !domain.is_empty());
        if has_domain && connection.endpoints == [DEFAULT_ENDPOINT] {
            return Err(Failure::invalid_option(
                "ETCDCTL_DISCOVERY_SRV is set, but no SRV records are looked up: unset it, and name the members in endpoints",
            ));
        }
        let secure = endpoints.iter().any(|url| has_tls(url));
        let login = connection.login_user.clone().zip(connection.login_password.clone());
        Ok(Self {
            endpoints,
            tls: if secure { Some(connection.read_tls()?) } else { None },
            login: login.map(|(user, password)| Arc::new(Login { user, password })),
            token: TokenCell::default(),
            config_files: vec!["/run/etcd/etcd.conf".into(), "/etc/etcd/etcd.conf".into()],
            only_endpoints: connection.policy.only_endpoints,
            dial_timeout: Duration::from_secs(connection.dial_timeout.max(1)),
            deadline: Instant::now() + Duration::from_secs(connection.timeout.max(1)),
        })
    }

    /// Whether a member has accepted its login. That is only tried when a call needs it.
    #[must_use]
    pub fn has_logged_in(&self) -> bool {
        self.token.get().is_some()
    }

    /// The endpoints, in the order in which they are tried.
    #[must_use]
    pub fn endpoints(&self) -> &[String] {
        &self.endpoints
    }

    /// The endpoint that is tried first. On the host of a member, that is its own.
    #[must_use]
    pub fn first_endpoint(&self) -> &str {
        self.endpoints.first().map_or("", String::as_str)
    }

    /// The deadline of the whole operation.
    #[must_use]
    pub fn deadline(&self) -> Instant {
        self.deadline
    }

    /// The timeout for one endpoint, limited by the deadline.
    #[must_use]
    pub fn dial_timeout(&self) -> Duration {
        self.dial_timeout.min(self.deadline.saturating_duration_since(Instant::now()))
    }

    /// The deadline for one endpoint, after which others are tried.
    #[must_use]
    pub fn soon(&self) -> Instant {
        Instant::now() + self.dial_timeout()
    }

    /// A clone with other credentials, or none.
    #[must_use]
    pub fn with_login(&self, login: Option<Login>) -> Self {
        Self { login: login.map(Arc::new), token: TokenCell::default(), ..self.clone() }
    }

    /// A clone without the auth token, so that its clients log in again.
    #[must_use]
    pub fn afresh(&self) -> Self {
        Self { token: TokenCell::default(), ..self.clone() }
    }

    /// A clone for a host whose member has this configuration file, and a copy of it in `runtime_dir`.
    #[must_use]
    pub fn with_config(&self, config_file: &Path, runtime_dir: &Path) -> Self {
        let started = runtime_dir.join(config_file.file_name().unwrap_or_default());
        Self { config_files: vec![started, config_file.to_owned()], ..self.clone() }
    }

    /// A clone with another deadline.
    #[must_use]
    pub fn with_deadline(&self, deadline: Instant) -> Self {
        Self { deadline, ..self.clone() }
    }

    /// A clone with additional URLs, which are tried last. Invalid URLs are ignored.
    #[must_use]
    pub fn beside<'a>(&self, urls: impl IntoIterator<Item = &'a String>) -> Self {
        let mut endpoints = self.endpoints.clone();
        for url in urls.into_iter().filter_map(|url| normalise(url).ok()) {
            if !endpoints.contains(&url) && (self.tls.is_some() || !has_tls(&url)) {
                endpoints.push(url);
            }
        }
        Self { endpoints, ..self.clone() }
    }

    /// A clone that tries these URLs last.
    #[must_use]
    pub fn avoiding(&self, urls: &[String]) -> Self {
        let mut endpoints = self.endpoints.clone();
        endpoints.sort_by_key(|endpoint| urls.iter().any(|url| normalise(url).is_ok_and(|url| url == *endpoint)));
        Self { endpoints, ..self.clone() }
    }
}

/// Whether the scheme of a URL asks for TLS.
#[must_use]
pub fn has_tls(url: &str) -> bool {
    url.starts_with("https://") || url.starts_with("unixs:")
}

/// The message does not have the password.
fn refuse_login(url: &str) -> Result<(), Failure> {
    let Some((_, address)) = url.rsplit_once('@') else { return Ok(()) };
    Err(Failure::invalid_option(format!(
        "the endpoint {address:?} has a login in its URL: remove it there, and set {}",
        Setting::Login
    )))
}

/// Normalizes a client URL: with a scheme, and without a trailing slash.
pub(crate) fn normalise(url: &str) -> Result<String, Failure> {
    refuse_login(url)?;
    if let Some((scheme, path)) = socket::parts(url.trim()) {
        return Ok(format!("{scheme}://{path}"));
    }
    let trimmed = url.trim().trim_end_matches('/');
    let full = if trimmed.contains("://") { trimmed.to_owned() } else { format!("https://{trimmed}") };
    let (scheme, host, port) = parts(&full).map_err(|wrong| {
        Failure::invalid_option(format!(
            "endpoint {url:?} {wrong}: use https://ADDRESS:2379, with an IPv6 address in brackets"
        ))
    })?;
    Ok(join(&scheme, &host, port))
}

#[cfg(test)]
mod tests {
    use super::*;
    use etcd_errors::ErrorKind;
    use test_case::test_case;

    #[test_case("10.0.0.1:2379", "https://10.0.0.1:2379"; "without scheme")]
    #[test_case("http://[::1]:2379/", "http://[::1]:2379"; "slash and ipv6")]
    #[test_case("unix:run/x", "unix://run/x"; "a relative socket")]
    #[test_case("unixs:///run/x", "unixs:///run/x"; "an absolute socket")]
    fn normalises(given: &str, wanted: &str) {
        assert_eq!(normalise(given).unwrap(), wanted);
    }

    #[test]
    fn what_is_avoided_is_tried_last() {
        let endpoints = ["10.0.0.1:2379", "10.0.0.2:2379", "10.0.0.3:2379"];
        let connection = Connection { endpoints: endpoints.map(str::to_owned).to_vec(), ..Connection::default() };
        let session = Session::new(&connection).unwrap().avoiding(&["https://10.0.0.1:2379/".to_owned()]);
        assert_eq!(session.endpoints(), ["https://10.0.0.2:2379", "https://10.0.0.3:2379", "https://10.0.0.1:2379"]);
    }

    #[test_case("https://root:secret,secret@127.0.0.1:1"; "with a comma")]
    #[test_case("https://root:secret@secret,secret@127.0.0.1:1,127.0.0.1:2"; "with an at sign too")]
    fn no_part_of_a_password_is_quoted(given: &str) {
        let endpoints = given.split(',').map(str::to_owned).collect();
        let msg = Session::new(&Connection { endpoints, ..Connection::default() }).unwrap_err().msg;
        assert!(msg.starts_with("the endpoint \"127.0.0.1:1\" has a login") && !msg.contains("secret"), "{msg}");
    }

    #[test_case("https://10.0.0.1"; "no port")]
    #[test_case("dns:///etcd:2379"; "other scheme")]
    #[test_case("https://:2379"; "no host")]
    fn refuses(given: &str) {
        assert_eq!(normalise(given).unwrap_err().kind, ErrorKind::InvalidOption);
    }
}
