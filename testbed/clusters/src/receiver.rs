//! A webhook that keeps what it gets.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{IpAddr, SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// A request that was accepted.
#[derive(Clone, Debug)]
pub struct Received {
    /// Its first line and its headers.
    pub head: String,
    /// Its body.
    pub body: String,
}

#[derive(Default)]
struct Inbox {
    requests: Vec<Received>,
    is_down: bool,
}

/// A server that lasts as long as the process.
pub struct Receiver {
    address: SocketAddr,
    inbox: Arc<Mutex<Inbox>>,
}

impl Receiver {
    /// Listens on a free port of this address.
    ///
    /// # Panics
    ///
    /// If the machine lacks the address.
    #[must_use]
    pub fn start(address: IpAddr) -> Self {
        let listener = TcpListener::bind((address, 0)).expect("a port for the receiver");
        let receiver = Self { address: listener.local_addr().expect("the port"), inbox: Arc::default() };
        let inbox = Arc::clone(&receiver.inbox);
        std::thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                // A client may be killed at any time.
                let _ = answer(&stream, &inbox);
            }
        });
        receiver
    }

    /// Its URL with this path.
    #[must_use]
    pub fn url(&self, path: &str) -> String {
        format!("http://{}/{path}", self.address)
    }

    /// While it is down, it answers with the status 503.
    pub fn set_down(&self, is_down: bool) {
        locked(&self.inbox).is_down = is_down;
    }

    /// The requests for this path since the last call.
    #[must_use]
    pub fn take(&self, path: &str) -> Vec<Received> {
        let target = format!(" /{path} ");
        locked(&self.inbox).requests.extract_if(.., |request| request.head.contains(&target)).collect()
    }
}

fn locked(inbox: &Mutex<Inbox>) -> MutexGuard<'_, Inbox> {
    inbox.lock().unwrap_or_else(PoisonError::into_inner)
}

fn answer(mut stream: &TcpStream, inbox: &Mutex<Inbox>) -> io::Result<()> {
    stream.set_read_timeout(Some(crate::PATIENCE))?;
    let (mut reader, mut head, mut body) = (BufReader::new(stream), String::new(), String::new());
    while !head.ends_with("\r\n\r\n") {
        if reader.read_line(&mut head)? == 0 {
            return Ok(());
        }
    }
    let length = head.lines().find_map(|line| line.to_lowercase().strip_prefix("content-length: ")?.parse().ok());
    reader.take(length.unwrap_or(0)).read_to_string(&mut body)?;

    let mut inbox = locked(inbox);
    let status = if inbox.is_down { "503 Service Unavailable" } else { "200 OK" };
    if !inbox.is_down {
        inbox.requests.push(Received { head, body });
    }
    write!(stream, "HTTP/1.1 {status}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
}
