/// The result of one seed.
package struct RunResult: Sendable {
    package var seed: UInt64
    /// The number of inputs to servers and clients.
    package var events: UInt64
    /// The duration in virtual time.
    package var virtualMilliseconds: UInt64
    /// The duration in real time.
    package var seconds: Double
    /// A fingerprint of the run. It is the same for the same seed, options and program, in every process.
    package var traceHash: UInt64
    package var statistics: RunStatistics
    /// The number of drawn faults, including those that were not allowed to happen.
    package var faultCount: Int
    /// The number of servers at the beginning.
    package var servers: Int
    package var clients: Int
    /// The last steps in words, if the run kept a trace.
    package var trace: [String]
    /// Nil if no invariant was violated.
    package var failure: SimulationFailure?
    package var recording: RunRecording?

    package var eventsPerSecond: Double { seconds > 0 ? Double(events) / seconds : 0 }
}

/// Counts what has happened, which shows whether a run was useful.
package struct RunStatistics: Sendable, Equatable {
    package var committedEntries: UInt64 = 0
    package var commandsAnswered: UInt64 = 0
    package var readsAnswered: UInt64 = 0
    /// Completed transactions.
    package var transactionsDone: UInt64 = 0
    package var leasesEnded: UInt64 = 0
    /// Takes that have reserved a tuple.
    package var reserved: UInt64 = 0
    /// Failure tuples of dead clients.
    package var failureTuples: UInt64 = 0
    /// Commands that a policy forbade.
    package var refusedByPolicy: UInt64 = 0
    package var retries: UInt64 = 0
    package var elections: UInt64 = 0
    package var crashes: UInt64 = 0
    package var snapshotsTaken: UInt64 = 0
    package var snapshotsInstalled: UInt64 = 0
    /// Moves of tuples to a tuple file, and entries that were applied on another thread.
    package var moves: UInt64 = 0
    package var longEntries: UInt64 = 0
    /// Events sent to subscribers.
    package var eventsTold: UInt64 = 0
    /// Committed configurations.
    package var configurations: UInt64 = 0
    package var transfers: UInt64 = 0
    /// Damaged servers that were repaired, and vote again.
    package var repairs: UInt64 = 0
    package var messages: UInt64 = 0
    package var messagesLost: UInt64 = 0

    package init() {}

    package static func + (a: RunStatistics, b: RunStatistics) -> RunStatistics {
        var sum = a
        sum.committedEntries += b.committedEntries
        sum.commandsAnswered += b.commandsAnswered
        sum.readsAnswered += b.readsAnswered
        sum.transactionsDone += b.transactionsDone
        sum.leasesEnded += b.leasesEnded
        sum.reserved += b.reserved
        sum.failureTuples += b.failureTuples
        sum.refusedByPolicy += b.refusedByPolicy
        sum.retries += b.retries
        sum.elections += b.elections
        sum.crashes += b.crashes
        sum.snapshotsTaken += b.snapshotsTaken
        sum.snapshotsInstalled += b.snapshotsInstalled
        sum.moves += b.moves
        sum.longEntries += b.longEntries
        sum.eventsTold += b.eventsTold
        sum.configurations += b.configurations
        sum.transfers += b.transfers
        sum.repairs += b.repairs
        sum.messages += b.messages
        sum.messagesLost += b.messagesLost
        return sum
    }
}

/// A violation of an invariant.
package struct SimulationFailure: Error, Sendable, CustomStringConvertible {
    package var seed: UInt64
    /// The number of the event after which it was noticed.
    package var step: UInt64
    package var virtualMilliseconds: UInt64
    /// The violated invariant, in a few words.
    package var invariant: String
    static let unrecovered = "the cluster recovers"
    /// A description of the violation.
    package var details: String
    /// The faults of the run, with their times.
    package var schedule: [String]
    /// The last steps before the failure, if the run kept a trace.
    package var trace: [String]
    /// The options that replay the failure. After shrinking, they contain only the necessary faults and duration.
    package var options: SimulationOptions

    package var description: String {
        var lines = [
            "seed \(seed), step \(step), \(virtualMilliseconds) ms: \(invariant)",
            "  \(details)",
            "  faults allowed: \(options.allowedFaults.description); fault phase of \(options.faultMilliseconds) ms",
            "  replay: starling simulate --seed \(seed)\(options.arguments) --trace 200",
            "  watch: starling simulate --seed \(seed)\(options.arguments) --html run.html",
        ]
        if !schedule.isEmpty { lines.append("  fault schedule:") }
        lines += schedule.map { "    " + $0 }
        if !trace.isEmpty { lines.append("  last steps:") }
        lines += trace.map { "    " + $0 }
        return lines.joined(separator: "\n")
    }
}

/// The result of many seeds.
package struct ManyRunsResult: Sendable {
    package var seeds: Int
    package var events: UInt64
    /// The real time for all seeds together.
    package var seconds: Double
    package var statistics: RunStatistics
    /// In ascending order of their seeds.
    package var failures: [SimulationFailure]

    package var eventsPerSecond: Double { seconds > 0 ? Double(events) / seconds : 0 }
}
