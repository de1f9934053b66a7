//! On each member, the right password logs in, and a wrong one, an empty one or none does not.

use crate::bed::{Bed, TIMEOUTS};
use crate::inventory::Member;
use anyhow::{Context, Result, bail};
use etcd_client::{Certificate, Client, ConnectOptions, Identity, TlsOptions};
use std::time::Duration;

pub(crate) fn check(bed: &Bed, member: &Member) -> Result<()> {
    // With client-cert-auth, etcd takes the certificate's name for a user, who has no permissions.
    let anonymous = bed.etcdctl(member, &["get", "/audit"]).map(drop);
    let verdict = if member.authenticates() {
        rejected(anonymous, &["user name is empty", "permission denied"])
    } else {
        anonymous
    };
    verdict.context("a client without a login")?;

    let shell = format!("etcdctl {} get /audit", TIMEOUTS.join(" "));
    bed.on(&member.host, &["bash", "-lc", &shell]).context("etcdctl in a login shell")?;

    if !member.authenticates() {
        return Ok(());
    }
    let mut options = ConnectOptions::new().with_timeout(Duration::from_secs(30));
    if member.has_tls() {
        let [ca, cert, key] = member.client_files(bed.is_foreign).map(|path| bed.on(&member.host, &["cat", path]));
        let tls = TlsOptions::new().ca_certificate(Certificate::from_pem(ca?));
        options = options.with_tls(tls.identity(Identity::from_pem(cert?, key?)));
    }
    let users = member.users.iter().map(|user| (user.name.as_str(), user.password.as_str()));
    for (user, password) in users.chain([("root", member.root_password())]) {
        for wrong in ["", "wrong"] {
            rejected(log_in(member, &options, user, wrong), &["invalid user ID or password"])
                .with_context(|| format!("{user} with the password {wrong:?}"))?;
        }
        log_in(member, &options, user, password).with_context(|| format!("{user} with the right password"))?;
    }
    Ok(())
}

/// With etcd-client, because etcdctl does not send an empty password.
fn log_in(member: &Member, options: &ConnectOptions, user: &str, password: &str) -> Result<()> {
    let options = options.clone().with_user(user, password);
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    runtime.block_on(Client::connect([member.url_by_address()], Some(options)))?;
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
