//! Has the user's command sign a request.

use crate::certificate::Certificate;
use crate::failure::tls_failure;
use crate::issue::{self, Subject};
use crate::report::PkiReport;
use crate::{names, pem};
use etcd_errors::Failure;
use etcd_facts::Outcome;
use etcd_facts::desired::CertificateUsage;
use jiff::Timestamp;
use std::io::Write;
use std::process::{Command, Stdio};

/// Runs the command with the request on its standard input.
pub(crate) fn run(command: &str, csr: &str, subject: &Subject, now: Timestamp) -> Result<Outcome<PkiReport>, Failure> {
    let names = names::strings(&subject.names).join(",");
    let unsigned = format!("etcd_cert_command has not signed the request for {names}");
    let failed = |problem: String| tls_failure(format!("{unsigned}: {problem}"));
    // The command may sign any name that a host asks for.
    let public = issue::check_request(csr, subject)
        .map_err(|problem| failed(format!("the request was not passed on, because {problem}")))?;
    let mut shell = Command::new("/bin/sh");
    shell.args(["-c", command]).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    shell.env("ETCD_CERT_COMMON_NAME", &subject.common_name).env("ETCD_CERT_NAMES", &names);
    shell.env("ETCD_CERT_USAGE", if subject.usage == CertificateUsage::Member { "member" } else { "client" });
    let mut child = shell.spawn().map_err(|error| failed(error.to_string()))?;
    // A command that does not read it says so itself.
    let _ = child.stdin.take().map(|mut input| input.write_all(csr.as_bytes()));
    let output = child.wait_with_output().map_err(|error| failed(error.to_string()))?;
    let said = String::from_utf8_lossy(&output.stderr);
    let said = said.trim().lines().next_back().unwrap_or("it prints no error");
    if !output.status.success() {
        return Err(failed(format!("it fails ({}): {said}", output.status)));
    }
    let printed = pem::text(&output.stdout);
    let json: serde_json::Value = serde_json::from_str(&printed).unwrap_or_default();
    let text = pem::certificates_only(json["cert"].as_str().unwrap_or(&printed));
    let chain =
        Certificate::all_from_pem(&text).map_err(|problem| failed(format!("{problem} in its output ({said})")))?;
    let leaf = chain.first().filter(|leaf| leaf.public == public);
    let leaf = leaf.ok_or_else(|| failed("the first certificate in its output is for another key".into()))?;
    if leaf.names != subject.names || leaf.common_name != subject.common_name {
        let has = names::strings(&leaf.names).join(",");
        return Err(failed(format!(
            "the certificate is for \"{}\" and [{has}]: make it keep the common name and the names of the request",
            leaf.common_name
        )));
    }
    Ok(Outcome::of(true, PkiReport::Signed { certificate: Some(text), issued: Some(leaf.facts(now)) }))
}
