"""The groups of script/bench live --club."""

import json
from collections.abc import Sequence
from functools import partial

from failure import Failure
from live_members import Audience, Member

GROUPS_PATH = "/api/starling/groups"
# Each member is in one private group of each size. A team lies within one section, so its members can read each other's posts.
TEAM, SECTION = 25, 250
# Of ten new posts.
TEAM_POSTS, SECTION_POSTS, POSTS_FOR_ALL = 6, 3, 1
EVERYBODY = Audience("!everybody", "members-public")
ADDED_AT_ONCE = 100
LONG_NAME_DIGITS = 6


class Club:
    def __init__(self) -> None:
        self.groups: dict[str, tuple[str, Audience]] = {}  # by title, with their ids

    async def admit(self, members: Sequence[Member], first: int) -> None:
        """Puts the members from the index `first` on into their groups."""
        for member in members[first:]:
            member.audiences = [EVERYBODY] * POSTS_FOR_ALL
        for kind, size, posts in (("team", TEAM, TEAM_POSTS), ("section", SECTION, SECTION_POSTS)):
            for start in range(first - first % size, len(members), size):
                new = members[max(start, first) : start + size]
                audience = await self.add(f"{kind}{start // size}", members[start], new)
                for member in new:
                    member.audiences += [audience] * posts
        for number, member in enumerate(members):
            start = number - number % TEAM
            member.neighbours = list(members[start : start + TEAM])
        await self.check_audiences(members[-1])

    async def check_audiences(self, member: Member) -> None:
        """A form with an unknown option would post publicly, and the load would no longer be a club's."""
        audiences, newest_post = member.audiences, member.newest_post
        await member.read_form_token()
        for audience in dict.fromkeys(audiences):
            member.audiences = [audience]
            for post in (partial(member.post_by_app, {}), partial(member.write_by_form, "post", member)):
                await post()
                if json.loads((await member.ask(f"/api/v1/statuses/{member.newest_post}")).text())["visibility"] != "private":
                    raise Failure(f"a post to {audience.word} is public")
        member.audiences, member.newest_post = audiences, newest_post

    def team_word(self, number: int) -> str:
        """The word that posts to the team of the member with this index."""
        return self.groups[f"team{number // TEAM}"][1].word

    async def add(self, title: str, owner: Member, new: Sequence[Member]) -> Audience:
        if title not in self.groups:
            group = json.loads((await owner.ask(GROUPS_PATH, {"title": title})).text())
            # Somebody whom an ordinary member has added must use the group's long name.
            long_name = f"{group['name']}-{group['id'][:LONG_NAME_DIGITS]}"
            self.groups[title] = group["id"], Audience(long_name, f"group:{group['id']}")
        identifier, audience = self.groups[title]
        names = [member.name for member in new if member is not owner]
        for first in range(0, len(names), ADDED_AT_ONCE):
            await owner.ask(f"{GROUPS_PATH}/{identifier}/members", json.dumps({"names": names[first : first + ADDED_AT_ONCE]}))
        return audience
