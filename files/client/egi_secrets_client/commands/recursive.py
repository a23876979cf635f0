"""What `get`, `put` and `copy` do with --recursive."""

from __future__ import annotations

from collections.abc import Sequence

from ..base.credentials import Options
from ..base.messages import ProblemError, UsageError, inform, quoted_names, warn
from ..formats import exports
from ..formats.destination import destination
from ..store.encryption import unencrypted_keys
from ..store.folder import Folder, check_path
from ..store.limits import warn_of_unhashed_values
from ..store.trees import counted, read_tree, write_tree
from .options import connect, refuse_locker

REQUESTS_PER_SECOND = 150  # the default rate limit is 200
SAME_PLACE_HINT = "To copy to a VO, use --to-vo, and to copy from a VO, use --from-vo. --vo applies to both paths"


def check_folder_path(path: str) -> None:
    """Refuse an invalid path of a folder. An empty one usually comes from a variable that is not set."""
    if not path:
        raise UsageError("The path of the folder is empty. For the top folder, write a dot")
    check_path(f"{path}/any")


def export_folder(path: str, output_file: str | None, options: Options) -> None:
    """Write the secrets below `path` as one document. Nothing is written until all of them have been read."""
    check_folder_path(path)
    if output_file in ("", "-"):
        raise UsageError("-o needs the name of a file. For standard output, omit -o")
    with destination(output_file) as file:
        folder = Folder(connect(), options)
        _prepare(folder, path)
        secrets = read_tree(folder, path)
        exports.write(file, secrets)
    inform(f"Exported {counted(len(secrets))}")


def import_folder(path: str, arguments: Sequence[str], options: Options, *, force: bool) -> None:
    """Store the secrets of a document below `path`. `arguments` must be one @FILE or -."""
    check_folder_path(path)
    if len(arguments) != 1 or not (arguments[0] == "-" or arguments[0].startswith("@")):
        raise UsageError("Write: fedcloud secret put --recursive FOLDER @FILE. For the top folder, write a dot")
    secrets = exports.read(arguments[0][1:])
    if mixed := [name for name, secret in secrets.items() if unencrypted_keys(secret)]:
        warn(f"These secrets have both encrypted and plain values, so they cannot be decrypted: {quoted_names(mixed)}")
    folder = Folder(connect(), options)
    _prepare(folder, path)
    warn_of_unhashed_values(secrets.values())
    inform(f"Imported {write_tree(folder, path, secrets, force=force)}")


def copy_folder(origin: Folder, source: str, folder: Folder, target: str, *, force: bool) -> None:
    """Copy the secrets below `source` in the folder `origin` to `target` in `folder`."""
    if origin.full_path(source) == folder.full_path(target):
        raise ProblemError(f"Nothing was copied: SOURCE and TARGET are the same folder. {SAME_PLACE_HINT}")
    _prepare(origin, source)
    _prepare(folder, target)
    secrets, inside = read_tree(origin, source), f"{origin.full_path(source)}/"
    exports.check_relative_paths(secrets)
    # The source must not change, because a repeated command would then give another result.
    if any(folder.full_path(f"{target}/{name}").startswith(inside) for name in secrets):
        raise ProblemError("Nothing was copied, because copies would be written inside SOURCE. Choose another TARGET")
    inform(f"Copied {write_tree(folder, target, secrets, force=force)}")


def _prepare(folder: Folder, path: str) -> None:
    refuse_locker(folder, "--recursive")
    folder.warn_of_full_path(path)
    folder.expect_many_requests()
    folder.login.service.interval = 1 / REQUESTS_PER_SECOND
