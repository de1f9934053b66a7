# Copyright: the quorum.etcd contributors
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the file of etcd_maintain_tasks, and what would go wrong with it only in a host's turn."""
# ansible-core has no type information.
# mypy: disable-error-code="import-not-found, import-untyped", allow-subclassing-any
from __future__ import annotations

import os
from collections.abc import Iterator
from typing import Any

from ansible.errors import AnsibleError
from ansible.parsing.mod_args import ModuleArgsParser
from ansible_collections.quorum.etcd.plugins.action.native import Refusal


def checked(name: str, loader: Any, variables: dict[str, Any]) -> str:
    """Returns its full path."""
    directories = (os.environ.get("PWD") or os.getcwd(), variables.get("inventory_dir"), variables["playbook_dir"])
    paths = dict.fromkeys(os.path.abspath(os.path.join(directory, os.path.expanduser(name))) for directory in directories if directory)
    path = next(filter(os.path.isfile, paths), None)
    if not path:
        raise Refusal(f"the controller has no file {' or '.join(paths)}: correct etcd_maintain_tasks", "invalid_option")
    try:
        problem = next(problems(loader.load_from_file(path), set(variables["ansible_skip_tags"])), None)
    except AnsibleError as error:
        problem = f"cannot be read: {' '.join(str(error).split())}"
    if problem:
        raise Refusal(f"{path} {problem}", "invalid_option")
    return str(path)


def problems(tasks: object, skipped: set[str]) -> Iterator[str]:
    if not isinstance(tasks, list) or not all(isinstance(task, dict) and "hosts" not in task for task in tasks):
        yield "is no list of tasks: write it as for include_tasks, without hosts"
        return
    for task in tasks:
        tags = task.get("tags") or []
        tags = {str(tag).strip() for tag in (tags if isinstance(tags, list) else str(tags).split(","))}
        if "never" in tags and tags.isdisjoint(skipped):
            yield "has a task with the tag never, which would run because it inherits etcd_reboot: add --skip-tags never"
        if "block" in task:
            for part in ("block", "rescue", "always"):
                yield from problems(task.get(part) or [], skipped)
            continue
        # This fails for a module that does not exist.
        action, arguments = ModuleArgsParser(task_ds=task, collection_list=task.get("collections")).parse()[:2]
        if action.rpartition(".")[2] == "meta" and str(arguments.get("_raw_params")).startswith("end_"):
            yield f"has meta: {arguments['_raw_params']}, after which the host would keep its turn: use when on a block instead"
