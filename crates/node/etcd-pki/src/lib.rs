//! Keys, requests and certificates of etcd members, and the CA that signs them.
//!
//! A certificate is issued by four states of one module, in this order: `authority` on the controller, `requested` on the host, `signed` on
//! the controller, `present` on the host. A host's private key therefore never leaves the host, and the CA's key never
//! leaves the controller. Only the request, the certificate and the CA's certificate are transferred.
//!
//! This crate must not connect to etcd.

/// The CA directory on the controller.
mod authority;
/// Facts about CAs and certificates, for other modules.
pub mod ca;
/// Parsed certificates.
mod certificate;
/// Chains of certificates.
mod chain;
/// Which cluster has a name.
pub mod claim;
/// The state `copied`.
mod copied;
/// Whether a host needs a certificate, and why.
mod decide;
/// The defaults of the parameters.
pub mod defaults;
/// The files on the host.
mod disk;
/// Signing by the user's command.
mod external;
/// What the messages of all states have in common.
mod failure;
/// The rules that keep secrets out of git.
pub mod git;
/// Creates certificates and requests.
mod issue;
/// Private keys.
mod key;
/// What a CA's certificate allows it to issue.
mod limits;
/// Links to files that are renewed in place.
pub mod linked;
/// Subject alternative names.
mod names;
/// Whether a key was generated on its host.
mod origin;
/// The options, converted to what each state needs.
mod params;
/// Root's password beside the CA.
pub mod password;
/// The name that only the members of a cluster have.
pub mod peer;
/// PEM files.
mod pem;
/// The state `present`.
mod present;
/// The user's own files.
pub mod provided;
/// What a certificate may be used for.
mod purposes;
/// Extends the validity of a CA.
mod renewal;
/// What each state reports.
mod report;
/// The state `requested`.
mod requested;
/// The state `rotated`.
mod rotation;
/// The state `signed`.
mod signed;
/// The addresses from which this host connects to others.
mod source_addresses;
/// A certificate for a temporary etcd.
pub mod throwaway;

pub use decide::OnDisk;
pub use origin::are_own_client_files;
pub use params::PkiRequest;
pub use report::{AuthorityReport, MissingFile, PkiReport, TrustedCertificates};

use etcd_errors::Failure;
use etcd_facts::{Context, Outcome, clock};
use params::PkiState;

/// How the files on this host compare with a desired certificate.
#[derive(Debug, Default)]
pub struct Comparison {
    /// Whether any of them has to change.
    pub is_due: bool,
    /// The warnings of the module, except for an owner that the run has yet to create.
    pub warnings: Vec<String>,
}

/// Compares the files on this host with the parameters, without changing them.
///
/// # Errors
///
/// Returns the problems of the parameters, or why the certificate must not be replaced.
pub fn preview(params: &PkiRequest) -> Result<Comparison, Failure> {
    let context = Context { check_mode: true, ..Context::default() };
    params.check(&context)?;
    let outcome = on_host(params, &params.files(&context)?.0, &context)?;
    let lacks_files = matches!(&outcome.values, PkiReport::Requested { needed, .. } if !needed.is_empty());
    Ok(Comparison { is_due: outcome.changed || lacks_files, warnings: outcome.warnings })
}

/// Does what the parameters ask for or, in check mode, predicts it.
pub fn run(params: PkiRequest, context: &Context) -> Result<Outcome<PkiReport>, Failure> {
    let now = clock::now();
    params.check(context)?;
    match params.state {
        PkiState::Authority => authority::ensure(&params, now, context),
        PkiState::Rotated => rotation::advance(&params, now, context),
        PkiState::Signed => signed::run(&params, now, context),
        PkiState::Requested | PkiState::Present | PkiState::Copied => {
            let (files, warning) = params.files(context)?;
            let mut outcome = on_host(&params, &files, context)?;
            outcome.warnings.extend(warning);
            Ok(outcome)
        }
    }
}

fn on_host(params: &PkiRequest, files: &disk::Files, context: &Context) -> Result<Outcome<PkiReport>, Failure> {
    let now = clock::now();
    match params.state {
        PkiState::Copied => copied::run(params, files, now, context),
        PkiState::Present => present::run(params, files, now, context),
        _ => requested::run(params, files, now, context),
    }
}
