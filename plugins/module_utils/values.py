"""Parses user input: booleans, numbers, durations, times and paths of secrets. docs/playbooks.md has the forms.

A value from `-e name=value` is always text. Each function accepts that text, or the value as parsed from YAML. Invalid input
raises ValueError, with a message that the caller prefixes with the option's name: "is 'maybe'. Write true or false."
"""

from __future__ import annotations

import codecs
import datetime as dt
import email.utils
import ipaddress
import json
import re
import shlex
import zoneinfo
from collections.abc import Iterable

SHORTENED = "…"  # marks a user's subject that a table has abbreviated to its first 8 digits
_BOOLEANS = dict.fromkeys(("true", "yes", "on", "y", "t", "1"), True)  # as Ansible's modules read them
_BOOLEANS |= dict.fromkeys(("false", "no", "off", "n", "f", "0"), False)
_INTEGER_PATTERN = r"-?(?:0|[1-9][0-9]{0,17})"  # no leading zeros, because YAML and several programs read 010 as octal
_UNITS = {"ms": 0.001, "s": 1, "min": 60, "m": 60, "h": 3600, "d": 86400, "w": 604800, "y": 31536000}
_DURATION_RE = re.compile(rf"([0-9]{{1,12}}(?:\.[0-9]+)?) ?({'|'.join(_UNITS)}) ?")
_AMBIGUOUS_OFFSET_START = "-09"  # a suffix such as -09:00 or -12:00 is more likely the end of a time range than a UTC offset
_TIME = re.compile(
    r"([0-9]{4}-[0-9]{2}-[0-9]{2}|[0-9]{8})"
    r"(?:[T ]([0-9]{2}(?::[0-9]{2}(?::[0-9]{2}(?:\.[0-9]+)?)?|[0-9]{2}|[0-9]{4})?) ?([+-][0-9]{2}(?::?[0-5][0-9])?)?)?"
    r"(?(3)| ?(?:Z|UTC)?)"
)
_EXAMPLE = "2027-03-01T08:00Z"  # for messages: every option accepts this form
_SHORT_SUBJECT_RE = re.compile(r"([0-9a-f]{8,63})(?:…|\.\.\.)(?:@[\w.-]+)?")


def boolean(value: object) -> bool:
    """Return true for true, yes, on, y, t or 1, and false for their opposites, in any case."""
    found = _BOOLEANS.get(str(value).strip().lower())
    if found is None:
        raise ValueError(f"is {_quoted(value)}. Write true or false.")
    return found


def integer(value: object) -> int:
    """Return a whole number."""
    text = str(int(value) if isinstance(value, float) and value.is_integer() else value).strip()
    if not re.fullmatch(_INTEGER_PATTERN, text):
        raise ValueError(f"is {_quoted(value)}. Write a whole number, with digits only and no leading zero.")
    return int(text)


def is_within(value: object, low: int, high: int) -> bool:
    """Return whether a value is a whole number from `low` to `high`."""
    try:
        return low <= integer(value) <= high
    except ValueError:
        return False


def api_ports(port: object, extra_ports: Iterable[object] | None) -> list[int]:
    """Return the ports of a node's API: vault_api_port first, and then vault_server_extra_ports."""
    return [integer(each) for each in (port, *(extra_ports or ()))]


def number(value: object) -> float:
    """Return a number, which may have a decimal point."""
    text = str(value).strip()
    if not re.fullmatch(rf"(?:{_INTEGER_PATTERN}(?:\.[0-9]*)?|\.[0-9]+)(?:e[+-]?[0-9]{{1,2}})?", text):
        raise ValueError(f"is {_quoted(value)}. Write a number, such as 5 or 0.5.")
    return float(text)


def duration(value: object, *, needs_unit: bool = False) -> float:
    """Return a duration such as 90s, 2h30m, 5 min or 1d in seconds.

    Args:
        value: the duration.
        needs_unit: reject a bare number instead of reading it as seconds.
    """
    text = str(value).strip()
    if re.fullmatch("[0-9]{1,12}", text) and not needs_unit:
        return float(text)
    if not text or _DURATION_RE.sub("", text):
        raise ValueError(
            f"is {_quoted(value)}, which is not a duration. Write numbers with units, such as 90s, 2h30m or 1d."
        )
    return round(sum(float(amount) * _UNITS[unit] for amount, unit in _DURATION_RE.findall(text)), 3)


