import Foundation
import Testing

/// Which tests run.
public enum TestPlan {
    /// `script/test` sets STARLING_QUICK_TESTS, and then what is marked as thorough is left to `script/verify`.
    public static let isThorough = ProcessInfo.processInfo.environment["STARLING_QUICK_TESTS"] == nil
}

extension Trait where Self == ConditionTrait {
    /// The trait of a test that takes long, or examines more closely what a quicker one already shows.
    public static var thorough: Self { .enabled(if: TestPlan.isThorough, "script/verify runs this") }
}
