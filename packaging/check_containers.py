"""Runs compose.yaml and kubernetes.yaml with podman, by the commands of the manual, in namespaces without a route out.

sudo python3 packaging/check_containers.py .build/package/starling_*.deb [container] [compose] [kubernetes]
"""

import re
import shutil
import subprocess
import sys
import threading
import time
from collections.abc import Callable
from http import HTTPStatus
from pathlib import Path

import yaml  # type: ignore[import-untyped]

import container
import engine
import kubectl
from engine import podman, wait
from isolation import SCRATCH, is_isolated, isolate
from machines import require
from visitor import PASSWORD, Visitor

MANUAL = "docs/administration/compose-and-kubernetes.md"
# The operator's folder, with the shipped files.
FOLDER = SCRATCH / "operator"
# The owner of the volumes under one build of the image of 0.2.0.
FORMER_USER = "996:996"
FORMER_BACKUPS = "/var/lib/starling/backups"


def blocks(page: str) -> dict[tuple[str, int], str]:
    """The blocks that the page leaves to this check, by their heading and their number below it."""
    found: dict[tuple[str, int], str] = {}
    for section in re.split(r"^#+ ", Path(page).read_text(encoding="utf-8"), flags=re.MULTILINE):
        texts = re.findall(r"^```sh not run: packaging/check_containers\.py runs it\n(.*?)^```$", section, re.MULTILINE | re.DOTALL)
        found |= {(section.partition("\n")[0], number): text for number, text in enumerate(texts)}
    return found


BLOCKS = blocks(MANUAL) | blocks("docs/administration/upgrade.md")
untried = set(BLOCKS)


def part_of(commands: str) -> str:
    """The part of this check that has to run a block."""
    return "kubernetes" if "kubectl" in commands else "compose" if "docker compose" in commands else "container"


def block(heading: str, number: int = 0) -> str:
    untried.discard((heading, number))
    return BLOCKS[heading, number]


def shell(commands: str, typed: str = "") -> str:
    """Runs commands in the operator's folder, and returns their output and errors."""
    # Unlike a pipe, a file does not make this wait for the processes that podman leaves running.
    log = SCRATCH / "commands.log"
    with log.open("w", encoding="utf-8") as output:
        command = ["timeout", "600", "bash", "-eo", "pipefail", "-c", commands]
        result = subprocess.run(command, cwd=FOLDER, input=typed, check=False, text=True, stdout=output, stderr=output)
    said = log.read_text(encoding="utf-8")
    require(result.returncode == 0, f"these commands end with {result.returncode}:\n{commands}\n{said[-4000:]}")
    return said


def with_helper(commands: str) -> str:
    return shell(block("The helper pod") + commands)


def setup_secret(logs: str) -> str:
    wait("the log has the link to the setup pages", lambda: "?secret=" in shell(logs))
    return str(re.findall(r"\?secret=(\S+)", shell(logs))[-1])


def open_setup_link(logs: str) -> None:
    host, path = re.findall(rf"http://([^/]+)(/setup\S+{re.escape(setup_secret(logs))})", shell(logs))[-1]
    Visitor(host).page(path)


def require_cluster(servers: list[Visitor], *posts: str) -> None:
    for server in servers:
        server.require_posts(*posts)

    def is_whole() -> bool:
        statuses = [server.read("/v1/cluster") for server in servers]
        if not all(statuses):
            return False
        voters = [member for member in statuses[0]["members"] if member["voter"]]
        return len({status["cluster_id"] for status in statuses}) == 1 and len(voters) == len(servers)

    wait("the servers are the voters of one cluster", is_whole)


def make_backup(server: Visitor) -> str:
    """Returns the name of a backup that has the post `kept`, and lacks the post `later`."""
    server.post("kept")
    server.sign_in()
    backup = server.back_up()
    server.post("later")
    return backup


def require_backup(server: Visitor, backup: str) -> None:
    server.sign_in()
    require(backup in server.backups(), f"{server.origin} does not list the backup {backup}")


def require_private_copy() -> None:
    require((FOLDER / "backups.tar").stat().st_mode & 0o077 == 0, "other users can read the copy of the backups")


