//! Connects to a member where it listens, and checks that it accepts the connection.

use super::{MemberClient, listeners, local, transport};
use crate::channel::{self, TokenCell};
use crate::connection::{Session, has_tls};
use crate::errors::{etcd_failure, hung_up, status_of, transport_failure};
use etcd_client::{Client, ResponseHeader};
use etcd_errors::{ErrorKind, Failure, Fault};
use etcd_http::address::same_url;
use std::net::SocketAddr;
use tokio::time::timeout;

/// The search for the member of this host may take this part of the dial timeout, because a name server may not answer.
const SHARE: u32 = 4;

impl MemberClient {
    pub(super) async fn connect(endpoint: &str, session: &Session) -> Result<Self, Failure> {
        let mut failure = match Self::connect_at(endpoint, None, session).await {
            Err(failure) if failure.kind == ErrorKind::Unreachable => failure,
            result => return result,
        };
        for address in timeout(session.dial_timeout() / SHARE, local::addresses(endpoint)).await.unwrap_or_default() {
            match Self::connect_at(endpoint, Some(address), session).await {
                Ok(client) if client.with_deadline(session.soon()).advertises_other_urls().await => {}
                Ok(client) => return Ok(client),
                Err(cause) if failure.kind == ErrorKind::Unreachable => failure = cause,
                Err(_) => {}
            }
        }
        Err(failure)
    }

    async fn connect_at(endpoint: &str, address: Option<SocketAddr>, session: &Session) -> Result<Self, Failure> {
        let tls = session.tls.as_ref().filter(|_| has_tls(endpoint));
        let config = tls.map(|tls| tls.config.clone()).transpose();
        let config = config.map_err(|cause| Failure::new(Fault::Tls, format!("{endpoint} was not asked: {cause}")))?;
        let connected = within_dial_timeout(endpoint, session, transport::open(endpoint, address, config)).await?;
        let connected = connected.map_err(|error| transport_failure(endpoint, tls, error.as_ref()))?;
        let token = TokenCell::default();
        let channel = channel::with_token(connected, token.clone());
        // With TLS 1.3, the handshake succeeds on the client before the server rejects its certificate, and without TLS
        // there is no handshake at all. This call needs neither a login nor a leader, and shows whether the connection
        // works.
        if let Err(status) = within_dial_timeout(endpoint, session, channel::check_health(channel.clone())).await?
            && std::error::Error::source(&status).is_some()
        {
            return Err(hung_up(endpoint, tls, &status));
        }
        let etcd = Client::from_channel(channel.clone(), None).await;
        Ok(Self {
            endpoint: endpoint.to_owned(),
            channel: listeners::with_listeners(channel, endpoint, address, session),
            etcd: etcd.map_err(|error| etcd_failure(endpoint, "connect", &status_of(error)))?,
            login: session.login.clone(),
            token,
            session_token: session.token.clone(),
            deadline: session.deadline(),
        })
    }

    /// Whether it is a second etcd on this host, with the same port. `false` if it does not say so without a login.
    async fn advertises_other_urls(&self) -> bool {
        let Ok(Ok(list)) = self.in_time("list the members", self.etcd.clone().member_list()).await else {
            return false;
        };
        let id = list.header().map(ResponseHeader::member_id);
        let own = list.members().iter().find(|member| Some(member.id()) == id);
        own.is_some_and(|own| !own.client_urls().iter().any(|url| same_url(url, &self.endpoint)))
    }
}

async fn within_dial_timeout<T>(
    endpoint: &str,
    session: &Session,
    step: impl Future<Output = T>,
) -> Result<T, Failure> {
    let limit = session.dial_timeout();
    timeout(limit, Box::pin(step)).await.map_err(|_| {
        Failure::new(Fault::Unreachable, format!("{endpoint} did not answer within {:.0} s", limit.as_secs_f32()))
    })
}
