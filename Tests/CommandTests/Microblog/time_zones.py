"""Server b gets new rules for a time zone, a keeps the old ones, and c has none. Each one's TZDIR is zones-NAME, which is missing at first.

usage: time_zones.py SETUP_SECRET URL_OF_A
"""

import re
import subprocess
import sys
import time
from collections.abc import Callable
from datetime import UTC, datetime
from pathlib import Path

import requests

from people import Person

secret, a = sys.argv[1:3]
ZONE = "America/Vancouver"
# Half a year ahead, so that it is never due during the test.
SCHEDULE = {"name": "r", "cron": f"0 7 1 {(datetime.now(UTC).month + 5) % 12 + 1} *", "zone": ZONE, "job": "r"}
FORM = {"title": "Regatta", "start": f"{datetime.now(UTC).year + 2}-01-20T12:00", "zone": ZONE, "audience": "members-public"}


def install(folder: str, version: str, hours: int) -> None:
    source = Path(folder, "tzdata.zi")
    source.parent.mkdir(exist_ok=True)
    source.write_text(f"# version {version}\nZ {ZONE} {hours} - %z\n", encoding="ascii")
    subprocess.run(["/usr/sbin/zic", "-d", folder, source], check=True)


def wait(condition: Callable[[], bool]) -> None:
    end = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < end
        time.sleep(0.2)


def ask(path: str, body: dict) -> requests.Response:
    return requests.post(f"{a}/v1/{path}", json=body, timeout=30)


def ticks() -> list[dict]:
    return ask("spaces/q%20jobs/hidden", {}).json()["tuples"]


def due_hours() -> list[int]:
    return [tick["tuple"][2] // 3_600_000 % 24 for tick in ticks()]


def calendar(name: str) -> str:
    return re.findall(rf"{name}:(\w+)", alice.get(f"{event}/calendar.ics").text)[0]


wait(lambda: "install the package tzdata" in ask("queues/q/schedule", SCHEDULE).text)
for each in ("zones-a", "zones-b"):
    install(each, "2025b", -8)
ask("queues/q/schedule", SCHEDULE).raise_for_status()
assert due_hours() == [15]
ask(f"reservations/{ticks()[0]['reservation']}/complete", {}).raise_for_status()
wait(lambda: due_hours() == [15])
install("zones-b", "2026a", -7)
wait(lambda: due_hours() == [14])

alice = Person(a, "alice")
alice.set_up(secret)
reply = alice.require(alice.fill_in("/events/new", "/events/new", **FORM), 303)
event = "/events/" + reply.headers["Location"].rpartition("/")[2]
wait(lambda: calendar("DTSTART").endswith("T190000Z"))
assert calendar("SEQUENCE") != "0"
assert "UTC-7" in alice.get(event).text
# An edit at the server with the old rules does not move it back.
assert alice.send(alice.form(f"{event}/edit", f"{event}/edit"), **FORM | {"title": "Big regatta"}).status == 303
assert calendar("DTSTART").endswith("T190000Z")
print("all is well")
