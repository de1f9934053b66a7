"""Prints the dashboard for Grafana: `.ci/gates dashboard` compares it with crates/node/etcd-monitoring/src/alerts/dashboard.json."""

import itertools

from grafana_foundation_sdk.builders import dashboard, prometheus, stat, statetimeline, timeseries
from grafana_foundation_sdk.builders.common import ReduceDataOptions, VizLegendOptions
from grafana_foundation_sdk.cog.encoder import JSONEncoder
from grafana_foundation_sdk.models import common
from grafana_foundation_sdk.models import dashboard as model

SOURCE = common.DataSourceRef(type_val="prometheus", uid="${datasource}")
# The series of etcd itself, and those of the textfile collector.
ETCD = 'cls="$cluster", job="etcd"'
STATUS = 'cluster="$cluster"'
DAY = 86400

Query = tuple[str, str]
Step = tuple[float | None, str]


def target(number: int, query: Query) -> prometheus.Dataquery:
    expression, legend = query
    return prometheus.Dataquery().expr(expression).legend_format(legend).ref_id(chr(ord("A") + number))


def colours(steps: list[Step]) -> dashboard.ThresholdsConfig:
    return dashboard.ThresholdsConfig().mode(model.ThresholdsMode.ABSOLUTE).steps([model.Threshold(value=at, color=colour) for at, colour in steps])


def number(title: str, unit: str, steps: list[Step], query: Query) -> stat.Panel:
    """The present value, so that a series that has ended shows as missing."""
    panel = stat.Panel().title(title).datasource(SOURCE).unit(unit).span(4).height(4).with_target(target(0, query).instant())
    panel.reduce_options(ReduceDataOptions().calcs(["lastNotNull"]))
    return panel.thresholds(colours(steps)).text_mode(common.BigValueTextMode.VALUE_AND_NAME if query[1] else common.BigValueTextMode.VALUE)


def graph(title: str, unit: str, *queries: Query) -> timeseries.Panel:
    panel = timeseries.Panel().title(title).datasource(SOURCE).unit(unit).min(0).span(8).height(8)
    for index, query in enumerate(queries):
        panel.with_target(target(index, query))
    return panel.legend(VizLegendOptions().show_legend(True).placement(common.LegendPlacement.BOTTOM))


def roles() -> statetimeline.Panel:
    names = [("down", "red"), ("no leader", "orange"), ("follower", "green"), ("leader", "blue"), ("learner", "purple")]
    texts = {str(value): model.ValueMappingResult(text=text, color=colour, index=value) for value, (text, colour) in enumerate(names)}
    serving = f"1 + etcd_server_has_leader{{{ETCD}}} * (1 + etcd_server_is_leader{{{ETCD}}} + 2 * etcd_server_is_learner{{{ETCD}}})"
    expression = f"max by (ins) ({serving}) or max by (ins) (up{{{ETCD}}})"
    panel = statetimeline.Panel().title("Roles").datasource(SOURCE).span(16).height(8).with_target(target(0, (expression, "{{ins}}")))
    return panel.mappings([model.ValueMap(options=texts)])


def rate(metric: str, by: str = "ins", more: str = "") -> str:
    return f"sum by ({by}) (rate({metric}{{{ETCD}{more}}}[$__rate_interval]))"


def slowest(histogram: str) -> Query:
    return f"histogram_quantile(0.99, {rate(histogram + '_bucket', 'ins, le')})", "{{ins}}"


def each(metric: str, legend: str = "{{ins}}") -> Query:
    return f"max by (ins) ({metric}{{{ETCD}}})", legend


