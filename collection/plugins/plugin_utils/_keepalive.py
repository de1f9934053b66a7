# Copyright: the quorum.etcd contributors
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ends a call over SSH near etcd_timeout after its host has gone silent. A call to a host that answers may take any time."""
# ansible-core has no type information.
# mypy: disable-error-code="import-not-found, import-untyped", allow-subclassing-any
from __future__ import annotations

import contextlib
import copy
import re
import subprocess
import threading
from collections.abc import Mapping
from typing import Any

from ansible.plugins.action import ActionBase

DEFAULT_TIMEOUT = 60
# Seconds. A shared connection outlives the run whose timeout it got.
SHORTEST_INTERVAL = 5
MISSED = 3


class KeepaliveAction(ActionBase):
    """An action whose commands do not wait for a dead host."""

    _interval = 0

    def run(self, tmp: None = None, task_vars: Mapping[str, Any] | None = None) -> Any:
        if self._connection.transport == "ssh" and hasattr(self._connection, "_build_command"):
            self._interval = max(SHORTEST_INTERVAL, _timeout(task_vars or {}) // (MISSED + 1))
            _ask_for_keepalives(self._connection, self._interval)
        return super().run(tmp, task_vars)

    def _low_level_execute_command(self, *args: Any, **keywords: Any) -> Any:
        done = threading.Event()
        if self._interval:
            threading.Thread(target=_watch_master, args=(self._connection, self._interval, done), daemon=True).start()
        try:
            return super()._low_level_execute_command(*args, **keywords)
        finally:
            done.set()


def _timeout(variables: Mapping[str, Any]) -> int:
    """Without rendering a template, which every task would wait for."""
    with contextlib.suppress(KeyError, TypeError):
        return int(variables["_etcd_inventory"]["hosts"][variables["inventory_hostname"]]["parsed"]["etcd_timeout"])
    given = str(variables.get("etcd_timeout"))
    return int(given) if given.isdigit() else DEFAULT_TIMEOUT


def _ask_for_keepalives(connection: Any, interval: int) -> None:
    """ssh takes the first value of an option, so ours come first, unless the user's are at least as strict."""
    options = " ".join(connection.get_option(name) or "" for name in ("ssh_args", "ssh_common_args", "ssh_extra_args"))
    every, count = (re.search(rf"(?i)ServerAlive{name}[= ]+(\d+)\b", options) for name in ("Interval", "CountMax"))
    if every and count and 0 < int(every[1]) * int(count[1]) <= interval * MISSED:
        return

    ours = f"-o ServerAliveInterval={interval} -o ServerAliveCountMax={MISSED}"
    connection.set_option("ssh_args", f"{ours} {connection.get_option('ssh_args') or ''}")


def _watch_master(connection: Any, interval: int, done: threading.Event) -> None:
    """A control master that another task has opened ignores our options. Ending it ends the call, and the next task connects again."""
    while not done.wait(interval):
        if _ssh(connection, interval, "-O", "check", connection.host) != 0:
            return
        if _ssh(connection, interval * MISSED, "-o", "BatchMode=yes", connection.host, "true") is None and not done.is_set():
            _ssh(connection, interval, "-O", "exit", connection.host)


def _ssh(connection: Any, timeout: int, *words: str) -> int | None:
    """The exit status, or None after the timeout. The master has logged in, so this needs no sshpass."""
    program = connection.get_option("ssh_executable")
    command = copy.copy(connection)._build_command(program, "ssh", *words)
    try:
        return subprocess.run(command[command.index(program.encode()):], timeout=timeout, check=False,
                              stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL).returncode
    except subprocess.TimeoutExpired:
        return None
