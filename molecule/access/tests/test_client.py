"""EGI's client on a user's VM, and access without it: bao, curl and oidc-agent."""

import json
import re
import shlex
import time
from collections.abc import Iterator
from typing import Any

import pytest
import yaml

from testkit.lab.checkin import ISSUER, WITH_ENTITLEMENTS, Checkin
from testkit.lab.faults import Faults
from testkit.lab.hosts import Lab
from testkit.lab.personas import Personas
from testkit.lab.sign_in import SCOPES
from testkit.lab.user_vm import Account
from testkit.manual import Page
from testkit.waiting import wait_for

SERVICE = "https://vault.services.lab.test:8200"
VO = "vo.access.egi.eu"
NODE = "https://vault-infn.lab.test:8200"  # for the job's VM, which has no resolver
# Runs the `secret` command of EGI's unpatched package, which is installed for the other subcommands.
UNPATCHED = r"""
unpatched() {
  REQUESTS_CA_BUNDLE=/etc/ssl/certs/ca-certificates.crt /opt/fedcloudclient/current/bin/python -c '
import sys
sys.meta_path[:] = [each for each in sys.meta_path if type(each).__name__ != "FixingFinder"]
from fedcloudclient.cli import cli
cli()
' "$@"
}
"""
CURL = "curl --silent --show-error --fail --config headers"
# The token is in a file, because a process list shows command lines.
HEADERS = 'umask 077; printf \'header = "X-Vault-Token: %s"\\n\' "$TOKEN" > headers; '
AGENT_FILES = ".oidc-agent .config/oidc-agent .config/fedcloud/config.yaml agent encryption generated"


@pytest.fixture(scope="session")
def ada(lab: Lab) -> Account:
    """The account of a user with the EGI client and some Debian packages."""
    for host, packages in (("vm", "curl oidc-agent-cli"), ("vm-job", "curl")):
        lab.ssh(
            host,
            f"dpkg --status {packages} > /dev/null 2>&1 || {{ apt-get -qq update && DEBIAN_FRONTEND=noninteractive "
            f"apt-get install -qq --yes --no-install-recommends {packages}; }}",
        )
    release = f"{lab.resource}-vault-infn:/opt/openbao/current/bao"
    lab.podman("cp", release, f"{lab.resource}-vm:/usr/local/bin/bao")
    return Account(lab, "vm")


@pytest.fixture(scope="session")
def job(lab: Lab, ada: Account) -> Account:
    """The account of a job on another VM, which has only curl and the service's CA."""
    ca = (lab.state / "ca/ca.crt").read_text()
    lab.ssh("vm-job", "cat > /usr/local/share/ca-certificates/lab.crt && update-ca-certificates > /dev/null 2>&1", stdin=ca)
    return Account(lab, "vm-job", "job")


@pytest.fixture(scope="session")
def signed_in(lab: Lab) -> dict[str, str]:
    """Environment variables with an access token."""
    return {"FEDCLOUD_OIDC_ACCESS_TOKEN": Checkin(lab).token("ada")}


@pytest.fixture(scope="session")
def subject(lab: Lab) -> str:
    return Checkin(lab).people["ada"]


@pytest.fixture
def locker(ada: Account, signed_in: dict[str, str]) -> dict[str, str]:
    """Environment variables with the token of a new locker."""
    return {"FEDCLOUD_LOCKER_TOKEN": ada.run("fedcloud secret locker create", signed_in).strip()}


# --- the role -------------------------------------------------------------------------------------------------------------


@pytest.mark.long
def test_a_second_run_changes_nothing(lab: Lab, ada: Account) -> None:
    assert lab.play("deploy/client.yml").recap("changed") == 0


@pytest.mark.long
def test_check_mode_after_the_installation_shows_no_change(lab: Lab, ada: Account) -> None:
    assert lab.play("deploy/client.yml", "--check", "--diff").recap("changed") == 0


