//! The HTTP endpoints of etcd, which need no login: version, health and metrics.

use super::listeners::OnlyGrpc;
use super::{MemberClient, transport};
use etcd_config::version::Version;
use etcd_errors::{Failure, Fault, refused};
use etcd_facts::parse_id;
use etcd_os::exposition::samples;
use http_body_util::BodyExt;
use jiff::fmt::rfc2822::DateTimeParser;
use prost::bytes::Bytes;
use tonic::body::Body;
use tower::ServiceExt;

const READ_CLUSTER_VERSION: &str = "read the version of the cluster";

impl MemberClient {
    /// The version of the server, such as `3.6.14`. Needs no login.
    ///
    /// # Errors
    ///
    /// Fails if the member does not answer, or returns something else.
    pub async fn version(&self) -> Result<String, Failure> {
        let what = "read the version";
        let versions = self.get("/version", what).await?;
        versions["etcdserver"].as_str().map(ToOwned::to_owned).ok_or_else(|| self.strange(what, &versions))
    }

    /// The version that the cluster has agreed on, such as 3.6.0. While a member with etcd 3.6 or newer has not
    /// prepared its data for that, it is the version of the data. Needs no login.
    ///
    /// # Errors
    ///
    /// Fails if the member does not answer, or the cluster has not agreed on a version yet.
    pub async fn cluster_version(&self) -> Result<Version, Failure> {
        self.agreed_in(&self.page("/version", READ_CLUSTER_VERSION).await?)
    }

    /// Like [`Self::cluster_version`]. If the member has no HTTP listener that this host reaches, it is the version of
    /// its data, which needs a login, and is `None` before etcd 3.6.
    pub async fn agreed_version(&self) -> Result<Option<Version>, Failure> {
        match self.page_if_served("/version", READ_CLUSTER_VERSION).await? {
            Some(page) => self.agreed_in(&page).map(Some),
            None => self.storage_version_in_status().await,
        }
    }

    /// The version of the member's data, such as 3.6.0. `None` before etcd 3.6. It needs a login only if the member has no HTTP
    /// listener that this host reaches.
    pub async fn storage_version(&self) -> Result<Option<Version>, Failure> {
        let what = "read the version of the data";
        match self.page_if_served("/version", what).await? {
            Some(page) => Ok(self.parse(&page, what)?["storage"].as_str().and_then(|version| version.parse().ok())),
            None => self.storage_version_in_status().await,
        }
    }

    fn agreed_in(&self, page: &[u8]) -> Result<Version, Failure> {
        let versions = self.parse(page, READ_CLUSTER_VERSION)?;
        let read = |name: &str| versions[name].as_str()?.parse::<Version>().ok();
        let agreed = read("etcdcluster").ok_or_else(|| self.strange(READ_CLUSTER_VERSION, &versions))?;
        Ok(read("storage").map_or(agreed, |data| data.min(agreed)))
    }

    async fn storage_version_in_status(&self) -> Result<Option<Version>, Failure> {
        Ok(self.status().await?.storage_version().parse().ok())
    }

    /// The time of the member's host in seconds since 1970, which etcd sends with each page. Needs no login.
    ///
    /// # Errors
    ///
    /// Fails if the member does not answer, or serves no pages there.
    pub async fn clock(&self) -> Result<i64, Failure> {
        let what = "read the clock";
        let response = self.response("/version", what).await?.ok_or_else(|| self.strange(what, &OnlyGrpc))?;
        let date = response.headers().get(http::header::DATE).map(http::HeaderValue::as_bytes).unwrap_or_default();
        let time = DateTimeParser::new().parse_timestamp(date).map_err(|error| self.strange(what, &error))?;
        Ok(time.as_second())
    }

    /// Checks `/health`: the member has a leader, answers linearizable reads, and has no alarm. Needs no login.
    ///
    /// # Errors
    ///
    /// Fails with kind `conflict` and etcd's reason if the member is not healthy.
    pub async fn health(&self) -> Result<(), Failure> {
        let health = self.get("/health", "check the health").await?;
        if health["health"] == "true" {
            return Ok(());
        }
        let reason = health["reason"].as_str().filter(|reason| !reason.is_empty()).unwrap_or("no reason given");
        Err(refused!(MemberNotReady; "{} is not healthy: {reason}", self.endpoint))
    }

    /// The effective database quota in bytes; 0 if there is none. It comes from the metrics, because the status
    /// contains it only since 3.6, and only if it was configured. Needs no login.
    ///
    /// # Errors
    ///
    /// Fails if the member does not answer, or its metrics lack the value.
    pub async fn quota(&self) -> Result<u64, Failure> {
        self.metric("etcd_server_quota_backend_bytes", "read the quota").await.map(whole)
    }

    /// The size of the member's database in bytes, by its metrics. Needs no login.
    ///
    /// # Errors
    ///
    /// Fails if the member does not answer, or its metrics lack the value.
    pub async fn database_size(&self) -> Result<u64, Failure> {
        self.metric("etcd_mvcc_db_total_size_in_bytes", "read the size of the database").await.map(whole)
    }

    /// Whether the member has a leader, according to its metrics. Needs no login, and does not wait for an election.
    ///
    /// # Errors
    ///
    /// Fails if the member does not answer, or its metrics lack the value.
    pub async fn has_leader(&self) -> Result<bool, Failure> {
        self.metric("etcd_server_has_leader", "find out whether it has a leader").await.map(|value| value > 0.0)
    }

