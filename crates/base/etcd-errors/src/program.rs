//! Commands and settings as a user of `quorum-etcd` writes them. What only a playbook can do stays a command of Ansible.

use crate::{Command, Force, Playbook, quoted};
use serde_json::Value;

/// What takes the place of a variable.
const FLAGS: &[(&str, &str)] = &[
    ("ca_cert", "--cacert"),
    ("client_cert and client_key", "--cert and --key"),
    ("etcd_backup_copy_to", "--to"),
    ("etcd_backup_credentials", "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"),
    ("etcd_backup_dir", "--dir"),
    ("etcd_backup_identity", "--identity"),
    ("etcd_backup_max_size", "--max-size"),
    ("etcd_backup_timeout", "--command-timeout"),
    ("etcd_client_cert_file and etcd_client_key_file", "--cert and --key"),
    ("etcd_cluster", "--cluster"),
    ("etcd_history_limit", "--limit"),
    ("etcd_history_since", "--since"),
    ("etcd_history_until", "--until"),
    ("etcd_quota_backend_bytes", "etcd's --quota-backend-bytes"),
    ("etcd_restore_delete", "--delete"),
    ("etcd_restore_namespace", "--namespace"),
    ("etcd_restore_object", "--object"),
    ("etcd_restore_overwrite", "--overwrite"),
    ("etcd_restore_prefix", "PREFIX"),
    ("etcd_restore_revision", "--at"),
    ("etcd_restore_time", "--at"),
    ("etcd_restore_timeline", "--timeline"),
    ("etcd_restore_until", "--until"),
    ("etcd_root_password", "--user"),
    ("etcd_snapshot", "--from"),
    ("etcd_snapshot_cluster_id", "--cluster-id"),
    ("etcd_timeout", "--command-timeout"),
    ("etcd_tls", "--cacert, and the scheme in --endpoints"),
    ("etcd_usage_dir", "TMPDIR"),
    ("fingerprint", "--fingerprint"),
    ("instance_credentials: true", "--s3-option instance_credentials=true"),
];

/// A flag, and its value if it has one.
type Flag = (String, Option<String>);

/// A call of `quorum-etcd`, as far as a suggested one repeats it.
#[derive(Clone, Debug, Default)]
pub struct Program {
    /// The name or the path by which it was started.
    pub name: String,
    /// The flags that reach the cluster, without a password.
    pub cluster: Vec<Flag>,
    /// Those that choose the source, without its moment.
    pub source: Vec<Flag>,
    /// Those with which etcdctl reaches the same cluster. It finds no certificates by itself.
    pub etcdctl: Vec<Flag>,
}

pub(crate) fn flag(variable: &str) -> Option<&'static str> {
    FLAGS.iter().find(|(name, _)| *name == variable).map(|(_, flag)| *flag)
}

impl Program {
    /// A call of etcdctl for the same cluster.
    #[must_use]
    pub fn etcdctl(&self, words: &str) -> String {
        let flags = self.etcdctl.iter().flat_map(written);
        Vec::from_iter(["etcdctl", words].map(String::from).into_iter().chain(flags)).join(" ")
    }

