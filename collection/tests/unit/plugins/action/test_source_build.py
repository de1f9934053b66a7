# Copyright: the quorum.etcd contributors
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The build of an install from git, with real processes and cargo. Its sources are tiny; molecule/from_git builds the real ones."""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import pytest

COLLECTION = Path(__file__).resolve().parents[4]
MACHINE = os.uname().machine
OTHER = "aarch64" if MACHINE == "x86_64" else "x86_64"
SOURCES = {
    "Cargo.toml": '[workspace]\nmembers = ["xtask/stage"]\n[workspace.package]\nrust-version = "1.89"\n',
    "Cargo.lock": 'version = 4\n[[package]]\nname = "xtask-stage"\nversion = "1.0.0"\n',
    "xtask/stage/Cargo.toml": '[package]\nname = "xtask-stage"\nversion = "1.0.0"\n',
    "xtask/stage/src/main.rs": """fn main() {
        let status = std::process::Command::new("sh").args(["-ec", include_str!("recipe")]).args(std::env::args().skip(1)).status();
        std::process::exit(status.unwrap().code().unwrap());
    }""",
    "xtask/stage/src/recipe": r"""
        echo "$1" >>"$BUILDS"
        printf '#!/bin/sh\ncat >/dev/null; echo %s\n' "'{\"msg\": \"first for $1\"}'" >"$CARGO_TARGET_DIR/out"
        eval "${TROUBLE-}"
        echo "$CARGO_TARGET_DIR/out"
    """,
}


class Install:
    """A collection with the layout of the repository, and a cache."""

    def __init__(self, directory: Path, name: str = "my collections") -> None:
        self.root = directory / name / "ansible_collections/quorum/etcd"
        self.cache = directory / "my cache"
        self.record = directory / "builds"
        self.record.touch()
        for part in ("plugins", "meta"):
            shutil.copytree(COLLECTION / part, self.root / "collection" / part, ignore=shutil.ignore_patterns("_bin", "__pycache__"))
            (self.root / part).symlink_to(f"collection/{part}")
        for path, text in SOURCES.items():
            (self.root / path).parent.mkdir(parents=True, exist_ok=True)
            (self.root / path).write_text(text)
        self.environment = {
            **{name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "CARGO_BUILD_", "QUORUM_"))},
            "QUORUM_ETCD_BUILD_CACHE": str(self.cache),
            "ANSIBLE_COLLECTIONS_PATH": str(directory / name),
            "BUILDS": str(self.record),
        }

    def python(self, *arguments: str, **environment: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            [sys.executable, *arguments], env=self.environment | environment, cwd=self.record.parent,
            stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False, start_new_session=True,
        )

    def build(self, **environment: str) -> subprocess.CompletedProcess[str]:
        """Asks for the executable, as the scripts do."""
        return self.python(str(self.root / "plugins/plugin_utils/_source_build.py"), str(self.root), **environment)

    def executable(self, **environment: str) -> Path:
        done = self.build(**environment)
        assert done.returncode == 0, done.stderr
        return Path(done.stdout.strip())

    def task(self, **environment: str) -> subprocess.CompletedProcess[str]:
        """Runs a module in five forks of Ansible."""
        cache = f"quorum_etcd_cache_dir={self.record.parent}"
        return self.python("-m", "ansible", "adhoc", "all", "-i", "a,b,c,d,e", "-c", "local", "-e", cache, "-m", "quorum.etcd.etcd_data", **environment)

    def edit(self, path: str, old: str, new: str) -> None:
        (self.root / path).write_text(SOURCES[path].replace(old, new))

    def builds(self) -> list[str]:
        return self.record.read_text().split()


@pytest.fixture
def install(tmp_path: Path) -> Install:
    return Install(tmp_path)


def test_forks_share_one_attempt_and_the_next_run_tries_again(install: Install) -> None:
    failed = install.task(TROUBLE="echo the disk is full >&2; exit 1")
    assert failed.stdout.count("FAILED") == 5 and failed.stdout.count("the disk is full") >= 5 and "build.log" in failed.stdout
    assert install.builds() == [MACHINE]
    done = install.task()
    assert done.stdout.count(f"first for {MACHINE}") == 5
    assert done.stderr.count("building the executable") == 1
    assert install.builds() == [MACHINE] * 2


def test_hosts_of_the_other_architecture_get_their_own_build(install: Install, tmp_path: Path) -> None:
    # Otherwise, a local connection starts the controller's executable instead of uploading the host's.
    install.executable().chmod(0o644)
    (tmp_path / "uname").write_text(f"#!/bin/sh\necho {OTHER}\n")
    (tmp_path / "uname").chmod(0o755)
    done = install.task(PATH=f"{tmp_path}:{os.environ['PATH']}")
    assert done.returncode == 0, done.stdout
    assert install.builds() == [MACHINE, OTHER]
    assert done.stdout.count(f"first for {OTHER}") == 5


def test_only_other_sources_or_another_profile_are_built_again(install: Install, tmp_path: Path) -> None:
    files = set(install.root.rglob("*"))
    first = install.executable()
    assert set(install.root.rglob("*")) == files
    assert not (first.parent / "target").exists()
    assert Install(tmp_path, "elsewhere").executable(PATH="", CARGO_HOME="/nonexistent") == first
    assert install.executable(QUORUM_ETCD_PROFILE="release") != first
    install.edit("xtask/stage/src/recipe", "first", "second")
    assert "second" in install.executable().read_text()
    assert len(install.builds()) == 3


def test_versions_that_share_a_build_directory_are_not_mixed_up(install: Install, tmp_path: Path) -> None:
    newer = Install(tmp_path, "newer")
    newer.edit("xtask/stage/src/recipe", "first", "second")
    shared = str(tmp_path / "shared")
    assert "second" in newer.executable(CARGO_BUILD_BUILD_DIR=shared).read_text()
    assert "first" in install.executable(CARGO_BUILD_BUILD_DIR=shared).read_text()


def test_a_killed_build_leaves_no_executable_and_no_lock(install: Install) -> None:
    # The build has a process group of its own.
    assert install.build(TROUBLE="kill -KILL 0").returncode == -signal.SIGKILL
    assert not list(install.cache.rglob("quorum-etcd"))
    assert "first" in install.executable().read_text()


def test_dependencies_are_locked(install: Install) -> None:
    install.edit("Cargo.lock", "1.0.0", "0.9.0")
    assert "--locked" in install.build().stderr
    assert not install.builds()


def test_missing_compilers_are_named_together(install: Install) -> None:
    message = install.build(PATH="/nonexistent", CARGO_HOME="/nonexistent").stderr
    for part in ("Rust 1.89 or later (found: none)", f"rustup target add {MACHINE}-unknown-linux-musl", "apt-get install gcc", "tarball"):
        assert part in message
    assert "building" not in message


def test_an_old_rust_is_named(install: Install) -> None:
    install.edit("Cargo.toml", "1.89", "1.1000")
    assert "Rust 1.1000 or later (found: 1." in install.build().stderr


def test_a_cache_that_others_can_write_to_is_refused(install: Install) -> None:
    install.cache.mkdir()
    install.cache.chmod(0o1777)
    assert "other users could replace" in install.build().stderr
    assert not install.builds()


def test_a_cache_that_cannot_be_created_names_the_variable(install: Install) -> None:
    message = install.build(QUORUM_ETCD_BUILD_CACHE=str(install.record / "cache")).stderr
    assert "Not a directory" in message and "set QUORUM_ETCD_BUILD_CACHE" in message
