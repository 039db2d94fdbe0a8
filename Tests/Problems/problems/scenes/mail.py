"""A mail provider that refuses the site."""

from servers import wait_until
from servers.mail_server import Block
from servers.person import PASSWORD, Person

from ..alarms import CHANNELS, Alarms, require
from ..scene import scene
from ..site import Site

BLOCK = Block("END", "550 5.4.6 Unusual sending activity detected")
ADDRESS = "bob@example.org"
# The manual promises an attempt at least this often, in seconds.
LONGEST_PAUSE = 900


@scene("mail-paused")
def blocked_mailbox(site: Site, alarms: Alarms) -> None:
    """The refusal looks permanent, but the pause ends by itself. No mail is lost, so the one about the pause comes late."""
    site.open()
    site.cluster.operate("admin", "user", "create", "bob", given=PASSWORD + "\n")
    bob = Person(site.servers["a"])
    wait_until(lambda: bob.get("/api/v1/accounts/lookup?acct=bob").status == 200, "a knows bob")
    bob.sign_in("bob", PASSWORD)
    with alarms.fault("mail-paused", channels=[channel for channel in CHANNELS if channel != "mail"]):
        site.mail.block = BLOCK
        bob.fill_in("/account/email", "/account/email", address=ADDRESS)
    status = site.cluster.operate("admin", "mail", "status")
    require("paused since" in status and BLOCK.reply in status, f"`admin mail status` does not explain the pause: {status}")
    site.admin.open("/admin/mail")
    site.admin.expect(BLOCK.reply)
    with alarms.repair(next_attempt=LONGEST_PAUSE / site.pace.lapse):
        site.mail.block = None
        alarms.news[-1].channels = CHANNELS
    require(sum(mail.recipient == ADDRESS for mail in site.mail.accepted) == 1, "bob has not got exactly one mail")
    require("paused" not in site.cluster.operate("admin", "mail", "status"), "`admin mail status` still shows the pause")
