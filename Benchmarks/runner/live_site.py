"""The servers and members of script/bench live, burst and open-pages."""

import argparse
import asyncio
import resource
from collections.abc import Awaitable, Callable, Sequence

import mix
from cluster import Cluster
from live_club import Club
from live_members import Member
from microblog import account, load
from processes import exact_processor_seconds

# Writes that arrive together share a sync and a round of replication.
AT_ONCE = 96
# It gives the admin an address that no member has.
ADMIN_NUMBER = 60_000


async def for_each(members: Sequence[Member], step: Callable[[Member], Awaitable[None]]) -> None:
    waiting = iter(members)

    async def work() -> None:
        for member in waiting:
            await step(member)

    await asyncio.gather(*(work() for _ in range(AT_ONCE)))


class LiveSite:
    def __init__(self, cluster: Cluster, older_posts: int, is_club: bool = False) -> None:
        _, most_files = resource.getrlimit(resource.RLIMIT_NOFILE)
        resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))
        self.cluster, self.club = cluster, Club() if is_club else None
        self.members: list[Member] = []
        self.ports = [cluster.http_port(name) for name in cluster.ports]
        cluster.start(list(cluster.ports), ["--no-request-limits", "--password-rounds", "4"])
        cluster.wait_ready()
        program = argparse.Namespace(starling=cluster.program)
        load(program, cluster.processes, cluster, older_posts)
        self.admin = Member(ADMIN_NUMBER, self.ports[0], has_app=True)
        self.admin.key = account(program, cluster, f"http://127.0.0.1:{cluster.http_port(cluster.leader())}")
        cluster.planned.operate("admin", "sign-up", "open")
        if is_club:
            cluster.planned.operate("admin", "group", "creators", "members")

    def grow(self, size: int, with_apps: bool = True) -> None:
        """Adds the members that are missing, and waits until the servers rest."""
        first = len(self.members)
        self.members += [
            Member(number, self.ports[number % len(self.ports)], with_apps and number % 2 == 1) for number in range(first, size)
        ]
        if size > first:
            asyncio.run(self.prepare(first))
        mix.settled(self.cluster)

    async def prepare(self, first: int) -> None:
        await for_each(self.members[first:], Member.sign_up)
        await for_each(self.members[first:], lambda member: member.follow(self.members))
        if self.club:
            await self.club.admit(self.members, first)

    def processor_seconds(self) -> float:
        return sum(map(exact_processor_seconds, self.cluster.servers.values()))
