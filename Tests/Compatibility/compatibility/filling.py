"""Fills a new cluster through its public doors with some of everything that can be stored, and says what to ask about it later.

A question is a dictionary: name, method, path, and perhaps body, headers, and whose token is shown.
"""

import base64
import time
import urllib.parse

from servers import Failed
from servers.browser import Browser
from servers.forms import MULTIPART, URL_ENCODED, multipart

from .cluster import ANSWERING, Cluster
from .personal import NO_POLLS, Personal
from .pictures import square

# One of each type, and those at the ends.
VALUES = [
    *[None, True, False, 0, -1, 2**53, {"int": "9223372036854775807"}, {"int": "-9223372036854775808"}],
    *[0.5, -0.0, 1e300, 5e-324, "", "naïve 👩‍👩‍👧 \u202ebackwards\u202c", {"symbol": "ready"}],
    *[{"bytes": base64.b64encode(bytes(range(256))).decode()}, [], [1, ["two", [3.0]]], {"map": {"a": 1, "ß": [None]}}],
]
MONTH, YEAR = 30 * 86_400, 366 * 86_400
PASSWORD = "a password of many words for {}"
ROLES = {"ada": "admin", "ben": "user", "cleo": "moderator", "dan": "user"}
SESSION_LISTS = ("bookmarks", "favourites", "mutes", "blocks", "followed_tags")


def signed_in(cluster: Cluster, name: str, path: str) -> Browser:
    """A browser that shows a page to a user who has no second factor."""
    browser = cluster.browser()
    browser.sign_in(name, PASSWORD.format(name))
    browser.open(path)
    return browser


