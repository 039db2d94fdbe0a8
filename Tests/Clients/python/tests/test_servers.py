import asyncio
import contextlib
import json
import os
import socket
import ssl
import subprocess
import sys
import tempfile
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from unittest import mock

import starling
from starling import liveness, web
from starling.server import Contact


class Handler(BaseHTTPRequestHandler):
    """Counts everything as 7, or refuses."""

    refusal = None
    members = ()
    slowness = 0

    def do_GET(self):
        if self.path == "/livez":
            return self.say(200, b"ok\n")
        time.sleep(self.slowness)
        return self.answer(200, {"members": [{"http": address.removeprefix("http://")} for address in self.members]})

    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        time.sleep(self.slowness)
        self.answer(*self.refusal or (200, {"count": 7}))

    def answer(self, status, answer):
        self.say(status, json.dumps(answer).encode())

    def say(self, status, body):
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        with contextlib.suppress(OSError):
            self.wfile.write(body)

    def log_message(self, *_):
        pass


class ServerTests(unittest.TestCase):
    """Servers that misbehave, on this machine."""

    def serve(self, refusal=None, members=(), slowness=0, handler=Handler, tls=None):
        """The address of a server that answers HTTP."""
        server = ThreadingHTTPServer(
            ("127.0.0.1", 0), type("Refusing", (handler,), {"refusal": refusal, "members": members, "slowness": slowness})
        )
        if tls:
            server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return f"http://127.0.0.1:{server.server_port}"

    def say(self, words):
        """The address of a server that says this to everybody, and then nothing."""
        listener = socket.create_server(("127.0.0.1", 0))
        self.addCleanup(listener.close)
        connections = []

        def greet():
            while True:
                try:
                    connections.append(listener.accept()[0])
                    connections[-1].sendall(words)
                except OSError:
                    return

        threading.Thread(target=greet, daemon=True).start()
        return f"http://127.0.0.1:{listener.getsockname()[1]}"

    def connect(self, *servers, **arguments):
        """A client that begins at the first server."""
        with mock.patch("random.randrange", return_value=0):
            client = starling.connect(*servers, **arguments)
        self.addCleanup(client.close)
        return client

    def assert_refused(self, code, words, *servers, **arguments):
        with self.assertRaisesRegex(starling.StarlingError, words) as raised:
            self.connect(*servers, **arguments).space("s").count(str)
        self.assertEqual(raised.exception.code, code)

    def test_goes_on_at_another_server_when_one_is_silent_or_gone(self):
        with mock.patch.multiple(liveness, SILENCE=0.1, ANSWERING=0.5):
            leaderless = self.serve((503, {"code": "no-leader", "error": "there is no leader"}))
            # A proxy in front of a server that is gone says something of its own.
            for first in (self.say(b""), "http://127.0.0.1:1", leaderless, self.serve((503, {"message": "no upstream"}))):
                with self.subTest(first):
                    self.assertEqual(self.connect(first, self.serve(), timeout=60).space("s").count(str), 7)

    def test_waits_for_a_server_that_lives(self):
        with mock.patch.multiple(liveness, SILENCE=0.1):
            self.assertEqual(self.connect(self.serve(slowness=1)).space("s").count(str), 7)

    def test_leaves_an_event_stream_that_falls_silent_though_other_servers_of_a_proxy_answer(self):
        event = {"kind": "write", "id": "1", "tuple": ["tea"], "caller": "", "position": "5.0"}
        streams = iter([b": starling\n\n", f"id: 5.0\nevent: write\ndata: {json.dumps(event)}\n\n".encode()])

        class Proxy(Handler):
            def do_GET(self):
                if "/events" in self.path:
                    self.send_response(200)
                    self.end_headers()
                    self.wfile.write(next(streams))
                    # The connection stays open.
                    self.connection.recv(1)
                else:
                    super().do_GET()

        with mock.patch.object(web, "SILENCE", 0.1):
            events = self.connect(self.serve(handler=Proxy)).space("s").events(str, after="4.0")
            self.assertEqual(next(events).position, "5.0")

    def test_finds_the_other_servers_by_the_first(self):
        members = [self.serve()]
        members.append(self.serve(members=members))
        client = self.connect(members[1])
        client.space("s").count(str)
        deadline = time.monotonic() + 60
        while len(client._inner._cluster.servers) < 2 and time.monotonic() < deadline:
            time.sleep(0.01)
        self.assertEqual([str(server) for server in client._inner._cluster.servers], members[::-1])

    def test_says_at_once_that_a_port_is_for_something_else(self):
        self.assert_refused("refused", "does not speak HTTP", self.say(b"\xff\0\0\0\0\0\0\0\1\x7f"), timeout=60)
        self.assert_refused("refused", "https", self.say(b"\x15\x03\x01\0\2\2\x0a"), timeout=60)
        self.assert_refused("refused", "not as a Starling server", self.serve((404, "nothing")), timeout=60)

    def test_a_page_of_a_proxy_is_an_outage_once_the_cluster_has_answered(self):
        pages = []

        class Proxy(Handler):
            def answer(self, status, answer):
                super().answer(*pages.pop() if pages and self.command == "POST" else (status, answer))

        space = self.connect(self.serve(handler=Proxy), timeout=60).space("s")
        space.count(str)
        for page in ((200, "soon"), (302, {}), (401, "who?"), (404, {"code": 404, "error": "no route"}), (521, "down")):
            with self.subTest(page):
                pages[:] = [page] * 3
                self.assertEqual((space.count(str), pages), (7, []))

    def test_a_request_that_is_too_large_for_a_proxy_is_refused_finally(self):
        with self.assertRaises(starling.StarlingError) as raised:
            self.connect(self.serve((413, "too large")), timeout=60).space("s").count(str)
        # After a final refusal of a result, a worker fails the job and goes on.
        self.assertEqual((raised.exception.code, raised.exception.is_final), ("too-large", True))

    def test_checks_the_servers_of_a_client_file_against_its_name(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        request = "openssl req -x509 -newkey ed25519 -nodes -keyout key -out pem -subj /CN=site -addext subjectAltName=DNS:site.invalid"
        subprocess.run(request.split(), cwd=folder, capture_output=True, check=True)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(folder / "pem", folder / "key")
        self.enterContext(mock.patch.dict(os.environ, SSL_CERT_FILE=str(folder / "pem")))
        silent, living = self.say(b""), self.serve(tls=tls)

        def file(name, *addresses):
            servers = [{"client": address, "http": address.removeprefix("http://")} for address in addresses]
            (folder / "client.json").write_text(json.dumps({"cluster": "1", "servers": servers, "tlsName": name}))
            return folder / "client.json"

        self.assertEqual(self.connect(client_file=file("site.invalid", silent, living), timeout=60).space("s").count(str), 7)
        self.assert_refused("refused", "CERTIFICATE", client_file=file("other.invalid", living), timeout=60)

    def test_finds_the_other_servers_at_the_default_port(self):
        server = web.web_server(Contact("https://127.0.0.1", tls_name="site.invalid"), "")
        server.send = mock.AsyncMock(return_value=(None, {"members": [{"http": "127.0.0.1:443"}, {"http": "127.0.0.2:443"}]}))
        self.assertIn(Contact("https://127.0.0.2:443", tls_name="site.invalid"), asyncio.run(server.neighbours()))

    def test_says_what_to_do_about_rights(self):
        refusing = self.serve((401, {"code": "not-allowed", "error": "you may not read here"}))
        self.assert_refused("not-allowed", "STARLING_TOKEN", refusing, timeout=60)
        unknown = self.serve((401, {"code": "unknown-token", "error": "the token is not known"}))
        self.assert_refused("unknown-token", "needs another token", unknown, token="x", timeout=60)

    def test_gives_up_after_its_time_and_tells_the_last_reason(self):
        self.assert_refused("no-leader", "within 1 s.*Connect", "http://127.0.0.1:1", timeout=1)
        self.assert_refused(
            "no-leader", "there is no leader", self.serve((503, {"code": "no-leader", "error": "there is no leader"})), timeout=1
        )

    def test_a_request_that_changes_nothing_is_never_said_to_be_done_perhaps(self):
        with mock.patch.multiple(liveness, SILENCE=0.1, ANSWERING=0.1):
            self.assert_refused("no-leader", "within 0.5 s", self.say(b""), timeout=0.5)

    def test_a_forked_process_connects_anew(self):
        client = self.connect(self.serve())
        self.assertEqual(client.space("s").count(str), 7)
        child = os.fork()
        if not child:
            with contextlib.suppress(BaseException):
                os._exit(client.space("s").count(str))
            os._exit(1)
        self.assertEqual(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]), 7)
        self.assertEqual(client.space("s").count(str), 7)

    def test_a_body_may_end_with_its_connection(self):
        class Old(Handler):
            def say(self, status, body):
                self.send_response(status)
                self.end_headers()
                with contextlib.suppress(OSError):
                    self.wfile.write(body)

        self.assertEqual(self.connect(self.serve(handler=Old)).space("s").count(str), 7)

    def test_a_closed_client_says_so(self):
        client = self.connect(self.serve())
        client.close()
        client.close()
        with self.assertRaisesRegex(RuntimeError, "closed"):
            client.space("s").count(str)

    def test_closing_ends_what_others_wait_for(self):
        client = self.connect(self.serve(slowness=60))
        with ThreadPoolExecutor() as pool:
            waiting = pool.submit(client.space("s").count, str)
            time.sleep(0.5)
            client.close()
            with self.assertRaisesRegex(RuntimeError, "closed"):
                waiting.result(30)

    def test_arguments_are_checked_before_anything_is_sent(self):
        for wrong in ({"transport": "smoke"}, {"session_timeout": 0}, {"timeout": -1}):
            with self.subTest(wrong), self.assertRaises(starling.ConfigurationError):
                starling.connect("http://127.0.0.1:1", **wrong)
        for name in ("", "a" * 129, "a\n"):
            with self.subTest(name), self.assertRaisesRegex(starling.StarlingError, "invalid-space"):
                self.connect("http://127.0.0.1:1").space(name)
        for address in ("starling", "http://", "127.0.0.1:port", "ftp://127.0.0.1:1"):
            with self.subTest(address), self.assertRaises(starling.ConfigurationError):
                starling.connect(address)

    def test_says_nothing_at_the_end_of_a_program_that_did_not_close_it(self):
        # It still learns of other servers then.
        script = f"import starling; print(starling.connect({self.serve(slowness=0.3)!r}, token='').space('s').count(str))"
        environment = os.environ | {"PYTHONPATH": str(Path(starling.__file__).parents[1])}
        told = subprocess.run([sys.executable, "-c", script], env=environment, capture_output=True, text=True, check=True)
        self.assertEqual((told.stdout, told.stderr), ("7\n", ""))
