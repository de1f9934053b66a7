//! Prometheus' text format: writes it for node_exporter's textfile collector, and reads it from etcd and Prometheus.
//!
//! It is not left to libraries, because the collection is close to Galaxy's size limit. A client library would bring a registry and all
//! types of metrics into the executable of each architecture, and `prometheus-parse` a second release of jiff.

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

/// The value of one series of a metric.
#[derive(Clone, Copy, Debug)]
pub struct Sample<'a> {
    labels: &'a str,
    /// The value.
    pub value: f64,
}

impl<'a> Sample<'a> {
    /// The value of a label that has no comma and no escape, such as an ID or a bound.
    #[must_use]
    pub fn label(self, name: &str) -> Option<&'a str> {
        self.labels.split(',').find_map(|label| label.strip_prefix(name)?.strip_prefix("=\"")?.strip_suffix('"'))
    }
}

/// The samples of the metric with this name.
pub fn samples<'a>(page: &'a str, name: &str) -> impl Iterator<Item = Sample<'a>> {
    page.lines().filter_map(move |line| {
        let rest = line.strip_prefix(name)?;
        let (labels, value) = rest.strip_prefix('{').map_or(Some(("", rest)), |rest| rest.rsplit_once('}'))?;
        Some(Sample { labels, value: value.strip_prefix(' ')?.parse().ok()? })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn samples_belong_to_the_whole_name() {
        let page = "# HELP up 5\nup_total 7\nup2 8\nup 1.5e+03\nup{To=\"a\",le=\"+Inf\"} 2\n";
        let found = Vec::from_iter(samples(page, "up").map(|sample| (sample.label("le"), sample.value)));
        assert_eq!(found, [(None, 1500.0), (Some("+Inf"), 2.0)]);
    }
}
