#!/usr/bin/env python3
"""Prints the worst of the measurements of bench/sources in all layouts of keys, as a table of commands and sources: worst.py FILE."""

import csv
import sys
from collections.abc import Iterable
from pathlib import Path
from typing import NamedTuple

# A shorter time is mostly that of the program's start, so its ratio to a longer one says nothing.
SHORTEST_SECONDS = 0.05


class Measurement(NamedTuple):
    layout: str
    keys: int
    source: str
    command: str
    seconds: float
    megabytes: int
    gap_ms: int


def read(path: Path) -> list[Measurement]:
    rows = csv.reader(path.read_text().splitlines(), delimiter="\t")
    return [
        Measurement(layout, int(keys), source, command, float(seconds), int(megabytes), int(gap))
        for layout, keys, source, command, seconds, megabytes, gap in rows
    ]


def growth(measurements: list[Measurement]) -> str:
    """The greatest factor by which a time grows with ten times the keys."""
    seconds = {(one.layout, one.keys, one.source): one.seconds for one in measurements}
    factors = [
        seconds[layout, 10 * keys, source] / max(time, SHORTEST_SECONDS)
        for (layout, keys, source), time in seconds.items()
        if (layout, 10 * keys, source) in seconds
    ]
    return f"{max(factors):.1f}" if factors else ""


def print_row(cells: Iterable[str]) -> None:
    print(f"| {' | '.join(cells)} |")


def main() -> None:
    measurements = read(Path(sys.argv[1]))
    sources = list(dict.fromkeys(one.source for one in measurements))
    heading = ["seconds", *sources, "growth", "memory", "longest gap of a writer"]
    print_row(heading)
    print_row("---" for _ in heading)

    for command in dict.fromkeys(one.command for one in measurements):
        own = [one for one in measurements if one.command == command]
        times = [max((one.seconds for one in own if one.source == source), default=None) for source in sources]
        memory, gap = max(one.megabytes for one in own), max(one.gap_ms for one in own)
        print_row([command, *("" if time is None else f"{time:.1f}" for time in times), growth(own), f"{memory} MB", f"{gap} ms"])


main()
