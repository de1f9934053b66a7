# Copyright: the quorum.etcd contributors
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The controller's cache of executables. Each is unpacked once from a tarball's collection, or built once from the sources of one from git.

This file decides when and where to build. How to build is up to the crate xtask/stage, as for the tarball.
The scripts run this file as a program, so it does not import Ansible.
"""

from __future__ import annotations

import contextlib
import fcntl
import hashlib
import os
import re
import shutil
import stat
import subprocess
import sys
from collections.abc import Callable, Iterator
from io import BufferedIOBase
from pathlib import Path

NAME = "quorum-etcd"
ARCHES = ("x86_64", "aarch64")
CACHE_VARIABLE = "QUORUM_ETCD_BUILD_CACHE"
CACHE_NAME = "quorum.etcd-builds"
# What the executable is built from.
SOURCE_FILES = ("Cargo.toml", "Cargo.lock")
SOURCE_DIRECTORIES = (".cargo", "crates", "modules", "xtask/protoc", "xtask/stage")
USE_TARBALL = "Or install the released tarball, which needs no compiler."
USE_OTHER_CACHE = f"set {CACHE_VARIABLE} to a directory that only you can write to, and that programs can start from"


class BuildError(Exception):
    """There is no executable. The message has the cause and the next step."""


def find_sources(plugin_utils: str) -> Path | None:
    """The root of the sources, if this directory is their collection/plugins/plugin_utils."""
    root = Path(plugin_utils).resolve().parent.parent.parent
    return root if (root / "xtask/stage/Cargo.toml").is_file() else None


def executables(root: Path, arch: str, pid: int, announce: Callable[[str], None]) -> dict[str, str]:
    """The executables of these sources by architecture. Builds the one for `arch` if it is missing.

    `pid` is the main process of the run, whose forks share one attempt.
    """
    if sys.platform != "linux" or arch not in ARCHES:
        raise BuildError(f"the machine is {sys.platform} on {arch}; use Linux on {' or '.join(ARCHES)}")
    try:
        entry = create_cache() / source_key(root)
        if not (entry / arch / NAME).is_file():
            build_once(root, entry / arch, pid, announce)
    except OSError as error:
        raise BuildError(f"cannot build the executable: {error}; repair that, or {USE_OTHER_CACHE}") from error
    return {built: str(entry / built / NAME) for built in ARCHES if (entry / built / NAME).is_file()}


def cache_path() -> Path:
    """The cache that the user has named, or else the one in Ansible's home."""
    default = os.path.join(os.environ.get("ANSIBLE_HOME") or "~/.ansible", CACHE_NAME)
    path = os.path.expanduser(os.environ.get(CACHE_VARIABLE) or default)
    return Path(path if path.startswith("~") else os.path.realpath(path))


def is_in_foreign_home(cache: Path) -> bool:
    """Whether root has another user's HOME, which sudo may keep. A directory of root there would lock that user out."""
    home = Path(os.path.realpath(os.path.expanduser("~")))
    return os.geteuid() == 0 and cache.is_relative_to(home) and os.path.exists(home) and home.stat().st_uid != 0


def create_cache() -> Path:
    """Creates the cache. Its files run as root on the hosts, so other users must not be able to replace them."""
    cache = cache_path()
    if not cache.is_absolute():
        raise FileNotFoundError(f"user {os.geteuid()} has no home directory")
    if not os.environ.get(CACHE_VARIABLE) and is_in_foreign_home(cache):
        raise PermissionError("root has the HOME of another user, which sudo -H avoids")
    cache.mkdir(mode=0o700, parents=True, exist_ok=True)
    if not is_protected(cache.lstat()):
        raise PermissionError(f"other users could replace an executable in {cache}: it must be your own directory, with mode 0700")
    return cache


def is_protected(status: os.stat_result) -> bool:
    """Whether only this user can change the file."""
    return status.st_uid == os.geteuid() and not status.st_mode & 0o022 and not stat.S_ISLNK(status.st_mode)


