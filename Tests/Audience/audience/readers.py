"""After the stories, all readers look for markers in the lists, pages and inboxes that they have."""

import html
import json
import re
from collections.abc import Iterator
from contextlib import suppress
from random import Random
from urllib.parse import quote

from servers import Failed, wait_until
from servers.instances import Instances, host_of
from servers.person import Person

from .community import Community
from .ledger import Ledger
from .model import AUTHOR, OPEN_TOPIC, REMOTE, REMOTE_FOLLOWER, TOPICS, WRITERS

# Seconds for a delivery that is still missing when a later one has arrived.
DELIVERY_PATIENCE = 30


def pages_of(person: Person, path: str) -> Iterator[str]:
    """A web page and the one after it, or all pages of an app's list."""
    while path:
        response = person.get(path)
        text = response.body.decode()
        yield text
        if older := re.search(r'<a rel="next" href="([^"]+)"', text):
            yield person.get(html.unescape(older[1])).body.decode()
        link = re.search(r'<https?://[^/]+([^>]+)>; rel="next"', response.headers.get("Link", ""))
        path = link[1] if link else ""


def read_locally(community: Community, ledger: Ledger, random: Random) -> None:
    lists = ["timelines/public", "timelines/home", f"timelines/tag/{OPEN_TOPIC}", "notifications", "conversations"]
    places = [f"/api/v1/{name}?limit=40" for name in lists]
    places += [
        "/latest",
        "/home",
        "/notifications",
        "/messages",
        f"/search?q=from:{AUTHOR}",
        f"/@{AUTHOR}/with_replies",
        f"/@{AUTHOR}.atom",
    ]
    places += [f"/tags/{quote(topic)}" for topic in (OPEN_TOPIC, *random.sample(sorted(TOPICS), 2))]
    for group in community.group_ids:
        places += [f"/groups/{group}", f"/api/starling/groups/{group}/statuses?limit=40", f"/api/v1/timelines/tag/!{group}"]
    for name, person in community.people.items():
        for place in places if name not in WRITERS else ():
            ledger.saw(name, place, "".join(pages_of(person, place)))
    for post in ledger.posts.values():
        if post.id and random.random() < 0.5 and (outsiders := sorted(community.people.keys() - post.choice.readers)):
            name = random.choice(outsiders)
            place = random.choice(["/posts/{}", "/posts/{}/history", "/posts/{}/embed", "/api/v1/statuses/{}/context"]).format(post.id)
            ledger.saw(name, place, community.people[name].get(place).body.decode())


def read_deliveries(community: Community, instances: Instances, ledger: Ledger) -> None:
    names = " ".join(f"@{person.partition('@')[0]}@{host_of(person)}" for person in sorted(REMOTE))
    community.admin.api("POST", "/api/v1/statuses", status=f"{names} farewell")
    wait_until(lambda: all("farewell" in instances.received(person) for person in REMOTE), "all instances have the last post", 60)
    due = [(post.marker, person) for post in ledger.posts.values() for person in post.expected & REMOTE if not post.log.faults]
    # The ledger reports the missing ones.
    with suppress(Failed):
        wait_until(lambda: all(marker in instances.received(person) for marker, person in due), "all is delivered", DELIVERY_PATIENCE)
    markers = {post.id: post.marker for post in ledger.posts.values()}
    for person in sorted(REMOTE):
        ledger.saw(person, "delivered", instances.received(person))
        for activity in map(json.loads, instances.inbox(person)):
            if activity["type"] == "Announce" and isinstance(activity["object"], str):
                ledger.saw(person, "its address, in a boost", markers.get(activity["object"].rpartition("/")[2], ""))


def fetch_remotely(community: Community, instances: Instances, ledger: Ledger, random: Random) -> None:
    def fetch(person: str, path: str) -> str:
        return instances.fetch(community.server, person, path).text

    for post in ledger.posts.values():
        path, outsiders = f"/posts/{post.id}", sorted(REMOTE - post.choice.readers)
        if post.id and outsiders and random.random() < 0.3:
            person = REMOTE_FOLLOWER if REMOTE_FOLLOWER in outsiders else random.choice(outsiders)
            ledger.saw(person, "fetched", fetch(person, path))
        elif post.id and not outsiders and ledger.worked["fetch"] < 5:
            ledger.count("fetch", has_worked=post.marker in fetch(REMOTE_FOLLOWER, path))