    /// The number of changes to users, roles and authentication so far, by the member's metrics. Needs no login.
    ///
    /// # Errors
    ///
    /// Fails if the member does not answer, or its metrics lack the value.
    pub async fn auth_revision(&self) -> Result<u64, Failure> {
        self.metric("etcd_debugging_auth_revision", "read the auth revision").await.map(whole)
    }

    /// The number of the member's keys, by its metrics. Needs no login.
    ///
    /// # Errors
    ///
    /// Fails if the member does not answer, or its metrics lack the value.
    pub async fn indexed_keys(&self) -> Result<u64, Failure> {
        self.metric("etcd_debugging_mvcc_keys_total", "read the number of keys").await.map(whole)
    }

    /// The revision up to which the member has compacted, or is compacting; 0 if it never has. Needs no login.
    ///
    /// # Errors
    ///
    /// Fails if the member does not answer, or its metrics lack the value.
    pub async fn compacted_revision(&self) -> Result<i64, Failure> {
        let revision = self.metric("etcd_debugging_mvcc_compact_revision", "read the compacted revision").await?;
        Ok(whole(revision).cast_signed())
    }

    /// The number of watchers on the member. Needs no login.
    ///
    /// # Errors
    ///
    /// Fails if the member does not answer, or its metrics lack the value.
    pub async fn watchers(&self) -> Result<u64, Failure> {
        self.metric("etcd_debugging_mvcc_watcher_total", "read the number of watchers").await.map(whole)
    }

    /// The IDs at both ends of the connections between this member and others, by its metrics. Behind a load balancer, those may be the
    /// metrics of another member. Needs no login.
    ///
    /// # Errors
    ///
    /// Fails if the member does not answer, or serves no metrics there.
    pub async fn active_peers(&self) -> Result<Vec<u64>, Failure> {
        let what = "read the connections to other members";
        let metrics = Some(self.text(what).await?).filter(|text| text.contains("etcd_server_has_leader"));
        let metrics = metrics.ok_or_else(|| self.strange(what, &"it has no metrics"))?;

        let active = samples(&metrics, "etcd_network_active_peers").filter(|peer| peer.value == 1.0);
        Ok(active.flat_map(|peer| [peer.label("Local"), peer.label("Remote")]).flatten().filter_map(parse_id).collect())
    }

    /// Whether the member serves the v2 API, and has keys there or does not show them without a login of that API.
    pub async fn has_v2_keys(&self) -> bool {
        /// etcd's code for insufficient credentials.
        const UNAUTHORIZED: u64 = 110;
        let root = self.get("/v2/keys/", "list the keys of the v2 API").await;
        root.is_ok_and(|root| root["node"]["nodes"].get(0).is_some() || root["errorCode"] == UNAUTHORIZED)
    }

    /// All metrics, in Prometheus' text format. Needs no login.
    ///
    /// # Errors
    ///
    /// Fails if the member does not answer.
    pub async fn metrics(&self) -> Result<String, Failure> {
        self.text("read the metrics").await
    }

    async fn text(&self, what: &str) -> Result<String, Failure> {
        Ok(String::from_utf8_lossy(&self.page("/metrics", what).await?).into_owned())
    }

    async fn metric(&self, name: &str, what: &str) -> Result<f64, Failure> {
        let metrics = self.text(what).await?;
        let value = samples(&metrics, name).next().map(|sample| sample.value);
        value.ok_or_else(|| self.strange(what, &"its metrics lack it"))
    }

    async fn get(&self, path: &str, what: &str) -> Result<serde_json::Value, Failure> {
        self.parse(&self.page(path, what).await?, what)
    }

    fn parse(&self, page: &[u8], what: &str) -> Result<serde_json::Value, Failure> {
        serde_json::from_slice(page).map_err(|error| self.strange(what, &error))
    }

    async fn page(&self, path: &str, what: &str) -> Result<Bytes, Failure> {
        self.page_if_served(path, what).await?.ok_or_else(|| self.strange(what, &OnlyGrpc))
    }

    async fn page_if_served(&self, path: &str, what: &str) -> Result<Option<Bytes>, Failure> {
        let Some(response) = self.response(path, what).await? else { return Ok(None) };
        let body = self.in_time(what, response.into_body().collect()).await?;
        Ok(Some(body.map_err(|error| self.strange(what, &error))?.to_bytes()))
    }

    /// `None` if the member has no HTTP listener that this host reaches.
    async fn response(&self, path: &str, what: &str) -> Result<Option<http::Response<Body>>, Failure> {
        let request = http::Request::get(format!("{}{path}", transport::origin(&self.endpoint))).body(Body::empty());
        let request = request.map_err(|error| self.strange(what, &error))?;
        let answer = self.in_time(what, self.channel.clone().oneshot(request)).await?;
        if answer.as_ref().is_err_and(|error| error.is::<OnlyGrpc>()) {
            return Ok(None);
        }
        answer.map(Some).map_err(|error| self.strange(what, &error))
    }

    fn strange(&self, what: &str, cause: &dyn std::fmt::Display) -> Failure {
        Failure::new(Fault::Io, format!("cannot {what} on {}: {cause}", self.endpoint))
    }
}

/// Converts a number of bytes from the metrics, such as `8.589934592e+09`.
#[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "a conversion that saturates")]
fn whole(number: f64) -> u64 {
    number as u64
}
