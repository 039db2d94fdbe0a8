"""Turns federation on, and looks at everything that other instances are sent."""

from functools import partial
from uuid import uuid4

from servers import wait_until
from servers.instances import CONTEXT, HOST, SITE, actor_id

from .filling import ACCOUNTS, AUTHOR, FORMER, FOUNDER, OWNER, PATIENCE, QUIET, STATUSES, UNUSED, WALKER, Filling
from .markers import PREFIX, excerpt
from .site import Site
from .walk import REMOTE, Viewer, Walk

# The author approves the first, and never answers the second.
FOLLOWER, STRANGER = REMOTE, "emil@e.example"
# This actor has no document, so no signature of it is valid.
NOBODY = "https://e.example/nobody"


def turn_on(site: Site) -> None:
    if site.federates:
        return
    site.operate("admin", "federation", "on")
    site.federates = True
    wait_until(lambda: has_actor(site, AUTHOR), "the author of a public post has an actor", PATIENCE)


def has_actor(site: Site, name: str) -> bool:
    record = site.line.request("GET", f"/.well-known/webfinger?resource=acct:{name}@{HOST}")
    return record.status == site.others.fetch(site.front, FOLLOWER, f"/users/{name}").status == 200


def follow(site: Site, actor: str, name: str) -> int:
    """Returns the inbox's status."""
    activity = {"id": f"{actor}/follows/{uuid4()}", "type": "Follow", "actor": actor, "object": f"{SITE}/users/{name}"}
    return site.others.deliver(site.front, CONTEXT | activity).status


def remote_followers(walk: Walk, filling: Filling) -> None:
    """Remote people ask to follow a hidden member, and a member whom other members may follow without approval."""
    site, author = walk.site, filling.people[AUTHOR]
    author.api("PATCH", f"{ACCOUNTS}/update_credentials", locked=False)
    for actor in (NOBODY, actor_id(STRANGER)):
        if (status := follow(site, actor, QUIET)) != follow(site, actor, UNUSED):
            walk.findings.add("instance can tell that a member exists", "POST /inbox", f"only a follow of {QUIET} has status {status}")
    for remote in (STRANGER, FOLLOWER):
        follow(site, actor_id(remote), AUTHOR)

    def listed(path: str) -> dict[str, str]:
        return {account["acct"]: account["id"] for account in author.api("GET", path)}

    followers, requests = f"{ACCOUNTS}/{author.id}/followers", "/api/v1/follow_requests"
    wait_until(lambda: {FOLLOWER, STRANGER} <= {*listed(requests), *listed(followers)}, "the follows arrive", PATIENCE)
    if FOLLOWER in listed(followers):
        walk.findings.add("instance follows without approval", "POST /inbox", f"{FOLLOWER} follows {AUTHOR}")
    else:
        author.api("POST", f"{requests}/{listed(requests)[FOLLOWER]}/authorize")
    wait_until(lambda: '"Accept"' in site.others.received(FOLLOWER), "the follow is accepted", PATIENCE)
    author.api("PATCH", f"{ACCOUNTS}/update_credentials", locked=True)


def guessing_reply(walk: Walk, filling: Filling) -> None:
    """A remote reply to a public post mentions a hidden member and an unused name. Visitors must not see which is which."""
    site, actor = walk.site, actor_id(STRANGER)
    note = {
        "id": f"{actor}/notes/{uuid4()}",
        "type": "Note",
        "attributedTo": actor,
        "to": ["https://www.w3.org/ns/activitystreams#Public"],
        "inReplyTo": f"{SITE}/posts/{filling.public_post}",
        "content": "Who is there?",
        "tag": [{"type": "Mention", "href": f"{SITE}/users/{name}"} for name in (QUIET, UNUSED)],
    }
    site.others.deliver(site.front, CONTEXT | {"id": f"{note['id']}/activity", "type": "Create", "actor": actor, "object": note})
    path = f"{STATUSES}/{filling.public_post}/context"
    wait_until(lambda: "Who is there?" in site.line.request("GET", path).text, "visitors see the remote reply", PATIENCE)
    if QUIET in (thread := site.line.request("GET", path).text) and UNUSED not in thread:
        walk.findings.add("visitor can tell that a member exists", "a remote reply", excerpt(thread.encode(), QUIET))


def deliveries(walk: Walk, instance: Viewer, filling: Filling) -> None:
    """Hidden members act. A public post follows, so that its delivery shows when the others would have arrived."""
    site, quiet = walk.site, filling.people[QUIET]
    remote = filling.people[AUTHOR].api("GET", f"{ACCOUNTS}/lookup?acct={FOLLOWER}")["id"]
    for name in (QUIET, FOUNDER):
        filling.people[name].api("PATCH", f"{ACCOUNTS}/update_credentials", note=f"{PREFIX}{name[len(PREFIX) : -1]}bioq, changed")
    quiet.api("POST", f"{ACCOUNTS}/{remote}/block")
    site.operate("admin", "user", "delete", FORMER, "--yes")
    for _ in range(2):
        await_delivery(site, filling.news())
    for delivery in site.others.accepted:
        # The first admin's handle is the site's contact.
        walk.inspect(instance, "deliveries", f"a delivery to {delivery.host} (the contact is {FOUNDER})", delivery.body)


def await_delivery(site: Site, text: str) -> None:
    wait_until(lambda: text in site.others.received(FOLLOWER), "the remote follower gets a public post", PATIENCE)


def contact(walk: Walk, instance: Viewer) -> None:
    """The first admin has an actor, which shows only the handle."""
    if not has_actor(walk.site, FOUNDER):
        walk.findings.add("instance misses the site's contact", "the first admin", "there is no actor or no WebFinger record")
    path = f"/users/{FOUNDER}"
    actor = walk.site.others.fetch(walk.site.front, FOLLOWER, path).body
    walk.inspect(instance, "the contact's actor", path, actor)
    if b"/media/" in actor:
        walk.findings.add("instance sees pictures", "the contact's actor", f"{path} has {excerpt(actor, '/media/')}")


def exceptions(site: Site, filling: Filling) -> None:
    """Other instances must be able to look up a member who has turned to one of them."""
    remote = filling.people[AUTHOR].api("GET", f"{ACCOUNTS}/lookup?acct={FOLLOWER}")["id"]
    filling.people[WALKER].api("POST", f"{ACCOUNTS}/{remote}/follow")
    filling.people[OWNER].api("POST", STATUSES, status=f"@{FOLLOWER} Hello", visibility="direct")
    for name in (WALKER, OWNER):
        wait_until(partial(has_actor, site, name), f"{name}, who has contacted another instance, has an actor", PATIENCE)
