# Copyright: the quorum.etcd contributors
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plugins in real plays. The callback gets the roles' own loop over steps that it has never heard of.

Starts of ansible-playbook have a budget, so the tests share two: `log` and `terminal`. Each playbook is a function above its test.
"""
from __future__ import annotations

import contextlib
import hashlib
import json
import lzma
import os
import pty
import re
import runpy
import select
import shutil
import signal
import subprocess
import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from unittest import mock

import pytest

COLLECTION = Path(__file__).resolve().parents[3]
ROLES = next(path / "roles" for path in (COLLECTION, COLLECTION.parent) if (path / "roles").is_dir())
HOSTS = ["db1", "db2", "db3"]
# The host `spare` takes no step, so it can let the run go on after all others have failed.
INVENTORY = "db1,db2,db3,db4,spare,"
TABLE = ["MEMBER  NOTE", "db1     'quoted': " + "wide " * 40 + "end"]
QUOTED = """ansible-playbook quorum.etcd.etcd_rm -t a,b -e '{"x": "it'\\''s; so"}'"""
REFUSALS = [
    {"code": "data_lost", "message": "db1 splits -e at spaces: run ./etcd-recover.yml -l db1 -i a.yml, or add -e etcd_force=bootstrap",
     "remedies": [{"text": "./etcd-recover.yml -l db1 -i a.yml"}, {"text": "-e etcd_force=bootstrap"}]},
    {"code": "voter_down", "message": f"db2 is down: '/a b'/etcd-rm fd00::1 -i {INVENTORY} removes it",
     "remedies": [{"text": f"'/a b'/etcd-rm fd00::1 -i {INVENTORY}"}]},
    {"code": "no_space", "message": f"see {QUOTED} --check", "remedies": [{"text": QUOTED}]},
]
REFUSED = {"failed": True, "refusals": REFUSALS, "msg": f"3 problems: {'; '.join(each['message'] for each in REFUSALS)}. Nothing was changed."}
# A binary module, like those of the collection. Its result is its option `result`.
MODULE = f"""#!/bin/sh
# WANT_JSON
exec {sys.executable} -ISc 'import json, sys; print(json.dumps(json.load(open(sys.argv[1]))["result"]))' "$1"
"""
# Stands in for the collection's executable.
EXECUTABLE = b"""#!/bin/sh
cat >/dev/null
[ -z "$PROBE" ] || { echo "$PROBE" >>"$PLACE/ran"; echo "$HOME $PATH $TMPDIR" >"$PLACE/places"; }
echo '{"entries": {"key": "value"}}'
"""
# A second callback. It marks the start of each playbook, gives -v to one of them, and keeps what the default callback prints for that.
WITNESS = """
import copy
from ansible.plugins.callback import default
from ansible.utils.display import Display

DOCUMENTATION = "{name: witness, extends_documentation_fragment: [default_callback, result_format_callback]}"

class CallbackModule(default.CallbackModule):
    CALLBACK_TYPE, CALLBACK_NAME = "aggregate", "witness"

    def v2_playbook_on_start(self, playbook):
        name = playbook._file_name.rpartition("/")[2].removesuffix(".yml")
        Display().display(f"@playbook {name}")
        Display().verbosity = int(name == "verbose")
        log = open(f"{name}.default", "w")
        self._display = copy.copy(Display())
        self._display._errors = copy.copy(Display()._errors)  # A display prints each error only once.
        self._display.display = lambda msg, *args, log_only=False, **keywords: log_only or print(msg.removesuffix("\\n"), file=log, flush=True)
"""
Play = dict[str, object]


def returning(name, result, **keywords):
    return {"name": name, "quorum.etcd.answer": {"result": result}, **keywords}


def step(name, *hosts, **fields):
    return {"name": name, "hosts": hosts or HOSTS, **fields}


