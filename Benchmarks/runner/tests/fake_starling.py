#!/usr/bin/env python3
"""Speaks the command line that script/bench expects of `starling`, and nothing more. Rates are sessions times 1,000."""

import http.server
import json
import sys
from pathlib import Path


def option(name):
    return sys.argv[sys.argv.index(name) + 1]


def plan():
    out = Path(option("--out"))
    out.mkdir(parents=True, exist_ok=True)
    for server in option("--servers").split(","):
        (out / f"{server.split('=')[0]}.plan.json").write_text(server.split(":")[1])
    (out / "client.json").touch()


class Ready(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200 if self.path in ("/readyz", "/metrics") else 404)
        self.end_headers()
        if self.path == "/metrics":
            self.wfile.write(f"\nstarling_server_is_leader {int(option('--name') == 'b')}\n".encode())


def serve():
    if "--nonsense" in sys.argv:
        sys.exit("unknown option")
    web = int(Path(option("--plan")).read_text()) + 40
    http.server.HTTPServer(("127.0.0.1", web), Ready).serve_forever()


def bench():
    if not Path(option("--client-file")).exists() or len(option("--servers").split(",")) != 1:
        sys.exit("no client file, or not the leader alone")
    sessions = int(option("--sessions"))
    print(
        json.dumps(
            {
                "operation": sys.argv[2],
                "sessions": sessions,
                "requests": round(1000 * sessions * float(option("--seconds"))),
                "errors": 0,
                "rate": 1000.0 * sessions,
                "p50_ms": 1.0,
                "p99_ms": 2.0,
            }
        )
    )


{"cluster": plan, "serve": serve, "bench": bench}[sys.argv[1]]()
