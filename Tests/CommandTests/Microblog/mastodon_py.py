"""Two people use Starling with Mastodon.py, whichever version is installed: from the sign-in to a server's death.

usage: mastodon_py.py SETUP_SECRET URL OTHER_URL [PID-to-kill-of-the-first]
"""

import contextlib
import datetime
import importlib.metadata
import inspect
import os
import signal
import sys
import tempfile
import time

import mastodon
import requests
from mastodon import Mastodon

from people import Person, patient
from support import eventually, picture

secret, base, other = sys.argv[1:4]
victim = int(sys.argv[4]) if len(sys.argv) > 4 else None
version = importlib.metadata.version("Mastodon.py")


def allowing_http(function):
    """Newer versions insist on TLS unless they are told."""
    return {"allow_http": True} if "allow_http" in inspect.signature(function).parameters else {}


def client(person, at):
    scopes = ["read", "write", "follow"]
    session = patient(requests.Session())
    app = Mastodon.create_app("a test", api_base_url=at, scopes=scopes, session=session)
    api = Mastodon(client_id=app[0], client_secret=app[1], api_base_url=at, ratelimit_method="throw", session=session)
    code = person.authorize(api.auth_request_url(scopes=scopes, **allowing_http(api.auth_request_url)))
    api.log_in(code=code, scopes=scopes, **allowing_http(api.log_in))
    return api


def others(status_list):
    return [status["id"] for status in status_list]


alice, bob = Person(base, "alice"), Person(base, "bob")
alice.set_up(secret)
bob.sign_up(alice.invite())
a, b = client(alice, base), client(bob, base)

# The signed-in account.
me = a.account_verify_credentials()
assert me["username"] == "alice" and me["acct"] == "alice" and me["created_at"].year >= 2026, me
assert base.removeprefix("http://") in (a.instance().get("uri"), a.instance().get("domain"))
bobs = a.account_lookup("bob") if hasattr(a, "account_lookup") else a.account_search("bob")[0]
assert bobs["username"] == "bob"

# Following, and what comes of it.
assert a.account_follow(bobs["id"])["following"]
assert a.account_relationships(bobs["id"])[0]["following"]
assert others(a.account_following(me["id"])) == [bobs["id"]] and others(a.account_followers(bobs["id"])) == [me["id"]]


class Listener(mastodon.StreamListener):
    def on_abort(self, error):
        """The server is killed in the end."""

    def __init__(self):
        self.updates, self.notifications, self.deleted = [], [], []

    def on_update(self, status):
        self.updates.append(status)

    def on_notification(self, notification):
        self.notifications.append(notification)

    def on_delete(self, status_id):
        self.deleted.append(status_id)


listener = Listener()
stream = a.stream_user(listener, run_async=True)
time.sleep(0.5)

first = b.status_post("Good morning, @alice. #Starling sings <b>at</b> dawn & dusk", idempotency_key="one")
assert b.status_post("Good morning, @alice. #Starling sings <b>at</b> dawn & dusk", idempotency_key="one")["id"] == first["id"]
assert "&lt;b&gt;at&lt;/b&gt; dawn &amp; dusk" in first["content"], first["content"]
assert [tag["name"] for tag in first["tags"]] == ["Starling"] and first["mentions"][0]["username"] == "alice"
eventually("the post comes by the stream", lambda: [s for s in listener.updates if s["id"] == first["id"]])
eventually("a mention comes by the stream", lambda: [n for n in listener.notifications if n["type"] == "mention"])

# Timelines.
assert others(a.timeline_home()) == [first["id"]] and others(b.timeline_home()) == [first["id"]]
assert first["id"] in others(a.timeline_public()) and others(a.timeline_hashtag("starling")) == [first["id"]]
assert others(a.account_statuses(bobs["id"])) == [first["id"]]

# An answer, a thread, what people do with posts.
answer = a.status_reply(first, "At dusk, too")
assert answer["in_reply_to_id"] == first["id"] and answer["in_reply_to_account_id"] == bobs["id"]
context = b.status_context(first["id"])
assert others(context["descendants"]) == [answer["id"]] and others(a.status_context(answer["id"])["ancestors"]) == [first["id"]]
assert a.status_favourite(first["id"])["favourited"] and a.status_bookmark(first["id"])["bookmarked"]
boost = a.status_reblog(first["id"])
assert boost["reblog"]["id"] == first["id"] and boost["reblog"]["reblogs_count"] == 1
assert a.status(first["id"])["favourites_count"] == 1 and others(b.status_favourited_by(first["id"])) == [me["id"]]
assert others(a.favourites()) == [first["id"]] and others(a.bookmarks()) == [first["id"]]
kinds = eventually("bob is told", lambda: (lambda found: len(found) == 4 and found)({n["type"] for n in b.notifications()}))
assert kinds == {"follow", "favourite", "reblog", "mention"}, kinds
assert {n["type"] for n in b.notifications(exclude_types=["follow"])} == kinds - {"follow"}
b.notifications_clear()
assert b.notifications() == []
assert not a.status_unfavourite(first["id"])["favourited"] and not a.status_unreblog(first["id"])["reblogged"]

