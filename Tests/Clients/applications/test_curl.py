"""Queues without a library. One test waits for a session to expire, so this file has its own cluster."""

import os
import signal
import uuid

from servers import Process, wait_until

from .application import ROOT, SOON, Application

WORKER = ROOT / "Examples/curl/worker.sh"
# Notes each run, and holds the job until the test creates the file that it names.
GATED = 'gate=$(cat); echo "$JOB_ID" >>"$gate.runs"; until [ -e "$gate" ]; do sleep 0.2; done; printf passed'


class CurlTests(Application):
    def setUp(self):
        self.queue = uuid.uuid4().hex
        self.server = self.cluster.servers["a"]

    def worker(self, *command):
        arguments = [WORKER, f"{self.server.host}:{self.server.web_port}", self.queue, *command]
        environment = self.environment | {"TMPDIR": str(self.folder)}
        process = Process(arguments, self.folder / f"{uuid.uuid4()}.log", cwd=self.folder, env=environment, start_new_session=True)
        self.addCleanup(process.stop_group, 1)
        return process

    def add(self, job, **options):
        return self.cluster.ask_any(f"/v1/queues/{self.queue}/add", {"job": job, **options}, key=uuid.uuid4().hex)["id"]

    def state(self, id):
        return self.cluster.ask_any(f"/v1/queues/{self.queue}/state", {"id": id})

    def assert_ends(self, id, worker, **expected):
        worker.wait_until(lambda: self.state(id)["status"] in ("done", "failed"), "the job has ended")
        state = self.state(id)
        self.assertEqual({name: state.get(name) for name in expected}, expected)

    def begin(self, gate):
        id, worker = self.add(gate), self.worker("sh", "-c", GATED)
        worker.wait_until((self.folder / f"{gate}.runs").read_text, "the job has begun")
        return id, worker

    def test_the_manual_shows_this_worker(self):
        self.assertIn(WORKER.read_text("utf-8"), (ROOT / "docs/programming/queue-verbs.md").read_text("utf-8"))

    def test_openapi_names_the_arguments_that_each_verb_takes(self):
        document = self.cluster.ask_any("/openapi.json")
        session = self.cluster.ask_any("/v1/sessions", {})["session"]
        paths = [path for path in document["paths"] if path.startswith("/v1/queues/")]
        self.assertTrue(paths)
        for number, path in enumerate(paths, 1):
            body = document["paths"][path]["post"]["requestBody"]["content"]["application/json"]
            schema = document["components"]["schemas"].get(body["schema"].get("$ref", "").rpartition("/")[2], body["schema"])
            headers = {"Starling-Session": session, "Starling-Sequence": str(number)}
            refusal = self.server.request("POST", path.format(queue=self.queue), body.get("example", {}) | {"nonsense": 1}, headers).json()
            # The steps travel beside the arguments, so the refusal does not list them.
            described = schema["properties"].keys() - {"steps"} or {"no arguments"}
            self.assertEqual(set(refusal["error"].partition("this verb takes ")[2].split(", ")), described, (path, refusal))

    def test_any_text_arrives_unchanged(self):
        worker = self.worker("cat")
        for text in ("", '"a" \\ $HOME * \n\n', "grüße 🐦" * 20_000):
            self.assert_ends(self.add(text), worker, status="done", result=text, attempts=1)

    def test_a_failing_command_uses_the_attempts_of_the_job_or_the_worker(self):
        worker = self.worker("sh", "-c", "exit 7")
        self.assert_ends(self.add("x", backoff=[0]), worker, status="failed", error="exit status 7", attempts=3)
        self.assert_ends(self.add("x", attempts=1), worker, status="failed", attempts=1)

    def test_a_refusal_ends_the_worker_with_its_reason(self):
        self.add("x")
        worker = self.worker("printf", f"%{2**20 - 511}s")
        self.assertNotEqual(worker.wait(SOON), 0)
        self.assertIn("a result has at most", worker.output())

    def test_a_result_outlasts_an_outage(self):
        id, worker = self.begin("outage")
        self.cluster.kill()
        try:
            (self.folder / "outage").touch()
            worker.wait_until(lambda: "curl: (7)" in worker.output(), "the worker finds no server")
        finally:
            self.cluster.revive()
        self.assert_ends(id, worker, result="passed", attempts=1)
        self.assertEqual((self.folder / "outage.runs").read_text().split(), [id])

    def test_a_killed_worker_loses_its_job_and_a_slow_one_does_not(self):
        (slow, survivor), (orphan, victim) = self.begin("slow"), self.begin("orphan")
        os.killpg(victim.pid, signal.SIGKILL)
        wait_until(lambda: self.state(orphan)["status"] == "waiting", "the killed worker's job has returned")
        # The slow job began first, so only its heartbeats have kept it.
        self.assertEqual(self.state(slow)["status"], "running")
        for gate in ("slow", "orphan"):
            (self.folder / gate).touch()
        self.assert_ends(slow, survivor, result="passed", attempts=1)
        self.assert_ends(orphan, survivor, result="passed", attempts=2, error="its worker died")
