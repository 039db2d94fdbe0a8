"""Three servers, as the recordings were made with them."""

import http.client
import json

import servers
from servers import Failed, wait_until
from servers.browser import Browser
from servers.cluster import NAMES
from servers.instances import HOST

# Seconds for a response, on a busy machine.
ANSWERING = 60


class Cluster(servers.Cluster):
    """The folder has `plan/` and a data directory for each server, as `starling demo` has it."""

    def __init__(self, folder, program, port=None, names=NAMES):
        super().__init__(program, folder, names, port=port)
        self.http = {name: f"{server.host}:{server.web_port}" for name, server in self.servers.items()}
        self.clients = ",".join(f"{server.host}:{server.client_port}" for server in self.servers.values())

    def connection(self, operator=False):
        """The flags with which a command finds this cluster."""
        flags = ["--servers", self.clients, "--client-file", self.client_file, "--request-timeout", str(ANSWERING)]
        return [*flags, "--operator-file", self.operator_file] if operator else flags

    def start(self, *names, options=()):
        """Small log segments spare the disk."""
        super().start(*names, options=["--no-request-limits", "--segment-mebibytes", "1", *options])

    def run(self, *options, leader="a"):
        """Starts all servers, waits for them and hands leadership to one: a leader says more of itself than others do."""
        self.start(options=options)
        self.wait()
        transfer = ["cluster", "transfer", leader, *self.connection(operator=True)]
        # Raft abandons a transfer that takes longer than an election timeout. `commands.txt` checks the command itself.
        wait_until(lambda: self.program.run(*transfer).returncode == 0, f"server {leader} has taken the leadership", ANSWERING)

    def damage(self):
        """Files that servers could not read and set aside. They get what was in them from others: nobody else would notice."""
        found = {name: [file.name for file in (self.folder / name).iterdir() if file.suffix == ".damaged"] for name in self.names}
        return [f"{name}/{file}" for name, files in found.items() for file in sorted(files)]

    def browser(self) -> Browser:
        """A new visitor of the site's public address."""
        return Browser(self.servers[self.names[0]].request, {"Host": HOST})

    def ask(self, method, path, body=None, headers=None, server=None, timeout=ANSWERING):
        """Sends one request, and returns the response's status, parsed body and headers."""
        try:
            response = self.servers[server or self.names[0]].request(method, path, body, headers, timeout)
        except (http.client.HTTPException, TimeoutError) as error:
            raise Failed(f"{method} {path} was not answered within {timeout} s, or not by HTTP: {error!r}") from error
        return response.status, parsed(response.body), response.headers


def parsed(body):
    """JSON's value, or the text, or of other bytes how they begin and how many there are."""
    try:
        return json.loads(body)
    except ValueError:
        pass
    try:
        return body.decode()
    except UnicodeDecodeError:
        return {"bytes": len(body), "first": body[:64].hex()}
