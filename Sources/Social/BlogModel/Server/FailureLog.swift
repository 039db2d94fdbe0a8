import BlogText
import Foundation
import Localization
import Synchronization
import TupleSpace

/// Logs the errors that no caller learns of, such as those of background work. Each task logs each kind of error at most
/// once in ten minutes, so a failure that repeats does not flood the log.
@usableFromInline package final class FailureLog: Sendable {
    private struct Entry {
        var logged: ContinuousClock.Instant
        var suppressed = 0
    }

    static let interval = Duration.seconds(600)

    private let write: @Sendable (String) -> Void
    /// By task and kind of error. Both are fixed in the program, so the table stays small.
    private let entries = Mutex<[String: Entry]>([:])
    private let isLeaderAwaited = Atomic(false)
    package let leftOut: LeftOutRecords

    package init(_ write: @escaping @Sendable (String) -> Void = { _ in }) {
        self.write = write
        leftOut = LeftOutRecords(write)
    }

    /// Until a new or restarted server has reached a leader, all its tasks fail for that reason. The index reports this once for all of them.
    package func setAwaitsLeader(_ awaits: Bool) { isLeaderAwaited.store(awaits, ordering: .relaxed) }

    /// Runs the body, and logs its error instead of throwing it.
    /// - Parameter task: completes "could not …".
    /// - Returns: nil if the body failed.
    @discardableResult
    package func attempt<Result>(to task: StaticString, _ body: () async throws -> Result) async -> Result? {
        do {
            return try await body()
        } catch {
            record(error, failingTo: task)
            return nil
        }
    }

    /// Logs an error, unless it only means that the work was cancelled, or began too early.
    /// - Parameter task: completes "could not …".
    package func record(_ error: any Error, failingTo task: StaticString, at now: ContinuousClock.Instant = .now) {
        if error is CancellationError || Task.isCancelled && error is Failure { return }
        if (error as? Failure)?.code == .noLeader, isLeaderAwaited.load(ordering: .relaxed) { return }
        let (kind, cause) = Self.describe(error)
        let key = "\(task): \(kind)"
        let suppressed = entries.withLock { entries -> Int? in
            let last = entries[key]
            if let last, now - last.logged < Self.interval {
                entries[key]?.suppressed += 1
                return nil
            }
            entries[key] = Entry(logged: now)
            return last?.suppressed ?? 0
        }
        guard let suppressed else { return }
        write("could not \(task): \(cause)" + (suppressed > 0 ? " (and \(suppressed) more since the last report)" : ""))
    }

    /// The messages of these failures describe the cluster. Others may quote names, topics or tuples.
    private static let quotableCodes: Set<Failure.Code> = [
        .busy, .noLeader, .diskFull, .outcomeUnknown, .positionGone, .unsupported, .statementFailed, .tupleTooLarge,
        .limitReached,
    ]

    /// Describes an error without secrets and without users' text.
    private static func describe(_ error: any Error) -> (kind: String, cause: String) {
        let name = "\(type(of: error))"
        switch error {
        case let failure as Failure:
            let code = failure.code.rawValue
            return (code, quotableCodes.contains(failure.code) ? failure.description : code)
        // The key of a phrase has placeholders instead of the arguments.
        case let problem as BlogError: return ("\(problem.kind)", "\(problem.phrase.key) (\(problem.kind))")
        case let problem as PostError: return (name, problem.phrase.key)
        case let problem as CocoaError: return (name, problem.localizedDescription)
        // An error without a description of its own would print all its fields.
        default: return (name, type(of: error) is any CustomStringConvertible.Type ? "\(error)" : name)
        }
    }
}