@pytest.mark.long
def test_an_interrupted_installation_is_completed(lab: Lab, ada: Account) -> None:
    home = lab.ssh("vm", "readlink --canonicalize /opt/fedcloudclient/current").strip()
    lab.ssh("vm", f"rm -r {home}/complete {home}/lib/python3*/site-packages/click")
    lab.play("deploy/client.yml")
    assert "openstack" in ada.run("fedcloud --help")


@pytest.mark.long
def test_the_upstream_fedcloud_script_runs_our_secret_command(ada: Account) -> None:
    assert "logout" in ada.run("/opt/fedcloudclient/current/bin/fedcloud secret --help")


@pytest.mark.long
def test_the_installed_fedcloudclient_library_is_patched(ada: Account) -> None:
    session = Page("docs/other-tools.md").section("Install the client on VMs").block("fedcloudclient_mend")
    command, output = session.removeprefix("$ ").splitlines()

    assert json.loads(ada.run(command)) == json.loads(output)
    assert json.loads(ada.try_run(f"exec 2> /dev/null; {command} --without-mends").output)["faults"]


@pytest.mark.long
def test_a_token_in_the_system_wide_settings_is_refused(lab: Lab) -> None:
    run = lab.run("deploy/client.yml", "--extra-vars", '{"fedcloud_client_settings": {"vault_token": "s.secret"}}')
    assert run.returncode != 0
    assert "every user of the VM can read them" in run.text
    assert "s.secret" not in run.text


# --- with an access token -------------------------------------------------------------------------------------------------


def test_secrets_can_be_stored_read_listed_and_deleted(ada: Account, signed_in: dict[str, str]) -> None:
    ada.run("fedcloud secret put app/db user=ada password='a b=c'; fedcloud secret put app/other k=v", signed_in)
    assert ada.run("fedcloud secret get app/db password", signed_in) == "a b=c"
    assert ada.run("fedcloud secret list app", signed_in).split() == ["db", "other"]
    ada.run("fedcloud secret delete app/db", signed_in)
    assert ada.run("fedcloud secret list app", signed_in).split() == ["other"]
    assert ada.try_run("fedcloud secret get app/db", signed_in).code == 1


@pytest.mark.long
def test_the_client_falls_back_to_another_node_when_its_server_hangs(
    lab: Lab, ada: Account, signed_in: dict[str, str]
) -> None:
    """DNS failover cannot help here, because the VM resolves the generic name from /etc/hosts."""
    address = lab.ssh("vm", "getent ahostsv4 vault.services.lab.test").split()[0]
    (node,) = (each for each in lab.nodes if lab.addresses[each] == address)
    script = "fedcloud secret put by-node k=v; fedcloud secret get by-node k; fedcloud secret delete by-node"

    with Faults(lab).hung(node):
        assert ada.run(script, signed_in) == "v"


@pytest.mark.long
def test_put_drops_a_key_only_with_force(ada: Account, signed_in: dict[str, str]) -> None:
    ada.run("fedcloud secret put again k=1 old=x", signed_in)
    assert ada.try_run("fedcloud secret put again k=2", signed_in).code == 1
    ada.run("fedcloud secret put again k=2 --force", signed_in)
    assert json.loads(ada.run("fedcloud secret get again -f json", signed_in)) == {"k": "2"}


@pytest.mark.parametrize(
    "put",
    [
        "fedcloud secret put forms @both.json",
        "fedcloud secret put forms @both.yaml",
        "fedcloud secret put forms - < both.yaml",
        "fedcloud secret put forms user=@user password=- < password",
    ],
)
@pytest.mark.long
def test_values_can_be_read_from_files_and_standard_input(ada: Account, signed_in: dict[str, str], put: str) -> None:
    files = """
        printf '{"user": "ada", "password": "p\\\\u00e4ss"}' > both.json
        printf 'user: ada\\npassword: päss\\n' > both.yaml
        printf ada > user; printf päss > password
    """
    ada.run(files + put, signed_in)
    assert json.loads(ada.run("fedcloud secret get forms -f json", signed_in)) == {"user": "ada", "password": "päss"}
    assert yaml.safe_load(ada.run("fedcloud secret get forms -f yaml", signed_in)) == {"user": "ada", "password": "päss"}


