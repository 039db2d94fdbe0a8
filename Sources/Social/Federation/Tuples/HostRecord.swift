import TupleSpace

/// How much another server has received: `("host", host, sent, failures, next try, silent since)` in `FederationSpaces.hosts`.
///
/// Most servers have everything, and need no record. One record without a host says up to which act that is so.
package struct HostRecord: Hashable, Sendable {
    /// The host in the record of all servers that have no other one, or that wait for nothing (`nextTry` is 0).
    package static let others = ""

    /// The host in the ids of the server's people.
    package var host: String
    /// The id of the last act that is settled. Acts for one server are sent in the order of their ids.
    package var sent: UInt64 = 0
    /// The number of tries since the server answered last.
    package var failures = 0
    /// Milliseconds since 1970; 0 if no act after `sent` waits for the server.
    package var nextTry: UInt64 = 0
    /// Milliseconds since 1970; 0 if the server answers.
    package var silentSince: UInt64 = 0

    package init(host: String) { self.host = host }

    package init?(_ fields: [Value]) {
        guard fields.count == 6, fields[0].text == "host", let host = fields[1].text, let sent = fields[2].id,
            let failures = fields[3].id, let nextTry = fields[4].id, let silentSince = fields[5].id
        else { return nil }
        self.init(host: host)
        (self.sent, self.failures) = (sent, Int(clamping: failures))
        (self.nextTry, self.silentSince) = (nextTry, silentSince)
    }

    package var fields: [Value] {
        [.string("host"), .string(host), .id(sent), .id(UInt64(failures)), .id(nextTry), .id(silentSince)]
    }

    /// - host: nil to find the records of all servers.
    package static func template(of host: String? = nil) -> Template {
        Template(
            [.literal(.string("host")), host.map { .literal(.string($0)) } ?? .any] + Array(repeating: .any, count: 4))
    }
}

/// An act that one server refused for now, and that is retried separately: `("late", host, entry, failures, next try)` in `FederationSpaces.hosts`.
/// Later acts about the same post wait for it, and all others do not.
package struct LateRecord: Hashable, Sendable {
    package var host: String
    package var entry: UInt64
    package var failures: Int
    /// Milliseconds since 1970.
    package var nextTry: UInt64

    package init(host: String, entry: UInt64, failures: Int, nextTry: UInt64) {
        (self.host, self.entry, self.failures, self.nextTry) = (host, entry, failures, nextTry)
    }

    package init?(_ fields: [Value]) {
        guard fields.count == 5, fields[0].text == "late", let host = fields[1].text, let entry = fields[2].id,
            let failures = fields[3].id, let nextTry = fields[4].id
        else { return nil }
        self.init(host: host, entry: entry, failures: Int(clamping: failures), nextTry: nextTry)
    }

    package var fields: [Value] {
        [.string("late"), .string(host), .id(entry), .id(UInt64(failures)), .id(nextTry)]
    }

    package static let template = Template([.literal(.string("late"))] + Array(repeating: .any, count: 4))

    /// Finds the record, whatever its next try.
    static func template(of host: String, _ entry: UInt64) -> Template {
        Template([.literal(.string("late")), .literal(.string(host)), .literal(.id(entry)), .any, .any])
    }
}

/// The end of the sender's last work: `("settled", entry, next try)` in `FederationSpaces.hosts`. While no act is newer and the time has not come, no
/// server needs to claim the work, and an idle cluster writes nothing.
package struct SettledRecord: Hashable, Sendable {
    /// The id of the newest act that the sender knew.
    package var entry: UInt64
    /// When a silent server or a deletion is due, in milliseconds since 1970; 0 if nothing is.
    package var nextTry: UInt64

    package init(entry: UInt64, nextTry: UInt64) { (self.entry, self.nextTry) = (entry, nextTry) }

    package init?(_ fields: [Value]) {
        guard fields.count == 3, fields[0].text == "settled", let entry = fields[1].id, let nextTry = fields[2].id
        else {
            return nil
        }
        self.init(entry: entry, nextTry: nextTry)
    }

    package var fields: [Value] { [.string("settled"), .id(entry), .id(nextTry)] }

    package static let template = Template([.literal(.string("settled")), .any, .any])
}