def check_container() -> None:
    volume = ("-v", "starling:/var/lib/starling")
    podman("run", "--rm", "--user", "root", *volume, "starling", "sh", "-c", f"touch old && chown -R {FORMER_USER} .")
    said = shell(f"! podman run --rm {' '.join(volume)} starling")
    require("chown -R 10001:10001" in said, f"the image does not say why it cannot use a volume of 0.2.0:\n{said}")
    shell(block("Upgrade a single container"))
    podman("run", "--detach", "--name", "starling", "-p", "7480:7480", *volume, "starling")
    open_setup_link("podman logs starling")
    print("  it refused a volume of 0.2.0, started after the manual's command, and printed a link that works")


def require_links(servers: list[Visitor]) -> None:
    origins = {server.origin for server in servers}

    def announced() -> set[str]:
        return {f"http://{member['http']}" for member in servers[0].read("/v1/cluster")["members"]}

    wait(f"clients learn the addresses {origins}", lambda: announced() == origins, 30)
    servers[0].sign_in()
    links = re.findall(r'class="address"><a href="([^"]+)"', servers[0].page("/cluster"))
    require(set(links) == {f"{origin}/cluster" for origin in origins}, f"/cluster links to {links}")


def check_compose() -> None:
    threading.Thread(target=engine.check_health, daemon=True).start()
    servers = [Visitor(f"localhost:{port}") for port in (7480, 7481, 7482)]
    shell(block("Compose"), typed=PASSWORD)
    shell(block("Compose", 1))
    backup = make_backup(servers[1])
    require_cluster(servers, "kept", "later")
    require_links(servers)
    print("  one server grew to three, whose links work from the host")

    # Without any copied log, the restored site would wait for its admin.
    listing = "docker compose exec -T starling-a ls -R /var/backups/starling"
    wait("the log is copied beside the backup", lambda: ".log" in shell(listing))
    shell(block("Copy backups out of Compose"))
    require_private_copy()
    shell("docker compose down && docker volume rm starling_a starling_backups")
    shell(block("Restore in Compose"))
    open_setup_link("docker compose logs starling-a")
    servers[0].restore(setup_secret("docker compose logs starling-a"), backup)
    servers[0].require_posts("kept")
    shell(block("Restore in Compose", 1))
    require_cluster(servers, "kept")
    print("  a backup was copied out and in, and restored with its picture")

    shell("docker compose down && docker volume rm starling_a starling_b")
    shell(block("Two of three volumes are lost"))
    require_cluster(servers, "kept")
    require_backup(servers[0], backup)
    print("  the site and its backups survived the loss of two data volumes")
    check_returning_volume(servers)
    check_unready_server(servers[0])
    check_compose_upgrade(servers, backup)


def check_unready_server(server: Visitor) -> None:
    shell("docker compose down && docker compose up -d starling-a")
    wait("a server without a majority is not ready", lambda: server.request("/readyz")[0] == HTTPStatus.SERVICE_UNAVAILABLE)
    shell('test "$(podman healthcheck run $(docker compose ps --quiet starling-a))" = unhealthy')
    print("  the health check failed for a server that was not ready")


def check_returning_volume(servers: list[Visitor]) -> None:
    stop, run = "docker compose stop starling-b", "docker compose run --rm starling-b"
    shell(f"{stop} && {run} mv data first && docker compose up -d --wait")
    require_cluster(servers, "kept")
    shell(f"{stop} && {run} sh -c 'rm -r data && mv first data' && docker compose start starling-b")
    # It exits with 6 only if the leader still remembers it. Otherwise it keeps running, with data that is out of date.
    time.sleep(10)
    wait("the replaced server is not ready", lambda: servers[1].request("/readyz")[0] != HTTPStatus.OK, 30)
    shell(block("How the cluster forms"))
    require_cluster(servers, "kept")
    print("  a server whose replaced volume returned was not ready, and joined again without it")