@pytest.mark.long
def test_a_binary_file_comes_back_as_it_was(ada: Account, signed_in: dict[str, str]) -> None:
    ada.run(
        """head -c 380000 /dev/urandom > key.p12
        fedcloud secret put binary key=@key.p12 --binary-file
        fedcloud secret get binary key --binary-file --output-file back.p12
        cmp key.p12 back.p12
        fedcloud secret get binary key --binary-file > piped.p12
        cmp key.p12 piped.p12
        test "$(stat --format %a back.p12)" = 600""",
        signed_in,
    )


@pytest.mark.long
def test_encrypted_values_can_only_be_read_with_the_right_passphrase(
    lab: Lab, ada: Account, signed_in: dict[str, str], subject: str, personas: Personas
) -> None:
    ada.run("fedcloud secret put sealed password=clear.text --encrypt-key 'pass phrase'", signed_in)
    stored = lab.api("vault-infn", "GET", f"secrets/users/{subject}/sealed", token=personas.token("ada")).body["data"]
    assert set(stored) == {"password", "fedcloud_salt"}
    assert "clear.text" not in json.dumps(stored)  # base64 has no dot, so the ciphertext cannot match by chance
    assert ada.run("fedcloud secret get sealed password --decrypt-key 'pass phrase'", signed_in) == "clear.text"
    wrong = ada.try_run("fedcloud secret get sealed password --decrypt-key wrong", signed_in)
    assert (wrong.code, "clear.text" in wrong.output) == (1, False)


@pytest.mark.long
def test_an_error_is_printed_as_one_line(ada: Account, signed_in: dict[str, str]) -> None:
    done = ada.try_run("fedcloud secret get nowhere", signed_in)
    assert (done.code, done.output) == (1, "Error: nowhere: there is no such secret\n")


def test_an_invalid_token_is_refused(ada: Account) -> None:
    done = ada.try_run("fedcloud secret list", {"FEDCLOUD_OIDC_ACCESS_TOKEN": "eyJhbGciOiJub25lIn0.eyJzdWIiOiJ4In0."})
    assert (done.code, "Login refused" in done.output) == (1, True)


def test_the_client_works_under_cron_with_oidc_access_token(ada: Account, signed_in: dict[str, str]) -> None:
    token = {"OIDC_ACCESS_TOKEN": signed_in["FEDCLOUD_OIDC_ACCESS_TOKEN"]}
    ada.run("/usr/local/bin/fedcloud secret put cron k=v && /usr/local/bin/fedcloud secret get cron k", token, login=False)


@pytest.mark.long
def test_user_settings_take_precedence_over_system_settings(ada: Account, signed_in: dict[str, str]) -> None:
    other = "https://vault-ifca.lab.test:8200"
    show = "fedcloud config show --output-format JSON"
    assert json.loads(ada.run(show))["vault_endpoint"] == SERVICE
    assert json.loads(ada.run(show, {"FEDCLOUD_VAULT_ENDPOINT": other}))["vault_endpoint"] == other
    ada.run("fedcloud secret put elsewhere k=v", signed_in | {"FEDCLOUD_VAULT_ENDPOINT": other})
    assert ada.run("fedcloud secret get elsewhere k", signed_in) == "v"


def test_a_certificate_of_an_unknown_ca_is_refused(lab: Lab, ada: Account, signed_in: dict[str, str]) -> None:
    address = f"https://{lab.addresses['vault-infn']}:8200"  # the certificate is not valid for an IP address
    done = ada.try_run("fedcloud secret list", signed_in | {"FEDCLOUD_VAULT_ENDPOINT": address})
    assert (done.code, "CERTIFICATE_VERIFY_FAILED" in done.output) == (1, True)


