import TupleJSON

/// The poll of a `Question`, with its totals.
package struct NotePoll: Hashable, Sendable {
    package var options: [String]
    /// The votes for each option.
    package var votes: [Int]
    package var voters: Int
    package var isMultiple: Bool
    /// Milliseconds since 1970; nil if the poll has no end.
    package var end: UInt64?
    package var isClosed: Bool

    package init(options: [String], votes: [Int], voters: Int, isMultiple: Bool, end: UInt64?, isClosed: Bool) {
        self.options = options
        self.votes = votes
        self.voters = voters
        self.isMultiple = isMultiple
        self.end = end
        self.isClosed = isClosed
    }

    init?(_ object: JSON) {
        // Pleroma sends both members, and one is empty.
        isMultiple = object["anyOf"]?.elements.isEmpty == false
        let listed = (object[isMultiple ? "anyOf" : "oneOf"]?.elements ?? []).filter { $0["name"]?.string != nil }
        guard !listed.isEmpty else { return nil }
        options = listed.compactMap { $0["name"]?.string }
        votes = listed.map { $0["replies"]?.total ?? 0 }
        let sum = votes.reduce(0, +)
        voters =
            isMultiple
            ? max(object["votersCount"]?.count ?? sum, votes.max() ?? 0) : max(object["votersCount"]?.count ?? 0, sum)
        end = object["closed"]?.time ?? object["endTime"]?.time
        isClosed = object["closed"]?.isTrue ?? false
    }

    /// The members that make a note a poll.
    var json: JSON {
        let listed = zip(options, votes).map { option, count -> JSON in
            ["type": "Note", "name": .string(option), "replies": ["type": "Collection", "totalItems": .count(count)]]
        }
        return .members([
            isMultiple ? "anyOf" : "oneOf": .array(listed), "votersCount": .count(voters),
            "endTime": end.map { .time($0) },
            "closed": isClosed ? end.map { .time($0) } : .none,
        ])
    }
}
