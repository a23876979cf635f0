"""Runs the health checks locally on a node, and prints the results as metrics. The role `monitoring` installs it.

Usage: python3 -m secrets_node.programs.node_check SETTINGS
"""

from __future__ import annotations

import hashlib
import json
import sys
from collections.abc import Iterator
from pathlib import Path

from ...common.metrics import line
from ...health import catalogue, local
from ...health.checks import keys, monitoring
from ...health.facts import Facts
from ...health.model import METRIC, Finding
from ...health.reports.state import NodeState

_APT_CACHE = Path("/var/lib/secrets-metrics/node/updates")


def metrics(facts: Facts) -> Iterator[str]:
    """Yield the lines of the metrics of a node: 0 for each check that passes, and 1 for each finding.

    If the checks themselves failed (CheckFailed), the zeros are omitted, because a check without a finding may not have run.
    """
    findings = local.findings(facts)
    all_have_run = all(finding.check != monitoring.FAILED for finding in findings)
    for check in catalogue.checks().values():
        if not check.why_not_local:
            label_sets = dict.fromkeys(finding.labels for finding in findings if finding.check == check)
            for labels in label_sets or ([()] if all_have_run else []):
                yield line(
                    METRIC,
                    int(bool(label_sets)),
                    check=check.name,
                    severity=check.severity,
                    scope=check.scope,
                    **dict(labels),
                )
    for node in facts.states.keys() & facts.key_files.keys():
        yield from dict.fromkeys(_additional_metrics(findings, facts.states[node], facts.key_files[node]["bundle"]))


def _additional_metrics(findings: list[Finding], state: NodeState, bundle: str) -> Iterator[str]:
    """Yield the metrics that Prometheus compares between nodes or over time."""
    failing = {finding.check for finding in findings}
    yield line("secrets_unseal_bundle", 1, digest=hashlib.sha256(bundle.encode()).hexdigest()[:12] if bundle else "none")
    first_token = keys.bundle_in(bundle).get("root_token")
    yield line(
        "secrets_ceremony_open", int(first_token is not None and not first_token.get("revoked_at")), what="installation"
    )
    yield line("secrets_ceremony_open", int(keys.REKEY in failing), what="rekey")
    yield line("secrets_ceremony_open", int(keys.ROOT_ATTEMPT in failing), what="attempt to make a root token")
    yield line("secrets_node_check_timestamp_seconds", round(state["time"]))


if __name__ == "__main__":
    print("\n".join(metrics(local.read(json.loads(Path(sys.argv[1]).read_text()), _APT_CACHE))))
