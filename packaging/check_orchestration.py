"""Runs the servers of compose.yaml and kubernetes.yaml in namespaces without a route out. No container engine is needed.

It controls the DNS and the order of the starts, which check_containers.py leaves to podman.

sudo python3 packaging/check_orchestration.py .build/release/starling [kubernetes] [compose]
"""

import itertools
import json
import re
import secrets
import signal
import sys
import threading
import time
from collections.abc import Sequence
from functools import partial
from http import HTTPStatus
from pathlib import Path

import workloads
from isolation import is_isolated, isolate, run
from machines import require
from pods import Network, Pod


def identities(pods: Sequence[Pod]) -> tuple[str, dict[str, str]]:
    """Waits until the pods are ready. Returns the id of their one cluster, and those of its members."""
    for pod in pods:
        pod.wait("ready", pod.is_ready)
    statuses = [json.loads(pod.ask("/v1/cluster")[1]) for pod in pods]
    require(len({status["cluster_id"] for status in statuses}) == 1, f"there are several clusters: {statuses}")
    return statuses[0]["cluster_id"], {member["name"]: member["id"] for member in statuses[0]["members"]}


def create_token(pods: Sequence[Pod]) -> None:
    """A new cluster is ready without one, but refuses strangers."""
    for pod in pods:
        pod.wait("ready", pod.is_ready)
        reply = pod.request("7480/v1/spaces/notes/tuples", '{"tuple": ["forged"]}', 20)
        require("awaits-admin" in reply[1], f"{pod.workload.name} does not refuse a stranger: {reply}")
    pods[0].network.token = pods[0].run("starling", "admin", "token", "create", "--user", "worker").strip()
    for pod in pods:
        pod.wait("aware of the token", partial(knows_token, pod))


def knows_token(pod: Pod) -> bool:
    return '"members"' in pod.ask("/v1/cluster")[1]


def start(pods: Sequence[Pod]) -> None:
    for pod in pods:
        pod.start()


def stop(pods: Sequence[Pod], *, loses_volumes: bool = False) -> None:
    for pod in pods:
        pod.stop(signal.SIGKILL)
        if loses_volumes:
            pod.lose_volume()


def require_waiting(pods: Sequence[Pod], reason: str) -> None:
    for pod in pods:
        pod.wait_for_log(reason)
        require(pod.passes(pod.workload.liveness) and not pod.is_ready() and not pod.has_data(), f"it does not wait:\n{pod.said()}")


def tuples(pod: Pod, space: str) -> str:
    return pod.ask(f"/v1/spaces/{space}/read-all", json.dumps({"template": [None], "limit": 1000}))[1]


def require_note(pods: Sequence[Pod]) -> None:
    identities(pods)
    for pod in pods:
        require('"kept"' in tuples(pod, "notes"), f"{pod.workload.name} lacks the note")


def check_orders(pods: list[Pod]) -> None:
    clusters = set()
    for *early, last in itertools.permutations(pods):
        start(early)
        require_waiting(early, f"server {last.workload.name} at")
        last.start()
        create_token(pods)
        cluster, _ = identities(pods)
        require(cluster not in clusters, "a new cluster has the id of an earlier one")
        clusters.add(cluster)
        stop(pods, loses_volumes=True)
    print(f"  they formed a cluster in all {len(clusters)} orders, and were alive while they waited")


def check_addresses(pods: list[Pod]) -> None:
    before = identities(pods)
    stop(pods)
    start(pods[::-1])
    require(identities(pods) == before, "the members have changed")
    require_note(pods)
    print("  all were killed, and went on at new addresses")


def check_lost_volume(pods: list[Pod]) -> None:
    for pod in pods:
        cluster, before = identities(pods)
        stop([pod], loses_volumes=True)
        pod.start()
        same, after = identities(pods)
        changed = [name for name in before if before[name] != after[name]]
        require(same == cluster and changed == [pod.workload.name], f"{before} became {after}")
    require_note(pods)
    print("  each lost its volume in turn, and came back as a new member with the data")


