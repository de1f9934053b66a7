//! Messages about a cluster, the webhooks that receive them, and their formats. No error and no `Debug` shows a URL.

/// A message as each kind of receiver wants it.
mod formats;
/// What a message says.
mod message;
/// The webhooks.
mod receivers;

pub use formats::MessageFormat;
pub use message::{MessageEvent, Notification, ToldFinding};
pub use receivers::{Receivers, Webhook};
