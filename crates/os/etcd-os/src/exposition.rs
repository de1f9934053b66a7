//! Metrics in the format of Prometheus, for node_exporter's textfile collector.

use itertools::Itertools;

/// Gauges with their names, help texts and values, and an info metric with the given labels. All have the first `labels`.
#[must_use]
pub fn exposition(
    prefix: &str,
    labels: &[(&str, &str)],
    values: &[(&str, &str, String)],
    (help, info): (&str, &[(&str, &str)]),
) -> String {
    let mut text: String =
        values.iter().map(|(name, help, value)| gauge(&format!("{prefix}_{name}"), help, labels, value)).collect();
    text.push_str(&gauge(&format!("{prefix}_info"), help, &[labels, info].concat(), "1"));
    text
}

/// A gauge with one series.
#[must_use]
pub fn gauge(name: &str, help: &str, labels: &[(&str, &str)], value: &str) -> String {
    let labels = labels.iter().map(label).join(",");
    format!("# HELP {name} {help}\n# TYPE {name} gauge\n{name}{{{labels}}} {value}\n")
}

/// A gauge with one series for each value of a further label. Empty without any.
#[must_use]
pub fn family<'a>(
    name: &str,
    help: &str,
    labels: &[(&str, &str)],
    series: impl Iterator<Item = ((&'a str, &'a str), String)>,
) -> String {
    let labels = labels.iter().map(label).join(",");
    let lines: String = series.map(|(own, value)| format!("{name}{{{labels},{}}} {value}\n", label(&own))).collect();
    if lines.is_empty() { lines } else { format!("# HELP {name} {help}\n# TYPE {name} gauge\n{lines}") }
}

fn label((name, value): &(&str, &str)) -> String {
    let value = value.replace('\\', r"\\").replace('"', "\\\"").replace('\n', r"\n");
    format!("{name}=\"{value}\"")
}
