"""Chromium, curl and OkHttp keep asking a site while one of its machines falls silent.

They are this system's programs, and run in the check's own network. Each begins requests at a steady pace until its input ends, so a
request that hangs delays no other. For each request, it prints the time of its start, its duration, the server's address or a dash, and
the status or the error.
"""

import subprocess
import sys
import time
from dataclasses import dataclass
from pathlib import Path

from internet import Internet, permanent_neighbor, silence
from isolation import SCRATCH, run
from machines import Machine, require

# All in seconds: a request fails after PATIENCE, and is slow after SLOW. Java keeps addresses for 30 s, so WATCH is longer than that.
PATIENCE, SLOW, WATCH = 15, 2, 40

CURL = """
until read -r -t 0.25; (($? == 1)); do
    curl -s -m "$2" --cacert "$HOME/roots.pem" -o /dev/null -w "$EPOCHREALTIME %{time_total} - %{http_code}%{errormsg}\\n" "$1" &
done
wait
"""
# One client with the default settings, as in an app: it keeps connections open, and waits 10 s for each address.
OKHTTP = """
import java.util.concurrent.*;
import okhttp3.*;

class Visits {
    public static void main(String[] words) throws Exception {
        Interceptor noteAddress = chain -> chain.proceed(chain.request()).newBuilder()
            .header("Address", chain.connection().socket().getInetAddress().getHostAddress()).build();
        var client = new OkHttpClient.Builder()
            .callTimeout(Long.parseLong(words[1]), TimeUnit.SECONDS).addNetworkInterceptor(noteAddress).build();
        Runnable visit = () -> {
            long began = System.currentTimeMillis();
            String result;
            try (var response = client.newCall(new Request.Builder().url(words[0]).build()).execute()) {
                response.body().bytes();
                result = response.header("Address") + " " + response.code();
            } catch (java.io.IOException error) {
                result = "- " + error.toString().replace('\\n', ' ');
            }
            System.out.println(began / 1000.0 + " " + (System.currentTimeMillis() - began) / 1000.0 + " " + result);
        };
        visit.run();
        var pace = Executors.newSingleThreadScheduledExecutor();
        pace.scheduleAtFixedRate(() -> new Thread(visit).start(), 0, 500, TimeUnit.MILLISECONDS);
        System.in.read();
        pace.shutdown();
    }
}
"""
JARS = "/usr/share/java/okhttp.jar:/usr/share/java/okio.jar"


@dataclass(frozen=True)
class Request:
    # Seconds after the machine fell silent.
    began: float
    seconds: float
    result: str

    @property
    def is_answered(self) -> bool:
        return self.result == "200"

    @property
    def is_normal(self) -> bool:
        return self.is_answered and self.seconds < SLOW


def use_internet(internet: Internet, servers: list[Machine]) -> None:
    """Makes this process and its children ask the resolver of the simulated Internet. The mount is in the check's own namespace."""
    (SCRATCH / "resolv.conf").write_text(f"nameserver {internet.machine.address}\n", encoding="ascii")
    run("mount", "--bind", SCRATCH / "resolv.conf", "/etc/resolv.conf")
    for server in servers:
        run(*permanent_neighbor(server).split(), "dev", "bridge")


class Clients:
    """All of them check the site's certificate against `roots`."""

    def __init__(self, url: str, roots: str) -> None:
        self.url = url
        self.home = SCRATCH / "visitor"
        certificates, store, source = self.home / "roots.pem", self.home / "roots.p12", self.home / "Visits.java"
        (database := self.home / ".pki/nssdb").mkdir(parents=True)
        certificates.write_text(roots, encoding="ascii")
        source.write_text(OKHTTP, encoding="ascii")
        run("certutil", "-d", f"sql:{database}", "-N", "--empty-password")
        run("certutil", "-d", f"sql:{database}", "-A", "-t", "C,,", "-n", "authority", "-i", certificates)
        run("keytool", "-importcert", "-noprompt", "-file", certificates, "-keystore", store, "-storepass", "public")
        run("javac", "-cp", JARS, source)
        trust = (f"-Djavax.net.ssl.trustStore={store}", "-Djavax.net.ssl.trustStorePassword=public")
        self.commands = {
            "Chromium": [".build/python/browser/bin/python", str(Path(__file__).with_name("chromium_visits.py"))],
            "curl": ["bash", "-c", CURL, "visits"],
            "OkHttp": ["java", *trust, "-cp", f"{JARS}:{self.home}", "Visits"],
        }

    def start(self, name: str, server: Machine) -> subprocess.Popen[bytes]:
        """Starts the client again until its first answer comes from this server. Otherwise it might never notice the silence."""
        # The caller's variables might name a proxy.
        variables = {"PATH": "/usr/bin:/bin", "HOME": str(self.home)}
        pipe = subprocess.PIPE
        for _ in range(40):
            process = subprocess.Popen([*self.commands[name], self.url, str(PATIENCE)], env=variables, stdin=pipe, stdout=pipe, bufsize=0)
            first = process.stdout.readline().decode() if process.stdout else ""
            require(first.endswith(" 200\n"), f"{name} does not get {self.url} although all machines work: {first}")
            # Each call of curl chooses anew.
            if first.split()[2] in (server.address, "-"):
                return process
            process.communicate(timeout=120)
        sys.exit(f"{name} never chooses {server.name}")

    def visit_without(self, server: Machine) -> dict[str, list[Request]]:
        """Silences the machine while the clients have open connections and remember its address. Returns their later requests."""
        processes = {name: self.start(name, server) for name in self.commands}
        time.sleep(3)
        silence(server)
        silent = time.time()
        time.sleep(WATCH)
        for process in processes.values():
            if process.stdin:
                process.stdin.close()
                process.stdin = None
        found = {}
        for name, process in processes.items():
            lines = [line.split(maxsplit=3) for line in process.communicate(timeout=120)[0].decode().splitlines()]
            require(process.returncode == 0, f"{name} ended with {process.returncode}")
            requests = [Request(float(began) - silent, float(seconds), result) for began, seconds, _, result in lines]
            found[name] = sorted((each for each in requests if each.began >= 0), key=lambda each: each.began)
        return found


def print_row(*cells: str) -> None:
    print(f"{cells[0]:8}{cells[1]:10}" + "".join(f"{cell:>14}" for cell in cells[2:]), flush=True)


def print_head() -> None:
    print(
        f"Answered requests, by the time of their start after the silence. A request fails after {PATIENCE} s, and is slow after {SLOW} s."
    )
    print_row("silent", "client", "from 0 s", "from 10 s", "from 20 s", "last failed", "last slow")


def print_requests(server: str, client: str, requests: list[Request]) -> None:
    def answered(since: int) -> str:
        later = [each for each in requests if each.began >= since]
        return f"{sum(each.is_answered for each in later)} of {len(later)}"

    def last(chosen: list[Request]) -> str:
        return f"{chosen[-1].began:.1f} s" if chosen else "none"

    failed = [each for each in requests if not each.is_answered]
    slow = [each for each in requests if each.is_answered and not each.is_normal]
    print_row(server, client, answered(0), answered(10), answered(20), last(failed), last(slow))
