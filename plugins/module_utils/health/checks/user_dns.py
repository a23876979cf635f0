"""The Dynamic DNS for users, if it is declared.

Its host runs these checks. plugin_utils/adapters/status_parts/user_dns.py reads the result for the status.
"""

from __future__ import annotations

from ...node import pages
from ..model import (
    ELSEWHERE,
    HOST,
    WARNING,
    Check,
)

_JOB = '{job="secrets-user-dns"}'

# fmt: off
PROBLEM = Check("UserDnsProblem", WARNING, HOST, pages.USER_DNS, "The Dynamic DNS for users reports a problem.",
    "Run `user-dns-status` on its host, and follow the message.",
    delay="5m", labels=("what",), why_not_local=ELSEWHERE, promql=f"secrets_user_dns_problem{_JOB} == 1")
SILENT = Check("UserDnsSilent", WARNING, HOST, pages.USER_DNS, "The host of the Dynamic DNS for users does not report.",
    "Start the host, and run `egi.secrets.deploy.user_dns`.",
    delay="2m", why_not_local=ELSEWHERE,
    promql=f"up{_JOB} unless on (instance) time() - secrets_user_dns_check_timestamp_seconds{_JOB} < 300")
# fmt: on
