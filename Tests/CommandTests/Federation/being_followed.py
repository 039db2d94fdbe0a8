"""Bea, whose account is on another server, follows Ada, and both go through everything that their servers tell each other.

usage: being_followed.py DIRECTORY PEER_PORT SITE_PORT…

Ada and Bob have accounts with the password in the variable PASSWORD, and Ada is an admin. Our servers reach https://b.example at PEER_PORT.
"""

import logging
import os
import sys

import requests
from mastodon import Mastodon
from peer import SITE, Peer, stay_on_loopback

from people import Person, patient
from support import eventually, picture

logging.getLogger("werkzeug").setLevel(logging.ERROR)
directory, port, *ports = sys.argv[1:]
stay_on_loopback(ports)


def client(name):
    person, scopes = Person(SITE, name, os.environ["PASSWORD"]), ["read", "write", "follow"]
    person.sign_in(name, person.password)
    session = patient(requests.Session())
    app = Mastodon.create_app("a test", api_base_url=SITE, scopes=scopes, session=session)
    api = Mastodon(client_id=app[0], client_secret=app[1], api_base_url=SITE, ratelimit_method="throw", session=session)
    api.log_in(code=person.authorize(api.auth_request_url(scopes=scopes, allow_http=True)), scopes=scopes, allow_http=True)
    return person, api


def arrive(kind, count=1):
    """Waits until so many activities of a kind have arrived, and returns the last one."""
    found = eventually(f"{count} × {kind} arrive", lambda: [a for a in peer.arrivals if a["type"] == kind][count - 1 :])
    assert len(found) == 1, (kind, found)
    return found[0]


def kinds():
    return [activity["type"] for activity in peer.arrivals]


def told():
    return [(n["type"], n["account"]["acct"]) for n in reversed(ada.notifications())]


(admin, ada), (_, bob) = client("ada"), client("bob")
peer = Peer(directory, int(port))
peer.start()
me = f"{SITE}/users/ada"

# 1. WebFinger finds Ada.
names = requests.get(f"{SITE}/.well-known/webfinger", params={"resource": "acct:ada@blog.example"}, timeout=30).json()
assert [link["href"] for link in names["links"] if link["rel"] == "self"] == [me], names

# 2. Bea follows her, twice.
peer.send("Follow", me)
assert arrive("Accept")["object"]["type"] == "Follow"
peer.send("Follow", me)
arrive("Accept", 2)
followers = ada.account_followers(ada.me())
assert [(f["acct"], f["display_name"], f["url"]) for f in followers] == [("bea@b.example", "Bea", "https://b.example")], followers
assert requests.get(followers[0]["avatar"], timeout=30).content == picture()
assert told() == [("follow", "bea@b.example")], told()

# 3. Ada's posts arrive with everything that belongs to them.
file = ada.media_post(picture(), "image/png", description="a puddle")
post = ada.status_post("Wet #rain @bea@b.example", media_ids=[file], spoiler_text="weather", language="en")
note = arrive("Create")["object"]
assert "Wet" in note["content"] and note["summary"] == "weather" and note["sensitive"], note
assert {"#rain", "@bea@b.example"} <= {tag["name"] for tag in note["tag"]}, note
shown = note["attachment"][0]
assert shown["name"] == "a puddle" and shown["mediaType"] == "image/png", note
assert requests.get(shown["url"], timeout=30).content == picture()
ada.status_update(post, "Dry", media_ids=[file])
assert "Dry" in arrive("Update")["object"]["content"]
ada.status_reblog(bob.status_post("Bob is not known elsewhere"))
arrive("Announce")
ada.account_update_credentials(display_name="Ada L.")
assert arrive("Update", 2)["object"]["name"] == "Ada L."
ada.status_post("for followers", visibility="private")
assert arrive("Create", 2)["object"]["to"] == [f"{me}/followers"]
# These stay here: a post for single people, and a deletion that is undone at once.
ada.status_post("secret", visibility="direct")
brief = ada.status_post("brief")
arrive("Create", 3)
# Only a deletion on a page can be undone.
admin.fill_in(f"/posts/{brief['id']}/edit", f"/posts/{brief['id']}/delete")
admin.fill_in(f"/posts/{brief['id']}/deleted", f"/posts/{brief['id']}/restore")
later = ada.status_post("later", visibility="unlisted")
assert arrive("Create", 4)["object"]["id"] == later["uri"]
assert "Delete" not in kinds() and "secret" not in str(peer.arrivals)

# 4. Bea answers, likes, boosts, edits, undoes and deletes. Each shows once.
ada.notifications_clear()
answer = peer.write("Is it?", inReplyTo=post["uri"], to=["https://www.w3.org/ns/activitystreams#Public", me])
for _ in range(2):
    peer.send("Create", answer, id=f"{answer['id']}/create", to=answer["to"])
like, boost = peer.send("Like", post["uri"]), peer.send("Announce", post["uri"])
thread = eventually("the answer is there", lambda: ada.status_context(post)["descendants"])
assert [(a["account"]["acct"], a["url"]) for a in thread] == [("bea@b.example", answer["id"])], thread
eventually("Ada knows", lambda: sorted(told()) == [(kind, "bea@b.example") for kind in ("favourite", "mention", "reblog")])
changed = answer | {"content": "<p>It is.</p>", "updated": "2026-12-20T09:00:00Z"}
peer.send("Update", changed, to=answer["to"])
eventually("the answer changes", lambda: "It is." in ada.status(thread[0])["content"])
ada.status_post("It will rain", in_reply_to_id=thread[0])
assert arrive("Create", 5)["object"]["inReplyTo"] == answer["id"]
peer.send("Undo", like)
peer.send("Undo", boost)
eventually("both are undone", lambda: (s := ada.status(post))["favourites_count"] + s["reblogs_count"] == 0)
peer.send("Delete", {"id": answer["id"], "type": "Tombstone"})
eventually("the answer is gone", lambda: "bea@b.example" not in [a["account"]["acct"] for a in ada.status_context(post)["descendants"]])

# 5. Nothing passes any more after a block.
ada.account_block(followers[0])
arrive("Block")
count = len(peer.arrivals)
ada.status_post("without Bea")
bob.status_post("nor this")
peer.send("Follow", me)
assert ada.account_followers(ada.me()) == []
ada.account_unblock(followers[0])
admin.post("/admin/federation/block", token=admin.form("/admin/federation", "/admin/federation/block").fields["token"], host="b.example")


def is_refused():
    try:
        peer.send("Follow", me)
    except AssertionError as problem:
        return problem.args[0][1] == 403
    return False


eventually("the whole server is refused", is_refused)
assert "without Bea" not in str(peer.arrivals), kinds()[count:]
print("all is well")
sys.stdout.flush()
