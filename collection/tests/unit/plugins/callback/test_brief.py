# Copyright: the quorum.etcd contributors
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real runs of ansible-playbook, with the roles' own loop over steps that the callback has never heard of."""
from __future__ import annotations

import contextlib
import hashlib
import json
import os
import pty
import re
import select
import shutil
import signal
import subprocess
import sys
from pathlib import Path

COLLECTION = Path(__file__).resolve().parents[4]
ROLES = next(path / "roles" for path in (COLLECTION, COLLECTION.parent) if (path / "roles").is_dir())
HOSTS = ["db1", "db2", "db3"]
TABLE = ["MEMBER  NOTE", "db1     'quoted': " + "wide " * 40 + "end"]
AGAIN = {"playbook": None, "limit": None, "tags": [], "variables": {}, "force": []}
REFUSALS = [
    {"code": "data_lost", "message": "db1 is empty: run ./etcd-recover.yml -l db1 -i a.yml, or add -e etcd_force=bootstrap",
     "remedies": [{**AGAIN, "playbook": "etcd_recover", "limit": "db1"}, {**AGAIN, "force": ["bootstrap"]}]},
    {"code": "voter_down", "message": "db2 is down: '/a b'/etcd-rm fd00::1 -i db1,db2,db3, removes it", "remedies": [{**AGAIN, "member": "fd00::1"}]},
    {"code": "no_space", "message": """see ansible-playbook quorum.etcd.etcd_rm -t a,b -e '{"x": "it'\\''s; so"}' --check""",
     "remedies": [{**AGAIN, "playbook": "etcd_rm", "tags": ["a", "b"], "variables": {"x": "it's; so"}}]},
]
REFUSED = {"failed": True, "refusals": REFUSALS, "msg": f"3 problems: {'; '.join(each['message'] for each in REFUSALS)}. Nothing was changed."}
# A binary module, like those of the collection. Its result is its option `result`.
MODULE = f"""#!/bin/sh
# WANT_JSON
exec {sys.executable} -ISc 'import json, sys; print(json.dumps(json.load(open(sys.argv[1]))["result"]))' "$1"
"""


def returning(name, result, **keywords):
    return {"name": name, "quorum.etcd.answer": {"result": result}, **keywords}


def step(name, *hosts, **fields):
    return {"name": name, "hosts": hosts or HOSTS, **fields}


@contextlib.contextmanager
def playing(place, steps, files, *options, after=(), stream=subprocess.PIPE, **environment):
    """Starts a play with a role of the collection that has these steps and files, and the user's tasks `after` it."""
    collection = place / "ansible_collections/quorum/etcd"
    shutil.copytree(COLLECTION / "plugins", collection / "plugins", ignore=shutil.ignore_patterns("_bin"))
    shutil.copytree(ROLES / "etcd_common/tasks", collection / "roles/etcd_common/tasks")
    (collection / "plugins/modules/answer").write_text(MODULE)
    tasks = collection / "roles/new/tasks"
    tasks.mkdir(parents=True)
    (tasks / "main.yml").write_text("- import_tasks: ../../etcd_common/tasks/steps.yml")
    for name, block in files.items():
        # Ansible knows the origin of a task only in YAML that is no JSON.
        (tasks / f"{name}.yml").write_text("- " + json.dumps({"block": block, "when": "inventory_hostname in _etcd_step.hosts"}))
    play = {"name": "A play", "hosts": "all", "gather_facts": False, "vars": {"_etcd_steps": steps}, "roles": ["quorum.etcd.new"], "tasks": after}
    (place / "play.yml").write_text("- " + json.dumps(play))
    (place / "ansible.cfg").write_text("[defaults]\ninternal_poll_interval = 0.01")
    environment = {"PATH": os.environ["PATH"], "HOME": str(place), "LANG": "C.UTF-8", "TERM": "xterm", "ANSIBLE_COLLECTIONS_PATH": str(place),
                   "ANSIBLE_STDOUT_CALLBACK": "quorum.etcd.brief", "QUORUM_ETCD_PROGRESS_INTERVAL": "0", **environment}
    command = ["timeout", "--verbose", "--foreground", "300",
               sys.executable, "-m", "ansible", "playbook", "-i", "db1,db2,db3,", "-c", "local", "play.yml", *options]
    if stream != subprocess.PIPE:
        command = ["setsid", "--ctty", *command]
    with subprocess.Popen(command, cwd=place, env=environment, stdin=stream, stdout=stream, stderr=subprocess.STDOUT, text=True) as process:
        yield process


def timeless(output):
    return re.sub(r" +(\d+\.\d|\d+m\d\d)s(  (\S+) +)?", lambda found: f" TIME {found[3]} " if found[3] else " TIME", output)


