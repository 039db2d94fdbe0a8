import Federation
import Microblog

/// Applies each activity once, even if many copies of it arrive at the same moment. Without this, each copy would cost a transaction.
actor ReceivedActivities {
    private static let limit = 1_000

    private let inbox: InboxService
    /// The activities that are being applied, or were applied a short time ago, by their digests.
    private var tasks: [[UInt8]: Task<InboxService.Outcome, Never>] = [:]
    private var order: [[UInt8]] = []

    init(_ inbox: InboxService) { self.inbox = inbox }

    /// Goes on to the end, even if the other instance hangs up.
    func apply(_ activity: VerifiedActivity) async -> InboxService.Outcome {
        if let known = tasks[activity.digest] { return await known.value }
        let task = Task { [inbox] in await inbox.apply(activity) }
        tasks[activity.digest] = task
        order.append(activity.digest)
        if order.count > Self.limit { tasks[order.removeFirst()] = nil }
        let outcome = await task.value
        switch (outcome, activity.kind) {
        // Apply it when it comes again. Some instances send the very same activity when somebody follows again.
        case (.later, _), (_, .follow): forget(activity.digest)
        default: break
        }
        return outcome
    }

    private func forget(_ digest: [UInt8]) {
        tasks[digest] = nil
        order.removeAll { $0 == digest }
    }
}
