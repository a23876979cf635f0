"""Plans a declaration as the job of a pull request does."""

from ansible.template import trust_as_template

from ansible_collections.egi.secrets.plugins.plugin_utils.api.login import REVIEW
from testkit.inventories import Inventory

JOB = {"aud": "egi-secrets-review", "repository_id": "42", "event_name": "pull_request"}


def declared(service, **variables):
    role = Inventory("lab", **service.variables | variables).templar("vault-iisas", "vault_config")
    return role.template(trust_as_template("{{ __vault_config_declared }}"))


def as_job(service, declaration, claims=JOB, **options):
    return service.server.plan(declaration, jwt=service.checkin.token("job", **claims), login_role=REVIEW, **options)
