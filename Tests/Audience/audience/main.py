"""Runs each seed on a new site, and prints the stories that went wrong."""

import argparse
import tempfile
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from random import Random

from servers import BROKEN, Cluster, Failed, Program, finish
from servers.instances import Instances
from servers.person import Person

from . import addressing, events, everyday, files, imports, readers, round_trips
from .community import Community
from .ledger import Ledger, Post
from .model import AUTHOR, FOLLOWER, MEMBERS, REMOTE, TOPIC_READER
from .story import Ended, Story
from .texts import AUDIENCES

COPIES = (Story.reply, Story.edit, Story.quote, Story.boost, Story.undo)
DELETING_COPIES = (Story.redraft, Story.late_reply)
UNUSUAL_AUDIENCES = ("direct", "topic", "private", "topic", "direct", "group")


def tell_stories(new_story: Callable[[], Story]) -> None:
    """Each audience meets each way of writing and copying. Some stories go on with a copy of the copy."""

    def tell(audience: str, begin: Callable[..., Post], *copies: Callable[[Story, Post], Post], **how: bool) -> None:
        story = new_story()
        with suppress(Ended):
            post = begin(story, audience, **how)
            for copy in [*copies, *story.random.sample(COPIES, story.random.random() < 0.3)]:
                post = copy(story, post)

    for audience in AUDIENCES:
        for begin in (Story.correct, Story.thread, Story.schedule):
            tell(audience, begin)
        for copy in COPIES:
            tell(audience, Story.write, copy)
    for _ in range(4):
        tell("group conflict", Story.write)
    for audience in ("board_only", "!book-club"):
        tell(audience, Story.write, Story.reply_as_told)
    for audience in UNUSUAL_AUDIENCES * 3:
        tell(audience, Story.write, is_unusual=True)
    for audience in (*AUDIENCES, "2027"):
        tell(audience, Story.reschedule)
        for copy in DELETING_COPIES:
            tell(audience, Story.write, copy)
        if audience not in ("public", "conflict"):
            tell(audience, Story.write, Story.reply, Story.redraft)
    for audience in UNUSUAL_AUDIENCES:
        tell(audience, Story.write, Story.redraft, is_unusual=True)
    for tell_fixed in (*round_trips.STORIES, *events.STORIES, *files.STORIES, *everyday.STORIES, *addressing.STORIES):
        with suppress(Ended):
            tell_fixed(new_story())


def tell_drafts(author: Person, new_story: Callable[[], Story]) -> None:
    # The other stories must run where Playwright is not installed.
    from . import drafts

    with drafts.tab_of(author) as tab:
        for tell in (drafts.resumed_draft, drafts.leftover_draft):
            with suppress(Ended):
                tell(new_story(), tab)


def import_posts(program: Program, community: Community, ledger: Ledger, seed: int) -> None:
    if seed % 2 == 0:
        with Cluster(program, program.home / "new-site", ["a"]) as other:
            imports.move(community, Community(other, [FOLLOWER, TOPIC_READER]), ledger, Random(seed))
    else:
        imports.move(community, community, ledger, Random(seed))


def run(program: Program, seed: int, ledger: Ledger, part: str | None) -> None:
    random = Random(seed)
    with Instances(program.home / "instances.pem", people=REMOTE) as instances, Cluster(program, program.home / "site", ["a"]) as cluster:
        community = Community(cluster, MEMBERS, instances.options)
        community.add_topics()
        community.add_groups()
        community.federate(instances)
        if part == "series":
            events.series(Story(community, ledger, seed))
        if part in (None, "drafts"):
            tell_drafts(community.people[AUTHOR], lambda: Story(community, ledger, seed))
        if part in (None, "stories"):
            tell_stories(lambda: Story(community, ledger, seed))
        readers.read_locally(community, ledger, random)
        readers.fetch_remotely(community, instances, ledger, random)
        readers.read_deliveries(community, instances, ledger)
        # Both drafts may be in private topics, where the importing account may not post.
        if part in (None, "stories"):
            import_posts(program, community, ledger, seed)
    ledger.close()


def main() -> None:
    parser = argparse.ArgumentParser(prog="Tests/Audience/run", description=__doc__)
    parser.add_argument("program")
    parser.add_argument("--start", type=int, default=1, help="the first seed")
    parser.add_argument("--seeds", type=int, default=1, help="the number of seeds")
    parser.add_argument(
        "--part", choices=("drafts", "stories", "series"), help="drafts need a browser; series are slow, and run only alone"
    )
    parser.add_argument("--verbose", action="store_true", help="print all stories")
    options = parser.parse_args()
    passed = failed = 0
    for seed in range(options.start, options.start + options.seeds):
        ledger = Ledger()
        with tempfile.TemporaryDirectory() as folder:
            try:
                run(Program(options.program, Path(folder)), seed, ledger, options.part)
            except (Failed, *BROKEN) as error:
                (ledger.logs or [ledger.new_log()])[-1].faults.append(f"STOPPED: {error}")
        for log in ledger.logs:
            if log.faults or options.verbose:
                steps = [f"{number}. {step}" for number, step in enumerate(log.steps, 1)]
                print(f"{'FAILED' if log.faults else 'passed'}: seed {seed}, story {log.number}", *steps, *log.faults, sep="\n    ")
        counts = ", ".join(f"{kind} {ledger.worked[kind]}/{count}" for kind, count in sorted(ledger.tried.items()))
        print(f"seed {seed}, steps that reached a chosen reader: {counts}", flush=True)
        if faulty := sum(bool(log.faults) for log in ledger.logs):
            print(f"repeat: Tests/Audience/run {options.program} --start {seed}" + (f" --part {options.part}" if options.part else ""))
        passed, failed = passed + len(ledger.logs) - faulty, failed + faulty
    finish(passed, failed)


if __name__ == "__main__":
    main()
