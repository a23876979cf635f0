"""Writes a new secret five times a second through a generic name. Prints a line of JSON for each acknowledged write.

Runs on a VM. Standard input has its settings as JSON. It asks the DNS server before each write, so no TTL delays it.
"""

import http.client
import itertools
import json
import socket
import ssl
import struct
import sys
import time
from contextlib import suppress


def resolve(name, server):
    question = b"".join(bytes([len(label)]) + label.encode() for label in name.split(".")) + b"\0\0\1\0\1"
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as udp:
        udp.settimeout(1)
        udp.sendto(struct.pack("!6H", 1, 0, 1, 0, 0, 0) + question, (server, 53))
        response = udp.recv(512)
    start = 12 + len(question) + 12  # after the header, the question, and the fixed part of the first record
    return socket.inet_ntoa(response[start : start + 4])


def main():
    settings = json.load(sys.stdin)
    trust = ssl.create_default_context(cadata=settings["ca"])
    for number in itertools.count():
        time.sleep(0.2)
        with suppress(OSError, http.client.HTTPException):
            address, path = resolve(settings["name"], settings["dns"]), f"{settings['folder']}/{number}"
            connection = http.client.HTTPSConnection(settings["name"], 8200, timeout=3, context=trust)
            connection.sock = trust.wrap_socket(
                socket.create_connection((address, 8200), 3), server_hostname=settings["name"]
            )
            connection.request("POST", f"/v1/{path}", json.dumps({"n": number}), {"X-Vault-Token": settings["token"]})
            if connection.getresponse().status == 204:
                print(json.dumps({"time": time.time(), "path": path, "n": number, "at": address}), flush=True)
            connection.close()


if __name__ == "__main__":
    main()
