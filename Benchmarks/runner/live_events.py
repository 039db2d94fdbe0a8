"""Posts whose arrival in the streams of apps is timed."""

import asyncio
import re
import secrets
import time
from collections import Counter
from collections.abc import Sequence

from live_connections import OpenStreams
from live_members import Member

# A mark that the end of a read has cut lies within so many bytes.
MARK_BYTES = 32


class TimedPosts(OpenStreams):
    """Has the streams of the readers, each of whom must get each post. They are read apart from the other streams, whose events
    would otherwise delay theirs in this process."""

    def __init__(self, author: Member, word: str, readers: Sequence[Member], seconds: Sequence[float]) -> None:
        """Each post begins with `word`, which may name a group. `seconds` has the times of the posts, from the start of the load."""
        super().__init__()
        self.author, self.word, self.readers, self.seconds = author, word, set(readers), seconds
        self.prefix = f"timed{secrets.token_hex(4)}n"
        self.mark = re.compile(rf"{self.prefix}(\d+)x".encode())
        self.due: dict[int, float] = {}  # by post
        self.delays: dict[tuple[int, int], float] = {}  # seconds, by stream and post
        self.tails: dict[int, bytes] = {}  # by stream

    async def post(self, number: int, due: float) -> None:
        self.due[number] = due
        await self.author.ask("/api/v1/statuses", {"status": f"{self.word} {self.prefix}{number}x {self.author.message()}".strip()})

    def note(self, stream: int, part: bytes) -> None:
        text, now = self.tails.get(stream, b"") + part, time.monotonic()
        self.tails[stream] = text[-MARK_BYTES:]
        for number in map(int, self.mark.findall(text)):
            self.delays.setdefault((stream, number), now - self.due[number])

    @property
    def missing(self) -> int:
        return len(self.readers) * len(self.due) - len(self.delays)

    async def wait(self, seconds: float) -> None:
        """Waits for the posts that are still missing, unless a reader's stream has ended."""
        end = time.monotonic() + seconds
        while self.missing and not self.ended and time.monotonic() < end:
            await asyncio.sleep(self.PAUSE_SECONDS)

    def longest_milliseconds(self) -> float:
        """A missing post counts with its delay until now."""
        arrived = Counter(number for _, number in self.delays)
        waiting = [time.monotonic() - due for number, due in self.due.items() if arrived[number] < len(self.readers)]
        return 1000 * max([*self.delays.values(), *waiting], default=0)
