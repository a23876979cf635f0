"""Reads the secrets that `run` needs: from their folders, or from the copy that `locker create --env-file` has made."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ..base.credentials import LOCKER, Options, given_credentials
from ..base.messages import ProblemError, UsageError, quoted_names
from ..base.paths import joined
from ..base.values import Values
from ..formats.variables import NOT_PERSONAL, Place, Wanted, check_found
from ..store.folder import Folder, MissingError, check_same_user
from .options import connect

IN_QUOTES = ". Variables are not expanded in single quotes, so remove those"
MIN_PARALLEL = 3  # secrets. Two are read sooner over the open connection than over a new one
LOCKER_ENTRY = joined("env-file")  # one entry has all values, so that a run costs one use
LOCKER_FORMAT = "1"


def read_secrets(wanted: Sequence[Wanted], options: Options, *, no_prefix: bool = False) -> dict[Place, Values]:
    """Read each secret once, and at the same time if the tokens have unlimited uses."""
    if not (places := [*dict.fromkeys(request.place for request in wanted)]):
        return {}
    if len(vos := {options.get("vo") or "", *(place.vo for place in places)} - {""}) > 1:
        raise UsageError(f"One command can use only one VO, but this one names {' and '.join(sorted(vos))}")
    service = connect()
    folders = {
        vo: Folder(service, {**options, "vo": vo or None}, read_only=True) for vo in sorted({place.vo for place in places})
    }
    if len(folders) > 1:
        check_same_user(*folders.values())
    if no_prefix and not all(name or folders[vo].is_personal(path) for (vo, path), name, *_ in wanted):
        raise UsageError(NOT_PERSONAL)
    for vo, path in places:
        folders[vo].check_name(path)

    missing: dict[Place, str] = {}

    def read(place: Place) -> Values:
        try:
            return folders[place.vo].read(place.path, IN_QUOTES * ("${" in place.path))
        except MissingError as error:
            if not folders[place.vo].can_spare_requests:
                raise
            missing[place] = str(error)
            return {}

    if len(places) >= MIN_PARALLEL and all(folder.can_spare_requests for folder in folders.values()):
        from ..store.concurrency import AT_ONCE, REQUESTS_PER_SECOND, map_concurrently

        service.interval = 1 / REQUESTS_PER_SECOND if len(places) > AT_ONCE else 0  # one batch is far below the rate limit
        secrets = map_concurrently(read, places, iter)
    else:
        secrets = [*map(read, places)]
    service.close()  # no cleanup runs after exec
    found = {place: secret for place, secret in zip(places, secrets) if place not in missing}
    check_found(wanted, found, [missing[place] for place in places if place in missing])
    return found


def has_locker(options: Options) -> bool:
    """Return whether the command has the token of a locker."""
    return any(credential.kind == LOCKER and credential.value for credential in given_credentials(options))


def locker_entry(values: Mapping[Wanted, str]) -> Values:
    """Return the content of LOCKER_ENTRY, given the value of each reference."""
    secrets: dict[str, dict[str, str]] = {}
    for reference, text in values.items():
        secrets.setdefault(str(reference.place), {})[reference.key] = text
    return {"format": LOCKER_FORMAT, "secrets": secrets}


def read_from_locker(references: Sequence[Wanted], options: Options) -> dict[Place, Values]:
    """Return the locker's copies of the secrets. This costs one use."""
    entry = Folder(connect(), options).find(LOCKER_ENTRY) or {}
    if entry.get("format") != LOCKER_FORMAT:
        raise ProblemError("The locker has no values for --env-file. Create it with this client: locker create --env-file")
    secrets = {each.place: entry["secrets"].get(str(each.place), {}) for each in references}
    if names := [each.name for each in references if each.key not in secrets[each.place]]:
        raise ProblemError(
            f"The locker has no value for {quoted_names(names)}. Create a new one from the same files, and with the same "
            "variables in their references"
        )
    return secrets
