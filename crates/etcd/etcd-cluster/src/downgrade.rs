//! etcd's protocol for downgrades: the cluster agrees on the older version, and each member converts its data. Learners do not
//! accept these calls.

use crate::client::MemberClient;
use etcd_client::{Client, DowngradeOptions, DowngradeResponse, Error};
use etcd_config::version::Version;
use etcd_errors::Failure;
use tonic::Code;

const BEGIN: &str = "begin the downgrade";

async fn request(etcd: Client, options: DowngradeOptions) -> Result<DowngradeResponse, Error> {
    etcd.maintenance_client().downgrade(options).await
}

/// Prepares the cluster for an older version. The status of its members shows whether that has begun, so an answer that is lost
/// does not matter.
///
/// # Errors
///
/// Fails if the cluster cannot go back to this version.
pub async fn begin(client: &MemberClient, to: Version) -> Result<(), Failure> {
    let series = || format!("{}.{}", to.major, to.minor);
    client.call(BEGIN, async |etcd| request(etcd, DowngradeOptions::Validate(series())).await).await?;
    let _ = client.ask(BEGIN, async |etcd| request(etcd, DowngradeOptions::Enable(series())).await).await;
    Ok(())
}

/// Ends a downgrade. Does nothing if there is none.
///
/// # Errors
///
/// Fails if the member does not answer, or refuses.
pub async fn cancel(client: &MemberClient) -> Result<(), Failure> {
    let what = "end the downgrade";
    match client.ask(what, async |etcd| request(etcd, DowngradeOptions::Cancel).await).await? {
        // etcd 3.4 does not know it, and 3.5 reports that there is none.
        Err(status) if status.code() != Code::Unimplemented && !status.message().contains("no inflight downgrade") => {
            Err(client.refused(what, &status))
        }
        _ => Ok(()),
    }
}
