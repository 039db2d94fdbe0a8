"""Programs that know only the site's name. Each function returns the seconds that the program waits."""

import os
import select
import subprocess
import sys
import time
from pathlib import Path

from .site import ADDRESS, CERTIFICATE, PATIENCE, Site

CLIENTS = Path(os.environ["STARLING_CLIENTS"]).resolve()

# Each program says that it has started. Then it writes a tuple for each line of its input, and connects before the first.
PYTHON = """
import sys, starling
print("started", flush=True)
client = None
for line in sys.stdin:
    client = client or starling.connect(sys.argv[1])
    client.space("dead-machine").write(line)
    print("written", flush=True)
"""
JAVASCRIPT = f"""
import {{ createInterface }} from "node:readline";
import {{ connect }} from "{(CLIENTS / "javascript/index.js").as_uri()}";
console.log("started");
let client = null;
for await (const line of createInterface({{ input: process.stdin }})) {{
    client ??= await connect(process.argv[1]);
    await client.space("dead-machine").write(line);
    console.log("written");
}}
"""
COMMANDS = {"Python": [sys.executable, "-c", PYTHON], "JavaScript": ["node", "--input-type=module", "--eval", JAVASCRIPT]}


def environment(site: Site) -> dict[str, str]:
    trust = dict.fromkeys(("SSL_CERT_FILE", "NODE_EXTRA_CA_CERTS"), str(CERTIFICATE))
    return {**os.environ, **trust, "STARLING_TOKEN": site.token, "PYTHONPATH": str(CLIENTS / "python")}


def hear(process: subprocess.Popen[bytes], word: str) -> None:
    assert process.stdout and process.stderr
    if not select.select([process.stdout], [], [], PATIENCE)[0]:
        raise TimeoutError(f"waited {PATIENCE} s until the program says '{word}'")
    assert process.stdout.readline().decode().strip() == word, process.stderr.read().decode().strip()[-300:]


def write(process: subprocess.Popen[bytes]) -> float:
    assert process.stdin
    began = time.monotonic()
    process.stdin.write(b"a tuple\n")
    hear(process, "written")
    return time.monotonic() - began


def package(site: Site, language: str, is_connected: bool) -> float:
    pipe = subprocess.PIPE
    with subprocess.Popen(
        [*COMMANDS[language], ADDRESS], env=environment(site), stdin=pipe, stdout=pipe, stderr=pipe, bufsize=0
    ) as process:
        try:
            hear(process, "started")
            if is_connected:
                write(process)
                assert site.connections(), "the program is not connected to the victim"
            site.kill()
            return write(process)
        finally:
            process.kill()


def command_line(site: Site) -> float:
    site.kill()
    began = time.monotonic()
    command = [str(site.program), "notifications", "--web", ADDRESS]
    as_member = environment(site) | {"STARLING_TOKEN": site.key}
    result = subprocess.run(command, env=as_member, capture_output=True, text=True, timeout=PATIENCE, check=False)
    assert result.returncode == 0, result.stderr.strip()
    return time.monotonic() - began
