"""Two people at two servers hear each other by WebSocket: streams.py SETUP_SECRET URL OTHER_URL"""

import json
import sys

import requests
from websockets.exceptions import ConnectionClosed
from websockets.sync.client import connect

from people import Person

secret, base, other = sys.argv[1:4]


def key(person, at):
    """Creates an access token, as a user's own program would have."""
    reply = requests.post(f"{at}/api/starling/keys", data={"name": person.name, "password": person.password}, timeout=30)
    assert reply.status_code == 200, reply.text
    return reply.json()["token"]


def say(token, at, text):
    reply = requests.post(f"{at}/api/v1/statuses", data={"status": text}, headers={"Authorization": f"Bearer {token}"}, timeout=30)
    assert reply.status_code == 200, reply.text
    return reply.json()["id"]


def hear(socket, stream, event, words):
    while True:
        heard = json.loads(socket.recv(timeout=60))
        if heard.get("event") == event and words in heard["payload"]:
            assert heard["stream"] == stream, heard
            return json.loads(heard["payload"])


alice, bob = Person(base, "alice"), Person(base, "bob")
alice.set_up(secret)
bob.sign_up(alice.invite())
a, b = key(alice, base), key(bob, base)
address = f"ws{base.removeprefix('http')}/api/v1/streaming"

with connect(f"{address}?stream=user", subprotocols=[a]) as socket:
    assert socket.subprotocol == a
    socket.send(json.dumps({"type": "subscribe", "stream": "hashtag", "tag": "tea"}))
    socket.ping().wait(60)
    post = say(b, other, "Good morning, @alice. Some #tea?")
    assert hear(socket, ["hashtag", "tea"], "update", "morning")["id"] == post
    told = hear(socket, ["user"], "notification", "morning")
    assert told["type"] == "mention" and told["status"]["id"] == post, told
    # In pieces, as large messages come.
    socket.send(['{"type":"unsubscribe",', '"stream":"hashtag","tag":"tea"}'])
    socket.send(b"binary")
    try:
        while True:
            socket.recv(timeout=60)
    except ConnectionClosed as end:
        assert end.rcvd and end.rcvd.code == 1003, end
print("all is well")
