//! Queries each member continuously: whether it serves, its cluster, and its revision.

use anyhow::Result;
use etcd_client::Client;
use etcd_trial::endpoint::{Access, connect};
use etcd_trial::situation::quorum::{Answer, Sample, Samples};
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};
use tokio::net::TcpStream;
use tonic::Code;

/// The interval between two queries.
const PAUSE: Duration = Duration::from_millis(100);

/// The time limit of an answer.
const ANSWER: Duration = Duration::from_millis(1500);

/// The time limit of a connection.
const DIAL: Duration = Duration::from_millis(500);

/// Queries until it is stopped.
pub(super) struct Watch {
    begin: Instant,
    over: Arc<AtomicBool>,
    asking: Option<JoinHandle<Result<Samples>>>,
}

impl Drop for Watch {
    fn drop(&mut self) {
        self.over.store(true, Ordering::Relaxed);
    }
}

impl Watch {
    /// Queries the members at these addresses, the first of which belongs to host 1.
    pub(super) fn start(addresses: &[String], access: Access) -> Result<Self> {
        let begin = Instant::now();
        let over = Arc::new(AtomicBool::new(false));
        let addresses: Vec<SocketAddr> =
            addresses.iter().map(|address| format!("{address}:2379").parse()).collect::<Result<_, _>>()?;
        let stop = Arc::clone(&over);
        let asking = std::thread::spawn(move || {
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
            Ok(runtime.block_on(async {
                let ask = |address| tokio::spawn(samples(address, access.clone(), begin, Arc::clone(&stop)));
                let asked: Vec<_> = addresses.into_iter().map(ask).collect();
                let mut samples = Samples::new();
                for (host, asked) in (1..).zip(asked) {
                    samples.insert(host, asked.await.unwrap_or_default());
                }
                samples
            }))
        });
        Ok(Self { begin, over, asking: Some(asking) })
    }

    /// The time since the start.
    pub(super) fn now(&self) -> Duration {
        self.begin.elapsed()
    }

    /// All their answers.
    pub(super) fn stop(mut self) -> Result<Samples> {
        self.over.store(true, Ordering::Relaxed);
        let asking = self.asking.take().map(JoinHandle::join);
        asking.and_then(Result::ok).unwrap_or_else(|| Err(anyhow::anyhow!("the members could not be asked")))
    }
}

/// One member, and the connection to it.
struct Member {
    address: SocketAddr,
    access: Access,
    client: Option<Client>,
    /// A login goes through the leader. It may be slow, or never end.
    login: Option<tokio::task::JoinHandle<Result<Client>>>,
}

async fn samples(address: SocketAddr, access: Access, begin: Instant, over: Arc<AtomicBool>) -> Vec<Sample> {
    let mut member = Member { address, access, client: None, login: None };
    let mut samples = Vec::new();
    while !over.load(Ordering::Relaxed) {
        let asked = begin.elapsed();
        let answer = member.ask().await;
        samples.push(Sample { asked, answer });
        tokio::time::sleep(PAUSE).await;
    }
    samples
}

impl Member {
    /// Reconnects at once after a failed connection: a restart may be over by then, or the port shows that no process listens.
    async fn ask(&mut self) -> Answer {
        if let Some(login) = self.login.take_if(|login| login.is_finished()) {
            // A failed login is repeated if the member still requires one.
            self.client = login.await.ok().and_then(Result::ok).or(self.client.take());
        }
        if let Some(answer) = self.status().await {
            return answer;
        }
        self.client = None;
        match tokio::time::timeout(DIAL, TcpStream::connect(self.address)).await {
            Ok(Ok(_)) => {}
            Ok(Err(failure)) if failure.kind() == std::io::ErrorKind::ConnectionRefused => return Answer::Refused,
            _ => return Answer::Silent,
        }
        let plain = Access { login: None, ..self.access.clone() };
        self.client = connect(format!("https://{}", self.address), plain).await.ok();
        self.status().await.unwrap_or(Answer::Silent)
    }

    /// Its status, which it returns without the other members; none without an answer in time. A member that requires a login serves.
    async fn status(&mut self) -> Option<Answer> {
        let client = self.client.as_mut()?;
        match tokio::time::timeout(ANSWER, client.status()).await.ok()? {
            Ok(status) => {
                let header = status.header()?;
                let (cluster, revision) = (header.cluster_id(), header.revision());
                Some(if status.leader() == 0 { Answer::Silent } else { Answer::Serves(Some((cluster, revision))) })
            }
            Err(etcd_client::Error::GRpcStatus(status)) if asks_for_login(status.code()) => {
                let (url, access) = (format!("https://{}", self.address), self.access.clone());
                self.login.get_or_insert_with(|| tokio::spawn(connect(url, access)));
                Some(Answer::Serves(None))
            }
            Err(_) => None,
        }
    }
}

fn asks_for_login(code: Code) -> bool {
    matches!(code, Code::InvalidArgument | Code::Unauthenticated | Code::PermissionDenied | Code::FailedPrecondition)
}