def is_noexec(path: Path) -> bool:
    """Whether its file system refuses to start programs. Only Linux reports that."""
    return bool(os.statvfs(path).f_flag & getattr(os, "ST_NOEXEC", 0))


def unpacked(packed: str, *, must_start: bool = True) -> str:
    """The executable of a collection's ARCH/quorum-etcd.xz, in the cache. One that is only uploaded need not be able to start there."""
    digest = packed_digest(packed)
    try:
        cache = create_cache()
        if must_start and is_noexec(cache):
            raise PermissionError("its file system is mounted noexec")
        entry = cache / digest[:32] / Path(packed).parent.name
        if not is_intact(entry, digest):
            unpack_once(packed, entry, digest)
    except OSError as error:
        raise BuildError(
            f"cannot unpack the executable into {cache_path()} on the controller: {error.strerror or error}; repair that, or {USE_OTHER_CACHE}"
        ) from error
    return str(entry / NAME)


def damaged(path: str, cause: object) -> BuildError:
    """The error for a file of the collection."""
    return BuildError(f"cannot use {path}: {cause}; install the collection again, with --force")


def packed_digest(packed: str) -> str:
    """The SHA-256 that the executable has once it is unpacked."""
    sidecar = Path(packed).with_suffix(".sha256")
    try:
        digest = sidecar.read_text(encoding="ascii", errors="replace").strip()
    except OSError as error:
        raise damaged(str(sidecar), error.strerror) from error
    if not re.fullmatch("[0-9a-f]{64}", digest):
        raise damaged(str(sidecar), "it contains no SHA-256")
    return digest


def is_intact(directory: Path, digest: str) -> bool:
    """Whether the executable there has that digest. As on the hosts, it is read again only if the kernel reports a change."""
    executable, record = directory / NAME, directory / "verified"
    try:
        status = executable.lstat()
    except FileNotFoundError:
        return False
    if not (stat.S_ISREG(status.st_mode) and is_protected(status) and status.st_mode & stat.S_IXUSR):
        return False

    version = f"{status.st_dev} {status.st_ino} {status.st_size} {status.st_ctime_ns}\n".encode()
    with contextlib.suppress(OSError):
        if record.read_bytes() == version:
            return True
    if hashlib.sha256(executable.read_bytes()).hexdigest() != digest:
        return False
    with contextlib.suppress(OSError):  # The cache may be part of a read-only image.
        record.write_bytes(version)
    return True


def unpack_once(packed: str, directory: Path, digest: str) -> None:
    """Unpacks under the lock, unless another process has done so meanwhile."""
    try:
        # Only here, because a Python that was compiled by hand may lack it, and a collection from git does not need it.
        import lzma
    except ImportError as error:
        raise BuildError(
            f"cannot unpack the executable: {sys.executable} on the controller lacks the standard module lzma; "
            "run Ansible with a Python that has it, such as that of your distribution"
        ) from error
    if not os.access(packed, os.R_OK):
        raise damaged(packed, "it is not readable")

    create_entry(directory)
    with locked(directory):
        if is_intact(directory, digest):
            return
        try:
            with lzma.LZMAFile(packed) as content:
                publish(content, directory, digest)
        except (EOFError, ValueError, lzma.LZMAError) as error:
            raise damaged(packed, error) from error


def create_entry(directory: Path) -> None:
    """Creates KEY/ARCH in a cache."""
    for level in (directory.parent, directory):
        level.mkdir(mode=0o700, exist_ok=True)


