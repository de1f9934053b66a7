# Copyright: the quorum.etcd contributors
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the collection's modules, which are one static executable, in one round trip per task.

The target keeps the executable in a directory only its user can write, named by its SHA-256, and checks it before every
call: by the digest the first time, and whenever the kernel says that the file has changed since. The arguments travel on
standard input.

Every task on every host loads this file anew, and compiles it where its bytecode cannot be stored. So it holds only what
each of them needs. The rest is in plugin_utils/_native_install.py: unpacking, uploading, the way without standard input, refusals.
"""
from __future__ import annotations

import contextlib
import functools
import json
import os
import re
import shlex
import subprocess

from ansible import constants, context, template
from ansible.errors import AnsibleError
from ansible.module_utils.json_utils import _filter_non_json_lines
from ansible.utils.vars import load_extra_vars
from ansible_collections.quorum.etcd.plugins.plugin_utils import _invocation
from ansible_collections.quorum.etcd.plugins.plugin_utils._keepalive import KeepaliveAction

PLUGINS = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
BIN_DIR = os.path.join(PLUGINS, "plugin_utils", "_bin")
PACKED = ".xz"  # The ending of the executables in a tarball.
ANSWER_RC = 99  # The scripts end with it when they answer themselves; the executable ends with 0 or 1.

# After a removal, the executable deletes the directory that is $c here: `uninstall` in crates/app/quorum-etcd knows its name.
COMMON = r"""
[ ! -t 0 ] || { echo "@quorum.etcd terminal"; exit 99; };
say() { cat >/dev/null; printf "@quorum.etcd %s\n" "$*"; exit 99; };
a=$(uname -m); case $a in amd64) a=x86_64;; arm64) a=aarch64;; esac;
m=$1; c=$2; d=; shift 2; for p; do case $p in "$a="*) d=${p#*=};; esac; done;
[ "$d" ] || say arch "$a";
command -v sha256sum >/dev/null || say sha256sum;
if [ "$c" ]; then
case $(ls -ld "$c/.") in d???????w[!tT]*) say unsafe "$c is writable by everyone";; esac; c=$c/quorum.etcd.$(id -u);
else h=$HOME;
if [ -z "$h" ] || [ ! -O "$h" ]; then u=$(id -un); case $u in *[!A-Za-z0-9._-]*) say home "$u";; esac; eval "h=~$u"; fi;
case $h in /*) c=$h/.ansible/quorum.etcd;; *) say home "$u";; esac;
fi;
[ ! -L "$c" ] || say unsafe "$c is a symbolic link";
[ ! -e "$c" ] || [ -d "$c" ] || say unsafe "$c is not a directory";
[ ! -e "$c" ] || [ -O "$c" ] || say unsafe "$c does not belong to user $(id -un)";
private() { case $(ls -ld "$c") in drwx--[-S]---*) ;; *) return 1;; esac; };
f=$c/$d; seen=$c/.seen.$d; good() { [ -f "$1" ] && [ ! -L "$1" ] && [ -O "$1" ] && s=$(sha256sum <"$1") && [ "${s%% *}" = "$d" ]; };
"""
# Reading all of the executable takes 10 ms. Its change time, which only the kernel sets, tells that it is still what was read.
RUN = r"""
now=$(stat -c "%d %i %s %z" "$f" 2>/dev/null); old=; [ ! -f "$seen" ] || read -r old <"$seen";
known() { [ "$now" ] && [ "$old" = "$now" ] && [ -f "$f" ] && [ ! -L "$f" ] && [ -O "$f" ]; };
note() { (umask 077; printf "%s\n" "$now" 2>/dev/null >"$seen") || rm -f "$seen"; };
[ -d "$c" ] && private && { known || { good "$f" && { note; :; }; }; } && exec "$f" "$m" -;
say upload "$a"
"""


def rare():
    """What most tasks do without, and therefore do not load."""
    from ansible_collections.quorum.etcd.plugins.plugin_utils import _native_install
    return _native_install


@functools.lru_cache
def digest_of(path, mtime_ns, size):
    """The SHA-256 of an executable: as the stage wrote it beside it, unless that is older; computed once otherwise.

    For a packed one, only what was written counts, so a task on a host that has the executable unpacks nothing.
    """
    is_packed = path.endswith(PACKED)
    with contextlib.suppress(OSError, UnicodeError), open(path.removesuffix(PACKED) + ".sha256", encoding="utf-8") as sidecar:
        written = sidecar.read(100).split(maxsplit=1) or [""]
        # Installing a collection does not keep times, and writes the two files in any order.
        if (len(written[0]) == 64 and not written[0].strip("0123456789abcdef")
                and (is_packed or mtime_ns <= os.fstat(sidecar.fileno()).st_mtime_ns + 2e9)):
            return written[0]
    return None if is_packed else rare().sha256(path)


def shipped() -> dict[str, str]:
    """The executables of the collection by architecture. One from git has none, and a file beside a packed one does not count."""
    return {arch: path for arch in sorted(os.listdir(BIN_DIR) if os.path.isdir(BIN_DIR) else ())
            for ending in ("", PACKED) if os.path.isfile(path := os.path.join(BIN_DIR, arch, "quorum-etcd" + ending))}


def is_mitogen(connection: object) -> bool:
    """Mitogen's connections know no pipelining, yet always pass standard input, to a process of the become user."""
    return hasattr(connection, "get_chain")


def command_line() -> dict[str, object]:
    """How the user has started the run, so that messages suggest commands that can be pasted: `Invocation` in crates/base/etcd-errors."""
    inventories = list(context.CLIARGS.get("inventory") or ())
    # Without -i, Ansible puts the configured inventories there, which the next run finds by itself.
    if inventories == list(constants.DEFAULT_HOST_LIST or ()):
        inventories = []
    here = os.path.join(os.getcwd(), "") if inventories else ""  # Ansible has made the paths absolute.
    return {"installed": not os.path.exists("etcd-recover.yml"),
            "inventories": [path.removeprefix(here) for path in inventories],
            "scripts": os.path.join(os.path.dirname(PLUGINS), "scripts")}


def forced(loader: object) -> list[str]:
    """The words in -e etcd_force. Those in the inventory may be meant for single hosts."""
    return re.findall(r"\w+", str(load_extra_vars(loader).get("etcd_force", "")))


class Refusal(Exception):
    """The module cannot be run; the text is for the user, and the kind one of those that modules have."""

    def __init__(self, text, kind):
        super().__init__(text)
        self.kind = kind


class ActionModule(KeepaliveAction):
    """Runs module NAME as `quorum-etcd NAME -` on the target."""

    _supports_check_mode = True
    sources = None  # Their root, if the collection was installed from git.

    def run(self, tmp=None, task_vars=None):
        """Runs the task's module, and returns its result."""
        task_vars = task_vars or {}
        # resolved_action names this plugin instead of the module on ansible-core up to 2.18.
        self.module = self._task.action.rsplit(".", 1)[-1]
        self.host = self._task.delegate_to or task_vars.get("inventory_hostname", "the target")
        try:
            self._prepare(task_vars)
            return self._result(self._call())
        except Refusal as refusal:
            # Raising it further would make older cores print an empty traceback.
            return {"failed": True, "msg": str(refusal), "error": {"kind": refusal.kind}}

    def _prepare(self, task_vars):
        self.executables = shipped()
        if self._task.async_val:
            rare().refuse(self, "async")
        super().run(None, task_vars)
        args = dict(self._task.args)
        self._update_module_args(self._task.action, args, task_vars)
        # Whether hosts wait for each other is not among the variables.
        args["_ansible_strategy"] = self._templar.template(getattr(getattr(self._task, "play", None), "strategy", ""))
        # Ansible passes all defaults of the action group to each of its modules, which takes those that it has.
        groups = (defaults.get("group/quorum.etcd.etcd") for defaults in self._task.module_defaults or ())
        args["_ansible_group_defaults"] = [name for group in groups if group
                                           for name in (self._templar.template(group) if isinstance(group, str) else group)]
        # Elsewhere, messages name the module's options instead of the variables of the roles.
        args["_ansible_in_role"] = self._task._role is not None and "_etcd_variables" in task_vars
        args["_ansible_command_line"] = {**command_line(), "forced": forced(self._loader) if "etcd_force" in task_vars else []}
        if "_etcd_requests" in task_vars:
            args["_ansible_command_line"].update(_invocation.of_play(self._task, self._loader, task_vars))
        self.args = json.dumps(args, default=lambda value: rare().plain(value)).encode()
        own_vars = task_vars.get("ansible_delegated_vars", {}).get(self._task.delegate_to) or task_vars
        cache_dir = own_vars.get("quorum_etcd_cache_dir")
        self.cache_dir = cache_dir and self._templar.template(cache_dir) or ""
        if self.cache_dir and not self.cache_dir.startswith("/"):
            rare().refuse(self, "relative", self.cache_dir)
        if not self.executables:
            rare().use_sources(self, BIN_DIR)
        if getattr(self._connection._shell, "_IS_WINDOWS", False):
            rare().refuse(self, "windows")

    def _call(self):
        if self._is_here():
            with contextlib.suppress(OSError):  # Such as a file system without executables.
                return self._run_here()
        if not self._takes_stdin():
            return rare().run_from_files(self)
        done = self.script(self.args)
        if done["rc"] in (ANSWER_RC, 126) or "must have a tty" in done["stderr"]:
            return rare().run_nonetheless(self, done)
        return done

    def _is_here(self):
        """Whether the task's own keywords say that it is the controller's, as the user who runs Ansible.

        Then no variable that the inventory has for all hosts, such as ansible_become, makes another one of it.
        """
        return self._task.delegate_to == "localhost" and not self._task.become and "local" in (self._task.connection, self._connection_keyword())

    def _connection_keyword(self) -> str | None:
        """The keyword `connection`, as written or inherited. ansible-core 2.21 overwrites the task's with the plugin that it has chosen."""
        keyword = self._task.get_ds().get("connection") or self._task._get_parent_attribute("connection", omit=True)
        try:
            return self._templar.template(keyword) if isinstance(keyword, str) else None
        except AnsibleError:  # It is `omit`: any other error has already failed the task.
            return None

    def _run_here(self):
        machine = os.uname().machine
        arch = {"amd64": "x86_64", "arm64": "aarch64"}.get(machine, machine)
        environment: dict[str, object] = {}
        self._compute_environment_string(environment)
        # A play sets these for its hosts. Here, they would move the CA under ~, or name a directory that does not exist.
        passed = {name: str(value) for name, value in environment.items() if name not in ("HOME", "PATH", "TMPDIR")}
        done = subprocess.run([self.executable(arch), self.module, "-"], input=self.args, capture_output=True, check=False,
                              env=os.environ | passed)
        return {"rc": done.returncode, "stdout": done.stdout.decode(errors="replace"), "stderr": done.stderr.decode(errors="replace")}

    def _takes_stdin(self):
        """Whether standard input reaches the command as it is; the `pipelining` setting itself does not matter."""
        connection, become = self._connection, self._connection.become
        if is_mitogen(connection):
            return True
        # Up to ansible-core 2.18, become plugins do not say it themselves.
        if not connection.has_pipelining or (become and not getattr(become, "pipelining", become.name != "su")):
            return False
        options = ""  # A terminal that is asked for in ssh's own configuration is noticed on the target.
        for name in ("ssh_args", "ssh_common_args", "ssh_extra_args"):
            with contextlib.suppress(KeyError):
                options += f" {connection.get_option(name) or ''}".lower()
        # Most often there is nothing to look at closely, which saves compiling a regular expression.
        return not ("-t" in options or "requesttty" in options) or not rare().terminal_wanted(options)

    def script(self, stdin, end=RUN):
        """Runs COMMON and what follows it on the target."""
        return self.pipe(self._script_line(end), stdin)

    def script_from(self, path: str, end: str = RUN) -> object:
        """The same, with a file of the target on standard input."""
        return self._low_level_execute_command(f"{self._script_line(end)} <{shlex.quote(path)}")

    def _script_line(self, end: str) -> str:
        digests = [f"{arch}={self.digest(arch)}" for arch in self.executables]
        line = shlex.join(["/bin/sh", "-c", (COMMON + end).strip().replace("\n", " "), "quorum.etcd", self.module, self.cache_dir, *digests])
        return f"{self._compute_environment_string()} {line}".strip()

    def pipe(self, line, stdin):
        """Runs a command on the target, with that on its standard input."""
        # The local connection puts a terminal on standard input to ask for a password, except when pipelining.
        local = self._connection.transport == "local" and not is_mitogen(self._connection)
        before = self._connection.get_option("pipelining") if local else True
        try:
            if not before:
                self._connection.set_option("pipelining", True)
            return self._low_level_execute_command(line, in_data=stdin)
        finally:
            if not before:
                self._connection.set_option("pipelining", before)

    def executable(self, arch: str) -> str:
        """The file to start or to upload for one architecture. Empty if the collection has none."""
        path = self.executables.get(arch, "")
        return rare().unpack(self, path) if path.endswith(PACKED) else path

    def digest(self, arch):
        """The SHA-256 of the executable for one architecture."""
        have = os.stat(self.executables[arch])
        return digest_of(self.executables[arch], have.st_mtime_ns, have.st_size) or rare().refuse(self, "digest", self.executables[arch])

    def fail(self, reason, kind="io"):
        """Ends the task with a reason."""
        raise Refusal(f"cannot run {self.module} on {self.host}: {reason}", kind)

    def _result(self, done):
        try:
            result = json.loads(_filter_non_json_lines(done["stdout"], objects_only=True)[0])
        except ValueError:
            rare().refuse_output(self, done)
        # Nothing a target says may steer the controller: no internal keys, no templates.
        result = {key: value for key, value in result.items() if not key.startswith("_ansible_")}
        if done["rc"] and not result.get("failed"):
            result.update(failed=True, msg=f"{self.module} on {self.host} ended with exit code {done['rc']}: "
                                           f"{result.get('msg') or 'no message'}")
        if not hasattr(template, "trust_as_template"):  # Up to ansible-core 2.18, any text may be a template.
            from ansible.utils.unsafe_proxy import wrap_var
            result = wrap_var(result)
        return result
