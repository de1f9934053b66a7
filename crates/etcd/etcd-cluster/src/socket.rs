//! Endpoints that are Unix sockets. As for etcdctl, `unix://PATH` has no TLS and `unixs://PATH` has, and the path may be relative.

use std::path::Path;

/// The scheme and the path, if the endpoint is a socket. The slashes after the scheme are optional.
pub(crate) fn parts(endpoint: &str) -> Option<(&str, &str)> {
    let (scheme, rest) = endpoint.split_once(':').filter(|(scheme, _)| matches!(*scheme, "unix" | "unixs"))?;
    Some((scheme, rest.strip_prefix("//").unwrap_or(rest))).filter(|(_, path)| !path.is_empty())
}

/// The name that the server's certificate must have: the name of the file, without a port.
pub(crate) fn server_name(path: &str) -> String {
    let name = Path::new(path).file_name().unwrap_or_default().to_string_lossy();
    name.split(':').next().unwrap_or_default().to_owned()
}