@pytest.mark.long
def test_a_command_runs_with_secrets_and_with_the_callers_umask_and_python_path(
    ada: Account, signed_in: dict[str, str]
) -> None:
    show = 'umask; echo "$SECRET_K $PYTHONPATH ${FEDCLOUD_OIDC_ACCESS_TOKEN-none}"; exit 7'
    script = f"fedcloud secret put to-run k=v; umask 002; PYTHONPATH=/own fedcloud secret run to-run -- sh -c '{show}'"
    done = ada.try_run(script, signed_in)
    assert (done.code, done.output) == (7, "0002\nv /own none\n")


# --- with a cached token --------------------------------------------------------------------------------------------------


@pytest.mark.long
def test_commands_use_the_cached_token_from_login_until_logout(lab: Lab, ada: Account, personas: Personas) -> None:
    """Uses Dan, to show that the login works for a user who belongs to no VO."""
    dan = Account(lab, "vm", "dan")
    done = dan.try_device_login("fedcloud secret login", "dan")
    assert done.code == 0, done.output
    assert dan.run("fedcloud secret put first/one k=v; fedcloud secret list --recursive") == "first/one\n"
    assert "drop 'k'" in dan.try_run("fedcloud secret put first/one slip=1").output
    dan.run("fedcloud secret put first/one slip=1 --force")
    dan.run("fedcloud secret undo first/one; fedcloud secret patch first/one more=2")
    assert dan.try_run("false | fedcloud secret put first/one k=-").code == 1
    assert dan.run("fedcloud secret get first/one -f env") == "SECRET_K='v'\nSECRET_MORE='2'\n"
    assert "can be opened once" in dan.run("secrets-for-vm first/one > /dev/null; fedcloud secret delete first/one")
    assert ada.try_run("ls /home/dan/.config/fedcloud/logins").code != 0
    locker = {"FEDCLOUD_LOCKER_TOKEN": dan.run("fedcloud secret locker create --ttl 2h").strip()}
    dan.run("fedcloud secret put job k=v", locker)

    assert "deleted the locker" in dan.run("fedcloud secret logout")

    assert "No login found" in dan.try_run("fedcloud secret list").output
    assert dan.try_run("fedcloud secret get job", locker).code == 1


# --- EGI's own `secret` ---------------------------------------------------------------------------------------------------


@pytest.mark.long
def test_patched_and_unpatched_clients_read_each_others_secrets(
    ada: Account, signed_in: dict[str, str], personas: Personas
) -> None:
    # The unpatched client only works with a token of the service, not with an access token.
    assert ada.try_run(UNPATCHED + "unpatched secret put theirs k=v", signed_in).code == 1
    token = {"FEDCLOUD_VAULT_TOKEN": personas.token("ada")}
    ada.run(
        UNPATCHED + "head -c 99 /dev/urandom > f; unpatched secret put theirs k=v; unpatched secret put file f=@f -b", token
    )
    assert ada.run("fedcloud secret get theirs k", signed_in) == "v"
    ada.run("fedcloud secret get file f -b > g; cmp f g", signed_in)
    ada.run("fedcloud secret put ours k=v; fedcloud secret put ours-sealed k=v -e passphrase", signed_in)
    assert ada.run(UNPATCHED + "unpatched secret get ours k", token) == "v"
    assert ada.run(UNPATCHED + "unpatched secret get ours-sealed k -d passphrase", token) == "v"


@pytest.mark.long
def test_the_patched_client_decrypts_secrets_of_an_unpatched_one(ada: Account, locker: dict[str, str]) -> None:
    ada.run(UNPATCHED + "unpatched secret put theirs k=v --encrypt-key passphrase", locker)
    assert ada.run("fedcloud secret get theirs k --decrypt-key passphrase", locker) == "v"


# --- lockers --------------------------------------------------------------------------------------------------------------


