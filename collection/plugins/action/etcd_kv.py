# Copyright: the quorum.etcd contributors
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the module etcd_kv with the inventory's etcd_safeguard."""
# ansible-core has no type information.
# mypy: disable-error-code="import-not-found, import-untyped", allow-subclassing-any
from __future__ import annotations

import json
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.quorum.etcd.plugins.action.native import ActionModule as Native
from ansible_collections.quorum.etcd.plugins.action.native import Refusal

VARIABLE = "etcd_safeguard"


class ActionModule(Native):
    def _update_module_args(self, module_name: str, module_args: dict[str, Any], task_vars: dict[str, Any]) -> None:
        super()._update_module_args(module_name, module_args, task_vars)
        check(module_args)
        # As in ETCDCTL_USER and the lookup. Messages have the name, and only the password is masked.
        if ":" in str(module_args.get("login_user")) and not module_args.get("login_password"):
            module_args["login_user"], module_args["login_password"] = str(module_args["login_user"]).split(":", 1)
        # Only the task's own false lets it delete the objects of Kubernetes.
        if module_args.get("safeguard") is None and any(map(protects, self._safeguards(task_vars))):
            module_args["safeguard"] = True

    def _safeguards(self, task_vars: dict[str, Any]) -> list[object]:
        members = task_vars["groups"].get("etcd", ())
        hosts = {task_vars["inventory_hostname"], self._task.delegate_to}.intersection(members)
        if not hosts and VARIABLE not in task_vars:
            # Endpoints do not say which cluster they belong to.
            hosts = set(members)
        others = (task_vars["hostvars"][host].get(VARIABLE) for host in hosts - {task_vars["inventory_hostname"]})
        return [self._templar.template(task_vars.get(VARIABLE)), *others]


def check(options: dict[str, Any]) -> None:
    """Refuses what the module cannot see: to it, null is an option that is not set, and JSON has only UTF-8."""
    for name in ("key", "keys", "prefix"):
        if options.get(name, "") is None:
            raise Refusal(f"{name} is null, so the task would apply to other keys: give it a value, or remove it", "invalid_option")
    try:
        json.dumps([options.get("value"), options.get("keys")], ensure_ascii=False, default=str).encode()
    except UnicodeEncodeError:
        raise Refusal("a value is not UTF-8: pass it in base64, with encoding=base64", "invalid_option") from None


def protects(value: object) -> bool:
    """A mistyped value does too."""
    try:
        return value is not None and bool(boolean(value))
    except TypeError:
        return True
