//! The options of `etcd_cert`.

use ansible_protocol::{Default, Kind, Opt};
use etcd_pki::defaults;

pub(super) const OPTIONS: &[Opt] = &[
    Opt::new("state", Kind::Str, &[include_str!("docs/state.txt")])
        .choices(&["authority", "requested", "signed", "present", "copied", "rotated"])
        .default(Default::Str("present")),
    Opt::new("ca_dirs", Kind::List(&Kind::Path), &["The directories with C(ca.key) and C(ca.crt)."]),
    Opt::new("ca_dir", Kind::Path, &["The directory with C(ca.key) and C(ca.crt) to sign with. With O(state=requested), the directory in which the CA will be created."]),
    Opt::new("claims", Kind::List(&Kind::Dict), &["With O(state=authority), the clusters to note beside their CA, as M(quorum.etcd.etcd_inventory) returns them."])
        .default(Default::Strs(&[])),
    Opt::new("ca_key", Kind::Str, &["The CA's key in PEM format, if C(ca.key) is encrypted with ansible-vault."]).no_log(),
    Opt::new("trusted", Kind::List(&Kind::Dict), &[include_str!("docs/trusted.txt")])
        .default(Default::Strs(&[])),
    Opt::new("ca_common_name", Kind::Str, &["The common name of a new CA."])
        .default(Default::Str(defaults::CA_COMMON_NAME)),
    Opt::new("renew_ca", Kind::Bool, &["With O(state=authority), renew a self-signed CA that has expired, or expires within 90 days. It keeps its key and its name."])
        .default(Default::Bool(false)),
    Opt::new("ca_validity_days", Kind::Int, &["For how many days a new or renewed CA is valid."])
        .default(Default::Int(defaults::CA_VALIDITY_DAYS)),
    Opt::new("common_name", Kind::Str, &[include_str!("docs/common_name.txt")]),
    Opt::new("subject_alt_names", Kind::List(&Kind::Str), &[include_str!("docs/subject_alt_names.txt")]),
    Opt::new("peers", Kind::List(&Kind::Str), &[include_str!("docs/peers.txt")])
        .default(Default::Strs(&[])),
    Opt::new("source_addresses", Kind::List(&Kind::Str), &[include_str!("docs/source_addresses.txt")])
        .default(Default::Strs(&[])),
    Opt::new("usage", Kind::Str, &[include_str!("docs/usage.txt")])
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
    Opt::new("ca_certificate", Kind::Str, &[include_str!("docs/ca_certificate.txt")]),
    Opt::new("sign_command", Kind::Str, &[include_str!("docs/sign_command.txt")]),
    Opt::new("key", Kind::Str, &["With O(state=copied), the private key of O(certificate) in PEM format."]).no_log(),
    Opt::new("certificate_src", Kind::Path, &["With O(state=copied), a file on the host, instead of O(certificate)."]),
    Opt::new("key_src", Kind::Path, &["The same instead of O(key)."]),
    Opt::new("ca_src", Kind::Path, &["The same instead of O(ca_certificate)."]),
    Opt::new("server_only", Kind::Bool, &["With V(copied), accept a certificate that is not valid for clients."]).default(Default::Bool(false)),
    Opt::new("key_file", Kind::Path, &["The private key."]).default(Default::Str(defaults::KEY_FILE)),
    Opt::new("cert_file", Kind::Path, &["The certificate."]).default(Default::Str(defaults::CERT_FILE)),
    Opt::new("ca_file", Kind::Path, &["The CA certificates."]).default(Default::Str(defaults::CA_FILE)),
    Opt::new("owner", Kind::Str, &["The owner of the three files."]).default(Default::Str(defaults::OWNER)),
    Opt::new("group", Kind::Str, &["The group of the three files."]).default(Default::Str(defaults::GROUP)),
    Opt::new("key_mode", Kind::Raw, &["The mode of O(key_file), in octal."]).default(Default::Str(defaults::KEY_MODE)),
    Opt::new("mode", Kind::Raw, &["The mode of O(cert_file) and O(ca_file), in octal."]).default(Default::Str(defaults::MODE)),
    Opt::new(
        "renew_before_days",
        Kind::Int,
        &["Renew a certificate that expires in fewer days than this. Must be less than O(validity_days)."],
    )
    .default(Default::Int(90)),
    Opt::new("link", Kind::Bool, &["Make O(cert_file) and O(key_file) links to O(certificate_src) and O(key_src) if O(owner) can read those, so that etcd follows their renewals."])
        .default(Default::Bool(false)),
    Opt::new("new_key", Kind::Bool, &["Create a new key, and therefore a new certificate, in each run."])
        .default(Default::Bool(false)),
    Opt::new("replace_foreign", Kind::Bool, &[include_str!("docs/replace_foreign.txt")])
        .default(Default::Bool(false)),
    Opt::new("trust_beside", Kind::Bool, &[include_str!("docs/trust_beside.txt")])
        .default(Default::Bool(false)),
    Opt::new("create_directory", Kind::Bool, &["With O(state=requested), create missing directories of the files, with their owner."]).default(Default::Bool(false)),
];
