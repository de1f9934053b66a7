//! Commands and settings as a user of `quorum-etcd` writes them. What only a playbook can do stays a command of Ansible.

use etcd_errors::{Advice, Command, Force, Playbook, Setting, Wording, quoted};
use etcd_stores::{StoreLogin, kind_of};
use itertools::Itertools;
use serde_json::Value;

/// A flag, and its value if it has one.
type Flag = (String, Option<String>);

/// A call of `quorum-etcd`, as far as a suggested one repeats it.
#[derive(Debug)]
pub(crate) struct Call {
    /// The name or the path by which it was started.
    pub(crate) name: String,
    /// The flags that reach the cluster, without a password.
    pub(crate) cluster: Vec<Flag>,
    /// The flags that choose the source, without its moment.
    pub(crate) source: Vec<Flag>,
    /// The flags with which etcdctl reaches the same cluster. It finds no certificates by itself.
    pub(crate) etcdctl: Vec<Flag>,
}

impl Call {
    /// The flags that reach the same source and the same cluster, each after a blank.
    pub(crate) fn same_flags(&self) -> String {
        self.source.iter().chain(&self.cluster).flat_map(written).map(|word| format!(" {word}")).join("")
    }
}

impl Wording for Call {
    fn setting(&self, setting: Setting) -> Option<&'static str> {
        flag_of_setting(setting)
    }

    fn advice(&self, advice: Advice<'_>) -> String {
        match advice {
            Advice::MatchAuthentication => "leave out --user".into(),
            Advice::StartMembers => {
                "start its other members; if they are lost, the command status has the steps".into()
            }
            Advice::ReadSnapshot => "name a snapshot or a recording with --from".into(),
            Advice::RepairCorruption => "the command status has the steps".into(),
            Advice::CompareData => self.etcdctl("endpoint hashkv --cluster"),
            Advice::RaiseRequestLimit(bytes) => {
                format!("restart the members one by one with etcd's --max-request-bytes {bytes}")
            }
            Advice::SetStoreLogin(address) => {
                let required = |login: StoreLogin| login.iter().filter(|field| field.is_required);
                let logins = kind_of(address).logins().map(|login| required(login).map(|field| field.variable));
                logins.map(|mut variables| variables.join(" and ")).join(", or ")
            }
            Advice::SetStoreOption { address, name, value } => {
                format!("--{} {name}={value}", crate::flags::store_flag(kind_of(address), "option"))
            }
            // No playbook may manage this etcd.
            Advice::RenewCertificate { reported, .. } => reported.into(),
        }
    }

    fn etcdctl(&self, words: &str) -> String {
        let flags = self.etcdctl.iter().flat_map(written);
        Vec::from_iter(["etcdctl", words].map(String::from).into_iter().chain(flags)).join(" ")
    }

    fn command(&self, command: &Command) -> Option<String> {
        let (subcommand, repeated) = match (command.playbook, command.tags.join(",").as_str()) {
            (None, "") if command.member.is_none() => (None, Vec::new()),
            (Some(Playbook::Backup), "etcd_list") => (Some("backups"), self.source.clone()),
            (Some(Playbook::Status), "") => (Some("status"), self.cluster.clone()),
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

fn flag_of_setting(setting: Setting) -> Option<&'static str> {
    Some(match setting {
        Setting::BackupDir => "--dir",
        Setting::BackupTimeout | Setting::Timeout => "--command-timeout",
        Setting::CaCert => "--cacert",
        Setting::ClientCertificate | Setting::ClientFiles => "--cert and --key",
        Setting::Cluster => "--cluster",
        Setting::ClusterId => "--cluster-id",
        Setting::CopyTo => "--to",
        Setting::Delete => "--delete",
        Setting::HistoryLimit => "--limit",
        Setting::Identity => "--identity",
        Setting::Login | Setting::RootPassword => "--user",
        Setting::MaxSize => "--max-size",
        Setting::Namespace => "--namespace",
        Setting::Overwrite => "--overwrite",
        Setting::Quota => "etcd's --quota-backend-bytes",
        Setting::RestorePrefix => "PREFIX",
        Setting::Revision | Setting::Time => "--at",
        Setting::Since => "--since",
        Setting::Snapshot => "--from",
        Setting::Timeline => "--timeline",
        Setting::Tls => "--cacert, and the scheme in --endpoints",
        Setting::UndoUntil | Setting::Until => "--until",
        Setting::UsageDir => "TMPDIR",
        _ => return None,
    })
}

/// The flag that sets what this variable of a suggested command sets.
fn flag(variable: &str) -> Option<&'static str> {
    match variable {
        "etcd_restore_object" => Some("--object"),
        "fingerprint" => Some("--fingerprint"),
        _ => flag_of_setting(Setting::of_variable(variable)?),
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
    use etcd_errors::Invocation;
    use std::sync::Arc;

    fn invocation() -> Invocation {
        let [cluster, source] = [("--endpoints", "a:1"), ("--from", "my backups")]
            .map(|(name, value)| vec![(name.into(), Some(value.into()))]);
        Invocation {
            program: Some(Arc::new(Call { name: "./qe".into(), etcdctl: cluster.clone(), cluster, source })),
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

    #[test]
    fn advice_names_playbooks_only_to_their_users() {
        let both = |advice: Advice<'_>| [advice.render(&invocation()), advice.render(&Invocation::default())];
        assert_eq!(both(Advice::MatchAuthentication), ["leave out --user", "enable it with ./etcd.yml -t etcd_auth"]);
        assert_eq!(
            both(Advice::CompareData),
            ["etcdctl endpoint hashkv --cluster --endpoints a:1", "./etcd-recover.yml"]
        );
    }
}
