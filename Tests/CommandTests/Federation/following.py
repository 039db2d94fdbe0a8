"""Ada and Bob find and follow Bea, whose account is on another server. They talk to her, in public and in private, and Ada moves here.

usage: following.py DIRECTORY PEER_PORT SITE_PORT…

Ada and Bob have accounts with the password in the variable PASSWORD. Our servers reach https://b.example at PEER_PORT.
"""

import logging
import os
import re
import sys

import requests
from mastodon import Mastodon, MastodonNotFoundError
from peer import PUBLIC, SITE, Peer, stay_on_loopback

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


def arrive(kind, is_meant=lambda activity: True):
    """Waits until an activity of this kind has arrived, and returns the last one."""
    return eventually(f"{kind} arrives", lambda: [a for a in peer.arrivals if a["type"] == kind and is_meant(a)])[-1]


def is_undone(kind):
    return lambda activity: activity["object"]["type"] == kind


def is_end(activity):
    """Whether Ada no longer follows Bea, or does not want to any more."""
    return activity["type"] == "Undo" and (activity["object"]["type"], activity["object"]["object"], activity["actor"]) == (
        "Follow",
        peer.id,
        me,
    )


def texts(statuses):
    return [re.sub("<[^>]+>", "", status["content"]) for status in statuses]


def is_there(api, text):
    return lambda: any(text in found for found in texts(api.timeline_home()))


(page, ada), (_, bob) = client("ada"), client("bob")
peer = Peer(directory, int(port))
peer.start()
me, him = f"{SITE}/users/ada", f"{SITE}/users/bob"
followers = peer.handler.followers_url
old = peer.publish(peer.write("An old post", cc=[followers]))

# 1. A search finds Bea by her name and by the address of her post. Her latest posts are there before anybody follows her.
found = ada.search_v2("@bea@b.example", resolve=True)["accounts"]
assert [(a["acct"], a["display_name"]) for a in found] == [("bea@b.example", "Bea")], found
bea = found[0]
eventually("her old post is on her profile", lambda: texts(ada.account_statuses(bea)) == ["An old post"])
for address in (old["id"], "bea@b.example", peer.id):
    results = ada.search_v2(address, resolve=True)
    assert len(results["accounts"]) + len(results["statuses"]) == 1, (address, results)
assert ada.search_v2("@nobody@b.example", resolve=True)["accounts"] == []

# The follow waits until Bea accepts it, and can be withdrawn.
ada.account_follow(bea)
relation = ada.account_relationships(bea)[0]
assert relation["requested"] and not relation["following"], relation
follow = arrive("Follow")
assert (follow["actor"], follow["object"]) == (me, peer.id), follow
ada.account_unfollow(bea)
arrive("Undo", is_undone("Follow"))
assert not ada.account_relationships(bea)[0]["requested"]
ada.account_follow(bea)
eventually("the next follow arrives", lambda: len([a for a in peer.arrivals if a["type"] == "Follow"]) == 2)
eventually("Bea knows of it", lambda: peer.handler.storage.get_follow_request(me, peer.id))
assert ada.account_relationships(bea)[0]["requested"]
peer.accept(me)
eventually("Ada follows Bea", lambda: ada.account_relationships(bea)[0]["following"])

# Her next post is on the home timeline. Edits and deletions are applied.
note = peer.publish(peer.write("Good mroning", cc=[followers]))
eventually("the post is on the home timeline", is_there(ada, "Good mroning"))
assert texts(ada.timeline_home()) == ["Good mroning", "An old post"], texts(ada.timeline_home())
post = next(s for s in ada.timeline_home() if "mroning" in s["content"])
assert post["account"]["acct"] == "bea@b.example" and post["uri"] == note["id"], post
peer.publish(note | {"content": "<p>Good morning</p>", "updated": "2026-12-20T09:00:00Z"}, "Update")
eventually("the post changes", is_there(ada, "Good morning"))
gone = peer.publish(peer.write("This goes again", cc=[followers]))
eventually("another post is there", is_there(ada, "This goes again"))
peer.send("Delete", {"id": gone["id"], "type": "Tombstone"})
eventually("it is gone", lambda: not is_there(ada, "This goes again")())

# 2. Ada answers, likes, boosts, and undoes both.
ada.status_post("You are up early", in_reply_to_id=post)
assert arrive("Create")["object"]["inReplyTo"] == note["id"]
ada.status_favourite(post)
assert arrive("Like")["object"] == note["id"]
ada.status_reblog(post)
assert arrive("Announce")["object"] == note["id"]
ada.status_unfavourite(post)
arrive("Undo", is_undone("Like"))
ada.status_unreblog(post)
arrive("Undo", is_undone("Announce"))

