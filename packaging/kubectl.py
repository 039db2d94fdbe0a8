"""A stand-in for kubectl and the StatefulSet controller. It knows the manual's commands, and starts pods with `podman kube play`.

It has no scheduler, no service and no liveness probes. Its objects are in a file of the current folder.
"""

import base64
import copy
import http.client
import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

import yaml  # type: ignore[import-untyped]

from engine import podman, wait

Object = dict[str, Any]
NETWORK = "pods"
STATE = Path("kubernetes.json")


def address(pod: str) -> str:
    infra = podman("pod", "inspect", "--format", "{{.InfraContainerID}}", pod)
    return podman("inspect", "--format", f"{{{{.NetworkSettings.Networks.{NETWORK}.IPAddress}}}}", infra)


def provide(claim: str, group: int) -> None:
    """Creates a volume as a kubelet presents a new disk: it belongs to root, and the pod's fsGroup may write to it."""
    if claim in podman("volume", "ls", "--quiet").split():
        return
    disk = Path("disks", claim).absolute()
    (disk / "lost+found").mkdir(parents=True, mode=0o700)
    os.chown(disk, 0, group)
    disk.chmod(0o2775)
    podman("volume", "create", "--opt", "type=none", "--opt", "o=bind,uid=0", "--opt", f"device={disk}", claim)


