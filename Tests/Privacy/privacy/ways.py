"""The ways in which people make a site. Each takes its settings from the file or the command that people get."""

import json
import re
import secrets
import tarfile
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple

from servers import CLIENT_OFFSET, HTTP_OFFSET, Failed, Ports, Program

from .network import LOOPBACK, PEER_PORT, SERVERS
from .site import Launch

CHECKOUT = Path(__file__).resolve().parents[3]
# Its first admin came from a command, and `admin access members` followed. It federates.
RECORDING = CHECKOUT / "Tests/Compatibility/data/4c33021f-community"


def found(pattern: str, text: str, source: str) -> str:
    if not (match := re.search(pattern, text, re.MULTILINE | re.DOTALL)):
        raise Failed(f"{source} has nothing like {pattern}")
    return match[1]


def moved(text: str, folder: Path) -> str:
    """Moves the paths of an installed server into the test's folder."""
    return text.replace("/var/lib/starling", str(folder)).replace("/var/backups/starling", str(folder / "backups"))


def from_plan(folder: Path, names: str, *options: str) -> Launch:
    plan = folder / "plan"
    commands = [["starling", "serve", "--name", name, "--data", name, "--plan", f"{plan}/{name}.plan.json", *options] for name in names]
    return Launch(commands, plan / "client.json", plan / "operator.json")


def make_plan(program: Program, port: int = PEER_PORT, **hosts: str) -> None:
    program.must("cluster", "plan", "--servers", ",".join(f"{name}={host}:{port}" for name, host in hosts.items()), "--out", "plan")


def three_machines(program: Program) -> Launch:
    make_plan(program, PEER_PORT, **dict(zip("abc", SERVERS, strict=True)))
    return from_plan(program.home, "abc", "--open")


def behind_proxy(program: Program) -> Launch:
    """The server does not know of the proxy."""
    ports = Ports()
    make_plan(program, ports.first, a=LOOPBACK)
    return replace(from_plan(program.home, "a"), host=LOOPBACK, port=ports.first + HTTP_OFFSET, reserved=ports)


def setup(program: Program) -> Launch:
    """The real command needs systemd, so the server gets the settings that a dry run prints."""
    said = program.must("setup", "--yes", "--dry-run", "--name", "a", "--address", SERVERS[0])
    settings = dict(re.findall(r"^ {6}([a-z-]+): (.*)$", moved(said, program.home), re.MULTILINE))
    if "http" not in settings:
        raise Failed(f"the dry run of `setup` shows no settings: {said}")
    secret = secrets.token_hex(16)
    lines = [f"{name}: {json.dumps(secret if value == '…' else value)}\n" for name, value in settings.items()]
    (program.home / "a.yaml").write_text("".join(lines))
    make_plan(program, a=SERVERS[0])
    return replace(from_plan(program.home, "a", "--config", "a.yaml"), setup_secret=secret)


def container(program: Program) -> Launch:
    text = moved((CHECKOUT / "packaging/Containerfile").read_text().replace("\\\n", ""), program.home)
    _, flag, script = json.loads(found(r"^CMD (\[[^\n]*)", text, "Containerfile"))
    variables = dict(pair.split("=", 1) for line in re.findall(r"^ENV (.*)", text, re.MULTILINE) for pair in line.split())
    plan = program.home / "plan"
    return Launch([["/bin/sh", flag, f'{script} "$@"', "sh"]], plan / "client.json", plan / "operator.json", variables)


def listed(text: str, source: str, variables: dict[str, str]) -> Launch:
    """One server with the file's command. The test's network has no DNS, so it replaces the list of servers."""
    command = ["starling", *found(r"command: \[starling, (serve[^\]]*)\]", text, source).split(", ")]
    variables |= {"STARLING_NAME": "a", "STARLING_CLUSTER_SERVERS": f"a={SERVERS[0]}:{PEER_PORT}"}
    return Launch([command], Path(variables["STARLING_CLIENT_FILE"]), Path(variables["STARLING_OPERATOR_FILE"]), variables)


def compose(program: Program) -> Launch:
    """The file's first service, with only the secret in `.env`."""
    text = moved((CHECKOUT / "packaging/compose.yaml").read_text(), program.home)
    first = text[: text.index("  starling-b:")]
    first = re.sub(r"\$\{\w+:([-+?])([^}]*)\}", lambda use: {"-": use[2], "+": "", "?": secrets.token_hex(32)}[use[1]], first)
    variables = {name: value.strip(' "') for name, value in re.findall(r"\b(STARLING_\w+):( [^,}\n]*)", first)}
    return listed(text, "compose.yaml", variables)


def kubernetes(program: Program) -> Launch:
    text = moved((CHECKOUT / "packaging/kubernetes.yaml").read_text(), program.home).replace("/run/starling", str(program.home))
    variables = {name: value.strip('"') for name, value in re.findall(r"name: (STARLING_\w+),?\s+value: ([^}\n]*)", text)}
    Path(variables["STARLING_CLUSTER_SECRET_FILE"]).write_text(secrets.token_hex(32))
    return listed(text, "kubernetes.yaml", variables)


def recorded(program: Program) -> Launch:
    with tarfile.open(f"{RECORDING}.tar.xz") as archive:
        # The first versions of Python 3.11 have no filters.
        archive.extraction_filter = getattr(tarfile, "data_filter", None)
        archive.extractall(program.home)
    launch = from_plan(program.home, "abc")
    client_port = int(json.loads(launch.client_file.read_text())["servers"][0]["client"].rpartition(":")[2])
    ports = Ports(client_port - CLIENT_OFFSET)
    return replace(launch, host=LOOPBACK, port=ports.first + HTTP_OFFSET, reserved=ports)


class Way(NamedTuple):
    launch: Callable[[Program], Launch]
    # Whether the first admin is made on the page /setup, and not by a command.
    uses_page: bool
    # Whether the last release makes and fills the site.
    needs_old_program: bool = False


WAYS = {
    "page": Way(three_machines, uses_page=True),
    "command": Way(behind_proxy, uses_page=False),
    "setup": Way(setup, uses_page=True),
    "container": Way(container, uses_page=False),
    "compose": Way(compose, uses_page=True),
    "kubernetes": Way(kubernetes, uses_page=False),
    "recorded": Way(recorded, uses_page=False),
    "upgrade-page": Way(setup, uses_page=True, needs_old_program=True),
    "upgrade-command": Way(container, uses_page=False, needs_old_program=True),
}
# These need no network of their own.
ON_LOOPBACK = ("command", "recorded")
