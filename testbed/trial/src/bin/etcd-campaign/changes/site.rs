//! The hosts of a sequence of changes, and the files on the controller.

use crate::bed::{Campaign, output};
use crate::patroni::Patroni;
use anyhow::{Context, Result};
use etcd_trial::change::runs::Preparation;
use etcd_trial::change::setup::{HOSTS, Place, Series, Setup, Shape};
use std::fs;
use std::path::PathBuf;
use std::process::Command;

/// The host of the applications.
pub(super) const APPLICATIONS: &str = "etcd-5";

/// The default of Enterprise Linux, without /usr/local/bin.
const SECURE_PATH: &str = "echo 'Defaults secure_path=/sbin:/bin:/usr/sbin:/usr/bin' >/etc/sudoers.d/path";

/// The audit writes in its place, with its files.
const TOOL: &str =
    "printf '[Service]\\nExecStart=sleep infinity\\n' >/etc/systemd/system/tool.service; systemctl start tool";

const NEW_AUTHORITY: &str = "set -e; mv ca.crt old.crt
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 7300 -subj /CN=ca-$(date +%s) \
        -addext keyUsage=critical,keyCertSign,cRLSign -keyout ca.key -out new.crt
    cat new.crt old.crt >ca.crt; cp new.crt ../../../signing.crt";

/// The user's CA for cfssl, which reads only a file with one certificate.
const CFSSL: &str = r#"set -e; mkdir -p files/pki/ca
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 7300 -subj /CN=ca \
    -addext keyUsage=critical,keyCertSign,cRLSign -keyout files/pki/ca/ca.key -out signing.crt
cp signing.crt files/pki/ca/ca.crt
echo '{"signing": {"default": {"expiry": "8760h"}, "profiles": {
    "member": {"expiry": "8760h", "usages": ["signing", "server auth", "client auth"]},
    "client": {"expiry": "8760h", "usages": ["signing", "client auth"]}}}}' >cfssl.json"#;

/// One certificate for the peers, with all addresses that a host may get in the network `$0`.
const PEER_FILES: &str = "set -e; new='openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 365'
$new -subj /CN=peers -addext keyUsage=critical,keyCertSign,cRLSign -keyout peer-ca.key -out peer-ca.crt
$new -subj /CN=peer -CA peer-ca.crt -CAkey peer-ca.key -addext basicConstraints=CA:FALSE -keyout peer.key -out peer.crt \
    -addext subjectAltName=$(seq -s, -f IP:$0.%g 11 130)";

/// The hosts that can be members.
pub(super) fn members() -> impl Iterator<Item = String> {
    (1..=HOSTS).map(|seq| format!("etcd-{seq}"))
}

pub(super) struct Site<'a> {
    pub(super) campaign: &'a Campaign,
    network: String,
    bed: PathBuf,
    archives: PathBuf,
    releases: Vec<String>,
}

impl<'a> Site<'a> {
    /// New hosts with this etcd.
    pub(super) fn new(campaign: &'a Campaign, series: Series) -> Result<Self> {
        let name = series.to_string();
        let (flavour, etcd) = if series == Series(4) { ("debian-12", "package") } else { ("debian-13", name.as_str()) };
        campaign.hosts(&["down", &campaign.bed])?;
        campaign.hosts(&["up", &campaign.bed, "--count", &HOSTS.to_string(), "--flavour", flavour, "--etcd", etcd])?;
        campaign.hosts(&["add", &campaign.bed, "--flavour", "debian-12", "--etcd", "clients"])?;
        let (bed, archives) = (campaign.directory()?, campaign.work.join("releases"));
        if !archives.exists() {
            output(Command::new(campaign.root.join("testbed/etcd/archives")).arg(&archives))?;
        }
        let network = format!("10.10.{}", fs::read_to_string(bed.join("subnet"))?.trim());
        let release = |name: &str| Some(name.strip_prefix("etcd-v")?.split('-').next()?.to_owned());
        let releases =
            fs::read_dir(&archives)?.flatten().filter_map(|file| release(file.file_name().to_str()?)).collect();
        let site = Self { campaign, network, bed, archives, releases };
        members().try_for_each(|host| site.on(&host, SECURE_PATH).map(drop))?;
        site.on(APPLICATIONS, "mkdir /etc/tool")?;
        site.on(APPLICATIONS, TOOL)?;
        let copy = r#"testbed/hosts exec "$0" "$1" sh -c 'cat >/usr/bin/etcdctl; chmod +x /usr/bin/etcdctl' \
            <"$(testbed/etcd/build 3.5)/etcdctl""#;
        output(Command::new("sh").args(["-c", copy, &campaign.bed, APPLICATIONS]).current_dir(&campaign.root))?;
        Ok(site)
    }

