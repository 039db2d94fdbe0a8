import BlogText
import ByteCoding
import Federation
import Localization
import TupleSpace

/// The poll of a post. The post's message asks the question.
package struct Poll: Hashable, Sendable {
    /// As many as other instances take.
    package static let optionCount = 2...4
    /// For a post that stays on this site: see `ClubLimits`.
    package static let clubOptionCount = 2...10
    package static let optionLength = 50
    /// The duration of a poll: five minutes to a month, as apps offer it.
    package static let seconds = 300...2_629_746

    package var options: [String]
    /// Whether voters may choose several options.
    package var isMultiple: Bool
    /// Whether the votes for each option stay hidden until the end.
    package var hidesTotals: Bool
    /// Whether the post's readers see who chose each option.
    package var showsNames = false
    /// Mastodon lets no author vote. But a poll with names stays on the site, and often finds a date that must suit its author, too.
    package var takesAuthorsVote: Bool { showsNames }
    package var end: WallTime

    /// Creates a new poll.
    /// - Throws: `invalid` if the poll breaks a limit, which the message names.
    package init(
        options: [String], isMultiple: Bool = false, hidesTotals: Bool = false, showsNames: Bool = false,
        lasting seconds: Int, from now: WallTime
    ) throws(BlogError) {
        // Forms also send their empty fields.
        self.options = options.map(PostRules.plain(title:)).filter { !$0.isEmpty }
        self.isMultiple = isMultiple
        self.hidesTotals = hidesTotals
        self.showsNames = showsNames
        end = .epoch
        if let problem = problem(lasting: seconds) { throw BlogError(.invalid, problem) }
        end = now + .seconds(seconds)
    }

    /// The poll of a remote post; nil if it exceeds the limits.
    package init?(_ remote: NotePoll, now: WallTime) {
        options = remote.options.map { RemoteText.cut($0.replacing("\n", with: " "), toBytes: Self.optionBytes) }
        isMultiple = remote.isMultiple
        hidesTotals = false
        end = min(
            remote.end.map(WallTime.init(milliseconds:)) ?? .distantFuture,
            remote.isClosed ? now : Self.endLimit - .milliseconds(1))
        guard options.count <= FederationLimits.pollOptions else { return nil }
    }

    private func problem(lasting seconds: Int) -> Phrase? {
        let count = Self.clubOptionCount
        let length = Self.optionLength
        let time = Self.seconds
        guard count.contains(options.count) else {
            return Phrase(
                "A poll has \(count.lowerBound) to \(count.upperBound) options; this one has \(options.count).")
        }
        for option in options {
            guard option.count <= length, option.utf8.count <= Self.optionBytes else {
                return Phrase(
                    "A poll option has at most \(length) characters; “\(option.prefix(20))…” has \(option.count)."
                )
            }
            guard !option.unicodeScalars.contains(where: PostRules.isControl) else {
                return Phrase("A poll option is a single line without control characters.")
            }
        }
        guard Set(options).count == options.count else {
            return Phrase("The options of a poll must be different.")
        }
        guard time.contains(seconds) else {
            return Phrase(
                "A poll is open for \(time.lowerBound) to \(time.upperBound) seconds, not \(seconds).")
        }
        return nil
    }

    // MARK: - As it is kept

    private static let optionBytes = 1_000
    /// More than a thousand years. The end must be limited, because the notification's id is computed from it.
    static let endLimit = WallTime(milliseconds: 1 << 45)

    /// Reads a poll from a post's tuple. Any program may write such a map, so this returns nil if it could not have been made here.
    /// - Parameter hasClubLimits: false if a program may have written the map for a post that is published.
    init?(_ entries: [Value.MapEntry], isRemote: Bool = false, hasClubLimits: Bool = false) {
        let count = hasClubLimits ? Self.clubOptionCount : Self.optionCount
        guard case .list(let list)? = entries["options"], isRemote || count.contains(list.count),
            let end = entries["end"]?.time, end < Self.endLimit
        else { return nil }
        options = list.compactMap(\.text)
        isMultiple = entries["multiple"] == .bool(true)
        hidesTotals = entries["hidden"] == .bool(true)
        showsNames = hasClubLimits && entries["names"] == .bool(true)
        self.end = end
        guard options.count == list.count, options.allSatisfy({ $0.utf8.count <= Self.optionBytes }) else { return nil }
    }

    var value: Value {
        .map([
            "options": .list(options.map { .string($0) }), "multiple": isMultiple ? .bool(true) : nil,
            "hidden": hidesTotals ? .bool(true) : nil, "names": showsNames ? .bool(true) : nil, "end": .time(end),
        ])
    }

    /// A hash of the options, which changes if the author edits the poll. Each vote has the hash of the poll that it was for.
    /// So a secret vote never counts in a poll that shows names.
    package var digest: UInt64 {
        var hash = StableHash()
        let kind = [isMultiple ? "several" : "one"] + (showsNames ? ["names"] : [])
        for text in options + kind { Array(text.utf8).withUnsafeBytes { hash.mix($0) } }
        return hash.value >> 1
    }
}
