//! A watch of all keys, whose responses are parsed while they arrive.
//!
//! One range delete can be a response of hundreds of megabytes, which etcd-client would decode whole. etcd can send it in fragments, but
//! needs quadratic time for each (`sendFragments` in `v3rpc/watch.go`), and does not always do so.

use super::MemberClient;
use etcd_errors::{Failure, Fault};
use http::Request;
use http_body_util::{BodyExt, Full};
use prost::Message;
use prost::bytes::{Buf, Bytes, BytesMut};
use prost::encoding::decode_varint;
use tonic::Status;
use tonic::body::Body;
use tower::ServiceExt;

const WHAT: &str = "watch the keys";
/// The field `events` of a `WatchResponse`, with its wire type.
const EVENT: u64 = 11 << 3 | 2;

#[derive(Clone, PartialEq, Message)]
struct WatchRequest {
    #[prost(message, optional, tag = "1")]
    create: Option<Create>,
}

#[derive(Clone, PartialEq, Message)]
struct Create {
    #[prost(bytes = "vec", tag = "1")]
    key: Vec<u8>,
    #[prost(bytes = "vec", tag = "2")]
    range_end: Vec<u8>,
    #[prost(int64, tag = "3")]
    start_revision: i64,
}

/// An `mvccpb.Event`.
#[derive(Clone, PartialEq, Message)]
pub struct WatchEvent {
    /// Whether it is no put.
    #[prost(bool, tag = "1")]
    pub deletes: bool,
    /// The `mvccpb.KeyValue`.
    #[prost(bytes = "bytes", tag = "2")]
    pub message: Bytes,
}

/// A `WatchResponse` without its events.
#[derive(Clone, PartialEq, Message)]
pub struct WatchSummary {
    /// Whether the watch has ended.
    #[prost(bool, tag = "4")]
    pub canceled: bool,
    /// Positive if that is because its next revision has been compacted.
    #[prost(int64, tag = "5")]
    pub compact_revision: i64,
    /// Any other cause.
    #[prost(string, tag = "6")]
    pub cancel_reason: String,
}

/// What has arrived.
#[derive(Debug, PartialEq)]
pub enum WatchMessage {
    /// A change.
    Event(WatchEvent),
    /// The end of a response. No revision continues in the next one.
    End(WatchSummary),
}

/// The stream. Dropping it ends the watch.
pub struct Watch {
    client: MemberClient,
    body: Body,
    parser: Parser,
}

impl MemberClient {
    /// Watches all keys from this revision on, with the login of an earlier call. The deadline applies only to this call.
    ///
    /// # Errors
    ///
    /// Fails if the member does not answer, or rejects the call.
    pub async fn watch_all(&self, start_revision: i64) -> Result<Watch, Failure> {
        let message = WatchRequest { create: Some(Create { key: vec![0], range_end: vec![0], start_revision }) };
        let request = Request::post("/etcdserverpb.Watch/Watch")
            .version(http::Version::HTTP_2)
            .header("content-type", "application/grpc")
            .header("te", "trailers")
            .body(Body::new(Full::new(Bytes::from(framed(&message.encode_to_vec())))))
            .map_err(|error| Failure::new(Fault::Internal, error.to_string()))?;
        let response = self.in_time(WHAT, self.channel.clone().oneshot(request)).await?;
        let response = response.map_err(|error| self.refused(WHAT, &Status::from_error(error)))?;
        match Status::from_header_map(response.headers()) {
            Some(status) => Err(self.refused(WHAT, &status)),
            None => Ok(Watch { client: self.clone(), body: response.into_body(), parser: Parser::default() }),
        }
    }
}

impl Watch {
    /// Waits for more bytes. Nothing is lost if this is cancelled.
    ///
    /// # Errors
    ///
    /// Fails when the stream ends.
    pub async fn receive(&mut self) -> Result<(), Failure> {
        let status = match self.body.frame().await {
            Some(Ok(frame)) => match frame.data_ref() {
                Some(bytes) => {
                    self.parser.buffer.extend_from_slice(bytes);
                    return Ok(());
                }
                None => frame.trailers_ref().and_then(Status::from_header_map),
            },
            other => other.and_then(Result::err),
        };
        Err(self.client.refused(WHAT, &status.unwrap_or_else(|| Status::unavailable("the stream has ended"))))
    }

    /// The next item in what was received.
    ///
    /// # Errors
    ///
    /// Fails for what is no response of etcd.
    pub fn arrived(&mut self) -> Result<Option<WatchMessage>, Failure> {
        self.parser
            .arrived()
            .map_err(|Malformed| self.client.refused(WHAT, &Status::internal("the response is malformed")))
    }
}

fn framed(message: &[u8]) -> Vec<u8> {
    [&[0][..], &(message.len() as u32).to_be_bytes(), message].concat()
}

#[derive(Debug)]
struct Malformed;

/// Splits gRPC messages into their fields.
#[derive(Default)]
struct Parser {
    buffer: BytesMut,
    /// The bytes that the present message still has; none between messages.
    left: Option<usize>,
    response: WatchSummary,
}

impl Parser {
    fn arrived(&mut self) -> Result<Option<WatchMessage>, Malformed> {
        loop {
            match self.left {
                None if self.buffer.len() < 5 => return Ok(None),
                // We have not offered any compression.
                None if self.buffer.get_u8() != 0 => return Err(Malformed),
                None => self.left = Some(self.buffer.get_u32() as usize),
                Some(0) => {
                    self.left = None;
                    return Ok(Some(WatchMessage::End(std::mem::take(&mut self.response))));
                }
                Some(left) => {
                    let Some((tag, start, end)) = field(&self.buffer[..left.min(self.buffer.len())]) else {
                        return if self.buffer.len() < left { Ok(None) } else { Err(Malformed) };
                    };
                    let bytes = self.buffer.split_to(end).freeze();
                    self.left = Some(left - end);
                    if tag == EVENT {
                        let event = WatchEvent::decode(bytes.slice(start..)).map_err(|_| Malformed)?;
                        return Ok(Some(WatchMessage::Event(event)));
                    }
                    self.response.merge(bytes).map_err(|_| Malformed)?;
                }
            }
        }
    }
}

/// The tag of the first field, and the start and the end of its content; none unless it is complete.
fn field(bytes: &[u8]) -> Option<(u64, usize, usize)> {
    let mut rest = bytes;
    let (tag, number) = (decode_varint(&mut rest).ok()?, decode_varint(&mut rest).ok()?);
    let (start, length) = (bytes.len() - rest.len(), if tag & 7 == 2 { usize::try_from(number).ok()? } else { 0 });
    (length <= rest.len()).then(|| (tag, start, start + length))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn responses_may_be_split_anywhere() {
        let event = WatchEvent { deletes: true, message: vec![7; 200].into() };
        let compacted = WatchSummary { canceled: true, compact_revision: 300, ..WatchSummary::default() };
        let events = [vec![EVENT as u8], event.encode_length_delimited_to_vec()].concat();
        let stream = [framed(&events), framed(&compacted.encode_to_vec())].concat();
        let expected =
            [WatchMessage::Event(event), WatchMessage::End(WatchSummary::default()), WatchMessage::End(compacted)];
        for size in 1..=stream.len() {
            let (mut parser, mut arrived) = (Parser::default(), Vec::new());
            for chunk in stream.chunks(size) {
                parser.buffer.extend_from_slice(chunk);
                arrived.extend(std::iter::from_fn(|| parser.arrived().unwrap()));
            }
            assert_eq!(arrived, expected);
        }
    }
}
