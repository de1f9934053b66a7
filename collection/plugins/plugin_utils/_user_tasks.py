# Copyright: the quorum.etcd contributors
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the file of etcd_maintain_tasks, and what would go wrong with it, or with what it includes, only in a host's turn."""
# ansible-core has no type information.
# mypy: disable-error-code="import-not-found, import-untyped", allow-subclassing-any
from __future__ import annotations

import os
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible.parsing.mod_args import ModuleArgsParser
from ansible.playbook.role.include import RoleInclude
from ansible_collections.quorum.etcd.plugins.action.native import Refusal

EXTENSIONS = (".yml", ".yaml", ".json", "")


def checked(name: str, loader: Any, variables: dict[str, Any], named_by: str = "etcd_maintain_tasks") -> str:
    """Returns its full path."""
    directories = (os.environ.get("PWD") or os.getcwd(), variables.get("inventory_dir"), variables["playbook_dir"])
    paths = dict.fromkeys(os.path.abspath(os.path.join(directory, os.path.expanduser(name))) for directory in directories if directory)
    path = next(filter(os.path.isfile, paths), None)
    if not path:
        raise Refusal(f"the controller has no file {' or '.join(paths)}: correct {named_by}", "invalid_option")
    reader = Reader(loader, set(variables["ansible_skip_tags"]), Path(variables["playbook_dir"]))
    if problem := next(reader.file(Place(Path(path))), None):
        raise Refusal(problem, "invalid_option")
    return str(path)


@dataclass(frozen=True)
class Place:
    """A file of tasks, and how a run gets there."""

    path: Path
    role: Path | None = None
    # A file behind a condition may be for other hosts, with modules that this controller lacks. Only the tag never counts there.
    is_certain: bool = True


class Reader:
    """Its methods yield problems."""

    def __init__(self, loader: Any, skipped: set[str], playbook_dir: Path) -> None:
        self._loader = loader
        self._skipped = skipped
        self._playbook_dir = playbook_dir
        self._visited: set[Place] = set()

    def file(self, place: Place) -> Iterator[str]:
        if place in self._visited:
            return
        self._visited.add(place)
        try:
            tasks = self._loader.load_from_file(str(place.path))
        except AnsibleError as error:
            yield from _wrong(place, f"cannot be read: {error}")
            return
        yield from self._tasks(tasks or [], place, is_conditional=False)

    def _tasks(self, tasks: object, place: Place, is_conditional: bool) -> Iterator[str]:
        if not isinstance(tasks, list) or not all(isinstance(task, dict) and "hosts" not in task for task in tasks):
            yield from _wrong(place, "is no list of tasks: write it as for include_tasks, without hosts")
            return
        for task in tasks:
            yield from self._tags(task, place)
            if "block" not in task:
                yield from self._task(task, place, is_conditional or "when" in task)
                continue
            for part in ("block", "rescue", "always"):
                yield from self._tasks(task.get(part) or [], place, is_conditional or "when" in task)

    def _tags(self, task: dict[str, Any], place: Place) -> Iterator[str]:
        tags = task.get("tags") or []
        tags = {str(tag).strip() for tag in (tags if isinstance(tags, list) else str(tags).split(","))}
        if "never" in tags and tags.isdisjoint(self._skipped):
            yield f"{place.path} has a task with the tag never, which would run because it inherits etcd_reboot: add --skip-tags never"
        elif any("{{" in tag for tag in tags):
            yield from self._unproved(place, "has a template in its tags")

    def _task(self, task: dict[str, Any], place: Place, is_conditional: bool) -> Iterator[str]:
        try:
            # This fails for a module that does not exist.
            action, arguments = ModuleArgsParser(task_ds=task, collection_list=task.get("collections")).parse()[:2]
        except AnsibleError as error:
            # A role may name the collections of its modules in its meta data.
            yield from _wrong(replace(place, is_certain=place.is_certain and not self._meta(place.role).get("collections")), f"cannot be read: {error}")
            return
        action = action.rpartition(".")[2]
        # Outside of the user's roles, end_role would end ours.
        if action == "meta" and arguments.get("_raw_params") in ("end_batch", "end_host", "end_play", *([] if place.role else ["end_role"])):
            yield from _wrong(place, f"has meta: {arguments['_raw_params']}, after which the host would keep its turn: use when on a block instead")
        elif action in ("import_role", "import_tasks", "include_role", "include_tasks"):
            yield from self._tags(arguments.get("apply") or {}, place)
            place = replace(place, is_certain=place.is_certain and not (is_conditional and action.startswith("include")))
            if action.endswith("role"):
                yield from self._role(str(arguments.get("name") or arguments.get("role")), str(arguments.get("tasks_from", "main")), place)
            else:
                yield from self._included(str(arguments.get("file") or arguments.get("_raw_params")), place)

    def _included(self, name: str, place: Place) -> Iterator[str]:
        if "{{" in name:
            yield from self._any_of_role(place.role) if place.role else self._unproved(place, f"includes {name}")
            return
        directories = [place.path.parent, *([place.role / "tasks"] if place.role else []), self._playbook_dir]
        paths = (Path(os.path.normpath(directory / os.path.expanduser(name))) for directory in directories)
        if path := next(filter(Path.is_file, paths), None):
            yield from self.file(replace(place, path=path))
        else:
            yield from self._unproved(place, f"includes {name}, which is not found")

    def _role(self, name: str, entry: str, place: Place) -> Iterator[str]:
        try:
            role = Path(RoleInclude.load(name, play=None, current_role_path=place.role and str(place.role.parent), loader=self._loader).get_role_path())
        except AnsibleError:
            if "{{" not in name:
                yield from _wrong(place, f"includes the role {name}, which is not found: give its full path, or add its directory to roles_path")
            yield from self._unproved(place, f"includes the role {name}")
            return
        if (marker := Place(role / entry, role, place.is_certain)) in self._visited:
            return
        self._visited.add(marker)
        for dependency in self._meta(role).get("dependencies") or []:
            named = dependency if isinstance(dependency, dict) else {"role": dependency}
            within = Place(role / "meta/main.yml", role, place.is_certain)
            yield from self._tags(named, within)
            yield from self._role(str(named.get("role") or named.get("name")), "main", within)
        path = _yaml(role / "tasks" / entry)
        yield from self.file(Place(path, role, place.is_certain)) if path else self._any_of_role(role)

    def _any_of_role(self, role: Path) -> Iterator[str]:
        """A role chooses among its own files, as for the distribution."""
        for path in sorted((role / "tasks").rglob("*")):
            if path.is_file() and path.suffix in EXTENSIONS:
                yield from self.file(Place(path, role, is_certain=False))

    def _unproved(self, place: Place, cause: str) -> Iterator[str]:
        if "never" not in self._skipped:
            yield f"{place.path} {cause}, so it may have a task with the tag never, which would run because it inherits etcd_reboot: add --skip-tags never"

    def _meta(self, role: Path | None) -> dict[str, Any]:
        path = _yaml(role / "meta/main") if role else None
        meta = self._loader.load_from_file(str(path)) if path else None
        return meta if isinstance(meta, dict) else {}


def _yaml(stem: Path) -> Path | None:
    return next(filter(Path.is_file, (Path(f"{stem}{extension}") for extension in EXTENSIONS)), None)


def _wrong(place: Place, problem: str) -> Iterator[str]:
    if place.is_certain:
        yield f"{place.path} {' '.join(problem.split())}"
