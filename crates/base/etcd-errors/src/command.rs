//! A command that a message suggests, as data. This is the only place that writes one.

use crate::{Force, Invocation, setting};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};
use std::fmt::Display;

/// Where `ansible-galaxy` installs the scripts by default.
const USUAL_SCRIPTS: &str = "~/.ansible/collections/ansible_collections/quorum/etcd/scripts";

/// The playbooks, by their names in the collection.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq, derive_more::Display)]
#[display("{}", self.run())]
#[expect(missing_docs, reason = "the names say it")]
pub enum Playbook {
    #[serde(rename = "etcd")]
    Etcd,
    #[serde(rename = "etcd_adopt")]
    Adopt,
    #[serde(rename = "etcd_backup")]
    Backup,
    #[serde(rename = "etcd_consumers")]
    Consumers,
    #[serde(rename = "etcd_maintain")]
    Maintain,
    #[serde(rename = "etcd_monitor")]
    Monitor,
    #[serde(rename = "etcd_recover")]
    Recover,
    #[serde(rename = "etcd_rm", alias = "etcd_remove")]
    Remove,
    #[serde(rename = "etcd_restore")]
    Restore,
    #[serde(rename = "etcd_status")]
    Status,
    #[serde(rename = "etcd_upgrade")]
    Upgrade,
}

/// A run of a playbook, or of the script `etcd-rm`.
#[derive(Clone, Debug, Default, Serialize, PartialEq, Eq, derive_more::Display)]
#[display("{}", self.render(Invocation::current()))]
pub struct Command {
    /// `None` stands for the user's last command, with the options below added.
    pub playbook: Option<Playbook>,
    /// `-l`
    pub limit: Option<String>,
    /// `-t`
    pub tags: Vec<String>,
    /// `-e`, except for `etcd_force`.
    pub variables: Map<String, Value>,
    /// The values of `etcd_force`.
    pub force: Vec<Force>,
    /// The address that the script `etcd-rm` is run with, instead of a playbook.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub member: Option<String>,
    /// `-i`, if that is not the user's own.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub inventory: Option<String>,
    /// `ANSIBLE_PLAYBOOK_DIR`, likewise.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub playbook_dir: Option<String>,
    /// The step that a person takes first. Without one, the command works as things are.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub after: Option<Manual>,
}

/// A step for a person. The message has its details.
#[derive(Clone, Copy, Debug, Serialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum Manual {
    /// Something on a host, such as mounting a disk or starting another installer's unit.
    RepairHost,
    /// A change of the inventory, or of other files on the controller.
    EditInventory,
}

impl Playbook {
    /// The one that runs this role.
    #[must_use]
    pub fn of_role(role: &str) -> Option<Self> {
        serde_json::from_value(role.into()).ok()
    }

    /// The command without options.
    #[must_use]
    pub fn run(self) -> Command {
        Command { playbook: Some(self), ..Command::default() }
    }

    /// Its name in the installed collection.
    #[must_use]
    pub fn qualified_name(self) -> String {
        format!("quorum.etcd.{}", json!(self).as_str().unwrap_or_default())
    }

    /// Its file in a checkout.
    #[must_use]
    pub fn file_name(self) -> String {
        format!("{}.yml", json!(self).as_str().unwrap_or_default().replace('_', "-"))
    }
}

impl Command {
    /// The user's last command, to which options are added. Only these are written.
    #[must_use]
    pub fn again() -> Self {
        Self::default()
    }

    /// Removes the member with this address. Unlike the playbook, the script finds out whether the inventory has its host.
    #[must_use]
    pub fn remove_member(address: impl Display) -> Self {
        Self { member: Some(address.to_string()), ..Self::default() }
    }

    /// The user's last command with a higher timeout.
    #[must_use]
    pub fn wait_longer() -> Self {
        Self::again().set("etcd_timeout", "SECONDS")
    }

    /// Limits it to these hosts or groups, separated by commas.
    #[must_use]
    pub fn limit(self, hosts: impl Display) -> Self {
        Self { limit: Some(crate::invocation::pattern(hosts.to_string())), ..self }
    }

    /// Runs it with this inventory instead of the user's.
    #[must_use]
    pub fn inventory(self, path: impl Display) -> Self {
        Self { inventory: Some(path.to_string()), ..self }
    }

    /// Limits it as the user has limited this run.
    #[must_use]
    pub fn same_limit(self) -> Self {
        Self { limit: Invocation::current().limit.clone(), ..self }
    }

    /// Runs it as if the playbook were in this directory.
    #[must_use]
    pub fn beside(self, directory: &str) -> Self {
        Self { playbook_dir: Some(directory.to_owned()), ..self }
    }

