"""Debian's pebble as the certificate authority of machines.py."""

import json
import sys
import time

from machines import Machine

NAME = "starling.example"
# The lifetime of each certificate, in seconds. It is renewed when a third of this is left, but only four times in a week.
LIFETIME = 180


def start_authority(machine: Machine, servers: list[Machine], lifetime: int = LIFETIME) -> None:
    """Starts the authority. The servers trust it, and find it by the name `authority`."""
    place = {"listenAddress": "0.0.0.0:14000", "managementListenAddress": "0.0.0.0:15000", "httpPort": 80, "tlsPort": 443}
    own = {"certificate": "/own.pem", "privateKey": "/own.key", "certificateValidityPeriod": lifetime}
    settings = json.dumps({"pebble": {**place, **own}})
    machine.run(
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout /own.key -out /own.pem -days 9 "
        f"-subj /CN=authority -addext subjectAltName=DNS:authority 2>&1 && echo '{settings}' > /pebble.json"
    )
    # Without AUTHZREUSE=0, half of the renewals would skip the challenge.
    variables = "-E PEBBLE_VA_NOSLEEP=1 -E PEBBLE_WFE_NONCEREJECT=0 -E PEBBLE_AUTHZREUSE=0"
    machine.run(f"systemd-run --unit=pebble {variables} pebble -config /pebble.json")
    machine.run("until curl -skf https://localhost:15000/roots/0 -o /roots.pem; do sleep 0.1; done")
    trusted = machine.run("cat /own.pem")
    for server in servers:
        (server.root / "usr/local/share/ca-certificates/authority.crt").write_text(trusted, encoding="ascii")
        server.run(f"update-ca-certificates && echo '{machine.address} authority' >> /etc/hosts")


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
