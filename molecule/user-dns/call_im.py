"""Calls the Infrastructure Manager's connector for EGI's Dynamic DNS, pointed at the lab. Exit code 3: it reports a failure.

Usage: call_im.py URL ADDRESS_OF_URL METHOD HOST ADDRESS < ACCESS_TOKEN
"""

import logging
import socket
import sys
from types import SimpleNamespace

from IM.auth import Authentication
from IM.CloudInfo import CloudInfo
from IM.connectors.EGI import EGICloudConnector

url, server, method, host, address = sys.argv[1:]
resolve = socket.getaddrinfo
socket.getaddrinfo = lambda _, *others, **named: resolve(server, *others, **named)  # so it can reach nothing else
EGICloudConnector.DYDNS_URL = url
logging.basicConfig()

connector = EGICloudConnector(CloudInfo(), SimpleNamespace(id="lab"))
login = Authentication([{"type": "InfrastructureManager", "token": sys.stdin.read()}])
vm = SimpleNamespace(set_tls_certificate=lambda _name, _domain, _key, chain: print(chain))
first = [vm] if method == "create_tls_certificate" else []
sys.exit(0 if getattr(connector, method)(*first, "*", f"{host}.", address, login) else 3)
