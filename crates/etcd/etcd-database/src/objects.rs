//! Values as text: the objects of Kubernetes as kubectl shows them, and the differences between two values.
//!
//! An API server stores built-in objects as protobuf in an envelope, and custom ones as JSON. Nothing here escapes the text for a
//! terminal.

/// Turns protobuf into JSON.
mod decode;
/// Compares two values.
mod difference;
/// An object as one line for each field.
mod fields;
/// An object as `kubectl apply` takes it.
mod manifest;
/// What a value is.
mod object;
/// The names and numbers of all fields.
mod schema;
#[cfg(test)]
mod tests;
/// The encoding of protobuf.
mod wire;

pub use difference::{difference, lines};
pub use object::{DecodedObject, DecodedValue};
pub use schema::is_built_in_resource;
