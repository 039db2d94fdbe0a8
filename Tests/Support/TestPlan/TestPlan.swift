import Foundation
import Testing

/// These traits decide in which job a test runs. `script/checks/swift_tests.py` looks for them in `@Test` attributes, and not in suites.
extension Trait where Self == ConditionTrait {
    /// The test takes long, or examines more closely what a quicker one already shows. `script/verify` runs it instead of `script/test`.
    public static var thorough: Self {
        .enabled(if: ProcessInfo.processInfo.environment["STARLING_QUICK_TESTS"] == nil, "script/verify runs this")
    }

    /// The test asserts a duration that a busy machine could exceed. It runs with no compiler beside it, and with priority over other jobs.
    public static var timed: Self { .enabled(if: true) }
}
