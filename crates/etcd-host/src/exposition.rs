//! Metrics in the format of Prometheus, for node_exporter's textfile collector.

use std::fmt::Write;

/// Gauges with their names, help texts and values, and an info metric with the given labels. All have the first `labels`.
#[must_use]
pub fn exposition(
    prefix: &str,
    labels: &[(&str, &str)],
    values: &[(&str, &str, String)],
    (help, info): (&str, &[(&str, &str)]),
) -> String {
    let labels = labels.iter().map(label).collect::<Vec<_>>().join(",");
    let mut text = String::new();
    let mut gauge = |name: &str, help: &str, labels: &str, value: &str| {
        // Writing to a string does not fail.
        let _ = write!(text, "# HELP {prefix}_{name} {help}\n# TYPE {prefix}_{name} gauge\n");
        let _ = writeln!(text, "{prefix}_{name}{{{labels}}} {value}");
    };
    for (name, help, value) in values {
        gauge(name, help, &labels, value);
    }
    let info = info.iter().fold(labels, |text, pair| format!("{text},{}", label(pair)));
    gauge("info", help, &info, "1");
    text
}

/// A gauge with one series for each value of a further label. Empty without any.
#[must_use]
pub fn family<'a>(
    name: &str,
    help: &str,
    labels: &[(&str, &str)],
    series: impl Iterator<Item = ((&'a str, &'a str), String)>,
) -> String {
    let labels = labels.iter().map(label).collect::<Vec<_>>().join(",");
    let lines: String = series.map(|(own, value)| format!("{name}{{{labels},{}}} {value}\n", label(&own))).collect();
    if lines.is_empty() { lines } else { format!("# HELP {name} {help}\n# TYPE {name} gauge\n{lines}") }
}

fn label((name, value): &(&str, &str)) -> String {
    let value = value.replace('\\', r"\\").replace('"', "\\\"").replace('\n', r"\n");
    format!("{name}=\"{value}\"")
}
