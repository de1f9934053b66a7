//! The facts that this machine gives the checks of health: the disks of the members on it, its jobs, and the client certificate.

use etcd_cluster::connection::{Connection, DEFAULT_DIAL_SECONDS, has_tls};
use etcd_cluster::membership::address::share_url;
use etcd_facts::{Facts, Holds, Live, clock};
use etcd_host::facts::{RunningEtcd, running};
use etcd_local::space;
use etcd_observed::info;
use etcd_planner::health::{CertificateExpiry, Evidence, HostFacts, MemberDisks};
use std::path::Path;

const NAME: &str = "this host";

/// `is_own` is whether the endpoints are those of this host's member.
pub(in crate::commands) fn add(evidence: &mut Evidence, connection: &Connection, is_own: bool) {
    evidence.certificates.extend(client_certificate(connection));

    let processes = running().unwrap_or_default();
    let mut disks = Vec::from_iter(processes.iter().filter_map(|process| disk_of(process, evidence.live.as_ref()?)));
    if is_own && disks.is_empty() {
        disks.extend(configured_disk());
    }

    if let Some(facts) = is_own.then(|| facts(connection, disks.first())).flatten() {
        evidence.hosts = vec![HostFacts::of(NAME, &facts)];
        evidence.has_all_hosts = evidence.members.len() == 1;
    }
    for disk in disks {
        evidence.add_disk(disk);
    }
}

fn client_certificate(connection: &Connection) -> Option<CertificateExpiry> {
    let path = connection.client_cert.as_ref().filter(|_| connection.endpoints.iter().any(|url| has_tls(url)))?;
    let expiry = etcd_pki::ca::expiry(path, connection.ca_cert.as_deref().unwrap_or(Path::new("")))?;
    let end = expiry.certificate.min(expiry.authority.unwrap_or(i64::MAX));
    Some(CertificateExpiry::at(format!("this client, {},", path.display()), end, clock::now().as_second()))
}

/// The disk of a process, if that is a member of the cluster. With etcd's default peer URL, other clusters have the same IDs.
fn disk_of(running: &RunningEtcd, live: &Live) -> Option<MemberDisks> {
    let Holds::Member { member_id, cluster_id } = &running.process.holds else { return None };
    let listed = live.members.iter().find(|listed| listed.id == *member_id && live.id == *cluster_id)?;
    let settings = running.process.settings.known();
    if settings.is_some_and(|settings| !share_url(&settings.advertise_client_urls, &listed.client_urls)) {
        return None;
    }
    Some(MemberDisks {
        member: listed.name.clone(),
        host: NAME.to_owned(),
        data_dir: running.process.data_dir.display().to_string(),
        wal_dir: settings.and_then(|settings| Some(settings.wal_dir.as_ref()?.display().to_string())),
        space: space::observe(&running.data_dir, running.wal_dir.as_deref())?,
        large_wal: space::large_wal(&running.data_dir, running.wal_dir.as_deref()),
    })
}

/// The disk of this host's member if that does not run, as after its disk has filled up.
fn configured_disk() -> Option<MemberDisks> {
    let settings = space::configured(Path::new(space::CONFIG_FILE))?;
    Some(MemberDisks {
        host: NAME.to_owned(),
        data_dir: settings.data_dir.display().to_string(),
        wal_dir: settings.wal_dir.as_ref().map(|path| path.display().to_string()),
        space: space::observe(&settings.data_dir, settings.wal_dir.as_deref())?,
        large_wal: space::large_wal(&settings.data_dir, settings.wal_dir.as_deref()),
        member: settings.name,
    })
}

/// The facts of the host, as the playbook and the metrics get them.
fn facts(connection: &Connection, disk: Option<&MemberDisks>) -> Option<Facts> {
    let mut request = info::InfoRequest::new(Connection {
        endpoints: connection.endpoints.clone(),
        ca_cert: connection.ca_cert.clone(),
        client_cert: connection.client_cert.clone(),
        client_key: connection.client_key.clone(),
        timeout: connection.dial_timeout,
        dial_timeout: DEFAULT_DIAL_SECONDS.into(),
        ..Connection::default()
    });
    request.cluster = false;
    request.timers = true;
    if let Some(disk) = disk {
        request.data_dir = disk.data_dir.as_str().into();
        request.wal_dir = disk.wal_dir.as_ref().map(Into::into);
    }
    info::observe(&mut request).ok()
}
