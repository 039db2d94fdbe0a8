"""The doors of the platform's first clients: XML-RPC with a user's adaptor and with the names, and what is told by UDP."""

import socket
import xmlrpc.client

from servers import free_ports

from . import recorded
from .cluster import ANSWERING, Cluster
from .comparison import differences

# Which door, which method, and with what. Later ones find what earlier ones did.
CALLS = (
    ("ada", "_out", ["ada", "hello", "from the first days"]),
    ("ada", "_out", ["ada", "numbers", [1, 2.5, True, None, {"a": "b"}]]),
    ("ada", "_rdall", ["ada", None, None]),
    ("ada", "_rd_all", [None, {"class": "String"}, {"regexp": "^from"}]),
    ("ada", "_rdp", ["nobody", None, None]),
    ("ada", "_rd", [None, "hello", None], 0),
    ("ada", "_in", [None, "hello", None], 1),
    ("ada", "_inp", [None, "hello", None]),
    ("ada", "_inp", [None, {"nonsense": 1}, None]),
    ("ada", "_nonsense", []),
    ("ada", "_out"),
    ("everybody", "_out", ["ben", "hello", "from the other door"]),
    ("everybody", "_rdp", ["ben", None, None]),
    ("names", "_rdp", ["ada", "adapter", None]),
    ("names", "_rdp", ["ada", "start", None]),
    ("names", "_rdp", ["users", None]),
    ("names", "_rdp", ["a", "server", None]),
)


def conversation(program, folder, count=0):
    """Returns the adaptors' responses to all calls, and the notifications that they send.

    - count: the number of recorded notifications, which this waits for.
    """
    with Cluster(folder, program) as cluster, socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as heard:
        cluster.run()
        port = free_ports()
        ports = {"ada": port, "everybody": port + 1, "names": port + 2}
        heard.bind(("127.0.0.1", 0))
        file = recorded.copy("adaptor.yaml", folder, notified=heard.getsockname()[1], adaptor=port)
        doors = ["--shared", f"127.0.0.1:{port + 1}", "--naming", f"127.0.0.1:{port + 2}"]
        adaptor = program.start("adaptor", "-c", file, *doors, *cluster.connection(), log=folder / "adaptor.log")
        try:
            # It says a line of each door.
            adaptor.wait_until(lambda: adaptor.output().count("http://") >= len(ports), "the adaptor listens")
            adaptor.wait_until(lambda: call(ports["names"], "_rdp", ["ada", "adapter", None]), "the adaptor has made its name known")
            answers = {f"{door}: {method}{arguments}": call(ports[door], method, *arguments) for door, method, *arguments in CALLS}
            told = hear(heard, count)
        finally:
            code = adaptor.stop()
        places = {f":{number}": f":{name}" for name, number in ports.items()} | {cluster.http["a"]: "SERVER"}
        return placed({"answers": answers, "told": told, "exit": code}, places)


def call(port, method, *arguments):
    """An answer, or which fault there was. The sentences of faults are for people."""
    server = xmlrpc.client.ServerProxy(f"http://127.0.0.1:{port}", allow_none=True)
    try:
        return getattr(server, method)(*arguments)
    except xmlrpc.client.Fault as fault:
        return f"fault {fault.faultCode}"


def hear(listener, count):
    """All datagrams until there is none for a second, but first so many; sorted, as UDP has no order."""
    found = []
    try:
        while True:
            listener.settimeout(ANSWERING if len(found) < count else 1)
            found.append(listener.recv(65_507).decode())
    except TimeoutError:
        return sorted(found)


def placed(value, places):
    """The same with names instead of addresses."""
    if isinstance(value, dict):
        return {key: placed(item, places) for key, item in value.items()}
    if isinstance(value, list):
        return [placed(item, places) for item in value]
    if isinstance(value, str):
        for address, name in places.items():
            value = value.replace(address, name)
    return value


def record(release, program, folder):
    """Notes the whole conversation."""
    recorded.write(f"{release}/first-clients.json", conversation(program, folder))


def check(release, program, folder):
    """Yields what is answered or told otherwise."""
    known = recorded.read(f"{release}/first-clients.json")
    yield from differences(known, conversation(program, folder, len(known["told"])))
