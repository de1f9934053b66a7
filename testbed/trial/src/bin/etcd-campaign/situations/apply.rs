//! Causes problems on hosts, and corrects them.

use super::ground::Ground;
use anyhow::{Context, Result, ensure};
use etcd_trial::sequence::step::Hosts;
use etcd_trial::situation::trouble::{Beneath, Kind, Trouble};
use std::fs;
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::process::Command;

/// Removes the address when the host boots, before anything can use it.
const LATE: &str = "printf '[Unit]\\nDefaultDependencies=no\\nBefore=sysinit.target\\n[Service]\\nType=oneshot\\n\
    ExecStart=/sbin/ip address flush dev eth0 scope global\\n[Install]\\nWantedBy=sysinit.target\\n' \
    >/etc/systemd/system/no-address.service && systemctl enable --quiet no-address";

const KILL: &str = "systemctl kill --signal=KILL etcd";

/// A disk with some space for the start, and none afterwards; members that wait for others are not waited for. The mount is private, because
/// the original disk is visible through its source directory.
const FILL: &str = "set -e
    systemctl stop etcd
    mount --make-private /data
    mount -t tmpfs -o mode=755,size=$(($(du -sm /srv/disk | cut -f 1) + 100))m tmpfs /data
    cp -a /srv/disk/. /data/
    timeout 10 systemctl start etcd || true
    dd if=/dev/zero of=/data/filler bs=1M status=none || true
    systemctl kill --signal=KILL etcd";

