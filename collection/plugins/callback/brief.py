# Copyright: the quorum.etcd contributors
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Passes the events of the collection's own tasks to `Run`, and all others to Ansible's default callback."""
# ansible-core has no type information.
# mypy: disable-error-code="import-not-found, import-untyped", allow-subclassing-any
# ruff: noqa: E402
from __future__ import annotations

DOCUMENTATION = r"""
name: brief
type: stdout
short_description: One line for each step of the collection's roles
version_added: "1.1.0"
author: The quorum.etcd authors (@quorum-etcd)
description:
  - Prints each step with its hosts and its time, the progress of long steps, tables as they are, a refusal once, and a summary.
  - All other tasks look as with Ansible's default callback, whose options apply to them. With C(-v), so does the whole run.
requirements:
  - C(stdout_callback = quorum.etcd.brief) in the section C([defaults]) of C(ansible.cfg)
extends_documentation_fragment:
  - ansible.builtin.default_callback
  - ansible.builtin.result_format_callback
options:
  progress_interval:
    description:
      - Without a terminal, a step prints its progress after this many seconds without output. V(0) turns that off.
    type: float
    default: 30
    env:
      - name: QUORUM_ETCD_PROGRESS_INTERVAL
    ini:
      - section: callback_quorum_etcd_brief
        key: progress_interval
