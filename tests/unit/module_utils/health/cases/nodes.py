"""Problems that the active node detects by itself."""

import json

from ansible_collections.egi.secrets.plugins.module_utils.node.peers import Peer
from ansible_collections.egi.secrets.plugins.module_utils.node.root_record import Record
from testkit.unit.node_reports import NODES, NOW, REPORT, SEALED, STOPPED, STORED, server, tls

DAY, USER = 86_400, "users/ada@egi.eu"
CHECKING = {'endpoint_failover_last_check_timestamp_seconds{job="secrets"}': "0+60x5"}


def alarm(key):
    return {"checker": {"alarms": [{"key": key, "text": "It fails.", "told": True}]}}


def name(**changes):
    return {"names": {"vault.example": REPORT["names"]["vault.example"] | changes}}


def limits(budgets=(), audit=()):
    return {
        "backups": {"limits": {"budgets": {"checked": NOW} | dict(budgets), "audit-limit": {"checked": NOW} | dict(audit)}}
    }


def members(healthy, tolerance=0):
    return {
        "server": server(active=True) | {"autopilot": {"healthy": True, "failure_tolerance": tolerance, "nodes": healthy}}
    }


def team(alert):
    return {"teams": {"surveyed": NOW, "problems": [{"alert": alert, "what": f"About {USER}."}]}}


def key(problem, days):
    return {"backups": {"operator_keys": [{"operator": "alice", "problem": problem, "expires": NOW + days * DAY}]}}


TOKEN = Record("alice", "F", "1", NOW, NOW, accessor="a", expires=NOW + 600).render()
RENEWAL = {"source": "acme", "interval": 3600, "time": NOW, "error": "The CA is down."}
NO_ANSWER = {"192.0.2.1": {"at": "infn", "error": ""}, "192.0.2.2": {"at": "", "error": "timeout"}}

