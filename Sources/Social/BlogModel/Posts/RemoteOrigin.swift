import TupleSpace

/// The origin of a remote post. These entries are in the map of the post's tuple: see `PostTuple`.
package struct RemoteOrigin: Hashable, Sendable {
    /// The post's id, which is a URL.
    package var uri: String
    /// The address of the post's page; nil if it is the same.
    package var url: String?
    /// When the author edited the post last; nil: never.
    package var updated: WallTime?
    /// The id of the parent post if that is remote, too. In a `PostContent`, it is nil if this instance has the parent.
    package var answers: String?
    /// When the post was written; nil if the time in the post's id is right.
    package var written: WallTime?

    /// Whether only a relay offered the post. Then it expires sooner.
    package var isRelayed = false
    /// The numbers by the post's own instance. They change without an edit.
    package var likes = 0
    package var boosts = 0
    /// When these two last changed; nil if they never have.
    package var reacted: WallTime?
    /// The number of voters, followed by the votes for each option, and when they arrived.
    package var totals: [Int] = []
    package var counted: WallTime?

    package init(uri: String, url: String? = nil, updated: WallTime? = nil) {
        self.uri = uri
        self.url = url == uri ? nil : url
        self.updated = updated
    }

    /// Returns nil for a local post.
    init?(_ entries: [Value.MapEntry]) {
        guard let uri = entries["uri"]?.text else { return nil }
        self.init(uri: uri, url: entries["url"]?.text, updated: entries["updated"]?.time)
        likes = entries["likes"]?.int ?? 0
        boosts = entries["boosts"]?.int ?? 0
        reacted = entries["reacted"]?.time
        isRelayed = entries["relayed"] == .bool(true)
        if case .list(let list)? = entries["totals"] {
            totals = list.compactMap(\.int)
            counted = entries["counted"]?.time
        }
        answers = entries["answers"]?.text
        written = entries["written"]?.time
    }

    var entries: [Value.MapEntry] {
        Value.map([
            "uri": .string(uri), "url": url.map { .string($0) }, "updated": updated.map { .time($0) },
            "answers": answers.map { .string($0) }, "written": written.map { .time($0) },
            "relayed": isRelayed ? .bool(true) : nil,
            "likes": likes == 0 ? nil : .int(Int64(likes)), "boosts": boosts == 0 ? nil : .int(Int64(boosts)),
            "reacted": reacted.map { .time($0) },
            "totals": totals.isEmpty ? nil : .list(totals.map { .int(Int64($0)) }),
            "counted": counted.map { .time($0) },
        ]).entries ?? []
    }

    /// The page that people open.
    package var page: String { url ?? uri }
}