    /// Makes it depend on a step that a person takes first.
    #[must_use]
    pub fn after(self, step: Manual) -> Self {
        Self { after: Some(step), ..self }
    }

    /// Adds a tag.
    #[must_use]
    pub fn tag(mut self, tag: &str) -> Self {
        self.tags.push(tag.to_owned());
        self
    }

    /// Adds a variable.
    #[must_use]
    pub fn set(mut self, name: &str, value: impl Serialize) -> Self {
        self.variables.insert(name.to_owned(), json!(value));
        self
    }

    /// Adds a value of `etcd_force`.
    #[must_use]
    pub fn force(mut self, force: Force) -> Self {
        self.force.push(force);
        self
    }

    /// The options that a task outside of the roles sets instead, if this only adds to the user's last command.
    fn as_options(&self, invocation: &Invocation) -> Option<String> {
        let variables = self.variables.iter();
        let variables = variables.filter_map(|(name, value)| setting::for_variable(name, value.as_str()?, invocation));
        let forces = self.force.iter().filter_map(|force| setting::for_force(*force, invocation));
        let options: Vec<String> = variables.chain(forces).collect();
        (self.playbook.is_none() && self.member.is_none() && !options.is_empty()).then(|| options.join(" and "))
    }

    /// A second `-e etcd_force` replaces the first, so one that is added to the user's last command repeats its values.
    fn forces(&self, invocation: &Invocation) -> impl Iterator<Item = &Force> {
        let replaces = self.playbook.is_none() && self.member.is_none() && !self.force.is_empty();
        let given = Force::ALL.iter().filter(|force| invocation.forced.iter().any(|word| word == force.word()));
        self.force.iter().chain(given.filter(move |force| replaces && !self.force.contains(force)))
    }

    /// The command line, which can be pasted into a shell; or the options for the user's own task.
    #[must_use]
    pub fn render(&self, invocation: &Invocation) -> String {
        if let Some(line) = invocation.program.as_ref().and_then(|program| program.command(self)) {
            return line;
        }
        if let Some(options) = self.as_options(invocation) {
            return options;
        }

        if invocation.names_only && self.needs_description() {
            let described = self.clone().inventory(ADOPTED);
            return format!("{} && {}", Playbook::Adopt.run().render(invocation), described.render(invocation));
        }

        let program = self.program(invocation);
        // Another inventory has other groups and variables.
        let inherits = program.is_some() && self.inventory.is_none();
        let directory = self.playbook_dir.as_ref().or(invocation.playbook_dir.as_ref().filter(|_| inherits));
        let mut words =
            Vec::from_iter(directory.map(|directory| format!("ANSIBLE_PLAYBOOK_DIR={}", quoted(directory))));
        let mut inherited = if program.is_some() { invocation.access.clone() } else { Vec::new() };
        if inherits {
            inherited.extend(invocation.extra_vars.iter().flat_map(|value| ["-e".to_owned(), value.clone()]));
        }
        words.extend(program);

        // The last `-e` for a variable counts. The script passes on what follows `--`.
        let options = match &self.member {
            Some(_) if !inherited.is_empty() => [self.options(invocation), vec!["--".to_owned()], inherited].concat(),
            _ => [inherited, self.options(invocation)].concat(),
        };
        words.extend(options.iter().map(|word| quoted(word)));
        words.join(" ")
    }

    /// The words before the options. None for the user's last command.
    fn program(&self, invocation: &Invocation) -> Option<String> {
        if let Some(address) = &self.member {
            let scripts = match &invocation.scripts {
                _ if !invocation.installed => "bin".to_owned(),
                Some(directory) => quoted(directory),
                None => USUAL_SCRIPTS.to_owned(),
            };
            return Some(format!("{scripts}/etcd-rm {}", quoted(address)));
        }

        Some(match (self.playbook?, &invocation.own_playbook) {
            (Playbook::Etcd, Some(own)) => format!("ansible-playbook {}", quoted(own)),
            (playbook, _) if invocation.installed => format!("ansible-playbook {}", playbook.qualified_name()),
            (playbook, _) => format!("./{}", playbook.file_name()),
        })
    }

    /// Whether it is a new command line that reads a backup, and names no key for that.
    fn needs_identity(&self) -> bool {
        let reads =
            ["etcd_snapshot", "etcd_restore_time", "etcd_restore_revision"].into_iter().any(|name| self.sets(name));
        self.playbook.is_some() && reads && !self.sets(IDENTITY)
    }