def role_play(place: Path, name: str, steps: list, files: dict, hosts: list[str] | None = None, **keywords: object) -> Play:
    """A play with a role of the collection that has these steps and files."""
    tasks = place / "ansible_collections/quorum/etcd/roles" / name / "tasks"
    tasks.mkdir(parents=True)
    (tasks / "main.yml").write_text("- import_tasks: ../../etcd_common/tasks/steps.yml\n")
    (tasks / "go_on.yml").write_text("- meta: clear_host_errors\n")
    for file, block in files.items():
        # Ansible knows the origin of a task only in YAML that is no JSON.
        (tasks / f"{file}.yml").write_text("- " + json.dumps({"block": block, "when": "inventory_hostname in _etcd_step.hosts"}))
    return {"name": "A play", "hosts": [*(hosts or HOSTS), "spare"], "connection": "local", "vars": {"_etcd_steps": steps}, "roles": [f"quorum.etcd.{name}"],
            "post_tasks": [{"import_role": {"name": f"quorum.etcd.{name}", "tasks_from": "go_on"}}], **keywords}


@contextlib.contextmanager
def playing(place: Path, plays: list[Callable[[Path], Play]], stream: int = subprocess.PIPE) -> Iterator[subprocess.Popen]:
    """Starts one run with a playbook for each play. A summary covers all playbooks so far, so only the first can test it."""
    collection = place / "ansible_collections/quorum/etcd"
    for part in ("plugins", "meta"):
        shutil.copytree(COLLECTION / part, collection / part, ignore=shutil.ignore_patterns("_bin"))
    shutil.copytree(ROLES / "etcd_common/tasks", collection / "roles/etcd_common/tasks")
    (collection / "plugins/modules/answer").write_text(MODULE)
    executables = collection / "plugins/plugin_utils/_bin" / os.uname().machine
    executables.mkdir(parents=True)
    (executables / "quorum-etcd.xz").write_bytes(lzma.compress(EXECUTABLE))
    (executables / "quorum-etcd.sha256").write_text(hashlib.sha256(EXECUTABLE).hexdigest())

    (place / "callback_plugins").mkdir()
    (place / "callback_plugins/witness.py").write_text(WITNESS)
    (place / "ansible.cfg").write_text("[defaults]\ninternal_poll_interval = 0.01")
    for play in plays:
        (place / f"{play.__name__}.yml").write_text("- " + json.dumps({"gather_facts": False, **play(place)}))

    environment = {"PATH": f"{place}:{os.environ['PATH']}", "HOME": str(place), "PLACE": str(place), "LANG": "C.UTF-8", "TERM": "xterm",
                   "ANSIBLE_COLLECTIONS_PATH": str(place), "ANSIBLE_STDOUT_CALLBACK": "quorum.etcd.brief", "QUORUM_ETCD_PROGRESS_INTERVAL": "0.1"}
    # CI counts the starts of ansible-playbook.
    environment["PYTHONPATH"] = os.environ.get("QUORUM_ETCD_COUNTS", "")
    command = ["timeout", "--verbose", "--foreground", "600",
               sys.executable, "-m", "ansible", "playbook", "-i", INVENTORY, "--diff", *(f"{play.__name__}.yml" for play in plays)]
    if stream != subprocess.PIPE:
        command = ["setsid", "--ctty", *command]
    with subprocess.Popen(command, cwd=place, env=environment, stdin=stream, stdout=stream, stderr=subprocess.STDOUT, text=True) as process:
        yield process


def timeless(output):
    return re.sub(r" +(\d+\.\d|\d+m\d\d)s(  (\S+) +)?", lambda found: f" TIME {found[3]} " if found[3] else " TIME", output)


def by_playbook(output: str) -> dict[str, str]:
    before, *parts = re.split(r"@playbook (\w+)\r?\n", timeless(output))
    assert not before
    return dict(zip(parts[::2], parts[1::2], strict=True))


def read_until(descriptor, wanted):
    output = b""
    while wanted.encode() not in output:
        part = os.read(descriptor, 4096)
        assert part, output.decode()
        output += part
    return output.decode()


def waiting_for(path):
    return f"timeout 300 sh -c 'until [ -e {path} ]; do sleep 0.05; done'"


