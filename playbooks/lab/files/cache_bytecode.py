"""Caches the bytecode of Ansible modules on lab hosts, which halves their startup time.

Ansible sends each module as a zip file, which Python would otherwise recompile for every task. Module arguments are not in
the zip file, so no secrets are cached. Python imports this file at startup: see start-host.
"""

import marshal
import os
import zipimport
from types import CodeType

CACHE = "/var/cache/lab-bytecode"
compile_source = zipimport._compile_source  # type: ignore[attr-defined]


def compile_once(name: str, source: bytes) -> CodeType:
    """Compile a source file from a zip archive, using the cached bytecode if there is any."""
    import contextlib  # noqa: PLC0415  # imported lazily, as most programs never call this
    import importlib.util  # noqa: PLC0415
    from pathlib import Path  # noqa: PLC0415

    file = Path(CACHE, importlib.util.source_hash(source).hex())
    with contextlib.suppress(OSError):
        return marshal.loads(file.read_bytes())  # type: ignore[no-any-return]  # noqa: S302  # only root can write it
    code: CodeType = compile_source(name, source)
    with contextlib.suppress(OSError):  # the user is not root, or the disk is full
        part = file.with_suffix(f".{os.getpid()}")
        part.write_bytes(marshal.dumps(code))
        part.replace(file)
    return code


zipimport._compile_source = compile_once  # type: ignore[attr-defined]
