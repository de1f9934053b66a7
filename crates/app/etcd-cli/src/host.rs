//! What this machine knows about its etcd: the settings of our jobs, the environment that we give etcdctl, or the files of a Kubernetes.

use etcd_backup_program::Config;
use etcd_cluster::connection::Connection;
use etcd_facts::{Job, PASSWORD_FILE};
use etcd_host::access::read_settings;
use std::path::{Path, PathBuf};

const ENVIRONMENT: &str = "/etc/profile.d/etcdctl.sh";

/// The directory, the CA, and a client certificate with its key, of the distributions of Kubernetes. All listen on loopback.
const KUBERNETES: [[&str; 4]; 3] = [
    ["/etc/kubernetes/pki/etcd", "ca.crt", "healthcheck-client.crt", "healthcheck-client.key"],
    ["/var/lib/rancher/k3s/server/tls/etcd", "server-ca.crt", "client.crt", "client.key"],
    ["/var/lib/rancher/rke2/server/tls/etcd", "server-ca.crt", "client.crt", "client.key"],
];

pub(crate) struct Host {
    pub(crate) connection: Connection,
    pub(crate) backups: Option<Config>,
}

impl Host {
    /// Settings that the user may not read count as missing. The certificates that they name may be unreadable too.
    pub(crate) fn find() -> Option<Self> {
        let backups = Config::read(&Job::Backup.settings_file()).ok();
        let of_jobs = backups.as_ref().and_then(|config| config.connection().ok());
        Some(Self { connection: of_jobs.or_else(of_member).or_else(of_kubernetes)?, backups })
    }
}

/// Whether the user lacks the permission to read a file, or to see whether it exists.
pub(crate) fn is_denied(path: &Path) -> bool {
    std::fs::File::open(path).is_err_and(|error| error.kind() == std::io::ErrorKind::PermissionDenied)
}

fn of_member() -> Option<Connection> {
    let connection = of_environment(&std::fs::read_to_string(ENVIRONMENT).ok()?)?;
    let password = read_settings(Path::new(PASSWORD_FILE)).ok();
    let (login_user, login_password) =
        password.map(|text| ("root".to_owned(), text.trim_end_matches('\n').into())).unzip();
    Some(Connection { login_user, login_password, ..connection })
}

/// Only ours is read, because another one may need a shell.
fn of_environment(script: &str) -> Option<Connection> {
    let value = |name: &str| {
        let start = format!("export ETCDCTL_{name}=");
        shlex::split(script.lines().find_map(|line| line.strip_prefix(&start))?)?.pop()
    };
    let endpoints = value("ENDPOINTS").filter(|_| script.starts_with("# Managed by quorum.etcd"))?;
    let files = ["CACERT", "CERT", "KEY"].map(|name| value(name).map(PathBuf::from));
    Some(connection(endpoints.split(',').map(str::to_owned).collect(), files))
}

fn of_kubernetes() -> Option<Connection> {
    let [directory, files @ ..] = KUBERNETES.into_iter().find(|[directory, _, certificate, _]| {
        let path = Path::new(directory).join(certificate);
        path.exists() || is_denied(&path)
    })?;
    Some(connection(vec!["https://127.0.0.1:2379".into()], files.map(|name| Some(Path::new(directory).join(name)))))
}

fn connection(endpoints: Vec<String>, [ca_cert, client_cert, client_key]: [Option<PathBuf>; 3]) -> Connection {
    Connection { endpoints, ca_cert, client_cert, client_key, ..Connection::default() }
}
