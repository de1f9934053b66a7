//! Read-only facts of a host's member and of the cluster it belongs to, in one call.

/// The contents of a cluster.
mod contents;
/// The member's data in another directory.
mod displaced;
/// What only reading all of the member's data shows.
mod examined;
/// The etcd that the unit starts.
mod executable;
/// The keys of other etcd processes on the host.
mod foreign;
/// The facts of the host.
mod host;
/// Whom the host's member lets in.
mod logins;
/// The record of the host's member, and its configuration.
mod own;
/// What to observe.
mod request;
/// A member that another tool configures.
mod supervised;
/// The keys that only the host's member has.
mod unshared;
/// The clients of a cluster.
mod usage;

use crate::hashes;
use etcd_client::ResponseHeader;
use etcd_cluster::client::MemberClient;
use etcd_cluster::connection::{Connection, Session};
use etcd_cluster::membership::address::parts;
use etcd_cluster::view::ClusterView;
use etcd_cluster::{block_on, lock};
use etcd_errors::{ErrorKind, Failure, Fault};
use etcd_facts::{AuthState, Facts, Live, Trouble};
use etcd_local::datadir::DataDir;
use etcd_os::wait::Wait;
pub use foreign::count_foreign_keys;
use host::Host;
use itertools::Itertools;
pub use request::{BACKUP_STATUS_DIR, BINARY, InfoRequest, UNIT};
use serde::Serialize;
use std::time::Duration;

/// How long to wait for an election.
const ELECTION: Duration = Duration::from_secs(4);

/// The metrics of the host's own member, and the hash of its keys.
#[derive(Debug, Serialize)]
pub struct MemberDump {
    /// The metrics in the format of Prometheus, or why there are none.
    pub metrics: String,
    /// The hash with its revision, or why it is unknown.
    pub hash: String,
}

/// Asks the host's own member for its metrics and its hash.
pub fn dump_member(params: &InfoRequest, facts: &Facts) -> Result<MemberDump, Failure> {
    let connection = params.own_connection(&facts.client_urls);
    let unreachable = |failure: Failure| MemberDump { metrics: failure.msg.clone(), hash: failure.msg };
    block_on(async { Ok(dump(&connection, facts.serving).await.unwrap_or_else(unreachable)) })
}

/// The facts of the host and its cluster, without the keys of other processes.
///
/// # Errors
///
/// Fails if the parameters contradict each other. A member or cluster that is down is a fact.
pub fn observe(params: &mut InfoRequest) -> Result<Facts, Failure> {
    if params.usage && !params.cluster {
        return Err(Failure::invalid_option("usage needs cluster: true, for the cluster has to be asked"));
    }
    if params.contents_at.is_some() && !params.cluster {
        return Err(Failure::invalid_option("contents_at needs cluster: true, for the cluster has to be asked"));
    }
    if params.wait
        && let Ok(session) = Session::new(&params.connection)
    {
        block_on(async {
            lock::until_free(&session).await;
            Ok(())
        })?;
    }
    let mut host = host::observe(params);
    block_on(async {
        if params.cluster || params.cluster_without_data && host.data == DataDir::Absent {
            ask_with_any_password(params, &mut host).await;
        } else if let Ok((version, is_learner)) = serving(params, &host).await {
            (host.running, host.facts.learner) = (Some(version), is_learner);
        }
        Ok(())
    })?;

    let mut facts = host.finish(params);
    examined::add(&mut facts, params);
    if params.examine {
        block_on(async {
            Box::pin(unshared::add(&mut facts, &params.data_dir, &params.connection)).await;
            Box::pin(examined::add_usage(&mut facts, params)).await;
            Ok(())
        })?;
    }
    if !facts.serving && facts.host.unmanaged().is_some() {
        facts.connection_error = block_on(connect(&params.own_connection(&facts.client_urls))).err().map(trouble);
    }
    let password = params.connection.login_password.as_ref();
    facts.has_other_password = params.password_file.as_ref().is_some_and(|file| logins::has_another(file, password));
    if (params.logins || facts.has_other_password) && facts.serving && !facts.learner {
        let own = params.own_connection(&facts.client_urls);
        facts.logins = Some(block_on(logins::logins(&own, &params.connection)).into());
    }
    Ok(facts)
}

