# Copyright: the quorum.etcd contributors
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads keys for the lookups, with the module etcd_kv on the controller."""
# ansible-core has no type information.
# mypy: disable-error-code="import-not-found, import-untyped", allow-subclassing-any
from __future__ import annotations

import json
import os
import subprocess
from multiprocessing import parent_process
from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.utils.display import Display
from ansible_collections.quorum.etcd.plugins.action import native
from ansible_collections.quorum.etcd.plugins.plugin_utils import _source_build


def executable() -> str:
    arch, found = os.uname().machine, native.shipped()
    try:
        if not found and (sources := _source_build.find_sources(os.path.dirname(native.BIN_DIR))):
            run = os.getppid() if parent_process() else os.getpid()
            found = _source_build.executables(sources, arch, run, lambda text: Display().display(text, stderr=True))
        if found.get(arch, "").endswith(native.PACKED):
            return str(_source_build.unpacked(found[arch]))
    except _source_build.BuildError as error:
        raise AnsibleLookupError(str(error)) from None
    if arch not in found:
        raise AnsibleLookupError(f"the collection has no executable for the controller ({arch}): use the module etcd_kv with state=read on a host")
    return str(found[arch])


def login(lookup: Any, given: dict[str, Any], user_option: str, password_option: str) -> dict[str, str | None]:
    """Like etcdctl, this takes NAME:PASSWORD for the user. Messages have the name, so only two options together keep a colon in it."""
    user, password = lookup.get_option(user_option) or "", lookup.get_option(password_option)
    if ":" in user and not (given.get(user_option) and given.get(password_option)):
        user, own = user.split(":", 1)
        password = given.get(password_option) or own
    return {"login_user": user or None, "login_password": password or None}


def names(terms: list[Any]) -> list[str]:
    if None in terms:
        raise AnsibleLookupError("the name of a key is null: give its variable a value")
    return [str(term) for term in terms]


def read(options: dict[str, Any]) -> dict[str, str]:
    """The values of the keys that exist."""
    arguments = {**options, "state": "read", "_ansible_lookup": True, "_ansible_in_role": False, "_ansible_command_line": native.command_line()}
    # The lookup has applied these already.
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ETCDCTL_")}
    done = subprocess.run([executable(), "etcd_kv", "-"], input=json.dumps(arguments, default=native.rare().plain).encode(), env=environment,
                          capture_output=True, check=False)
    result = json.loads(done.stdout or "{}")
    if done.returncode:
        raise AnsibleLookupError(result.get("msg") or f"etcd_kv ended with exit code {done.returncode}: {done.stderr.decode(errors='replace')}")
    return dict(result["entries"])
