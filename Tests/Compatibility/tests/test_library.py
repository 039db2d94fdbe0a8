import unittest

from compatibility.library import compare, has_more_defaults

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

    def test_sendable_counts_only_if_both_compilers_print_it(self):
        marked = ["Held.release  var release: @Sendable () -> Void", "Plan.tuple  var tuple: @Sendable (Int) -> Tuple"]
        plain = [line.replace("@Sendable ", "") for line in marked]
        self.assertEqual([*compare(marked, plain), *compare(plain, marked)], [])
        self.assertEqual([each.where for each in compare(marked, [marked[0], plain[1]])], marked[1:])
        self.assertEqual([each.where for each in compare(plain, marked[:1])], plain[1:])