"""

import atexit
import contextlib
import threading
from typing import Any

from ansible import context
from ansible.plugins.callback.default import CallbackModule as Default
from ansible_collections.quorum.etcd.plugins.plugin_utils import _transfers
from ansible_collections.quorum.etcd.plugins.plugin_utils._brief_run import Run
from ansible_collections.quorum.etcd.plugins.plugin_utils._brief_screen import Screen
from ansible_collections.quorum.etcd.plugins.plugin_utils._brief_step import is_ours

SECONDS_PER_TICK = 0.2


def unpack(result: Any) -> tuple[str, Any, dict[str, Any]]:
    """Its host, task and data, which have public names since ansible-core 2.19. Ansible has applied no_log to the data."""
    if hasattr(result, "result"):
        return result.host.get_name(), result.task, result.result
    return result._host.get_name(), result._task, result._result


class CallbackModule(Default):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "stdout"
    CALLBACK_NAME = "quorum.etcd.brief"

    def __init__(self) -> None:
        super().__init__()
        # Events come from two threads of Ansible, and the progress from a third.
        self._lock = threading.RLock()
        self._ended = threading.Event()
        self._run: Run = None
        self._screen: Screen = None
        self._is_brief = False
        self._is_play_named = True
        self._needs_recap = False

    def _begin(self) -> None:
        """Options are not known yet in the constructor."""
        self._screen = Screen(self._display, self.get_option("progress_interval"))
        self._run = Run(self._screen, self._dump_results, self.get_option("display_failed_stderr"))
        _transfers.directory().mkdir(exist_ok=True)
        threading.Thread(target=self._tick, daemon=True).start()
        # No event follows Ctrl-C, or an error in a playbook.
        atexit.register(self._end)

    def _tick(self) -> None:
        with contextlib.suppress(OSError):
            while not self._ended.wait(SECONDS_PER_TICK):
                with self._lock:
                    self._run.tick()

    def _end(self) -> None:
        self._ended.set()
        with contextlib.suppress(OSError), self._lock:
            self._run.end()

    def _flush(self) -> None:
        with self._lock:
            if self._run:
                self._run.flush()

    def _name_play(self, briefly: bool) -> None:
        """The first task decides in which style."""
        self._needs_recap |= not briefly
        if self._is_play_named:
            return
        self._is_play_named = True
        if briefly:
            self._screen.print(self._play.get_name().strip() + (" (check mode)" if self._play.check_mode else ""))
        else:
            super().v2_playbook_on_play_start(self._play)

    def _start(self, task: Any) -> bool:
        """Returns whether the task is printed briefly."""
        briefly = self._is_brief and bool(is_ours(task))
        with self._lock:
            self._name_play(briefly)
            self._run.start(task, briefly)
        return briefly

    def _take(self, result: Any, state: str, is_item: bool = False) -> bool:
        """Returns whether the result is printed briefly."""
        host, task, data = unpack(result)
        with self._lock:
            running = self._run.task
            if not running or running.id != task._uuid:
                self._screen.erase()
                if not is_item and (state == "failed" or (state == "unreachable" and not task.ignore_unreachable)):
                    self._run.record_foreign_failure(task, host, state)
                return False
            if data.get("warnings") or data.get("deprecations"):
                self._screen.erase()
                self._handle_warnings(data)
            # The name of a delegate may come from a secret item.
            target = host if "censored" in data else str(task.delegate_to or host)
            own = "unreachable" if data.get("unreachable") else "changed" if state == "ok" and data.get("changed") else state
            if is_item:
                running.items.setdefault(host, []).append((target, own, data))
                return True
            running.pending.discard(host)
            running.answered += state != "skipped"
            results = running.items.pop(host, [])
            # A loop can also fail as a whole.
            if not results or (state in ("failed", "ignored") and all(item[1] in ("ok", "changed", "skipped") for item in results)):
                results.append((target, own, data))
            is_ignored = state == "ignored" or (state == "unreachable" and task.ignore_errors is True)
            for target, own, data in results:
                if own != "skipped":
                    self._run.record(running, target, "ignored" if is_ignored and own == "failed" else own, data, bool(task.run_once))
        return True

    def v2_playbook_on_play_start(self, play: Any) -> None:
        if not self._run:
            self._begin()
        self._flush()
        self._play, self._is_play_named = play, False
        # With other strategies, hosts are in different steps at a time.
        self._is_brief = not self._display.verbosity and not context.CLIARGS.get("step") and play.strategy.endswith("linear")
        if not self._is_brief:
            self._name_play(briefly=False)

    def v2_playbook_on_vars_prompt(self, *args: Any, **kwargs: Any) -> None:
        self._flush()

    def v2_playbook_on_no_hosts_matched(self) -> None:
        self._name_play(briefly=False)
        super().v2_playbook_on_no_hosts_matched()

    def v2_playbook_on_no_hosts_remaining(self) -> None:
        self._flush()
        if self._needs_recap:
            super().v2_playbook_on_no_hosts_remaining()

    def v2_playbook_on_task_start(self, task: Any, is_conditional: bool) -> None:
        if not self._start(task):
            super().v2_playbook_on_task_start(task, is_conditional)

    def v2_playbook_on_handler_task_start(self, task: Any) -> None:
        if not self._start(task):
            super().v2_playbook_on_handler_task_start(task)

    def v2_playbook_on_include(self, included_file: Any) -> None:
        if not self._run.task:
            super().v2_playbook_on_include(included_file)

    def v2_runner_on_start(self, host: Any, task: Any) -> None:
        with self._lock:
            if self._run.task:
                self._run.await_host(self._run.task, host.get_name(), bool(task.run_once))
            else:
                super().v2_runner_on_start(host, task)

    def v2_runner_retry(self, result: Any) -> None:
        if not self._run.task:
            super().v2_runner_retry(result)

    def v2_runner_on_ok(self, result: Any) -> None:
        if not self._take(result, "ok"):
            super().v2_runner_on_ok(result)

    def v2_runner_on_failed(self, result: Any, ignore_errors: bool = False) -> None:
        if not self._take(result, "ignored" if ignore_errors else "failed"):
            super().v2_runner_on_failed(result, ignore_errors)

    def v2_runner_on_skipped(self, result: Any) -> None:
        if not self._take(result, "skipped"):
            super().v2_runner_on_skipped(result)

    def v2_runner_on_unreachable(self, result: Any) -> None:
        if not self._take(result, "unreachable"):
            super().v2_runner_on_unreachable(result)

    def v2_runner_item_on_ok(self, result: Any) -> None:
        if not self._take(result, "ok", is_item=True):
            super().v2_runner_item_on_ok(result)

    def v2_runner_item_on_failed(self, result: Any) -> None:
        if not self._take(result, "failed", is_item=True):
            super().v2_runner_item_on_failed(result)

    def v2_runner_item_on_skipped(self, result: Any) -> None:
        if not self._take(result, "skipped", is_item=True):
            super().v2_runner_item_on_skipped(result)

    def v2_on_file_diff(self, result: Any) -> None:
        host, task, data = unpack(result)
        with self._lock:
            if not self._run.task:
                super().v2_on_file_diff(result)
            elif data.get("changed") and data.get("diff") and (diff := self._get_diff(data["diff"])):
                self._run.diffs.append(f"{task.delegate_to or host}:\n{diff.rstrip()}")

    def v2_playbook_on_stats(self, stats: Any) -> None:
        self._flush()
        if self._needs_recap or not self._run:
            super().v2_playbook_on_stats(stats)
        else:
            self._run.summarize(stats)
