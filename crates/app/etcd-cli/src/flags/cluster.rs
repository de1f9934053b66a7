//! How to reach a cluster: the flags and the environment of etcdctl, and for what they leave open, the settings of this host.

/// What is refused instead of ignored.
mod unsupported;

use super::{OtherClusterFlags, duration};
use crate::host::is_denied;
use clap::Args;
use clap::builder::BoolishValueParser;
use etcd_cluster::connection::{Connection, ConnectionPolicy};
use etcd_errors::Failure;
use secrecy::{ExposeSecret, SecretString};
use std::path::PathBuf;
use std::time::Duration;
use unsupported::UnsupportedFlags;

/// Seconds. It has to do for a large snapshot.
const TIMEOUT: u64 = 600;

#[derive(Clone, Debug, Args)]
#[command(next_help_heading = "Cluster (as for etcdctl, also in ETCDCTL_ENDPOINTS and so on)")]
pub(crate) struct ClusterFlags {
    /// Client URLs, separated by commas. No other URL is asked, whatever the members advertise [default: this host's etcd, or 127.0.0.1:2379]
    #[arg(long, global = true, env = "ETCDCTL_ENDPOINTS", hide_env = true, value_name = "URLS")]
    endpoints: Vec<String>,
    /// The CA of the members' certificates
    #[arg(long, global = true, env = "ETCDCTL_CACERT", hide_env = true, value_name = "FILE")]
    cacert: Option<String>,
    /// The client certificate
    #[arg(long, global = true, env = "ETCDCTL_CERT", hide_env = true, value_name = "FILE")]
    cert: Option<String>,
    /// Its key
    #[arg(long, global = true, env = "ETCDCTL_KEY", hide_env = true, value_name = "FILE")]
    key: Option<String>,
    /// The user to log in as. A password that is missing is asked for
    #[arg(long, global = true, env = "ETCDCTL_USER", hide_env = true, value_name = "NAME[:PASSWORD]")]
    user: Option<SecretString>,
    /// Its password
    #[arg(long, global = true, env = "ETCDCTL_PASSWORD", hide_env = true)]
    password: Option<SecretString>,
    /// Accepts any certificate of a member
    #[arg(long, global = true, env = "ETCDCTL_INSECURE_SKIP_TLS_VERIFY", hide_env = true, value_name = "BOOL")]
    #[arg(num_args = 0..=1, require_equals = true, default_missing_value = "true", value_parser = BoolishValueParser::new(), hide_possible_values = true)]
    insecure_skip_tls_verify: Option<bool>,
    /// With false, an endpoint without a scheme has TLS even if no certificate is named
    #[arg(long, global = true, env = "ETCDCTL_INSECURE_TRANSPORT", hide = true)]
    #[arg(num_args = 0..=1, require_equals = true, default_missing_value = "true", value_parser = BoolishValueParser::new())]
    insecure_transport: Option<bool>,
    /// How long to wait for one endpoint
    #[arg(long, global = true, env = "ETCDCTL_DIAL_TIMEOUT", hide_env = true, value_name = "DURATION", default_value = "3s", value_parser = duration)]
    dial_timeout: Duration,
    /// How long a request, or the transfer of a snapshot, may take [default: 10m; for status, 20s]
    #[arg(long, global = true, env = "ETCDCTL_COMMAND_TIMEOUT", hide_env = true, value_name = "DURATION", value_parser = duration)]
    pub(crate) command_timeout: Option<Duration>,
    #[command(flatten)]
    unsupported: UnsupportedFlags,
}

impl ClusterFlags {
    /// The seconds for a request to a member or a store.
    pub(crate) fn timeout(&self) -> u64 {
        self.command_timeout.map_or(TIMEOUT, |timeout| timeout.as_secs().max(1))
    }

    fn named_endpoints(&self) -> impl Iterator<Item = &str> {
        self.endpoints.iter().flat_map(|list| list.split(',')).map(str::trim).filter(|endpoint| !endpoint.is_empty())
    }

    /// Whether the user has named no other endpoints than these.
    pub(crate) fn are_among(&self, known: &[String]) -> bool {
        let is_known =
            |endpoint: &str| known.iter().any(|url| url.trim_end_matches('/') == endpoint.trim_end_matches('/'));
        self.named_endpoints().all(is_known) && self.unsupported.refuse().is_ok()
    }

