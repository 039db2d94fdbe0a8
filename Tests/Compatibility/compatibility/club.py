"""A site with the features of release 0.5.0: news of events, a weekly event, a PDF, news by mail, secret links and a copied log."""

import re
import signal
from contextlib import suppress
from pathlib import Path

from servers import Failed
from servers.browser import Browser, Refused
from servers.instances import Document
from servers.mail_server import MailServer

from . import mail, recorded
from .cluster import Cluster
from .federating import until
from .filling import signed_in
from .groups import COMING, DAY, GROUPS, HOUR, MAYBE, Club
from .peer import Peer

# Ada owns the choir. Dan is removed from it, and eve was never in it. Only fay and gus get mail.
PEOPLE = ("ada", "ben", "dan", "eve", "fay", "gus")
CHOIR, ALL_MEMBERS = f"{GROUPS}/choir", "members-public"
PDF = b"%PDF-1.7\n" + bytes(range(256)) + b"\n%%EOF\n"
BACKUPS, LATER = "backups", "!choir after the backup"
# Each waiting mail has one of these texts.
WAITING = ("The key is under the mat", "Cancelled: Picnic")


class Season(Club):
    """Fills the site, and later uses it. The `notes` have the ids and links that the later start needs."""

    def __init__(self, cluster: Cluster, peer: Peer) -> None:
        super().__init__(cluster, peer)
        self.notes: Document = {}
        self.browsers: dict[str, Browser] = {}

    def browser(self, who: str) -> Browser:
        """Each person signs in only once, because checking a password takes long."""
        if who not in self.browsers:
            self.browsers[who] = signed_in(self.cluster, who, "/account")
        return self.browsers[who]

    def posts(self, text: str, group: str = CHOIR) -> list[Document]:
        """A group's posts with this text, oldest first."""
        return [post for post in reversed(self.must("GET", f"{group}/statuses", who="ada")) if text in post["content"]]

    def choir(self) -> None:
        for name in PEOPLE:
            self.person(name, "admin" if name == "ada" else "user")
        self.questions.clear()
        group = self.form(GROUPS, "ada", title="Choir", open="false")
        self.notes |= {"page": f"/groups/{group['id']}", "audience": f"group-{group['topic']}"}
        self.form(f"{CHOIR}/members", "ada", **{"names[]": ("ben", "dan", "fay", "gus")})
        self.post("ada", status="!choir before the backup")

    def back_up(self) -> None:
        """Everything after this is only in the copied log."""
        browser = self.browser("ada")
        browser.fill_in("/admin/backups", "/admin/backups/make")
        until("the backup ends", lambda: snapshots(self.cluster.folder) and "Refresh" not in browser.get("/admin/backups").headers)
        self.notes["backups"] = snapshots(self.cluster.folder)
        self.post("ben", status=LATER)

    def minutes(self) -> None:
        """A pinned post with a PDF."""
        browser = self.browser("ada")
        form = browser.form(self.notes["page"], "/posts")
        form.files["picture1"] = PDF
        browser.submit(form, message="The minutes")
        post = until("the group has the PDF", lambda: self.posts("The minutes"))[0]
        self.notes["PDF"] = re.findall(r"/files/\d+", post["content"])[0]
        browser.open(self.notes["page"])
        browser.press("Pin to the group", "The minutes")
        self.get("a post with a PDF", f"/api/v1/statuses/{post['id']}", "ben")

    def invite(self, author: str, title: str, seconds: int, audience: str = "", **more: str) -> str:
        """Returns the id of a new event, which is for the choir by default."""
        fields = self.plan(title, seconds) | {"audience": audience or self.notes["audience"]} | more
        response = self.browser(author).fill_in("/events/new", "/events/new", **fields)
        self.notes[title] = re.findall(r"\d+", response.headers["Location"])[-1]
        return self.notes[title]

    def answer(self, who: str, event: str, choice: int = COMING) -> None:
        self.form(f"/api/v1/polls/{event}/votes", who, **{"choices[]": choice})

    def change(self, who: str, event: str, action: str = "edit", **fields: str) -> None:
        browser = self.browser(who)
        browser.submit(browser.form(f"/events/{event}/edit", f"/events/{event}/{action}"), **fields)

    def changed_events(self) -> None:
        """An ordinary member moves one event for all members twice, and deletes another. Only gus has answered them."""
        moved, deleted = (self.invite("ben", title, 20 * DAY, ALL_MEMBERS) for title in ("Concert", "Party"))
        for event in (moved, deleted):
            self.answer("gus", event)
        self.change("ben", moved, place="The church")
        self.change("ben", moved, **self.plan("Concert", 21 * DAY))
        self.must("DELETE", f"/api/v1/statuses/{deleted}", who="ben")
        self.get("the moved event", f"/api/v1/statuses/{moved}", "gus")
        self.get("the deleted event", f"/api/v1/statuses/{deleted}", "gus")
        for who, role in (("gus", "a guest"), ("eve", "another member")):
            self.get(f"news of events, as {role} sees them", f"{GROUPS}/everybody/statuses", who)
            self.get(f"notifications of news, as {role} sees them", "/api/v1/notifications", who)

    def removed_author(self) -> None:
        event = self.invite("dan", "Barbecue", 25 * DAY)
        self.answer("ben", event, MAYBE)
        self.form(f"{CHOIR}/members", "ada", "DELETE", name="dan")
        for who, role in (("dan", "its author"), ("ben", "a member")):
            self.get(f"a removed author's event, as {role} sees it", f"/api/v1/statuses/{event}", who)

    def edited_message(self) -> None:
        """The edit adds eve to the message."""
        message = self.post("ben", status="@dan the first version", visibility="direct")["id"]
        self.form(f"/api/v1/statuses/{message}", "ben", "PUT", status="@dan @eve the second version")
        for who, role in (("ben", "its author"), ("dan", "its first reader"), ("eve", "an added reader"), ("fay", "an outsider")):
            self.get(f"the versions of a message, as {role} sees them", f"/api/v1/statuses/{message}/history", who)

    def secret_link(self, who: str, page: str) -> str:
        browser = self.browser(who)
        browser.fill_in(page, page)
        return browser.open(page).search(r'id="link" value="([^"]+)"')

    def mails(self, server: MailServer) -> None:
        """Sends the mails of two events. The mails of a post and of a cancellation then wait."""
        mail.turn_on(self.cluster, server)
        self.operator("mail", "texts", "on")
        self.answer("ben", self.invite("ada", "Rehearsal", 3 * HOUR, weekly="yes"))
        picnic = self.invite("ada", "Picnic", 10 * DAY)
        self.answer("fay", picnic)
        self.notes["answer link"] = mail.link(server, "gus", f"/events/{self.notes['Rehearsal']}/answer")
        for name in mail.ADDRESSES:
            mail.link(server, name, f"/events/{picnic}/answer")
        self.notes["stop link"] = mail.link(server, "gus", "/stop-mail")
        until("the site has recorded the sent mails", lambda: not mail.status(self.cluster)["waiting"])
        server.is_busy = True
        self.post("ada", status=f"!choir {WAITING[0]}")
        self.change("ada", picnic, "cancel", cancelled="yes")
        count = len(WAITING) * len(mail.ADDRESSES)
        until("all mails wait", lambda: len(waiting := mail.status(self.cluster)["waiting"]) == count and waiting[0]["problem"])
        self.get("the weekly event", f"/api/v1/statuses/{self.notes['Rehearsal']}", "ben")
        self.get("the choir's posts, with a cancelled event and its news", f"{CHOIR}/statuses", "fay")

    def await_copy(self) -> None:
        """Waits until the copied log has all writes so far."""
        views = [self.must("GET", "/v1/cluster", who="ada") for _ in self.cluster.names]
        index = max(member["commit_index"] or 0 for view in views for member in view["members"])
        pieces = self.cluster.folder / BACKUPS / "copied-log"
        until("the log is copied", lambda: any(int(file.name.split("-")[3]) >= index for file in pieces.glob("*.log")))

    # After the start

    def download(self, who: str | None) -> int | str:
        response = self.cluster.browser().request("GET", self.notes["PDF"], headers=self.authorization(who) if who else {})
        return "the file" if response.body == PDF else response.status

    def downloads(self) -> Document:
        return {who or "a visitor": self.download(who) for who in ("ada", "ben", "dan", "eve", None)}

    def calendar(self) -> Document:
        """The start and state of each event at ben's secret address, by its title."""
        response = self.cluster.browser().request("GET", self.notes["calendar address"])
        events = [dict(re.findall(r"^([A-Z]+)[^:\n]*:(.*?)\r?$", part, re.MULTILINE)) for part in response.text.split("BEGIN:VEVENT")[1:]]
        found: Document = {}
        # Since 0.6.0, a title begins with its group, and a weekly event is followed by its later dates.
        for event in events:
            facts = {key: event.get(key) for key in ("UID", "DTSTART", "LOCATION", "STATUS")}
            found.setdefault(event["SUMMARY"].removeprefix("Choir: "), facts)
        return {"status": response.status, "events": found}

    def joins(self, who: str) -> bool:
        with suppress(Refused):
            self.browser(who).fill_in(self.notes["group link"], "/invitation")
        return any(group["title"] == "Choir" and group["member"] for group in self.must("GET", GROUPS, who=who))

    def try_mail_links(self) -> Document:
        browser = self.cluster.browser()
        browser.open(self.notes["answer link"])
        browser.press("Maybe")
        poll = f"/api/v1/polls/{self.notes['Rehearsal']}"
        answer = until("gus's answer counts", lambda: self.must("GET", poll, who="gus")["own_votes"])
        return {"an answer": answer, "unsubscribing": browser.post(self.notes["stop link"], **{"List-Unsubscribe": "One-Click"}).status}

    def try_changes(self) -> Document:
        """Changes the events that have news already."""
        self.change("ben", self.notes["Concert"], place="The school")
        self.change("ada", self.notes["Picnic"], "cancel", cancelled="no")
        groups = {"Concert": f"{GROUPS}/everybody", "Picnic": CHOIR}
        news = {title: [post["message"] for post in self.posts(title, group) if not post["poll"]] for title, group in groups.items()}
        deletion = self.cluster.ask("DELETE", f"/api/v1/statuses/{self.notes['Barbecue']}", None, self.authorization("dan"))
        return {
            "news after a third move": news["Concert"],
            "news after a cancellation is undone": news["Picnic"],
            "a removed author deletes his event": deletion[0],
        }

    def dates(self) -> list[Document]:
        return [post for post in self.posts("Rehearsal") if post["poll"]]

    def try_series(self) -> Document:
        """Lets the weekly event end."""
        before = len(self.dates())
        self.peer.clock.move(5 * HOUR)
        until("the site writes the next date", lambda: len(self.dates()) > before)
        dates = [
            {"author": post["account"]["acct"], "text": post["message"], "answers": post["poll"]["votes_count"]} for post in self.dates()
        ]
        return {"dates before its end": before, "dates": dates}

    def try_restore(self, name: str, label: str, source: str) -> Document:
        """Restores the site as a new cluster, from a fresh copy of the recorded backups."""
        folder = self.cluster.folder / label
        recorded.unpack(f"data/{name}.tar.xz", folder)
        with Cluster(folder / "restored", self.cluster.program, names=["a"]) as cluster:
            places = ["--data", cluster.servers["a"].data, "--plan", cluster.plan / "a.plan.json"]
            cluster.program.must("operator", "snapshot", "restore", folder / source, *places)
            cluster.start(options=self.peer.options)
            cluster.wait()
            site = Season(cluster, self.peer)
            site.keys, site.notes = self.keys, self.notes
            until("the restored site opens", lambda: cluster.ask("GET", GROUPS, None, self.authorization("ben"))[0] == 200)
            posts = [post["message"] for post in site.posts("")]
            if (LATER in posts) != (source == BACKUPS):
                raise Failed(f"only a restore with the copied log must have the post '{LATER}', but that of {source} has {posts}")
            return {"posts": posts, "PDF": site.downloads(), "calendar": site.calendar()}


