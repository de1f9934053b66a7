//! The real fapolicyd with its sample rules: a run is refused before it stops a member that could not start again, and the rules in
//! the refusal and in the manual let everything work.

use super::{Site, steps};
use crate::bed::Play;
use crate::say;
use anyhow::{Context, Result, ensure};
use std::fs;

/// Both policies that the samples describe. Those for a build root need a user that does not exist.
const ENFORCE: &str = "mkdir -p /etc/fapolicyd/rules.d; cd /etc/fapolicyd/rules.d; rm -f ./*
    cp /usr/share/fapolicyd/sample-rules/*.rules .; rm 22-buildroot.rules";

/// Waits until it denies a program: the daemon starts to enforce some time after systemctl has returned.
const ENFORCES: &str = "cp /usr/bin/true /var/lib/stranger
    timeout 1200 sh -c 'while setpriv --reuid=nobody /var/lib/stranger; do sleep 1; done'; rm /var/lib/stranger";

const RESTART: &str = "systemctl restart fapolicyd";

pub(super) fn run(site: &mut Site<'_>) -> Result<()> {
    deny(site)?;
    // The modules run the programs of an archive outside of the sandbox.
    refused(site, "etcd-restore.yml", steps::RESTORE.words).context("with the sandbox")?;
    site.set(&[("etcd_sandbox", "false")])?;
    let advice = refused(site, "etcd.yml", &[]).context("without the sandbox")?;
    site.machine.shell(&advice)?;
    site.machine.shell(ENFORCES)?;
    let process = main_process(site)?;
    site.play("etcd.yml", &[]).with_context(|| format!("after: {advice}"))?;
    ensure!(main_process(site)? != process, "the member was not restarted");
    site.is_settled()?;
    say("fapolicyd  runs are refused without a change, and pass after the command that the refusal names");

    deny(site)?;
    let (path, rules) = manual(site)?;
    site.machine.shell(&format!("cat >{path} <<'RULES'\n{rules}RULES\n{RESTART}"))?;
    site.machine.shell(ENFORCES)?;
    site.machine.shell("systemctl restart etcd; systemctl start etcd-backup; systemctl start etcd-drill")?;
    site.play("etcd-restore.yml", steps::RESTORE.words)?;
    site.serves()?;
    say("fapolicyd  with the rules of the manual, a restart, a backup, a drill and a restore work");
    site.machine.shell("sync").map(drop)
}

/// Lets only the sample rules apply.
fn deny(site: &Site<'_>) -> Result<()> {
    site.machine.shell(&format!("{ENFORCE}; {RESTART}; {ENFORCES}")).map(drop)
}

fn main_process(site: &Site<'_>) -> Result<String> {
    site.machine.shell("systemctl is-active etcd; systemctl show --property=MainPID etcd")
}

/// The run has to be refused, and to leave the member and its files alone. Returns the command that it names.
fn refused(site: &Site<'_>, playbook: &str, words: &[&str]) -> Result<String> {
    let before = (site.machine.listing()?, main_process(site)?);
    let played = site.campaign.play(&Play { playbook, inventory: None, words })?;
    ensure!(!played.succeeded && played.text.contains("untrusted_program"), "it was not refused:\n{}", played.text);
    ensure!(before == (site.machine.listing()?, main_process(site)?), "it has changed the host:\n{}", played.text);
    let text = played.text.split_whitespace().collect::<Vec<_>>().join(" ");
    let advice = text.split_once("allow it there: ").and_then(|(_, rest)| rest.split_once(RESTART));
    Ok(format!("{}{RESTART}", advice.with_context(|| format!("it names no command:\n{}", played.text))?.0))
}

/// The file that the manual names, and the rules for it.
fn manual(site: &Site<'_>) -> Result<(String, String)> {
    let page = fs::read_to_string(site.campaign.root.join("docs/guides/hardened_hosts.md"))?;
    let (_, section) = page.split_once("\n## fapolicyd\n").context("the manual has no section on fapolicyd")?;
    let path = section.split('`').find(|word| word.ends_with(".rules")).context("the manual names no file")?;
    let rules =
        section.split("```").find_map(|block| block.strip_prefix("text\n")).context("the manual has no rules")?;
    Ok((path.to_owned(), rules.to_owned()))
}
