"""Reads compose.yaml and kubernetes.yaml: the commands, names, mounts and probes that an engine would use."""

import json
import os
import shutil
import subprocess
from dataclasses import dataclass, field
from pathlib import Path

import yaml  # type: ignore[import-untyped]

FOLDER = Path(__file__).parent
SEARCH_DOMAIN = "default.svc.cluster.local"
HOME = "/var/lib/starling"
# script/bootstrap installs Docker Compose here if the machine has none, or only version 1.
OWN_COMPOSE = Path(".build/docker-compose/bin/docker-compose").absolute()


@dataclass
class Workload:
    name: str
    # The name that the engine's DNS has for the container.
    host: str
    command: list[str]
    environment: dict[str, str]
    # The names of the persistent volumes by their paths, and the paths of the temporary ones.
    volumes: dict[str, str]
    scratch: list[str]
    grace_seconds: int
    # A probe is the port and path of an HTTP request, or a command in the container.
    readiness: str | list[str]
    liveness: str = "7480/livez"
    user: int = 10001
    files: dict[str, str] = field(default_factory=dict)
    before_stop: list[str] = field(default_factory=list)


def compose_program() -> str:
    found = shutil.which(str(OWN_COMPOSE)) or shutil.which("docker-compose")
    if not found:
        raise SystemExit("docker-compose is missing: run script/bootstrap verify")
    return found


def seconds(duration: str) -> int:
    """Compose prints 90 seconds as `1m30s`."""
    minutes, _, rest = duration.removesuffix("s").rpartition("m")
    return 60 * int(minutes or 0) + int(rest)


def compose(**variables: str) -> list[Workload]:
    """The services as Docker Compose reads them. The variables are those of the file `.env`."""
    command = [compose_program(), "--file", str(FOLDER / "compose.yaml"), "--env-file", os.devnull, "config", "--format", "json"]
    result = subprocess.run(command, env={"PATH": os.defpath, **variables}, check=False, text=True, capture_output=True)
    if result.returncode != 0:
        raise SystemExit(f"docker-compose cannot read compose.yaml:\n{result.stderr}")
    services = json.loads(result.stdout)["services"]
    for mount in (mount for service in services.values() for mount in service["volumes"]):
        if not mount.get("source") or not mount["target"].startswith("/"):
            raise SystemExit(f"docker-compose finds a mount without a named volume or an absolute path in compose.yaml: {mount}")
    return [
        Workload(
            name=name,
            host=name,
            command=service["command"],
            environment=service["environment"],
            volumes={mount["target"]: mount["source"] for mount in service["volumes"]},
            scratch=service["tmpfs"],
            grace_seconds=seconds(service["stop_grace_period"]),
            readiness=["sh", "-c", service["healthcheck"]["test"][1]],
        )
        for name, service in sorted(services.items())
    ]


def kubernetes(secret: str) -> list[Workload]:
    documents = yaml.safe_load_all((FOLDER / "kubernetes.yaml").read_text(encoding="utf-8"))
    specs = {(document["kind"], document["metadata"]["name"]): document["spec"] for document in documents}
    servers = specs["StatefulSet", "starling"]
    if not specs["Service", servers["serviceName"]]["publishNotReadyAddresses"] or servers["podManagementPolicy"] != "Parallel":
        raise SystemExit("pods must start and have names before any of them is ready")
    pod = servers["template"]["spec"]
    container = pod["containers"][0]
    ports = {port["name"]: port["containerPort"] for port in container["ports"]}
    mounts = {mount["name"]: mount["mountPath"] for mount in container["volumeMounts"]}
    claims = [claim["metadata"]["name"] for claim in servers["volumeClaimTemplates"]]

    def probe(kind: str) -> str:
        request = container[kind]["httpGet"]
        return f"{ports[request['port']]}{request['path']}"

    def environment(fields: dict[str, str]) -> dict[str, str]:
        return {
            item["name"]: item["value"] if "value" in item else fields[item["valueFrom"]["fieldRef"]["fieldPath"]]
            for item in container["env"]
        }

    return [
        Workload(
            name=name,
            host=f"{name}.{servers['serviceName']}.{SEARCH_DOMAIN}",
            command=container["command"],
            environment=environment({"metadata.name": name}),
            volumes={mounts[claim]: f"{claim}-{name}" for claim in claims},
            scratch=[mounts[volume["name"]] for volume in pod["volumes"] if "emptyDir" in volume],
            grace_seconds=pod["terminationGracePeriodSeconds"],
            readiness=probe("readinessProbe"),
            liveness=probe("livenessProbe"),
            user=pod["securityContext"]["runAsUser"],
            files={f"{mounts[volume['name']]}/cluster-secret": secret for volume in pod["volumes"] if "secret" in volume},
            before_stop=container["lifecycle"]["preStop"]["exec"]["command"],
        )
        for name in (f"starling-{number}" for number in range(servers["replicas"]))
    ]
