import RecordCoding
import TupleSpace

/// The delivery progress of one instance: `("host", host, sent, failures, next try, silent
/// since)` in `FederationSpaces.hosts`.
///
/// Most instances have everything, and need no record. One record without a host says up to which activity that is so.
package struct HostRecord: Hashable, Sendable {
    package enum Column: Int, CaseIterable { case host, sent, failures, nextTry, silentSince }
    package static let format = RecordFormat<Column>("host")

    /// The host in the shared record of all instances that have no record of their own, or that wait for nothing
    /// (`nextTry` is 0).
    package static let others = ""

    /// The host in the ids of the instance's actors.
    package var host: String
    /// The id of the last activity that is settled. Activities for one instance are sent in the order of their ids.
    package var sent = TupleID(0)
    /// The number of attempts since the instance last responded.
    package var failures = 0
    /// Milliseconds since 1970; 0 if no activity after `sent` waits for the instance.
    package var nextTry: UInt64 = 0
    /// Milliseconds since 1970; 0 if the instance is reachable.
    package var silentSince: UInt64 = 0

    package init(host: String) { self.host = host }

    package init?(_ fields: [Value]) {
        guard let row = Self.format.row(fields), let host = row[.host].text, let sent = row[.sent].tupleID,
            let failures = row[.failures].id, let nextTry = row[.nextTry].id, let silentSince = row[.silentSince].id
        else { return nil }
        self.init(host: host)
        self.sent = sent
        self.failures = Int(clamping: failures)
        self.nextTry = nextTry
        self.silentSince = silentSince
    }

    package var fields: [Value] {
        Self.format.fields {
            switch $0 {
            case .host: .string(host)
            case .sent: .id(sent)
            case .failures: .id(UInt64(failures))
            case .nextTry: .id(nextTry)
            case .silentSince: .id(silentSince)
            }
        }
    }

    /// - Parameter host: nil to find the records of all servers.
    package static func template(of host: String? = nil) -> Template {
        format.template([.host: host.map { .string($0) }])
    }
}

/// An activity that one instance refused for now, and that is retried separately: `("late", host, entry, failures, next
/// try)` in `FederationSpaces.hosts`. See `LateActivities`.
package struct LateRecord: Hashable, Sendable {
    package enum Column: Int, CaseIterable { case host, entry, failures, nextTry }
    package static let format = RecordFormat<Column>("late")

    package var host: String
    package var entry: TupleID
    package var failures: Int
    /// Milliseconds since 1970.
    package var nextTry: UInt64

    package init(host: String, entry: TupleID, failures: Int, nextTry: UInt64) {
        self.host = host
        self.entry = entry
        self.failures = failures
        self.nextTry = nextTry
    }

    package init?(_ fields: [Value]) {
        guard let row = Self.format.row(fields), let host = row[.host].text, let entry = row[.entry].tupleID,
            let failures = row[.failures].id, let nextTry = row[.nextTry].id
        else { return nil }
        self.init(host: host, entry: entry, failures: Int(clamping: failures), nextTry: nextTry)
    }

    package var fields: [Value] {
        Self.format.fields {
            switch $0 {
            case .host: .string(host)
            case .entry: .id(entry)
            case .failures: .id(UInt64(failures))
            case .nextTry: .id(nextTry)
            }
        }
    }

    package static let template = format.template()

    /// Finds the record, whatever its next try.
    static func template(of host: String, _ entry: TupleID) -> Template {
        Self.format.template([.host: .string(host), .entry: .id(entry)])
    }
}

