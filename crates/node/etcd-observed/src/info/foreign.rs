//! Counts the keys of other etcd processes on the host, if they answer without TLS.

use etcd_client::{Client, GetOptions};
use etcd_cluster::block_on;
use etcd_cluster::connection::{Connection, Session};
use etcd_errors::Failure;
use etcd_facts::{EtcdProcess, Fact, Facts, ProcessPlace};
use std::time::Duration;

/// The time limit for each process.
const PATIENCE: Duration = Duration::from_secs(2);

/// Adds how many keys each etcd process on the host has, except that of the unit with its data in the member's data directory. That
/// holds up their writes.
pub fn count_foreign_keys(facts: &mut Facts) -> Result<(), Failure> {
    let Fact::Known(processes) = &mut facts.host.processes else { return Ok(()) };
    for process in processes {
        let own = process.place != ProcessPlace::Elsewhere && process.unit.as_ref() == Some(&facts.unit.name);
        if !own && let Some(url) = url(process) {
            let answer = block_on(async { Ok(tokio::time::timeout(PATIENCE, count(url)).await) })?;
            let late = Fact::Unknown(format!("it has not answered for {} s", PATIENCE.as_secs()));
            process.keys = Some(answer.map_or(late, Fact::from));
        }
    }
    Ok(())
}

/// The URL for local clients without a certificate, if there is one.
fn url(process: &EtcdProcess) -> Option<String> {
    let urls = &process.settings.known()?.listen_client_urls;
    let url = urls.iter().find(|url| url.starts_with("http://"))?;
    Some(url.replace("//0.0.0.0:", "//127.0.0.1:").replace("//[::]:", "//[::1]:"))
}

async fn count(url: String) -> Result<u64, Failure> {
    let timeout = PATIENCE.as_secs();
    let connection =
        Connection { endpoints: vec![url.clone()], timeout, dial_timeout: timeout, ..Connection::default() };
    let client = Session::new(&connection)?.connect(&url).await?;
    // A serializable read is sufficient, and works without a leader.
    let count = async |mut etcd: Client| {
        etcd.get("", Some(GetOptions::new().with_all_keys().with_count_only().with_serializable())).await
    };
    Ok(u64::try_from(client.call("count the keys", count).await?.count()).unwrap_or(0))
}
