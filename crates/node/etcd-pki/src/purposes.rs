//! What a certificate may be used for.

use x509_parser::certificate::X509Certificate;

/// A usage that a member's certificate needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, derive_more::Display)]
#[display(rename_all = "camelCase")]
pub(crate) enum Purpose {
    ServerAuth,
    ClientAuth,
    DigitalSignature,
}

/// The usages that a member needs, and that this certificate lacks.
pub(crate) fn missing_usages(parsed: &X509Certificate<'_>) -> Vec<Purpose> {
    let cannot_sign = parsed.key_usage().ok().flatten().is_some_and(|usage| !usage.value.digital_signature());
    missing_extended_usages(parsed).into_iter().chain(cannot_sign.then_some(Purpose::DigitalSignature)).collect()
}

/// What its extendedKeyUsage lacks. An absent extension restricts nothing.
pub(crate) fn missing_extended_usages(parsed: &X509Certificate<'_>) -> Vec<Purpose> {
    let extended = parsed.extended_key_usage().ok().flatten().map(|usage| usage.value);
    let Some(usage) = extended.filter(|usage| !usage.any) else { return Vec::new() };
    let all = [(Purpose::ServerAuth, usage.server_auth), (Purpose::ClientAuth, usage.client_auth)];
    all.into_iter().filter_map(|(purpose, has)| (!has).then_some(purpose)).collect()
}
