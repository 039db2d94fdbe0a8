"""The promises. Each test runs once for each library, all at the same time, while servers die."""

import json
import time
import uuid

from .player import PlayerError
from .promise import FORGOTTEN, Promise

JOBS = 20
# Longer than the time-out of the players' sessions, and than the lease of a lock.
LONG = 40
# Much less than the time for which the players try their servers.
AT_ONCE = 60


class Promises(Promise):
    """Each test runs once for each library."""

    def test_each_job_is_done_once_though_workers_and_servers_die(self):
        jobs, results = f"{self.place}-jobs", f"{self.place}-results"
        victim = self.start()
        for number in range(JOBS):
            self.one.ask("write", space=jobs, tuple=["job", number])
        self.assertEqual(victim.ask("begin", space=jobs, template=["job", None], timeout=FORGOTTEN)["tuple"], ["job", 0])
        victim.kill()

        def go_on(worker):
            return worker.later("begin", space=jobs, template=["job", None], timeout=FORGOTTEN)

        dying = self.cluster.each_dies()
        waiting = {worker: go_on(worker) for worker in (self.one, self.other)}
        done, count = 0, JOBS
        while done < count:
            if not dying.done():
                self.one.ask("write", space=jobs, tuple=["job", count])
                count += 1
            for worker, answer in waiting.items():
                if not answer.done():
                    continue
                self.assertIsNotNone(answer.result(), "a job is lost")
                number = answer.result()["tuple"][1]
                worker.ask("finish", job=answer.result()["job"], results=[[results, ["result", number]]])
                done += 1
                waiting[worker] = go_on(worker)
            time.sleep(0.1)
        dying.result()
        self.assertEqual(sorted(self.cluster.tuples(results, 2)), [["result", number] for number in range(count)])
        self.assertEqual(self.one.ask("count", space=jobs, template=["job", None]), 0)

    def test_a_job_that_is_abandoned_returns_to_its_place(self):
        one, other = self.one, self.other
        for number in range(2):
            one.ask("write", space=self.place, tuple=["job", number])
        held = one.ask("begin", space=self.place, template=["job", None], timeout=FORGOTTEN)
        self.assertEqual(other.ask("count", space=self.place, template=["job", None]), 1)
        one.ask("abandon", job=held["job"])
        again = other.ask("begin", space=self.place, template=["job", None], timeout=FORGOTTEN)
        self.assertEqual(again["tuple"], ["job", 0])
        other.ask("finish", job=again["job"])
        self.assertEqual(one.ask("take", space=self.place, template=["job", None], timeout=FORGOTTEN), ["job", 1])
        self.assertIsNone(one.ask("take", space=self.place, template=["job", None], timeout=0))

    def test_what_one_writes_another_reads(self):
        one, other = self.one, self.other
        waiting = other.later("read", space=self.place, template=["words", None, None, None], timeout=FORGOTTEN)
        words = ["words", 'é \u2028 "quoted" \\ \U0001f426', [1, -2.5, None, True], 9007199254740991]
        one.ask("write", space=self.place, tuple=words)
        self.assertEqual(waiting.result(FORGOTTEN), words)
        one.ask("write", space=self.place, tuple=["short"], lease=1)
        # Time stands still while there is no leader.
        deadline = time.monotonic() + FORGOTTEN
        while other.ask("read", space=self.place, template=["short"], timeout=0):
            self.assertLess(time.monotonic(), deadline, "a lease does not end")
            time.sleep(0.2)

    def test_a_lock_has_one_holder_and_the_next_one_a_higher_token(self):
        first, second, third = self.one, self.start(), self.other
        tokens = [int(first.ask("lock", name=self.place, timeout=FORGOTTEN))]
        self.assertIsNone(second.ask("lock", name=self.place, timeout=1))
        waiting = second.later("lock", name=self.place, timeout=FORGOTTEN)
        first.ask("unlock", name=self.place)
        tokens.append(int(waiting.result(FORGOTTEN)))
        waiting = third.later("lock", name=self.place, timeout=FORGOTTEN)
        time.sleep(1)
        self.assertFalse(waiting.done(), "two hold the lock")
        second.kill()
        tokens.append(int(waiting.result(FORGOTTEN)))
        self.assertEqual(tokens, sorted(set(tokens)))

    def test_what_is_held_for_longer_than_a_sessions_time_out_is_kept(self):
        holder, other = self.one, self.other
        holder.ask("write", space=self.place, tuple=["job", 1])
        job = holder.ask("begin", space=self.place, template=["job", None], timeout=FORGOTTEN)
        self.assertIsNotNone(holder.ask("lock", name=self.place, timeout=FORGOTTEN))
        # A waiting client keeps a session alive, too.
        waiting = [
            other.later("begin", space=self.place, template=["job", None], timeout=LONG),
            other.later("lock", name=self.place, timeout=LONG),
            holder.later("take", space=self.place, template=["late"], timeout=FORGOTTEN),
        ]
        self.assertIsNone(waiting[0].result(FORGOTTEN), "the job was given to another")
        self.assertIsNone(waiting[1].result(FORGOTTEN), "the lock was given to another")
        holder.ask("finish", job=job["job"], results=[[self.place, ["result", 1]]])
        self.assertEqual(self.cluster.tuples(self.place, 2), [["result", 1]])
        other.ask("write", space=self.place, tuple=["late"])
        self.assertEqual(waiting[2].result(FORGOTTEN), ["late"])

    def test_another_candidate_leads_after_the_leaders_death(self):
        leader, other = self.start(), self.other
        leader.ask("campaign", name=self.place, candidate="one")
        waiting = other.later("campaign", name=self.place, candidate="two")
        time.sleep(1)
        self.assertFalse(waiting.done(), "two lead")
        leader.kill()
        waiting.result(FORGOTTEN)
        third = self.one.later("campaign", name=self.place, candidate="three")
        other.ask("resign", name=self.place)
        third.result(FORGOTTEN)

    def test_a_subscription_misses_and_doubles_nothing_while_servers_die(self):
        reader, writer = self.one, self.other
        handle = reader.ask("subscribe", space=self.place, template=["news", None])["subscription"]
        dying, count = self.cluster.each_dies(), 0
        while not dying.done():
            writer.ask("write", space=self.place, tuple=["news", count])
            writer.ask("write", space=self.place, tuple=["others", count])
            count += 1
            time.sleep(0.05)
        dying.result()
        writer.ask("write", space=self.place, tuple=["news", "end"])
        deadline = time.monotonic() + FORGOTTEN
        while reader.events.get(handle, [None])[-1] != ["news", "end"] and time.monotonic() < deadline:
            time.sleep(0.05)
        self.assertEqual(reader.events.get(handle), [*(["news", number] for number in range(count)), ["news", "end"]])

    def test_a_missing_or_wrong_token_is_named_at_once(self):
        self.cluster.command("admin", "policy", "set", self.place, '{"write":"signed-in","read":"signed-in","take":"signed-in"}')
        token = self.cluster.command("admin", "token", "create", "--user", self.place)
        self.start(STARLING_TOKEN=token).ask("write", space=self.place, tuple=["known"])
        self.assert_named("token", {"STARLING_TOKEN": ""})
        self.assert_named("token", {"STARLING_TOKEN": "0" * 43})

    def test_a_missing_cluster_or_key_is_named_at_once(self):
        self.assert_named("client file", {"STARLING_CLIENT_FILE": ""})
        self.assert_named("nowhere.json", {"STARLING_CLIENT_FILE": "nowhere.json"})
        if self.library.kind.is_native:
            plan = json.loads(self.cluster.client_file.read_text())
            keys = [server.pop("publicKey") for server in plan["servers"]]
            self.assert_named("key", {"STARLING_CLIENT_FILE": self.client_file(plan)})
            for server, key in zip(plan["servers"], keys[1:] + keys[:1], strict=True):
                server["publicKey"] = key
            self.assert_named("key", {"STARLING_CLIENT_FILE": self.client_file(plan)})

    def client_file(self, plan):
        """A file of this content."""
        path = self.cluster.folder / f"{uuid.uuid4().hex}.json"
        path.write_text(json.dumps(plan))
        return str(path)

    def assert_named(self, word, environment):
        """A player says soon what is missing; it may also end with that."""
        player = self.start(**environment)
        with self.assertRaises(PlayerError) as raised:
            player.ask("write", space=self.place, tuple=["x"])
        self.assertIn(word, str(raised.exception).lower())
        # The first time it had to start, too, for which a busy machine needs long.
        with self.assertRaises(PlayerError):
            player.later("write", space=self.place, tuple=["x"]).result(AT_ONCE)