async fn connect(connection: &Connection) -> Result<MemberClient, Failure> {
    Session::new(connection)?.connect_any().await
}

fn trouble(failure: Failure) -> Trouble {
    Trouble { needs_certificate: etcd_cluster::password::is_none(&failure), kind: failure.kind, reason: failure.msg }
}

async fn dump(connection: &Connection, serving: bool) -> Result<MemberDump, Failure> {
    let session = Session::new(connection)?;
    let client = session.connect_any().await?;
    let metrics = client.with_deadline(session.soon()).metrics().await.unwrap_or_else(|failure| failure.msg);
    // Without a leader, a member may not answer at all.
    if !serving {
        return Ok(MemberDump { metrics, hash: "unknown, because the member does not serve".to_owned() });
    }

    let hash = hashes::hash_at(&client, 0).await.map(|hash| {
        let revision = hash.header().map_or(0, ResponseHeader::revision);
        format!("{} at revision {revision}, compacted at {}", hash.hash(), hash.compact_version())
    });
    Ok(MemberDump { metrics, hash: hash.unwrap_or_else(|failure| failure.msg) })
}

/// With `logins`, a rejected password is reported there, so the previous one may show the cluster.
async fn ask_with_any_password(params: &mut InfoRequest, host: &mut Host) {
    Box::pin(ask_cluster(params, host)).await;
    let tries_previous = params.logins && is_rejected(host.facts.cluster_error.as_ref());
    let Some(previous) = params.previous_password.clone().filter(|_| tries_previous) else { return };

    let desired = params.connection.login_password.replace(previous);
    Box::pin(ask_cluster(params, host)).await;
    params.connection.login_password = desired;
}

fn is_rejected(trouble: Option<&Trouble>) -> bool {
    trouble.is_some_and(|trouble| trouble.kind == ErrorKind::Auth)
}

/// Queries the cluster, which includes the host's member. The answers replace any earlier ones.
async fn ask_cluster(params: &InfoRequest, host: &mut Host) {
    let seen = observe_cluster(params, host).await;
    // An initial member may have created its data meanwhile.
    if host.data == DataDir::Absent {
        host.data = params.data();
    }
    let (cluster, failure) = match seen {
        Ok((session, view)) => {
            let mut live = view.facts();
            let failure = describe(params, host, &session, &view, &mut live).await.err();
            (Some(live), failure)
        }
        Err(failure) => (None, Some(failure)),
    };
    // Hosts with data do not need to probe other hosts.
    let urls = if host.data == DataDir::Absent { params.probe.as_slice() } else { &[] };
    host.facts.answering = answering(urls, Duration::from_secs(params.connection.dial_timeout)).await;
    let cluster_error = failure.map(trouble);
    let own = cluster.as_ref().and_then(|cluster| cluster.local_member.as_ref());
    host.running = own.filter(|own| own.healthy).and_then(|own| Some(own.status.as_ref()?.version.clone()));
    host.facts.learner = own.is_some_and(|own| own.is_learner);
    let rejected = is_rejected(cluster_error.as_ref());
    // A member that rejects the login may serve all the same.
    if host.running.is_none()
        && (rejected || is_rejected(own.and_then(|own| own.error.as_ref())))
        && let Ok((version, is_learner)) = serving(params, host).await
    {
        (host.running, host.facts.learner) = (Some(version), is_learner);
    }
    // Nothing may be planned for a cluster that would reject its steps, or whose data could not be compared.
    let is_usable = cluster_error.is_none() || !(rejected || params.hash || params.contents_at.is_some());
    host.facts.cluster = cluster.filter(|_| is_usable);
    host.facts.cluster_error = cluster_error;
}

