import asyncio
import contextlib
import functools
import multiprocessing
import os
import signal
import sys
import threading
import time
import unittest
from unittest import mock

from starling import StarlingError, functions, plain, terminate
from starling.portal import Portal
from starling.signal_pipe import signal_pipe
from starling.terminate import termination

from .memory import Memory, connect


class PlainWorkTests(unittest.TestCase):
    """Plain functions, in this thread and in others."""

    def setUp(self):
        self.memory = Memory()
        inner = connect(self.memory)
        self.enterContext(mock.patch.object(inner._sessions.heartbeat, "start"))
        self.client = plain.Client(Portal(), inner)
        self.addCleanup(self.client.close)
        self.client._portal.home().call_soon_threadsafe(lambda: setattr(self, "time", asyncio.create_task(self.memory.go_on())))
        self.queue = self.client.queue("q")

    def test_a_function_runs_in_the_thread_that_waits(self):
        self.queue.add_all(["a", "b"])
        threads = []

        def function(job):
            threads.append(threading.current_thread())
            return job

        self.assertEqual(self.queue.work(function, timeout=0), 2)
        self.assertEqual(set(threads), {threading.current_thread()})

    def test_several_jobs_at_once_have_a_thread_each(self):
        self.queue.add_all(["a", "b", "c"])
        barrier = threading.Barrier(3, timeout=30)
        self.assertEqual(self.queue.work(lambda job: (barrier.wait() and job) or job, timeout=0, concurrency=3), 3)

    def test_only_a_second_parameter_without_a_default_gets_the_job(self):
        id = self.queue.add("job")
        for function in (lambda job, width=5: str(width), str.upper, "{}!".format):
            with self.subTest(function):
                self.assertFalse(functions.wants_job(function))
        self.assertTrue(functions.wants_job(lambda what, job: what))

        def function(what, job):
            job.progress("half")
            return f"{job.id} {job.attempt} {job.is_lost} {self.queue.progress(id)}"

        self.queue.work(function, timeout=0)
        self.assertEqual(self.queue.result(id), f"{id} 1 False half")

    def test_a_signal_that_ends_the_program_returns_the_job_before_it_does(self):
        def exits_after_ctrl_c(_):
            try:
                signal.raise_signal(signal.SIGINT)
            except KeyboardInterrupt:
                sys.exit(1)

        self.addCleanup(signal.signal, signal.SIGINT, signal.signal(signal.SIGINT, signal.default_int_handler))
        self.addCleanup(signal.signal, signal.SIGUSR1, signal.signal(signal.SIGUSR1, lambda *_: sys.exit()))
        cases = [
            (KeyboardInterrupt, lambda _: signal.raise_signal(signal.SIGINT)),
            (SystemExit, lambda _: signal.raise_signal(signal.SIGUSR1)),
            (SystemExit, exits_after_ctrl_c),
        ]
        for error, function in cases:
            self.queue.add("job")
            with self.subTest(error), self.assertRaises(error):
                self.queue.work(function, timeout=0, attempts=5)
            self.assertEqual([self.memory.all(f"q {part}") for part in ("jobs", "running", "errors")], [[["job", "job"]], [], []])
            self.queue.work(lambda job: job, timeout=0)
        self.assertIs(signal.getsignal(signal.SIGINT), signal.default_int_handler)

    def test_after_a_signal_the_worker_takes_no_job_however_late_its_cancellation_comes(self):
        self.addCleanup(signal.signal, signal.SIGUSR1, signal.signal(signal.SIGUSR1, lambda *_: sys.exit()))
        self.queue.add("job")
        with mock.patch("starling.portal.Call.give_up"), self.assertRaises(SystemExit):
            self.queue.work(lambda _: signal.raise_signal(signal.SIGUSR1), timeout=0, attempts=5)
        self.assertEqual([self.memory.all(f"q {part}") for part in ("jobs", "running", "errors")], [[["job", "job"]], [], []])

    def test_a_function_that_would_end_the_program_fails_its_job(self):
        for error in (KeyboardInterrupt, SystemExit, GeneratorExit):
            id = self.queue.add("job")
            self.assertEqual(self.queue.work(mock.Mock(side_effect=error), timeout=0, attempts=1), 0)
            self.assertEqual(self.queue.state(id).status, "failed")
            self.assertIn(error.__name__, self.queue.state(id).error)

    def test_without_attempts_an_exit_ends_the_program_and_counts(self):
        id = self.queue.add("job")
        with self.assertRaises(SystemExit) as raised:
            self.queue.work(lambda _: sys.exit(3), timeout=0)
        self.assertEqual((raised.exception.code, self.queue.state(id).status, self.queue.state(id).attempts), (3, "waiting", 1))

    def test_the_end_of_one_thread_is_a_failure_of_its_job(self):
        self.queue.add_all(["exits", "good"])
        done = self.queue.work(lambda job: job if job == "good" else sys.exit(), timeout=0, attempts=1, concurrency=2)
        self.assertEqual((done, [each.job for each in self.queue.failed()]), (1, ["exits"]))

    def test_the_end_of_its_time_ends_a_function_that_waits(self):
        began = time.monotonic()
        self.queue.add("slow")
        self.assertEqual(self.queue.work(lambda _: time.sleep(30), timeout=0, attempts=1, limit=0.01), 0)
        self.queue.add("slow")
        # In another thread it comes when the function runs Python again.
        self.queue.work(lambda _: [time.sleep(0.01) for _ in range(3000)], timeout=0, attempts=1, limit=0.01, concurrency=2)
        self.assertLess(time.monotonic() - began, 10)
        self.assertEqual([each.job for each in self.queue.failed()], ["slow", "slow"])
        self.assertEqual(signal.getsignal(signal.SIGURG), signal.SIG_DFL)

    def test_a_function_that_catches_errors_cannot_catch_its_time_limit(self):
        self.enterContext(mock.patch.object(functions, "CLEANING", 0.2))
        released = threading.Event()
        self.addCleanup(released.set)

        def function(job, caught):
            while job == "slow" and not released.is_set():
                with contextlib.suppress(caught):
                    time.sleep(0.01)
            if caught is BaseException:
                released.set()

        for caught in (Exception, BaseException):
            self.queue.add("slow", limit=0.05, priority="high")
            quick = self.queue.add("quick")
            with self.subTest(caught), self.assertLogs("starling", "ERROR") as logs:
                self.queue.work(functools.partial(function, caught=caught), timeout=0, attempts=1)
                self.assertEqual(self.queue.state(quick).status, "done")
            self.assertEqual(any("goes on without it" in line for line in logs.output), caught is BaseException)

    def test_the_hook_for_failures_can_use_the_client(self):
        id, states = self.queue.add("job"), []
        self.queue.work(lambda _: str(1 / 0), timeout=0, attempts=1, on_failure=lambda failure: states.append(self.queue.state(failure.id)))
        self.assertEqual([(state.id, state.status) for state in states], [(id, "failed")])

    def forget_sigterm(self):
        termination.watcher.join()
        signal_pipe.forget()
        termination.forget()

    def test_another_thread_stops_it(self):
        threading.Timer(0.05, self.queue.stop).start()
        self.assertEqual(self.queue.work(lambda job: job), 0)

    def test_the_first_sigterm_stops_it_and_leaves_time_to_clean_up(self):
        self.queue.add_all(["a", "b"])

        def function(job):
            os.kill(os.getpid(), signal.SIGTERM)
            # A second SIGTERM would end the program.
            self.assertEqual(signal.getsignal(signal.SIGTERM), signal.SIG_DFL)
            return job

        self.addCleanup(self.forget_sigterm)
        with mock.patch.object(threading, "Timer") as timer:
            self.assertEqual(self.queue.work(function), 1)
        timer.assert_called_once_with(terminate.CLEANING, os.kill, (os.getpid(), signal.SIGTERM))
        with self.assertRaises(SystemExit):
            self.queue.work(function)
        self.assertEqual(self.memory.all("q jobs"), [["job", "b"]])

    def test_a_sigterm_that_does_not_wake_the_waiting_thread_stops_it(self):
        # The same happens if the signal arrives just before the main thread begins to wait.
        def send():
            time.sleep(0.2)
            signal.pthread_kill(threading.get_ident(), signal.SIGTERM)
            if not ended.wait(20):
                late.append(concurrency)
                self.queue.stop()

        late = []
        for concurrency in (1, 2):
            ended, sender = threading.Event(), threading.Thread(target=send)
            self.queue.add("job")
            with mock.patch.object(threading, "Timer"):
                self.queue.work(lambda _, sender=sender: sender.start(), concurrency=concurrency)
            ended.set()
            sender.join()
            self.forget_sigterm()
        self.assertEqual(late, [])

    def test_sigterm_ends_a_process_that_a_job_has_forked(self):
        def function(_):
            child = multiprocessing.get_context("fork").Process(target=time.sleep, args=[60])
            child.start()
            child.terminate()
            child.join()
            return str(child.exitcode)

        id = self.queue.add("job")
        self.queue.work(function, timeout=0)
        self.assertEqual((self.queue.result(id), termination.was_told), (str(-signal.SIGTERM), False))

    def test_a_programs_own_handler_of_sigterm_stays(self):
        handler = mock.Mock()
        signal.signal(signal.SIGTERM, handler)
        self.addCleanup(signal.signal, signal.SIGTERM, signal.SIG_DFL)
        self.queue.add("job")
        self.queue.work(lambda _: os.kill(os.getpid(), signal.SIGTERM) or "done", timeout=0)
        handler.assert_called_once()

    def test_jobs_can_be_taken_and_ended_by_hand(self):
        self.assertFalse(self.queue.take(0))
        ids = self.queue.add_all(["good", "bad"])
        self.assertTrue(self.queue.finish(self.queue.take(0), "done"))
        self.assertFalse(self.queue.fail(self.queue.take(0), "no", 1))
        self.assertEqual((self.queue.result(ids[0]), self.queue.failed()), ("done", [(ids[1], "bad", "no")]))
        with self.assertRaises(StarlingError):
            self.queue.ask("?", timeout=0.0)
