"""The base class of all tests of promises."""

import json
import time
import unittest
import uuid

from .player import PlayerError

# Until whatever a dead player held is free, and others have noticed, also while servers die.
FORGOTTEN = 180


class Promise(unittest.TestCase):
    """A test of one library's promise."""

    library = None

    def setUp(self):
        self.cluster, self.one, self.other = self.library.cluster, self.library.one, self.library.other
        # A space, lock, queue or election of this test's own.
        self.place = f"{self.library.name}-{uuid.uuid4().hex[:8]}"

    def start(self, **environment):
        """A player of this test's own, which may be killed."""
        player = self.library.start(**environment)
        self.addCleanup(player.end)
        return player

    def need(self, *requests):
        """Skips the test for a player that does not know these requests yet."""
        try:
            if self.one.ask("knows", requests=requests):
                return
        except PlayerError as error:
            if error.code == "ended":
                raise
        self.skipTest(f"its player does not know {', '.join(requests)}")


class QueuePromise(Promise):
    """A test of a promise about queues."""

    def add(self, *jobs, **options):
        """Their ids."""
        return self.one.ask("add", queue=self.place, jobs=[json.dumps(job) for job in jobs], options=options)

    def begin(self, player, job):
        """A player's work, once it is at a job."""
        working = player.later("work", queue=self.place, attempts=5)
        self.wait(lambda: job in player.begun or working.done())
        self.assertIn(job, player.begun)
        return working

    def wait(self, condition):
        """Until something is so."""
        began = time.monotonic()
        while not condition() and (waited := time.monotonic() - began) < FORGOTTEN:
            # Dozens of tests wait for sessions to expire, and most conditions cost several requests.
            time.sleep(min(1, max(0.2, waited / 15)))
        self.assertTrue(condition())