def build() -> model.Dashboard:
    zero_is_good: list[Step] = [(None, "green"), (1, "red")]
    neutral: list[Step] = [(None, "text")]
    old: list[Step] = [(None, "green"), (26 * 3600, "red")]
    expiring: list[Step] = [(None, "red"), (7 * DAY, "orange"), (30 * DAY, "green")]
    used = f"max(etcd_mvcc_db_total_size_in_bytes{{{ETCD}}} / etcd_server_quota_backend_bytes{{{ETCD}}})"
    behind = f"clamp_min(scalar(max(etcd_server_proposals_committed_total{{{ETCD}}})) - max by (ins) (etcd_server_proposals_applied_total{{{ETCD}}}), 0)"
    unary = ', grpc_type="unary"'
    failed = unary + ', grpc_code=~"DataLoss|DeadlineExceeded|Internal|ResourceExhausted|Unavailable"'
    rows: dict[str, list[stat.Panel | timeseries.Panel | statetimeline.Panel]] = {
        "Members and leader": [
            number("Members that serve", "none", neutral, (f"sum(etcd_server_has_leader{{{ETCD}}}) or sum(up{{{ETCD}}})", "")),
            number("Members down", "none", zero_is_good, (f"sum(1 - up{{{ETCD}}})", "")),
            number("Leader", "none", neutral, (f"max by (ins) (etcd_server_is_leader{{{ETCD}}}) == 1", "{{ins}}")).text_mode(common.BigValueTextMode.NAME),
            number("Releases", "none", neutral, (f"count by (server_version) (etcd_server_version{{{ETCD}}})", "{{server_version}}")),
            number("Alarms", "none", zero_is_good, (f"max by (kind) (etcd_status_alarm{{{STATUS}}})", "{{kind}}")),
            number("Restarts pending", "none", [(None, "green"), (1, "orange")], (f"sum(max by (member) (etcd_status_restart_pending{{{STATUS}}}))", "")),
            roles(),
            graph("Entries behind the cluster", "short", (behind, "{{ins}}")),
        ],
        "Latency, 99th percentile": [
            graph("Sync of the WAL", "s", slowest("etcd_disk_wal_fsync_duration_seconds")),
            graph("Commit of the database", "s", slowest("etcd_disk_backend_commit_duration_seconds")),
            graph("Round trip to other members", "s", slowest("etcd_network_peer_round_trip_time_seconds")),
        ],
        "Size and quota": [
            graph("Database", "bytes", each("etcd_mvcc_db_total_size_in_bytes"), each("etcd_mvcc_db_total_size_in_use_in_bytes", "{{ins}} in use")),
            graph("Quota used", "percentunit", (used, "largest database")).max(1),
            graph("Free disk space", "bytes", (f"min by (member, directory) (etcd_status_disk_free_bytes{{{STATUS}}})", "{{member}} {{directory}}")),
        ],
        "Traffic": [
            graph(
                "Requests", "reqps", (rate("grpc_server_handled_total", more=unary), "{{ins}}"), (rate("grpc_server_handled_total", "cls", failed), "failed")
            ),
            graph(
                "Operations on keys",
                "ops",
                *((f"max({rate(f'etcd_mvcc_{kind}_total')})", kind) for kind in ("put", "delete")),
                (rate("etcd_mvcc_range_total", "cls"), "range"),
            ),
            graph(
                "Clients",
                "Bps",
                (rate("etcd_network_client_grpc_received_bytes_total"), "to {{ins}}"),
                (rate("etcd_network_client_grpc_sent_bytes_total"), "from {{ins}}"),
            ),
            graph("Between members", "Bps", (rate("etcd_network_peer_sent_bytes_total"), "from {{ins}}")),
            graph(
                "Proposals", "short", each("etcd_server_proposals_pending", "{{ins}} pending"), (rate("etcd_server_proposals_failed_total"), "{{ins}} failed")
            ),
            graph("Memory", "bytes", each("process_resident_memory_bytes")),
        ],
        "Backups": [
            number("Age of the last backup", "s", old, (f"time() - max(etcd_status_backup_timestamp_seconds{{{STATUS}}} > 0)", "")).no_value("never").span(6),
            number(
                "Age of the last copy",
                "s",
                old,
                (f"time() - max by (destination) (etcd_status_backup_copy_timestamp_seconds{{{STATUS}}} > 0)", "{{destination}}"),
            )
            .no_value("none")
            .span(6),
            number("Age of the last drill", "s", neutral, (f"time() - max(etcd_status_drill_timestamp_seconds{{{STATUS}}} > 0)", "")).no_value("never").span(6),
            number("Failed jobs", "none", zero_is_good, (f"max by (timer) (etcd_status_timer_failed{{{STATUS}}})", "{{timer}}")).span(6),
        ],
        "Recording": [
            graph("Recorders behind the cluster", "s", (f"max by (member) (etcd_status_recorder_lag_seconds{{{STATUS}}})", "{{member}}")),
            graph("Copies behind the recorders", "s", (f"min by (destination) (etcd_status_recorder_copy_lag_seconds{{{STATUS}}})", "{{destination}}")),
            graph("Time since the last gap", "s", (f"time() - max by (member) (etcd_status_recorder_unbroken_timestamp_seconds{{{STATUS}}})", "{{member}}")),
        ],
        "Certificates": [
            number(
                "Certificates expire in",
                "s",
                expiring,
                (f"min by (member) (etcd_status_certificate_expiry_timestamp_seconds{{{STATUS}}}) - time()", "{{member}}"),
            ).span(16),
            number("The CA expires in", "s", expiring, (f"min(etcd_status_ca_expiry_timestamp_seconds{{{STATUS}}}) - time()", "")).span(8),
        ],
    }
    clusters = dashboard.QueryVariable("cluster").label("Cluster").datasource(SOURCE).query('label_values(up{job="etcd"}, cls)')
    board = dashboard.Dashboard("etcd").uid("quorum-etcd").tags(["etcd"]).refresh("1m").time("now-6h", "now").tooltip(model.DashboardCursorSync.CROSSHAIR)
    board.with_variable(dashboard.DatasourceVariable("datasource").label("Data source").type("prometheus"))
    board.with_variable(clusters.refresh(model.VariableRefresh.ON_TIME_RANGE_CHANGED).sort(model.VariableSort.ALPHABETICAL_ASC))
    ids = itertools.count(1)
    for title, panels in rows.items():
        board.with_row(dashboard.Row(title).id(next(ids)))
        for panel in panels:
            board.with_panel(panel.id(next(ids)))
    return board.build()


if __name__ == "__main__":
    print(JSONEncoder(sort_keys=True, indent=1).encode(build()))
