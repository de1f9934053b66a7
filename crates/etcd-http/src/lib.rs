//! The URLs of members, and a client for HTTP/1.
