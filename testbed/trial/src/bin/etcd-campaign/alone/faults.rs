//! What happens in a round, and what has to hold two minutes later. Each ends with what a person would do afterwards.

use super::messages::Expected;
use super::site::{ALL, QUOTA, Site};
use crate::damage::{Damage, Entry};
use crate::watching::name;
use anyhow::{Result, ensure};
use etcd_trial::chance::Chance;
use std::time::Duration;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Fault {
    /// Writes of one quota in ten minutes.
    Churn,
    /// The quota is used up within a minute.
    NoSpace,
    /// A member's log or database is damaged.
    Damaged,
    /// A member has another value.
    Altered,
    /// Either of those two, and the host loses power during the repair.
    PowerCut,
    /// Damage on a host whose clock was set back.
    WrongClock,
    /// A host is cut off.
    Partition,
    /// A person stops a damaged member, while the receiver is down.
    Stopped,
    /// A person stops two members.
    LostQuorum,
    /// The disks of a member and of its autopilot are nearly full, and full.
    FullDisk,
}

pub(super) const FAULTS: [Fault; 10] = [
    Fault::Churn,
    Fault::NoSpace,
    Fault::Damaged,
    Fault::Altered,
    Fault::PowerCut,
    Fault::WrongClock,
    Fault::Partition,
    Fault::Stopped,
    Fault::LostQuorum,
    Fault::FullDisk,
];

const OUTAGE: &[&str] = &["members", "quorum"];
const OF_REPLACEMENT: &[&str] = &["members", "quorum", "data", "alarms", "quota"];

const ZERO_DATABASE: &str = "dd if=/dev/zero of=/data/etcd/member/snap/db bs=8192 count=1 conv=notrunc";
const BREAK_LOG: &str =
    "for log in /data/etcd/member/wal/*.wal; do dd if=/dev/urandom of=$log bs=1 seek=600 count=200 conv=notrunc; done";

/// Moves the data to a disk with 100 MB of room, and the autopilot's memory to one without any.
const FILL_DISKS: &str = "systemctl stop etcd; mv /data/etcd /srv/etcd; mkdir /data/etcd
    mount -t tmpfs -o size=$(($(du -sm /srv/etcd | cut -f1) + 300))m tmpfs /data/etcd; cp -a /srv/etcd/. /data/etcd; rm -r /srv/etcd
    systemctl start etcd etcd-autopilot; cp -a /var/lib/etcd-autopilot /srv/memory
    mount -t tmpfs -o size=1m tmpfs /var/lib/etcd-autopilot; cp -a /srv/memory/. /var/lib/etcd-autopilot; rm -r /srv/memory
    cat /dev/zero >/var/lib/etcd-autopilot/filler || true
    head -c $(($(df --output=avail /data/etcd | tail -1) - 100000))k /dev/zero >/data/etcd/filler";
const EMPTY_DISKS: &str = "systemctl stop etcd; rm /data/etcd/filler; cp -a /data/etcd /srv/etcd
    umount --lazy /data/etcd /var/lib/etcd-autopilot; rmdir /data/etcd; mv /srv/etcd /data/etcd; systemctl start etcd";

impl Fault {
    pub(super) fn stops_writes(self) -> bool {
        matches!(self, Self::NoSpace | Self::LostQuorum)
    }
}

pub(super) struct Round<'a> {
    pub(super) fault: Fault,
    site: &'a Site<'a>,
    chance: Chance,
    victim: usize,
    others: [usize; 2],
}

impl<'a> Round<'a> {
    pub(super) fn new(site: &'a Site<'a>, fault: Fault, mut chance: Chance) -> Self {
        let victim = chance.pick(&ALL).unwrap_or(0);
        Self { fault, site, chance, victim, others: [(victim + 1) % 3, (victim + 2) % 3] }
    }

    pub(super) fn happen(&mut self) -> Result<Expected> {
        match self.fault {
            Fault::Churn => self.churn(),
            Fault::NoSpace => self.no_space(),
            Fault::Damaged | Fault::Altered | Fault::PowerCut | Fault::WrongClock => self.replacement(),
            Fault::Partition => self.partition(),
            Fault::Stopped => self.stopped(),
            Fault::LostQuorum => self.lost_quorum(),
            Fault::FullDisk => self.full_disk(),
        }
    }

    /// Overwrites one key with that many megabytes. A write that fails ends it.
    fn write(&self, megabytes: u32) -> Result<String> {
        let put = "head -c 500000 /dev/zero | etcdctl --command-timeout 30s put /churn";
        self.site.on(self.victim, &format!("for _ in $(seq {}); do {put}; done", 2 * megabytes))
    }

    fn ensure_no_alarm(&self) -> Result<()> {
        let alarms = self.site.campaign.etcdctl("etcd-1", &["alarm", "list"])?;
        ensure!(alarms.trim().is_empty(), "the cluster has an alarm: {alarms}");
        Ok(())
    }

