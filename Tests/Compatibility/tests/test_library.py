import unittest

from compatibility.library import has_more_defaults

OLD = "Queue.add(_:then:)  func add(_ job: String, then: [String] = []) async throws(Failure) -> TupleID"


class LibraryTests(unittest.TestCase):
    def test_only_new_parameters_with_defaults_keep_all_calls_working(self):
        def new(parameters, result="TupleID"):
            return f"Queue.add(_:more:)  func add({parameters}) async throws(Failure) -> {result}"

        more = '_ job: String, headers: [String : String] = [:], then: [String] = [], log: Logger = Logger(label: "a", b: 1)'
        self.assertTrue(has_more_defaults(new(more), OLD))
        self.assertFalse(has_more_defaults(new(more, "Int"), OLD))
        for parameters in ("_ job: String", "_ job: String, then: [String] = [], at: Date", "then: [String] = [], _ job: String"):
            self.assertFalse(has_more_defaults(new(parameters), OLD), parameters)