    /// Refuses a flag with an empty value, as from a variable of the shell that is not set. An empty `ETCDCTL_*` counts as unset.
    fn refuse_empty(&self) -> Result<(), Failure> {
        let flags = [
            ("endpoints", !self.endpoints.is_empty() && self.named_endpoints().next().is_none()),
            ("cacert", self.cacert.as_deref() == Some("")),
            ("cert", self.cert.as_deref() == Some("")),
            ("key", self.key.as_deref() == Some("")),
        ];
        for (flag, _) in flags.into_iter().filter(|(_, is_empty)| *is_empty) {
            if std::env::var_os(format!("ETCDCTL_{}", flag.to_uppercase())).is_none_or(|value| !value.is_empty()) {
                return Err(Failure::invalid_option(format!("--{flag} is empty: give it a value, or leave it out")));
            }
        }
        Ok(())
    }

    /// The host's certificates, without those that the user may not read. Fails if its own etcd is meant, and needs them.
    fn readable(&self, host: &Connection) -> Result<Connection, Failure> {
        let Some(denied) = [&host.client_key, &host.client_cert].into_iter().flatten().find(|path| is_denied(path))
        else {
            return Ok(host.clone());
        };
        if self.are_among(&host.endpoints) && self.cert.as_ref().is_none_or(String::is_empty) {
            return Err(Failure::invalid_option(format!(
                "you may not read {}, which the etcd of this host asks for: run this as root, or name your own files with --cacert, \
                 --cert and --key, or another cluster with --endpoints",
                denied.display()
            )));
        }
        Ok(Connection { ca_cert: host.ca_cert.clone().filter(|path| !is_denied(path)), ..Connection::default() })
    }

    /// The host's certificates also serve for other endpoints that have https. Its password is only for its own.
    pub(crate) fn connection(&self, host: Option<&Connection>) -> Result<Connection, Failure> {
        self.unsupported.refuse()?;
        self.refuse_empty()?;
        let [ca_cert, client_cert, client_key] = [&self.cacert, &self.cert, &self.key]
            .map(|path| path.as_ref().filter(|path| !path.is_empty()).map(PathBuf::from));
        if client_cert.is_some() != client_key.is_some() {
            return Err(Failure::invalid_option("--cert and --key belong together: give both"));
        }
        let skips_verification = self.insecure_skip_tls_verify == Some(true);
        let has_tls =
            ca_cert.is_some() || client_cert.is_some() || skips_verification || self.insecure_transport == Some(false);

        let mut endpoints = Vec::from_iter(self.named_endpoints().map(|endpoint| url(endpoint, has_tls)));
        if endpoints.is_empty() {
            endpoints = host.map_or_else(|| vec![url("127.0.0.1:2379", has_tls)], |host| host.endpoints.clone());
        }
        let mut connection = Connection {
            endpoints,
            timeout: self.timeout(),
            dial_timeout: self.dial_timeout.as_secs().max(1),
            policy: ConnectionPolicy { only_endpoints: true, skips_verification },
            ..Connection::default()
        };

        let files =
            host.filter(|_| !skips_verification).map(|host| self.readable(host)).transpose()?.unwrap_or_default();
        (connection.client_cert, connection.client_key) = match (client_cert, &ca_cert) {
            (None, None) => (files.client_cert, files.client_key),
            (None, named) if *named == files.ca_cert => (files.client_cert, files.client_key),
            (certificate, _) => (certificate, client_key),
        };
        connection.ca_cert = ca_cert.or(files.ca_cert).or_else(system_authorities);

        let own = host.filter(|host| self.are_among(&host.endpoints) && !skips_verification);
        let own = own.and_then(|host| host.login_user.clone().zip(host.login_password.clone()));
        (connection.login_user, connection.login_password) =
            login(self.user.as_ref(), self.password.as_ref(), OWN_LOGIN)?.or(own).unzip();
        Ok(connection)
    }

    /// The connection to the cluster at other URLs, with the same certificates unless it has its own.
    pub(crate) fn connection_to(
        &self,
        urls: &str,
        other: &OtherClusterFlags,
        host: Option<&Connection>,
    ) -> Result<Connection, Failure> {
        let has_path = |url: &str| url.starts_with("http") && url.trim_end_matches('/').matches('/').count() > 2;
        if urls.split(',').any(has_path) {
            return Err(Failure::invalid_option(
                "a source with http:// or https:// is a cluster, whose URL has no path: download a snapshot first, and name the file",
            ));
        }
        if urls.contains('@') {
            return Err(Failure::invalid_option(
                "the source has a login in its URL: remove it there, and add --from-user",
            ));
        }

        let mut flags = Self { endpoints: vec![urls.to_owned()], user: None, password: None, ..self.clone() };
        flags.cacert = other.from_cacert.clone().or(flags.cacert);
        if other.from_cert.is_some() {
            (flags.cert, flags.key) = (other.from_cert.clone(), other.from_key.clone());
        }
        let mut connection = flags.connection(host)?;
        if let Some((user, password)) = login(other.from_user.as_ref(), other.from_password.as_ref(), OTHER_LOGIN)? {
            (connection.login_user, connection.login_password) = (Some(user), Some(password));
        }
        Ok(connection)
    }
}

