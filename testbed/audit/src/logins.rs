//! On each member, the right password logs in, and a wrong one, an empty one or none does not.

use crate::bed::{Bed, TIMEOUTS};
use crate::inventory::Member;
use anyhow::{Context, Result, bail};
use etcd_client::{Certificate, Client, ConnectOptions, Identity, TlsOptions};
use std::time::Duration;

pub(crate) fn check(bed: &Bed, member: &Member) -> Result<()> {
    // With client-cert-auth, etcd takes the certificate's name for a user, who has no permissions.
    let anonymous = bed.etcdctl(member, &["get", "/audit"]).map(drop);
    rejected(anonymous, &["user name is empty", "permission denied"]).context("a client without a login")?;

    let shell = format!("etcdctl {} get /audit", TIMEOUTS.join(" "));
    bed.on(&member.host, &["bash", "-lc", &shell]).context("etcdctl in a login shell")?;

    let read = |name: &str| bed.on(&member.host, &["cat", &format!("/etc/etcd/{name}")]);
    let tls = TlsOptions::new()
        .ca_certificate(Certificate::from_pem(read("ca.crt")?))
        .identity(Identity::from_pem(read("server.crt")?, read("server.key")?));
    let users = member.users.iter().map(|user| (user.name.as_str(), user.password.as_str()));
    for (user, password) in users.chain([("root", member.root_password())]) {
        for wrong in ["", "wrong"] {
            rejected(log_in(member, &tls, user, wrong), &["invalid user ID or password"])
                .with_context(|| format!("{user} with the password {wrong:?}"))?;
        }
        log_in(member, &tls, user, password).with_context(|| format!("{user} with the right password"))?;
    }
    Ok(())
}

/// With etcd-client, because etcdctl does not send an empty password.
fn log_in(member: &Member, tls: &TlsOptions, user: &str, password: &str) -> Result<()> {
    let options =
        ConnectOptions::new().with_tls(tls.clone()).with_user(user, password).with_timeout(Duration::from_secs(30));
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    runtime.block_on(Client::connect([member.url()], Some(options)))?;
    Ok(())
}

/// A failure for another reason proves nothing.
fn rejected(attempt: Result<()>, reasons: &[&str]) -> Result<()> {
    match attempt {
        Ok(()) => bail!("is let in"),
        Err(error) if reasons.iter().any(|reason| error.to_string().contains(reason)) => Ok(()),
        Err(error) => Err(error),
    }
}
