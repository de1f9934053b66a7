//! Kills runs that change the password of an application. The next run must finish the change on all its hosts.

use crate::bed::{Campaign, Moment, Play};
use crate::say;
use anyhow::{Context, Result, ensure};
use etcd_trial::chance::Chance;
use serde_json::json;
use std::time::Instant;

const HOSTS: u8 = 3;

/// An application that reads its file when it starts.
const UNIT: &str = "printf '[Service]\\nExecStart=/bin/sh -c \"cp /etc/app/etcd.env /run/app.env; exec sleep infinity\"\\n' \
     >/etc/systemd/system/app.service; systemctl daemon-reload";

/// It has started with the current file, with which it can log in. There is no other user.
const CHECK: &str = "set -e; cmp /etc/app/etcd.env /run/app.env; grep --quiet \"$1\" /run/app.env
    (set -a; . /run/app.env; exec etcdctl put /app/key value)
    . /etc/profile.d/etcdctl.sh; [ \"$(etcdctl user list | wc -l)\" = 2 ]";

impl Campaign {
    pub(crate) fn consume(&self, points: u32, seed: u64) -> Result<()> {
        let mut chance = Chance::new(seed);
        self.fresh_hosts(HOSTS)?;
        let names = || (1..=HOSTS).map(|number| format!("etcd-{number}"));
        for host in names() {
            self.hosts(&["exec", &self.bed, &host, "sh", "-c", UNIT])?;
        }
        self.tell("etcd.yml", 0)?;
        for host in names() {
            self.hosts(&["exec", &self.bed, &host, "systemctl", "start", "app"])?;
        }
        let start = Instant::now();
        self.tell("etcd-consumers.yml", 1)?;
        let whole = start.elapsed();
        for point in 0..points {
            let number = point + 2;
            let moment = Moment::After(chance.moment(whole, point, points));
            let settings = settings(number);
            let play = Play { playbook: "etcd-consumers.yml", inventory: None, words: &["-e", &settings] };
            let killed = self.killed_play(&play, moment, None)?;
            killed.is_fair()?;
            let told = format!("consumers {:>2}/{points}  {}", point + 1, killed.told);
            self.tell("etcd-consumers.yml", number).with_context(|| told.clone())?;
            let changes = self.tell("etcd-consumers.yml", number).with_context(|| told.clone())?;
            ensure!(changes == 0, "{told}: the second run after that made {changes} changes");
            for host in names() {
                let words = ["exec", &self.bed, &host, "sh", "-c", CHECK, "check", &password(number)];
                self.hosts(&words).with_context(|| told.clone())?;
            }
            self.audit(None, &["-e", &settings]).with_context(|| told.clone())?;
            say(&told);
        }
        Ok(())
    }

    /// An undisturbed run with this password. Returns the number of changes.
    fn tell(&self, playbook: &str, number: u32) -> Result<usize> {
        let played = self.play(&Play { playbook, inventory: None, words: &["-e", &settings(number)] })?;
        ensure!(played.succeeded, "{playbook} failed:\n{}", played.text);
        Ok(played.changes())
    }
}

fn password(number: u32) -> String {
    format!("Secret.{number}x")
}

fn settings(number: u32) -> String {
    let app = json!({
        "name": "app", "hosts": ["etcd"], "unit": "app",
        "user": { "password": password(number), "readwrite": ["/app/"] },
        "certificate": { "directory": "/etc/app" },
        "endpoints": { "path": "/etc/app/etcd.env", "on_change": "restart" },
    });
    json!({ "etcd_consumers": [app] }).to_string()
}
