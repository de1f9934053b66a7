//! The gRPC channel, which adds the auth token to each call, and the calls that etcd-client lacks.

use etcd_client::Channel;
use http::uri::PathAndQuery;
use http::{HeaderValue, Request};
use prost::Message;
use std::sync::{Arc, PoisonError, RwLock};
use tonic::Status;
use tonic::body::Body;
use tonic::client::Grpc;
use tonic::metadata::{Ascii, MetadataValue};
use tonic_prost::ProstCodec;
use tower::util::BoxCloneSyncService;
use tower::{BoxError, ServiceExt};

/// Sent without a token: etcd rejects even a login if it comes with an invalid token.
const LOGIN: &str = "/etcdserverpb.Auth/Authenticate";

pub(crate) type Token = MetadataValue<Ascii>;

/// An auth token that several clients share.
#[derive(Clone, Debug, Default)]
pub(crate) struct TokenCell(Arc<RwLock<Option<Token>>>);

impl TokenCell {
    pub(crate) fn get(&self) -> Option<Token> {
        self.0.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    pub(crate) fn set(&self, token: Option<Token>) {
        *self.0.write().unwrap_or_else(PoisonError::into_inner) = token;
    }
}

/// Adds the current auth token to all calls.
pub(crate) fn with_token(channel: tonic::transport::Channel, token: TokenCell) -> Channel {
    let service = channel.map_request(move |mut request: Request<Body>| {
        if request.uri().path() != LOGIN
            && let Some(token) = token.get()
            && let Ok(value) = HeaderValue::from_bytes(token.as_encoded_bytes())
        {
            request.headers_mut().insert("authorization", value.clone());
            request.headers_mut().insert("token", value);
        }
        request
    });
    Channel::Custom(BoxCloneSyncService::new(service.map_err(BoxError::from)))
}

/// Calls the standard gRPC health check for the whole server.
pub(crate) async fn check_health(channel: Channel) -> Result<(), Status> {
    ask(channel, "/grpc.health.v1.Health/Check").await
}

/// The response to `AuthStatus`.
#[derive(Clone, PartialEq, prost::Message)]
pub struct AuthStatus {
    #[prost(message, optional, tag = "1")]
    header: Option<Header>,
    /// Whether authentication is enabled.
    #[prost(bool, tag = "2")]
    pub enabled: bool,
    /// The auth revision, which increases with each change of a user, a role or a permission. 0 before etcd 3.5.
    #[prost(uint64, tag = "3")]
    pub revision: u64,
}

#[derive(Clone, Copy, PartialEq, prost::Message)]
struct Header {
    #[prost(uint64, tag = "1")]
    cluster_id: u64,
}

impl AuthStatus {
    /// The ID of the member's cluster.
    #[must_use]
    pub fn cluster_id(&self) -> Option<u64> {
        self.header.map(|header| header.cluster_id)
    }
}

/// Calls `AuthStatus`, which etcd 3.4 does not implement.
pub(crate) async fn auth_status(channel: Channel) -> Result<AuthStatus, Status> {
    ask(channel, "/etcdserverpb.Auth/AuthStatus").await
}

/// The response to `LeaseLeases`.
#[derive(Clone, PartialEq, prost::Message)]
struct Leases {
    #[prost(message, repeated, tag = "2")]
    leases: Vec<Lease>,
}

#[derive(Clone, Copy, PartialEq, prost::Message)]
struct Lease {
    #[prost(int64, tag = "1")]
    id: i64,
}

/// Calls `LeaseLeases`, which has no pages.
pub(crate) async fn leases(channel: Channel) -> Result<Vec<i64>, Status> {
    let all: Leases = ask(channel, "/etcdserverpb.Lease/LeaseLeases").await?;
    Ok(all.leases.iter().map(|lease| lease.id).collect())
}

/// Makes a unary call with an empty request. The response may have any size.
async fn ask<A: Message + Default + 'static>(channel: Channel, path: &'static str) -> Result<A, Status> {
    let mut grpc = Grpc::new(channel).max_decoding_message_size(usize::MAX);
    grpc.ready().await.map_err(Status::from_error)?;
    let codec = ProstCodec::<(), A>::default();
    Ok(grpc.unary(tonic::Request::new(()), PathAndQuery::from_static(path), codec).await?.into_inner())
}

#[cfg(test)]
mod tests {
    use super::*;
    use http_body_util::{BodyExt, Full};
    use prost::bytes::Bytes;

    /// A real member takes minutes to grant so many.
    #[test]
    fn the_list_of_leases_may_exceed_the_limit_of_tonic() {
        let message = Leases { leases: vec![Lease { id: i64::MAX }; 400_000] }.encode_to_vec();
        assert!(message.len() > 4 << 20);
        let frame = Bytes::from([&[0][..], &u32::try_from(message.len()).unwrap().to_be_bytes(), &message].concat());
        let member = tower::service_fn(move |_: Request<Body>| {
            let mut trailers = http::HeaderMap::new();
            trailers.insert("grpc-status", 0.into());
            let body = Full::new(frame.clone()).with_trailers(std::future::ready(Some(Ok(trailers))));
            std::future::ready(Ok::<_, BoxError>(http::Response::new(Body::new(body))))
        });
        let channel = Channel::Custom(BoxCloneSyncService::new(member));
        assert_eq!(crate::block_on(async { Ok(leases(channel).await) }).unwrap().unwrap().len(), 400_000);
    }
}