/// Says that a silent server has sent us something: `("heard", host)` in `FederationSpaces.hosts`. The sender may be another server of the cluster.
package struct HeardRecord: Hashable, Sendable {
    package var host: String

    package init(host: String) { self.host = host }

    package init?(_ fields: [Value]) {
        guard fields.count == 2, fields[0].text == "heard", let host = fields[1].text else { return nil }
        self.init(host: host)
    }

    package var fields: [Value] { [.string("heard"), .string(host)] }

    package static let template = Template([.literal(.string("heard")), .any])
}

/// What this site refused from another server or did not send to it: `("refused", host, reason, count, latest)` in `FederationSpaces.hosts`, for a week.
package struct RefusalRecord: Hashable, Sendable {
    package var host: String
    /// Such as `signature`. `FederationAdmin.sentence(for:)` has the words for people.
    package var reason: String
    package var count: Int
    /// Milliseconds since 1970.
    package var latest: UInt64

    package init(host: String, reason: String, count: Int, latest: UInt64) {
        (self.host, self.reason, self.count, self.latest) = (host, reason, count, latest)
    }

    package init?(_ fields: [Value]) {
        guard fields.count == 5, fields[0].text == "refused", let host = fields[1].text, let reason = fields[2].text,
            let count = fields[3].id, let latest = fields[4].id
        else { return nil }
        self.init(host: host, reason: reason, count: Int(clamping: count), latest: latest)
    }

    package var fields: [Value] {
        [.string("refused"), .string(host), .string(reason), .id(UInt64(count)), .id(latest)]
    }

    /// - host, reason: nil for any.
    package static func template(host: String? = nil, reason: String? = nil) -> Template {
        Template(
            [.literal(.string("refused"))] + [host, reason].map { $0.map { .literal(.string($0)) } ?? .any } + [
                .any, .any,
            ])
    }
}

/// A rule of the admins for another server and its subdomains, or for one person there: `(host, rule, comment)` in `FederationSpaces.rules`.
package struct HostRule: Hashable, Sendable {
    package enum Kind: String, Sendable, CaseIterable {
        /// Nothing passes in either direction.
        case block
        /// Only followers see the posts of the people there, and only people whom somebody follows can notify them. Mastodon calls this `silence`.
        case limit
        /// The host is on the list of those that may federate with this site, if only these may.
        case allow
        /// The rule only has `refusesPictures` or `refusesReports`. Mastodon calls this `noop`.
        case accept
    }

    /// Such as `b.example`, or the full name `bea@b.example`.
    package var host: String
    package var kind: Kind
    package var comment: String
    /// Whether pictures of the people there are not shown.
    package var refusesPictures = false
    /// Whether reports from there are ignored.
    package var refusesReports = false

    package init(_ kind: Kind, _ host: String, comment: String = "") {
        (self.kind, self.host, self.comment) = (kind, host, comment)
    }

    /// Returns nil also for rules of later releases.
    package init?(_ fields: [Value]) {
        guard fields.count == 3, let host = fields[0].text, let words = fields[1].text?.split(separator: " "),
            let kind = words.first.flatMap({ Kind(rawValue: String($0)) }), let comment = fields[2].text
        else { return nil }
        self.init(kind, host, comment: comment)
        (refusesPictures, refusesReports) = (words.contains("no-pictures"), words.contains("no-reports"))
    }

    package var fields: [Value] {
        let words = [kind.rawValue, refusesPictures ? "no-pictures" : nil, refusesReports ? "no-reports" : nil]
        return [.string(host), .string(words.compactMap { $0 }.joined(separator: " ")), .string(comment)]
    }

    /// Whether the rule holds for a host, which may be a subdomain.
    package func holds(for other: some StringProtocol) -> Bool { other == host || other.hasSuffix(".\(host)") }
}
