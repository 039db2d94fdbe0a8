"""Tests the preferences that users set with an app: what they see, their notifications, and their profiles."""

import time
from io import BytesIO

import mastodon
import requests

from conversation import a, b, base, function, him, ids, me
from support import eventually, picture


@function
def pins():
    post = a.status_post("pin me")
    assert a.status_pin(post)["pinned"]
    assert ids(b.account_statuses(me, pinned=True)) == [post["id"]]
    assert not a.status_unpin(post)["pinned"] and b.account_statuses(me, pinned=True) == []


@function
def muted_threads():
    post = a.status_post("a long talk")
    assert a.status_mute(post)["muted"]
    answer = b.status_reply(post, "an answer that nobody is told of")
    assert answer["id"] not in [n["status"]["id"] for n in a.notifications(types=["mention"])]
    assert not a.status_unmute(post)["muted"]
    heard = b.status_reply(post, "an answer that is told")
    eventually("told again", lambda: heard["id"] in [n["status"]["id"] for n in a.notifications(types=["mention"])])


@function
def notes():
    assert a.account_note_set(him, "met at a fair")["note"] == "met at a fair"
    assert a.account_relationships(him)[0]["note"] == "met at a fair"
    assert b.account_relationships(him)[0]["note"] == ""


@function
def lists():
    a.account_follow(him)
    friends = a.list_create("friends", replies_policy="none", exclusive=True)
    a.list_accounts_add(friends, [him])
    assert ids(a.list_accounts(friends)) == [him["id"]] and ids(a.account_lists(him)) == [friends["id"]]
    post = b.status_post("for those who list me")
    assert post["id"] in ids(a.timeline_list(friends)) and post["id"] not in ids(a.timeline_home())
    assert a.list_update(friends, "people", replies_policy="list", exclusive=False)["title"] == "people"
    assert post["id"] in ids(a.timeline_home())
    a.list_accounts_delete(friends, [him])
    assert a.list_accounts(friends) == []
    a.list_delete(friends)
    assert a.lists() == []


@function
def filters():
    post = b.status_post("a spoiler about dragons")
    made = a.create_filter_v2("dragons", ["home", "public"], "warn", keywords_attributes=[{"keyword": "dragons", "whole_word": True}])
    assert made["keywords"][0]["keyword"] == "dragons"
    assert a.status(post)["filtered"][0]["filter"]["title"] == "dragons" and not b.status(post).get("filtered")
    a.delete_filter_v2(made)
    assert a.filters_v2() == [] and not a.status(post)["filtered"]


@function
def reading_positions():
    post = a.status_post("read up to here")
    assert a.markers_set(["home"], [post])["home"]["last_read_id"] == post["id"]
    assert a.markers_get(["home"])["home"]["last_read_id"] == post["id"] and "home" not in b.markers_get(["home"])


@function
def grouped_notifications():
    post = a.status_post("liked by many")
    b.status_favourite(post)
    groups = eventually(
        "a group", lambda: [g for g in a.grouped_notifications()["notification_groups"] if g.get("status_id") == post["id"]]
    )
    assert groups[0]["type"] == "favourite" and groups[0]["sample_account_ids"] == [str(him["id"])], groups
    assert a.unread_grouped_notifications_count() > 0
    assert ids(a.grouped_notification_accounts(groups[0]["group_key"])) == [him["id"]]
    a.dismiss_grouped_notification(groups[0]["group_key"])
    assert post["id"] not in [g.get("status_id") for g in a.grouped_notifications()["notification_groups"]]


@function
def notification_policy():
    assert a.update_notifications_policy(for_not_followers="filter")["for_not_followers"] == "filter"
    b.status_post("@alice from a stranger")
    request = eventually("a request", a.notification_requests)[0]
    assert request["account"]["id"] == him["id"]
    a.accept_notification_request(request)
    a.update_notifications_policy(for_not_followers="accept")
    assert a.notification_requests() == []


