//! The newest Patroni at its default timing, which must keep PostgreSQL's leadership.

use crate::bed::Campaign;
use anyhow::{Result, ensure};

const INSTALL: &str = r#"set -e
cat >/etc/patroni/config.yml <<CONFIG
scope: pg-main
namespace: /pg
name: $(hostname)
restapi: {listen: '0.0.0.0:8008', connect_address: '$(hostname -I | cut -d' ' -f1):8008'}
bootstrap:
  dcs: {}
  initdb: [no-sync]
postgresql:
  listen: 0.0.0.0:5432
  connect_address: $(hostname -I | cut -d' ' -f1):5432
  data_dir: /var/lib/postgresql/15/main
  bin_dir: /usr/lib/postgresql/15/bin
  authentication: {superuser: {username: postgres}, replication: {username: replicator}}
CONFIG
chown postgres: /etc/patroni/config.yml
mkdir -p /etc/systemd/system/patroni.service.d
printf '[Service]\nEnvironment=PYTHONPATH=/opt/patroni\n' >/etc/systemd/system/patroni.service.d/newest.conf
systemctl daemon-reload"#;

/// The journal of the running process.
const JOURNAL: &str = "journalctl --output=short-precise _SYSTEMD_INVOCATION_ID=$(systemctl show patroni --property=InvocationID --value)";

const PAUSE: &str = "
import json, sys, time, urllib.request as request
paused, api = json.loads(sys.argv[1]), 'http://127.0.0.1:8008'
request.urlopen(request.Request(api + '/config', json.dumps({'pause': paused}).encode(), method='PATCH'), timeout=60)
for _ in range(120):
    if json.load(request.urlopen(api + '/patroni')).get('pause', False) == paused:
        sys.exit()
    time.sleep(0.5)
sys.exit('Patroni has not applied it')
";

const LEADS: &str = "the leader with the lock";

/// Patroni on a host of the shape `clients`.
pub(crate) struct Patroni<'a> {
    pub(crate) campaign: &'a Campaign,
    pub(crate) host: &'a str,
}

impl Patroni<'_> {
    /// Everything but its settings for etcd.
    pub(crate) fn install(&self) -> Result<()> {
        self.campaign.on(self.host, INSTALL).map(drop)
    }

    /// Starts a new process, and waits until it leads.
    pub(crate) fn restart(&self) -> Result<()> {
        self.campaign.on(self.host, "systemctl restart patroni")?;
        self.await_leadership()
    }

    fn await_leadership(&self) -> Result<()> {
        let script = format!(
            "for try in $(seq 120); do {JOURNAL} | grep --quiet '{LEADS}' && exit; sleep 1; done; {JOURNAL}; exit 1"
        );
        self.campaign.on(self.host, &script).map(drop)
    }

    /// Like `patronictl pause --wait`, or `resume`.
    pub(crate) fn pause(&self, paused: bool) -> Result<()> {
        let command = ["exec", &self.campaign.bed, self.host, "python3", "-c", PAUSE, &paused.to_string()];
        self.campaign.hosts(&command).map(drop)
    }

    /// It has not given up the leadership since it took it.
    pub(crate) fn leads(&self) -> Result<()> {
        // A run may have restarted it.
        self.await_leadership()?;
        let journal = self.campaign.on(self.host, JOURNAL)?;
        let since = journal.split_once(LEADS).map(|(_, since)| since);
        let kept = since.is_some_and(|since| !since.to_lowercase().contains("demot"));
        let lines: Vec<&str> = journal.lines().filter(|line| line.contains("INFO") || line.contains("ERROR")).collect();
        ensure!(kept, "PostgreSQL has lost its leadership:\n{}", lines[lines.len().saturating_sub(40)..].join("\n"));
        Ok(())
    }
}
