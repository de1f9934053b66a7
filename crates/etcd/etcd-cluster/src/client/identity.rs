//! Who answers at an endpoint. A load balancer passes each connection to another member, and members of different clusters may
//! have the same ID.

use super::{MemberClient, transport};
use crate::connection::{Session, has_tls};
use etcd_os::exposition::samples;

impl Session {
    /// When the server's certificate expires, or one that it sends with it, in seconds since 1970. `None` without TLS or an answer.
    pub async fn certificate_end(&self, endpoint: &str) -> Option<i64> {
        let config = self.tls.as_ref().filter(|_| has_tls(endpoint))?.config.clone().ok()?;
        tokio::time::timeout(self.dial_timeout(), Box::pin(transport::certificate_end(endpoint, config))).await.ok()?
    }
}

impl MemberClient {
    /// Whether two processes answer under one member ID. A process counts the requests for its metrics, so three requests that
    /// alternate between the clients show rising counts only if they reach the same one. `false` without metrics.
    pub async fn is_twin_of(&self, other: &Self) -> bool {
        let counts = [self.scrapes().await, other.scrapes().await, self.scrapes().await];
        let [Some(first), Some(second), Some(third)] = counts else { return false };
        let is_same_id = first.0 == second.0 && second.0 == third.0;
        is_same_id && !(first.1 < second.1 && second.1 < third.1)
    }

    /// The member's ID, and how often its metrics were read, from the same page.
    async fn scrapes(&self) -> Option<(String, f64)> {
        let metrics = self.metrics().await.ok()?;
        let id = samples(&metrics, "etcd_server_id").next()?.label("server_id")?;
        let mut requests = samples(&metrics, "promhttp_metric_handler_requests_total");
        Some((id.to_owned(), requests.find(|sample| sample.label("code") == Some("200"))?.value))
    }
}
