/// The visible state of a design when nothing more happens. All designs are judged by it in the same way.
struct Observation {
    struct Holding: Equatable {
        var place: String
        /// The messages, the oldest first.
        var messages: [String]
        /// A fingerprint of the whole state, if the design has one.
        var fingerprint: UInt64 = 0
    }

    /// The contents of all running places.
    var holdings: [Holding] = []
    /// The taken messages, in this order.
    var taken: [(user: User, message: String)] = []
    /// The messages whose writers were told that they are written.
    var written: [String] = []
    /// The requests that got no answer.
    var unanswered: [String] = []
    /// The number of messages on their way when the lab ended an endless exchange.
    var endless = 0
    /// The problems that the design's own checkers have found.
    var violations: [String] = []
}

/// A problem that no user of a tuplespace should have.
package enum Problem: Sendable, Hashable {
    /// A message, and the places that hold it more than once.
    case duplicate(String, at: [String])
    /// - Parameter after: the number of the step after which the places differed. Nil means at the end.
    case difference(String, after: Int?)
    case takenTwice(String, by: [String])
    case lost(String)
    case unanswered(String)
    case endless(messages: Int)
    case violation(String)

    /// The kind of the problem, for programs.
    package var kind: String {
        switch self {
        case .duplicate: "duplicate"
        case .difference: "difference"
        case .takenTwice: "taken-twice"
        case .lost: "lost"
        case .unanswered: "unanswered"
        case .endless: "endless"
        case .violation: "violation"
        }
    }

    package var sentence: String {
        switch self {
        case .duplicate(let message, let places):
            "\"\(message)\" was written once, and \(places.joined(separator: ", "))."
        case .difference(_, nil): "The copies differ."
        case .difference(let holdings, let step?): "After step \(step) the copies differed: \(holdings)."
        case .takenTwice(let message, let users): "\"\(message)\" was given to \(users.joined(separator: " and to "))."
        case .lost(let message): "\"\(message)\" is gone, and nobody got it."
        case .unanswered(let what): "\(what) was never answered."
        case .endless(let messages): "It does not end by itself: \(messages) messages were still on their way."
        case .violation(let text): "A checker found: \(text)."
        }
    }
}

extension Observation {
    var problems: [Problem] {
        unanswered.map { .unanswered($0) } + duplicates + differences + doubleTakes + losses
            + (endless > 0 ? [.endless(messages: endless)] : []) + violations.map { .violation($0) }
    }

    private var duplicates: [Problem] {
        holdings.flatMap(\.messages).unique.compactMap { message in
            let places = holdings.compactMap { holding in
                let copies = holding.messages.count { $0 == message }
                return copies > 1 ? "\(holding.place) holds it \(copies.times)" : nil
            }
            return places.isEmpty ? nil : .duplicate(message, at: places)
        }
    }

    private var differences: [Problem] {
        // Ignore the number of copies, because `duplicates` reports them.
        let isSame = holdings.allSatisfy {
            $0.messages.unique == holdings[0].messages.unique && $0.fingerprint == holdings[0].fingerprint
        }
        return isSame ? [] : [.difference(holdings.map(\.sentence).joined(separator: "; "), after: nil)]
    }

    private var doubleTakes: [Problem] {
        taken.map(\.message).unique.compactMap { message in
            let users = taken.filter { $0.message == message }.map(\.user.description)
            return users.count > 1 ? .takenTwice(message, by: users) : nil
        }
    }

    private var losses: [Problem] {
        written.filter { message in
            !taken.contains { $0.message == message } && !holdings.contains { $0.messages.contains(message) }
        }.map { .lost($0) }
    }

    /// One line for each place and each take.
    var lines: [String] {
        holdings.map { $0.sentence.asSentence + "." } + taken.map { "\($0.user) took \"\($0.message)\"." }
    }
}

extension Observation.Holding {
    var sentence: String { "\(place) \(messages.isEmpty ? "is empty" : "holds \(messages.counted)")" }
}

extension Int {
    var times: String { self == 2 ? "twice" : "\(self) times" }
}

extension [String] {
    /// The elements without repetitions, in the order of their first appearance.
    var unique: [String] {
        reduce(into: []) { if !$0.contains($1) { $0.append($1) } }
    }

    /// A list such as `"one", "two" (twice)`.
    var counted: String {
        unique.map { message in
            let copies = count { $0 == message }
            return "\"\(message)\"" + (copies > 1 ? " (\(copies.times))" : "")
        }.joined(separator: ", ")
    }
}
