//! The log of this process: a line for each request, command and decision.
//!
//! An event names things, and never has a password, a key of a certificate or a stored value. Those of other people's crates may
//! have any of these, so they are left out.

use std::process::Command;
use std::sync::Mutex;
use tracing_subscriber::filter::filter_fn;
use tracing_subscriber::fmt::{self, MakeWriter, time::Uptime};
use tracing_subscriber::layer::SubscriberExt;
use tracing_subscriber::util::SubscriberInitExt;

/// Sends the log to this writer from now on, each line with the seconds since this call. Only the first call counts.
pub fn start(writer: impl for<'a> MakeWriter<'a> + Send + Sync + 'static) {
    let is_ours = filter_fn(|event| event.target().starts_with("etcd_") && !event.target().starts_with("etcd_client"));
    let lines = fmt::layer().with_writer(writer).with_timer(Uptime::default()).with_level(false).with_target(false);
    let _ = tracing_subscriber::registry().with(is_ours).with(lines).try_init();
}

/// Like [`start`], for a log that is read later.
pub fn collect_in(text: &'static Mutex<Vec<u8>>) {
    start(move || text.make_writer());
}

/// A command whose arguments may be shown.
pub trait Logged {
    /// Notes in the log that it is run now. The environment is left out, because it is the place for secrets.
    fn logged(&mut self) -> &mut Self;
}

impl Logged for Command {
    fn logged(&mut self) -> &mut Self {
        tracing::debug!("run {} {:?}", self.get_program().display(), self.get_args().collect::<Vec<_>>());
        self
    }
}
