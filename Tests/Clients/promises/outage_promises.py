"""Workers outlive an outage. These tests take the whole cluster away, so they run when no others do."""

from .promise import FORGOTTEN, QueuePromise

# The players' requests give up after this many seconds, and an outage lasts much longer.
PATIENCE = 4
OUTAGE = 15
# Seconds that a job takes, so that it ends during the outage.
JOB = 8


class OutagePromises(QueuePromise):
    """Each test runs once for each library. All of them share one outage."""

    def work(self):
        self.worker = self.start(STARLING_REQUEST_TIMEOUT=str(PATIENCE))
        self.working = self.worker.later("work", queue=self.place)

    def state(self, id):
        return self.one.ask("state", queue=self.place, job=id)[:2]

    def through_outage(self, *jobs, **options):
        """Lets the first job run while the cluster goes away, and returns its id."""
        self.work()
        self.one.ask("result", queue=self.place, job=self.add({"name": "ready"})[0], timeout=FORGOTTEN)
        self.outage.gather()
        id, *_ = self.add(*jobs, **options)
        self.wait(lambda: len(self.worker.begun) == 2)
        self.outage.last(OUTAGE)
        return id

    def tearDown(self):
        (id,) = self.add({"name": "afterwards"})
        self.assertEqual(self.one.ask("result", queue=self.place, job=id, timeout=FORGOTTEN), "afterwards")
        self.assertFalse(self.working.done())
        self.assertEqual(self.worker.log.read_text().count("waits for the cluster"), 1, self.worker.log.read_text())

    def test_a_worker_that_starts_in_an_outage_waits(self):
        self.outage.gather()
        self.outage.last(OUTAGE, meanwhile=self.work)

    def test_an_idle_worker_outlives_an_outage(self):
        self.through_outage({"name": "quick"})

    def test_a_job_that_runs_through_an_outage_runs_once(self):
        id = self.through_outage({"name": "long", "waits": 3 * OUTAGE}, attempts=1)
        self.wait(lambda: self.state(id) == ["done", 1])
        self.assertEqual(self.worker.begun, ["ready", "long"])

    def test_a_result_is_stored_after_an_outage(self):
        id = self.through_outage({"name": "mail", "waits": JOB}, attempts=1)
        self.wait(lambda: self.state(id) == ["done", 1])
        self.assertEqual((self.worker.begun, self.worker.failures), (["ready", "mail"], []))

    def test_a_failure_in_an_outage_counts_once(self):
        id = self.through_outage({"name": "bad", "waits": JOB, "fails": True}, attempts=3, backoff=[3600])
        self.wait(lambda: self.state(id) == ["delayed", 1])

    def test_a_job_whose_own_request_meets_an_outage_gets_no_extra_run(self):
        id = self.through_outage({"name": "asks", "waits": JOB, "asks": True}, attempts=1)
        self.wait(lambda: self.state(id)[0] in ("done", "failed"))
        self.assertEqual((self.state(id), self.worker.begun), (["failed", 1], ["ready", "asks"]))

    def test_a_time_limit_holds_in_an_outage(self):
        id = self.through_outage({"name": "slow", "waits": JOB + 4}, attempts=1, limit=JOB)
        self.wait(lambda: self.state(id)[0] in ("done", "failed"))
        self.assertEqual(self.state(id), ["failed", 1])

    def test_a_job_is_put_off_after_an_outage(self):
        id = self.through_outage({"name": "busy", "waits": JOB, "later": 3600}, attempts=1)
        self.wait(lambda: self.state(id)[0] == "delayed")
        self.assertEqual(self.worker.failures, [])
