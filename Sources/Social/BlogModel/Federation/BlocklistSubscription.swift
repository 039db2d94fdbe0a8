import BlogText
import Federation
import Localization
import RecordCoding
import TupleSpace

/// A shared blocklist that the servers download every day.
package struct BlocklistSubscription: Equatable, Sendable {
    /// The rules of one download: `("blocklist part", id, rules)` in `FederationSpaces.hosts`.
    package struct Version: Equatable, Sendable {
        package var id: String
        package var count: Int

        package init(id: String, count: Int) {
            self.id = id
            self.count = count
        }

        package enum Column: Int, CaseIterable { case id, rules }
        package static let layout = RecordLayout<Column>(
            "blocklist part", in: FederationSpaces.hosts, limits: .servers(.full, .onePer("part of a blocklist")),
            onAccountDeletion: .unaffected, afterRestore: .fromBackup)

        package static func fields(id: Value, rules: Value) -> [Value] {
            layout.fields {
                switch $0 {
                case .id: id
                case .rules: rules
                }
            }
        }

        package var template: Template { Self.layout.template([.id: .string(id)]) }
    }

    /// The reason why a download changed nothing.
    package enum Problem: String, Error, Sendable {
        case unreachable, unreadable, tooLong = "too-long"
    }

    package var address: String
    /// The version in force; nil until an admin has accepted the first one.
    package var applied: Version?
    /// The version that waits for an admin.
    package var pending: Version?
    /// The time of the last download; `epoch` if an admin has asked for a new one.
    package var checked: WallTime = .epoch
    /// The entries of the last good download that were unusable.
    package var skipped = 0
    package var problem: Problem?
    /// The HTTP status or the network's error.
    package var detail = ""

    package init(address: String) { self.address = address }

    /// The address may contain a secret, so logs and comments name only its host.
    package var host: String { RemotePerson.host(of: address) }

    package var versions: [Version] { [applied, pending].compactMap { $0 } }

    package func isDue(at now: WallTime) -> Bool { checked + .hours(problem == nil ? 24 : 1) <= now }

    package var failure: Phrase? {
        switch problem {
        case nil: nil
        case .unreachable: Phrase("The download failed, so nothing has changed: \(detail)")
        case .unreadable:
            Phrase(
                "The download is empty or is not a blocklist, so nothing has changed. Use the address of the file itself."
            )
        case .tooLong:
            Phrase(
                "The site would have more than \(FederationLimits.rules) rules, so nothing has changed. Use a shorter list."
            )
        }
    }

    fileprivate init?(_ value: Value) {
        guard let map = value.entries, let address = map["address"]?.text else { return nil }
        func version(_ key: String) -> Version? {
            map[key]?.text.map { Version(id: $0, count: map["\(key) count"]?.int ?? 0) }
        }
        self.address = address
        (applied, pending) = (version("applied"), version("pending"))
        checked = map["checked"]?.time ?? .epoch
        skipped = map["skipped"]?.int ?? 0
        problem = map["problem"]?.text.flatMap(Problem.init)
        detail = map["detail"]?.text ?? ""
    }

    fileprivate var value: Value {
        .map([
            "address": .string(address), "checked": .time(checked), "skipped": .int(Int64(skipped)),
            "applied": applied.map { .string($0.id) }, "applied count": applied.map { .int(Int64($0.count)) },
            "pending": pending.map { .string($0.id) }, "pending count": pending.map { .int(Int64($0.count)) },
            "problem": problem.map { .string($0.rawValue) }, "detail": .string(detail),
        ])
    }
}

/// All subscriptions: `("blocklists", list, is settled)` in `FederationSpaces.hosts`. They share one tuple, because
/// the rules depend on all of them.
package struct BlocklistSubscriptions: Sendable {
    package var all: [BlocklistSubscription] = []
    /// Whether the site's rules agree with the applied versions. Otherwise, any server continues to change them.
    package var isSettled = true
    /// The tuple as it was read; nil if there was none.
    package let stored: [Value]?

    enum Column: Int, CaseIterable { case list, isSettled }
    static let layout = RecordLayout<Column>(
        "blocklists", in: FederationSpaces.hosts, limits: .servers(.full, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromLatestState)
    package static let template = layout.template()

    package init(_ stored: [Value]?) {
        self.stored = stored
        guard let stored, case .list(let values) = stored[1] else { return }
        all = values.compactMap { BlocklistSubscription($0) }
        isSettled = stored[2] == .bool(true)
    }

    /// The steps that store the changes. They fail if the tuple has changed since it was read.
    package var steps: [Transaction.Step] {
        let space = FederationSpaces.hosts
        return [
            stored.map { .take(space: space, .init(exactly: $0)) } ?? .absent(space: space, .init(Self.template)),
            .write(
                Self.layout.fields {
                    switch $0 {
                    case .list: .list(all.map(\.value))
                    case .isSettled: .bool(isSettled)
                    }
                }, to: space),
        ]
    }

    package func position(of address: String) throws(BlogError) -> Int {
        guard let position = all.firstIndex(where: { $0.address == address.trimmed }) else {
            throw BlogError(.notFound, "This site does not subscribe to that list.")
        }
        return position
    }
}
