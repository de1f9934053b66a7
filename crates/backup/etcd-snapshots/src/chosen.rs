//! The member to save from, with a connection.

use crate::choose::{From, choose};
use crate::params::Save;
use etcd_client::{ResponseHeader, StatusResponse};
use etcd_cluster::client::MemberClient;
use etcd_cluster::connection::Session;
use etcd_cluster::view::{ClusterView, MemberView};
use etcd_config::version::Version;
use etcd_errors::{Advice, Failure, refused};
use etcd_facts::{V2_ADVICE, V2_KEYS};

/// The chosen member, with a connection.
pub(crate) struct Chosen {
    pub(crate) client: MemberClient,
    pub(crate) cluster_id: u64,
    pub(crate) member: MemberView,
    pub(crate) version: String,
    /// The member's revision before the snapshot.
    pub(crate) revision: i64,
    /// The size of its database, in bytes.
    pub(crate) database: u64,
    /// The alarm CORRUPT, if it is active.
    corruption: Option<String>,
    has_v2_keys: bool,
}

impl Chosen {
    /// Reads the state of the cluster, and chooses a member.
    pub(crate) async fn find(params: &Save, session: &Session) -> Result<Self, Failure> {
        let mut view = ClusterView::observe(session).await?;
        let first = match (params.from, session.endpoints().first()) {
            (From::First, Some(endpoint)) => Some(ask(session, endpoint).await?),
            _ => None,
        };
        let id = first.as_ref().map(|(_, status)| member_id(status));
        // A load balancer may lead to a member that the view has not reached.
        if let Some((client, status)) = &first {
            Box::pin(view.include(session, client, member_id(status))).await;
        }
        let member = choose(&view, params.from, id, params.force)?;
        let (client, status) = match first {
            Some(found) => found,
            None => connect(session, member).await?,
        };
        Ok(Self {
            has_v2_keys: client.with_deadline(session.soon()).has_v2_keys().await,
            client,
            cluster_id: status.header().map_or(view.id, ResponseHeader::cluster_id),
            member: member.clone(),
            revision: status.header().map_or(0, ResponseHeader::revision),
            database: u64::try_from(status.db_size()).unwrap_or(0),
            version: status.version().to_owned(),
            corruption: view.corruption(),
        })
    }

    /// Warnings if the data of this member may differ from that of others, or is not all in a snapshot.
    pub(crate) fn doubts(&self) -> Vec<String> {
        let version: Option<Version> = self.version.parse().ok();
        let version = version.filter(|version| version.may_diverge()).map(|version| {
            format!(
                "{} runs {version}, in which members that are killed under load can end up with different data: compare \
                 them with etcdctl endpoint hashkv --cluster, and install 3.5.3 or later",
                self.member.label()
            )
        });
        let corruption = self.corruption.as_ref().map(|alarm| {
            let check = Advice::CompareData;
            format!(
                "{alarm}: the data of {} may be wrong; check it with {check}, then take another snapshot",
                self.member.label()
            )
        });
        let v2 = self.has_v2_keys.then(|| format!("{} has {V2_KEYS}: {V2_ADVICE}", self.member.label()));
        version.into_iter().chain(corruption).chain(v2).collect()
    }
}

/// Connects to the first of the member's URLs that answers.
async fn connect(session: &Session, member: &MemberView) -> Result<(MemberClient, StatusResponse), Failure> {
    let mut trouble = refused!(MemberNotReady; "{} has no client URL", member.label());
    for url in member.reached_at() {
        match ask(session, url).await {
            Ok((client, status)) if member_id(&status) == member.id => return Ok((client, status)),
            Ok(_) => trouble = refused!(MemberNotReady; "another member answers on {url}"),
            Err(failure) => trouble = failure,
        }
    }
    Err(trouble)
}

async fn ask(session: &Session, url: &str) -> Result<(MemberClient, StatusResponse), Failure> {
    let client = session.connect(url).await?;
    let status = client.status().await?;
    Ok((client, status))
}

fn member_id(status: &StatusResponse) -> u64 {
    status.header().map_or(0, ResponseHeader::member_id)
}