    /// Creates the files that the user of this shape has.
    pub(super) fn create_files(&self, shape: Shape) -> Result<()> {
        let script = match shape {
            Shape::Command => {
                output(Command::new(self.campaign.root.join("testbed/setup")).arg("cfssl"))?;
                CFSSL
            }
            Shape::PeerFiles => PEER_FILES,
            Shape::Usual | Shape::Names | Shape::Plain | Shape::Open => return Ok(()),
        };
        output(Command::new("sh").args(["-c", script, &self.network]).current_dir(&self.bed)).map(drop)
    }

    pub(super) fn place(&self) -> Place<'_> {
        Place { network: &self.network, bed: &self.bed, archives: &self.archives, releases: &self.releases }
    }

    pub(super) fn on(&self, host: &str, script: &str) -> Result<String> {
        self.campaign.on(host, script)
    }

    pub(super) fn patroni(&self) -> Patroni<'_> {
        Patroni { campaign: self.campaign, host: APPLICATIONS }
    }

    /// Writes the inventory for hosts that have `present`.
    pub(super) fn inventory(&self, setup: &Setup, present: &Setup) -> Result<PathBuf> {
        let path = self.bed.join("changes.json");
        fs::write(&path, serde_json::to_vec_pretty(&setup.inventory(present, self.place()))?)?;
        Ok(path)
    }

    pub(super) fn prepare(&self, preparation: &Preparation) -> Result<()> {
        let in_authority =
            |script: &str| output(Command::new("sh").args(["-c", script]).current_dir(self.bed.join("files/pki/ca")));
        match preparation {
            Preparation::Move(seq, address) => {
                let host = format!("etcd-{seq}");
                // Its name moves with it.
                self.on(&host, &format!("sed -i 's/.* {host}$/{address} {host}/' /etc/hosts"))?;
                self.campaign.hosts(&["move", &self.campaign.bed, &host, address])
            }
            Preparation::NewAuthority => in_authority(NEW_AUTHORITY),
            Preparation::DropOldAuthority => in_authority("mv new.crt ca.crt; rm old.crt"),
        }
        .map(drop)
        .with_context(|| format!("{preparation:?}"))
    }

    /// What a refusal must leave as it is, a fact a line. Patroni writes, and etcd elects, by itself.
    pub(super) fn facts(&self) -> Result<Vec<String>> {
        let files = self.on(APPLICATIONS, "find /etc/patroni /etc/tool -type f -exec sha256sum {} +")?;
        let facts = self.campaign.facts(&[], &[])? + &files;
        let stays = |line: &&str| !line.contains(" revision ") && !line.ends_with(" leader");
        Ok(facts.lines().filter(stays).map(ToOwned::to_owned).collect())
    }

    /// The quota that a member works with, as a client reads it in its metrics.
    pub(super) fn quota(&self, setup: &Setup, seq: u8) -> Result<f64> {
        let (host, scheme) = (setup.host(seq), if setup.shape == Shape::Plain { "http" } else { "https" });
        let script = format!(
            "python3 -c \"import ssl, urllib.request as request; tls = None
if '{scheme}' == 'https':
    tls = ssl.create_default_context(cafile='/etc/tool/ca.crt')
    tls.load_cert_chain('/etc/tool/client.crt', '/etc/tool/client.key')
print(request.urlopen('{scheme}://{}:{}/metrics', context=tls).read().decode())\"",
            self.place().address(host.octet),
            host.port
        );
        let metrics = self.on(APPLICATIONS, &script)?;
        let quota = metrics.lines().find_map(|line| line.strip_prefix("etcd_server_quota_backend_bytes "));
        Ok(quota.context("the metrics have no quota")?.parse()?)
    }
}
