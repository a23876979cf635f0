"""Entry point of `fedcloud`. It handles `fedcloud secret`, and delegates all other subcommands to EGI's client."""

from __future__ import annotations

import gc
import os
import sys
from contextlib import suppress
from pathlib import Path
from typing import NoReturn

from .base.messages import ProblemError, UsageError, escaped, exit_interrupted, inform
from .base.settings import setting


def cli() -> None:
    """Run the command. Exit with 2 for a usage error, and with 1 for any other error, except in `diff`."""
    arguments = sys.argv[2:] if sys.argv[1:2] == ["--"] else sys.argv[1:]
    if arguments[:1] != ["secret"]:
        from .commands import egi

        egi.main(arguments)
        return

    gc.disable()  # garbage collection during the imports would take a seventh of the time of a `get`
    import click

    from .commands.group import explain, secret_group

    secret = secret_group(*arguments[1:2])
    failed = 2 if arguments[1:2] == ["diff"] else 1  # its 1 means that the secrets differ
    gc.freeze()
    gc.enable()
    try:
        with (
            suppress(click.exceptions.Exit),
            secret.make_context("fedcloud secret", arguments[1:]) as context,
        ):  # click raises Exit after printing --help
            secret.invoke(context)
        if sys.stdout:
            sys.stdout.flush()
    except (UsageError, click.UsageError) as error:
        inform(f"Error: {explain(error) if isinstance(error, click.UsageError) else error}")
        sys.exit(2)
    except ProblemError as error:
        _fail(escaped(str(error)), failed)
    except RecursionError:
        _fail("A value is nested too deeply, or contains itself. Store it as text", failed)
    except MemoryError:
        _fail("This machine has too little memory for the data. Copy, export or import one subfolder at a time", failed)
    except OSError as error:
        os.dup2(os.open(os.devnull, os.O_WRONLY), 1)  # otherwise Python retries the failed write at exit
        if isinstance(error, BrokenPipeError):  # the reader (such as `head`) closed the pipe, so exit silently
            sys.exit(failed)
        _fail(f"{error.filename or 'Standard output'}: {error.strerror}", failed)
    except KeyboardInterrupt:
        inform("\nAborted!")
        exit_interrupted()
    except EOFError:
        inform("\nAborted!")
        sys.exit(failed)


def _fail(text: str, code: int) -> NoReturn:
    """Write an error to the log of EGI's client, print it, and exit."""
    import logging.config

    os.umask(0o077)
    with suppress(Exception):  # a log that cannot be written must not hide the error
        log_settings = {name: setting(name) for name in ("log_file", "log_level")}
        Path(log_settings["log_file"]).parent.mkdir(parents=True, exist_ok=True)
        if Path(setting("log_config_file")).is_file():
            logging.config.fileConfig(setting("log_config_file"), defaults=log_settings)
        else:
            logging.basicConfig(filename=log_settings["log_file"], level=log_settings["log_level"].upper())
        logging.raiseExceptions = False
        logging.getLogger("fedcloudclient").error(text)
    inform(f"Error: {text}")
    sys.exit(code)
