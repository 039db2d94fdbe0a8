"""The promises of queues and locks to whoever dies, sleeps, or is cut off."""

import signal

from .player import PlayerError
from .promise import FORGOTTEN, QueuePromise
from .sleep import Cable, Sleep

# Longer than the time-out of the players' sessions.
LONG = 40


class QueuePromises(QueuePromise):
    """Each test runs once for each library."""

    def test_each_job_ends_once_though_workers_are_killed_asleep_or_cut_off(self):
        self.need("add", "work", "stop", "result")
        sleep = Sleep(self.cluster.folder, self.place)
        victims = {"killed": self.start(), "asleep": self.start(**sleep.environment)}
        # Other libraries learn of the servers' own addresses.
        cable = None if self.library.kind.is_native else Cable([server.web_port for server in self.cluster.servers.values()])
        if cable:
            self.addCleanup(cable.close)
            victims["cut off"] = self.start(STARLING_WEB=cable.address)
        for victim in victims.values():
            # It takes its job at once then.
            victim.ask("count", space=self.place, template=[None])
        ids, works = [], {}

        def begin(name):
            ids.extend(self.add({"name": name, "waits": 10}))
            works[victims[name]] = self.begin(victims[name], name)

        # Each victim is stopped before the next one begins. Otherwise it could finish its own job, and take the next one's.
        begin("killed")
        victims["killed"].kill()
        del works[victims["killed"]]
        begin("asleep")
        with sleep.of(victims["asleep"]):
            if cable:
                begin("cut off")
                cable.is_cut = True
            ids += self.add(*({"name": f"{number}"} for number in range(10)))
            works[self.other] = self.other.later("work", queue=self.place, attempts=5)
            self.assertNotIn(None, [self.one.ask("result", queue=self.place, job=id, timeout=FORGOTTEN) for id in ids])
        if cable:
            cable.repair()
        # A worker that returns finds that its job is already done.
        for worker in works:
            worker.ask("stop", queue=self.place)
        done = [work.result(FORGOTTEN) for work in works.values()]
        self.assertEqual(sum(done), len(ids), f"some jobs were done twice: {done}")
        self.assertEqual(len(self.cluster.tuples(f"{self.place}%20results", 2)), len(ids))

    def test_a_job_that_computes_without_a_pause_stays_its_workers(self):
        self.need("add", "work", "stop", "result")
        id, *_ = self.add({"name": "computes", "computes": LONG})
        computing = self.start()
        work = self.begin(computing, "computes")
        other = self.other.later("work", queue=self.place)
        self.assertEqual(self.one.ask("result", queue=self.place, job=id, timeout=FORGOTTEN), "computes")
        self.assertNotIn("computes", self.other.begun)
        for worker in (computing, self.other):
            worker.ask("stop", queue=self.place)
        self.assertEqual((work.result(FORGOTTEN), other.result(FORGOTTEN)), (1, 0))

    def test_a_job_that_kills_its_workers_is_given_up(self):
        self.need("add", "work", "stop", "result", "failed")
        bad, good = self.add({"name": "kills", "dies": True}, {"name": "good"}, attempts=1)
        self.begin(self.start(), "kills")
        work = self.other.later("work", queue=self.place)
        self.assertEqual(self.one.ask("result", queue=self.place, job=good, timeout=FORGOTTEN), "good")
        self.wait(lambda: self.one.ask("failed", queue=self.place))
        self.assertEqual([id for id, *_ in self.one.ask("failed", queue=self.place)], [bad])
        self.other.ask("stop", queue=self.place)
        self.assertEqual(work.result(FORGOTTEN), 1)
        self.assertNotIn("kills", self.other.begun)

    def test_a_job_that_is_retried_has_its_options_again(self):
        self.need("add", "work", "stop", "failed", "retry")
        (id,) = self.add({"name": "bad", "fails": True}, priority="high", attempts=1, unique="key")
        before = self.cluster.tuples(f"{self.place}%20jobs", 4)
        work = self.other.later("work", queue=self.place)
        self.wait(lambda: self.one.ask("failed", queue=self.place))
        self.other.ask("stop", queue=self.place)
        self.assertEqual(work.result(FORGOTTEN), 0)
        # All libraries write and read the same tuple, so that each can retry what another gave up.
        options = self.cluster.tuples(f"{self.place}%20control", 5)
        self.assertEqual(options, [["options", {"int": id}, "high", {"map": {"attempts": 1, "unique": "key"}}, "key"]])
        again = self.one.ask("retry", queue=self.place, job=id)
        self.assertEqual(again, id)
        before[0][3]["map"] |= {"id": id, "first": id}
        self.assertEqual(self.cluster.tuples(f"{self.place}%20jobs", 4), before)
        self.assertEqual(self.add({"name": "other"}, unique="key"), [id])
        self.assertEqual(self.cluster.tuples(f"{self.place}%20control", 5), [])

    def test_a_worker_that_stops_finishes_the_job_at_hand(self):
        self.need("add", "work", "stop", "result")
        first, second = self.add({"name": "first", "waits": 10}, {"name": "second"})
        worker = self.start()
        work = self.begin(worker, "first")
        worker.ask("stop", queue=self.place)
        self.assertEqual(work.result(FORGOTTEN), 1)
        self.assertEqual(self.one.ask("result", queue=self.place, job=first, timeout=0), "first")
        self.assertIsNone(self.one.ask("result", queue=self.place, job=second, timeout=0))

    def test_a_worker_that_is_terminated_finishes_the_job_at_hand(self):
        self.need("add", "work", "result")
        first, second = self.add({"name": "first", "waits": 10}, {"name": "second"})
        worker = self.start()
        work = self.begin(worker, "first")
        worker.process.terminate()
        # The program gets control again, and the signal ends it only because it does not end by itself.
        self.assertEqual(work.result(FORGOTTEN), 1)
        self.assertEqual(worker.process.wait(FORGOTTEN), -signal.SIGTERM)
        self.assertEqual(self.one.ask("result", queue=self.place, job=first, timeout=0), "first")
        self.assertIsNone(self.one.ask("result", queue=self.place, job=second, timeout=0))

    def test_whoever_slept_does_not_think_that_it_has_the_lock(self):
        self.need("lock", "holds", "unlock")
        sleep = Sleep(self.cluster.folder, self.place)
        holder = self.start(**sleep.environment)
        holder.ask("lock", name=self.place, timeout=FORGOTTEN)
        self.assertTrue(holder.ask("holds", name=self.place))
        with sleep.of(holder):
            self.assertIsNotNone(self.other.ask("lock", name=self.place, timeout=FORGOTTEN))
        self.assertFalse(holder.ask("holds", name=self.place), "two hold the lock")
        with self.assertRaises(PlayerError) as raised:
            holder.ask("unlock", name=self.place)
        self.assertEqual(raised.exception.code, "lock-lost")
