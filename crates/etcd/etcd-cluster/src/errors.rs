//! Classifies the errors of a member, and adds the cause and the next step to their messages.

use crate::password;
use crate::tls::Tls;
use etcd_client::Error;
use etcd_errors::{Advice, Failure, Fault, Obstacle, Setting, refusal, refused};
use tonic::{Code, Status};

/// Converts an etcd-client error to a status. Of etcd-client's own errors, only that of an expired lease gets a specific code.
pub(crate) fn status_of(error: Error) -> Status {
    match error {
        Error::GRpcStatus(status) => status,
        Error::LeaseKeepAliveError(reason) => Status::not_found(reason),
        error => Status::unknown(error.to_string()),
    }
}

/// Whether the member requires a login: there was no token, or it is no longer valid.
pub(crate) fn wants_login(status: &Status) -> bool {
    let reasons = [
        "user name is empty",
        "invalid auth token",
        "revision in header is old",
        "revision of auth store is old",
        "user name not found in context",
    ];
    reasons.iter().any(|part| status.message().contains(part))
}

/// Whether a learner rejected the call, because only voters accept it.
pub(crate) fn is_refused_by_learner(message: &str) -> bool {
    message.contains("rpc not supported for learner")
}

/// Whether the call needs a login, or one as another user. With `client-cert-auth`, a call without a login is that of the user with the
/// common name of the certificate, who may not exist.
pub(crate) fn is_refused(status: &Status) -> bool {
    // The calls of maintenance return these errors without their code.
    let refusals = ["user name not found", "user not found", "permission denied"];
    let is_denied = status.code() == Code::PermissionDenied;
    wants_login(status) || is_denied || refusals.iter().any(|part| status.message().contains(part))
}

/// Whether the password is wrong or the user unknown, which etcd does not tell apart.
pub(crate) fn is_wrong_login(status: &Status) -> bool {
    status.message().contains("invalid user ID or password")
}

/// Why etcd has rejected a call, if callers know a way around that. The messages are the same from 3.4 to 3.7.
pub(crate) fn obstacle_of(status: &Status) -> Option<Obstacle> {
    let obstacles = [
        ("space exceeded", Obstacle::QuotaExceeded),
        ("corrupt cluster", Obstacle::CorruptAlarm),
        ("has been compacted", Obstacle::Compacted),
        ("future revision", Obstacle::FutureRevision),
        ("not leader", Obstacle::NotLeader),
    ];
    obstacles.into_iter().find(|(words, _)| status.message().contains(words)).map(|(_, obstacle)| obstacle)
}

/// Whether a compaction has removed the revision of a call.
#[must_use]
pub fn is_compacted(status: &Status) -> bool {
    obstacle_of(status) == Some(Obstacle::Compacted)
}

/// The error for a rejected call: `cannot list the members on https://10.0.0.1:2379: …`, with the next step.
pub(crate) fn etcd_failure(endpoint: &str, what: &str, status: &Status) -> Failure {
    Failure { obstacle: obstacle_of(status), ..with_next_step(endpoint, what, status) }
}

fn with_next_step(endpoint: &str, what: &str, status: &Status) -> Failure {
    let message = status.message();
    let has = |part: &str| message.contains(part);
    if has("no password user") {
        return password::none(endpoint, what);
    }
    let cause = format!("cannot {what} on {endpoint}: {message}");
    if has("authentication is not enabled") {
        let advice = Advice::MatchAuthentication;
        let refusal = refusal!(RequestRejected, ""; "{cause}; authentication is off on this cluster: {advice}");
        refusal.suggesting(advice.command()).into()
    } else if is_wrong_login(status) {
        let password = Setting::RootPassword;
        Failure::new(Fault::Auth, format!("{cause}; the password differs from the cluster's: correct {password}"))
    } else if wants_login(status) || status.code() == Code::Unauthenticated {
        Failure::new(Fault::Auth, format!("{cause}; set {}", Setting::Login))
    } else if status.code() == Code::PermissionDenied {
        Failure::new(Fault::Auth, format!("{cause}; log in as a user whose role permits it, such as root"))
    } else if has("no leader") || has("leader changed") {
        Failure::new(Fault::NoLeader, format!("{cause}; the cluster has no leader: {}", Advice::StartMembers))
    } else if has("unhealthy cluster") || has("not enough started members") || has("re-configuration failed") {
        refused!(QuorumLoss; "{cause}")
    } else if has("request timed out") || status.code() == Code::DeadlineExceeded {
        Failure::new(Fault::Timeout, format!("{cause}; the cluster may have no leader, or slow disks"))
    } else if causes(status).iter().any(|cause| cause.contains("without sending TLS close_notify")) {
        // That is how a member that dies ends its connections, and no problem with certificates.
        let cause = "it closed the connection, and may have died";
        Failure::new(Fault::Unreachable, format!("cannot {what}: {endpoint} does not answer: {cause}"))
    } else if is_transport(status) && obstacle_of(status) != Some(Obstacle::QuotaExceeded) {
        transport_failure(endpoint, None, status).context(format!("cannot {what}"))
    } else {
        refused!(RequestRejected; "{cause}")
    }
}

