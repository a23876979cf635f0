"""Runs the operations on users, and the check for drift, as an operator."""

from testkit.local.configured import OPERATOR
from testkit.local.personas import PersonaService
from testkit.local.plugins import run_plugin


def run_as_operator(service: PersonaService, name: str, **options):
    cluster, people = (
        service.server.cluster,
        {"people": [{"name": "alice", "subject": OPERATOR}]} if name == "person" else {},
    )
    jwt = service.checkin.token(OPERATOR)
    return run_plugin(name, nodes=cluster.arguments, ca_file=str(cluster.ca_file), jwt=jwt, **people, **options)


def drift_check(service: PersonaService, **options):
    login = {"jwt": service.checkin.token(OPERATOR), "login_role": "operator"}
    return service.server.drift(service.declared, **login, **options).succeeded()
