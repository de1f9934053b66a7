# Copyright: the quorum.etcd contributors
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The controller's cache for the packed executables of a tarball, through the script etcd-status and real processes."""

from __future__ import annotations

import hashlib
import lzma
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

COLLECTION = Path(__file__).resolve().parents[4]
SCRIPT = next(path for path in (COLLECTION / "scripts/etcd-status", COLLECTION.parent / "bin/etcd-status") if path.exists())
# Prints its path and its inode. It is longer than one block of the copy.
EXECUTABLE = b'#!/bin/sh\necho "$0"; exec stat -c %i "$0"\n' + b"#" * (3 << 20)
NAMELESS = 4711
Mount = Callable[[Path, str], Path]


class Install:
    """A collection as the tarball has it, and its user's directories."""

    def __init__(self, place: Path) -> None:
        self.place = place
        self.root = place / "my collection"
        self.program = self.root / "plugins/plugin_utils/_source_build.py"
        self.packed = self.program.parent / "_bin" / os.uname().machine / "quorum-etcd.xz"
        self.cache = place / "home/.ansible/quorum.etcd-builds"
        self.temporary = place / "tmp"
        for directory in (self.packed.parent, self.root / "scripts", self.cache.parent, self.temporary):
            directory.mkdir(parents=True)
        self.temporary.chmod(0o1777)
        shutil.copy(COLLECTION / "plugins/plugin_utils/_source_build.py", self.program)
        shutil.copy(SCRIPT, self.root / "scripts")
        self.pack(EXECUTABLE)
        self.program_on_path("ansible-playbook", f"#!{sys.executable} -s\n")
        self.user: int | None = None
        self.environment = {"PATH": f"{place}:/usr/bin:/bin", "HOME": str(place / "home"), "TMPDIR": str(self.temporary)}

    def pack(self, content: bytes) -> None:
        self.packed.write_bytes(lzma.compress(content, preset=0))
        self.packed.with_suffix(".sha256").write_text(hashlib.sha256(content).hexdigest() + "\n")

    def program_on_path(self, name: str, text: str) -> None:
        (self.place / name).write_text(text)
        (self.place / name).chmod(0o755)

    def run(self, *command: str | Path) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            command or [self.root / "scripts/etcd-status"], env=self.environment, cwd=self.temporary, user=self.user,
            capture_output=True, text=True, check=False,
        )

    def unpack_after(self, code: str) -> subprocess.CompletedProcess[str]:
        """Unpacks in a Python that has run this code."""
        return self.run(sys.executable, "-c", f"import runpy; {code}; runpy.run_path('{self.program}', run_name='__main__')", self.root)

    def executable(self) -> Path:
        done = self.run()
        assert (done.returncode, done.stderr) == (0, "")
        return Path(done.stdout.splitlines()[0])

    def error(self) -> str:
        done = self.run()
        assert (done.returncode, done.stdout, done.stderr.count("\n")) == (2, "", 1), done.stderr
        return done.stderr


@pytest.fixture
def install() -> Iterator[Install]:
    # Other users cannot enter the directories of pytest.
    with tempfile.TemporaryDirectory() as place:
        os.chmod(place, 0o755)
        yield Install(Path(place))


def test_many_processes_unpack_once(install: Install) -> None:
    with ThreadPoolExecutor(12) as pool:
        runs = [pool.submit(install.run) for _index in range(12)]
    assert {run.result().stdout for run in runs} == {install.run().stdout}
    assert install.executable().is_relative_to(install.cache)


def test_each_release_has_its_own_entry(install: Install) -> None:
    first = install.executable()
    install.pack(EXECUTABLE + b"newer")
    assert install.executable().read_bytes().endswith(b"newer")
    assert first.read_bytes() == EXECUTABLE


@pytest.mark.parametrize("has_home", [True, False])
def test_a_user_without_a_name_who_can_write_neither_to_a_home_nor_to_the_collection(install: Install, has_home: bool) -> None:
    install.user = NAMELESS
    if not has_home:
        del install.environment["HOME"]
    assert "set QUORUM_ETCD_BUILD_CACHE" in install.error()

    install.environment["QUORUM_ETCD_BUILD_CACHE"] = str(install.temporary / "cache")
    assert install.executable().is_relative_to(install.temporary / "cache")


