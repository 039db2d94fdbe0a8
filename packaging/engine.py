"""Podman with its own storage, in namespaces without a route out. It is also the engine behind `docker` and `kubectl`."""

import json
import os
import resource
import shlex
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path

import container
import workloads
from isolation import SCRATCH, run

SOCKET = Path("/run/podman.sock")


def podman(*words: str, text: str = "") -> str:
    """Returns the output of podman, which reads `text`. Exits if it fails."""
    result = subprocess.run(["podman", *words], input=text, check=False, text=True, capture_output=True)
    if result.returncode != 0:
        sys.exit(f"podman {shlex.join(words)} fails:\n{result.stdout}{result.stderr}")
    return result.stdout.strip()


def wait(state: str, condition: Callable[[], object], seconds: float = 120) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            sys.exit(f"this has not come true within {seconds} s: {state}")
        time.sleep(0.5)


def start() -> None:
    """Call `isolation.isolate` first. The machine's own containers, volumes and settings stay untouched."""
    run("mount", "--make-rprivate", "/")
    run("ip", "link", "set", "lo", "up")
    # Podman keeps locks, networks and caches in these folders.
    for folder in ("/run", "/dev/shm", "/var/lib"):
        run("mount", "-t", "tmpfs", "tmpfs", folder)
    # With systemd-resolved, the file is a link into /run.
    resolver = Path("/etc/resolv.conf").resolve()
    if not resolver.exists():
        resolver.parent.mkdir(parents=True, exist_ok=True)
        resolver.touch()
    (SCRATCH / "bin").mkdir(parents=True)
    configure(SCRATCH)
    with (SCRATCH / "service.log").open("wb") as log:
        subprocess.Popen(["podman", "system", "service", "--time=0", f"unix://{SOCKET}"], stdout=log, stderr=log)
    wait(f"podman listens; see {SCRATCH}/service.log", SOCKET.exists, 30)


def configure(folder: Path) -> None:
    # Podman's default limits may be above those of the machine, and then no container starts.
    limits = {"nofile": resource.RLIMIT_NOFILE, "nproc": resource.RLIMIT_NPROC}
    ulimits = [f"{name}={resource.getrlimit(kind)[1]}:{resource.getrlimit(kind)[1]}" for name, kind in limits.items()]
    files = {
        "containers.conf": f"""
            [containers]
            default_ulimits = {json.dumps(ulimits)}
            log_driver = "k8s-file"
            [engine]
            runtime = "runc"
            cgroup_manager = "cgroupfs"
            events_logger = "file"
            [network]
            network_backend = "netavark"
            network_config_dir = "/run/networks"
            """,
        "storage.conf": f"""
            [storage]
            driver = "overlay"
            graphroot = "{folder}/storage"
            runroot = "/run/storage"
            options.additionalimagestores = ["{container.STORAGE.absolute()}"]
            """,
        "config.json": "{}",
        "bin/docker": f"""#!/bin/sh
            [ "$1" = compose ] || exec podman "$@"
            shift
            exec {shlex.quote(workloads.compose_program())} "$@"
            """,
        "bin/kubectl": f"""#!/bin/sh
            exec {shlex.join([sys.executable, str(Path(__file__).absolute().with_name("kubectl.py"))])} "$@"
            """,
    }
    for name, text in files.items():
        (folder / name).write_text(text, encoding="utf-8")
        (folder / name).chmod(0o755)
    for name in [name for name in os.environ if name.startswith(("COMPOSE_", "CONTAINER_", "DOCKER_", "STARLING_"))]:
        del os.environ[name]
    os.environ.update(
        CONTAINERS_CONF=f"{folder}/containers.conf",
        CONTAINERS_STORAGE_CONF=f"{folder}/storage.conf",
        DISABLE_HC_SYSTEMD="true",
        DOCKER_CONFIG=str(folder),
        DOCKER_HOST=f"unix://{SOCKET}",
        PATH=f"{folder}/bin:{os.environ['PATH']}",
    )


def check_health() -> None:
    """Runs the health checks of Compose's containers. Podman leaves that to systemd, which does not run in these namespaces."""
    while True:
        command = ["podman", "ps", "--quiet", "--filter", "label=com.docker.compose.oneoff=False"]
        for name in subprocess.run(command, check=False, text=True, capture_output=True).stdout.split():
            subprocess.run(["podman", "healthcheck", "run", name], check=False, capture_output=True)
        time.sleep(2)


def show_logs() -> None:
    for name in podman("ps", "--all", "--format", "{{.Names}}").split():
        print(f"--- {name}", flush=True)
        subprocess.run(["podman", "logs", "--tail", "20", name], check=False)


def clear() -> None:
    """Removes all containers and volumes. The cgroups of containers would otherwise outlive the namespaces."""
    podman("pod", "rm", "--all", "--force", "--time", "0")
    podman("rm", "--all", "--force", "--time", "0")
    podman("volume", "rm", "--all", "--force")
