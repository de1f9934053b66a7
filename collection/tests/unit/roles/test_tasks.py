# Copyright: the quorum.etcd contributors
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules for the tasks of all roles, whose breach an ordinary run would not show."""
from __future__ import annotations

from graphlib import TopologicalSorter
from pathlib import Path

import yaml

ROLES = Path(__file__).parents[4] / "roles"


def flattened(tasks):
    for task in tasks:
        yield task
        for section in ("block", "rescue", "always"):
            yield from flattened(task.get(section, []))


def test_a_loop_that_ignores_errors_does_not_inherit_any_errors_fatal():
    """In ansible-core 2.21, a host with an empty loop does not ignore the errors of the others."""
    tasks = [task for file in ROLES.glob("*/tasks/*.yml") for task in flattened(yaml.safe_load(file.read_text()))]
    loops = [task for task in tasks if "loop" in task and task.get("ignore_errors")]
    assert loops
    assert [task["name"] for task in loops if task.get("any_errors_fatal") is not False] == []


def included(file):
    """The task files that it names literally, which leaves out the steps of a plan."""
    for task in flattened(yaml.safe_load(file.read_text())):
        named = task.get("ansible.builtin.include_tasks") or task.get("ansible.builtin.import_tasks")
        name = named["file"] if isinstance(named, dict) else named
        if name and "{{" not in name:
            yield (file.parent / name).resolve(strict=True)


def test_no_task_file_includes_itself():
    """Only the planner repeats work, through the one loop of steps. Sorting raises an error that names a circle."""
    includes = {file.resolve(): set(included(file)) for file in ROLES.glob("*/tasks/*.yml")}
    assert any(includes.values())
    assert set(TopologicalSorter(includes).static_order()) == set(includes)
