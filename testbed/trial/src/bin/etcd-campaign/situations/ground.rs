//! Three hosts with a cluster, each with its data on its own disk, and operations on them.

use crate::bed::{Campaign, Play, Played};
use crate::watching;
use anyhow::{Context, Result, anyhow, ensure};
use etcd_trial::sequence::step::Hosts;
use etcd_trial::situation::setting::{Change, Setting};
use etcd_trial::situation::{HOSTS, all};
use serde::Deserialize;
use std::fs;
use std::path::PathBuf;
use std::time::{Duration, Instant};

/// Additional variables of the inventory, so that runs wait less.
const VARIABLES: &str = "        etcd_timeout: 20\n        etcd_root_password: Etcd.Root\n";

/// The disk is a mounted directory. It only differs from a real disk in its size.
const DISK: &str = "mkdir -p /srv/disk /data
    grep -q /srv/disk /etc/fstab || echo '/srv/disk /data none bind 0 0' >>/etc/fstab
    systemctl daemon-reload
    mount /data";

/// The time limit of a boot.
const BOOT: Duration = Duration::from_secs(60);

#[derive(Deserialize)]
pub(super) struct Host {
    pub(super) name: String,
    pub(super) address: String,
}

/// The hosts, and the cluster before the situation.
pub(super) struct Ground<'a> {
    pub(super) campaign: &'a Campaign,
    pub(super) hosts: Vec<Host>,
    /// The directory with the hosts' disks.
    pub(super) directory: PathBuf,
    pub(super) cluster: u64,
    /// The number of keys of all writers.
    pub(super) held: usize,
}

/// An inventory of the hosts.
#[derive(Clone, Copy, Default)]
pub(super) struct Inventory<'a> {
    /// How it differs from the right one.
    pub(super) setting: Option<Setting>,
    /// Hosts with another address than they should have.
    pub(super) moved: Option<&'a Hosts>,
}

impl<'a> Ground<'a> {
    /// Creates hosts with a healthy cluster.
    pub(super) fn new(campaign: &'a Campaign) -> Result<Self> {
        campaign.fresh_hosts(HOSTS)?;
        let directory = campaign.directory()?;
        let hosts = serde_json::from_str(&fs::read_to_string(directory.join("hosts.json"))?)?;
        let mut ground = Self { campaign, hosts, directory, cluster: 0, held: 0 };
        ground.on(&all(), DISK)?;
        let played = ground.play("etcd.yml", Inventory::default(), &[])?;
        ensure!(played.succeeded, "the cluster cannot be made:\n{}", played.text);
        ground.cluster = campaign.view(&watching::name(0))?.cluster;
        Ok(ground)
    }

    pub(super) fn host(&self, number: u8) -> &Host {
        &self.hosts[usize::from(number) - 1]
    }

    pub(super) fn names(&self, hosts: &Hosts) -> Vec<&str> {
        hosts.iter().map(|host| self.host(*host).name.as_str()).collect()
    }

    /// The temporary address of a host.
    pub(super) fn other_address(&self, number: u8) -> String {
        let address = &self.host(number).address;
        let (net, _) = address.rsplit_once('.').unwrap_or_default();
        format!("{net}.{}", 100 + number)
    }

    /// Runs the script on each of the hosts. An error contains the script's output, not the script.
    pub(super) fn on(&self, hosts: &Hosts, script: &str) -> Result<Vec<String>> {
        let run = |name: &str| {
            let done = self.campaign.hosts(&["exec", &self.campaign.bed, name, "sh", "-c", script]);
            done.map_err(|failure| {
                let printed = failure.to_string().lines().skip(1).collect::<Vec<_>>().join("\n");
                anyhow!("{name}: {}", if printed.is_empty() { "a script failed" } else { &printed })
            })
        };
        self.names(hosts).into_iter().map(run).collect()
    }

    /// Runs a command of testbed/hosts on all these hosts.
    pub(super) fn bed(&self, command: &str, hosts: &Hosts) -> Result<()> {
        let mut words = vec![command, &self.campaign.bed];
        words.extend(self.names(hosts));
        self.campaign.hosts(&words).map(drop)
    }

    /// Boots them until sshd runs, even if they have no address.
    pub(super) fn boot(&self, hosts: &Hosts) -> Result<()> {
        self.bed("boot", hosts)?;
        self.await_on(hosts, "systemctl is-active --quiet ssh", BOOT).context("it does not boot")
    }

    /// Waits on each of the hosts until the script succeeds.
    pub(super) fn await_on(&self, hosts: &Hosts, script: &str, patience: Duration) -> Result<()> {
        let start = Instant::now();
        for host in hosts {
            while let Err(failure) = self.on(&Hosts::from([*host]), script) {
                if start.elapsed() > patience {
                    return Err(failure);
                }
                std::thread::sleep(Duration::from_millis(100));
            }
        }
        Ok(())
    }

    /// An undisturbed run of a playbook.
    pub(super) fn play(&self, playbook: &str, inventory: Inventory<'_>, words: &[&str]) -> Result<Played> {
        let path = self.inventory(inventory)?;
        self.campaign.play(&Play { playbook, inventory: Some(&path), words })
    }

    /// Writes the inventory, next to the one of the hosts, because the certificate authority is there.
    pub(super) fn inventory(&self, inventory: Inventory<'_>) -> Result<PathBuf> {
        let own = fs::read_to_string(self.directory.join("inventory.yml"))?;
        let (head, _) = own.split_once("      hosts:\n").context("the bed's inventory")?;
        let ssh = crate::members::SSH;
        let text = format!("{head}{ssh}{VARIABLES}{}      hosts:\n{}", self.group(inventory), self.lines(inventory));
        let path = self.directory.join("situation.yml");
        fs::write(&path, text)?;
        Ok(path)
    }

    /// The setting's line in the group's variables.
    fn group(&self, inventory: Inventory<'_>) -> String {
        let Some(Setting { text, change: Change::Group, .. }) = inventory.setting else { return String::new() };
        let authority = self.directory.join("other-pki");
        format!("        {}\n", text.replace("PKI", &authority.display().to_string()))
    }

    /// One line per host.
    fn lines(&self, inventory: Inventory<'_>) -> String {
        let change = inventory.setting.map(|setting| setting.change);
        let line = |number: u8| {
            let sequence = match (change, number) {
                (Some(Change::Swapped), 1 | 2) => 3 - number,
                (Some(Change::Renumbered), number) => number - 1,
                (_, number) => number,
            };
            let moved = inventory.moved.is_some_and(|moved| moved.contains(&number));
            let address = if moved { self.other_address(number) } else { self.host(number).address.clone() };
            let own = match inventory.setting {
                Some(Setting { text, change: Change::Host, .. }) if number == 1 => format!(", {text}"),
                _ => String::new(),
            };
            format!("        {address}: {{etcd_seq: {sequence}{own}}}\n")
        };
        let listed = |number: &u8| match change {
            Some(Change::Renumbered) => *number > 1,
            Some(Change::Shorter) => *number < HOSTS,
            _ => true,
        };
        (1..=HOSTS).filter(listed).map(line).collect()
    }
}
