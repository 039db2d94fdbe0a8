"""Tests everyday actions with an app. Each function uses its own posts."""

import datetime
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

import mastodon
import requests

from conversation import a, b, base, function, him, ids, me, push_port
from support import eventually, picture


@function
def threads():
    first = b.status_post("Who sings at dawn?", idempotency_key="dawn")
    assert b.status_post("Who sings at dawn?", idempotency_key="dawn")["id"] == first["id"]
    answer = a.status_reply(first, "Starlings & <b>blackbirds</b>")
    assert "&amp; &lt;b&gt;blackbirds" in answer["content"] and answer["in_reply_to_account_id"] == him["id"]
    assert ids(b.status_context(first)["descendants"]) == [answer["id"]] and ids(a.status_context(answer)["ancestors"]) == [first["id"]]
    assert b.status(first)["replies_count"] == 1


@function
def timelines():
    a.account_follow(him)
    posts = [b.status_post(f"number {number} #counting")["id"] for number in range(5)]
    for timeline in [a.timeline_home, a.timeline_public, a.timeline_local, lambda **more: a.timeline_hashtag("counting", **more)]:
        assert ids(timeline(limit=5)) == posts[::-1]
    page = a.account_statuses(him, limit=2)
    older = a.fetch_next(page)
    assert ids(page + older) == posts[:0:-1] and ids(a.fetch_previous(older)) == ids(page)
    a.account_unfollow(him)
    assert posts[0] not in ids(a.timeline_home())


@function
def reactions():
    post = b.status_post("like me")
    assert a.status_favourite(post)["favourited"] and a.status_bookmark(post)["bookmarked"]
    assert a.status_reblog(post)["reblog"]["reblogs_count"] == 1
    assert ids(b.status_favourited_by(post)) == ids(b.status_reblogged_by(post)) == [me["id"]]
    assert post["id"] in ids(a.favourites()) and post["id"] in ids(a.bookmarks())
    told = eventually("bob is told of both", lambda: b.notifications(types=["favourite", "reblog"])[1:])
    assert b.notifications_unread_count()["count"] > 0
    b.notifications_dismiss(told[0])
    assert told[0]["id"] not in ids(b.notifications())
    b.notifications_clear()
    assert b.notifications() == []
    assert not a.status_unfavourite(post)["favourited"] and not a.status_unbookmark(post)["bookmarked"]
    assert not a.status_unreblog(post)["reblogged"] and b.status(post)["reblogs_count"] == 0


@function
def changes():
    post = a.status_post("Good morning", spoiler_text="a greeting", language="en")
    changed = a.status_update(post, "Good evening")
    assert changed["edited_at"] and "evening" in b.status(post)["content"]
    assert ["morning" in version["content"] for version in b.status_history(post)] == [True, False]
    assert a.status_source(post)["text"] == "Good evening"
    assert a.status_delete(post)["text"] == "Good evening"
    try:
        raise AssertionError(f"the post is gone, but there is {b.status(post)}")
    except mastodon.MastodonNotFoundError:
        pass


@function
def search():
    post = b.status_post("a wheelbarrow in the rain #poems")
    assert eventually("the words are found", lambda: ids(a.search_v2("wheelbarrow rain")["statuses"])) == [post["id"]]
    assert ids(a.search_v2("bo")["accounts"]) == ids(a.account_search("bob")) == [him["id"]] == [a.account_lookup("bob")["id"]]
    assert [tag["name"] for tag in a.search_v2("poem")["hashtags"]] == ["poems"]


@function
def topics():
    assert a.tag_follow("gardens")["following"] and "gardens" in [tag["name"] for tag in a.followed_tags()]
    post = b.status_post("Roses #gardens")
    assert post["id"] in ids(a.timeline_home())
    assert not a.tag_unfollow("gardens")["following"] and post["id"] not in ids(a.timeline_home())


@function
def polls():
    post = a.status_post("What to drink?", poll=a.make_poll(["Tea", "Coffee"], expires_in=300))
    assert b.poll_vote(post["poll"], [1])["own_votes"] == [1]
    assert [option["votes_count"] for option in a.poll(post["poll"])["options"]] == [0, 1]