CASES = {
    "AuditFails": {"state": {"audit": {"/var/log/audit.log": None}}},
    "AutoUnsealStopped": {"auto_unseal": {}},
    "AutoUnsealProblem": {"auto_unseal": {"time": NOW, "problems": ["No shares."], "unseals": 0}},
    "RepeatedRestarts": {"auto_unseal": {"time": NOW, "problems": [], "unseals": 4}},
    "BackupNotStored": {"backups": {"backups": [STORED | {"received": NOW - 9000}]}},
    "BackupsStopped": {"backups": {"backups": [STORED | {"received": NOW - DAY}]}},
    "BackupNotCopied": {"backups": {"copy_to": "s3:a", "backups": [STORED | {"copied_to": ""}]}},
    "BackupFromFuture": {"backups": {"backups": [STORED, STORED | {"name": "b", "received": NOW + DAY}]}},
    "BackupRoomLow": {"backups": {"low_room": {"a": {"needed": 3e10, "size": 1e10, "thinned": None}}}},
    "OperatorKeyExpires": key("", 59),
    "OperatorKeyUnusable": key("has expired", -1),
    "AuditFilesAltered": {"backups": {"audit": {"a": {"altered": ["audit.log-1"]}}}},
    "RaftKeyNotReplaced": {"backups": {"raft_key_unchanged": 2 * DAY}},
    "CertificateUntrusted": {"state": {"tls": tls(100, name="unknown CA")}},
    "ListenerSilent": {"state": {"tls": tls(100, None)}},
    "CertificateExpires": {"state": {"tls": tls(25)}},
    "CaExpires": {"state": {"tls": tls(100, ca=110)}},
    "CertificateNotRenewed": {"state": {"tls": tls(100) | {"renewal": RENEWAL}}},
    "ClockWrong": {"peers": {NODES[1]: Peer(sealed=False, clock=(3.0, 0.5))}},
    "RaftKeyFromFuture": {"state": {"raft_key_written": NOW + DAY}},
    "ServerStopped": {"state": STOPPED, "series": {'up{job="secrets"}': "1x5"}},
    "NodeSealed": {"state": {"server": SEALED}, "series": {'vault_core_unsealed{job="secrets"}': "0x5"}},
    "ServerCrashed": {"state": STOPPED | {"damage": {"kind": "crashed", "why": "panics"}}},
    "DataDamaged": {"state": STOPPED | {"damage": {"kind": "damaged", "why": "has no log"}}},
    "NodeCutOff": {"state": {"server": server(leader=None)}, "node": NODES[1]},
    "MembersWrong": {"state": members(dict.fromkeys([*NODES, "stranger"], True))},
    "NoRedundancy": {
        "nodes": NODES[:2],
        "state": members(dict.fromkeys(NODES[:2], True)),
        "series": {'vault_autopilot_failure_tolerance{job="secrets"}': "0x5", 'vault_core_active{job="secrets"}': "1x5"},
    },
    "RootTokenValid": {"member": {"root": {"record": TOKEN, "attempt": None}}},
    "RootAttemptOpen": {"member": {"root": {"record": "", "attempt": {"started": True, "nonce": "n"}}}},
    "RekeyOpen": {"member": {"bundle": json.dumps({"pending": {"started": "today"}})}},
    "BundleDamaged": {"member": {"bundle": '{"format": 1, "sha'}},
    "WritesStopped": limits({"everybody": True}),
    "OverBudget": limits(
        {"stops": [{"folder": USER, "place": USER, "period": "", "reason": "stored", "used": 2e8, "budget": 1e8}]}
    ),
    "LimitsFail": limits({"checked": NOW - 1000}),
    "AuditLarge": limits(audit={"used": 71, "room": 100}),
    "AuditDeleted": limits(audit={"deleted": NOW - DAY}),
    "NameNotServed": {"checker": name(at="no record") | {"age": 0}},
    "NameIsCname": {"checker": name(cname="other.example") | {"age": 0}},
    "FailoverStuck": alarm("stuck vault.example"),
    "FailoverProblem": alarm("identity"),
    "CheckerSilent": {"checker": {"age": 300}},
    "DnsServerSilent": {"checker": name(servers=NO_ANSWER) | alarm("dns vault.example 192.0.2.2")["checker"]},
    "DynDnsFails": alarm("dyndns update a")
    | {"series": CHECKING | {'endpoint_failover_dyndns_problem{job="secrets"}': "1x5"}},
    "HoldTooLong": alarm("hold ifca") | {"series": CHECKING | {'endpoint_failover_hold_too_long{job="secrets"}': "1x5"}},
    "DowntimeIsOutage": alarm("outage ifca") | {"series": {'endpoint_failover_downtime_is_outage{job="secrets"}': "1x5"}},
    "DiskFull": {"state": {"filesystems": {"/var/lib/openbao": {"free_percent": 4.0}}}},
    "DiskUnreadable": {"state": {"filesystems": {"/var/lib/openbao": None}}},
    "PortClosed": {"state": {"ports": {"8201": None}}},
    "FirewallWrong": {"state": {"firewall_correct": False}},
    "ServerDisabled": {"state": {"starts_at_boot": False}},
    "ReloadPending": {"state": {"reload_pending": ["another certificate"]}},
    "RestartPending": {"state": {"restart_pending": ["openbao.hcl changed"]}},
    "TeamSecretDue": team("SecretsTeamSecretDue"),
    "TeamRootPasswordOld": team("SecretsTeamRootPasswordOld"),
    "TeamRightsChanged": team("SecretsTeamRightsChanged"),
    "TeamWatchStopped": {"teams": {}},
    "UnitFailed": {"units": {"faults": [{"unit": "secrets-budgets.service", "state": "failed", "reason": USER, "ago": 5}]}},
    "TestAlarm": {"units": {"test_alarm": True}},
    "UpdatesOverdue": {"updates": ["/boot/vmlinuz-6.1", "Old reboot"]},
}