/// The end of the sender's last work: `("settled", entry, next try)` in `FederationSpaces.hosts`. While no activity is
/// newer and the time has not come, no server needs to claim the work, and an idle cluster writes nothing.
package struct SettledRecord: Hashable, Sendable {
    package enum Column: Int, CaseIterable { case entry, nextTry }
    package static let format = RecordFormat<Column>("settled")

    /// The id of the newest activity that the sender knew.
    package var entry: TupleID
    /// When an unreachable instance or a deletion is due, in milliseconds since 1970; 0 if nothing is.
    package var nextTry: UInt64

    package init(entry: TupleID, nextTry: UInt64) {
        self.entry = entry
        self.nextTry = nextTry
    }

    package init?(_ fields: [Value]) {
        guard let row = Self.format.row(fields), let entry = row[.entry].tupleID, let nextTry = row[.nextTry].id
        else {
            return nil
        }
        self.init(entry: entry, nextTry: nextTry)
    }

    package var fields: [Value] {
        Self.format.fields {
            switch $0 {
            case .entry: .id(entry)
            case .nextTry: .id(nextTry)
            }
        }
    }

    package static let template = format.template()
}

/// Says that an unreachable instance has sent us something: `("heard", host)` in `FederationSpaces.hosts`. The
/// deliveries may be made by another server of the cluster.
package struct HeardRecord: Hashable, Sendable {
    package enum Column: Int, CaseIterable { case host }
    package static let format = RecordFormat<Column>("heard")

    package var host: String

    package init(host: String) { self.host = host }

    package init?(_ fields: [Value]) {
        guard let row = Self.format.row(fields), let host = row[.host].text else { return nil }
        self.init(host: host)
    }

    package var fields: [Value] {
        Self.format.fields {
            switch $0 {
            case .host: .string(host)
            }
        }
    }

    package static let template = format.template()
}

/// A count of the activities that this instance refused from another one or did not send to it:
/// `("refused", host, reason, count, latest)` in `FederationSpaces.hosts`, for a week.
package struct RefusalRecord: Hashable, Sendable {
    package enum Column: Int, CaseIterable { case host, reason, count, latest }
    package static let format = RecordFormat<Column>("refused")

    package var host: String
    /// The raw value of a `RefusalReason`, such as `signature`. `FederationAdmin.sentence(for:)` has the words for
    /// people.
    package var reason: String
    package var count: Int
    /// Milliseconds since 1970.
    package var latest: UInt64

    package init(host: String, reason: String, count: Int, latest: UInt64) {
        self.host = host
        self.reason = reason
        self.count = count
        self.latest = latest
    }

    package init?(_ fields: [Value]) {
        guard let row = Self.format.row(fields), let host = row[.host].text, let reason = row[.reason].text,
            let count = row[.count].id, let latest = row[.latest].id
        else { return nil }
        self.init(host: host, reason: reason, count: Int(clamping: count), latest: latest)
    }

    package var fields: [Value] {
        Self.format.fields {
            switch $0 {
            case .host: .string(host)
            case .reason: .string(reason)
            case .count: .id(UInt64(count))
            case .latest: .id(latest)
            }
        }
    }

    /// Matches any host or any reason if that argument is nil.
    package static func template(host: String? = nil, reason: String? = nil) -> Template {
        format.template([.host: host.map { .string($0) }, .reason: reason.map { .string($0) }])
    }
}