@contextlib.contextmanager
def locked(directory: Path, before_waiting: Callable[[], None] | None = None) -> Iterator[None]:
    """Holds the lock of an entry, which the kernel releases if the process is killed."""
    with (directory / "lock").open("wb") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            if before_waiting:
                before_waiting()
            fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def source_paths(root: Path) -> Iterator[str]:
    """The files that the executable depends on. Strings, because every task lists them, and pathlib is slow."""
    yield from (os.path.join(root, name) for name in SOURCE_FILES)
    for top in SOURCE_DIRECTORIES:
        for directory, children, names in os.walk(root / top):
            if "Cargo.toml" in names and "tests" in children:
                children.remove("tests")
            yield from (os.path.join(directory, name) for name in names)


def source_key(root: Path) -> str:
    """A digest of the profile and the sources, wherever and whenever they were installed."""
    digest = hashlib.sha256(os.fsencode(os.environ.get("QUORUM_ETCD_PROFILE") or "stage"))
    for path in sorted(source_paths(root)):
        with open(path, "rb") as source:
            content = source.read()
        digest.update(os.fsencode(f"\0{path.removeprefix(str(root))}\0{len(content)}\0") + content)
    return digest.hexdigest()[:32]


def run_id(pid: int) -> str:
    """A process ID with the start time of the process, because containers use the same IDs in each run."""
    fields = Path(f"/proc/{pid}/stat").read_bytes().rpartition(b")")[2].split()
    return f"{pid}-{int(fields[19])}"


def build_once(root: Path, directory: Path, pid: int, announce: Callable[[str], None]) -> None:
    """Builds under the lock, unless another process has done so meanwhile."""
    create_entry(directory)
    log = directory / "build.log"
    # Exists once the run has told the user about the build. Holds the error if its attempt failed.
    attempt = directory / f"run-{run_id(pid)}"
    first_of_run = create(attempt)

    def announce_wait() -> None:
        if first_of_run:
            announce(f"quorum.etcd: waiting for a build of the executable. Progress: {log}")

    with locked(directory, announce_wait):
        if (directory / NAME).is_file():
            return
        if failure := attempt.read_text(encoding="utf-8"):
            raise BuildError(failure)
        try:
            environment = build_environment(directory)
            check_tools(root, directory.name, environment)
            announce(
                f"quorum.etcd: building the executable for {directory.name} from source. "
                f"This happens once and takes a few minutes. Progress: {log}"
            )
            with run_cargo(root, directory.name, environment, log).open("rb") as built:
                publish(built, directory)
        except BuildError as error:
            attempt.write_text(str(error), encoding="utf-8")
            raise
        # Only now, so that an interrupted or failed build continues where it stopped.
        shutil.rmtree(directory / "target", ignore_errors=True)


def create(path: Path) -> bool:
    """Creates an empty file, and returns whether it is new."""
    try:
        path.touch(exist_ok=False)
    except FileExistsError:
        return False
    return True


def build_environment(directory: Path) -> dict[str, str]:
    """The user's environment, changed so that cargo writes nothing into the collection."""
    # In a shared build directory (CARGO_BUILD_BUILD_DIR), cargo tells two copies of our crates apart only by time
    # stamps, and would link those of another version. It does keep them apart by the path of this wrapper.
    wrapper = directory / "rustc-wrapper"
    wrapper.write_text('#!/bin/sh\nexec "$@"\n', encoding="utf-8")
    wrapper.chmod(0o700)
    if not os.access(wrapper, os.X_OK):
        raise BuildError(f"{directory} is on a file system mounted noexec; {USE_OTHER_CACHE}")
    cargo_home = os.environ.get("CARGO_HOME") or os.path.expanduser("~/.cargo")
    return {
        **{name: value for name, value in os.environ.items() if name != "CARGO_BUILD_TARGET"},
        "PATH": os.pathsep.join([*os.get_exec_path(), os.path.join(cargo_home, "bin")]),
        "CARGO_TARGET_DIR": str(directory / "target"),
        "CARGO_INCREMENTAL": "0",
        "CARGO_TERM_COLOR": "never",
        "RUSTC_WORKSPACE_WRAPPER": str(wrapper),
    }


