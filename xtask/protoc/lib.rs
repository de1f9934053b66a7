//! What the build script of etcd-client calls, without protoc. So a build needs only Rust and a C compiler, also that of
//! `cargo install --git`, which ignores `.cargo/config.toml`.
//!
//! A published version of a crate never changes, so neither does what protoc makes of its .proto files. `update` has stored that here.

use prost::Message;
use prost_build::{Config, ServiceGenerator};
use prost_types::FileDescriptorSet;
use std::io;
use tonic_build::CodeGenBuilder;
use tonic_build::manual::Method;

/// The crate that the descriptors belong to.
const CRATE: &str = "etcd-client-0.21.1";
const DESCRIPTORS: &[u8] = include_bytes!("etcd-client-0.21.1.binpb");

/// Generates messages and clients.
#[derive(Debug)]
pub struct Builder;

/// The only configuration that there is.
#[must_use]
pub fn configure() -> Builder {
    Builder
}

impl Builder {
    /// Has no effect, because no feature of ours asks for servers.
    #[must_use]
    pub fn build_server(self, _enable: bool) -> Self {
        self
    }

    /// Writes the code of all descriptors to `OUT_DIR`.
    ///
    /// # Errors
    ///
    /// If the caller is another crate, or another version of it.
    pub fn compile_protos(self, _protos: &[&str], _includes: &[&str]) -> io::Result<()> {
        let caller =
            ["CARGO_PKG_NAME", "CARGO_PKG_VERSION"].map(|name| std::env::var(name).unwrap_or_default()).join("-");
        if caller != CRATE {
            return Err(io::Error::other(format!("there are no descriptors for {caller}; run xtask/protoc/update")));
        }
        Config::new().service_generator(Box::new(Clients)).compile_fds(FileDescriptorSet::decode(DESCRIPTORS)?)
    }
}

struct Clients;

impl ServiceGenerator for Clients {
    fn generate(&mut self, service: prost_build::Service, code: &mut String) {
        let methods = service.methods.iter().map(method).collect();
        code.push_str(&CodeGenBuilder::new().generate_client(&Service { service, methods }, "").to_string());
    }
}

/// tonic's own has one name for Rust and for the wire, but `Kv` is `KV` there.
struct Service {
    service: prost_build::Service,
    methods: Vec<Method>,
}

impl tonic_build::Service for Service {
    type Comment = String;
    type Method = Method;

    fn name(&self) -> &str {
        &self.service.name
    }

    fn package(&self) -> &str {
        &self.service.package
    }

    fn identifier(&self) -> &str {
        &self.service.proto_name
    }

    fn methods(&self) -> &[Method] {
        &self.methods
    }

    fn comment(&self) -> &[String] {
        &[]
    }
}

fn method(method: &prost_build::Method) -> Method {
    // A client has a module of its own, below that of its messages.
    let mut described = Method::builder()
        .name(&method.name)
        .route_name(&method.proto_name)
        .input_type(format!("super::{}", method.input_type))
        .output_type(format!("super::{}", method.output_type))
        .codec_path("tonic_prost::ProstCodec");
    if method.client_streaming {
        described = described.client_streaming();
    }
    if method.server_streaming {
        described = described.server_streaming();
    }
    described.build()
}
