"""The servers of one site, in one folder."""

from pathlib import Path

from server_process import Program, Server
from watch import Watch

HTTP_OFFSET = 40


class Cluster:
    """Runs the servers within a `with` block."""

    def __init__(self, program: Program, folder: Path, size: int, host: str, watch: Watch, port: int = 9440) -> None:
        self.program, self.folder, self.host, self.port, self.watch = program, folder, host, port, watch
        folder.mkdir(parents=True, exist_ok=True)
        ports = dict(zip("abc", range(port, port + size), strict=False))
        if not (folder / "plan").exists():
            program.run(folder, "cluster", "plan", "--servers", ",".join(f"{name}={host}:{ports[name]}" for name in ports), "--out", "plan")
        self.servers = [Server(program, folder / name, host, ports[name] + HTTP_OFFSET, watch) for name in ports]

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

    def operate(self, *words: str, text: str = "") -> None:
        keys = ["--client-file", "plan/client.json", "--operator-file", "plan/operator.json", "--request-timeout", "60"]
        self.program.run(self.folder, *words, *keys, text=text)
