//! The staged release executable, called like Ansible's action plugin does it: with its arguments on standard input.

use anyhow::{Context as _, Result, bail, ensure};
use etcd_testbed::Cluster;
use serde_json::{Value, json};
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

/// The checkout whose `target` has this program, or in which cargo runs this test. Another checkout may have compiled it, in a shared build
/// directory.
///
/// # Errors
///
/// When neither the program nor the current directory is in one.
pub fn checkout() -> Result<PathBuf> {
    let places = [std::env::current_exe()?, std::env::current_dir()?];
    let root = places.iter().flat_map(|place| place.ancestors()).find(|above| above.join("galaxy.yml").is_file());
    root.map(Path::to_owned).with_context(|| format!("{} is in no checkout", places[0].display()))
}

/// The one that `ETCD_EXECUTABLE` names in place of the staged one, as `testbed/aarch64` does.
#[must_use]
pub fn chosen() -> Option<PathBuf> {
    std::env::var_os("ETCD_EXECUTABLE").filter(|path| !path.is_empty()).map(PathBuf::from)
}

/// The path of the executable from `cargo xtask stage` for this machine.
///
/// # Errors
///
/// When it has not been staged.
pub fn path() -> Result<PathBuf> {
    let executables = checkout()?.join("target/collection/ansible_collections/quorum/etcd/plugins/plugin_utils/_bin");
    let path = executables.join(std::env::consts::ARCH).join("quorum-etcd");
    ensure!(path.is_file(), "{} is missing: make it with `cargo xtask stage`", path.display());
    Ok(path)
}

/// Starts a module, which then waits for its arguments.
///
/// # Errors
///
/// When it cannot be started.
pub fn start(module: &str) -> Result<Child> {
    let mut command = Command::new(chosen().map_or_else(path, Ok)?);
    command.args([module, "-"]).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::inherit());
    Ok(command.spawn()?)
}

/// Sends its arguments.
///
/// # Errors
///
/// When it does not read them.
pub fn give(child: &mut Child, arguments: &Value) -> Result<()> {
    let mut input = child.stdin.take().context("it has its arguments already")?;
    Ok(input.write_all(arguments.to_string().as_bytes())?)
}

/// Calls a module, and returns its result, which may be a failure.
///
/// # Errors
///
/// When it ends without a result.
pub fn call(module: &str, arguments: &Value) -> Result<Value> {
    let mut child = start(module)?;
    give(&mut child, arguments)?;
    let output = child.wait_with_output()?;
    let text = String::from_utf8_lossy(&output.stdout);
    serde_json::from_str(&text).with_context(|| format!("{module} ended with {} and said {text:?}", output.status))
}

/// The same for a call that must not fail.
///
/// # Errors
///
/// The failure's message.
pub fn succeed(module: &str, arguments: &Value) -> Result<Value> {
    let result = call(module, arguments)?;
    if result["failed"] == true {
        bail!("{module} failed: {}", result["msg"].as_str().unwrap_or_default());
    }
    Ok(result)
}

/// The arguments for a connection as root, with these in addition.
#[must_use]
pub fn arguments(cluster: &Cluster, password: Option<&str>, more: &Value) -> Value {
    let mut all = json!({ "endpoints": cluster.endpoints(), "timeout": 300 });
    if cluster.member(0).client_url().starts_with("https") {
        let client = cluster.pki().client();
        all["ca_cert"] = json!(cluster.pki().ca_cert());
        all["client_cert"] = json!(client.cert);
        all["client_key"] = json!(client.key);
    }
    if let Some(password) = password {
        all["login_user"] = json!("root");
        all["login_password"] = json!(password);
    }
    if let (Some(all), Some(more)) = (all.as_object_mut(), more.as_object()) {
        all.extend(more.clone());
    }
    all
}