    /// Whether it works only with an inventory that describes the members, and names none.
    fn needs_description(&self) -> bool {
        let finds_them = match self.playbook {
            None | Some(Playbook::Recover | Playbook::Restore) => true,
            Some(Playbook::Adopt) => self.tags.is_empty(),
            Some(_) => false,
        };
        !finds_them && self.inventory.is_none()
    }

    fn sets(&self, name: &str) -> bool {
        self.variables.iter().any(|(given, _)| given == name)
    }

    /// The variables of the last command that this one repeats.
    fn repeated<'a>(&self, invocation: &'a Invocation) -> impl Iterator<Item = (&'a str, &'a String)> {
        let repairs = matches!(self.playbook, Some(Playbook::Recover | Playbook::Restore));
        let repairing = invocation.repairing.iter().filter(move |(name, _)| repairs && !self.sets(name));
        let identity = invocation.identity.iter().filter(|_| self.needs_identity()).map(|path| (IDENTITY, path));
        identity.chain(repairing.map(|(name, value)| (name.as_str(), value)))
    }

    fn options(&self, invocation: &Invocation) -> Vec<String> {
        let force: Vec<String> = self.forces(invocation).map(Force::to_string).collect();
        let limit = self.limit.iter().map(|hosts| ("-l", hosts.clone()));
        let tags = (!self.tags.is_empty()).then(|| ("-t", self.tags.join(",")));
        let variables = self.variables.iter().map(|(name, value)| ("-e", assignment(name, value)));
        let force = (!force.is_empty()).then(|| ("-e", format!("etcd_force={}", force.join(","))));
        let repeated = self.repeated(invocation).map(|(name, value)| ("-e", assignment(name, &value.as_str().into())));
        let force = force.into_iter().chain(repeated);
        let inventories = if self.inventory.is_some() { self.inventory.as_slice() } else { &invocation.inventories };
        let inventories = inventories.iter().filter(|_| self.playbook.is_some() || self.member.is_some());
        let options =
            limit.chain(tags).chain(variables).chain(force).chain(inventories.map(|path| ("-i", path.clone())));
        options.flat_map(|(option, value)| [option.to_owned(), value]).collect()
    }
}

/// The default of `etcd_adopt_inventory`.
const ADOPTED: &str = "etcd-adopted.yml";

/// The variable with the file of the private key for backups.
const IDENTITY: &str = "etcd_backup_identity";

/// Ansible splits `NAME=VALUE` at white space, removes quotes, and makes a string of any value. JSON has none of that.
fn assignment(name: &str, value: &Value) -> String {
    let is_special = |character: char| character.is_whitespace() || "'\"\\".contains(character);
    match value {
        Value::String(text) if !text.contains(is_special) => format!("{name}={text}"),
        Value::Bool(_) | Value::Number(_) => format!("{name}={value}"),
        _ => format!("{{\"{name}\": {value}}}"),
    }
}

/// The word for a shell. It expands braces only around a comma or two dots, so `{version}` needs no quotes.
///
/// `shlex` would quote every word with `=` or `,`, and so most of the commands that users read: `-e 'etcd_force=true' -l 'a,b'`.
#[must_use]
pub fn quoted(word: &str) -> String {
    let is_plain = |character: char| character.is_ascii_alphanumeric() || "_-+=.,:/@%".contains(character);
    // A last comma, as in an inventory of one host, would look like a part of the sentence.
    if !word.is_empty() && !word.ends_with(',') && word.replace("{version}", "").chars().all(is_plain) {
        return word.to_owned();
    }
    format!("'{}'", word.replace('\'', r"'\''"))
}

impl From<Playbook> for Command {
    fn from(playbook: Playbook) -> Self {
        playbook.run()
    }
}

