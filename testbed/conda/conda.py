"""Installs packages of conda-forge: conda.py PREFIX PACKAGE..."""

# The type checker's environment does not have it.
# mypy: disable-error-code="import-not-found"
import asyncio
import os
import sys

from rattler import VirtualPackage, install, solve


async def main(prefix: str, packages: list[str]) -> None:
    records = await solve(["conda-forge"], packages, virtual_packages=VirtualPackage.detect())
    await install(records, target_prefix=prefix, show_progress=False)


asyncio.run(main(sys.argv[1], sys.argv[2:]))
# The threads of rattler cannot be stopped, and may crash while Python finalizes: PyO3/pyo3-async-runtimes#40.
os._exit(0)