def test_a_kill_in_the_middle_leaves_no_executable_and_no_lock(install: Install) -> None:
    killed = install.unpack_after("import os; os.fsync = lambda file: (os.ftruncate(file, 100), os.kill(os.getpid(), 9))")
    assert killed.returncode == -9
    assert [path.name for path in install.cache.rglob("quorum-etcd*")] == ["quorum-etcd.partial"]
    assert install.executable().read_bytes() == EXECUTABLE
    assert not list(install.cache.rglob("*.partial"))


@pytest.mark.parametrize("damage", [
    'cp -p "$0" old; echo x | dd of="$0" seek=9 conv=notrunc; touch -r old "$0"',
    'chmod 644 "$0"', 'chmod 775 "$0"', 'chmod 757 "$0"', f'chown {NAMELESS} "$0"', 'ln -sf /bin/true "$0"',
])
def test_a_changed_executable_is_replaced(install: Install, damage: str) -> None:
    path = install.executable()
    assert install.executable() == path
    assert install.run("sh", "-ec", damage, path).returncode == 0
    assert install.executable() == path
    assert (path.lstat().st_mode, path.lstat().st_uid) == (0o100755, os.geteuid())
    assert path.read_bytes() == EXECUTABLE


@pytest.mark.parametrize(("options", "cause"), [
    ("noexec", "mounted noexec"), ("size=1m", "No space left"), ("ro", "Read-only"),
    (f"uid={NAMELESS}", "other users could replace"), ("mode=777", "other users could replace"),
])
def test_an_unusable_cache_is_named_with_the_cause(install: Install, mounted: Mount, options: str, cause: str) -> None:
    mounted(install.cache, f"mode=700,{options}")
    message = install.error()
    assert str(install.cache) in message and cause in message and "set QUORUM_ETCD_BUILD_CACHE" in message
    assert not list(install.cache.rglob("quorum-etcd*"))


def test_an_executable_in_a_foreign_cache_is_not_used(install: Install) -> None:
    install.executable()
    os.chown(install.cache, NAMELESS, -1)
    assert "other users could replace" in install.error()


@pytest.mark.parametrize("content", [b"no xz" * 9, lzma.compress(b"cut off")[:30], lzma.compress(b"another")], ids=["garbage", "short", "other"])
def test_a_damaged_collection_is_named(install: Install, content: bytes) -> None:
    install.packed.write_bytes(content)
    message = install.error()
    assert str(install.packed) in message and "install the collection again" in message
    assert not list(install.cache.rglob("quorum-etcd*"))


def test_a_python_without_lzma_is_named(install: Install) -> None:
    done = install.unpack_after("import sys; sys.modules['lzma'] = None")
    assert done.returncode == 1 and f"{sys.executable} on the controller lacks the standard module lzma" in done.stderr


def test_a_file_beside_the_packed_one_is_not_started(install: Install) -> None:
    shutil.copy("/bin/false", install.packed.with_suffix(""))
    assert install.executable().is_relative_to(install.cache)


def test_root_creates_nothing_in_another_users_home(install: Install) -> None:
    os.chown(install.environment["HOME"], NAMELESS, -1)
    assert "sudo -H" in install.error()
    assert not install.cache.exists()


def test_ansible_finds_the_collection_of_a_script_outside_its_search_path(install: Install) -> None:
    install.pack(f"#!/bin/sh\nexec {sys.executable} -m ansible.cli.doc --list_files quorum.etcd".encode())
    (install.root / "plugins/modules").mkdir()
    (install.root / "plugins/modules/vendored.py").touch()
    vendored = shutil.copytree(install.root, install.place / "collections/ansible_collections/quorum/etcd")

    install.environment["LC_ALL"] = "C.UTF-8"
    done = install.run(vendored / "scripts/etcd-status")
    assert f"{vendored}/plugins/modules/vendored.py" in done.stdout, done.stderr


def test_the_scripts_prefer_the_python_of_ansible(install: Install) -> None:
    install.program_on_path("python3", "#!/bin/sh\necho too old >&2; exit 1\n")
    install.executable()
    install.program_on_path("ansible-playbook", "#!/usr/bin/env bash\n")
    assert install.error() == "too old\n"
