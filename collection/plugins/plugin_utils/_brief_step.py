# Copyright: the quorum.etcd contributors
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which tasks belong to the collection and to which step, and the line of a step for the callback `brief`."""
# ansible-core has no type information.
# mypy: disable-error-code="import-not-found, import-untyped"
from __future__ import annotations

import functools
import os
import time
from pathlib import Path
from typing import Any

from ansible.module_utils.common.text.formatters import bytes_to_human
from ansible_collections.quorum.etcd.plugins.plugin_utils import _brief_text as text
from ansible_collections.quorum.etcd.plugins.plugin_utils import _transfers

ROLES = Path(__file__).parents[2] / "roles"
# Of a host's results in a step, the first in this order counts.
STATES = ("failed", "unreachable", "ignored", "changed", "ok")


def is_ours(task: Any) -> bool:
    """The file decides, because a user's tasks belong to the role that includes them."""
    return _is_our_file(task.get_path().rpartition(":")[0])


@functools.cache
def _is_our_file(path: str) -> bool:
    # A checkout also offers the roles outside of the collection, by their short names.
    parts = Path(os.path.normpath(path)).parts
    return len(parts) > 3 and ROLES.joinpath(*parts[-3:]).is_file() and Path(*parts[:-3], "etcd_common/tasks/steps.yml").is_file()


class Step:
    """One pass of the loop in etcd_common/tasks/steps.yml, or a task outside of that loop."""

    def __init__(self, task: Any) -> None:
        include = task._parent
        while include is not None and not {"_etcd_step", "ansible_loop"} <= include.vars.keys():
            include = include._parent
        loop: dict[str, Any] = include.vars["ansible_loop"] if include else {"allitems": [{}], "index0": 0}
        self._plan: list[dict[str, Any]] = loop["allitems"]
        self._index: int = loop["index0"]
        self.key = (include._uuid, self._index) if include else task._uuid
        self.planned = self._plan[self._index]
        variables = task.get_vars()
        # A step whose name says too little has a title on its first task.
        self._title = str(variables.get("_etcd_title") or self.planned.get("name", "").replace("_", " ").capitalize())
        # What stays if the run is killed in this step.
        self.if_interrupted = str(variables.get("_etcd_if_interrupted", ""))
        self.began = time.monotonic()
        self.states: dict[str, str] = {}
        # The names of the tasks that ran, by their IDs.
        self.tasks: dict[str, str] = {}

    def has(self, host: str) -> bool:
        """Ansible also starts its tasks for the other hosts, which skip them."""
        return host in (self.planned.get("hosts") or [host])

    def record(self, host: str, state: str) -> None:
        self.states[host] = min(state, self.states.get(host, state), key=STATES.index)

    def hosts(self, state: str) -> str:
        """The controller is named only if it has failed, or has done more than the hosts."""
        hosts = {host for host, own in self.states.items() if own == state}
        if (state == "ok" and len(self.states) > 1) or (state == "changed" and len(hosts) > 1):
            hosts.discard("localhost")
        return str(text.hosts(hosts))

    def state(self) -> str:
        """A step that the other hosts have taken is not failed by one that is unreachable or ignored."""
        return next((state for state in ("failed", "changed", "ok", "ignored") if self.hosts(state)), "unreachable")

    def _members(self) -> list[str]:
        """How far a step is that the plan repeats for one wave of members after the other."""
        waves = {index: step.get("hosts", []) for index, step in enumerate(self._plan) if step.get("name") == self.planned.get("name")}
        members = {host for hosts in waves.values() for host in hosts}
        reached = {host for index, hosts in waves.items() if index <= self._index for host in hosts}
        is_wave = 0 < len(waves[self._index]) < len(members)
        return [f"{len(reached)} of {len(members)} members"] if is_wave else []

    def finished(self) -> str:
        """Its line. The name of a single task says more than that of its step."""
        state, names = self.state(), list(self.tasks.values())
        title = names[-1] if len(names) == 1 else self._title
        transferred = sum(_transfers.read(task_id)[0] for task_id in self.tasks)
        notes = self._members() + ([bytes_to_human(transferred)] if transferred else [])
        notes += [f"{other}: {self.hosts(other)}" for other in STATES if other != state and self.hosts(other)]
        return self._line(state, self.hosts(state), title, notes)

    def running(self, task_id: str, title: str, pending: set[str], answered: int) -> str:
        """Its line while a task waits for hosts. The progress comes first, because a narrow terminal cuts off the end."""
        done, size = _transfers.read(task_id)
        notes = self._members() or ([f"{answered} of {answered + len(pending)} hosts done"] if answered else [])
        notes += [f"{bytes_to_human(done)} of {bytes_to_human(size)}"] if size else []
        return self._line("running", text.hosts(pending), f"{', '.join(notes)}: {title}" if notes else title, [])

    def _line(self, state: str, hosts: str, title: str, notes: list[str]) -> str:
        return f"{state:<7} {text.duration(time.monotonic() - self.began):>6}  {hosts:<16}  {title}" + (f" ({'; '.join(notes)})" if notes else "")
