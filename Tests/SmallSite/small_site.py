"""Two sites federate over TLS. One has 1 GiB of memory, and sends its requests through tinyproxy. Start this with `run`."""

import contextlib
import json
import os
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from memory_limit import MemoryLimit

from servers import Cluster, Failed, Process, Program, finish

PROGRAM = sys.argv[1]
# Servers refuse the documentation ranges. These addresses exist only on the loopback device of the check's own network.
HOSTS = {"small.example": "11.0.0.1", "peer.example": "11.0.0.2", "inside.example": "127.0.0.3"}
PROXY = "Listen 127.0.0.1\nPort 3128\nConnectPort 443\nBasicAuth site secret\nLogLevel Connect\n"
PASSWORD = "wet paper boats 77"
HDR = "-pix_fmt yuv420p10le -c:v libx265 -preset ultrafast -color_trc arib-std-b67"
FILES = {
    "photo.jpg": "testsrc=8064x6048 -frames:v 1 -pix_fmt yuvj420p",
    "largest.mov": f"testsrc2=2560x1600:d=2:r=20 {HDR}",
    "4k.mov": f"testsrc2=3840x2160:d=1:r=2 {HDR}",
    "4k.mp4": "testsrc2=3840x2160:d=1:r=10 -preset veryfast",
}
cleanup = contextlib.ExitStack()


def run(*command):
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, (command, done.stderr)
    return done.stdout


def start(name, *command):
    return cleanup.enter_context(Process(command, Path(f"{name}.log")))


def until(condition):
    """Repeats the call while it returns nothing or its command fails, for at most five minutes."""
    end = time.monotonic() + 300
    while time.monotonic() < end:
        with contextlib.suppress(AssertionError, Failed):
            if found := condition():
                return found
        time.sleep(0.5)
    raise TimeoutError(condition())


class Site:
    def __init__(self, name, port, *options, prefix=()):
        self.url = f"https://{name}.example"
        program = Program(PROGRAM, Path.cwd(), has_video=True)
        self.cluster = cleanup.enter_context(Cluster(program, name, addresses={"a": ("127.0.0.1", port)}))
        server = self.cluster.servers["a"]
        server.prefix, server.host, server.web_port = prefix, HOSTS[f"{name}.example"], 443
        pages = f"--open --http {server.host}:443 --public-address {self.url} --web-certificate cert.pem --web-certificate-key key.pem"
        self.process = server.start(*pages.split(), *options)
        server.wait_until_ready()
        self.admin("user create ada --role admin", given=PASSWORD)
        self.admin("access open")
        key = run("curl", "-fsS", "-F", "name=ada", "-F", f"password={PASSWORD}", f"{self.url}/api/starling/keys")
        self.token = json.loads(key)["token"]
        self.admin("federation on")

    def admin(self, words, given=""):
        return self.cluster.operate("admin", *words.split(), given=given)

    def api(self, path, *fields):
        form = [word for field in fields for word in ("-F", field)]
        return json.loads(run("curl", "-sS", "-H", f"Authorization: Bearer {self.token}", *form, f"{self.url}/api/{path}"))

    def find(self, host):
        return self.api(f"v2/search?resolve=true&q=ada@{host}").get("accounts")

    def follow(self, host):
        account = until(lambda: self.find(host))[0]["id"]
        self.api(f"v1/accounts/{account}/follow", "reblogs=true")
        until(lambda: self.api(f"v1/accounts/relationships?id={account}")[0]["following"])

    def post_file(self, name):
        media = self.api("v2/media", f"file=@{name}")
        assert "id" in media, media
        until(lambda: self.api(f"v1/media/{media['id']}")["url"])
        return self.api("v1/statuses", f"status={name}", f"media_ids[]={media['id']}")["id"]

    def received(self, text):
        return until(lambda: [post for post in self.api("v1/timelines/home") if text in post["content"] and "@" in post["account"]["acct"]])


def make_network():
    assert os.getpid() == 1, "start this check with Tests/SmallSite/run"
    run("ip", "link", "set", "lo", "up")
    for address in HOSTS.values():
        run("ip", "address", "add", address, "dev", "lo")
    Path("hosts").write_text("127.0.0.1 localhost\n" + "".join(f"{address} {name}\n" for name, address in HOSTS.items()))
    request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out cert.pem -subj /CN=test -addext"
    run(*request.split(), "subjectAltName=" + ",".join(f"DNS:{name}" for name in HOSTS))
    run("mount", "--bind", "hosts", "/etc/hosts")
    run("mount", "--bind", "cert.pem", "/etc/ssl/certs/ca-certificates.crt")
    Path("proxy.conf").write_text(PROXY)


def check_proxy(small, peer):
    proxy = start("proxy", "tinyproxy", "-d", "-c", "proxy.conf")
    small.follow("peer.example")
    peer.follow("small.example")
    assert not small.find("inside.example")
    proxy.stop()
    targets = {line.split()[-2] for line in Path("proxy.log").read_text().splitlines() if ": CONNECT " in line}
    assert targets == {f"{HOSTS['peer.example']}:443"}, targets
    small.api("v1/statuses", "status=written while the proxy was down")
    until(lambda: "through the proxy" in small.process.output() + small.admin("federation"))
    assert not peer.api("v1/timelines/home") and "site:secret" not in small.process.output()
    start("proxy", "tinyproxy", "-d", "-c", "proxy.conf")


def check_memory(small, peer, limit):
    assert "converts no video above" in small.process.output()
    for name, options in FILES.items():
        run("ffmpeg", "-nostdin", "-f", "lavfi", "-i", *options.split(), name)
    assert "Full HD" in small.api("v2/media", "file=@4k.mov")["error"]
    peer.post_file("photo.jpg")
    remote, peak = small.received("photo.jpg")[0]["media_attachments"][0]["url"], 0
    with ThreadPoolExecutor(8) as pool:
        jobs = [pool.submit(small.post_file, name) for name in ["largest.mov", "4k.mp4", *["photo.jpg"] * 6]]
        jobs += [pool.submit(run, "curl", "-fsS", "-o", "/dev/null", remote) for _ in range(20)]
        while not all(job.done() for job in jobs):
            peak = max(peak, limit.private())
            time.sleep(0.05)
    for job in jobs:
        job.result()
    assert peer.received("largest.mov")[0]["media_attachments"] and peer.received("while the proxy was down")
    assert limit.kills() == 0 and small.process.poll() is None
    print(f"pictures, video and federation at once took {peak >> 20} of 1024 MiB")


def main():
    os.chdir(cleanup.enter_context(tempfile.TemporaryDirectory()))
    os.environ["HOME"], os.environ["CURL_CA_BUNDLE"] = str(Path.cwd()), "cert.pem"
    make_network()
    limit = cleanup.enter_context(MemoryLimit(1 << 30))
    small = Site("small", 7440, "--outgoing-proxy", "http://site:secret@127.0.0.1:3128", prefix=limit.prefix)
    peer = Site("peer", 7540)
    check_proxy(small, peer)
    print("requests went through the proxy, and only to public addresses", flush=True)
    check_memory(small, peer, limit)


with cleanup:
    main()
finish(2, 0)
