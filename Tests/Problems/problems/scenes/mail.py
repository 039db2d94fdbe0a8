"""A mail provider that refuses the site, and admins whom nothing reaches."""

from servers import wait_until
from servers.mail_server import Block
from servers.person import PASSWORD, Person

from ..alarms import CHANNELS, Alarms, require
from ..mocks import Monitor
from ..pace import UNREACHABLE
from ..scene import scene
from ..site import Site

BLOCK = Block("END", "550 5.4.6 Unusual sending activity detected")
ADDRESS = "bob@example.org"
# The manual promises an attempt at least this often, in seconds.
LONGEST_PAUSE = 900


@scene("mail-paused")
def blocked_mailbox(site: Site, alarms: Alarms) -> None:
    """The refusal looks permanent, but the pause ends by itself. No mail is lost, and none tells of the pause afterwards."""
    site.open()
    site.cluster.operate("admin", "user", "create", "bob", given=PASSWORD + "\n")
    bob = Person(site.servers["a"])
    wait_until(lambda: bob.get("/api/v1/accounts/lookup?acct=bob").status == 200, "a knows bob")
    bob.sign_in("bob", PASSWORD)
    channels = [channel for channel in CHANNELS if channel != "mail"]
    with alarms.fault("mail-paused", channels=channels):
        site.mail.block = BLOCK
        bob.fill_in("/account/email", "/account/email", address=ADDRESS)
    status = site.cluster.operate("admin", "mail", "status")
    require("paused since" in status and BLOCK.reply in status, f"`admin mail status` does not explain the pause: {status}")
    site.admin.open("/admin/mail")
    site.admin.expect(BLOCK.reply)
    with alarms.repair(channels, next_attempt=LONGEST_PAUSE / site.pace.lapse):
        site.mail.block = None
    require(sum(mail.recipient == ADDRESS for mail in site.mail.accepted) == 1, "bob has not got exactly one mail")
    require("paused" not in site.cluster.operate("admin", "mail", "status"), "`admin mail status` still shows the pause")


@scene(UNREACHABLE, lapse=40)
def nobody_to_tell(site: Site, alarms: Alarms) -> None:
    """One server has a heartbeat. It counts for all servers, but only once the monitor knows its address."""
    monitor, channels = site.enter_context(Monitor()), ["page", "app", "log"]
    monitor.status = 404
    site.own_options["c"] = ["--heartbeat-url", monitor.url]
    site.open()
    with alarms.fault(UNREACHABLE, channels=channels):
        site.cluster.operate("admin", "mail", "off")
        site.admin.api("DELETE", "/api/v1/push/subscription")
    require(monitor.calls, "c has not tried its heartbeat")
    with alarms.repair(channels):
        monitor.status = 200
