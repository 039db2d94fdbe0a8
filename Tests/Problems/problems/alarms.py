"""What a site must list and tell. It must tell nothing else, so each comparison is exact."""

import itertools
import re
import time
from collections.abc import Callable, Collection, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import partial
from typing import Any

from servers import Failed, wait_until

from . import listener
from .pace import UNREACHABLE
from .site import Site

CHANNELS = (*listener.CHANNELS, "log")
# While the cluster takes no writes, no notification can be stored.
WITHOUT_WRITES = ("mail", "log")
# The share of a delay after which news is not early. A server may date a fault back to the last sign of life.
EARLIEST = 0.85
# A busy machine is really slow now and then, and the list says so at once. It must be exact again within these seconds.
SETTLING = 15
# Seconds between two looks. Thirty sites may share two cores.
PAUSE = 1.0


def require(condition: object, complaint: str) -> None:
    if not condition:
        raise Failed(complaint)


@dataclass
class News:
    title: str
    is_solved: bool
    channels: Collection[str]
    # The servers whose logs must have it.
    logs: Collection[str]

    def matches(self, text: str) -> bool:
        return self.title in text and ("solved: " in text.lower()) == self.is_solved

    def __str__(self) -> str:
        return f"Solved: {self.title}" if self.is_solved else self.title


@dataclass
class Alarm:
    """One fault. `seconds` has the times from its cause until it was listed and told, and from its repair until it was solved."""

    kind: str
    news: list[News] = field(default_factory=list)
    began: float = field(default_factory=time.monotonic)
    seconds: dict[str, float] = field(default_factory=dict)


