//! The state `signed`: signs a host's request on the controller.

use crate::names::Name;
use crate::params::PkiRequest;
use crate::report::PkiReport;
use crate::{authority, chain, external, issue, pem};
use etcd_errors::{Failure, Fault, Playbook, refused};
use etcd_facts::{Context, Outcome};
use jiff::Timestamp;
use std::path::Path;

/// Signs the request with the CA, or has the user's command sign it. Changes no files.
pub(crate) fn run(params: &PkiRequest, now: Timestamp, context: &Context) -> Result<Outcome<PkiReport>, Failure> {
    let subject = &params.subject_to_sign()?;
    // Hosts add the addresses from which they connect.
    if let Some(peer) = params.peers()?.into_iter().find(|peer| subject.names.contains(&Name::Ip(*peer))) {
        return Err(refused!(CertificateFailed;
            "cannot sign the request for \"{}\": it contains {peer}, which is the address of another member",
            subject.common_name));
    }
    let predicted = || Ok(Outcome::of(true, PkiReport::Signed { certificate: None, issued: None }));
    let csr = params.csr.as_deref().ok_or_else(|| Failure::invalid_option("csr is required when state is signed"));
    if let Some(command) = &params.sign_command {
        // Check mode does not run it, because the CA may record each certificate.
        return if context.check_mode { predicted() } else { external::run(command, csr?, subject, now) };
    }
    let (dir, days) = (params.ca_dir.as_deref().unwrap_or(Path::new("")), params.validity_days);
    let authority = authority::open(dir, params.ca_key.as_deref(), now)?;
    // In check mode, the key for the request, or the CA, may not exist yet. Or an earlier task has only predicted the renewal of the CA.
    if context.check_mode && (csr.is_err() || authority.as_ref().is_none_or(|found| now > found.certificate.not_after))
    {
        return predicted();
    }
    let csr = csr?;
    let Some(authority) = authority else {
        return Err(refused!(CaMissing, renew = Playbook::Etcd.run().tag("etcd_cert");
            "cannot sign: there is no CA in {}; run {renew} to create one", dir.display()));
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
    let text = pem::encode(&issued.certificate.der);
    let mut outcome =
        Outcome::of(true, PkiReport::Signed { certificate: Some(text), issued: Some(issued.certificate.facts(now)) });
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
