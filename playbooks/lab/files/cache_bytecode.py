"""Makes Ansible's modules start in half the time on a host of the lab. Python imports this at its start: see start-host.

Each module arrives as a zip file, and Python compiles its source again for each task. This keeps the bytecode. The arguments
of a module are not in the zip file, so no secret is kept.
"""

import marshal
import os
import zipimport
from types import CodeType

CACHE = "/var/cache/lab-bytecode"
compile_source = zipimport._compile_source  # type: ignore[attr-defined]


def compile_once(name: str, source: bytes) -> CodeType:
    """Return the bytecode of a file in a zip file."""
    import contextlib  # noqa: PLC0415  # most programs never get here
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
