# Copyright: the quorum.etcd contributors
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a suggested command needs to see the same hosts and variables as this play: `Invocation` in crates/base/etcd-errors."""
# ansible-core has no type information.
# mypy: disable-error-code="import-not-found, import-untyped", allow-subclassing-any
from __future__ import annotations

import contextlib
import os
import re
from collections.abc import Iterator, Mapping
from typing import Any

from ansible import constants, context
from ansible.errors import AnsibleError
from ansible.template import Templar

GROUP = "etcd"
PATTERN = "etcd_host_pattern"
IDENTITY = "etcd_backup_identity"
# Each with the word that stands for its value, if that is a secret.
REPAIRING = {"etcd_root_password": "PASSWORD", "etcd_data": "", "etcd_binary": ""}
FLAGS = {"ask_vault_pass": "-J", "ask_pass": "-k", "become_ask_pass": "-K"}
# By Ansible's names: the option, and the setting that is its default.
VALUES = {
    "vault_ids": ("--vault-id", ""),
    "vault_password_files": ("--vault-password-file", ""),
    "remote_user": ("-u", "DEFAULT_REMOTE_USER"),
    "private_key_file": ("--private-key", "DEFAULT_PRIVATE_KEY_FILE"),
    "connection_password_file": ("--connection-password-file", "CONNECTION_PASSWORD_FILE"),
    "become_password_file": ("--become-password-file", "BECOME_PASSWORD_FILE"),
    "become_method": ("--become-method", "DEFAULT_BECOME_METHOD"),
    "ssh_common_args": ("--ssh-common-args", ""),
}


def of_play(task: Any, loader: Any, variables: Mapping[str, Any]) -> dict[str, object]:
    """For a task of the roles."""
    play = task.get_play()
    extra_vars = [f"@{short(path)}" for path in _files(play, loader, variables) if _has_only_settings(loader.load_from_file(path), variables)]
    if pattern := host_pattern(play, variables):
        extra_vars.append(f"{PATTERN}={pattern}")

    return {"limit": context.CLIARGS.get("subset"), "playbook_dir": _playbook_dir(loader, variables), "own_playbook": _own_playbook(task),
            "access": list(_access()), "extra_vars": extra_vars, **_identity(variables), **_repairing(variables), **_names_only(variables)}


def _identity(variables: Mapping[str, Any]) -> dict[str, str]:
    """The file of the private key for backups, if the command line names it."""
    return {"identity": str(variables[IDENTITY])} if _is_given(IDENTITY, variables) else {}


def _repairing(variables: Mapping[str, Any]) -> dict[str, dict[str, str]]:
    """What the command line says in place of an inventory, which the next restore or recovery needs too."""
    given = {name: placeholder or str(variables[name]) for name, placeholder in REPAIRING.items() if _is_given(name, variables)}
    return {"repairing": given} if given else {}


def _names_only(variables: Mapping[str, Any]) -> dict[str, bool]:
    """Whether this run has found the members, which the inventory does not describe."""
    return {"names_only": True} if variables.get("_etcd_found", {}).get("variables") else {}


def _is_given(name: str, variables: Mapping[str, Any]) -> bool:
    words = context.CLIARGS.get("extra_vars") or ()
    return bool(variables.get(name)) and any(re.search(rf"\b{name}[\"']?\s*[=:]", word) for word in words)


def host_pattern(play: Any, variables: Mapping[str, Any]) -> str:
    """The groups or hosts that take the place of the group etcd. Empty if that has the hosts of the play."""
    groups, hosts = variables["groups"], variables["ansible_play_hosts_all"]
    if set(hosts) <= set(groups.get(GROUP, ())):
        return ""

    names = ",".join(play.hosts)
    if PATTERN in variables:
        return names
    # A limit to hosts selects members of a cluster. A limit to a group, or of a play for all hosts, says which hosts have etcd.
    limit = (context.CLIARGS.get("subset") or "").split(",")
    has_groups = all(name in groups and name != "all" for name in names.split(","))
    return names if has_groups and groups.keys().isdisjoint(limit) else ",".join(hosts)


def hosts_of(pattern: str, groups: Mapping[str, list[str]]) -> list[str]:
    return [host for name in pattern.split(",") for host in groups.get(name, [name] if name in groups["all"] else [])]


def has_variables(directory: str) -> bool:
    return any(os.path.isdir(os.path.join(directory, name)) for name in ("group_vars", "host_vars"))


def inventory_dirs(variables: Mapping[str, Any]) -> set[str]:
    """The directories whose variables come with the inventory."""
    sources = filter(os.path.exists, variables.get("ansible_inventory_sources") or ())
    return {os.path.realpath(source if os.path.isdir(source) else os.path.dirname(source)) for source in sources}


def short(path: str) -> str:
    """Relative, if it is in the current directory."""
    return "." if path == os.getcwd() else path.removeprefix(os.path.join(os.getcwd(), ""))


def _playbook_dir(loader: Any, variables: Mapping[str, Any]) -> str | None:
    directory = os.path.realpath(loader.get_basedir())
    is_needed = has_variables(directory) and directory not in inventory_dirs(variables) and directory != constants.PLAYBOOK_DIR
    return short(directory) if is_needed else os.environ.get("ANSIBLE_PLAYBOOK_DIR")


def _own_playbook(task: Any) -> str | None:
    """Another playbook would remove the users, applications or jobs that only this play names."""
    play, playbooks = task.get_play(), list(context.CLIARGS.get("args") or ())
    role = next((role for role in play.get_roles() if role.get_name().startswith("quorum.etcd.")), None)
    if not role or role.get_name() != "quorum.etcd.etcd" or len(playbooks) != 1:
        return None

    names = {*play.vars, *role.vars, *role.get_role_params(), *task.get_vars()}
    return playbooks[0] if os.path.isfile(playbooks[0]) and any(name.startswith("etcd_") for name in names) else None


def _files(play: Any, loader: Any, variables: Mapping[str, Any]) -> Iterator[str]:
    """Those of `vars_files` and of `-e`, by rising precedence."""
    for entry in play.get_vars_files():
        # Ansible skips a name that needs facts, until it has them. Of a list, it takes the first file that exists.
        with contextlib.suppress(AnsibleError):
            names = Templar(loader, variables).template(entry if isinstance(entry, list) else [entry])
            places = (os.path.join(loader.get_basedir(), directory, os.path.expanduser(str(name))) for name in names for directory in ("vars", ""))
            if path := next(filter(os.path.isfile, places), None):
                yield path

    given = (os.path.abspath(os.path.expanduser(word[1:])) for word in context.CLIARGS.get("extra_vars") or () if word.startswith("@"))
    yield from filter(os.path.isfile, given)


def _has_only_settings(content: object, variables: Mapping[str, Any]) -> bool:
    return isinstance(content, Mapping) and not any(content.get(name) for name in variables["_etcd_requests"].split())


def _access() -> Iterator[str]:
    yield from (flag for name, flag in FLAGS.items() if context.CLIARGS.get(name))
    for name, (option, setting) in VALUES.items():
        given = context.CLIARGS.get(name) or ()
        if given != getattr(constants, setting, None):
            for value in [given] if isinstance(given, str) else given:
                yield from [f"{option}={value}"] if value.startswith("-") else [option, short(value)]