class Filling:
    """One cluster that is being filled, the keys of its people, and the questions so far."""

    def __init__(self, cluster):
        self.cluster, self.keys, self.questions, self.count = cluster, {}, [], 0

    def must(self, method, path, body=None, who=None, headers=None):
        """Does something at one server after another that has to succeed."""
        self.count += 1
        headers = {**({"Authorization": "Bearer " + self.keys[who]} if who else {}), **(headers or {})}
        server = self.cluster.names[self.count % len(self.cluster.names)]
        deadline = time.monotonic() + ANSWERING
        status, answer, _ = self.cluster.ask(method, path, body, headers, server)
        # A server may learn a moment later than the others of what the request needs.
        while status == 404 and time.monotonic() < deadline:
            time.sleep(0.1)
            status, answer, _ = self.cluster.ask(method, path, body, headers, server)
        if status not in (200, 201, 202):
            raise Failed(f"{method} {path} was answered {status}: {answer}")
        return answer

    def form(self, path, who, method="POST", **fields):
        """The same with a form, as Mastodon's clients send it."""
        body = urllib.parse.urlencode(fields, doseq=True).encode()
        return self.must(method, path, body, who, URL_ENCODED)

    def ask(self, name, method, path, **more):
        """Notes a question for later releases."""
        self.questions.append({"name": name, "method": method, "path": path, **more})

    def delete_as_moderator(self, who, post):
        """Only the pages let a moderator delete another person's post."""
        signed_in(self.cluster, who, f"/posts/{post['id']}").submit(f"/moderation/posts/{post['id']}/delete")

    # The tuplespace, while there are no accounts.

    def tuples(self):
        """Values, leases, reservations, keys of requests, sessions, statements and policies."""
        for number, value in enumerate(VALUES):
            self.must("POST", "/v1/spaces/values/tuples", {"tuple": [f"value {number:02}", value]})
        for number in range(300):
            self.must("POST", "/v1/spaces/queue/tuples", {"tuple": ["job", number, "x" * (number % 40)]})
        for number in range(0, 300, 3):
            self.must("POST", "/v1/spaces/queue/take", {"template": ["job", number, None]})
        self.must("POST", "/v1/spaces/leased/tuples", {"tuple": ["for a month"], "lease": MONTH})
        self.must("POST", "/v1/spaces/leased/tuples", {"tuple": ["for a year"], "lease": YEAR})
        for text in ("somebody works on this", "this is free"):
            self.must("POST", "/v1/spaces/reserved/tuples", {"tuple": [text]})
        held = self.must("POST", "/v1/spaces/reserved/take", {"template": [None], "reservation": MONTH})
        guard = {"take": {"space": "queue", "template": ["job", 1, None]}}
        steps = [{"write": {"space": "done", "tuple": ["job 1"]}}]
        self.must("POST", "/v1/statements", {"alternatives": [{"guard": guard, "steps": steps}]})
        rights = {"write": [["signed-in"]], "read": "everybody", "take": "nobody"}
        self.must("POST", "/v1/spaces/guarded/tuples", {"tuple": ["for all to see"]})
        for space, fields in (("values", 2), ("queue", 3), ("leased", 1), ("reserved", 1), ("done", 1), ("guarded", 1)):
            path, template = "/v1/spaces/" + space, {"template": [None] * fields}
            self.ask(f"the tuples of {space}", "POST", path + "/read-all", body={**template, "limit": 400})
            self.ask(f"the number of tuples of {space}", "POST", path + "/count", body=template)
        ranged = {"template": ["job", {"range": [100, 110]}, {"type": "string"}]}
        self.ask("a range", "POST", "/v1/spaces/queue/read", body=ranged)
        matched = {"template": [{"regex": "^value 0[3-5]$"}, None]}
        self.ask("a regular expression", "POST", "/v1/spaces/values/read-all", body=matched)
        self.once("a request under a key, sent again", {"Idempotency-Key": "compatibility"})
        session = self.must("POST", "/v1/sessions", {"timeout": 3_600})["session"]
        self.once("a request in a session, sent again", {"Starling-Session": session, "Starling-Sequence": "1"})
        path = f"/v1/reservations/{held['reservation']}/extend"
        self.ask("a reservation, extended", "POST", path, body={"reservation": MONTH})
        return rights

    def once(self, name, headers):
        """Writes a tuple by a request that must not be done twice, and asks for it again."""
        body = {"tuple": [name]}
        self.must("POST", "/v1/spaces/once/tuples", body, headers=headers)
        self.ask(name, "POST", "/v1/spaces/once/tuples", body=body, headers=headers)
        self.ask(name + ": there is one", "POST", "/v1/spaces/once/count", body={"template": [name]})

    # The microblog.

    def people(self):
        """Accounts of all roles, each with a key."""
        for name, role in ROLES.items():
            self.person(name, role)
        # From here on, questions need a token. The earlier anonymous questions are asked again without one.
        for question in self.questions:
            if "headers" not in question and "changes" not in question:
                question["as"] = "ada"

    def person(self, name, role):
        """An account with a key."""
        body = {"name": name, "password": PASSWORD.format(name)}
        command = ["admin", "user", "create", name, "--role", role, *self.cluster.connection(operator=True)]
        self.cluster.program.must(*command, given=body["password"] + "\n")
        self.keys[name] = self.must("POST", "/api/starling/keys", body)["token"]
        # To check a password takes long.
        if name in ("ada", "eve"):
            self.ask(f"{name} signs in", "POST", "/api/starling/keys", body=body, changes=["token"])

    def posts(self):
        """Posts of every kind, and what people do to posts and to each other."""
        ids = {name: self.must("GET", "/api/v1/accounts/verify_credentials", who=name)["id"] for name in ROLES}
        first = self.post("ada", status="A #first post, with <i>markup</i> & https://example.org/?a=b&c=é")
        answer = self.post("ben", status="@ada an answer", in_reply_to_id=first["id"])
        covered = self.post("cleo", status="below a warning", spoiler_text="mind", sensitive="true", language="de")
        picture = self.must("POST", "/api/v2/media", multipart({"file": square()}, description="a red square"), "ada", MULTIPART)
        pictured = self.post("ada", **{"status": "with a picture", "media_ids[]": picture["id"]})
        edited = self.post("ben", status="before the change")
        self.form("/api/v1/statuses/" + edited["id"], "ben", "PUT", status="after the change")
        deleted = self.post("ben", status="not for long")
        self.must("DELETE", "/api/v1/statuses/" + deleted["id"], who="ben")
        for action in ("favourite", "reblog", "bookmark"):
            self.form(f"/api/v1/statuses/{first['id']}/{action}", "ben")
        for who, action, whom in (("ben", "follow", "ada"), ("ben", "mute", "cleo"), ("cleo", "block", "ben"), ("dan", "follow", "ben")):
            self.form(f"/api/v1/accounts/{ids[whom]}/{action}", who)
        self.form("/api/v1/tags/first/follow", "cleo")
        self.form("/api/v1/accounts/update_credentials", "ada", "PATCH", display_name="Ada ☂", note="about her")
        self.form("/api/v1/reports", "cleo", **{"account_id": ids["ben"], "status_ids[]": answer["id"], "comment": "rude"})
        topic = ["admin", "topic"], self.cluster.connection(operator=True)
        self.cluster.program.must(*topic[0], "create", "news", "--restricted", *topic[1])
        self.cluster.program.must(*topic[0], "grant", "news", "--post", "ada", *topic[1])
        for number in range(24):
            self.post(("ada", "ben")[number % 2], status=f"number {number} of #many")
        posts = {"first": first, "with a picture": pictured, "edited": edited, "below a warning": covered, "deleted": deleted}
        for name, post in posts.items():
            self.ask(f"the post that is {name}", "GET", "/api/v1/statuses/" + post["id"], **{"as": "ada"})
        self.about_posts(first["id"], edited["id"])
        address = self.must("GET", "/api/v1/statuses/" + pictured["id"], who="ada")["media_attachments"][0]["url"]
        self.ask("the picture itself", "GET", urllib.parse.urlsplit(address).path)

    def post(self, who, **fields):
        """A post, which has an id."""
        return self.form("/api/v1/statuses", who, **fields)

    def about_posts(self, first, edited):
        """Asks for what is derived from posts: timelines, conversations, lists, counts, search."""
        for who in ROLES:
            self.ask(f"who {who} is", "GET", "/api/v1/accounts/verify_credentials", **{"as": who})
            self.ask(f"{who}'s home", "GET", "/api/v1/timelines/home?limit=5", **{"as": who})
            self.ask(f"{who}'s notifications", "GET", f"/api/v1/notifications?limit=8&{NO_POLLS}", **{"as": who})
            for what in SESSION_LISTS:
                self.ask(f"{who}'s {what}", "GET", "/api/v1/" + what, **{"as": who})
        self.ask("a conversation", "GET", f"/api/v1/statuses/{first}/context", **{"as": "ada"})
        self.ask("what a post said before", "GET", f"/api/v1/statuses/{edited}/history", **{"as": "ada"})
        self.ask("all posts", "GET", "/api/v1/timelines/public?limit=40", **{"as": "ada"})
        self.ask("a topic", "GET", "/api/v1/timelines/tag/many?limit=8", **{"as": "ada"})
        self.ask("a search", "GET", "/api/v2/search?q=picture", **{"as": "ada"})
        news = {"tuple": ["ben", "news", "not allowed"]}
        self.ask("whoever was not granted a topic may not post there", "POST", "/v1/spaces/blog/tuples", body=news, **{"as": "ben"})
        self.ask("a stranger may not post", "POST", "/v1/spaces/blog/tuples", body=news)
        # The microblog's own spaces get more tuples when servers start.
        self.ask("all spaces", "GET", "/v1/spaces", **{"as": "ada"}, changes=["tuples"])
        self.ask("the rights in a space", "GET", "/v1/spaces/guarded/policy", **{"as": "ada"})

    def federation(self):
        """Federation with its settings and rules. One server has a public address only until it is on, so nothing is ever sent."""
        name, address = self.cluster.names[-1], "https://blog.example"
        self.cluster.stop(name)
        self.cluster.start(name, options=["--public-address", address])
        self.cluster.wait(name)
        command, operator = ["admin", "federation"], self.cluster.connection(operator=True)
        deadline = time.monotonic() + ANSWERING
        # The server tells its address a moment after its start.
        while self.cluster.program.run(*command, "on", "--address", address, *operator).returncode and time.monotonic() < deadline:
            time.sleep(0.2)
        self.cluster.program.must(*command, "settings", "--public-rules", "on", "--signed-requests", "on", *operator)
        self.cluster.program.must(*command, "block", "spam.example", "--comment", "sells <b>pills</b>", *operator)
        self.cluster.program.must(*command, "limit", "loud.example", "--pictures", "off", *operator)
        rules = "#domain,#severity,#reject_media\nbücher.example,noop,true\nfriends.example,silence,false\n"
        self.cluster.program.must(*command, "rules", "import", "--yes", "-", *operator, given=rules)
        self.cluster.stop(name)
        self.cluster.start(name)
        self.cluster.wait(name)
        self.ask("the blocked servers", "GET", "/api/v1/instance/domain_blocks")
        self.ask("the rules for other servers", "GET", "/api/v1/admin/domain_blocks", **{"as": "ada"})

    def all(self, between=lambda: None):
        """Stores everything. If `between` takes snapshots, they contain the data that was written before it.

        Accounts come before that, because a server of dc5fc9c that reads them from the log at its start may forget some notifications.
        """
        rights = self.tuples()
        self.people()
        between()
        time.sleep(1)
        self.person("eve", "user")
        self.must("PUT", "/v1/spaces/guarded/policy", rights, "ada")
        self.posts()
        Personal(self).all()
        self.federation()
        more = {"body": {"tuple": ["goes on"]}, "changes": ["id", "position"], "as": "ada"}
        self.ask("one tuple more", "POST", "/v1/spaces/new/tuples", **more)
