//! Forwards requests to the store, and notes what passes.

use crate::site::NAME;
use etcd_catalog::recording::TimelineFile;
use etcd_testbed::Store;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicI64, AtomicU64, Ordering::Relaxed};
use std::thread;

#[derive(Default)]
pub(crate) struct Gateway {
    pub(crate) requests: AtomicU64,
    pub(crate) listings: AtomicU64,
    /// The last revision of an upload.
    pub(crate) uploaded: AtomicI64,
    pub(crate) forbids_deleting: AtomicBool,
}

impl Gateway {
    /// Returns its URL.
    pub(crate) fn serve(self: Arc<Self>, store: &Store) -> io::Result<String> {
        let (listener, behind) = (TcpListener::bind("127.0.0.1:0")?, store.endpoint().replace("http://", ""));
        let url = format!("http://{}", listener.local_addr()?);
        thread::spawn(move || {
            for client in listener.incoming().flatten() {
                let (behind, gateway) = (behind.clone(), self.clone());
                thread::spawn(move || gateway.forward(&client, &TcpStream::connect(behind)?));
            }
        });
        Ok(url)
    }

    fn forward(&self, mut client: &TcpStream, mut server: &TcpStream) -> io::Result<()> {
        let (mut from, mut to) = (server.try_clone()?, client.try_clone()?);
        [client, server].iter().try_for_each(|stream| stream.set_nodelay(true))?;
        thread::spawn(move || io::copy(&mut from, &mut to).and_then(|_| to.shutdown(Shutdown::Both)));

        let (mut input, mut head) = (BufReader::new(client), String::new());
        while input.read_line(&mut head)? > 0 {
            if !head.ends_with("\r\n\r\n") {
                continue;
            }

            if head.starts_with("DELETE ") && self.forbids_deleting.load(Relaxed) {
                client.write_all(b"HTTP/1.1 403 Forbidden\r\ncontent-length: 0\r\n\r\n")?;
            } else {
                let length = head.lines().find_map(|line| line.strip_prefix("content-length: ")?.parse().ok());
                server.write_all(head.as_bytes())?;
                io::copy(&mut input.by_ref().take(length.unwrap_or(0)), &mut server)?;
            }
            self.note(&std::mem::take(&mut head));
        }
        server.shutdown(Shutdown::Both)
    }

    fn note(&self, head: &str) {
        self.requests.fetch_add(1, Relaxed);
        self.listings.fetch_add(head.contains("list-type=").into(), Relaxed);

        let name = head.strip_prefix("PUT /backups/recording/").and_then(|rest| rest.split(' ').next());
        if let Some(piece) = name.and_then(|name| TimelineFile::read(NAME, name, 0)) {
            self.uploaded.fetch_max(piece.last, Relaxed);
        }
    }
}