    /// `None` if only a playbook can do it.
    pub(crate) fn render(&self, command: &Command) -> Option<String> {
        let (subcommand, repeated) = match (command.playbook, command.tags.join(",").as_str()) {
            (None, "") if command.member.is_none() => (None, Vec::new()),
            (Some(Playbook::Backup), "etcd_list") => (Some("backups"), self.source.clone()),
            (Some(Playbook::Status), "etcd_usage") => (Some("usage"), self.cluster.clone()),
            (Some(Playbook::Restore), "etcd_keys") => (Some("put-back"), [&self.source[..], &self.cluster].concat()),
            (Some(Playbook::Maintain), "etcd_disarm") => return Some(self.etcdctl("alarm disarm")),
            (Some(Playbook::Maintain), "etcd_defrag") => return Some(self.etcdctl("defrag")),
            _ => return None,
        };
        let (mut flags, key) = own_flags(command)?;
        let selects = |(name, _): &Flag| name == "--namespace" || name == "--object";
        if subcommand == Some("put-back") && key.is_none() && !flags.iter().any(selects) {
            flags.push(("--all".into(), None));
        }

        let repeated = repeated.iter().filter(|(name, _)| flags.iter().all(|(own, _)| own != name));
        let mut words = Vec::from_iter(flags.iter().chain(repeated).flat_map(written));
        match key {
            Some(key) if key.starts_with('-') => words.extend(["--".to_owned(), quoted(key)]),
            Some(key) => words.insert(0, quoted(key)),
            None => {}
        }
        words.splice(..0, subcommand.map(|subcommand| format!("{} {subcommand}", quoted(&self.name))));
        Some(words.join(" "))
    }
}

/// The flags for the variables of a command, and its key or prefix. `None` if a variable has no flag.
fn own_flags(command: &Command) -> Option<(Vec<Flag>, Option<&str>)> {
    let (mut flags, mut key) = (Vec::new(), None);
    for (name, value) in command.variables.iter().filter(|(_, value)| *value != "") {
        match (name.as_str(), value) {
            ("etcd_restore_prefix", _) => key = value.as_str(),
            ("etcd_restore_key", _) => {
                key = Some(value.as_str()?);
                flags.push(("--exact".into(), None));
            }
            (_, Value::Bool(true)) => flags.push((flag(name)?.into(), None)),
            (_, Value::String(text)) => flags.push((flag(name)?.into(), Some(text.clone()))),
            _ => flags.push((flag(name)?.into(), Some(value.to_string()))),
        }
    }

    for force in &command.force {
        flags.push(((*force == Force::OtherCluster).then_some("--other-cluster")?.into(), None));
    }
    Some((flags, key))
}

fn written((name, value): &Flag) -> Vec<String> {
    match value {
        Some(value) if value.starts_with('-') => vec![format!("{name}={}", quoted(value))],
        Some(value) => vec![name.clone(), quoted(value)],
        None => vec![name.clone()],
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Invocation, Setting};

    fn invocation() -> Invocation {
        let [cluster, source] = [("--endpoints", "a:1"), ("--from", "my backups")]
            .map(|(name, value)| vec![(name.into(), Some(value.into()))]);
        Invocation {
            program: Some(Program { name: "./qe".into(), etcdctl: cluster.clone(), cluster, source }),
            ..Invocation::unknown()
        }
    }

    #[test]
    fn a_command_repeats_the_flags_that_it_does_not_set() {
        let keys = Playbook::Restore.run().limit("main").tag("etcd_keys");
        let commands = [
            Playbook::Backup.run().tag("etcd_list"),
            keys.clone().set("etcd_restore_key", "-a b").set("etcd_restore_revision", 7),
            keys.clone()
                .set("etcd_restore_prefix", "/app/")
                .set("etcd_snapshot", "x.db")
                .set("etcd_restore_delete", true),
            keys.set("etcd_restore_until", 9),
            Command::again().set("etcd_restore_time", "").set("etcd_restore_revision", 7).force(Force::OtherCluster),
            Playbook::Maintain.run().tag("etcd_disarm"),
            Playbook::Recover.run(),
        ];
        assert_eq!(
            commands.map(|command| command.render(&invocation())),
            [
                "./qe backups --from 'my backups'",
                "./qe put-back --exact --at 7 --from 'my backups' --endpoints a:1 -- '-a b'",
                "./qe put-back /app/ --from x.db --delete --endpoints a:1",
                "./qe put-back --until 9 --all --from 'my backups' --endpoints a:1",
                "--at 7 --other-cluster",
                "etcdctl alarm disarm --endpoints a:1",
                "ansible-playbook quorum.etcd.etcd_recover",
            ]
        );
        assert_eq!(Setting::Identity.render(&invocation()), "--identity");
    }
}
