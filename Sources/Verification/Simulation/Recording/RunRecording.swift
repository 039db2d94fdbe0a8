/// A run as a list of steps, each with the state of the whole cluster after it.
package struct RunRecording: Sendable {
    package struct Entry: Hashable, Sendable {
        package var index: UInt64
        package var term: UInt64
        package var words: String
    }

    package struct Server: Hashable, Sendable {
        package var name: String
        /// A role of Raft, or "down", "paused" or "unused".
        package var role: String
        package var term: UInt64 = 0
        /// The server for which it has voted in this term.
        package var vote: String?
        package var commit: UInt64 = 0
        /// The last index that its snapshot contains.
        package var snapshot: UInt64 = 0
        /// The end of its log.
        package var log: [Entry] = []
    }

    /// A message on its way. Servers are numbers.
    package struct Message: Hashable, Sendable {
        package var from: Int
        package var to: Int
        package var words: String
    }

    package struct State: Hashable, Sendable {
        package var servers: [Server] = []
        package var messages: [Message] = []
        /// The pairs of servers between which nothing passes.
        package var cuts: [[Int]] = []
        /// The tuples and waiting takes after the last committed entry.
        package var tuples: [String] = []
        package var takes: [String] = []
    }

    package struct Step: Sendable {
        package enum Kind: String, Sendable {
            /// A lesson's own words.
            case story
            case fault, role, log, message, client, violation
        }

        package var kind: Kind
        package var microseconds: UInt64
        package var sentence: String
        package var state: State
    }

    /// The number of steps that are kept: the last ones.
    package static let maximumSteps = 3_000

    package internal(set) var steps: [Step] = []
    /// The number of earlier steps that were not kept.
    package internal(set) var omitted = 0
    /// The invariant that the last step violates, with details.
    package internal(set) var violation: String?
}