# Pages, by the addresses that the answers name.
for number in range(25):
    b.status_post(f"number {number}")
page = b.account_statuses(bobs["id"], limit=10)
rest = b.fetch_next(page)
assert len(page) == 10 and len(rest) == 10 and max(map(int, others(rest))) < min(map(int, others(page)))
assert len(b.fetch_remaining(page)) == 26

# Changing, and what was there before.
changed = b.status_update(first["id"], "Good evening, @alice. #Starling")
assert changed["edited_at"] and "evening" in changed["content"] and changed["id"] == first["id"]
assert len(b.status_history(first["id"])) == 2 and "morning" in b.status_history(first["id"])[0]["content"]
assert b.status_source(first["id"])["text"].startswith("Good evening")

# Search.
found = eventually("the words are found", lambda: a.search_v2("evening").get("statuses"))
assert others(found) == [first["id"]]
assert a.search_v2("bo")["accounts"][0]["username"] == "bob" and a.search_v2("starl")["hashtags"][0]["name"] == "Starling"

# Topics.
if hasattr(b, "tag_follow"):
    assert b.tag_follow("tea")["following"] and b.followed_tags()[0]["name"] == "tea"
    brew = a.status_post("Earl Grey #tea")
    assert brew["id"] in others(b.timeline_home())

# Images.
with tempfile.NamedTemporaryFile(suffix=".png") as file:
    file.write(picture())
    file.flush()
    media = a.media_post(file.name, description="Two by three, red")
seen = a.status_post("Look", media_ids=[media["id"]])
assert seen["media_attachments"][0]["description"] == "Two by three, red"
assert seen["media_attachments"][0]["meta"]["original"]["width"] == 2
assert alice.session.get(seen["media_attachments"][0]["url"], timeout=10).content == picture()

# A poll, a scheduled post, a conversation.
asked = a.status_post("What to drink?", poll=a.make_poll(["Tea", "Coffee"], expires_in=300))
b.poll_vote(asked["poll"]["id"], [1])
assert b.poll(asked["poll"]["id"])["own_votes"] == [1]
assert [option["votes_count"] for option in a.poll(asked["poll"]["id"])["options"]] == [0, 1]
tomorrow = datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=1)
later = a.status_post("Good morning", scheduled_at=tomorrow)
assert later["params"]["text"] == "Good morning" and others(a.scheduled_statuses()) == [later["id"]]
assert a.scheduled_status_update(later["id"], tomorrow + datetime.timedelta(days=1))["scheduled_at"] > later["scheduled_at"]
a.scheduled_status_delete(later["id"])
assert a.scheduled_statuses() == []
b.status_post("@alice between us", visibility="direct")
talk = eventually("the conversation", a.conversations)[0]
assert talk["unread"] and talk["accounts"][0]["id"] == bobs["id"] and "between us" in talk["last_status"]["content"]
assert not a.conversations_read(talk["id"])["unread"]

# Muting, blocking.
noise = b.status_post("soon muted")
assert noise["id"] in others(a.timeline_home())
a.account_mute(bobs["id"])
assert noise["id"] not in others(a.timeline_home())
a.account_unmute(bobs["id"])
b.account_block(me["id"])
assert not a.account_relationships(bobs["id"])[0]["following"]
b.account_unblock(me["id"])
a.account_follow(bobs["id"])

# Nobody acts for another: an admin's application neither, which was not let in for that.
spam = b.status_post("Buy now")
mine = a.status_post("mine")
for attempt in [lambda: a.status_delete(spam["id"]), lambda: b.status_delete(mine["id"]), lambda: b.status_update(mine["id"], "yours")]:
    try:
        attempt()
    except mastodon.MastodonAPIError as error:
        assert "403" in str(error.args) or "author" in str(error), error
    else:
        raise AssertionError("somebody changed what another wrote")
b.status_delete(spam["id"])
a.status_delete(mine["id"])
eventually("a deletion comes by the stream", lambda: str(mine["id"]) in map(str, listener.deleted))
try:
    a.status(mine["id"])
    raise AssertionError("the post is gone")
except mastodon.MastodonNotFoundError:
    pass

# The same token at another server, and there also when the first one dies.
there = Mastodon(access_token=a.access_token, api_base_url=other, ratelimit_method="throw", session=patient(requests.Session()))
assert there.account_verify_credentials()["username"] == "alice"
if victim:
    os.kill(victim, signal.SIGKILL)
    survivor = eventually("the others go on", lambda: there.status_post("still here"))
    assert survivor["id"] in others(there.timeline_home())
    assert there.status(answer["id"])["in_reply_to_id"] == first["id"]
with contextlib.suppress(Exception):
    stream.close()
print(f"all is well with Mastodon.py {version}")
os._exit(0)
