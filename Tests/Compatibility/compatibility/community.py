"""A site with the features of release 0.2.0. A later program must show the same posts, and keep applying the site's rules."""

import json
import signal
import subprocess
import urllib.parse

from servers.forms import MULTIPART, multipart
from servers.instances import ACTIVITY, Document
from servers.mail_server import MailServer

from . import mail, second_factors
from .cluster import Cluster
from .federating import ADA, BEA, CARL, PUBLIC, Federating, activity, admin, note, summary, to_ada, until
from .filling import PASSWORD, Filling, signed_in
from .peer import Peer
from .pictures import square

ROLES = {"ada": "admin", "cleo": "moderator"} | dict.fromkeys(("ben", "dan", "eve", "fay", "gus"), "user")
RELAY, HELD, APPLICANT = "relay@relay.example", "nina@c.example", "hal"
BLOCKLIST = "https://lists.example/list.csv"
MARKDOWN = "**bold**, *italic*, `@ben #code` and [a link](https://example.org/a) :fern:\n\n> a quotation\n\n- one\n- two"
CLIP, SOUND = "-f lavfi -i testsrc=size=96x64:duration=1:rate=10", "-f lavfi -i sine=duration=1"
# The arguments of ffmpeg for each file. The site has to convert the WebM file.
RECORDINGS = {
    "video.mp4": f"{CLIP} {SOUND} -pix_fmt yuv420p",
    "silent.mp4": f"{CLIP} -pix_fmt yuv420p",
    "converted.webm": f"{CLIP} {SOUND} -pix_fmt yuv420p",
    "sound.mp3": SOUND,
}


