# Copyright: the quorum.etcd contributors
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the module etcd_reboot, and waits for its host. Ansible's own plugins for that need Python there."""
# ansible-core has no type information.
# mypy: disable-error-code="import-not-found, import-untyped", allow-subclassing-any
from __future__ import annotations

import contextlib
import os
import time
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible_collections.quorum.etcd.plugins.action.native import ActionModule as Native
from ansible_collections.quorum.etcd.plugins.action.native import Refusal
from ansible_collections.quorum.etcd.plugins.plugin_utils import _user_tasks
from ansible_collections.quorum.etcd.plugins.plugin_utils._source_build import run_id

# The default of the option reboot_timeout.
TIMEOUT = 900


def controller() -> dict[str, object]:
    """This run, and all that it can see: a host cannot tell a run that was killed from one whose tasks take long."""
    runs = []
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if b"ansible" in (process / "cmdline").read_bytes():
                runs.append(run_id(int(process.name)))
    boot = Path("/proc/sys/kernel/random/boot_id").read_text(encoding="ascii").strip()
    scope = f"{os.readlink('/proc/self/ns/pid')} {os.getuid()}"
    return {"run": {"name": os.uname().nodename, "boot": boot, "scope": scope, "process": run_id(os.getppid())}, "processes": runs}


class ActionModule(Native):
    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        self.warnings: list[str] = []
        result: dict[str, Any] = super().run(tmp, task_vars)
        return {**result, "warnings": self.warnings} if self.warnings else result

    def _update_module_args(self, module_name: str, module_args: dict[str, Any], task_vars: dict[str, Any]) -> None:
        super()._update_module_args(module_name, module_args, task_vars)
        module_args["controller"] = controller()
        # Later states follow the host's record. Check mode writes none, so it compares the full path with that of an earlier run.
        if self._task.check_mode or module_args.get("state") in (None, "inspected", "prepared"):
            for option in filter(module_args.get, ("tasks", "tasks_after")):
                module_args[option] = _user_tasks.checked(str(module_args[option]), self._loader, task_vars, f"etcd_maintain_{option}")

    def _call(self) -> Any:
        if self._task.args.get("state") != "rebooted":
            return super()._call()
        until = None
        while True:
            try:
                done = super()._call()
                result = self._result(done)
                self.warnings.extend(result.get("warnings", ()))
                if not result.get("pending"):
                    return done
                cause = "it has not shut down"
            # While a host goes down or comes up, ssh, sudo and the executable fail in many ways.
            except (AnsibleError, Refusal) as error:
                cause = str(error).strip()
            timeout = int(self._task.args.get("reboot_timeout") or TIMEOUT)
            until = until or time.monotonic() + timeout
            if time.monotonic() >= until:
                raise Refusal(f"{self.host} has not returned within {timeout} s ({cause}): look at its console, or raise etcd_reboot_timeout; "
                              "once its member serves, the same command goes on with the remaining hosts", "timeout")
            # A connection that stays open would wait for the old system.
            with contextlib.suppress(AnsibleError):
                self._connection.reset()
            time.sleep(1)
