"""An operator who declares CAs in the lab's configuration, and follows their runbooks."""

from testkit.local.configured import OPERATOR
from testkit.local.recipes.shells import PRODUCTION, environment, run
from testkit.local.reconcile.review import declared
from testkit.manual import Page

OLD_RULE = 'path "pki/issue/web" {\n  capabilities = ["update"]\n}\n'
CLIENT_LOGIN = {
    "vault_config_policies": [{"name": "issuing", "file": "issuing.hcl"}],
    "vault_config_roles": [
        {"auth": "approle", "name": "issuing", "settings": {"token_policies": ["issuing"], "token_ttl": "10m"}},
    ],
}


def mount(path, ttl):
    root = {"common_name": f"CA of {path}", "ttl": ttl, "key_type": "ec"}
    role = {"allowed_domains": ["example.org"], "allow_subdomains": True, "max_ttl": "72h"}
    objects = {"root/generate/internal": root, "roles/web": role}
    return {"path": path, "type": "pki", "tune": {"max_lease_ttl": "3650d"}, "objects": objects}


def run_config(node, mounts, rules=OLD_RULE, remove=(), logins=CLIENT_LOGIN):
    """Apply an inventory as an operator, with the action that the playbook apply_config runs. Return its problems."""
    service, folder = node.service, node.file.parent
    (folder / logins["vault_config_policies"][0]["file"]).write_text(rules)
    declaration = declared(service, vault_config_mounts=mounts, **logins)
    options = {"jwt": service.checkin.token(OPERATOR), "policy_dir": str(folder), "remove": list(remove)}
    return service.server.run(declaration, **options).succeeded()["problems"]


def apply(node, *arguments, **options):
    assert run_config(node, *arguments, **options) == []


def operators_shell(node, home):
    """Return a function that runs commands in a shell that has `with_login`, and whose address is the node's."""
    service = node.service
    address = service.environment["VAULT_ADDR"]
    function = Page("docs/engines.md").section("Revoke a certificate").block("with_login()", {PRODUCTION: address})
    shell = environment(home, **{"oidc-token": "printenv ACCESS"}) | {"no_proxy": "*"}
    shell |= dict.fromkeys(("VAULT_CACERT", "CURL_CA_BUNDLE"), str(service.server.cluster.ca_file))

    def paste(commands):
        commands = commands.replace(PRODUCTION, address)
        assert "://" not in commands.replace(address, ""), "these commands would contact another server"
        variables = shell | {"VAULT_ADDR": address, "ACCESS": service.checkin.token(OPERATOR)}
        return run(f"{function}\n{commands}", home, variables)

    return paste
