"""The servers of one site, in one folder."""

from pathlib import Path

import servers
from server_process import Build, Server
from watch import Watch


class Cluster:
    """Runs the servers within a `with` block."""

    def __init__(self, build: Build, folder: Path, size: int, host: str, watch: Watch, port: int = 9440) -> None:
        self.build, self.folder, self.host, self.port, self.watch = build, folder, host, port, watch
        addresses = {name: (host, number) for number, name in enumerate(servers.NAMES[:size], port)}
        self.plain = servers.Cluster(servers.Program(build.program, folder), folder, addresses=addresses)
        self.servers = [Server(server, build.library, watch) for server in self.plain.servers.values()]

    def __enter__(self) -> "Cluster":
        for server in self.servers:
            server.start()
            self.watch.repeat(server.supervise, 0.2)
        return self

    def __exit__(self, *_: object) -> None:
        self.kill()

    def kill(self) -> None:
        for server in self.servers:
            server.kill()

    def start(self) -> None:
        for server in self.servers:
            server.start()

    def await_ready(self) -> None:
        for server in self.servers:
            self.watch.until(f"{server.name} is ready", server.is_ready)

    def leader(self) -> Server:
        found: list[Server] = []

        def look() -> bool:
            found.extend(server for server in self.servers if not server.is_paused and server.metric("server_is_leader"))
            return bool(found)

        self.watch.until("there is a leader", look)
        return found[0]

    def others(self, server: Server) -> list[Server]:
        return [other for other in self.servers if other is not server]
