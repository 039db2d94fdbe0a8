"""A club's first week, as its members see it in Mastodon.py. Only the set-up and the event's form need more than an app.

usage: mastodon_club.py SETUP_SECRET URL
"""

import datetime

import mastodon
import requests

from conversation import a, alice, b, base, client, function, him, ids, me, try_all
from people import Person
from support import eventually


def newcomer(name):
    person = Person(base, name)
    person.sign_up(alice.invite())
    return client(person)


def manage(app, path, **fields):
    headers = {"Authorization": f"Bearer {app.access_token}"}
    reply = requests.post(f"{base}/api/starling/groups{path}", json=fields, headers=headers, timeout=30)
    assert reply.ok, reply.text
    return reply.json()


def refusal(action, *arguments):
    """The status with which the server refuses an action."""
    try:
        action(*arguments)
    except mastodon.MastodonAPIError as error:
        return error.args[1]
    return None


def notified(app, post):
    return [each["type"] for each in app.notifications() if each.get("status") and each["status"]["id"] == post["id"]]


# The members follow nobody. The outsider follows both who write.
carol, outsider = newcomer("carol"), newcomer("otto")
for writer in (me, him):
    outsider.account_follow(writer)
# An ordinary app lacks its admin's rights, so she creates the group with a key.
key = requests.post(f"{base}/api/starling/keys", data={"name": alice.name, "password": alice.password}, timeout=30).json()["token"]
choir = manage(mastodon.Mastodon(api_base_url=base, access_token=key), "", title="Choir")
manage(a, "/choir/members", names=["bob", "carol"])


@function
def the_admin_tells_everybody():
    post = a.status_post("!everybody Welcome to the club.")
    for app in (b, carol, outsider, newcomer("nina")):
        assert post["id"] in ids(app.timeline_home())
    assert notified(carol, post) == ["status"]
    assert refusal(mastodon.Mastodon(api_base_url=base).status, post) == 404


@function
def the_choir_talks():
    question = a.status_post("Who has the key? !choir")
    answer = b.status_reply(b.timeline_home()[0], "I do.")
    for post in (question, answer):
        assert ">!choir</a>" in carol.status(post)["content"] and post["id"] in ids(carol.timeline_home())
        assert refusal(outsider.status, post) == 404 and post["id"] not in ids(outsider.timeline_home() + outsider.timeline_local())
    assert notified(carol, question) == ["status"] and notified(a, answer) == ["mention"]


@function
def bob_corrects_a_post():
    post = b.status_update(b.status_post("!choir We meet at six."), "We meet at seven.")
    deleted = b.status_delete(post)
    copy = b.status_post(deleted["text"].replace("seven", "eight"), visibility=deleted["visibility"])
    assert "eight" in carol.status(copy)["content"] and refusal(outsider.status, copy) == 404


@function
def carol_wants_fewer_notifications():
    manage(carol, "/choir/notify", notify="owners")
    chat, news = b.status_post("!choir Nice weather."), a.status_post("!choir Bring your scores.")
    assert notified(carol, chat) == [] and notified(carol, news) == ["status"]


@function
def they_plan_a_concert():
    day = datetime.datetime.now(datetime.UTC).date() + datetime.timedelta(days=6)
    fields = {"title": "Concert", "start": f"{day}T19:00", "zone": "Europe/Berlin", "place": "Boathouse"}
    assert alice.fill_in("/events/new", "/events/new", **fields, audience=f"group-{choir['topic']}").status == 303
    event = b.timeline_home()[0]
    assert all(words in event["content"] for words in ("!choir", "Concert", "Boathouse", "Answers show names")), event["content"]
    for app, choice in ((b, 1), (b, 0), (carol, 2)):
        app.poll_vote(event["poll"], choice)
    counts = {option["title"]: option["votes_count"] for option in a.poll(event["poll"])["options"]}
    assert counts == {"Coming": 1, "Maybe": 0, "Not coming": 1}, counts
    assert refusal(outsider.poll_vote, event["poll"], 0) == 404
    form = f"/events/{event['id']}/edit"
    assert alice.fill_in(form, form, place="Town hall").status == 303
    news = b.timeline_home()[0]
    assert "Moved: Concert" in news["content"]
    eventually("both hear of the change", lambda: notified(b, news) == notified(carol, news) == ["mention"])
    assert "Town hall" in b.status(event)["content"] and "update" not in notified(b, event)


@function
def carol_leaves():
    manage(carol, "/choir/leave")
    assert manage(a, "/choir/members", names=["carol"]) == {"asked_back": ["carol"]}
    post = a.status_post("!choir We need an alto.")
    assert refusal(carol.status, post) == 404 and notified(carol, post) == []
    assert refusal(carol.status_post, "!choir One more thing.") == 403


try_all()
