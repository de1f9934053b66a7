//! Lists of names in messages.

/// The names as a sorted list; only the first ones if there are many.
#[must_use]
pub fn listed(names: &[&str]) -> String {
    let mut names = names.to_vec();
    names.sort_unstable();
    match names.len() {
        0..=8 => names.join(", "),
        count => format!("{} and {} others", names[..6].join(", "), count - 6),
    }
}
