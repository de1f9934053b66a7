//! The state `signed`: signs a host's request on the controller.

use crate::authority;
use crate::chain;
use crate::issue::{self, Subject};
use crate::names::Name;
use ansible_protocol::{Context, Failure, Fault, Outcome};
use etcd_advice::{Playbook, refused};
use jiff::Timestamp;
use std::net::IpAddr;
use std::path::Path;

/// Refuses a request that contains the address of another member. Hosts add the addresses from which they connect.
pub(crate) fn refuse_peer_addresses(subject: &Subject, peers: &[IpAddr]) -> Result<(), Failure> {
    let foreign = peers.iter().find(|peer| subject.names.contains(&Name::Ip(**peer)));
    foreign.map_or(Ok(()), |peer| {
        Err(refused!(CertificateFailed;
            "cannot sign the request for \"{}\": it contains {peer}, which is the address of another member",
            subject.common_name))
    })
}

/// Signs the request. Changes no files.
pub(crate) fn run(
    csr: Option<&str>,
    (dir, key): (&Path, Option<&str>),
    subject: &Subject,
    days: i64,
    now: Timestamp,
    context: &Context,
) -> Result<Outcome, Failure> {
    let predicted = || Ok(Outcome::new(true).with("certificate", None::<String>).with("issued", None::<String>));
    let authority = authority::open(dir, key, now)?;
    let (csr, authority) = match (csr, authority) {
        // In check mode, the key for the request, or the CA, may not exist yet.
        (None, _) | (_, None) if context.check_mode => return predicted(),
        // Or an earlier task has only predicted the renewal of the CA.
        (_, Some(found)) if context.check_mode && now > found.certificate.not_after => return predicted(),
        (None, _) => return Err(Failure::invalid_option("csr is required when state is signed")),
        (Some(_), None) => {
            return Err(refused!(CaMissing, renew = Playbook::Etcd.run().tag("etcd_cert");
                "cannot sign: there is no CA in {}; run {renew} to create one", dir.display()));
        }
        (Some(csr), Some(authority)) => (csr, authority),
    };
    authority::refuse_expired(dir, &authority.certificate, now)?;
    let Some(key) = &authority.key else {
        return Err(refused!(CaUnsuitable as Conflict;
            "cannot sign: {} is encrypted with ansible-vault; pass the vault password, for example with \
             --ask-vault-pass, or decrypt the file with ansible-vault decrypt", dir.join("ca.key").display()));
    };
    let excluded: Vec<String> = (subject.names.iter())
        .filter_map(|name| Some(format!("{name} is excluded by the {}", chain::excludes(&authority.all, name)?)))
        .collect();
    if !excluded.is_empty() {
        let msg = format!("cannot sign the request for \"{}\": {}", subject.common_name, excluded.join("; "));
        return Err(Failure::new(Fault::Tls, msg));
    }
    let issued = issue::sign(csr, subject, (key, &authority.certificate), now, days).map_err(|problem| {
        Failure::new(
            Fault::Tls,
            format!(
                "cannot sign the request for \"{}\" with the CA in {}: {problem}; \
                 run {renew} again",
                subject.common_name,
                dir.display(),
                renew = Playbook::Etcd.run().tag("etcd_cert")
            ),
        )
    })?;
    let mut outcome = Outcome::new(true).with("certificate", &issued.pem).with("issued", issued.certificate.facts(now));
    if issued.capped {
        outcome.warn(format!(
            "the certificate of \"{}\" expires with its CA at {}, not after {days} days; \
             plan the rotation of the CA in {}",
            subject.common_name,
            issued.certificate.not_after,
            dir.display()
        ));
    }
    Ok(outcome)
}
