import contextlib
import json
import os
import time
import urllib.parse
import urllib.request

from servers import free_ports

from .application import ROOT, SOON, Application

# Debian 12's Python is too old for Django 6. STARLING_DJANGO_PYTHON names another one that has it.
PYTHON = os.environ.get("STARLING_DJANGO_PYTHON", ROOT / ".build/python/applications/bin/python")
MANAGE = ROOT / "Examples/django-shop/manage.py"


class ApplicationTests(Application):
    def shop(self, port, worker, done, failed):
        """Places two orders, and follows their receipts."""

        def ask(path, is_wanted=bool, **form):
            deadline, body = time.monotonic() + SOON, urllib.parse.urlencode(form).encode() or None
            while time.monotonic() < deadline:
                with contextlib.suppress(urllib.error.URLError), urllib.request.urlopen(f"http://127.0.0.1:{port}/{path}", body) as reply:
                    if is_wanted(answer := json.load(reply)):
                        return answer
                time.sleep(0.1)
            return self.fail(f"no such answer to {path}")

        for address, status in (("ann@example.com", done), ("nobody", failed)):
            id = ask("orders", address=address, item="a kite")["id"]
            self.assertEqual(ask(f"orders/{id}", lambda order, status=status: order["status"] == status)["attempts"], 1)
        worker.terminate()
        output = self.output(worker)
        self.assertEqual(output.count("Thank you for buying a kite."), 1, output)
        self.assertRegex(output, "failed in attempt 1, and is not retried: PermanentError: .nobody. is not an address")

    def test_the_django_shop(self):
        port = free_ports()
        self.start(PYTHON, MANAGE, "runserver", "--noreload", f"127.0.0.1:{port}")
        self.shop(port, self.start(PYTHON, MANAGE, "starling_worker"), "SUCCESSFUL", "FAILED")

    def test_the_node_shop(self):
        port = free_ports()
        self.start("node", "server.js", PORT=str(port))
        self.shop(port, self.start("node", "worker.js"), "done", "failed")
        self.assertRegex(self.output(self.start("node", "--test", "receipts.test.js")), "pass 1")

    def test_tasks_have_options_schedules_and_queues_of_their_own(self):
        self.output(self.start(PYTHON, MANAGE, "shell", "-c", "import django_checks; django_checks.check_options()"))

    def test_an_old_worker_that_restarts_leaves_the_new_schedules(self):
        self.output(self.start(PYTHON, MANAGE, "shell", "-c", "import django_checks; django_checks.check_deployment()"))

    def test_tasks_run_in_processes(self):
        self.output(self.start(PYTHON, MANAGE, "shell", "-c", "import django_checks; django_checks.check_processes()"))

    def test_after_two_deaths_a_task_holds_up_no_other_queue(self):
        self.output(self.start(PYTHON, MANAGE, "shell", "-c", "import django_checks; django_checks.check_deaths()"))

    def test_the_backend_has_all_of_djangos_interface(self):
        self.output(self.start(PYTHON, MANAGE, "shell", "-c", "import django_checks; django_checks.check()"))

    def test_tasks_that_exit_hang_or_are_large_end_once(self):
        self.output(self.start(PYTHON, MANAGE, "shell", "-c", "import django_checks; django_checks.check_extremes()"))

    def test_gevent_may_patch_after_the_import(self):
        code = "import starling; from gevent import monkey; monkey.patch_all(); print(starling.connect().counter('gevent').add())"
        self.assertEqual(self.output(self.start(PYTHON, "-W", "ignore", "-c", code)), "1\n")

    def test_time_limits_work_under_gevent(self):
        self.output(self.start(PYTHON, "-m", "gevent_checks"))

    def test_a_bundled_worker_keeps_a_job_that_computes(self):
        (self.folder / "computing.js").write_text("""import { connect } from "starling";
            (async () => {
                const client = await connect({ sessionTimeout: 6 });
                const id = await client.queue("bundled").add("a", { attempts: 1 });
                await client.queue("bundled").work(() => {
                    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 9000);
                    return "done";
                }, { timeout: 0 });
                console.log(await client.queue("bundled").result(id));
                await client.close();
            })();""")
        options = ["--bundle", "--platform=node", "--keep-names", "--minify", "--log-level=error", "--outfile=bundle.cjs"]
        self.output(self.start("esbuild", "computing.js", *options))
        self.assertEqual(self.output(self.start("node", "bundle.cjs")), "done\n")
