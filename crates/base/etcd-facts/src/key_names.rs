//! How a key or a prefix of any bytes is written in a variable or an argument, which hold only text.

/// What follows this has the escapes of a listing, such as `\xff`, `\n` and `\\`.
const ESCAPED: &str = "escaped:";

/// The bytes that a name may stand for. A listing shows a binary key like one that has backslashes, so such a name has two readings:
/// the literal one is the first.
#[must_use]
pub fn readings(name: &str) -> Vec<Vec<u8>> {
    if let Some(bytes) = name.strip_prefix(ESCAPED).and_then(unescaped) {
        return vec![bytes];
    }
    let binary = unescaped(name).filter(|bytes| bytes != name.as_bytes());
    std::iter::once(name.into()).chain(binary).collect()
}

/// The bytes of a name that [`exact`] has written.
#[must_use]
pub fn bytes_of(name: &str) -> Vec<u8> {
    readings(name).swap_remove(0)
}

/// A name with only this reading. It reaches a module unchanged through `-e`, where Ansible evaluates templates and trims blanks.
#[must_use]
pub fn exact(bytes: &[u8]) -> String {
    let is_inert = |text: &&str| is_text(text) && !text.contains(['{', '}']) && text.trim() == *text;
    if let Some(text) = str::from_utf8(bytes).ok().filter(is_inert).filter(|text| readings(text) == [bytes]) {
        return text.to_owned();
    }

    let escapes = escaped(bytes, |_, character| !character.is_ascii_graphic() || r#"{}'"\"#.contains(character));
    format!("{ESCAPED}{escapes}")
}

/// The bytes as text, with escapes for invalid UTF-8 and for the characters that `is_escaped` selects. That also gets the text so far.
///
/// `escape_ascii` alone would make all other scripts unreadable, and leave the braces that Ansible evaluates.
pub fn escaped(bytes: &[u8], is_escaped: impl Fn(&str, char) -> bool) -> String {
    let mut text = String::with_capacity(bytes.len());
    for chunk in bytes.utf8_chunks() {
        for character in chunk.valid().chars() {
            match character {
                _ if !is_escaped(&text, character) => text.push(character),
                ' '..='~' if character != '\\' => text += &format!("\\x{:02x}", u32::from(character)),
                _ => text += &character.to_string().as_bytes().escape_ascii().to_string(),
            }
        }
        text += &chunk.invalid().escape_ascii().to_string();
    }
    text
}

/// A key or a value as text. What cannot be printed is escaped.
#[must_use]
pub fn shown(bytes: &[u8]) -> String {
    let text = str::from_utf8(bytes).ok().filter(|text| is_plain_ascii(bytes) || !text.contains(char::is_control));
    text.map_or_else(|| bytes.escape_ascii().to_string(), str::to_owned)
}

/// Whether all bytes are printable ASCII, as those of most keys are. It is faster than looking at characters.
#[must_use]
pub fn is_plain_ascii(bytes: &[u8]) -> bool {
    bytes.iter().all(|byte| matches!(byte, b' '..=b'~'))
}

/// The name for an argument of any bytes. Printable text stays as it was typed.
#[must_use]
pub fn of_argument(bytes: &[u8]) -> String {
    str::from_utf8(bytes).ok().filter(|text| is_text(text)).map_or_else(|| exact(bytes), str::to_owned)
}

/// Whether a terminal shows the character, and does not act on it.
#[must_use]
pub fn is_printable(character: char) -> bool {
    character.is_ascii_graphic() || character.escape_debug().len() == 1
}

fn is_text(text: &str) -> bool {
    text.chars().all(is_printable)
}

/// Reverses [`escaped`] and `escape_ascii`. `None` if a backslash begins no escape.
#[must_use]
pub fn unescaped(text: &str) -> Option<Vec<u8>> {
    let (mut bytes, mut rest) = (Vec::new(), text.bytes());
    while let Some(byte) = rest.next() {
        bytes.push(match byte {
            b'\\' => escape(&mut rest)?,
            _ => byte,
        });
    }
    Some(bytes)
}

/// The byte of the escape that follows a backslash.
fn escape(rest: &mut impl Iterator<Item = u8>) -> Option<u8> {
    match rest.next()? {
        b'n' => Some(b'\n'),
        b'r' => Some(b'\r'),
        b't' => Some(b'\t'),
        quoted @ (b'\\' | b'\'' | b'"') => Some(quoted),
        b'x' => {
            let [high, low] = [rest.next()?, rest.next()?].map(|digit| char::from(digit).to_digit(16));
            u8::try_from(high? * 16 + low?).ok()
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_exact_name_has_one_reading_and_nothing_that_ansible_or_a_terminal_acts_on() {
        let special: [&[u8]; 6] = [br"C:\temp", br"/a\xff", b"escaped:a", b"{{ 1 }}", b" a ", "/é\u{202e}".as_bytes()];
        let pairs = (0..=u16::MAX).map(|number| number.to_be_bytes().to_vec());
        for key in pairs.chain(special.map(<[u8]>::to_vec)) {
            let name = exact(&key);
            assert!(is_text(&name) && !name.contains('{') && name.trim() == name, "{name}");
            assert_eq!(readings(&name), [key]);
        }
        assert_eq!([exact("/é b".as_bytes()), exact(b"/a\0\xff")], ["/é b", r"escaped:/a\x00\xff"]);
    }

    #[test]
    fn a_name_from_a_listing_is_also_read_literally() {
        assert_eq!(readings(r"/a\xff"), [&br"/a\xff"[..], b"/a\xff"]);
        assert_eq!(readings(r"C:\Users"), [br"C:\Users"]);
    }
}
