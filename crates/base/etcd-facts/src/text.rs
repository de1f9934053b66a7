//! Tables and quantities, as messages and reports print them.

/// Aligns a heading and the rows below it.
pub fn with_heading(heading: &[impl ToString], rows: impl Iterator<Item = Vec<String>>) -> Vec<String> {
    let heading = heading.iter().map(ToString::to_string).collect();
    columns(&Vec::from_iter(std::iter::once(heading).chain(rows)))
}

/// Aligns the cells of all rows, except for the last ones. `tabwriter` would take a tab in a key or a message for the end of
/// its cell.
#[must_use]
pub fn columns(rows: &[Vec<String>]) -> Vec<String> {
    let width = |column: usize| rows.iter().filter_map(|row| row.get(column)).map(|cell| cell.chars().count()).max();
    let widths = Vec::from_iter((0..).map_while(width));
    let line = |row: &Vec<String>| {
        let Some((last, padded)) = row.split_last() else { return String::new() };
        let mut line = String::with_capacity(row.iter().map(|cell| cell.len() + 8).sum());
        for (cell, width) in padded.iter().zip(&widths) {
            line += cell;
            line.extend(std::iter::repeat_n(' ', width + 2 - cell.chars().count()));
        }
        line + last
    };
    rows.iter().map(line).collect()
}

/// A time in milliseconds, from microseconds.
#[must_use]
pub fn milliseconds(microseconds: u64) -> String {
    match microseconds {
        ..10_000 => format!("{}.{} ms", microseconds / 1000, microseconds % 1000 / 100),
        _ => format!("{} ms", microseconds / 1000),
    }
}

/// A number of seconds in the largest unit of which it has two.
#[must_use]
pub fn duration(seconds: u64) -> String {
    match seconds {
        ..120 => format!("{seconds} s"),
        120..7200 => format!("{} min", seconds / 60),
        7200..172_800 => format!("{} h", seconds / 3600),
        _ => format!("{} days", seconds / 86_400),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_are_aligned() {
        let rows = [["10.0.0.1", "start", "it is stopped"], ["b", "join etcd", "it is new"]];
        assert_eq!(
            with_heading(&["HOST", "STEP", "WHY"], rows.into_iter().map(|row| row.map(String::from).to_vec())),
            ["HOST      STEP       WHY", "10.0.0.1  start      it is stopped", "b         join etcd  it is new",]
        );
    }
}
