"""This test waits through two long outages. It has its own file and cluster, so that it can run beside the others."""

import sys

from promises.outage import Outage

from .application import ROOT, Application


class InvoiceTests(Application):
    def test_each_invoice_is_written_once_through_outages_and_killed_workers(self):
        def run(name, *arguments):
            return self.start(sys.executable, ROOT / "Examples/invoices" / name, *arguments)

        workers, orders, lines = [run("worker.py") for _ in range(2)], run("orders.py", "1000"), []
        for count in (100, 300):
            while len(lines) < count:
                lines.append(orders.stdout.readline())
            workers.pop(0).kill()
            Outage(self.cluster, 1).last(60, meanwhile=lambda: workers.append(run("worker.py")))
        lines += orders.stdout.readlines()
        self.assertEqual(lines, [f"invoice {number}: {number + 250} cents\n" for number in range(1000)])
        self.assertEqual(len(self.cluster.tuples("invoices%20results", 2)), 1000)
        self.assertEqual([worker.poll() for worker in workers], [None, None])