def check_compose_upgrade(servers: list[Visitor], backup: str) -> None:
    """Puts the volumes into the state that 0.2.0 left, under the names that podman-compose gave them."""
    shell("docker compose down")
    root = ("run", "--rm", "--user", "root", "-v", "starling_backups:/var/backups/starling", "-v")
    podman(*root, "starling_a:/var/lib/starling", "starling", "cp", "-a", "/var/backups/starling", FORMER_BACKUPS)
    for name in "abc":
        podman(*root, f"starling_{name}:/var/lib/starling", "starling", "sh", "-c", f"test -d data && chown -R {FORMER_USER} .")
    podman("volume", "rm", "starling_backups")
    # Podman 4.3 does not always pass the exit code on to Compose.
    said = shell("docker compose run --rm starling-a || true")
    require("Upgrade from 0.2.0" in said, f"the server does not say why it cannot use its volume:\n{said}")
    shell(block("Upgrade Compose"))
    require_cluster(servers, "kept")
    require_backup(servers[2], backup)
    print("  volumes of 0.2.0 were refused at first, and kept the site and its backups in the upgrade")


def pods(count: int = 3) -> list[Visitor]:
    return [Visitor(f"{kubectl.address(f'starling-{number}')}:7480") for number in range(count)]


def former_manifest() -> str:
    """kubernetes.yaml without the volume for backups, as in 0.2.0."""
    documents = list(yaml.safe_load_all(Path("packaging/kubernetes.yaml").read_text(encoding="utf-8")))
    servers = next(document["spec"] for document in documents if document["kind"] == "StatefulSet")
    server = servers["template"]["spec"]["containers"][0]
    servers["volumeClaimTemplates"] = [claim for claim in servers["volumeClaimTemplates"] if claim["metadata"]["name"] != "backups"]
    server["volumeMounts"] = [mount for mount in server["volumeMounts"] if mount["name"] != "backups"]
    next(item for item in server["env"] if item["name"] == "STARLING_BACKUPS")["value"] = FORMER_BACKUPS
    return str(yaml.safe_dump_all(documents))


def lose_claims(*claims: str) -> None:
    shell("kubectl scale statefulset starling --replicas 0")
    for claim in claims:
        podman("volume", "rm", claim)
        shutil.rmtree(FOLDER / "disks" / claim)
    shell("kubectl scale statefulset starling --replicas 3")


def check_kubernetes() -> None:
    podman("network", "create", kubectl.NETWORK)
    (FOLDER / "kubernetes.yaml").write_text(former_manifest(), encoding="utf-8")
    shell(block("Kubernetes"), typed=PASSWORD)
    backup = make_backup(pods()[0])
    shutil.copy("packaging/kubernetes.yaml", FOLDER)
    # The pause is for the cache of Kubernetes' DNS, which podman lacks.
    shell("sleep() { :; }\n" + block("Upgrade Kubernetes"))
    require_cluster(pods(), "kept", "later")
    require_backup(pods()[0], backup)
    print("  three pods formed a cluster, and kept the site and its backups in the upgrade from one volume each to two")

    shell(block("Copy backups out of Kubernetes"))
    require_private_copy()
    lose_claims("data-starling-0", "backups-starling-0")
    with_helper(block("Restore in Kubernetes"))
    (first,) = pods(1)
    first.restore(setup_secret("kubectl logs starling-0"), backup)
    first.require_posts("kept")
    shell(block("Restore in Kubernetes", 1))
    require_cluster(pods(), "kept")
    print("  a backup was copied out and in, and restored with its picture")

    lose_claims("data-starling-0", "data-starling-1")
    with_helper(block("Two of three volumes are lost", 1))
    require_cluster(pods(), "kept")
    require_backup(pods()[0], backup)
    print("  the site and its backups survived the loss of two data volumes")


CHECKS: dict[str, Callable[[], None]] = {"container": check_container, "compose": check_compose, "kubernetes": check_kubernetes}


def main() -> None:
    chosen = sys.argv[2:]
    require(len(sys.argv) > 1 and set(chosen) <= set(CHECKS), __doc__)
    if not is_isolated():
        container.build(Path(sys.argv[1]))
        isolate()
    engine.start()
    FOLDER.mkdir()
    for name in ("compose.yaml", "kubernetes.yaml"):
        shutil.copy(f"packaging/{name}", FOLDER)
    for name in chosen or CHECKS:
        print(name, flush=True)
        began = time.monotonic()
        try:
            CHECKS[name]()
        except BaseException:
            engine.show_logs()
            raise
        finally:
            engine.clear()
        print(f"  in {time.monotonic() - began:.0f} s", flush=True)
        missed = sorted(key for key in untried if part_of(BLOCKS[key]) == name)
        require(not missed, f"nothing runs these blocks of the manual: {missed}")


main()
