//! etcd runs in a sandbox, and no application passes on its peer port.

use crate::bed::Bed;
use crate::inventory::Member;
use anyhow::{Context, Result, ensure};

/// The certificate has to work on the client port, or its rejection would prove nothing.
const PEER: &str = "
import ssl, sys, urllib.request
directory, client, peer = sys.argv[1:]
context = ssl.create_default_context(cafile=directory + '/ca.crt')
context.load_cert_chain(directory + '/client.crt', directory + '/client.key')
urllib.request.urlopen(client + '/version', context=context, timeout=30)
try:
    urllib.request.urlopen(peer + '/members', context=context, timeout=30)
except OSError as error:
    cause = error.reason if isinstance(error, urllib.error.URLError) else error
    if not isinstance(cause, (ssl.SSLError, ConnectionResetError, BrokenPipeError)):
        raise
else:
    sys.exit('an application is let in')
";

pub(crate) fn sandbox(bed: &Bed, member: &Member) -> Result<()> {
    if member.sandbox == Some(false) {
        return Ok(());
    }
    let report = bed.on(&member.host, &["systemd-analyze", "security", "etcd.service"])?;
    let (_, verdict) = report.rsplit_once("for etcd.service: ").with_context(|| report.clone())?;
    let exposure: f32 = verdict.split(' ').next().unwrap_or_default().parse().with_context(|| report.clone())?;
    ensure!(exposure < 3.0, "its exposure is {exposure}");
    Ok(())
}

/// From the hosts of Patroni, which have Python: etcd also compares the caller's address with its certificate.
pub(crate) fn peer_port(bed: &Bed, member: &Member) -> Result<()> {
    for consumer in
        member.consumers.iter().filter(|consumer| member.has_tls() && consumer.preset.as_deref() == Some("patroni"))
    {
        let directory = &consumer.certificate.as_ref().context("Patroni has no certificate")?.directory;
        let host = consumer.addresses.first().context("Patroni has no host")?;
        bed.on(host, &["python3", "-c", PEER, directory, &member.url(), &member.peer_url()])?;
    }
    Ok(())
}
