//! The state `signed`: signs a host's request on the controller.

use crate::failure::{certify, tls_failure};
use crate::names::Name;
use crate::params::PkiRequest;
use crate::report::PkiReport;
use crate::{authority, chain, external, issue, pem};
use etcd_errors::{Failure, refused};
use etcd_facts::{Context, Outcome};
use jiff::Timestamp;
use std::path::Path;

/// Signs the request with the CA, or has the user's command sign it. Changes no files.
pub(crate) fn run(params: &PkiRequest, now: Timestamp, context: &Context) -> Result<Outcome<PkiReport>, Failure> {
    let subject = &params.subject_to_sign()?;
    let name = &subject.common_name;
    // Hosts add the addresses from which they connect.
    if let Some(peer) = params.peers()?.into_iter().find(|peer| subject.names.contains(&Name::Ip(*peer))) {
        return Err(refused!(CertificateFailed;
            "cannot sign the request for \"{name}\": it contains {peer}, which is the address of another member"));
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
        return Err(refused!(CaMissing, renew = certify();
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
        return Err(tls_failure(format!("cannot sign the request for \"{name}\": {}", excluded.join("; "))));
    }

    let dir = dir.display();
    let issued = issue::sign(csr, subject, (key, &authority.certificate), now, days).map_err(|problem| {
        let next = format!("run {} again", certify());
        tls_failure(format!("cannot sign the request for \"{name}\" with the CA in {dir}: {problem}; {next}"))
    })?;
    let report = PkiReport::Signed { certificate: Some(pem::encode(&issued.der)), issued: Some(issued.facts(now)) };
    let mut outcome = Outcome::of(true, report);
    if issue::after(now, days) > authority.certificate.not_after {
        outcome.warn(format!(
            "the certificate of \"{name}\" expires with its CA at {}, not after {days} days; \
             plan the rotation of the CA in {dir}",
            issued.not_after
        ));
    }
    Ok(outcome)
}