def cargo_version(root: Path, environment: dict[str, str]) -> tuple[int, ...]:
    """Major and minor version. Empty without cargo, and for a rustup that has no toolchain."""
    if not shutil.which("cargo", path=environment["PATH"]):
        return ()
    done = subprocess.run(["cargo", "--version"], cwd=root, env=environment, capture_output=True, check=False)
    found = re.match(rb"cargo (\d+)\.(\d+)", done.stdout)
    return tuple(map(int, found.groups())) if found else ()


def check_tools(root: Path, arch: str, environment: dict[str, str]) -> None:
    """Names what is missing to compile xtask/stage, which checks the rest."""
    major, minor = re.findall(r'rust-version = "(\d+)\.(\d+)', (root / "Cargo.toml").read_text(encoding="utf-8"))[0]
    version = cargo_version(root, environment)
    missing = []
    if version < (int(major), int(minor)):
        missing.append(
            f"Rust {major}.{minor} or later (found: {'.'.join(map(str, version)) or 'none'}): install rustup, then run: "
            f"rustup update stable && rustup default stable && rustup target add {arch}-unknown-linux-musl"
        )
    if not shutil.which("cc", path=environment["PATH"]):
        missing.append("a C compiler: apt-get install gcc libc6-dev, or dnf install gcc")
    if missing:
        needs = "\n  ".join(missing)
        raise BuildError(f"to build this collection from source, the controller needs\n  {needs}\n{USE_TARBALL}")


def run_cargo(root: Path, arch: str, environment: dict[str, str], log: Path) -> Path:
    """Compiles the executable, and returns its path."""
    with log.open("wb") as progress:
        done = subprocess.run(
            ["cargo", "run", "--locked", "--package", "xtask-stage", "--", "executable", arch],
            cwd=root,
            env=environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=progress,
            check=False,
        )
    if done.returncode:
        lines = log.read_text(encoding="utf-8", errors="replace").splitlines()
        errors = [line for line in lines if not re.match(r" +(Compiling|Download\w+|Finished|Running) ", line)]
        cause = "\n".join(errors[-15:]) or f"cargo ended with exit code {done.returncode}"
        raise BuildError(
            f"the build of the executable for {arch} failed on the controller:\n{cause}\n"
            f"The whole output is in {log}. Repair the cause and run again. {USE_TARBALL}"
        )
    return Path(os.fsdecode(done.stdout.rstrip(b"\n")))


def publish(content: BufferedIOBase, directory: Path, expected_digest: str | None = None) -> None:
    """Puts the executable in place as the last step, because tasks look for it without the lock."""
    partial, digest = directory / f"{NAME}.partial", hashlib.sha256()
    try:
        with partial.open("wb") as copy:
            while block := content.read(1 << 20):
                digest.update(block)
                copy.write(block)
            copy.flush()
            os.fsync(copy.fileno())
        if expected_digest not in (None, digest.hexdigest()):
            raise ValueError(f"its content does not have the SHA-256 in {NAME}.sha256")

        partial.chmod(0o755)
        (directory / f"{NAME}.sha256").write_text(f"{digest.hexdigest()}\n", encoding="utf-8")
        partial.replace(directory / NAME)
    finally:
        partial.unlink(missing_ok=True)


def main(root: str) -> None:
    """Prints the path of a collection's executable for this machine."""
    arch = os.uname().machine
    packed = os.path.join(root, "plugins/plugin_utils/_bin", arch, f"{NAME}.xz")
    try:
        if os.path.exists(packed):
            print(unpacked(packed))
        else:
            print(executables(Path(root), arch, os.getpid(), lambda text: print(text, file=sys.stderr))[arch])
    except BuildError as error:
        raise SystemExit(f"quorum.etcd: {error}") from error
    except KeyboardInterrupt:
        raise SystemExit("quorum.etcd: interrupted while preparing the executable; the next run continues") from None


if __name__ == "__main__":
    main(sys.argv[1])
