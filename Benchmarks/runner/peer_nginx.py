"""nginx as the yardstick for HTTP: one process that sends the same bytes from a file, or confirms a post, and does nothing else."""

import socket
from pathlib import Path

from processes import Process, Processes, wait_until
from servers import free_ports

PROGRAM = "/usr/sbin/nginx"
CONFIGURATION = """
daemon off;
master_process off;
pid nginx.pid;
events {{ worker_connections 4096; }}
http {{
    access_log off;
    default_type application/json;
    keepalive_requests 1000000000;
    open_file_cache max=1;
    client_body_temp_path temporary;
    proxy_temp_path temporary;
    fastcgi_temp_path temporary;
    uwsgi_temp_path temporary;
    scgi_temp_path temporary;
    server {{
        listen 127.0.0.1:{port};
        root .;
        location = /api/v1/timelines/home {{ try_files /home.json =404; }}
        location = /api/v1/statuses {{ return 200 '{{"id":"1"}}'; }}
    }}
}}
"""


def version(processes: Processes) -> str:
    return processes.run(["sh", "-c", f"{PROGRAM} -v 2>&1"], 10).strip().removeprefix("nginx version: ")


def start(processes: Processes, place: Path, home: bytes = b"") -> tuple[Process, str]:
    """Returns the process and its base URL. It sends `home` as the home timeline."""
    folder = (place / "nginx").resolve()
    folder.mkdir()
    port = free_ports()
    (folder / "home.json").write_bytes(home)
    (folder / "nginx.conf").write_text(CONFIGURATION.format(port=port))
    process = processes.start([PROGRAM, "-p", f"{folder}/", "-c", "nginx.conf", "-e", "stderr"], place / "nginx.log")
    wait_until(lambda: is_open(port), [process], "nginx listens")
    return process, f"http://127.0.0.1:{port}"


def is_open(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0