/// The messages of an error and of its sources.
fn causes(error: &dyn std::error::Error) -> Vec<String> {
    std::iter::successors(Some(error), |error| error.source()).map(ToString::to_string).collect()
}

fn is_transport(status: &Status) -> bool {
    std::error::Error::source(status).is_some() || matches!(status.code(), Code::Unavailable | Code::Unknown)
}

/// The error for a connection that the member accepts and then closes without an answer.
pub(crate) fn hung_up(endpoint: &str, tls: Option<&Tls>, status: &Status) -> Failure {
    let causes = std::error::Error::source(status).map(causes).unwrap_or_default();
    let closed = ["connection closed", "broken pipe", "Connection reset", "connection error"];
    if !closed.iter().any(|part| causes.iter().any(|cause| cause.contains(part))) {
        return transport_failure(endpoint, tls, status);
    }
    let without_tls = format!("it may use https on this port: check {}", Setting::Tls);
    closed_by(endpoint, tls.map_or(&without_tls, |tls| &tls.rejection))
}

fn closed_by(endpoint: &str, cause: &str) -> Failure {
    Failure::new(Fault::Tls, format!("{endpoint} closed the connection: {cause}"))
}

/// The error for a failed connection, classified by its cause.
pub(crate) fn transport_failure(endpoint: &str, tls: Option<&Tls>, error: &dyn std::error::Error) -> Failure {
    let causes = causes(error);
    let all = causes.join(": ");
    let root = causes.last().map_or("", String::as_str);
    let has = |part: &str| all.contains(part);
    // The member's alerts, such as `CertificateExpired`, are about the client certificate.
    if root.starts_with("received fatal alert") && (root.contains("Certificate") || root.contains("UnknownCA")) {
        return closed_by(endpoint, tls.map_or("it rejects the client certificate", |tls| &tls.rejection));
    }
    if has("UnknownIssuer") && tls.is_some_and(|tls| !tls.has_ca) {
        let msg = format!("cannot verify the certificate of {endpoint}: set {}", Setting::CaCert);
        return Failure::new(Fault::Tls, msg);
    }
    let renew = |problem| Advice::RenewCertificate { problem, reported: root }.to_string();
    let (kind, cause) = if has("UnknownIssuer") || has("BadSignature") {
        (Fault::Tls, format!("its certificate was issued by an authority that {} lacks", Setting::CaCert))
    } else if has("certificate expired") || has("Expired") {
        (Fault::Tls, renew("a certificate has expired"))
    } else if has("NotValidForName") || has("not valid for name") {
        (Fault::Tls, renew("its certificate does not name this address"))
    } else if has("HandshakeFailure") {
        let cause = "its key, its cipher-suites or its TLS versions allow no handshake: this client needs ECDHE with AES-GCM or ChaCha20";
        (Fault::Tls, cause.to_owned())
    } else if has("InvalidContentType") || has("corrupt message") || has("tls handshake eof") {
        (Fault::Tls, "it does not use TLS on this port, perhaps http".to_owned())
    } else if has("certificate") || has("tls") || has("TLS") || has("received fatal alert") {
        (Fault::Tls, root.to_owned())
    } else {
        (Fault::Unreachable, root.to_owned())
    };
    Failure::new(kind, format!("{endpoint} does not answer: {cause}"))
}
