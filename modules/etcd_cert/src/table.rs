//! The option table and documentation.

use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Ret, Rule, Support};

const OPTIONS: &[Opt] = &[
    Opt::new(
        "state",
        Kind::Str,
        &[
            "V(authority), on the controller: creates a CA in each directory of O(ca_dirs) that has neither file. An existing CA is changed only with O(renew_ca).",
            "V(requested), on the host: returns what the host needs, why, and the signing request for it. Corrects owners and modes.",
            "V(signed), on the controller: checks the request and returns the certificate. Changes no files.",
            "V(present), on the host: verifies that certificate, key and CA match, then installs them.",
        ],
    )
    .choices(&["authority", "requested", "signed", "present"])
    .default(Default::Str("present")),
    Opt::new("ca_dirs", Kind::List(&Kind::Path), &["The directories with C(ca.key) and C(ca.crt)."]),
    Opt::new("ca_dir", Kind::Path, &["The directory with C(ca.key) and C(ca.crt) to sign with. With O(state=requested), the directory in which the CA will be created."]),
    Opt::new("ca_key", Kind::Str, &["The CA's key in PEM format, if C(ca.key) is encrypted with ansible-vault."]).no_log(),
    Opt::new(
        "trusted",
        Kind::List(&Kind::Dict),
        &["Certificates to trust in addition to that of a new CA: C(certificates) in PEM format, as returned by O(state=requested), and the C(ca_dir) of the new CA. They are written to C(ca.crt) after its own certificate."],
    )
    .default(Default::Strs(&[])),
    Opt::new("ca_common_name", Kind::Str, &["The common name of a new CA."])
        .default(Default::Str("quorum.etcd CA")),
    Opt::new("renew_ca", Kind::Bool, &["With O(state=authority), renew a self-signed CA that has expired, or expires within 90 days. It keeps its key and its name."])
        .default(Default::Bool(false)),
    Opt::new("ca_validity_days", Kind::Int, &["For how many days a new or renewed CA is valid."])
        .default(Default::Int(7300)),
    Opt::new(
        "common_name",
        Kind::Str,
        &["The common name of the certificate's subject. Empty for none, which etcd's gRPC proxy requires, and its gateway if C(client-cert-auth) is on."],
    ),
    Opt::new(
        "subject_alt_names",
        Kind::List(&Kind::Str),
        &["The host names and IP addresses of the certificate, in any order. Members reject a peer that connects from an address that its certificate lacks."],
    ),
    Opt::new(
        "peers",
        Kind::List(&Kind::Str),
        &["The IP addresses of the other members. With O(state=requested), the certificate also gets the addresses from which the host connects to them, and additional addresses in it are no reason to renew it. With O(state=signed), a request that contains one of them is refused."],
    )
    .default(Default::Strs(&[])),
    Opt::new(
        "source_addresses",
        Kind::List(&Kind::Str),
        &["With O(state=signed), the addresses that O(state=requested) has added to O(subject_alt_names), and returned. Pass these instead of all names that it returned, so that a host cannot choose its host names."],
    )
    .default(Default::Strs(&[])),
    Opt::new(
        "usage",
        Kind::Str,
        &["V(member) for a certificate that is valid for servers and clients. V(client) for one that is valid only for clients, and cannot have a name with C(quorum-peer), by which members recognize each other. Use the same value in all states."],
    )
    .choices(&["member", "client"])
    .default(Default::Str("member")),
    Opt::new("csr", Kind::Str, &["The signing request that O(state=requested) returned. Optional in check mode."]),
    Opt::new(
        "validity_days",
        Kind::Int,
        &["For how many days the certificate is valid. It never outlives its CA."],
    )
    .default(Default::Int(3650)),
    Opt::new(
        "certificate",
        Kind::Str,
        &["The certificate that O(state=signed) returned. If omitted, the installed one is kept, and only the CA file is written."],
    ),
    Opt::new(
        "ca_certificate",
        Kind::Str,
        &[
            "The CA certificates to trust in PEM format, the issuing one first: the content of C(ca.crt). Required for O(state=present), except in check mode. Omit it for O(state=requested) if the CA does not exist yet.",
            "To rotate a CA, list the old and the new certificate while both are in use.",
        ],
    ),
    Opt::new("key_file", Kind::Path, &["The private key."]).default(Default::Str("/etc/etcd/server.key")),
    Opt::new("cert_file", Kind::Path, &["The certificate."]).default(Default::Str("/etc/etcd/server.crt")),
    Opt::new("ca_file", Kind::Path, &["The CA certificates."]).default(Default::Str("/etc/etcd/ca.crt")),
    Opt::new("owner", Kind::Str, &["The owner of the three files."]).default(Default::Str("root")),
    Opt::new("group", Kind::Str, &["The group of the three files."]).default(Default::Str("etcd")),
    Opt::new("key_mode", Kind::Raw, &["The mode of O(key_file), in octal."]).default(Default::Str("0640")),
    Opt::new("mode", Kind::Raw, &["The mode of O(cert_file) and O(ca_file), in octal."]).default(Default::Str("0644")),
    Opt::new(
        "renew_before_days",
        Kind::Int,
        &["Renew a certificate that expires in fewer days than this. Must be less than O(validity_days)."],
    )
    .default(Default::Int(90)),
    Opt::new("new_key", Kind::Bool, &["Create a new key, and therefore a new certificate, in each run."])
        .default(Default::Bool(false)),
    Opt::new(
        "replace_foreign",
        Kind::Bool,
        &["Replace a valid certificate even if its CA is not in O(ca_certificate). Members with the old and the new CA reject each other until all are changed and restarted."],
    )
    .default(Default::Bool(false)),
    Opt::new(
        "trust_beside",
        Kind::Bool,
        &["Trust a CA that is yet to be created in addition to the one that issued the valid certificate. That certificate is kept, and replaced in the next run."],
    )
    .default(Default::Bool(false)),
    Opt::new("create_directory", Kind::Bool, &["With O(state=requested), create missing directories of the files, with their owner."]).default(Default::Bool(false)),
];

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