class Community(Federating):
    """Fills the site, and later tries its rules."""

    def people(self) -> None:
        """Local accounts, and a remote follower."""
        for name, role in ROLES.items():
            self.person(name, role)
        # `second_factors` has its own questions about signing in.
        self.questions.clear()
        self.federate()
        self.receive(BEA, "Follow", ADA, "follow")
        self.delivered("b.example", "Accept")

    def appearance(self) -> None:
        """The site's texts, a custom emoji and an announcement."""
        texts = ["--about", "For **neighbours**.", "--privacy", "We keep *no* statistics.", "--rule", "Be kind."]
        self.operator("site", *texts, "--accent", "#7a2e8e", "--post-length", "2000")
        self.operator("announcement", "add", "We meet on **Friday**.", "--days", "7")
        browser = signed_in(self.cluster, "ada", "/admin/emoji")
        form = browser.page.form("/admin/emoji")
        form.files["file"] = square()
        browser.submit(form, code="fern")
        self.ask_file("a custom emoji", until("the emoji is there", lambda: self.must("GET", "/api/v1/custom_emojis"))[0]["url"])
        announcement = self.must("GET", "/api/v1/announcements", who="ben")[0]["id"]
        self.must("PUT", f"/api/v1/announcements/{announcement}/reactions/fern", who="ben")
        self.form(f"/api/v1/announcements/{announcement}/dismiss", "ben")
        for what in ("announcements", "custom_emojis", "instance/extended_description", "instance/privacy_policy"):
            self.get(f"the site's {what}", f"/api/v1/{what}", "ben")

    def ask_file(self, name: str, url: str, **more: Document) -> None:
        self.ask(name, "GET", urllib.parse.urlsplit(url)._replace(scheme="", netloc="").geturl(), **more)

    def formatted_posts(self) -> Document:
        """Posts in Markdown, a long post, and a limit on replies. Returns the ids that `try_posts` needs."""
        formatted = self.post("ada", status=MARKDOWN, content_type="text/markdown")
        edited = self.post("ada", status="*before* the change", content_type="text/markdown")
        self.form(f"/api/v1/statuses/{edited['id']}", "ada", "PUT", status="**after** the change")
        closed = self.post("ada", status="no replies", **{"interaction_policy[can_reply][automatic_approval][]": "author"})
        posts = {"Markdown": formatted, "edited Markdown": edited, "no replies": closed}
        posts["plain text"] = self.post("ada", status="**not bold**")
        posts["many characters"] = self.post("ada", status="long " * 300)
        posts["remote formatting"] = self.receive_note(BEA, "formatted", "<strong>bold</strong> and <code>code</code>", tag=to_ada()["tag"])
        for name, post in posts.items():
            self.get(f"a post with {name}", f"/api/v1/statuses/{post['id']}", "ben")
        self.get("the source of a post with Markdown", f"/api/v1/statuses/{formatted['id']}/source")
        self.get("the history of a post with Markdown", f"/api/v1/statuses/{edited['id']}/history")
        return {"Markdown": edited["id"], "no replies": closed["id"]}

    def members_only(self) -> str:
        """A members-only post with a reply, beside a public post with the same hashtag. Returns the id of the first."""
        post = self.post("ada", status="for members #garden", local_only="true")
        reply = self.post("ben", status="@ada a reply for members", in_reply_to_id=post["id"])
        self.post("ada", status="for everybody #garden")
        paths = {"post": f"statuses/{post['id']}", "reply": f"statuses/{reply['id']}", "hashtag": "timelines/tag/garden"}
        for name, path in paths.items():
            self.get(f"members only: the {name}, as a member sees it", f"/api/v1/{path}", "gus")
            self.ask(f"members only: the {name}, as a visitor sees it", "GET", f"/api/v1/{path}")
        self.ask_file("members only: the post, as another instance sees it", post["uri"], headers={"Accept": ACTIVITY}, changes=["body"])
        return post["id"]

    def recording(self, name: str) -> None:
        """A post with a video or a sound."""
        file = self.cluster.program.home / name
        subprocess.run(["ffmpeg", "-nostdin", "-v", "error", *RECORDINGS[name].split(), file], check=True)
        # The site tells the type of an upload from its content. This route waits for the conversion.
        upload = self.must("POST", "/api/v1/media", multipart({"file": file.read_bytes()}, description=name), "ada", MULTIPART)
        post = self.post("ada", status=name, **{"media_ids[]": upload["id"]})
        self.get(f"the post with {name}", f"/api/v1/statuses/{post['id']}", "ben")
        attachment = post["media_attachments"][0]
        self.ask_file(name, attachment["url"])
        self.ask_file(f"a range of {name}", attachment["url"], headers={"Range": "bytes=2000-2063"})
        if attachment["type"] != "audio":
            self.ask_file(f"the poster of {name}", attachment["preview_url"])

    def decisions(self) -> None:
        """Each kind of decision, a note, an open appeal, and an applicant."""
        self.form(f"/api/v1/accounts/{self.account('dan')}/follow", "gus")
        kept, deleted = (self.post("dan", status=f"{word} words #market") for word in ("loud", "rude"))
        hidden = self.post("eve", status="an advert #market")
        self.delete_as_moderator("cleo", deleted)
        self.operator("user", "warn", "dan", "--rule", "1", "--reason", "Please stay polite.")
        self.operator("user", "limit", "dan", "--days", "3", "--reason", "Too loud.")
        self.operator("user", "note", "dan", "Apologized by phone.")
        self.operator("user", "disable", "eve", "--days", "7", "--rule", "1", "--reason", "Adverts.")
        browser = signed_in(self.cluster, "dan", "/account/moderation")
        limit = next(each["id"] for each in self.report("user", "history", "dan")["decisions"] if each["kind"] == "limit")
        browser.submit(f"/account/moderation/{limit}/appeal", comment="It was a joke.")
        self.operator("sign-up", "approval")
        application = self.form(
            "/api/v1/apps", None, client_name="Compatibility", redirect_uris="urn:ietf:wg:oauth:2.0:oob", scopes="write"
        )
        client = {name: application[name] for name in ("client_id", "client_secret")}
        self.keys["an application"] = self.form("/oauth/token", None, grant_type="client_credentials", scope="write", **client)[
            "access_token"
        ]
        person = {"username": APPLICANT, "password": PASSWORD.format(APPLICANT), "agreement": True, "reason": "I live next door."}
        self.must("POST", "/api/v1/accounts", person, "an application")
        for who, role in (("gus", "a follower"), ("ben", "another member")):
            self.get(f"a limited account's hashtag, as {role} sees it", "/api/v1/timelines/tag/market", who)
        for name, post in {"a limited account's post": kept, "a deleted post": deleted, "a suspended account's post": hidden}.items():
            self.get(name, f"/api/v1/statuses/{post['id']}", "gus")
        self.get("the notifications of decisions", "/api/v1/notifications", "dan")

    def relay(self) -> None:
        """An accepted subscription, and a post that the relay has brought."""
        signed_in(self.cluster, "ada", "/admin/relays").submit("/admin/relays", address="https://relay.example/inbox")
        self.receive(RELAY, "Accept", json.loads(self.delivered("relay.example", "Follow").body), "accept")
        self.get("a relayed post", f"/api/v1/statuses/{self.relayed('first')['id']}")

    def relayed(self, label: str) -> Document:
        """Lets the relay announce a post of an account that nobody follows. Returns the post from the federated timeline."""
        made = note(CARL, label, f"the {label} relayed post", self.peer.clock)
        self.peer.publish(made)
        announcement = activity(RELAY, "Announce", made["id"], label) | {"to": [PUBLIC]}
        until("the site accepts the relay's activity", lambda: self.peer.send(announcement) == 202)

        def found() -> list[Document]:
            return [post for post in self.must("GET", "/api/v1/timelines/public?remote=true", who="ada") if post["uri"] == made["id"]]

        return until(f"the federated timeline has the {label} relayed post", found)[0]

    def spam_rules(self) -> None:
        """Each kind of rule, a refused post, a held account, and a shared blocklist."""
        self.peer.documents[BLOCKLIST] = b"#domain,#severity\nlisted.example,suspend\n", "text/csv"
        self.operator("federation", "blocklist", "subscribe", BLOCKLIST, "--yes")
        self.operator("spam", "rules", "--word", "free coins", "--link", "pills.example", "--mentions", "2", "--hold", "young")
        until("the rules apply", lambda: self.attempt("ben", status="free coins for all")[0] == 422)
        self.message(HELD, "held", "a message of a held account")
        until("the account is held", self.held)
        self.get("the rules of a shared blocklist", "/api/v1/admin/domain_blocks")
        self.get("ada's messages, without that of the held account", "/api/v1/conversations")

    def attempt(self, who: str, **fields: str) -> tuple[int, Document]:
        """Returns the status and body of the response to a post that the site may refuse."""
        return self.cluster.ask("POST", "/api/v1/statuses", fields, {"Authorization": f"Bearer {self.keys[who]}"})[:2]

    def message(self, name: str, label: str, text: str) -> None:
        """Lets a remote actor send ada a direct message."""
        self.receive(name, "Create", note(name, label, text, self.peer.clock, **to_ada()), label)

    def report(self, *arguments: str) -> Document:
        """The JSON of a `starling admin` command."""
        return json.loads(admin(self.cluster, *arguments, "--json"))

    def held(self) -> list[str]:
        return sorted(account["name"] for account in self.report("spam", "find", "--state", "held")["accounts"])

    # After the start

    def try_posts(self, ids: Document) -> Document:
        """Returns the outcome of new posts, and the hosts that get them."""
        members = self.post("ada", status="a new post for members")
        reply = self.post("ada", status="a new reply for members", in_reply_to_id=ids["members only"], local_only="false")
        self.post("ada", status="a new post for everybody", local_only="false")
        # Each host gets its deliveries in order, so the earlier posts would have arrived by then.
        for host in ("b.example", "relay.example"):
            self.delivered(host, "a new post for everybody")
        delivered = [f"{each.host}: {summary(each)}" for each in self.peer.accepted if summary(each).startswith("Create")]
        return {
            "delivered": sorted(delivered),
            "a post is for members by default": members["local_only"],
            "a reply to a members-only post is for members": reply["local_only"],
            "an edit of Markdown": self.form(f"/api/v1/statuses/{ids['Markdown']}", "ada", "PUT", status="*again*")["content"],
            "a forbidden reply": self.attempt("ben", status="a reply", in_reply_to_id=ids["no replies"])[0],
            "a long post": self.attempt("ben", status="long " * 300)[0],
            "a new relayed post": self.relayed("second")["content"],
        }

    def try_spam(self) -> Document:
        """Returns the rules, and their effect on new posts and accounts."""
        found = {"rules": self.report("spam", "rules"), "blocklists": self.report("federation", "blocklist", "list")}
        found["refused before"] = [post["text"] for post in self.report("spam", "refused")["refused"]]
        posts = {"word": "Free coins!", "link": "https://www.pills.example/a", "mentions": "@ada @cleo @gus", "nothing wrong": "coins"}
        found |= {f"a post with {name}": self.attempt("ben", status=text)[0] for name, text in posts.items()}
        self.message(BEA, "spam", "free coins from elsewhere")
        self.message("otto@c.example", "new", "a message of a new account")
        until("the new account is held", lambda: "otto@c.example" in self.held())
        found["held"] = self.held()
        self.operator("spam", "release", HELD)

        def messages() -> list[str]:
            return [each["last_status"]["content"] for each in self.must("GET", "/api/v1/conversations", who="ada")]

        return found | {"ada's messages after a release": until("ada sees the released account's message", messages)}

    def try_decisions(self) -> Document:
        """Returns the decisions, and the effect of answers to the appeal and the applicant."""
        found = {f"the history of {name}": self.report("user", "history", name) for name in ("dan", "eve")}
        found |= {"appeals": self.report("appeal", "list"), "applicants": self.report("user", "pending")}
        found["a suspended person signs in"] = second_factors.sign_in(self.cluster, "eve")
        for appeal in found["appeals"]["appeals"]:
            self.operator("appeal", "approve", appeal["id"])
        posts = until("the appeal ends the limit", lambda: self.must("GET", "/api/v1/timelines/tag/market", who="ben"))
        found["posts after the appeal"] = [post["message"] for post in posts]
        self.operator("user", "approve", APPLICANT)
        return found | {"the approved applicant signs in": second_factors.sign_in(self.cluster, APPLICANT)}