def snapshots(folder: Path) -> list[str]:
    return sorted(file.name for file in (folder / BACKUPS).glob("*.snapshot"))


def options(peer: Peer) -> list[str]:
    """All servers share the folder of the backups, which is packed with their data."""
    return [*peer.options, "--backups", str(peer.cluster.folder / BACKUPS)]


def fill(peer: Peer, server: MailServer) -> tuple[Season, Document]:
    """Returns the questions, and the notes that `resume` needs. One server has the data in a snapshot, and the others in their logs."""
    site = Season(peer.cluster, peer)
    site.choir()
    site.back_up()
    site.minutes()
    site.changed_events()
    site.removed_author()
    site.edited_message()
    site.notes["group link"] = site.secret_link("ada", f"{site.notes['page']}/link")
    site.notes["calendar address"] = site.secret_link("ben", "/events/calendar")
    site.mails(server)
    site.await_copy()
    if snapshots(site.cluster.folder) != site.notes["backups"]:
        raise Failed("the site has made another backup, so a restore would not need the copied log")
    site.cluster.processes[site.cluster.names[-1]].send_signal(signal.SIGUSR1)
    return site, site.notes


def resume(name: str, peer: Peer, server: MailServer, keys: dict[str, str], notes: Document) -> Document:
    """Uses each feature, and returns the outcomes."""
    site = Season(peer.cluster, peer)
    site.keys, site.notes = keys, notes
    until("no mail waits any more", lambda: not mail.status(site.cluster)["waiting"])
    found = {
        "PDF": site.downloads(),
        "calendar": site.calendar(),
        "a post is pinned": "Pinned" in site.browser("ben").open(notes["page"]).text,
        # A restored site opens by itself only within an hour, so the restores come before the clock moves.
        "a restore with the copied log": site.try_restore(name, "whole", BACKUPS),
        "a restore of the backup alone": site.try_restore(name, "back", f"{BACKUPS}/{notes['backups'][-1]}"),
        "links in mails": site.try_mail_links(),
        "changes": site.try_changes(),
        "joins by the group's link": {who: site.joins(who) for who in ("eve", "dan")},
        "weekly event": site.try_series(),
    }
    # The count comes last, so that it includes mails that a restored site or a later retry has repeated.
    return found | {"mails": {text: sorted(each.recipient for each in server.accepted if text in each.text) for text in WAITING}}