@pytest.mark.long
def test_a_locker_is_written_read_checked_and_revoked(ada: Account, locker: dict[str, str]) -> None:
    ada.run("fedcloud secret put in/it k=v; fedcloud secret put sealed k=v -e passphrase", locker)
    assert ada.run("fedcloud secret get in/it k", locker) == "v"
    assert ada.run("fedcloud secret get sealed k -d passphrase", locker) == "v"
    assert ada.run("fedcloud secret list", locker).split() == ["in/", "sealed"]
    token_info = json.loads(ada.run("fedcloud secret locker check -f json", locker))
    assert (token_info["policies"], token_info["num_uses"], token_info["renewable"]) == (["default"], 4, False)
    assert 86_000 < token_info["ttl"] <= 86_400
    ada.run("fedcloud secret delete in/it", locker)
    assert ada.try_run("fedcloud secret get in/it", locker).code == 1
    ada.run("fedcloud secret locker revoke", locker)
    assert ada.try_run("fedcloud secret list", locker).code == 1


@pytest.mark.long
def test_a_locker_takes_a_file_of_five_hundred_kilobytes(ada: Account, locker: dict[str, str]) -> None:
    ada.run(
        "head -c 375000 /dev/urandom > f; fedcloud secret put file f=@f -b; fedcloud secret get file f -b -o g; cmp f g",
        locker,
    )


@pytest.mark.long
def test_a_locker_has_the_requested_lifetime_and_number_of_uses(ada: Account, signed_in: dict[str, str]) -> None:
    output = ada.run("fedcloud secret locker create --ttl 100h --num-uses 2 --verbose --output-format json", signed_in)
    token_info = json.loads(output)
    assert (token_info["lease_duration"], token_info["num_uses"], token_info["token_policies"]) == (360_000, 2, ["default"])
    locker = {"FEDCLOUD_LOCKER_TOKEN": token_info["client_token"]}
    assert json.loads(ada.run("fedcloud secret locker check -f json", locker))["explicit_max_ttl"] == 0


def test_a_job_gets_its_secrets_with_curl_and_nothing_but_the_locker(
    ada: Account, job: Account, locker: dict[str, str]
) -> None:
    ada.run("fedcloud secret put job password=open-sesame", locker)
    token = {"TOKEN": locker["FEDCLOUD_LOCKER_TOKEN"]}
    got = job.run(f"{HEADERS}{CURL} {NODE}/v1/cubbyhole/job", token)
    assert json.loads(got)["data"] == {"password": "open-sesame"}
    job.run(f"{HEADERS}{CURL} --request POST {NODE}/v1/auth/token/revoke-self", token)
    assert job.try_run(f"{HEADERS}{CURL} {NODE}/v1/cubbyhole/job", token).code == 22  # HTTP error


def test_the_second_use_of_a_single_use_locker_fails_and_is_in_the_audit_log(
    lab: Lab, ada: Account, job: Account, signed_in: dict[str, str]
) -> None:
    place = f"cubbyhole/once-{time.time_ns()}"
    token = ada.run("fedcloud secret locker create --num-uses 2", signed_in).strip()  # one to fill it, one to open it
    ada.run(f"fedcloud secret put {place.removeprefix('cubbyhole/')} k=v", {"FEDCLOUD_LOCKER_TOKEN": token})
    opening = f"{HEADERS}{CURL} {NODE}/v1/{place}"
    assert json.loads(job.run(opening, {"TOKEN": token}))["data"] == {"k": "v"}
    assert job.try_run(opening, {"TOKEN": token}).code == 22

    # Find the second use in the audit log, in the way that docs/client.md suggests for alerts.
    entries = [entry for entry in audited(lab, place) if entry["type"] == "request"]
    last_allowed = next(entry for entry in entries if entry["auth"].get("remaining_uses") == 1)
    refused = next(entry for entry in entries if "permission denied" in entry.get("error", ""))
    assert refused["request"]["client_token"] == last_allowed["request"]["client_token"] != token
    assert refused["request"]["remote_address"] == lab.addresses["vm-job"]
    assert "accessor" not in refused["auth"]


