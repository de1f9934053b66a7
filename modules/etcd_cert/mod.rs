//! Keys, requests and certificates of etcd members, and the CA that signs them.

/// The option table.
mod options;

use ansible_protocol::{ModuleSpec, Ret, Rule, Support};

const FACTS: &[Ret] = &[
    Ret::new("subject", "str", "The subject."),
    Ret::new("subject_alt_names", "list", "The subject alternative names."),
    Ret::new("not_before", "str", "The start of its validity, in RFC 3339 format."),
    Ret::new("not_after", "str", "The end of its validity, in RFC 3339 format."),
    Ret::new("remaining_days", "int", "Whole days until it expires; negative if it has expired."),
    Ret::new("issuer", "str", "The issuer's subject."),
    Ret::new("serial", "str", "The serial number, in hexadecimal."),
    Ret::new("fingerprint_sha256", "str", "The SHA-256 fingerprint, in the format of openssl."),
];

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_cert",
    version_added: "1.0.0",
    private: false,
    summary: "Keys and certificates of etcd members, and the CA that signs them",
    description: &[include_str!("docs/description.txt")],
    options: options::OPTIONS,
    fragments: &[],
    rules: &[
        Rule::RequiredIf("state", "authority", &["ca_dirs"]),
        Rule::RequiredIf("state", "rotated", &["ca_dirs"]),
        Rule::RequiredIf("state", "requested", &["common_name", "subject_alt_names"]),
        Rule::RequiredIf("state", "signed", &["ca_dir", "common_name", "subject_alt_names"]),
    ],
    diff_mode: Support::Full,
    notes: &[
        "etcd reads key and certificate at each handshake, so a renewal needs no restart. It reads the CA file only when it starts: restart the members if RV(ca_changed) is true.",
        "Supported keys are ECDSA P-256 and P-384, Ed25519, and RSA with 2048 to 4096 bits, in PKCS#8, PKCS#1 or SEC 1 format, not encrypted. New keys are ECDSA P-256.",
        "A new key is stored as C(.server.key.quorum-new) next to the old one until its certificate is installed.",
        "To rotate a CA, append the new certificate to C(ca.crt), run, and restart all members. Then replace C(ca.key) with the new key, move the new certificate to the top of C(ca.crt), and run. Finally remove the old certificate, run, and restart all members.",
    ],
    examples: include_str!("docs/examples.yml"),
    returns: &[
        Ret::new("authorities", "dict", "For each directory of O(ca_dirs), the CA's C(certificate) (PEM; null if check mode predicts a new CA), C(not_after), C(fingerprint_sha256), and whether it was C(made) by this task.")
            .when("state is authority"),
        Ret::new("needed", "list", "What the host needs: C(certificate) if one must be signed, C(authority) if the CA file differs.")
            .when("state is requested"),
        Ret::new("reasons", "list", "Why a certificate is needed, as sentences.").when("state is requested"),
        Ret::new("subject_alt_names", "list", "All names and addresses of the certificate, including O(subject_alt_names).")
            .when("state is requested"),
        Ret::new("source_addresses", "list", "The addresses from which the host connects to O(peers), unless O(subject_alt_names) has them. Pass them as O(source_addresses).")
            .when("state is requested"),
        Ret::new("trusted", "list", "With O(trust_beside), the C(certificates) of the CAs that the host trusts, in PEM format, and the O(ca_dir). Pass it as O(trusted).")
            .when("state is requested"),
        Ret::new("csr", "str", "The signing request in PEM format. Null if none is needed, and in check mode if it would need a new key.")
            .when("state is requested"),
        Ret::new("new_key", "bool", "Whether the request is for a new key.")
            .when("state is requested"),
        Ret::new("certificate", "raw", "With O(state=signed), the issued certificate in PEM format; with O(state=requested) and O(state=present), the facts of the one on the host, or null.")
            .when("state is not authority")
            .contains(FACTS),
        Ret::new("issued", "dict", "The facts of the issued certificate, or null in check mode.")
            .when("state is signed")
            .contains(FACTS),
        Ret::new("ca_changed", "bool", "Whether the trusted CAs changed. etcd reads them only when it starts.")
            .when("state is present"),
    ],
};
