"""Makes each read of a run fail in turn, and reports what the run then destroys. SQLite tests its I/O errors in this way.

The reads are found by recording a healthy run, so a new read is covered without a change to its test. A read is named
`open FILE`, `stat FILE`, `list DIRECTORY`, `GET api/path` or `LIST api/path`. Reads by other processes are not seen.
"""

import errno
import io
import os
import shutil
import sys
import tempfile
from contextlib import ExitStack, contextmanager, suppress
from fnmatch import fnmatchcase
from pathlib import Path
from unittest.mock import patch
from urllib.parse import unquote

import requests

TRANSPORT = "ansible_collections.egi.secrets.plugins.plugin_utils.api.transport"
ERRORS = {"missing": errno.ENOENT, "denied": errno.EACCES}
CONTENTS = {"empty": b"", "damaged": b'{"data": {"ke'}
STATUSES = {"missing": 404, "403": 403, "500": 500}
API_FAULTS = [*STATUSES, *CONTENTS, "timeout"]
FAULTS = {"open": [*ERRORS, *CONTENTS], "stat": [*ERRORS], "list": [*ERRORS], "GET": API_FAULTS, "LIST": API_FAULTS}


def losses(run, kept, *, directory=None, reset=lambda: None, legitimate=(), may_raise=()):
    """Return what each failing read destroys although the healthy run keeps it, as {"open a.json: denied": {…}}.

    Args:
        run: runs the code under test in this process.
        kept: returns the set of things that exist. Include their content if they must not be overwritten.
        directory: file reads below it are tested. It is restored before each run.
        reset: restores any other state before each run.
        legitimate: patterns of the cases that are a valid state and no failure, such as "open *.hold: missing".
        may_raise: the exceptions with which a run may stop after a failed read.
    """
    with tempfile.TemporaryDirectory() as saved:
        if directory:
            shutil.copytree(directory, saved, symlinks=True, dirs_exist_ok=True)
        reset()
        before = kept()
        with _reads(directory) as recorded:
            run()
        must_stay = before & kept()
        assert recorded, "the healthy run has read nothing"
        assert must_stay, "the healthy run has kept nothing"
        lost = {}
        for read, fault in [(each, kind) for each in sorted(recorded) for kind in FAULTS[each.split()[0]]]:
            case = f"{read}: {fault}"
            if any(fnmatchcase(case, pattern) for pattern in legitimate):
                continue
            if directory:
                shutil.rmtree(directory)
                shutil.copytree(saved, directory, symlinks=True)
            reset()
            try:
                with _reads(directory, read, fault), suppress(may_raise):
                    run()
            except Exception as error:
                error.add_note(f"The failing read was {case}")
                raise
            lost[case] = must_stay - kept()
    return {case: things for case, things in lost.items() if things}


@contextmanager
def _reads(directory, failing=None, fault=None):
    """Yield the set in which the reads are recorded. The read `failing` gets the fault each time."""
    recorded = set()
    api = sys.modules.get(TRANSPORT)  # not imported here, because the tests of the hosts' code also run with their Python
    real_request = api and api.Transport.request

    def fails(read):
        recorded.add(read)
        return read == failing

    def on_files(kind, real):
        def call(*args, **options):
            path = Path(args[0]) if args and isinstance(args[0], str | os.PathLike) else None
            mode = options.get("mode", args[1] if args[1:] else "r")
            is_read = path and path.is_relative_to(directory) and "r" in mode
            if not (is_read and fails(f"{kind} {path.relative_to(directory)}")):
                return real(*args, **options)
            if fault in ERRORS:
                raise OSError(ERRORS[fault], os.strerror(ERRORS[fault]), str(path))
            descriptor, name = tempfile.mkstemp()  # callers may need a file descriptor
            Path(name).unlink()
            os.pwrite(descriptor, CONTENTS[fault], 0)
            return real(descriptor, *args[1:], **options)

        return call

    def request(transport, method, url, *args, **options):
        if method.upper() not in FAULTS or not fails(f"{method.upper()} {unquote(url).removeprefix('/v1/')}"):
            return real_request(transport, method, url, *args, **options)
        if fault == "timeout":
            raise requests.ReadTimeout
        response = requests.Response()
        response.status_code, response.raw = STATUSES.get(fault, 200), io.BytesIO(CONTENTS.get(fault, b'{"errors": []}'))
        return response

    replacements = {
        "builtins.open": on_files("open", open),
        "io.open": on_files("open", open),
        "os.stat": on_files("stat", os.stat),
        "os.listdir": on_files("list", os.listdir),
        "os.scandir": on_files("list", os.scandir),
    }
    with ExitStack() as stack:
        if api:
            stack.enter_context(patch.object(api.Transport, "request", request))
        for name, replacement in replacements.items() if directory else ():
            stack.enter_context(patch(name, replacement))
        yield recorded