def audited(lab: Lab, path: str) -> list[dict[str, Any]]:
    """Return the entries for a path in the audit file of the active node."""
    lines = lab.ssh(lab.active(), f"grep --fixed-strings {path} /var/log/openbao/audit.log").splitlines()
    return [json.loads(line) for line in lines]


# --- without the client ---------------------------------------------------------------------------------------------------


def test_secrets_can_be_managed_with_bao(ada: Account, signed_in: dict[str, str], subject: str) -> None:
    """As in EGI's documentation, but with the token in a file."""
    session = f"""umask 077; printf %s "$FEDCLOUD_OIDC_ACCESS_TOKEN" > jwt
        export VAULT_TOKEN=$(bao write -field=token auth/jwt/login jwt=@jwt)
        home=secrets/users/{subject}
        bao kv put $home/cli k=v > /dev/null
        echo $(bao kv get -field=k $home/cli)
        bao kv list -format=json $home | grep -c '"cli"'
        bao write $home/cli k=w > /dev/null
        echo $(bao read -field=k $home/cli)
        bao kv delete $home/cli > /dev/null
        bao token revoke -self > /dev/null"""
    assert ada.run(session, signed_in).split() == ["v", "1", "w"]


def test_members_share_a_secret_on_a_vm_without_a_browser(ada: Account, signed_in: dict[str, str]) -> None:
    """Follows docs/client.md. The VO's folder needs a device login, because access tokens have no entitlements."""
    refused = ada.try_run(
        f"secrets-for-vm secrets/vos/{VO}/app/db", {"OIDC_ACCESS_TOKEN": signed_in["FEDCLOUD_OIDC_ACCESS_TOKEN"]}
    )
    assert (refused.code, f"secrets-for-vm --login {VO}" in refused.output) == (1, True), refused.output

    member = {"VAULT_TOKEN": ada.log_in_for_vo("ada", VO)}
    ada.run(f"fedcloud secret put --vo {VO} app/db password=from-ada", member)
    assert ada.run(f"fedcloud secret list --vo {VO} app", member).split() == ["db"]
    assert ada.run(f"bao kv get -field=password secrets/vos/{VO}/app/db", member).strip() == "from-ada"
    assert "can be opened once" in ada.run(f"secrets-for-vm secrets/vos/{VO}/app/db > /dev/null", member)


@pytest.mark.long
@pytest.mark.parametrize("program", ["secrets-for-vm", "bao"])
def test_a_vo_login_of_the_manual_gives_access_to_personal_and_vo_folders(ada: Account, program: str) -> None:
    recipe = Page("docs/client.md").block("callbackmode=device", {"https://vault.services.fedcloud.eu:8200": SERVICE})
    address, *logins = re.split(r"(?m)^(?=token=)", recipe)
    (log_in,) = (each for each in logins if program in each.split()[0])
    script = f'{address}{log_in}printf %s "$VAULT_TOKEN"'
    ben = ada.try_device_login(f"bash -c {shlex.quote(script)}", "ben")
    assert ben.code == 0, ben.output
    own = "fedcloud secret put own k=v; fedcloud secret get own k"
    assert ada.run(own, {"FEDCLOUD_VAULT_TOKEN": ben.output}) == "v"
    shared = f"fedcloud secret put --vo {VO} b k=v; fedcloud secret get --vo {VO} b k; fedcloud secret delete --vo {VO} b"
    assert ada.run(shared, {"VAULT_TOKEN": ben.output}) == "v"