# 3. Ada approves her followers, and Bob does not. Only her posts for followers leave this site.
ada.account_update_credentials(locked=True)
for person in (me, him):
    peer.send("Follow", person)
arrive("Accept", lambda accept: accept["object"]["object"] == him)
waiting = eventually("Bea waits for Ada", lambda: ada.follow_requests())
assert [account["acct"] for account in waiting] == ["bea@b.example"], waiting
assert not [a for a in peer.arrivals if a["type"] == "Accept" and a["object"]["object"] == me]
ada.follow_request_authorize(waiting[0])
arrive("Accept", lambda accept: accept["object"]["object"] == me)
file = ada.media_post(picture(), "image/png", description="a secret")
ada.status_post("For my followers", visibility="private", media_ids=[file])
secret = arrive("Create", lambda create: "For my followers" in create["object"]["content"])["object"]
assert secret["to"] == [f"{me}/followers"] and PUBLIC not in str(secret), secret
# The picture has no session, and everybody else gets neither the picture nor the post.
address = secret["attachment"][0]["url"]
assert requests.get(address, timeout=30).content == picture()
assert requests.get(address.split("?")[0], timeout=30).status_code == 404
assert requests.get(secret["id"], headers={"Accept": "application/activity+json"}, timeout=30).status_code == 404
# Bob approves nobody, and his followers get such posts, too.
bob.status_post("For Bob's followers", visibility="private")
assert arrive("Create", lambda create: "For Bob" in create["object"]["content"])["object"]["to"] == [f"{him}/followers"]
bob.status_post("This stays here", visibility="direct")
bob.status_post("@bea@b.example psst", visibility="direct")
direct = arrive("Create", lambda create: "psst" in create["object"]["content"])["object"]
assert direct["to"] == [peer.id] and not direct.get("cc"), direct
assert "This stays here" not in str(peer.arrivals)

# Bea's posts for her followers are for Ada, who follows her, and those for Bob are for him.
peer.publish(peer.write("For Ada and others", to=[followers]))
eventually("Ada reads it", is_there(ada, "For Ada and others"))
hidden = next(s for s in ada.timeline_home() if "For Ada" in s["content"])
assert hidden["visibility"] == "private", hidden
reply = peer.write("For Bob alone", to=[him], inReplyTo=direct["id"], tag=[{"type": "Mention", "href": him, "name": "@bob@blog.example"}])
peer.publish(reply)
told = eventually("Bob knows", lambda: [n for n in bob.notifications() if n["type"] == "mention"])
assert told[0]["status"]["visibility"] == "direct", told
for api, status in ((bob, hidden), (ada, told[0]["status"])):
    try:
        raise AssertionError(api.status(status))
    except MastodonNotFoundError:
        pass

# 4. Ada's old account is on Bea's server. She names it here, and moves. Her old followers come, and so does Bob.
former = peer.add_person("ada")
names = bob.search_v2("@ada@b.example", resolve=True)["accounts"]
bob.account_follow(names[0])
asked = arrive("Follow", lambda follow: follow["object"] == former)
peer.send("Accept", asked, person=former)
eventually("Bob follows the old account", lambda: bob.account_relationships(names[0])[0]["following"])
page.fill_in("/account/moving", "/account/moving/aliases", alias="@ada@b.example")
document = eventually(
    "her document names the old account",
    lambda: requests.get(me, headers={"Accept": "application/activity+json"}, timeout=30).json().get("alsoKnownAs"),
)
assert document == [former], document
ada.account_update_credentials(locked=False)
peer.add_person("ada", movedTo=me)
peer.send("Move", former, person=former, target=me, to=[f"{former}/followers"])
for number in range(20):
    peer.send("Follow", me, person=peer.add_person(f"follower{number}"))
eventually("all followers have come", lambda: ada.account_verify_credentials()["followers_count"] == 22)
eventually("Bob follows Ada", lambda: bob.account_relationships(ada.me())[0]["following"])

# At last, Ada leaves Bea alone.
ada.account_unfollow(bea)
eventually("Bea knows", lambda: len([a for a in peer.arrivals if is_end(a)]) == 2)
assert ada.account_relationships(bea)[0]["following"] is False
print("all is well", flush=True)
