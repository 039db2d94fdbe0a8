"""A story writes one post, and copies it. Each step says whom the author chose, acts, and asks all local readers for the result."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from random import Random

from servers import Failed
from servers.browser import Refused

from .clients import App, Pages
from .community import Community
from .ledger import Ledger, Post
from .model import ADDRESSEES, AUTHOR, FOLLOWERS, FRIEND, MEMBERS, OPEN_TOPIC, REMOTE, Choice
from .texts import Writing, draw_choice, draw_writing


class Ended(Exception):
    """The story cannot go on, after a refusal or a fault."""


class Story:
    def __init__(self, community: Community, ledger: Ledger, seed: int) -> None:
        self.community = community
        self.people, self.ledger, self.log = community.people, ledger, ledger.new_log()
        # Each story has its own generator, so a refusal changes no other story's draws.
        self.random = Random(f"{seed}/{self.log.number}")
        self.is_doubtful = False

    def toss(self) -> bool:
        return self.random.random() < 0.5

    def client(self, name: str) -> App | Pages:
        return App(self.people[name]) if self.toss() else Pages(self.people[name])

    def responder(self, post: Post) -> str:
        return FRIEND if self.toss() and FRIEND in post.read_by else post.choice.author

    @contextmanager
    def step(self, kind: str, post: Post, detail: str, *, may_narrow: bool = False) -> Iterator[None]:
        """Unless it `may_narrow`, the step must be accepted, and must reach all recipients."""
        self.log.steps.append(f"{kind} [{post.choice.author}: {post.choice}] {detail}")
        self.is_doubtful |= may_narrow or post.choice.has_conflict
        try:
            yield
        except Refused as refusal:
            self.log.steps.append(f"refused: {refusal}")
            self.ledger.count(kind, has_worked=False)
            if not self.is_doubtful:
                self.log.faults.append("REFUSED: the last step has no conflict")
            raise Ended from refusal
        readers = self.ask_readers(post)
        self.ledger.count(kind, has_worked=bool(readers & post.choice.readers))
        if not self.is_doubtful:
            post.expected = post.choice.recipients - {post.choice.author}
            if missing := post.expected - REMOTE - readers:
                self.log.faults.append(f"LOST: {post.marker} does not reach {', '.join(sorted(missing))}")
        if self.log.faults:
            raise Ended

    @contextmanager
    def refusal(self, detail: str) -> Iterator[None]:
        """A step that must be refused."""
        self.log.steps.append(detail)
        try:
            yield
        except Refused as refusal:
            self.log.steps.append(f"refused: {refusal}")
        else:
            self.log.faults.append(f"ACCEPTED: step {len(self.log.steps)} must be refused")

    def ask_readers(self, post: Post) -> set[str]:
        if not post.id:
            newest = self.people[post.choice.author].own_posts(limit=2)
            post.id = next((status["id"] for status in newest if post.marker in status["content"]), "")
        if not post.id:
            raise Failed(f"{post.marker} was accepted, but its author does not find it")
        others = [name for name in self.people if name != post.choice.author]
        shown = {name: self.people[name].get(f"/api/v1/statuses/{post.id}").body.decode() for name in others}
        for name, text in shown.items():
            self.ledger.saw(name, f"after step {len(self.log.steps)}", text)
        return {name for name, text in shown.items() if post.marker in text}

    def draw(self, audience: str, *, is_unusual: bool = False) -> tuple[Post, Writing]:
        post = self.ledger.new_post(draw_choice(self.random, audience), self.log)
        writing = draw_writing(self.random, post.choice, post.marker, is_unusual=is_unusual)
        self.is_doubtful = is_unusual or audience == "conflict"
        return post, writing

    def will_delete(self, post: Post) -> None:
        """The deletion may overtake the deliveries."""
        for version in self.versions(post):
            version.expected -= REMOTE

    def versions(self, post: Post) -> list[Post]:
        return [each for each in self.ledger.posts.values() if each.id == post.id]

    # The ways to write a first post.

    def write(self, audience: str, *, is_unusual: bool = False) -> Post:
        (post, writing), client = self.draw(audience, is_unusual=is_unusual), self.client(AUTHOR)
        if audience == "direct" and isinstance(client, Pages) and self.toss():
            writing.text, writing.to = post.marker, ", ".join(sorted(post.choice.named))
        with self.step("write unusually" if is_unusual else "write", post, f"with {client.name}: {writing}"):
            client.post(writing)
        return post

    def correct(self, audience: str) -> Post:
        post, writing = self.draw(audience)
        with self.step("correct a refused form", post, str(writing)):
            Pages(self.people[AUTHOR]).post_after_mistake(writing)
        return post

    def thread(self, audience: str) -> Post:
        first, writing = self.draw(audience, is_unusual=audience in ("private", "direct"))
        second = self.ledger.new_post(first.choice, self.log)
        if first.choice.visibility in ("public", "unlisted"):
            second.choice = replace(first.choice, named=frozenset())
        self.is_doubtful |= first.choice.has_conflict
        with self.step("thread", second, f"{writing}, then '{second.marker} #{OPEN_TOPIC}'"):
            Pages(self.people[AUTHOR]).post(writing, part2=f"{second.marker} #{OPEN_TOPIC}")
            self.ask_readers(first)
        return second

    def schedule(self, audience: str) -> Post:
        (post, writing), client, app = self.draw(audience), self.client(AUTHOR), App(self.people[AUTHOR])
        with self.step("schedule and postpone", post, f"with {client.name}: {writing}"):
            client.schedule(writing)
            app.postpone()
            self.publish(AUTHOR)
        return post

    def reschedule(self, audience: str) -> Post:
        (post, writing), client = self.draw(audience, is_unusual=audience == "direct"), self.client(AUTHOR)
        app, prefix = self.copying_app(AUTHOR)
        detail = f"with {client.name}: {writing}; {app.name} deletes it, and schedules {prefix!r} + its text"
        with self.step("schedule again", post, detail, may_narrow=bool(prefix) and not post.choice.is_open):
            client.schedule(writing)
            app.schedule_again(prefix)
            self.publish(AUTHOR)
        return post

    def publish(self, name: str) -> None:
        Pages(self.people[name]).publish(App(self.people[name]).last_scheduled()["id"])

    def copying_app(self, name: str) -> tuple[App, str]:
        """An app, and the words that its user adds to the copy."""
        return App(self.people[name], knows_extensions=self.random.random() < 0.25), self.random.choice(["", "Sorry, I meant: "])

    # The ways to copy a post.

    def redraft(self, post: Post) -> Post:
        app, prefix = self.copying_app(post.choice.author)
        self.will_delete(post)
        versions = self.versions(post)
        may_narrow = self.is_copy or (bool(prefix) and not post.choice.is_open)
        with self.step("re-draft", post, f"with {app.name}: {prefix!r} + its text", may_narrow=may_narrow):
            old, post.id = app.delete(post.id), ""
            app.send_again(old, prefix)
        for version in versions:
            version.id = post.id
        return post

    @property
    def is_copy(self) -> bool:
        """After the first step, a text may no longer name all of its readers."""
        return len(self.log.steps) > 1

    def draw_reply(self, parent: Post, client: App | Pages, name: str) -> tuple[Post, Writing]:
        """The pages fill in the parent's readers. An app names only its author, and knows nothing of topics and members."""
        is_app = isinstance(client, App)
        named = frozenset({parent.choice.author}) | (frozenset() if is_app else parent.choice.named)
        post = self.ledger.new_post(replace(parent.choice, author=name, named=named), self.log)
        text = f"@{parent.choice.author} " * is_app + post.marker + f" #{OPEN_TOPIC}" * self.toss()
        keeps_default = not is_app or (parent.choice.visibility != "unlisted" and self.toss())
        self.is_doubtful |= self.is_copy
        return post, Writing(Choice(parent.choice.visibility), text, parent=parent.id, keeps_default=keeps_default)

    def reply(self, parent: Post) -> Post:
        client = self.client(name := self.responder(parent))
        post, writing = self.draw_reply(parent, client, name)
        with self.step("reply", post, f"with {client.name}: {writing}"):
            client.post(writing)
        return post

    def reply_as_told(self, parent: Post) -> Post:
        """An app copies the visibility that it was told. The reply must still reach the parent's readers who follow nobody."""
        app = App(self.people[FRIEND], knows_extensions=False)
        told = app.person.api("GET", f"/api/v1/statuses/{parent.id}")["visibility"]
        post = self.ledger.new_post(replace(parent.choice, author=FRIEND), self.log)
        with self.step("reply", post, f"with {app.name}: {post.marker!r} as {told}"):
            app.send(status=f"@{parent.choice.author} {post.marker}", in_reply_to_id=parent.id, visibility=told)
        return post

    def late_reply(self, parent: Post) -> Post:
        client = self.client(name := self.responder(parent))
        post, writing = self.draw_reply(parent, client, name)
        form = client.compose(writing) if isinstance(client, Pages) else None
        self.will_delete(parent)
        how = "in a form that is open" if form else "scheduled in an app"
        with self.step("reply to a deleted post", post, f"{how} before the deletion: {writing}", may_narrow=True):
            if not form:
                client.schedule(writing)
            App(self.people[parent.choice.author]).delete(parent.id)
            if form:
                Pages(self.people[name]).send(form)
            else:
                self.publish(name)
        return post

    def edit(self, old: Post) -> Post:
        """A new name is a new reader, also of the earlier versions. Removing a name or a hashtag changes nothing."""
        added, keeps_text = self.random.sample(ADDRESSEES, self.toss()), self.toss()
        client, choice = self.client(old.choice.author), old.choice
        # A group only limits whom a message names at first. The message is not in it, but may have to stay on the site.
        leaves_group = choice.visibility == "direct" and bool(choice.topics)
        if leaves_group:
            choice = replace(choice, named=choice.named & choice.readers, topics=frozenset())
        choice = replace(choice, named=choice.named.union(added))
        for version in self.versions(old):
            version.choice, version.expected = choice, version.expected - REMOTE
        post = self.ledger.new_post(choice, self.log)
        post.id, text = old.id, " ".join([post.marker, f"#{OPEN_TOPIC}", *(f"@{name}" for name in added)])
        with self.step("edit", post, f"with {client.name}: {text!r}" + " + its text" * keeps_text, may_narrow=leaves_group):
            client.edit(post.id, text, keeps_text=keeps_text)
        post.expected &= MEMBERS | FOLLOWERS
        return post

    def quote(self, quoted: Post) -> Post:
        """The new words are public, unless the quoted post has fewer readers. The quoted words keep their readers."""
        client, old = self.client(name := self.responder(quoted)), quoted.choice
        choice = Choice(
            "private" if old.visibility == "private" else "public", name, is_members_only=old.is_members_only, topics=old.topics
        )
        post = self.ledger.new_post(choice, self.log)
        with self.step("quote", post, f"with {client.name}: {post.marker!r}", may_narrow=not old.is_open):
            client.post(Writing(choice, post.marker, quoted=quoted.id, keeps_default=True))
        return post

    def boost(self, post: Post) -> Post:
        client, expected = self.client(name := self.responder(post)), post.expected
        with self.step("boost", post, f"by {name} with {client.name}", may_narrow=not post.choice.is_open):
            client.boost(post.id)
        post.expected = expected
        return post

    def undo(self, post: Post) -> Post:
        with self.step("delete and undo", post, "with the pages"):
            Pages(self.people[post.choice.author]).delete_and_undo(post.id)
        self.will_delete(post)
        return post
