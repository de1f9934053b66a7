# Copyright: the quorum.etcd contributors
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds what the user has given and a run might ignore: `Input` in crates/plan/etcd-desired, which decides about it."""
# ansible-core has no type information.
# mypy: disable-error-code="import-not-found, import-untyped", allow-subclassing-any
from __future__ import annotations

import contextlib
import os
import re
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from ansible import constants, context
from ansible.errors import AnsibleError
from ansible.utils.vars import load_extra_vars
from ansible_collections.quorum.etcd.plugins.plugin_utils import _invocation

PREFIX = "etcd_"
COLLECTION = Path(__file__).resolve().parents[2]


def read(task: Any, loader: Any, variables: Mapping[str, Any]) -> dict[str, object]:
    pattern = _invocation.host_pattern(task.get_play(), variables)
    compared = (_compare(directory, task, loader, variables) for directory in _other_directories(loader, variables))
    settings = sorted(name for name in variables["hostvars"].raw_get(variables["inventory_hostname"]) if name.startswith(PREFIX))
    return {"roles": _roles(variables), "extra": _extra(loader, variables), "hosts": _invocation.hosts_of(pattern, variables["groups"]),
            "unloaded": [found for found in compared if found["names"] or found["error"]],
            "settings": settings, "shadowed": sorted(_shadowed(task, variables).difference(settings))}


def _shadowed(task: Any, variables: Mapping[str, Any]) -> set[str]:
    """The defaults of the user's roles around this task, in whose place it sees ours."""
    roles = [role for role in (*(task.get_dep_chain() or ()), task._role) if role]
    ours = {name: value for role in roles if _is_ours(role) for name, value in role._default_vars.items()}
    theirs = {name: value for role in roles if not _is_ours(role) for name, value in role._default_vars.items()}
    return {name for name in ours.keys() & theirs.keys() if _differs(theirs[name], ours[name]) and not _differs(variables[name], ours[name])}


def _is_ours(role: Any) -> bool:
    return Path(role._role_path).with_name("etcd_common").joinpath("tasks/steps.yml").is_file()


def _roles(variables: Mapping[str, Any]) -> list[str]:
    """Ours in the playbooks of the command. None if a role of the user's has included one of ours, because it may include more."""
    if not all(name.startswith("quorum.etcd.") for name in variables.get("ansible_parent_role_names", ())):
        return []

    text = "\n".join(part for playbook in context.CLIARGS.get("args") or () for part in _texts(Path(playbook), set()))
    names = {"etcd_remove" if name == "etcd_rm" else name for name in re.findall(r"quorum\.etcd\.(\w+)", text)}
    return sorted(name for name in names if (COLLECTION / "roles" / name).is_dir())


def _texts(playbook: Path, seen: set[Path]) -> Iterator[str]:
    """Those of a playbook and of the files that it names. For the playbook of a collection, only its name."""
    if not playbook.is_file():
        yield playbook.name
    elif playbook.resolve() not in seen:
        seen.add(playbook.resolve())
        text = re.sub(r"(?m)^\s*#.*", "", playbook.read_text(errors="replace"))
        yield text
        for name in re.findall(r"""(?:import_playbook|(?:import|include)_tasks): +["']?([\w./-]+)""", text):
            yield from _texts(playbook.parent / name, seen)


def _extra(loader: Any, variables: Mapping[str, Any]) -> dict[str, object]:
    """A file may have the settings for all playbooks, so only its requests count."""
    typed = re.findall(r"\w+", " ".join(word for word in context.CLIARGS.get("extra_vars") or () if not word.startswith("@")))
    requests = variables["_etcd_requests"].split()
    public = requests + variables["_etcd_variables"].split()
    return {name: value if name in public else None for name, value in load_extra_vars(loader).items()
            if name.startswith(PREFIX) and value != "" and (name in typed or name in requests and value)}


def _other_directories(loader: Any, variables: Mapping[str, Any]) -> list[str]:
    """The project's directories with playbooks and variables that this play has not loaded."""
    inventories = _invocation.inventory_dirs(variables)
    if constants.PLAYBOOK_DIR:
        places = [Path(constants.PLAYBOOK_DIR)]
    else:
        files = filter(os.path.isfile, [*(context.CLIARGS.get("args") or ()), constants.CONFIG_FILE or ""])
        # As in inventories/production/hosts.yml.
        above = (parent for directory in inventories for parent in (Path(directory), *Path(directory).parents[:2]))
        roots = [Path.cwd(), *(Path(file).parent for file in files), *above]
        places = [root / name for root in roots for name in ("", "playbooks", "plays")]
        # Beside a playbook with variables of its own, these are other environments.
        if not _invocation.has_variables(loader.get_basedir()):
            places += [found.parent for root in set(roots) for name in ("playbooks", "plays") for found in root.glob(f"{name}/*/*_vars")]

    others = {os.path.realpath(place) for place in places} - inventories - {os.path.realpath(loader.get_basedir())}
    return sorted(directory for directory in others if _invocation.has_variables(directory) and _has_playbook(directory))


def _has_playbook(directory: str) -> bool:
    """Without one, the variables belong to another inventory."""
    for path in Path(directory).glob("*.y*ml"):
        with contextlib.suppress(OSError):
            if re.search(r"(?m)^\s*- +\{?(name|hosts|[\w.]*import_playbook):", re.sub(r"(?ms)^\w+:.*", "", path.read_text(errors="replace"))):
                return True
    return False


def _compare(directory: str, task: Any, loader: Any, variables: Mapping[str, Any]) -> dict[str, object]:
    """Asks Ansible what this task would see in a playbook in that directory, so that its own precedence applies."""
    manager, play, basedir = task.get_variable_manager(), task.get_play(), loader.get_basedir()
    hosts = [manager._inventory.get_host(name) for name in variables["ansible_play_hosts_all"]]
    loaded = [(manager.get_vars(host=host), manager.get_vars(play=play, host=host, task=task)) for host in hosts]
    is_ours = Path(play.get_path().rpartition(":")[0]).resolve().parent == COLLECTION / "playbooks"
    found: dict[str, object] = {"directory": directory, "names": [], "error": None, "in_our_playbook": is_ours}

    loader.set_basedir(directory)
    try:
        there = [manager.get_vars(host=host) for host in hosts]
    except AnsibleError as error:
        return found | {"error": str(error).splitlines()[0].rstrip(".")}
    finally:
        loader.set_basedir(basedir)

    differing = {name for own, other in zip(loaded, there, strict=True) for name in other
                 if name.startswith(PREFIX) and all(_differs(other[name], seen.get(name)) for seen in own)}
    return found | {"names": sorted(differing)}


def _differs(one: object, other: object) -> bool:
    try:
        return one is not other and one != other
    except Exception:  # pylint: disable=broad-exception-caught  # An encrypted value without its password; the type depends on the release.
        return True
