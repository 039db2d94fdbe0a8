import TupleJSON

/// The numbers that an open page shows.
struct LiveNumbers: Equatable {
    /// In the order of an event's members.
    enum Kind: String, CaseIterable {
        /// The posts of the page's list that are newer than the newest on the page.
        case posts
        /// Reports count while they are open, and only for moderators. The others count while they are unread.
        case notifications, reports, messages, groups, announcements
    }

    typealias Kinds = Set<Kind>

    /// Most people have none of these, so events leave them out while they are 0.
    private static let rare: Kinds = [.messages, .groups, .announcements]
    static let all = Kinds(Kind.allCases)

    /// It lacks the numbers that the page does not have.
    var counts: [Kind: Int] = [:]

    /// The server-sent event.
    var event: [UInt8] {
        let members: [JSON.Member] = Kind.allCases.compactMap { kind in
            guard let count = counts[kind], count > 0 || !Self.rare.contains(kind) else { return nil }
            return .init(kind.rawValue, .count(count))
        }
        return Array("data: \(JSON.object(members).text)\n\n".utf8)
    }
}
