"""The package's tuplespace in memory, with a clock that only tests move, and with a way to make operations fail."""

import asyncio

from starling import StarlingError, testing
from starling.operations import Verb
from starling.testing import server

FIRST = 1_800_000_000_000 << 16
connect = testing.AsyncClient


class Memory(server.Memory):
    def __init__(self):
        super().__init__((FIRST >> 16) / 1000)
        # Called before each operation is done; may raise.
        self.before = lambda operation: None

    async def answer(self, operation, place, key):
        self.before(operation)
        return await super().answer(operation, place, key)

    def refuse(self, code, *verbs, times=None, message="refused"):
        """Refuses these verbs from now on. Returns the growing list of the refused ones."""
        refused = []

        def before(operation):
            if isinstance(operation, Verb) and operation.name in verbs and len(refused) != times:
                refused.append(operation.name)
                raise StarlingError(code, message)

        self.before = before
        return refused

    def all(self, space):
        """The fields of all visible tuples."""
        return [[*entry.found(id).fields] for id, entry in self.visible(space)]

    @property
    def hidden(self):
        """Returns the held tuples."""
        return [entry.fields for entry in self.tuples.values() if entry.holder]

    async def go_on(self):
        """Lets the time go on by itself."""
        while True:
            await asyncio.sleep(0.001)
            self.advance(0.001)
