import Simulation

/// A run that a student or a lesson has written as text. docs/lab-scripts.md describes the language.
package struct RunScript: Sendable {
    package static let maximumLines = 200
    package static let maximumSeconds = 60
    static let maximumEvents: UInt64 = 50_000
    static let maximumServers = 7
    static let maximumClients = 3
    static let maximumWordBytes = 40

    /// Servers and clients are numbers from 0, and times are milliseconds.
    enum Action: Sendable {
        case say(String)
        case wait(UInt64)
        case request(Request, client: Int, server: Int?, waits: Bool)
        case retry(server: Int?)
        case crash([Int])
        case start([Int])
        case pause([Int], UInt64)
        case disk([Int], UInt64)
        case clock([Int], percent: UInt64)
        case cut([Int], from: [Int])
        case drop(Loss)
        case delay(Links, UInt64)
        case heal
        case stand([Int])
        case elect(Int)
        case add([Int])
        case promote([Int])
        case remove([Int])
    }

    /// Each tuple is one word. A take without a word takes the oldest tuple.
    enum Request: Sendable {
        case write(String, lease: UInt64?)
        case take(String?, blocks: Bool)
        case read
    }

    struct Links: Sendable {
        var from: [Int]
        var to: [Int]
    }

    struct Loss: Sendable {
        enum Kind: String, CaseIterable, Sendable {
            case all, votes, appends
            /// Appends with an entry of the leader's own term.
            case new
        }

        var kind: Kind
        var links: Links
    }

    struct Line: Sendable {
        var number: Int
        var text: String
        var action: Action
    }

    var servers = 3
    /// The number of servers that `add` starts later.
    var spares = 0
    var clients = 1
    var snapshotEntries: Int?
    /// The rules that are switched off.
    package internal(set) var mutations: [KnownMutation] = []
    var lines: [Line] = []

    static func name(_ server: Int) -> String { String(UnicodeScalar(UInt8(ascii: "a") + UInt8(server))) }

    /// The result is always the same.
    /// - Parameters:
    ///   - keepsRules: whether to ignore `without`.
    ///   - quotesLines: whether each line of the script becomes a step.
    package func play(keepsRules: Bool, quotesLines: Bool = false) -> RunRecording {
        Classroom(self, without: keepsRules ? [] : mutations).play(quotesLines: quotesLines)
    }
}
