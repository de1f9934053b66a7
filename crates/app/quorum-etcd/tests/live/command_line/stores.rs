//! Answers of a store that no store on loopback gives on demand, from a mock.

use super::Shell;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use test_case::test_case;

const OBJECT: &str = "etcd-etcd-0a1b2c3d-20260102T030405Z-7.db";

/// Starts a mock, whose `answer` gets the first line of each request. Returns a shell with keys for it, and the flag that names it.
pub(super) fn mock(answer: impl Fn(&str, &mut TcpStream) + Send + 'static) -> (Shell, String) {
    let flag = format!("--s3-endpoint {}", mock_with_heads(move |head, stream| answer(&head[0], stream)));
    let variables = vec![("AWS_ACCESS_KEY_ID", "reader".to_owned()), ("AWS_SECRET_ACCESS_KEY", "s3cret".to_owned())];
    (Shell { variables, ..Shell::new() }, flag)
}

/// Starts a mock, whose `answer` gets the lines of each request up to its body. Returns its URL.
pub(super) fn mock_with_heads(answer: impl Fn(&[String], &mut TcpStream) + Send + 'static) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    std::thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            let mut request = BufReader::new(&stream);
            let lines = request.by_ref().lines().map_while(Result::ok);
            let head = Vec::from_iter(lines.take_while(|line| !line.is_empty()));
            // Closing a connection with an unread body would reset it.
            let length = head.iter().find_map(|line| line.strip_prefix("content-length: ")?.parse().ok());
            let _ = std::io::copy(&mut request.take(length.unwrap_or(0)), &mut std::io::sink());
            if !head.is_empty() {
                answer(&head, &mut stream);
            }
        }
    });
    url
}

/// Sends the head of a response whose body has so many bytes.
pub(super) fn begin(stream: &mut TcpStream, status: &str, length: usize) {
    let headers = "Connection: close\r\nETag: \"1\"\r\nLast-Modified: Fri, 02 Jan 2026 03:04:05 GMT";
    let _ = write!(stream, "HTTP/1.1 {status}\r\n{headers}\r\nContent-Length: {length}\r\n\r\n");
}

pub(super) fn reply(stream: &mut TcpStream, status: &str, body: &str) {
    begin(stream, status, body.len());
    let _ = stream.write_all(body.as_bytes());
}

/// A page with one snapshot. `end` says whether more follow.
pub(super) fn listing(end: &str) -> String {
    format!("<ListBucketResult>{end}<Contents><Key>etcd/{OBJECT}</Key><Size>20512</Size></Contents></ListBucketResult>")
}

#[test_case(listing("<IsTruncated>true</IsTruncated>"), "is truncated, and has no token"; "without a token")]
#[test_case(listing("<IsTruncated>true</IsTruncated><NextContinuationToken>1</NextContinuationToken>"), "repeats a page"; "in a circle")]
#[test_case("<html><body>Please log in</body></html>".to_owned(), "is no listing"; "a page of a proxy")]
fn an_incomplete_listing_is_an_error(page: String, cause: &str) {
    let (shell, endpoint) = mock(move |_, stream| reply(stream, "200 OK", &page));
    for command in ["backups", "ls --from", "export latest.db --from", "verify"] {
        let ran = shell.run(&format!("quorum-etcd {command} s3://backups/etcd {endpoint}"));
        assert!(ran.code == 1 && format!("{}{}", ran.out, ran.err).contains(cause), "{command}: {ran:?}");
    }
}

#[test_case(&["AWS_ENDPOINT_URL"], &[], false; "the general variable")]
#[test_case(&["AWS_ENDPOINT_URL_S3"], &["AWS_ENDPOINT_URL"], false; "the variable for S3 before it")]
#[test_case(&[], &["AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"], true; "the flag before both")]
fn the_most_specific_endpoint_is_asked(right: &[&'static str], wrong: &[&'static str], has_flag: bool) {
    let (mut shell, flag) = mock(|_, stream| reply(stream, "200 OK", &listing("<IsTruncated>false</IsTruncated>")));
    let (_, other) = mock(|_, stream| reply(stream, "403 Forbidden", ""));
    let url = |flag: &str| flag.trim_start_matches("--s3-endpoint ").to_owned();
    shell.variables.extend(right.iter().map(|name| (*name, url(&flag))));
    shell.variables.extend(wrong.iter().map(|name| (*name, url(&other))));

    let ran = shell.run(&format!("quorum-etcd backups s3://backups/etcd {}", if has_flag { &flag } else { "" }));
    assert!(ran.code == 0 && ran.out.contains(OBJECT), "{ran:?}");
}

#[test]
fn an_archived_object_is_named_with_the_command_that_restores_it() {
    let (shell, endpoint) = mock(|request, stream| {
        if request.contains("list-type") || request.contains("versions") {
            return reply(stream, "200 OK", &listing("<IsTruncated>false</IsTruncated>"));
        }
        let error = "<Error><Code>InvalidObjectState</Code><Message>Not valid for the storage class</Message></Error>";
        reply(stream, "403 Forbidden", error);
    });

    let advice =
        format!("aws s3api restore-object --bucket backups --key etcd/{OBJECT} --endpoint-url http://127.0.0.1:");
    for place in ["s3://backups/etcd".to_owned(), format!("s3://backups/etcd/{OBJECT}")] {
        for command in ["ls --from", "export latest.db --from", "verify"] {
            let ran = shell.run(&format!("quorum-etcd {command} {place} {endpoint}"));
            let said = format!("{}{}", ran.out, ran.err);
            assert!(ran.code == 1 && said.contains("Glacier") && said.contains(&advice), "{command} {place}: {ran:?}");
            assert!(!said.to_lowercase().contains("damaged"), "{command} {place}: {ran:?}");
        }
    }
}
