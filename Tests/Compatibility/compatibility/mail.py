"""Mail settings, a confirmed address and a waiting mail. A later program must send that mail once, and accept its link."""

import json
import re

from servers.instances import SITE, Document
from servers.mail_server import PASSWORD as MAIL_PASSWORD
from servers.mail_server import MailServer

from .cluster import Cluster
from .federating import admin, until
from .filling import PASSWORD, signed_in
from .peer import PORT_OFFSET

# The first user's mail waits. The second user asks for one after the start.
ADDRESSES = {"fay": "fay@example.org", "gus": "gus@example.org"}


def mail_server(cluster: Cluster) -> MailServer:
    """The mock, at the port that the stored settings name."""
    return MailServer(cluster.folder, cluster.servers[cluster.names[0]].web_port + PORT_OFFSET + 1)


def link(server: MailServer, name: str, path: str) -> str:
    """Waits for a mail to a user with a link to a page, and returns the link's path and query."""
    pattern = re.compile(rf"{re.escape(SITE)}({path}\?\S+)")

    def links() -> list[str]:
        return [found for mail in server.accepted if mail.recipient == ADDRESSES[name] for found in pattern.findall(mail.text)]

    return until(f"{name} gets a mail with a link to {path}", links)[0]


def status(cluster: Cluster) -> Document:
    return json.loads(admin(cluster, "mail", "status", "--json"))


def turn_on(cluster: Cluster, server: MailServer) -> None:
    """Names the mail server, and lets the users confirm their addresses."""
    admin(cluster, "mail", "set", *server.options, given=MAIL_PASSWORD + "\n")
    for name, address in ADDRESSES.items():
        browser = signed_in(cluster, name, "/account/email")
        browser.submit("/account/email", address=address, password=PASSWORD.format(name))
        browser.open(link(server, name, "/account/email/confirm"))
        browser.submit("/account/email/confirm")


def fill(cluster: Cluster, server: MailServer) -> None:
    """Leaves a mail with a password link in the queue."""
    turn_on(cluster, server)
    until("the site has recorded the sent mails", lambda: not status(cluster)["waiting"])
    server.is_busy = True
    cluster.browser().post("/forgot-password", name="fay")
    until("the first attempt fails", lambda: any(mail["problem"] for mail in status(cluster)["waiting"]))


def resume(cluster: Cluster, server: MailServer) -> Document:
    """Returns the settings, the mails that arrive, and whether the link in the waiting mail sets a password."""
    browser = cluster.browser()
    browser.post("/forgot-password", name=ADDRESSES["gus"])
    browser.open(link(server, "fay", "/new-password"))
    browser.submit("/new-password", password="another password of many words")
    link(server, "gus", "/new-password")
    until("no mail waits any more", lambda: not status(cluster)["waiting"])
    sent = sorted(f"from {mail.sender} to {mail.recipient}" for mail in server.accepted)
    return {"status": status(cluster), "sent": sent, "the link in the waiting mail works": browser.is_signed_in()}
