/// The error of a condition that never came true.
public struct NeverCameTrue: Error, CustomStringConvertible {
    let condition: String

    public var description: String { "never came true: \(condition)" }
}

public enum Waiting {
    /// The errors after which `eventually` asks again. Each such wait is reported through `Retries`.
    @TaskLocal public static var isPassing: @Sendable (any Error) -> Bool = { _ in false }
}

/// Polls until something that happens in another task or process has a result.
@discardableResult
public func eventually<Value>(
    _ what: String, within limit: Duration = .seconds(60), file: String = #fileID, line: Int = #line,
    _ result: () async throws -> Value?
) async throws -> Value {
    let deadline = ContinuousClock.now + limit
    var pause = Duration.milliseconds(2)
    var errors: [any Error] = []
    defer {
        if let first = errors.first {
            Retries.note("\(errors.count) errors, such as: \(first)", file: file, line: line)
        }
    }
    while ContinuousClock.now < deadline {
        do {
            if let value = try await result() { return value }
        } catch let error where Waiting.isPassing(error) {
            errors.append(error)
        }
        try await Task.sleep(for: pause)
        // Some conditions start a process, so long waits poll less often.
        pause = min(pause * 1.05, .milliseconds(100))
    }
    throw NeverCameTrue(condition: what)
}

/// Polls until something that happens in another task or process holds.
public func eventually(
    _ what: String, within limit: Duration = .seconds(60), file: String = #fileID, line: Int = #line,
    _ holds: () async throws -> Bool
) async throws {
    _ = try await eventually(what, within: limit, file: file, line: line) { try await holds() ? true : nil }
}
