//! The encoding of protobuf: a message is a list of numbered fields.

use prost::encoding::decode_varint;

/// What a field has, as far as it shows without a schema.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Payload<'a> {
    Varint(u64),
    /// A string, a message, or a number of a fixed size.
    Bytes(&'a [u8]),
}

/// The fields of a message, in their order.
#[derive(Debug)]
pub(crate) struct Fields<'a>(pub(crate) Vec<(u64, Payload<'a>)>);

impl<'a> Fields<'a> {
    /// `None` if it is no message.
    pub(crate) fn of(mut message: &'a [u8]) -> Option<Self> {
        let mut fields = Vec::new();
        while !message.is_empty() {
            let tag = decode_varint(&mut message).ok()?;
            let length = match tag & 7 {
                0 => {
                    fields.push((tag >> 3, Payload::Varint(decode_varint(&mut message).ok()?)));
                    continue;
                }
                1 => 8,
                2 => usize::try_from(decode_varint(&mut message).ok()?).ok()?,
                5 => 4,
                _ => return None,
            };
            fields.push((tag >> 3, Payload::Bytes(message.split_off(..length)?)));
        }
        Some(Self(fields))
    }

    /// Each occurrence of a field.
    pub(crate) fn all(&self, number: u64) -> impl Iterator<Item = Payload<'a>> {
        self.0.iter().filter(move |(own, _)| *own == number).map(|(_, payload)| *payload)
    }

    /// Empty if the field is missing.
    pub(crate) fn bytes(&self, number: u64) -> &'a [u8] {
        self.all(number).last().and_then(Payload::bytes).unwrap_or_default()
    }

    /// 0 if the field is missing.
    pub(crate) fn integer(&self, number: u64) -> i64 {
        self.all(number).last().and_then(Payload::integer).unwrap_or_default()
    }

    /// `None` if the field is not UTF-8.
    pub(crate) fn text(&self, number: u64) -> Option<&'a str> {
        str::from_utf8(self.bytes(number)).ok()
    }
}

impl<'a> Payload<'a> {
    pub(crate) fn bytes(self) -> Option<&'a [u8]> {
        match self {
            Self::Bytes(bytes) => Some(bytes),
            Self::Varint(_) => None,
        }
    }

    pub(crate) fn integer(self) -> Option<i64> {
        match self {
            Self::Varint(number) => Some(number.cast_signed()),
            Self::Bytes(_) => None,
        }
    }

    pub(crate) fn message(self) -> Option<Fields<'a>> {
        Fields::of(self.bytes()?)
    }
}
