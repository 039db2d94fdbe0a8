"""Reads compose.yaml and kubernetes.yaml: the commands, names, mounts and probes that an engine would use."""

import re
from dataclasses import dataclass, field
from pathlib import Path

import yaml  # type: ignore[import-untyped]

FOLDER = Path(__file__).parent
SEARCH_DOMAIN = "default.svc.cluster.local"


@dataclass
class Workload:
    name: str
    # The name that the engine's DNS has for the container.
    host: str
    command: list[str]
    environment: dict[str, str]
    # The path of the persistent volume, and those of the temporary ones.
    volume: str
    scratch: list[str]
    grace_seconds: int
    # A probe is the port and path of an HTTP request, or a command in the container.
    readiness: str | list[str]
    liveness: str = "7480/livez"
    user: int = 999
    files: dict[str, str] = field(default_factory=dict)
    before_stop: list[str] = field(default_factory=list)


def interpolate(text: str, variables: dict[str, str]) -> str:
    def value(match: re.Match[str]) -> str:
        name, operator, word = match.groups()
        if operator == "?":
            return variables[name]
        if operator == "+":
            return word if variables.get(name) else ""
        return variables.get(name) or word

    return re.sub(r"\$\{(\w+):([-+?])([^}]*)\}", value, text)


def compose(**variables: str) -> list[Workload]:
    """The variables are those of the file `.env`."""
    services = yaml.safe_load((FOLDER / "compose.yaml").read_text(encoding="utf-8"))["services"]
    return [
        Workload(
            name=name,
            host=name,
            command=service["command"],
            environment={key: interpolate(value, variables) for key, value in service["environment"].items()},
            volume=service["volumes"][0].split(":")[1],
            scratch=service["tmpfs"],
            grace_seconds=int(service["stop_grace_period"].removesuffix("s")),
            readiness=service["healthcheck"]["test"][1:],
        )
        for name, service in services.items()
        if "profiles" not in service or variables.get("COMPOSE_PROFILES") in service["profiles"]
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
            volume=mounts[servers["volumeClaimTemplates"][0]["metadata"]["name"]],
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
