"""Debian's pebble as the certificate authority of machines.py."""

import json
import sys
import time

from machines import Machine

NAME = "starling.example"
# The lifetime of each certificate, in seconds. It is renewed when a third of this is left, but only four times in a week.
LIFETIME = 180
# The authority of `setup --acme`, unless a flag names another one.
LETS_ENCRYPT = "acme-v02.api.letsencrypt.org"
# Let's Encrypt has its directory at /directory of port 443, and pebble at /dir. The directory leads clients to pebble's own port.
DIRECTORY = """
import http.server, os, ssl
os.chdir("/srv/acme")
server = http.server.ThreadingHTTPServer(("", 443), http.server.SimpleHTTPRequestHandler)
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain("/own.pem", "/own.key")
server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
server.serve_forever()
"""


def start_authority(machine: Machine, servers: list[Machine], lifetime: int = LIFETIME) -> None:
    """Starts the authority. The servers trust it, and find it by the name `authority` and by that of Let's Encrypt."""
    place = {"listenAddress": "0.0.0.0:14000", "managementListenAddress": "0.0.0.0:15000", "httpPort": 80, "tlsPort": 443}
    own = {"certificate": "/own.pem", "privateKey": "/own.key", "certificateValidityPeriod": lifetime}
    settings = json.dumps({"pebble": {**place, **own}})
    machine.run(
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout /own.key -out /own.pem -days 9 "
        f"-subj /CN=authority -addext subjectAltName=DNS:authority,DNS:{LETS_ENCRYPT} 2>&1 && echo '{settings}' > /pebble.json"
    )
    # Without AUTHZREUSE=0, half of the renewals would skip the challenge.
    variables = "-E PEBBLE_VA_NOSLEEP=1 -E PEBBLE_WFE_NONCEREJECT=0 -E PEBBLE_AUTHZREUSE=0"
    machine.run(f"systemd-run --unit=pebble {variables} pebble -config /pebble.json")
    machine.run("until curl -skf https://localhost:15000/roots/0 -o /roots.pem; do sleep 0.1; done")
    (machine.root / "directory.py").write_text(DIRECTORY, encoding="ascii")
    machine.run(f"curl -skf -H 'Host: {LETS_ENCRYPT}:14000' https://localhost:14000/dir --create-dirs -o /srv/acme/directory")
    machine.run("systemd-run --unit=directory python3 /directory.py")
    machine.wait("curl -skf https://localhost/directory")
    trusted = machine.run("cat /own.pem")
    for server in servers:
        (server.root / "usr/local/share/ca-certificates/authority.crt").write_text(trusted, encoding="ascii")
        server.run(f"update-ca-certificates && echo '{machine.address} authority {LETS_ENCRYPT}' >> /etc/hosts")


def orders(authority: Machine) -> tuple[int, int]:
    """The numbers of orders and of issued certificates."""
    log = authority.run("journalctl -u pebble -o cat --no-pager")
    return log.count("Added order"), log.count("Issued certificate")


def serial(authority: Machine, machine: Machine) -> str:
    shown = f"openssl s_client -connect {machine.address}:443 -servername {NAME} </dev/null 2>/dev/null"
    return authority.run(f"{shown} | openssl x509 -noout -serial")


def common_serial(authority: Machine, machines: list[Machine]) -> str:
    """Returns the serial number of the certificate that all machines have, once one of them has passed it on."""
    for _ in range(120):
        serials = {serial(authority, machine) for machine in machines}
        if len(serials) == 1:
            return serials.pop()
        time.sleep(1)
    sys.exit(f"the servers have different certificates: {serials}")


def wait_for_renewal(authority: Machine, machines: list[Machine], before: str) -> None:
    """Waits until all machines have a certificate with another serial number than `before`."""
    deadline = time.monotonic() + 2 * LIFETIME
    while common_serial(authority, machines) == before:
        if time.monotonic() > deadline:
            sys.exit("nobody renews the certificate")
        time.sleep(2)