/// The version of the host's member, and whether it is a learner. Fails if the member is not healthy. Needs no login.
async fn serving(params: &InfoRequest, host: &Host) -> Result<(String, bool), Failure> {
    // Without systemd, only the connection shows whether it runs.
    // Before a takeover, the member may have another unit, or none.
    if host.facts.unit.is_known() && !host.facts.unit.is_running() && host.facts.host.process().is_none() {
        return Err(Failure::new(Fault::Unreachable, format!("{} does not run", params.unit)));
    }
    let session = Session::new(&params.own_connection(&host.facts.client_urls))?;
    let client = session.connect_any().await?;
    let client = client.with_deadline(session.soon());
    let (health, version, learner) = tokio::join!(client.health(), client.version(), client.is_learner());
    health?;
    Ok((version?, learner?))
}

/// Observes the cluster. If the member runs but has no leader, waits for a possible election.
async fn observe_cluster(params: &InfoRequest, host: &Host) -> Result<(Session, ClusterView), Failure> {
    let session = Session::new(&params.connection)?.beside(&host.facts.client_urls);
    let wait = Wait::timeout(if host.runs() { ELECTION } else { Duration::ZERO });
    let view = wait.until(
        async || ClusterView::observe(&session).await,
        |view| match view {
            Ok(view) => view.leader.is_some(),
            // Waiting does not help if the certificate or the login is rejected.
            Err(failure) => matches!(failure.kind, ErrorKind::Tls | ErrorKind::Auth),
        },
    );
    let view = view.await?;
    Ok((session, view))
}

/// Adds what was requested. If that fails, the members are still as they were observed.
async fn describe(
    params: &InfoRequest,
    host: &Host,
    session: &Session,
    view: &ClusterView,
    live: &mut Live,
) -> Result<(), Failure> {
    if let DataDir::Member(identity) = &host.data {
        live.local_member = view.member_facts(identity.member_id);
    }
    if live.auth == Some(AuthState::On) && !session.has_logged_in() {
        let writes_password = host.facts.host.unmanaged().is_none();
        logins::check_password(&params.connection, session, view, writes_password).await?;
    }
    live.v2_keys = contents::has_v2_keys(session, view).await;
    if params.hash {
        live.hashes = Some(hashes::hashes(session, view, &params.hash_dirs).await?);
    }
    if let Some(revision) = params.contents_at {
        live.contents = contents::contents(session, view, revision).await?;
    }
    // Enabling authentication locks out the clients that it has by then.
    if params.usage || params.usage_if_open && live.auth == Some(AuthState::Off) {
        live.usage = usage::usage(session, view).await?;
    }
    // Only the leader's host compares, so that each member is read once although all hosts are asked.
    let leads = live.local_member.as_ref().is_some_and(|own| live.leader.as_ref() == Some(&own.id));
    if params.compare && leads && live.hashes.is_none() {
        let scratch = [params.hash_dirs.as_slice(), &["/var/tmp".into(), params.data_dir.clone()]].concat();
        match Box::pin(hashes::compare(session, view, &scratch)).await {
            Ok(hashes) => live.hashes = Some(hashes),
            Err(failure) => live.not_compared = Some(failure.msg),
        }
    }
    Ok(())
}

/// The URLs on which something answers, in the given order.
async fn answering(urls: &[String], dial_timeout: Duration) -> Vec<String> {
    let mut tasks = tokio::task::JoinSet::new();
    for (index, url) in urls.iter().enumerate() {
        // Skip invalid URLs.
        let Ok((_, host, port)) = parts(url) else { continue };
        let url = url.clone();
        tasks.spawn(async move {
            let connected = tokio::time::timeout(dial_timeout, tokio::net::TcpStream::connect((host, port))).await;
            matches!(connected, Ok(Ok(_))).then_some((index, url))
        });
    }
    tasks.join_all().await.into_iter().flatten().sorted().map(|(_, url)| url).collect()
}
