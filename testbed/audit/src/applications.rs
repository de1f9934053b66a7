//! Each application can write with the files that it was given, or read if it may only read.

use crate::bed::{Bed, TIMEOUTS, output, script};
use crate::inventory::{Consumer, Prefixes};
use anyhow::{Context, Result, bail};
use std::process::Command;

/// Has the running Patroni change its dynamic configuration, which it keeps in etcd.
const PATRONI: &str = "
import json, time, urllib.request
body = json.dumps({'audit': time.time_ns()}).encode()
urllib.request.urlopen(urllib.request.Request('http://127.0.0.1:8008/config', body, method='PATCH'), timeout=60)
";

pub(crate) fn check(bed: &Bed, consumer: &Consumer) -> Result<()> {
    // A proxy has no user, and writes nothing.
    let Some(user) = &consumer.user else { return Ok(()) };
    let file = consumer.endpoints.as_ref().context("it has no file to connect with")?;
    match file.format.as_deref() {
        None | Some("env") => with_etcdctl(bed, consumer, user, &file.path),
        Some("patroni") => on_its_hosts(bed, consumer, &["python3", "-c", PATRONI]),
        Some("kube_apiserver") => consumer.addresses.iter().try_for_each(|host| through_kubernetes(host)),
        Some(format) => bail!("the audit has no client for the format {format}: add one to {}", file!()),
    }
}

/// Has the running API server store an object. The token is that of molecule/kubernetes.
fn through_kubernetes(host: &str) -> Result<()> {
    let mut curl = Command::new("curl");
    curl.args(["--silent", "--show-error", "--fail", "--insecure", "--noproxy", "*", "--oauth2-bearer", "audit"]);
    curl.args(["--json", r#"{"metadata": {"generateName": "audit-"}}"#]);
    output(curl.arg(format!("https://{host}:6443/api/v1/namespaces"))).map(drop).with_context(|| format!("on {host}"))
}

fn with_etcdctl(bed: &Bed, consumer: &Consumer, user: &Prefixes, file: &str) -> Result<()> {
    let keys: Vec<_> = user.readwrite.iter().map(|prefix| format!("{prefix}audit")).collect();
    let writes = keys.iter().map(|key| ["put", key, "written"]);
    for request in writes.chain(user.read.iter().map(|prefix| ["get", "--prefix", prefix])) {
        let shell = ["sh", "-c", r#"set -a; . "$0"; exec etcdctl "$@""#, file];
        on_its_hosts(bed, consumer, &[&shell[..], &TIMEOUTS, &request].concat())?;
    }
    Ok(())
}

fn on_its_hosts(bed: &Bed, consumer: &Consumer, command: &[&str]) -> Result<()> {
    if consumer.addresses.is_empty() {
        let path = format!("PATH={}:/usr/bin:/bin", output(script("testbed/etcd/build").arg("3.5"))?.trim());
        output(Command::new("env").args(["--ignore-environment", &path]).args(command)).context("on the controller")?;
    }
    for host in &consumer.addresses {
        bed.on(host, command).with_context(|| format!("on {host}"))?;
    }
    Ok(())
}
