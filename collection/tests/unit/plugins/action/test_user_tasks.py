# Copyright: the quorum.etcd contributors
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What etcd_reboot finds in the user's tasks, with Ansible's own loader."""
from __future__ import annotations

import importlib

import pytest
from ansible.parsing.dataloader import DataLoader

NEVER = "[{raw: wipe, tags: [never, wipe]}]"
TYPO = "[{ansible.builtin.atp: {upgrade: dist}}]"
ROLE = "[{include_role: {name: r}}]"
MAIN = "roles/r/tasks/main.yml"


def problem(place, files, *skipped):
    user_tasks = importlib.import_module("ansible_collections.quorum.etcd.plugins.plugin_utils._user_tasks")
    for name, text in files.items():
        (place / name).parent.mkdir(parents=True, exist_ok=True)
        (place / name).write_text(text)
    loader = DataLoader()
    loader.set_basedir(str(place))
    try:
        user_tasks.checked(str(place / "top.yml"), loader, {"playbook_dir": str(place), "ansible_skip_tags": skipped})
    except user_tasks.Refusal as refusal:
        return str(refusal).replace(f"{place}/", "")
    return None


@pytest.mark.parametrize(("files", "start"), [
    ({"top.yml": "[{import_tasks: a/b.yml}]", "a/b.yml": "[{include_tasks: {file: c.yml}, when: x}]", "a/c.yml": NEVER}, "a/c.yml has"),
    ({"top.yml": "[{include_tasks: {file: a.yml, apply: {tags: never}}}]", "a.yml": "[]"}, "top.yml has"),
    ({"top.yml": ROLE, MAIN: "[{include_tasks: '{{ family }}.yml'}]", "roles/r/tasks/Debian.yml": NEVER}, "roles/r/tasks/Debian.yml has"),
    ({"top.yml": ROLE, MAIN: "[]", "roles/r/meta/main.yml": "dependencies: [s]", "roles/s/tasks/main.yaml": NEVER}, "roles/s/tasks/main.yaml has"),
    ({"top.yml": "[{import_role: {name: r, tasks_from: b}}]", MAIN: "[]", "roles/r/tasks/b.yml": NEVER}, "roles/r/tasks/b.yml has"),
    ({"top.yml": "[{include_tasks: '{{ family }}.yml'}]"}, "top.yml includes {{ family }}.yml"),
    ({"top.yml": "[{include_role: {name: '{{ r }}'}}]"}, "top.yml includes the role {{ r }}"),
    ({"top.yml": "[{raw: wipe, tags: '{{ mine }}'}]"}, "top.yml has a template in its tags"),
])
def test_a_task_with_the_tag_never_cannot_run_unnoticed(tmp_path, files, start):
    found = problem(tmp_path, files)
    assert found.startswith(start) and "add --skip-tags never" in found, found
    assert problem(tmp_path, files, "never") is None


@pytest.mark.parametrize(("files", "part"), [
    ({"top.yml": "[{import_tasks: a.yml, when: x}]", "a.yml": TYPO}, "a.yml cannot be read: couldn't resolve module/action 'ansible.builtin.atp'"),
    ({"top.yml": ROLE, MAIN: "[{block: [{meta: end_host}]}]"}, f"{MAIN} has meta: end_host"),
    ({"top.yml": ROLE}, "add its directory to roles_path"),
    ({"top.yml": "[{meta: end_role}]"}, "top.yml has meta: end_role"),
    ({"top.yml": "[{include_tasks: a.yml}]", "a.yml": "[{hosts: all}]"}, "a.yml is no list of tasks"),
])
def test_what_would_end_the_run_in_a_turn_is_found(tmp_path, files, part):
    assert part in problem(tmp_path, files)


@pytest.mark.parametrize("files", [
    {"top.yml": "[{block: [{include_tasks: a.yml}], when: is_suse}]", "a.yml": TYPO},
    {"top.yml": ROLE, MAIN: "[{include_tasks: '{{ family }}.yml'}]", "roles/r/tasks/Suse.yml": TYPO},
    {"top.yml": ROLE, MAIN: "[{meta: end_role}]", "roles/r/tasks/unused.yml": NEVER},
    {"top.yml": ROLE, MAIN: "[{zypper_of_theirs: {}}]", "roles/r/meta/main.yml": "collections: [their.own]"},
    {"top.yml": "[{include_tasks: top.yml, when: again}, {include_role: {name: r}}]", MAIN: ROLE},
])
def test_tasks_that_may_work_are_accepted(tmp_path, files):
    assert problem(tmp_path, files) is None
