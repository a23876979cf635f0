"""Times the commands of users, teams and operators."""

import json

from bench.features.stopwatch import Stopwatch
from testkit.lab.user_dns import DOMAIN
from testkit.lab.user_dns import HOST as USER_DNS
from testkit.lab.user_vm import Account
from testkit.paths import ROOT

BASELINE = "baseline: one request in Python"
ROUNDS = 3
TEAM_INVENTORY = ("-i", str(ROOT / "molecule/teams/inventory/teams.yml"))
TEAM_FILE_MB = 13  # in the small input
TEAM_PASSWORDS = 6  # the same

_USER = """
secret() { timed "fedcloud secret $1" fedcloud secret "${@:2}"; }
timed "$BASELINE" python3 -c "import urllib.request as web; web.urlopen('$SERVICE/v1/sys/seal-status')"
secret put put one @one.json
secret get get one -f json
secret patch patch one key0=changed
secret undo undo one
secret copy copy one two
secret run run one -- true
secret list list
timed secrets-for-vm secrets-for-vm one -o user-data
secrets-for-vm --tokens one | timed run-with-secrets run-with-secrets "$(mktemp -d)" true
secret delete delete two
secret 'list -r' list --recursive app
secret 'get -r' get --recursive app -o copy.json
secret usage usage
secret 'put -r' put --recursive new @export.json
secret 'undo -r' undo --recursive new
secret 'copy -r' copy --recursive app new
secret 'delete -r' delete --recursive new --force
secret 'locker create' locker create > locker
secret 'locker check' locker check "$(< locker)"
secret 'locker revoke' locker revoke "$(< locker)"
fedcloud secret delete one
timed check_secrets check_secrets -u "$SERVICE"
secret logout logout
"""
_NODE = """
for command in status 'status --now' nudge reach try-dyndns validate simulate; do
  timed "endpoint-failover $command" runuser -u endpoint-failover -- endpoint-failover $command
done
for command in status reach; do timed "secrets-backup $command" secrets-backup $command; done
"""
_USER_DNS = f"""
timed 'user-dns show' user-dns show bench1.{DOMAIN}
timed 'user-dns repair' user-dns repair
for command in block unblock; do timed "user-dns $command" user-dns $command bench0; done
timed user-dns-status user-dns-status
timed user-dns-dump user-dns-dump
"""
_AUTO_UNSEAL = """
for command in status test hold release; do timed "auto-unseal $command" auto-unseal $command; done
"""
# `approved COMMAND…` runs a command as ada, while ben approves its request as soon as it is printed.
_TEAM = """
export BAO_ADDR=https://vault-infn.lab.test:8200 BAO_CACERT=/etc/team-host/ca.crt
log_in() { printf %s "$2" | bao write -field=token auth/team/login role="$1" jwt=-; }
export BAO_TOKEN=$(log_in ada "$ADA")
ben=$(log_in ben "$BEN")
approve() {
  read -r _ _ accessor < <(grep --line-buffered 'team-secrets approve')
  echo yes | BAO_TOKEN=$ben timed 'team-secrets approve' team-secrets approve "$accessor" >&2
}
approved() { "$@" 2> >(approve) > /dev/null; }
cd "$(mktemp -d)"; export GNUPGHOME=$PWD PASSWORD_STORE_DIR=$PWD/store
head -c "$MEGABYTES"M /dev/urandom > file
gpg --batch --passphrase '' --quick-gen-key ada@example.org future-default; pass init ada@example.org
for number in $(seq "$PASSWORDS"); do pass generate "of$PASSWORDS/portal$number" > /dev/null; done
printf master | bao kv put teams/infra/master/cloud password=-

timed 'team-secrets import-pass' team-secrets import-pass store teams/infra/portals --owner ada --rotate-by 2099-01-01
timed 'team-secrets certify' team-secrets certify infra/releases 'Releases <r@example.org>'
timed team-gpg team-gpg -u team:infra/releases --detach-sign file
timed 'team-secrets public-key' team-secrets public-key infra/backups > key.pem
timed 'team-secrets encrypt' team-secrets encrypt key.pem < file > encrypted
timed 'team-secrets decrypt' approved team-secrets decrypt < encrypted
timed 'team-secrets release' approved team-secrets release teams/infra/master/cloud
for command in run certificates 'root-password --now'; do timed "team-host $command" team-host $command; done
gpgconf --kill gpg-agent; rm -r "$PWD"
"""


def users(watch: Stopwatch) -> None:
    """Time ada's commands on her VM. She has logged in with a device code, so undo is on."""
    lab, ada = watch.lab, Account(watch.lab, "vm")
    for script in ("delivery/run-with-secrets", "probes/check_secrets"):
        path = ROOT / "files" / script
        lab.ssh("vm", f"install -m 0755 /dev/stdin /usr/local/bin/{path.name}", stdin=path.read_text())
    for _ in range(ROUNDS):
        done = ada.try_device_login("fedcloud secret login", "ada")
        assert done.code == 0, done.output
        watch.shell("vm", _USER, {"BASELINE": BASELINE, "SERVICE": "https://vault.services.lab.test:8200"}, user="ada")


def operators(watch: Stopwatch) -> None:
    """Time the commands of root on a node, and on the host of the users' DNS."""
    for _ in range(ROUNDS):
        watch.shell("vault-infn", _NODE)
        watch.shell(USER_DNS, _USER_DNS)


def auto_unseal(watch: Stopwatch) -> None:
    """Turn auto-unseal on, and time its commands."""
    watch.variables |= {"auto_unseal_enabled": True, "auto_unseal_risk_accepted": True}
    watch.prepare("operate/rekey.yml")
    for _ in range(ROUNDS):
        watch.shell("vault-infn", _AUTO_UNSEAL)
    watch.play("revoke_node_key", "-e", "node=vault-ifca")


def teams(watch: Stopwatch) -> None:
    """Declare a team, time the commands of its members and hosts, and remove a host's program."""
    lab = watch.lab
    lab.podman("cp", str(ROOT / ".cache/openbao/bao"), f"{lab.resource}-vm:/usr/local/bin/bao")
    lab.ssh("vm", "apt-get update && apt-get install --yes --no-install-recommends pass gnupg")
    for playbook in ("deploy/config.yml", "deploy/teams.yml"):
        watch.prepare(playbook, *TEAM_INVENTORY, "-e", json.dumps({"team_host_certificates": []}))
    tokens = {name.upper(): watch.checkin.token(name) for name in ("ada", "ben")}
    sizes = {"MEGABYTES": str(TEAM_FILE_MB * watch.scale), "PASSWORDS": str(TEAM_PASSWORDS * watch.scale)}
    watch.shell("vm", _TEAM, tokens | sizes)
    watch.shell("vault-infn", "timed 'team-watch --now' team-watch --now")
    watch.play("remove_part", "-e", "part=team_host host=vm-job")