def fill(cluster: Cluster, peer: Peer, mail_server: MailServer) -> tuple[Filling, Document]:
    """Returns the questions, and the notes that `resume` needs. One server has the data in a snapshot, and the others in their logs."""
    site = Community(cluster, peer)
    site.people()
    site.appearance()
    ids = site.formatted_posts() | {"members only": site.members_only()}
    for name in RECORDINGS:
        site.recording(name)
    site.get("a search for video", "/api/v2/search?q=has:video&type=statuses")
    site.decisions()
    site.relay()
    site.spam_rules()
    factors = second_factors.fill(cluster, peer)
    site.operator("second-factor", "staff", "required")
    site.operator("access", "members")
    mail.fill(cluster, mail_server)
    cluster.processes[cluster.names[-1]].send_signal(signal.SIGUSR1)
    return site, {"posts": ids, "second factors": factors}


def resume(cluster: Cluster, peer: Peer, mail_server: MailServer, keys: dict[str, str], notes: Document) -> Document:
    """Uses each feature, and returns the outcomes."""
    site = Community(cluster, peer)
    site.keys = keys
    return {
        "second factors": second_factors.resume(cluster, peer, notes["second factors"]),
        "posts": site.try_posts(notes["posts"]),
        "spam": site.try_spam(),
        "moderation": site.try_decisions(),
        "mail": mail.resume(cluster, mail_server),
    }