    fn two_minutes(&self, hosts: &[usize]) -> Result<()> {
        self.site.minute(hosts).and_then(|()| self.site.minute(hosts))
    }

    fn churn(&self) -> Result<Expected> {
        for _ in 0..10 {
            self.write(QUOTA / 10)?;
            self.site.minute(&ALL)?;
        }
        self.ensure_no_alarm()?;
        self.two_minutes(&ALL)?;
        Ok(Expected { told: &[], perhaps: &["quota"], repairs: 1..=4 })
    }

    /// A timer may come between, and make room.
    fn no_space(&self) -> Result<Expected> {
        ensure!(self.write(10 * QUOTA).is_err(), "the quota was never reached");
        self.two_minutes(&ALL)?;
        self.ensure_no_alarm()?;
        Ok(Expected { told: &[], perhaps: &["alarms", "quota"], repairs: 1..=3 })
    }

    fn damage(&mut self) -> Result<()> {
        let script = self.chance.pick(&[ZERO_DATABASE, BREAK_LOG]).unwrap_or_default();
        self.site.on(self.victim, &format!("systemctl stop etcd; {script}; systemctl start --no-block etcd")).map(drop)
    }

    fn replacement(&mut self) -> Result<Expected> {
        let (site, victim) = (self.site, self.victim);
        let entry = Entry { key: "/needle".into(), value: format!("A-needle-{}", self.chance.number()) };
        site.campaign.etcdctl(&name(victim), &["put", &entry.key, &entry.value])?;
        if self.fault == Fault::WrongClock {
            site.move_memory(victim, 400)?;
        }
        if self.fault == Fault::Altered || self.fault == Fault::PowerCut && self.chance.number().is_multiple_of(2) {
            site.campaign.damage(Damage::Differs, self.others[1], &entry)?;
        } else {
            self.damage()?;
        }

        if self.fault == Fault::PowerCut {
            self.cut_power_during_repair()?;
        }
        self.two_minutes(&ALL)?;
        let found = site.campaign.glance(&name(victim), &["get", &entry.key, "--print-value-only"])?;
        ensure!(found.trim() == entry.value, "{} has {found}", name(victim));
        site.on(victim, "ls -d /data/etcd.*/member; rm -r /data/etcd.*")?;
        Ok(Expected { told: &[], perhaps: OF_REPLACEMENT, repairs: 1..=1 })
    }

    fn cut_power_during_repair(&mut self) -> Result<()> {
        let begun = "until grep --quiet member_id /var/lib/etcd-autopilot/memory.json; do sleep 0.05; done";
        self.site
            .on(self.victim, &format!("systemctl start --no-block etcd-autopilot; timeout 120 sh -c '{begun}'"))?;
        std::thread::sleep(self.chance.moment(Duration::from_secs(4), 0, 1));
        self.site.host("power-cut", self.victim)?;
        self.site.host("power-on", self.victim)
    }

    /// The host that is cut off tells its own view once it is back.
    fn partition(&self) -> Result<Expected> {
        self.site.host("cut", self.victim)?;
        self.site.minute(&ALL)?;
        self.site.minute(&self.others)?;
        self.site.host("reconnect", self.victim)?;
        self.site.await_members()?;
        self.site.minute(&ALL)?;
        Ok(Expected { told: OUTAGE, perhaps: &["leader", "autopilot"], repairs: 0..=0 })
    }

    fn stopped(&self) -> Result<Expected> {
        let (site, database) = (self.site, "/data/etcd/member/snap/db");
        site.receiver.set_down(true);
        site.on(self.victim, &format!("systemctl stop etcd; cp -a {database} /srv/db; {ZERO_DATABASE}"))?;
        self.two_minutes(&ALL)?;

        site.on(
            self.victim,
            &format!("test $(systemctl is-active etcd) = inactive; mv /srv/db {database}; systemctl start etcd"),
        )?;
        site.receiver.set_down(false);
        site.await_members()?;
        site.minute(&ALL)?;
        Ok(Expected { told: OUTAGE, perhaps: &["autopilot"], repairs: 0..=0 })
    }

    fn lost_quorum(&self) -> Result<Expected> {
        let on_both = |script| self.others.into_iter().try_for_each(|host| self.site.on(host, script).map(drop));
        on_both("systemctl stop --no-block etcd")?;
        on_both("systemctl stop etcd")?;
        self.site.minute(&ALL)?;
        on_both("test $(systemctl is-active etcd) != active; systemctl start --no-block etcd")?;
        Ok(Expected { told: &["leader"], perhaps: &[], repairs: 0..=0 })
    }

    fn full_disk(&self) -> Result<Expected> {
        self.site.as_planned_work(self.victim, FILL_DISKS)?;
        self.two_minutes(&ALL)?;
        self.site.as_planned_work(self.victim, EMPTY_DISKS)?;
        Ok(Expected { told: &["disks"], perhaps: &[], repairs: 0..=0 })
    }
}
