"""The admin, who gives the servers a reason for snapshots, moves and backups."""

from community import ADMIN, PASSWORD, Community
from server_process import Server
from servers.browser import Browser

BALLAST = "." * (128 << 10)
# So much ballast exceeds the 2 MiB of posts that a server keeps in memory.
BALLAST_IN_MEMORY = 17
# So much exceeds Raft's `maximumInflightBytes` by more than one request.
BALLAST_IN_FLIGHT = 76
# So many calls of `cause_events` exceed `Limits.eventRingEvents`.
CALLS_IN_EVENT_RING = 34


class Admin:
    def __init__(self, community: Community) -> None:
        self.community = community

    def age_posts(self, server: Server) -> bool:
        """Writes a large tuple that counts as a newer post, but that no reader sees. It pushes older posts into the tuple file."""
        return server.ask("POST", "/v1/spaces/blog/tuples", self.community.token(ADMIN), {"tuple": [0, 0, BALLAST]}).status == 201

    def lengthen_log(self, server: Server) -> bool:
        """A take that finds nothing enlarges the log, but not the snapshots."""
        return 0 < server.ask("POST", "/v1/spaces/ballast/take", self.community.token(ADMIN), {"template": [BALLAST]}).status < 500

    def push_beyond(self, server: Server, metric: str, value: float) -> bool:
        """Returns whether a metric exceeds a value, and otherwise brings the server's next snapshot closer."""
        if server.metric(metric) > value:
            return True
        if not server.is_taking_snapshot():
            self.lengthen_log(server)
        return False

    def cause_events(self, server: Server) -> bool:
        steps = [{"write": {"space": "ballast", "tuple": [0], "lease": 0.01}}] * 1000
        return server.ask("POST", "/v1/statements", self.community.token(ADMIN), {"alternatives": [{"steps": steps}]}).status == 200

    def sign_in(self, server: Server) -> bool:
        return self.submit(server, "/login", "/login", name=ADMIN, password=PASSWORD)

    def keep_two_backups(self, server: Server) -> bool:
        return self.submit(server, "/admin/backups", "/admin/backups/plan", kept="2")

    def plan_nightly_backups(self, server: Server) -> bool:
        return self.submit(server, "/admin/backups", "/admin/backups/plan", nightly="yes")

    def is_asked_to_open(self, server: Server) -> bool:
        browser = self.browser(server)
        browser.request("GET", "/admin/backups")
        return browser.page.has_form("/admin/backups/reopen")

    def open_site(self, server: Server) -> bool:
        return self.submit(server, "/admin/backups", "/admin/backups/reopen")

    def is_told(self, server: Server, words: str) -> bool:
        return words in self.browser(server).request("GET", "/admin/backups").text

    def is_warned_of_copy(self, server: Server) -> bool:
        return self.is_told(server, "The latest changes are not copied")

    def begin_backup(self, server: Server) -> bool:
        return self.submit(server, "/admin/backups", "/admin/backups/make")

    def is_idle(self, server: Server) -> bool:
        """The page reloads itself while a backup is being made."""
        page = self.browser(server).request("GET", "/admin/backups")
        return page.status == 200 and "Refresh" not in page.headers

    def submit(self, server: Server, page: str, action: str, **fields: str) -> bool:
        browser = self.browser(server)
        browser.request("GET", page)
        return browser.page.has_form(action) and browser.send(browser.page.form(action), **fields).status == 303

    def browser(self, server: Server) -> Browser:
        browser = Browser(lambda method, path, body, headers: server.ask(method, path, None, body, headers))
        browser.cookies = self.community.cookies
        return browser
