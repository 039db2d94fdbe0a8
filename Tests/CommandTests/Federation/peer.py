"""Another server with one person, bea@b.example: the library pubby, behind Flask.

usage: peer.py DIRECTORY PORT SITE_PORT…

Our servers reach https://b.example at PORT. The peer reaches https://blog.example at the first of the other ports that
answers, and nothing else. It prints a line for each activity that arrives: its type, its id and the text of its object.
"""

import json
import logging
import pathlib
import re
import socket
import sys
import threading
import uuid
from urllib.parse import urlsplit

import requests
from flask import Flask, Response, request
from pubby import ActivityPubHandler, FollowPolicy, accept_follow_request, deliver_activity
from pubby.crypto import ensure_private_key_file, load_private_key
from pubby.server.adapters.flask import bind_activitypub
from pubby.storage.adapters.file import FileActivityPubStorage
from requests.adapters import HTTPAdapter
from werkzeug.serving import make_server

from support import picture

SITE = "https://blog.example"
PUBLIC = "https://www.w3.org/ns/activitystreams#Public"


def stay_on_loopback(ports):
    """Leads requests for our site to its servers, and refuses all other names, also questions for their addresses."""
    send, lookup = HTTPAdapter.send, socket.getaddrinfo

    def send_here(self, request, **more):
        url = urlsplit(request.url)
        if url.hostname == "127.0.0.1":
            return send(self, request, **more)
        if url.hostname != "blog.example":
            raise requests.ConnectionError(f"no test may ask {url.hostname}")
        request.headers["Host"] = "blog.example"
        address = request.url
        for port in ports:
            request.url = f"http://127.0.0.1:{port}{address.removeprefix(SITE)}"
            try:
                reply = send(self, request, **more)
            except requests.ConnectionError as problem:
                last = problem
            else:
                # Cookies and redirects belong to the address that was asked for.
                reply.url = request.url = address
                return reply
        raise last

    def lookup_here(host, *more, **others):
        if host not in ("127.0.0.1", "localhost"):
            raise socket.gaierror(f"no test may look up {host}")
        return lookup(host, *more, **others)

    HTTPAdapter.send, socket.getaddrinfo = send_here, lookup_here


def as_json(document, kind="application/activity+json"):
    return Response(json.dumps(document), 200 if document else 404, content_type=kind)


class Peer:
    """A server with Bea, whom pubby knows. Others are there, too, with the same key: `people` has their documents by their names."""

    def __init__(self, directory, port):
        self.port, self.arrivals = port, []
        directory = pathlib.Path(directory)
        directory.mkdir(parents=True, exist_ok=True)
        key = ensure_private_key_file(str(directory / "key.pem"))
        self.key = load_private_key(pathlib.Path(key).read_text())
        self.handler = ActivityPubHandler(
            storage=FileActivityPubStorage(data_dir=str(directory / "data")),
            actor_config={"base_url": "https://b.example", "username": "bea", "name": "Bea", "icon_url": "https://b.example/bea.png"},
            private_key=self.key,
            on_activity=lambda _, activity: self.note(activity),
            follow_policy=lambda *_: FollowPolicy.MANUAL,
        )
        self.id = self.handler.actor_id
        app = Flask("b.example")
        bind_activitypub(app, self.handler)
        app.add_url_rule("/bea.png", "picture", lambda: Response(picture(), content_type="image/png"))
        app.add_url_rule("/notes/<name>", "note", lambda name: as_json(self.notes.get(name)))
        app.add_url_rule("/people/<name>", "person", lambda name: as_json(self.people.get(name)))
        app.before_request(self.find)
        self.notes, self.people = {}, {}
        self.app, self.server = app, None

    def start(self):
        self.server = make_server("127.0.0.1", self.port, self.app, threaded=True)
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def note(self, activity):
        """pubby keeps only what interacts with its own posts, so remember everything that arrives."""
        self.arrivals.append(activity)
        thing = activity.get("object")
        if isinstance(thing, list):
            thing = thing[0]
        text = thing.get("content", "") if isinstance(thing, dict) else thing
        print(activity["type"], activity["id"], re.sub("<[^>]+>", "", text or ""), flush=True)

    def find(self):
        """Answers WebFinger's questions for those whom pubby does not know."""
        name = request.args.get("resource", "").removeprefix("acct:").removesuffix("@b.example")
        if request.path != "/.well-known/webfinger" or name not in self.people:
            return None
        link = {"rel": "self", "type": "application/activity+json", "href": self.people[name]["id"]}
        return as_json({"subject": f"acct:{name}@b.example", "links": [link]}, "application/jrd+json")

    def add_person(self, name, **members):
        """Adds somebody beside Bea, and returns the person's id."""
        person = f"https://b.example/people/{name}"
        self.people[name] = {
            "id": person,
            "type": "Person",
            "preferredUsername": name,
            "name": name.capitalize(),
            "inbox": f"{person}/inbox",
            "followers": f"{person}/followers",
            "endpoints": {"sharedInbox": self.handler.shared_inbox_url},
            "publicKey": {"id": f"{person}#main-key", "owner": person, "publicKeyPem": self.handler.public_key_pem},
        } | members
        return person

    # Bea's actions

    def make(self, kind, thing, person=None, **members):
        """Makes an activity of Bea, or of somebody else."""
        return {
            "@context": "https://www.w3.org/ns/activitystreams",
            "id": f"https://b.example/activities/{uuid.uuid4()}",
            "type": kind,
            "actor": person or self.id,
            "object": thing,
        } | members

    def deliver(self, activity, inbox=f"{SITE}/inbox"):
        """Sends an activity to our site, and returns the status of the answer."""
        return deliver_activity(activity, inbox, key_id=f"{activity['actor']}#main-key", private_key=self.key)

    def send(self, kind, thing, inbox=f"{SITE}/inbox", person=None, **members):
        """Sends an activity to our site, and returns it."""
        activity = self.make(kind, thing, person, **members)
        status = self.deliver(activity, inbox)
        assert status == 202, (kind, status)
        return activity

    def accept(self, follower):
        """Lets somebody follow Bea who waits for it."""
        wish = self.handler.storage.get_follow_request(follower, self.id)
        assert wish, f"{follower} has not asked"
        accept_follow_request(self.handler.storage, wish, actor_id=self.id, key_id=self.handler.key_id, private_key=self.key)

    def publish(self, note, kind="Create"):
        """Puts a note into Bea's outbox, and sends it to her followers and to those whom it addresses."""
        addresses = {name: note[name] for name in ("to", "cc") if name in note}
        self.handler.publish_activity(self.make(kind, note, published=note["published"], **addresses))
        return note

    def write(self, text, **members):
        """Makes a public note."""
        name = str(uuid.uuid4())
        self.notes[name] = {
            "id": f"https://b.example/notes/{name}",
            "type": "Note",
            "attributedTo": self.id,
            "content": f"<p>{text}</p>",
            "to": [PUBLIC],
            "published": "2026-12-20T08:00:00Z",
        } | members
        return self.notes[name]


if __name__ == "__main__":
    logging.getLogger("werkzeug").setLevel(logging.ERROR)
    stay_on_loopback(sys.argv[3:])
    peer = Peer(sys.argv[1], int(sys.argv[2]))
    peer.start()
    print("the peer listens", flush=True)
    for line in sys.stdin:
        # A line such as `Follow https://blog.example/users/ada` has Bea do that.
        peer.send(*line.split())
    threading.Event().wait()
