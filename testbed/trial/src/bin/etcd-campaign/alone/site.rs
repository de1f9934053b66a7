//! Three members with the autopilot, a host with Patroni, and a receiver on this machine.

use crate::bed::{Campaign, Play};
use crate::patroni::Patroni;
use crate::view::member;
use crate::watching::{name, names};
use anyhow::{Result, anyhow, ensure};
use etcd_testbed::Receiver;
use serde_json::json;
use std::fs;

pub(super) const ALL: [usize; 3] = [0, 1, 2];
/// In megabytes.
pub(super) const QUOTA: u32 = 40;
const APPLICATIONS: &str = "etcd-4";

/// Gives all times in the memory, and that of the last task, the value `$0`. The first start waits for a run of the timer.
const SET_TIMES: &str = r#"systemctl start etcd-autopilot; cd /var/lib/etcd-autopilot; touch --date=@$0 tasks.lock
    sed -i -E "s/^( *\"(at|since|[a-z]+[.][a-z]+)\": )[0-9]+/\1$0/" memory.json"#;

pub(super) struct Site<'a> {
    pub(super) campaign: &'a Campaign,
    pub(super) receiver: Receiver,
}

impl<'a> Site<'a> {
    /// The only run of a playbook.
    pub(super) fn new(campaign: &'a Campaign) -> Result<Self> {
        campaign.fresh_hosts(3)?;
        let bed = campaign.directory()?;
        let members = fs::read_to_string(bed.join("inventory.yml"))?;
        campaign.hosts(&["add", &campaign.bed, "--flavour", "debian-12", "--etcd", "clients"])?;
        let address = fs::read_to_string(bed.join(APPLICATIONS).join("address"))?;
        fs::write(
            bed.join("inventory.yml"),
            format!("{members}\napplications: {{hosts: {{{}: {{}}}}}}\n", address.trim()),
        )?;

        let gateway = format!("10.10.{}.1", fs::read_to_string(bed.join("subnet"))?.trim());
        let site = Self { campaign, receiver: Receiver::start(gateway.parse()?) };
        let variables = json!({
            "etcd_notify": [{ "url": site.receiver.url("messages"), "format": "json" }],
            "etcd_quota_backend_bytes": QUOTA * 1_000_000,
            "etcd_backup_schedule": "2199-01-01 UTC",
            "etcd_config_extra": { "bcrypt-cost": 4 },
            "etcd_consumers": [{
                "name": "pg-main",
                "hosts": "applications",
                "preset": "patroni",
                "user": { "password": "Patroni.Secret", "readwrite": ["/pg/pg-main/"] },
                "certificate": { "directory": "/etc/patroni/etcd", "owner": "postgres" },
                "endpoints": { "format": "patroni", "path": "/etc/patroni/config.yml" },
            }],
        });
        fs::create_dir_all(bed.join("group_vars/etcd"))?;
        fs::write(bed.join("group_vars/etcd/alone.yml"), variables.to_string())?;

        site.patroni().install()?;
        let played = campaign.play(&Play { playbook: "etcd.yml", inventory: None, words: &[] })?;
        ensure!(played.succeeded, "the cluster was not created:\n{}", played.text);
        site.patroni().restart()?;
        Ok(site)
    }

    pub(super) fn patroni(&self) -> Patroni<'_> {
        Patroni { campaign: self.campaign, host: APPLICATIONS }
    }

    /// Runs a script in root's login shell, which has the settings of etcdctl.
    pub(super) fn on(&self, host: usize, script: &str) -> Result<String> {
        self.campaign.hosts(&["exec", &self.campaign.bed, &name(host), "bash", "-lec", script])
    }

    /// Runs a script that restarts a member, as a run of Ansible would. On a busy machine, a timer would otherwise tell that outage.
    pub(super) fn as_planned_work(&self, host: usize, script: &str) -> Result<()> {
        let set_last_task = |time: &str| {
            let touch = format!("touch --no-create --date={time} /var/lib/etcd-autopilot/tasks.lock");
            ALL.into_iter().try_for_each(|host| self.on(host, &touch).map(drop))
        };
        set_last_task("now")?;
        self.on(host, script)?;
        self.await_members()?;
        set_last_task("yesterday")
    }

    /// A command of testbed/hosts for one host.
    pub(super) fn host(&self, command: &str, host: usize) -> Result<()> {
        self.campaign.hosts(&[command, &self.campaign.bed, &name(host)]).map(drop)
    }

    /// Runs the job on these hosts side by side, as their timers do.
    pub(super) fn minute(&self, hosts: &[usize]) -> Result<()> {
        std::thread::scope(|scope| {
            let runs = Vec::from_iter(
                hosts.iter().map(|host| scope.spawn(|| self.on(*host, "systemctl start etcd-autopilot"))),
            );
            runs.into_iter().try_for_each(|run| run.join().map_err(|_| anyhow!("a minute has panicked"))?.map(drop))
        })
    }

    pub(super) fn let_days_pass(&self) -> Result<()> {
        ALL.into_iter().try_for_each(|host| self.move_memory(host, -3))
    }

    /// The hosts share this machine's clock. One that was set back shows as a memory of the future.
    pub(super) fn move_memory(&self, host: usize, days: i64) -> Result<()> {
        let time = (jiff::Timestamp::now().as_second() + days * 86_400).to_string();
        self.campaign.hosts(&["exec", &self.campaign.bed, &name(host), "sh", "-ec", SET_TIMES, &time]).map(drop)
    }

    /// Waits until all three vote and serve.
    pub(super) fn await_members(&self) -> Result<()> {
        self.campaign.agree(&names(), Some(&names().iter().map(|name| member(name, false)).collect()))?;
        names().iter().try_for_each(|host| self.campaign.etcdctl(host, &["get", "health"]).map(drop))
    }

    /// What the autopilots have logged last.
    pub(super) fn journals(&self) -> String {
        let journal = |host| {
            self.on(host, "journalctl --unit etcd-autopilot --lines 12").unwrap_or_else(|error| error.to_string())
        };
        ALL.map(journal).join("\n")
    }
}