@function
def descriptions_and_large_photos():
    photo = BytesIO(picture(1800, 1000, noise=True))
    size = len(photo.getvalue())
    assert size > 5_000_000
    media = a.media_post(photo, mime_type="image/png", description="before")
    assert media["meta"]["small"]["width"] < media["meta"]["original"]["width"] and media["blurhash"]
    post = a.status_post("a photo", media_ids=[media])
    changed = a.status_update(post, "a photo", media_attributes=[a.generate_media_edit_attributes(media["id"], description="after")])
    assert changed["media_attachments"][0]["description"] == "after"
    assert b.status(post)["media_attachments"][0]["description"] == "after"
    assert len(requests.get(media["preview_url"], timeout=30).content) < size


@function
def featured():
    a.status_post("Some #tea")
    tag = a.featured_tag_create("tea")
    assert [t["name"] for t in b.account_featured_tags(me)] == ["tea"]
    a.featured_tag_delete(tag)
    assert a.featured_tags() == []
    a.account_follow(him)
    assert a.account_endorse(him)["endorsed"] and ids(a.endorsements()) == [him["id"]]
    assert not a.account_unendorse(him)["endorsed"]


@function
def followers():
    b.account_follow(me, notify=True, reblogs=False)
    relationship = b.account_relationships(me)[0]
    assert relationship["notifying"] and not relationship["showing_reblogs"]
    post = a.status_post("for whoever rings the bell")
    eventually("the bell", lambda: post["id"] in [n["status"]["id"] for n in b.notifications(types=["status"])])
    assert not a.account_remove_from_followers(him)["followed_by"] and a.account_followers(me) == []


@function
def approved_followers():
    a.account_remove_from_followers(him)
    assert a.account_update_credentials(locked=True)["locked"] and b.account(me)["locked"]
    assert b.account_follow(me)["requested"]
    told = eventually("alice is told", lambda: a.notifications(types=["follow_request"]))
    assert ids(a.follow_requests()) == [him["id"]] == [told[0]["account"]["id"]]
    assert a.follow_request_authorize(him)["followed_by"] and b.account_relationships(me)[0]["following"]
    a.account_remove_from_followers(him)
    assert b.account_follow(me)["requested"]
    assert not a.follow_request_reject(him)["requested_by"] and a.follow_requests() == []
    assert not a.account_update_credentials(locked=False)["locked"]


@function
def blocked_servers():
    a.domain_block("spam.example")
    assert a.domain_blocks() == ["spam.example"] and b.domain_blocks() == []
    a.domain_unblock("spam.example")
    assert a.domain_blocks() == []


@function
def profile():
    changed = a.account_update_credentials(display_name="Alice", note="I drink #tea", fields=[("Place", "Here")])
    assert changed["display_name"] == "Alice" and changed["fields"][0]["name"] == "Place"
    assert b.account(me)["fields"][0]["value"] == "Here"
    assert a.account_update_credentials(fields=[("", "")])["fields"] == []


@function
def addresses():
    post = a.status_post("Found by its address #tea")
    assert post["url"] == f"{base}/@alice/{post['id']}" and f'href="{base}/tags/tea"' in post["content"]
    assert a.account(me)["url"] == f"{base}/@alice"
    assert ids(a.search_v2(post["url"])["statuses"]) == [post["id"]] and ids(a.search_v2(him["url"])["accounts"]) == [him["id"]]
    for address in [post["url"], him["url"], f"{base}/tags/tea", me["avatar"], me["header"]]:
        assert requests.get(address, timeout=30).status_code == 200, address
    node = a.instance_nodeinfo("http://nodeinfo.diaspora.software/ns/schema/2.1")
    assert node["metadata"]["upstream"]["name"] == "mastodon"


@function
def trends():
    assert "tea" in [tag["name"] for tag in a.trending_tags()]
    first, second = a.trending_statuses(limit=1), a.trending_statuses(limit=1, offset=1)
    assert ids(first) != ids(second)


@function
def web_sockets():
    heard = []

    class Listener(mastodon.StreamListener):
        def on_update(self, status):
            heard.append(status["id"])

        def on_abort(self, err):
            """The connection ends with its server, or when it is closed."""

    def listen():
        # The client does not connect again by itself.
        stream = a.stream_open_websocket(Listener())
        stream.subscribe("public")
        for _ in range(10):
            b.status_post("heard at once")
            if heard:
                break
            time.sleep(0.1)
        stream.close()
        return heard

    eventually("a post by WebSocket", listen)