@pytest.fixture(scope="module", name="place")
def place_of_the_log(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return tmp_path_factory.mktemp("log")


@pytest.fixture(scope="module")
def log(place: Path) -> dict[str, str]:
    """What each playbook has printed into a pipe."""
    with playing(place, [reports, packed, controller, failures, blame, verbose, transfers]) as process:
        output = read_until(process.stdout.fileno(), "9.00 MB of 9.00 MB: Send")
        (place / "sync.go").touch()
        output += read_until(process.stdout.fileno(), "8.00 MB of 9.00 MB: Fetch")
        (place / "dd.go").touch()
        output += read_until(process.stdout.fileno(), "2 of 3 hosts done: Wait")
        process.send_signal(signal.SIGINT)
        output += read_until(process.stdout.fileno(), "INTERRUPTED\n  A lock stays.")
        (place / "wait.go").touch()
    return by_playbook(output)


@pytest.fixture(scope="module")
def terminal(tmp_path_factory: pytest.TempPathFactory) -> dict[str, str]:
    """What each playbook has printed on a terminal."""
    place = tmp_path_factory.mktemp("terminal")
    ours, theirs = pty.openpty()
    with playing(place, [refusal, prompt], stream=theirs):
        os.close(theirs)
        output = read_until(ours, "2 of 3 hosts done: Wait")
        (place / "go").touch()
        output += read_until(ours, "Go on:")
        # Ansible discards what is typed before it listens.
        while "answered y" not in output:
            if select.select([ours], [], [], 0.2)[0]:
                output += os.read(ours, 4096).decode()
            else:
                os.write(ours, b"y\r")
    os.close(ours)
    return by_playbook(output)


def reports(place: Path) -> Play:
    files = {
        "look": [returning("Look at {{ 1 + 1 }} disks", {"warnings": ["a disk is slow"]}, changed_when="inventory_hostname == 'db1'")],
        "paint_host": [{"raw": "true"}, {"raw": "true"}],
        "idle": [{"raw": "true", "when": False}],
        "write": [returning("Write", {"changed": True, "diff": {"before": "a\n", "after": "b\n"}}, loop=["db3"], delegate_to="{{ item }}")],
    }
    waves = [step("paint_host", "db1", "db3", wave=0), step("paint_host", "db2", wave=1)]
    steps = [step("look"), step("show", lines=TABLE), *waves, step("idle"), step("write", "db1"), step("summarize", lines={"serves": True})]
    return role_play(place, "reports", steps, files)


def test_each_step_is_a_line_and_reports_stay_as_they_are(log: dict[str, str]) -> None:
    assert [line for line in log["reports"].splitlines() if not line.startswith("running ")] == [
        "A play",
        "[WARNING]: a disk is slow",
        "changed TIME db1 Look at 2 disks (ok: db[2:3])",
        *TABLE,
        "changed TIME db1,db3 Paint host (2 of 3 members)",
        "changed TIME db2 Paint host (3 of 3 members)",
        "changed TIME db3 Write",
        "db3:", "--- before", "+++ after", "@@ -1 +1 @@", "-a", "+b",
        "{", '  "serves": true', "}",
        "Finished in TIME; changed: db[1:3]",
    ]


def refusal(place: Path) -> Play:
    rescue = [{"fail": {"msg": "it has not joined: {{ ansible_failed_result.msg }}"}}]
    files = {"predict": [returning("Predict", REFUSED, ignore_errors=True)], "join": [{"block": [returning("Join", REFUSED)], "rescue": rescue}]}
    return role_play(place, "refusal", [step("predict", "db1"), step("join")], files)


def test_a_refusal_appears_once_with_each_command_on_its_own_line(terminal: dict[str, str]) -> None:
    erased_progress_or_color = r"\rrunning [^\n]*\r\033\[K|\033\[[\d;]+m"
    assert re.sub(erased_progress_or_color, "", terminal["refusal"]).splitlines() == [
        "A play",
        "ignored TIME db1 Predict",
        "failed TIME db[1:3] Join",
        "REFUSED db[1:3] (data_lost, voter_down, no_space)",
        "  3 problems:",
        "  db1 splits -e at spaces: run",
        "      ./etcd-recover.yml -l db1 -i a.yml",
        "  or add",
        "      -e etcd_force=bootstrap",
        "  db2 is down: this command removes it:",
        f"      '/a b'/etcd-rm fd00::1 -i {INVENTORY}",
        "  see",
        """      ansible-playbook quorum.etcd.etcd_rm -t a,b -e '{"x": "it'\\''s; so"}' --check""",
        "  Nothing was changed.",
        "FAILED db[1:3]",
        "  it has not joined: see above",
        "Stopped after TIME; failed: db[1:3]",
    ]


def failures(place: Path) -> Play:
    (place / "mine.yml").write_text("- {name: Patch, debug: {msg: patched}, failed_when: inventory_hostname == 'db4'}")
    secret = {"changed": True, "msg": "Secret", "diff": {"before": "", "after": "Secret"}}
    files = {
        "patch": [{"raw": "true"}, {"include_tasks": str(place / "mine.yml")}, {"raw": "true"}],
        "hide": [returning("Hide", secret, no_log=True), {"debug": {"msg": "Secret"}, "no_log": True},
                 returning("Hide", {**secret, "failed": True}, no_log=True, ignore_errors=True, loop=["Secret"])],
        "try": [{"raw": "echo {{ item }} broke >&2; false", "loop": ["it"], "ignore_errors": True}],
        "call": [{"raw": "true", "vars": {"ansible_connection": "ssh", "ansible_ssh_args": "-o ProxyCommand=false"}}],
        "err": [{"name": "Show a typo", "debug": {"msg": "{{ typo }}"}}],
    }
    steps = [step("patch", "db1", "db4"), step("hide", "db1"), step("try", "db1"), step("call", "db2"), step("err", "db3")]
    return role_play(place, "failures", steps, files, [*HOSTS, "db4"], tasks=[returning("My own", {"changed": True})])


def test_failures_and_the_users_tasks_are_visible_and_secrets_are_not(log: dict[str, str]) -> None:
    output = log["failures"]
    expected = ["TASK [quorum.etcd.failures : Patch]", '"msg": "patched"', "failed TIME db4 Patch (changed: db1)\n", "IGNORED db1: Hide\n", "it broke",
                "UNREACHABLE db2\n", "failed TIME db3 Show a typo", "'typo' is undefined", "TASK [My own]", "changed: [db1]", "PLAY RECAP"]
    assert [text for text in expected if text not in output] == [], output
    assert not re.search("Secret|WARNING", output), output


def blame(place: Path) -> Play:
    (place / "failing.yml").write_text("- fail:")
    tasks = [returning("Prepare", {}), {"include_tasks": str(place / "failing.yml")}]
    return role_play(place, "blame", [step("patch", "db1")], {"patch": [{"block": tasks, "vars": {"_etcd_title": "Patch the host"}}]}, ["db1"])


def test_a_failed_task_of_the_user_is_not_blamed_on_the_task_before_it(log: dict[str, str]) -> None:
    assert "failed TIME db1 Patch the host" in log["blame"].splitlines()


def verbose(place: Path) -> Play:
    return role_play(place, "verbose", [step("show", lines=TABLE), step("join")], {"join": [returning("Join", REFUSED)]}, ["db1"])


def test_verbose_output_is_that_of_the_default_callback(log: dict[str, str], place: Path) -> None:
    assert "TASK [quorum.etcd.verbose : Join]" in log["verbose"]
    assert log["verbose"] == (place / "verbose.default").read_text()


def transfers(place: Path) -> Play:
    source, copy = place / "big", str(place / ".quorum-restore-big")
    source.write_bytes(bytes(9 << 20))
    # These hold each transfer until its progress has been read.
    for program, condition in (("sync", "true"), ("dd", '[ "$3" != skip=0 ]')):
        (place / program).write_text(f'#!/bin/sh\n{condition} && {waiting_for(place / f"{program}.go")}\nexec {shutil.which(program)} "$@"\n')
        (place / program).chmod(0o755)
    fetched = {"src": copy, "dest": str(place / "back"), "size": 9 << 20, "sha256": hashlib.sha256(source.read_bytes()).hexdigest()}
    files = {
        "send": [{"name": "Send", "quorum.etcd.etcd_send": {"src": str(source), "dest": copy}}],
        "fetch": [{"name": "Fetch", "quorum.etcd.etcd_fetch": fetched}],
        "wait": [{"name": "Wait", "raw": "[ {{ inventory_hostname }} = db3 ] && " + waiting_for(place / "wait.go"),
                  "vars": {"_etcd_if_interrupted": "A lock stays."}}],
    }
    return role_play(place, "transfers", [step("send", "db1"), step("fetch", "db1"), step("wait")], files)


def test_a_log_gets_the_bytes_of_transfers_and_what_an_interrupted_step_has_found(log: dict[str, str]) -> None:
    output = log["transfers"]
    assert "changed TIME db1 Fetch (9.00 MB)\n" in output
    assert "FAILED db[1:2]" in output
    assert not re.search(r"running TIME \S*db\[?[2-3]\S* .*(Send|Fetch)|running TIME db\[1:\d] .*(Send|Fetch)", output)
    assert not re.search("[\r\033]", output)


def test_an_interval_of_zero_keeps_progress_out_of_a_log() -> None:
    display = mock.MagicMock()
    runpy.run_path(str(COLLECTION / "plugins/plugin_utils/_brief_screen.py"))["Screen"](display, 0).progress("running")
    display.display.assert_not_called()


def prompt(place: Path) -> Play:
    files = {
        "wait": [{"raw": "true"}, {"name": "Wait", "raw": "[ {{ inventory_hostname }} != db3 ] || " + waiting_for(place / "go")}],
        "ask": [{"pause": {"prompt": "Go on"}, "register": "asked"}, {"debug": {"msg": "answered {{ asked.user_input }}"}, "run_once": True}],
    }
    return role_play(place, "prompt", [step("wait"), step("ask")], files)


def test_a_terminal_gets_progress_in_place_and_can_answer_a_prompt(terminal: dict[str, str]) -> None:
    before, after = terminal["prompt"].split("Go on:")
    assert re.search(r"\rrunning [^\n]*\r\033\[K\033\[0;33mchanged TIME db\[1:3\] Wait", before), before
    assert "running" not in after.partition("y")[0]


def packed(place: Path) -> Play:
    tasks = [{"quorum.etcd.etcd_data": {}}, {"debug": {"msg": "found {{ lookup('quorum.etcd.etcd_kv', 'key') }}"}}]
    return {"hosts": HOSTS, "connection": "local", "tasks": tasks}


def test_modules_and_lookups_share_the_unpacked_executable(log: dict[str, str], place: Path) -> None:
    assert log["packed"].count("found value") == len(HOSTS)
    assert len(list(place.rglob("quorum-etcd"))) == 1


def controller(place: Path) -> Play:
    """Each ansible-core has its own way with a task's keywords. Here every connection fails."""
    def task(probe: str, **keywords: object) -> dict[str, object]:
        return {"quorum.etcd.etcd_data": {}, "delegate_to": "localhost", "environment": {"PROBE": probe}, **keywords}

    tasks = [task("{{ item }}", connection="local", loop=[1, 2]), task("templated", connection="{{ 'local' }}"),
             {"block": [task("inherited")], "connection": "local"},
             task("omitted", connection="{{ omit }}", ignore_unreachable=True), task("unsaid", ignore_unreachable=True)]
    (place / "no-ssh").write_text("#!/bin/sh\nexit 255\n")
    (place / "no-ssh").chmod(0o755)
    return {"hosts": "db1", "environment": dict.fromkeys(("HOME", "PATH", "TMPDIR"), "/of/the/hosts"), "tasks": tasks,
            "vars": {"ansible_connection": "ssh", "ansible_ssh_executable": str(place / "no-ssh")}}


def test_the_controllers_own_tasks_need_no_connection(log: dict[str, str], place: Path) -> None:
    assert "FAILED" not in log["controller"]
    assert (place / "ran").read_text().split() == ["1", "2", "templated", "inherited"]
    assert (place / "places").read_text() == f"{place} {place}:{os.environ['PATH']} \n"
