//! What a message asks the user to set: a variable of the roles, the option of its module in a task outside of them, or a
//! flag of the command line.

use crate::{Force, Invocation};

/// An option, and the words for a module that has it.
type OptionWords = (&'static str, &'static str);

macro_rules! settings {
    ($($name:ident: $variable:literal, $options:expr;)*) => {
        /// A setting that a message of a module names. Advice to run a playbook names the variable itself.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, derive_more::Display)]
        #[display("{}", self.render(Invocation::current()))]
        pub enum Setting {
            $(#[doc = concat!("`", $variable, "`")] $name,)*
        }

        impl Setting {
            /// The words for the roles and those for modules, in the order of the variants. The first option that fits counts.
            pub const WORDS: &[(&str, &[OptionWords])] = &[$(($variable, &$options),)*];

            /// The first setting that this variable of the roles stands for.
            #[must_use]
            pub fn of_variable(variable: &str) -> Option<Self> {
                [$(Self::$name,)*].into_iter().find(|setting| Self::WORDS[*setting as usize].0 == variable)
            }
        }
    };
}

settings! {
    RootPassword: "etcd_root_password", [option("root_password"), option("login_password"), option("password")];
    Login: "etcd_root_password", [option("root_password"), ("login_user", "login_user and login_password"), ("password", "user and password")];
    PreviousPassword: "etcd_root_password_previous", [option("previous_passwords")];
    ClientCertificate: "etcd_client_cert_file and etcd_client_key_file", [("client_cert", "client_cert and client_key")];
    Tls: "etcd_tls", [("endpoints", "ca_cert, and the scheme in endpoints"), option("ca_cert")];
    Timeout: "etcd_timeout", [option("timeout")];
    PerfLoad: "etcd_perf_load", [option("load")];
    UsageDir: "etcd_usage_dir", [option("scratch_dir")];
    RestorePrefix: "etcd_restore_prefix", [("namespace", "prefix")];
    Archive: "etcd_archive", [option("archive")];
    ArchiveMethod: "etcd_install_method to archive", [("archive", "archive instead of packages")];
    MethodAndArchive: "etcd_install_method to archive, and etcd_archive", [option("archive")];
    Packages: "etcd_packages", [option("packages")];
    Binary: "etcd_binary", [option("binary")];
    Version: "etcd_version", [option("version")];
    RestoreBump: "etcd_restore_bump", [option("bump_revision")];
    Config: "etcd_config_extra, or in the variable that sets it", [("config_file", "config")];
    HeartbeatInterval: "etcd_heartbeat_interval", [("config_state", "heartbeat-interval")];
    ElectionTimeout: "etcd_election_timeout", [("config_state", "election-timeout")];
    Quota: "etcd_quota_backend_bytes", [("config_state", "quota-backend-bytes")];
    CaCert: "ca_cert", [];
    ClientFiles: "client_cert and client_key", [];
    Cluster: "etcd_cluster", [];
    Snapshot: "etcd_snapshot", [];
    ClusterId: "etcd_snapshot_cluster_id", [];
    Time: "etcd_restore_time", [];
    Revision: "etcd_restore_revision", [];
    Timeline: "etcd_restore_timeline", [];
    Namespace: "etcd_restore_namespace", [];
    Overwrite: "etcd_restore_overwrite", [];
    Delete: "etcd_restore_delete", [];
    UndoUntil: "etcd_restore_until", [option("until_revision")];
    Since: "etcd_history_since", [];
    Until: "etcd_history_until", [];
    HistoryLimit: "etcd_history_limit", [];
    Identity: "etcd_backup_identity", [];
    MaxSize: "etcd_backup_max_size", [];
    BackupDir: "etcd_backup_dir", [];
    CopyTo: "etcd_backup_copy_to", [];
    BackupTimeout: "etcd_backup_timeout", [];
}

const fn option(name: &'static str) -> OptionWords {
    (name, name)
}

impl Setting {
    /// Its name for this caller.
    #[must_use]
    pub fn render(self, invocation: &Invocation) -> &'static str {
        let (variable, options) = Self::WORDS[self as usize];
        let flag = invocation.program.as_ref().and_then(|program| program.setting(self));
        flag.or_else(|| choose(options, invocation)).unwrap_or(variable)
    }
}

/// What the task sets instead of `-e variable=value`, if its module has an option for that.
pub(crate) fn for_variable(variable: &str, value: &str, invocation: &Invocation) -> Option<String> {
    let (_, options) = Setting::WORDS.iter().find(|(name, _)| *name == variable)?;
    let option = choose(options, invocation)?;
    let is_placeholder = value.chars().all(char::is_uppercase);
    Some(if is_placeholder { format!("set {option}") } else { format!("{option}: {value}") })
}

/// What the task sets instead of `-e etcd_force=…`, if its module has an option for that.
pub(crate) fn for_force(force: Force, invocation: &Invocation) -> Option<String> {
    let wording = match force {
        Force::Restart | Force::Remove => ("force", "set force: true"),
        Force::V2Store => ("delete_v2_store", "set delete_v2_store: true"),
        Force::Unhashed => ("without_hash", "without_hash: true"),
        Force::ForeignCa => ("replace_foreign", "replace_foreign: true"),
        _ => return None,
    };
    choose(&[wording], invocation).map(String::from)
}

fn choose(options: &[OptionWords], invocation: &Invocation) -> Option<&'static str> {
    options.iter().find(|(option, _)| invocation.options.contains(option)).map(|(_, words)| *words)
}
