//! How to reach a cluster that `--from` names. It never gets the password of the running one.

use clap::Args;
use secrecy::SecretString;

#[derive(Clone, Debug, Args)]
#[command(next_help_heading = "Another cluster as the source")]
pub(crate) struct OtherClusterFlags {
    /// Its CA [default: that of --cacert]
    #[arg(long, value_name = "FILE")]
    pub(super) from_cacert: Option<String>,
    /// The client certificate for it [default: that of --cert]
    #[arg(long, value_name = "FILE", requires = "from_key")]
    pub(super) from_cert: Option<String>,
    /// The key of that certificate
    #[arg(long, value_name = "FILE", requires = "from_cert")]
    pub(super) from_key: Option<String>,
    /// The user to log in as there. A password that is missing is asked for
    #[arg(long, value_name = "NAME[:PASSWORD]")]
    pub(super) from_user: Option<SecretString>,
    /// The password of that user
    #[arg(long, env = Self::PASSWORD_VARIABLE, hide_env_values = true, value_name = "PASSWORD")]
    pub(super) from_password: Option<SecretString>,
}

impl OtherClusterFlags {
    pub(super) const PASSWORD_VARIABLE: &str = "QUORUM_ETCD_FROM_PASSWORD";

    /// Whether a source is written as the client URLs of a cluster.
    pub(crate) fn is_cluster(source: &str) -> bool {
        ["http://", "https://", "unix://", "unixs://"].iter().any(|scheme| source.starts_with(scheme))
    }

    /// Whether a source is written as `HOST:PORT`.
    pub(crate) fn lacks_only_scheme(source: &str) -> bool {
        !source.contains(['/', '@']) && source.rsplit_once(':').is_some_and(|(_, port)| port.parse::<u16>().is_ok())
    }
}