/// An admin's rule for another instance and its subdomains, or for one remote actor: `(host, rule, comment)` in
/// `FederationSpaces.rules`.
package struct HostRule: Hashable, Sendable {
    package enum Column: Int, CaseIterable { case target, rule, comment }
    package static let format = RecordFormat<Column>(nil)

    package enum Kind: String, Sendable, CaseIterable {
        /// Nothing passes in either direction.
        case block
        /// Only followers see the posts of that instance's actors, and these actors can notify only the users who
        /// follow them. Mastodon calls this `silence`.
        case limit
        /// The host is on the allowlist, which applies if this instance federates only with listed hosts.
        case allow
        /// The rule only has `refusesPictures` or `refusesReports`. Mastodon calls this `noop`.
        case accept
    }

    /// The parts of a milder rule that a block has replaced.
    private struct Replaced: Hashable, Sendable {
        var kind: Kind
        var comment: String
        var refusesPictures: Bool
        var refusesReports: Bool

        var words: [String] {
            ["was-\(kind.rawValue)"] + (refusesPictures ? ["was-no-pictures"] : [])
                + (refusesReports ? ["was-no-reports"] : [])
        }
    }

    /// A host such as `b.example`, or a full name such as `bea@b.example`.
    package var host: String
    package var kind: Kind {
        didSet { if kind != .block { replaced = nil } }
    }
    /// A line for the staff.
    package var comment: String
    /// A line for everybody, if the site publishes its rules.
    package var publicComment = ""
    /// Whether the published rule hides a part of the host's name.
    package var isObfuscated = false
    /// Whether pictures from that instance are hidden.
    package var refusesPictures = false
    /// Whether reports from that instance are ignored.
    package var refusesReports = false
    /// Whether the rule comes from a shared blocklist, and not from the site's staff.
    package var isListed = false
    /// The block's own tuple has it, so it follows the block through moves, new handles and restores.
    private var replaced: Replaced?

    package init(_ kind: Kind, _ host: String, comment: String = "") {
        self.kind = kind
        self.host = host
        self.comment = comment
    }

    /// Returns nil also for rules of later releases.
    package init?(_ fields: [Value]) {
        guard let row = Self.format.row(fields), let host = row[.target].text,
            let words = row[.rule].text?.split(separator: " "),
            let kind = words.first.flatMap({ Kind(rawValue: String($0)) }), let comment = row[.comment].text
        else { return nil }
        self.init(kind, host, comment: comment)
        refusesPictures = words.contains("no-pictures")
        refusesReports = words.contains("no-reports")
        isListed = words.contains("listed")
        isObfuscated = words.contains("obfuscated")
        if words.contains("public-comment"), let end = comment.lastIndex(of: "\n") {
            (self.comment, publicComment) = (String(comment[..<end]), String(comment[end...].dropFirst()))
        }
        if let end = self.comment.lastIndex(of: "\n"),
            let former = Kind.allCases.first(where: { words.contains("was-\($0.rawValue)") })
        {
            replaced = Replaced(
                kind: former, comment: String(self.comment[end...].dropFirst()),
                refusesPictures: words.contains("was-no-pictures"), refusesReports: words.contains("was-no-reports"))
            self.comment.removeSubrange(end...)
        }
    }

    package var fields: [Value] {
        let words = [
            kind.rawValue, refusesPictures ? "no-pictures" : nil, refusesReports ? "no-reports" : nil,
            isListed ? "listed" : nil, isObfuscated ? "obfuscated" : nil,
            publicComment.isEmpty ? nil : "public-comment",
        ]
        let comments = [comment, replaced?.comment, publicComment.isEmpty ? nil : publicComment].compactMap { $0 }
        return Self.format.fields {
            switch $0 {
            case .target: .string(host)
            case .rule: .string((words.compactMap { $0 } + (replaced?.words ?? [])).joined(separator: " "))
            case .comment: .string(comments.joined(separator: "\n"))
            }
        }
    }

    /// Lets a block remember the milder rule that it replaces.
    package mutating func remember(_ former: HostRule?) {
        guard kind == .block, let former, former.kind != .block else { return }
        replaced = Replaced(
            kind: former.kind, comment: former.comment.split(whereSeparator: \.isNewline).joined(separator: " "),
            refusesPictures: former.refusesPictures, refusesReports: former.refusesReports)
    }

    /// The rule that is left when this block or limit ends; nil if none is.
    package var lifted: HostRule? {
        var rule = self
        rule.kind = replaced?.kind ?? .accept
        // For an instance, `accept` would be an exception from the rules for its parent domains.
        guard let replaced else { return host.contains("@") && (refusesPictures || refusesReports) ? rule : nil }
        rule.comment = replaced.comment
        rule.refusesPictures = refusesPictures || replaced.refusesPictures
        rule.refusesReports = refusesReports || replaced.refusesReports
        return rule
    }

    /// The host as the site publishes it. An obfuscated one keeps its dots, and a quarter at each end.
    package var publicHost: String {
        guard isObfuscated else { return host }
        let (count, kept) = (host.count, host.count / 4)
        return String(host.enumerated().map { $0 > kept && $0 < count - kept && $1 != "." ? "*" : $1 })
    }

    /// Whether the rule holds for a host, which may be a subdomain.
    package func holds(for other: some StringProtocol) -> Bool { other == host || other.hasSuffix(".\(host)") }
}
