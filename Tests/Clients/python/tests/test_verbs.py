"""The tuplespace in memory follows the same table as JavaScript's and a real server."""

import itertools
import json
import unittest

from starling import StarlingError
from starling.operations import Place, Verb

from . import ROOT
from .memory import Memory


class VerbTests(unittest.IsolatedAsyncioTestCase):
    async def test_each_verb_replies_as_the_table_says(self):
        for case in json.loads((ROOT / "Tests/Clients/jobs.json").read_text(encoding="utf-8")):
            self.memory, self.numbers, self.bound = Memory(), itertools.count(1), {"$queue": "first", "$next": "second"}
            with self.subTest(case["name"]):
                for step in case["steps"]:
                    await self.play(step)

    async def play(self, step):
        arguments, number = self.filled(step.get("with", {})), next(self.numbers)
        timeout, steps = arguments.pop("timeout", 0), arguments.pop("steps", None)
        verb = Verb(self.filled(step.get("queue", "$queue")), step["verb"], arguments, timeout, steps)
        try:
            reply = await self.memory.ask(verb, Place(ord(step.get("session", "a")), number, number - 1))
        except StarlingError as error:
            self.assertEqual(error.code, step.get("error"), step)
        else:
            self.assertNotIn("error", step)
            self.compare(reply, step["reply"], step)

    def filled(self, value):
        if isinstance(value, dict):
            return {name: self.filled(each) for name, each in value.items()}
        return [*map(self.filled, value)] if isinstance(value, list) else self.bound.get(value, value)

    def compare(self, found, wanted, step):
        if isinstance(wanted, dict):
            for name, each in wanted.items():
                self.assertEqual(name in found, each is not None, (name, found, step))
                self.compare(found.get(name), each, step)
        elif isinstance(wanted, list):
            for pair in zip(found, wanted, strict=True):
                self.compare(*pair, step)
        else:
            self.assertEqual(found, self.bound.setdefault(wanted, found) if str(wanted).startswith("$") else wanted, step)