def test_an_access_token_with_entitlements_gives_access_to_the_vo_folder(lab: Lab, ada: Account) -> None:
    signed_in = {"FEDCLOUD_OIDC_ACCESS_TOKEN": Checkin(lab).token("ada", WITH_ENTITLEMENTS)}
    log_in = """umask 077; printf %s "$FEDCLOUD_OIDC_ACCESS_TOKEN" > jwt
        export VAULT_TOKEN=$(bao write -field=token auth/jwt/login role=vo.access.egi.eu jwt=@jwt)
    """
    ada.run(log_in + "bao kv put secrets/vos/vo.access.egi.eu/shared k=from-ada", signed_in)
    ben = {"FEDCLOUD_OIDC_ACCESS_TOKEN": Checkin(lab).token("ben", WITH_ENTITLEMENTS)}
    assert ada.run(log_in + "bao kv get -field=k secrets/vos/vo.access.egi.eu/shared", ben).strip() == "from-ada"


def test_secrets_can_be_managed_with_curl(ada: Account, signed_in: dict[str, str], subject: str) -> None:
    session = f"""umask 077; printf '{{"jwt": "%s"}}' "$FEDCLOUD_OIDC_ACCESS_TOKEN" > login
        curl --silent --fail --data @login {SERVICE}/v1/auth/jwt/login > answer
        TOKEN=$(sed 's/.*"client_token":"\\([^"]*\\)".*/\\1/' answer)
        {HEADERS}
        printf '{{"k": "by curl"}}' | {CURL} --data @- {SERVICE}/v1/secrets/users/{subject}/curl
        {CURL} {SERVICE}/v1/secrets/users/{subject}/curl
        {CURL} --request DELETE {SERVICE}/v1/secrets/users/{subject}/curl"""
    assert json.loads(ada.run(session, signed_in))["data"] == {"k": "by curl"}


@pytest.fixture
def agent(lab: Lab, ada: Account) -> Iterator[str]:
    """Shell commands that connect to an oidc-agent with an account `egi`, created with the device flow."""
    ada.run(f"rm -rf {AGENT_FILES}; oidc-agent > agent; umask 077; head -c 18 /dev/urandom | base64 > encryption")
    attach = ". ./agent > /dev/null; "
    generate = (
        f"oidc-gen --manual --issuer {ISSUER} --client-id fedcloud-cli --client-secret '' --scope '{SCOPES}' "
        "--port 43985 --flow device --no-url-call --confirm-default --pw-file=encryption egi"
    )
    ada.run(f'{attach} setsid --fork timeout 60 sh -c "{generate}; echo \\"ended: \\$?\\"" > generated 2>&1')
    device = wait_for_text(ada, r"(https://\S+/device)\s+And enter the code: (\S+)")
    Checkin(lab).authorize(f"{device[1]}?user_code={device[2]}", "ada")
    wait_for_text(ada, r"ended: 0")
    try:
        yield attach
    finally:
        ada.run(f"{attach} oidc-agent --kill > /dev/null; rm -rf {AGENT_FILES}")


def wait_for_text(ada: Account, pattern: str) -> re.Match[str]:
    """Wait until oidc-gen has printed something."""
    found: list[re.Match[str]] = []

    def printed() -> bool:
        found[:] = [match for match in [re.search(pattern, ada.try_run("cat generated").output)] if match]
        return bool(found)

    wait_for(printed, 20, f"oidc-gen to print {pattern}")
    return found[0]


@pytest.mark.long
def test_the_client_gets_its_access_token_from_oidc_agent(ada: Account, agent: str) -> None:
    """The commands name no oidc-agent account, so the client must use its default, `egi`."""
    ada.run(agent + "fedcloud secret put by-agent k=v")
    assert ada.run(agent + "fedcloud secret get by-agent k") == "v"
    locker = ada.run(agent + "fedcloud secret locker create").strip()
    ada.run("fedcloud secret put in-locker k=v", {"FEDCLOUD_LOCKER_TOKEN": locker})


def test_no_token_is_saved_by_the_client(ada: Account, agent: str, locker: dict[str, str]) -> None:
    ada.run(agent + "fedcloud token check --oidc-agent-account egi", locker)
    token = locker["FEDCLOUD_LOCKER_TOKEN"]
    assert ada.run("test ! -e .config/fedcloud/config.yaml; cat .config/fedcloud/logs/*").count(token) == 0
