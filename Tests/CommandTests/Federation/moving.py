"""People of another server follow Ada, a thousand a minute, because she has moved here. Each of them must get an answer.

usage: PEOPLE=1000 moving.py DIRECTORY PEER_PORT SITE_PORT…

Servers may be killed meanwhile. As real servers do, this one sends an activity again until it is taken. It prints `accepted`
for each tenth of the answers.
"""

import concurrent.futures
import logging
import os
import sys
import threading
import time

import requests
from peer import SITE, Peer, stay_on_loopback

PEOPLE = int(os.environ["PEOPLE"])
PEOPLE_PER_MINUTE = 1_000
MINUTE = 60
logging.getLogger("werkzeug").setLevel(logging.ERROR)
directory, port, *ports = sys.argv[1:]
stay_on_loopback(ports)


class Village(Peer):
    """Counts the answers instead of printing each."""

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.accepted, self.lock = set(), threading.Lock()

    def note(self, activity):
        if activity["type"] != "Accept":
            return
        with self.lock:
            count = len(self.accepted)
            self.accepted.add(activity["object"]["actor"])
            if len(self.accepted) > count and len(self.accepted) % (PEOPLE // 10) == 0:
                print(f"accepted {len(self.accepted)}", flush=True)


def follow(number):
    """Follows at its time, and again until that is taken."""
    time.sleep(max(0, began + number * MINUTE / PEOPLE_PER_MINUTE - time.monotonic()))
    activity = peer.make("Follow", f"{SITE}/users/ada", people[number])
    refused = []
    while time.monotonic() < began + 10 * MINUTE:
        try:
            status = peer.deliver(activity)
        except requests.RequestException:
            status = 0
        if status == 202:
            return refused
        refused.append(status)
        time.sleep(2)
    raise AssertionError((number, refused))


peer = Village(directory, int(port))
people = [peer.add_person(f"villager{number}") for number in range(PEOPLE)]
peer.start()
began = time.monotonic()
print("they come", flush=True)
with concurrent.futures.ThreadPoolExecutor(32) as pool:
    refusals = [status for refused in pool.map(follow, range(PEOPLE)) for status in refused]
print(f"all were taken after {time.monotonic() - began:.0f} s; refused before: {len(refusals)}", flush=True)
# No rate limit applies to them. Servers that have just started or have no leader may ask for a retry.
assert set(refusals) <= {0, 502, 503, 504}, set(refusals)
while len(peer.accepted) < PEOPLE and time.monotonic() < began + 10 * MINUTE:
    time.sleep(0.2)
missing = set(people) - peer.accepted
assert not missing, f"{len(missing)} have no answer, such as {sorted(missing)[:3]}"
print(f"all is well after {time.monotonic() - began:.0f} s", flush=True)
