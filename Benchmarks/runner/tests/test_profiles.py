import unittest

import profiles

REPORT = """# Samples: 200 of event 'cpu-clock'
#
     100;oot.default-qos;starling
      50;ZMQbg/IO/0     ;[kernel.kallsyms]
      30;http-1         ;libswiftCore.so

      20;blobs          ;libsqlite3.so.0.8.6
"""


class ProfilesTest(unittest.TestCase):
    def test_divides_the_samples_by_thread_and_by_code(self):
        lines = profiles.markdown({"post": profiles.shares(REPORT, "starling")})
        for row in ("threads: handlers | 50", "threads: ZeroMQ | 25", "threads: log | 0", "threads: other | 10"):
            self.assertIn(f"| {row} |", lines)
        self.assertIn("| threads: HTTP | 15 |", lines)
        for row in ("code: Starling | 50", "code: kernel | 25", "code: Swift's runtime | 15", "code: other | 10"):
            self.assertIn(f"| {row} |", lines)


if __name__ == "__main__":
    unittest.main()