class Kubernetes:
    def __init__(self) -> None:
        state = json.loads(STATE.read_text(encoding="utf-8")) if STATE.exists() else {"servers": {}, "pods": {}}
        # The spec of the StatefulSet, and the specs of the pods by their names.
        self.servers: Object = state["servers"]
        self.pods: dict[str, Object] = state["pods"]

    def save(self) -> None:
        STATE.write_text(json.dumps({"servers": self.servers, "pods": self.pods}), encoding="utf-8")

    def container(self, pod: str) -> str:
        return f"{pod}-{self.pods[pod]['containers'][0]['name']}"

    def start(self, name: str, spec: Object) -> None:
        network = f"{NETWORK}:alias={name}.{self.servers['serviceName']}"
        played = copy.deepcopy(spec)
        # Podman would publish these ports on the host, where the pods would compete for them.
        played["containers"][0].pop("ports", None)
        for volume in played["volumes"]:
            # Podman 4.3 needs this default spelled out. It would also create a missing claim, for which Kubernetes waits.
            if secret := volume.get("secret"):
                secret.setdefault("optional", False)
            if claim := volume.get("persistentVolumeClaim"):
                podman("volume", "exists", claim["claimName"])
        pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name}, "spec": played}
        podman("kube", "play", "--network", network, "-", text=json.dumps(pod))
        self.pods[name] = spec

    def delete(self, name: str) -> None:
        podman("stop", "--time", str(self.pods[name]["terminationGracePeriodSeconds"]), self.container(name))
        podman("pod", "rm", "--force", "--time", "0", name)
        del self.pods[name]

    def is_ready(self, name: str) -> bool:
        container = self.pods[name]["containers"][0]
        if "readinessProbe" not in container:
            return podman("inspect", "--format", "{{.State.Running}}", self.container(name)) == "true"
        probe = container["readinessProbe"]["httpGet"]
        port = next(port["containerPort"] for port in container["ports"] if port["name"] == probe["port"])
        connection = http.client.HTTPConnection(address(name), port, timeout=2)
        try:
            connection.request("GET", probe["path"])
            return connection.getresponse().status == http.HTTPStatus.OK
        except (OSError, http.client.HTTPException):
            return False
        finally:
            connection.close()

    def wait_until_ready(self, *names: str) -> None:
        wait(f"{', '.join(names)} ready", lambda: all(map(self.is_ready, names)))

    def wanted(self) -> dict[str, Object]:
        """The pods that the StatefulSet asks for."""
        pods = {}
        for name in (f"starling-{number}" for number in range(self.servers["replicas"])):
            pods[name] = copy.deepcopy(self.servers["template"]["spec"])
            for claim in (claim["metadata"]["name"] for claim in self.servers["volumeClaimTemplates"]):
                pods[name]["volumes"].append({"name": claim, "persistentVolumeClaim": {"claimName": f"{claim}-{name}"}})
        return pods

    def reconcile(self) -> None:
        wanted = self.wanted()
        for name in self.pods.keys() - wanted.keys() - {"starling-helper"}:
            self.delete(name)
        for name in sorted(wanted.keys() - self.pods.keys()):
            for claim in self.servers["volumeClaimTemplates"]:
                provide(f"{claim['metadata']['name']}-{name}", wanted[name]["securityContext"]["fsGroup"])
            self.start(name, wanted[name])
        # The controller cannot add a volume to a pod, and updates no pod until all such pods have been deleted.
        if any(self.pods[name]["volumes"] != spec["volumes"] for name, spec in wanted.items()):
            return
        for name, spec in reversed(wanted.items()):
            if self.pods[name] != spec:
                self.wait_until_ready(*wanted)
                self.delete(name)
                self.start(name, spec)

    def apply(self, text: str) -> None:
        for document in yaml.safe_load_all(text):
            spec = document["spec"]
            if document["kind"] == "Pod":
                self.start(document["metadata"]["name"], spec)
            elif document["kind"] == "StatefulSet":
                if self.servers and self.servers["volumeClaimTemplates"] != spec["volumeClaimTemplates"]:
                    sys.exit("updates to the volumeClaimTemplates of a StatefulSet are forbidden")
                self.servers = spec
                self.reconcile()

    def run(self, words: list[str]) -> None:
        match words:
            case ["create", "secret", "generic", name, literal]:
                key, value = literal.removeprefix("--from-literal=").split("=")
                data = {key: base64.b64encode(value.encode()).decode()}
                podman(
                    "kube", "play", "-", text=json.dumps({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}, "data": data})
                )
            case ["apply", "-f", file]:
                self.apply(sys.stdin.read() if file == "-" else Path(file).read_text(encoding="utf-8"))
            case ["scale", "statefulset", "starling", "--replicas", count]:
                self.servers["replicas"] = int(count)
                self.reconcile()
            case ["set", "env", "statefulset", "starling", setting]:
                name, value = setting.split("=")
                next(item for item in self.servers["template"]["spec"]["containers"][0]["env"] if item["name"] == name)["value"] = value
                self.reconcile()
            case ["delete", "statefulset", "starling", "--cascade=orphan"]:
                self.servers = {}
            case ["delete", "pod", name]:
                self.delete(name)
                self.reconcile()
            case _:
                return self.ask(words)
        return self.save()

    def ask(self, words: list[str]) -> None:
        """Runs the commands that change no object."""
        match words:
            case ["rollout", "status", "statefulset", "starling"]:
                self.wait_until_ready(*self.wanted())
            case ["wait", "--for", "condition=Ready", "--timeout", _, *pods]:
                self.wait_until_ready(*(pod.removeprefix("pod/") for pod in pods))
            case ["wait", "--for", "delete", "--timeout", _, "pod", "-l", "app.kubernetes.io/name=starling"]:
                wait("all pods are gone", lambda: not podman("pod", "ps", "--quiet"))
            case ["get", "statefulset", "starling", "-o", "jsonpath={.spec.template.spec.containers[0].image}"]:
                print(self.servers["template"]["spec"]["containers"][0]["image"])
            case ["logs", pod]:
                sys.exit(subprocess.call(["podman", "logs", self.container(pod)], stderr=subprocess.STDOUT))
            case ["exec", pod, "--", *command]:
                sys.exit(subprocess.call(["podman", "exec", self.container(pod), *command]))
            case ["exec", "-i" | "-it", pod, "--", *command]:
                sys.exit(subprocess.call(["podman", "exec", "--interactive", self.container(pod), *command]))
            case _:
                sys.exit(f"the stand-in for kubectl does not know: {' '.join(words)}")


if __name__ == "__main__":
    Kubernetes().run(sys.argv[1:])
