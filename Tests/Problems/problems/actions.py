"""What people do in several scenes."""

import struct
import time
import zlib

from servers import Server, wait_until
from servers.forms import MULTIPART, multipart

from .alarms import require
from .site import Site

BALLAST = "." * (128 << 10)


def write(site: Site, space: str = "notes", text: str = "a note", at: str = "a") -> bool:
    """In the space `blog`, the tuple counts as a post, but no reader sees it."""
    return site.servers[at].request("POST", f"/v1/spaces/{space}/tuples", {"tuple": [0, 0, text]}, site.admin.authorization).status == 201


def take_ballast(site: Site, space: str) -> None:
    template = {"template": [0, 0, BALLAST]}
    while site.servers["a"].request("POST", f"/v1/spaces/{space}/take", template, site.admin.authorization).status == 200:
        pass


def picture(colour: bytes) -> bytes:
    """A PNG with one pixel."""
    chunks = (b"IHDR" + struct.pack(">IIBBBBB", 1, 1, 8, 2, 0, 0, 0), b"IDAT" + zlib.compress(b"\0" + colour), b"IEND")
    return b"\x89PNG\r\n\x1a\n" + b"".join(struct.pack(">I", len(c) - 4) + c + struct.pack(">I", zlib.crc32(c)) for c in chunks)


def post_picture(site: Site, colour: bytes = b"\xff\0\0") -> list[str]:
    """Returns the addresses of its files."""
    upload = site.servers["a"].request("POST", "/api/v1/media", multipart({"file": picture(colour)}), site.admin.authorization | MULTIPART)
    require(upload.status == 200, f"an upload was answered {upload.status}: {upload.text}")
    (attachment,) = site.admin.api("POST", "/api/v1/statuses", status="A dot", media_ids=[upload.json()["id"]])["media_attachments"]
    return ["/" + attachment[key].split("/", 3)[3] for key in ("url", "preview_url")]


def begin_backup(site: Site) -> None:
    site.admin.fill_in("/admin/backups", "/admin/backups/make")


def back_up(site: Site) -> None:
    """Also waits for the trial restore, whatever its result."""
    before = last_backup(site)
    # A backup in the same second would get the same name, and replace the other one.
    time.sleep(1)
    begin_backup(site)
    wait_until(lambda: last_backup(site) > before, "the backup is made", pause=1)
    wait_until(lambda: "Refresh" not in site.admin.get("/admin/backups").headers, "the trial restore ends", pause=1)


def accept_risk(site: Site, button: str) -> None:
    site.admin.open("/admin/backups")
    site.admin.press(button)


def last_backup(site: Site) -> float:
    """Seconds since 1970; 0 if there is none."""
    return site.metrics().get("starling_last_backup_timestamp_seconds", 0)


def last_trial(site: Site) -> float:
    """When a trial restore last succeeded, in seconds since 1970; 0 if none has."""
    return site.metrics().get("starling_last_trial_restore_timestamp_seconds", 0)


def check(server: Server, path: str) -> str:
    """Why a health check fails; empty if it passes."""
    response = server.request("GET", path, timeout=30)
    return "" if response.status == 200 else response.text