/// How messages name the settings of a login.
#[derive(Clone, Copy)]
struct LoginNames {
    user: &'static str,
    password: &'static str,
    variable: &'static str,
}

const OWN_LOGIN: LoginNames =
    LoginNames { user: "--user or ETCDCTL_USER", password: "--password", variable: "ETCDCTL_PASSWORD" };
const OTHER_LOGIN: LoginNames =
    LoginNames { user: "--from-user", password: "--from-password", variable: OtherClusterFlags::PASSWORD_VARIABLE };

fn login(
    user: Option<&SecretString>,
    password: Option<&SecretString>,
    names: LoginNames,
) -> Result<Option<(String, SecretString)>, Failure> {
    let Some(user) = user.map(ExposeSecret::expose_secret).filter(|user| !user.is_empty()) else { return Ok(None) };
    let password = password.filter(|password| !password.expose_secret().is_empty());
    Ok(Some(match (user.split_once(':'), password) {
        // etcdctl takes all of it for the name, which messages would then show.
        (Some(_), Some(_)) => {
            return Err(Failure::invalid_option(format!(
                "{} has a password after a colon, and {} or {} has one too: give only one",
                names.user, names.password, names.variable
            )));
        }
        (Some((name, password)), None) => (name.to_owned(), password.into()),
        (None, Some(password)) => (user.to_owned(), password.clone()),
        (None, None) => {
            let typed = rpassword::prompt_password(format!("Password of {user}: "));
            let problem = format!("no terminal can ask for the password of {user}: set {}", names.variable);
            (user.to_owned(), typed.map_err(|_| Failure::invalid_option(problem))?.into())
        }
    }))
}

/// An endpoint as etcdctl reads it: certificates turn TLS on unless the scheme is `http`, a missing host is this one, and a path
/// is ignored.
fn url(endpoint: &str, has_tls: bool) -> String {
    if let Some(socket) = endpoint.strip_prefix("unix:").filter(|_| has_tls) {
        return format!("unixs:{socket}");
    }
    // A login in the URL is refused later, without quoting it.
    if endpoint.starts_with("unix:") || endpoint.starts_with("unixs:") || endpoint.contains('@') {
        return endpoint.to_owned();
    }

    let (scheme, rest) = endpoint.split_once("://").unwrap_or((if has_tls { "https" } else { "http" }, endpoint));
    let address =
        rest.split_once('/').map(|(address, _)| address).filter(|address| !address.is_empty()).unwrap_or(rest);
    let has_only_port = address.strip_prefix(':').is_some_and(|port| !port.contains(':'));
    format!("{scheme}://{}{address}", if has_only_port { "127.0.0.1" } else { "" })
}

/// Without a CA, etcdctl trusts these.
fn system_authorities() -> Option<PathBuf> {
    let bundles = ["/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt"];
    bundles.into_iter().map(PathBuf::from).find(|path| path.is_file())
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::{Command, FromArgMatches};
    use test_case::test_case;

    #[test_case("", "https://own:1", true, true; "nothing")]
    #[test_case("--endpoints https://own:1/", "https://own:1", true, true; "its own endpoint")]
    #[test_case("--endpoints https://other:1", "https://other:1", true, false; "another one")]
    #[test_case("--endpoints own:1", "http://own:1", true, false; "without TLS")]
    #[test_case("--endpoints other:1 --cacert other.crt", "https://other:1", false, false; "another CA")]
    #[test_case("--insecure-skip-tls-verify", "https://own:1", false, false; "any server")]
    fn the_password_of_the_host_goes_only_to_its_members(
        words: &str,
        endpoint: &str,
        has_certificate: bool,
        has_password: bool,
    ) {
        let host = Connection {
            endpoints: vec!["https://own:1".into()],
            ca_cert: Some("ca.crt".into()),
            client_cert: Some("own.crt".into()),
            client_key: Some("own.key".into()),
            login_user: Some("root".into()),
            login_password: Some("secret".into()),
            ..Connection::default()
        };
        let command = ClusterFlags::augment_args(Command::new("").no_binary_name(true)).mut_args(|flag| flag.env(None));
        let flags = ClusterFlags::from_arg_matches(&command.get_matches_from(words.split_whitespace())).unwrap();

        let found = flags.connection(Some(&host)).unwrap();
        assert_eq!(
            (found.endpoints, found.client_cert.is_some(), found.login_password.is_some()),
            (vec![endpoint.into()], has_certificate, has_password)
        );
    }
}
