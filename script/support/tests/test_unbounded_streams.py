"""The lint against streams without a limit."""

import unittest

from unbounded_streams import problems


class UnboundedStreams(unittest.TestCase):
    def test_streams_without_a_limit_are_named(self):
        for text in (
            "AsyncStream<Post>.makeStream()\nAsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))",
            "let posts = AsyncStream<Post> { source in",
            "AsyncThrowingStream(bufferingPolicy: .unbounded) {",
        ):
            self.assertEqual([found.split(": ")[0] for found in problems("A.swift", text)], ["A.swift:1"])

    def test_limited_streams_and_declarations_pass(self):
        for text in (
            "AsyncStream.makeStream(\n    of: Int.self, bufferingPolicy: .bufferingOldest(9))",
            "func posts() -> AsyncStream<Post> {",
        ):
            self.assertEqual(list(problems("A.swift", text)), [])