def duration_text(value: object) -> str:
    """Return a duration in a format that OpenBao, Vault and Prometheus all accept; unchanged if it already has one."""
    seconds, text = duration(value), str(value).strip()
    if re.fullmatch("([0-9]+h)?([0-9]+m)?([0-9]+s)?|[0-9]+d", text):
        return text
    return f"{seconds:.0f}s" if seconds.is_integer() else f"{seconds * 1000:.0f}ms"


def time(value: object) -> dt.datetime:
    """Parse a time, and convert it to UTC. The default zone is UTC, and a date alone means the start of that day."""
    match = _TIME.fullmatch(str(value).strip().upper())
    if match and _may_be_range(match):
        raise ValueError(
            f"is {_quoted(value)}, which can be a range or a time with an offset. Write one time, like {_EXAMPLE}. For a "
            "zone west of UTC, add the seconds: 2027-03-01T03:00:00-05:00."
        )
    try:
        if not match:
            raise ValueError
        date, clock, offset = match.groups()
        return dt.datetime.fromisoformat(f"{date}T{clock or '00'}{offset or 'Z'}").astimezone(dt.UTC)
    except (ValueError, OverflowError):
        raise ValueError(
            f"is {_quoted(value)}, which is not a time. Write it like {_EXAMPLE}, which is UTC, or with an offset, like "
            "2027-03-01T09:00+01:00."
        ) from None


def _may_be_range(match: re.Match[str]) -> bool:
    """Return whether a negative UTC offset could also be read as the end of a time range, as in 08:00-12:00."""
    _, clock, offset = match.groups("")
    if not offset.startswith("-") or clock.count(":") > 1 or (":" in clock and offset[1:].isdigit() and offset[3:]):
        return False  # no negative offset, or a timestamp in a format that programs print
    later = offset[1:].replace(":", "").ljust(6, "0") > clock.replace(":", "").ljust(6, "0")
    if "T" in match[0]:  # ISO 8601, as `date -Iminutes` prints it
        return later and offset >= _AMBIGUOUS_OFFSET_START
    return later or f" {clock}-" in match[0]  # a range can also cross midnight: 22:00-02:00


def zoned_time(value: object, zone: str = "") -> dt.datetime:
    """Parse a time, and convert it to UTC. Requires a time of day and a zone, for uses where an hour's error does harm.

    Args:
        value: the time.
        zone: such as Europe/Rome, for a time without a zone of its own.
    """
    text, as_utc = str(value).strip().upper(), time(value)
    match = _TIME.fullmatch(text)
    if not (match and match[2]):
        raise ValueError(f"is {_quoted(value)}, which has no time of day. Write it like {_EXAMPLE}.")
    is_zone = zone in zoneinfo.available_timezones() - {"localtime"}
    if is_zone and (match[3] or "").startswith("-") and (match[2].count(":") <= 1 or match[3] >= _AMBIGUOUS_OFFSET_START):
        local = as_utc.astimezone(zoneinfo.ZoneInfo(zone))
        if local.utcoffset() != dt.datetime.fromisoformat(f"{match[1]}T00{match[3]}").utcoffset():
            raise ValueError(
                f"is {_quoted(value)}, but {match[3]} is not the offset of {zone}. Write one time, not a range, like "
                f"{_EXAMPLE}."
            )
    if match[3] or text.endswith(("Z", "UTC")):
        return as_utc
    if not is_zone:
        detail = f", and time_zone '{zone}' is unknown" if zone else ""
        raise ValueError(
            f"is {_quoted(value)}, which has no zone{detail}. Add Z for UTC, or an offset such as +01:00, or give a zone "
            "like -e time_zone=Europe/Rome."
        )
    first, second = (as_utc.replace(tzinfo=zoneinfo.ZoneInfo(zone), fold=fold).astimezone(dt.UTC) for fold in (0, 1))
    if first != second:
        how = "exists twice" if first < second else "does not exist"
        raise ValueError(f"is {_quoted(value)}, which {how} in {zone}, because the clocks change. Write it in UTC, with Z.")
    return first