const EXAMPLES: &str = r#"- name: Create the CA on the controller, unless it exists
  quorum.etcd.etcd_cert:
    state: authority
    ca_dirs: ["{{ inventory_dir }}/files/pki/ca"]
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: ca

- name: Create a key and a signing request for a client on the host
  quorum.etcd.etcd_cert:
    state: requested
    usage: client
    common_name: monitoring
    subject_alt_names: ["{{ inventory_hostname }}"]
    key_file: /etc/etcd-client/client.key
    cert_file: /etc/etcd-client/client.crt
    ca_file: /etc/etcd-client/ca.crt
    create_directory: true
    ca_certificate: "{{ ca.authorities[inventory_dir ~ '/files/pki/ca'].certificate }}"
  register: request

- name: Sign the certificate on the controller
  quorum.etcd.etcd_cert:
    state: signed
    ca_dir: "{{ inventory_dir }}/files/pki/ca"
    csr: "{{ request.csr }}"
    usage: client
    common_name: monitoring
    subject_alt_names: ["{{ inventory_hostname }}"]
  delegate_to: localhost
  connection: local
  become: false
  when: "'certificate' in request.needed"
  register: signed

- name: Install key, certificate and CA on the host
  quorum.etcd.etcd_cert:
    state: present
    usage: client
    key_file: /etc/etcd-client/client.key
    cert_file: /etc/etcd-client/client.crt
    ca_file: /etc/etcd-client/ca.crt
    certificate: "{{ signed.certificate | default(omit) }}"
    ca_certificate: "{{ ca.authorities[inventory_dir ~ '/files/pki/ca'].certificate }}"
  when: request.needed | length > 0
"#;

/// The module's table.
pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_cert",
    summary: "Keys and certificates of etcd members, and the CA that signs them",
    description: &[
        "Creates a private key and a signing request on the member, signs the request with a CA on the controller, and installs the certificate. The member's key never leaves the member, and the CA's key never leaves the controller.",
        "A certificate is renewed if it expires soon, if it has other names, usages or another key than requested, or if it cannot be read.",
    ],
    options: OPTIONS,
    fragments: &[],
    rules: &[
        Rule::RequiredIf("state", "authority", &["ca_dirs"]),
        Rule::RequiredIf("state", "requested", &["common_name", "subject_alt_names"]),
        Rule::RequiredIf("state", "signed", &["ca_dir", "common_name", "subject_alt_names"]),
    ],
    check_mode: Support::Full,
    diff_mode: Support::Full,
    notes: &[
        "etcd reads key and certificate at each handshake, so a renewal needs no restart. It reads the CA file only when it starts: restart the members if RV(ca_changed) is true.",
        "Supported keys are ECDSA P-256 and P-384, Ed25519, and RSA with 2048 to 4096 bits, in PKCS#8, PKCS#1 or SEC 1 format, not encrypted. New keys are ECDSA P-256.",
        "A new key is stored as C(.server.key.quorum-new) next to the old one until its certificate is installed.",
        "To rotate a CA, append the new certificate to C(ca.crt), run, and restart all members. Then replace C(ca.key) with the new key, move the new certificate to the top of C(ca.crt), and run. Finally remove the old certificate, run, and restart all members.",
    ],
    examples: EXAMPLES,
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
