"""A rolling upgrade of a site in use. It must lose nothing, and cause no alarm."""

import json
import re
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from servers import Program, wait_until
from servers.person import Person

from ..alarms import Alarms, require
from ..scene import scene
from ..site import Site
from ..traffic import posting_and_working
from .calm import restart_each


def waiting_mails(site: Site) -> list[Any]:
    return list(json.loads(site.cluster.operate("admin", "mail", "status", "--json"))["waiting"])


@contextmanager
def waiting_mail(site: Site) -> Iterator[None]:
    """One mailbox is busy during the block. Its mail must arrive once afterwards, with a link that works."""
    bob = site.admit("bob", "user")
    site.members.remove(bob)
    address, earlier = "bob@example.org", len(bob.mails())
    site.mail.busy_addresses.add(address)
    Person(bob.server).fill_in("/forgot-password", "/forgot-password", name="bob")
    wait_until(lambda: any(mail["problem"] for mail in waiting_mails(site)), "the first attempt fails")
    yield
    require(len(waiting_mails(site)) == 1, f"one mail should wait, but these do: {waiting_mails(site)}")
    site.mail.busy_addresses.clear()
    wait_until(lambda: not waiting_mails(site), "the waiting mail is sent", 600, pause=2)
    mails = bob.mails()[earlier:]
    require(len(mails) == 1, f"bob has got {len(mails)} mails")
    (link,) = re.findall(r"/new-password\?\S+", mails[0].text)
    Person(bob.server).fill_in(link, "/new-password", password="another password of many words")


@scene(lapse=5)
def rolling_upgrade(site: Site, alarms: Alarms) -> None:
    require(site.old_program, "this scene needs --old-program")
    for server in site.servers.values():
        server.program = Program(str(site.old_program), site.folder)
    site.open()
    with waiting_mail(site), posting_and_working(site) as traffic:
        restart_each(site, site.program)
    print(f"during the upgrade: {len(traffic.posts)} posts, {len(traffic.jobs)} jobs, longest request {traffic.longest_seconds:.1f} s")
    alarms.expect_none_listed()
