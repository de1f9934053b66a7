//! The flags and variables with which etcdctl would choose another cluster or login, and which are refused instead of ignored.

use clap::Args;
use etcd_errors::Failure;
use secrecy::{ExposeSecret, SecretString};

/// What etcdctl 3.4 and 3.5 read only with `ETCDCTL_API=2`, and the variables that take their place.
const V2_VARIABLES: [(&str, &str); 6] = [
    ("ETCDCTL_ENDPOINT", "ETCDCTL_ENDPOINTS"),
    ("ETCDCTL_PEERS", "ETCDCTL_ENDPOINTS"),
    ("ETCDCTL_CA_FILE", "ETCDCTL_CACERT"),
    ("ETCDCTL_CERT_FILE", "ETCDCTL_CERT"),
    ("ETCDCTL_KEY_FILE", "ETCDCTL_KEY"),
    ("ETCDCTL_USERNAME", "ETCDCTL_USER"),
];

#[derive(Clone, Debug, Args)]
pub(super) struct UnsupportedFlags {
    #[arg(long, short = 'd', global = true, env = "ETCDCTL_DISCOVERY_SRV", hide = true)]
    discovery_srv: Option<String>,
    /// As for etcdctl, it has no effect without a domain
    #[arg(long = "discovery-srv-name", global = true, hide = true)]
    _discovery_srv_name: Option<String>,
    /// As for etcdctl, it has no effect without a domain
    #[arg(long = "insecure-discovery", global = true, hide = true, num_args = 0..=1, require_equals = true)]
    _insecure_discovery: Option<String>,
    #[arg(long, global = true, env = "ETCDCTL_AUTH_JWT_TOKEN", hide = true)]
    auth_jwt_token: Option<SecretString>,
}

impl UnsupportedFlags {
    /// Fails if etcdctl would ask other endpoints than ours, or log in otherwise.
    pub(super) fn refuse(&self) -> Result<(), Failure> {
        if let Some(domain) = self.discovery_srv.as_ref().filter(|domain| !domain.is_empty()) {
            return Err(Failure::invalid_option(format!(
                "the endpoints cannot be looked up in the SRV records of {domain:?}: leave out --discovery-srv and \
                 ETCDCTL_DISCOVERY_SRV, and give --endpoints the client URLs that etcdctl member list shows"
            )));
        }
        if self.auth_jwt_token.as_ref().is_some_and(|token| !token.expose_secret().is_empty()) {
            return Err(Failure::invalid_option(
                "a token cannot log in: leave out --auth-jwt-token and ETCDCTL_AUTH_JWT_TOKEN, and use --user, or --cert and --key",
            ));
        }

        let is_v2 = std::env::var_os("ETCDCTL_API").is_some_and(|api| api == "2");
        let is_set = |name: &str| std::env::var_os(name).is_some_and(|value| !value.is_empty());
        match V2_VARIABLES.iter().find(|(old, _)| is_v2 && is_set(old)) {
            Some((old, new)) => Err(Failure::invalid_option(format!(
                "{old} belongs to etcd's v2 API, and only v3 is used: unset it and ETCDCTL_API, and set {new}"
            ))),
            None => Ok(()),
        }
    }
}
