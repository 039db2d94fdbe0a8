import unittest

import idle
from report import table

STATUS = "Name:\treplica\nvoluntary_ctxt_switches:\t{}\nnonvoluntary_ctxt_switches:\t7\n"


class IdleTest(unittest.TestCase):
    def test_reads_a_thread(self):
        self.assertEqual(idle.thread("replica\n", "5000000 12 3\n", STATUS.format(40)), ("replica", 5_000_000, 40))
        names = [idle.thread(name, "0 0 0", "")[0] for name in ("readers 1\n", "http-1\n", "ZMQbg/IO/0\n", "12\n")]
        self.assertEqual(names, ["readers", "http", "ZMQbg/IO", "12"])

    def test_adds_up_the_threads_of_all_servers(self):
        before = [{1: ("replica", 1_000_000, 10)}, {7: ("replica", 0, 0)}]
        after = [{1: ("replica", 11_000_000, 30), 2: ("new", 5_000_000, 1)}, {7: ("replica", 10_000_000, 20)}]
        self.assertEqual(idle.use(before, after, 2), {idle.ALL: (1.25, 20.5), "replica": (1.0, 20.0), "new": (0.25, 0.5)})

    def test_compares_two_programs(self):
        uses = {
            "etcd": [{idle.ALL: (1.9, 1100.0)}],
            "before": [{idle.ALL: (9.0, 900.0), "replica": (8.0, 700.0)}],
            "after": [{idle.ALL: (share, 300.0), "replica": (1.0, 200.0), "idle": (0.0, 0.0)} for share in (1.5, 1.9, 7.0)],
        }
        page = {"uses": uses}
        self.assertEqual(idle.missed(page), [])
        text = "\n".join(table(idle.HEAD, idle.rows(page)))
        self.assertIn("| all threads | 9.00 | 900.0 | 1.90 | 300.0 |", text)
        self.assertIn("| replica | 8.00 | 700.0 | 1.00 | 200.0 |", text)
        self.assertNotIn("| idle |", text)

    def test_tells_what_is_missed(self):
        page = {"uses": {"after": [{idle.ALL: (2.4, 300.0)}], "etcd": [{idle.ALL: (2.3, 1100.0)}]}}
        self.assertEqual(idle.missed(page), ["the servers use 2.40 % of a core, and those of etcd only 2.30 %"])
        self.assertIn("| all threads |  |  | 2.40 | 300.0 |", "\n".join(table(idle.HEAD, idle.rows(page))))


if __name__ == "__main__":
    unittest.main()
