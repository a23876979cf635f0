"""What the host tests in molecule/site/tests need beyond testinfra. No function returns the content of a file."""

from testinfra.host import Host


def permissions(host: Host, path: str) -> str:
    """Return the owner, the group and the mode of a file, such as `root:bind 640`."""
    file = host.file(path)
    return f"{file.user}:{file.group} {file.mode:o}"


def exposure(host: Host, unit: str) -> float:
    """Return systemd's rating of a service, from 0 (a strict sandbox) to 10 (no sandbox)."""
    summary = host.check_output("systemd-analyze security --no-pager %s", unit).splitlines()[-1]
    return float(summary.split(": ")[1].split()[0])


def firewall(host: Host, table: str) -> dict[str, list[str]]:
    """Return the lines of each chain in a table that nftables has loaded."""
    chains = {}
    for text in host.check_output("nft list table inet %s", table).split("\tchain ")[1:]:
        header, *lines = (line.strip().removeprefix("meta l4proto tcp ") for line in text.splitlines())  # nft adds this
        chains[header.removesuffix(" {")] = lines[: lines.index("}")]
    return chains
