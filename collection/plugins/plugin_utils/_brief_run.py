# Copyright: the quorum.etcd contributors
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the callback `brief` prints for the collection's own tasks, and when."""
# ansible-core has no type information.
# mypy: disable-error-code="import-not-found, import-untyped"
from __future__ import annotations

import json
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from ansible import constants, context
from ansible_collections.quorum.etcd.plugins.action.native import command_line
from ansible_collections.quorum.etcd.plugins.plugin_utils import _brief_text as text
from ansible_collections.quorum.etcd.plugins.plugin_utils import _transfers
from ansible_collections.quorum.etcd.plugins.plugin_utils._brief_screen import Screen
from ansible_collections.quorum.etcd.plugins.plugin_utils._brief_step import Step

COLORS = {
    "failed": constants.COLOR_ERROR,
    "unreachable": constants.COLOR_UNREACHABLE,
    "ignored": constants.COLOR_WARN,
    "changed": constants.COLOR_CHANGED,
    "ok": constants.COLOR_OK,
}
# These act on no host, so they get no line.
BOOKKEEPING = {"debug", "etcd_inventory", "etcd_plan", "fail", "include_role", "include_tasks", "meta", "pause", "set_fact"}
# What a failure has besides its message, if a program or Ansible itself has failed.
EVIDENCE = ("rc", "stdout", "stderr", "module_stdout", "module_stderr")


@dataclass
class Failure:
    """One message, of any number of hosts."""

    state: str
    message: str
    refusals: list[dict[str, Any]]
    evidence: str
    hosts: list[str] = field(compare=False)
    task: str = field(compare=False)

    def is_quoted_in(self, output: str) -> bool:
        return all(part in output for part in [refusal["message"] for refusal in self.refusals] or [self.message])


class Task:
    """The task that runs, and what it has to say once all hosts have answered."""

    def __init__(self, task: Any) -> None:
        self.id: str = task._uuid
        self.action: str = task.action.rpartition(".")[2]
        # Later, the name is a template again.
        self.name = str(task.name or task.action).strip()
        self.is_delegated = bool(task.delegate_to)
        self.pending: set[str] = set()
        self.answered = 0
        # The results of a loop, by the host that runs it. Only the end of the loop says whether failures are ignored.
        self.items: dict[str, list[tuple[str, str, dict[str, Any]]]] = {}
        self.reports: list[str] = []
        self.failures: list[Failure] = []


