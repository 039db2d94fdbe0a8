"""Starts two servers and an adaptor, and checks them. Start this with `run`."""

import argparse
import contextlib
import os
import resource
import ssl
import tempfile
from pathlib import Path

from connections import Port, tls_client
from leaks import check_leaks
from shortage import check_shortage
from stages import adaptor_stages, call, peer_stages, web_stages

from processes import run, start_adaptor, start_server
from servers import Program, finish

NETWORK = {
    # Small buffers make a response of some ten KiB wait in the server.
    "tcp_wmem": "4096 4096 4096",
    "tcp_rmem": "4096 4096 4096",
    # Closed connections must not use up the ports.
    "tcp_max_tw_buckets": "0",
    # The kernel gives up on a vanished client within a minute, instead of a quarter of an hour.
    "tcp_retries2": "6",
}


def prepare() -> None:
    assert os.getpid() == 1, "start this check with Tests/Leaks/run"
    run("ip", "link", "set", "lo", "up")
    for name, value in NETWORK.items():
        Path("/proc/sys/net/ipv4", name).write_text(value)
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    run("clang", "-O", "-shared", "-fPIC", "-o", "heap_probe.so", str(Path(__file__).with_name("heap_probe.c")))
    request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out cert.pem -subj /CN=localhost"
    run(*request.split(), "-addext", "subjectAltName=DNS:localhost")


def check(program: Program, options: argparse.Namespace, cleanup: contextlib.ExitStack) -> None:
    plain = start_server(program, "plain", 7440, "--transport http --no-curve", cleanup)
    secure = start_server(program, "secure", 7540, "--transport http --web-certificate cert.pem --web-certificate-key key.pem", cleanup)
    web, peers = Port("web", plain, 7480), Port("peers", plain, 7440)
    secure_web = Port("web with TLS", secure, 7580, (tls_client(), tls_client(ssl.TLSVersion.TLSv1_2)))
    secure_peers = Port("peers with TLS", secure, 7540, (tls_client(identity="secure/a"),))
    adaptor = Port("adaptor", start_adaptor(program, "plain", 8011, cleanup), 8011)
    question = call("_rdp", ["never"], fields="Connection: close\r\n")
    adaptor.process.child.wait_until(lambda: adaptor.ask(question).startswith(b"HTTP/1.1 200"), "the adaptor is ready")
    if options.only != "leaks":
        check_shortage([web, peers], silent=[Port("native clients", plain, 7460)])
        check_shortage([secure_web, secure_peers])
        check_shortage([adaptor])
    if options.only != "shortage":
        cases = [(port, stage) for port in (web, secure_web) for stage in web_stages(port)]
        cases += [(port, stage) for port in (peers, secure_peers) for stage in peer_stages(port)]
        cases += [(adaptor, stage) for stage in adaptor_stages(adaptor)]
        cases = [(port, stage) for port, stage in cases if options.stages in f"{port.name} {stage.name}"]
        check_leaks([plain, secure, adaptor.process], cases, options.connections, not options.no_timeouts)


def main() -> None:
    parser = argparse.ArgumentParser(prog="Tests/Leaks/run")
    parser.add_argument("program", type=Path)
    parser.add_argument("--connections", type=int, default=200_000, help="how many connections the client ends")
    parser.add_argument("--no-timeouts", action="store_true", help="skip the two minutes in which connections time out")
    parser.add_argument("--stages", default="", metavar="TEXT", help="only the stages whose port and name contain this text")
    parser.add_argument("--only", choices=["leaks", "shortage"])
    options = parser.parse_args()
    program = str(options.program.resolve())
    with contextlib.ExitStack() as cleanup:
        os.chdir(cleanup.enter_context(tempfile.TemporaryDirectory()))
        prepare()
        check(Program(program, Path.cwd()), options, cleanup)
    finish(1 if options.only else 2, 0)


main()
