"""Runs commands and servers."""

import os
import subprocess
from pathlib import Path

from servers import Cluster, Program, Server

TIMEOUT = 120
HOST = "localhost"


def attempt(*words: str | Path, folder: Path | None = None, **variables: str) -> subprocess.CompletedProcess[str]:
    """Runs a command that may fail. Its errors are part of `stdout`."""
    return subprocess.run(
        words,
        cwd=folder,
        env=os.environ | variables,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        errors="replace",
        timeout=5 * TIMEOUT,
        check=False,
    )


def run(*words: str | Path, folder: Path | None = None) -> str:
    done = attempt(*words, folder=folder)
    assert done.returncode == 0, f"{words} fails: {done.stdout}"
    return done.stdout


def restart(server: Server, *options: str | Path, **variables: str) -> None:
    """Starts the server with an empty log."""
    server.kill()
    server.log.write_text("")
    server.start(*options, more=variables)


def plan_cluster(program: Path, folder: Path, *names: str) -> list[Server]:
    addresses = {name: ("127.0.0.1", port) for port, name in enumerate(names, 7440)}
    return list(Cluster(Program(program, Path.cwd()), folder, addresses=addresses, plan=folder).servers.values())


def member_name(server: Server) -> str:
    """The alternative name by which a certificate belongs to this server."""
    authority = server.folder / f"{server.name}.names"
    server.program.must("cert", "authority", "--out", authority)
    server.program.must("cert", "node", "--authority", authority, "--plan", server.plan, "--out", authority)
    names = run("openssl", "x509", "-in", authority / f"{server.name}.cert.pem", "-noout", "-ext", "subjectAltName")
    return names.split()[4].rstrip(",")