impl From<Force> for Command {
    fn from(force: Force) -> Self {
        Self::again().force(force)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_is_written_as_the_user_runs_playbooks() {
        let command = Playbook::Remove.run().limit("a,b").tag("etcd_data").force(Force::Bootstrap);
        let options = "-l a,b -t etcd_data -e etcd_force=bootstrap";
        assert_eq!(command.render(&Invocation::default()), format!("./etcd-rm.yml {options}"));
        let installed = Invocation { inventories: vec!["my hosts.yml".into(), "prod".into()], ..Invocation::unknown() };
        assert_eq!(
            command.render(&installed),
            format!("ansible-playbook quorum.etcd.etcd_rm {options} -i 'my hosts.yml' -i prod")
        );
        assert_eq!(Command::from(Force::InUse).render(&installed), "-e etcd_force=in_use");
    }

    #[test]
    fn an_added_override_keeps_those_of_the_last_command() {
        let last = Invocation { forced: vec!["downgrade".into(), "release".into()], ..Invocation::default() };
        assert_eq!(Command::from(Force::Release).render(&last), "-e etcd_force=release,downgrade");
        assert_eq!(Command::wait_longer().render(&last), "-e etcd_timeout=SECONDS");
        assert_eq!(Playbook::Etcd.run().force(Force::Restart).render(&last), "./etcd.yml -e etcd_force=restart");
    }

    #[test]
    fn a_restore_gets_the_key_that_the_user_has_named() {
        let invocation = Invocation { identity: Some("key.txt".into()), ..Invocation::default() };
        let restore = Playbook::Restore.run().set("etcd_snapshot", "latest");
        let expected = "./etcd-restore.yml -e etcd_snapshot=latest -e etcd_backup_identity=key.txt";

        assert_eq!(restore.render(&invocation), expected);
        assert_eq!(restore.set(IDENTITY, "key.txt").render(&invocation).matches(IDENTITY).count(), 1);
        assert_eq!(Playbook::Recover.run().render(&invocation), "./etcd-recover.yml");
    }

    #[test]
    fn a_repair_gets_what_stood_in_for_an_inventory() {
        let repairing = [("etcd_root_password".to_owned(), "PASSWORD".to_owned())].into();
        let invocation = Invocation { repairing, ..Invocation::default() };

        assert_eq!(Playbook::Recover.run().render(&invocation), "./etcd-recover.yml -e etcd_root_password=PASSWORD");
        assert!(
            Playbook::Recover
                .run()
                .set("etcd_root_password", "NEW")
                .render(&invocation)
                .ends_with("yml -e etcd_root_password=NEW")
        );
        assert_eq!(Playbook::Etcd.run().render(&invocation), "./etcd.yml");
    }

    #[test]
    fn other_playbooks_get_an_inventory_in_place_of_host_names() {
        let invocation = Invocation { names_only: true, inventories: vec!["a,".into()], ..Invocation::default() };

        let expected = "./etcd-adopt.yml -i 'a,' && ./etcd-backup.yml -i etcd-adopted.yml";
        assert_eq!(Playbook::Backup.run().render(&invocation), expected);
        assert_eq!(Playbook::Recover.run().render(&invocation), "./etcd-recover.yml -i 'a,'");
    }

    #[test]
    fn the_script_is_named_by_its_path() {
        let command = Command::remove_member("fd00::1");
        assert_eq!(command.render(&Invocation::default()), "bin/etcd-rm fd00::1");
        assert_eq!(command.render(&Invocation::unknown()), format!("{USUAL_SCRIPTS}/etcd-rm fd00::1"));
        let installed =
            Invocation { inventories: vec!["prod".into()], scripts: Some("/a b".into()), ..Invocation::unknown() };
        assert_eq!(command.render(&installed), "'/a b'/etcd-rm fd00::1 -i prod");
    }

    #[test]
    fn values_reach_ansible_as_they_are() {
        let set = |value: Value| Command::again().set("x", value).to_string();
        assert_eq!(set(json!("host:/a.db")), "-e x=host:/a.db");
        assert_eq!(set(json!("$(a)")), "-e 'x=$(a)'");
        assert_eq!(set(json!("it's here")), r#"-e '{"x": "it'\''s here"}'"#);
        assert_eq!(set(json!(["1a"])), r#"-e '{"x": ["1a"]}'"#);
    }

    #[test]
    fn a_command_sees_the_variables_and_hosts_of_the_users_play() {
        let site = Invocation {
            inventories: vec!["inventory/hosts.yml".into()],
            scripts: Some("/s".into()),
            playbook_dir: Some("my plays".into()),
            own_playbook: Some("site.yml".into()),
            access: vec!["-J".into()],
            extra_vars: vec!["@vault.yml".into()],
            ..Invocation::unknown()
        };
        let start = "ANSIBLE_PLAYBOOK_DIR='my plays'";
        let (inherited, inventory) = ("-J -e @vault.yml", "-i inventory/hosts.yml");

        assert_eq!(
            Playbook::Remove.run().set("etcd_safeguard", false).render(&site),
            format!("{start} ansible-playbook quorum.etcd.etcd_rm {inherited} -e etcd_safeguard=false {inventory}")
        );
        assert_eq!(
            Playbook::Etcd.run().render(&site),
            format!("{start} ansible-playbook site.yml {inherited} {inventory}")
        );
        assert_eq!(
            Command::remove_member("a").render(&site),
            format!("{start} /s/etcd-rm a {inventory} -- {inherited}")
        );
        assert_eq!(
            Playbook::Status.run().inventory("new.yml").render(&site),
            "ansible-playbook quorum.etcd.etcd_status -J -i new.yml"
        );
        assert_eq!(Command::wait_longer().render(&site), "-e etcd_timeout=SECONDS");
    }
}
