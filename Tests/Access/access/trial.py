"""Performs an action with and without kills, and compares what still works with what should."""

from collections.abc import Collection, Iterator
from itertools import count
from typing import NamedTuple

from servers import Failed, wait_until

from .actions import Action, Step
from .probes import AT_ONCE, IN_TURN, Probe, admits, app_gets, attempt, is_published, try_at_once
from .site import PATIENCE, Site
from .streams import STREAMS, Stream, Streams
from .victim import Profile, Victim

MOST_COMMITS = 60


class Outcome(NamedTuple):
    moment: str
    is_decided: bool
    faults: list[str]


def has_tag(probe: Probe | Stream, tags: Collection[str]) -> bool:
    return any(tag in tags for tag in probe.tags.split())


class Trial:
    """Every run begins with the same image, in which the victim has all credentials."""

    def __init__(self, site: Site, profile: Profile) -> None:
        site.open()
        self.site, self.victim = site, Victim(site, profile)
        self.image, self.codes_used = site.save(), self.victim.codes_used
        self.lacking = {tag for tag, is_there in (("staff", self.victim.is_admin), ("factor", profile.has_factor)) if not is_there}

    def begin(self) -> None:
        self.site.load(self.image)
        self.site.start()

    # Probing

    def expected(self, ended: Collection[str], untried: Collection[str]) -> dict[str, bool]:
        """Whether each probe and stream must work."""
        everything: list[Probe | Stream] = [*AT_ONCE, *IN_TURN, *STREAMS]
        return {each.name: not has_tag(each, ended) for each in everything if not has_tag(each, {*self.lacking, *untried})}

    def probe(self, moment: str, action: Action | None, ended: Collection[str], streams: Streams | None = None) -> Outcome:
        """With an `action`, it is also right if nothing at all has changed. `streams` already have the news."""
        victim, untried = self.victim, action.untried if action else ()
        victim.codes_used = self.codes_used
        due = self.expected(ended, untried)
        found = try_at_once(victim, [probe for probe in AT_ONCE if probe.name in due])
        is_decided = True
        if action and not action.is_shown(victim) and not streams:
            before = self.expected(action.ended_before, untried)
            if not any(before[name] and not works for name, works in found.items()):
                is_decided, due = False, before
        found |= {probe.name: attempt(probe, victim) for probe in IN_TURN if probe.name in due}
        with streams or Streams(victim) as listening:
            if not streams:
                listening.open()
                listening.write_news(listening.last_word)
            may_close = bool(streams and action and action.closes_streams)
            reached = listening.await_news({stream.name for stream in STREAMS if due.get(stream.name)}, may_close=may_close)
        found |= {stream.name: stream.name in reached for stream in STREAMS}
        alive, lost = ([name for name, works in due.items() if found[name] != works and works == kept] for kept in (False, True))
        faults = [f"{label}: {', '.join(names)}" for label, names in (("STILL WORKS", alive), ("LOST", lost)) if names]
        if is_decided and "groupLink" in ended and not found["group's link"]:
            faults += self.faults_of_new_link()
        return Outcome(moment, is_decided, faults)

    def faults_of_new_link(self) -> Iterator[str]:
        site, victim = self.site, self.victim
        for who, browser in (("a member", site.browser(site.outsider.cookies)), ("a visitor", site.browser())):
            browser.get(victim.group_link)
            if "ask" not in browser.page.problems.lower():
                yield f"WRONG: the old link does not tell {who} whom to ask: {browser.page.problems or browser.page.text}"
        link = site.group_link(site.browser(site.admin.cookies), victim.group["id"])
        if not link or not admits(victim, link):
            yield "WRONG: the group's owner is shown no link that works"

    # Runs

    def control(self) -> Outcome:
        """Without an action, the very same credentials all work after a restart."""
        self.site.load(self.image)
        self.site.set_clock(self.victim.due)
        self.site.start()
        outcome = self.probe("no action", None, ())
        if app_gets(self.victim, self.victim.page_picture):
            outcome.faults.append("WRONG: a visitor gets the group's picture by the page's address")
        return outcome

    def with_open_streams(self, action: Action) -> Outcome:
        self.begin()
        with Streams(self.victim) as streams:
            streams.open()
            streams.write_news(streams.new_word())
            due = {name for name in self.expected((), ()) if "waiting" not in name} & {stream.name for stream in STREAMS}
            if deaf := due - streams.await_news(due):
                raise Failed(f"these streams get nothing before the action: {', '.join(sorted(deaf))}")
            action.prepare(self.victim)
            action.perform(self.victim)
            streams.write_news(streams.last_word)
            return self.probe("no kill", action, action.ends, streams)

    def with_kill(self, action: Action, commit: int) -> list[Outcome]:
        """Returns nothing if the action has fewer commits."""
        site, moment = self.site, f"kill at commit {commit}"
        self.begin()
        action.prepare(self.victim)
        if not site.dies_during(lambda: action.perform(self.victim), commit):
            return []
        image = site.save()
        # The scheduled posts fall due while the server is down, so no other job can hold them first.
        site.set_clock(self.victim.due)
        # Without its provider, the site pauses nobody. So the job cannot decide while the probes run.
        if "provider" in action.untried:
            site.provider.stop()
        site.start()
        outcomes = [self.probe(moment, action, action.ends)]
        if not site.provider.listener:
            site.provider.start()
        if action.undo and outcomes[0].is_decided:
            # The probes have used up some credentials, so the return begins with the data as the kill left it.
            site.load(image)
            site.start()
            self.let_return(action.undo, keeps_post="scheduledPost" not in action.stays_ended)
            outcomes.append(self.probe(f"return after the {moment}", None, action.stays_ended))
        return outcomes

    def let_return(self, undo: Step, *, keeps_post: bool) -> None:
        """A scheduled post that stays falls due before the return. The server tries it again within some seconds."""
        if keeps_post:
            is_published(self.victim)
        undo(self.victim)
        if keeps_post:
            wait_until(lambda: is_published(self.victim), "the post that has waited is published", PATIENCE)

    def with_kills(self, action: Action, *, stops_at_decision: bool) -> Iterator[Outcome]:
        is_decided = False
        for commit in count(1):
            if commit > MOST_COMMITS:
                raise Failed(f"the server is not idle after {MOST_COMMITS} commits")
            if not (outcomes := self.with_kill(action, commit)):
                break
            yield from outcomes
            is_decided |= outcomes[0].is_decided
            if is_decided and stops_at_decision:
                return
        if not is_decided:
            raise Failed("no kill came after the decision")