class Alarms:
    def __init__(self, site: Site) -> None:
        self.site = site
        self.all: list[Alarm] = []
        self.news: list[News] = []

    @property
    def latest(self) -> Alarm:
        return self.all[-1]

    @contextmanager
    def fault(
        self, kind: str, *servers: str, count: int = 1, channels: Collection[str] = CHANNELS, logs: Collection[str] = ()
    ) -> Iterator[None]:
        """The block causes so many problems of these servers in a site that has none. Without `logs`, each running server must log them."""
        self.begin(kind)
        yield
        self.expect_listed(*servers)
        self.expect_told(count, channels, logs)

    @contextmanager
    def repair(self, channels: Collection[str] = CHANNELS, next_attempt: float = 0) -> Iterator[None]:
        """The block ends the latest fault. `next_attempt` has the most seconds until the site tries again, if it pauses."""
        self.expect_no_more()
        began = time.monotonic()
        yield
        self.expect_none_listed(next_attempt)
        self.expect_solved(began, channels, next_attempt)

    # The steps of a fault

    def begin(self, kind: str) -> None:
        self.expect_none_listed()
        self.all.append(Alarm(kind))

    def listed(self, kind: str) -> list[Any]:
        return [problem for problem in self.site.problems() if problem["kind"] == kind]

    def expect_none_listed(self, next_attempt: float = 0) -> None:
        self.wait(lambda: not self.site.problems(), "no problem is listed", next_attempt + self.site.pace.slack)
        self.wait(lambda: not any(self.site.problem_counts().values()), "the metric counts no problem", SETTLING)
        self.wait(lambda: self.site.command("cluster", "status", "--check").returncode == 0, "`cluster status --check` passes", SETTLING)

    def expect_listed(self, *servers: str) -> None:
        """Without servers, the problem may name any."""
        alarm = self.latest

        def is_listed() -> bool:
            problems = self.listed(alarm.kind)
            return bool(problems) and (not servers or {name for each in problems for name in each["servers"]} == set(servers))

        self.wait(is_listed, f"{alarm.kind} is listed for {servers or 'the site'}", self.site.pace.slack)
        alarm.seconds["listed"] = time.monotonic() - alarm.began

    def expect_told(self, count: int = 1, channels: Collection[str] = CHANNELS, logs: Collection[str] = ()) -> None:
        alarm, delay = self.latest, self.site.pace.delay_of(self.latest.kind)
        # The title may change while the fault unfolds, as when a disk is nearly full before it is full.
        self.wait(lambda: len(self.logged("a")) > self.count("log", "a"), f"a logs {alarm.kind}", delay + self.site.pace.slack)
        self.wait(lambda: [each["kind"] for each in self.site.problems()] == [alarm.kind] * count, "only this fault is listed", SETTLING)
        problems = self.listed(alarm.kind)
        self.expect_titles([problem["title"] for problem in problems], channels, logs or [server.name for server in self.site.running])
        self.expect_shown(problems)

    def expect_titles(self, titles: list[str], channels: Collection[str], logs: Collection[str]) -> None:
        alarm = self.latest
        alarm.news = [News(title, False, channels, logs) for title in titles]
        self.expect(alarm.news, alarm.began, self.site.pace.delay_of(alarm.kind))
        alarm.seconds.setdefault("told", time.monotonic() - alarm.began)

    def expect_solved(self, since: float, channels: Collection[str] = CHANNELS, next_attempt: float = 0) -> None:
        solved = [News(told.title, True, channels, told.logs) for told in self.latest.news]
        self.expect(solved, since, self.site.pace.delay, next_attempt)
        self.latest.seconds["solved"] = time.monotonic() - since

    def expect_shown(self, problems: list[Any]) -> None:
        is_fault = self.latest.kind != UNREACHABLE
        expected = dict.fromkeys(self.site.problem_counts(), 0) | ({self.latest.kind: len(problems)} if is_fault else {})
        self.wait(lambda: self.site.problem_counts() == expected, "the metric counts only this fault", SETTLING)
        check = self.site.command("cluster", "status", "--check")
        code = 5 if self.latest.news[0].channels == WITHOUT_WRITES else int(is_fault)
        require(check.returncode == code, f"`cluster status --check` ends with {check.returncode} instead of {code}")
        for problem in problems:
            require(problem["consequence"] and problem["remedy"], f"a problem lacks a consequence or a remedy: {problem}")
            require(problem["title"] in check.stdout, f"`cluster status` does not print {problem['title']!r}: {check.stdout}")
            for admin, path in itertools.product(self.site.admins, ["/cluster", "/admin"]):
                admin.open(path)
                admin.expect(problem["title"])

    # Messages

    def expect(self, news: list[News], since: float, delay: float, next_attempt: float = 0) -> None:
        """The news must come after the delay, and within the slack after that. All of them have the same channels."""
        self.news += news
        deadline = since + next_attempt + delay + self.site.pace.slack
        for channel in news[0].channels:
            self.wait(partial(self.has_arrived, channel), f"'{news[0]}' arrives by {channel}", deadline - time.monotonic())
        if "mail" in news[0].channels:
            waited = self.site.admin.mails()[-len(news)].arrival - since
            require(waited >= EARLIEST * delay, f"'{news[0]}' was mailed after {waited:.0f} s instead of {delay:.0f} s")

    def logged(self, server: str) -> list[str]:
        return re.findall(r"^(?:\w+: )?(?:problem|solved): .*", self.site.servers[server].output(), re.MULTILINE)

    def due(self, channel: str, server: str = "") -> list[News]:
        return [news for news in self.news if channel in news.channels and (not server or server in news.logs)]

    def count(self, channel: str, server: str = "") -> int:
        return len(self.due(channel, server))

    def has_arrived(self, channel: str) -> bool:
        if channel == "log":
            return all(len(self.logged(server)) >= self.count("log", server) for server in self.news[-1].logs)
        return all(len(admin.heard(channel)) >= self.count(channel) for admin in self.site.admins)

    def expect_no_more(self) -> None:
        """Leaves time for a second copy, and then compares all messages so far."""
        time.sleep(min(self.site.pace.delay, 30))
        for channel in listener.CHANNELS:
            if channel == "app" and "closed-after-restore" in self.site.status()["conditions"]:
                continue
            # A problem may still be listed when writes succeed again. Then its notification may follow its mail.
            late = [news for news in self.news if news.channels == WITHOUT_WRITES and channel != "mail"]
            for admin in self.site.admins:
                compare(f"{admin.name}'s {channel}", admin.heard(channel), self.due(channel), late)
            for member in self.site.members:
                compare(f"{member.name}'s {channel}", member.heard(channel), [], [])
        for server in self.site.servers:
            # A server that was down or sick may have logged the same news, or may not.
            optional = [news for news in self.news if server not in news.logs]
            compare(f"the log of {server}", self.logged(server), self.due("log", server), optional)

    def wait(self, condition: Callable[[], object], what: str, seconds: float) -> None:
        try:
            wait_until(condition, what, round(seconds), PAUSE)
        except Failed as failure:
            titles = [f"{problem['kind']}: {problem['title']}" for problem in self.site.problems()]
            raise Failed(f"{failure}; listed: {titles}; mailed: {[each.heard('mail') for each in self.site.admins]}") from None


def compare(place: str, texts: list[str], due: list[News], optional: list[News]) -> None:
    """News of the same moment come in any order."""
    missing, allowed, extra = list(due), list(optional), []
    for text in texts:
        if news := next((each for each in missing + allowed if each.matches(text)), None):
            (missing if news in missing else allowed).remove(news)
        else:
            extra.append(text)
    require(not missing and not extra, f"{place} has {texts} instead of {list(map(str, due))}")
