/// A run as a list of steps, each with the state of the whole cluster after it.
package struct RunRecording: Sendable {
    package struct Entry: Hashable, Sendable {
        package var index: UInt64
        package var term: UInt64
        package var words: String
        /// One short word, or none.
        package var label: String
    }

    /// A configuration, by the servers' names.
    package struct Members: Hashable, Sendable {
        package var voters: [String] = []
        /// Empty unless the configuration is joint.
        package var oldVoters: [String] = []
        package var learners: [String] = []
    }

    /// A leader's nextIndex and matchIndex for another member.
    package struct Follower: Hashable, Sendable {
        package var name: String
        package var next: UInt64
        package var match: UInt64
    }

    /// An election timer, in milliseconds of its server's clock.
    package struct Timer: Hashable, Sendable {
        package var left: UInt64
        package var longest: UInt64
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
        /// The index up to which its log is synced.
        package var synced: UInt64 = 0
        /// The latest configuration in its log.
        package var members = Members()
        /// The servers whose votes it has counted, or their pre-votes if it is a pre-candidate.
        package var votes: [String] = []
        /// Empty unless it leads.
        package var followers: [Follower] = []
        /// The tuples of its own state machine. Nil while it is down, and in runs from a seed.
        package var tuples: [String]?
        /// Whether no majority has responded to this leader for half an election timeout.
        var missesMajority = false
    }

    /// A message on its way. Servers are numbers.
    package struct Message: Hashable, Sendable {
        package enum Kind: String, Sendable { case vote, append, heartbeat, read, consent, refusal, other }

        package var from: Int
        package var to: Int
        package var kind: Kind
        package var words: String
        /// From its departure to its arrival.
        package var microseconds: ClosedRange<UInt64>
    }

    package struct State: Hashable, Sendable {
        package var servers: [Server] = []
        package var messages: [Message] = []
        /// The pairs of servers between which nothing passes.
        package var cuts: [[Int]] = []
        /// The pairs in which only the messages from the first to the second are lost.
        package var oneWayCuts: [[Int]] = []
        /// The timer of each server. Nil if it leads, is down, or may not stand for election.
        package var timers: [Timer?] = []
        /// The tuples and waiting takes after the last committed entry.
        package var tuples: [String] = []
        package var takes: [String] = []
    }

    package struct Step: Sendable {
        package enum Kind: String, Sendable {
            /// A lesson's own words.
            case story
            /// What has become of a script's line.
            case result
            case fault, role, log, message, client, violation
            /// A promise to a client is broken.
            case harm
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
    /// The index of the step at which the story begins. Earlier steps only prepare it.
    package internal(set) var opening = 0
    /// The invariant that was violated first, with details.
    package internal(set) var violation: String?
    /// How a client was harmed. The run ends there.
    package var harm: String? { steps.last { $0.kind == .harm }?.sentence }
}
