# Copyright: the quorum.etcd contributors
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs modules that plan for all hosts at once: reads what they need to know of each host, which only Ansible can.

Option `read` either names the options to fill with what a task registered on each host of the batch, as in
`read: {observed: info}`; or has `hosts`, and the `variables`, the `secrets` and the variables of the `play` to read, each by the
name of the variable that lists them. With `group`, that includes all other hosts of the groups that these hosts name in its
`variable`, or else of the `default` one. With `prefix`, the names of all variables of these hosts that begin with it are read, too.
With `own`, options of this host are taken from what a task has registered for all: the fields that `inspection` names.
Its `options` are variables of this host, by their names or as RESULT.FIELD, unless they are empty. Expressions would do the same, but take
a millisecond each on every host, and far more for a large value.
Its `as_json` does the same for secrets with a structure, which become one string.
With `each`, the variables of the `play` that begin with one of these prefixes are read for every host that the play gives another value.
With `input`, the option of that name has what the user has given and the run might ignore.
With `run_dir`, the option of that name is Ansible's private directory for this run, which it deletes at the end.
With `selected`, the option of that name says whether the tags of the run would select the task without its own tags.
A variable that cannot be rendered does not end the run here, where neither it nor its host would be named: the module gets the
reason in its place, and reports those of all hosts together. Secrets are passed as JSON in hexadecimal.
"""
from __future__ import annotations

import contextlib
import json
from collections.abc import Mapping
from typing import Any

from ansible import constants, errors, template
from ansible_collections.quorum.etcd.plugins.action.native import ActionModule as Native, rare


class ActionModule(Native):
    """Fills in what `read` names."""

    def _update_module_args(self, module_name, module_args, task_vars):
        super()._update_module_args(module_name, module_args, task_vars)
        read = dict(module_args.pop("read", {}))
        for option, name in read.pop("options", {}).items():
            with contextlib.suppress(KeyError, errors.AnsibleUndefinedVariable):  # Without the option, its default applies.
                value = self._plain(self._field(task_vars, *name.split(".")) if "." in name else self._templar.template(task_vars[name]))
                if value not in (None, "", {}):
                    module_args[option] = value
        for option, name in read.pop("as_json", {}).items():
            if value := self._render(self._templar, task_vars.get(name)):
                module_args[option] = json.dumps(value)
        if read.pop("selected", False):
            run = set(task_vars["ansible_run_tags"])
            module_args["selected"] = "all" in run or not self._inherited_tags().isdisjoint(run | {"always"})
        if read.pop("run_dir", False):
            module_args["run_dir"] = constants.DEFAULT_LOCAL_TMP
        if read.pop("input", False):
            from ansible_collections.quorum.etcd.plugins.plugin_utils import _input
            module_args["input"] = self._plain(_input.read(self._task, self._loader, task_vars), self._lossy)
            module_args["input"]["inherited_tags"] = sorted(map(str, self._inherited_tags()))
        if "own" in read:
            own = self._field(task_vars, read["own"], "hosts")[task_vars["inventory_hostname"]]
            module_args.update({name: own[name] for name in own["inspection"]})
        elif "hosts" in read:
            self._read_variables(read, module_args, task_vars)
        else:
            self._read_results(read, module_args, task_vars)

    def _field(self, task_vars: Mapping[str, Any], registered: str, name: str) -> Any:
        """A value in a registered result. If its task was skipped, the variable's default says so."""
        found = task_vars[registered]
        return (self._templar.template(found) if isinstance(found, str) else found)[name]

    def _inherited_tags(self) -> set[str]:
        """Those of the play, the role and imports. The block's attribute `tags` has only its own by now."""
        tags = self._task._parent._get_parent_attribute("tags")
        return set(tags) if isinstance(tags, list) else set()

    def _read_results(self, read, module_args, task_vars):
        found = {host: task_vars["hostvars"].raw_get(host) for host in task_vars["ansible_play_batch"]} if read else {}
        for option, name in read.items():
            module_args[option] = {host: self._plain(of[name], self._lossy) for host, of in found.items() if name in of}

    def _read_variables(self, read, module_args, task_vars):
        module_args["hosts"], module_args["secrets"], module_args["play"] = found, secrets, play = {}, {}, {}
        groups, hosts = task_vars["groups"], list(task_vars[read["hosts"]])
        of_pattern = module_args.get("input", {}).get("hosts", ())
        names = set()
        own, variables, private = set(hosts), self._names(task_vars[read["variables"]]), self._names(task_vars[read["secrets"]])
        for host in hosts:  # It grows.
            if host in found:
                continue
            of = task_vars["hostvars"][host]
            if host in own and "prefix" in read:
                names.update(self._settings(task_vars["hostvars"].raw_get(host), read["prefix"]))
            found[host] = {name: self._read(of, host, name, task_vars) for name in variables if name in of}
            as_text = {name: self._read(of, host, name, task_vars, secret=True) for name in private if name in of}
            secrets[host] = {name: value.encode().hex() for name, value in as_text.items()}
            if host in own and "group" in read:
                named, usual = found[host].get(read["group"]["variable"]), read["group"]["default"]
                # A dictionary says why it cannot be read.
                hosts.extend(() if isinstance(named, dict) else groups.get(str(named or usual), groups.get(usual, of_pattern)))
        if "prefix" in read:
            module_args["named"] = sorted(names.union(self._settings(task_vars, read["prefix"])))
        for name in self._names(task_vars[read["play"]]):
            with contextlib.suppress(Exception):  # What cannot be rendered here cannot be for the host either.
                play[name] = self._plain(self._templar.template(task_vars[name]))
        prefixes = tuple(read.get("each", ()))
        each = [name for name in self._names(task_vars[read["play"]]) if name.startswith(prefixes) and name in task_vars]
        module_args["each"] = {
            host: self._in_play(host, [name for name in each if name not in play or play[name] != found[host].get(name)]) for host in own
        }
        seen = {}
        for name in private:
            with contextlib.suppress(Exception):
                seen[name] = json.dumps(self._plain(self._templar.template(task_vars[name]))).encode().hex()
        module_args["play_secrets"] = {task_vars["inventory_hostname"]: seen}

    def _in_play(self, host: str, names: list[str]) -> dict[str, object]:
        """These variables as this task would see them on a host."""
        if not names:
            return {}
        manager = self._task.get_variable_manager()
        variables = manager.get_vars(play=self._task.get_play(), host=manager._inventory.get_host(host), task=self._task)
        templar = self._templar.copy_with_new_env(available_variables=variables)
        return {name: self._render(templar, variables[name]) for name in names if name in variables}

    def _render(self, templar: template.Templar, value: object) -> object:
        """The rendered value, or why there is none."""
        try:
            return self._plain(templar.template(value))
        except Exception as error:  # pylint: disable=broad-exception-caught  # A template may raise any.
            return {"unreadable": self._reason(error)}

    @staticmethod
    def _reason(error: Exception) -> str:
        """Up to ansible-core 2.18, errors quote the template."""
        return (str(error).splitlines()[0] if str(error) else type(error).__name__).partition(" String: ")[0]

    @staticmethod
    def _names(listed: str | list[str]) -> list[str]:
        """The items of a list, or the words of a string."""
        return str(listed).split() if isinstance(listed, str) else listed

    @staticmethod
    def _settings(variables: Mapping[str, object], prefix: str) -> list[str]:
        """The names with this prefix in any case, except those of registered results."""
        found = {name: variables[name] for name in variables if name.lower().startswith(prefix)}
        return [name for name, value in found.items() if not (isinstance(value, Mapping) and "changed" in value)]

    def _read(self, of, host, name, task_vars, secret=False):
        """The variable's value, as text of JSON where it is secret; or why there is none."""
        try:
            value = of[name]
            if not hasattr(template, "trust_as_template"):  # Up to ansible-core 2.18, an undefined template is returned as it is.
                with self._templar.set_temporary_context(available_variables=of):
                    value = self._templar.template(value, fail_on_undefined=True)
            value = self._plain(value)
        except Exception as error:  # pylint: disable=broad-exception-caught  # A template may raise any.
            written = None if secret else str(task_vars["hostvars"].raw_get(host).get(name))
            value = {"unreadable": self._reason(error), "template": written}
        return json.dumps(value) if secret else value

    @staticmethod
    def _lossy(unusual):
        """What Ansible has added to a failure beside its message, such as an exception, is no JSON: nothing takes its place."""
        try:
            return rare().plain(unusual)
        except TypeError:
            return None

    @staticmethod
    def _plain(value, default=lambda unusual: rare().plain(unusual)):
        """The value without what only Ansible knows: tags, and secrets that are still encrypted."""
        return json.loads(json.dumps(value, default=default))
