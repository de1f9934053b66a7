# Copyright: the quorum.etcd contributors
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the module etcd_kv with the inventory's etcd_safeguard."""
# ansible-core has no type information.
# mypy: disable-error-code="import-not-found, import-untyped", allow-subclassing-any
from __future__ import annotations

from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.quorum.etcd.plugins.action.native import ActionModule as Native

VARIABLE = "etcd_safeguard"


class ActionModule(Native):
    def _update_module_args(self, module_name: str, module_args: dict[str, Any], task_vars: dict[str, Any]) -> None:
        super()._update_module_args(module_name, module_args, task_vars)
        if module_args.get("safeguard") is None:
            module_args["safeguard"] = any(map(protects, self._safeguards(task_vars)))

    def _safeguards(self, task_vars: dict[str, Any]) -> list[object]:
        members = task_vars["groups"].get("etcd", ())
        hosts = {task_vars["inventory_hostname"], self._task.delegate_to}.intersection(members)
        if not hosts and VARIABLE not in task_vars:
            # Endpoints do not say which cluster they belong to.
            hosts = set(members)
        others = (task_vars["hostvars"][host].get(VARIABLE) for host in hosts - {task_vars["inventory_hostname"]})
        return [self._templar.template(task_vars.get(VARIABLE)), *others]


def protects(value: object) -> bool:
    """A mistyped value does too."""
    try:
        return value is not None and bool(boolean(value))
    except TypeError:
        return True