/// Copies the data from the full disk back to the original one.
const REPLACE: &str = "set -e
    [ \"$(findmnt -n -o FSTYPE /data | tail -n 1)\" = tmpfs ] || exit 0
    systemctl stop etcd
    rm -rf /srv/disk/*
    cp -a /data/. /srv/disk/
    umount /data
    systemctl start --no-block etcd";

/// Deletes what no run inspects: moved data, unused directories, and files below the mount point.
const LEFTOVERS: &str = "set -e
    rm -rf /data/etcd.* /data/other* /data/rogue* /data/wal* /data/lost+found
    mkdir -p /run/beneath
    mount --bind / /run/beneath
    rm -rf /run/beneath/data/*
    umount /run/beneath";

impl Ground<'_> {
    /// Causes the problem.
    pub(super) fn apply(&self, trouble: &Trouble) -> Result<()> {
        let hosts = &trouble.hosts;
        let on = |script: &str| self.on(hosts, script).map(drop);
        match trouble.kind {
            Kind::Away(beneath) => {
                self.rebooted(hosts, || hosts.iter().try_for_each(|host| unmounted(&self.disk(*host), beneath)))
            }
            Kind::Swapped => self.rebooted(hosts, || self.swap(hosts)),
            Kind::Filled => on(FILL),
            Kind::ReadOnly => {
                on("systemctl stop etcd && mount -o remount,bind,ro /data && systemctl start --no-block etcd")
            }
            Kind::Owner => {
                on("systemctl stop etcd && chown -R root:root /data/etcd/member && systemctl start --no-block etcd")
            }
            Kind::AddressLate => {
                on(LATE)?;
                self.rebooted(hosts, || Ok(()))
            }
            Kind::AddressChanged => self.readdressed(hosts, |host| self.other_address(host)),
            Kind::Cut => self.bed("cut", hosts),
            Kind::Killed => on(KILL),
            Kind::Stopped => on("systemctl kill --signal=STOP etcd"),
            Kind::Hung => on("systemctl freeze etcd"),
            Kind::Ended => on("systemctl stop etcd"),
            Kind::Disabled => on("systemctl disable --quiet --now etcd"),
            Kind::NoBinary => on(&format!("mv /usr/bin/etcd /usr/bin/etcd.away && {KILL}")),
            Kind::DropIn(drop_in) => {
                let directory = "/etc/systemd/system/etcd.service.d";
                let text = drop_in.text.replace('\n', "\\n");
                on(&format!(
                    "mkdir -p {directory} && printf '[Service]\\n{text}' >{directory}/by-hand.conf &&
                     systemctl daemon-reload && {KILL}"
                ))
            }
            Kind::Reboot => self.rebooted(hosts, || Ok(())),
        }
        .with_context(|| trouble.to_string())
    }

    /// Corrects the problem, unless a run must do that. Corrections that a boot has made already are skipped.
    pub(super) fn correct(&self, trouble: &Trouble) -> Result<()> {
        let hosts = &trouble.hosts;
        let on = |script: &str| self.on(hosts, script).map(drop);
        match trouble.kind {
            Kind::Away(_) => on("sed -i 's,^#/srv,/srv,' /etc/fstab && systemctl daemon-reload &&
                { mountpoint -q /data || mount /data; }"),
            Kind::Swapped => self.rebooted(hosts, || self.swap(hosts)),
            Kind::Filled => on("rm -f /data/filler"),
            Kind::ReadOnly => on("mount -o remount,bind,rw /data"),
            Kind::AddressLate => {
                on("rm -f /etc/systemd/system/no-address.service /etc/systemd/system/*.wants/no-address.service")?;
                self.readdressed(hosts, |host| self.host(host).address.clone())
            }
            Kind::AddressChanged => self.readdressed(hosts, |host| self.host(host).address.clone()),
            Kind::Cut => self.bed("reconnect", hosts),
            Kind::Stopped => on("systemctl kill --signal=CONT etcd || true"),
            Kind::Hung => on("systemctl thaw etcd || true"),
            Kind::NoBinary => on("[ ! -e /usr/bin/etcd.away ] || mv /usr/bin/etcd.away /usr/bin/etcd"),
            Kind::DropIn(_) => on("rm -rf /etc/systemd/system/etcd.service.d/by-hand.conf; systemctl daemon-reload"),
            Kind::Owner | Kind::Killed | Kind::Ended | Kind::Disabled | Kind::Reboot => Ok(()),
        }
        .with_context(|| format!("correct {trouble}"))
    }

    /// Restores the hosts for the next situation.
    pub(super) fn clean_up(&self, situation: &etcd_trial::situation::Situation) -> Result<()> {
        for trouble in situation.troubles().filter(|trouble| trouble.kind == Kind::Filled) {
            self.on(&trouble.hosts, REPLACE)?;
        }
        self.on(&etcd_trial::situation::all(), LEFTOVERS)?;
        // Directories that do not exist are skipped.
        let _ = fs::remove_dir_all(self.directory.join("other-pki"));
        Ok(())
    }

    /// All hosts lose power at once, and get it back after this action.
    fn rebooted(&self, hosts: &Hosts, meanwhile: impl FnOnce() -> Result<()>) -> Result<()> {
        self.bed("power-cut", hosts)?;
        let done = meanwhile();
        self.boot(hosts)?;
        done
    }

    fn readdressed(&self, hosts: &Hosts, address: impl Fn(u8) -> String) -> Result<()> {
        hosts.iter().try_for_each(|host| {
            let script =
                format!("ip address flush dev eth0 scope global && ip address add {}/24 dev eth0", address(*host));
            self.on(&Hosts::from([*host]), &script).map(drop)
        })
    }

    /// Swaps the disks of two hosts.
    fn swap(&self, hosts: &Hosts) -> Result<()> {
        let disks: Vec<PathBuf> = hosts.iter().map(|host| self.disk(*host).join("srv/disk")).collect();
        let [one, other] = disks.as_slice() else { anyhow::bail!("two hosts swap their disks") };
        let between = one.with_extension("swapped");
        fs::rename(one, &between)?;
        fs::rename(other, one)?;
        Ok(fs::rename(&between, other)?)
    }

    /// The files of a host that differ from its image, while it is off.
    fn disk(&self, host: u8) -> PathBuf {
        self.directory.join(&self.host(host).name).join("upper")
    }
}

/// Prevents a host that is off from mounting its disk, with this content at the mount point.
fn unmounted(root: &Path, beneath: Beneath) -> Result<()> {
    let (fstab, data, disk) = (root.join("etc/fstab"), root.join("data/etcd"), root.join("srv/disk/etcd"));
    let text = fs::read_to_string(&fstab)?;
    let lines =
        text.lines().map(|line| if line.starts_with("/srv/disk") { format!("#{line}\n") } else { format!("{line}\n") });
    fs::write(&fstab, lines.collect::<String>())?;
    match beneath {
        Beneath::Nothing => {}
        Beneath::Empty => {
            fs::create_dir_all(&data)?;
            let owner = fs::metadata(&disk)?;
            std::os::unix::fs::chown(&data, Some(owner.uid()), Some(owner.gid()))?;
            fs::set_permissions(&data, fs::Permissions::from_mode(0o700))?;
        }
        Beneath::Old => {
            let copied = Command::new("cp").arg("--archive").args([&disk, &data]).status()?;
            ensure!(copied.success(), "{} cannot be copied", disk.display());
        }
    }
    Ok(())
}
