"""Every job runs, and every failure can be seen."""

import json
import time

from .cluster import BACKLOG
from .player import PlayerError
from .promise import FORGOTTEN, QueuePromise


class JobPromises(QueuePromise):
    """Each test runs once for each library."""

    def setUp(self):
        super().setUp()
        self.need("add", "work", "state", "counts", "clear", "schedule")

    def work(self, queue=None):
        """Starts a worker of this test's own."""
        worker = self.start()
        self.addCleanup(worker.kill)
        worker.later("work", queue=queue or self.place)
        return worker

    def state(self, id, queue=None):
        return self.one.ask("state", queue=queue or self.place, job=id)

    def wait_until(self, id, status):
        self.wait(lambda: self.state(id)[0] == status)
        return self.state(id)

    def ticks(self):
        """Returns the reservations that hide the next runs of the queue's schedules."""
        hidden = self.cluster.ask_any(f"/v1/spaces/{self.place}%20jobs/hidden", {})["tuples"]
        return [each["reservation"] for each in hidden if each["tuple"][0] == "tick" and "reservation" in each]

    def make_due(self):
        """Lets the queue's schedule be due now."""
        self.wait(self.ticks)
        self.cluster.ask_any(f"/v1/reservations/{self.ticks()[0]}/release", {}, key=f"{self.place}-{time.monotonic()}")

    def test_a_function_without_a_result_runs_once(self):
        (id,) = self.add({"name": "mail", "nothing": True}, attempts=3)
        worker = self.work()
        self.assertEqual(self.wait_until(id, "done"), ["done", 1, "", None, None, [True, False, False, True]])
        self.assertEqual(worker.begun, ["mail"])

    def test_a_function_whose_result_cannot_be_stored_runs_once(self):
        (id,) = self.add({"name": "large", "returns": 2**20})
        (following,) = self.add({"name": "next"})
        worker = self.work()
        self.wait_until(following, "done")
        self.assertEqual((self.state(id)[:2], worker.begun), (["failed", 1], ["large", "next"]))

    def test_a_death_is_logged_also_without_a_limit_on_attempts(self):
        self.add({"name": "long", "waits": 600})
        first = self.work()
        self.wait(lambda: first.begun)
        first.kill()
        second = self.work()
        self.wait(lambda: "because its worker died" in second.log.read_text())

    def test_a_worker_that_is_killed_after_sigterm_uses_no_attempt(self):
        # In Python, the heartbeat process must tell the cluster.
        (id,) = self.add({"name": "export", "waits": 600, "blocks": True}, attempts=1)
        first = self.work()
        self.wait(lambda: first.begun)
        first.process.terminate()
        self.wait(lambda: "stopping" in str(self.cluster.tuples(f"{self.place}%20running", 4)))
        first.kill()
        second = self.work()
        self.wait(lambda: second.begun)
        self.assertEqual(self.state(id)[:2], ["running", 1])

    def test_a_chain_names_each_queue_once(self):
        for chain in ([self.place], ["second", "third", "second"]):
            with self.assertRaisesRegex(PlayerError, "each queue only once"):
                self.add({"name": "first"}, then=chain)

    def test_a_dead_idle_worker_takes_no_job(self):
        (first,) = self.add({"name": "first"})
        idle = self.work()
        self.wait_until(first, "done")
        # A worker that was busy a moment ago waits once with a take. That takes a second.
        time.sleep(3)
        idle.kill()
        time.sleep(3)
        (id,) = self.add({"name": "second"}, attempts=1)
        self.assertEqual(self.state(id)[:2], ["waiting", 0])
        self.work()
        self.assertEqual(self.wait_until(id, "done")[1], 1)

    def test_a_job_that_a_worker_never_got_has_lost_no_attempt(self):
        (first,) = self.add({"name": "first"})
        idle = self.work()
        self.one.ask("result", queue=self.place, job=first, timeout=FORGOTTEN)
        time.sleep(0.3)
        idle.kill()
        # The dead worker's take may still be waiting.
        (id,) = self.add({"name": "second"}, attempts=1)
        self.work()
        self.assertEqual(self.one.ask("result", queue=self.place, job=id, timeout=FORGOTTEN), "second")

    def test_a_schedule_runs_while_other_jobs_wait(self):
        self.add(*({"name": f"{number}"} for number in range(5)))
        self.one.ask("schedule", queue=self.place, cron="@yearly", job='{"name": "report"}', options={"priority": "high"})
        self.make_due()
        worker = self.work()
        self.wait(lambda: len(worker.begun) == 6)
        self.assertEqual(worker.begun[0], "report")

    def test_a_changed_schedule_keeps_its_due_run(self):
        self.one.ask("schedule", queue=self.place, cron="@yearly", job='{"name": "old"}', options={"attempts": 3})
        self.make_due()
        self.one.ask("schedule", queue=self.place, cron="@yearly", job='{"name": "new"}', options={"attempts": 5})
        worker = self.work()
        self.wait(lambda: worker.begun == ["new"])

    def test_a_busy_worker_goes_on_beside_the_job_of_a_dead_one(self):
        self.add({"name": "export", "waits": 600})
        orphan, mail = self.add({"name": "orphan"}, {"name": "mail"}, attempts=1)
        # A worker that dies leaves this tuple behind.
        self.one.ask("write", space=f"{self.place} running", tuple=[{"int": orphan}, "oak 7 (4 at once)", "", ""])
        worker = self.start()
        self.addCleanup(worker.kill)
        worker.later("work", queue=self.place, concurrency=4)
        self.assertEqual([self.wait_until(id, "done")[1] for id in (orphan, mail)], [1, 1])

    def test_a_schedule_for_leap_days_waits_for_years(self):
        self.one.ask("schedule", queue=self.place, cron="0 0 29 2 *", job='{"name": "leap"}', options={})
        worker = self.work()
        self.make_due()
        self.wait(lambda: worker.begun == ["leap"])
        # The next run is four years later.
        self.wait(self.ticks)

    def test_the_runs_of_a_unique_schedule_do_not_overlap(self):
        job = json.dumps({"name": "report", "waits": 600})
        self.one.ask("schedule", queue=self.place, cron="@yearly", job=job, options={"unique": "report"})
        workers = [self.work(), self.work()]
        self.make_due()
        self.wait(lambda: any(worker.begun for worker in workers))
        self.make_due()
        self.wait(lambda: any("skips a run" in worker.log.read_text() for worker in workers))
        self.assertEqual(self.one.ask("counts", queue=self.place), [0, 0, 1, 0])

    def test_a_failure_is_logged_reported_and_kept(self):
        (id,) = self.add({"name": "trouble", "fails": True}, attempts=3, backoff=[0], headers={"trace": "t-1"})
        worker = self.work()
        _, attempts, result, error, traceback, times = self.wait_until(id, "failed")
        self.assertEqual((attempts, result, times), (3, None, [True, False, False, True]))
        self.assertIn("trouble", error)
        # Swift has no stack, but names the error's type.
        self.assertRegex(traceback, r"player\.(py|mjs)|PlayedJob")
        self.wait(lambda: len(worker.failures) == 3)
        self.assertEqual(worker.failures, [[1, False, "t-1"], [2, False, "t-1"], [3, True, "t-1"]])
        log = worker.log.read_text()
        self.assertRegex(log, rf"job {id} of queue .{self.place}. failed in attempt 3, and is not retried")
        self.assertRegex(log, r"player\.(py|mjs)|PlayedJob")

    def test_a_job_has_its_own_backoff_and_an_error_can_end_its_retries(self):
        (later,) = self.add({"name": "later", "fails": True}, attempts=5, backoff=[0, 3600])
        (hopeless,) = self.add({"name": "hopeless", "permanent": True}, attempts=5)
        worker = self.work()
        self.assertEqual(self.wait_until(hopeless, "failed")[1], 1)
        self.wait(lambda: self.state(later)[:2] == ["delayed", 2])
        self.assertEqual(self.state(later)[-1], [True, True, False, False])
        self.assertEqual(sorted(worker.begun), ["hopeless", "later", "later"])

    def test_later_jobs_of_a_chain_keep_the_options_and_the_id(self):
        second = f"{self.place}-second"
        failing = json.dumps({"name": "second", "fails": True})
        (id,) = self.add({"name": failing}, attempts=2, backoff=[0], then=[second], headers={"trace": "t-2"})
        self.work()
        worker = self.work(second)
        self.wait(lambda: len(worker.failures) == 2)
        self.assertEqual(worker.failures, [[1, False, "t-2"], [2, True, "t-2"]])
        self.assertEqual((self.state(id)[:2], self.one.ask("failed", queue=second)[0][0]), (["failed", 2], id))
        self.assertEqual(self.one.ask("retry", queue=self.place, job=id), id)

    def test_a_worker_goes_on_after_a_time_limit(self):
        (slow,) = self.add({"name": "slow", "waits": 3600}, attempts=1, limit=1)
        (quick,) = self.add({"name": "quick"}, priority="low")
        self.work()
        self.assertIn("longer than its limit", self.wait_until(slow, "failed")[3])
        self.wait_until(quick, "done")

    def test_a_queue_is_counted_and_cleared_with_its_keys(self):
        failed, running = self.add({"name": "bad", "fails": True}, {"name": "long", "waits": 600}, attempts=1)
        worker = self.work()
        self.wait(lambda: "long" in worker.begun)
        (waiting,) = self.add({"name": "waits"}, unique="waits")
        (delayed,) = self.add({"name": "later"}, unique="later", delay=3600)
        self.one.ask("schedule", queue=self.place, cron="@yearly", job="report", options={})
        self.assertEqual(self.one.ask("counts", queue=self.place), [1, 1, 1, 1])
        self.assertEqual(self.state(running), ["running", 1, None, None, None, [True, False, True, False]])
        self.assertEqual(self.one.ask("clear", queue=self.place), 3)
        self.assertEqual(self.one.ask("counts", queue=self.place), [0, 0, 1, 0])
        self.assertEqual([self.state(id)[0] for id in (failed, waiting, delayed)], ["unknown"] * 3)
        self.assertEqual(self.cluster.tuples(f"{self.place}%20control", 3), [])
        self.assertEqual(len(self.cluster.ask_any(f"/v1/spaces/{self.place}%20jobs/hidden", {})["tuples"]), 2)

    def test_a_granted_queue_refuses_other_users(self):
        owner, member = (
            self.start(STARLING_TOKEN=self.cluster.command("admin", "token", "create", "--user", user))
            for user in (self.place, f"{self.place}-member")
        )
        self.addCleanup(owner.kill)
        # The member's token is valid, and may use the queue before the grant.
        member.ask("add", queue=self.place, jobs=['{"name": "before"}'])
        self.cluster.command("queue", "grant", self.place, "--user", self.place)
        (id,) = owner.ask("add", queue=self.place, jobs=['{"name": "after"}'])
        requests = {
            "add": {"jobs": ['{"name": "forged"}']},
            "work": {},
            "schedule": {"cron": "@yearly", "job": "forged", "options": {}},
            "clear": {},
            "state": {"job": id},
            "result": {"job": id, "timeout": 0},
        }
        for request, members in requests.items():
            with self.assertRaisesRegex(PlayerError, rf"{self.place} \w+.*\(not-allowed\)", msg=request):
                member.ask(request, queue=self.place, **members)
        self.assertEqual(owner.ask("counts", queue=self.place), [2, 0, 0, 0])
        owner.later("work", queue=self.place)
        self.assertEqual(owner.ask("result", queue=self.place, job=id, timeout=FORGOTTEN), "after")
        self.assertEqual((owner.begun, member.begun), (["before", "after"], []))

    def test_retries_and_schedules_work_beside_over_100000_delayed_jobs(self):
        self.assertEqual(self.one.ask("counts", queue=self.cluster.backlog()), [0, BACKLOG, 0, 0])
        (delayed,) = self.add({"name": "delayed"}, delay=1)
        (retried,) = self.add({"name": "retried", "fails": True}, attempts=2, backoff=[1])
        self.one.ask("schedule", queue=self.place, cron="@yearly", job='{"name": "report"}', options={})
        self.make_due()
        worker = self.work()
        self.wait_until(delayed, "done")
        self.assertEqual(self.wait_until(retried, "failed")[1], 2)
        self.wait(lambda: "report" in worker.begun)
        # The schedule's next run is delayed, too.
        self.wait(self.ticks)

    def test_a_job_keeps_its_id_through_retries(self):
        (id,) = self.add({"name": "bad", "fails": True}, attempts=1)
        worker = self.work()
        for runs in (1, 2):
            self.wait(lambda runs=runs: len(worker.failures) == runs)
            self.wait_until(id, "failed")
            self.assertEqual([failed for failed, *_ in self.one.ask("failed", queue=self.place)], [id])
            self.assertEqual(self.one.ask("retry", queue=self.place, job=id), id)
        self.wait(lambda: len(worker.failures) == 3)
        self.assertEqual(worker.log.read_text().count(f"job {id} of queue"), 3)

    def test_a_job_that_is_put_off_uses_no_attempt(self):
        (id,) = self.add({"name": "busy", "later": 1}, attempts=1)
        worker = self.work()
        self.wait(lambda: len(worker.begun) >= 3)
        self.assertEqual(worker.failures, [])
        self.assertIn(self.state(id)[0], ("delayed", "waiting", "running"))

    def test_jobs_can_be_cancelled_while_they_run_or_wait(self):
        running, waiting, following = self.add({"name": "long", "waits": 600}, {"name": "never"}, {"name": "next"}, attempts=3)
        worker = self.work()
        self.wait(lambda: worker.begun)
        self.assertEqual([self.one.ask("cancel", queue=self.place, job=id) for id in (waiting, running)], [True, True])
        self.assertIn("cancelled", self.wait_until(running, "failed")[3])
        self.wait_until(following, "done")
        self.assertEqual(worker.begun, ["long", "next"])
        self.assertFalse(self.one.ask("cancel", queue=self.place, job=following))

    def test_a_job_that_kills_its_worker_takes_no_neighbour_along(self):
        def work():
            worker = self.start()
            self.addCleanup(worker.kill)
            worker.later("work", queue=self.place, concurrency=4)
            return worker

        good = self.add(*({"name": f"{number}", "waits": 5} for number in range(3)), attempts=1)
        worker = work()
        self.wait(lambda: len(worker.begun) == 3)
        (bad,) = self.add({"name": "kills", "dies": True}, attempts=1)
        # Only its second death isolates it, and only the third uses its attempt.
        for _ in range(3):
            worker.process.wait(FORGOTTEN)
            worker = work()
        self.wait_until(bad, "failed")
        for id in good:
            self.wait_until(id, "done")

    def test_a_job_that_exits_runs_once(self):
        (id,) = self.add({"name": "exits", "exits": True}, attempts=1)
        workers = [self.work()]
        self.wait(lambda: workers[0].has_ended or self.state(id)[0] == "failed")
        # As a supervisor would. In Python, the first worker goes on.
        if workers[0].has_ended:
            workers.append(self.work())
        self.wait_until(id, "failed")
        self.assertEqual([name for worker in workers for name in worker.begun], ["exits"])

    def test_a_limiter_is_known_by_its_name(self):
        def permits(player, calls):
            return player.ask("permits", name=self.place, calls=calls, seconds=3600, tries=20)

        self.assertEqual(self.one.ask("permits", name=self.place, calls=10, seconds=3600, tries=3), 3)
        self.assertEqual([permits(self.other, 5), permits(self.one, 2), permits(self.other, 8)], [2, 0, 3])
        self.assertEqual(len([each for each in self.cluster.tuples("limits", 4) if each[:2] == ["limit", self.place]]), 1)
