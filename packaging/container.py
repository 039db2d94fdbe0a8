"""Builds the container file on a root that debootstrap made, and runs a server in it. Needs root, and buildah, but no engine.

sudo python3 packaging/container.py .build/package/starling_*.deb
"""

import hashlib
import json
import shutil
import subprocess
import sys
import time
from pathlib import Path

from clean_root import base
from isolation import WITHOUT_NETWORK, locked, make_mounts_private, scratch

STORAGE = Path(".build/package/images")
CONTAINERFILE = Path("packaging/Containerfile")
SUITE = "trixie"
IMAGE, DEBIAN = "starling", f"localhost/debian:{SUITE}"


def buildah(*words: str | Path, network: bool = True) -> str:
    make_mounts_private()
    alone = () if network else WITHOUT_NETWORK
    command = [*alone, "buildah", "--root", STORAGE.absolute(), "--storage-driver", "overlay", *words]
    result = subprocess.run(command, check=False, text=True, capture_output=True)
    if result.returncode != 0:
        raise SystemExit(f"buildah {words[0]} fails:\n{result.stdout[-3000:]}{result.stderr[-3000:]}")
    return result.stdout.strip()


def make_base() -> None:
    with locked(STORAGE):
        if DEBIAN in buildah("images", "--format", "{{.Name}}:{{.Tag}}").splitlines():
            return
        container = buildah("from", "scratch")
        buildah("copy", container, base(SUITE), "/")
        buildah("commit", "--rm", container, DEBIAN)


# The container's command and its health check, as an engine runs them.
STORY = """
{command} &
server=$!
trap 'kill $server 2>/dev/null || true' EXIT
for _ in $(seq 1 60); do {health} 2>/dev/null && break; sleep 0.5; done
{health}
if starling post --user ada 'from a stranger' --request-timeout 2 2>/tmp/refused; then false; fi
grep 'first account' /tmp/refused
STARLING_TOKEN=$(starling admin token create --user ada)
export STARLING_TOKEN
starling post --user ada 'from a container'
starling timeline | grep 'from a container'
unset STARLING_TOKEN
starling cluster invite b >/dev/null
starling picture --formats | grep 'sandbox seccomp'
test -s /usr/share/zoneinfo/tzdata.zi
trap - EXIT
kill $server
wait $server
id -un
"""


def quoted(words: list[str]) -> str:
    return " ".join("'" + word.replace("'", "'\\''") + "'" for word in words)


def build(package: Path) -> None:
    """Builds the image, unless the storage has one from the same package and container file."""
    label = f"sources={hashlib.sha256(package.read_bytes() + CONTAINERFILE.read_bytes()).hexdigest()}"
    make_base()
    with locked(STORAGE), scratch("image") as folder:
        if buildah("images", "--quiet", "--filter", f"label={label}"):
            return
        # The containers of an interrupted run would keep their images.
        buildah("rm", "--all")
        # The container file installs every package in the folder.
        shutil.copy(package, folder)
        options = ["--isolation", "chroot", "--format", "docker", "--build-arg", f"DEBIAN={DEBIAN}", "-t", IMAGE]
        buildah("build", *options, "--label", label, "-f", CONTAINERFILE, folder)
        buildah("rmi", "--prune")


def save(package: Path, file: Path) -> None:
    """Writes the image into a file that `docker load` and `podman load` read."""
    build(package)
    buildah("push", IMAGE, f"docker-archive:{file}:{IMAGE}:latest")


def check(package: Path) -> None:
    began = time.monotonic()
    build(package)
    config = json.loads(buildah("inspect", "--type", "image", IMAGE))["Docker"]["config"]
    health = config["Healthcheck"]["Test"]
    container = buildah("from", "--pull-never", IMAGE)
    try:
        story = STORY.format(command=quoted(config["Entrypoint"] + config["Cmd"]), health=quoted(health[1:]))
        said = buildah("run", "--isolation", "chroot", container, "--", "bash", "-ec", story, network=False)
    finally:
        buildah("rm", container)
    user = said.splitlines()[-1]
    print(f"a container was built in {time.monotonic() - began:.0f} s; its server ran as {user}, and was healthy")
    print("it refused a stranger, took a post with a token, and ended in order")


if __name__ == "__main__":
    check(Path(sys.argv[1]))
