import json
import os
import signal
import subprocess
import sys
import threading
import time
import unittest
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import starling

# Begins a session, starts the heartbeat, and computes in C for ever, without letting other threads run.
PROGRAM = """
import asyncio, ctypes, sys
from starling import aio

async def main():
    client = aio.connect(sys.argv[1], token="", session_timeout=1)
    await client.space("jobs").write("job")
    client._sessions.heartbeat.start()
    print("begun", flush=True)
    ctypes.PyDLL(None).sleep(60)

asyncio.run(main())
"""


class HeartbeatTests(unittest.TestCase):
    """With a program and a server of their own, since signals stop whole processes."""

    def setUp(self):
        self.beats = beats = []

        class Handler(BaseHTTPRequestHandler):
            def do_POST(self):
                self.rfile.read(int(self.headers["Content-Length"]))
                if self.path.endswith("keep-alive"):
                    beats.append(time.monotonic())
                body = json.dumps({"session": "5", "id": "7"}).encode()
                self.send_response(200)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def do_GET(self):
                self.send_error(404)

            def log_message(self, *_):
                pass

        server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        self.program = subprocess.Popen(
            [sys.executable, "-c", PROGRAM, f"http://127.0.0.1:{server.server_port}"],
            env=os.environ | {"PYTHONPATH": str(Path(starling.__file__).parents[1])},
            stdout=subprocess.PIPE,
        )
        self.addCleanup(self.program.stdout.close)
        self.addCleanup(self.program.wait)
        self.addCleanup(self.program.kill)
        self.program.stdout.readline()

    def wait(self, count):
        """Until there are so many more beats."""
        deadline, count = time.monotonic() + 30, len(self.beats) + count
        while len(self.beats) < count and time.monotonic() < deadline:
            time.sleep(0.01)
        self.assertGreaterEqual(len(self.beats), count)

    def assert_silent(self):
        """One beat may be on its way, however late it arrives. A heartbeat that goes on would send at least three."""
        count = len(self.beats)
        time.sleep(1.2)
        self.assertLessEqual(len(self.beats), count + 1)

    def test_beats_while_c_code_stops_all_threads_but_not_for_a_stopped_program(self):
        self.wait(3)
        self.program.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, self.program.pid, os.WSTOPPED)
        self.assert_silent()
        self.program.send_signal(signal.SIGCONT)
        self.wait(2)

    def test_ends_with_its_program(self):
        self.wait(1)
        self.program.kill()
        self.program.wait()
        self.assert_silent()