def run(*arguments, **keywords):
    with playing(*arguments, **keywords) as process:
        return timeless(process.stdout.read())


def read_until(descriptor, wanted):
    output = b""
    while wanted.encode() not in output:
        part = os.read(descriptor, 4096)
        assert part, output
        output += part
    return output.decode()


def waiting_for(path):
    return f"timeout 300 sh -c 'until [ -e {path} ]; do sleep 0.05; done'"


def test_each_step_is_a_line_and_reports_stay_as_they_are(tmp_path):
    files = {
        "look": [returning("Look at {{ 1 + 1 }} disks", {"warnings": ["a disk is slow"]}, changed_when="inventory_hostname == 'db1'")],
        "paint_host": [{"raw": "true"}, {"raw": "true"}],
        "idle": [{"raw": "true", "when": False}],
        "write": [returning("Write", {"changed": True, "diff": {"before": "a\n", "after": "b\n"}}, loop=["db3"], delegate_to="{{ item }}")],
    }
    waves = [step("paint_host", "db1", "db3", wave=0), step("paint_host", "db2", wave=1)]
    steps = [step("look"), step("show", lines=TABLE), *waves, step("idle"), step("write", "db1"), step("summarize", lines={"serves": True})]
    assert run(tmp_path, steps, files, "--diff").splitlines() == [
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


def test_a_refusal_appears_once_with_each_command_on_its_own_line(tmp_path):
    rescue = [{"fail": {"msg": "it has not joined: {{ ansible_failed_result.msg }}"}}]
    files = {"predict": [returning("Predict", REFUSED, ignore_errors=True)], "join": [{"block": [returning("Join", REFUSED)], "rescue": rescue}]}
    assert run(tmp_path, [step("predict", "db1"), step("join")], files).splitlines() == [
        "A play",
        "ignored TIME db1 Predict",
        "failed TIME db[1:3] Join",
        "REFUSED db[1:3] (data_lost, voter_down, no_space)",
        "  3 problems:",
        "  db1 is empty: run",
        "      ./etcd-recover.yml -l db1 -i a.yml",
        "  or add",
        "      -e etcd_force=bootstrap",
        "  db2 is down: this command removes it:",
        "      '/a b'/etcd-rm fd00::1 -i db1,db2,db3,",
        "  see",
        """      ansible-playbook quorum.etcd.etcd_rm -t a,b -e '{"x": "it'\\''s; so"}' --check""",
        "  Nothing was changed.",
        "FAILED db[1:3]",
        "  it has not joined: see above",
        "Stopped after TIME; failed: db[1:3]",
    ]


def test_failures_and_the_users_tasks_are_visible_and_secrets_are_not(tmp_path):
    (tmp_path / "mine.yml").write_text("- {name: Patch, debug: {msg: patched}, failed_when: inventory_hostname == 'db4'}")
    secret = {"changed": True, "msg": "Secret", "diff": {"before": "", "after": "Secret"}}
    files = {
        "patch": [{"raw": "true"}, {"include_tasks": str(tmp_path / "mine.yml")}, {"raw": "true"}],
        "hide": [returning("Hide", secret, no_log=True), {"debug": {"msg": "Secret"}, "no_log": True},
                 returning("Hide", {**secret, "failed": True}, no_log=True, ignore_errors=True, loop=["Secret"])],
        "try": [{"raw": "echo {{ item }} broke >&2; false", "loop": ["it"], "ignore_errors": True}],
        "call": [{"raw": "true", "vars": {"ansible_connection": "ssh", "ansible_ssh_args": "-o ProxyCommand=false"}}],
        "err": [{"name": "Show a typo", "debug": {"msg": "{{ typo }}"}}],
    }
    steps = [step("patch", "db1", "db4"), step("hide", "db1"), step("try", "db1"), step("call", "db2"), step("err", "db3")]
    output = run(tmp_path, steps, files, "--diff", "-i", "db4,", after=[returning("My own", {"changed": True})])
    expected = ["TASK [quorum.etcd.new : Patch]", '"msg": "patched"', "failed TIME db4 Patch (changed: db1)\n", "IGNORED db1: Hide\n", "it broke",
                "UNREACHABLE db2\n", "failed TIME db3 Show a typo", "'typo' is undefined", "TASK [My own]", "changed: [db1]", "PLAY RECAP"]
    assert [text for text in expected if text not in output] == [], output
    assert not re.search("Secret|WARNING", output), output


def test_a_failed_task_of_the_user_is_not_blamed_on_the_task_before_it(tmp_path):
    (tmp_path / "mine.yml").write_text("- fail:")
    tasks = [returning("Prepare", {}), {"include_tasks": str(tmp_path / "mine.yml")}]
    files = {"patch": [{"block": tasks, "vars": {"_etcd_title": "Patch the host"}}]}
    assert "failed TIME db1 Patch the host" in run(tmp_path, [step("patch", "db1")], files).splitlines()


def test_verbose_output_is_that_of_the_default_callback(tmp_path):
    def verbose(callback):
        steps, files = [step("show", lines=TABLE), step("join")], {"join": [returning("Join", REFUSED)]}
        return run(tmp_path / callback, steps, files, "-v", "-l", "db1", ANSIBLE_STDOUT_CALLBACK=callback).replace(str(tmp_path / callback), "")

    output = verbose("quorum.etcd.brief")
    assert "TASK [quorum.etcd.new : Join]" in output
    assert output == verbose("default")


def test_a_log_gets_the_bytes_of_transfers_and_what_an_interrupted_step_has_found(tmp_path):
    source, copy = tmp_path / "big", str(tmp_path / ".quorum-restore-big")
    source.write_bytes(bytes(9 << 20))
    # These hold each transfer until its progress has been read.
    for program, condition in (("sync", "true"), ("dd", '[ "$3" != skip=0 ]')):
        (tmp_path / program).write_text(f'#!/bin/sh\n{condition} && {waiting_for(tmp_path / f"{program}.go")}\nexec {shutil.which(program)} "$@"\n')
        (tmp_path / program).chmod(0o755)
    fetched = {"src": copy, "dest": str(tmp_path / "back"), "size": 9 << 20, "sha256": hashlib.sha256(source.read_bytes()).hexdigest()}
    files = {
        "send": [{"name": "Send", "quorum.etcd.etcd_send": {"src": str(source), "dest": copy}}],
        "fetch": [{"name": "Fetch", "quorum.etcd.etcd_fetch": fetched}],
        "wait": [{"name": "Wait", "raw": "[ {{ inventory_hostname }} = db3 ] && " + waiting_for(tmp_path / "wait.go"),
                  "vars": {"_etcd_if_interrupted": "A lock stays."}}],
    }
    steps = [step("send", "db1"), step("fetch", "db1"), step("wait")]
    with playing(tmp_path, steps, files, QUORUM_ETCD_PROGRESS_INTERVAL="0.1", PATH=f"{tmp_path}:{os.environ['PATH']}") as process:
        output = read_until(process.stdout.fileno(), "9.00 MB of 9.00 MB: Send")
        (tmp_path / "sync.go").touch()
        output += read_until(process.stdout.fileno(), "8.00 MB of 9.00 MB: Fetch")
        (tmp_path / "dd.go").touch()
        output += read_until(process.stdout.fileno(), "2 of 3 hosts done: Wait")
        process.send_signal(signal.SIGINT)
        output += read_until(process.stdout.fileno(), "INTERRUPTED\n  A lock stays.")
        (tmp_path / "wait.go").touch()
    assert "changed TIME db1 Fetch (9.00 MB)\n" in timeless(output)
    assert "FAILED db[1:2]" in output
    assert not re.search(r"running TIME \S*db\[?[2-3]\S* .*(Send|Fetch)|running TIME db\[1:\d] .*(Send|Fetch)", timeless(output))
    assert not re.search("[\r\033]", output)


def test_a_terminal_gets_progress_in_place_and_can_answer_a_prompt(tmp_path):
    files = {
        "wait": [{"raw": "true"}, {"name": "Wait", "raw": "[ {{ inventory_hostname }} != db3 ] || " + waiting_for(tmp_path / "go")}],
        "ask": [{"pause": {"prompt": "Go on"}, "register": "asked"}, {"debug": {"msg": "answered {{ asked.user_input }}"}, "run_once": True}],
    }
    ours, theirs = pty.openpty()
    with playing(tmp_path, [step("wait"), step("ask")], files, stream=theirs):
        os.close(theirs)
        output = read_until(ours, "2 of 3 hosts done: Wait")
        (tmp_path / "go").touch()
        output += read_until(ours, "Go on:")
        # Ansible discards what is typed before it listens.
        while "answered y" not in output:
            if select.select([ours], [], [], 0.2)[0]:
                output += os.read(ours, 4096).decode()
            else:
                os.write(ours, b"y\r")
    os.close(ours)
    before, after = output.split("Go on:")
    assert re.search(r"\rrunning [^\n]*\r\033\[K\033\[0;33mchanged TIME db\[1:3\] Wait", timeless(before)), before
    assert "running" not in after.partition("y")[0]