def check_update(pods: list[Pod]) -> None:
    """Writes go to the ready pods, as through a service, and are never repeated."""
    serving, is_over = list(pods), threading.Event()
    sending = threading.Lock()
    replies: list[tuple[int, str, float]] = []

    def write() -> None:
        while not is_over.wait(0.1):
            with sending:
                began, number = time.monotonic(), len(replies)
                reply = serving[number % len(serving)].ask("/v1/spaces/load/tuples", json.dumps({"tuple": [f"n{number}"]}))
                replies.append((*reply, time.monotonic() - began))

    writer = threading.Thread(target=write, daemon=True)
    writer.start()
    for pod in reversed(pods):
        with sending:
            serving.remove(pod)
        if pod.workload.before_stop:
            pod.run(*pod.workload.before_stop)
        pod.stop()
        pod.start()
        pod.wait("ready", pod.is_ready)
        serving.append(pod)
    is_over.set()
    writer.join()
    failures = [reply for reply in replies if reply[0] != HTTPStatus.CREATED]
    require(bool(replies) and not failures, f"writes failed: {failures}")
    stored = re.findall(r'"n(\d+)"', tuples(pods[0], "load"))
    require(sorted(map(int, stored)) == list(range(len(replies))), f"of {len(replies)} writes, these are stored: {stored}")
    print(f"  a rolling update failed none of {len(replies)} writes; the longest took {max(reply[2] for reply in replies):.1f} s")


def check_silent_dns(pods: list[Pod]) -> None:
    """A machine that fails may take the name server with it. Lookups of the missing server must not hold up the others."""
    leader = json.loads(pods[0].ask("/v1/cluster")[1])["leader"]
    lost, asked = (pod for pod in pods if pod.workload.name != leader)
    lost.network.resolves = False
    stop([lost])
    for _ in range(10):
        time.sleep(0.5)
        reply = asked.ask("/v1/spaces/dns/tuples", '{"tuple": [1]}')
        require(reply[0] == HTTPStatus.CREATED, f"a write fails while the DNS is silent: {reply}")
    lost.network.resolves = True
    lost.start()
    identities(pods)
    print("  two went on while the third and the DNS were gone")


def check_lost_majority(pods: list[Pod]) -> None:
    *empty, survivor = pods
    stop([survivor])
    stop(empty, loses_volumes=True)
    start(empty)
    time.sleep(5)
    require_waiting(empty, "does not answer")
    survivor.start()
    require_waiting(empty, "has data, but no leader")
    require(not survivor.passes("7480/writez"), "the survivor found a majority")
    for pod in pods:
        pod.stop()
    data = survivor.volume / "data"
    run("/run/bin/starling", "operator", "recover", "--yes", "--data", data, "--plan", data / "plan.json", "--out", survivor.volume / "new")
    start(pods)
    require_note(pods)
    print("  two empty servers neither voted nor founded a cluster; they joined the third after its recovery")


def check_life(pods: list[Pod]) -> None:
    require_note(pods)
    pods[0].run("starling", "cluster", "invite", "d")
    check_addresses(pods)
    check_update(pods)
    check_silent_dns(pods)
    check_lost_volume(pods)
    check_lost_majority(pods)
    pods[0].run("sh", "-c", "echo 'wet paper boats 77' | starling admin user create ada --role admin")
    # Accounts change what clients may ask, and must not keep an empty server out.
    stop(pods[:1], loses_volumes=True)
    pods[0].start()
    pods[0].wait("ready", pods[0].is_ready)
    stop(pods)
    # Empty servers that found the site's backups would wait for a restore.
    for pod in pods:
        pod.lose_all_volumes()
    check_orders(pods)


def begin(pods: list[Pod]) -> None:
    start(pods)
    create_token(pods)
    identities(pods)
    pods[0].run("env", f"STARLING_TOKEN={pods[0].network.token}", "starling", "tuple", "write", "notes", '["kept"]')


def check_kubernetes(network: Network, secret: str) -> None:
    print("kubernetes.yaml")
    pods = [Pod(network, workload) for workload in workloads.kubernetes(secret)]
    begin(pods)
    check_life(pods)


def check_compose(network: Network, secret: str) -> None:
    print("compose.yaml, with one server that grows to three")
    (single,) = (Pod(network, workload) for workload in workloads.compose(STARLING_CLUSTER_SECRET=secret))
    begin([single])
    single.stop()
    single.workload, *others = workloads.compose(STARLING_CLUSTER_SECRET=secret, COMPOSE_PROFILES="three")
    pods = [single, *(Pod(network, workload) for workload in others)]
    start(pods[::-1])
    check_life(pods)


def main() -> None:
    parts = {"kubernetes": check_kubernetes, "compose": check_compose}
    require(len(sys.argv) > 1 and set(sys.argv[2:]) <= set(parts), __doc__)
    if not is_isolated():
        isolate()
    network = Network(Path(sys.argv[1]))
    for part in sys.argv[2:] or parts:
        parts[part](network, secrets.token_hex(32))


main()