def path(value: object) -> str:
    """Return a path of the API. `users/…` and `vos/…` get `secrets/` in front. A slash or `/*` at the end is dropped."""
    text = re.sub(r"(/+\*?)\Z", "", str(value).strip()).lstrip("/").removeprefix("v1/")
    parts = text.split("/")
    if {"", ".", ".."} & set(parts) or not text.isprintable():
        raise ValueError(f"is {_quoted(value)}, which is not a path. Write it like secrets/vos/<name>/<secret>.")
    if parts[0] in ("users", "vos"):
        parts.insert(0, "secrets")
    if parts[:2] == ["secrets", "users"] and parts[2:]:
        parts[2] = subject(parts[2])
    return "/".join(parts)


def subject(value: object) -> str:
    """Parse a user's Check-in subject. An abbreviated one, copied from a table, is normalised to end in `SHORTENED`."""
    text = str(value).strip()
    short = _SHORT_SUBJECT_RE.fullmatch(text)
    return short[1] + SHORTENED if short else text


def is_ip_address(value: object, *, or_network: bool = False) -> bool:
    """Return whether a value is an IPv4 or IPv6 address, without a port or an interface.

    Args:
        value: the text to check.
        or_network: also accept a prefix length, as in 192.0.2.0/24.
    """
    text = re.sub(r"\b0{1,2}(?=[0-7]\b)", "", str(value).removesuffix("\n"))  # nftables reads 007 as 7, but 010 as 8
    if not re.fullmatch("[0-9a-fA-F:.]+" + ("(/[0-9]+)?" if or_network else ""), text):
        return False
    try:
        ipaddress.ip_interface(text)
    except ValueError:
        return False
    return True


def with_port(host: object, port: int) -> str:
    """Return `host:port`, with an IPv6 address in brackets."""
    bare = str(host).strip("[]")
    return f"[{bare}]:{port}" if ":" in bare else f"{bare}:{port}"


def mail_addresses(value: object) -> list[str]:
    """Return the bare addresses in a list, or in a text with commas. What is no address gives an empty string."""
    texts = (str(each).strip(", \n") for each in (value if isinstance(value, list) else [value or ""]))
    return [address for text in texts if text for _, address in email.utils.getaddresses([text])]


def is_plain_path(value: object) -> bool:
    """Return whether a path is absolute, and means the same in a systemd unit, a shell command and a pattern of files."""
    return bool(re.fullmatch(r"""/[^\s"'`\\%$*?\[\]{}()<>;,#&|]+""", str(value)))


def text_file(content: bytes) -> str:
    """Return the text of a file as editors save it: UTF-8 or UTF-16, with or without a byte order mark, any line ends."""
    utf_16 = content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    try:
        return re.sub("\r\n?", "\n", content.decode("utf-16" if utf_16 else "utf-8-sig"))
    except UnicodeDecodeError:
        raise ValueError("is not UTF-8. Save it as UTF-8.") from None


def option(name: str, value: object) -> str:
    """Return `-e name=value` for a message, quoted so that the shell and Ansible pass the whole value."""
    text = str(value)
    if re.fullmatch(rf"[\w@%+:,./{SHORTENED}-]*", text):
        return f"-e {name}={text}"
    if re.fullmatch(rf"[\w@%+:,./{SHORTENED} -]*", text):
        return f"-e \"{name}='{text}'\""
    return f"-e {shlex.quote(json.dumps({name: text}, ensure_ascii=False))}"


def _quoted(value: object) -> str:
    return "empty" if value in (None, "") else repr(str(value))


def size_text(size: float) -> str:
    """Return a number of bytes with a unit."""
    unit, name = next((each for each in ((1e9, "GB"), (1e6, "MB")) if size >= each[0]), (1e3, "kB"))
    return f"{size / unit:.1f} {name}"
