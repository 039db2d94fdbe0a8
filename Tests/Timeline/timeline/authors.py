"""The people whom the reader follows. Their posts are numbered, and higher numbers are newer."""

from dataclasses import dataclass, field
from random import Random

from browsing import app_of, post

NAMES = ("bob", "cy")


@dataclass
class Note:
    id: str
    author: str
    boosters: set[str] = field(default_factory=set)


class Authors:
    def __init__(self, base: str, random: Random, story: list[str]) -> None:
        self.base, self.random, self.story = base, random, story
        self.apps = {name: app_of(base, name) for name in NAMES}
        self.notes: dict[int, Note] = {}
        self.newest = 0
        # A boost or a reply may show these at another position than their own.
        self.moved: set[int] = set()

    @property
    def unmoved(self) -> set[int]:
        return self.notes.keys() - self.moved

    def be_followed(self, reader: str) -> None:
        app = app_of(self.base, reader)
        for name in NAMES:
            account = app.get(f"{self.base}/api/v1/accounts/lookup?acct={name}", timeout=60).json()
            app.post(f"{self.base}/api/v1/accounts/{account['id']}/follow", timeout=60).raise_for_status()

    def act(self, in_view: list[int]) -> None:
        """Half of the actions concern one of the first posts in the window, which mark the reader's place."""
        near = [number for number in in_view[:2] if number in self.notes]
        number = self.random.choice(near if near and self.random.random() < 0.5 else sorted(self.notes))
        action = self.random.choice([self.reply, self.boost, self.boost, self.undo_boost, self.delete, lambda _: self.write(1)])
        action(number)

    def write(self, count: int) -> None:
        self.story.append(f"notes {self.newest + 1} to {self.newest + count} are posted")
        for _ in range(count):
            self.add()

    def reply(self, number: int) -> None:
        self.story.append(f"note {self.newest + 1} replies to {number}")
        self.moved.add(number)
        self.add(in_reply_to_id=self.notes[number].id)

    def boost(self, number: int) -> None:
        name = self.random.choice(NAMES)
        self.story.append(f"{name} boosts {number}")
        self.call(name, "POST", number, "/reblog")
        self.notes[number].boosters.add(name)
        self.moved.add(number)

    def undo_boost(self, preferred: int) -> None:
        boosted = [number for number, note in self.notes.items() if note.boosters]
        if not boosted:
            return
        number = preferred if preferred in boosted else self.random.choice(boosted)
        name = self.random.choice(sorted(self.notes[number].boosters))
        self.story.append(f"{name} undoes the boost of {number}")
        self.call(name, "POST", number, "/unreblog")
        self.notes[number].boosters.remove(name)

    def delete(self, number: int) -> None:
        self.story.append(f"note {number} is deleted")
        self.call(self.notes[number].author, "DELETE", number)
        del self.notes[number]

    def add(self, **more: str) -> None:
        self.newest += 1
        name = self.random.choice(NAMES)
        text = f"Note {self.newest}." + "\nMore." * self.random.choice([0, 0, 0, 3])
        self.notes[self.newest] = Note(post(self.apps[name], self.base, text, **more)["id"], name)

    def call(self, name: str, method: str, number: int, verb: str = "") -> None:
        self.apps[name].request(method, f"{self.base}/api/v1/statuses/{self.notes[number].id}{verb}", timeout=60).raise_for_status()