class Run:
    def __init__(self, screen: Screen, dump: Callable[[dict[str, Any]], str], failures_to_stderr: bool) -> None:
        self._screen = screen
        self._dump = dump
        self._failures_to_stderr = failures_to_stderr
        self._began = time.monotonic()
        self._step: Step = None
        self._connected: set[str] = set()
        self._changed: set[str] = set()
        self._shown: list[Failure] = []
        # The roles ignore a failure to let the plan report it. So it waits for the next report, which may quote it.
        self._ignored: list[Failure] = []
        self.task: Task | None = None
        self.diffs: list[str] = []

    def start(self, task: Any, is_ours: bool) -> None:
        """A step goes on while a user's tasks run within it."""
        step = Step(task)
        self._end_task()
        if self._step and self._step.key != step.key:
            self._end_step()
        self._step = self._step or step
        self._screen.erase()
        if is_ours:
            self.task = Task(task)
            if self._screen.is_terminal and self.task.action not in BOOKKEEPING:
                self._screen.progress(self._step.running(self.task.id, self.task.name, set(), 0))

    def await_host(self, task: Task, host: str, is_for_all: bool) -> None:
        if is_for_all or task.is_delegated or self._step.has(host):
            task.pending.add(host)

    def tick(self) -> None:
        task = self.task
        if not task or not task.pending or task.action == "pause":
            return
        # At the first connection, ssh may ask about a key. Its question must not be overwritten.
        may_ask = (task.is_delegated and not _transfers.read(task.id)[0]) or not task.pending <= self._connected
        if not (may_ask and self._screen.is_terminal):
            self._screen.progress(self._step.running(task.id, task.name, task.pending, task.answered))

    def record(self, task: Task, host: str, state: str, data: dict[str, Any], is_for_all: bool) -> None:
        """Takes the result of a host or an item."""
        if task.action not in BOOKKEEPING:
            self._step.tasks[task.id] = task.name
            self._step.record(host, state)
            self._connected.add(host)
        if state == "changed":
            self._changed.add(host)
        elif state != "ok":
            self._fail(task, host, state, data, is_for_all and task.action in BOOKKEEPING)
            return
        if task.action == "debug" and (message := data.get("msg", data.get("censored"))):
            if isinstance(message, str):
                task.reports.append(message if is_for_all or host in message else f"{host}: {message}")
            elif isinstance(message, list) and all(isinstance(row, str) for row in message):
                task.reports.append("\n".join(message))
            else:
                task.reports.append(json.dumps(message, indent=2, ensure_ascii=False, default=str))

    def record_foreign_failure(self, task: Any, host: str, state: str) -> None:
        """A user's task fails the step that includes it, unless a rescue follows."""
        block = task
        while block is not None and not getattr(block, "rescue", None):
            block = block._parent
        if block is None and self._step and self._step.tasks:
            self._step.tasks[task._uuid] = task.get_name()
            self._step.record(host, state)

    def _fail(self, task: Task, host: str, state: str, data: dict[str, Any], is_for_all: bool) -> None:
        message = str(data.get("censored") or data.get("msg") or data.get("reason") or self._dump(data)).strip()
        refusals = data.get("refusals") or self._step.planned.get("refusals", {}).get(host, [])
        if task.action == "fail":
            # A rescue quotes the failure that led to it.
            for earlier in self._shown:
                if earlier.message == message and host in earlier.hosts:
                    return
                message = message.replace(f": {earlier.message}", ": see above")
        elif not refusals and state != "unreachable":
            # Unlike a refusal, an unexpected error does not say what was tried.
            self._step.tasks[task.id] = task.name
            self._step.record(host, state)
        evidence = {key: data[key] for key in EVIDENCE if data.get(key)}
        failure = Failure(state, message, refusals, self._dump(evidence) if evidence else "", [] if is_for_all else [host], task.name)
        if state != "failed" and any(failure == earlier and host in earlier.hosts for earlier in self._shown):
            return
        failures = self._ignored if state == "ignored" else task.failures
        if failure in failures:
            failures[failures.index(failure)].hosts += failure.hosts
        else:
            failures.append(failure)

    def _end_task(self) -> None:
        task, self.task = self.task, None
        if not task or not (task.reports or task.failures):
            return
        self._end_step()
        refused = [failure.message for failure in task.failures if failure.state == "failed"]
        if task.reports or refused:
            self._show_ignored("\n".join(task.reports + refused))
        for report in sorted(task.reports):
            self._screen.print(report)
        for failure in task.failures:
            self._show(failure)

    def _end_step(self) -> None:
        step, self._step = self._step, None
        if step and step.states:
            self._screen.print(step.finished(), COLORS[step.state()])
        while self.diffs:
            self._screen.print(self.diffs.pop(0))

    def _show_ignored(self, output: str) -> None:
        while self._ignored:
            if not (failure := self._ignored.pop(0)).is_quoted_in(output):
                self._show(failure)

    def _show(self, failure: Failure) -> None:
        self._shown.append(failure)
        word = "refused" if failure.refusals and failure.state == "failed" else failure.state
        codes = ", ".join(dict.fromkeys(refusal["code"] for refusal in failure.refusals))
        heading = " ".join(filter(None, [word.upper(), text.hosts(failure.hosts), codes and f"({codes})"]))
        if failure.state == "ignored":
            heading += f": {failure.task}"
        lines = text.failure(failure.message, failure.refusals, command_line()["inventories"]) + failure.evidence.strip("\n").splitlines()
        self._screen.print("\n  ".join([heading, *lines]), COLORS[failure.state], self._failures_to_stderr)

    def flush(self) -> None:
        """Prints all that is held back. After Ctrl-C, that includes the task that was running."""
        task, step = self.task, self._step
        unfinished = step.running(task.id, task.name, task.pending, task.answered) if task and task.pending else ""
        self._end_task()
        self._end_step()
        self._show_ignored("")
        self._screen.erase()
        if unfinished:
            self._screen.print(unfinished)

    def end(self) -> None:
        """The process exits. A step that is still open was interrupted."""
        note = self._step.if_interrupted if self._step else ""
        self.flush()
        if note:
            self._screen.print(f"INTERRUPTED\n  {note}", COLORS["failed"], self._failures_to_stderr)

    def summarize(self, stats: Any) -> None:
        """One line instead of the recap, which counts a delegated task, or one for all hosts, for the host that has run it."""
        has_failed = any(stats.failures.values()) or any(stats.dark.values())
        parts = [f"{'Stopped after' if has_failed else 'Finished in'} {text.duration(time.monotonic() - self._began)}"]
        for state in ("failed", "unreachable"):
            if hosts := [host for failure in self._shown if failure.state == state for host in failure.hosts]:
                parts.append(f"{state}: {text.hosts(hosts)}")
        changed = "would change" if context.CLIARGS.get("check") else "changed"
        if self._changed:
            parts.append(f"{changed}: {text.hosts(self._changed)}")
        elif not has_failed:
            # A task may have changed something before it failed.
            parts.append(f"nothing {changed}")
        self._screen.print("; ".join(parts), COLORS["failed" if has_failed else "ok"])
