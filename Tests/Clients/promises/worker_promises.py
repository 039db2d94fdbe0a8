"""No job keeps workers from the others, and nothing stays behind."""

import time

from .player import PlayerError
from .promise import FORGOTTEN, QueuePromise


class WorkerPromises(QueuePromise):
    """Each test runs once for each library. They share its players, because starting one takes longer than these tests."""

    def work(self):
        """Returns a function that stops the worker."""
        working = self.other.later("work", queue=self.place)

        def stop():
            if not working.done():
                self.other.ask("stop", queue=self.place)
            working.result(FORGOTTEN)

        self.addCleanup(stop)
        return stop

    def state(self, id):
        return self.one.ask("state", queue=self.place, job=id)

    def test_jobs_that_keep_returning_hold_up_no_others(self):
        self.add(*({"name": f"put off {number}", "later": 0.001} for number in range(3)))
        self.add(*({"name": f"failing {number}", "fails": True} for number in range(3)), attempts=10**6, backoff=[0])
        good = [*self.add({"name": "good"}, {"name": "good"}), *self.add({"name": "good"}, attempts=1)]
        self.work()
        for id in good:
            self.assertEqual(self.one.ask("result", queue=self.place, job=id, timeout=FORGOTTEN), "good")

    def test_a_job_without_attempts_ends_only_five_workers(self):
        (id,) = self.add({"name": "always bad", "fails": True})
        for attempt in range(1, 6):
            with self.assertRaisesRegex(PlayerError, "always bad"):
                self.other.ask("work", queue=self.place)
            self.assertEqual(self.state(id)[:2], ["waiting" if attempt < 5 else "failed", attempt])

    def test_a_short_job_that_is_cancelled_does_not_return(self):
        ids = self.add({"name": "short", "later": 3600}, {"name": "short", "fails": True}, attempts=3, backoff=[3600])
        for id in ids:
            # `cancel` writes this if it finds the job running.
            self.one.ask("write", space=f"{self.place} control", tuple=["cancel", {"int": id}])
        self.work()
        for id in ids:
            self.wait(lambda id=id: self.state(id)[0] in ("delayed", "failed"))
            self.assertEqual(self.state(id)[0], "failed")
            self.assertIn("cancelled", self.state(id)[3])

    def test_an_idle_worker_is_listed_until_it_stops(self):
        def workers():
            return [name for kind, name in self.cluster.tuples(f"{self.place}%20control", 2) if kind == "worker"]

        stop = self.work()
        self.wait(workers)
        self.assertEqual([name.split()[-1] for name in workers()], [str(self.other.process.pid)])
        stop()
        self.wait(lambda: not workers())

    def test_a_limiter_that_is_in_use_removes_idle_ones(self):
        idle, used = f"{self.place}-idle", f"{self.place}-used"

        def call(name):
            self.one.ask("permits", name=name, calls=3, seconds=1, tries=1)

        def hidden(kind):
            tuples = self.cluster.ask_any("/v1/spaces/limits/hidden", {"limit": 1000})["tuples"]
            return [each["reservation"] for each in tuples if each["tuple"][:2] == [kind, idle]]

        def is_gone_after_a_day():
            for reservation in hidden("idle"):
                self.cluster.ask_any(f"/v1/reservations/{reservation}/release", {}, key=f"{self.place}-{time.monotonic()}")
            call(used)
            return not [each for each in self.cluster.tuples("limits", 4) if each[1] == idle]

        call(used)
        call(idle)
        self.wait(is_gone_after_a_day)
        self.assertEqual(hidden("permit") + hidden("idle"), [])
        self.assertEqual(self.one.ask("permits", name=idle, calls=3, seconds=3600, tries=5), 3)