@function
def posts_for_later():
    tomorrow = datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=1)
    later = a.status_post("Good morning", scheduled_at=tomorrow)
    assert later["params"]["text"] == "Good morning" and ids(a.scheduled_statuses()) == [later["id"]]
    assert a.scheduled_status_update(later, tomorrow + datetime.timedelta(days=1))["scheduled_at"] > later["scheduled_at"]
    a.scheduled_status_delete(later)
    assert a.scheduled_statuses() == []


@function
def private_messages():
    post = b.status_post("@alice between us", visibility="direct")
    talk = eventually("the conversation", lambda: [t for t in a.conversations() if t["last_status"]["id"] == post["id"]])[0]
    assert talk["unread"] and ids(talk["accounts"]) == [him["id"]]
    assert not a.conversations_read(talk)["unread"]
    assert requests.get(f"{base}/api/v1/statuses/{post['id']}", timeout=30).status_code == 404


@function
def muting_and_blocking():
    a.account_follow(him)
    post = b.status_post("not for everybody")
    assert a.account_mute(him)["muting"] and ids(a.mutes()) == [him["id"]] and post["id"] not in ids(a.timeline_home())
    assert not a.account_unmute(him)["muting"] and post["id"] in ids(a.timeline_home())
    assert a.account_block(him)["blocking"] and ids(a.blocks()) == [him["id"]]
    assert not a.account_relationships(him)[0]["following"] and not a.account_unblock(him)["blocking"]


@function
def server_sent_events():
    heard = []

    class Listener(mastodon.StreamListener):
        def on_update(self, status):
            heard.append(status["id"])

        def on_abort(self, err):
            """A server may die, and the client connects again."""

    # It stays open: closing waits for the next line, up to 15 seconds.
    b.stream_user(Listener(), run_async=True, reconnect_async=True, reconnect_async_wait_sec=0.2)
    eventually("a post by the stream", lambda: b.status_post("heard at once")["id"] in heard or heard)


@function
def pictures():
    file = picture()
    media = a.media_post(file, mime_type="image/png", description="Two by three, red", focus=(0.5, 0.5))
    assert a.media_update(media, description="red")["description"] == "red"
    seen = b.status(a.status_post("Look", media_ids=[media]))["media_attachments"][0]
    assert seen["description"] == "red" and seen["meta"]["original"]["width"] == 2
    assert requests.get(seen["url"], timeout=30).content == file


@function
def push():
    pushed = []

    class Relay(BaseHTTPRequestHandler):
        """Records the requests that an app's push service receives."""

        def do_POST(self):
            pushed.append((self.rfile.read(int(self.headers["Content-Length"])), self.headers))
            self.send_response(201)
            self.end_headers()

        def log_message(self, *_):
            """Says nothing."""

    relay = HTTPServer(("127.0.0.1", push_port), Relay)
    threading.Thread(target=relay.serve_forever, daemon=True).start()
    private, public = a.push_subscription_generate_keys()
    subscription = a.push_subscription_set("https://push.example/alice", public, mention_events=True)
    assert a.push_subscription()["endpoint"] == subscription["endpoint"] == "https://push.example/alice"
    post = b.status_post("@alice wake up")
    body, headers = eventually("the device is told", lambda: pushed)[0]
    told = a.push_subscription_decrypt_push(body, private, headers["Encryption"], headers["Crypto-Key"])
    assert told["notification_type"] == "mention" and "wake up" in told["body"], told
    assert str(told["notification_id"]) in [str(n["id"]) for n in a.notifications() if n["status"]["id"] == post["id"]]
    a.push_subscription_delete()
    relay.shutdown()


@function
def the_place():
    place = a.instance()
    assert place["domain"] in base and a.instance_v1()["uri"] in base
    for answer in [a.instance_rules, a.instance_peers, a.instance_languages, a.custom_emojis, a.announcements, a.preferences]:
        answer()
    assert a.instance_extended_description() is not None and a.stream_healthy()
